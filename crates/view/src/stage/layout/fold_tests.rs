//! Regions keep their order, and nothing overlaps, however they are folded.

use std::sync::Arc;

use super::*;
use crate::model::TextStyle;

/// The stages of a page of 1280 by 720, of an embedded one of 820 by 560, and of a phone of 390 by 844.
const SIZES: [(f64, f64); 3] = [(1280.0, 480.0), (820.0, 414.0), (390.0, 471.0)];

fn hints((width, height): (f64, f64)) -> LayoutHints {
    LayoutHints { width, height, ..LayoutHints::default() }
}

/// Returns three regions and a hub, as in the scene of the whole picture.
fn regions() -> Slots {
    let mut places = Slots::new([3, 3, 3, 1]).with_hub(Some(3));
    let names = ["ORDERS", "TASKS", "KV_config", "OBJ_assets", "ORDERS-EU", "ORDERS-AP"];
    for cluster in 0..3 {
        for name in names {
            places.stream(cluster, &Arc::from(name));
        }
        for app in 0..7 {
            let side = [Side::Left, Side::Right, Side::Middle][app % 3];
            places.app(cluster, &Arc::from(format!("app{app}")), side);
        }
    }
    for name in ["ORDERS-GLOBAL", "HIGH-VALUE-ORDERS"] {
        places.stream(3, &Arc::from(name));
    }
    for app in ["dashboard", "cli-analytics"] {
        places.app(3, &Arc::from(app), Side::Right);
    }
    places
}

/// Returns all ways to fold this number of clusters.
fn ways(count: usize) -> impl Iterator<Item = Vec<bool>> {
    (0..1_usize << count).map(move |way| (0..count).map(|n| way >> n & 1 == 1).collect())
}

fn check(layout: &Layout, case: &str) {
    for (n, a) in layout.clusters.iter().enumerate() {
        let around = a.panel.grow(0.5);
        assert!(
            layout.view.contains(&a.panel),
            "{case}: {:?} is out of {:?}",
            a.panel,
            layout.view
        );
        for b in &layout.clusters[n + 1..] {
            assert!(!a.panel.overlaps(&b.panel), "{case}: {:?} over {:?}", a.panel, b.panel);
            assert!(
                a.panel.right() < b.panel.x || a.panel.bottom() < b.panel.y,
                "{case}: out of order"
            );
            let over = a.apps.iter().flatten().any(|app| b.panel.overlaps(app))
                || b.apps.iter().flatten().any(|app| a.panel.overlaps(app));
            assert!(!over, "{case}: apps of one over another");
        }
        let r = a.radius;
        let hex = |c: &Point| Rect::new(c.x - r, c.y - r - 10.0, 2.0 * r, 2.0 * r + 10.0);
        let servers: Vec<Rect> = a.servers.iter().map(hex).collect();
        let mut solids: Vec<Rect> =
            a.tapes.iter().map(|tape| tape.rect).chain(servers).chain([a.fold()]).collect();
        assert!(
            solids.iter().all(|solid| around.contains(solid)),
            "{case}: {solids:?} in {around:?}"
        );
        solids.extend(a.apps.iter().chain([&a.more_apps]).flatten());
        for (n, one) in solids.iter().enumerate() {
            assert!(layout.view.contains(one), "{case}: {one:?} is out of view");
            for other in &solids[n + 1..] {
                assert!(!one.overlaps(other), "{case}: {one:?} over {other:?}");
            }
        }
    }
}

#[test]
fn three_regions_and_a_hub_are_folded_with_all_their_streams_at_all_sizes() {
    for size in SIZES {
        let layout = Layout::new(&regions(), hints(size));
        let case = format!("{size:?}");
        check(&layout, &case);
        assert!(layout.clusters.iter().all(|cluster| cluster.folded), "{case}");
        for (cluster, places) in layout.clusters.iter().zip(&regions().clusters) {
            assert_eq!(
                (cluster.tapes.len(), cluster.apps.len()),
                (places.streams.len(), places.apps.len())
            );
        }
        assert!(layout.fits() || size.0 < 1280.0, "{case}: {:?}", layout.view);
        let hub = layout.clusters[3].panel;
        assert!(layout.clusters[..3].iter().all(|region| region.panel.y <= hub.y), "{case}");
    }
}

#[test]
fn names_of_streams_are_whole_where_there_is_room_for_them() {
    for size in SIZES {
        let layout = Layout::new(&regions(), hints(size));
        for (cluster, longest) in layout.clusters.iter().zip([10, 10, 10, 17]) {
            let tape = cluster.tapes[0];
            let room = if tape.beside > 0.0 { tape.beside - 6.0 } else { tape.rect.w };
            let wide = TextStyle::Mono.width(&"M".repeat(longest));
            assert!(wide <= room, "{size:?}: {longest} characters in {room} px");
        }
    }
}

#[test]
fn however_clusters_are_folded_nothing_overlaps() {
    for size in SIZES {
        for way in ways(4) {
            let mut places = regions();
            way.iter().enumerate().for_each(|(n, folded)| places.fold(n, *folded));
            let layout = Layout::new(&places, hints(size));
            let got: Vec<bool> = layout.clusters.iter().map(|cluster| cluster.folded).collect();
            assert_eq!(got, way, "who looks decides");
            check(&layout, &format!("{size:?} {way:?}"));
        }
    }
}

#[test]
fn one_to_eight_clusters_fold() {
    for size in SIZES {
        for count in 2..=8_usize {
            for open in 0..=count {
                for hub in [None, Some(0), Some(count - 1)] {
                    let mut places = Slots::new(vec![count % 5 + 1; count]).with_hub(hub);
                    for cluster in 0..count {
                        for stream in 0..3 {
                            places.stream(cluster, &Arc::from(format!("S{stream}")));
                        }
                        places.fold(cluster, cluster != open);
                    }
                    let layout = Layout::new(&places, hints(size));
                    assert_eq!(layout.clusters.len(), count);
                    check(
                        &layout,
                        &format!("{size:?}, {count} clusters, {open} whole, hub {hub:?}"),
                    );
                }
            }
        }
    }
}

#[test]
fn neither_the_height_nor_unfolding_rearranges_regions() {
    let columns = |places: &Slots, height| -> Vec<f64> {
        Layout::new(places, hints((924.0, height))).clusters.iter().map(|one| one.panel.x).collect()
    };
    let mut places = regions();
    let usual = columns(&places, 522.0);
    assert_eq!(columns(&places, 200.0), usual);
    places.fold(1, false);
    assert_eq!(columns(&places, 522.0), usual);
}
