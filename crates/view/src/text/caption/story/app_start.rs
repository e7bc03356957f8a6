//! Stories about applications that start for the first time: they say what each will do.

use windtunnel_engine::client::Behaviour;
use windtunnel_engine::client::app_config::{Job, KvApp, Source};

use super::template::{Template, tell};
use super::words::Word;
use super::{Context, Topic};

/// Returns the story of an application that starts; none if it does nothing by itself.
pub(super) fn introduce<'a>(cx: &Context<'a>) -> Option<Template<'a>> {
    let behaviour = cx.names().spec(cx.event.place)?.behaviour.as_ref();
    let me = Word::Me;
    match behaviour.filter(|behaviour| behaviour.is_running())? {
        Behaviour::Publisher(publisher) => {
            tell!(
                Topic::Starts,
                "{} starts, and keeps publishing to {}",
                me,
                Word::Code(&publisher.subject)
            )
        }
        Behaviour::Worker(worker) => {
            tell!(
                Topic::Starts,
                "{} starts, and waits for work from {}, through the consumer {}",
                me,
                Word::Code(&worker.stream),
                Word::Code(&worker.consumer)
            )
        }
        Behaviour::Subscriber(subscriber) => match &subscriber.source {
            Source::Core { subject, .. } => {
                tell!(Topic::Starts, "{} starts, and subscribes to {}", me, Word::Code(subject))
            }
            Source::Ordered { stream, .. } | Source::Ephemeral { stream, .. } => {
                tell!(Topic::Starts, "{} starts, and reads {}", me, Word::Code(stream))
            }
        },
        Behaviour::Kv(app) => with_bucket(app),
    }
}

fn with_bucket(app: &KvApp) -> Option<Template<'_>> {
    let bucket = Word::Code(&app.bucket);
    match app.job {
        Job::Config => {
            tell!(Topic::Starts, "{} starts, and watches its configuration in {}", Word::Me, bucket)
        }
        Job::Service => tell!(Topic::Starts, "{} starts, and registers in {}", Word::Me, bucket),
        Job::Elector => tell!(
            Topic::Starts,
            "{} starts, and tries to become the leader by creating a key in {}",
            Word::Me,
            bucket
        ),
        Job::Counter => {
            tell!(Topic::Starts, "{} starts, and increments a counter in {}", Word::Me, bucket)
        }
    }
}
