//! The state of the program in the editor, and its output up to the moment that is shown.

use leptos::html::Div;
use leptos::prelude::*;
use windtunnel_engine::client::user_program::{
    Fragment, Hint, Language, Output, Piece, Source, Stream,
};
use windtunnel_model::{FragmentNumbers, ProgramState, ProgramView};
use windtunnel_panels::editing::{example, line_at};
use windtunnel_text::short;

use crate::actions::diagnosis::diagnosis_with_offers;
use crate::state::drafts::{Drafts, NEW_DRAFT};
use crate::state::handle::PlayerHandle;
use crate::widgets::code_editor::MAX_PLAIN_CODE_CHARS;

/// The output scrolls along with new lines while it is within this many pixels of its end.
const NEAR_END: i32 = 30;

/// A line that says what the program does, and what *Run* would do.
#[component]
pub(super) fn StateLine(
    /// The line of the program that sent the selected message.
    sender: Memo<Option<Source>>,
) -> impl IntoView {
    let player = expect_context::<PlayerHandle>();
    let drafts = expect_context::<Drafts>();
    let progress = player.runtime_progress;
    let sentence = Memo::new(move |_| {
        if let Some(rerun) = player.model.with(|model| model.programs.rerun.clone()) {
            return rerun;
        }
        let name = drafts.name.read();
        let draft = drafts.draft.read();
        match (progress.get(), &*drafts.program.read()) {
            (Some(share), _) if share < 1.0 => format!("Loading {}…", draft.language.label()),
            (Some(_), _) => format!("Starting {}…", draft.language.label()),
            (None, _) if drafts.is_for_exercise() => {
                format!("Run restarts {} and tests it.", *name)
            }
            (None, Some(program)) if !draft.suits(program) => {
                format!("Run starts a new program alongside {}.", *name)
            }
            (None, Some(program)) => state_sentence(program, player.model.read().playback.playing),
            (None, None) if *name == NEW_DRAFT => String::new(),
            (None, None) => format!("{} has not started yet.", *name),
        }
    });
    // This bar follows the download. The stage has one for the start of the runtime.
    let share = move || progress.get().filter(|share| *share < 1.0).map(|share| share.to_string());
    let sent = Memo::new(move |_| {
        let source = sender.get()?;
        Some((source.line, line_at(drafts.program.read().as_ref()?, source)?.to_owned()))
    });
    let has_succeeded = Memo::new(move |_| {
        let draft = drafts.draft.read();
        let succeeded = |it: &ProgramView| draft.suits(it) && it.has_succeeded(&draft.code);
        !drafts.is_for_exercise() && drafts.program.read().as_ref().is_some_and(succeeded)
    });
    view! {
        <p class="program__state" class:succeeded=has_succeeded hidden=move || sentence.read().is_empty()>
            <span role="status" data-testid="program-state">{sentence}</span>
            <progress aria-label="Loading" max="1" value=share hidden=move || share().is_none()></progress>
        </p>
        {move || {
            let (line, text) = sent.get()?;
            Some(view! {
                <p class="program__state" data-testid="program-sender">
                    <span>{format!("Line {line} sent the selected message: ")} <code>{text}</code></span>
                </p>
            })
        }}
    }
    .into_any()
}

fn state_sentence(program: &ProgramView, is_playing: bool) -> String {
    let globals = match program.language {
        Language::Python => "The next code you run can use this program's global variables.",
        Language::JavaScript => {
            "The next code you run can use this program's global variables, unless the program was \
             stopped or has exited."
        }
    };
    let ended = program.fragments.last().filter(|last| last.is_done);
    let state = match program.state {
        ProgramState::Dormant => "is ready. Read its code, then press Run.",
        ProgramState::Running if let Some(last) = ended => match last.error {
            Some(_) => "failed while running this code. Earlier code is still running.",
            None => "has finished running this code. Earlier code is still running.",
        },
        ProgramState::Running if is_playing => "is running.",
        ProgramState::Running if program.diagnosis.is_some() => "is waiting.",
        ProgramState::Running => {
            "is running, but the simulation is paused. Press Play to continue."
        }
        ProgramState::Stopping => "was interrupted. Press Stop again to end it.",
        ProgramState::Finished => &format!("has finished. {globals}"),
        ProgramState::Failed => &format!("has failed. {globals}"),
        ProgramState::Paused => "is paused.",
        ProgramState::Killed => "was killed. Run starts it again.",
        ProgramState::Stopped => "has ended. Run starts it again.",
    };
    format!("{} {state}", program.name)
}

