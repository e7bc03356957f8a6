//! The lanes of the sequence diagram, folded and unfolded.

use super::*;

/// Returns a player after an order has crossed the ocean.
fn player(height: f64) -> Player {
    let mut player = open_still_playground("mirror");
    let hints = LayoutHints { diagram_height: height, ..LayoutHints::default() };
    player.dispatch(PlayerCommand::SetHints(hints));
    player.publish_order();
    player.play_out(PlayerCommand::RunToIdle);
    player
}

#[test]
fn clusters_are_folded_where_there_is_no_room_for_all_their_lanes() {
    let roomy = player(224.0).view_model().diagram;
    assert_eq!(roomy.lanes.len(), 10, "three servers and two apps each");
    assert!(roomy.folds.iter().all(|head| !head.folded));
    let tight = player(150.0).view_model().diagram;
    let names: Vec<_> = tight.lanes.iter().map(|lane| lane.name.text.as_str()).collect();
    assert_eq!(names, ["us-east", "eu-west"]);
    assert!(tight.lanes.iter().all(|lane| lane.process.is_none()));
    assert_eq!(tight.folds[0].a11y, "5 lanes of us-east");
    let mut one = open_playground("replicas");
    let hints = LayoutHints { diagram_height: 70.0, ..LayoutHints::default() };
    one.dispatch(PlayerCommand::SetHints(hints));
    let one = one.view_model().diagram;
    assert!(one.folds.is_empty() && one.lanes.len() > 4, "a single cluster is never folded");
}

#[test]
fn what_happens_in_a_folded_cluster_is_a_tick_and_what_leaves_it_an_arrow() {
    let mut player = player(224.0);
    let open = player.view_model().diagram;
    assert!(open.arrows.iter().all(|arrow| !arrow.is_tick()));
    player.dispatch(PlayerCommand::FoldLanes(ClusterId(0), true));
    let half = player.view_model().diagram;
    assert_eq!(half.lanes.len(), 6, "the other cluster stays as it is");
    assert_eq!(half.folds.iter().map(|head| head.folded).collect::<Vec<_>>(), [true, false]);
    player.dispatch(PlayerCommand::FoldLanes(ClusterId(1), true));
    let both = player.view_model().diagram;
    assert_eq!(both.lanes.len(), 2);
    let (ticks, arrows): (Vec<_>, Vec<_>) = both.arrows.iter().partition(|arrow| arrow.is_tick());
    assert!(!ticks.is_empty() && !arrows.is_empty());
    let cluster = |lane: usize| open.lanes[lane].cluster;
    let crossings = open.arrows.iter();
    let crossings = crossings.filter(|arrow| cluster(arrow.from_lane) != cluster(arrow.to_lane));
    assert_eq!(arrows.len(), crossings.count());
    player.dispatch(PlayerCommand::FoldLanes(ClusterId(0), false));
    player.dispatch(PlayerCommand::FoldLanes(ClusterId(1), false));
    assert_eq!(player.view_model().diagram.arrows.len(), open.arrows.len());
}

#[test]
fn the_controls_of_clusters_cover_their_lanes() {
    for height in [224.0, 150.0] {
        let picture = player(height).view_model().diagram;
        for head in &picture.folds {
            let own = picture.lanes.iter().filter(|lane| lane.cluster == Some(head.cluster));
            for lane in own {
                assert!(head.y <= lane.y && lane.y <= head.y + head.h, "{head:?} {lane:?}");
            }
        }
    }
}
