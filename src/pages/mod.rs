//! The pages: the start page, the workspace of playgrounds and lessons, and the shell that chooses between
//! them.

pub(crate) mod drawer;
mod failure;
mod figure;
pub(crate) mod header;
pub(crate) mod help;
pub(crate) mod lesson;
pub(crate) mod lesson_cards;
mod lesson_editor;
mod playground;
pub(crate) mod playground_tabs;
mod presentation;
pub(crate) mod print;
pub(crate) mod shell;
mod splitter;
pub(crate) mod start;
pub(crate) mod tab_list;
mod workspace;
