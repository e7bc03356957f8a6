//! The chart of a playground or a figure.

use leptos::prelude::*;
use windtunnel_shapes::html;

use crate::state::handle::PlayerHandle;
use crate::widgets::svg::optional_markup;

/// The chart, if there is one.
#[component]
pub(crate) fn LiveChart() -> impl IntoView {
    let player = expect_context::<PlayerHandle>();
    let current = Memo::new(move |_| player.model.read().chart.clone());
    let lang = player.lesson_lang();
    optional_markup(move || Some(html::chart(&*current.get()?, lang.get().as_deref())))
}
