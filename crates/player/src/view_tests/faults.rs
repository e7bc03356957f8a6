//! The signs of faults on the stage.

use windtunnel_engine::world::faults::CLOCK;
use windtunnel_menus::faults::build;
use windtunnel_model::CellKind;
use windtunnel_query::faults::describe_faults;
use windtunnel_query::names::Names;

use super::*;

/// A message that a follower cannot read is marked, although the leader is shown.
#[test]
fn a_damaged_message_has_a_crack_and_says_where() {
    let mut world = playground_world("replicas");
    type_lines(&mut world, &["pub -J orders.new x"]);
    let leader = world.stream(ClusterId(0), "ORDERS").unwrap().leader();
    let follower = world.servers().map(|(id, ..)| id).find(|id| Some(*id) != leader).unwrap();
    let short = world.short_name(follower).to_owned();
    let entity = Entity::Server(follower);
    let label = "Damage a stored message";
    let offered = build(&world, Some(&entity)).more;
    let damage = offered.iter().find(|action| action.label == label).unwrap();
    world.try_apply_input(&damage.input).unwrap();
    assert_eq!(describe_faults(Names::new(&world), &world.faults(), follower), ["damaged message"]);
    let model = Player::new(world).view_model();
    let cells = model.stage.stream_rows.iter().flat_map(|row| row.message_cells());
    let marked: Vec<_> = cells.filter(|cell| cell.kind == CellKind::Damaged).collect();
    assert_eq!(marked.len(), 1);
    let says = format!("which {short} cannot read from its disk");
    assert!(marked[0].seq == 2 && marked[0].a11y.contains(&says), "{}", marked[0].a11y);
}

/// A server that is down shows only that; another faulty one has a sign, and the fault in its name for
/// screen readers.
#[test]
fn small_servers_have_a_sign_and_a_name_in_words() {
    let mut player = open_whole_picture();
    let process = "us-east/n1".to_owned();
    let give = |player: &mut Player, input| {
        player.apply(input);
        player.play_out(PlayerCommand::Skip);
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
