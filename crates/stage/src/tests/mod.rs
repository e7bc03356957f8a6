//! The stages of whole worlds. The tests of single parts are beside those.

mod buckets;
mod feeds;
mod gateways;
mod legend;
mod lesson_stages;
mod scene;
mod servers;
mod shapes;
mod summary;

use windtunnel_engine::kernel::Span;
use windtunnel_engine::world::faults::CRASH;
use windtunnel_engine::world::{ClusterId, Input, World};
use windtunnel_model::{LayoutHints, Rect, Stage, StreamRow};
use windtunnel_query::Entity;

use scene::{Scene, listed_playgrounds, read_lesson};

/// The first two regions of a world.
const US: ClusterId = ClusterId(0);
const EU: ClusterId = ClusterId(1);

fn stream_in(cluster: ClusterId, name: &str) -> Entity {
    Entity::Stream { cluster, name: name.into() }
}

#[track_caller]
fn assert_contains(text: &str, words: &str) {
    assert!(text.contains(words), "no {words:?} in {text:?}");
}
