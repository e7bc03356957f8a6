//! The sizes of the window at which the style sheets arrange the panels differently.

use leptos::prelude::*;
use leptos_use_media_query::use_media_query;

/// The class of the window's size, as a context.
#[derive(Clone, Copy)]
pub(crate) struct Screen {
    narrow: Signal<bool>,
    phone: Signal<bool>,
    low: Signal<bool>,
    scrolls: Signal<bool>,
    cramped: Signal<bool>,
    lacks_column: Signal<bool>,
    wide_and_low: Signal<bool>,
}

impl Screen {
    /// Starts to follow the window's size.
    pub(crate) fn new() -> Self {
        Self {
            narrow: use_media_query("(width < 1200px)"),
            phone: use_media_query("(width <= 600px)"),
            low: use_media_query("(height <= 640px)"),
            scrolls: use_media_query("(height < 500px)"),
            cramped: use_media_query("(width <= 600px) and (height <= 740px)"),
            lacks_column: use_media_query("(width < 900px), (height <= 560px)"),
            wide_and_low: use_media_query("(width >= 1100px) and (aspect-ratio >= 17 / 10)"),
        }
    }

    /// Returns whether the inspector would cover a lesson's text, without subscribing to changes.
    pub(crate) fn is_narrow(self) -> bool {
        self.narrow.get_untracked()
    }

    /// Returns whether the stage has little room to spare.
    pub(crate) fn is_small(self) -> bool {
        self.phone.get() || self.low.get()
    }

    /// Returns whether stage, drawer and a lesson's question are too high together.
    pub(crate) fn is_cramped(self) -> bool {
        self.cramped.get()
    }

    /// Returns whether the page is one column that scrolls, without subscribing to changes.
    pub(crate) fn scrolls(self) -> bool {
        self.scrolls.get_untracked()
    }

    /// Returns whether a playground has room for its column.
    pub(crate) fn has_column(self) -> bool {
        !self.lacks_column.get()
    }

    /// Returns whether the stage has more width to spare than height.
    pub(crate) fn is_wide_and_low(self) -> bool {
        self.wide_and_low.get()
    }

    /// Returns whether everything is in one column, without subscribing to changes.
    pub(crate) fn is_phone(self) -> bool {
        self.phone.get_untracked()
    }
}
