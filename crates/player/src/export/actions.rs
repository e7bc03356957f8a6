//! Finds the actions of a person among the inputs of a run. One command may have made many calls, and a click
//! needs an equivalent command to be found for it.

use std::sync::Arc;

use windtunnel_console::{TypedCommand, command_for};
use windtunnel_engine::client::Call;
use windtunnel_engine::kernel::{EventId, LoggedInput, Machine, Meter, Span, Time};
use windtunnel_engine::world::what_if::Run;
use windtunnel_engine::world::{ClusterId, Input, Role, TopologyError, World};
use windtunnel_lesson::is_allowed_in_setup;
use windtunnel_view::base::entity::Entity;
use windtunnel_view::model::Caption;
use windtunnel_view::query::busy::busy_apps;
use windtunnel_view::query::calls::is_lookup;
use windtunnel_view::text::caption::{Story, Topic, describe_input};

use crate::player::{Moment, Player};

/// The most time between two calls of one command.
const MAX_GAP_IN_COMMAND: Span = Span::millis(300);

/// A copy of everything that an export needs from a player, so that the player can continue meanwhile.
#[derive(Debug, Clone)]
pub struct Recording {
    pub(super) run: Run,
    /// The position that was shown.
    pub(super) shown: u64,
    ends_at: Time,
    /// The typed commands. Those of a part that was opened from a link or restored are missing.
    typed: Vec<TypedCommand>,
    moments: Vec<Moment>,
}

/// The server that leads a stream.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct Leader {
    pub(super) cluster: ClusterId,
    pub(super) stream: Arc<str>,
    pub(super) server: String,
}

/// Something that the user did.
#[derive(Debug)]
pub(super) struct Action {
    pub(super) title: String,
    /// Its command; none if a lesson cannot express it.
    pub(super) line: Option<String>,
    /// The input that describes the action best.
    pub(super) input: Input,
    pub(super) position: u64,
    at: Time,
    /// The first event that can follow from it.
    first_event: EventId,
    /// The time until the next action, or the end of the run.
    pub(super) wait: Span,
    /// The time for which applications had been running by themselves before it.
    pub(super) busy_for: Span,
    /// The leaders just before it.
    pub(super) leaders: Vec<Leader>,
    /// If it is a fault or a repair, the leaders that were elected until the next action.
    pub(super) elected: Vec<Leader>,
    /// The captions that told of its effects.
    pub(super) captions: Vec<Caption>,
}

impl Action {
    pub(super) const fn is_fault(&self) -> bool {
        matches!(self.input, Input::Fault(_))
    }
}

impl Recording {
    /// Copies the player's current branch, up to its end.
    pub fn from_player(player: &Player) -> Self {
        Self {
            run: player.playback().run(),
            shown: player.world().position(),
            ends_at: player.playback().end_time(),
            typed: player.playback().typed_commands(),
            moments: player.playback().notable_moments(),
        }
    }

    /// Replays the recording. Returns its actions, and the world at its end.
    pub(super) async fn replay(
        &self,
        meter: &Meter,
    ) -> Result<(Vec<Action>, World), TopologyError> {
        let mut world = World::build(self.run.topology.clone(), meter, World::MAX_SETUP).await?;
        let mut actions = Vec::new();
        let mut busy_for = Span::ZERO;
        for (n, logged) in self.run.inputs.iter().enumerate() {
            if busy_apps(&world).next().is_some() {
                busy_for = busy_for + logged.at.since(world.now());
            }
            run_to(&mut world, logged.position, logged.at).await;
            actions.extend(self.action(n, &world, busy_for));
            world.apply_input(&logged.input);
        }
        run_to(&mut world, self.run.end, self.ends_at).await;
        // Go backwards, because each action's wait, captions and elections reach up to the next action.
        let (mut end, mut ends_at) = (self.run.end, self.ends_at);
        let mut next_leaders = leaders(&world);
        for action in actions.iter_mut().rev() {
            let after = std::mem::replace(&mut next_leaders, action.leaders.clone());
            if !is_allowed_in_setup(&action.input) {
                action.elected =
                    after.into_iter().filter(|it| !action.leaders.contains(it)).collect();
            }
            action.wait = ends_at.since(action.at);
            let stories = self.stories(action, end);
            action.captions = stories.iter().map(|story| story.caption.clone()).collect();
            if let Some(title) = stories.last().and_then(|story| title_of_outcome(story)) {
                action.title = title;
            }
            (end, ends_at) = (action.position, action.at);
        }
        Ok((actions, world))
    }

