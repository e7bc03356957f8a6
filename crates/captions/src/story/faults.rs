//! Stories about faults and their ends. The same fault at several places is told once.

use windtunnel_diagnosis::cause::state::NO_LEADER;
use windtunnel_engine::client::{Activity, Call, CallOutcome, Client, Note};
use windtunnel_engine::jetstream::raft::RaftRole;
use windtunnel_engine::kernel::{EventKind, Loss, OneShotFault, ProcId, ProcState};
use windtunnel_engine::server::{Condition, Timer};
use windtunnel_engine::world::{self, Growth, NodeInput, NodeTimer};
use windtunnel_query::events::notes::client_note;
use windtunnel_query::streams::stream_content::newest;

use super::call::has_restarted;
use super::template::{Template, exact, tell};
use super::words::Word;
use super::{Context, Topic, divergence, gateway, links};

pub(super) fn describe_event<'a>(cx: &Context<'a>) -> Option<Template<'a>> {
    let place = cx.event.place;
    // A stream without replicas is back with its server; the others need an election.
    if matches!(cx.event.kind, EventKind::Started)
        && let Some(server) = cx.world().server(place)
        && let Some(story) = server
            .streams()
            .filter(|(_, hosted)| hosted.group.is_none())
            .find_map(|(name, _)| divergence::origin_returns(cx, name))
    {
        return Some(story);
    }
    match &cx.event.kind {
        EventKind::Crashed { loss: Loss::Memory } | EventKind::Paused | EventKind::Resumed
            if cx.alike().len() == 1 && was_down(cx) =>
        {
            tell!(Topic::NoEffect, "{me} is already down")
        }
        EventKind::Crashed { loss } => crashes(cx, *loss),
        EventKind::Input(NodeInput::Stop) => {
            tell!(Topic::ShuttingDown, "{me} begins a graceful shutdown")
        }
        EventKind::Input(NodeInput::Servers(servers)) => moves(cx, servers),
        EventKind::Input(NodeInput::LameDuck) => tell!(
            Topic::LameDuck,
            "{me} enters lame duck mode: it stops accepting clients and hands over leadership"
        ),
        // These topics outweigh the starts of new servers, and the faults that their links inherit.
        EventKind::Input(NodeInput::Configure(new)) => match new.growth {
            Growth::AddRegion { .. } => exact(Topic::NewRegion),
            Growth::AddServer { .. } => exact(Topic::NewServer),
            Growth::AddLink { .. } => exact(Topic::NewLink),
            Growth::RemoveLink { .. } => exact(Topic::RemovedLink),
            Growth::Deny { .. } => exact(Topic::DeniedSubjects),
            Growth::Tag { .. } => exact(Topic::NewTags),
            Growth::Retire { .. } => exact(Topic::Retired),
        },
        EventKind::Started => match cx.alike().len() {
            2.. if affects_all_servers(cx) => {
                let cluster = Word::Cluster(cx.cluster());
                tell!(Topic::ClusterBack, "All servers in {} restart", cluster)
            }
            2.. => tell!(Topic::SeveralBack, "{} restart", Word::Alike),
            _ if cx.earlier(|event| event.place == place).is_some() => {
                tell!(Topic::Starts, "{me} restarts")
            }
            _ => tell!(Topic::Starts, "{me} starts"),
        },
        EventKind::Removed => tell!(Topic::Leaves, "{me} leaves"),
        EventKind::Paused => {
            tell!(Topic::Paused, "{me} is paused: it stays connected but does nothing")
        }
        EventKind::Resumed => tell!(Topic::WakesUp, "{me} is now running"),
        EventKind::LinkCut { peer }
        | EventKind::LinkHealed { peer }
        | EventKind::LinkBlocked { peer }
        | EventKind::LinkChanged { peer, .. } => links::describe_event(cx, *peer),
        EventKind::Endless => {
            tell!(Topic::EndlessLoop, "Messages are caught in an endless loop at {me}")
        }
        EventKind::OneShotSet { one_shot: OneShotFault::Lose } => {
            tell!(Topic::AckLossSet, "The next ack to or from {me} will be dropped")
        }
        EventKind::OneShotSet { .. } => exact(Topic::FaultSet),
        EventKind::Input(NodeInput::Condition(Condition::Disk(_))) => exact(Topic::DiskChanges),
        EventKind::Input(NodeInput::Condition(_)) => exact(Topic::ConditionChanges),
        _ => None,
    }
}

