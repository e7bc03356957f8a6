//! For every talk and every change that its menu offers, the answer's sentence is read back, and its numbers
//! are counted again from the two runs. Nothing here uses the rows of the scoreboard. The answers are
//! written to [`ANSWERS`], to be read. With `FULL`, each coloured headline also gets further tries, and those
//! that contradict it are noted there.

use windtunnel_engine::client::Activity;
use windtunnel_engine::kernel::{Meter, block_on};
use windtunnel_engine::world::Outage;
use windtunnel_engine::world::bucket::ObjectStore;
use windtunnel_engine::world::results::{
    ConsumerKey, Downtime, Placement, RemovalCause, StreamKey, TrackedMessage,
};
use windtunnel_player_testing::*;
use windtunnel_query::format::spoken;
use windtunnel_text::capitalized;
use windtunnel_what_if::{Script, failed_requests};

use crate::experiment::{ATTEMPTS, Experiment};
use crate::remarks;
use crate::repeater::Repeater;
use crate::scoreboard::{Context, MarkTone, Verdict};
use crate::settled::SettledRun;
use crate::source::RunSource;
use crate::tests::page::Page;

/// The folder to which the questions and answers of each talk are written.
const ANSWERS: &str = "target/what-if-answers";
/// The number of attempts, beyond those of the page, with which a coloured headline is tested.
const FURTHER_ATTEMPTS: u64 = 12;
/// The words of each kind of loss, with its count.
const LOSSES: [(&str, Count); 10] = [
    (" lost,", Count::Lost),
    ("only in a copy", Count::LostButCopied),
    ("confirmed but not stored", Count::DroppedAsDuplicate),
    ("removed before being read", Count::RemovedUnread),
    ("removed before being processed", Count::Undone),
    ("missing from a copy", Count::Missed),
    ("given up", Count::GivenUp),
    ("overwritten unseen", Count::LostUpdates),
    ("left behind", Count::LeftBehind),
    ("skipped by the workers", Count::Skipped),
];
const DUPLICATES: [(&str, Count); 4] = [
    ("processed twice", Count::DoneTwice),
    ("stored twice", Count::StoredTwice),
    ("given to two messages", Count::Diverged),
    ("processed again", Count::Repeated),
];
/// The counts of publishes, which leave out chunks and the renewals of locks.
const PUBLISHES: [(&str, Count); 3] = [
    ("confirmed to the sender", Count::Acknowledged),
    (" rejected,", Count::Rejected),
    ("still being published", Count::StillOpen),
];

