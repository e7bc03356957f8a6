//! The pages: the start page, the sandbox and a lesson, and the shell that chooses between them.

pub(crate) mod demonstrations;
pub(crate) mod header;
pub(crate) mod help;
pub(crate) mod lesson;
pub(crate) mod lesson_cards;
pub(crate) mod sandbox;
pub(crate) mod scene_menu;
pub(crate) mod shell;
pub(crate) mod start;
