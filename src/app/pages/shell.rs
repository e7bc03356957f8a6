//! The choice of the page: the start page, a lesson or the sandbox; and the keys that work everywhere.

use leptos::ev;
use leptos::prelude::*;
use leptos_use_event_listener::use_event_listener;
use leptos_use_media_query::use_media_query;
use wasm_bindgen::JsCast;

use crate::lesson::link::Link;
use crate::view::PlayerCommand;

use super::help::HelpDialog;
use super::lesson::{LessonPage, NodeRefs, go_to_next_lesson, go_to_previous_demo};
use super::lesson_cards::LessonsDialog;
use super::sandbox::Sandbox;
use super::start::Start;
use crate::app::actions::faults;
use crate::app::actions::present;
use crate::app::actions::share::ShareDialog;
use crate::app::browser::dom::query;
use crate::app::browser::focus;
use crate::app::browser::screen::Screen;
use crate::app::browser::theme::{Theme, use_theme};
use crate::app::browser::url_options::{UrlOptions, is_framed, is_revisit};
use crate::app::state::autosave;
use crate::app::state::catalog;
use crate::app::state::handle::PlayerHandle;
use crate::app::state::keys::{KeyAction, Panel, action_of};
use crate::app::state::language::CodeLanguage;
use crate::app::state::overlays::Overlays;
use crate::app::state::panels::{OpenPanels, Panels};
use crate::app::state::progress::ProgressStore;
use crate::app::state::session::SessionStore;

/// The whole page.
#[component]
pub(crate) fn Shell() -> impl IntoView {
    let options = UrlOptions::read();
    let theme = use_theme(options.theme);
    // In a frame, the host page chooses what is shown.
    let sessions = (!is_framed()).then(SessionStore::new);
    let saved = sessions.and_then(|store| store.to_restore(&options, is_revisit()));
    let player = match PlayerHandle::new(&options, saved.as_ref()) {
        Ok(player) => player,
        Err(error) => {
            let text = format!("The scene cannot be shown: {error}.");
            return view! { <p class="broken" role="alert">{text}</p> }.into_any();
        }
    };
    provide_context(player);
    provide_context(Screen::new());
    provide_context(CodeLanguage::new());
    provide_context(ProgressStore::new());
    let prefers_less_motion = use_media_query("(prefers-reduced-motion: reduce)");
    Effect::new(move || {
        if prefers_less_motion.get() {
            player.set_reduced_motion(true);
        }
    });
    if options.is_start() && !is_framed() {
        let can_resume = sessions.is_some_and(SessionStore::has_last);
        return view! { <Start theme can_resume/> }.into_any();
    }
    let open = saved.map_or_else(OpenPanels::default, |saved| saved.panels);
    let panels = Panels::new(open, player.console_open);
    if let Some(store) = sessions {
        autosave::session(player, panels, store);
    }
    view! { <Page options theme panels/> }.into_any()
}

