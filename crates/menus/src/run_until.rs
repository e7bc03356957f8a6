//! The table of conditions that the page suggests running until. A lesson can wait for each of them, and each
//! can be typed after `until` at the console.

use windtunnel_engine::world::{ClusterId, World};
use windtunnel_lesson::condition::{Condition, Context};
use windtunnel_query::Entity;

/// A suggested condition to run until.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Suggestion {
    /// Its meaning in words, to follow "until".
    pub label: String,
    /// The text for [`Condition::parse`].
    pub condition: String,
}

/// The things that have conditions of their own.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum AppliesTo {
    Stream,
    /// A mirror, or a stream with sources.
    Copy,
    /// A stream with consumers, or one of these.
    Queue,
    Consumer,
    Server,
    App,
    /// An application that works on messages.
    Worker,
    /// Anything else.
    World,
}

/// The suggestions, as rows of entity kind, label and condition. `{}` stands for the entity's name.
const CONDITIONS: [(AppliesTo, &str, &str); 22] = [
    (AppliesTo::Copy, "{} is up to date", "stream {} follows > 0 and behind == 0"),
    (AppliesTo::Stream, "{} has a leader", "stream {} leader != none"),
    (AppliesTo::Stream, "{} has no leader", "stream {} leader == none"),
    (AppliesTo::Stream, "{} stores a message", "event stored {}"),
    (AppliesTo::Stream, "{} rejects a message", "event rejected {}"),
    (AppliesTo::Stream, "{} removes a message", "event removed {}"),
    (AppliesTo::Queue, "a task is redelivered", "event redelivered {}"),
    (AppliesTo::Queue, "a task reaches max deliver", "event gave-up {}"),
    (AppliesTo::Consumer, "every task is done", "consumer {} pending == 0 and ack-pending == 0"),
    (AppliesTo::Server, "{} leads a stream", "event elected {}"),
    (AppliesTo::Server, "{} is up", "server {} state == up"),
    (AppliesTo::Server, "{} is down", "server {} state == down"),
    (AppliesTo::Worker, "{} gets a task", "event took {}"),
    (AppliesTo::Worker, "{} finishes a task", "event finished {}"),
    (AppliesTo::Worker, "{} gets a task again", "event took {} again"),
    (AppliesTo::Worker, "a task is redelivered", "event redelivered"),
    (AppliesTo::App, "{} gets an ack", "event published {}"),
    (AppliesTo::App, "{} gives up", "event timed-out {}"),
    (AppliesTo::App, "{} loses its connection", "event disconnected {}"),
    (AppliesTo::World, "a message is stored", "event stored"),
    (AppliesTo::World, "a leader is elected", "event elected"),
    (AppliesTo::World, "a task is redelivered", "event redelivered"),
];

/// Returns the conditions for a thing, or for the world if none is selected. Those that hold already are left
/// out.
pub fn suggestions(world: &World, selection: Option<&Entity>) -> Vec<Suggestion> {
    let Target { kinds, short, name } = target(world, selection);
    let context = Context::now(world);
    let mut suggestions = Vec::new();
    for (on, label, condition) in CONDITIONS.iter().filter(|(on, ..)| kinds.contains(on)) {
        // An event names a consumer and its stream by separate words.
        let name = match name.rsplit_once('/') {
            Some((stream, consumer)) if *on == AppliesTo::Queue && stream.contains('/') => {
                &format!("{stream} {consumer}")
            }
            _ => &name,
        };
        let condition = condition.replace("{}", name);
        let is_unmet = |known: Condition| !known.holds(world, &context);
        if Condition::parse(&condition, 0).is_ok_and(is_unmet) {
            suggestions.push(Suggestion { label: label.replace("{}", &short), condition });
        }
    }
    suggestions
}

/// The thing that the suggested conditions are about.
struct Target {
    kinds: Vec<AppliesTo>,
    /// Its name in labels.
    short: String,
    /// Its name in conditions.
    name: String,
}

impl Target {
    fn new(kinds: &[AppliesTo], short: &str, name: &str) -> Self {
        Self { kinds: kinds.to_vec(), short: short.to_owned(), name: name.to_owned() }
    }
}

fn target(world: &World, selection: Option<&Entity>) -> Target {
    let cluster = |id: ClusterId| world.past().cluster_name(id);
    let whole_world = || Target::new(&[AppliesTo::World], "", "");
    match selection {
        Some(
            Entity::Stream { cluster: at, name: stream }
            | Entity::Message { cluster: at, stream, .. }
            | Entity::Feed { cluster: at, stream, .. },
        ) => {
            let is_copy = world.stream(*at, stream).is_some_and(|it| it.origins().next().is_some());
            let has_consumers =
                world.consumers_of(*at, stream).iter().any(|reader| !reader.is_hidden());
            let mut kinds = vec![AppliesTo::Stream];
            if is_copy {
                kinds.push(AppliesTo::Copy);
            }
            if has_consumers {
                kinds.push(AppliesTo::Queue);
            }
            Target { kinds, short: stream.to_string(), name: format!("{}/{stream}", cluster(*at)) }
        }
        Some(Entity::Consumer { cluster: at, stream, name }) => {
            let full = format!("{}/{stream}/{name}", cluster(*at));
            Target::new(&[AppliesTo::Consumer, AppliesTo::Queue], name, &full)
        }
        // A process that is down has no conditions of its own.
        Some(Entity::App(id) | Entity::Server(id)) if world.is_down(*id) => whole_world(),
        Some(Entity::Server(id)) => {
            Target::new(&[AppliesTo::Server], world.short_name(*id), world.name(*id))
        }
        Some(Entity::App(id)) => {
            let program = world.client(*id).and_then(|client| client.app());
            let kind = match program.map(|program| program.behaviour().kind()) {
                Some("worker") => AppliesTo::Worker,
                _ => AppliesTo::App,
            };
            Target::new(&[kind], world.name(*id), world.name(*id))
        }
        _ => whole_world(),
    }
}

#[cfg(test)]
mod tests {
    use windtunnel_testing::worlds;

    use super::*;

    /// Every row parses as a condition, given a name of the right kind.
    #[test]
    fn every_condition_can_be_typed() {
        for (on, label, condition) in CONDITIONS {
            let name = match on {
                AppliesTo::Consumer => "us-east/TASKS/workers",
                AppliesTo::Server => "us-east/n1",
                AppliesTo::App | AppliesTo::Worker => "worker-1",
                _ => "us-east/TASKS",
            };
            assert!(!label.ends_with('.'));
            let text = condition.replace("{}", name);
            Condition::parse(&text, 0).unwrap_or_else(|why| panic!("{text}: {why}"));
        }
    }

    #[test]
    fn the_menu_is_about_the_selected_thing() {
        let world = World::new(worlds::work_queue()).unwrap();
        let labels = |entity: Option<&Entity>| -> Vec<String> {
            suggestions(&world, entity).into_iter().map(|found| found.label).collect()
        };
        let stream = Entity::Stream { cluster: ClusterId(0), name: "TASKS".into() };
        let own = labels(Some(&stream));
        assert!(own.contains(&"TASKS has no leader".to_owned()), "{own:?}");
        assert!(!own.contains(&"TASKS has a leader".to_owned()), "it has one already: {own:?}");
        assert!(own.contains(&"a task is redelivered".to_owned()), "{own:?}");
        let worker = Entity::App(world.process("worker-1").unwrap());
        assert!(labels(Some(&worker)).contains(&"worker-1 gets a task".to_owned()));
        assert!(labels(None).contains(&"a leader is elected".to_owned()));
    }
}
