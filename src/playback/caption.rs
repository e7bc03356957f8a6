//! The caption: one sentence about what just happened, and below it the details (the exact sentence), or a
//! note on what is still pending. Names in it highlight the things they stand for.

use leptos::prelude::*;
use windtunnel_model::lesson::{LessonView, NextStep};
use windtunnel_model::{Caption as CaptionModel, CaptionSpan, Following};
use windtunnel_panels::lesson_panel::TermMarker;
use windtunnel_player::PlayerCommand;
use windtunnel_player::drawer::DrawerTab;
use windtunnel_shapes::html;

use crate::actions::entity_link::entity_link;
use crate::actions::follow::follow_button;
use crate::actions::names::named_phrase;
use crate::browser::focus;
use crate::state::handle::PlayerHandle;
use crate::state::panels::Panels;
use crate::widgets::definition;
use crate::widgets::svg::Markup;
use crate::widgets::translation::replaced;

#[component]
pub(crate) fn Caption() -> impl IntoView {
    let player = expect_context::<PlayerHandle>();
    let story = Memo::new(move |_| player.model.read().caption.clone());
    let details = Memo::new(move |_| player.model.read().details.clone().unwrap_or_default());
    let has_details = Memo::new(move |_| details.with(|details| !details.spans.is_empty()));
    let pending_note = Memo::new(move |_| player.model.read().playback.outlook.clone());
    // The button is offered while following, and after a publish unless *Skip ahead* is shown. For any other
    // message, the inspector's journey has it.
    let offers_follow = Memo::new(move |_| {
        let model = player.model.read();
        model.following == Following::Active
            || (model.following == Following::Published && !model.playback.can_skip)
    });
    let placeholder = Memo::new(move |_| {
        let model = player.model.read();
        if !model.caption.spans.is_empty() {
            return None;
        }
        model.lesson.as_deref().map(placeholder_text)
    });
    show_console_during_presentation(player);
    view! {
        <div class="caption" data-testid="caption">
            <div class="caption__lines">
                {move || placeholder.get().map(|text| view! {
                    <p class="quiet">{named_phrase(player, text)}</p>
                })}
                <p class="caption__text">{sentence(player, story)}</p>
                <Show when=move || has_details.get()>
                    <p class="caption__more" data-testid="details">{sentence(player, details)}</p>
                </Show>
                {move || {
                    let text = pending_note.get()?;
                    Some(view! {
                        <p class="caption__more" data-testid="outlook">{named_phrase(player, text)}</p>
                    })
                }}
            </div>
            <Show when=move || offers_follow.get()>{follow_button(player)}</Show>
            <SkipButton/>
        </div>
    }
    .into_any()
}

/// *Skip ahead*, while there is something to skip.
#[component]
pub(crate) fn SkipButton() -> impl IntoView {
    let player = expect_context::<PlayerHandle>();
    let can_skip = Memo::new(move |_| player.model.read().playback.can_skip);
    Effect::new(move |_| {
        if !can_skip.get() && focus::is_focused(".caption__skip") {
            focus::move_to_content();
        }
    });
    let skip = move |_| player.dispatch(PlayerCommand::Skip);
    view! { <Markup shape=move || html::skip_button(can_skip.get()) on:click=skip/> }
}

/// Opens the console whenever playback shows a command's output, so that the audience of a presentation sees
/// it.
fn show_console_during_presentation(player: PlayerHandle) {
    let panels = expect_context::<Panels>();
    let shows_output = Memo::new(move |_| player.model.read().playback.shows_output);
    Effect::new(move |_| {
        if shows_output.get() {
            panels.show_tab(DrawerTab::Console);
        }
    });
}

/// Returns the text in the caption's place until something has happened in a step.
fn placeholder_text(lesson: &LessonView) -> String {
    let text = match lesson.next {
        _ if lesson.step == 0 => Some(&*lesson.summary),
        NextStep::Choose => Some("Answer the question to continue."),
        NextStep::Do => Some("It's your turn. The result will appear here."),
        _ => lesson.steps.get(lesson.step).map(|step| &*step.title),
    };
    text.unwrap_or_default().to_owned()
}

/// Returns the words of a caption; names in it highlight the things they stand for.
fn sentence(player: PlayerHandle, caption: Memo<CaptionModel>) -> impl IntoView {
    replaced(move || {
        let mut terms = TermMarker::default();
        let caption = caption.read();
        let spans = caption.spans.iter().map(|it| span_view(player, it, &mut terms)).collect_view();
        view! { <span>{spans}</span> }
    })
}

fn span_view(player: PlayerHandle, span: &CaptionSpan, terms: &mut TermMarker) -> AnyView {
    match span {
        CaptionSpan::Text(text) => definition::with_terms(text, terms),
        CaptionSpan::Code(text) => view! { <code translate="no">{text.clone()}</code> }.into_any(),
        CaptionSpan::Entity { entity, text } => {
            entity_link(player, entity.clone(), text.clone(), "entity".to_owned())
        }
    }
}