/// A lesson or the sandbox.
#[component]
fn Page(options: UrlOptions, theme: RwSignal<Theme>, panels: Panels) -> impl IntoView {
    let player = expect_context::<PlayerHandle>();
    let screen = expect_context::<Screen>();
    let overlays = Overlays::new();
    provide_context(overlays);
    let (embed, author) = (options.embed, options.author);

    // A link that was made in a lesson leads back into it, once its file is loaded.
    let link = options.state.as_deref().and_then(|text| Link::decode(text).ok());
    let link = link.filter(|link| link.lesson.is_some());
    let place = link.as_ref().and_then(|link| link.lesson.clone());
    let lesson = place.map(|place| place.file).or(options.lesson);
    let loading = RwSignal::new(lesson.is_some());
    let in_lesson = Memo::new(move |_| loading.get() || player.model.read().lesson.is_some());
    let error = RwSignal::new(None::<String>);
    if let Some(name) = lesson {
        let file = if name.ends_with(".md") { name } else { format!("{name}.md") };
        let saved = autosave::lesson(player);
        let progress = expect_context::<ProgressStore>().progress.get_untracked();
        leptos::task::spawn_local(async move {
            let opened = catalog::lesson(&file).await.and_then(|lesson| {
                let progress = progress.of(lesson.order);
                player
                    .open_lesson(lesson, saved, link, progress)
                    .map_err(|why| format!("{file}: {why}."))
            });
            error.set(opened.err());
            loading.set(false);
        });
    }
    let characters = RwSignal::new(true);

    let nodes =
        NodeRefs { stage: NodeRef::new(), diagram: NodeRef::new(), console: NodeRef::new() };
    crate::app::state::viewport::watch(player, nodes.stage, nodes.diagram);
    focus::watch();

    // On a small screen, the effect of an action should be in view, and so should what was selected.
    Effect::new(move |_| {
        let opened = overlays.form.with(Option::is_some) || panels.right.get();
        if opened && screen.is_narrow() && !player.presenting.get_untracked() {
            panels.left.set(false);
        }
    });
    // A talk begins with the stage alone.
    Effect::new(move |before: Option<bool>| {
        let presenting = player.presenting.get();
        if presenting && before == Some(false) {
            [panels.left, panels.right, panels.diagram].iter().for_each(|panel| panel.set(false));
        }
        presenting
    });
    let on_key = move |event: web_sys::KeyboardEvent| {
        if event.default_prevented() || event.ctrl_key() || event.meta_key() || event.alt_key() {
            return;
        }
        // In a frame, keys count only while the focus is inside.
        if is_framed() && !document().has_focus().unwrap_or(true) {
            return;
        }
        let target = event.target().and_then(|target| target.dyn_into::<web_sys::Element>().ok());
        let Some(action) = action_of(&event.key(), event.shift_key(), characters.get_untracked())
        else {
            return;
        };
        if let Some(target) = &target
            && is_typing(target, &event.key())
        {
            return;
        }
        match action {
            // At the end of a demonstration, a remote control leads to the next one.
            KeyAction::Command(PlayerCommand::NextPart)
                if player.presenting.get_untracked() && go_to_next_lesson() => {}
            KeyAction::Command(PlayerCommand::PreviousPart)
                if player.presenting.get_untracked() && go_to_previous_demo(player) => {}
            KeyAction::Command(command) => {
                overlays.menu.set(None);
                player.dispatch(command);
            }
            KeyAction::Help => panels.help.update(|open| *open = !*open),
            KeyAction::Console => {
                // In a talk, it is hidden until then.
                panels.console.set(true);
                player.prompt.set(Some(String::new()));
            }
            KeyAction::Present => present::toggle(player),
            KeyAction::Panel(panel) => {
                let open = match panel {
                    Panel::Text => panels.left,
                    Panel::Inspector => panels.right,
                    Panel::Diagram => panels.diagram,
                    Panel::Console => panels.console,
                };
                open.update(|open| *open = !*open);
            }
            KeyAction::Actions => focus_first_action(),
            KeyAction::Faults => faults::toggle(),
            KeyAction::Escape if overlays.cutting.get_untracked() => overlays.cutting.set(false),
            KeyAction::Escape if player.presenting.get_untracked() => {
                present::set_presenting(player, false)
            }
            KeyAction::Escape => {
                panels.left.set(false);
                panels.right.set(false);
                player.dispatch(PlayerCommand::Select(None));
            }
        }
        present::request_fullscreen(player);
        event.prevent_default();
    };
    let _ = use_event_listener(window(), ev::keydown, on_key);
    view! {
        <div class="page" class:embed=embed class:in-lesson=move || in_lesson.get() class:present=player.presenting>
            <a class="skip" href="#stage">"Skip to the play area"</a>
            {move || {
                if in_lesson.get() {
                    view! { <LessonPage embed author theme panels nodes error/> }.into_any()
                } else {
                    view! { <Sandbox embed theme panels nodes error/> }.into_any()
                }
            }}
            {(!embed)
                .then(|| {
                    view! {
                        <HelpDialog open=panels.help characters=characters/>
                        <ShareDialog open=panels.share/>
                        <LessonsDialog open=panels.lessons/>
                    }
                })}
        </div>
    }
}

/// Returns whether the key belongs to the focused element: text fields take all keys, sliders and lists the
/// arrows, buttons the space bar.
fn is_typing(target: &web_sys::Element, key: &str) -> bool {
    let tag = target.tag_name().to_ascii_lowercase();
    let kind = target.get_attribute("type").unwrap_or_default();
    if target.closest("dialog[open]").ok().flatten().is_some() {
        return key != "?";
    }
    // The keys of a remote control step wherever the focus is.
    if matches!(key, "PageDown" | "PageUp") {
        return false;
    }
    match tag.as_str() {
        "textarea" => true,
        "input" if kind == "range" || kind == "checkbox" => key != "Escape" && key != "?",
        "input" => true,
        "select" => key != "Escape",
        "button" | "a" => key == " " || key == "Enter",
        _ => false,
    }
}

fn focus_first_action() {
    if let Some(button) = query::<web_sys::HtmlElement>(".insp__actions button") {
        let _ = button.focus();
    }
}