fn crashes<'a>(cx: &Context<'a>, loss: Loss) -> Option<Template<'a>> {
    let place = cx.event.place;
    match (cx.alike().len(), cx.world().client(place)) {
        (_, None) if cx.world().sim().will_start(place) => {
            tell!(Topic::Restarts, "{me} restarts to apply its new configuration")
        }
        // A crash that is injected has no cause.
        (_, None) if cx.event.cause.is_some() && was_stopping(cx) => {
            tell!(Topic::ShutDown, "{me} has shut down gracefully")
        }
        (..2, None) if was_stopping(cx) => {
            tell!(Topic::ShutDown, "{me} is killed before it has finished shutting down")
        }
        (2.., _) if affects_all_servers(cx) => {
            if let Some(story) = gateway::loses_majority(cx) {
                return Some(story);
            }
            let cluster = Word::Cluster(cx.cluster());
            if loss == Loss::Unsynced {
                tell!(Topic::SeveralLosePower, "All servers in {} lose power", cluster)
            } else {
                tell!(Topic::ClusterCrashes, "All servers in {} crash", cluster)
            }
        }
        (2.., _) if loss == Loss::Unsynced => {
            tell!(Topic::SeveralLosePower, "{} lose power", Word::Alike)
        }
        (2.., _) => tell!(Topic::SeveralCrash, "{} crash", Word::Alike),
        (_, Some(client)) => app_crashes(cx, client),
        (_, None) => server_crashes(cx, loss),
    }
}

/// Returns whether the event's process was down before this step.
fn was_down(cx: &Context<'_>) -> bool {
    let last_crash_or_start = cx.earlier(|event| {
        event.place == cx.event.place
            && matches!(event.kind, EventKind::Crashed { .. } | EventKind::Started)
    });
    last_crash_or_start.is_some_and(|event| matches!(event.kind, EventKind::Crashed { .. }))
}

/// Returns whether a server that has ended had been asked to shut down.
fn was_stopping(cx: &Context<'_>) -> bool {
    let place = cx.event.place;
    let is_stop = |event: &world::Event| {
        event.place == place
            && matches!(event.kind, EventKind::Input(NodeInput::Stop | NodeInput::LameDuck))
    };
    let last_stop_or_start = || {
        cx.earlier(|event| {
            is_stop(event) || (event.place == place && matches!(event.kind, EventKind::Started))
        })
    };
    // Lame duck mode may have begun too long ago to be found.
    let is_exit = |event: &world::Event| {
        event.place == place
            && matches!(event.kind, EventKind::Timer(NodeTimer::Server(Timer::Exit)))
    };
    let is_asked = cx.step.events().any(|event| is_stop(event) || is_exit(event));
    is_asked || last_stop_or_start().is_some_and(is_stop)
}

/// Returns whether the same happened to all servers of the cluster in this step.
fn affects_all_servers(cx: &Context<'_>) -> bool {
    let world = cx.world();
    let cluster = cx.cluster();
    let alike = cx.alike();
    let mut servers = world.servers();
    servers.all(|(id, ..)| world.cluster_of(id) != Some(cluster) || alike.contains(&id))
}

/// Returns the story of an app that gets these servers. It outweighs the faults that its new links inherit.
fn moves<'a>(cx: &Context<'a>, servers: &[ProcId]) -> Option<Template<'a>> {
    let cluster = |server: Option<&ProcId>| cx.world().home_of(*server?);
    let home = cluster(servers.first())?;
    let last = cluster(servers.last())?;
    if home == last {
        divergence::publisher_follows(cx, home)
            .or_else(|| tell!(Topic::AppMoves, "{me} moves to {}", Word::Cluster(home)))
    } else {
        tell!(
            Topic::FallbackSet,
            "{me} runs in {} and can fall back to {}",
            Word::Cluster(home),
            Word::Cluster(last)
        )
    }
}

