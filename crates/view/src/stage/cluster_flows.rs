//! Flows between clusters whose streams are not drawn: all flows between the same two clusters are one line,
//! from panel to panel, with an arrowhead at each end where messages arrive.

use std::collections::BTreeMap;

use crate::base::format::count;
use crate::layout::edges::EdgeRouter;
use crate::layout::labels::LabelPlacer;
use crate::model::{FlowLine, Rect};
use crate::query::flow::Flow;

use super::StageContext;
use super::flows::{common_status, line, plate, words};

/// The flows between two clusters: first those from the first to the second.
pub(super) type Pairs<'a> = BTreeMap<(usize, usize), [Vec<&'a Flow<'a>>; 2]>;

/// Draws the lines. Those in `over` lie above them.
pub(super) fn draw(
    view: StageContext<'_>,
    placer: &mut LabelPlacer,
    ways: &EdgeRouter<'_>,
    walls: &[Rect],
    pairs: &Pairs<'_>,
    over: &[FlowLine],
) -> Vec<FlowLine> {
    let ends: Vec<(usize, usize)> = pairs.keys().copied().collect();
    let laid = ways.joins(&ends);
    let mut lines = Vec::new();
    for (((a, b), [there, back]), mut points) in pairs.iter().zip(laid) {
        let flows: Vec<&Flow<'_>> = there.iter().chain(back).copied().collect();
        if there.is_empty() {
            points.reverse();
        }
        let Some(mut line) = line(view, &flows, points) else { continue };
        line.both = !there.is_empty() && !back.is_empty();
        let words = words(&line, &flows, false, false);
        if flows.len() > 1 {
            let [a, b] = [*a, *b].map(|cluster| view.names.cluster(cluster));
            let all = count(flows.len() as u64, "stream");
            let (said, _) = common_status(&flows);
            let said = said.first().map_or("", String::as_str);
            line.a11y = format!("{all} copied between {a} and {b}, {said}: {}", line.a11y);
        }
        line.plate = plate(placer, walls, over, &line, &words);
        lines.push(line);
    }
    lines
}