/// A fragment that has had a diagnosis after its error.
#[derive(PartialEq)]
struct Diagnosed {
    fragment: Fragment,
    /// True while the diagnosis still applies.
    holds: bool,
}

/// The output, with the error and the hint of the last fragment. Before the first run, an introduction.
#[component]
pub(super) fn ProgramOutput(
    /// The result of the last drop of files.
    about_files: RwSignal<Option<String>>,
) -> impl IntoView {
    let player = expect_context::<PlayerHandle>();
    let drafts = expect_context::<Drafts>();
    let program = drafts.program;
    let output =
        Memo::new(move |_| program.read().as_ref().map(|it| it.output.clone()).unwrap_or_default());
    let fragments = Memo::new(move |_| {
        program.read().as_ref().map(|it| it.fragments.clone()).unwrap_or_default()
    });
    // The last fragment is hidden once its correction is in the editor, because its error no longer applies.
    let last_fragment = Memo::new(move |_| {
        let last = fragments.get().pop()?;
        let correction = last.hint.as_ref().and_then(|hint| hint.correction.as_deref());
        let is_corrected = correction.is_some_and(|code| *code == *drafts.draft.read().code);
        (!is_corrected).then_some(last)
    });
    let numbers = Memo::new(move |_| {
        FragmentNumbers::new(&player.model.read().programs, &drafts.name.read())
    });
    let error =
        Memo::new(move |_| Some(numbers.read().renumber(&last_fragment.get()?.error?.text)));
    let hint = Memo::new(move |_| last_fragment.get()?.hint);
    let diagnosis = Memo::new(move |_| program.read().as_ref()?.diagnosis.clone());
    let offers = Memo::new(move |_| {
        let Some(program) = &*program.read() else { return Vec::new() };
        // Code from a link runs only with Run, and that of an exercise only in its test.
        let may_rerun = program.state != ProgramState::Dormant && !drafts.is_for_exercise();
        program.offers.iter().filter(|it| may_rerun || it.rerun_in.is_none()).cloned().collect()
    });
    // A hint with a correction hides the diagnosis, because the correction may remove the cause.
    let shown_diagnosis = Memo::new(move |_| {
        let hint = fragments.read().last()?.hint.clone();
        let diagnosis = diagnosis.get();
        let has_correction = hint.is_some_and(|it| it.correction.is_some());
        if has_correction { None } else { diagnosis }
    });
    let accept = Callback::new(move |offer| drafts.accept(offer));
    let is_corrected = move || !fragments.read().is_empty() && last_fragment.read().is_none();
    let diagnosed = Memo::new(move |before: Option<&Option<Diagnosed>>| {
        let holds = diagnosis.read().is_some();
        let fragment = last_fragment.get().filter(|last_fragment| last_fragment.error.is_some())?;
        let has_held = before.and_then(Option::as_ref).is_some_and(|it| it.fragment == fragment);
        (holds || has_held).then_some(Diagnosed { fragment, holds })
    });
    let is_resolved = move || diagnosed.read().as_ref().is_some_and(|it| !it.holds);
    let error_view = move |text| {
        view! { <pre class="error" class:past=is_resolved data-testid="program-error">{text}</pre> }
    };
    let is_new = Memo::new(move |_| *drafts.name.read() == NEW_DRAFT);

    let element = NodeRef::<Div>::new();
    let is_at_end = StoredValue::new(true);
    let on_scroll = move |event| {
        let scroller = event_target::<web_sys::Element>(&event);
        is_at_end.set_value(
            scroller.scroll_height() - scroller.scroll_top() - scroller.client_height() < NEAR_END,
        );
    };
    Effect::new(move |before: Option<usize>| {
        output.track();
        about_files.track();
        diagnosis.track();
        let count = fragments.read().len();
        if !is_new.get() && (before != Some(count) || is_at_end.get_value()) {
            request_animation_frame(move || {
                if let Some(scroller) = element.try_get_untracked().flatten() {
                    scroller.set_scroll_top(scroller.scroll_height());
                }
            });
        }
        count
    });
    view! {
        <div
            class="program__out"
            role="log"
            tabindex="0"
            aria-label="Program output"
            node_ref=element
            on:scroll=on_scroll
        >
            {move || about_files.get().map(|text| view! { <p class="note">{text}</p> })}
            {move || is_new.get().then(|| introduction(drafts))}
            {earlier_code(drafts, fragments, numbers)}
            <p class="note" hidden=move || !output.read().is_cut()>"Older output is not kept."</p>
            <pre data-testid="program-output">
                <For
                    each=move || output.with(shown_pieces)
                    key=|piece| (piece.number, piece.stream as u8, piece.text.clone(), piece.begins)
                    children=move |piece| piece_view(piece, numbers)
                />
            </pre>
            {move || error.get().map(error_view)}
            {move || hint.get().map(|hint| hint_view(drafts, &hint))}
            {diagnosis_with_offers(player, shown_diagnosis, offers, accept)}
            <p class="note" hidden=move || !is_corrected()>"The code has been corrected. Press Run to \
                try it."</p>
            <p class="note" hidden=move || !is_resolved()>"The cause of this error is gone."</p>
        </div>
    }
    .into_any()
}

