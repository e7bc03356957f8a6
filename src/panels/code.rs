//! Calls as code, in the language that was chosen last.

use std::sync::Arc;

use leptos::prelude::*;
use leptos::tachys::dom::event_target_value;
use leptos::task::spawn_local;
use windtunnel_panels::editing::runtime_of;
use windtunnel_player::Player;
use windtunnel_player::drawer::DrawerTab;
use windtunnel_query::Entity;
use windtunnel_query::apps::calls::Calls;
use windtunnel_samples::{Code, Language, Note};

use crate::browser::clipboard;
use crate::state::drafts::Drafts;
use crate::state::handle::PlayerHandle;
use crate::state::language::CodeLanguage;
use crate::state::panels::Panels;
use crate::widgets::icon::{Icon, IconView};
use crate::widgets::translation::{phrase, replaced};

/// Returns the list of languages. The choice applies to all code of the page.
pub(crate) fn languages() -> impl IntoView {
    let language = expect_context::<CodeLanguage>();
    let names = Language::ALL.map(|it| (it, it.to_string()));
    choice("Language", names.into(), language.current, language.choose)
}

/// Returns a list of values with their names, to choose from.
fn choice<T: Copy + PartialEq + Send + Sync + 'static>(
    label: &'static str,
    values: Vec<(T, String)>,
    chosen: Signal<T>,
    choose: WriteSignal<T>,
) -> impl IntoView {
    let option = |(value, name): (T, String)| view! { <option selected=move || chosen.get() == value>{name}</option> };
    let options = values.iter().cloned().map(option).collect_view();
    let on_change = move |event| {
        let name = event_target_value(&event);
        if let Some((value, _)) = values.iter().find(|(_, other_name)| *other_name == name) {
            choose.set(*value);
        }
    };
    view! { <select aria-label=label translate="no" on:change=on_change>{options}</select> }
}

/// The characters that fit on a line of the inspector.
const INSPECTOR_COLUMNS: usize = 40;
/// The characters that fit on a line beside a lesson.
pub(crate) const LESSON_COLUMNS: usize = 54;

/// Returns calls in the chosen language, in lines of this width, with the common mistakes in making them.
pub(crate) fn listings(codes: Memo<Vec<Code>>, width: usize) -> impl IntoView {
    move || codes.get().into_iter().map(|code| listing(code, width)).collect_view()
}

fn listing(code: Code, width: usize) -> impl IntoView {
    let language = expect_context::<CodeLanguage>().current;
    let copied = RwSignal::new(false);
    let code = Arc::new(code);
    let run = run_button(Arc::clone(&code), language);
    let text = Arc::clone(&code);
    let program = Arc::clone(&code);
    let copy = move |_| {
        let program = program.program(language.get_untracked());
        spawn_local(async move {
            copied.try_set(clipboard::copy(program).await);
        });
    };
    let text = move || {
        copied.set(false);
        text.text_within(language.get(), width)
    };
    let notes = move || {
        let notes: Vec<_> = code.notes(language.get()).map(note).collect();
        (!notes.is_empty()).then(|| {
            let title = match notes.len() {
                1 => "A common mistake with this call".to_owned(),
                count => format!("{count} common mistakes with this call"),
            };
            view! { <details class="listing__notes"><summary>{title}</summary>{notes}</details> }
        })
    };
    view! {
        <div class="listing">
            <pre tabindex="0" translate="no">{text}</pre>
            {run}
            <button type="button" class="btn ghost" title="A complete, runnable program" on:click=copy>
                {Icon::Copy.view()}
                {move || phrase(if copied.get() { "Copied" } else { "Copy the program" })}
            </button>
            {replaced(notes)}
        </div>
    }
}

/// Returns the button that runs a call in the tab *Program*, while its language can run there.
fn run_button(code: Arc<Code>, language: Signal<Language>) -> impl IntoView {
    let drafts = expect_context::<Drafts>();
    let panels = expect_context::<Panels>();
    move || {
        let runs_in = runtime_of(language.get())?;
        code.title_in(language.get())?;
        if !panels.offers(DrawerTab::Program) {
            return None;
        }
        let code = Arc::clone(&code);
        let run = move |_| {
            panels.show_tab(DrawerTab::Program);
            drafts.run_sample(runs_in, code.region(), code.program(language.get_untracked()));
        };
        Some(view! {
            <button type="button" class="btn ghost" title="Run it here, as a program" on:click=run>
                {Icon::Play.view()}
                <span>"Run"</span>
            </button>
        })
    }
}

fn note(note: &Note) -> impl IntoView + use<> {
    view! {
        <p>
            "With " {note.client()} ", don't write " <code translate="no">{note.wrong}</code> ". Write "
            <code translate="no">{note.right}</code> ", because " {note.reason} "."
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
    // `moment` is read, not only tracked: a memo that nothing reads is never updated.
    Memo::new(move |_| moment.with(|_| player.query(Player::calls)))
}

/// The two sources of the calls in the section. It switches to whichever changed last.
struct CallSources {
    selection: Option<Entity>,
    action: Option<Code>,
}

/// The inspector's section with the calls for the selected thing and for the last action.
#[component]
pub(crate) fn CodeSection() -> impl IntoView {
    let player = expect_context::<PlayerHandle>();
    let calls = calls(player);
    let chosen = RwSignal::new(0_usize);
    Effect::new(move |before: Option<CallSources>| {
        let selection = player.model.read_untracked().selection.clone();
        let current = CallSources { selection, action: calls.with(|calls| calls.action.clone()) };
        match before {
            Some(before) if before.selection != current.selection => chosen.set(0),
            Some(before) if before.action != current.action => {
                chosen.set(calls.with_untracked(|calls| calls.thing.len()));
            }
            _ => {}
        }
        current
    });
    let names = Memo::new(move |_| {
        calls.with(|calls| {
            let of_thing = calls.thing.iter().map(|code| code.title().to_owned());
            let of_last_action = calls.action.iter().map(|code| format!("Last: {}", code.title()));
            of_thing.chain(of_last_action).enumerate().collect::<Vec<_>>()
        })
    });
    let shown = Memo::new(move |_| {
        let chosen = chosen.get();
        calls.with(|calls| {
            let mut codes = calls.thing.iter().chain(&calls.action);
            let shown = codes.clone().nth(chosen).or_else(|| codes.next());
            shown.cloned().into_iter().collect::<Vec<Code>>()
        })
    });
    view! {
        <section class="calls" aria-label="Code" data-testid="calls">
            <div class="calls__head">
                <h3 class="kick">"Code"</h3>
                {languages()}
                {move || choice("Call", names.get(), chosen.into(), chosen.write_only())}
            </div>
            {listings(shown, INSPECTOR_COLUMNS)}
        </section>
    }
}
