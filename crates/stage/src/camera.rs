//! Zooming and panning: the part of the stage's picture that is in view.
//!
//! All lengths are in the picture's units. The *window* is the stage's element; at zoom 1, a unit of the
//! window is a unit of the picture, and no text is smaller than 11 px.

use windtunnel_model::{Point, Rect, Stage};

/// The factor of one step of zooming.
const ZOOM_STEP: f64 = 1.25;
/// The largest zoom.
const MAX_ZOOM: f64 = 4.0;
/// The space around a thing that is brought into view.
const MARGIN: f64 = 24.0;
/// How much of the picture may be hidden at an edge without an overflow indicator.
const OVERFLOW_TOLERANCE: f64 = 10.0;

/// The user's zoom and pan. It outlasts changes of the picture and the window; [`Camera::viewport`] applies
/// their limits.
#[derive(Debug, Clone, Copy, PartialEq)]
pub struct Camera {
    zoom: f64,
    /// The point of the picture in the window's upper left corner.
    corner: Point,
}

impl Default for Camera {
    fn default() -> Self {
        Self { zoom: 1.0, corner: Point::default() }
    }
}

impl Camera {
    /// Shows the whole picture, also when it grows.
    pub const FIT: Self = Self { zoom: 0.0, corner: Point::new(0.0, 0.0) };

    /// Returns the viewport that this camera shows of a stage.
    pub fn viewport(self, stage: &Stage) -> Viewport {
        Viewport::new(self, stage.window, stage.bounds)
    }
}

/// The part of a picture that is in a window. It never leaves the picture; where that is smaller than the
/// window, it is centred.
#[derive(Debug, Clone, Copy, PartialEq)]
pub struct Viewport {
    /// The factor by which the picture is enlarged.
    pub zoom: f64,
    /// The part of the picture that is in view.
    pub visible: Rect,
    /// The area of the screen that shows the picture, in pixels.
    pub window: Rect,
    picture: Rect,
}

impl Viewport {
    fn new(camera: Camera, window: Rect, picture: Rect) -> Self {
        let zoom = camera.zoom.min(MAX_ZOOM).max(zoom_to_fit(window, picture));
        let w = window.w / zoom;
        let h = window.h / zoom;
        let clamp_or_centre =
            |at: f64, spare: f64| if spare > 0.0 { at.clamp(0.0, spare) } else { spare / 2.0 };
        let x = clamp_or_centre(camera.corner.x, picture.w - w);
        let y = clamp_or_centre(camera.corner.y, picture.h - h);
        Self { zoom, visible: Rect::new(x, y, w, h), window, picture }
    }

    /// Returns the point of the picture at a point of the window.
    pub fn to_picture(&self, at: Point) -> Point {
        Point::new(self.visible.x + at.x / self.zoom, self.visible.y + at.y / self.zoom)
    }

    /// Returns whether more of the picture lies to the left, to the right, above and below.
    pub fn overflowing_edges(&self) -> [bool; 4] {
        let visible = self.visible;
        let picture = self.picture;
        [visible.x, picture.w - visible.right(), visible.y, picture.h - visible.bottom()]
            .map(|hidden| hidden > OVERFLOW_TOLERANCE)
    }

    /// Returns whether all of the picture is in view.
    pub fn shows_all(&self) -> bool {
        !self.overflowing_edges().contains(&true)
    }

    /// Returns whether it cannot be zoomed in further.
    pub fn is_at_max_zoom(&self) -> bool {
        self.zoom >= MAX_ZOOM
    }

    /// Zooms by a factor. The thing at this point of the window stays there, as far as the limits allow.
    pub fn zoomed(&self, factor: f64, at: Point) -> Camera {
        let min_zoom = zoom_to_fit(self.window, self.picture);
        let zoom = (self.zoom * factor).min(MAX_ZOOM).max(min_zoom);
        let anchor = self.to_picture(at);
        Camera { zoom, corner: Point::new(anchor.x - at.x / zoom, anchor.y - at.y / zoom) }
    }