/// Returns the value that the words of a sentence stand for in a run, as a sentence would write it. Returns
/// none for words that this test does not know.
fn recount(sentence: &str, run: &SettledRun) -> Option<String> {
    let SettledRun { world, results, .. } = run;
    let sentence = &sentence.replace("more than once", "twice");
    let (words, place) = without_place(sentence);
    let words = words.as_str();
    let is_there = |key: &StreamKey| {
        let cluster =
            world.stream_at(&key.address()).map_or(key.jetstream.first_cluster(), |it| it.cluster);
        place.is_none_or(|place| {
            is_about(&format!("{} ", capitalized(place)), world, cluster, &key.name)
        })
    };
    let is_consumer = |name: &str| {
        place.is_none_or(|it| format!("{it} ").starts_with(&format!("the consumer {name} ")))
    };
    let entries = |count| {
        let stream = |it: &TrackedMessage| {
            it.originals().next().map(|it| it.stream.clone()).or(it.target.clone())
        };
        let messages = results.entries(count).map(|entry| entry.message);
        messages.filter(move |it| place.is_none() || stream(it).is_some_and(|it| is_there(&it)))
    };
    let has = |part: &str| words.contains(part);
    let messages = || results.entries(Count::Published).map(|entry| entry.message);
    let other_counts = [
        ("left unanswered", Count::Unanswered),
        ("out of reach", Count::Unreachable),
        ("delivered again", Count::DeliveredAgain),
    ];
    let mut counts = LOSSES.iter().chain(&DUPLICATES).chain(&other_counts);
    if let Some((_, count)) = counts.find(|(part, _)| has(part)) {
        let harms = world.harms().filter(|it| it.kind.count == *count && is_there(&it.kind.stream));
        let number = match place {
            Some(_) if Count::HARM.contains(count) => harms.map(|it| it.messages).sum(),
            Some(_) if *count != Count::DeliveredAgain => entries(*count).count() as u64,
            _ => results.count(*count),
        };
        return Some(number.to_string());
    }
    if let Some((_, count)) = PUBLISHES.iter().find(|(part, _)| has(part)) {
        return Some(entries(*count).filter(|it| !is_routine(&it.subject)).count().to_string());
    }
    let mut consumers = world.consumers();
    consumers.retain(|it| is_consumer(it.name));
    let infos =
        || consumers.iter().filter_map(|it| world.consumer_info(it.cluster, it.stream, it.name));
    let apps = || world.clients().filter_map(|(.., client)| client.app());
    let streams = world.streams();
    let stream = || streams.iter().find(|it| is_about(words, world, it.cluster, it.name));
    let time =
        |span: Option<Span>| span.filter(|it| *it > Span::ZERO).map_or("0".to_owned(), spoken);
    Some(match () {
        () if has("slowest") => time(messages().flat_map(TrackedMessage::waits).max()),
        () if has(" finishes ") => {
            let is_named = |name: &str| words.starts_with(&format!("The consumer {name} "));
            let finishes = messages().flat_map(|it| it.done_by()).filter(
                |ConsumerKey { stream, name, .. }| {
                    let cluster = world.topology().cluster(stream.jetstream.first_cluster());
                    let is_there = cluster.is_some_and(|it| !has(" in ") || has(&it.name));
                    is_named(name) && is_there
                },
            );
            finishes.count().to_string()
        }
        () if has("processed and later removed") => {
            let is_removed = |it: &&Placement| {
                let removal = it.removal.as_ref().filter(|it| !it.is_unread);
                is_there(&it.stream)
                    && removal.is_some_and(|it| matches!(it.cause, RemovalCause::Limit(_)))
            };
            let done = messages().filter(|it| !it.done_by().is_empty());
            done.flat_map(TrackedMessage::originals).filter(is_removed).count().to_string()
        }
        () if has(" processed,") => {
            messages().filter(|it| !it.done_by().is_empty()).count().to_string()
        }
        () if has("left over") => {
            let replicas = streams.iter().filter_map(|it| it.best());
            let uploads = replicas.flat_map(|it| ObjectStore::from_stream(it.stream).orphans);
            uploads.map(|upload| upload.chunks.len()).sum::<usize>().to_string()
        }
        () if has("lost unnoticed") => {
            let rejected = results.entries(Count::Rejected);
            rejected.filter(|it| it.message.expected_subject_seq > Some(0)).count().to_string()
        }
        () if has("the lock") => {
            let mut writes: Vec<_> = messages().filter(|it| it.is_acknowledged()).collect();
            writes.reverse();
            if has("first") {
                return Some(writes.first()?.client.as_deref()?.to_owned());
            }
            let handover = writes.windows(2).find(|pair| pair[0].client != pair[1].client);
            time(handover.map(|pair| pair[1].published.at.since(pair[0].published.at)))
        }
        () if has("its majority") => {
            (if has_had_minority(words, run) { "for a time" } else { "keep" }).to_owned()
        }
        () if has("stuck") => {
            let app = world.process(words.split(' ').next()?)?;
            let is_stuck =
                matches!(world.client(app)?.activity(), Some(Activity::Preparing { .. }));
            (if is_stuck { "stuck" } else { "able to work" }).to_owned()
        }
        () if has("dropped by a worker") => {
            messages().filter(|it| it.is_terminated).count().to_string()
        }
        () if has("request") => {
            let apps = failed_requests(world).into_iter().map(|it| world.name(it.app));
            apps.filter(|app| place.is_none_or(|it| it == *app)).count().to_string()
        }
        () if has("held back") => {
            world.clients().map(|(.., it)| it.messages_not_sent()).sum::<u64>().to_string()
        }
        () if has("crashes") => apps().map(|it| it.counters().crashes).sum::<u64>().to_string(),
        () if has("undelivered") => infos().map(|it| it.num_pending).sum::<u64>().to_string(),
        () if has("still unfinished") || has("coming back") => {
            infos().map(|it| it.num_ack_pending).sum::<u64>().to_string()
        }
        () if has("to be copied") => {
            world.sourcings().iter().map(|it| it.behind).sum::<u64>().to_string()
        }
        () if has("removed by a limit") => {
            let keys = streams.iter().map(|it| it.key()).filter(is_there);
            let logs = keys.filter_map(|key| world.stream_log(&key));
            let removals = logs.flat_map(|log| &log.removed);
            let by_limit = removals.filter(|(cause, _)| matches!(cause, RemovalCause::Limit(_)));
            by_limit.map(|(_, number)| number).sum::<u64>().to_string()
        }
        () if has(" holds ") => {
            stream().and_then(|it| it.best()).map_or(0, |it| it.stream.store().len()).to_string()
        }
        () if has("Publishing fails for") => {
            let periods = results.periods(Downtime::FailedPublishes).iter();
            periods.filter_map(|it| it.client.as_deref()).min()?.to_owned()
        }
        () if has("interrupted") => time(Some(results.longest(Downtime::FailedPublishes))),
        () if has("leader") => time(Some(results.longest(Downtime::NoLeader))),
        () if has("gives up") => {
            let given_up = results.entries(Count::GivenUp);
            time(given_up.map(|it| it.moment.at.since(it.message.published.at)).max())
        }
        () if has("typical publish") => {
            let timed = messages().filter(|it| it.is_acknowledged() && it.tries == 1);
            let timed = timed.filter(|it| it.published.at >= results.start);
            let mut times: Vec<Span> =
                timed.map(|it| it.answered.at.since(it.published.at)).collect();
            times.sort_unstable();
            spoken(*times.get(times.len().checked_sub(1)? / 2)?)
        }
        () if has("out of service") && !has("consumer") => {
            let is_working = world.stream_outage(stream()?).is_none();
            (if is_working { "working" } else { "out of service" }).to_owned()
        }
        () if has("gone") => (if stream().is_some() { "still exist" } else { "gone" }).to_owned(),
        () => return None,
    })
}

