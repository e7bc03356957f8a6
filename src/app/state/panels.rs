//! The panels of the page that open and close.

use leptos::prelude::*;

/// The open panels; this matters only if there is no room for all of them.
#[derive(Clone, Copy)]
pub(crate) struct Panels {
    /// The scene.
    pub(crate) left: RwSignal<bool>,
    /// The inspector.
    pub(crate) right: RwSignal<bool>,
    /// The diagram.
    pub(crate) diagram: RwSignal<bool>,
    /// The help.
    pub(crate) help: RwSignal<bool>,
    /// The share dialog.
    pub(crate) share: RwSignal<bool>,
    /// The list of lessons.
    pub(crate) lessons: RwSignal<bool>,
}
