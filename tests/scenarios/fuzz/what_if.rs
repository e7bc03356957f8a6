//! Uses *What if…* like the page does: opens its menu, and compares two runs slice by slice.

use windtunnel_comparison::{AnswerModel, MenuRow, OnStage, WhatIf, WhatIfMenu};
use windtunnel_lesson::saved_run::SavedRun;
use windtunnel_model::LayoutHints;
use windtunnel_player::{Opened, Player, PlayerCommand, SessionSource};
use windtunnel_what_if::Change;

use super::look::open_source;
use super::work::bounded;

/// The most targets of all rows of the menu. Each is an element of the page.
const MAX_TARGETS: usize = 4_000;
/// The most bytes of a target's label.
const MAX_LABEL_BYTES: usize = 2_000;
/// The most bytes of a comparison's contents, as `Debug` writes them.
const MAX_MODEL_BYTES: usize = 200_000;

/// A page on which a link or a talk is open.
pub(super) struct Page {
    player: Player,
    what_if: WhatIf,
}

impl Page {
    /// Opens a link, and begins its what-if if it has one. Returns none if the link is refused.
    pub(super) fn open(link: &SavedRun) -> Option<Self> {
        let mut page = Self::open_source(SessionSource::Link(link.clone()))?;
        page.call("the what-if of a link", |what_if, stage| what_if.open_link(stage, link));
        Some(page)
    }

    /// Opens a link or a talk, unless it is refused.
    pub(super) fn open_source(source: SessionSource) -> Option<Self> {
        let Opened { mut player, .. } = open_source(source)?;
        let hints = LayoutHints { width: 1_400.0, height: 700.0, ..LayoutHints::default() };
        player.dispatch(PlayerCommand::SetHints(hints));
        Some(Self { player, what_if: WhatIf::default() })
    }

    /// Asks a prepared what-if, and works for at most this many slices. Returns the answer if it is ready.
    pub(super) fn ask(&mut self, index: usize, max_slices: usize) -> Option<AnswerModel> {
        self.call("asking a what-if", |what_if, stage| what_if.ask(stage, index));
        self.call("asking for the answer", WhatIf::show_answer);
        self.compare(max_slices);
        self.what_if.model().slide?.answer
    }

    /// Opens the menu, and checks that the page can draw it.
    pub(super) fn menu(&self) -> WhatIfMenu {
        let menu = bounded("the menu", || self.what_if.menu(&self.player));
        let targets: Vec<_> = rows(&menu).flat_map(|row| &row.targets).collect();
        assert!(targets.len() <= MAX_TARGETS, "the menu has {} targets", targets.len());
        for target in targets {
            let label = &target.label;
            assert!(label.len() <= MAX_LABEL_BYTES, "a label has {} bytes", label.len());
        }
        menu
    }

    pub(super) fn choose(&mut self, change: Change) {
        self.call("choosing a change", |what_if, stage| what_if.choose(stage, change));
    }

    /// Works for at most this many slices. Returns whether two runs are compared then.
    pub(super) fn compare(&mut self, max_slices: usize) -> bool {
        for _ in 0..max_slices {
            if !self.call("a slice of a what-if", WhatIf::work) {
                break;
            }
        }
        let model = bounded("the comparison", || self.what_if.model());
        let bytes = format!("{model:?}").len();
        assert!(bytes <= MAX_MODEL_BYTES, "the comparison has {bytes} bytes");
        bounded("the two pictures", || self.what_if.answer_pictures(&self.player, 600.0, 400.0));
        model.pair.is_some()
    }

    pub(super) fn notice(&mut self) -> String {
        self.player.view_model().notice.unwrap_or_default()
    }

    fn call<T>(&mut self, what: &str, call: impl FnOnce(&mut WhatIf, &mut OnStage<'_>) -> T) -> T {
        let Self { player, what_if } = self;
        bounded(what, || call(what_if, &mut OnStage { player, reduced_motion: true }))
    }
}

pub(super) fn rows(menu: &WhatIfMenu) -> impl Iterator<Item = &MenuRow> {
    menu.rows.iter()
}