/// Returns whether a sentence begins with the name of a stream.
fn is_about(sentence: &str, world: &World, cluster: ClusterId, name: &str) -> bool {
    let clusters = &world.topology().clusters;
    let sentence = sentence.replace("The bucket ", "KV_").replace("The object store ", "OBJ_");
    let Some(rest) = sentence.strip_prefix(&format!("{name} ")) else { return false };
    rest.strip_prefix("in ").is_none_or(|rest| rest.starts_with(&clusters[cluster.0].name))
}

/// Returns whether the stream of a sentence had at most half of its replicas running after some input.
fn has_had_minority(sentence: &str, run: &SettledRun) -> bool {
    let recorded = &run.source.run;
    let start = World::new(recorded.topology.clone()).unwrap();
    recorded.inputs.iter().any(|logged| {
        let world = block_on(async |meter| {
            recorded.replay(&start, logged.at, logged.position + 1, meter).await
        });
        world.streams().iter().any(|stream| {
            is_about(sentence, &world, stream.cluster, stream.name)
                && matches!(world.stream_outage(stream), Some(Outage::NoQuorum { .. }))
        })
    })
}

fn is_routine(subject: &str) -> bool {
    subject.starts_with("$O.") || subject.starts_with("$KV.locks.")
}

/// Splits off the stream, consumer or app that a sentence names in brackets.
fn without_place(sentence: &str) -> (String, Option<&str>) {
    let parts =
        sentence.split_once(" (").and_then(|(start, rest)| Some((start, rest.split_once(')')?)));
    match parts {
        Some((start, (place, end))) => (format!("{start}{end}"), Some(place)),
        None => (sentence.to_owned(), None),
    }
}

/// Returns whether one half of a sentence states a value.
fn states(half: &str, value: &str) -> bool {
    let words = format!(" {} ", half.to_lowercase().replace([',', '.'], " ")).replace("twice", "2");
    let has = |word: &str| words.contains(&format!(" {word} "));
    match value {
        "0" => has("none") || has("never") || (has("no") && !half.contains("no working leader")),
        "1" => has("1") || has("once"),
        _ if value.starts_with(|first: char| first.is_ascii_digit()) => {
            has(&value.replace('.', " "))
        }
        _ => half.contains(value),
    }
}

