//! An election on the stage: the rings are the servers' real timers, and the votes have words.

use windtunnel_engine::jetstream::raft::RaftRole;
use windtunnel_engine::kernel::{ProcId, Time};
use windtunnel_model::traffic_class::Class;
use windtunnel_model::{ServerHex, TimerKind};
use windtunnel_stage::parts::countdowns::countdowns;

use super::figures::{draw, figure};
use super::legibility::illegible;
use super::*;

/// A stream with three replicas, whose votes take a while.
const REPLICAS: &str = "---
title: T
summary: S
draw: servers
topology:
  us-east: n1 n2 n3
latency:
  us-east: 400ms
setup:
  nats stream add ORDERS --subjects order --replicas 3 --defaults
---

```controls
button: Crash n3
do: fault crash n3
button: Crash the leader
do: fault crash {stream ORDERS leader}
button: Swap
do: fault crash {stream ORDERS leader}
do: fault restart n3
```
";

fn with_n3_down() -> Player {
    let mut player = open_lesson(&parse_lesson(REPLICAS));
    press(&mut player, "Crash n3", &[]);
    player.watch();
    player
}

/// Returns the time at which each ring runs out, with its server, the earliest first.
fn rings(stage: &Stage) -> Vec<(Time, ProcId)> {
    let ring = |it: &ServerHex| Some((it.election.as_ref()?.during.end, it.process));
    let mut rings: Vec<_> = stage.servers.iter().filter_map(ring).collect();
    rings.sort();
    rings
}

fn candidates(world: &World) -> Vec<ProcId> {
    let replicas = world.stream(ClusterId::FIRST, "ORDERS").unwrap().replicas;
    let is_candidate = |raft_role| raft_role == RaftRole::Candidate;
    replicas.iter().filter(|it| is_candidate(it.raft.unwrap().role())).map(|it| it.server).collect()
}

#[test]
fn the_server_whose_ring_runs_out_first_campaigns_at_that_moment() {
    for fault in ["crash", "pause"] {
        let mut player = figure("replicas-election");
        assert_eq!(rings(&player.stage()), [], "the leader's heartbeats reset them");
        let leader = player.stream_row("ORDERS").leader.unwrap();
        let line = format!("fault {fault} {}", player.world().name(leader));
        player.enter(&line);
        player.finish_work();
        assert_eq!(rings(&player.stage()).len(), 2, "the followers do not know yet");
        // The last heartbeat may still be on its way.
        player.watch_seconds(1);
        let stage = player.stage();
        let (end, first) = rings(&stage)[0];

        let mut clone = player.world().clone();
        clone.run_until(end - Span::millis(1));
        assert_eq!(candidates(&clone), []);
        clone.run_until(end + Span::millis(1));
        assert_eq!(candidates(&clone), [first]);

        let ring_at = |now: Time, reduced_motion| {
            let mut all = countdowns(now, &stage, reduced_motion).into_iter();
            all.find(|it| it.kind == TimerKind::Election && it.owner == Entity::Server(first))
                .unwrap()
                .filled
        };
        let almost = end - Span::millis(100);
        assert!(ring_at(almost, false) > 0.0 && ring_at(almost, false) < 0.03);
        assert_eq!(ring_at(almost, true), ring_at(almost - Span::millis(100), true));

        player.watch_seconds(12);
        assert_eq!(rings(&player.stage()), []);
    }
}

#[test]
fn every_vote_for_the_stream_has_words() {
    for width in [358.0, 680.0] {
        let mut player = figure("replicas-election");
        let height = player.figure_height(width);
        draw(&mut player, width, height);
        press(&mut player, "Kill the leader", &[]);
        let mut words = Vec::new();
        for _ in 0..200 {
            player.tick(50.0);
            let model = player.view_model();
            for vote in model.motion.packets.iter().filter(|it| it.class == Class::Vote) {
                words.push(vote.tag.as_ref().unwrap().label.text.clone());
                assert_eq!(illegible(&model), [""; 0]);
            }
        }
        assert!(words.iter().any(|it| it.ends_with('?')), "{words:?}");
        assert!(words.iter().any(|it| it.ends_with("yes")), "{words:?}");
    }
}

#[test]
fn an_unfolded_region_among_others_shows_its_election() {
    let mut player = open_playground("mirror");
    player.resize(1_060.0, 660.0);
    player.dispatch(PlayerCommand::Fold(ClusterId::FIRST));
    let leader = player.world().stream(ClusterId::FIRST, "ORDERS").unwrap().leader().unwrap();
    let others: Vec<String> = player
        .world()
        .processes_of(ClusterId::FIRST)
        .filter(|server| *server != leader)
        .map(|server| player.world().name(server).to_owned())
        .collect();
    player.enter(&format!("link {} --latency 200ms", others.join(" ")));
    let line = format!("fault crash {}", player.world().name(leader));
    player.enter(&line);
    player.finish_work();
    assert_eq!(rings(&player.stage()).len(), 2);
    let has_vote = (0..120).any(|_| {
        player.tick(100.0);
        let packets = player.view_model().motion.packets;
        packets.iter().any(|it| it.class == Class::Vote && it.tag.is_some())
    });
    assert!(has_vote);
}

#[test]
fn no_ring_stands_still_where_no_majority_can_vote() {
    let mut player = with_n3_down();
    press(&mut player, "Crash the leader", &[]);
    player.watch();
    assert_eq!(rings(&player.stage()), []);
    player.enter("fault restart n3");
    player.finish_work();
    assert!(!rings(&player.stage()).is_empty());
}

#[test]
fn the_caption_claims_no_outage_that_the_same_press_has_ended() {
    let mut player = with_n3_down();
    let leader = player.world().stream(ClusterId::FIRST, "ORDERS").unwrap().leader().unwrap();
    let both = format!("{} crashes. n3 restarts.", player.world().short_name(leader));
    press(&mut player, "Swap", &[]);
    player.tick(100.0);
    assert_eq!(player.caption(), both);
    let captions = player.watch();
    assert!(captions.iter().all(|it| !it.0.contains("no majority")), "{captions:#?}");
}
