//! The consumers that a promotion leaves behind: a mirror copies only messages.

use windtunnel_engine::nats::time::go_duration;
use windtunnel_engine::world::bucket::BucketKind;
use windtunnel_engine::world::{ConsumerView, World};
use windtunnel_query::copies::promotion::{FormerOrigin, Promoted};
use windtunnel_text::list;

use super::step::{Advice, AdviceStep, named};

const CREATE_PULL: &str = "consumer add {stream} ?{name} --deliver=?{start} --filter={filter} --ack={ack} \
    --wait={wait} --max-deliver={max_deliver} --max-pending={max_pending} --pull --defaults";
const CREATE_PUSH: &str = "consumer add {stream} ?{name} --deliver=?{start} --filter={filter} --ack={ack} \
    --wait={wait} --max-deliver={max_deliver} --max-pending={max_pending} --target={target} \
    --deliver-group={group} --defaults";

/// Adds a note that consumers do not move with a promotion, and a step that creates the first missing one.
pub(super) fn advise(world: &World, promoted: &Promoted<'_>, advice: &mut Advice) {
    let (FormerOrigin::Old(origin), None) =
        (&promoted.origin, BucketKind::from_stream_name(promoted.stream.name))
    else {
        return;
    };
    let present = world.consumers_of(promoted.stream.cluster, promoted.stream.name);
    let mut left_behind = world.consumers_of(origin.cluster, origin.name);
    left_behind.retain(|old| {
        let names = [old.name.to_string(), new_name(world, promoted, old)];
        old.config().is_some_and(|config| config.is_durable() && !config.sourcing)
            && !present.iter().any(|existing| names.iter().any(|name| **existing.name == **name))
    });
    let Some(first) = left_behind.first() else {
        return advice.notes.push("Consumers do not move with a promotion.".to_owned());
    };
    let names: Vec<String> = left_behind.iter().map(|old| old.name.to_string()).collect();
    advice.notes.push(format!(
        "Consumers do not move with a promotion: only {} has {}.",
        named(world, origin),
        list(&names)
    ));
    if let Some(step) = create_step(world, promoted, first) {
        advice.offer(step);
    }
}

/// Returns the name for the successor of a consumer. The subject of an ack names stream and consumer, but no
/// domain: if both were the same, one ack would count in both regions (recorded in `domain-stored-twice`).
fn new_name(world: &World, promoted: &Promoted<'_>, old: &ConsumerView<'_>) -> String {
    if old.stream == promoted.stream.name {
        format!("{}-{}", old.name, world.past().cluster_name(promoted.stream.cluster))
    } else {
        old.name.to_string()
    }
}

/// Returns the step that creates a consumer like one of the old origin.
fn create_step(
    world: &World,
    promoted: &Promoted<'_>,
    old: &ConsumerView<'_>,
) -> Option<AdviceStep> {
    let config = old.config()?;
    let info = world.consumer_info(old.cluster, old.stream, old.name)?;
    // Starts no later than just after the promotion: from there on, the two streams have different messages
    // at the same sequences.
    let start = info.ack_floor.stream_seq.min(promoted.seq).saturating_add(1);
    let note = format!(
        "The new consumer does not know what {} has processed. Where should it start? If it starts at \
         {start}, it continues after the messages that were acknowledged there. With all, it repeats them. \
         With new, it skips everything that is stored now.",
        old.name
    );
    let ack = serde_json::to_value(config.ack_policy).ok()?;
    // Without `--pull` or a target, the real CLI asks for one.
    let line = if config.deliver_subject.is_empty() { CREATE_PULL } else { CREATE_PUSH };
    let step = AdviceStep::on(&promoted.stream, "Create consumer {name}", line)
        .with("name", new_name(world, promoted, old))
        .with("start", start)
        .with("filter", config.filters().collect::<Vec<_>>().join(","))
        .with("ack", ack.as_str()?)
        .with("wait", go_duration(config.ack_wait.unsigned_abs()))
        .with("max_deliver", config.max_deliver)
        .with("max_pending", config.max_ack_pending)
        .with("target", &config.deliver_subject)
        .with("group", &config.deliver_group);
    let starts = vec![start.to_string(), "all".to_owned(), "new".to_owned()];
    Some(step.with_choices("deliver", starts).with_note(note))
}