/// Checks a sentence against both runs. Returns false if it has words that cannot be recounted.
fn check(verdict: &Verdict, runs: [&SettledRun; 2]) -> Result<bool, String> {
    let told = verdict.sentence.replace("more than once", "twice");
    let (sentence, _) = &without_place(&told);
    let answer = format!(
        "{sentence} {} {}",
        verdict.price.as_deref().unwrap_or(""),
        verdict.details.join(" ")
    );
    let differs = |count: &Count| runs[0].results.count(*count) != runs[1].results.count(*count);
    let is_about_any =
        |kinds: &[(&str, Count)]| kinds.iter().any(|(words, _)| sentence.contains(words));
    let counts_tries = verdict.is_one_try || answer.contains(" tries");
    if LOSSES.iter().any(|(_, count)| differs(count)) && !is_about_any(&LOSSES) && !counts_tries {
        return Err("a difference in loss is passed over".to_owned());
    }
    let has_duplicates = DUPLICATES.iter().any(|(_, count)| differs(count));
    let is_stop = ["out of service", "gone", "stuck"].iter().any(|words| answer.contains(words));
    if has_duplicates
        && !(is_about_any(&LOSSES) || is_about_any(&DUPLICATES) || is_stop || counts_tries)
    {
        return Err("a difference in duplicates is passed over".to_owned());
    }
    let has_loss =
        |run: &&SettledRun| LOSSES.iter().any(|(_, count)| run.results.count(*count) > 0);
    if answer.contains("nothing is lost") && runs.iter().any(has_loss) {
        return Err("something is lost".to_owned());
    }
    for (mark, run) in verdict.marks.iter().flatten().zip(runs) {
        let is_stopped = run.world.streams().iter().any(|it| it.leader().is_none());
        if mark.tone == MarkTone::Good && (is_stopped || run.world.harms().next().is_some()) {
            return Err("a run with harm or without a leader is green".to_owned());
        }
    }
    let Some((changed, original)) = sentence.split_once(" instead of ") else { return Ok(true) };
    for (half, run) in [original, changed].into_iter().zip(runs) {
        let Some(value) = recount(&told, run) else { return Ok(false) };
        if !states(half, &value) {
            return Err(format!("“{half}” should be {value}"));
        }
    }
    Ok(true)
}

/// Checks every change of a talk's menu, and returns the mistakes.
async fn check_talk(file: &str, meter: &Meter) -> Vec<String> {
    let page = Page::open(SessionSource::Lesson(read_lesson(file), LessonStart::Step(0)));
    let source = RunSource::from_player(&page.player).unwrap();
    let script = Arc::new(Script::analyse((*source.run).clone(), meter, |_| {}).await.unwrap());
    let original = SettledRun::from_script(&source, &script, meter).await;
    let targets = page.what_if.menu(&page.player).rows.into_iter().flat_map(|row| row.targets);
    let mut mistakes = Vec::new();
    let mut answers = Vec::new();
    for choice in targets.flat_map(|target| target.choices) {
        let question = choice.change.question(&source.run);
        let repeater = Repeater::default();
        let before = meter.total();
        let (experiment, repeated) =
            Experiment::start(&script, Some(&choice.change), &repeater, 0..0, meter).await.unwrap();
        let changed = SettledRun::from_repeated(&repeated, meter).await;
        let runs = [&original, &changed];
        let (evidence, _) = experiment.gather(runs, None, &repeater, 0..0, meter).await;
        let obstacle = remarks::obstacle(&repeated);
        let has_obstacle = obstacle.is_some();
        let verdict =
            Verdict::new(runs, &evidence, &Context::new(&choice.change, &source.run, obstacle));
        answers.push(format!(
            "{question} ({} tries, {} events)\n{}",
            evidence.samples.len(),
            (meter.total() - before).events,
            describe(&verdict)
        ));
        if std::env::var_os("FULL").is_some() {
            answers.extend(contradictions(&verdict, &experiment, runs, meter).await);
        }
        let mistake = match check(&verdict, runs) {
            _ if question.contains(['{', '}']) || question.contains("  ") => "a gap".to_owned(),
            _ if has_obstacle => continue,
            Ok(true) => continue,
            Ok(false) => "the test cannot recount it".to_owned(),
            Err(mistake) => mistake,
        };
        mistakes.push(format!("{file}: {question} {} ({mistake})", verdict.sentence));
    }
    let path = windtunnel_testing::in_repository(ANSWERS).join(file).with_extension("txt");
    std::fs::create_dir_all(path.parent().unwrap()).unwrap();
    std::fs::write(path, answers.concat()).unwrap();
    mistakes
}

