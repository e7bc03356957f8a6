//! Scripts in which two messages, streams or consumers have the same ID or name, and are not the same.

use windtunnel_engine::world::results::{Count, HarmCause};

use super::script::Script;
use crate::recount::{self, Case};

#[test]
fn a_source_misses_a_message_whose_id_it_knows_from_a_namesake_of_its_origin() {
    let script = Script::after(
        r#"nats stream add A --subjects a --defaults
        cli-eu> nats stream add A --subjects b --defaults
        nats stream add ALL --source A --source '{"name":"A","domain":"eu"}' --dupe-window 2m --defaults
        sleep 2
        nats pub -J a apples -H Nats-Msg-Id:17
        cli-eu> nats pub -J b pears -H Nats-Msg-Id:17
        sleep 2"#,
    );
    assert_eq!(script.payloads("eu", "A"), ["pears"]);
    assert_eq!(script.payloads("us", "ALL"), ["apples"]);
    let recount = recount::check(&script.world);
    assert!(recount.has_reached(Case::IdInTwoRegions));
    assert_eq!(recount.payloads(Count::Published), ["apples", "pears"]);
    assert_eq!(recount.payloads(Count::Missed), ["pears"]);
}

#[test]
fn other_content_with_a_known_id_is_another_message_and_is_dropped() {
    let script = Script::after(
        "nats stream add SHOP --subjects 'shop.*' --defaults
        nats pub -J shop.order order -H Nats-Msg-Id:17
        nats pub -J shop.invoice invoice -H Nats-Msg-Id:17",
    );
    assert_eq!(script.payloads("us", "SHOP"), ["order"]);
    let results = script.world.results();
    assert!(results.entries(Count::Published).all(|it| it.message.tries == 1));
    let recount = recount::check(&script.world);
    assert_eq!(recount.payloads(Count::Acknowledged), ["order", "invoice"]);
    assert_eq!(recount.payloads(Count::DroppedAsDuplicate), ["invoice"]);
}

/// Returns a run in which a consumer processes two messages, ends by `ending`, and is added again.
fn processed_by_two_consumers(ending: &str) -> Script {
    let consume = "nats consumer add S C --pull --inactive-threshold 10s --defaults
        nats consumer next S C --count 2";
    let mut script = Script::after(
        "nats stream add S --subjects s --defaults
        nats pub -J s 'm{{Count}}' --count 2",
    );
    for lines in [consume, ending, consume] {
        script.run(lines);
    }
    script
}

#[test]
fn the_successor_of_an_expired_consumer_processes_twice_without_a_redelivery() {
    let script = processed_by_two_consumers("sleep 15");
    let recount = recount::check(&script.world);
    assert!(recount.has_reached(Case::ConsumerCreatedAgain));
    assert_eq!(recount.payloads(Count::DoneTwice), ["m1", "m2"]);
    assert_eq!(script.count(Count::DeliveredAgain), 0);
    let causes: Vec<&HarmCause> = script.world.harms().map(|it| &it.kind.cause).collect();
    assert!(matches!(causes[..], [HarmCause::NewConsumer]), "{causes:?}");
}

#[test]
fn a_replay_after_the_deletion_of_a_consumer_is_not_processed_twice() {
    let script = processed_by_two_consumers("nats consumer rm S C -f");
    assert!(recount::check(&script.world).has_reached(Case::ConsumerCreatedAgain));
    assert_eq!(script.count(Count::DoneTwice), 0);
}

#[test]
fn a_replay_after_a_deletion_is_not_processed_twice_although_another_consumer_has_expired_since() {
    let script = processed_by_two_consumers(
        "nats consumer rm S C -f
        nats consumer add S C --pull --inactive-threshold 10s --defaults
        sleep 15",
    );
    let results = script.world.results();
    assert!(results.entries(Count::Published).all(|it| it.message.done_by().len() == 2));
    assert!(recount::check(&script.world).payloads(Count::DoneTwice).is_empty());
}

#[test]
fn a_message_that_is_processed_twice_in_two_streams_counts_once_and_harms_both() {
    let mut script = Script::after(
        "nats stream add S --subjects s --defaults
        nats stream add M --mirror S --defaults
        nats pub -J s order",
    );
    for stream in ["S", "M", "S", "M"] {
        script.run(&format!(
            "nats consumer add {stream} C --pull --inactive-threshold 10s --defaults
            nats consumer next {stream} C
            sleep 15"
        ));
    }
    for stream in ["S", "M"] {
        assert_eq!(
            script.world.harm_total(Count::DoneTwice, &script.stream("us", stream).key()),
            1
        );
    }
    assert_eq!(recount::check(&script.world).payloads(Count::DoneTwice), ["order"]);
}

