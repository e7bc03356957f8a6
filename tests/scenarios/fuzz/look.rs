//! Uses a world like the page does: selects and draws everything in it, and plays the last hops.

use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};

use windtunnel_engine::kernel::EventId;
use windtunnel_engine::world::{ClusterId, World};
use windtunnel_lesson::saved_run::SavedRun;
use windtunnel_model::ViewModel;
use windtunnel_player::{Opened, Opening, Player, PlayerCommand, SessionSource};
use windtunnel_query::Entity;
use windtunnel_shapes::{self as shapes, Shape};

use super::work::bounded;

/// The number of last events that are selected.
const EVENTS: u64 = 6;
/// The highest number of things that are selected.
const MAX_ENTITIES: usize = 30;
/// The number of things from which a world is slow to draw, and how many of them are selected.
const CROWD: usize = 200;
const MAX_ENTITIES_OF_CROWD: usize = 8;
/// The most SVG elements of a picture.
const MAX_SHAPES: usize = 50_000;
/// The most bytes of a caption.
const MAX_CAPTION_BYTES: usize = 20_000;
/// The most lines of one frame in the wire view.
const MAX_FRAME_LINES: usize = 500;
/// The most bytes of the inspector's contents, as `Debug` writes them.
const MAX_INSPECTION_BYTES: usize = 800_000;

/// Returns the time of a device so slow that each slice ends as early as it can, in milliseconds.
fn slow_device_ms() -> u64 {
    static NOW_MS: AtomicU64 = AtomicU64::new(0);
    NOW_MS.fetch_add(1_000, Ordering::Relaxed)
}

/// Opens a link, and looks at it. Returns its world, unless it is refused.
pub(super) fn open(link: SavedRun) -> Option<World> {
    let player = open_source(SessionSource::Link(link))?.player;
    let world = player.world().clone();
    explore(player);
    Some(world)
}

/// Opens a link or a file slice by slice, unless it is refused.
pub(super) fn open_source(source: SessionSource) -> Option<Opened> {
    let mut opening = Opening::new(source).with_clock(slow_device_ms);
    loop {
        if let Some(opened) = bounded("a slice of the opening", || opening.run_slice()) {
            return opened.ok();
        }
    }
}

/// Draws a world with each thing in it selected once.
pub(super) fn look(world: &World) {
    explore(bounded("a new player", || Player::new(world.clone())));
}

fn explore(mut player: Player) {
    draw(&view_after(&mut player, PlayerCommand::ShowDetails(true)));
    let entities = entities_of(player.world());
    // Spread over the list, so that many things of one kind do not crowd out the others.
    let count = if entities.len() < CROWD {
        entities.len().min(MAX_ENTITIES)
    } else {
        MAX_ENTITIES_OF_CROWD
    };
    for entity in (0..count).map(|n| &entities[n * entities.len() / count]) {
        let model = view_after(&mut player, PlayerCommand::Select(Some(entity.clone())));
        let bytes = format!("{:?}", model.inspection).len();
        assert!(bytes <= MAX_INSPECTION_BYTES, "the inspector has {bytes} bytes for {entity:?}");
        player.dispatch(PlayerCommand::MoreRows);
        view_after(&mut player, PlayerCommand::SwitchView(entity.clone()));
    }
    for command in [PlayerCommand::HopForward, PlayerCommand::StepOver, PlayerCommand::Play] {
        bounded("a command", || player.dispatch(command));
        bounded("a tick", || player.tick(50.0));
        bounded("the view", || player.view_model());
    }
}

pub(super) fn view_after(player: &mut Player, command: PlayerCommand) -> ViewModel {
    let what = format!("the view after {command:?}");
    bounded(&what, || {
        player.dispatch(command);
        player.view_model()
    })
}

pub(super) fn draw(model: &ViewModel) {
    for caption in model.details.iter().chain([&model.caption]) {
        let text = caption.text();
        assert!(text.len() <= MAX_CAPTION_BYTES, "a caption has {} bytes: {text:.80}", text.len());
    }
    for frame in model.wire.iter() {
        assert!(frame.body.len() <= MAX_FRAME_LINES, "a frame has {} lines", frame.body.len());
    }
    let stage = bounded("the stage", || shapes::topology(&model.stage, "", ""));
    let motion = bounded("the motion", || shapes::motion(&model.motion));
    let diagram = bounded("the diagram", || shapes::diagram(&model.diagram));
    let counts = [stage, motion, diagram].map(|shapes| count_shapes(&shapes));
    assert!(counts.iter().sum::<usize>() <= MAX_SHAPES, "the picture has {counts:?} elements");
}

fn count_shapes(shapes: &[Shape]) -> usize {
    shapes.iter().map(|shape| 1 + count_shapes(&shape.children)).sum()
}

fn entities_of(world: &World) -> Vec<Entity> {
    let mut entities = Vec::new();
    for view in world.streams() {
        let cluster = view.cluster;
        let name = Arc::clone(view.name);
        let store = view.best().map(|best| best.stream.store());
        let last = store.map_or(0, |store| store.last_seq());
        entities.push(Entity::Message { cluster, stream: Arc::clone(&name), seq: last });
        entities.push(Entity::Feed { cluster, stream: Arc::clone(&name), source: 0 });
        entities.push(Entity::Stream { cluster, name });
    }
    for view in world.consumers() {
        let stream = Arc::clone(view.stream);
        let name = Arc::clone(view.name);
        entities.push(Entity::Consumer { cluster: view.cluster, stream, name });
    }
    let events = world.sim().trace().len();
    entities
        .extend((events.saturating_sub(EVENTS)..events).map(|event| Entity::Event(EventId(event))));
    entities.extend(world.clients().map(|(id, ..)| Entity::App(id)));
    entities.extend(world.servers().map(|(id, ..)| Entity::Server(id)));
    entities.extend(world.sim().links().take(3).map(|((a, b), _)| Entity::link(a, b)));
    entities.push(Entity::Cluster(ClusterId(0)));
    entities
}
