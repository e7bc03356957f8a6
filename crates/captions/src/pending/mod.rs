//! The line below the caption: what is still to come, or what blocks it. `windtunnel_query::pending` finds
//! these things.

mod reachability;
mod work;

use windtunnel_diagnosis::Facts;
use windtunnel_engine::kernel::Span;
use windtunnel_engine::world::bucket::{BucketKind, SubjectKind};
use windtunnel_engine::world::forecast::Unfinished;
use windtunnel_engine::world::{StreamName, World};
use windtunnel_query::Entity;
use windtunnel_query::apps::busy::busy_apps;
use windtunnel_query::diagnosis;
use windtunnel_query::format::time_left;
use windtunnel_query::names::Names;
use windtunnel_query::pending::{Due, Pending, PendingThing};
use windtunnel_query::streams::stream_content::{get, is_tombstone};
use windtunnel_text::{capitalized, list};

/// The words with which the page asks the user to let the time pass.
pub const PRESS_PLAY: &str = "Press Play";

/// The longest time for which a follower is behind in normal operation: it learns of a commit with the next
/// heartbeat.
const USUAL_REPLICA_DELAY: Span = Span::millis(1_500);

/// The action that the line suggests.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Invitation {
    /// *Play*, which lets the time pass.
    Play,
    /// Nothing.
    None,
}

/// The words for something that is pending, without a full stop.
struct Words {
    text: String,
    /// True if the text begins with a name, which keeps its case at the beginning of a sentence.
    begins_with_name: bool,
    /// The entity whose diagnosis, if it has one, explains it.
    about: Option<Entity>,
}

impl Words {
    /// Returns words that begin with a name.
    const fn named(text: String) -> Self {
        Self { text, begins_with_name: true, about: None }
    }

    /// Returns words that begin with an ordinary word, in lower case.
    const fn plain(text: String) -> Self {
        Self { text, begins_with_name: false, about: None }
    }

    fn about(self, entity: Entity) -> Self {
        Self { about: Some(entity), ..self }
    }

    fn sentence(&self) -> String {
        let text = if self.begins_with_name { self.text.clone() } else { capitalized(&self.text) };
        format!("{text}.")
    }

    /// Returns the text of the diagnosis, if there is one.
    fn cause(&self, world: &World, facts: &Facts) -> Option<String> {
        Some(diagnosis::diagnose_entity(world, facts, self.about.as_ref()?)?.plain_text())
    }
}

/// Returns the line for a paused world in which these things are pending, if there is something to say.
pub fn describe(
    world: &World,
    facts: &Facts,
    pending: &[Pending],
    invitation: Invitation,
) -> Option<String> {
    let mut told = worth_telling(world, pending).into_iter();
    let Some((due, first)) = told.next() else {
        return if invitation == Invitation::Play { describe_busy_apps(world) } else { None };
    };
    if let Some(cause) = first.cause(world, facts) {
        return Some(format!("{} {cause}", first.sentence()));
    }
    let second = told.next();
    if due == Due::Blocked {
        let second = second.map(|(_, second)| format!(" {}", second.sentence()));
        return Some(first.sentence() + &second.unwrap_or_default());
    }
    let things = match second {
        None => format!("{}.", first.text),
        Some((Due::Blocked, second)) => format!("{}. {}", first.text, second.sentence()),
        Some((_, second)) => format!("{}; {}.", first.text, second.text),
    };
    Some(match invitation {
        Invitation::Play => {
            format!("Still in progress: {things} {PRESS_PLAY} to continue.")
        }
        Invitation::None => format!("Still in progress: {things}"),
    })
}

/// Returns the line for something that the running clock waits for.
pub fn describe_wait(world: &World, pending: &Pending) -> Option<String> {
    Some(format!("Waiting: {}.", describe_pending(world, pending)?.text))
}

/// Returns the sentence for a program that was loaded from a link or by a reload, and waits for *Run*.
pub fn waits_for_run(program: &str) -> String {
    format!("{program} is waiting for you to select it in the Program tab and press Run")
}

