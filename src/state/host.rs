//! Executes the messages of the page around a frame, one after the other, and reports the learner's
//! progress to it.

use leptos::prelude::*;
use leptos::task::spawn_local;
use wasm_bindgen_futures::JsFuture;
use windtunnel_comparison::WhatIf;
use windtunnel_lesson::third_party::Finding;
use windtunnel_player::host::{
    HostContent, HostReport, Reporter, Request, StateError, programs_in, restore, step_command,
};
use windtunnel_player::saved::SaveError;
use windtunnel_player::{Direction, PlayerCommand};

use super::autosave::{Autosave, is_kept_by_host};
use super::content::{OpenTarget, Start, Supplier};
use super::drafts::Drafts;
use super::handle::PlayerHandle;
use super::loader::Loader;
use crate::browser::host;
use crate::browser::url_options::UrlOptions;

/// The engine's end of the protocol.
#[derive(Clone, Copy)]
struct Connection {
    player: PlayerHandle,
    loader: Loader,
    drafts: Drafts,
    autosave: Autosave,
    /// See [`UrlOptions::max_state`].
    max_state: Option<usize>,
    reporter: StoredValue<Reporter>,
    /// True while no message waits. Progress is reported only then, so that a host that restores a state gets
    /// no report of the first step.
    is_idle: RwSignal<bool>,
    /// True while neither the address nor the host has chosen something that can be shown.
    is_blank: StoredValue<bool>,
}

/// Talks to the page around this frame from now on.
pub(crate) fn serve(player: PlayerHandle, loader: Loader, options: &UrlOptions) {
    let max_state = options.max_state;
    let reporter = StoredValue::new(Reporter::new(max_state));
    let drafts = expect_context::<Drafts>();
    let autosave = expect_context::<Autosave>();
    let is_idle = RwSignal::new(false);
    let is_blank = StoredValue::new(!options.names_something());
    let connection =
        Connection { player, loader, drafts, autosave, max_state, reporter, is_idle, is_blank };
    // This follows the first content without a pause, so that the still stays until the host's is open too.
    let mut is_listening = false;
    Effect::new(move || {
        if !is_listening && !loader.loading.get() {
            is_listening = true;
            spawn_local(connection.listen());
        }
    });
    report_shown(move || loader.error.get());
    report_shown(move || {
        let errors = loader.shown_third_party()?.errors;
        let lines: Vec<String> = errors.iter().map(Finding::to_string).collect();
        (!lines.is_empty()).then(|| lines.join("\n"))
    });
    let lacks_actions = RwSignal::new(false);
    // A presentation remembers nothing anyway.
    if is_kept_by_host() && !options.present {
        Effect::new(move || {
            autosave.report(if lacks_actions.get() { Err(SaveError::EmbedState) } else { Ok(()) });
        });
    }
    let mut code_edits = 0;
    Effect::new(move || {
        player.model.track();
        if std::mem::replace(&mut code_edits, drafts.edits.get()) != code_edits {
            reporter.write_value().set_programs(drafts.save());
        }
        if is_idle.get() {
            let reports = reporter
                .try_update_value(|reporter| player.with_own_player(|own| reporter.poll(own)));
            for report in reports.iter().flatten() {
                host::report(&to_json(report));
            }
            let has_code = reporter.read_value().has_code();
            if has_code != drafts.is_in_host_state.get_untracked() {
                drafts.is_in_host_state.set(has_code);
            }
            let lacks_now = reporter.read_value().lacks_actions();
            if lacks_now != lacks_actions.get_untracked() {
                lacks_actions.set(lacks_now);
            }
        }
    });
}

/// Tells the host of an error that the frame shows, each time that it changes.
pub(crate) fn report_shown(error: impl Fn() -> Option<String> + Send + Sync + 'static) {
    let error = Memo::new(move |_| error());
    Effect::new(move || {
        if let Some(message) = error.get() {
            host::report(&to_json(&HostReport::Error { message }));
        }
    });
}

/// Tells the host that a key which was pressed in the frame has found no further step.
pub(crate) fn report_end(direction: Direction) {
    host::report(&to_json(&HostReport::End { direction }));
}

