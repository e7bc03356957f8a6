//! The console: a prompt for the `nats` command language.

use leptos::html::{Div, Input as InputElement};
use leptos::prelude::*;
use leptos::task::spawn_local;

use crate::console::{LineKind, State};

use crate::app::actions::command_link::with_command_links;
use crate::app::browser::download::save;
use crate::app::browser::focus;
use crate::app::state::handle::PlayerHandle;

/// The console panel.
#[component]
pub(crate) fn Console() -> impl IntoView {
    let player = expect_context::<PlayerHandle>();
    let line = RwSignal::new(String::new());
    let options = RwSignal::new(Vec::<String>::new());
    let (output, input) = (NodeRef::<Div>::new(), NodeRef::<InputElement>::new());
    let printed = Memo::new(move |_| {
        player.console_version.track();
        player
            .console_lines()
            .into_iter()
            .map(|(entry, output)| {
                let running = matches!(output.state, State::Running | State::Listening);
                let lines: Vec<(LineKind, String)> =
                    output.lines.into_iter().map(|line| (line.kind, line.text)).collect();
                // A downloaded object can be saved.
                let download =
                    (!running).then(|| player.download_of_line(entry.position)).flatten();
                let download = download.map(|(name, _)| (entry.position, name));
                let (client, typed) = entry.prompt();
                (client.to_owned(), typed.to_owned(), lines, running, download)
            })
            .collect::<Vec<_>>()
    });
    // The line that a lesson is about is marked and scrolled to.
    let wanted = Memo::new(move |_| player.model.read().lesson.as_ref()?.line.clone());
    let is_wanted =
        move |text: &str| wanted.with(|wanted| wanted.as_ref().is_some_and(|it| text.contains(it)));
    Effect::new(move |_| {
        printed.track();
        wanted.track();
        if let Some(output) = output.get() {
            request_animation_frame(move || show_last(&output));
        }
    });
    Effect::new(move |_| {
        let Some(text) = player.prompt.get() else { return };
        player.prompt.set(None);
        // An empty text only puts the cursor there.
        if !text.is_empty() {
            line.set(text);
        }
        // The console may become visible only now.
        request_animation_frame(move || {
            if let Some(input) = input.try_get_untracked().flatten() {
                let _ = input.focus();
            }
        });
    });
    let console_client = Memo::new(move |_| {
        player.console_version.track();
        player.model.track();
        player.console_client()
    });
    let submit = move || {
        let text = line.get_untracked();
        options.set(Vec::new());
        if !text.trim().is_empty() {
            line.set(String::new());
            player.enter_line(&text);
        }
    };
    let complete = move || {
        let text = line.get_untracked();
        let (start, found, common) = player.complete(&text);
        if !common.is_empty() && start <= text.len() {
            line.set(format!("{}{common}", &text[..start]));
        }
        options.set(if found.len() > 1 { found } else { Vec::new() });
    };
    let on_key = move |event: web_sys::KeyboardEvent| match event.key().as_str() {
        "Enter" => {
            event.prevent_default();
            submit();
        }
        "Tab" if !event.shift_key() && !line.get_untracked().is_empty() => {
            event.prevent_default();
            complete();
        }
        "ArrowUp" | "ArrowDown" => {
            event.prevent_default();
            let older = event.key() == "ArrowUp";
            if let Some(found) = player.recall(&line.get_untracked(), older) {
                line.set(found);
            }
        }
        "c" if event.ctrl_key() => player.interrupt(),
        "Escape" => {
            options.set(Vec::new());
            focus::to_stage();
        }
        _ => {}
    };
    view! {
        <div class="console">
            <div
                class="console__out"
                node_ref=output
                data-testid="console-output"
                role="log"
                tabindex="0"
                aria-label="Console output"
            >
                <p class="console__line hint" hidden=move || !printed.with(Vec::is_empty)>
                    "The nats command line. Try: stream ls · help"
                </p>
                {move || {
                    printed
                        .get()
                        .into_iter()
                        .map(|(client, typed, lines, running, download)| {
                            view! {
                                <div class="console__entry">
                                    <div class="console__typed">
                                        <span class="console__prompt">{format!("{client}>")}</span>
                                        {typed}
                                    </div>
                                    {lines
                                        .into_iter()
                                        .map(|(kind, text)| {
                                            let class = match kind {
                                                LineKind::Plain => "console__line",
                                                LineKind::Error => "console__line error",
                                                LineKind::Hint => "console__line hint",
                                            };
                                            let marked = is_wanted(&text);
                                            let text = match kind {
                                                LineKind::Hint => {
                                                    with_command_links(player, &text).into_any()
                                                }
                                                _ => text.into_any(),
                                            };
                                            view! { <div class=class class:marked=marked>{text}</div> }
                                        })
                                        .collect_view()}
                                    {download.map(|(position, name)| save_button(player, position, &name))}
                                    {running.then(|| view! { <div class="console__line hint">"…"</div> })}
                                </div>
                            }
                        })
                        .collect_view()
                }}
            </div>
            <div class="console__options" hidden=move || options.with(Vec::is_empty)>
                {move || options.get().into_iter().map(|option| view! { <span>{option}</span> }).collect_view()}
            </div>
            <div class="console__row">
                <label class="console__label" for="console-input">
                    <span class="console__client">{move || format!("{}> ", console_client.get())}</span>
                    "nats"
                </label>
                <input
                    id="console-input"
                    class="console__input"
                    type="text"
                    autocomplete="off"
                    autocapitalize="off"
                    spellcheck="false"
                    placeholder="stream ls   (help lists all commands, Tab completes)"
                    node_ref=input
                    prop:value=move || line.get()
                    on:input=move |event| {
                        options.set(Vec::new());
                        line.set(event_target_value(&event));
                    }
                    on:keydown=on_key
                />
            </div>
        </div>
    }.into_any()
}

/// Scrolls to the last command: to its end, or to its beginning if not all of it fits, or to the marked line
/// in it.
fn show_last(output: &web_sys::HtmlElement) {
    let find = |what: &str| output.query_selector(what).ok().flatten();
    let end = output.scroll_height() - output.client_height();
    let top = |element: web_sys::Element| {
        let edge = output.get_bounding_client_rect().top();
        output.scroll_top() + (element.get_bounding_client_rect().top() - edge) as i32
    };
    let marked = find(".console__entry:last-child .marked").map(top);
    let marked = marked.map(|top| top - output.client_height() / 2);
    let begins = marked.or_else(|| find(".console__entry:last-child").map(|last| top(last) - 6));
    output.set_scroll_top(begins.map_or(end, |begins| begins.min(end)));
}

/// Returns the button that saves the object downloaded by a line.
fn save_button(player: PlayerHandle, position: u64, name: &str) -> impl IntoView + use<> {
    let download = move |_| {
        if let Some((name, chunks)) = player.download_of_line(position) {
            spawn_local(save(name, chunks, |_| true));
        }
    };
    view! {
        <button type="button" class="btn" data-testid="console-save" on:click=download>
            {format!("Download {name}")}
        </button>
    }
}
