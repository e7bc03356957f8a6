//! The browser's own facilities: address, clipboard, downloads, focus, theme.

pub(crate) mod clipboard;
pub(crate) mod download;

pub(crate) mod focus;
pub(crate) mod theme;
pub(crate) mod url_options;
pub(crate) mod visibility;
