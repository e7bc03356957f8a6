//! The recorded samples: cases of the real server, lessons, links, console lines, a backup.

use std::fs;

use base64::Engine;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use miniz_oxide::inflate::decompress_to_vec;
use serde_json::Value;
use windtunnel_engine::client::{Call, Draft};
use windtunnel_engine::jetstream::backup::{Backup, s2};
use windtunnel_engine::kernel::{LinkSpec, LoggedInput, Span};
use windtunnel_engine::nats::go_json::to_json_text;
use windtunnel_engine::world::faults::{
    CLOCK, CORRUPT_LOG, CORRUPT_MESSAGE, CRASH, DUPLICATE, LOSE_ACK, LOSE_DISK, SLOW_DISK, STOP,
    WIN, partition,
};
use windtunnel_engine::world::{Input, World};
use windtunnel_lesson::saved_run::{LinkedWhatIf, SavedRun};
use windtunnel_testing::files_in;
use windtunnel_testing::worlds;
use windtunnel_what_if::CHANGES;

use super::client::run_for;
use super::hostile_files;

/// The number of steps of a case in a sample.
const STEPS_PER_SAMPLE: usize = 20;

/// Returns the steps of recorded cases, formatted by `line`, several in a sample. Each sample begins with the
/// first steps of its case, which create what the others need.
fn cases(line: fn(&Value) -> Option<String>) -> Vec<Vec<u8>> {
    let mut samples = Vec::new();
    for file in files_in("tests/conformance/cases", ".json") {
        let case: Value = serde_json::from_slice(&fs::read(file).unwrap()).unwrap();
        let steps = case["steps"].as_array().unwrap().iter();
        let lines: Vec<String> = steps.filter_map(line).collect();
        let (first, rest) = lines.split_at(lines.len().min(4));
        samples.push(first.join("\n").into_bytes());
        samples.extend(
            rest.chunks(STEPS_PER_SAMPLE)
                .map(|rest| [first, rest].concat().join("\n").into_bytes()),
        );
    }
    samples
}

fn payload(step: &Value) -> String {
    let payload = &step["payload"];
    match (&payload["text"], &payload["json"]) {
        (Value::String(text), _) => text.replace("\r\n", "\\r\\n").replace('\n', " "),
        (_, Value::Null) => String::new(),
        (_, json) => json.to_string(),
    }
}

/// Returns requests to the API: subject, space, body.
pub(super) fn requests() -> Vec<Vec<u8>> {
    cases(|step| {
        if step["op"] == "subscribe" {
            return None;
        }
        let subject = step["subject"].as_str()?;
        Some(format!("{subject} {}", payload(step)))
    })
}

/// Returns operations of clients, in the format of [`super::client::frame`].
pub(super) fn client_operations() -> Vec<Vec<u8>> {
    cases(|step| {
        let text = |name: &str| step[name].as_str().unwrap_or_default();
        let subject = text("subject");
        let body = payload(step);
        Some(match (text("op"), &step["headers"]) {
            ("subscribe", _) => format!("SUB {subject} {} {}", text("queue"), text("sub")),
            ("unsubscribe", _) => format!("UNSUB {} {}", text("sub"), step["max"]),
            ("connect", _) if step["options"].is_object() => format!("CONNECT {}", step["options"]),
            ("raw", _) => text("send").replace("\r\n", "\\r\\n"),
            ("publish" | "request" | "poll", Value::Object(headers)) => {
                let header = |(name, value): (&String, &Value)| {
                    format!("{name}: {}\\r\\n", value.to_string().trim_matches('"'))
                };
                let headers: String = headers.iter().map(header).collect();
                format!("HPUB {subject} in # @\\r\\nNATS/1.0\\r\\n{headers}\\r\\n{body}")
            }
            ("publish" | "request" | "poll", _) => format!("PUB {subject} in @\\r\\n{body}"),
            _ => return None,
        })
    })
}

/// Returns console lines, several in a sample, with lines of one kind together.
pub(super) fn lines() -> Vec<Vec<u8>> {
    let lines: Vec<&str> = include_str!("console.txt").lines().collect();
    lines.chunks(4).map(|lines| lines.join("\n").into_bytes()).collect()
}

/// Returns files in the format of a lesson. A hostile one is picked four times as often as one of ours.
pub(super) fn lessons() -> Vec<Vec<u8>> {
    let folders = ["content/lessons", "content/talks", "content/figures", "content/playgrounds"];
    let files = folders.into_iter().flat_map(|folder| files_in(folder, ".md"));
    let hostile = hostile_files::samples().into_iter().flat_map(|text| vec![text.into_bytes(); 4]);
    files.map(|file| fs::read(file).unwrap()).chain(hostile).collect()
}

/// Returns the contents of links: JSON.
pub(super) fn links() -> Vec<Vec<u8>> {
    let unpacked = |text: &str| {
        let packed = URL_SAFE_NO_PAD.decode(text.split_once('.').unwrap().1).unwrap();
        decompress_to_vec(&packed).unwrap()
    };
    let given = include_str!("../../compatibility/links.txt");
    let mut samples: Vec<Vec<u8>> =
        given.lines().filter(|line| line.starts_with(char::is_numeric)).map(unpacked).collect();
    for topology in [worlds::one_order(), worlds::two_regions(), worlds::whole_picture()] {
        let mut world = World::new(topology.clone()).unwrap();
        let mut inputs = Vec::new();
        for input in inputs_for(&world) {
            let logged = LoggedInput { position: world.position(), at: world.now(), input };
            let _ = world.try_apply_input(&logged.input);
            inputs.push(logged);
            run_for(&mut world, Span::millis(50));
        }
        samples.push(unpacked(&SavedRun::new(&topology, &inputs, &world).encode()));
    }
    samples
}

