//! Causes in the last thing that has happened to a stream, which leaves no sign in its state: why it has
//! nothing new, although something was published or has changed.

use windtunnel_console::capitalized;
use windtunnel_engine::kernel::Span;
use windtunnel_engine::nats::api::Storage;
use windtunnel_engine::server::{Note, Removal};
use windtunnel_engine::world::bucket::BucketKind;
use windtunnel_engine::world::{StreamView, World};

use super::explanation::{Explanation, Found, notes_of};
use super::stream_ref::StreamRef;

/// The reason why a stream has nothing new.
#[derive(Debug, Clone, PartialEq, Eq)]
#[expect(missing_docs, reason = "the sentences in `explain` say what the fields mean")]
pub enum Absence {
    /// The latest publish had the ID of the message `seq`.
    KnownId { stream: StreamRef, seq: u64, window: Span },
    /// A value of a watched bucket has expired without a marker.
    NoMarker { stream: StreamRef },
    /// The stream was at the sequence `was`, and is back at `is`.
    Lost { stream: StreamRef, storage: Storage, was: u64, is: u64 },
}

impl Absence {
    pub(super) fn explain(&self) -> Explanation {
        match self {
            Self::KnownId { stream, seq, window } => Explanation::new(format!(
                "The latest publish was not stored: it had the same ID as message {seq}. {} \
                 remembers an ID for its `duplicate_window` of {window}, even if the message \
                 is gone.",
                capitalized(&stream.to_string())
            ))
            .clue(stream.info(), "Duplicate Window"),
            Self::NoMarker { stream } => Explanation::new(format!(
                "A value of {stream} has expired, but watchers are not told. Without a \
                 `subject_delete_marker_ttl`, it stores no marker for that."
            )),
            Self::Lost { stream, storage, was, is } => {
                let why = match storage {
                    Storage::Memory => "Its `storage` is `memory`, which a restart empties.",
                    Storage::File => "The later messages were not on the disk after a fault.",
                };
                Explanation::new(format!(
                    "The last sequence of {stream} was {was}, and is {is} now. {why}"
                ))
                .clue(stream.info(), "Last Sequence")
            }
        }
    }
}

/// Explains the last thing that has happened to the messages of a working stream, if its state hides that.
pub(super) fn latest(world: &World, view: &StreamView<'_>) -> Option<Found<Absence>> {
    let config = view.config()?;
    let stream = StreamRef::of(world, view);
    let (event, note) = notes_of(world, view).find(|(_, note)| {
        matches!(
            note,
            Note::Stored { .. }
                | Note::Duplicate { .. }
                | Note::Removed { reason: Removal::Age, .. }
                | Note::StreamDeleted { .. }
        )
    })?;
    let last = view.replicas.iter().map(|replica| replica.stream.store().last_seq()).max()?;
    let cause = match note {
        Note::Duplicate { seq, .. } => {
            Absence::KnownId { stream, seq: *seq, window: config.duplicate_window()? }
        }
        // After a restart, a replica gets its messages back from its log.
        Note::Stored { seq, .. } if *seq > last && view.is_caught_up() => {
            Absence::Lost { stream, storage: config.storage, was: *seq, is: last }
        }
        Note::Removed { .. } if config.delete_marker_ttl().is_none() && is_watched(world, view) => {
            Absence::NoMarker { stream }
        }
        _ => return None,
    };
    Some(Found { cause, moment: Some(event) })
}

fn is_watched(world: &World, view: &StreamView<'_>) -> bool {
    matches!(BucketKind::of_name(view.name), Some(BucketKind::Bucket(_)))
        && world.consumers_of(view.cluster, view.name).iter().any(|consumer| {
            !consumer.is_hidden()
                && world
                    .consumer_info(view.cluster, view.name, consumer.name)
                    .is_some_and(|info| info.push_bound)
        })
}
