//! Seeded random designs and their use, as console lines. They repeat the names of streams and consumers
//! across regions, reuse message IDs, and delete and create things again, between faults.

use serde_json::json;
use windtunnel_engine::kernel::Rng;

use super::script::REGIONS;
use crate::recount::SERIAL;

const STREAMS_PER_REGION: usize = 3;
const ACTIONS: usize = 70;

/// The settings of a stream with subjects.
const ORIGINS: [&str; 8] = [
    "",
    "",
    "--dupe-window 2s",
    "--max-msgs 3",
    "--max-msgs 4 --discard new",
    "--max-age 20s --dupe-window 5s",
    "--retention interest",
    "--retention work",
];
/// The settings of a mirror, or of a stream with sources.
const COPIES: [&str; 4] = ["", "", "--storage memory", "--max-msgs 4"];
/// The consumers that any stream can have, each with its settings.
const CONSUMERS: [(&str, &str); 3] =
    [("steady", ""), ("brief", "--inactive-threshold 10s"), ("once", "--max-deliver 1")];

/// The way in which a design names its streams.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Names {
    /// Each region has the same names, and a stream that is created again keeps its name.
    Repeated,
    /// No two regions share a name. A stream that is created again gets a new name too, unless it is an
    /// origin or a copy: the name is what continues a feed.
    Distinct,
}

#[derive(Clone)]
struct Stream {
    region: usize,
    letter: char,
    generation: usize,
    settings: String,
    /// The streams that it copies, as indices.
    origins: Vec<usize>,
    is_mirror: bool,
    /// The only one of [`CONSUMERS`] that is used on it most of the time.
    usual_consumer: usize,
}

struct Builder {
    rng: Rng,
    names: Names,
    streams: Vec<Stream>,
    /// The stream, ID and payload of each publish with an ID.
    with_ids: Vec<(usize, usize, String)>,
    lines: Vec<String>,
}

/// Returns the lines of a seed. They differ between the kinds of [`Names`] in nothing but those names, which
/// have the same length and the same order within a region, so that no frame and no random number changes.
pub(super) fn random_lines(seed: u64, names: Names) -> Vec<String> {
    let rng = Rng::new(seed).fork("counts");
    let mut builder = Builder { rng, names, streams: vec![], with_ids: vec![], lines: vec![] };
    builder.add_streams();
    let mut stream = 0;
    for _ in 0..ACTIONS {
        // Harm takes several actions on one stream.
        if builder.below(3) == 0 {
            stream = builder.below(builder.streams.len());
        }
        builder.act(stream);
    }
    builder.lines
}

impl Builder {
    fn below(&mut self, limit: usize) -> usize {
        self.rng.below(limit as u64) as usize
    }

    fn one_of<T: Copy>(&mut self, choices: &[T]) -> T {
        choices[self.below(choices.len())]
    }

    /// Gives each region a stream with subjects, and then more of these, mirrors and streams with sources.
    fn add_streams(&mut self) {
        let first_letters = REGIONS.map(|_| self.one_of(&[0, 0, 1]));
        for index in 0..STREAMS_PER_REGION * REGIONS.len() {
            let (round, region) = (index / REGIONS.len(), index % REGIONS.len());
            let mut origins = Vec::new();
            for _ in 0..if round == 0 { 0 } else { self.one_of(&[0, 1, 1, 2, 3]) } {
                origins.push(self.below(round * REGIONS.len()));
            }
            origins.sort_unstable();
            origins.dedup();
            let settings = self.one_of(if origins.is_empty() { &ORIGINS[..] } else { &COPIES });
            let replicas = if region == 0 { self.one_of(&[1, 3, 3]) } else { 1 };
            let stream = Stream {
                region,
                letter: ['A', 'B', 'C'][(first_letters[region] + round) % STREAMS_PER_REGION],
                generation: 0,
                settings: format!("{settings} --replicas {replicas}"),
                is_mirror: origins.len() == 1 && self.below(4) > 0,
                origins,
                usual_consumer: self.below(CONSUMERS.len()),
            };
            self.streams.push(stream);
            self.create(index);
        }
        self.sleep(2);
    }

    fn name(&self, index: usize) -> String {
        let Stream { letter, region, generation, origins, .. } = &self.streams[index];
        let has_feed =
            !origins.is_empty() || self.streams.iter().any(|it| it.origins.contains(&index));
        match self.names {
            Names::Repeated => format!("{letter}000"),
            Names::Distinct if has_feed => format!("{letter}{region}00"),
            Names::Distinct => format!("{letter}{region}{generation:02}"),
        }
    }

    /// Adds a `nats` command at the console of a stream's region.
    fn nats(&mut self, stream: usize, command: &str) {
        let command = command.replace("{stream}", &self.name(stream));
        self.lines.push(format!("cli-{}> nats {command}", REGIONS[self.streams[stream].region]));
    }

    fn fault(&mut self, fault: &str) {
        self.lines.push(format!("fault {fault}"));
    }

    fn sleep(&mut self, seconds: u64) {
        self.lines.push(format!("sleep {seconds}"));
    }