#[test]
fn a_stream_that_is_created_again_stores_and_processes_nothing_twice() {
    let mut script = Script::after("");
    for serial in 1..=2 {
        script.run(&format!(
            "nats stream add S --subjects s --defaults
            nats consumer add S C --pull --defaults
            nats pub -J s order -H Nats-Msg-Id:17 -H Serial:{serial}
            nats consumer next S C
            nats stream rm S -f"
        ));
    }
    let recount = recount::check(&script.world);
    assert!(recount.has_reached(Case::IdInLaterStream));
    assert_eq!(recount.payloads(Count::Acknowledged), ["order", "order"]);
    assert_eq!([Count::StoredTwice, Count::DoneTwice].map(|it| script.count(it)), [0, 0]);
}

#[test]
fn a_duplicate_stays_marked_when_the_former_owner_of_its_sequences_is_stored_again() {
    let mut script = Script::after(
        r#"cli-eu> nats stream add A --subjects a --defaults
        nats stream add B --subjects b --defaults
        nats stream add M --mirror B --defaults
        cli-ap> nats stream add ALL --source '{"name":"A","domain":"eu"}' \
            --source '{"name":"B","domain":"us"}' --source '{"name":"M","domain":"us"}' --defaults
        sleep 2
        fault duplicate cli-eu
        cli-eu> nats pub -J a early
        sleep 1"#,
    );
    assert_eq!(script.payloads("ap", "ALL"), ["early", "early"]);
    script
        .run("fault power-cut ap\nfault cut us eu\nfault restart ap\nnats pub -J b late\nsleep 60");
    assert_eq!(script.payloads("ap", "ALL"), ["late", "late"]);
    script.run("fault heal all\nsleep 160");
    assert_eq!(script.payloads("ap", "ALL"), ["late", "late", "early", "early"]);
    let harm = script.world.harm_in(&script.stream("ap", "ALL").key());
    assert!((1..=4).all(|seq| harm.has(Count::StoredTwice, seq)));
    recount::check(&script.world);
}

#[test]
fn a_late_copy_is_not_taken_for_the_message_that_has_reused_its_sequence() {
    let mut script = Script::after(
        r#"cli-eu> nats stream add A --subjects a --defaults
        cli-ap> nats stream add ALL --source '{"name":"A","domain":"eu"}' --defaults
        sleep 2
        fault black-hole us ap
        cli-eu> nats pub -J a early
        sleep 1
        fault power-cut eu
        fault restart eu
        sleep 3
        cli-eu> nats pub -J a late"#,
    );
    let origin = script.stream("eu", "A").best().unwrap().stream.store();
    assert_eq!((origin.len(), &*origin.get(1).unwrap().payload), (1, &b"late"[..]));
    assert_eq!(script.payloads("ap", "ALL"), [""; 0]);
    script.run("fault heal all\nsleep 1");
    assert_eq!(script.payloads("ap", "ALL"), ["early"]);
    let recount = recount::check(&script.world);
    assert_eq!(recount.payloads(Count::LostButCopied), ["early"]);
    assert_eq!(recount.payloads(Count::Missed), ["late"]);
}

#[test]
fn a_plain_publish_that_a_stream_stores_and_also_copies_from_another_region_is_stored_twice() {
    let script = Script::after(
        r#"cli-eu> nats stream add T --subjects t --defaults
        nats stream add C --subjects t --source '{"name":"T","domain":"eu"}' --defaults
        sleep 2
        cli-eu> nats pub t one
        sleep 10"#,
    );
    assert_eq!(script.payloads("us", "C"), ["one", "one"]);
    assert_eq!((script.count(Count::Published), script.count(Count::StoredTwice)), (1, 1));
}

#[test]
fn a_nak_of_the_last_delivery_gives_a_message_up_without_another_pull() {
    let script = Script::after(
        "nats stream add Q --subjects q --retention work --defaults
        nats consumer add Q c --pull --max-deliver 1 --defaults
        nats pub -J q 'm{{Count}}' --count 2
        nats consumer next Q c --nak --count 2
        sleep 1",
    );
    assert_eq!(script.payloads("us", "Q"), ["m1", "m2"]);
    assert_eq!(script.count(Count::GivenUp), 2);
}

#[test]
fn the_create_of_a_deleted_key_is_not_rejected_although_its_first_try_is() {
    let script = Script::after(
        "nats kv add L
        nats kv create L lock a
        nats kv del L lock -f
        nats kv create L lock b",
    );
    let results = script.world.results();
    assert!(results.entries(Count::Acknowledged).any(|it| it.message.tries == 2));
    assert_eq!([Count::Published, Count::Rejected].map(|it| script.count(it)), [3, 0]);
}
