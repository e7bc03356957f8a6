//! Stories about streams: their replicas and leaders, and the messages they store, reject and remove.

use std::sync::Arc;

use crate::client::kv::Operation;
use crate::client::object::ObjectInfo;
use crate::client::{Call, Dialect};
use crate::jetstream::raft;
use crate::kernel::EventKind;
use crate::nats::api::Retention;
use crate::server::{Frame, Note, Removal, RouteOp};
use crate::view::caption::note::has_resigned;
use crate::view::query::bucket::Loss;
use crate::view::query::stream_content::newest;
use crate::world::bucket::{Place, Revision};

use super::asked::{Asked, is_routine};
use super::thing::noun;
use super::words::Word;
use super::{Scene, Tale, fate, reader, tell, warn};

pub(super) fn told<'a>(scene: &Scene<'a>, note: &'a Note) -> Option<Box<Tale<'a>>> {
    let me = Word::Me;
    match note {
        Note::Consumer { stream, consumer, what } => {
            reader::consumer(scene, stream, consumer, what)
        }
        Note::Sourcing { stream, origin, kind, what } => {
            reader::sourcing(scene, stream, origin, *kind, what)
        }
        Note::Campaigned { .. }
        | Note::Voted { .. }
        | Note::Elected { .. }
        | Note::LostLeadership { .. }
        | Note::QuorumLost { .. } => elects(scene, note),
        Note::StreamCreated { stream } if is_only_copy(scene, stream) => {
            tell(72, "ready|{} is ready", &[scene.stream(stream)])
        }
        Note::StreamUpdated { stream } if leads(scene, stream) => {
            tell(72, "changed|{} has a new configuration", &[scene.stream(stream)])
        }
        // The last server that had it.
        Note::StreamDeleted { stream } if scene.view(stream).is_none() => {
            tell(72, "deleted|{} is deleted", &[Word::Code(stream)])
        }
        // Repeated actions of an application.
        Note::Proposed { .. } | Note::Appended { .. } if is_routine(scene, None) => None,
        Note::Committed { .. } | Note::Stored { .. } if is_routine(scene, Some(true)) => None,
        Note::Rejected { .. } if is_routine(scene, Some(false)) => None,
        Note::Proposed { group, .. } => {
            let subject = copied(scene)?;
            let what = Word::The(subject);
            if scene.names().world().topology().clusters.len() > 1 {
                let words = [scene.stream(stream_of(scene, group)?), what];
                return tell(74, "stored|{} takes {}, and copies it to its other servers", &words);
            }
            tell(34, "copies|{} copies {} to {}", &[me, what, Word::Receivers])
        }
        Note::Appended { .. } => {
            let (subject, is_old) = arrived(scene)?;
            let words = [me, Word::The(subject)];
            match is_old {
                true => tell(58, "{} catches up|{} catches up with the others", &words),
                false => tell(14, "{} has a copy|{} has a copy of {}", &words),
            }
        }
        Note::Committed { .. } => {
            let (stream, seq) = scene.step.server_note(|note| match note {
                Note::Stored { stream, seq, .. } => Some((stream, *seq)),
                _ => None,
            })?;
            is_stored(scene, stream, seq)
        }
        Note::Stored { stream, seq, .. } if is_only_copy(scene, stream) => {
            is_stored(scene, stream, *seq)
        }
        Note::Duplicate { stream, seq } => {
            let text =
                "duplicate|{} has this message already: it is message {}. It is not stored again";
            tell(86, text, &[scene.stream(stream), Word::Number(*seq)])
        }
        Note::Unwanted { stream, .. } => {
            let text = "not kept|No consumer wants the message, so {} does not keep it";
            tell(88, text, &[scene.stream(stream)])
        }
        Note::Rejected { stream, description, .. } => match Loss::of(scene.names(), scene.event) {
            Some(loss) => lost(scene, stream, &loss),
            None => {
                let words = [scene.stream(stream), Word::Code(description)];
                warn(86, "rejected|{} rejects the message: {}", &words)
            }
        },
        Note::Removed { stream, first_seq, count, reason } if leads(scene, stream) => {
            removed(scene, stream, *first_seq, *count, *reason)
        }
        _ => None,
    }
}

