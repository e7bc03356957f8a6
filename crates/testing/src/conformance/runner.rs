//! Runs the steps of a case. A case's client speaks the wire protocol, byte for byte, through a connection
//! from outside ([`windtunnel_engine::world::Role::Wire`]).

use serde_json::{Value, json};
use windtunnel_engine::kernel::{LinkSpec, ProcState, Span};
use windtunnel_engine::nats::protocol::ClientOp;
use windtunnel_engine::nats::{Headers, Message};
use windtunnel_engine::world::faults::{CORRUPT_MESSAGE, CRASH, CUT, LAME_DUCK, PAUSE, STOP};
use windtunnel_engine::world::{ClientSpec, Cluster, ClusterLink, Input, Topology, World};

use super::case::{Case, CaseCluster, CaseLink, CaseTopology};
use super::clients::{Clients, Conn};
use super::matching::Comparison;
use super::values::{Env, payload_bytes, substitute, substitute_text};

/// The time limit for a fault, or its heal, to take effect.
const FAULT_TIMEOUT: Span = Span::secs(20);
/// The time that passes after a fault, for the servers to notice it.
const TIME_AFTER_FAULT: Span = Span::millis(500);

/// The state of a case that is being replayed.
struct Run {
    clients: Clients,
    comparison: Comparison,
    /// The headers of the current step, in the order of the file.
    headers: Vec<(String, Value)>,
}

/// Replays a case. The error contains the step and the differences.
pub fn replay(case: &Case) -> Result<(), String> {
    let world = World::new(topology(&case.topology)?).map_err(|error| error.to_string())?;
    let mut run = Run {
        clients: Clients::new(world),
        comparison: Comparison::default(),
        headers: Vec::new(),
    };
    for (n, step) in case.steps.iter().enumerate() {
        let with_context =
            |why: &str| format!("step {}: {:.220}\n    {why}", n + 1, step.value.to_string());
        run.headers.clone_from(&step.headers);
        run.step(&step.value).map_err(|why| with_context(&why))?;
        let Comparison { env, diffs, captures } = &mut run.comparison;
        if !diffs.is_empty() {
            return Err(with_context(&diffs.join("\n    ")));
        }
        env.append(captures);
    }
    run.clients.read_output();
    match run.clients.conns.values().find_map(|conn| conn.errors.front()) {
        Some(error) => Err(format!("-ERR '{error}' was not expected")),
        None => Ok(()),
    }
}

fn topology(case: &CaseTopology) -> Result<Topology, String> {
    let clusters = case.clusters.iter().map(|recorded| cluster(recorded, &case.links)).collect();
    let mut topology = Topology { clusters, ..Topology::single("none", &[]) };
    for CaseLink { kind, from, to, deny_imports, deny_exports } in &case.links {
        let joined = match kind.as_str() {
            "leafnode" => ClusterLink::leaf(from, to),
            "gateway" => ClusterLink::gateway(from, to),
            _ => return Err(format!("there is no kind of link {kind:?}")),
        };
        let link = LinkSpec::latency(Span::micros(500));
        topology.links.push(ClusterLink {
            link,
            deny_imports: deny_imports.clone(),
            deny_exports: deny_exports.clone(),
            ..joined
        });
    }
    Ok(topology)
}

fn cluster(recorded: &CaseCluster, links: &[CaseLink]) -> Cluster {
    let name = &recorded.name;
    let mut cluster = Topology::single(name, &[]).clusters.remove(0);
    cluster.domain.clone_from(&recorded.domain);
    cluster.servers = (0..recorded.servers).map(|n| format!("{name}-{n}")).collect();
    for server in &cluster.servers {
        if let Some(bytes) = recorded.max_store {
            let settings = cluster.settings.entry(server.clone()).or_default();
            let jetstream = settings.jetstream.get_or_insert_default();
            jetstream.max_memory = bytes;
            jetstream.max_storage = bytes;
        }
        // As in the recordings, only the servers of a super-cluster have tags.
        if links.iter().any(|it| it.kind == "gateway" && (it.from == *name || it.to == *name)) {
            let tags = vec![format!("region:{name}"), format!("server:{server}")];
            cluster.settings.entry(server.clone()).or_default().tags = tags;
        }
    }
    cluster
}

fn text<'a>(step: &'a Value, name: &str) -> Option<&'a str> {
    step.get(name).and_then(Value::as_str)
}