    /// Zooms in or out by one step, around the middle. A step that would pass zoom 1 stops there.
    pub fn stepped(&self, zooms_in: bool) -> Camera {
        let next = if zooms_in { self.zoom * ZOOM_STEP } else { self.zoom / ZOOM_STEP };
        let passes_natural_size =
            (self.zoom - 1.0).abs() > 0.01 && (self.zoom < 1.0) != (next < 1.0);
        let zoom = if passes_natural_size { 1.0 } else { next };
        self.zoomed(zoom / self.zoom, self.window.centre())
    }

    /// Moves the picture by a distance in the window.
    pub fn panned(&self, by: Point) -> Camera {
        Camera { zoom: self.zoom, corner: self.to_picture(Point::new(-by.x, -by.y)) }
    }

    /// Applies a pinch gesture that moves two fingers from `from` to `to`, in window coordinates.
    pub fn pinched(&self, from: [Point; 2], to: [Point; 2]) -> Camera {
        let spread = |[a, b]: [Point; 2]| a.distance(b).max(1.0);
        let [before, after] = [from, to].map(|[a, b]| a.lerp(b, 0.5));
        let Camera { zoom, corner } = self.zoomed(spread(to) / spread(from), before);
        let dx = (before.x - after.x) / zoom;
        let dy = (before.y - after.y) / zoom;
        Camera { zoom, corner: Point::new(corner.x + dx, corner.y + dy) }
    }

    /// Pans as little as possible to bring things into view: the first, and as many of the others as fit with
    /// it. Returns none if no panning is needed.
    pub fn pan_to_show(&self, things: &[Rect]) -> Option<Camera> {
        let visible = self.visible;
        let fits = |rect: &Rect| rect.w <= visible.w && rect.h <= visible.h;
        let join = |area: Rect, thing: Rect| Some(area.union(&thing)).filter(fits).unwrap_or(area);
        let area = things.iter().copied().reduce(join)?;
        let x = scroll_into_view(visible.x, visible.w, area.x, area.w);
        let corner = Point::new(x, scroll_into_view(visible.y, visible.h, area.y, area.h));
        let camera = Camera { zoom: self.zoom, corner };
        let has_moved = Self::new(camera, self.window, self.picture).visible != visible;
        has_moved.then_some(camera)
    }
}

/// Returns the zoom at which the whole picture is in the window.
fn zoom_to_fit(window: Rect, picture: Rect) -> f64 {
    (window.w / picture.w.max(1.0)).min(window.h / picture.h.max(1.0)).clamp(0.01, 1.0)
}

/// Returns the new start of the range `from..from + length` so that it contains `thing..thing + size`, with
/// the least movement. If the thing is too long, its beginning is shown.
fn scroll_into_view(from: f64, length: f64, thing: f64, size: f64) -> f64 {
    // A thing that is too long counts as in view if its beginning is in the first half of the range.
    let wanted = if size > length { length / 2.0 } else { size };
    if from <= thing + 0.01 && thing + wanted <= from + length + 0.01 {
        return from;
    }
    let margin = ((length - size) / 2.0).clamp(0.0, MARGIN);
    from.max(thing + size + margin - length).min(thing - margin)
}

#[cfg(all(test, not(target_arch = "wasm32")))]
mod tests {
    use proptest::prelude::*;

    use super::*;

    fn point() -> impl Strategy<Value = Point> {
        (-500.0..3000.0, -500.0..3000.0).prop_map(|(x, y)| Point::new(x, y))
    }

    /// Returns any camera on a picture that is at least as large as its window.
    fn viewport() -> impl Strategy<Value = Viewport> {
        let sizes = (200.0..1500.0, 150.0..900.0, 1.0..3.0, 1.0..5.0);
        (sizes, 0.0..6.0, point()).prop_map(|((w, h, wider, higher), zoom, corner)| {
            let window = Rect::new(0.0, 0.0, w, h);
            let picture = Rect::new(0.0, 0.0, w * wider, h * higher);
            Viewport::new(Camera { zoom, corner }, window, picture)
        })
    }

