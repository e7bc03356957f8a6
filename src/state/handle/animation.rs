//! Keeps the view model up to date: after each command, and in each frame while the player is active.

use std::sync::Arc;

use leptos::prelude::*;
use leptos::task::spawn_local;

use super::{PlayerHandle, PlayerState};
use crate::browser::host::request_visible_frame;
use crate::state::slices::{now_ms, pause, yield_to_browser};

/// The most time that one animation frame plays, in milliseconds. A longer gap means that the page was
/// hidden.
const MAX_FRAME_GAP_MS: f64 = 100.0;
/// The time between two updates of the console's output while something moves, in milliseconds. The drawn
/// entries are printed again each time.
const CONSOLE_INTERVAL_MS: f64 = 100.0;

/// One frame at 60 Hz, in milliseconds.
const FRAME_MS: f64 = 16.0;

impl PlayerHandle {
    /// Puts the wire view into the model for as long as the calling component lives.
    pub(crate) fn watch_wire(self) {
        Effect::new(move |_| {
            self.state.update_value(|state| state.wire_views += 1);
            untrack(|| self.refresh());
            on_cleanup(move || {
                self.state.try_update_value(|state| state.wire_views -= 1);
            });
        });
    }

    fn publish(self, state: &mut PlayerState) {
        state.player.view_mut().show_wire(state.wire_views > 0);
        let model = state.player.view_model();
        self.motion.set(model.motion.clone());
        self.model.set(Arc::new(model));
        let is_preparing_presentation = state.player.is_preparing_presentation();
        if self.is_preparing_presentation.get_untracked() != is_preparing_presentation {
            self.is_preparing_presentation.set(is_preparing_presentation);
        }
    }

    /// Publishes the player's state, and starts the animation loop if there is something to play.
    pub(super) fn refresh(self) {
        self.refresh_what_if();
        self.command_workers();
        let mut starts_loop = false;
        self.state.update_value(|state| {
            self.publish(state);
            if state.player.is_active() && !state.looping {
                state.looping = true;
                state.last_ms = None;
                starts_loop = true;
            }
        });
        self.console_version.update(|count| *count += 1);
        if starts_loop {
            mark_animating(true);
            request_visible_frame(move || self.tick());
        }
    }

    /// Lets the player finish its command, also in an iframe that is out of view and gets no animation
    /// frames.
    pub(crate) async fn finish_work(self) {
        while self.state.with_value(|state| state.player.runner().is_working()) {
            pause().await;
            self.state.update_value(|state| _ = state.player.tick(0.0));
            self.refresh();
        }
    }

    /// Plays one animation frame.
    fn tick(self) {
        let now = now_ms();
        let mut is_active = false;
        let mut updates_console = false;
        let mut publishes_later = false;
        self.state.try_update_value(|state| {
            let gap = state.last_ms.map_or(FRAME_MS, |last| now - last);
            state.last_ms = Some(now);
            updates_console = now % CONSOLE_INTERVAL_MS < gap;
            let since = state.player.world().now();
            state.player.tick(gap.clamp(0.0, MAX_FRAME_GAP_MS));
            if let Some(motion) = state.player.motion_only(since) {
                self.motion.set(motion);
            } else if now_ms() > now + FRAME_MS && state.player.is_active() {
                publishes_later = true;
            } else {
                self.publish(state);
            }
            // The view may have begun a forecast that needs further frames.
            is_active = state.player.is_active();
            state.looping = is_active;
        });
        // A press in a compared run can end in any frame.
        if self.what_if.try_with_untracked(|it| it.pair.is_some()) == Some(true) {
            self.refresh_what_if();
        }
        self.command_workers();
        if is_active {
            if publishes_later || updates_console {
                spawn_local(self.draw_after_frame(publishes_later, updates_console));
            }
            request_visible_frame(move || self.tick());
        } else {
            self.console_version.update(|count| *count += 1);
            // The workers' commands may have started it again.
            mark_animating(self.state.try_with_value(|state| state.looping) == Some(true));
        }
    }

    /// Draws what a frame has left out. In a large world, simulating, drawing the stage and printing the
    /// console each take longer than a frame, so the browser gets a turn between them.
    async fn draw_after_frame(self, publishes: bool, updates_console: bool) {
        if publishes {
            yield_to_browser().await;
            self.state.try_update_value(|state| self.publish(state));
        }
        if updates_console {
            yield_to_browser().await;
            self.console_version.try_update(|count| *count += 1);
        }
    }
}

/// Shows whether the loop runs, so that a browser test can tell its frames from work that was put off.
fn mark_animating(is_animating: bool) {
    if let Some(root) = document().document_element() {
        let _ = root.toggle_attribute_with_force("data-animating", is_animating);
    }
}
