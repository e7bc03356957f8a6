//! An exported design comes back whole: by its `setup.sh` in the console, and as a playground.

#[path = "../export/worlds.rs"]
mod worlds;

use serde_json::{Value, json};
use windtunnel_engine::client::user_program::Language;
use windtunnel_engine::kernel::Span;
use windtunnel_engine::world::{LinkKind, World};
use windtunnel_export::{DEFAULT_PORT, ExportFile, OwnProgram, files, playground};
use windtunnel_lesson::Lesson;
use windtunnel_testing::{seeds, sweep_size};
use worlds::{configurations, designs, paste};

/// Returns the regions with their sizes and domains, and the links between them.
fn regions(world: &World) -> Vec<String> {
    let topology = world.topology();
    let clusters = topology.clusters.iter();
    let clusters = clusters.map(|it| format!("{} {} {:?}", it.name, it.servers.len(), it.domain));
    let links = topology.links.iter().map(|link| {
        let mut ends = [&link.from, &link.to];
        if link.kind == LinkKind::Gateway {
            ends.sort();
        }
        format!("{:?} {ends:?} {:?} {:?}", link.kind, link.deny_imports, link.deny_exports)
    });
    let mut lines: Vec<String> = clusters.chain(links).collect();
    lines.sort();
    lines
}

fn apps(world: &World) -> Vec<String> {
    let describe = |app| {
        let spec = world.client_spec(app).unwrap();
        let behaviour = world.client(app).unwrap().app().map(|app| app.behaviour());
        format!("{} {} {:?} {behaviour:?}", spec.name, spec.cluster, spec.publishes)
    };
    world.apps().filter(|app| !world.name(*app).starts_with("cli")).map(describe).collect()
}

fn check_ways_back(designs: impl Iterator<Item = (String, World)>) {
    for (name, design) in designs {
        let files = files(&design, &[], DEFAULT_PORT);
        let by_script = paste(worlds::playground("empty"), &files, "sh setup.sh");
        let file = playground(&design);
        let lesson =
            Lesson::parse("design.md", &file).unwrap_or_else(|why| panic!("{why}\n{file}"));
        assert_eq!(lesson.setup_failures().unwrap(), [], "{file}");
        let by_file = lesson.initial_world().unwrap();
        assert_eq!(apps(&by_file), apps(&design), "{name}");
        for (way, world) in [("script", by_script), ("playground", by_file)] {
            assert_eq!(regions(&world), regions(&design), "{name} by its {way}");
            let [ours, again] = [&design, &world].map(configurations);
            assert!(ours.keys().eq(again.keys()), "{name} by its {way}: {:?}", again.keys());
            for (key, config) in ours {
                assert_eq!(again[&key], config, "{name} by its {way}: {key:?}");
            }
        }
    }
}

#[test]
fn a_design_comes_back_by_its_script_and_as_a_playground() {
    check_ways_back(designs(0..2));
}

#[test]
fn subjects_that_are_denied_in_one_list_come_back() {
    let lines = "region add eu-west --link none\n\
                 region link eu-west us-east --deny-exports 'a.>,b' --deny-imports c";
    let design = paste(worlds::playground("empty"), &[], lines);
    assert_eq!(design.topology().links[0].deny_exports, ["a.>", "b"]);
    check_ways_back(std::iter::once(("denies".to_owned(), design)));
}

#[test]
#[ignore = "a sweep: run it with --ignored"]
fn many_random_designs_come_back() {
    let all = designs(seeds::chosen_or(2..2 + sweep_size(8)));
    check_ways_back(all.filter(|(name, _)| name.starts_with("random")));
}

fn own_design() -> World {
    designs(0..0).next().unwrap().1
}

fn text_of<'a>(files: &'a [ExportFile], path: &str) -> &'a str {
    &files.iter().find(|file| file.path == path).expect(path).text
}

#[test]
fn a_configuration_has_only_what_differs_from_the_defaults() {
    let files = files(&own_design(), &[], DEFAULT_PORT);
    let parse = |path| serde_json::from_str::<Value>(text_of(&files, path)).unwrap();
    assert_eq!(
        parse("jetstream/us-east-JOBS.json"),
        json!({ "name": "JOBS", "subjects": ["jobs.>"], "retention": "workqueue", "num_replicas": 3, "allow_direct": true })
    );
    assert_eq!(
        parse("jetstream/us-east-JOBS-render.json"),
        json!({ "durable_name": "render", "ack_policy": "explicit", "max_deliver": 4 })
    );
}

#[test]
fn a_region_that_is_dark_keeps_its_part_of_the_design() {
    let design =
        paste(own_design(), &[], "cli-eu-west> nats kv add cache --storage memory --replicas 3");
    let mut dark = paste(design.clone(), &[], "fault dark eu-west");
    dark.run_until(dark.now() + Span::secs(10));
    assert_eq!(files(&dark, &[], DEFAULT_PORT), files(&design, &[], DEFAULT_PORT));
}

#[test]
fn programs_stay_as_they_were_written() {
    let code = "print('é')\r\n\tpass";
    let draft = |name: &str, code: &str| OwnProgram {
        name: name.to_owned(),
        language: Language::Python,
        code: code.to_owned(),
    };
    let drafts = [draft("../a", code), draft("same", code), draft("empty", " ")];
    let files = files(&worlds::playground("empty"), &drafts, DEFAULT_PORT);
    let programs: Vec<_> = files.iter().filter(|file| file.path.starts_with("programs/")).collect();
    assert_eq!(
        programs,
        [&ExportFile { path: "programs/___a.py".to_owned(), text: code.to_owned() }]
    );
}

/// natscli 0.5.0 printed these files for the export of `own-design.sh`, on nats-server 2.15.1.
#[test]
fn the_real_clis_info_creates_the_same_stream_and_consumer() {
    let printed = [
        ("all.json", include_str!("../export/info/ORDERS_ALL.json")),
        ("jobs.json", include_str!("../export/info/JOBS.json")),
        ("render.json", include_str!("../export/info/render.json")),
    ];
    let files =
        printed.map(|(path, text)| ExportFile { path: path.to_owned(), text: text.to_owned() });
    let lines = "nats stream add --config all.json; nats stream add --config jobs.json\n\
                 nats consumer add JOBS --config render.json";
    let created = configurations(&paste(worlds::playground("empty-regions"), &files, lines));
    let design = configurations(&own_design());
    assert_eq!(created.len(), 3);
    for (key, mut config) in created {
        // The CLI writes "not paused" as Go's zero time, which a server keeps.
        let pause = config.as_object_mut().unwrap().remove("pause_until");
        assert!(pause.is_none_or(|until| until == "0001-01-01T00:00:00Z"));
        assert_eq!(config, design[&key], "{key:?}");
    }
}
