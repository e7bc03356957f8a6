//! Small, general components: dialogs, popovers, icons, SVG drawings.

pub(crate) mod code_editor;
pub(crate) mod copy_field;
pub(crate) mod definition;
pub(crate) mod dialog;
pub(crate) mod drag_number;
pub(crate) mod embed_preview;
pub(crate) mod icon;
pub(crate) mod part_tooltip;
pub(crate) mod popover;
pub(crate) mod svg;
pub(crate) mod tabs;
pub(crate) mod toggles;
pub(crate) mod translation;
