//! The theme, light or dark: the system's choice, the host page's, or the user's.

use codee::string::FromToStringCodec;
use leptos::prelude::*;
use leptos_use_storage::use_local_storage;

/// The storage key of the theme. Its value is a plain word, which `src/js/boot.js` reads too.
const KEY: &str = "windtunnel.v2.theme";

#[derive(Debug, Clone, Copy, PartialEq, Eq, Default, strum::Display, strum::EnumString)]
#[strum(serialize_all = "lowercase")]
pub(crate) enum Theme {
    /// The system's theme.
    #[default]
    Auto,
    Dark,
    Light,
}

impl Theme {
    /// Returns the next theme, for a button that cycles through them.
    pub(crate) const fn next(self) -> Self {
        match self {
            Self::Auto => Self::Dark,
            Self::Dark => Self::Light,
            Self::Light => Self::Auto,
        }
    }

    /// Applies the theme to the page.
    fn apply(self) {
        let Some(root) = document().document_element() else { return };
        let _ = match self {
            Self::Auto => root.remove_attribute("data-theme"),
            Self::Dark | Self::Light => root.set_attribute("data-theme", &self.to_string()),
        };
    }
}

/// Returns the theme of the page: at first the host page's choice, else the stored one. Only later changes,
/// which are the user's, are stored.
pub(crate) fn use_theme(host_theme: Option<Theme>) -> RwSignal<Theme> {
    let (stored, store, _) = use_local_storage::<Theme, FromToStringCodec>(KEY);
    let theme = RwSignal::new(host_theme.unwrap_or(stored.get_untracked()));
    // `src/js/boot.js` has applied the initial theme, and a host may have changed it since, so only changes
    // are applied here.
    let on_change = move |theme: &Theme, _: Option<&Theme>, _| {
        theme.apply();
        store.set(*theme);
    };
    Effect::watch(move || theme.get(), on_change, false);
    theme
}
