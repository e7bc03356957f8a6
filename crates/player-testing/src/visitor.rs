//! A visitor who uses a playground at random, with extreme and hostile values, and injects faults.

use std::borrow::Borrow;
use std::ops::Range;

use windtunnel_engine::kernel::{ProcId, Rng};
use windtunnel_lesson::controls::{ControlKind, Controls, Values};
use windtunnel_lesson::playground::PublishedPlayground;
use windtunnel_player::RandomUse;

use super::*;

/// Texts for fields: usual ones, extreme ones, and those that try to be a part of the command.
const TEXTS: [&str; 22] = [
    "a",
    "orders.new",
    "x.orders.>",
    "*.orders.*",
    "4",
    "0",
    "-1",
    "99999999999999999999",
    "",
    " ",
    "-f",
    "--help",
    "a b",
    "'; fault dark us-east '",
    "\"}]} --source X",
    "a\nfault dark us-east",
    "{key}",
    "{{",
    ">",
    "é😀\u{202e}",
    "<img src=x>",
    "../\\",
];

/// Lines that harm the messages of the playgrounds. Those for another playground fail, and change nothing.
pub const HARM: Action = Action::Line(&[
    "nats consumer edit ORDERS billing --max-pending 1 -f",
    "nats consumer pause ORDERS shipping 1h -f",
    "nats pub -J orders.paid a --count 70",
    "nats stream purge TASKS -f",
    "nats stream edit TASKS --max-msgs 2 -f",
    "nats consumer edit TASKS mail --max-deliver 1 -f",
    "nats stream edit ORDERS --max-msgs 2 -f",
    "nats consumer add ORDERS audit --pull --defaults",
    "nats pub -J orders.new a --count 12",
    "fault corrupt-message us-east/n1",
]);

/// A kind of thing that a visitor does.
#[derive(Debug, Clone, Copy)]
pub enum Action {
    /// Injects a random fault, or heals all.
    Fault,
    /// Enters one of these lines.
    Line(&'static [&'static str]),
    /// Uses a random control.
    Press,
}

/// A visitor of one playground or figure.
pub struct Visitor {
    /// The player that the visitor uses.
    pub player: Player,
    /// The playground that is visited.
    pub playground: Arc<Lesson>,
    /// The controls of that playground.
    pub controls: Arc<Controls>,
    /// The seed of all that the visitor does.
    pub seed: u64,
    rng: Rng,
    /// The actions so far, for the message of a failure.
    pub log: Vec<String>,
}

impl Visitor {
    /// Creates a visitor of a listed playground.
    pub fn new(published: PublishedPlayground, seed: u64) -> Self {
        Self::in_file(published.file, seed)
    }

    /// Creates a visitor of the playground in a file of `content`.
    pub fn in_file(file: &str, seed: u64) -> Self {
        Self::in_playground(read_lesson(file), seed)
    }

    /// Creates a visitor of a playground.
    pub fn in_playground(playground: Arc<Lesson>, seed: u64) -> Self {
        Self {
            player: open_lesson(&playground),
            controls: Arc::clone(playground.playground_controls().unwrap()),
            seed,
            rng: Rng::new(seed),
            log: vec![format!("{} with seed {seed}", playground.file)],
            playground,
        }
    }

    /// Returns a random number below `count`.
    pub fn below(&mut self, count: usize) -> usize {
        self.rng.below(count as u64) as usize
    }

    /// Lets this much screen time pass, in milliseconds.
    pub fn pass(&mut self, ms: usize) {
        for _ in 0..ms / 100 {
            self.player.tick(100.0);
        }
        self.player.finish_work();
    }

    /// Uses the control with this index.
    pub fn use_control(&mut self, index: usize, values: Values) {
        self.log.push(format!("{} {values:?}", self.controls.all[index].label));
        self.player.complete(PlayerCommand::UseControl { index, values });
    }

