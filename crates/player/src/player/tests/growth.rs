//! A world that grows as the page sees it: by pointing, with its captions, back and forth.
#![allow(clippy::unwrap_used, reason = "what goes wrong here is to stop the test")]

use windtunnel_console::{CommandState, consequences};
use windtunnel_engine::world::ClusterId;
use windtunnel_engine::world::faults::CRASH;

use super::actions::watch_seconds;
use super::*;

pub(super) fn one_order() -> Player {
    Player::for_scene("one-order").unwrap()
}

/// Returns the line of an action, with these values in the fields of these names.
fn line(player: &Player, entity: &Entity, label: &str, values: &[(&str, &str)]) -> String {
    let (_, action) =
        player.playback.menu_actions(entity).into_iter().find(|(own, _)| own == label).unwrap();
    let mut form = player.playback.form(action, entity).unwrap();
    for (name, value) in values {
        let n = form.fields.iter().position(|field| field.flag.name == *name).unwrap();
        form.set(n, (*value).to_owned());
    }
    form.line()
}

/// Plays to the end of an action's effects, and returns the captions on the way.
fn watch(player: &mut Player) -> Vec<String> {
    watch_seconds(player, 60).into_iter().map(|(text, _)| text).collect()
}

pub(super) fn run(player: &mut Player, line: &str) -> Vec<String> {
    player.enter(line);
    let captions = watch(player);
    let (_, output) = player.playback.console_output().pop().unwrap();
    assert_eq!(output.state, CommandState::Done, "{line}: {output:?}");
    captions
}

/// Returns the numbers of clusters and servers on the stage.
fn cluster_and_server_counts(player: &mut Player) -> (usize, usize) {
    let stage = player.view_model().stage;
    (stage.clusters.len(), stage.servers.len())
}

#[test]
fn one_order_grows_to_three_regions_by_pointing() {
    let mut player = one_order();
    let first = Entity::Cluster(ClusterId(0));
    let add = line(&player, &first, "Add region", &[]);
    assert!(consequences(&add, player.world())[0].text.contains("JetStream domain us-east"));
    let captions = run(&mut player, &add);
    assert_eq!(captions[0], "The region eu-west starts, with a leaf link to us-east.");
    assert!(!actions::has_told(&player, actions::CRASHES), "{captions:#?}");
    assert!(player.world().servers().all(|(.., server)| server.config().domain.is_some()));
    let add = line(&player, &first, "Add region", &[("servers", "1")]);
    run(&mut player, &add);
    assert_eq!(cluster_and_server_counts(&mut player), (3, 7));
    run(&mut player, "nats pub orders.new first -J");
    run(
        &mut player,
        r#"cli-ap-south> stream add M --mirror '{"name":"ORDERS","domain":"us-east"}' --defaults"#,
    );
    assert_eq!(
        player.world().stream(ClusterId(2), "M").unwrap().best().unwrap().stream.store().len(),
        1
    );

    let [leaf, hub] =
        ["ap-south/n1", "us-east/n1"].map(|name| player.world().process(name).unwrap());
    let link = Entity::link(leaf, hub);
    let deny = line(&player, &link, "Deny subjects", &[("subjects", "orders.>,a")]);
    run(&mut player, &deny);
    assert_eq!(
        line(&player, &link, "Deny subjects", &[]),
        "region deny ap-south us-east 'orders.>,a'"
    );

    player.dispatch(PlayerCommand::Select(Some(link)));
    player.dispatch(PlayerCommand::Undo);
    finish_work(&mut player);
    assert!(player.world().topology().links.iter().all(|link| link.deny_imports.is_empty()));
    player.dispatch(PlayerCommand::First);
    finish_work(&mut player);
    assert_eq!(cluster_and_server_counts(&mut player), (1, 3));
}

#[test]
fn one_order_grows_to_a_super_cluster_by_pointing() {
    let mut player = one_order();
    for _ in 0..2 {
        let add = line(
            &player,
            &Entity::Cluster(ClusterId(0)),
            "Add region",
            &[("link", "gateway"), ("servers", "1")],
        );
        run(&mut player, &add);
    }
    assert_eq!(cluster_and_server_counts(&mut player), (3, 5));
    run(&mut player, "nats pub orders.new first -J");
    run(&mut player, "cli-ap-south> stream add M --mirror ORDERS --defaults");
    let mirror = player.world().stream(ClusterId(2), "M").unwrap();
    assert_eq!((mirror.cluster, mirror.best().unwrap().stream.store().len()), (ClusterId(2), 1));
}

#[test]
fn a_retired_server_leaves_the_stage() {
    let mut player = one_order();
    let add = line(&player, &Entity::Cluster(ClusterId(0)), "Add server", &[]);
    let captions = run(&mut player, &add);
    assert!(
        captions.iter().any(|text| text.contains("The meta group now has four servers")),
        "{captions:#?}"
    );
    let server = Entity::Server(player.world().process("us-east/n3").unwrap());
    assert!(player.playback.menu_actions(&server).iter().all(|(label, _)| label != "Retire"));
    player.dispatch(PlayerCommand::ApplyInput(CRASH.at("us-east/n3")));
    watch(&mut player);
    player.dispatch(PlayerCommand::Select(Some(server.clone())));
    let retire = line(&player, &server, "Retire", &[]);
    let captions = run(&mut player, &retire);
    assert_eq!(captions[0], "us-east/n3 is retired.");
    assert_eq!(cluster_and_server_counts(&mut player), (1, 3));
    assert!(
        player.view_model().inspection.is_none()
            && player.playback.menu_actions(&server).is_empty()
    );
    assert_eq!(player.world().stream(ClusterId(0), "ORDERS").unwrap().replicas.len(), 3);
}

#[test]
fn a_typed_line_that_loses_data_must_be_confirmed() {
    let mut player = one_order();
    run(&mut player, "region add eu --servers 1 --link none");
    run(&mut player, "cli-eu> stream add S --subjects s --defaults");
    player.enter("region add-server eu");
    let (_, output) = player.playback.console_output().pop().unwrap();
    assert!(
        output.state == CommandState::Failed && output.lines[0].text.contains("add --force"),
        "{output:?}"
    );
    let captions = run(&mut player, "region add-server eu -f");
    assert!(
        captions.iter().any(|text| text.contains("deletes S and all its messages")),
        "{captions:#?}"
    );
}
