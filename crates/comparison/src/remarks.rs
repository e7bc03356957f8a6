//! The sentences beside the scoreboard: the server's refusal, what else had to change, and the actions that
//! failed or no longer apply.

use windtunnel_captions::describe_input;
use windtunnel_engine::world::Input;
use windtunnel_player::{Player, describe_library_change};
use windtunnel_text::{capitalized, list, short};
use windtunnel_what_if::{
    CHANGES, Change, Configured, OtherLeader, RecordedRun, Remark, RemarkKind, Repeated, Script,
    is_lookup,
};

use crate::menu::MAX_LABEL_CHARS;
use crate::settled::SettledRun;

/// The sentence for all actions that have followed a role to another process.
const MOVED: &str =
    "Some actions target different servers or apps because their roles differ in this run.";

/// Returns the sentences that stand above the numbers. `changed` is the player of the changed run.
pub(crate) fn warnings(
    original: &RecordedRun,
    repeated: &Repeated,
    changed: &Player,
) -> Vec<String> {
    let mut sentences = Vec::from_iter(refusal(repeated));
    if let Some(remark @ Remark { kind: RemarkKind::Failed(error), .. }) =
        first_failure(&repeated.remarks)
    {
        let action = action_words(original, remark).unwrap_or_else(|| "the setup".to_owned());
        sentences.push(match failure_reason(original, repeated, remark, changed) {
            Some(reason) => format!("In the changed run, {action} fails. {reason}"),
            None => format!("In the changed run, {action} fails: {error}."),
        });
    }
    sentences.extend(missed_replicas(repeated));
    sentences
}

/// Returns the sentence for what keeps the changed run from being a fair test, if anything does.
pub(crate) fn obstacle(repeated: &Repeated) -> Option<String> {
    refusal(repeated).or_else(|| missed_replicas(repeated))
}

/// Returns the sentence for a fault that spares the changed stream by luck. Further tries cannot show that,
/// because each has the replicas on the same servers.
fn missed_replicas(repeated: &Repeated) -> Option<String> {
    repeated.remarks.iter().find_map(|remark| match &remark.kind {
        RemarkKind::MissesReplicas { server, stream } => Some(format!(
            "In the changed run, {server} happens to hold no replica of {stream}, so its fault misses \
             the stream. It could as well have hit a server that holds one."
        )),
        _ => None,
    })
}

/// Returns the sentence for a configuration that the server refuses only in the changed run.
fn refusal(repeated: &Repeated) -> Option<String> {
    let RemarkKind::Refused { configured, why } = &first_failure(&repeated.remarks)?.kind else {
        return None;
    };
    let what = match configured {
        Configured::Stream(name) => format!("the configuration of {name}"),
        Configured::Consumer { name: Some(name), .. } => format!("the consumer {name}"),
        Configured::Consumer { stream, name: None } => format!("a consumer of {stream}"),
    };
    Some(format!("The server rejects {what}: “{why}”."))
}

/// Returns for the original and for the changed run the reason why an action does not happen in it.
fn obstacles<'a>(
    script: &'a Script,
    repeated: &'a Repeated,
    action: usize,
) -> [Option<&'a str>; 2] {
    let in_original = script.why_idle(action);
    let in_changed =
        if repeated.idle.contains(&action) { in_original } else { why_skipped(repeated, action) };
    [in_original, in_changed]
}

