//! The wording of each reason for a removal, shared by the stage, captions, statuses and diagnoses.

use windtunnel_engine::jetstream::stream::Replacement;
use windtunnel_engine::nats::api::Limit;
use windtunnel_engine::world::results::{Past, RemovalCause, Removed};
use windtunnel_text::comma;

use crate::explanation::{Tense, exact_span};

/// Returns a limit with its value: "`max_msgs` limit of 5".
pub fn limit_name(limit: Limit) -> String {
    match limit {
        Limit::Messages(max) => format!("`max_msgs` limit of {}", comma(max.into())),
        Limit::Bytes(max) => format!("`max_bytes` limit of {}", comma(max.into())),
        Limit::MessagesPerSubject(max) => format!("`max_msgs_per_subject` limit of {max}"),
        Limit::Age(age) => format!("`max_age` of {}", exact_span(age)),
        Limit::Ttl(ttl) => format!("TTL of {}", exact_span(ttl)),
    }
}

/// Returns the reason in the few words that fit into a cell on the stage.
pub const fn label(cause: RemovalCause) -> &'static str {
    match cause {
        RemovalCause::Limit(Limit::Messages(_)) => "max messages",
        RemovalCause::Limit(Limit::Bytes(_)) => "max bytes",
        RemovalCause::Limit(Limit::MessagesPerSubject(_)) => "max per subject",
        RemovalCause::Limit(Limit::Age(_)) => "max age",
        RemovalCause::Limit(Limit::Ttl(_)) => "TTL expired",
        RemovalCause::Dequeued => "consumed",
        RemovalCause::Unneeded => "no interest left",
        RemovalCause::Abandoned => "consumer gone",
        RemovalCause::Excluded => "filter changed",
        RemovalCause::Unwanted => "no interest",
        RemovalCause::Replaced(_) => "replaced",
        RemovalCause::Deleted | RemovalCause::StreamDeleted => "on request",
        RemovalCause::Purged => "in a purge",
    }
}

/// Returns why `count` messages are removed, to follow "ORDERS removes message 3" or "It was removed".
pub fn reason(cause: RemovalCause, count: u64, tense: Tense) -> String {
    let (they, them, their) =
        if count == 1 { ("it", "it", "its") } else { ("they", "them", "their") };
    match cause {
        RemovalCause::Limit(limit @ (Limit::Age(_) | Limit::Ttl(_))) => {
            format!("because {they} reached the {}", limit_name(limit))
        }
        RemovalCause::Limit(limit) => format!("to stay within the {}", limit_name(limit)),
        RemovalCause::Dequeued => {
            format!("because {their} consumer {} done with {them}", tense.pick("is", "was"))
        }
        RemovalCause::Unneeded => {
            format!("because no consumer still {} {them}", tense.pick("needs", "needed"))
        }
        RemovalCause::Abandoned => {
            format!("because the last consumer that needed {them} was deleted")
        }
        RemovalCause::Excluded => {
            format!(
                "because the last consumer that needed {them} got a filter that excluded {them}"
            )
        }
        RemovalCause::Unwanted => {
            format!("because no consumer {} interested in {them}", tense.pick("is", "was"))
        }
        RemovalCause::Replaced(Replacement::Rollup) => format!("because a rollup replaced {them}"),
        RemovalCause::Replaced(Replacement::PurgeMarker) => "in a key purge".to_owned(),
        RemovalCause::Replaced(Replacement::Schedule) => {
            "because a subject can hold only one schedule".to_owned()
        }
        RemovalCause::Replaced(Replacement::ScheduleEnd) => {
            format!("because {their} schedule ended")
        }
        RemovalCause::Deleted | RemovalCause::Purged => label(cause).to_owned(),
        RemovalCause::StreamDeleted => format!("along with {their} stream"),
    }
}

/// Returns a removal as words that follow the message: "was removed in a purge by cli".
pub(crate) fn removal_clause(past: Past<'_>, removal: &Removed) -> String {
    let agent = match (removal.cause, removal.by) {
        (RemovalCause::Deleted, Some(app)) => return format!("was deleted by {}", past.name(app)),
        (_, Some(app)) => format!(" by {}", past.name(app)),
        (RemovalCause::Dequeued, _) => " (work queue retention)".to_owned(),
        (
            RemovalCause::Unneeded
            | RemovalCause::Abandoned
            | RemovalCause::Excluded
            | RemovalCause::Unwanted,
            _,
        ) => " (interest retention)".to_owned(),
        _ => String::new(),
    };
    format!("was removed {}{agent}", reason(removal.cause, 1, Tense::Past))
}

/// Returns the sentence about the removal of a message.
pub fn describe_removal(past: Past<'_>, removal: &Removed) -> String {
    format!("It {}.", removal_clause(past, removal))
}
