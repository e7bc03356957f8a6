//! The two fixes for a publish that is stored in two regions: keep its subject off the link between them, or
//! give one of the streams other subjects.

use std::collections::BTreeSet;

use windtunnel_engine::nats::subject::overlaps;
use windtunnel_engine::world::{StreamView, World};
use windtunnel_query::streams::overlap::Overlap;

use super::step::{Advice, AdviceStep, named};

const DENY: &str = "region deny {leaf} {hub} {denied}";
const RENAME: &str = "stream edit {stream} --subjects=?{subjects} --force";

/// Explains why another stream stores the same publishes, and offers both fixes.
pub(super) fn advise(
    world: &World,
    stream: &StreamView<'_>,
    overlap: &Overlap<'_>,
    advice: &mut Advice,
) {
    let Overlap { other, subject, link } = overlap;
    let name = named(world, stream);
    let other = named(world, other);
    advice.notes.push(format!(
        "One publish is stored twice: {other} listens on `{subject}` too, and the leaf link between {} \
         and {} carries it. Servers refuse overlapping subjects only within one JetStream domain.",
        link.from, link.to
    ));
    let note = format!(
        "Each side of the link then stores only what is published there. Mirrors and sources still copy \
         these messages. An app can no longer publish on {subject} to the other side."
    );
    // The command replaces the whole list, so it has to repeat the subjects that are denied already.
    let denied = link.deny_imports.iter().chain(&link.deny_exports).map(String::as_str);
    let denied = Vec::from_iter(denied.chain([*subject]).collect::<BTreeSet<_>>()).join(",");
    let deny = AdviceStep::on(stream, "Keep {subject} off the link", DENY).with("subject", subject);
    advice.offer(
        deny.with("leaf", &link.from).with("hub", &link.to).with("denied", denied).with_note(note),
    );
    let with_region_prefix = |it: &String| {
        if overlaps(it, subject) {
            format!("{}.{it}", world.past().cluster_name(stream.cluster))
        } else {
            it.clone()
        }
    };
    let new_subjects: Vec<String> = stream.subjects().iter().map(with_region_prefix).collect();
    let note = format!(
        "Give {name} subjects that {other} does not have. Its publishers must use the new subjects."
    );
    let rename =
        AdviceStep::on(stream, "Change subjects", RENAME).with("subjects", new_subjects.join(","));
    advice.offer(rename.with_note(note));
}
