//! The rules of the scoreboard that hold for any two runs. Its rows are in `tests/transcripts/what-ifs`.

use windtunnel_engine::kernel::{Span, block_on};
use windtunnel_engine::world::results::Count;
use windtunnel_lesson::{Autoplay, Lesson};

use super::Scoreboard;
use super::reading::{Measured, RowValue};
use super::rows::{Group, ROWS};
use super::wording::Rank;
use crate::settled::SettledRun;
use crate::source::RunSource;

/// Returns the settled run of a talk.
fn settled(name: &str) -> SettledRun {
    let file = format!("talks/{name}.md");
    let text = windtunnel_testing::read_content(&file);
    let mut autoplay = Autoplay::new(&Lesson::parse(&file, &text).unwrap().into()).unwrap();
    while autoplay.advance(&mut |_| {}) {}
    let world = autoplay.history().head();
    let source = RunSource::new(autoplay.run());
    block_on(async |meter| {
        SettledRun::new(&source, world, windtunnel_what_if::Setbacks::default(), meter).await
    })
}

fn time(millis: u64, is_open: bool) -> RowValue {
    let resolution = Span::millis(500);
    RowValue::Time(Measured {
        length: Span::millis(millis),
        from: None,
        resolution,
        is_open,
        at: None,
    })
}

#[test]
fn times_that_no_one_could_tell_apart_are_equal() {
    let differ = |a, b| time(a, false).differs_from(&time(b, false));
    assert!(differ(1_000, 1_500) && differ(40_000, 30_000));
    assert!(!differ(1_000, 1_400), "below the resolution");
    assert!(!differ(100_000, 95_000), "less than a tenth");
    assert!(!differ(5_500, 6_400), "both are shown as 6 s");
}

#[test]
fn a_time_that_may_have_gone_on_is_never_shown_as_the_shorter_one() {
    assert!(!time(1_000, true).differs_from(&time(5_000, true)));
    assert!(!time(1_000, true).differs_from(&time(5_000, false)));
    assert!(time(5_000, true).differs_from(&time(1_000, false)));
}

#[test]
fn every_harm_and_every_count_of_a_failover_is_a_row_of_damage() {
    for count in Count::HARM.into_iter().chain(Count::FAILOVER).chain([Count::LostUpdates]) {
        let row = ROWS.iter().find(|row| row.label == count.label());
        assert_eq!(row.map(|row| row.group), Some(Group::Damage), "{count:?}");
    }
}

#[test]
fn exactly_the_rows_of_harm_have_words_for_their_risk() {
    for row in ROWS {
        assert_eq!(row.risk.is_empty(), row.rank > Rank::Stop, "{}", row.label);
    }
}

#[test]
fn the_rows_of_a_count_add_up_to_its_number_in_the_results() {
    for name in ["full-stream", "one-ack-two-queues", "power-cut", "split-brain"] {
        let run = settled(name);
        for count in Count::ALL {
            let parts = super::messages::by_stream(&run, count).into_values();
            let sum: u64 = parts.map(|part| part.format().parse::<u64>().unwrap()).sum();
            assert_eq!(sum, run.results.count(count), "{name}: {count:?}");
        }
    }
}

#[test]
fn equal_damage_is_shown() {
    let queues = settled("one-ack-two-queues");
    let same = Scoreboard::new([&queues, &queues]);
    assert!(!same.has_difference());
    assert_eq!(same.rows.iter().map(|row| row.label).collect::<Vec<_>>(), [Count::Undone.label()]);
}
