//! An application's current activity, in a few words.

use std::collections::BTreeMap;
use std::sync::Arc;

use windtunnel_diagnosis::cause::state::SWITCHED_OFF;
use windtunnel_engine::client::app_config::{Job, KvAppData, Publisher, Source};
use windtunnel_engine::client::{Activity, App, Behaviour, Call, Client, Task};
use windtunnel_engine::kernel::Time;
use windtunnel_lesson::describe_kv_status;
use windtunnel_text::count;

/// The least number of characters that are left of a shortened value.
const MIN_VALUE_CHARS: usize = 4;
/// The length of the longest setting that is shown with its whole key.
const MAX_FULL_SETTING_BYTES: usize = 16;

/// Describes the current activity for an application's pill, which has room for this many characters.
pub fn short_description(client: &Client, room: usize) -> Option<String> {
    Some(match client.activity()? {
        Activity::Working { task, .. } if task.deliveries > 1 => format!("retrying {}", task.seq),
        Activity::Working { task, .. } => format!("working on {}", task.seq),
        Activity::Crashed { tasks } => tasks
            .first()
            .map_or_else(|| "crashed".to_owned(), |task| format!("crashed on {}", task.seq)),
        Activity::Kv(status) => match client.app()?.kv_data() {
            // The important part first: the rest may be cut off.
            Some(KvAppData { leads: Some((revision, _)), .. }) => format!("leader, rev {revision}"),
            Some(KvAppData { values, .. })
                if values.len() > 1
                    || (describe_kv_status(&status).len() > MAX_FULL_SETTING_BYTES
                        && !values.is_empty()) =>
            {
                settings_summary(values, room)
            }
            // "Follower" is a role of a server.
            _ if is_elector(client) => "not leader".to_owned(),
            _ => describe_kv_status(&status),
        },
        _ => return describe(client),
    })
}

fn is_elector(client: &Client) -> bool {
    let behaviour = client.app().map(|app| &**app.behaviour());
    matches!(behaviour, Some(Behaviour::Kv(app)) if app.job == Job::Elector)
}

/// Returns the settings that an app has read, each by the last word of its key. The longest values are
/// shortened if then all fit: "host=db-1.…, port=5432". Otherwise, only the first is shown.
fn settings_summary(values: &BTreeMap<String, String>, room: usize) -> String {
    let text = |longest: usize, shown: usize| {
        let setting = |(key, value): (&String, &String)| {
            let key = key.rsplit('.').next().unwrap_or(key);
            match value.chars().nth(longest + 1) {
                Some(_) => format!("{key}={}…", value.chars().take(longest).collect::<String>()),
                None => format!("{key}={value}"),
            }
        };
        values.iter().take(shown).map(setting).collect::<Vec<_>>().join(", ")
    };
    let shortened = |shown| (MIN_VALUE_CHARS..=room).rev().map(move |longest| text(longest, shown));
    let first_value = values.values().next().cloned().unwrap_or_default();
    let mut texts = shortened(room).chain(shortened(1));
    texts.find(|text| text.chars().count() <= room).unwrap_or(first_value)
}

/// Returns whether an app is switched off. A publisher that the user publishes with by hand counts as on.
pub fn is_off(client: &Client) -> bool {
    let is_publisher =
        client.app().is_some_and(|app| matches!(**app.behaviour(), Behaviour::Publisher(_)));
    client.activity() == Some(Activity::Off) && !(is_publisher && has_published_by_hand(client))
}

fn has_published_by_hand(client: &Client) -> bool {
    client.ops().any(|(_, op)| !op.own && matches!(*op.call, Call::JsPublish { .. }))
}

