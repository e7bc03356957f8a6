//! Nothing overlaps, everything is in its place, and new things move nothing.

use std::sync::Arc;

use super::*;

const SIZES: [(f64, f64); 5] =
    [(792.0, 500.0), (820.0, 360.0), (360.0, 420.0), (320.0, 560.0), (1400.0, 800.0)];

fn hints((width, height): (f64, f64)) -> LayoutHints {
    LayoutHints { width, height, ..LayoutHints::default() }
}

/// Returns the places of folded regions, or of a single one that is unfolded.
fn places(servers: &[usize], streams: usize, apps: usize) -> Slots {
    let mut places = Slots::new(servers.iter().copied());
    if servers.len() == 1 {
        places.unfolding = Unfolding::Always;
    }
    for cluster in 0..servers.len() {
        for n in 0..streams {
            places.stream(cluster, &Arc::from(format!("S{n}")));
        }
        for n in 0..apps {
            let side = [Side::Left, Side::Right, Side::Middle][n % 3];
            places.app(cluster, &Arc::from(format!("app{n}")), side);
        }
    }
    places
}

fn solids(layout: &Layout) -> Vec<Rect> {
    let mut solids = Vec::new();
    for cluster in &layout.clusters {
        solids.extend(cluster.apps.iter().flatten());
        solids.extend(cluster.tapes.iter().map(|tape| tape.rect));
        let r = cluster.radius;
        // Below a server in a compact row there are no bars.
        let below = if cluster.folded { 10.0 } else { 30.0 };
        let hex = |c: &Point| Rect::new(c.x - r, c.y - r - 10.0, 2.0 * r, 2.0 * r + below);
        solids.extend(cluster.servers.iter().map(hex));
    }
    solids
}

#[test]
fn nothing_overlaps_and_everything_is_in_its_panel_and_in_view() {
    for size in SIZES {
        for clusters in 1..=8 {
            for servers in 1..=5 {
                let layout = Layout::new(&places(&vec![servers; clusters], 3, 3), hints(size));
                let case = format!("{size:?}, {clusters} clusters of {servers}");
                let solids = solids(&layout);
                for (n, a) in solids.iter().enumerate() {
                    assert!(layout.view.contains(a), "{case}: {a:?} is out of view");
                    for b in &solids[n + 1..] {
                        assert!(!a.overlaps(b), "{case}: {a:?} over {b:?}");
                    }
                }
                for (n, a) in layout.clusters.iter().enumerate() {
                    assert!(layout.view.contains(&a.panel), "{case}");
                    let tapes_in = a.tapes.iter().all(|tape| a.panel.contains(&tape.rect));
                    assert!(tapes_in && !a.tapes.is_empty(), "{case}: {:?}", a.tapes);
                    for b in &layout.clusters[n + 1..] {
                        assert!(!a.panel.overlaps(&b.panel), "{case}");
                    }
                }
            }
        }
    }
}

#[test]
fn every_stream_has_a_place_and_every_bucket_a_card_on_any_stage() {
    for size in SIZES.into_iter().chain([(1280.0, 260.0), (390.0, 220.0)]) {
        for streams in 1..=12 {
            let mut places = Slots::new([3]);
            for n in 0..streams {
                let name = if n % 2 == 0 { format!("KV_{n}") } else { format!("S{n}") };
                places.stream(0, &Arc::from(name));
            }
            let layout = Layout::new(&places, hints(size));
            let tapes: Vec<Rect> = layout.clusters[0].tapes.iter().map(|tape| tape.rect).collect();
            let case = format!("{size:?}, {streams} streams: {tapes:?}");
            assert_eq!(tapes.len(), streams, "{case}");
            assert!(layout.window.w <= size.0, "{case}: smaller than its natural size");
            for (n, tape) in tapes.iter().enumerate() {
                assert!(layout.clusters[0].panel.contains(tape), "{case}");
                assert!(tapes[n + 1..].iter().all(|other| !tape.overlaps(other)), "{case}");
                assert!(
                    if n % 2 == 0 { tape.h > 3.0 * CARD_ROW } else { tape.h >= TAPE },
                    "{case}"
                );
            }
        }
    }
}

#[test]
fn one_more_app_or_stream_moves_nothing() {
    for size in SIZES {
        let before = Layout::new(&places(&[3], 1, 1), hints(size));
        let after = Layout::new(&places(&[3], 2, 2), hints(size));
        let before = &before.clusters[0];
        let after = &after.clusters[0];
        assert_eq!(before.panel, after.panel, "{size:?}");
        assert_eq!(before.servers, after.servers, "{size:?}");
        assert_eq!(before.apps[0], after.apps[0], "{size:?}");
        if size.1 > 400.0 {
            assert_eq!(before.tapes[0], after.tapes[0], "{size:?}");
        }
    }
}

