//! The column of text. Old text stays; new text is scrolled to gently, and the part that belongs to the
//! moment on the stage is marked.

use leptos::html::Div;
use leptos::prelude::*;
use leptos_use_resize_observer::use_resize_observer;
use wasm_bindgen::JsCast;
use windtunnel_model::lesson::{LessonItem, LessonView, NextStep, TestState};
use windtunnel_player::PlayerCommand;

use super::code::CodePanel;
use super::navigation::Ending;
use super::reminder::task_words;
use super::third_party::ThirdPartyNotes;
use super::{CurrentLesson, parts};
use crate::browser::dom::{closest, focus_first, query};
use crate::browser::fonts;
use crate::browser::screen::Screen;
use crate::controls::StatusTable;
use crate::state::handle::PlayerHandle;
use crate::widgets::translation::{phrase, replaced};

/// The distance between a part that is scrolled to and the edge, in pixels.
const MARGIN: f64 = 18.0;

/// The text of the step.
#[component]
pub(super) fn Text(
    lesson: CurrentLesson,
    /// True if failed conditions are shown, for the lesson's author.
    author: bool,
) -> impl IntoView {
    let player = expect_context::<PlayerHandle>();
    let screen = expect_context::<Screen>();
    // In a small window, the status table scrolls with the text, so that it takes no room from anything.
    let pins_status = Memo::new(move |_| !screen.is_small());
    let column = NodeRef::<Div>::new();
    let below = RwSignal::new(None::<Below>);
    let measure = move || {
        if let Some(column) = column.try_get_untracked().flatten() {
            below.set(Below::measure(&column));
        }
    };
    use_resize_observer(column, move |_, _| request_animation_frame(measure));
    fonts::on_loaded(measure);
    let has_more = Memo::new(move |_| below.get().is_some());
    let hides_task = Memo::new(move |_| below.get() == Some(Below::Task));
    let page_down = move |_| {
        if let Some(column) = column.get_untracked() {
            scroll_page_down(&column);
        }
    };
    let heading = Memo::new(move |_| {
        let view = lesson.get()?;
        let title = view.steps.get(view.step)?.title.clone();
        Some((view.step, title))
    });
    let count = Memo::new(move |_| lesson.get().map_or(0, |view| view.items.len()));
    let parts = move || {
        let step = heading.get().map(|(n, ..)| n);
        (0..count.get()).map(move |n| (step, n))
    };
    let current_part = Memo::new(move |_| lesson.get()?.here);
    let world_change_note =
        Memo::new(move |_| lesson.get().and_then(|view| view.changed_world.clone()));
    let failed_conditions = Memo::new(move |_| {
        lesson
            .get()
            .filter(|view| author || !view.has_learner_acted)
            .map(|view| view.trouble.clone())
            .unwrap_or_default()
    });
    let state = Memo::new(move |_| lesson.get().map(|view| ScrollState::new(&view)));
    Effect::new(move |before: Option<Option<ScrollState>>| {
        let before = before.flatten();
        let state = state.get().map(|state| state.with_unread(before));
        if let (Some(state), Some(column)) = (state, column.get()) {
            // After the new parts have been drawn.
            request_animation_frame(move || {
                state.scroll_to_changes(before, &column);
                measure();
            });
        }
        state
    });
    view! {
        <section class="text" aria-label="Lesson">
            // Above the column, so that it is in view however far the text is scrolled.
            {move || world_change_note.get().map(|why| changed_world(player, why))}
            <div class="read" class:still=player.reduced_motion node_ref=column on:scroll=move |_| measure() data-testid="beat" tabindex="0" role="region" aria-label="This step">
                <ThirdPartyNotes/>
                <Show when=move || heading.read().is_none()>
                    <p class="quiet" role="status">"Loading the lesson…"</p>
                </Show>
                <h2 lang=player.lesson_lang() tabindex="-1">{move || heading.get().map(|(_, title)| phrase(title))}</h2>
                // Keyed, so that a new part does not replace the others and take the focus with them.
                <For each=parts key=|part| *part children=move |(step, n)| part(player, lesson, current_part, step, n)/>
                {replaced(move || {
                    let reasons = failed_conditions.get().into_iter();
                    reasons.map(|why| view! { <p class="trouble">"The lesson is wrong here: "{why}</p> }).collect_view()
                })}
                <Show when=move || !pins_status.get()><StatusTable/></Show>
                <Ending lesson=lesson/>
                <CodePanel lesson=lesson/>
            </div>
            <Show when=move || has_more.get()>
                <button
                    type="button"
                    class="below"
                    class:task=hides_task
                    data-testid="below"
                    on:click=page_down
                >
                    {move || phrase(if below.get() == Some(Below::Text) { "More ↓" } else { "Your turn ↓ " })}
                    {move || hides_task.get().then(|| task_words(lesson))}
                </button>
            </Show>
            <Show when=move || pins_status.get()><StatusTable/></Show>
        </section>
    }.into_any()
}

