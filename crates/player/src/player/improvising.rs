//! A speaker's actions beside a presentation. The presentation goes on without them, so a notice names them,
//! and an edited setting is offered as a what-if.

use windtunnel_captions::describe_input;
use windtunnel_engine::kernel::LoggedInput;
use windtunnel_engine::world::{Input, World};
use windtunnel_lesson::Autoplay;
use windtunnel_query::calls::only_reads;
use windtunnel_query::format::count;
use windtunnel_what_if::{CHANGES, Change, Run, Survey};

use super::Player;
use super::lesson_runner::PrepareUntil;
use super::modes::Mode;

/// The edit of a setting that a presentation has dropped.
#[derive(Debug)]
pub(super) struct DroppedEdit {
    change: Change,
    /// The notice that offers it. The offer ends with that notice.
    notice: String,
}

impl Player {
    /// Returns the what-if that the notice offers, if it offers one.
    pub fn offered_what_if(&self) -> Option<&Change> {
        let edit = self.dropped_edit.as_ref()?;
        (self.notice.as_ref() == Some(&edit.notice)).then_some(&edit.change)
    }

    /// Returns the complete reference run, if a what-if is about that and not about the run so far: in a
    /// talk or presentation to which the user has done nothing, and for a dropped edit.
    pub(crate) fn complete_story(&self) -> Option<&Autoplay> {
        let left = self.playback.lesson.left_at(&self.playback.timeline).unwrap_or(u64::MAX);
        let has_acted =
            self.playback.inputs().iter().any(|it| it.position >= left && is_action(it));
        let is_presented = self.is_talk() || self.view.hints().is_presented;
        if has_acted || !(is_presented || self.offered_what_if().is_some()) {
            return None;
        }
        self.playback.lesson.complete_run()
    }

    /// Returns the talk on the stage, played to its end, whatever the speaker has done beside it.
    pub(crate) fn complete_talk(&self) -> Option<&Autoplay> {
        if self.is_talk() { self.playback.lesson.complete_run() } else { None }
    }

    /// Returns whether a lesson is presented whose story is not known to its end yet. The player plays it
    /// ahead while it rests.
    pub fn is_preparing_presentation(&self) -> bool {
        self.view.hints().is_presented && self.playback.lesson.has_unplayed_reference()
    }

    fn is_talk(&self) -> bool {
        self.playback.playthrough().is_some_and(|play| play.lesson().is_talk())
    }

    /// Returns whether the speaker has left the lesson or the recorded run that they present.
    pub(super) fn is_beside_presentation(&self) -> bool {
        let has_left_lesson = self.playback.lesson.is_active() && !self.playback.is_in_lesson();
        self.playback.timeline.is_off_presentation()
            || (self.view.hints().is_presented && has_left_lesson)
    }

    /// Leaves the current branch through `go_back`, and then says which of its actions the presentation
    /// lacks.
    pub(super) fn go_back_with_notice(&mut self, go_back: impl FnOnce(&mut Self)) {
        // A talk is often shown to a room without being presented.
        if !self.is_beside_presentation() && !self.is_talk() {
            return go_back(self);
        }
        let run = self.playback.run();
        let world = self.playback.last_world().clone();
        go_back(self);
        self.runner
            .then("say what is dropped", move |player| player.announce_dropped(&run, &world));
    }

    /// Shows the notice for a run that was left, given the world at its end.
    fn announce_dropped(&mut self, run: &Run, world: &World) {
        let shared =
            run.inputs.iter().zip(self.playback.inputs()).take_while(|(a, b)| a == b).count();
        let dropped: Vec<&LoggedInput<Input>> =
            run.inputs.iter().skip(shared).filter(|it| is_action(it)).collect();
        let Some(first) = dropped.first() else { return };
        let edit = edited_setting(run, self.world(), world);
        let what = match &edit {
            Some(change) => format!("your edit of {}", change.subject(run)),
            None => format!("“{}”", describe_input(&first.input)),
        };
        let notice = match dropped.len() as u64 - 1 {
            0 => format!("You are back in the presentation, without {what}."),
            more => format!(
                "You are back in the presentation, without {what} and {}.",
                count(more, "other action")
            ),
        };
        self.notice = Some(notice.clone());
        self.dropped_edit = edit.map(|change| DroppedEdit { change, notice });
        if self.dropped_edit.is_some() && self.playback.lesson.is_active() {
            self.set_mode(Mode::Prepare(PrepareUntil::All));
        }
    }
}

fn is_action(logged: &LoggedInput<Input>) -> bool {
    !logged.input.is_reply() && !only_reads(&logged.input)
}

/// Returns the change of the first setting that a stream or consumer has differently after an edit.
fn edited_setting(run: &Run, before: &World, after: &World) -> Option<Change> {
    run.check_size().ok()?;
    let mut survey = Survey::new(run, after);
    CHANGES.iter().filter(|kind| kind.api_name().is_some()).find_map(|kind| {
        survey.offers(kind).listed.into_iter().find_map(|offer| {
            let value = kind.value_in(after, &offer.target)?;
            let is_edited = kind.value_in(before, &offer.target)? != value;
            (is_edited && survey.check(kind, &offer.target, &value).is_ok())
                .then(|| kind.change(&offer.target, value))
        })
    })
}
