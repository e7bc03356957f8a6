//! Calls as code, in the language that was chosen last.

use std::sync::Arc;

use leptos::prelude::*;
use leptos::tachys::dom::event_target_value;

use crate::samples::{Code, Language, Note};
use crate::view::Entity;
use crate::view::query::calls::Calls;

use crate::app::browser::clipboard;
use crate::app::state::handle::PlayerHandle;
use crate::app::state::language::{language, remember};
use crate::app::widgets::icon::Icon;

/// Returns the list of languages. The choice applies to all code of the page.
pub(crate) fn languages(player: PlayerHandle) -> impl IntoView {
    let names = Language::ALL.map(|language| language.name().to_owned());
    choice("Language", names.into(), player.language, remember)
}

/// Returns a list to choose from. `then` gets the place of every new choice.
fn choice(
    label: &'static str,
    names: Vec<String>,
    chosen: RwSignal<usize>,
    then: fn(usize),
) -> impl IntoView {
    let option = |(n, name): (usize, &String)| {
        view! { <option selected=move || chosen.get() == n>{name.clone()}</option> }
    };
    let options = names.iter().enumerate().map(option).collect_view();
    let choose = move |event: leptos::ev::Event| {
        let name = event_target_value(&event);
        let place = names.iter().position(|own| *own == name).unwrap_or_default();
        chosen.set(place);
        then(place);
    };
    view! { <select aria-label=label on:change=choose>{options}</select> }
}

/// The characters that fit on a line of the inspector.
const NARROW: usize = 40;
/// The characters that fit on a line beside a lesson.
pub(crate) const WIDE: usize = 54;

/// Returns calls in the chosen language, in lines of this width, with forms of them that fail.
pub(crate) fn listings(
    player: PlayerHandle,
    codes: Memo<Vec<Code>>,
    width: usize,
) -> impl IntoView {
    move || codes.get().into_iter().map(|code| listing(player, code, width)).collect_view()
}

fn listing(player: PlayerHandle, code: Code, width: usize) -> impl IntoView {
    let copied = RwSignal::new(false);
    let code = Arc::new(code);
    let (text, program) = (Arc::clone(&code), Arc::clone(&code));
    let copy = move |_| {
        let program = program.program(language(player.language.get_untracked()));
        clipboard::copy(program, move |done| copied.set(done));
    };
    let text = move || {
        copied.set(false);
        text.text_within(language(player.language.get()), width)
    };
    let notes = move || {
        let notes: Vec<_> = code.notes(language(player.language.get())).map(note).collect();
        (!notes.is_empty()).then(|| {
            let title = match notes.len() {
                1 => "Another form that you may have seen fails".to_owned(),
                count => format!("{count} other forms that you may have seen fail"),
            };
            view! { <details class="listing__notes"><summary>{title}</summary>{notes}</details> }
        })
    };
    view! {
        <div class="listing">
            <pre tabindex="0">{text}</pre>
            <button type="button" class="btn ghost" title="A program that runs as it is" on:click=copy>
                {Icon::Copy.view()}
                <span>{move || if copied.get() { "Copied" } else { "Copy the program" }}</span>
            </button>
            {notes}
        </div>
    }
}

fn note(note: &Note) -> impl IntoView + use<> {
    view! {
        <p>
            "You may have seen " <code>{note.wrong}</code> ". With " {note.client()} " it is " <code>{note.right}</code>
            ", because " {note.reason} "."
        </p>
    }
}

/// Returns the calls of this moment. They change only with an event or another selection, not with every
/// picture.
pub(crate) fn calls(player: PlayerHandle) -> Memo<Calls> {
    let moment = Memo::new(move |_| {
        let model = player.model.read();
        (model.status.digest.clone(), model.selection.clone())
    });
    // A memo that is never read sees no changes.
    Memo::new(move |_| moment.with(|_| player.calls()))
}

/// The inspector's section with the calls for the selected thing and for the last action.
#[component]
pub(crate) fn CodeSection() -> impl IntoView {
    let player = expect_context::<PlayerHandle>();
    let calls = calls(player);
    let chosen = RwSignal::new(0_usize);
    Effect::new(move |before: Option<(Option<Entity>, Option<Code>)>| {
        let selection = player.model.read_untracked().selection.clone();
        let now = (selection, calls.with(|calls| calls.action.clone()));
        match before {
            Some((selection, _)) if selection != now.0 => chosen.set(0),
            Some((_, action)) if action != now.1 => {
                chosen.set(calls.with_untracked(|calls| calls.thing.len()));
            }
            _ => {}
        }
        now
    });
    let names = Memo::new(move |_| {
        calls.with(|calls| {
            let of_thing = calls.thing.iter().map(|code| code.title().to_owned());
            let last = calls.action.iter().map(|code| format!("Last: {}", code.title()));
            of_thing.chain(last).collect::<Vec<_>>()
        })
    });
    let shown = Memo::new(move |_| {
        let chosen = chosen.get();
        calls.with(|calls| {
            let mut all = calls.thing.iter().chain(&calls.action);
            let shown = all.clone().nth(chosen).or_else(|| all.next());
            shown.cloned().into_iter().collect::<Vec<Code>>()
        })
    });
    view! {
        <section class="calls" aria-label="Code" data-testid="calls">
            <div class="calls__head">
                <h3 class="kick">"Code"</h3>
                {languages(player)}
                {move || choice("Call", names.get(), chosen, |_| {})}
            </div>
            {listings(player, shown, NARROW)}
        </section>
    }
}