    /// Does one of the actions at random. One that is listed twice is twice as likely.
    pub fn do_one_of(&mut self, actions: &[Action]) {
        let line = match actions[self.below(actions.len())] {
            Action::Fault => Some(random_fault(self)),
            Action::Line(lines) => Some(lines[self.below(lines.len())].to_owned()),
            Action::Press => None,
        };
        self.enter_or_press(line);
    }

    /// Lets one of these screen times pass, chosen at random.
    pub fn pass_one_of(&mut self, times_ms: &[usize]) {
        let ms = times_ms[self.below(times_ms.len())];
        self.log.push(format!("watch {ms} ms"));
        self.pass(ms);
    }

    /// Enters a line or, without one, uses a random control.
    pub fn enter_or_press(&mut self, line: Option<String>) {
        if let Some(line) = line {
            self.player.enter(&line);
            self.player.finish_work();
            self.log.push(line);
        } else if let Some((index, values)) = self.choose_control() {
            self.use_control(index, values);
        }
    }

    /// Picks a random control, and fills the fields with hostile texts. Makes the choices among its values,
    /// and returns the index and the values if the control runs a command.
    pub fn choose_control(&mut self) -> Option<(usize, Values)> {
        let view = self.player.view_model().controls?;
        let mut chosen = RandomUse::pick(&view, &mut self.rng)?;
        for (index, control) in view.shown().filter(|(_, it)| it.kind == ControlKind::Field) {
            let gets_text =
                if control.query.is_some() { index == chosen.index } else { self.below(2) == 0 };
            if gets_text {
                chosen
                    .values
                    .insert(control.name.clone(), TEXTS[self.below(TEXTS.len())].to_owned());
            }
        }
        for command in chosen.commands(&view) {
            match command {
                PlayerCommand::UseControl { index, values } => return Some((index, values)),
                choice => self.player.dispatch(choice),
            }
        }
        None
    }
}

/// Returns the line of a random fault, or of its end.
pub fn random_fault(visitor: &mut Visitor) -> String {
    let world = visitor.player.world().clone();
    let servers: Vec<ProcId> = world.servers().map(|(id, ..)| id).collect();
    let all: Vec<ProcId> = servers.iter().copied().chain(world.apps()).collect();
    let mut pick = |among: &[ProcId]| world.name(among[visitor.below(among.len())]).to_owned();
    let [server, other, any] = [pick(&servers), pick(&servers), pick(&all)];
    let app = pick(&all[servers.len()..]);
    match visitor.below(12) {
        0 => format!("fault crash {any}"),
        1 => format!("fault pause {any}"),
        2 | 3 => {
            let others: Vec<&str> =
                all.iter().map(|it| world.name(*it)).filter(|it| *it != any).collect();
            format!("fault partition {any} {}", others.join(","))
        }
        4 => format!("fault cut {server} {other}"),
        5 => format!("fault black-hole {any} {server}"),
        6 => format!("fault power-cut {server}"),
        7 => format!("fault lose-ack {app}"),
        _ => "fault heal all".to_owned(),
    }
}

/// Returns a visitor for each seed. They take the files in turn.
pub fn visitors(files: &[impl AsRef<str>], seeds: Range<u64>) -> impl Iterator<Item = Visitor> {
    seeds.map(|seed| Visitor::in_file(files[seed as usize % files.len()].as_ref(), seed))
}

/// Makes every visit, and returns what they have found.
///
/// # Panics
/// A visit has failed. The message has the actions of each failed visit.
#[track_caller]
pub fn visit_all<V: Borrow<Visitor>, T>(
    visitors: impl IntoIterator<Item = V>,
    mut visit: impl FnMut(&mut V) -> Result<T, String>,
) -> Vec<T> {
    let (mut found, mut failures) = (Vec::new(), Vec::new());
    for mut visitor in visitors {
        match visit(&mut visitor) {
            Ok(result) => found.push(result),
            Err(why) => failures.push(format!("{why}\n  {}", visitor.borrow().log.join("; "))),
        }
    }
    assert!(failures.is_empty(), "{} failures:\n{}", failures.len(), failures.join("\n"));
    found
}
