//! The one layout of playground, lesson, presentation and embed: stage, caption, playback bar and drawer, one
//! below the other. A lesson or a playground adds its column; a presentation adds its slide in the place of
//! the caption.

use leptos::prelude::*;

use super::drawer::Drawer;
use super::lesson::{LessonColumn, PresentationSlide, TaskReminder};
use super::playground::{PlaygroundColumn, StepControls};
use crate::actions::files::FileState;
use crate::browser::screen::Screen;
use crate::inspector::side_panel::SidePanel;
use crate::playback::{Caption, PlaybackBar};
use crate::stage::live_region::StageSummary;
use crate::stage::play_area::PlayArea;
use crate::state::handle::PlayerHandle;
use crate::state::loader::Loader;
use crate::state::panels::Panels;
use crate::state::viewport;
use crate::widgets::definition::DefinitionPopup;

/// The width of the drawer in a playground, in percent of the window's.
const WIDTH_BESIDE_CONTROLS: u8 = 28;

/// Everything below the header.
#[component]
pub(super) fn Workspace(
    /// True if failed conditions of a lesson are shown, for its author.
    author: bool,
) -> impl IntoView {
    let player = expect_context::<PlayerHandle>();
    let loader = expect_context::<Loader>();
    let panels = expect_context::<Panels>();
    provide_context(FileState::new(player, panels));
    let stage = NodeRef::new();
    let diagram = NodeRef::new();
    let timeline = NodeRef::new();
    viewport::watch(player, viewport::Elements { stage, diagram, timeline });
    let lesson = loader.lesson;
    // The key of the lesson's column, so that each lesson gets a new one: `None` outside lessons,
    // `Some(None)` while one is loading, and then its file and version.
    let column = Memo::new(move |_| {
        loader.in_lesson.get().then(|| {
            lesson.with(|view| view.as_ref().map(|view| (view.file.clone(), view.text_digest)))
        })
    });
    let is_playground = Memo::new(move |_| loader.playground.read().is_some());
    // Beside the controls, the drawer leaves more of the stage at first.
    Effect::new(move || {
        if is_playground.get() {
            panels.width.update(|width| *width = (*width).min(WIDTH_BESIDE_CONTROLS));
        }
    });
    let screen = expect_context::<Screen>();
    let column_has_tabs =
        Memo::new(move |_| is_playground.get() && screen.has_column() && !player.presenting.get());
    let is_loading = move || column.get() == Some(None);
    // A guided stage hides the placeholder for a new stream, which would distract from most steps.
    let is_guided = Memo::new(move |_| {
        is_playground.get()
            || lesson.with(|view| view.as_ref().is_some_and(|view| !view.panels.console))
    });
    view! {
        <main
            class="workspace"
            class:guided=is_guided
            class:loading=is_loading
            class:reading=panels.text
            style=("--drawer-width", move || format!("{}vw", panels.width.get()))
        >
            <StageSummary/>
            {move || column.get().map(|_| view! { <LessonColumn lesson author/> })}
            <Show when=move || is_playground.get()><PlaygroundColumn has_tabs=column_has_tabs/></Show>
            <Show when=move || !is_playground.get()><StepControls/></Show>
            <PlayArea stage error=loader.error/>
            <SidePanel><TaskReminder lesson/></SidePanel>
            <div class="work__caption">
                <Show when=move || player.presenting.get()><PresentationSlide lesson/></Show>
                <Caption/>
            </div>
            <div class="work__bar"><PlaybackBar timeline=timeline/></div>
            <Drawer diagram column_has_tabs/>
            <DefinitionPopup/>
        </main>
    }
    .into_any()
}
