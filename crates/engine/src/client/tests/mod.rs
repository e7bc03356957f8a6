//! Tests of the client library and the behaviours, with a server that sends what the test wants.

use crate::kernel::{
    ConnId, Context, Digest, EventKind, Fold, LinkSpec, Loss, ProcId, ProcState, Process,
    ProcessTypes, Ratio, Sim, Span, Stimulus, StimulusOf, Time,
};
use crate::nats::protocol::{ClientOp, ServerInfo, ServerOp};
use crate::nats::{Headers, Message};
use crate::server::Frame;

use super::app_config::{Publisher, Source, Subscriber, Worker, WorkerMode};
use super::*;

mod apps;
mod calls;

/// A client, or the server it talks to.
#[derive(Debug, Clone)]
enum Node {
    Client(Box<Client>),
    Server(ScriptedServer),
}

/// A server that sends only what a test tells it to.
#[derive(Debug, Clone, Default)]
struct ScriptedServer {
    conn: Option<ConnId>,
    sent: Vec<ClientOp>,
}

#[derive(Debug, Clone)]
enum TestInput {
    Call(Call),
    Behave(Behaviour),
    Send(ServerOp),
}

impl Fold for TestInput {
    fn fold(&self, digest: &mut Digest) {
        digest.variant(self);
    }
}

impl ProcessTypes for Node {
    type Frame = Frame;
    type Timer = Timer;
    type Note = Note;
    type Input = TestInput;

    fn wire_len(frame: &Frame) -> u64 {
        frame.wire_len()
    }
}

impl Process for Node {
    fn start(&mut self, cx: &mut Context<'_, Self>) {
        if let Self::Client(client) = self {
            client.start(cx);
        }
    }

    fn crash(&mut self, _now: Time, _loss: Loss) {
        match self {
            Self::Client(client) => client.crash(),
            Self::Server(server) => *server = ScriptedServer::default(),
        }
    }

    fn handle(&mut self, cx: &mut Context<'_, Self>, stimulus: StimulusOf<Self>) {
        let cx: &mut crate::client::Context<'_> = cx;
        match self {
            Self::Client(client) => {
                let input = |input| match input {
                    TestInput::Call(call) => Some(ClientInput::Call(call)),
                    TestInput::Behave(behaviour) => Some(ClientInput::Behave(behaviour)),
                    TestInput::Send(_) => None,
                };
                client.handle(cx, stimulus.filter_map(Some, input).expect("a client's input"));
            }
            Self::Server(server) => match stimulus {
                Stimulus::Opened { conn, .. } => {
                    server.conn = Some(conn);
                    let info = ServerInfo { max_payload: 1 << 20, ..ServerInfo::default() };
                    let info = ServerOp::Info(Box::new(info));
                    cx.send(conn, Frame::Server(info));
                }
                Stimulus::Frame { frame: Frame::Client(op), .. } => server.sent.push(op),
                Stimulus::Input(TestInput::Send(op)) => {
                    if let Some(conn) = server.conn {
                        cx.send(conn, Frame::Server(op));
                    }
                }
                _ => {}
            },
        }
    }

    fn input_at_once(&mut self, input: &TestInput, state: ProcState) {
        if let (Self::Client(client), TestInput::Behave(behaviour), ProcState::Down) =
            (self, input, state)
        {
            client.set_behaviour(behaviour.clone());
        }
    }
}

const SERVER: ProcId = ProcId(0);
const CLIENT: ProcId = ProcId(1);

/// A client that is connected to a scripted server.
struct Fixture {
    sim: Sim<Node>,
    /// The number of the client's operations that the test has read.
    seen: usize,
}

impl Fixture {
    fn new() -> Self {
        let mut sim = Sim::new(1, LinkSpec::latency(Span::micros(200)), None);
        sim.add("server", Node::Server(ScriptedServer::default()));
        let config = ClientConfig { name: "app".into(), servers: vec![SERVER] };
        sim.add("app", Node::Client(Box::new(Client::new(config))));
        sim.start(SERVER);
        sim.start(CLIENT);
        let mut fixture = Self { sim, seen: 0 };
        fixture.deliver_all();
        assert!(matches!(fixture.sent().as_slice(), [ClientOp::Connect(_)]));
        fixture
    }

