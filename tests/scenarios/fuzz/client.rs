//! A connection to a world that must survive any input: it sends something, time passes, and in the end the
//! servers restart with the resulting data on their disks.

use windtunnel_engine::kernel::{ProcState, Span};
use windtunnel_engine::nats::Message;
use windtunnel_engine::nats::protocol::ServerOp;
use windtunnel_engine::world::faults::CRASH;
use windtunnel_engine::world::{ClientSpec, Input, Topology, World};

use super::look::look;
use super::work::bounded;

/// The most steps that one call of [`run_for`] may take. More are taken as an endless loop.
const MAX_STEPS: u32 = 200_000;
pub(super) const HELLO: &[u8] =
    b"CONNECT {\"headers\":true,\"no_responders\":true}\r\nSUB in 1\r\n";

#[derive(Clone)]
pub(super) struct RawClient {
    world: World,
}

impl RawClient {
    /// Connects to the first server of a world with one cluster.
    pub(super) fn new(topology: Topology) -> Self {
        let cluster = topology.clusters[0].name.clone();
        let server = topology.clusters[0].servers[0].clone();
        let mut world = World::new(topology).unwrap();
        world
            .try_apply_input(&Input::AddClient(ClientSpec::wire("c", &cluster, Some(&server))))
            .unwrap();
        // Gives the groups time to elect a leader.
        run_for(&mut world, Span::secs(10));
        let mut client = Self { world };
        client.send(HELLO);
        client
    }

    /// Publishes a message with a reply subject.
    pub(super) fn publish(&mut self, subject: &str, body: &[u8]) {
        let head = format!("PUB {subject} in {}\r\n", body.len());
        self.send(&[head.as_bytes(), body, b"\r\n"].concat());
    }

    /// Sends these bytes. If the server closes the connection, the client reconnects.
    pub(super) fn send(&mut self, bytes: &[u8]) {
        self.apply_input(Input::Bytes { client: "c".to_owned(), bytes: bytes.to_vec() });
        run_for(&mut self.world, Span::millis(20));
        let process = self.world.process("c").unwrap();
        if self.world.wire(process).unwrap().is_closed() {
            self.apply_input(CRASH.at("c"));
            self.apply_input(Input::Restart { process: "c".to_owned() });
            self.apply_input(Input::Bytes { client: "c".to_owned(), bytes: HELLO.to_vec() });
            run_for(&mut self.world, Span::millis(20));
        }
    }

    fn apply_input(&mut self, input: Input) {
        bounded("an input", || self.world.try_apply_input(&input)).unwrap();
    }

    /// Lets some time pass, and restarts the servers. Returns whether JetStream has fulfilled any request.
    pub(super) fn finish(mut self) -> bool {
        look(&self.world);
        let has_succeeded = self
            .received()
            .map(Message::text)
            .any(|answer| answer.starts_with("{\"type\":") && !answer.contains("\"error\":"));
        run_for(&mut self.world, Span::secs(5));
        let servers = self.world.servers().map(|(id, ..)| self.world.name(id).to_owned());
        for process in servers.collect::<Vec<_>>() {
            self.apply_input(CRASH.at(process.clone()));
            self.apply_input(Input::Restart { process });
        }
        run_for(&mut self.world, Span::secs(5));
        assert!(self.world.servers().all(|(_, state, _)| state == ProcState::Up));
        has_succeeded
    }

    /// Returns the messages from the server, the last one first.
    fn received(&self) -> impl Iterator<Item = &Message> {
        let wire = self.world.wire(self.world.process("c").unwrap()).unwrap();
        wire.received_since(0).iter().rev().filter_map(|op| match op {
            ServerOp::Msg { message, .. } => Some(message),
            _ => None,
        })
    }

    /// Returns the ack subject of the last message received.
    pub(super) fn last_ack(&self) -> String {
        let mut replies = self.received().filter_map(|message| message.reply.as_deref());
        replies.find(|it| it.starts_with("$JS.ACK.")).unwrap_or("$JS.ACK.S.C.1.1.1.1.0").to_owned()
    }

    /// Returns the subject for the chunks of a restored stream.
    pub(super) fn deliver_subject(&self) -> Option<String> {
        self.received().find_map(|message| {
            let answer: serde_json::Value = serde_json::from_slice(&message.payload).ok()?;
            answer.get("deliver_subject")?.as_str().map(str::to_owned)
        })
    }
}

/// Lets time pass, and fails if that takes too many steps.
pub(super) fn run_for(world: &mut World, span: Span) {
    let end = world.now() + span;
    let mut steps = 0;
    while world.next_at().is_some_and(|next| next <= end) && bounded("a step", || world.step()) {
        steps += 1;
        assert!(steps < MAX_STEPS, "no end at {}", world.now().0);
    }
    world.run_until(end);
}

/// Returns the bytes of an operation in a sample: `\r\n` stands for the end of a line, `@` for the length of
/// the part after the first of them, `#` for that of the headers, and `${…}` for an ack subject.
pub(super) fn frame(line: &[u8], ack: &str) -> Vec<u8> {
    let text = String::from_utf8_lossy(line);
    let mut line = text.replace("\\r\\n", "\r\n");
    while let Some(from) = line.find("${")
        && let Some(len) = line[from..].find('}')
    {
        line.replace_range(from..=from + len, ack);
    }
    let (head, body) = line.split_once("\r\n").unwrap_or((&line, ""));
    let headers = body.find("\r\n\r\n").map_or(body.len(), |end| end + 4);
    let head = head.replace('@', &body.len().to_string()).replace('#', &headers.to_string());
    let body = if body.is_empty() && !head.contains("PUB") {
        String::new()
    } else {
        format!("{body}\r\n")
    };
    format!("{head}\r\n{body}").into_bytes()
}
