//! The browser's own facilities: address, clipboard, downloads, focus, screen size, theme.

pub(crate) mod clipboard;
pub(crate) mod dom;
pub(crate) mod download;
pub(crate) mod fetch;
pub(crate) mod focus;
pub(crate) mod fonts;
pub(crate) mod host;
pub(crate) mod programs;
pub(crate) mod read_file;
pub(crate) mod screen;
pub(crate) mod storage;
pub(crate) mod theme;
pub(crate) mod url_options;
