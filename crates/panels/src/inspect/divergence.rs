//! The messages that a promoted mirror and its former origin have under the same sequence.

use windtunnel_engine::world::ClusterId;
use windtunnel_engine::world::results::DivergedStream;
use windtunnel_model::{Row, Section};
use windtunnel_query::Entity;
use windtunnel_query::names::Names;
use windtunnel_query::streams::stream_content::get;
use windtunnel_text::escaped;

use super::parts::{MAX_DATA_CHARS, row, table};

/// Returns what each side has under a sequence of a stream; nothing unless they differ.
pub(super) fn sections(
    names: Names<'_>,
    cluster: ClusterId,
    stream: &str,
    seq: u64,
) -> Vec<Section> {
    let divergences = names.world().divergences();
    let found = divergences
        .iter()
        .find(|divergence| divergence.other(cluster, stream).is_some() && divergence.differs(seq));
    let Some(divergence) = found else { return Vec::new() };
    let side = |side: &DivergedStream<'_>| {
        let message = get(side.stream, seq)?;
        let cluster = side.cluster;
        let stream = side.name;
        let place = format!("{stream} in {}", names.cluster(cluster));
        let cells =
            vec![place, message.subject.to_string(), escaped(&message.payload, MAX_DATA_CHARS)];
        let entity = Entity::message(cluster, stream, seq);
        Some(Row { entity: Some(entity), ..row(cells) })
    };
    let rows = [&divergence.origin, &divergence.promoted].into_iter().filter_map(side).collect();
    let why = format!(
        "Two different messages have the sequence number {seq}. Once a mirror is promoted, each stream \
         assigns its own sequence numbers."
    );
    vec![Section::Note(why), table("", vec!["Stream", "Subject", "Data"], rows, "")]
}