/// Describes the current activity: "working on 7".
pub fn describe(client: &Client) -> Option<String> {
    let program = client.app()?;
    Some(match client.activity()? {
        Activity::Off if !is_off(client) => "publishes by hand".to_owned(),
        Activity::Off => SWITCHED_OFF.to_owned(),
        Activity::Preparing { why } => why.to_string(),
        Activity::Kv(status) => describe_kv_status(&status),
        Activity::Idle => describe_idle(program.behaviour()),
        Activity::Publishing { .. } => "waiting for its ack".to_owned(),
        Activity::Working { task, in_hand, .. } => match in_hand {
            0 | 1 => format!("working on {}", describe_task(&task)),
            n => format!("working on {}, with {} more waiting", describe_task(&task), n - 1),
        },
        // The app counts only the messages that it has published by itself.
        Activity::Done if has_published_by_hand(client) => "done".to_owned(),
        Activity::Done => format!("done: {}", count(program.counters().published, "message")),
        Activity::Crashed { tasks } => match tasks.as_slice() {
            [] => "crashed".to_owned(),
            [first] => format!("crashed while working on {}", first.seq),
            [first, others @ ..] => {
                format!("crashed while working on {}, {} more waiting", first.seq, others.len())
            }
        },
    })
}

/// Returns the sequence of a message being processed, with the number of its delivery if it was redelivered.
fn describe_task(task: &Task) -> String {
    match task.deliveries {
        0 | 1 => task.seq.to_string(),
        n => format!("{}, delivery {n}", task.seq),
    }
}

/// Describes an idle application: what it reads, or how often it publishes.
fn describe_idle(behaviour: &Behaviour) -> String {
    match behaviour {
        Behaviour::Publisher(publisher) => describe_publisher(publisher),
        Behaviour::Worker(worker) => format!("idle, reads {}", worker.stream),
        Behaviour::Kv(app) => app.bucket.clone(),
        Behaviour::Subscriber(subscriber) => match &subscriber.source {
            Source::Core { subject, .. } => subject.clone(),
            Source::Ordered { stream, .. } | Source::Ephemeral { stream, .. } => {
                format!("reading {stream}")
            }
        },
    }
}

/// Returns a publisher's subject and interval.
fn describe_publisher(publisher: &Publisher) -> String {
    // Template parts, which differ from message to message, have no room here.
    let mut subject = String::new();
    let mut rest = publisher.subject.as_str();
    while let Some((before, after)) = rest.split_once("{{") {
        subject.push_str(before);
        subject.push('*');
        rest = after.split_once("}}").map_or("", |(_, after)| after);
    }
    subject.push_str(rest);
    format!("{subject} every {}", publisher.every)
}

/// Returns the progress of the work on a message, 0 to 1.
pub fn progress(since: Time, until: Time, now: Time) -> f64 {
    let total_nanos = until.since(since).as_nanos();
    if total_nanos == 0 {
        return 1.0;
    }
    (now.since(since).as_nanos() as f64 / total_nanos as f64).clamp(0.0, 1.0)
}

/// Returns the messages that an application holds, each with its status in words, the one in progress first.
pub fn held_tasks(client: &Client, now: Time) -> Vec<(Arc<Task>, String)> {
    let doing = client.activity();
    let tasks = match &doing {
        Some(Activity::Crashed { tasks }) => tasks.clone(),
        _ => client.app().map_or_else(Vec::new, App::held_tasks),
    };
    let status = |n: usize| match &doing {
        Some(Activity::Crashed { .. }) => "not acknowledged before the crash".to_owned(),
        Some(Activity::Working { until, .. }) if n == 0 => {
            format!("in progress, {} left", until.since(now))
        }
        _ => "waiting".to_owned(),
    };
    tasks.into_iter().enumerate().map(|(n, task)| (task, status(n))).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_long_value_is_shortened_and_never_left_out() {
        let pairs = [("db.host", "db-1.internal"), ("db.port", "5432")];
        let values = pairs.map(|(key, value)| (key.to_owned(), value.to_owned())).into();
        assert_eq!(settings_summary(&values, 30), "host=db-1.internal, port=5432");
        assert_eq!(settings_summary(&values, 22), "host=db-1.…, port=5432");
        assert_eq!(settings_summary(&values, 16), "host=db-1.inter…");
    }
}
