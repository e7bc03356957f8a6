//! The remarks on other differences between two runs, beside the change that was asked for and its outcome.

use windtunnel_engine::client::Behaviour;
use windtunnel_engine::world::results::Count;
use windtunnel_engine::world::what_if::{
    CHANGES, Change, OtherLeader, Remark, RemarkKind, Run, Target, Value, kinds,
};
use windtunnel_view::base::format;
use windtunnel_view::text::caption::describe_input;

use super::judged::{Judged, Sides};

/// The most actions that are named. In a long run, thousands can go another way.
const MAX_ACTION_REMARKS: usize = 30;

/// Returns a sentence for each other setting of the target that has followed the change.
pub(super) fn following_settings(change: &Change, sides: Sides<'_>) -> Vec<String> {
    let mut sentences = Vec::new();
    let [before, after] = sides.map(|side| &side.run.topology.clusters);
    for (old, new) in before.iter().zip(after).filter(|(old, new)| old.servers != new.servers) {
        sentences.push(format!(
            "For these replicas, {} has {} servers, not {}.",
            new.name,
            new.servers.len(),
            old.servers.len()
        ));
    }
    for kind in CHANGES.iter().filter(|kind| kind.name != change.kind) {
        if let [Some(before), Some(after)] =
            sides.map(|side| kind.value_in(&side.world, &change.target))
            && before != after
        {
            let name = kind.api_name().unwrap_or(kind.name);
            let [before, after] = [before, after].map(|value| kind.format(&value));
            sentences.push(format!("{name} follows: it is {after}, not {before}."));
        }
    }
    sentences
}

/// Returns the warning that a new ack wait is shorter than a worker's task, if this run does not show that.
pub(super) fn short_ack_wait(change: &Change, changed: &Judged) -> Option<String> {
    let Value::Number(wait) = change.value else { return None };
    if change.kind != kinds::ACK_WAIT.name || changed.count(Count::DoneTwice) > 0 {
        return None;
    }
    let target = Target::parse(&change.target)?;
    changed.world.clients().find_map(|(.., client)| {
        let Behaviour::Worker(worker) = &**client.app()?.behaviour() else { return None };
        let uses_target =
            worker.stream == target.stream && Some(&*worker.consumer) == target.consumer;
        if !uses_target || worker.in_progress.is_some() || worker.processing.0 <= wait {
            return None;
        }
        Some(format!(
            "A task can take {}, so a free worker could get it meanwhile, and do it too.",
            format::brief(worker.processing)
        ))
    })
}

/// Returns the sentence that names the streams whose first leader differs, although that was not asked for.
pub(super) fn other_leaders(others: &[OtherLeader]) -> Option<String> {
    let clause = |OtherLeader { stream, original, changed }: &OtherLeader| {
        format!("{changed} leads {stream} at first (originally {original})")
    };
    let clauses: Vec<String> = others.iter().map(clause).collect();
    (!clauses.is_empty()).then(|| format!("In the changed run, {}.", format::list(&clauses)))
}

/// Returns the sentence about the apps that were stopped so that the runs could settle, if any were.
pub(super) fn stopped_apps(sides: Sides<'_>) -> Option<String> {
    let mut apps: Vec<String> = sides.iter().flat_map(|side| side.stopped_apps.clone()).collect();
    apps.sort();
    apps.dedup();
    let verb = match apps.len() {
        0 => return None,
        1 => "is",
        _ => "are",
    };
    Some(format!("To let both runs settle, {} {verb} stopped at the end.", format::list(&apps)))
}

/// Returns the sentence that names the servers which a change has chosen by their roles.
pub(super) fn hit_servers(remarks: &[Remark]) -> Option<String> {
    let hit = remarks.iter().filter_map(|remark| match &remark.kind {
        RemarkKind::Redirected(name) => Some(name.split_once('/')?.1.to_owned()),
        _ => None,
    });
    let mut servers: Vec<String> = hit.collect();
    servers.sort();
    (!servers.is_empty()).then(|| format!("The fault hits {}.", format::list(&servers)))
}

/// Returns a sentence for each action that went another way, each once. Those that did not happen come first.
pub(super) fn for_actions(original: &Run, remarks: &[Remark]) -> Vec<String> {
    let mut remarks: Vec<&Remark> = remarks.iter().collect();
    remarks.sort_by_key(|remark| matches!(remark.kind, RemarkKind::Moved(_)));
    let mut sentences: Vec<String> = Vec::new();
    for remark in remarks {
        let input = remark.action.and_then(|action| original.inputs.get(action));
        let action = input.map_or_else(
            || "A request of the setup".to_owned(),
            |logged| format!("“{}”", describe_input(&logged.input)),
        );
        let sentence = match &remark.kind {
            RemarkKind::Skipped(why) => format!("{action} no longer applies: {why}."),
            RemarkKind::Failed(why) | RemarkKind::Refused { why, .. } => {
                format!("{action} fails: {why}.")
            }
            RemarkKind::NeedlessRetry => {
                format!("{action} is not repeated, because it gets its ack.")
            }
            RemarkKind::Redirected(_) => continue,
            RemarkKind::Overridden => format!("{action} no longer changes this setting."),
            RemarkKind::OtherLibrary(change) => change.to_string(),
            RemarkKind::Moved(input) => {
                format!(
                    "{action} becomes “{}”: the roles are different here.",
                    describe_input(input)
                )
            }
        };
        if sentences.contains(&sentence) {
            continue;
        }
        if sentences.len() == MAX_ACTION_REMARKS {
            sentences.push("Further actions go differently too, and are not listed.".to_owned());
            break;
        }
        sentences.push(sentence);
    }
    sentences
}