#[test]
fn where_there_is_room_adding_apps_moves_nothing_until_two_rows_are_full() {
    let before = Layout::new(&places(&[3], 1, 3), hints((640.0, 460.0)));
    let after = Layout::new(&places(&[3], 1, 6), hints((640.0, 460.0)));
    let before = &before.clusters[0];
    let after = &after.clusters[0];
    assert_eq!(before.servers, after.servers);
    assert_eq!(before.tapes, after.tapes);
    assert_eq!(before.apps[..], after.apps[..3]);
    // Only the panel's upper edge moves; with a single row, nothing below it is left empty.
    assert_eq!(before.panel.bottom(), after.panel.bottom());
    assert_eq!(
        before.panel.y - before.apps[0].unwrap().bottom(),
        after.panel.y - after.apps[5].unwrap().bottom()
    );
}

#[test]
fn the_usual_scenes_fit_the_usual_stages() {
    for size in [(1280.0, 480.0), (1440.0, 640.0), (1280.0, 260.0), (845.0, 522.0), (390.0, 640.0)]
    {
        for places in [places(&[3], 2, 3), places(&[3, 3], 1, 2), places(&[3, 1, 1], 1, 2)] {
            let layout = Layout::new(&places, hints(size));
            assert!(
                layout.fits(),
                "{size:?}, {} clusters: {:?}",
                layout.clusters.len(),
                layout.view
            );
        }
    }
}

#[test]
fn a_large_stage_draws_things_larger_until_they_need_the_room() {
    let scale =
        |streams| 1280.0 / Layout::new(&places(&[3], streams, 3), hints((1280.0, 480.0))).window.w;
    assert!(scale(1) > 1.2 && scale(2) == scale(1));
    assert_eq!(scale(30), 1.0);
}

#[test]
fn a_card_grows_downwards() {
    for (size, keys) in [((1280.0, 306.0), 30), ((1440.0, 700.0), 14), ((1280.0, 522.0), 10)] {
        let mut places = Slots::new([3]);
        places.stream(0, &Arc::from("KV_config"));
        let before = Layout::new(&places, hints(size));
        let keys: Vec<String> = (0..keys).map(|n| format!("key{n}")).collect();
        places.rows(0, 0, usize::MAX, &keys.iter().map(String::as_str).collect::<Vec<_>>(), 0);
        let after = Layout::new(&places, hints(size));
        assert_eq!(before.window, after.window, "{size:?}");
        let [before, after] = [before, after].map(|layout| layout.clusters[0].tapes[0].rect);
        assert!(
            after.h > before.h && (after.y - before.y).abs() < 0.01,
            "{size:?}: {before:?}, {after:?}"
        );
    }
}

#[test]
fn a_flat_stage_has_its_streams_in_view_beside_the_servers() {
    for servers in 1..=5 {
        let layout = Layout::new(&places(&[servers], 2, 3), hints((1160.0, 196.0)));
        assert!(layout.fits(), "{:?}", layout.view);
        let solids = solids(&layout);
        for (n, a) in solids.iter().enumerate() {
            assert!(solids[n + 1..].iter().all(|b| !a.overlaps(b)), "{servers} servers: {a:?}");
        }
    }
}

/// The stages beside a lesson in frames of 358 by 640 and, with the console open, of 700 by 520.
#[test]
fn the_stage_of_a_small_frame_shows_a_cluster_whole() {
    for size in [(358.0, 236.0), (428.0, 249.0)] {
        for servers in 1..=5 {
            let layout = Layout::new(&places(&[servers], 1, 4), hints(size));
            assert!(layout.fits(), "{size:?}: {:?}", layout.view);
            let solids = solids(&layout);
            for (n, a) in solids.iter().enumerate() {
                assert!(solids[n + 1..].iter().all(|b| !a.overlaps(b)), "{size:?}: {a:?}");
            }
        }
        let [few, many] = [3, 9].map(|apps| Layout::new(&places(&[3], 1, apps), hints(size)));
        assert_eq!(few.clusters[0].apps[..], many.clusters[0].apps[..3]);
        assert_eq!(many.clusters[0].apps.len(), 9);
    }
}

#[test]
fn a_place_is_kept() {
    let mut places = Slots::new([3]);
    let a: Arc<str> = "Z".into();
    let b: Arc<str> = "A".into();
    assert_eq!(places.stream(0, &a), Some(0));
    assert_eq!(places.stream(0, &b), Some(1));
    assert_eq!(places.stream(0, &a), Some(0));
    assert_eq!(places.stream(7, &a), None);
}
