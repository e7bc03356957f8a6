//! The console: a prompt for the `nats` command language.

use leptos::html::{Div, Textarea};
use leptos::prelude::*;

use super::console_entry::{
    Entry, PrintedEntries, PrintedEntry, announce_output, line_counts, restored_transcript,
};
use super::console_question::{give_dropped_files, question, waiting};
use super::design_row::DesignRow;
use super::problem_row::ProblemRow;
use crate::actions::open_design::DesignOpener;
use crate::browser::focus;
use crate::browser::read_file::allow_drop;
use crate::state::announcer::AnnouncementPart;
use crate::state::handle::PlayerHandle;

/// The number of latest entries that are drawn, unless the user asks for all. Each is printed again at every
/// update, so without a limit each command would slow down all later ones.
const MAX_DRAWN_ENTRIES: usize = 100;

/// The same for the entries of saved work. Their reports are not folded, and would be slow to lay out.
const MAX_DRAWN_RESTORED_ENTRIES: usize = 20;

/// The most lines of a pasted block that the input shows at once.
const MAX_INPUT_ROWS: usize = 5;

/// The room above a command that is scrolled to, in pixels.
const SCROLL_MARGIN: i32 = 6;

#[component]
pub(crate) fn Console() -> impl IntoView {
    let player = expect_context::<PlayerHandle>();
    let line = RwSignal::new(String::new());
    let options = RwSignal::new(Vec::<String>::new());
    let output = NodeRef::<Div>::new();
    let input = NodeRef::<Textarea>::new();
    let shows_all = RwSignal::new(false);
    let printed = Memo::new(move |_| {
        player.console_version.track();
        let max = if shows_all.get() { usize::MAX } else { MAX_DRAWN_ENTRIES };
        let (earlier, lines) = player.latest_console_lines(max);
        let entries =
            lines.into_iter().map(|(entry, output)| PrintedEntry::new(player, &entry, output));
        (earlier..).zip(entries).collect::<PrintedEntries>()
    });
    let has_earlier_printed =
        Memo::new(move |_| printed.read().keys().next().is_some_and(|first| *first > 0));
    let show_all = move |_| {
        shows_all.set(true);
        let Some(output) = output.get_untracked() else { return };
        // The button goes, and must not take the focus with it.
        let _ = output.focus();
        // Keep the user's place: the entries that were at the top move to the middle of the view.
        let from_end = output.scroll_height() - output.scroll_top() + output.client_height() / 2;
        request_animation_frame(move || output.set_scroll_top(output.scroll_height() - from_end));
    };
    // The number of restored entries that are not drawn, and the others.
    let restored = Memo::new(move |_| {
        player.console_version.track();
        let max = if shows_all.get() {
            usize::MAX
        } else if has_earlier_printed.get() {
            0
        } else {
            MAX_DRAWN_RESTORED_ENTRIES
        };
        player.with_own_player(|own| {
            let all = own.restored_transcript();
            let earlier = all.len().saturating_sub(max);
            (earlier, Vec::from_iter(all.into_iter().skip(earlier).cloned()))
        })
    });
    let has_earlier = Memo::new(move |_| has_earlier_printed.get() || restored.read().0 > 0);
    let diagnosed = Memo::new(move |_| player.console_diagnosis());
    let diagnosed_line =
        Memo::new(move |_| diagnosed.read().as_ref().map(|(position, _)| *position));
    let diagnosis = Memo::new(move |_| diagnosed.get().map(|(_, diagnosis)| diagnosis));
    announce_output(player, printed);
    player.announcer.watch(AnnouncementPart::Diagnosis, move || {
        // The numbers in a diagnosis may keep changing, so it is announced once for its line.
        diagnosed_line.get()?;
        Some(diagnosis.get_untracked()?.statement.replace('`', ""))
    });
    let asked = Memo::new(move |_| {
        player.console_version.track();
        player.query(|player| player.terminal().question().cloned())
    });
    let is_asking = move || asked.with_untracked(Option::is_some);
    // The line that a lesson is about is marked and scrolled to.
    let lesson_line = Memo::new(move |_| player.model.read().lesson.as_ref()?.line.clone());
    // An earlier command that only updates a count must not scroll the output.
    let counts = Memo::new(move |_| line_counts(&printed.read()));
    let last = Memo::new(move |_| printed.read().values().next_back().cloned());
    // The number of the entry whose end stays in view, because its output has arrived bit by bit.
    let followed = StoredValue::new(None);
    Effect::new(move |showed_all: Option<bool>| {
        let number = counts.read().keys().next_back().copied();
        let follows = last.read().as_ref().is_some_and(PrintedEntry::is_printing)
            || followed.get_value() == Some(number);
        followed.set_value(follows.then_some(number));
        diagnosed_line.track();
        lesson_line.track();
        asked.track();
        restored.track();
        // A user who has just asked for the earlier entries does not want the latest.
        let has_just_asked = shows_all.get() && showed_all == Some(false);
        if let Some(output) = output.get()
            && !has_just_asked
        {
            request_animation_frame(move || scroll_to_last_entry(&output, follows));
        }
        shows_all.get()
    });
    Effect::new(move |_| {
        let Some(text) = player.prompt.get() else { return };
        player.prompt.set(None);
        // An empty text only moves the cursor to the prompt.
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
        player.query(|player| player.playback().console_client().to_owned())
    });
    let submit = move || {
        let text = line.get_untracked();
        options.set(Vec::new());
        // An empty answer takes the default.
        if !text.trim().is_empty() || is_asking() {
            line.set(String::new());
            player.type_text(&text);
        }
    };
    let complete = move || {
        let text = line.get_untracked();
        let completion = player.query(|player| player.playback().complete(&text));
        let common = completion.common();
        if !common.is_empty()
            && let Some(before) = text.get(..completion.start)
        {
            line.set(format!("{before}{common}"));
        }
        player.announcer.append(AnnouncementPart::Console, &completion.options.join(", "));
        options.set(if completion.options.len() > 1 { completion.options } else { Vec::new() });
    };
    // In an input of several lines, the arrow keys move the caret. They recall history only from the first or
    // last line.
    let is_at_edge = move |is_top: bool| {
        let caret = input.get_untracked().and_then(|input| input.selection_start().ok().flatten());
        let text: Vec<u16> = line.get_untracked().encode_utf16().collect();
        let (before, after) = text.split_at(text.len().min(caret.unwrap_or(0) as usize));
        let beyond = if is_top { before } else { after };
        !beyond.contains(&u16::from(b'\n'))
    };
    let on_key = move |event: web_sys::KeyboardEvent| match event.key().as_str() {
        "Enter" if !event.shift_key() && !line.get_untracked().ends_with(" \\") => {
            event.prevent_default();
            submit();
        }
        "Tab" if !event.shift_key() && !line.get_untracked().is_empty() && !is_asking() => {
            event.prevent_default();
            complete();
        }
        "ArrowUp" | "ArrowDown" if is_at_edge(event.key() == "ArrowUp") => {
            event.prevent_default();
            let older = event.key() == "ArrowUp";
            if let Some(found) = player.recall(&line.get_untracked(), older) {
                line.set(found);
            }
        }
        "c" if event.ctrl_key() => player.interrupt(),
        "Escape" if is_asking() => player.interrupt(),
        "Escape" => {
            options.set(Vec::new());
            focus::move_to_stage();
        }
        _ => {}
    };
    let placeholder = move || match asked.get().map(|asked| asked.default.unwrap_or_default()) {
        None => "stream ls   (help lists all commands, Tab completes)".to_owned(),
        Some(default) if default.is_empty() => "Type your answer".to_owned(),
        Some(default) => format!("Type your answer, or press Enter for {default}"),
    };
    let designs = DesignOpener::new();
    let on_drop = move |event| give_dropped_files(player, designs, &event);
    view! {
        <div class="console" on:dragover=allow_drop on:drop=on_drop>
            <DesignRow/>
            <div
                class="console__out"
                node_ref=output
                data-testid="console-output"
                role="log"
                aria-live="off"
                tabindex="0"
                aria-label="Console output"
            >
                <p class="console__line hint" hidden=move || !printed.read().is_empty() || !restored.read().1.is_empty()>
                    "The nats command line. Try: stream ls · help · or paste commands from a tutorial"
                </p>
                <Show when=move || has_earlier.get()>
                    <p><button type="button" class="btn" on:click=show_all>"Show earlier commands"</button></p>
                </Show>
                {move || restored_transcript(restored.get().1)}
                <For each=move || Vec::from_iter(counts.read().keys().copied()) key=|number| *number let:number>
                    {
                        // Only an entry that changes is drawn again, so an unfolded report stays open.
                        let entry = Memo::new(move |_| printed.read().get(&number).cloned());
                        move || entry.get().map(|entry| view! { <Entry entry lesson_line diagnosed_line diagnosis/> })
                    }
                </For>
            </div>
            <ProblemRow is_diagnosed=Signal::derive(move || diagnosed.read().is_some())/>
            <div class="console__options" translate="no" hidden=move || options.with(Vec::is_empty)>
                {move || options.get().into_iter().map(|option| view! { <span>{option}</span> }).collect_view()}
            </div>
            {question(player, asked)}
            {waiting(player, asked)}
            <div class="console__row" translate="no">
                <label class="console__label" for="console-input">
                    <span class="console__client">{move || format!("{}> ", console_client.get())}</span>
                    {move || if asked.with(Option::is_some) { "answer" } else { "nats" }}
                </label>
                <textarea
                    id="console-input"
                    class="console__input"
                    rows=move || line.with(|text| text.split('\n').count().min(MAX_INPUT_ROWS))
                    wrap="off"
                    enterkeyhint="send"
                    aria-describedby="console-question"
                    autocomplete="off"
                    autocapitalize="off"
                    spellcheck="false"
                    placeholder=placeholder
                    node_ref=input
                    prop:value=move || line.get()
                    on:input=move |event| {
                        options.set(Vec::new());
                        line.set(event_target_value(&event));
                    }
                    on:keydown=on_key
                ></textarea>
            </div>
        </div>
    }.into_any()
}

/// Scrolls to the last command: to its marked line, or to its end if it fits or the console `follows` it, or
/// else to its beginning.
fn scroll_to_last_entry(output: &web_sys::HtmlElement, follows: bool) {
    let find = |selector: &str| output.query_selector(selector).ok().flatten();
    let end = output.scroll_height() - output.client_height();
    let top = |element: web_sys::Element| {
        let edge = output.get_bounding_client_rect().top();
        output.scroll_top() + (element.get_bounding_client_rect().top() - edge) as i32
    };
    let marked = find(".console__entry:last-child .marked").map(top);
    let marked = marked.map(|top| top - output.client_height() / 2);
    let beginning = find(".console__entry:last-child").map(|last| top(last) - SCROLL_MARGIN);
    let wanted_top = if follows { marked } else { marked.or(beginning) };
    output.set_scroll_top(wanted_top.map_or(end, |wanted_top| wanted_top.min(end)));
}
