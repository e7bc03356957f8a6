//! Harm comes first: whenever a count of the results rises, the caption names it with a true number, and
//! stays until it can have been read.

use std::collections::BTreeSet;

use windtunnel_query::apps::busy::is_busy;

use super::*;
use crate::player::policy::timing::MAX_READ_MS;
use crate::testing::visitor::{Action, HARM, Visitor, visit_all, visitors};

/// The number of things that a visitor does.
const ACTIONS: usize = 6;
/// The screen time between two looks at the page, in milliseconds.
const LOOK_MS: usize = 500;
/// The number of looks after an action.
const LOOKS: usize = 10;
const POWER: Action = Action::Line(&["fault power-cut us-east", "fault restart us-east"]);

/// Returns the numbers in a text, in digits or in words.
fn numbers_in(text: &str) -> Vec<u64> {
    let spelled =
        ["no", "one", "two", "three", "four", "five", "six", "seven", "eight", "nine", "ten"];
    let text = text.to_lowercase().replace(',', "");
    let number = |word: &str| {
        word.parse().ok().or_else(|| Some(spelled.iter().position(|it| *it == word)? as u64))
    };
    text.split([' ', '.', ':']).filter_map(number).collect()
}

/// Checks that the harm by cause adds up to the results, and returns their counts of harm.
fn check_counts(world: &World) -> Result<[u64; Count::HARM.len()], String> {
    let results = world.results();
    for count in Count::HARM {
        let parts = world.harms().filter(|it| it.kind.count == count).map(|it| it.messages);
        let counted = results.count(count);
        // A message can be harmed in several streams, but it is lost only once.
        let is_exact = matches!(count, Count::Lost | Count::LostButCopied);
        let sum: u64 = parts.sum();
        if sum < counted || (sum > counted && (is_exact || counted == 0)) {
            return Err(format!("{count:?} is {counted} in the results, and {sum} by cause"));
        }
    }
    Ok(Count::HARM.map(|count| results.count(count)))
}

/// Checks the caption of harm that is news, and returns its counts.
fn check_caption(player: &mut Player) -> Result<BTreeSet<Count>, String> {
    let Some(news) = player.harm_news() else { return Ok(BTreeSet::new()) };
    let is_authors = matches!(player.caption_kind(), CaptionKind::Author { .. });
    let caption = if is_authors { news.caption.text() } else { player.caption() };
    let world = player.world();
    let worst = Count::HARM.into_iter().find(|it| news.counts.contains(it));
    let is_named = world.harms().filter(|it| Some(it.kind.count) == worst).any(|harm| {
        // A loss is told together with that of the messages which have a copy.
        let copied = world.harms().find(|it| {
            (worst, it.kind.count) == (Some(Count::Lost), Count::LostButCopied)
                && (&it.kind.stream, &it.kind.cause) == (&harm.kind.stream, &harm.kind.cause)
        });
        numbers_in(&caption).contains(&(harm.messages + copied.map_or(0, |it| it.messages)))
    });
    if caption != news.caption.text() || !is_named {
        return Err(format!(
            "{caption:?} is the caption of {:?}",
            world.harms().collect::<Vec<_>>()
        ));
    }
    Ok(news.counts)
}

/// Returns the counts that were told.
fn check_visit(visitor: &mut Visitor) -> Result<BTreeSet<Count>, String> {
    let mut told = BTreeSet::new();
    let mut counts = check_counts(visitor.player.world())?;
    for _ in 0..ACTIONS {
        visitor.do_one_of(&[Action::Fault, POWER, HARM, HARM, Action::Press, Action::Press]);
        for _ in 0..LOOKS {
            let before = std::mem::replace(&mut counts, check_counts(visitor.player.world())?);
            let now_told = check_caption(&mut visitor.player)?;
            let playback = &visitor.player.playback;
            let may_wait = playback.current_failure().is_some() || playback.shown_names().is_some();
            for (n, count) in Count::HARM.into_iter().enumerate() {
                // Harm that goes on gives way to the answer to an action.
                let goes_on = told.contains(&count) && is_busy(playback.world());
                if counts[n] > before[n] && !now_told.contains(&count) && !may_wait && !goes_on {
                    return Err(format!("{count:?} has risen under {:?}", visitor.player.story()));
                }
            }
            told.extend(now_told);
            visitor.pass(LOOK_MS);
        }
        counts = check_counts(visitor.player.world())?;
    }
    Ok(told)
}

#[test]
fn a_count_of_harm_that_rises_is_in_the_caption() {
    let files = ["figures/mirror-link.md", "figures/retention-discard.md"];
    let told = visit_all(visitors(&files, 0..8), check_visit);
    assert!(told.iter().any(|it| it.contains(&Count::LostButCopied)), "{told:?}");
}

#[test]
#[ignore = "a sweep: run it with --ignored"]
fn a_count_of_harm_that_rises_is_in_the_caption_of_every_playground() {
    visit_all(visitors(&playground_and_figure_files(), seeds::chosen_or(0..60)), check_visit);
}

/// Returns a playground whose worker has stopped, while orders keep coming and push out unread ones.
fn overflowing(factor: f64) -> Player {
    let text = windtunnel_testing::read_content("figures/retention-backlog.md");
    let (without_captions, _) = text.split_once("```captions").unwrap();
    let playground = Lesson::parse("playgrounds/backlog.md", without_captions).unwrap();
    let mut player = open_lesson(&Arc::new(playground));
    player.complete(PlayerCommand::SetPace(Pace::Clock { factor }));
    player.enter("app set packer running no");
    player.complete(PlayerCommand::Play);
    while player.world().harms().next().is_none() {
        player.tick(100.0);
    }
    player
}

#[test]
fn harm_that_goes_on_keeps_the_caption_and_its_number_is_true_of_each_moment() {
    for factor in [0.5, 20.0] {
        let mut player = overflowing(factor);
        let mut seen = Vec::new();
        for _ in 0..80 {
            let removed = player.world().results().count(Count::RemovedUnread);
            let caption = player.caption();
            assert_eq!(numbers_in(&caption).first(), Some(&removed), "{caption}");
            assert!(player.harm_news().is_some());
            seen.push((player.world().position(), caption));
            player.tick(100.0);
        }
        for (position, caption) in seen.into_iter().rev().step_by(20) {
            player.complete(PlayerCommand::SeekPosition(position));
            assert_eq!(player.caption(), caption);
        }
    }
}

#[test]
fn harm_that_has_ended_is_news_until_it_has_been_read_at_any_speed() {
    let mut player = overflowing(20.0);
    player.enter("nats stream edit ORDERS --max-msgs 10000 -f");
    player.watch_seconds(4);
    assert_eq!(player.harm_news(), None);
    player.enter("nats stream purge ORDERS -f");
    while player.harm_news().is_none() {
        player.tick(10.0);
    }
    let mut shown_ms = 0.0;
    while player.harm_news().is_some() {
        player.tick(100.0);
        shown_ms += 100.0;
        assert!(shown_ms <= 2.0 * MAX_READ_MS, "it is still news");
    }
    assert!(shown_ms >= MAX_READ_MS, "{shown_ms} ms");
}