/// Returns the story of an election, or of lost leadership.
fn elects<'a>(scene: &Scene<'a>, note: &'a Note) -> Option<Box<Tale<'a>>> {
    let words = [Word::Me, Word::Plain(scene.cluster(), stream_of(scene, note.group()?)?)];
    let [me, stream] = words;
    match note {
        Note::Campaigned { term: 1, .. } => {
            tell(30, "{} asks for votes|{} needs a leader, so {} asks for votes", &[stream, me])
        }
        Note::Campaigned { group, .. } if has_resigned(scene.names(), scene.event, group) => {
            tell(40, "{} asks for votes|{} needs a new leader, so {} asks for votes", &[stream, me])
        }
        Note::Campaigned { .. } => {
            let text = "{} asks for votes|{} has not heard from the leader, so it asks for votes";
            tell(40, text, &words)
        }
        Note::Voted { candidate, .. } => {
            tell(24, "{} votes|{} votes for {}", &[me, Word::Who(*candidate)])
        }
        Note::Elected { term: 1, .. } => {
            tell(80, "{} leads|{} is ready. Its leader is {}", &[stream, me])
        }
        Note::Elected { .. } => match fate::unanswered(scene) {
            None => tell(90, "{} leads|{} leads {} now", &words),
            Some((message, by, has_given_up)) => {
                let words = [me, stream, Word::The(&message.subject), Word::Who(by)];
                match has_given_up {
                    true => {
                        let text =
                            "{} leads|{} leads {} now. {} is stored, although {} never got an ack";
                        tell(90, text, &words)
                    }
                    false => {
                        let text = "{} leads|{} leads {} now. {} is stored, although {} still waits for \
                                    the ack";
                        tell(90, text, &words)
                    }
                }
            }
        },
        Note::LostLeadership { .. } => warn(74, "{} steps down|{} no longer leads {}", &words),
        _ => {
            let text = "no majority|{} cannot reach a majority, so {} takes nothing new";
            warn(88, text, &words)
        }
    }
}

/// Returns the story of a stored message.
fn is_stored<'a>(scene: &Scene<'a>, stream: &'a Arc<str>, seq: u64) -> Option<Box<Tale<'a>>> {
    let message = scene.message(stream, seq)?;
    let copies = scene.view(stream)?.replicas.len() as u64;
    let (of, revision) = (scene.stream(stream), Word::Number(seq));
    let majority = [Word::Spelled(copies / 2 + 1), Word::Spelled(copies)];
    let [most, all] = majority;
    // If there are several clusters, it is enough that the stream takes it.
    let is_alone = scene.names().world().topology().clusters.len() == 1;
    let by_majority = if is_alone { 72 } else { 30 };
    match Place::of(&message.subject) {
        Some(Place::Key { .. }) if Revision::of(message).reason().is_some() => {
            let text = "expired|{} has expired, and {} stores a marker in its place";
            tell(86, text, &[Word::Name(&message.subject), of])
        }
        Some(Place::Key { .. }) if copies == 1 => {
            tell(68, "stored|{} stores the change as revision {}", &[of, revision])
        }
        Some(Place::Key { .. }) => {
            let text = "stored|{} of {} servers have the change, so it is stored as revision {}";
            tell(by_majority, text, &[most, all, revision])
        }
        Some(Place::Chunk { .. }) => {
            let view = scene.view(stream)?;
            let here = newest(view.best()?.stream).filter(|other| other.subject == message.subject);
            let (asked, here) = (Asked::of(scene)?, here.count() as u64);
            let (Call::Upload(upload), Call::Object(whole)) =
                (&*asked.op.call, &*asked.whole().op.call)
            else {
                return None;
            };
            let all = asked.op.uploaded()?.1 - u64::from(upload.then.is_some());
            let words = [Word::Code(&whole.name), Word::Number(here), Word::Number(all)];
            let weight = if here == all { 66 } else { 22 };
            tell(weight, "chunks|{}: chunk {} of {} is stored", &words)
        }
        Some(Place::Meta { .. }) => {
            let object = Word::Name(&message.subject);
            match ObjectInfo::read(&message.payload, Dialect::Python).is_ok_and(|it| it.deleted) {
                true => tell(84, "deleted|{} is deleted", &[object]),
                false => {
                    let text = "complete|The description is stored as well, so {} is complete";
                    tell(84, text, &[object])
                }
            }
        }
        None => {
            let what = Word::The(&message.subject);
            if copies == 1 {
                return tell(68, "stored|{} stores {} as message {}", &[of, what, revision]);
            }
            let text = "stored|{} of {} servers have {}, so it is stored: message {} of {}";
            let stored = || tell(by_majority, text, &[most, all, what, revision, of]);
            fate::survives(scene, message).or_else(stored)
        }
    }
}

