//! The signs of faults on the stage.

use windtunnel_engine::client::{Call, Draft};
use windtunnel_engine::kernel::Span;
use windtunnel_engine::world::faults::{CLOCK, CRASH};
use windtunnel_engine::world::{ClusterId, Input, World, scenes};
use windtunnel_view::actions::faults::{build, words};
use windtunnel_view::base::entity::Entity;
use windtunnel_view::base::names::Names;
use windtunnel_view::model::CellKind;

use crate::{Player, PlayerCommand};

/// A message that a follower cannot read is marked, although the leader is shown.
#[test]
fn a_damaged_message_has_a_crack_and_says_where() {
    let mut world = World::new(scenes::one_order()).unwrap();
    let message = Draft { subject: "orders.new".to_owned(), ..Draft::default() };
    let call = Call::JsPublish { message, count: 3, retries: 0, timeout: None };
    world.try_apply_input(&Input::Call { client: "checkout".to_owned(), call }).unwrap();
    world.run_until(world.now() + Span::secs(2));
    let leader = world.stream(ClusterId(0), "ORDERS").unwrap().leader();
    let follower = world.servers().map(|(id, ..)| id).find(|id| Some(*id) != leader).unwrap();
    let name = world.name(follower).to_owned();
    let short = world.short_name(follower).to_owned();
    let entity = Entity::Server(follower);
    let label = "Damage a stored message";
    let offered = build(&world, Some(&entity)).more;
    let damage = offered.iter().find(|action| action.label == label).unwrap();
    world.try_apply_input(&damage.input).unwrap();
    assert_eq!(words(Names::new(&world), &world.faults(), follower), ["damaged message"]);
    assert!(name.ends_with(&short));
    let model = Player::new(world).view_model();
    let cells = model.stage.stream_rows.iter().flat_map(|stream_row| stream_row.message_cells());
    let marked: Vec<_> = cells.filter(|cell| cell.kind == CellKind::Damaged).collect();
    assert_eq!(marked.len(), 1);
    let says = format!("which {short} cannot read from its disk");
    assert!(marked[0].seq == 2 && marked[0].a11y.contains(&says), "{}", marked[0].a11y);
}

/// A server that is down shows only that; another faulty one has a sign, and the fault in its name for
/// screen readers.
#[test]
fn small_servers_have_a_sign_and_a_name_in_words() {
    let mut player = Player::new(World::new(scenes::whole_picture()).unwrap());
    let process = "us-east/n1".to_owned();
    let give = |player: &mut Player, input| {
        player.dispatch(PlayerCommand::ApplyInput(input));
        player.dispatch(PlayerCommand::Skip);
        while player.runner().is_showing() {
            player.tick(0.0);
        }
        let model = player.view_model();
        let server = player.world().process("us-east/n1").unwrap();
        let hex = model.stage.servers.iter().find(|hex| hex.process == server).unwrap();
        (hex.mark.as_ref().map(|mark| mark.label.text.clone()), hex.a11y.clone())
    };
    let (sign, name) = give(&mut player, CLOCK.set(&process, 60_000_000_000));
    assert_eq!(sign.as_deref(), Some("!"));
    assert!(name.contains("up, ") && name.contains("clock +1 min"), "{name}");
    let (sign, name) = give(&mut player, CRASH.at(process));
    assert_eq!(sign, None);
    assert!(name.contains("down"), "{name}");
}
