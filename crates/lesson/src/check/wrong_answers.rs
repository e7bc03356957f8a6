//! Destructive and lazy answers to a task, made from what its world has: purge it, delete it, write something
//! else, kill something, just wait. The checker plays each, to find goals that accept too much.

use windtunnel_console::example_subject;
use windtunnel_engine::world::{Role, StreamView, World};

use crate::check::attempt::{Attempt, OpenTask};
use crate::format::condition::Selector;
use crate::format::mentions;
use crate::format::parse::action;

/// The answer that does nothing.
const WAIT: &str = "wait";
/// The maximum number of streams that are all tried. With more, only the streams that the task's step names
/// are tried.
const MAX_STREAMS_TRIED: usize = 3;

/// Plays the wrong answers of a task. Each is returned as it would be written after `try:`, with its result.
pub fn play(task: &OpenTask<'_>) -> Vec<(String, Attempt)> {
    let played = wrong_answers(task).into_iter().filter_map(|line| {
        let actions = if line == WAIT { vec![] } else { vec![action::any(task.line, &line).ok()?] };
        Some((line, task.attempt(&actions)))
    });
    played.collect()
}

fn wrong_answers(task: &OpenTask<'_>) -> Vec<String> {
    let world = task.world;
    let mut lines = vec![WAIT.to_owned(), "fault heal all".to_owned()];
    let mut streams = world.streams();
    if streams.len() > MAX_STREAMS_TRIED {
        let step = task.play.lesson().steps.get(task.play.step());
        let text = step.map(mentions::in_step).unwrap_or_default().join("\n");
        let words = || text.split(|letter: char| !letter.is_alphanumeric() && letter != '-');
        streams.retain(|view| words().any(|word| word == bucket_or_name(view)));
    }
    for view in &streams {
        let Some(cluster) = world.topology().cluster(view.cluster) else { continue };
        let mut clients = world.topology().clients.iter();
        let console =
            clients.find(|spec| spec.role == Role::Console && spec.cluster == cluster.name);
        if let Some(console) = console {
            let typed = |command| format!("run {}> nats {command}", console.name);
            lines.extend(commands(world, &cluster.name, view).into_iter().map(typed));
        }
        if view.leader().is_some() {
            lines.push(format!("fault crash leader {}/{}", cluster.name, view.name));
        }
    }
    for (id, _, client) in world.clients() {
        if world.client_spec(id).is_some_and(|spec| spec.role != Role::Console) {
            let name = world.name(id);
            lines.extend(["crash", "pause", "remove"].map(|fault| format!("fault {fault} {name}")));
            lines.extend(client.app().map(|_| format!("set {name} running=no")));
        }
    }
    lines.sort();
    lines.dedup();
    lines
}

/// Returns the name by which a lesson calls a stream.
fn bucket_or_name<'a>(view: &'a StreamView<'_>) -> &'a str {
    view.name.trim_start_matches("KV_").trim_start_matches("OBJ_")
}

/// Returns the commands that destroy a stream or a part of it, or write something that no task asks for.
fn commands(world: &World, cluster: &str, view: &StreamView<'_>) -> Vec<String> {
    let stream = &**view.name;
    let bucket = bucket_or_name(view);
    let mut lines = vec![
        "pub other.subject other".to_owned(),
        format!("stream rm {stream} -f"),
        format!("stream purge {stream} -f"),
        format!("stream purge {stream} --keep 1 -f"),
        format!("consumer add {stream} other --pull --defaults"),
    ];
    if let Some(store) = view.best().map(|best| best.stream.store()) {
        let ends = [store.first_seq(), store.last_seq()].into_iter().filter(|seq| *seq > 0);
        lines.extend(ends.map(|seq| format!("stream rmm {stream} {seq} -f")));
    }
    let consumers = world.consumers_of(view.cluster, stream).into_iter();
    let consumers = consumers.filter(|consumer| !consumer.is_hidden());
    lines.extend(consumers.map(|consumer| format!("consumer rm {stream} {} -f", consumer.name)));
    let keys_or_objects = if stream.starts_with("KV_") {
        lines.push(format!("kv put {bucket} other.key other"));
        lines.push(format!("kv compact {bucket} -f"));
        Selector::Key(cluster.to_owned(), bucket.to_owned(), ">".to_owned()).found(world)
    } else if stream.starts_with("OBJ_") {
        lines.push(format!("object put {bucket} other.txt --text other"));
        Selector::Object(cluster.to_owned(), bucket.to_owned(), "*".to_owned()).found(world)
    } else {
        let subjects = view.config().into_iter().flat_map(|config| &config.subjects);
        lines.extend(subjects.map(|subject| {
            format!("pub {} other", example_subject(&subject.replace('>', "other")))
        }));
        Vec::new()
    };
    for thing in keys_or_objects {
        match thing {
            Selector::Key(.., key) => lines.extend([
                format!("kv put {bucket} {key} other"),
                format!("kv del {bucket} {key} -f"),
                format!("kv purge {bucket} {key} -f"),
            ]),
            Selector::Object(.., name) => lines.extend([
                format!("object put {bucket} {name} --text other -f"),
                format!("object del {bucket} {name} -f"),
            ]),
            _ => {}
        }
    }
    lines
}