/// Returns the story of an update that was rejected because another client changed the key first.
fn lost<'a>(scene: &Scene<'a>, stream: &str, loss: &Loss) -> Option<Box<Tale<'a>>> {
    let late = Word::Who(loss.by);
    let found = loss.found.unwrap_or(0);
    // The subject in the trace lives as long as the world.
    let key = Word::Name(rejected(scene)?);
    let [now, last] = [Word::Number(found), Word::Number(loss.expected)];
    match (fate::writer(scene, stream, found), loss.expected) {
        (None, 0) => warn(88, "too late|{} already exists, so {} cannot create it", &[key, late]),
        (Some(first), 0) => {
            let text = "too late|{} created {} first, so {} is too late";
            warn(88, text, &[Word::Who(first), key, late])
        }
        (Some(first), _) if first == loss.by => {
            let text = "too late|{} changed {} already: it is at revision {} now. So the update of revision \
                        {} is rejected";
            warn(90, text, &[late, key, now, last])
        }
        (Some(first), _) => {
            let text = "too late|{} changed {} first. It is at revision {} now, so {}'s update of revision \
                        {} is rejected";
            warn(90, text, &[Word::Who(first), key, now, late, last])
        }
        (None, _) => {
            let text = "too late|{} has changed, so {}'s update of revision {} is rejected";
            warn(90, text, &[key, late, last])
        }
    }
}

