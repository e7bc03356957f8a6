//! The panels of the page that open and close.

use leptos::prelude::*;
use serde::{Deserialize, Serialize};

/// The panels that are open, as they are saved with a session.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default, Serialize, Deserialize)]
#[serde(default)]
pub(crate) struct OpenPanels {
    /// The scene.
    pub(crate) left: bool,
    /// The inspector.
    pub(crate) right: bool,
    /// The diagram.
    pub(crate) diagram: bool,
    /// The console's output.
    pub(crate) console: bool,
}

/// The open panels; this matters only if there is no room for all of them.
#[derive(Clone, Copy)]
pub(crate) struct Panels {
    /// The scene.
    pub(crate) left: RwSignal<bool>,
    /// The inspector.
    pub(crate) right: RwSignal<bool>,
    /// The diagram.
    pub(crate) diagram: RwSignal<bool>,
    /// The console's output.
    pub(crate) console: RwSignal<bool>,
    /// The help.
    pub(crate) help: RwSignal<bool>,
    /// The share dialog.
    pub(crate) share: RwSignal<bool>,
    /// The list of lessons.
    pub(crate) lessons: RwSignal<bool>,
}

impl Panels {
    /// Opens these panels, and no dialog. The signal of the console is shared with the player's handle.
    pub(crate) fn new(open: OpenPanels, console: RwSignal<bool>) -> Self {
        console.set(open.console);
        Self {
            left: RwSignal::new(open.left),
            right: RwSignal::new(open.right),
            diagram: RwSignal::new(open.diagram),
            console,
            help: RwSignal::new(false),
            share: RwSignal::new(false),
            lessons: RwSignal::new(false),
        }
    }

    /// Returns the panels that are open, without subscribing to changes.
    pub(crate) fn open(self) -> OpenPanels {
        OpenPanels {
            left: self.left.get_untracked(),
            right: self.right.get_untracked(),
            diagram: self.diagram.get_untracked(),
            console: self.console.get_untracked(),
        }
    }
}
