//! Icons as elements of the page.

use leptos::prelude::*;
use windtunnel_shapes::icon;

use super::svg::fixed_markup;

pub(crate) use windtunnel_shapes::Icon;

/// Lets components draw an [`Icon`].
pub(crate) trait IconView {
    /// Returns the icon as an element, hidden from screen readers: the button around it has a name.
    fn view(self) -> impl IntoView;
}

impl IconView for Icon {
    fn view(self) -> impl IntoView {
        fixed_markup(icon(self))
    }
}