fn millis(step: &Value, name: &str, default: u64) -> Span {
    Span::millis(step.get(name).and_then(Value::as_u64).unwrap_or(default))
}

/// Returns the time that a step waits.
fn timeout(step: &Value) -> Span {
    millis(step, "within_ms", 5_000)
}

/// Returns the name of the connection that a step uses.
fn conn_name(step: &Value) -> &str {
    text(step, "conn").unwrap_or("c")
}

impl Run {
    /// Runs a step, and notes its differences. Fails if it cannot be run.
    fn step(&mut self, step: &Value) -> Result<(), String> {
        match text(step, "op").unwrap_or_default() {
            "connect" => self.connect(step),
            "close" => {
                let conn =
                    self.clients.conns.remove(conn_name(step)).ok_or("no such connection")?;
                self.clients.apply_input(CRASH.at(conn.client))?;
                self.clients.run_for(Span::millis(50));
                Ok(())
            }
            "subscribe" => self.subscribe(step),
            "unsubscribe" => {
                let sub = &self.clients.subs[text(step, "sub").ok_or("no sub")?];
                let max = step.get("max").and_then(Value::as_u64);
                let op = ClientOp::Unsub { sid: sub.sid.as_str().into(), max };
                let conn = sub.conn.clone();
                self.clients.send_op(&conn, &op)?;
                self.clients.flush(&conn)
            }
            "publish" => self.publish(step),
            "request" => self.request(step, timeout(step)),
            "poll" => self.poll(step),
            "expect" => self.expect(step),
            "expect_none" => self.expect_none(step),
            "expect_err" => {
                let conn = conn_name(step).to_owned();
                self.clients.wait(timeout(step), |clients| !clients.conns[&conn].errors.is_empty());
                let error =
                    self.clients.conns.get_mut(&conn).and_then(|conn| conn.errors.pop_front());
                self.comparison.compare(&step["err"], &json!(error), "-ERR");
                Ok(())
            }
            "expect_closed" => {
                let client = self.clients.conns[conn_name(step)].client.clone();
                let closed = self.clients.wait(timeout(step), |clients| clients.is_closed(&client));
                if closed { Ok(()) } else { Err("the connection is still open".into()) }
            }
            "raw" => self.raw(step),
            "sleep" => {
                self.clients.run_for(millis(step, "ms", 0));
                Ok(())
            }
            "fault" => self.fault(step),
            other => Err(format!("unknown step {other}")),
        }
    }

    fn connect(&mut self, step: &Value) -> Result<(), String> {
        let name = conn_name(step).to_owned();
        if let Some(old) = self.clients.conns.remove(&name) {
            self.clients.apply_input(CRASH.at(old.client))?;
        }
        let first = &self.clients.world.topology().clusters[0].name;
        let cluster = text(step, "cluster").unwrap_or(first).to_owned();
        let server = match substitute(&step["server"], &self.comparison.env) {
            Value::String(name) => name,
            Value::Number(n) => format!("{cluster}-{n}"),
            _ => format!("{cluster}-0"),
        };
        self.clients.counter += 1;
        let client = format!("conn-{}", self.clients.counter);
        let spec = ClientSpec::wire(&client, &cluster, Some(&server));
        self.clients.apply_input(Input::AddClient(spec))?;
        let raw = step.get("raw").is_some_and(|raw| raw == true);
        self.clients.conns.insert(name.clone(), Conn { client, raw, ..Conn::default() });
        if !self.clients.wait(Span::secs(5), |clients| clients.conns[&name].info.is_object()) {
            return Err("no INFO".into());
        }
        if let Some(expected) = step.get("expect_info") {
            let info = self.clients.conns[&name].info.clone();
            self.comparison.compare(&json!({"$partial": expected}), &info, "info");
        }
        if !raw {
            let mut options = json!({"verbose": false, "pedantic": false, "headers": true,
                "no_responders": true, "echo": true, "protocol": 1});
            for (key, value) in step["options"].as_object().into_iter().flatten() {
                options[key] = value.clone();
            }
            let options = serde_json::from_value(options).map_err(|error| error.to_string())?;
            self.clients.send_op(&name, &ClientOp::Connect(Box::new(options)))?;
            self.clients.flush(&name)?;
        }
        Ok(())
    }

    fn subscribe(&mut self, step: &Value) -> Result<(), String> {
        let conn = conn_name(step).to_owned();
        let subject =
            substitute_text(text(step, "subject").ok_or("no subject")?, &self.comparison.env);
        let sub = text(step, "sub").ok_or("no sub")?.to_owned();
        self.clients.add_sub(&conn, &sub, &subject, text(step, "queue"))?;
        self.clients.flush(&conn)
    }

