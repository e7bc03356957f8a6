//! The Leptos page. Components draw what the `ViewModel` says and dispatch `PlayerCommand`s; they compute
//! nothing about the world themselves.
//!
//! The folders, lowest first; each uses only those before it: `browser`, `widgets`, `state` (with the handle
//! of the player), `actions`, `what_if`, `stage`, `playback`, `panels`, `controls`, `results`, `inspector`,
//! `pages`.
//!
//! Large components end with `.into_any()`: native builds have no `erase_components`, and there the type of a
//! view would contain those of all components in it.

#![allow(unreachable_pub, reason = "the component macro makes what it writes public")]

mod actions;
mod browser;
mod controls;
mod inspector;
mod pages;
mod panels;
mod playback;
mod results;
mod stage;
mod state;
mod what_if;
mod widgets;

use leptos::mount::mount_to_body;

fn main() {
    console_error_panic_hook::set_once();
    mount_to_body(pages::shell::Shell);
}