    fn client(&self) -> &Client {
        match self.sim.process(CLIENT) {
            Some(Node::Client(client)) => client,
            _ => panic!("there is no client"),
        }
    }

    /// Lets this much time pass, with everything that happens in it.
    fn run(&mut self, span: Span) {
        let end = self.sim.now() + span;
        while self.sim.next_at().is_some_and(|at| at <= end) && self.sim.step() {}
        self.sim.idle_until(end);
    }

    /// Delivers everything that is in flight.
    fn deliver_all(&mut self) {
        self.run(Span::millis(1));
    }

    fn call(&mut self, call: Call) -> OpId {
        let op = self.client().next_op();
        self.sim.input(CLIENT, TestInput::Call(call));
        self.deliver_all();
        op
    }

    fn apply_behaviour(&mut self, behaviour: Behaviour) {
        self.sim.input(CLIENT, TestInput::Behave(behaviour));
        self.deliver_all();
    }

    /// Returns the protocol operations that the client has sent since the test last looked.
    fn sent(&mut self) -> Vec<ClientOp> {
        let Some(Node::Server(server)) = self.sim.process(SERVER) else { panic!("no server") };
        let sent = server.sent[self.seen..].to_vec();
        self.seen = server.sent.len();
        sent
    }

    /// Like [`Self::sent`], with each operation as one short line.
    fn sent_text(&mut self) -> Vec<String> {
        self.sent().iter().map(summarize).collect()
    }

    /// Returns the only message that the client has published since the test last looked.
    fn request(&mut self) -> Message {
        let messages: Vec<Message> = self.sent().into_iter().filter_map(published).collect();
        match <[Message; 1]>::try_from(messages) {
            Ok([message]) => message,
            Err(messages) => panic!("not one message but {messages:#?}"),
        }
    }

    fn send(&mut self, sid: &str, message: Message) {
        let op = ServerOp::Msg { sid: sid.into(), message };
        self.sim.input(SERVER, TestInput::Send(op));
        self.deliver_all();
    }

    /// Answers a request through the client's inbox.
    fn answer(&mut self, request: &Message, body: &str) {
        let inbox = request.reply.clone().expect("a reply subject");
        self.send("inbox", Message::new(inbox, body.to_owned()));
    }

    /// Answers the only request since the test last looked, and returns its subject.
    fn answer_next(&mut self, body: &str) -> String {
        let request = self.request();
        self.answer(&request, body);
        request.subject.to_string()
    }

    /// Delivers a message as consumer `c` of stream `S` does. Its payload is its stream sequence `seq`.
    fn deliver(&mut self, sid: &str, seq: u64, consumer_seq: u64, deliveries: u64) {
        let ack = format!("$JS.ACK.S.c.{deliveries}.{seq}.{consumer_seq}.1767603601000000000.0");
        self.send(sid, Message::new("s.a", format!("{seq}")).with_reply(ack));
    }

    fn status(&mut self, sid: &str, code: u16, text: &str, headers: &[(&str, &str)]) {
        let headers = Headers::status_block(code, text, headers.iter().copied());
        self.send(sid, Message::new("inbox", "").with_headers(headers));
    }

    fn outcome(&self, op: OpId) -> CallOutcome {
        let record = self.client().op(op).expect("remembered");
        (**record.outcome.as_ref().expect("over")).clone()
    }

    /// Returns the client's events in the trace that `wanted` selects.
    fn notes<T>(&self, wanted: impl Fn(&Note) -> Option<T>) -> Vec<T> {
        let trace = self.sim.trace().iter();
        trace
            .filter_map(|event| match &event.kind {
                EventKind::Note(note) => wanted(note),
                _ => None,
            })
            .collect()
    }
}

fn published(op: ClientOp) -> Option<Message> {
    match op {
        ClientOp::Pub(message) => Some(message),
        _ => None,
    }
}

fn summarize(op: &ClientOp) -> String {
    match op {
        ClientOp::Pub(message) => format!("PUB {} {}", message.subject, message.text()),
        ClientOp::Sub { subject, queue, sid } => {
            let subject = if subject.starts_with("_INBOX.") { "_INBOX" } else { subject };
            let queue = queue.as_deref().unwrap_or("-");
            format!("SUB {subject} {queue} {sid}")
        }
        ClientOp::Unsub { sid, .. } => format!("UNSUB {sid}"),
        other => other.verb().to_owned(),
    }
}