    fn message(&self, step: &Value, env: &Env) -> Result<Message, String> {
        let subject = substitute_text(text(step, "subject").ok_or("no subject")?, env);
        let mut message = Message::new(subject, payload_bytes(step.get("payload"), env));
        message.reply = text(step, "reply").map(|reply| substitute_text(reply, env).into());
        if step.get("headers").is_some() {
            let mut lines = Vec::new();
            for (name, value) in &self.headers {
                let value = substitute(value, env);
                for value in value.as_array().map_or(std::slice::from_ref(&value), Vec::as_slice) {
                    let text = value.as_str().map_or_else(|| value.to_string(), str::to_owned);
                    lines.push((name.clone(), text));
                }
            }
            message.headers = Some(Headers::new(lines));
        }
        Ok(message)
    }

    fn publish(&mut self, step: &Value) -> Result<(), String> {
        let conn = conn_name(step).to_owned();
        for i in 1..=step.get("times").and_then(Value::as_u64).unwrap_or(1) {
            let mut env = self.comparison.env.clone();
            env.insert("i".to_owned(), json!(i));
            let message = self.message(step, &env)?;
            self.clients.send_op(&conn, &ClientOp::Pub(message))?;
        }
        self.clients.flush(&conn)
    }

    /// Sends a request. Compares its reply, if one comes `within` the time.
    fn request(&mut self, step: &Value, within: Span) -> Result<(), String> {
        let conn = conn_name(step).to_owned();
        let client = self.clients.conns.get(&conn).ok_or("no such connection")?.client.clone();
        self.clients.counter += 1;
        let inbox = format!("_INBOX.case.{}", self.clients.counter);
        self.clients.add_sub(&conn, "request", &inbox, None)?;
        let mut message = self.message(step, &self.comparison.env)?;
        message.reply = Some(inbox.as_str().into());
        self.clients.send_op(&conn, &ClientOp::Pub(message))?;
        self.clients.wait(within, |clients| {
            !clients.subs["request"].queue.is_empty() || clients.is_closed(&client)
        });
        let sub = self.clients.subs.remove("request").ok_or("no request")?;
        if self.clients.is_closed(&client) {
            return Err("the server closed the connection".into());
        }
        self.clients
            .send_op(&conn, &ClientOp::Unsub { sid: sub.sid.as_str().into(), max: None })?;
        let mut expected = step["expect"].clone();
        let diffs = &mut self.comparison.diffs;
        match (sub.queue.front(), expected.get("no_reply")) {
            (None, Some(_)) => {}
            (None, None) => diffs.push(format!("reply: none came, expected {expected}")),
            (Some((_, reply)), Some(_)) => {
                diffs.push(format!("unexpected reply: {}", reply.text()))
            }
            (Some((_, reply)), None) => {
                if expected["subject"].is_null() {
                    expected["subject"] = inbox.into();
                }
                self.comparison.compare_message(&expected, reply, "reply");
            }
        }
        Ok(())
    }

    fn poll(&mut self, step: &Value) -> Result<(), String> {
        let end = self.clients.world.now() + millis(step, "within_ms", 15_000);
        loop {
            let remaining = end.since(self.clients.world.now());
            let within = remaining.min(Span::secs(2)).max(Span::millis(200));
            self.request(step, within)?;
            if self.comparison.diffs.is_empty() || self.clients.world.now() >= end {
                return Ok(());
            }
            self.comparison.diffs.clear();
            self.comparison.captures.clear();
            self.clients.run_for(millis(step, "every_ms", 100));
        }
    }

    fn sub_names(step: &Value) -> Vec<String> {
        match step.get("subs").and_then(Value::as_array) {
            Some(subs) => subs.iter().filter_map(Value::as_str).map(str::to_owned).collect(),
            None => text(step, "sub").map(str::to_owned).into_iter().collect(),
        }
    }

