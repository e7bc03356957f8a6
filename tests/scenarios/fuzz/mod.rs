//! The fuzz targets: all code that reads input from outside.

mod client;
mod file;
mod hostile_files;
mod hostile_links;
mod hostile_what_ifs;
mod look;
mod samples;
mod what_if;
mod work;

use std::sync::Arc;

use base64::Engine;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use miniz_oxide::deflate::compress_to_vec;
use windtunnel_console::{CommandState, Session};
use windtunnel_engine::jetstream::backup::Backup;
use windtunnel_engine::kernel::{RecordedMoment, Span};
use windtunnel_engine::nats::codec::{ClientParser, ServerParser};
use windtunnel_engine::world::{Topology, World};
use windtunnel_lesson::limits::Limits;
use windtunnel_lesson::saved_run::{SavedRun, VERSION};
use windtunnel_lesson::third_party::Audience;
use windtunnel_lesson::{Autoplay, Lesson, LessonEvent, Part, advice};
use windtunnel_samples::Language;
use windtunnel_testing::fuzzer::FuzzTarget;
use windtunnel_testing::worlds;

use client::{RawClient, run_for};
use file::{Figure, beginning_of, review};
use look::{look, open};
use what_if::Page;
use work::bounded;

/// The highest number of steps that a lesson or a link is played.
const MAX_PLAYED_STEPS: u64 = 4_000;
/// The same for the link of a what-if. It leaves room for thousands of actions.
const MAX_REPEATED_STEPS: u64 = 15_000;
/// The highest number of slices that a what-if gets. Each has only a few steps.
const MAX_WHAT_IF_SLICES: usize = 20_000;

#[test]
fn codec() {
    let run = |input: &[u8]| {
        let mut understood = 0;
        let lines = input.split(|byte| *byte == b'\n');
        let bytes: Vec<u8> = lines.flat_map(|line| client::frame(line, "a.b")).collect();
        let bytes = [client::HELLO, &bytes].concat();
        let mut client = ClientParser::new(1_000);
        let mut server = ServerParser::default();
        for part in [&bytes[..bytes.len() / 3], &bytes[bytes.len() / 3..]] {
            client.feed(part);
            server.feed(part);
            while let Ok(Some(_)) = client.read() {
                understood += 1;
            }
            while let Ok(Some(_)) = server.read() {}
        }
        // The first two operations are those of `HELLO`.
        understood > 2
    };
    FuzzTarget { name: "codec", samples: samples::client_operations(), cases: 1_500, run: &run }
        .fuzz();
}

#[test]
fn api() {
    let initial = RawClient::new(Topology::single("main", &["n1"]));
    let run = |input: &[u8]| {
        let mut client = initial.clone();
        for line in input.split(|byte| *byte == b'\n') {
            let end = line.iter().position(|byte| *byte == b' ').unwrap_or(line.len());
            let (subject, body) = line.split_at(end);
            let subject = String::from_utf8_lossy(subject);
            let body = body.get(1..).unwrap_or_default();
            client.publish(&subject, body);
        }
        client.finish()
    };
    FuzzTarget { name: "api", samples: samples::requests(), cases: 200, run: &run }.fuzz();
}

#[test]
fn wire() {
    let initial = RawClient::new(worlds::one_order());
    let run = |input: &[u8]| {
        let mut client = initial.clone();
        for line in input.split(|byte| *byte == b'\n') {
            let bytes = client::frame(line, &client.last_ack());
            client.send(&bytes);
        }
        client.finish()
    };
    FuzzTarget { name: "wire", samples: samples::client_operations(), cases: 100, run: &run }
        .fuzz();
}

#[test]
fn console() {
    let world = World::new(worlds::one_order()).unwrap();
    let run = |input: &[u8]| {
        let mut world = world.clone();
        let mut session = Session::new("cli");
        let text = String::from_utf8_lossy(input);
        let mut understood = false;
        for line in text.lines().take(12) {
            bounded("completing", || session.complete(line, &world));
            for input in bounded("entering", || session.enter(line, &world)) {
                world.try_apply_input(&input).unwrap();
            }
            session.run(&mut world, Span::millis(300));
            let Some(entry) = session.entries().last() else { continue };
            let output = bounded("the output", || session.render(entry, &world));
            assert_ne!(output.state, CommandState::NotYet, "{line}");
            understood |= output.state != CommandState::Failed;
            for input in session.interrupt(&world) {
                world.try_apply_input(&input).unwrap();
            }
        }
        look(&world);
        run_for(&mut world, Span::secs(5));
        understood
    };
    FuzzTarget { name: "console", samples: samples::lines(), cases: 100, run: &run }.fuzz();
}