/// Returns the words for the things that a reader needs to know of, the most important first.
fn worth_telling(world: &World, pending: &[Pending]) -> Vec<(Due, Words)> {
    let is_usual = |it: &Pending| {
        matches!(it.awaited, PendingThing::Work(Unfinished::Replica { .. }))
            && it.due.time().is_some_and(|at| at <= world.now() + USUAL_REPLICA_DELAY)
    };
    let mut sorted: Vec<&Pending> = pending.iter().filter(|it| !is_usual(it)).collect();
    // The stage shows dead servers more clearly than a cut, or than their effect on other regions.
    sorted.sort_by_cached_key(|it| {
        (
            it.due == Due::Blocked,
            !work::is_cut_off(world, it),
            work::stopped_by(world, it).is_none(),
        )
    });
    let mut chosen: Vec<&Pending> = Vec::new();
    for one in sorted {
        if !chosen.iter().any(|earlier| work::have_same_obstacle(world, earlier, one)) {
            chosen.push(one);
        }
    }
    chosen.into_iter().filter_map(|it| Some((it.due, describe_pending(world, it)?))).collect()
}

fn describe_busy_apps(world: &World) -> Option<String> {
    let apps: Vec<String> = busy_apps(world).map(|app| world.name(app).to_owned()).collect();
    let who = match apps.len() {
        0 => return None,
        1 => format!("{} is", list(&apps)),
        2 => format!("{} are", list(&apps)),
        app_count => format!("{app_count} apps are"),
    };
    Some(format!("Paused while {who} working. {PRESS_PLAY} to continue."))
}

/// Returns the words for something that is pending; none if it needs no mention.
fn describe_pending(world: &World, pending: &Pending) -> Option<Words> {
    let left = || Some(time_left(pending.due.time()?.since(world.now())));
    Some(match &pending.awaited {
        PendingThing::Work(work) if work::is_in_background(world, work) => return None,
        PendingThing::Work(work) if pending.due == Due::Blocked => work::blocked(world, work)?,
        PendingThing::Work(work) => work::in_progress(world, work)?,
        PendingThing::Effect => Words::plain(format!("the next event is due in {}", left()?)),
        PendingThing::Expiry { stream, seq } => {
            Words::plain(format!("{} expires in {}", expiring(world, stream, *seq)?, left()?))
        }
        PendingThing::Fence { promoted, origin } => {
            let [new, old] = [promoted, origin].map(|it| {
                format!("{} in {}", display_name(&it.name), Names::new(world).cluster(it.cluster))
            });
            Words::named(format!(
                "{new} and {old} both accept messages. Fence the old stream: take away its subjects"
            ))
        }
        PendingThing::Program(program) => {
            Words::named(format!("{} is running", world.name(*program)))
        }
        PendingThing::ProgramTimer(program) => {
            Words::named(format!("{} is waiting", world.name(*program)))
                .about(Entity::App(*program))
        }
        PendingThing::Run(program) => Words::named(waits_for_run(world.name(*program))),
    })
}

/// Returns the words for a message that will expire.
fn expiring(world: &World, stream: &StreamName, seq: u64) -> Option<String> {
    let replica = world.stream(stream.cluster, &stream.name)?.best()?.stream;
    let message = get(replica, seq)?;
    let is_latest = replica.store().last_of(&message.subject).is_none_or(|it| it.seq == seq);
    Some(match SubjectKind::parse(&message.subject) {
        Some(SubjectKind::Key { key, .. }) if is_tombstone(message) => {
            format!("the marker for {key}")
        }
        Some(SubjectKind::Key { key, .. }) if is_latest => format!("the key {key}"),
        Some(SubjectKind::Key { key, .. }) => format!("the old revision {seq} of the key {key}"),
        _ => format!("message {seq} in {}", display_name(&stream.name)),
    })
}

/// Returns the name of a stream; that of its bucket or object store, if it is one.
fn display_name(stream: &str) -> &str {
    BucketKind::from_stream_name(stream).map_or(stream, BucketKind::name)
}
