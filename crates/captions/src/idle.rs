//! Captions that are not about an event: the start of a run, and a press that did nothing.

use windtunnel_diagnosis::cause::state::NO_LEADER;
use windtunnel_engine::client::{Activity, Client};
use windtunnel_engine::kernel::ProcId;
use windtunnel_engine::world::World;
use windtunnel_engine::world::bucket::BucketKind;
use windtunnel_model::Caption;
use windtunnel_model::caption_builder::CaptionBuilder;
use windtunnel_query::names::Names;

/// Returns the caption for a failed press. `app` is the client of its command; without one, `why` is shown.
pub fn failed_press(world: &World, app: Option<ProcId>, why: &str) -> Caption {
    let out = CaptionBuilder::default().fault();
    match app {
        Some(app) if world.app_outage(app).is_some() => {
            out.process(world.past(), app).text(" cannot reach any server, so nothing is sent")
        }
        Some(_) => out.text("The command fails"),
        None => out.text(why),
    }
    .build()
}

/// Returns the caption that is shown before anything has happened. With `invites`, it also suggests what to
/// do next.
pub fn beginning(names: Names<'_>, invites: bool) -> Caption {
    let streams = names.world().streams();
    let Some(stream) = streams.first() else {
        let text = if invites {
            "Nothing is happening. Create a stream to begin."
        } else {
            "There is no stream yet."
        };
        return CaptionBuilder::default().text(text).build();
    };
    let is_working = |client: &Client| {
        use Activity::{Preparing, Publishing, Working};
        matches!(client.activity(), Some(Preparing { .. } | Publishing { .. } | Working { .. }))
    };
    let has_working_apps = names.world().clients().any(|(_, _, client)| is_working(client));
    let (opening, closing) = if !has_working_apps && !invites {
        // The user's first command may be on its way.
        ("", "")
    } else if !has_working_apps {
        let invitation = match BucketKind::from_stream_name(stream.name) {
            Some(BucketKind::Bucket(_)) => ". Put a value and follow it.",
            Some(BucketKind::Store(_)) => ". Put an object and follow it.",
            None => ". Publish a message and follow it.",
        };
        ("Nothing is happening: ", invitation)
    } else if invites {
        ("The apps are ready: ", ". Press Play to start them.")
    } else {
        ("The apps are running: ", "")
    };
    let out = CaptionBuilder::default().text(opening);
    let out = match stream.leader() {
        Some(leader) => {
            out.process(names, leader).text(" leads ").stream(stream.cluster, stream.name)
        }
        None => out.stream(stream.cluster, stream.name).text(&format!(" has {NO_LEADER}")),
    };
    out.text(if invites { closing } else { "" }).build()
}
