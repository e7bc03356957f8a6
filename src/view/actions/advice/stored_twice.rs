//! The two cures for a publish that is stored in two regions: keep its subject off the link between them, or
//! give one of the streams other subjects.

use crate::nats::subject::overlaps;
use crate::view::query::overlap::Overlap;
use crate::world::{StreamView, World};

use super::step::{Advice, Step, named, region, subjects};

const RENAME: &str = "stream edit {stream} --subjects=?{subjects} --force";

/// Explains why another stream stores the same publishes, and offers the cures.
pub(super) fn advise(
    world: &World,
    stream: &StreamView<'_>,
    overlap: &Overlap<'_>,
    advice: &mut Advice,
) {
    let Overlap { other, subject, link } = overlap;
    let (name, other) = (named(world, stream), named(world, other));
    advice.notes.push(format!(
        "One publish is stored twice: {other} listens to `{subject}` too, and the leaf link between {} and \
         {} carries it. Servers refuse overlapping subjects only within one JetStream domain.",
        link.from, link.to
    ));
    let own = |it: &String| match overlaps(it, subject) {
        true => format!("{}.{it}", region(world, stream.cluster)),
        false => it.clone(),
    };
    let own: Vec<String> = subjects(stream).iter().map(own).collect();
    let note = format!(
        "Give {name} subjects that {other} does not have. Its publishers must use the new subjects."
    );
    let rename = Step::on(stream, "Change subjects", RENAME).with("subjects", own.join(","));
    advice.offer(rename.says(note));
}
