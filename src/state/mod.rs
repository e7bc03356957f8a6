//! The state that components share: the handle of the player, open panels, and what the browser stores.

pub(crate) mod announcer;
pub(crate) mod autosave;
pub(crate) mod catalog;
pub(crate) mod content;
pub(crate) mod drafts;
pub(crate) mod handle;
pub(crate) mod host;
pub(crate) mod keys;
pub(crate) mod language;
pub(crate) mod loader;
pub(crate) mod opener;
pub(crate) mod overlays;
pub(crate) mod panels;
pub(crate) mod progress;
pub(crate) mod review;
pub(crate) mod slices;
pub(crate) mod viewport;
pub(crate) mod work_store;
