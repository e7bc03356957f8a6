//! A replicated stream whose servers lose their disks at the worst moments: the results count exactly those
//! acknowledged messages as lost that a client cannot read once everything has settled.

use std::collections::BTreeSet;

use windtunnel_engine::client::{Call, CallOutcome, Draft};
use windtunnel_engine::kernel::{Rng, Span};
use windtunnel_engine::world::faults::{CRASH, LOSE_DISK, POWER_CUT, partition};
use windtunnel_engine::world::results::Count;
use windtunnel_engine::world::{ClusterId, Input, World};
use windtunnel_testing::seeds::{are_default, chosen_or, command_prefix};

use crate::cluster::{APP, Cluster, R3, api};

const SEEDS: u64 = 40;
const ROUNDS: usize = 3;

/// A cluster, and the subjects of the messages that its client got an ack for. Each is its message's payload.
struct Run {
    cluster: Cluster,
    rng: Rng,
    published: u32,
    acknowledged: BTreeSet<String>,
}

impl Run {
    fn apply(&mut self, input: &Input) {
        // It may crash a server that is down already.
        let _ = self.cluster.world.try_apply_input(input);
    }

    /// Lets up to this many seconds pass, without the checks of a cluster: these faults break Raft's rules.
    fn wait(&mut self, max_seconds: u64) {
        let span = self.rng.span(Span::ZERO, Span::secs(max_seconds));
        self.cluster.world.run_until(self.cluster.world.now() + span);
    }

    fn publish(&mut self) {
        for _ in 0..=self.rng.below(2) {
            self.published += 1;
            let subject = format!("s.{}", self.published);
            let message =
                Draft { subject: subject.clone(), text: subject.clone(), ..Draft::default() };
            let call = Call::JsPublish { message, count: 1, retries: 0, timeout: None };
            if let CallOutcome::Acked { acks, .. } = self.cluster.client(APP).call(call)
                && !acks[0].payload.starts_with(br#"{"error""#)
            {
                self.acknowledged.insert(subject);
            }
        }
    }

    /// Leaves one server behind, takes the data of a second, and lets these two meet without the third.
    fn break_majority(&mut self) {
        let mut servers: Vec<String> = (1..=3).map(|n| format!("c/n{n}")).collect();
        let behind = servers.remove(self.rng.below(3) as usize);
        self.apply(&Input::Fault(partition(&[vec![behind], servers.clone()], true)));
        let wiped = servers.remove(self.rng.below(2) as usize);
        self.wait(8);
        self.publish();
        self.wait(2);
        let loss = match self.rng.below(4) {
            0 => POWER_CUT.at(&wiped),
            _ => CRASH.set(&wiped, LOSE_DISK),
        };
        self.apply(&loss);
        let last = servers.remove(0);
        self.apply(&CRASH.at(&last));
        self.cluster.heal();
        // Healing has restarted both.
        self.apply(&CRASH.at(&last));
        self.wait(30);
    }

    /// Compares the results of the world, and those of a settled clone, with what a client reads from that.
    fn check(&self) -> Result<(), String> {
        let world = &self.cluster.world;
        let mut clone = Cluster::with_servers(1);
        clone.world = world.clone();
        clone.heal();
        clone.world.run_until(world.now() + Span::secs(60));
        let mut unreadable = self.acknowledged.clone();
        unreadable.retain(|subject| !can_read(&mut clone, subject));
        let settled = lost(&clone.world)?;
        if settled != unreadable {
            return Err(format!("{settled:?} count as lost, but {unreadable:?} cannot be read"));
        }
        // Another leader may lack more, or have what this one lacks.
        let now = lost(world)?;
        if leadership(world).is_some_and(|it| Some(it) == leadership(&clone.world))
            && now != settled
        {
            return Err(format!("{now:?} count as lost, but {settled:?} under the same leader"));
        }
        Ok(())
    }
}

fn can_read(cluster: &mut Cluster, subject: &str) -> bool {
    let get = api("STREAM.MSG.GET.S", &format!(r#"{{"last_by_subj":"{subject}"}}"#));
    let CallOutcome::Replies(replies) = cluster.client(APP).call(get) else { return false };
    String::from_utf8_lossy(&replies[0].payload).contains(r#""message":"#)
}

/// Returns the term of the stream's leader, if it has one.
fn leadership(world: &World) -> Option<u64> {
    let view = world.stream(ClusterId(0), "S")?;
    Some(view.best().filter(|best| best.is_leader)?.raft?.term())
}

/// Returns the payloads that count as lost. The error is that captions would tell of another number.
fn lost(world: &World) -> Result<BTreeSet<String>, String> {
    let results = world.results();
    let payloads =
        results.entries(Count::Lost).map(|it| String::from_utf8_lossy(&it.message.excerpt));
    let lost: BTreeSet<String> = payloads.map(String::from).collect();
    let harms = world.harms().filter(|harm| harm.kind.count == Count::Lost);
    match harms.map(|harm| harm.messages).sum::<u64>() {
        told if told == lost.len() as u64 => Ok(lost),
        told => Err(format!("{lost:?} count as lost, but the log of harm has {told}")),
    }
}

#[test]
fn lost_messages_are_those_that_no_client_can_read() {
    let mut diverged = 0;
    for seed in chosen_or(0..SEEDS) {
        let mut run = Run {
            cluster: Cluster::seeded(3, seed).stream("S", R3),
            rng: Rng::new(seed).fork("wipes"),
            published: 0,
            acknowledged: BTreeSet::new(),
        };
        let check = |run: &Run| {
            let repeat = format!("{} cargo test --test swarm wiped_disks", command_prefix(seed));
            run.check().unwrap_or_else(|why| panic!("seed {seed}: {why}\n  {repeat}"));
        };
        for _ in 0..ROUNDS {
            run.publish();
            run.break_majority();
            check(&run);
            run.cluster.heal();
            run.wait(30);
            check(&run);
            let world = &run.cluster.world;
            let view = world.stream(ClusterId(0), "S");
            diverged += view.map_or(0, |view| world.diverged_replicas(&view).len());
        }
    }
    // Only a follower that keeps a lost message makes the count difficult.
    eprintln!("{diverged} replicas had diverged");
    assert!(!are_default() || diverged > 0, "no replica has diverged");
}