    /// Returns the action that begins with an input, in the world just before it.
    fn action(&self, index: usize, world: &World, busy_for: Span) -> Option<Action> {
        let LoggedInput { position, at, input } = &self.run.inputs[index];
        // A command that has asked a question runs again, and keeps its earlier calls.
        let (line, input) = match self.typed.iter().rfind(|it| it.calls.contains(position)) {
            Some(typed) if typed.calls.first() != Some(position) => return None,
            Some(typed) => {
                let calls =
                    self.run.inputs[index..].iter().filter(|it| typed.calls.contains(&it.position));
                let change = calls.map(|it| &it.input).find(|it| !is_lookup(it));
                (Some(typed.line.clone()), change.unwrap_or(input))
            }
            None if self.is_implied(index) => return None,
            None => (command_for(input, world), input),
        };
        let is_one_command = |line: &String| !line.starts_with('#') && !line.contains(['\n', '\r']);
        Some(Action {
            title: title(input, line.as_deref()),
            line: line.filter(is_one_command),
            input: input.clone(),
            position: *position,
            at: *at,
            first_event: EventId(world.sim().trace().len()),
            wait: Span::ZERO,
            busy_for,
            leaders: leaders(world),
            elected: Vec::new(),
            captions: Vec::new(),
        })
    }

    /// Returns whether an input is part of another action: a program's reply, a new console or program, or
    /// the question that the CLI asks before or after a change.
    fn is_implied(&self, index: usize) -> bool {
        let this = &self.run.inputs[index];
        match &this.input {
            Input::AddClient(spec) => matches!(spec.role, Role::Console | Role::Program),
            Input::Call { client, .. } if is_lookup(&this.input) => {
                let neighbours = [index.checked_sub(1), Some(index + 1)].into_iter().flatten();
                neighbours.filter_map(|n| self.run.inputs.get(n)).any(|other| {
                    matches!(&other.input, Input::Call { client: same, .. } if same == client)
                        && other.at.max(this.at).since(other.at.min(this.at)) <= MAX_GAP_IN_COMMAND
                })
            }
            input => input.is_reply(),
        }
    }

    /// Returns the first story of an action, and the most important later one up to the position `end`.
    /// Late effects of earlier actions are left out, because in the lesson they are over by then.
    fn stories(&self, action: &Action, end: u64) -> Vec<&Story> {
        let is_caused = |it: &&Moment| {
            (action.position + 1..=end).contains(&it.cursor.position)
                && it.root >= action.first_event
        };
        let mut caused = self.moments.iter().filter(is_caused).filter_map(|it| it.story.as_ref());
        let first = caused.next();
        let outcome = caused.max_by_key(|story| story.weight);
        first.into_iter().chain(outcome).collect()
    }
}

/// Returns the heading of an action. For a request to the API, the command says more than its subject.
fn title(input: &Input, line: Option<&str>) -> String {
    let command = line.and_then(|line| Some(line.split_once("> ")?.1));
    let title = match (input, command) {
        (Input::Call { call: Call::Api { .. }, .. }, Some(command)) => command
            .split(' ')
            .take_while(|word| !word.starts_with(['-', '\'']))
            .collect::<Vec<_>>()
            .join(" "),
        _ => describe_input(input),
    };
    title.replace(['\n', '\r'], " ")
}

/// Returns the heading for an outcome that says more than its command, "nats stream edit COPY".
fn title_of_outcome(story: &Story) -> Option<String> {
    let Entity::Stream { name, .. } = story.caption.entities().next()? else { return None };
    match story.topic {
        Topic::Promoted => Some(format!("{name} is promoted")),
        Topic::NewConsumer => Some(format!("{name} has a new consumer")),
        Topic::Fenced => Some(format!("{name} is fenced")),
        _ => None,
    }
}

async fn run_to(world: &mut World, position: u64, at: Time) {
    /// The number of steps after which old events are forgotten. The events of a long run would fill the
    /// memory.
    const FORGET_EVERY: u64 = 20_000;
    world.meter().pause().await;
    while world.position() < position && world.step() {
        if world.position().is_multiple_of(FORGET_EVERY) {
            world.forget();
        }
        world.meter().pause().await;
    }
    world.idle_until(at);
}

fn leaders(world: &World) -> Vec<Leader> {
    let mut leaders = Vec::new();
    for view in world.streams() {
        let Some(leader) = view.leader() else { continue };
        let server = world.name(leader).to_owned();
        leaders.push(Leader { cluster: view.cluster, stream: Arc::clone(view.name), server });
    }
    leaders
}