/// Returns the contents of links to what-ifs: one for each kind of change that applies to one run.
pub(super) fn what_ifs() -> Vec<Vec<u8>> {
    let mut world = World::new(worlds::one_order()).unwrap();
    let mut inputs = Vec::new();
    for line in include_str!("what_if_inputs.txt").lines() {
        // The inputs of a paragraph follow each other at once, so that many copies take few steps.
        if line.is_empty() {
            run_for(&mut world, Span::millis(600));
            continue;
        }
        let input: Input = serde_json::from_str(line).unwrap();
        let logged = LoggedInput { position: world.position(), at: world.now(), input };
        world.try_apply_input(&logged.input).unwrap();
        inputs.push(logged);
    }
    let mut link = SavedRun::new(&worlds::one_order(), &inputs, &world);
    let run = link.run().unwrap();
    let mut samples = Vec::new();
    for kind in CHANGES {
        let Some(mut offer) = kind.offers(&run).pop() else { continue };
        let Some(value) = offer.ready.pop() else { continue };
        let change = kind.change(&offer.target, value);
        link.what_if = Some(LinkedWhatIf::new(change));
        samples.push(serde_json::to_vec(&link).unwrap());
    }
    samples
}

/// Returns publishes, and faults of many kinds, with the names of this world.
fn inputs_for(world: &World) -> Vec<Input> {
    let names: Vec<String> = world.servers().map(|(id, ..)| world.name(id).to_owned()).collect();
    let client = world.topology().clients[0].name.clone();
    let a = names[0].clone();
    let b = names[1].clone();
    let process = names[1].clone();
    let message =
        Draft { subject: "orders.new".into(), text: "{{Count}}".into(), ..Draft::default() };
    let call = Call::JsPublish { message, count: 3, retries: 2, timeout: None };
    vec![
        Input::Call { client: client.clone(), call },
        CORRUPT_MESSAGE.at(process.clone()),
        CORRUPT_LOG.at(a.clone()),
        CRASH.set(process.clone(), LOSE_DISK),
        Input::Restart { process: process.clone() },
        STOP.at(process.clone()),
        SLOW_DISK.with_duration(a.clone(), Span::millis(5)),
        CLOCK.set(a.clone(), 5_000_000),
        LOSE_ACK.at(client.clone()),
        DUPLICATE.at(client),
        Input::Link { a: a.clone(), b: b.clone(), spec: LinkSpec::latency(Span::millis(80)) },
        WIN.for_stream(process, None),
        Input::Fault(partition(&[vec![a], vec![b]], true)),
        Input::HealAll,
    ]
}

/// Returns a backup of the real server, an entry a line: name, time, sequence, headers and the rest.
pub(super) fn backups() -> Vec<Vec<u8>> {
    let backup = Backup::unpack(include_bytes!("../../backup/orders.s2")).unwrap();
    let mut lines = vec![format!("state.json|1|0||{}", to_json_text(&backup.state))];
    for consumer in &backup.consumers {
        lines.push(format!("consumers/{}|1|0||{}", consumer.config.name, to_json_text(consumer)));
    }
    for message in &backup.messages {
        let headers = message.headers.as_ref().map_or(&b""[..], |headers| headers.block());
        let headers = String::from_utf8_lossy(headers).replace("\r\n", "\\r\\n");
        let payload = String::from_utf8_lossy(&message.payload);
        let subject = &message.subject;
        let at = message.at.unix_ns();
        let seq = message.seq;
        lines.push(format!("{subject}|{at}|{seq}|{headers}|{payload}"));
    }
    vec![lines.join("\n").into_bytes()]
}

/// Returns the compressed archive with these entries, with the right lengths.
pub(super) fn archive(lines: &[u8]) -> Vec<u8> {
    let mut bytes = b"NATSARC1".to_vec();
    let push_varint = |bytes: &mut Vec<u8>, mut number: u64| {
        while number >= 0x80 {
            bytes.push(number as u8 | 0x80);
            number >>= 7;
        }
        bytes.push(number as u8);
    };
    for line in String::from_utf8_lossy(lines).lines() {
        let mut parts = line.splitn(5, '|');
        let [name, at, seq, headers, payload] =
            std::array::from_fn(|_| parts.next().unwrap_or_default().replace("\\r\\n", "\r\n"));
        let at: i64 = at.parse().unwrap_or_default();
        let zigzag_time = (at << 1 ^ at >> 63) as u64;
        let seq = seq.parse().unwrap_or_default();
        for n in [name.len() as u64, zigzag_time, seq, headers.len() as u64, payload.len() as u64] {
            push_varint(&mut bytes, n);
        }
        for part in [name, headers, payload] {
            bytes.extend_from_slice(part.as_bytes());
        }
    }
    bytes.extend_from_slice(&[0; 5]);
    s2::pack(&bytes)
}
