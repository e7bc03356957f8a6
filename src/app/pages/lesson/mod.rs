//! A lesson's page: a column of text, a large stage, one caption and the moments that matter. Everything else
//! appears when a step needs it or the learner asks for it, and disappears again.
//!
//! Reading order: `header`, `text` (with `parts`, `inline` and `code`), `navigation`, `story`, `panels`.

mod code;
mod header;
mod inline;
mod navigation;
mod panels;
mod parts;
mod story;
mod text;

use std::sync::Arc;

use leptos::html::{Div, Input as InputElement};
use leptos::prelude::*;

use crate::view::{LessonView, PlayerCommand};

use crate::app::browser::theme::Theme;
use crate::app::stage::live_region::LiveRegion;
use crate::app::stage::play_area::PlayArea;
use crate::app::state::handle::PlayerHandle;
use crate::app::state::panels::Panels;

use header::{EmbeddedHeader, LessonHeader};
use navigation::Navigation;
use panels::{Drawers, FaultCorner, InspectorPanel};
use story::{Moments, Story};
use text::Text;

pub(crate) use navigation::{go_to_next_lesson, go_to_previous_demo};

/// The current lesson, for the parts of its page.
type CurrentLesson = Memo<Option<Arc<LessonView>>>;

/// The open panels beside text and stage.
#[derive(Clone, Copy)]
struct LessonPanels {
    /// The console's output.
    console: RwSignal<bool>,
    /// The sequence diagram.
    diagram: RwSignal<bool>,
    /// The protocol lines.
    wire: RwSignal<bool>,
    /// The exact captions, the full playback bar and all panels.
    details: RwSignal<bool>,
}

/// The elements of the page that the shell needs.
#[derive(Clone, Copy)]
pub(crate) struct NodeRefs {
    /// The stage.
    pub(crate) stage: NodeRef<Div>,
    /// The diagram.
    pub(crate) diagram: NodeRef<Div>,
    /// The line of the console.
    pub(crate) console: NodeRef<InputElement>,
}

/// The page of a lesson.
#[component]
pub(crate) fn LessonPage(
    /// True if the page is embedded.
    embed: bool,
    /// True if failed conditions are shown, for the lesson's author.
    author: bool,
    /// The current theme.
    theme: RwSignal<Theme>,
    /// The dialogs.
    panels: Panels,
    /// Its elements.
    nodes: NodeRefs,
    /// An error of the page itself.
    error: RwSignal<Option<String>>,
) -> impl IntoView {
    let player = expect_context::<PlayerHandle>();
    let lesson: CurrentLesson = Memo::new(move |_| player.model.read().lesson.clone());
    let closed = || RwSignal::new(false);
    let Panels { console, diagram, .. } = panels;
    let opened = LessonPanels { console, diagram, wire: closed(), details: closed() };
    provide_context(opened);
    // The panels that a step needs open when it begins, and close with it.
    let current = Memo::new(move |_| lesson.get().map(|view| (view.step, view.panels)));
    Effect::new(move |before: Option<Option<usize>>| {
        let (step, needed) = current.get().unzip();
        let needed = needed.unwrap_or_default();
        opened.console.set(needed.output);
        opened.diagram.set(needed.diagram);
        opened.wire.set(needed.wire);
        if before.is_some_and(|before| before != step) && player.selection().is_some() {
            player.select(None);
        }
        step
    });
    Effect::new(move |before: Option<bool>| {
        let details = opened.details.get();
        if before.is_some_and(|before| before != details) {
            player.dispatch(PlayerCommand::ShowDetails(details));
        }
        details
    });
    let types = Memo::new(move |_| {
        lesson.with(|view| view.as_ref().is_some_and(|view| view.panels.console))
    });
    let head = if embed {
        view! { <EmbeddedHeader lesson=lesson/> }.into_any()
    } else {
        view! { <LessonHeader lesson=lesson theme=theme panels=panels/> }.into_any()
    };
    view! {
        {head}
        <main class="lesson" class:detailed=opened.details class:reading=panels.left class:inspecting=panels.right class:types=move || types.get() class:waiting=move || lesson.with(Option::is_none)>
            <LiveRegion/>
            <Text lesson=lesson author=author/>
            <Navigation lesson=lesson/>
            <PlayArea stage=nodes.stage files=true error=error/>
            <FaultCorner/>
            <Drawers lesson=lesson nodes=nodes/>
            <InspectorPanel/>
            <Story lesson=lesson/>
            <Moments/>
        </main>
    }.into_any()
}
