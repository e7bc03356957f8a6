//! Loops of calls in a playground, where each call takes 400 ms: the highest speed, and *Skip ahead*.

use crate::ProgramCommand;
use crate::player::runner::modes::CONDITION_LIMIT;
use crate::testing::programs::{FOR_EVER, NAME, Page};
use crate::testing::*;

const FASTEST: Pace = Pace::Highlights { speed: 4.0 };
const REAL_TIME: Pace = Pace::Clock { factor: 1.0 };
const ORDERS: u64 = 100;

fn page_at(pace: Pace) -> Page {
    let mut page = Page::with_player(open_playground("empty"));
    page.enter(ADD_ORDERS);
    page.dispatch(PlayerCommand::SetPace(pace));
    page
}

fn order_loop() -> String {
    format!("connect\n{}print end", "order\n".repeat(ORDERS as usize))
}

fn stored(page: &Page) -> u64 {
    store_of(page.player.world(), US, "ORDERS").len()
}

fn can_skip(page: &mut Page) -> bool {
    page.player.view_model().playback.can_skip
}

/// Plays until *Skip ahead* is offered.
fn await_skip_button(page: &mut Page) {
    for _ in 0..100 {
        page.play(1);
        if can_skip(page) {
            return;
        }
    }
    panic!("Skip ahead is never offered");
}

#[test]
fn at_the_highest_speed_a_loop_takes_at_most_three_times_the_frames_of_a_command() {
    let mut console = page_at(FASTEST);
    console.player.enter(&format!("nats pub -J orders.new hi --count {ORDERS}"));
    let frames = (1..2_000).find(|_| console.play(1)).unwrap();
    let mut page = page_at(FASTEST);
    page.start(&order_loop());
    let own_frames = (1..2_000).find(|_| page.play(1)).unwrap();
    assert_eq!([stored(&console), stored(&page)], [ORDERS; 2]);
    assert!(own_frames <= 3 * frames, "{own_frames} frames, and {frames} for the command");
}

#[test]
fn at_the_highest_speed_a_loop_with_pauses_can_still_be_watched() {
    let mut page = page_at(FASTEST);
    page.start(FOR_EVER);
    page.play(20);
    assert!((1..20).contains(&stored(&page)), "{}", stored(&page));
}

#[test]
fn skip_ahead_leads_to_the_end_of_a_loop() {
    for pace in [REAL_TIME, Pace::Highlights { speed: 1.0 }] {
        let mut page = page_at(pace);
        page.start(&order_loop());
        await_skip_button(&mut page);
        assert!(stored(&page) < ORDERS / 2);
        page.player.dispatch(PlayerCommand::Skip);
        page.play(3);
        assert_eq!(stored(&page), ORDERS, "{pace:?}");
        assert!(page.printed().ends_with("end\n"), "{pace:?}");
        page.settle();
        assert!(!can_skip(&mut page));
    }
}

#[test]
fn skip_ahead_in_an_endless_program_has_a_limit_and_plays_on() {
    let mut page = page_at(REAL_TIME);
    page.start(FOR_EVER);
    await_skip_button(&mut page);
    let limit = page.player.world().now() + CONDITION_LIMIT;
    page.player.dispatch(PlayerCommand::Skip);
    assert!(!page.play(10));
    assert!((limit - Span::secs(1)..limit + Span::secs(2)).contains(&page.player.world().now()));
}

#[test]
fn a_program_that_hangs_during_a_skip_can_be_stopped() {
    let mut page = page_at(REAL_TIME);
    page.start(&format!("connect\n{}spin", "order\n".repeat(30)));
    await_skip_button(&mut page);
    page.player.dispatch(PlayerCommand::Skip);
    assert!(!page.play(20));
    page.command(ProgramCommand::Stop { program: NAME.to_owned() });
    page.settle();
    assert_eq!(stored(&page), 30);
    assert!(!page.program().state.is_alive());
}
