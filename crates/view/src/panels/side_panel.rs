//! The place of the inspector over the stage: away from the selected thing, and below the buttons of
//! applications. All lengths are in pixels, from the stage's upper left corner.

use crate::model::Rect;

/// The width that the panel usually covers with its margins: see the style sheet.
const USUAL: f64 = 360.0;
/// The least width and height in which it is still useful.
const NARROWEST: f64 = 260.0;
const LOWEST: f64 = 220.0;

/// The place of the panel. A phone has it at the top or the bottom, other screens at a side.
#[derive(Debug, Clone, Copy, PartialEq, Default)]
pub struct Place {
    /// True if it is at the left side.
    pub left: bool,
    /// The free width between the thing and that side; none if that is too little.
    pub width: Option<f64>,
    /// The height that it leaves free above itself, at that side.
    pub below: f64,
    /// True if a phone has it at the top.
    pub top: bool,
    /// The free height between the thing and that edge.
    pub room: f64,
}

impl Place {
    /// Returns the place away from a thing, which leaves these buttons in reach if the stage is high enough.
    pub fn away_from(thing: Rect, buttons: &[Rect], stage: Rect) -> Self {
        let before = thing.x;
        let after = stage.w - thing.right();
        let above = thing.y;
        let under = stage.h - thing.bottom();
        // Messages are at the left, so below an application it hides less than at the other side.
        let is_under = after < USUAL && under >= LOWEST.max(0.7 * stage.h);
        // A thing as wide as the stage has its name, its switch and its first messages at the left.
        let left = !is_under && after < USUAL && before > after && before > USUAL / 2.0;
        let width =
            Some(if left { before } else { after }).filter(|free| !is_under && *free >= NARROWEST);
        let w = width.map_or(USUAL, |free| free.min(USUAL));
        let column = Rect::new(if left { 0.0 } else { stage.w - w }, 0.0, w, stage.h);
        let covered = buttons.iter().filter(|button| button.overlaps(&column)).map(Rect::bottom);
        let below = covered
            .filter(|bottom| stage.h - bottom >= LOWEST)
            .fold(if is_under { thing.bottom() } else { 0.0 }, f64::max);
        Self { left, width, below, top: above > under, room: above.max(under) }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const PUBLISH: Rect = Rect::new(170.0, 18.0, 28.0, 28.0);

    #[test]
    fn neither_a_server_nor_a_button_is_covered_wherever_the_server_is() {
        for stage in [Rect::new(0.0, 0.0, 1280.0, 520.0), Rect::new(0.0, 0.0, 700.0, 320.0)] {
            for step in 0..60 {
                let thing = Rect::new(stage.w * f64::from(step) / 64.0, 120.0, 50.0, 60.0);
                let place = Place::away_from(thing, &[PUBLISH], stage);
                let w = place.width.unwrap().min(USUAL);
                let panel =
                    Rect::new(if place.left { 0.0 } else { stage.w - w }, place.below, w, stage.h);
                assert!(!panel.overlaps(&thing.grow(-0.1)), "{thing:?}: {place:?}");
                assert!(!panel.overlaps(&PUBLISH), "{thing:?}: {place:?}");
            }
        }
    }

    #[test]
    fn it_stands_below_a_worker_at_the_right() {
        let worker = Rect::new(1016.0, 14.0, 236.0, 60.0);
        let place = Place::away_from(worker, &[PUBLISH], Rect::new(0.0, 0.0, 1280.0, 520.0));
        assert_eq!((place.left, place.below), (false, worker.bottom()));
    }

    #[test]
    fn it_has_the_whole_height_at_the_right_of_a_wide_stream() {
        let tape = Rect::new(50.0, 300.0, 1180.0, 60.0);
        let stage = Rect::new(0.0, 0.0, 1280.0, 520.0);
        let place = Place::away_from(tape, &[PUBLISH], stage);
        assert_eq!((place.left, place.width, place.below), (false, None, 0.0));
    }
}
