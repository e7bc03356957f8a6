//! The console's open question with its answers, the commands that wait, and files for the console.

use std::sync::Arc;

use leptos::prelude::*;
use leptos::task::spawn_local;
use windtunnel_console::Question;
use windtunnel_engine::client::object::File;
use windtunnel_player::{Player, PlayerCommand};

use crate::actions::open_design::DesignOpener;
use crate::browser::read_file::{Listing, read_file, take_chosen_file};
use crate::state::handle::PlayerHandle;

/// Draws the open question, if there is one. A click answers it as typing does.
pub(super) fn question(player: PlayerHandle, asked: Memo<Option<Question>>) -> impl IntoView {
    // The button goes away with its question, so the cursor returns to the prompt.
    let focus_prompt = move || player.prompt.set(Some(String::new()));
    let cancel = move || {
        player.interrupt();
        focus_prompt();
    };
    let button = move |label: String, answer: String| {
        let press = move |_| {
            player.type_text(&answer);
            focus_prompt();
        };
        view! { <button type="button" class="btn" on:click=press>{label}</button> }
    };
    let chooser = move || {
        let on_file_chosen = move |event| {
            let Some(chosen) = take_chosen_file(&event) else { return };
            spawn_local(async move {
                if let Some(file) = read_or_report(player, &chosen).await {
                    player.answer_with_file(&file);
                }
            });
            focus_prompt();
        };
        view! {
            <label class="btn">
                <input type="file" class="unseen" on:change=on_file_chosen />
                "Choose a file"
            </label>
        }
    };
    let draw = move |asked: Question| {
        let wants_file = asked.wanted_file().is_some();
        let is_free_text = asked.choices.is_empty();
        let default = if is_free_text { asked.default } else { None };
        let default = default.map(|default| match default.as_str() {
            "" => button("Leave empty".to_owned(), String::new()),
            _ => button(format!("Use {default}"), String::new()),
        });
        let choices = asked.choices.into_iter().map(|choice| button(choice.clone(), choice));
        view! {
            <div
                class="console__question"
                data-testid="console-question"
                on:keydown=move |event| {
                    if event.key() == "Escape" {
                        event.stop_propagation();
                        cancel();
                    }
                }
            >
                <span><span class="console__prompt">"?"</span>{asked.text}</span>
                {wants_file.then(chooser)}
                {choices.collect_view()}
                {default}
                <button type="button" class="btn" on:click=move |_| cancel()>"Cancel"</button>
            </div>
        }
    };
    view! {
        <div class="console__asked" translate="no" id="console-question">
            {move || asked.get().map(draw)}
        </div>
    }
}

/// Draws the number of commands that wait for the running one to end. Draws nothing while that one asks a
/// question.
pub(super) fn waiting(player: PlayerHandle, asked: Memo<Option<Question>>) -> impl IntoView {
    let count = Memo::new(move |_| {
        player.console_version.track();
        player.query(Player::waiting_commands)
    });
    let text = move || match count.get() {
        1 => "One more command will run.".to_owned(),
        count => format!("{count} more commands will run."),
    };

    let is_shown = move || count.get() > 0 && asked.with(Option::is_none);
    view! {
        <Show when=is_shown>
            <div class="console__question" translate="no">
                <span class="quiet">{text}</span>
                <button type="button" class="btn" on:click=move |_| player.interrupt()>"Cancel"</button>
            </div>
        </Show>
    }
}

/// Reads the files of a drop, and gives them to the console.
pub(super) fn give_dropped_files(
    player: PlayerHandle,
    designs: DesignOpener,
    event: &web_sys::DragEvent,
) {
    let dropped = Listing::take_drop(event);
    spawn_local(async move {
        if designs.open_any(&dropped).await {
            return;
        }
        match dropped.all_files().await {
            Ok(files) => {
                for file in files {
                    if let Some(file) = read_or_report(player, &file).await {
                        player.give_file(&file);
                    }
                }
            }
            Err(why) => player.dispatch(PlayerCommand::ShowNotice(why)),
        }
    });
}

/// Reads a file, or shows why that is not possible.
async fn read_or_report(player: PlayerHandle, file: &web_sys::File) -> Option<Arc<File>> {
    match read_file(file, |_| true).await? {
        Ok(file) => Some(Arc::new(file)),
        Err(why) => {
            player.dispatch(PlayerCommand::ShowNotice(why));
            None
        }
    }
}
