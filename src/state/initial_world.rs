//! The first world of the page: the scene or the shared session in its address.

use windtunnel_engine::world::{TopologyError, World, scenes};
use windtunnel_lesson::link::{Link, LinkError, SceneRef};
use windtunnel_view::saved::SavedSession;
use windtunnel_view::{Player, PlayerCommand, is_talk};

use crate::browser::url_options::UrlOptions;

/// A player at its first moment.
pub(crate) struct InitialWorld {
    /// The player. If the address is invalid, its notice says why.
    pub(crate) player: Player,
    /// The scene in which it begins.
    pub(crate) scene: SceneRef,
}

impl InitialWorld {
    /// Opens the session that this browser saved, or the scene or session in the address.
    pub(crate) fn new(
        options: &UrlOptions,
        saved: Option<&SavedSession>,
    ) -> Result<Self, TopologyError> {
        if let Some(initial) = saved.and_then(|saved| Self::restored(saved, options)) {
            return Ok(initial);
        }
        let mut initial = Self::addressed(options)?;
        if saved.is_some() {
            initial.player.dispatch(PlayerCommand::ShowNotice(
                "Your last session cannot be restored.".to_owned(),
            ));
        }
        Ok(initial)
    }

    /// Opens the scene or session in the address; if that is impossible, the first scene with a notice.
    fn addressed(options: &UrlOptions) -> Result<Self, TopologyError> {
        if let Some(text) = &options.state {
            return match shared(text) {
                Ok(initial) => Ok(initial),
                Err(error) => Self::default_with(format!("The link cannot be opened: {error}.")),
            };
        }
        let Some(name) = &options.scene else { return Self::named(scenes::ALL[0].name) };
        if scenes::named(name).is_some() {
            return Self::named(name);
        }
        Self::default_with(scenes::unknown(name))
    }

    fn named(name: &str) -> Result<Self, TopologyError> {
        let topology = scenes::named(name).unwrap_or_else(scenes::one_order);
        let player = Player::new(World::new(topology)?);
        Ok(Self { player, scene: SceneRef::Named(name.to_owned()) })
    }

    /// Opens the session that this browser saved, if its world still exists.
    fn restored(saved: &SavedSession, options: &UrlOptions) -> Option<Self> {
        let link = saved.link()?;
        // After a reload, a talk is still one.
        let shared = options.state.as_deref().and_then(|text| Link::decode(text).ok());
        let talk = shared.is_some_and(|link| is_talk(&link.inputs(), link.position));
        let player = Player::restore(&link, saved.position, talk).ok()?;
        Some(Self { player: player.with_selection(saved.selection()), scene: link.scene })
    }

    fn default_with(notice: String) -> Result<Self, TopologyError> {
        let mut initial = Self::named(scenes::ALL[0].name)?;
        initial.player.dispatch(PlayerCommand::ShowNotice(notice));
        Ok(initial)
    }
}

/// Opens the session of a share link.
fn shared(text: &str) -> Result<InitialWorld, LinkError> {
    let link = Link::decode(text)?;
    Ok(InitialWorld { player: Player::for_link(&link)?, scene: link.scene })
}
