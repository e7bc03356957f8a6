//! Stories about applications that start for the first time: they say what each will do.

use windtunnel_engine::client::Behaviour;
use windtunnel_engine::client::app_config::{Job, KvApp, Source};

use super::words::Word;
use super::{Context, Template, template};

/// The weight of these stories.
const WEIGHT: u8 = 58;

/// Returns the story of an application that starts; none if it does nothing by itself.
pub(super) fn introduce<'a>(cx: &Context<'a>) -> Option<Template<'a>> {
    let behaviour = cx.names().spec(cx.event.place)?.behaviour.as_ref();
    let me = Word::Me;
    match behaviour.filter(|behaviour| behaviour.is_running())? {
        Behaviour::Publisher(publisher) => {
            let words = [me, Word::Code(&publisher.subject)];
            template(WEIGHT, "{} starts|{} starts, and keeps publishing to {}", &words)
        }
        Behaviour::Worker(worker) => {
            let words = [me, Word::Code(&worker.stream), Word::Code(&worker.consumer)];
            let text = "{} starts|{} starts, and waits for work from {}, through the consumer {}";
            template(WEIGHT, text, &words)
        }
        Behaviour::Subscriber(subscriber) => match &subscriber.source {
            Source::Core { subject, .. } => {
                let text = "{} starts|{} starts, and subscribes to {}";
                template(WEIGHT, text, &[me, Word::Code(subject)])
            }
            Source::Ordered { stream, .. } | Source::Ephemeral { stream, .. } => {
                template(WEIGHT, "{} starts|{} starts, and reads {}", &[me, Word::Code(stream)])
            }
        },
        Behaviour::Kv(app) => with_bucket(app),
    }
}

fn with_bucket(app: &KvApp) -> Option<Template<'_>> {
    let text = match app.job {
        Job::Config => "{} starts|{} starts, and watches its configuration in {}",
        Job::Service => "{} starts|{} starts, and registers in {}",
        Job::Elector => "{} starts|{} starts, and tries to become the leader, with a key in {}",
        Job::Counter => "{} starts|{} starts, and counts up a key in {}",
    };
    template(WEIGHT, text, &[Word::Me, Word::Code(&app.bucket)])
}
