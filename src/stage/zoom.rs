//! The zoom of the stage: its state, its buttons, and following the caption.

use std::sync::Arc;

use leptos::prelude::*;
use leptos::svg::Svg;
use windtunnel_engine::world::ClusterId;
use windtunnel_model::{Point, Rect, Stage as Picture, px, rounded};
use windtunnel_query::Entity;
use windtunnel_stage::camera::{Camera, Viewport};

use crate::state::handle::PlayerHandle;
use crate::widgets::icon::{Icon, IconView};

/// The directions of [`Viewport::overflowing_edges`], each with the fraction of the window by which its
/// button moves the picture.
const PAN_STEPS: [(&str, Point); 4] = [
    ("left", Point::new(0.5, 0.0)),
    ("right", Point::new(-0.5, 0.0)),
    ("up", Point::new(0.0, 0.5)),
    ("down", Point::new(0.0, -0.5)),
];

/// The way in which the picture gets to its new place.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Motion {
    /// At once, to follow a pointer or the wheel.
    Instant,
    /// Gliding, after a key or a button.
    Animated,
}

/// The part of the picture that is in view.
#[derive(Clone, Copy)]
pub(super) struct Zoom {
    /// The stage's drawing.
    pub(super) svg: NodeRef<Svg>,
    /// The visible part of the picture.
    pub(super) viewport: Memo<Viewport>,
    /// True if the last change is animated.
    pub(super) glides: RwSignal<bool>,
    /// The whole picture.
    pub(super) picture: Memo<Arc<Picture>>,
    camera: RwSignal<Camera>,
    /// True if the user has moved the picture since playback last started or stopped.
    is_moved_by_user: StoredValue<bool>,
}

impl Zoom {
    /// Creates the zoom of a picture. It follows the caption, a lesson's task and the selection.
    pub(super) fn new(player: PlayerHandle, picture: Memo<Arc<Picture>>) -> Self {
        let camera = RwSignal::new(Camera::default());
        let viewport = Memo::new(move |_| camera.get().viewport(&picture.read()));
        let svg = NodeRef::new();
        let glides = RwSignal::new(false);
        let is_moved_by_user = StoredValue::new(false);
        let zoom = Self { svg, viewport, glides, camera, picture, is_moved_by_user };
        let playing = Memo::new(move |_| player.model.read().playback.playing);
        Effect::new(move |_| {
            playing.track();
            is_moved_by_user.set_value(false);
        });
        let caption = Memo::new(move |_| player.model.read().caption.clone());
        let wanted = Memo::new(move |_| player.model.read().entities_to_show());
        Effect::new(move |_| {
            caption.track();
            let wanted = wanted.get();
            if !(is_moved_by_user.get_value() && playing.get_untracked()) {
                zoom.show(&zoom.places(wanted.iter()));
            }
        });
        // The selection and the wanted entities stay in view when the drawer takes room from the stage, or
        // the picture grows.
        let window = Memo::new(move |_| (picture.read().window, picture.read().bounds));
        Effect::new(move |_| {
            window.track();
            if !is_moved_by_user.get_value() {
                let selection = untrack(|| player.selection());
                zoom.show(&zoom.places(selection.iter().chain(&wanted.get_untracked())));
            }
        });
        // A thing that is selected in a text comes into view. If any of it is visible already, the picture
        // stays where it is.
        let selection = Memo::new(move |_| player.model.read().selection.clone());
        Effect::new(move |_| {
            let mut places = zoom.places(selection.get().iter());
            places.retain(|place| !place.overlaps(&viewport.get_untracked().visible));
            zoom.show(&places);
        });
        zoom
    }

    /// Returns the factor by which the user has enlarged the picture.
    pub(super) fn factor(self) -> f64 {
        self.viewport.get_untracked().zoom
    }

    /// Returns the CSS transform of the picture.
    pub(super) fn transform(self) -> String {
        let Viewport { zoom, visible, .. } = self.viewport.get();
        format!("scale({}) translate({}px, {}px)", rounded(zoom, 4), px(-visible.x), px(-visible.y))
    }

