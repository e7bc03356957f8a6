//! The designs whose exports are tested, and the ways in which an export comes back into a world.

use std::collections::BTreeMap;
use std::sync::Arc;

use serde_json::{Value, json};
use windtunnel_console::{LineKind, Session, Terminal};
use windtunnel_engine::client::object::Content;
use windtunnel_engine::kernel::Span;
use windtunnel_engine::world::World;
use windtunnel_export::ExportFile;
use windtunnel_lesson::Lesson;
use windtunnel_testing::designs::Design;
use windtunnel_testing::read_content;

/// Returns the designs by their names: those that are written down, and those of these seeds.
pub(crate) fn designs(seeds: impl Iterator<Item = u64>) -> impl Iterator<Item = (String, World)> {
    let written = [
        ("own", "empty-regions", include_str!("own-design.sh")),
        ("odd", "empty", include_str!("odd-design.sh")),
        ("whole-picture", "whole-picture", ""),
        ("super-cluster", "super-cluster", ""),
    ];
    let written = written.map(|(name, start, lines)| (name.to_owned(), start, lines.to_owned()));
    let random = seeds.map(|seed| {
        let design = Design::random(seed);
        (format!("random-{seed}"), "empty", design.lines().collect::<Vec<_>>().join("\n"))
    });
    written
        .into_iter()
        .chain(random)
        .map(|(name, start, lines)| (name, paste(playground(start), &[], &lines)))
}

/// Returns the world in which a published playground begins.
pub(crate) fn playground(name: &str) -> World {
    let file = format!("playgrounds/{name}.md");
    Lesson::parse(&file, &read_content(&file)).expect(name).initial_world().expect(name)
}

/// Drops files on the console of a world, and pastes lines into it. Each line must succeed.
pub(crate) fn paste(mut world: World, files: &[ExportFile], lines: &str) -> World {
    let (mut session, mut terminal) = (Session::new("cli"), Terminal::default());
    for ExportFile { path, text } in files {
        let name = path.rsplit('/').next().unwrap_or(path);
        if let Content::File(file) = Content::file(name, text.clone().into_bytes()) {
            session.add_file(Arc::clone(&file));
        }
    }
    terminal.type_text(lines, &mut session, &world);
    while terminal.is_ready() {
        for input in terminal.start_next(&mut session, &world) {
            world.try_apply_input(&input).expect("an input of the console");
        }
        session.run(&mut world, Span::secs(120));
        terminal.poll(&mut session, &world);
        while terminal.awaits_servers(&world) {
            world.run_until(world.now() + Span::millis(20));
            terminal.poll(&mut session, &world);
        }
    }
    for entry in session.entries() {
        let output = session.render(entry, &world);
        let has_failed = output.lines.iter().any(|line| line.kind == LineKind::Error);
        assert!(!has_failed, "{}\n{}", entry.line, output.text());
    }
    assert_eq!((terminal.waiting(), terminal.question()), (0, None));
    world
}

/// Returns the configuration of each stream and durable consumer, by region, stream and consumer.
pub(crate) fn configurations(world: &World) -> BTreeMap<(String, String, Option<String>), Value> {
    let region = |id| world.topology().cluster(id).expect("a cluster").name.clone();
    let mut all = BTreeMap::new();
    for view in world.streams() {
        all.insert((region(view.cluster), view.name.to_string(), None), json!(view.config()));
    }
    for view in world.consumers() {
        if view.serves().is_none() && view.config().is_some_and(|config| config.is_durable()) {
            let key = (region(view.cluster), view.stream.to_string(), Some(view.name.to_string()));
            all.insert(key, json!(view.config()));
        }
    }
    all
}
