//! Scripts in which it is hard to tell whether a mirror or source has missed a message, or which one has.

use windtunnel_engine::jetstream::raft::EntryData;
use windtunnel_engine::jetstream::stream::StreamCommand;
use windtunnel_engine::nats::Delivery;
use windtunnel_engine::server::GroupEntry;
use windtunnel_engine::world::EventKind;
use windtunnel_engine::world::results::Count;

use super::script::Script;
use crate::recount;

#[test]
fn each_copy_has_its_own_misses_and_their_origins_have_none() {
    let script = Script::after(
        r#"cli-eu> nats stream add RECEIPTS --subjects receipts --defaults
        nats stream add IMAGES --subjects images --defaults
        nats stream add RECEIPTS --source '{"name":"RECEIPTS","domain":"eu"}' --defaults
        cli-eu> nats stream add IMAGES --mirror '{"name":"IMAGES","domain":"us"}' --defaults
        cli-eu> nats pub -J receipts 'early{{Count}}' --count 2
        sleep 3
        fault power-cut eu
        nats pub -J images 'chunk{{Count}}' --count 3
        nats stream purge IMAGES -f
        fault restart eu
        sleep 5
        cli-eu> nats pub -J receipts 'late{{Count}}' --count 3
        sleep 60"#,
    );
    assert_eq!(script.payloads("us", "RECEIPTS"), ["early1", "early2", "late3"]);
    assert_eq!(script.payloads("eu", "IMAGES"), [""; 0]);
    let streams = [("us", "RECEIPTS"), ("eu", "IMAGES"), ("eu", "RECEIPTS"), ("us", "IMAGES")];
    let misses = streams.map(|(region, name)| {
        script.world.harm_total(Count::Missed, &script.stream(region, name).key())
    });
    assert_eq!(misses, [2, 3, 0, 0]);
    let recount = recount::check(&script.world);
    assert_eq!(recount.payloads(Count::Missed), ["chunk1", "chunk2", "chunk3", "late1", "late2"]);
}

#[test]
fn a_message_in_the_backlog_of_a_frozen_replica_is_not_missed() {
    let mut script = Script::after(
        r#"nats stream add A --subjects a --replicas 3 --defaults
        cli-eu> nats stream add M --mirror '{"name":"A","domain":"us"}' --defaults
        sleep 3"#,
    );
    let supplier = script.world.sourcings()[0].origin_server.unwrap();
    if script.stream("us", "A").leader() == Some(supplier) {
        script.run("nats stream cluster step-down A -f\nsleep 1");
    }
    let mut servers = script.stream("us", "A").replicas.into_iter().map(|it| it.server);
    let other = script.world.name(servers.find(|it| *it != supplier).unwrap()).to_owned();
    let name = script.world.name(supplier).to_owned();
    script.add_console("ops", &other);
    script.run(&format!(
        "fault pause {name}
        ops> nats pub -J a order
        ops> nats stream purge A -f
        sleep 1"
    ));
    let origin = script.stream("us", "A");
    assert!(origin.replicas.iter().all(|it| it.stream.store().is_empty()));
    assert!(script.world.sim().has_backlog(supplier));
    assert_eq!(script.payloads("eu", "M"), [""; 0]);
    assert_eq!(script.count(Count::Missed), 0);

    script.run(&format!("fault resume {name}\nsleep 1"));
    assert_eq!(script.payloads("eu", "M"), ["order"]);
    recount::check(&script.world);
}

#[test]
fn a_message_is_missed_although_it_is_on_a_link_to_a_dead_server() {
    let script = Script::after(
        r#"nats stream add A --subjects a --defaults
        cli-eu> nats stream add M --mirror '{"name":"A","domain":"us"}' --defaults
        sleep 3
        fault black-hole us eu
        fault crash eu
        nats pub -J a order
        nats stream purge A -f"#,
    );
    let sim = script.world.sim();
    let is_on_the_link = sim.in_flight().iter().any(|(sent, _)| {
        matches!(&sim.trace().get(*sent).unwrap().kind, EventKind::Sent { frame, to, .. }
            if script.world.is_down(*to) && frame.message().and_then(Delivery::from_message).is_some())
    });
    assert!(is_on_the_link);
    assert_eq!(script.count(Count::Missed), 1);
    assert_eq!(recount::check(&script.world).payloads(Count::Missed), ["order"]);
}

#[test]
fn a_message_is_missed_although_the_mirror_has_another_of_the_same_instant() {
    let mut script = Script::after(
        r#"cli-eu> nats stream add A --subjects a --max-msgs 1 --defaults
        nats stream add M --mirror '{"name":"A","domain":"eu"}' --replicas 3 --defaults
        sleep 3
        fault slow-disk us 3s
        cli-eu> nats pub a 'm{{Count}}' --count 2
        sleep 1"#,
    );
    // A crash makes the record judge all messages that the mirror lacks.
    script.run("fault crash eu");
    let first_stored =
        script.world.results().entries(Count::Missed).next().unwrap().message.placements[0].id.at;
    let mirror = script.stream("us", "M");
    let raft = mirror.best().unwrap().raft.unwrap();
    let has_second_in_log = (raft.applied() + 1..=raft.last_index()).any(|index| {
        matches!(&raft.entry(index).unwrap().data, EntryData::Normal(GroupEntry::Stream(command))
            if matches!(&**command, StreamCommand::Copy { publication, seq: 2 }
                if publication.at == first_stored))
    });
    assert!(has_second_in_log);
    assert_eq!(recount::check(&script.world).payloads(Count::Missed), ["m1"]);
}