/// Returns the sentence for the actions with these indexes, which the user has added. `after` is the caption
/// of the step that they follow, unless they come at the end. `names` are those of both runs: "with R3".
pub(crate) fn sequel(
    script: &Script,
    repeated: &Repeated,
    added: &[usize],
    after: Option<String>,
    names: &[String; 2],
) -> Option<String> {
    // Each clause, with the name of the only run that has its action.
    let mut actions: Vec<(String, Option<&String>)> = Vec::new();
    for index in added {
        let input = script.input_by_role(*index)?;
        if is_lookup(&input) || actions.len() == MAX_ACTION_REMARKS {
            continue;
        }
        let words = short(&describe_input(&input), MAX_LABEL_CHARS);
        actions.push(match (obstacles(script, repeated, *index), &input) {
            ([None, None], _) => match moved_input(repeated, *index) {
                // Words that name a role are true of both runs, but a name is not.
                Some(moved)
                    if script.run.inputs.get(*index).is_some_and(|it| it.input == input) =>
                {
                    (format!("{words} ({}, {} instead)", names[1], describe_input(moved)), None)
                }
                _ => (words, None),
            },
            ([None, Some(_)], _) => (words, Some(&names[0])),
            ([Some(_), None], _) => (words, Some(&names[1])),
            (_, Input::Restart { process }) => {
                (format!("{process} is to start again, but is running already"), None)
            }
            _ => (format!("{words}, which has no effect"), None),
        });
    }
    let (_, first_run) = *actions.first()?;
    let is_uniform = actions.iter().all(|(_, run)| *run == first_run);
    let place = match first_run {
        _ if !is_uniform => String::new(),
        Some(name) => format!("only {name}, "),
        None => "in both runs, ".to_owned(),
    };
    let mut clauses = Vec::new();
    for (clause, run) in actions {
        clauses.push(match run {
            Some(name) if !is_uniform => format!("{clause} (only {name})"),
            _ => clause,
        });
    }
    let (moment, step) = match after {
        None => ("then", String::new()),
        Some(caption) if !caption.is_empty() => {
            // The caption need not be true of the changed run.
            let caption = short(caption.trim_end_matches('.'), MAX_LABEL_CHARS);
            ("earlier", format!(" (in the original, just after “{caption}”)"))
        }
        Some(_) => ("earlier", String::new()),
    };
    let clauses = short(&clauses.join(", then "), 2 * MAX_LABEL_CHARS);
    Some(format!("And {moment}, {place}{clauses}{step}."))
}

/// Returns the sentence for the first of those actions that only one run has.
pub(crate) fn left_out_sequel(
    script: &Script,
    repeated: &Repeated,
    added: &[usize],
    names: &[String; 2],
) -> Option<String> {
    let (name, why) = added.iter().find_map(|index| match obstacles(script, repeated, *index) {
        [Some(why), None] => Some((&names[0], why)),
        [None, Some(why)] => Some((&names[1], why)),
        _ => None,
    })?;
    Some(format!("{}, that action is left out, because {why}.", capitalized(name)))
}

/// Returns whether none of those actions happens in either run.
pub(crate) fn is_idle_sequel(script: &Script, repeated: &Repeated, added: &[usize]) -> bool {
    added.iter().all(|index| obstacles(script, repeated, *index).iter().all(Option::is_some))
}

/// Returns the sentence for the first action of a run that is left out once the user's have been added.
pub(crate) fn displaced_action(run: &RecordedRun, longer: &Repeated) -> Option<String> {
    longer.remarks.iter().find_map(|remark| match &remark.kind {
        RemarkKind::Skipped(_) => Some(format!(
            "The later step {} is then no longer possible.",
            action_words(run, remark)?
        )),
        _ => None,
    })
}

/// Returns the input that an action has become in the changed run, if it has followed a role there.
fn moved_input(repeated: &Repeated, action: usize) -> Option<&Input> {
    repeated.remarks.iter().find_map(|remark| match &remark.kind {
        RemarkKind::Moved(input) if remark.action == Some(action) => Some(input),
        _ => None,
    })
}

fn why_skipped(repeated: &Repeated, action: usize) -> Option<&str> {
    repeated.remarks.iter().find_map(|remark| match &remark.kind {
        RemarkKind::Skipped(why) if remark.action == Some(action) => Some(why.as_str()),
        _ => None,
    })
}

/// If the server refused a configuration, returns that remark, because the refusal explains all later
/// failures. Otherwise returns the remark about the first call that failed.
fn first_failure(remarks: &[Remark]) -> Option<&Remark> {
    let refused = remarks.iter().find(|it| matches!(it.kind, RemarkKind::Refused { .. }));
    refused.or_else(|| remarks.iter().find(|it| matches!(it.kind, RemarkKind::Failed(_))))
}

fn failure_reason(
    original: &RecordedRun,
    repeated: &Repeated,
    remark: &Remark,
    changed: &Player,
) -> Option<String> {
    let action = remark.action?;
    let Input::Call { client, .. } = &original.inputs.get(action)?.input else { return None };
    let op = *repeated.operations.get(&action)?;
    Some(changed.playback().failure_diagnosis(client, op)?.statement.replace('`', ""))
}

/// Returns the action of a remark in quotes; none if the remark is about the setup.
fn action_words(original: &RecordedRun, remark: &Remark) -> Option<String> {
    let logged = original.inputs.get(remark.action?)?;
    Some(format!("“{}”", describe_input(&logged.input)))
}

