//! The names of icons, and the choice of an icon for an action. The crate `shapes` has the drawings.

use super::inspection::InspectorActionKind;
use windtunnel_engine::world::faults::FaultIcon;
use windtunnel_lesson::Motif;

/// The command groups that precede the verb in a console line.
const COMMAND_GROUPS: &[&str] =
    &["stream", "consumer", "kv", "object", "cluster", "answer", "app", "server", "region"];

/// A small picture.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Icon {
    /// The icon of a fault.
    Fault(FaultIcon),
    /// An icon that a file has chosen.
    Motif(Motif),
    /// Back.
    Back,
    /// Play.
    Play,
    /// Pause.
    Pause,
    /// Forward.
    Forward,
    /// Start again.
    Restart,
    /// Cut.
    Scissors,
    /// A plus: add, or heal.
    Plus,
    /// A bolt that strikes.
    Bolt,
    /// Publish.
    Send,
    /// A cart.
    Cart,
    /// A chart.
    Chart,
    /// A cog.
    Cog,
    /// A prompt.
    Prompt,
    /// A plug.
    Plug,
    /// Angle brackets.
    Code,
    /// Sliders.
    Sliders,
    /// A heartbeat.
    Beat,
    /// A crown.
    Crown,
    /// A ballot box.
    Ballot,
    /// A magnifier with a plus.
    ZoomIn,
    /// A magnifier with a minus.
    ZoomOut,
    /// Four corners: zoom to fit.
    Fit,
    /// A tally.
    Tally,
    /// Close.
    Close,
    /// Copy.
    Copy,
    /// A moon.
    Theme,
    /// An arrow out of a box.
    Share,
    /// Skip ahead.
    Skip,
    /// A stream: a row of cells.
    Stream,
    /// A work queue: a list.
    Queue,
    /// A key-value bucket: a key.
    Key,
    /// A region: a globe.
    Globe,
    /// A server: a hexagon.
    Server,
    /// Two arrows that point apart.
    Unfold,
    /// Two arrows that point at each other.
    Fold,
    /// Three dots: more.
    More,
}

impl Icon {
    /// Returns the icon of an action.
    pub const fn for_action(kind: InspectorActionKind) -> Self {
        match kind {
            InspectorActionKind::Fault(kind) => Self::Fault(kind.icon),
            InspectorActionKind::Restart => Self::Restart,
            InspectorActionKind::Resume | InspectorActionKind::On => Self::Play,
            InspectorActionKind::Heal => Self::Plus,
            InspectorActionKind::Publish => Self::Send,
            InspectorActionKind::Off => Self::Fault(FaultIcon::Stop),
            InspectorActionKind::Remove => Self::Close,
        }
    }

    /// Returns the icon of an offered console command, chosen by its verb.
    pub fn for_offer(line: &str) -> Self {
        let verb = line.split(' ').find(|word| !COMMAND_GROUPS.contains(word)).unwrap_or_default();
        match verb {
            "add" | "put" | "link" | "add-server" => Self::Plus,
            "pub" | "request" => Self::Send,
            "rm" | "del" | "purge" | "term" | "peer-remove" => Self::Close,
            "edit" | "update" | "meta" | "rename" | "deny" => Self::Sliders,
            "revert" | "nak" => Self::Restart,
            "step-down" => Self::Crown,
            _ => Self::Prompt,
        }
    }
}
