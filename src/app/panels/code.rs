//! Calls as code, in the language that was chosen last.

use std::sync::Arc;

use leptos::prelude::*;
use leptos::tachys::dom::event_target_value;

use crate::samples::{Code, Language};
use crate::view::Entity;
use crate::view::query::calls::Calls;

use crate::app::browser::clipboard;
use crate::app::erased::{Memo, effect, on_click, reactive_attr, reactive_view, view};
use crate::app::state::handle::Ctx;
use crate::app::state::language::{language, remember};
use crate::app::widgets::icon::Icon;

/// Returns the list of languages. The choice applies to all code of the page.
pub(crate) fn languages(ctx: Ctx) -> AnyView {
    let names = Language::ALL.map(|language| language.name().to_owned());
    choice("Language", names.into(), ctx.language, remember)
}

/// Returns a list to choose from. `then` gets the place of every new choice.
fn choice(
    label: &'static str,
    names: Vec<String>,
    chosen: RwSignal<usize>,
    then: fn(usize),
) -> AnyView {
    let mut options: Vec<AnyView> = Vec::new();
    for (n, name) in names.iter().enumerate() {
        let selected = reactive_attr(move || chosen.get() == n);
        options.push(view! { <option selected=selected>{name.clone()}</option> });
    }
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
    ctx: Ctx,
    codes: Memo<Vec<Code>>,
    width: usize,
) -> Box<dyn FnMut() -> AnyView + Send> {
    reactive_view(move || {
        let codes = codes.get().into_iter().map(|code| listing(ctx, code, width));
        codes.collect::<Vec<AnyView>>().into_any()
    })
}

fn listing(ctx: Ctx, code: Code, width: usize) -> AnyView {
    let copied = RwSignal::new(false);
    let code = Arc::new(code);
    let (text, program) = (Arc::clone(&code), Arc::clone(&code));
    let copy = move |_| {
        let program = program.program(language(ctx.language.get_untracked()));
        clipboard::copy(program, Box::new(move |done| copied.set(done)));
    };
    let text = move || {
        copied.set(false);
        text.text_within(language(ctx.language.get()), width)
    };
    let notes = move || {
        let notes: Vec<AnyView> = code.notes(language(ctx.language.get())).map(note).collect();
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
            <pre tabindex="0">{reactive_view(text)}</pre>
            <button type="button" class="btn ghost" title="A program that runs as it is" on:click=on_click(copy)>
                {Icon::Copy.view()}
                <span>{reactive_view(move || if copied.get() { "Copied" } else { "Copy the program" })}</span>
            </button>
            {reactive_view(notes)}
        </div>
    }
}

fn note(note: &crate::samples::Note) -> AnyView {
    let [seen, right, why] = note.texts();
    view! {
        <p>
            "You may have seen " <code>{seen}</code> ". With " {note.client()} " it is " <code>{right}</code>
            ", because " {why} "."
        </p>
    }
}

/// Returns the calls of this moment. They change only with an event or another selection, not with every
/// picture.
pub(crate) fn calls(ctx: Ctx) -> Memo<Calls> {
    let moment = Memo::new(move |_| {
        let frame = ctx.frame.read();
        (frame.status.digest.clone(), frame.selection.clone())
    });
    // A memo that is never read sees no changes.
    Memo::new(move |_| moment.with(|_| ctx.calls()))
}

/// The inspector's section with the calls for the selected thing and for the last action.
#[component]
pub(crate) fn CodeSection() -> impl IntoView {
    let ctx = expect_context::<Ctx>();
    let calls = calls(ctx);
    let chosen = RwSignal::new(0_usize);
    effect(move |before: Option<(Option<Entity>, Option<Code>)>| {
        let selection = ctx.frame.read_untracked().selection.clone();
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
            let mut names: Vec<String> = Vec::new();
            for code in &calls.thing {
                names.push(code.title().to_owned());
            }
            if let Some(code) = &calls.action {
                names.push(format!("Last: {}", code.title()));
            }
            names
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
                {languages(ctx)}
                {reactive_view(move || choice("Call", names.get(), chosen, |_| {}))}
            </div>
            {listings(ctx, shown, NARROW)}
        </section>
    }
}
