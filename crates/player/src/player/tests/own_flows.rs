//! The flows that are derived from a user's own design, and their pictures.

use windtunnel_engine::world::StreamName;
use windtunnel_query::focus::flows::flows;
use windtunnel_testing::designs::Design;

use super::playgrounds::choose;
use super::*;

#[test]
fn a_files_own_choice_is_a_flow() {
    let mut player = open_playground("whole-picture");
    let flow = player.playback().shown_flow().unwrap();
    assert_eq!((flow.name.as_str(), flow.streams.len()), ("us-east/ORDERS", 5));
    choose(&mut player, "flow", "All");
    assert_eq!(player.playback().shown_flow(), None);
}

#[test]
fn every_stream_of_a_random_design_is_in_a_flow() {
    for seed in seeds::chosen_or(0..6) {
        let mut world = playground_world("empty");
        type_lines(&mut world, &Vec::from_iter(Design::random(seed).lines()));
        let flows = flows(&world);
        for stream in world.streams() {
            let is_it = |it: &StreamName| it.cluster == stream.cluster && it.name == *stream.name;
            assert!(flows.iter().any(|flow| flow.streams.iter().any(is_it)), "seed {seed}");
            let is_root = flows.iter().any(|flow| is_it(&flow.root));
            assert_eq!(is_root, stream.origins().next().is_none(), "seed {seed}");
        }
    }
}