/// Returns the note that the lesson has switched to its own cluster.
fn changed_world(player: PlayerHandle, why: String) -> impl IntoView {
    let back = move |_| player.dispatch(PlayerCommand::Undo);
    view! {
        <p class="own-cluster" role="status" data-testid="changed">
            {phrase(why)}" "
            <button type="button" class="word" on:click=back>"Restore my changes"</button>
        </p>
    }
}

/// Draws a part of the step. It is redrawn when it changes, not when another one does.
fn part(
    player: PlayerHandle,
    lesson: CurrentLesson,
    current_part: Memo<Option<usize>>,
    step: Option<usize>,
    n: usize,
) -> impl IntoView {
    let item = Memo::new(move |_| {
        let view = lesson.get().filter(|view| Some(view.step) == step)?;
        let is_question_or_task =
            |item: &LessonItem| matches!(item, LessonItem::Ask(_) | LessonItem::Goal(_));
        let item = view.items.get(n)?;
        let is_old = matches!(item, LessonItem::Ask(_))
            && view.items.iter().skip(n + 1).any(is_question_or_task);
        Some((item.clone(), is_old))
    });
    // An answer replaces the buttons of a question or a task; the part around them stays and takes the focus.
    let keep_focus = move |event: web_sys::MouseEvent| {
        let part =
            closest(&event, ".choice, .sheet .btn.ghost").and_then(|_| closest(&event, ".part"));
        if let Some(part) = part.and_then(|part| part.dyn_into::<web_sys::HtmlElement>().ok()) {
            let options = web_sys::FocusOptions::new();
            options.set_prevent_scroll(true);
            let _ = part.focus_with_options(&options);
        }
    };
    view! {
        <div class="part" lang=player.lesson_lang() class:here=move || current_part.get() == Some(n) tabindex="-1" on:click:capture=keep_focus>
            {replaced(move || item.get().map(|(item, is_old)| parts::draw(player, item, is_old)))}
        </div>
    }
}

/// The state of the text that decides what to scroll to.
#[derive(Debug, Clone, Copy, PartialEq)]
struct ScrollState {
    step: usize,
    /// The number of items that are shown.
    items: usize,
    /// The number of questions that have a verdict.
    answered: usize,
    /// The item to scroll to: the open task or question, the latest answer, or the newest item.
    item_to_scroll_to: Option<usize>,
    /// The item that belongs to the moment on the stage.
    here: Option<usize>,
    is_end: bool,
    /// True if the lesson waits for the learner.
    waits: bool,
    /// True if it waits for an answer.
    asks: bool,
    /// The first item that the learner has not read yet.
    unread: usize,
    /// True if a test of the present design has failed.
    has_failed_test: bool,
}

impl ScrollState {
    fn new(view: &LessonView) -> Self {
        let answered =
            |item: &&LessonItem| matches!(item, LessonItem::Ask(ask) if ask.verdict.is_some());
        Self {
            step: view.step,
            items: view.items.len(),
            answered: view.items.iter().filter(answered).count(),
            item_to_scroll_to: view.item_to_scroll_to,
            here: view.here,
            is_end: view.next == NextStep::End,
            waits: view.next != NextStep::Engine,
            asks: view.next == NextStep::Choose,
            unread: 0,
            has_failed_test: view.design.as_ref().is_some_and(|design| {
                !design.is_outdated
                    && design.tests.iter().any(|test| matches!(test.state, TestState::Failed(_)))
            }),
        }
    }

    /// Returns this state with `unread` set, given the previous state.
    fn with_unread(self, before: Option<Self>) -> Self {
        let unread = match before.filter(|before| before.step == self.step) {
            // The learner has just moved the lesson on, so reading resumes at the item that was last before.
            Some(before) if before.waits && (before.items < self.items || !self.waits) => {
                before.items.saturating_sub(1)
            }
            Some(before) => before.unread.min(self.items),
            None => 0,
        };
        Self { unread, ..self }
    }