    /// Returns the point of the window at a point of the page, in the picture's units.
    fn in_window(self, x: f64, y: f64) -> Option<Point> {
        let shown = self.svg.get_untracked()?.get_bounding_client_rect();
        let scale = self.viewport.get_untracked().window.w / shown.width().max(1.0);
        Some(Point::new((x - shown.x()) * scale, (y - shown.y()) * scale))
    }

    /// Returns the point of the window under the pointer.
    pub(super) fn pointer(self, event: &web_sys::MouseEvent) -> Option<Point> {
        self.in_window(f64::from(event.client_x()), f64::from(event.client_y()))
    }

    /// Returns the point of the picture under the pointer.
    pub(super) fn place(self, event: &web_sys::MouseEvent) -> Option<Point> {
        Some(self.viewport.get_untracked().to_picture(self.pointer(event)?))
    }

    /// Moves the picture as the user asks.
    pub(super) fn change(self, motion: Motion, to: impl FnOnce(&Viewport) -> Camera) {
        self.is_moved_by_user.set_value(true);
        self.glides.set(motion == Motion::Animated);
        self.camera.set(to(&self.viewport.get_untracked()));
    }

    /// Brings a cluster into view.
    pub(super) fn show_cluster(self, cluster: ClusterId) {
        let panel = self.picture.with_untracked(|picture| Some(picture.cluster(cluster)?.rect));
        self.show(panel.as_slice());
    }

    /// Brings a thing into view.
    pub(super) fn show_thing(self, thing: &Entity) {
        self.show(&self.places(std::iter::once(thing)));
    }

    fn places<'a>(self, things: impl Iterator<Item = &'a Entity>) -> Vec<Rect> {
        self.picture
            .with_untracked(|picture| things.filter_map(|thing| picture.place_of(thing)).collect())
    }

    /// Brings the first of these places into view, and as many of the others as fit with it.
    pub(super) fn show(self, places: &[Rect]) {
        if let Some(camera) = self.viewport.get_untracked().pan_to_show(places) {
            self.glides.set(true);
            self.camera.set(camera);
        }
    }
}

/// The buttons that zoom, and one that pans at each edge beyond which there is more.
#[component]
pub(super) fn ZoomControls(zoom: Zoom) -> impl IntoView {
    let viewport = zoom.viewport;
    let edges = PAN_STEPS.into_iter().enumerate().map(|(edge, (direction, step))| {
        let pan = move |view: &Viewport| {
            view.panned(Point::new(step.x * view.window.w, step.y * view.window.h))
        };
        // It is no tab stop, because the picture follows the focus, and Shift with an arrow pans too.
        view! {
            <button
                type="button"
                class=format!("stage__more stage__more--{direction}")
                tabindex="-1"
                aria-label=format!("Pan {direction}")
                hidden=move || !viewport.read().overflowing_edges()[edge]
                on:click=move |_| zoom.change(Motion::Animated, pan)
            ></button>
        }
    });
    let button = move |name: &'static str,
                       key: &str,
                       icon: Icon,
                       is_at_limit: fn(&Viewport) -> bool,
                       to: fn(&Viewport) -> Camera| {
        view! {
            <button
                type="button"
                aria-label=name
                title=format!("{name} ({key})")
                aria-disabled=move || is_at_limit(&viewport.read()).to_string()
                on:click=move |_| zoom.change(Motion::Animated, to)
            >
                {icon.view()}
            </button>
        }
    };
    view! {
        {edges.collect_view()}
        <div class="stage__zoom" role="group" aria-label="Zoom">
            {button("Zoom to fit", "0", Icon::Fit, Viewport::shows_all, |_| Camera::FIT)}
            {button("Zoom out", "-", Icon::ZoomOut, Viewport::shows_all, |view| view.stepped(false))}
            {button("Zoom in", "+", Icon::ZoomIn, Viewport::is_at_max_zoom, |view| view.stepped(true))}
        </div>
    }
    .into_any()
}
