//! The tabs of the drawer below the stage, which addresses and saved sessions name.

use serde::de::DeserializeOwned;
use serde::{Deserialize, Deserializer, Serialize};

/// A tab of the drawer.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum DrawerTab {
    /// The counts and charts of the run.
    Results,
    /// The sequence diagram.
    Sequence,
    /// The protocol lines.
    Wire,
    /// The `nats` command line.
    Console,
    /// The editor for Python and JavaScript, and the output of programs.
    Program,
    /// The meaning of shapes and colours, and the traffic filter.
    Legend,
}

impl DrawerTab {
    /// All tabs, in their order.
    pub const ALL: &[Self] =
        &[Self::Results, Self::Sequence, Self::Wire, Self::Console, Self::Program, Self::Legend];

    /// Returns the tab's label.
    pub const fn name(self) -> &'static str {
        match self {
            Self::Results => "Results",
            Self::Sequence => "Sequence",
            Self::Wire => "Wire",
            Self::Console => "Console",
            Self::Program => "Program",
            Self::Legend => "Legend",
        }
    }

    /// Returns whether the user acts by typing there. In a playground, it takes the room of the controls.
    pub const fn is_for_typing(self) -> bool {
        matches!(self, Self::Console | Self::Program)
    }

    /// Returns whether it shows code or traffic, which a browser must not translate.
    pub const fn is_verbatim(self) -> bool {
        matches!(self, Self::Program | Self::Sequence | Self::Wire)
    }

    /// Returns the tab's name in the URL options `panels` and `tab`.
    pub fn id(self) -> String {
        self.name().to_lowercase()
    }

    /// Returns the tab that has this name in the address.
    pub fn from_id(id: &str) -> Option<Self> {
        Self::ALL.iter().copied().find(|tab| tab.id() == id)
    }

    /// Returns the tabs in the value of the option `panels`, in their order; all of them without the option.
    pub fn parse_list(names: Option<&str>) -> Vec<Self> {
        let is_named = |tab: &Self| {
            names.is_none_or(|names| names.split(',').any(|name| name.trim() == tab.id()))
        };
        Self::ALL.iter().copied().filter(is_named).collect()
    }
}

/// The state of the drawer, as it is saved with a session.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default, Serialize, Deserialize)]
pub struct OpenPanels {
    /// The open tab; none if the drawer is closed.
    #[serde(default, deserialize_with = "none_if_unknown")]
    pub tab: Option<DrawerTab>,
    /// The height in percent of the window's, if the user has changed it.
    #[serde(default, deserialize_with = "none_if_unknown")]
    pub height: Option<u8>,
}

/// Reads a value that this version may not know, such as a new tab. Saved work must open anyway.
fn none_if_unknown<'de, D: Deserializer<'de>, T: DeserializeOwned>(
    deserializer: D,
) -> Result<Option<T>, D::Error> {
    Ok(serde_json::from_value(serde_json::Value::deserialize(deserializer)?).ok())
}
