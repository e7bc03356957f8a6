//! The world of the whole picture under full load: nine servers in three regions and a hub that sources their
//! streams, with all applications as quick as possible.

use windtunnel_engine::client::Behaviour;
use windtunnel_engine::client::app_config::Publisher;
use windtunnel_engine::kernel::Span;
use windtunnel_engine::world::{History, KEYFRAME_INTERVAL, World};
use windtunnel_testing::worlds;

/// The number of events that are played, as on the page: all in the trace, with keyframes.
pub(crate) const PLAYED: u32 = 200_000;

/// The streams with orders and tasks, in their own region and in others.
const BUSY: [&str; 3] = ["ORDERS", "TASKS", "HIGH-VALUE"];

/// Returns the world after it has run for a while.
pub(crate) fn nine() -> History {
    let mut topology = worlds::whole_picture();
    let all = topology.clients.iter_mut().filter_map(|client| client.behaviour.as_mut());
    all.for_each(speed_up);
    let mut world = World::new(topology).expect("a valid topology").without_results();
    world.run_until(world.now() + Span::secs(2));
    for view in world.streams() {
        let stored = view.best().map_or(0, |replica| replica.stream.store().last_seq());
        let is_busy = BUSY.iter().any(|busy| view.name.starts_with(busy));
        assert!(!is_busy || stored > 100, "{} of cluster {} has {stored}", view.name, view.cluster);
    }
    History::new(world, KEYFRAME_INTERVAL)
}

/// Plays [`PLAYED`] more events.
pub(crate) fn play(mut history: History) -> History {
    let end = history.cursor().sim().trace().len() + u64::from(PLAYED);
    while history.cursor().sim().trace().len() < end {
        assert!(history.forward(), "nothing happens any more");
    }
    history
}

/// Makes publishers as quick as possible, and workers quick enough for that.
fn speed_up(behaviour: &mut Behaviour) {
    match behaviour {
        Behaviour::Publisher(publisher) => publisher.every = Publisher::MIN_INTERVAL,
        Behaviour::Worker(worker) => {
            worker.processing = Span::millis(5);
            worker.batch = 10;
            worker.max_in_hand = 20;
        }
        _ => {}
    }
}