fn to_json(report: &HostReport) -> String {
    serde_json::to_string(report).unwrap_or_default()
}

impl Connection {
    async fn listen(self) {
        if host::connect().is_err() {
            return;
        }
        if let Some(message) = self.loader.failure.get_untracked() {
            self.is_blank.set_value(true);
            host::report(&to_json(&HostReport::Error { message }));
        }
        loop {
            while let Some(json) = host::take() {
                self.is_idle.set(false);
                let reply = self.execute(&json).await;
                let reply = reply.unwrap_or_else(|message| Some(HostReport::Error { message }));
                host::finish(reply.as_ref().map(to_json));
            }
            self.is_idle.set(true);
            let _ = JsFuture::from(host::arrival()).await;
        }
    }

    /// Executes a message, and returns its reply if it has one.
    async fn execute(self, json: &str) -> Result<Option<HostReport>, String> {
        let Self { player, reporter, .. } = self;
        let request = Request::parse(json)?;
        if let Some(why) = self.loader.failure.get_untracked()
            && !matches!(request, Request::Open { .. })
        {
            return Err(why);
        }
        match request {
            Request::Play => player.dispatch(PlayerCommand::Play),
            Request::Pause => player.dispatch(PlayerCommand::Pause),
            Request::Step { step: None } => player.dispatch(PlayerCommand::StepForward),
            Request::Step { step: Some(step) } => {
                let command = player.with_own_player(|own| step_command(own, step))?;
                player.command_what_if(WhatIf::end);
                player.dispatch(command);
                // The host's next message must find the lesson at that step.
                player.finish_work().await;
            }
            Request::Next => return Ok(self.move_presentation(Direction::Next).await),
            Request::Previous => return Ok(self.move_presentation(Direction::Previous).await),
            Request::Open { content, base } => {
                self.open(content).await?;
                self.loader.base.set(base);
                self.loader.error.set(None);
                self.is_blank.set_value(false);
                self.restart_reporter();
            }
            Request::GetState => {
                let reporter = reporter.read_value();
                return Ok(Some(player.with_own_player(|own| reporter.state(own))));
            }
            Request::SetState { state } => {
                let restored = player.with_own_player(|own| restore(own, &state));
                if let Err(why @ StateError::LessonChanged) = &restored {
                    self.loader.error.set(Some(why.to_string()));
                }
                let source = restored.map_err(|why| why.to_string())?;
                let opened = player.opener.open(source).await;
                let opened =
                    opened.map_err(|why| format!("The state cannot be restored: {why}."))?;
                player.replace_player(opened);
                if let Some((programs, label)) = programs_in(&state).zip(self.autosave.label()) {
                    self.drafts.load(programs, &label);
                }
                self.restart_reporter();
                self.loader.error.set(None);
                self.loader.resume();
            }
        }
        Ok(None)
    }

    /// Forgets what the host has heard, because other content or another state is shown.
    fn restart_reporter(self) {
        let mut reporter = Reporter::new(self.max_state);
        if self.drafts.has_own_code() {
            reporter.set_programs(self.drafts.save());
        }
        self.reporter.set_value(reporter);
    }

    /// Presses a key of the remote control. Returns the reply if there is no further step.
    async fn move_presentation(self, direction: Direction) -> Option<HostReport> {
        let has_moved = self.player.move_presentation(direction);
        // The host's next key must find the presentation where this one has left it.
        self.player.finish_work().await;
        (!has_moved).then_some(HostReport::End { direction })
    }

    async fn open(self, content: HostContent) -> Result<(), String> {
        let is_link = matches!(content, HostContent::Link(_));
        let supplier = if is_link { Supplier::Link } else { Supplier::Host };
        let target = OpenTarget { supplier, ..OpenTarget::new(content.prepare()?, Start::Switch) };
        let result = self.loader.open(target).await;
        // A frame that already shows something keeps it, without the error.
        if self.is_blank.get_value() {
            self.loader.failure.set(result.clone().err());
        }
        result
    }
}