#[test]
fn a_source_that_connects_after_its_stream_has_overflowed_misses_the_history_of_its_origin() {
    let script = Script::after(
        r#"nats stream add NEAR --subjects near --defaults
        cli-eu> nats stream add FAR --subjects far --defaults
        cli-eu> nats pub -J far old
        nats pub -J near 'm{{Count}}' --count 3
        fault cut us eu
        nats stream add ALL --source NEAR --source '{"name":"FAR","domain":"eu"}' --max-msgs 2 --defaults
        sleep 2
        fault heal all
        sleep 60
        cli-eu> nats pub -J far new
        sleep 1"#,
    );
    assert_eq!(script.payloads("eu", "FAR"), ["old", "new"]);
    assert_eq!(script.payloads("us", "ALL"), ["m3", "new"]);
    assert_eq!(script.stream("us", "ALL").best().unwrap().stream.store().last_seq(), 4);
    assert_eq!(recount::check(&script.world).payloads(Count::Missed), ["old"]);
}

#[test]
fn a_miss_stays_when_a_source_copies_the_same_sequence_of_a_later_origin() {
    let script = Script::after(
        r#"cli-eu> nats stream add A --subjects a --defaults
        fault cut us eu
        nats stream add ALL --source '{"name":"A","domain":"eu"}' --replicas 3 --defaults
        cli-eu> nats pub -J a early
        cli-eu> nats stream rm A -f
        cli-eu> nats stream add A --subjects a --defaults
        cli-eu> nats pub -J a late
        fault heal all
        sleep 60"#,
    );
    assert_eq!(script.stream("eu", "A").best().unwrap().stream.store().last_seq(), 1);
    assert_eq!(script.payloads("us", "ALL"), ["late"]);
    assert_eq!(recount::check(&script.world).payloads(Count::Missed), ["early"]);
}

#[test]
fn a_message_that_its_stream_and_its_mirror_have_both_lost_is_not_missed_too() {
    let mut script = Script::after(
        r#"cli-eu> nats stream add A --subjects a --defaults
        cli-ap> nats stream add M --mirror '{"name":"A","domain":"eu"}' --defaults
        sleep 2
        cli-eu> nats pub -J a order
        sleep 1"#,
    );
    assert_eq!(script.payloads("ap", "M"), ["order"]);
    script.run("fault power-cut eu\nfault power-cut ap\nfault heal all\nsleep 30");
    assert_eq!(script.world.misses_of(&script.stream("ap", "M").key()).count(), 1);
    assert_eq!(script.count(Count::Missed), 0);
    assert_eq!(recount::check(&script.world).payloads(Count::Lost), ["order"]);
}

#[test]
fn a_copy_in_a_deleted_stream_takes_nothing_from_its_successor() {
    let add = "nats stream add A --storage memory --source B --defaults";
    let mut script = Script::after(add);
    let server = script.world.name(script.stream("us", "A").leader().unwrap()).to_owned();
    script.run(&format!(
        "fault crash {server}
        sleep 15
        nats stream add B --subjects s --replicas 3 --defaults
        nats pub -J s order"
    ));
    // The deletion gets no answer, because the stream's only server is down.
    script.try_line("nats stream rm A -f");
    script.run(add);
    script.run("sleep 5");
    let replicas = script.stream("us", "A").replicas;
    assert!(replicas.iter().any(|it| it.stream.created() != replicas[0].stream.created()));
    script.run("fault heal all\nsleep 60");
    assert_eq!(script.payloads("us", "A"), ["order"]);
    assert!(recount::check(&script.world).payloads(Count::Missed).is_empty());
}

#[test]
fn a_source_misses_a_message_that_its_origin_stored_twice_removed_once_and_lost() {
    let script = Script::after(
        r#"cli-eu> nats stream add S --subjects s --max-msgs 2 --defaults
        fault cut eu us
        nats stream add ALL --source '{"name":"S","domain":"eu"}' --defaults
        fault duplicate cli-eu
        cli-eu> nats pub -J s twice
        cli-eu> nats pub -J s other
        fault crash eu/n1 --lose-disk
        fault heal all
        sleep 30"#,
    );
    let recount = recount::check(&script.world);
    assert_eq!(recount.payloads(Count::StoredTwice), ["twice"]);
    assert_eq!(recount.payloads(Count::Lost), ["other"]);
    assert_eq!(recount.payloads(Count::Missed), ["twice"]);
}

#[test]
fn a_copy_that_has_dropped_a_message_still_misses_it_when_a_mirror_fetches_it_again() {
    let mut script = Script::after(
        r#"nats stream add A --subjects a --defaults
        nats stream add M --storage memory --mirror A --defaults
        cli-eu> nats stream add ALL --subjects own --source '{"name":"M","domain":"us"}' --defaults
        cli-eu> nats pub -J own first -H Nats-Msg-Id:1
        nats pub -J a second -H Nats-Msg-Id:1
        sleep 15"#,
    );
    assert_eq!(script.payloads("us", "M"), ["second"]);
    assert_eq!(script.count(Count::Missed), 1);
    script.run("fault dark us\nsleep 1");
    assert_eq!(script.count(Count::Missed), 1);
    script.run("fault heal all\nsleep 60");
    assert_eq!(script.payloads("us", "M"), ["second"]);
    assert_eq!(script.payloads("eu", "ALL"), ["first"]);
    assert_eq!(recount::check(&script.world).payloads(Count::Missed), ["second"]);
}