/// Returns the pieces of an output, without the beginnings of earlier runs that have printed nothing.
fn shown_pieces(output: &Output) -> Vec<Piece> {
    let pieces: Vec<&Piece> = output.pieces().collect();
    let runs = pieces.chunk_by(|a, b| a.begins.is_some() && b.begins.is_some());
    runs.filter_map(|run| run.last().copied().cloned()).collect()
}

/// Draws the fragments that have run before the one in the editor, with their errors.
fn earlier_code(
    drafts: Drafts,
    fragments: Memo<Vec<Fragment>>,
    numbers: Memo<FragmentNumbers>,
) -> impl IntoView {
    let earlier = Memo::new(move |_| {
        let shown = drafts.draft.read();
        let mut earlier = fragments.get();
        earlier.pop_if(|last| *last.code == *shown.code);
        earlier
    });
    let draw = move |fragment: Fragment| {
        let error = fragment.error.map(|error| numbers.read().renumber(&error.text));
        let error = error.map(|text| view! { <pre class="error">{text}</pre> });
        view! { <pre>{short(&fragment.code, MAX_PLAIN_CODE_CHARS)}</pre>{error} }
    };
    view! {
        <details hidden=move || earlier.read().is_empty()>
            <summary>"Earlier code"</summary>
            {move || earlier.get().into_iter().map(draw).collect_view()}
        </details>
    }
}

fn piece_view(piece: Piece, numbers: Memo<FragmentNumbers>) -> AnyView {
    let Piece { stream, text, begins, .. } = piece;
    if let Some(run) = begins {
        let label = move || numbers.read().label(run);
        return view! { <span class="program__fragment" role="separator" aria-label=label></span> }
            .into_any();
    }
    let text = match stream {
        Stream::Stderr => numbers.read_untracked().renumber(&text).into(),
        Stream::Stdout | Stream::Note => text,
    };
    view! { <span class:error=stream == Stream::Stderr class:note=stream == Stream::Note>{text}</span> }
        .into_any()
}

/// Returns a hint, with a button that puts its correction into the editor.
fn hint_view(drafts: Drafts, hint: &Hint) -> impl IntoView + use<> {
    let button = hint.correction.clone().map(|code| {
        let apply = move |_| {
            drafts.edit(|draft| draft.code = code.to_string());
            drafts.wants_focus.set(true);
        };
        view! { <button type="button" class="btn" on:click=apply>"Correct the code"</button> }
    });
    view! { <div class="program__hint" data-testid="program-hint"><p>{hint.text.to_string()}</p>{button}</div> }
}

fn introduction(drafts: Drafts) -> impl IntoView {
    let show_example = move |_| {
        drafts.edit(|draft| draft.code = example(draft.language).to_owned());
        drafts.wants_focus.set(true);
    };
    view! {
        <div class="program__intro">
            <p>
                "Paste code from an article and press Run. The code can use " <code>"nc"</code> " and "
                <code>"js"</code> " without creating them. Whatever server address it uses, it connects \
                    to the simulated region " {move || drafts.draft.read().region.clone()}
                ". Drop a file here to let your code open it."
            </p>
            <button type="button" class="btn" hidden=move || !drafts.draft.read().code.is_empty() on:click=show_example>
                "Show an example"
            </button>
        </div>
    }
}
