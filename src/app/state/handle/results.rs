//! The runs whose results are shown.

use leptos::prelude::*;

use crate::kernel::Time;
use crate::view::results::Runs;

use super::{PlayerHandle, PlayerState};

impl PlayerHandle {
    /// Returns the results. Not for every frame.
    pub(crate) fn results(self) -> Runs {
        self.state.with_value(|PlayerState { player, .. }| {
            let all = vec![("this run".to_owned(), player.world().results())];
            Runs { all, on_stage: 0, cursor: player.world().now(), reached: player.reached() }
        })
    }

    /// Returns a value that changes whenever the results do.
    pub(crate) fn results_version(self) -> (u64, Time) {
        self.state.with_value(|state| (state.player.world().digest(), state.player.world().now()))
    }
}
