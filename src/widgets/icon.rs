//! Icons as elements of the page.

use leptos::prelude::*;

pub(crate) use windtunnel_shapes::Icon;

/// Lets components draw an [`Icon`].
pub(crate) trait IconView {
    /// Returns the icon as an element, hidden from screen readers: the button around it has a name.
    fn view(self) -> impl IntoView;
}

impl IconView for Icon {
    fn view(self) -> impl IntoView {
        view! {
            <svg class="icon" viewBox="0 0 16 16" width="16" height="16" aria-hidden="true">
                <path d=self.path()></path>
            </svg>
        }
    }
}