#[test]
fn lesson() {
    let run = |input: &[u8]| {
        let text = String::from_utf8_lossy(input);
        let Ok(lesson) = bounded("parsing", || Lesson::parse("fuzz.md", &text)) else {
            return false;
        };
        bounded("the advice", || advice::for_text(&lesson));
        if lesson.is_playground {
            let playground = review(&text, Audience::Author).lesson.ok();
            let Some(mut figure) = playground.and_then(Figure::open) else { return false };
            figure.explore(input.len());
            return true;
        }
        if !lesson.what_ifs.is_empty()
            && let Ok(talk) = review(&text, Audience::Learner).lesson
            && let Some(mut page) = Page::open_source(beginning_of(talk))
        {
            page.ask(input.len() % lesson.what_ifs.len(), MAX_WHAT_IF_SLICES);
        }
        let Ok(mut autoplay) = Autoplay::new(&Arc::new(lesson)) else { return false };
        let initial = autoplay.history().cursor().clone();
        while autoplay.history().cursor().position() < initial.position() + MAX_PLAYED_STEPS
            && bounded("a step", || autoplay.advance(&mut |_| {}))
        {}
        let world = autoplay.history().cursor();
        look(world);
        let _ = advice::for_samples(autoplay.play());
        assert_eq!(autoplay.play().log()[0].event, LessonEvent::Entered(0));
        for (_, item) in autoplay.play().lesson().items() {
            if let Part::Code(samples_shown) = &item.part {
                for sample in samples_shown {
                    let code = windtunnel_samples::code(sample, world, Some(&initial));
                    let _ = code.map(|code| Language::ALL.map(|language| code.program(language)));
                }
            }
        }
        world.position() > initial.position()
    };
    FuzzTarget { name: "lesson", samples: samples::lessons(), cases: 100, run: &run }.fuzz();
}

/// Returns the link with this JSON, unless it is refused.
fn decode(json: &[u8]) -> Option<SavedRun> {
    let body = URL_SAFE_NO_PAD.encode(compress_to_vec(json, 1));
    // The recorded links among the samples, and the findings, have format 6.
    let decode =
        |version| bounded("decoding", || SavedRun::decode(&format!("{version}.{body}"))).ok();
    decode(VERSION).or_else(|| decode(6))
}

#[test]
fn link() {
    let run = |input: &[u8]| {
        let _ = SavedRun::decode(&String::from_utf8_lossy(input));
        let Some(link) = decode(input) else { return false };
        // Opened like on the page, but not played as far.
        let shortened = SavedRun::up_to(
            &link.topology().unwrap(),
            &link.inputs(),
            RecordedMoment::untimed(link.end.position.min(MAX_PLAYED_STEPS)),
        );
        let Some(mut world) = open(shortened) else { return false };
        run_for(&mut world, Span::secs(1));
        // The page saves what it opens. Packed by us, a link at the limit may be too long to share.
        assert_eq!(link.encode_within(Limits::SAVED).err(), None);
        true
    };
    FuzzTarget { name: "link", samples: samples::links(), cases: 120, run: &run }.fuzz();
}

#[test]
fn what_if() {
    let run = |input: &[u8]| {
        let Some(link) = decode(input) else { return false };
        // Repeated inputs push the later ones beyond the link's position.
        let inputs = link.inputs();
        let end = inputs.last().map_or(0, |last| last.position + 1).max(link.end.position);
        let mut shortened = SavedRun::up_to(
            &link.topology().unwrap(),
            &inputs,
            RecordedMoment::untimed(end.min(MAX_REPEATED_STEPS)),
        );
        shortened.what_if = link.what_if;
        let Some(mut page) = Page::open(&shortened) else { return false };
        let is_compared = page.compare(MAX_WHAT_IF_SLICES);
        let menu = page.menu();
        let targets = what_if::rows(&menu).flat_map(|row| &row.targets);
        let choices: Vec<_> = targets.flat_map(|target| &target.choices).collect();
        // The link's own change often names something that the fuzzer has renamed.
        if !is_compared && !choices.is_empty() {
            page.choose(choices[input.len() % choices.len()].change.clone());
            page.compare(MAX_WHAT_IF_SLICES);
        }
        true
    };
    FuzzTarget { name: "what_if", samples: samples::what_ifs(), cases: 60, run: &run }.fuzz();
}

#[test]
fn snapshot() {
    let initial = RawClient::new(Topology::single("main", &["n1"]));
    let run = |input: &[u8]| {
        let _ = Backup::unpack(input);
        let packed = samples::archive(input);
        if Backup::unpack(&packed).is_err() {
            return false;
        }
        let mut client = initial.clone();
        let config = r#"{"config":{"name":"R","subjects":["orders.>"],"allow_msg_ttl":true}}"#;
        client.publish("$JS.API.STREAM.RESTORE.R", config.as_bytes());
        let Some(subject) = client.deliver_subject() else { panic!("a restore does not begin") };
        for chunk in [&packed[..], b""] {
            client.publish(&subject, chunk);
        }
        for consumer in ["work", "fresh", "push"] {
            client.publish(&format!("$JS.API.CONSUMER.MSG.NEXT.R.{consumer}"), b"9");
            client.publish(&client.last_ack(), b"-NAK");
            client.publish(&format!("$JS.API.CONSUMER.INFO.R.{consumer}"), b"");
        }
        client.publish("orders.new", b"x");
        client.publish("$JS.API.STREAM.INFO.R", b"");
        client.finish()
    };
    FuzzTarget { name: "snapshot", samples: samples::backups(), cases: 250, run: &run }.fuzz();
}

/// Tests the fuzzing itself with a target that fails for a single input.
#[test]
fn an_input_that_fails_is_found_and_shortened() {
    let run = |input: &[u8]| {
        let text = String::from_utf8_lossy(input);
        assert!(!text.split(' ').any(|word| word == "-9223372036854775808"), "as it should");
        true
    };
    let samples = ["take 5 of these and 7 of those", "nothing here"].map(|text| text.into());
    let target = FuzzTarget { name: "itself", samples: samples.into(), cases: 5_000, run: &run };
    assert_eq!(target.tries(0), Err(b"-9223372036854775808".to_vec()));
}