fn app_crashes<'a>(cx: &Context<'a>, client: &'a Client) -> Option<Template<'a>> {
    let place = cx.event.place;
    if let Some(Activity::Crashed { tasks }) = client.activity()
        && let Some(held) = tasks.first()
    {
        for note in cx.before().filter(|event| event.place == place).filter_map(client_note) {
            if let Note::WorkStarted { task, .. } = note
                && task == held
            {
                return tell!(Topic::Crashes, "{me} crashes while working on {}", Word::Task(task));
            }
        }
    }
    // The upload that was interrupted.
    let uploads = |call: &Call| matches!(call, Call::Upload(_));
    if let Some((_, op)) = client.ops().rev().find(|(_, op)| uploads(&op.call))
        && let Call::Upload(upload) = &*op.call
        && matches!(op.outcome.as_deref(), Some(CallOutcome::ConnectionLost))
        && !has_restarted(cx, place, op.started)
    {
        let streams = cx.world().streams();
        let stored = streams.iter().filter_map(|view| Some(newest(view.best()?.stream))).flatten();
        let chunks = stored.filter(|message| *message.subject == *upload.subject).count() as u64;
        let (_, total) = op.upload_progress()?;
        // The message that follows the chunks is not a chunk.
        let total = total - u64::from(upload.then.is_some());
        return tell!(
            Topic::Crashes,
            "{me} crashes during the upload. Chunks stored: {} of {}",
            Word::Number(chunks),
            Word::Number(total)
        );
    }
    tell!(Topic::Crashes, "{me} crashes")
}

/// Returns the story of a server crash. If the server led a stream, that has no leader for a while at
/// least.
fn server_crashes<'a>(cx: &Context<'a>, loss: Loss) -> Option<Template<'a>> {
    if loss == Loss::Disk {
        return tell!(Topic::Crashes, "{me} crashes and loses its disk");
    }
    if loss == Loss::Unsynced {
        return tell!(Topic::LosesPower, "{me} loses power");
    }
    if affects_all_servers(cx) && links::spokes(cx.world(), cx.cluster()).is_some() {
        let hub = Word::Cluster(cx.cluster());
        return tell!(
            Topic::CrashCausesOutage,
            "The only server in {} crashes, so the hub is down",
            hub
        );
    }
    let streams = cx.world().streams();
    let leaderless = streams.iter().find(|view| {
        let mut copies = view.replicas.iter();
        copies.any(|copy| copy.server == cx.event.place) && view.leader().is_none()
    });
    let Some(leaderless) = leaderless else { return tell!(Topic::Crashes, "{me} crashes") };
    let stream = Word::Plain(leaderless.cluster, leaderless.name);
    let up = leaderless.replicas.iter().filter(|copy| copy.state != ProcState::Down).count();
    let has_majority = up * 2 > leaderless.replicas.len();
    let crashed = leaderless.replicas.iter().find(|copy| copy.server == cx.event.place);
    let has_led =
        crashed.and_then(|copy| copy.raft).is_some_and(|raft| raft.role() == RaftRole::Leader);
    if has_majority && !has_led {
        tell!(Topic::Crashes, "{me} crashes")
    } else if has_majority {
        tell!(Topic::Crashes, "{me} crashes, leaving {} without a leader", stream)
    } else if leaderless.replicas.len() == 1 {
        tell!(
            Topic::CrashCausesOutage,
            "{me} crashes. It holds the only replica of {}, so the stream is offline",
            stream
        )
    } else {
        tell!(
            Topic::CrashCausesOutage,
            "{me} crashes, leaving {} with {} and no majority to elect one",
            stream,
            Word::Said(NO_LEADER)
        )
    }
}
