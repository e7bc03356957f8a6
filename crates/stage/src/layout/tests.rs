//! Tests that nothing overlaps, that data flows down, and that new things move little else.

use std::sync::Arc;

use windtunnel_engine::world::ClusterId;
use windtunnel_query::apps::app_streams::Reading;

use super::*;

/// The stage sizes of large and small pages, embeds and phones.
const SIZES: [(f64, f64); 7] = [
    (1400.0, 800.0),
    (1280.0, 480.0),
    (1280.0, 260.0),
    (792.0, 500.0),
    (820.0, 360.0),
    (360.0, 420.0),
    (320.0, 560.0),
];

fn laid_out(slots: &Slots, (width, height): (f64, f64)) -> Layout {
    Layout::new(slots, LayoutHints { width, height, ..LayoutHints::default() })
}

fn set_streams(slots: &mut Slots, cluster: ClusterId, names: &[&str]) {
    let names: Vec<Arc<str>> = names.iter().map(|name| Arc::from(*name)).collect();
    slots.place_streams(cluster, &names.iter().collect::<Vec<_>>());
}

/// Adds an app that writes or reads a stream.
fn add_app(slots: &mut Slots, cluster: ClusterId, name: &str, side: AppSide, stream: &str) {
    let (_, app) = slots.app(cluster, name, side).unwrap();
    if side == AppSide::Reader {
        app.reads = Some(Reading { stream: stream.into(), consumer: None });
    } else {
        app.writes = Some(stream.into());
    }
}

/// Returns regions with these numbers of servers. Every second app is a reader.
fn slots_for_regions(servers: &[usize], streams: &[&str], apps: usize) -> Slots {
    let mut slots = Slots::new(servers.iter().copied());
    for cluster in (0..servers.len()).map(ClusterId) {
        set_streams(&mut slots, cluster, streams);
        for n in 0..apps {
            let side = [AppSide::Writer, AppSide::Reader][n % 2];
            add_app(&mut slots, cluster, &format!("app{n}"), side, streams[n / 2 % streams.len()]);
        }
    }
    slots
}

/// Returns the card of the app in a slot.
fn card(cluster: &ClusterLayout, slot: usize) -> Rect {
    let mut all = cluster.apps.iter().flat_map(|group| group.slots.iter().zip(&group.cards));
    *all.find(|(own, _)| **own == slot).unwrap().1
}

/// Checks that nothing overlaps, and that everything is in view and with its region.
fn check_layout(layout: &Layout, case: &str) {
    let mut solids = Vec::new();
    for (n, cluster) in layout.clusters.iter().enumerate() {
        for other in &layout.clusters[n + 1..] {
            assert!(!cluster.panel.overlaps(&other.panel), "{case}: two panels overlap");
        }
        let hexagons = cluster.servers.iter().map(|at| Rect::around(*at, cluster.radius));
        let stream_rows = cluster.stream_rows.iter().map(|stream_row| stream_row.rect);
        for solid in stream_rows.chain(hexagons).chain([cluster.fold()]) {
            assert!(cluster.panel.grow(0.5).contains(&solid), "{case}: {solid:?} leaves its panel");
            solids.push(solid);
        }
        assert!(layout.bounds.contains(&cluster.panel), "{case}: a panel is out of view");
        solids.extend(cluster.cards());
    }
    for (n, one) in solids.iter().enumerate() {
        assert!(layout.bounds.contains(one), "{case}: {one:?} is out of view");
        for other in &solids[n + 1..] {
            assert!(!one.overlaps(other), "{case}: {one:?} over {other:?}");
        }
    }
}

#[test]
fn nothing_overlaps_with_any_number_of_regions_and_servers() {
    for size in SIZES {
        for clusters in 1..=8 {
            for servers in 1..=5 {
                for unfolding in [Unfolding::OnRequest, Unfolding::Always] {
                    let mut slots =
                        slots_for_regions(&vec![servers; clusters], &["A", "B", "KV_c"], 4);
                    slots.unfolding = unfolding;
                    let case = format!("{size:?}, {clusters} of {servers}, {unfolding:?}");
                    check_layout(&laid_out(&slots, size), &case);
                }
            }
        }
    }
}

