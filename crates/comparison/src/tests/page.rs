//! A page with a what-if, as the tests of comparisons and of design tests use it.

use windtunnel_player::Opened;
use windtunnel_player_testing::budget::{assert_within_budget, open_within_budget};
use windtunnel_player_testing::*;

use crate::{OnStage, WhatIf};

/// A page, which measures each call that it makes.
pub(crate) struct Page {
    pub(crate) player: Player,
    pub(crate) what_if: WhatIf,
}

impl Page {
    pub(crate) fn open(source: SessionSource) -> Self {
        let Opened { player, .. } = open_within_budget(source, usize::MAX).unwrap();
        Self { player, what_if: WhatIf::default() }
    }

    pub(crate) fn with_one_order() -> Self {
        Self::open(SessionSource::World(Box::new(worlds::one_order())))
    }

    pub(crate) fn call<T>(
        &mut self,
        what: &str,
        call: impl FnOnce(&mut WhatIf, &mut OnStage<'_>) -> T,
    ) -> T {
        let meter = self.player.world().meter().clone();
        let before = meter.total();
        let Self { player, what_if } = self;
        let mut stage = OnStage { player, reduced_motion: false };
        let result = call(what_if, &mut stage);
        what_if.follow_user(&mut stage);
        assert_within_budget(meter.total() - before, what);
        result
    }
}
