//! The runs whose results are shown: the one on the stage, or the two that are compared.

use leptos::prelude::*;
use windtunnel_comparison::{PairModel, WhatIf};
use windtunnel_engine::kernel::Time;
use windtunnel_engine::world::bucket::BucketKind;
use windtunnel_panels::results::Runs;

use super::{PlayerHandle, PlayerState};

impl PlayerHandle {
    /// Computes the results. This is too slow to call in every frame.
    pub(crate) fn results(self) -> Runs {
        let on_stage = self.run_on_stage();
        self.state.with_value(|PlayerState { player, what_if, .. }| {
            let all = match what_if.results() {
                Some(pair) => pair.map(|(name, results)| (name.to_owned(), results.clone())).into(),
                None => vec![("this run".to_owned(), player.world().results())],
            };
            let is_bucket =
                |name| matches!(BucketKind::from_stream_name(name), Some(BucketKind::Bucket(_)));
            let has_bucket = player.world().streams().iter().any(|stream| is_bucket(stream.name));
            Runs {
                all,
                on_stage,
                cursor: player.world().now(),
                reached: player.playback().end_time(),
                has_bucket,
                has_program: player.world().programs().next().is_some(),
            }
        })
    }

    /// Returns a value that changes whenever the results do.
    pub(crate) fn results_version(self) -> (u64, Time, Option<PairModel>) {
        let pair = self.what_if.read_untracked().pair.clone();
        self.state
            .with_value(|state| (state.player.world().digest(), state.player.world().now(), pair))
    }

    /// Puts one of the two runs that are compared on the stage.
    pub(crate) fn show_run(self, run: usize) {
        if run != self.run_on_stage() {
            self.command_what_if(WhatIf::switch);
        }
    }

    fn run_on_stage(self) -> usize {
        self.what_if.read_untracked().pair.as_ref().map_or(0, |pair| pair.shows_changed.into())
    }
}
