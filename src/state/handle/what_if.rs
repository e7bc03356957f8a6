//! The page's side of *What if…*: it passes commands on, and does the work in slices.

use leptos::prelude::*;
use leptos::task::spawn_local;
use windtunnel_comparison::{OnStage, Still, WhatIf, WhatIfMenu};
use windtunnel_lesson::saved_run::SavedRun;
use windtunnel_query::outages::grid::Grid;

use super::{PlayerHandle, PlayerState};
use crate::state::slices::{pause, work_briefly, yield_to_browser};

impl PlayerHandle {
    /// Gives the what-if a command, and starts its work in the background if there is any.
    pub(crate) fn command_what_if<T>(
        self,
        command: impl FnOnce(&mut WhatIf, &mut OnStage<'_>) -> T,
    ) -> Option<T> {
        let result = self.with_stage(command);
        self.refresh();
        if self.what_if.with_untracked(|it| it.progress.is_some()) {
            // The run that comes on the stage needs the room.
            self.drawer_tab.set(None);
        }
        if self.what_if.with_untracked(|it| it.test.progress.is_some()) {
            self.start_work();
        }
        result
    }

    /// Returns the grid of *Test this design*, if the user's own design has been tested as it is now.
    pub(crate) fn tested_grid(self) -> Option<Grid> {
        self.state.with_value(|state| state.what_if.tested_grid(&state.player))
    }

    /// Returns the changes that apply to the run.
    pub(crate) fn what_if_menu(self) -> WhatIfMenu {
        self.state.with_value(|state| state.what_if.menu(&state.player))
    }

    /// Returns the pictures of both runs of a comparison, each for a room of this size in pixels.
    pub(crate) fn answer_pictures(self, width: f64, height: f64) -> Option<[Still; 2]> {
        self.state.with_value(|state| state.what_if.answer_pictures(&state.player, width, height))
    }

    /// Returns a link to the two runs that are compared, if any are.
    pub(crate) fn pair_link(self) -> Option<SavedRun> {
        self.state.with_value(|state| state.what_if.link(&state.player))
    }

    /// Lets the what-if react to what the user has done, and publishes its state.
    pub(super) fn refresh_what_if(self) {
        let model = self.with_stage(|what_if, stage| {
            what_if.follow_user(stage);
            what_if.model()
        });
        if let Some(model) = model.filter(|new| self.what_if.with_untracked(|old| old != new)) {
            self.what_if.set(model);
        }
        if self.what_if.with_untracked(|it| it.progress.is_some()) {
            self.start_work();
        }
    }

    fn start_work(self) {
        let was_working =
            self.state.try_update_value(|state| std::mem::replace(&mut state.working, true));
        if was_working == Some(false) {
            spawn_local(self.work());
        }
    }

    async fn work(self) {
        loop {
            yield_to_browser().await;
            let has_more = self.with_stage(|what_if, stage| {
                let stop = work_briefly(|| {
                    let has_more = what_if.work(stage);
                    (!has_more || what_if.waits_for_worker()).then_some(has_more)
                });
                stop.unwrap_or(true)
            });
            if has_more != Some(true) {
                break;
            }
            self.refresh_what_if();
            self.command_workers();
            if self.state.try_with_value(|state| state.what_if.waits_for_worker()) == Some(true) {
                pause().await;
            }
        }
        self.state.update_value(|state| state.working = false);
        self.refresh();
    }

    fn with_stage<T>(self, act: impl FnOnce(&mut WhatIf, &mut OnStage<'_>) -> T) -> Option<T> {
        let reduced_motion = self.reduced_motion.get_untracked();
        self.state.try_update_value(|PlayerState { what_if, player, .. }| {
            act(what_if, &mut OnStage { player, reduced_motion })
        })
    }
}
