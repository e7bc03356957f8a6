//! Tells learners why a lesson has left their world.

use windtunnel_engine::world::bucket::BucketKind;
use windtunnel_engine::world::{Fault, StreamView, World};
use windtunnel_query::streams::stream_content::state;
use windtunnel_text::{count, list};

/// The most differences that are named.
const MAX_DIFFERENCES: usize = 2;

/// Returns the note for a lesson that continues in the `reference` world instead of the learner's. Both
/// worlds are at the same place of the lesson.
pub(super) fn explain(learner: &World, reference: &World) -> String {
    let mut differences = describe_extra_faults(learner, reference);
    if differences.is_empty() {
        differences.extend(
            reference
                .streams()
                .iter()
                .filter_map(|expected| describe_stream_difference(learner, expected)),
        );
    }
    differences.truncate(MAX_DIFFERENCES);
    if differences.is_empty() {
        return "This step would go differently after your changes, so the lesson continues without them."
            .to_owned();
    }
    format!(
        "In your cluster, {}. This step would go differently there, so the lesson continues without your \
         changes.",
        list(&differences)
    )
}

/// Returns the learner's faults, if there are more than the lesson has injected itself.
fn describe_extra_faults(learner: &World, reference: &World) -> Vec<String> {
    let mut faults = learner.faults();
    let reference = reference.faults();
    if faults.len() <= reference.len() {
        return Vec::new();
    }
    faults.retain(|fault| !reference.contains(fault));
    faults.iter().map(Fault::state).collect()
}

/// Returns how a stream differs in the learner's world, if it does.
fn describe_stream_difference(learner: &World, expected: &StreamView<'_>) -> Option<String> {
    let bucket = BucketKind::from_stream_name(expected.name);
    let name = bucket.map_or(&**expected.name, BucketKind::name);
    let Some(found) = learner.stream(expected.cluster, expected.name) else {
        return Some(format!("{name} is missing"));
    };
    let messages = |view: &StreamView<'_>| Some(state(view.best()?.stream).messages);
    let actual_count = messages(&found)?;
    let expected_count = messages(expected)?;
    (actual_count != expected_count).then(|| {
        format!("{name} has {} instead of {expected_count}", count(actual_count, "message"))
    })
}