#[test]
fn nothing_overlaps_with_any_number_of_streams_and_apps() {
    let names =
        ["KV_a", "B", "C", "OBJ_d", "E", "F", "G", "HIGH-VALUE-ORDERS", "KV_i", "J", "K", "L"];
    for size in SIZES {
        for streams in 1..=names.len() {
            for apps in [0, 3, 20] {
                let layout = laid_out(&slots_for_regions(&[3], &names[..streams], apps), size);
                check_layout(&layout, &format!("{size:?}, {streams} streams, {apps} apps"));
                assert!(layout.window.w <= size.0, "nothing is smaller than its natural size");
            }
        }
    }
}

#[test]
fn unfolded_regions_that_do_not_fit_together_take_turns() {
    for size in SIZES {
        let mut slots = slots_for_regions(&[3, 3, 3, 1], &["ORDERS", "TASKS", "KV_config"], 7);
        for bits in 0..16 {
            let folded: Vec<bool> = (0..4).map(|n| bits >> n & 1 == 1).collect();
            for (cluster, is_folded) in ClusterId::enumerate(&folded) {
                slots.fold(cluster, *is_folded);
            }
            let layout = laid_out(&slots, size);
            let case = format!("{size:?}, {folded:?}");
            let shown: Vec<bool> = layout.clusters.iter().map(|it| it.folded).collect();
            let last = folded.iter().rposition(|is_folded| !is_folded);
            let only_last: Vec<bool> = (0..4).map(|n| Some(n) != last).collect();
            assert!(shown == only_last || shown == folded && layout.fits(), "{case}: {shown:?}");
            check_layout(&layout, &case);
        }
    }
}

#[test]
fn data_flows_down_from_the_writer_to_the_reader_of_a_copy() {
    for size in SIZES {
        let mut slots = Slots::new([3]);
        set_streams(&mut slots, ClusterId(0), &["A-COPY", "ORDERS"]);
        add_app(&mut slots, ClusterId(0), "reader", AppSide::Reader, "A-COPY");
        add_app(&mut slots, ClusterId(0), "writer", AppSide::Writer, "ORDERS");
        let (_, copy) = slots.stream(ClusterId(0), "A-COPY").unwrap();
        copy.origins = vec!["ORDERS".into()];
        copy.lanes.set_named(vec![LaneSlot { name: "billing".into(), urgency: Urgency::Idle }]);
        slots.app(ClusterId(0), "reader", AppSide::Reader).unwrap().1.reads =
            Some(Reading { stream: "A-COPY".into(), consumer: Some("billing".into()) });
        slots.rank_streams();
        let region = &laid_out(&slots, size).clusters[0];
        let [copy, origin] = [&region.stream_rows[0], &region.stream_rows[1]];
        let top_to_bottom = [card(region, 1), origin.rect, copy.rect, card(region, 0)];
        assert!(
            top_to_bottom.array_windows().all(|[a, b]| a.bottom() < b.y),
            "{size:?}: {top_to_bottom:?}"
        );
    }
}

#[test]
fn streams_and_apps_of_equal_rank_stand_side_by_side_in_name_order() {
    let mut slots = Slots::new([3]);
    set_streams(&mut slots, ClusterId(0), &["B", "A"]);
    for name in ["worker-10", "worker-2", "worker-1"] {
        add_app(&mut slots, ClusterId(0), name, AppSide::Reader, "A");
    }
    let region = &laid_out(&slots, (1280.0, 522.0)).clusters[0];
    let is_row = |all: &[Rect]| all.array_windows().all(|[a, b]| a.y == b.y && a.right() < b.x);
    assert!(is_row(&[region.stream_rows[1].rect, region.stream_rows[0].rect]));
    assert!(is_row(&[2, 1, 0].map(|slot| card(region, slot))));
}

