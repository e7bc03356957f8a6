//! Stories about sequences under which a promoted mirror and its former origin have different messages.

use std::sync::Arc;

use super::words::Word;
use super::{Context, Template, warning};

/// Returns the story of a stored message, if the other stream has a different one under its sequence.
pub(super) fn stored<'a>(
    cx: &Context<'a>,
    stream: &'a Arc<str>,
    subject: &'a str,
    seq: u64,
) -> Option<Template<'a>> {
    let all = cx.names().world().divergences();
    let mut differing = all.iter().filter(|divergence| divergence.differs(seq));
    let other = differing.find_map(|one| one.other(cx.cluster(), stream))?;
    let seq = Word::Number(seq);
    let words =
        [cx.stream(stream), Word::The(subject), seq, Word::Stream(other.cluster, other.name), seq];
    warning(89, "differs|{} stores {} as message {}. {} has a different message {}", &words)
}

/// Returns the story of a former origin that works again, if some of its sequences differ.
pub(super) fn returns<'a>(cx: &Context<'a>, stream: &str) -> Option<Template<'a>> {
    cx.names().world().divergences().iter().find_map(|divergence| {
        let (origin, promoted) = (&divergence.origin, &divergence.promoted);
        let is_it = origin.cluster == cx.cluster() && **origin.name == *stream;
        let mut seqs = divergence.seqs();
        let first = seqs.next().filter(|_| is_it)?;
        let (text, number) = match seqs.count() as u64 {
            0 => {
                ("differs|{} is back. Its message {} is not the same as in {}", Word::Number(first))
            }
            more => (
                "differs|{} is back. {} of its sequence numbers hold other messages than in {}",
                Word::Spelled(more + 1),
            ),
        };
        let [origin, promoted] =
            [origin, promoted].map(|side| Word::Stream(side.cluster, side.name));
        warning(94, text, &[origin, number, promoted])
    })
}