/// Tries a coloured headline with further random numbers. Returns a line that says in how many of those tries
/// its two values are equal, and in how many they are reversed.
async fn contradictions(
    verdict: &Verdict,
    experiment: &Experiment,
    shown: [&SettledRun; 2],
    meter: &Meter,
) -> Option<String> {
    let is_coloured = verdict.marks.iter().flatten().any(|mark| mark.tone != MarkTone::Plain);
    if !is_coloured || !verdict.sentence.contains(" instead of ") {
        return None;
    }
    let order = |runs: [&SettledRun; 2]| {
        let [original, changed] =
            runs.map(|run| recount(&verdict.sentence, run).map(|it| magnitude(&it)));
        Some(original?.total_cmp(&changed?))
    };
    let claimed = order(shown)?;
    let (mut kept, mut equal, mut reversed) = (0, 0, 0);
    for attempt in ATTEMPTS.end..ATTEMPTS.end + FURTHER_ATTEMPTS {
        let runs = experiment.try_again(attempt, &Repeater::default(), meter).await;
        let Some(found) = runs.and_then(|runs| order(runs.each_ref())) else { continue };
        kept += 1;
        equal += usize::from(found.is_eq());
        reversed += usize::from(found == claimed.reverse());
    }
    let word = if equal + reversed == 0 { "HOLDS" } else { "CONTRADICTED" };
    Some(format!("    {word} in {kept} further tries: {equal} equal, {reversed} reversed\n"))
}

/// Returns a number by which the values that `recount` gives for one sentence can be ordered.
fn magnitude(value: &str) -> f64 {
    let (number, unit) = value.split_once(' ').unwrap_or((value, ""));
    let Ok(number) = number.replace(',', "").parse::<f64>() else {
        let is_bad = ["for a time", "stuck", "out of service", "gone"].contains(&value);
        return f64::from(is_bad);
    };
    number
        * [("µs", 1e-6), ("ms", 1e-3), ("min", 60.0)]
            .iter()
            .find(|it| it.0 == unit)
            .map_or(1.0, |it| it.1)
}

/// Returns the words of an answer, in indented lines.
fn describe(verdict: &Verdict) -> String {
    let marks =
        verdict.marks.iter().flatten().map(|mark| format!("{:?}: {}", mark.tone, mark.text));
    let moment = verdict.sight.iter().map(|sight| sight.words.clone());
    let picture = marks.chain(moment).collect::<Vec<_>>().join(" | ");
    let lines = [
        &verdict.sentence,
        &verdict.price.clone().unwrap_or_default(),
        &verdict.details.join(" "),
        &picture,
    ];
    let lines = lines.into_iter().filter(|line| !line.is_empty());
    lines.flat_map(|line| ["    ", line, "\n"]).collect()
}

/// Checks the talks whose places in the folder leave these remainders, so that several parts can run at once.
fn check_talks(remainders: &[usize]) {
    let mut mistakes = Vec::new();
    for (place, path) in windtunnel_testing::files_in("content/talks", ".md").iter().enumerate() {
        if remainders.contains(&(place % 5)) {
            let file = format!("talks/{}", path.file_name().unwrap().display());
            mistakes.extend(block_on(async |meter| Box::pin(check_talk(&file, meter)).await));
        }
    }
    assert!(mistakes.is_empty(), "{}", mistakes.join("\n"));
}

#[test]
#[ignore = "a sweep: run it with --ignored"]
fn the_answers_to_the_changes_of_a_fifth_of_the_talks_are_true_of_both_runs() {
    check_talks(&[2]);
}

#[test]
#[ignore = "a sweep: run it with --ignored"]
fn the_answers_for_one_half_of_the_other_talks_are_true_of_both_runs() {
    check_talks(&[0, 1]);
}

#[test]
#[ignore = "a sweep: run it with --ignored"]
fn the_answers_for_the_second_half_of_the_other_talks_are_true_of_both_runs() {
    check_talks(&[3, 4]);
}