fn removed<'a>(
    scene: &Scene<'a>,
    stream: &'a Arc<str>,
    seq: u64,
    count: u64,
    reason: Removal,
) -> Option<Box<Tale<'a>>> {
    let subject = scene.subject(stream, seq);
    let view = scene.view(stream)?;
    let config = view.config()?;
    let (name, key) = (scene.stream(stream), Word::Name(subject));
    let what = if count == 1 { Word::Item(subject, seq) } else { Word::Some("", count) };
    let place = Place::of(subject);
    // The message stored in the same step.
    let newer = scene.step.server_note(|note| match note {
        Note::Stored { subject, .. } => Some(&**subject),
        _ => None,
    });
    match (reason, place) {
        (Removal::Age, Some(Place::Key { .. })) => {
            let old = Revision::of(scene.message(stream, seq)?);
            let words = [key, Word::Wait(old.expires(config)?.1)];
            match old.operation {
                Operation::Put => {
                    tell(86, "expired|No one has written {} for {}, so it expires", &words)
                }
                _ => tell(64, "marker removed|The marker of {} is removed after {}", &words),
            }
        }
        (Removal::Age, _) => tell(78, "too old|{} deletes {}: too old", &[name, what]),
        (Removal::Rollup, Some(Place::Key { .. })) => match newer? {
            by if by == subject => {
                let text = "purged|{} is purged, and its old values are deleted: {}";
                tell(84, text, &[key, what])
            }
            by => {
                let text = "deleted|The purge of {} matches other keys as well: {} are deleted";
                warn(90, text, &[Word::Name(by), what])
            }
        },
        // Every change removes the old value of a key, or an object's old description.
        (Removal::Limit, _) if newer.is_some_and(|newer| Place::of(newer).is_some()) => None,
        (Removal::Rollup, _) => None,
        (Removal::Limit, _) if newer == Some(subject) && config.max_msgs_per_subject > 0 => {
            let most = config.max_msgs_per_subject.unsigned_abs();
            let text = match most {
                1 => "removed|{} keeps only the newest message of {}, so it deletes {}",
                _ => "removed|{} keeps only the newest messages of {}, so it deletes {}",
            };
            tell(84, text, &[name, Word::Code(subject), what])
        }
        (Removal::Limit, _) => {
            tell(84, "removed|{} is full, so it deletes {}, the oldest", &[name, what])
        }
        (Removal::Consumed, _) if config.retention == Retention::Interest => {
            let text = "removed|No consumer needs {} any longer, so {} deletes {}";
            let it = Word::Said(if count == 1 { "it" } else { "them" });
            tell(78, text, &[what, name, it])
        }
        (Removal::Consumed, _) => tell(70, "removed|{} deletes {}", &[name, what]),
        (Removal::Purged, Some(Place::Chunk { .. })) => {
            let Call::Object(object) = &*Asked::of(scene)?.whole().op.call else { return None };
            let object = Word::Code(&object.name);
            tell(83, "removed|{} deletes the old chunks of {}", &[name, object])
        }
        (Removal::Deleted | Removal::Purged, _) => {
            tell(83, "deleted|{} is deleted from {}", &[what, name])
        }
    }
}

/// Returns the subject of the rejected message.
fn rejected<'a>(scene: &Scene<'a>) -> Option<&'a str> {
    crate::view::query::causes::causes(scene.names(), scene.event.id).find_map(|cause| match &cause
        .kind
    {
        EventKind::Sent { frame, .. } => Some(&*frame.message()?.subject),
        _ => None,
    })
}

/// Returns the subject of the message that a leader copies to the others in this step. Chunks are left
/// out: only the progress of an upload is told.
fn copied<'a>(scene: &Scene<'a>) -> Option<&'a str> {
    let subject = scene.step.events().find_map(|event| match &event.kind {
        EventKind::Sent { frame, .. } => frame.copied_subject(),
        _ => None,
    });
    subject.filter(|subject| noun(subject) != "chunk")
}

/// Returns the subject of the message that a follower receives in this step, and whether it was committed
/// before.
fn arrived<'a>(scene: &Scene<'a>) -> Option<(&'a str, bool)> {
    scene.step.events().find_map(|event| {
        let EventKind::Arrived { sent, .. } = &event.kind else { return None };
        let (.., frame) = scene.names().sent(*sent)?;
        let subject = frame.copied_subject().filter(|subject| noun(subject) != "chunk")?;
        let Frame::Route(RouteOp::Raft(raft)) = frame else { return None };
        let raft::Message::Append { entries, commit, .. } = &raft.message else { return None };
        Some((subject, entries.last()?.index <= *commit))
    })
}

/// Returns the stream of a Raft group.
fn stream_of<'a>(scene: &Scene<'a>, group: &str) -> Option<&'a Arc<str>> {
    let cluster = scene.cluster();
    let streams = scene.names().world().streams();
    let found = streams
        .iter()
        .find(|view| view.cluster == cluster && view.group.is_some_and(|of| **of == *group));
    Some(found?.name)
}

/// Returns whether this happened at the leader of a stream: the same event at a follower is no news.
fn leads(scene: &Scene<'_>, stream: &str) -> bool {
    scene.view(stream).and_then(|view| view.leader()) == Some(scene.event.place)
}

fn is_only_copy(scene: &Scene<'_>, stream: &str) -> bool {
    let view = scene.view(stream);
    view.and_then(|view| view.config()).is_some_and(|config| config.num_replicas <= 1)
}