#[test]
fn on_a_phone_writers_have_cards_as_long_as_one_row_has_room_for_them() {
    let slots = slots_for_regions(&[3, 3], &["A", "B", "C", "D", "E"], 5);
    for region in laid_out(&slots, (358.0, 236.0)).clusters {
        assert_eq!(region.apps[0].cards.len(), 3, "{:?}", region.apps[0]);
    }
}

#[test]
fn regions_keep_their_places_when_origin_and_copy_swap_roles() {
    let panels = |slots: &Slots| -> Vec<Rect> {
        laid_out(slots, (1280.0, 522.0)).clusters.iter().map(|it| it.panel).collect()
    };
    let mut slots = slots_for_regions(&[3, 3], &["ORDERS"], 1);
    slots.rank_regions(vec![CopyEdge { from: 1, to: 0 }]);
    let before = panels(&slots);
    assert!(before[1].bottom() < before[0].y, "the origin stands above");
    slots.rank_regions(vec![CopyEdge { from: 0, to: 1 }]);
    assert_eq!(panels(&slots), before);
}

#[test]
fn an_unfolded_region_has_apps_then_servers_then_their_rows() {
    for size in SIZES {
        for servers in 1..=5 {
            let mut slots = slots_for_regions(&[servers], &["A", "B"], 2);
            slots.unfolding = Unfolding::Always;
            let region = laid_out(&slots, size).clusters.remove(0);
            let [in_rows, other] = [&region.stream_rows[0], &region.stream_rows[1]];
            assert_eq!(in_rows.replicas.len(), servers);
            for (server, row) in region.servers.iter().zip(&in_rows.replicas) {
                assert!(region.cards().all(|card| card.right() < server.x), "{size:?}");
                assert!(server.x < row.x && server.y == row.centre().y, "{size:?}");
            }
            assert!(other.is_line && other.rect.y > in_rows.rect.bottom(), "{size:?}");
        }
    }
}

#[test]
fn a_bucket_grows_downwards() {
    for size in [(1280.0, 522.0), (1440.0, 700.0)] {
        let mut slots = slots_for_regions(&[3], &["KV_config"], 1);
        let mut layout_with_keys = |keys: usize| {
            slots
                .stream(ClusterId(0), "KV_config")
                .unwrap()
                .1
                .reserve(StreamNeeds { keys, ..StreamNeeds::default() });
            let layout = laid_out(&slots, size);
            (layout.window, layout.clusters[0].stream_rows[0].rect)
        };
        let (window, before) = layout_with_keys(3);
        let (later_window, after) = layout_with_keys(4);
        assert_eq!(window, later_window, "{size:?}");
        assert!(after.h > before.h && after.y == before.y, "{size:?}: {before:?}, {after:?}");
    }
}

#[test]
fn the_usual_worlds_fit_the_usual_stages() {
    for size in [(1280.0, 480.0), (1440.0, 640.0), (845.0, 522.0), (700.0, 350.0), (390.0, 640.0)] {
        let one = slots_for_regions(&[3], &["A", "B"], 3);
        for slots in
            [one, slots_for_regions(&[3, 3], &["A"], 2), slots_for_regions(&[3, 1, 1], &["A"], 2)]
        {
            let layout = laid_out(&slots, size);
            assert!(
                layout.fits(),
                "{size:?}, {} regions: {:?}",
                layout.clusters.len(),
                layout.bounds
            );
        }
    }
}

/// The sizes are those of the stage beside a lesson in a frame of 358 by 640, in one of 700 by 520 with the
/// console open, and of the flattest stage that has room for five rows.
#[test]
fn a_small_stage_shows_all_of_an_unfolded_cluster() {
    for size in [(358.0, 236.0), (428.0, 249.0), (1160.0, 210.0)] {
        for servers in 1..=5 {
            let mut slots = slots_for_regions(&[servers], &["A"], 4);
            slots.unfolding = Unfolding::Always;
            let layout = laid_out(&slots, size);
            assert!(layout.fits(), "{size:?}: {:?}", layout.bounds);
            check_layout(&layout, &format!("{size:?}, {servers} servers"));
        }
    }
}
