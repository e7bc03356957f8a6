//! Replays a saved run in this engine, whichever engine has saved it.

use std::borrow::Cow;

use windtunnel_engine::kernel::{
    InputReplayer, LoggedInput, Machine, Meter, RecordedInput, Replayed, Span,
};
use windtunnel_engine::world::{Input, World};
use windtunnel_what_if::RecordedRun;

use super::SavedRun;

impl SavedRun {
    /// Returns the run for `start`, the world in which it begins. If the setup of that world now ends after
    /// the time of the first input, all times are delayed alike, so that the gaps between the inputs stay.
    pub async fn starting_in(&self, start: &World, meter: &Meter) -> Cow<'_, Self> {
        if let Some(counted) = self.timed_by_counts(start, meter).await {
            return Cow::Owned(counted);
        }
        match self.inputs.first() {
            Some(first) if first.nanos < start.now().0 => {
                Cow::Owned(self.clone().delayed(Span(start.now().0 - first.nanos)))
            }
            _ => Cow::Borrowed(self),
        }
    }

    /// Returns the run with the times at which its counts of steps put its inputs, if those counts reproduce
    /// its digest of events. Format 6 let the counts decide, so a link's own times may contradict them.
    async fn timed_by_counts(&self, start: &World, meter: &Meter) -> Option<Self> {
        if self.event_digest.is_empty() || self.inputs.is_empty() {
            return None;
        }
        let mut world = start.clone();
        let mut inputs = Vec::new();
        for LoggedInput { position, at, input } in self.inputs() {
            step_to(position, &mut world, meter).await;
            if world.memory() > World::MAX_MEMORY {
                return None;
            }
            world.idle_until(at);
            let logged = LoggedInput::now(&world, input);
            world.apply_input(&logged.input);
            inputs.push(logged);
        }
        step_to(self.end.position, &mut world, meter).await;
        let inputs = Self::up_to(start.topology(), &inputs, self.end).inputs;
        self.is_reproduced_by(&world).then(|| Self { inputs, ..self.clone() })
    }

    fn delayed(mut self, delay: Span) -> Self {
        if let Some(first) = self.inputs.first_mut() {
            first.nanos += delay.0;
        }
        let mut times =
            vec![self.end.at.as_mut(), self.shown.as_mut().and_then(|it| it.at.as_mut())];
        times.extend(self.final_outcome.iter_mut().map(|(moment, _)| moment.at.as_mut()));
        if let Some(followed) = &mut self.followed {
            times.extend([Some(&mut followed.stored), followed.shown.at.as_mut()]);
        }
        if let Some(place) = &mut self.place {
            times.extend(place.left.iter_mut().chain(&mut place.designs).map(|it| it.at.as_mut()));
            times.extend(place.decisions.iter_mut().map(|decision| Some(&mut decision.at)));
        }
        for time in times.into_iter().flatten() {
            time.0 = time.0.saturating_add(delay.0);
        }
        self
    }

    /// Replays it from `start`, the world in which it begins. Returns the run with the positions that this
    /// engine gives it, and the world at its end. Pauses by `meter`.
    pub async fn replayed(&self, start: &World, meter: &Meter) -> (RecordedRun, World) {
        let mut world = start.clone();
        let mut inputs = Vec::new();
        let mut replayer = self.starting_in(start, meter).await.replayer();
        loop {
            if !make_room(&mut world, meter).await {
                break;
            }
            match replayer.advance(&mut world) {
                Replayed::Step => {}
                Replayed::Input(logged) => {
                    let logged = LoggedInput::now(&world, logged.input);
                    world.apply_input(&logged.input);
                    inputs.push(logged);
                }
                Replayed::End => break,
            }
        }
        (RecordedRun { topology: start.topology().clone(), inputs, end: world.position() }, world)
    }

    /// Returns whether all of a presentation, replayed from `start`, has the outcome that was saved.
    pub async fn has_same_final_outcome(&self, start: &World, meter: &Meter) -> bool {
        let Some((end, outcome)) = self.final_outcome.clone() else { return true };
        let whole = Self { end, outcome, ..self.clone().without_digests() };
        whole.is_reproduced_by(&whole.replayed(start, meter).await.1)
    }

    /// Returns the replay of its inputs, up to its end.
    pub fn replayer(&self) -> InputReplayer<Input> {
        let inputs = self.inputs().into_iter().zip(&self.inputs);
        let inputs =
            inputs.map(|(logged, delta)| RecordedInput { logged, is_tied: !delta.ends_instant });
        InputReplayer::for_recording(inputs, self.end)
    }
}

async fn step_to(position: u64, world: &mut World, meter: &Meter) {
    while world.position() < position && make_room(world, meter).await && world.step() {}
}

/// Pauses by `meter`, and drops old events from time to time. Returns false if the memory is full.
async fn make_room(world: &mut World, meter: &Meter) -> bool {
    meter.pause().await;
    world.forget_if_due();
    world.memory() <= World::MAX_MEMORY
}
