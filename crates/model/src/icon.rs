//! Icons, 16 by 16, drawn with the current colour.

use super::inspection::InspectorActionKind;
use windtunnel_engine::world::FaultKind;
use windtunnel_engine::world::faults::{CUT, PAUSE, POWER_CUT, STOP, WIN};

/// The command groups that precede the verb in a console line.
const COMMAND_GROUPS: &[&str] =
    &["stream", "consumer", "kv", "object", "cluster", "answer", "app", "server", "region"];

/// A small picture, drawn as one SVG path.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Icon {
    /// The icon of a fault.
    Fault(&'static FaultKind),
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
    /// The text "+1".
    PlusOne,
    /// Close.
    Close,
    /// Copy.
    Copy,
    /// Sun and moon.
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
    /// Three dots: more.
    More,
}

impl Icon {
    /// Returns its SVG path data.
    pub fn path(self) -> &'static str {
        match self {
            Self::Fault(kind) => kind.icon,
            Self::Back => "M10.5 3l-5 5 5 5",
            Self::Play => "M5 3l8 5-8 5z",
            Self::Pause => PAUSE.icon,
            Self::Forward => "M5.5 3l5 5-5 5",
            Self::Restart => "M13 8a5 5 0 1 1-1.5-3.5M13 2v3h-3",
            Self::Scissors => CUT.icon,
            Self::Plus => "M8 3v10M3 8h10",
            Self::Bolt => POWER_CUT.icon,
            Self::Send => "M2 8l12-5-4 11-3-4z",
            Self::Cart => "M1 2h2l2 8h8l2-6H4M6 14h.01M12 14h.01",
            Self::Chart => "M1 15h14M3 12l4-5 3 3 5-7",
            Self::Cog => {
                "M8 5.5a2.5 2.5 0 1 0 0 5 2.5 2.5 0 0 0 0-5M8 1v2M8 13v2M1 8h2M13 8h2M3 3l1.5 1.5M11.5 11.5L13 13M13 3l-1.5 1.5M4.5 11.5L3 13"
            }
            Self::Prompt => "M2 4l4 4-4 4M8 12h6",
            Self::Code => "M5 4 1 8l4 4M11 4l4 4-4 4M9 3 7 13",
            Self::Plug => "M6 1v4M10 1v4M4 5h8v3a4 4 0 0 1-8 0zM8 12v3",
            Self::Sliders => "M2 4h6M12 4h2M2 8h2M8 8h6M2 12h5M11 12h3M10 2.5v3M6 6.5v3M9 10.5v3",
            Self::Beat => "M1 8h3l2-5 3 10 2-5h4",
            Self::Crown => WIN.icon,
            Self::Ballot => "M2 9h12v5H2zM5 9V2h6v7M6.8 5.5l1 1 1.5-2",
            Self::ZoomIn => "M7 2a5 5 0 1 0 0 10A5 5 0 0 0 7 2M11 11l3 3M5 7h4M7 5v4",
            Self::ZoomOut => "M7 2a5 5 0 1 0 0 10A5 5 0 0 0 7 2M11 11l3 3M5 7h4",
            Self::Fit => "M2 6V3h3M11 3h3v3M14 10v3h-3M5 13H2v-3",
            Self::PlusOne => "M1.5 8h5M4 5.5v5M9.5 5L12 3.5V13M9.5 13h5",
            Self::Close => "M4 4l8 8M12 4l-8 8",
            Self::Copy => "M5 5h8v9H5zM3 11V2h8",
            Self::Theme => "M13.5 9.6A5.7 5.7 0 1 1 6.4 2.5a5.2 5.2 0 0 0 7.1 7.1z",
            Self::Share => "M6 4H3v9h9v-3M9 2.5h4.5V7M13 3L7 9",
            Self::Skip => "M2 4l5 4-5 4zM8 4l5 4-5 4z",
            Self::Stream => "M1.5 5h13v6h-13zM6 5v6M10 5v6",
            Self::Queue => "M6 4h8M6 8h8M6 12h8M2.5 4h.01M2.5 8h.01M2.5 12h.01",
            Self::Key => "M4.5 5a3 3 0 1 0 0 6 3 3 0 0 0 0-6M7.5 8h7v3M11.5 8v2",
            Self::Globe => {
                "M8 2a6 6 0 1 0 0 12A6 6 0 0 0 8 2M2 8h12M8 2c-3 3-3 9 0 12M8 2c3 3 3 9 0 12"
            }
            Self::Server => "M8 1.5l5.5 3.25v6.5L8 14.5l-5.5-3.25v-6.5z",
            Self::More => "M3 8h.01M8 8h.01M13 8h.01",
        }
    }

    /// Returns the icon of an action.
    pub const fn for_action(kind: InspectorActionKind) -> Self {
        match kind {
            InspectorActionKind::Fault(kind) => Self::Fault(kind),
            InspectorActionKind::Restart => Self::Restart,
            InspectorActionKind::Resume | InspectorActionKind::On => Self::Play,
            InspectorActionKind::Heal => Self::Plus,
            InspectorActionKind::Publish => Self::Send,
            InspectorActionKind::Off => Self::Fault(&STOP),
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
