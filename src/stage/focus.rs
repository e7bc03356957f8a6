//! Moving the focus over the stage with the arrow keys: to the nearest part in that direction.

use windtunnel_model::Point;

use crate::browser::dom::{focus_first, query_all};

/// A part lies in a direction only if its centre is at least this many pixels further that way.
const MIN_ADVANCE: f64 = 4.0;

fn centre(element: &web_sys::Element) -> Point {
    let rect = element.get_bounding_client_rect();
    Point::new(rect.x() + rect.width() / 2.0, rect.y() + rect.height() / 2.0)
}

/// Returns the `data-entity` of the nearest part in the direction of an arrow key.
pub(crate) fn neighbour(from: &web_sys::Element, key: &str) -> Option<String> {
    let start = centre(from);
    let candidates = query_all(".stage__svg [data-stop]").into_iter().filter_map(|part| {
        let Point { x, y } = centre(&part);
        let (along, across) = match key {
            "ArrowRight" => (x - start.x, y - start.y),
            "ArrowLeft" => (start.x - x, y - start.y),
            "ArrowDown" => (y - start.y, x - start.x),
            _ => (start.y - y, x - start.x),
        };
        // The distance across the direction counts double.
        let distance = along + 2.0 * across.abs();
        (along >= MIN_ADVANCE).then_some((distance, part.get_attribute("data-entity")?))
    });
    candidates.min_by(|(a, _), (b, _)| a.total_cmp(b)).map(|(_, id)| id)
}

/// Puts the focus on a part.
pub(crate) fn focus(id: &str) {
    let selector = format!(".stage__svg [data-stop][data-entity=\"{id}\"]");
    focus_first(&selector);
}