    /// Scrolls to the new parts, as little as is needed. If they do not fit, their beginning is shown.
    fn scroll_to_changes(self, before: Option<Self>, column: &web_sys::HtmlElement) {
        let same_step = before.filter(|before| before.step == self.step);
        let Some(before) = same_step else {
            return column.set_scroll_top(0);
        };
        if self.has_failed_test && !before.has_failed_test {
            return show_failed_test();
        }
        let (first, last) = if self.items > before.items || self.is_end != before.is_end {
            (self.unread, self.item_to_scroll_to.unwrap_or(self.items))
        } else if before.asks && !self.asks {
            // On a phone, the column shrinks after an answer, which may push the question out of view.
            let question = before.items.saturating_sub(1);
            (question, question)
        } else if self.here != before.here {
            let here = self.here.unwrap_or(0);
            (here, here)
        } else {
            return;
        };
        // The step's heading belongs to its first part.
        let is_first_part = first.min(last) == 0;
        let heading = if is_first_part { column.query_selector("h2").ok().flatten() } else { None };
        let first = part_at(column, first.min(last));
        // For an answered question, scroll to the answer.
        let verdict =
            first.as_ref().and_then(|part| part.query_selector(".verdict").ok().flatten());
        let first = verdict.or(heading).or(first);
        let last = if self.is_end {
            column.query_selector(".ending").ok().flatten()
        } else {
            part_at(column, last)
        };
        if let (Some(first), Some(last)) = (first, last) {
            scroll_to(column, &first, &last);
        }
    }
}

fn part_at(column: &web_sys::HtmlElement, n: usize) -> Option<web_sys::Element> {
    let found = column.query_selector_all(".part").ok()?.get(u32::try_from(n).ok()?)?;
    found.dyn_into().ok()
}

/// Scrolls to the range between two elements; the first is visible in any case.
fn scroll_to(column: &web_sys::HtmlElement, first: &web_sys::Element, last: &web_sys::Element) {
    let viewport = column.get_bounding_client_rect();
    let scroll_top = f64::from(column.scroll_top());
    let top = first.get_bounding_client_rect().top() - viewport.top() + scroll_top - MARGIN;
    let bottom = last.get_bounding_client_rect().bottom() - viewport.top() + scroll_top + MARGIN;
    let wanted = scroll_top.max(bottom - viewport.height()).min(top).max(0.0);
    if (wanted - scroll_top).abs() >= 1.0 {
        column.set_scroll_top(wanted.round() as i32);
    }
}

/// The content below the edge of the column.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Below {
    /// Words of the open question or task. The button that leads there repeats them.
    Task,
    /// Only the buttons of the open question or task.
    Buttons,
    /// Something to read.
    Text,
}

impl Below {
    fn measure(column: &web_sys::HtmlElement) -> Option<Self> {
        let edge = column.get_bounding_client_rect().bottom();
        let beyond = |part: &web_sys::Element| part.get_bounding_client_rect().bottom() - edge;
        if let Some(open) = open_part(column) {
            if open.query_selector("h3").ok().flatten().is_some_and(|words| beyond(&words) > 0.0) {
                return Some(Self::Task);
            }
            // A design is long, and the learner is at work in it already.
            let is_design = open.matches(".design").unwrap_or(false);
            let rest = if is_design { Self::Text } else { Self::Buttons };
            // The frame around a question may be cut off.
            return (beyond(&open) > MARGIN).then_some(rest);
        }
        let parts = column
            .query_selector_all(".part, .status-table, .ending, .code-card:not([hidden])")
            .ok()?;
        let last = parts.get(parts.length().checked_sub(1)?)?.dyn_into().ok()?;
        (beyond(&last) > MARGIN).then_some(Self::Text)
    }
}

/// Returns the open question or task.
fn open_part(column: &web_sys::HtmlElement) -> Option<web_sys::Element> {
    column.query_selector(".sheet.open").ok().flatten()
}

/// Scrolls down by one page, but not past the beginning of the open question or task.
fn scroll_page_down(column: &web_sys::HtmlElement) {
    let viewport = column.get_bounding_client_rect();
    let page = viewport.height() - 2.0 * MARGIN;
    let to_task =
        open_part(column).map(|open| open.get_bounding_client_rect().top() - viewport.top());
    let distance =
        to_task.filter(|distance| *distance > MARGIN).map_or(page, |distance| distance.min(page));
    column.set_scroll_top(column.scroll_top() + distance as i32);
}

/// Scrolls to the first test that has failed, and to as many of the later ones as fit.
pub(super) fn show_failed_test() {
    if let Some(column) = query(".read")
        && let Some(failed) = query(".design__tests:not(.outdated) .failed")
        && let Some(last) = query(".design__tests > :last-child")
    {
        scroll_to(&column, &failed, &last);
    }
}

/// Scrolls to the open question or task, and returns it.
pub(super) fn show_open_part() -> Option<web_sys::Element> {
    let column = query(".read")?;
    let open = open_part(&column)?;
    let hint = open.query_selector(".hint").ok().flatten();
    scroll_to(&column, hint.as_ref().unwrap_or(&open), &open);
    Some(open)
}

/// Scrolls to the open question or task, and puts the focus on it.
pub(super) fn go_to_open_part() {
    show_open_part();
    focus_first(".read .sheet.open :is(.choice, .btn)");
}
