//! The reason why a press has failed. It stands in the line below the caption. A figure has no such line, so
//! its caption gives the reason itself.

use windtunnel_captions::Topic;
use windtunnel_diagnosis::{Caller, Ending};
use windtunnel_model::{Caption, CaptionSpan};
use windtunnel_query::diagnosis;

use crate::player::playback::Playback;
use crate::player::timeline::Timeline;
use crate::player::timeline::moments::Moment;
use crate::player::timeline::presses::Failure;

/// The most characters for which the caption of a figure has room.
pub(super) const MAX_CAPTION_CHARS: usize = 165;

/// Returns the cause and the client's error for a press that has failed.
pub(super) fn failure_line(playback: &Playback, failure: &Failure) -> Option<String> {
    let timeline = &playback.timeline;
    let error = failure.error.as_ref()?;
    let why = match (playback.current_moment(), failure.stranded_app) {
        (Some(moment), _) if failure.is_told_by(moment) => diagnosis_line(timeline, moment),
        (_, Some(app)) => {
            let caller = Caller { world: timeline.world(), facts: timeline.facts(), app };
            caller
                .diagnose(&[], Ending::Listening)
                .map(|it| format!("{}: {}", it.label(), it.plain_text()))
        }
        _ => None,
    };
    Some(match why {
        Some(why) => format!("{why} Error: {error}"),
        None => format!("Error: {error}"),
    })
}

/// Returns the diagnosis for a moment, or for one just before it that follows from the same call.
pub(crate) fn diagnosis_line(timeline: &Timeline, current: &Moment) -> Option<String> {
    let earlier = timeline.moments().until(current.cursor.position).iter().rev();
    let related = earlier.take_while(|moment| moment.root == current.root);
    let found = std::iter::once(current).chain(related).find_map(|moment| {
        let ending = if moment.is_fault() { Ending::Failed } else { Ending::Done };
        let event = moment.story.as_ref()?.caption.event?;
        diagnosis::diagnose_event(timeline.world(), timeline.facts(), event, ending)
    })?;
    Some(format!("{}: {}", found.label(), found.plain_text()))
}

/// Adds the reason for a failed press to a caption that gives none, if there is room for it.
pub(super) fn add_reason(caption: &mut Caption, playback: &Playback, failure: &Failure) {
    if let Some(reason) = missing_reason(caption, playback, failure)
        && caption.text().chars().count() + reason.chars().count() < MAX_CAPTION_CHARS
    {
        caption.spans.push(CaptionSpan::Text(format!(" {reason}")));
    }
}

fn missing_reason(caption: &Caption, playback: &Playback, failure: &Failure) -> Option<String> {
    let Some(moment) = playback.current_moment().filter(|it| failure.is_told_by(it)) else {
        let error = failure.error.as_ref()?;
        let error = error.trim_start_matches("nats: ").trim_end_matches('.');
        return failure.stranded_app.is_none().then(|| format!("Error: {error}."));
    };
    if !matches!(moment.topic()?, Topic::NoResponders | Topic::PublishTimesOut) {
        return None;
    }
    let facts = playback.timeline.facts();
    Some(
        diagnosis::diagnose_event(playback.world(), facts, caption.event?, Ending::Failed)?
            .plain_text(),
    )
}
