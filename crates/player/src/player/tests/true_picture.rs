//! Compares the stage with the streams, and its harm with the results, at a large and a small size.

use windtunnel_engine::world::results::Count;
use windtunnel_lesson::playground;
use windtunnel_view::model::{CellKind, LayoutHints, Stage, StreamRow};

use super::random_controls::Visitor;
use super::rest::random_fault;
use super::*;

/// The number of things that a visitor does.
const ACTIONS: usize = 8;
/// The stage on a desktop, and on a phone.
const SIZES: [(f64, f64); 2] = [(1_060.0, 660.0), (390.0, 380.0)];
/// Lines that harm the messages of the playgrounds. Those for another playground fail, and change nothing.
const HARMS: [&str; 6] = [
    "nats stream purge TASKS -f",
    "nats stream edit TASKS --max-msgs 2 -f",
    "nats consumer edit TASKS mail --max-deliver 1 -f",
    "nats stream edit ORDERS --max-msgs 2 -f",
    "nats consumer add ORDERS audit --pull --defaults",
    "nats pub -J orders.new a --count 12",
];

/// Returns the numbers of a text such as "#3–12", or "3–12".
fn parse_range(text: &str) -> Option<std::ops::RangeInclusive<u64>> {
    let text = text.trim_start_matches('#');
    let (first, last) = text.split_once('–').unwrap_or((text, text));
    Some(first.parse().ok()?..=last.parse().ok()?)
}

fn check_row(world: &World, row: &StreamRow) -> Result<(), String> {
    let Entity::Stream { cluster, name } = &row.entity else { return Ok(()) };
    let view = world.stream(*cluster, name).unwrap();
    let store = view.best().unwrap().stream.store();
    let harm = world.harm_in(&view.key());
    for cell in &row.cells {
        let is_stored = !matches!(
            cell.kind,
            CellKind::Gap | CellKind::Lost | CellKind::Expected | CellKind::Appended
        );
        let expected_harm = match cell.kind {
            CellKind::Lost => Some(Count::Lost),
            CellKind::Expected | CellKind::Appended => None,
            _ => harm.at(cell.seq),
        };
        if is_stored != store.get(cell.seq).is_some() || cell.harm != expected_harm {
            return Err(format!("{name} has the cell {cell:?}"));
        }
    }
    for [numbers, word] in row.range_labels.array_windows() {
        let Some(range) = parse_range(&numbers.text) else { continue };
        let held = store.iter_from(*range.start()).take_while(|it| range.contains(&it.seq)).count();
        let is_true = match word.text.as_str() {
            "removed" | "to copy" => held == 0,
            "older" | "more" | "newer" => held > 0 && *range.end() <= store.last_seq(),
            _ => continue,
        };
        let had = *range.start()..=store.last_seq().min(*range.end());
        if !is_true || !harm.first_within(&had, 1).is_empty() {
            return Err(format!("{name} says {} {}, and holds {held}", numbers.text, word.text));
        }
    }
    Ok(())
}

/// Checks a stage, and returns the kinds of harm that it shows.
fn check_stage(world: &World, stage: &Stage) -> Result<Vec<Count>, String> {
    stage.stream_rows.iter().try_for_each(|row| check_row(world, row))?;
    let results = world.results();
    let badges = || stage.clusters.iter().flat_map(|cluster| &cluster.harm);
    for count in Count::HARM {
        let texts = badges().filter(|it| it.count == count).map(|it| &it.pill.label.text);
        let shown: u64 =
            texts.map(|it| it.split(' ').next().unwrap().parse::<u64>().unwrap()).sum();
        if shown != results.count(count) {
            return Err(format!(
                "{shown} {count:?} on the stage, {} in the results",
                results.count(count)
            ));
        }
    }
    Ok(badges().map(|badge| badge.count).collect())
}

fn visit(seed: u64) -> Result<Vec<Count>, String> {
    let mut visitor = Visitor::new(playground::ALL[seed as usize % playground::ALL.len()], seed);
    let mut shown = Vec::new();
    for _ in 0..ACTIONS {
        let line = match visitor.below(4) {
            0 => Some(random_fault(&mut visitor)),
            1 => Some(HARMS[visitor.below(HARMS.len())].to_owned()),
            _ => None,
        };
        if let Some(line) = line {
            visitor.player.enter(&line);
            visitor.log.push(line);
        } else if let Some((index, values)) = visitor.choose_control() {
            visitor.use_control(index, values);
        }
        finish_work(&mut visitor.player);
        let watch_ms = [300, 2_000, 8_000][visitor.below(3)];
        visitor.pass(watch_ms);
        for (width, height) in SIZES {
            let size = LayoutHints { width, height, ..LayoutHints::default() };
            visitor.player.dispatch(PlayerCommand::SetHints(size));
            let stage = visitor.player.view_model().stage;
            let checked = check_stage(visitor.player.world(), &stage);
            shown.extend(checked.map_err(|why| format!("{why}\n  {}", visitor.log.join("; ")))?);
        }
    }
    Ok(shown)
}

#[test]
#[ignore = "a sweep: run it with --ignored"]
fn cells_ranges_and_badges_are_true_of_the_streams() {
    let seeds = std::env::var("PICTURE_SEEDS").unwrap_or_else(|_| "0..60".to_owned());
    let (first, end) = seeds.split_once("..").expect("PICTURE_SEEDS is FIRST..END");
    let mut shown = Vec::new();
    let mut failures = Vec::new();
    for seed in first.parse().unwrap()..end.parse().unwrap() {
        match visit(seed) {
            Ok(counts) => shown.extend(counts),
            Err(why) => failures.push(why),
        }
    }
    assert!(failures.is_empty(), "{} failures:\n{}", failures.len(), failures.join("\n"));
    for count in [Count::RemovedUnread, Count::DoneTwice] {
        assert!(shown.contains(&count), "no visitor has seen {count:?}");
    }
}
