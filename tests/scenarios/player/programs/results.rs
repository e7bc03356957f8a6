//! The results of programs, whose timeouts (here 2 s) are their own.

use windtunnel_engine::world::faults::{BLOCK, CUT, LOSE_ACK, LOSE_DISK};
use windtunnel_engine::world::results::Downtime::FailedPublishes;

use super::*;

/// Returns the numbers of published, acknowledged and unanswered messages.
fn publishes(page: &Page) -> [u64; 3] {
    let results = page.player.world().results();
    [Count::Published, Count::Acknowledged, Count::Unanswered].map(|count| results.count(count))
}

/// Returns a page whose program is connected, and runs this code while nothing gets to its server.
fn run_with_blocked_link(code: &str) -> Page {
    let mut page = ran("connect");
    page.apply(BLOCK.between(NAME, "us-east"));
    page.command(ProgramCommand::Run { program: NAME.to_owned(), code: code.to_owned() });
    page
}

#[test]
fn a_timeout_counts_when_the_program_ends_with_it_or_only_listens_afterwards() {
    for code in ["order", "order\nsleep 1500\nlisten"] {
        let mut page = run_with_blocked_link(code);
        page.settle();
        assert_eq!((&*page.printed(), publishes(&page)), ("timeout\n", [1, 0, 1]), "{code}");
        assert!(page.player.world().results().longest(FailedPublishes) >= Span::secs(2), "{code}");
    }
}

#[test]
fn a_retry_after_a_short_timeout_is_the_same_message_and_ends_the_outage() {
    let mut page = ran("connect");
    page.apply(LOSE_ACK.at(NAME));
    page.run("order\norder");
    assert_eq!((&*page.printed(), publishes(&page)), ("timeout\nack\n", [1, 1, 0]));
    let results = page.player.world().results();
    assert_eq!(results.count(Count::StoredTwice), 1);
    assert_eq!(results.longest(FailedPublishes).as_millis() / 100, 20);
    assert!(results.periods(FailedPublishes)[0].is_over);
}

#[test]
fn a_program_with_a_long_timeout_gets_a_late_ack() {
    let mut page = run_with_blocked_link("send PUB orders.new _INBOX.a.0 2|hi\nsleep 20000");
    let start = page.player.playback().end_time();
    page.play(1);
    page.go_to(start + Span::secs(7));
    assert_eq!(publishes(&page), [1, 0, 0]);
    page.apply(Input::HealAll);
    assert_eq!((&*page.printed(), publishes(&page)), ("ack\n", [1, 1, 0]));
}

#[test]
fn a_publishing_program_that_is_cut_off_has_an_outage() {
    let mut page = Page::new();
    page.start(FOR_EVER);
    page.go_to(page.player.playback().end_time() + Span::millis(1_500));
    let start = page.player.world().now();
    page.player.apply(CUT.between(NAME, "us-east"));
    page.go_to(start + Span::secs(7));
    assert_eq!(page.player.world().results().longest(FailedPublishes), Span::secs(7));
    let outlook = page.player.outlook();
    assert!(outlook.contains("python-1 is cut off from its servers"), "{outlook}");
}

#[test]
fn a_lost_message_of_a_program_counts() {
    let mut page = ran("connect\norder");
    page.apply(CRASH.set("us-east", LOSE_DISK));
    let world = page.player.world();
    let results = page.player.world().results();
    let lost: Vec<_> = results.entries(Count::Lost).map(|entry| entry.message).collect();
    assert_eq!(lost.len(), 1);
    assert!(world.latest_messages_of(world.process(NAME).unwrap()).eq(lost));
}

#[test]
fn a_redelivery_to_a_program_counts() {
    let mut page = ran("connect\norder");
    page.enter("nats consumer add ORDERS work --pull --wait 1s --defaults");
    let pull = "send PUB $JS.API.CONSUMER.MSG.NEXT.ORDERS.work _INBOX.a.0 1|1";
    page.run(&format!("{pull}\nsleep 100\nsleep 1500\n{pull}\nsleep 100"));
    assert_eq!(page.player.world().results().count(Count::DeliveredAgain), 1);
}