/// Returns the sentences for `PairModel::remarks`, which complement `warnings`. `runs` are the original and
/// the changed run, settled.
pub(crate) fn all(
    change: &Change,
    original: &RecordedRun,
    repeated: &Repeated,
    runs: [&SettledRun; 2],
) -> Vec<String> {
    let mut sentences = added_servers(runs);
    sentences.extend(following_settings(change, runs));
    sentences.extend(hit_servers(&repeated.remarks));
    sentences.extend(for_actions(original, &repeated.remarks));
    sentences.extend(other_leaders(&repeated.other_leaders));
    sentences
}

/// The most actions that are named. In a long run, thousands can go another way.
const MAX_ACTION_REMARKS: usize = 30;

/// Returns a sentence for each cluster that has another number of servers.
fn added_servers(sides: [&SettledRun; 2]) -> Vec<String> {
    let mut sentences = Vec::new();
    let [before, after] = sides.map(|side| &side.source.run.topology.clusters);
    for (old, new) in before.iter().zip(after).filter(|(old, new)| old.servers != new.servers) {
        sentences.push(format!(
            "To fit these replicas, {} has {} servers, not {}.",
            new.name,
            new.servers.len(),
            old.servers.len()
        ));
    }
    sentences
}

/// Returns a sentence for each other setting of the target of `change` that differs too.
pub(crate) fn following_settings(change: &Change, sides: [&SettledRun; 2]) -> Vec<String> {
    let mut sentences = Vec::new();
    for kind in CHANGES.iter().filter(|kind| kind.name != change.kind) {
        if let [Some(before), Some(after)] =
            sides.map(|side| kind.value_in(&side.world, &change.target))
            && before != after
        {
            let name = kind.api_name().unwrap_or(kind.name);
            let [before, after] = [before, after].map(|value| kind.format(&value));
            sentences.push(format!("{name} also changes, from {before} to {after}."));
        }
    }
    sentences
}

/// Returns the sentence that names the streams whose first leader differs, although that was not asked for.
fn other_leaders(others: &[OtherLeader]) -> Option<String> {
    let clause = |OtherLeader { stream, original, changed }: &OtherLeader| {
        format!("{changed} leads {stream} at first (originally {original})")
    };
    let clauses: Vec<String> = others.iter().map(clause).collect();
    (!clauses.is_empty()).then(|| format!("In the changed run, {}.", list(&clauses)))
}

/// Returns the sentence that names the servers which a change has chosen by their roles.
fn hit_servers(remarks: &[Remark]) -> Option<String> {
    let hit = remarks.iter().filter_map(|remark| match &remark.kind {
        RemarkKind::Redirected(name) => Some(name.split_once('/')?.1.to_owned()),
        _ => None,
    });
    let mut servers: Vec<String> = hit.collect();
    servers.sort();
    (!servers.is_empty()).then(|| format!("The fault hits {}.", list(&servers)))
}

/// Returns a sentence for each action that went differently in the changed run, without duplicates. The
/// sentence for actions that only hit other processes (`MOVED`) comes last.
fn for_actions(original: &RecordedRun, remarks: &[Remark]) -> Vec<String> {
    let warned = first_failure(remarks);
    let mut remarks: Vec<&Remark> = remarks.iter().filter(|it| Some(*it) != warned).collect();
    remarks.sort_by_key(|remark| matches!(remark.kind, RemarkKind::Moved(_)));
    let mut sentences: Vec<String> = Vec::new();
    for remark in remarks {
        let action = action_words(original, remark).unwrap_or_else(|| "A setup request".to_owned());
        let sentence = match &remark.kind {
            RemarkKind::Skipped(why) => format!("{action} no longer applies: {why}."),
            RemarkKind::Failed(why) | RemarkKind::Refused { why, .. } => {
                format!("{action} fails: {why}.")
            }
            RemarkKind::NeedlessRetry => {
                format!("{action} is acknowledged, so it is not retried.")
            }
            RemarkKind::Redirected(_) | RemarkKind::MissesReplicas { .. } => continue,
            RemarkKind::Overridden => format!("{action} no longer changes this setting."),
            RemarkKind::OtherLibrary(change) => describe_library_change(change),
            RemarkKind::Moved(_) => MOVED.to_owned(),
        };
        if sentences.contains(&sentence) {
            continue;
        }
        if sentences.len() == MAX_ACTION_REMARKS {
            sentences.push("Other actions also differ but are not listed.".to_owned());
            break;
        }
        sentences.push(sentence);
    }
    sentences
}