    fn with_camera(view: &Viewport, camera: Camera) -> Viewport {
        Viewport::new(camera, view.window, view.picture)
    }

    /// Returns the point at these fractions of a box's width and height.
    fn point_in(of: Rect, (x, y): (f64, f64)) -> Point {
        Point::new(of.x + x * of.w, of.y + y * of.h)
    }

    proptest! {
        #[test]
        fn panning_never_leaves_the_picture(view in viewport(), by in point()) {
            let seen = with_camera(&view, view.panned(by)).visible;
            let all = view.picture;
            prop_assert!(seen.w >= all.w || seen.x >= 0.0 && seen.right() <= all.w + 1e-6);
            prop_assert!(seen.h >= all.h || seen.y >= 0.0 && seen.bottom() <= all.h + 1e-6);
            prop_assert!(seen.overlaps(&all));
        }

        #[test]
        fn fit_shows_everything_as_large_as_possible(view in viewport()) {
            let fit = with_camera(&view, Camera::FIT);
            prop_assert!(fit.shows_all() && fit.visible.grow(1e-6).contains(&view.picture));
            prop_assert!((fit.visible.w - view.picture.w).min(fit.visible.h - view.picture.h) < 1e-6);
        }

        #[test]
        fn zooming_in_keeps_what_is_under_the_pointer(
            view in viewport(), factor in 1.0..3.0, at in (0.0..1.0, 0.0..1.0),
        ) {
            let view = with_camera(&view, view.zoomed((1.0 / view.zoom).max(1.0), Point::default()));
            let at = point_in(view.window, at);
            let closer = with_camera(&view, view.zoomed(factor, at));
            prop_assert!(closer.to_picture(at).distance(view.to_picture(at)) < 1e-6);
            prop_assert!(closer.is_at_max_zoom() || (closer.zoom - view.zoom * factor).abs() < 1e-9);
        }

        #[test]
        fn fingers_that_keep_their_distance_pan(
            view in viewport(), a in point(), b in point(), by in point(),
        ) {
            let moved = [a, b].map(|at| Point::new(at.x + by.x, at.y + by.y));
            let pinched = with_camera(&view, view.pinched([a, b], moved));
            let panned = with_camera(&view, view.panned(by));
            prop_assert!(pinched.visible.centre().distance(panned.visible.centre()) < 1e-3);
        }

        #[test]
        fn the_first_thing_comes_into_view_and_stays(
            view in viewport(), first in (0.0..0.8, 0.0..0.8), other in (0.0..0.8, 0.0..0.8),
        ) {
            let thing = |at: Point| Rect::new(at.x, at.y, 30.0, 26.0);
            let things = [first, other].map(|at| thing(point_in(view.picture, at)));
            let after = view.pan_to_show(&things).map_or(view, |camera| with_camera(&view, camera));
            prop_assert!(after.visible.grow(0.02).contains(&things[0]));
            prop_assert_eq!(after.zoom, view.zoom);
            prop_assert_eq!(after.pan_to_show(&things), None);
        }

        #[test]
        fn zooming_by_steps_stops_at_the_natural_size(view in viewport()) {
            let step = |now: &Viewport| Some(with_camera(now, now.stepped(view.zoom < 1.0)));
            let mut steps = std::iter::successors(Some(view), step).take(20);
            prop_assert!(steps.any(|now| (now.zoom - 1.0).abs() <= 0.01));
        }
    }

    #[test]
    fn the_viewport_reports_the_edges_with_hidden_content() {
        let window = Rect::new(0.0, 0.0, 400.0, 300.0);
        let picture = Rect::new(0.0, 0.0, 400.0, 900.0);
        let top = Viewport::new(Camera::default(), window, picture);
        assert_eq!(top.overflowing_edges(), [false, false, false, true]);
        assert_eq!(
            with_camera(&top, top.panned(Point::new(0.0, -100.0))).overflowing_edges(),
            [false, false, true, true]
        );
        assert_eq!(with_camera(&top, top.stepped(true)).overflowing_edges(), [true; 4]);
    }
}