    fn expect(&mut self, step: &Value) -> Result<(), String> {
        let subs = Self::sub_names(step);
        let skip_heartbeats = text(step, "skip") == Some("heartbeats");
        let wanted = step["messages"].as_array().cloned().unwrap_or_default();
        let mut got = Vec::new();
        self.clients.wait(timeout(step), |clients| {
            let arrived = std::iter::from_fn(|| clients.next_message(&subs, skip_heartbeats));
            got.extend(arrived.take(wanted.len() - got.len()));
            got.len() == wanted.len()
        });
        if got.len() < wanted.len() {
            let texts: Vec<String> =
                got.iter().map(|m| format!("{} {}", m.subject, m.text())).collect();
            return Err(format!(
                "expected {} messages, got {}: {texts:?}",
                wanted.len(),
                got.len()
            ));
        }
        if text(step, "order") == Some("any") {
            let compare = Comparison::compare_message;
            self.comparison.compare_in_any_order(&wanted, &got, "messages", compare);
        } else {
            for (n, (expected, message)) in wanted.iter().zip(&got).enumerate() {
                self.comparison.compare_message(expected, message, &format!("message[{n}]"));
            }
        }
        Ok(())
    }

    fn expect_none(&mut self, step: &Value) -> Result<(), String> {
        let subs = Self::sub_names(step);
        let skip_heartbeats = text(step, "skip") == Some("heartbeats");
        self.clients.run_for(millis(step, "for_ms", 0));
        while let Some(message) = self.clients.next_message(&subs, skip_heartbeats) {
            let text = message.text();
            self.comparison
                .diffs
                .push(format!("expected no message, got {} {text}", message.subject));
        }
        Ok(())
    }

    fn raw(&mut self, step: &Value) -> Result<(), String> {
        let conn = conn_name(step).to_owned();
        if let Some(send) = text(step, "send") {
            let bytes = substitute_text(send, &self.comparison.env).into_bytes();
            self.clients.send_bytes(&conn, bytes)?;
        }
        let wanted = step["expect"].as_array().map_or(0, Vec::len);
        self.clients.wait(timeout(step), |clients| clients.conns[&conn].lines.len() >= wanted);
        let lines = &mut self.clients.conns.get_mut(&conn).ok_or("no such connection")?.lines;
        let got: Vec<String> = lines.drain(..wanted.min(lines.len())).collect();
        self.comparison.compare(&step["expect"], &json!(got), "lines");
        Ok(())
    }

    fn fault(&mut self, step: &Value) -> Result<(), String> {
        let kind = text(step, "kind").unwrap_or_default();
        if matches!(kind, "cut_link" | "restore_link") {
            return self.link_fault(step, kind == "cut_link");
        }
        let server =
            substitute_text(text(step, "server").unwrap_or_default(), &self.comparison.env);
        let cluster = server.rsplit_once('-').map_or("", |(cluster, _)| cluster);
        let process = format!("{cluster}/{server}");
        let id = self.clients.world.process(&process).ok_or("no such server")?;
        self.clients.apply_input(match kind {
            "corrupt_message" => {
                let stream = text(step, "stream").map(str::to_owned);
                return self.clients.apply_input(CORRUPT_MESSAGE.for_stream(process, stream));
            }
            "lame_duck_server" => LAME_DUCK.at(process),
            "pause_server" => PAUSE.at(process),
            "resume_server" => Input::Resume { process },
            "stop_server" => STOP.at(process),
            "kill_server" => CRASH.at(process),
            "start_server" => Input::Restart { process },
            other => return Err(format!("the fault {other} is not simulated yet")),
        })?;
        let is_down = |world: &World| world.sim().state(id) == Some(ProcState::Down);
        self.await_effect(|world| match kind {
            "stop_server" | "kill_server" => is_down(world),
            "start_server" => !is_down(world) && world.is_ready(),
            _ => true,
        })
    }

    /// Cuts the leaf connection between two clusters, so that it cannot come back, or heals it.
    fn link_fault(&mut self, step: &Value, cut: bool) -> Result<(), String> {
        let end = |name: &str| Ok::<_, String>(text(step, name).ok_or("no end")?.to_owned());
        let a = end("from")?;
        let b = end("to")?;
        self.clients.apply_input(if cut { CUT.between(a, b) } else { Input::Heal { a, b } })?;
        self.await_effect(|world| {
            world.servers().any(|(.., server)| server.router().leafs().next().is_some()) != cut
        })
    }

    fn await_effect(&mut self, has_effect: impl Fn(&World) -> bool) -> Result<(), String> {
        if !self.clients.wait(FAULT_TIMEOUT, |clients| has_effect(&clients.world)) {
            return Err("the fault does not come to an end".into());
        }
        self.clients.run_for(TIME_AFTER_FAULT);
        Ok(())
    }
}
