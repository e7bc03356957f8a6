//! The ways to do the tasks of lessons, as `solutions.md` lists them: by clicking, by typing, and in an
//! unusual way.

use windtunnel_engine::world::faults::{CRASH, CUT, PAUSE, STOP};
use windtunnel_engine::world::{ClusterId, Input};
use windtunnel_model::lesson::{LessonItem, LessonView, NextStep};
use windtunnel_player::PlayerCommand;
use windtunnel_query::Entity;

use super::Learner;

/// The ways to do a task.
#[derive(Debug, Default)]
pub(crate) struct Task {
    /// The lesson's file.
    pub(crate) file: String,
    /// Its number among the lesson's tasks, from 1.
    pub(crate) number: usize,
    /// Additional steps before each right way, which the task does not ask for.
    pub(crate) extra: Vec<String>,
    /// The right ways, as steps.
    pub(crate) right: Vec<Vec<String>>,
    /// Wrong ways that look similar.
    pub(crate) wrong: Vec<Vec<String>>,
}

/// Reads the list: `# FILE`, `## NUMBER`, then `extra`, `right` and `wrong` lines with steps between
/// semicolons.
pub(crate) fn read(text: &str) -> Vec<Task> {
    let mut file = "";
    let mut tasks: Vec<Task> = Vec::new();
    for line in text.lines() {
        if let Some(name) = line.strip_prefix("# ") {
            file = name.trim();
        } else if let Some(number) = line.strip_prefix("## ") {
            let number = number.trim().parse().unwrap();
            tasks.push(Task { file: file.to_owned(), number, ..Task::default() });
        } else if let (Some(task), Some((kind, steps))) = (tasks.last_mut(), line.split_once(": "))
        {
            let steps = steps.split(" ; ").map(|step| step.trim().to_owned()).collect();
            match kind {
                "extra" => task.extra = steps,
                "right" => task.right.push(steps),
                "wrong" => task.wrong.push(steps),
                _ => panic!("{file}: {line:?} begins with extra, right or wrong"),
            }
        }
    }
    tasks
}

/// Goes on to the task with this number. Returns false if the lesson has none.
pub(crate) fn go_to(learner: &mut Learner, number: usize) -> bool {
    let mut seen = 0;
    loop {
        if learner.panel().next == NextStep::Do {
            seen += 1;
            if seen == number {
                return true;
            }
        }
        if !learner.go_on() {
            return false;
        }
    }
}

/// Returns the item of the open task.
pub(crate) fn open_task_item(panel: &LessonView) -> usize {
    let open = panel.items.iter().find_map(|item| match item {
        LessonItem::Goal(goal) if !goal.reached => Some(goal.item),
        _ => None,
    });
    open.unwrap()
}

/// Returns whether a task that was open is done.
pub(crate) fn is_done(learner: &mut Learner, item: usize, step: usize) -> bool {
    let panel = learner.panel();
    panel.step > step
        || panel.items.iter().any(|shown| match shown {
            LessonItem::Goal(goal) => goal.item == item && goal.reached,
            _ => false,
        })
}

/// Performs one step of a solution.
pub(crate) fn perform(learner: &mut Learner, step: &str) {
    if let Some(line) = step.strip_prefix("> ") {
        return learner.type_line(line);
    }
    let words: Vec<&str> = step.split(' ').collect();
    let world = learner.player.world();
    let process = |name: &str| {
        world.process(name).unwrap_or_else(|| panic!("there is no {name} for {step:?}"))
    };
    let name = |n: usize| words.get(n).copied().unwrap_or_default().to_owned();
    let command = match words[0] {
        "press" => PlayerCommand::Publish(process(words[1])),
        "turn" => {
            let (setting, value) = words[2].split_once('=').unwrap();
            PlayerCommand::ApplyInput(Input::ChangeSetting {
                client: name(1),
                setting: setting.to_owned(),
                value: value.to_owned(),
            })
        }
        "kill" => PlayerCommand::ApplyInput(CRASH.at(name(1))),
        "stop" => PlayerCommand::ApplyInput(STOP.at(name(1))),
        "pause" => PlayerCommand::ApplyInput(PAUSE.at(name(1))),
        "resume" => PlayerCommand::ApplyInput(Input::Resume { process: name(1) }),
        "restart" => PlayerCommand::ApplyInput(Input::Restart { process: name(1) }),
        "remove" => PlayerCommand::ApplyInput(Input::RemoveClient { client: name(1) }),
        "cut" => PlayerCommand::ApplyInput(CUT.between(name(1), name(2))),
        "heal" if words[1] == "all" => PlayerCommand::ApplyInput(Input::HealAll),
        "heal" => PlayerCommand::ApplyInput(Input::Heal { a: name(1), b: name(2) }),
        "wait" => PlayerCommand::Toggle,
        "back" => PlayerCommand::HopBack,
        "select" => PlayerCommand::Select(Some(entity(learner, &words[1..]))),
        _ => panic!("{step:?} is no step"),
    };
    learner.dispatch(command);
}

/// Returns the thing that a click selects: `stream us-east/ORDERS`, `message us-east/ORDERS 1`, `app shop`.
fn entity(learner: &Learner, words: &[&str]) -> Entity {
    let world = learner.player.world();
    let path: Vec<&str> = words[1].split('/').collect();
    let cluster = world.topology().cluster_id(path[0]);
    let cluster = cluster.unwrap_or(ClusterId(0));
    match words[0] {
        "app" => Entity::App(world.process(words[1]).unwrap()),
        "server" => Entity::Server(world.process(words[1]).unwrap()),
        "stream" => Entity::Stream { cluster, name: path[1].into() },
        "message" => {
            Entity::Message { cluster, stream: path[1].into(), seq: words[2].parse().unwrap() }
        }
        "consumer" => Entity::Consumer { cluster, stream: path[1].into(), name: path[2].into() },
        other => panic!("{other:?} cannot be selected"),
    }
}
