//! Compares the last world of a run with that of its talk, in what an audience can see: the counts of
//! *Results*, the state of each server and app, leaders, the messages of each replica, and consumers.

use std::collections::BTreeMap;

use windtunnel_engine::world::World;
use windtunnel_engine::world::results::Count;
use windtunnel_lesson::saved_run::outcome_digest;
use windtunnel_text::short;

/// The most characters of a fact's label. It has names, which can be long.
const MAX_LABEL_CHARS: usize = 100;
const MISSING: &str = "none";

/// Returns a sentence for each difference between the end of a run and that of its talk.
pub(super) fn differences(run: &World, talk: &World) -> Vec<String> {
    let (run_facts, talk_facts) = (facts(run), facts(talk));
    let mut talk_values: BTreeMap<_, _> = talk_facts.into_iter().collect();
    let mut sentences = Vec::new();
    let mut compare = |label: &str, in_run: &str, in_talk: &str| {
        if in_run != in_talk {
            let label = short(label, MAX_LABEL_CHARS);
            sentences.push(format!("{label}: {in_run} in your run, {in_talk} in the talk."));
        }
    };
    for (label, value) in &run_facts {
        compare(label, value, talk_values.remove(label).as_deref().unwrap_or(MISSING));
    }
    for (label, value) in &talk_values {
        compare(label, MISSING, value);
    }
    if sentences.is_empty() && outcome_digest(run) != outcome_digest(talk) {
        sentences
            .push("The contents of messages, or the progress of a consumer, differ.".to_owned());
    }
    sentences
}

/// Returns labels with their values, the most important first.
fn facts(world: &World) -> Vec<(String, String)> {
    let results = world.results();
    let counts =
        Count::ALL.into_iter().map(|it| (it.label().to_owned(), results.count(it).to_string()));
    let mut facts: Vec<(String, String)> = counts.collect();
    for stream in world.streams() {
        let name = format!("{}/{}", world.past().cluster_name(stream.cluster), stream.name);
        let leader = stream.leader().map_or(MISSING, |leader| world.short_name(leader));
        facts.push((format!("The leader of {name}"), leader.to_owned()));
        for replica in &stream.replicas {
            let server = world.short_name(replica.server);
            let messages = replica.stream.store().len();
            facts.push((format!("Messages of {name} on {server}"), messages.to_string()));
        }
    }
    let servers = world.servers().map(|(process, state, _)| (process, state));
    let apps = world.clients().map(|(process, state, _)| (process, state));
    for (process, state) in servers.chain(apps) {
        if !world.is_removed(process) {
            facts.push((format!("The state of {}", world.name(process)), state.name().to_owned()));
        }
    }
    facts
}