    fn create(&mut self, index: usize) {
        let Stream { region, settings, origins, is_mirror, .. } = self.streams[index].clone();
        let mut command = format!("stream add {{stream}} {settings} --defaults");
        if origins.is_empty() {
            command += &format!(" --subjects 's{index}.*'");
        }
        for origin in origins {
            let mut source = json!({ "name": self.name(origin) });
            if self.streams[origin].region != region {
                source["domain"] = REGIONS[self.streams[origin].region].into();
            }
            if self.below(5) == 0 {
                source["filter_subject"] = "*.x".into();
            }
            command += &format!(" --{} '{source}'", if is_mirror { "mirror" } else { "source" });
        }
        self.nats(index, &command);
    }

    fn act(&mut self, stream: usize) {
        let region = REGIONS[self.streams[stream].region];
        let leaf = self.one_of(&REGIONS[1..]);
        match self.below(40) {
            0..=11 => self.publish(stream),
            12..=15 => self.publish_again(),
            16..=25 => self.consume(stream),
            26..=27 => {
                self.nats(stream, "stream rm {stream} -f");
                self.create_again(stream);
            }
            28 => self.nats(stream, "stream purge {stream} -f"),
            29 => {
                let seq = 1 + self.below(4);
                self.nats(stream, &format!("stream rmm {{stream}} {seq} -f"));
            }
            30..=31 => {
                let origin = self.first_origin(stream);
                let fault = self.one_of(&["lose-ack", "duplicate"]);
                self.fault(&format!("{fault} cli-{}", REGIONS[self.streams[origin].region]));
                self.publish(origin);
            }
            32..=33 => {
                let fault = self.one_of(&["cut", "black-hole"]);
                self.fault(&format!("{fault} us {leaf}"));
            }
            34 => {
                let server = 1 + self.below(3);
                self.fault("heal all");
                self.fault(&format!("crash us/n{server}"));
                self.sleep(15);
            }
            35 => {
                let fault = self.one_of(&["dark", "power-cut", "power-cut"]);
                self.fault(&format!("{fault} {region}"));
                self.publish(stream);
                self.fault(&format!("restart {region}"));
                self.sleep(15);
            }
            36 if self.below(2) == 0 => self.lose_disk(leaf),
            36..=37 => self.fault("heal all"),
            _ => {
                let seconds = self.one_of(&[3, 12, 30]);
                self.sleep(seconds);
            }
        }
    }

    /// Returns a stream with subjects from which a stream gets its messages, or that stream itself.
    fn first_origin(&mut self, mut stream: usize) -> usize {
        while !self.streams[stream].origins.is_empty() {
            stream = self.one_of(&self.streams[stream].origins.clone());
        }
        stream
    }

    fn publish(&mut self, stream: usize) {
        let stream = self.first_origin(stream);
        let subject = format!("s{stream}.{}", self.one_of(&["x", "x", "y"]));
        let payload = format!("m{}", self.lines.len());
        match self.below(8) {
            0 => self.nats(stream, &format!("pub {subject} '{payload}-{{{{Count}}}}' --count 2")),
            1 => {
                self.nats(stream, &format!("pub -J {subject} '{payload}-{{{{Count}}}}' --count 4"))
            }
            2..=3 => self.nats(stream, &format!("pub -J {subject} {payload}")),
            _ => {
                let id = self.below(3);
                self.with_ids.push((stream, id, payload));
                self.publish_with_id(self.with_ids.len() - 1, "x");
            }
        }
    }

    /// Repeats the ID and the payload of an earlier publish, mostly to the same subject.
    fn publish_again(&mut self) {
        if !self.with_ids.is_empty() {
            let earlier = self.below(self.with_ids.len());
            let token = self.one_of(&["x", "x", "x", "y"]);
            self.publish_with_id(earlier, token);
        }
    }

    fn publish_with_id(&mut self, index: usize, token: &str) {
        let (stream, id, payload) = self.with_ids[index].clone();
        let headers = format!("-H Nats-Msg-Id:{id} -H {SERIAL}:{}", self.lines.len());
        self.nats(stream, &format!("pub -J s{stream}.{token} {payload} {headers}"));
    }

    /// Adds a consumer unless it exists, takes some messages, and sometimes deletes it or lets it expire.
    fn consume(&mut self, stream: usize) {
        let usual = self.streams[stream].usual_consumer;
        let other = self.below(CONSUMERS.len());
        let (name, settings) = CONSUMERS[self.one_of(&[usual, usual, usual, other])];
        self.nats(
            stream,
            &format!("consumer add {{stream}} {name} --pull --wait 2s {settings} --defaults"),
        );
        if self.below(6) == 0 {
            self.fault(&format!("lose-ack cli-{}", REGIONS[self.streams[stream].region]));
        }
        let answer = self.one_of(&["--ack", "--ack", "--ack", "--no-ack", "--term"]);
        let count = 1 + self.below(3);
        self.nats(
            stream,
            &format!("consumer next {{stream}} {name} {answer} --count {count} --timeout 1s"),
        );
        match self.below(6) {
            0 => self.nats(stream, &format!("consumer rm {{stream}} {name} -f")),
            1 => self.sleep(12),
            _ => self.sleep(1),
        }
    }

    fn create_again(&mut self, stream: usize) {
        self.streams[stream].generation += 1;
        self.create(stream);
    }

    /// Erases the only server of a leaf, and creates its streams again.
    fn lose_disk(&mut self, leaf: &str) {
        self.fault(&format!("crash {leaf} --lose-disk"));
        self.fault(&format!("restart {leaf}"));
        self.sleep(5);
        for stream in 0..self.streams.len() {
            if REGIONS[self.streams[stream].region] == leaf {
                self.create_again(stream);
            }
        }
    }
}
