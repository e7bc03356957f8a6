//! The sliders of links and the faults of servers, together with the stage that shows them.

use windtunnel_console::{CommandState, Session};
use windtunnel_engine::kernel::Span;
use windtunnel_engine::world::{ClusterId, World};
use windtunnel_lesson::Lesson;
use windtunnel_model::{
    CellKind, LayoutHints, LinkProperty, LinkSliders, Rect, SLIDERS_SIZE, Stage,
};
use windtunnel_query::Entity;
use windtunnel_query::names::Names;
use windtunnel_query::outages::faults::describe_faults;
use windtunnel_stage::layout::{Slots, Unfolding};
use windtunnel_stage::parts::{self, Attention};
use windtunnel_testing::read_content;

use crate::{faults, link_sliders};

/// Returns the world in which a playground begins, and slots that draw it as its file asks.
fn playground(name: &str) -> (World, Slots) {
    let file = format!("playgrounds/{name}.md");
    let playground = Lesson::parse(&file, &read_content(&file)).unwrap();
    let mut slots = Slots::default();
    slots.draw = playground.draw.clone();
    if playground.draw.servers {
        slots.unfolding = Unfolding::Always;
    }
    (playground.initial_world().unwrap(), slots)
}

/// Returns the sliders of the link between two processes, and the stage on which that link is selected.
fn select_link(world: &World, slots: &mut Slots, a: &str, b: &str) -> (LinkSliders, Stage) {
    let [a, b] = [a, b].map(|name| world.process(name).unwrap());
    let link = Entity::link(a, b);
    let attention = Attention { selection: Some(&link), ..Attention::default() };
    let stage = parts::build(world, slots, LayoutHints::default(), attention);
    (link_sliders::build(world, &stage, a, b).unwrap(), stage)
}

#[test]
fn every_slider_has_sorted_steps_that_include_the_current_value() {
    let (world, mut slots) = playground("empty-regions");
    let (before, _) = select_link(&world, &mut slots, "eu-west/n1", "us-east/n1");
    assert_eq!(before.title, "Leaf link eu-west–us-east");
    assert_eq!(before.reset(), None);
    for property in LinkProperty::ALL {
        let steps = before.steps(property);
        assert!(steps.is_sorted_by_key(|step| property.rank(step)), "{property:?}");
        assert_eq!(before.input_for(property, before.at(property)), None, "it is there");
        let texts: Vec<_> = steps.iter().map(|step| property.text(step)).collect();
        let mut once = texts.clone();
        once.dedup();
        assert_eq!(texts, once);
    }
    let texts = |p: LinkProperty| -> Vec<String> {
        before.steps(p).iter().map(|step| p.text(step)).collect()
    };
    assert!(texts(LinkProperty::Latency).contains(&"45 ms".to_owned()), "the topology's");
    assert_eq!(texts(LinkProperty::Bandwidth).last().unwrap(), "no limit");
    assert_eq!(before.at(LinkProperty::Bandwidth) + 1, texts(LinkProperty::Bandwidth).len());
}

#[test]
fn a_link_within_a_cluster_and_one_to_an_app_are_tuned_alone() {
    let (mut world, mut slots) = playground("replicas");
    for (a, b) in [("us-east/n1", "us-east/n2"), ("us-east/n1", "checkout")] {
        let (tuned, _) = select_link(&world, &mut slots, a, b);
        assert_eq!(tuned.reset(), None, "{a} {b}");
        let turn = tuned.input_for(LinkProperty::Latency, 9).unwrap();
        world.try_apply_input(&turn).unwrap();
        assert!(select_link(&world, &mut slots, a, b).0.reset().is_some());
    }
    let (other, stage) = select_link(&world, &mut slots, "us-east/n1", "us-east/n3");
    assert_eq!(other.reset(), None);
    let place = other.place.expect("it is drawn");
    // It covers no server.
    let rect = Rect::new(place.x, place.y, SLIDERS_SIZE.0, SLIDERS_SIZE.1);
    assert!(stage.bounds.contains(&rect));
    let hexes = stage.servers.iter();
    let hexes = hexes.map(|hex| Rect::new(hex.centre.x, hex.centre.y, 0.0, 0.0).grow(hex.radius));
    assert!(hexes.into_iter().all(|hex| !hex.overlaps(&rect)), "{rect:?}");
}

/// A message that a follower cannot read is marked, although the leader is shown.
#[test]
fn a_damaged_message_has_a_crack_and_says_where() {
    let (mut world, _) = playground("replicas");
    let mut session = Session::new("cli");
    for input in session.enter("pub -J orders.new x", &world) {
        world.try_apply_input(&input).unwrap();
    }
    session.run(&mut world, Span::secs(20));
    assert_eq!(session.render(&session.entries()[0], &world).state, CommandState::Done);
    world.run_until(world.now() + Span::secs(1));
    let leader = world.stream(ClusterId(0), "ORDERS").unwrap().leader();
    let follower = world.servers().map(|(id, ..)| id).find(|id| Some(*id) != leader).unwrap();
    let entity = Entity::Server(follower);
    let label = "Damage a stored message";
    let offered = faults::build(&world, Some(&entity)).more;
    let damage = offered.iter().find(|action| action.label == label).unwrap();
    world.try_apply_input(&damage.input).unwrap();
    assert_eq!(describe_faults(Names::new(&world), &world.faults(), follower), ["damaged message"]);
    let stage =
        parts::build(&world, &mut Slots::default(), LayoutHints::default(), Attention::default());
    let cells = stage.stream_rows.iter().flat_map(|row| row.message_cells());
    let marked: Vec<_> = cells.filter(|cell| cell.kind == CellKind::Damaged).collect();
    assert_eq!(marked.len(), 1);
    assert_eq!((marked[0].seq, marked[0].facts.unreadable_on), (2, Some(follower)));
}
