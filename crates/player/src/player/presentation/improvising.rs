//! A speaker's actions beside a presentation. The presentation goes on without them, so a notice names them,
//! and an edited setting is offered as a what-if.

use windtunnel_captions::describe_input;
use windtunnel_engine::kernel::LoggedInput;
use windtunnel_engine::world::{Input, World};
use windtunnel_query::apps::calls::only_reads;
use windtunnel_text::count;
use windtunnel_what_if::{CHANGES, Change, RecordedRun, Survey};

use crate::player::notice::Notice;
use crate::player::playback::Playback;

/// Returns the notice for a run that was left, given the world at its end; none if no action was dropped.
pub(crate) fn dropped_notice(
    run: &RecordedRun,
    world: &World,
    playback: &Playback,
) -> Option<Notice> {
    let shared = run.inputs.iter().zip(playback.inputs()).take_while(|(a, b)| a == b).count();
    let dropped: Vec<&LoggedInput<Input>> =
        run.inputs.iter().skip(shared).filter(|it| is_action(it)).collect();
    let first = dropped.first()?;
    let edit = edited_setting(run, playback.world(), world);
    let what = match &edit {
        Some(change) => format!("your edit of {}", change.subject(run)),
        None => format!("“{}”", describe_input(&first.input)),
    };
    let text = match dropped.len() as u64 - 1 {
        0 => format!("You are back in the presentation, without {what}."),
        more => format!(
            "You are back in the presentation, without {what} and {}.",
            count(more, "other action")
        ),
    };
    Some(Notice::DroppedActions { text, edit })
}

/// Returns whether an input is an action that changes the world.
pub(crate) fn is_action(logged: &LoggedInput<Input>) -> bool {
    !logged.input.is_reply() && !only_reads(&logged.input)
}

/// Returns the change of the first setting that a stream or consumer has differently after an edit.
fn edited_setting(run: &RecordedRun, before: &World, after: &World) -> Option<Change> {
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
