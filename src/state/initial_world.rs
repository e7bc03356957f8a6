//! The first world of the page: the session that this browser saved, or what its address names.

use windtunnel_engine::world::scenes;
use windtunnel_lesson::link::{Link, SceneRef};
use windtunnel_player::saved::SavedSession;
use windtunnel_player::{
    LessonStart, OpenError, Opened, PlayerCommand, Source, is_talk, start_page,
};

use super::opener::Opener;
use crate::browser::url_options::{UrlOptions, is_framed};

/// Opens the first of these that is possible: the saved session, the link or the scene in the address, and
/// the first scene. The player's notice says why an earlier one has failed.
pub(crate) async fn open(
    opener: Opener,
    options: &UrlOptions,
    saved: Option<&SavedSession>,
) -> Result<Opened, OpenError> {
    let mut notice = None;
    if let Some(saved) = saved {
        match restore(opener, saved, options).await {
            Ok(opened) => return Ok(opened),
            Err(why) => notice = Some(format!("Your last session cannot be restored: {why}.")),
        }
    }
    let mut opened = match open_from_address(opener, options).await {
        Ok(opened) => opened,
        Err(why) => {
            notice = Some(why);
            opener.open(scene(scenes::ALL[0].name)).await?
        }
    };
    // If there is a saved session, restoring it has failed. This flag keeps autosave from overwriting it.
    opened.is_whole &= saved.is_none();
    if let Some(notice) = notice {
        opened.player.dispatch(PlayerCommand::ShowNotice(notice));
    }
    Ok(opened)
}

/// Opens the scene or session in the address. The error is a sentence.
async fn open_from_address(opener: Opener, options: &UrlOptions) -> Result<Opened, String> {
    if let Some(text) = &options.state {
        let opened = async { opener.open(Source::Link(Link::decode(text)?)).await };
        return opened.await.map_err(|why| format!("The link cannot be opened: {why}."));
    }
    if options.is_start() && !is_framed() {
        let playground = start_page::playground().map_err(|why| why.to_string())?;
        let source = Source::Lesson(playground, LessonStart::Step(0));
        return opener
            .open(source)
            .await
            .map_err(|why| format!("The mirror cannot be shown: {why}."));
    }
    let name = options.scene.as_deref().unwrap_or(scenes::ALL[0].name);
    scenes::find(name).ok_or_else(|| scenes::unknown(name))?;
    opener.open(scene(name)).await.map_err(|why| format!("The scene cannot be shown: {why}."))
}

async fn restore(
    opener: Opener,
    saved: &SavedSession,
    options: &UrlOptions,
) -> Result<Opened, OpenError> {
    let link = saved.link()?;
    // A talk remains a talk after a reload; the link in the address says whether it is one.
    let shared = options.state.as_deref().and_then(|text| Link::decode(text).ok());
    let is_talk = shared.is_some_and(|link| is_talk(&link.inputs(), link.position));
    let mut opened = opener.open(Source::Saved { link, shown: saved.position, is_talk }).await?;
    opened.player.dispatch(PlayerCommand::Select(saved.selection()));
    Ok(opened)
}

fn scene(name: &str) -> Source {
    Source::Scene(SceneRef::Named(name.to_owned()))
}
