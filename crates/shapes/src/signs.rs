//! Connects the signs on the stage with their entries in the glossary, which the page shows in a popup.

use windtunnel_lesson::glossary::find_terms;
use windtunnel_model::{Cell, CellKind, Label, Rect, Sign};

use super::shape::Shape;

/// The entry for the role of a server.
pub(crate) const ROLE: &str = "server-role";
/// The entry for the state of a cluster.
pub(crate) const HEALTH: &str = "region-status";
/// The entry for the state of a mirror or aggregate.
pub(crate) const COPY_STATE: &str = "badge-above-a-stream";
/// The entry for the signs on the narrow marks of a lane.
pub(crate) const LANE_SIGNS: &str = "lane-symbols";

/// Returns the id of a sign's entry in the glossary.
const fn entry_id(sign: Sign) -> &'static str {
    match sign {
        Sign::Leader => "crown",
        Sign::MetaLeader => "star",
        Sign::Gateway => "double-line-between-regions",
        Sign::LeafLink => "single-line-between-regions",
        Sign::CutOff => "red-band-behind-a-server",
        Sign::Dead => "cross-on-a-server",
        Sign::Paused => "hatched-server",
        Sign::ElectionTimer => "ring-that-runs-out-around-a-server",
        Sign::Current => "solid-revision",
        Sign::Solid => "solid-message",
        Sign::AckPending => "shrinking-bar-below-a-message",
        Sign::AckRing | Sign::Waiting | Sign::Missed => "marks-below-tokens",
        Sign::AwaitedAck => "ring-beside-a-publisher",
        Sign::MessageId => "id-below-a-message",
        Sign::ZoomedOut => "strokes-and-bars",
        Sign::Next => "pointer-in-a-lane",
        Sign::Cut => "gap-in-a-line",
        Sign::Feed => "arrow-between-streams",
        Sign::Retained => "message-with-a-cut-corner",
        Sign::Appended => "dashed-message",
        Sign::Missing => "missing-message",
        Sign::Unflushed => "small-ring-on-a-message",
        Sign::Unreachable => "hatched-message",
        Sign::LostMessage => "red-dashed-message",
        Sign::HarmedMessage => "red-message",
        Sign::Removed => "gap-between-messages",
        Sign::Old => "hollow-message",
        Sign::Marker => "dashed-value",
        Sign::Orphan => "red-dashed-chunk",
        Sign::Lost => "cross-beside-a-key",
        Sign::Damaged => "cracked-message",
        Sign::Differs => "message-with-a--sign",
    }
}

impl Shape {
    /// Names the entries of the glossary that explain this shape. `ids` are separated by spaces.
    pub(crate) fn explained_by(self, ids: &'static str) -> Self {
        self.attr("data-terms", ids)
    }

    /// Marks this shape as a sign, if there is one.
    pub(crate) fn sign(self, sign: impl Into<Option<Sign>>) -> Self {
        match sign.into() {
            Some(sign) => self.explained_by(entry_id(sign)),
            None => self,
        }
    }
}

/// Draws an invisible area around a sign that is too small to point at.
pub(crate) fn hit_area(rect: Rect) -> Shape {
    Shape::rect("sign-area", rect, 4.0).attr("fill-opacity", "0")
}

/// Draws a label that explains the terms in its text.
pub(crate) fn label_with_terms(label: &Label) -> Shape {
    let found = find_terms(&label.text);
    let ids: Vec<&str> = found.iter().map(|(_, entry)| entry.id.as_str()).collect();
    let shape = Shape::label(label);
    if ids.is_empty() { shape } else { shape.attr("data-terms", ids.join(" ")) }
}

/// Returns the sign that a cell shows; none for an ordinary message.
pub(crate) const fn cell_sign(cell: &Cell, is_unreachable: bool) -> Option<Sign> {
    Some(match cell.kind {
        _ if cell.is_gone_by_harm() => Sign::LostMessage,
        _ if is_unreachable => Sign::Unreachable,
        _ if cell.harm.is_some() => Sign::HarmedMessage,
        CellKind::Live | CellKind::Expected => return None,
        CellKind::Unflushed => Sign::Unflushed,
        CellKind::Retained => Sign::Retained,
        CellKind::Gap | CellKind::Hole => Sign::Removed,
        CellKind::Appended => Sign::Appended,
        CellKind::Missing => Sign::Missing,
        CellKind::Lost => Sign::LostMessage,
        CellKind::Tombstone => Sign::Marker,
        CellKind::Current => Sign::Current,
        CellKind::Old => Sign::Old,
        CellKind::Orphan => Sign::Orphan,
        CellKind::Damaged => Sign::Damaged,
    })
}

#[cfg(test)]
mod tests {
    use strum::VariantArray;
    use windtunnel_lesson::glossary::Entry;

    use super::*;

    #[test]
    fn the_glossary_explains_every_sign_of_the_legend_and_the_stage() {
        let ids = Sign::VARIANTS.iter().copied().map(entry_id);
        for id in ids.chain([ROLE, HEALTH, COPY_STATE, LANE_SIGNS]) {
            assert!(Entry::from_id(id).is_some(), "{id}");
        }
    }
}
