//! Prepares a comparison in slices: the run is analysed, repeated, settled, and opened for the stage.

use std::cell::{Cell, RefCell};
use std::future::poll_fn;
use std::mem::swap;
use std::rc::Rc;
use std::sync::Arc;
use std::task::Poll;

use windtunnel_engine::kernel::{Job, LoggedInput, Meter, Span};
use windtunnel_engine::world::{Input, Workers};
use windtunnel_lesson::saved_run::{LinkedWhatIf, SavedRun};
use windtunnel_player::Player;
use windtunnel_what_if::{RecordedRun, Repeat, Repeated, Script, Sequel};

use crate::model::WorkProgress;
use crate::pair::{Pair, Question, Session};
use crate::source::RunSource;

/// The time between the moment at which both runs have settled, and an action that is added to them.
const PAUSE_BEFORE_SEQUEL: Span = Span::secs(1);

/// Two runs that are ready to be shown.
#[derive(Debug)]
pub(crate) struct Comparison {
    pub(crate) pair: Pair,
    /// The session of the original run.
    pub(crate) original: Session,
    pub(crate) wanted: LinkedWhatIf,
}

/// A comparison that is being prepared.
#[derive(Debug)]
pub(crate) struct Preparation {
    pub(crate) source: RunSource,
    /// The change, and what to show of the result.
    wanted: LinkedWhatIf,
    shared: Rc<Shared>,
    job: Job<Result<Comparison, String>>,
}

/// The state that a job shares with its owner.
#[derive(Debug, Default)]
struct Shared {
    /// The page has only one set of workers, so the job borrows them for each slice.
    workers: RefCell<Workers>,
    waits_for_worker: Cell<bool>,
    /// The progress in percent. Analysing, repeating and opening each run take a quarter each.
    percent: Cell<u64>,
}

impl Preparation {
    /// Begins to repeat `source` with a change. `own` is the user's player, which may have that run.
    pub(crate) fn new(
        source: RunSource,
        own: &Player,
        wanted: LinkedWhatIf,
        prepared: Option<Question>,
        meter: Meter,
    ) -> Self {
        let shared = Rc::new(Shared::default());
        let known = own.copy_long_run();
        Self {
            source: source.clone(),
            wanted: wanted.clone(),
            shared: Rc::clone(&shared),
            job: Job::new(meter, async move |meter| {
                let source = source.in_this_engine(meter).await?;
                Box::pin(shared.compare(source, known, wanted, prepared, meter)).await
            }),
        }
    }

    /// Begins to compare the runs of a pair again, with actions that the user has taken in the one on the
    /// stage.
    pub(crate) fn with_sequel(pair: &Pair, actions: Vec<LoggedInput<Input>>, meter: Meter) -> Self {
        let mut wanted = LinkedWhatIf::new(pair.change.clone());
        wanted.sequel = pair.sequel.or(Some(pair.original.run.inputs.len()));
        let is_in_changed = pair.model.shows_changed;
        let (shown, start) =
            (pair.shown().clone(), pair.starts[usize::from(is_in_changed)].clone());
        let (original, end) = (pair.original.clone(), pair.original_end.clone());
        let [original_end, changed_end] = pair.settled_worlds().map(|world| world.now());
        let begin = original_end.max(changed_end) + PAUSE_BEFORE_SEQUEL;
        let shared = Rc::new(Shared::default());
        Self {
            source: original.clone(),
            wanted: wanted.clone(),
            shared: Rc::clone(&shared),
            job: Job::new(meter, async move |meter| {
                let (at, position) = actions.first().map_or((begin, 0), |it| (it.at, it.position));
                let world = shown.with_replies.replay(&start, at, position, meter).await;
                let sequel = Sequel { world, actions, is_in_changed };
                let (run, end) =
                    Box::pin(sequel.append_to(&original.with_replies, &end, begin, meter)).await?;
                let source = RunSource::new(run).ending_at(end);
                Box::pin(shared.compare(source, None, wanted, None, meter)).await
            }),
        }
    }

    /// Works for a slice. Returns the result at the end; after that it must not be called again.
    pub(crate) fn run_slice(
        &mut self,
        workers: &mut Workers,
    ) -> Option<Result<Comparison, String>> {
        swap(workers, &mut self.shared.workers.borrow_mut());
        let result = self.job.run_slice();
        swap(workers, &mut self.shared.workers.borrow_mut());
        result
    }

    pub(crate) fn waits_for_worker(&self) -> bool {
        self.shared.waits_for_worker.get()
    }

    pub(crate) fn progress(&self) -> WorkProgress {
        let what = format!("Repeating the run {}", self.wanted.change.label());
        WorkProgress { what, percent: self.shared.percent.get() }
    }

    /// Returns a link to the comparison.
    pub(crate) fn link(&self) -> SavedRun {
        let mut link = self.source.link();
        link.what_if = Some(self.wanted.clone());
        link
    }
}

impl Shared {
    async fn compare(
        &self,
        source: RunSource,
        known: Option<Box<Player>>,
        wanted: LinkedWhatIf,
        prepared: Option<Question>,
        meter: &Meter,
    ) -> Result<Comparison, String> {
        let report =
            |quarter: u64| move |percent: u64| self.percent.set((100 * quarter + percent) / 4);
        let run = &source.with_replies;
        let script = Script::analyse(RecordedRun::clone(run), meter, report(0)).await;
        let mut script = script.map_err(|why| why.to_string())?;
        let worlds = (&script.start, &mut script.world);
        let original = Box::pin(Session::take_over(run, worlds, known, meter, report(1))).await?;
        if let Some(question) = &prepared {
            script.idle_until(question.end);
        }
        let script = Arc::new(script);
        let mut repeat = Repeat::start(Arc::clone(&script), Some(&wanted.change), meter).await?;
        let mut repeated = poll_fn(|_| self.poll_repeat(&mut repeat)).await?;
        drop(repeat);
        let worlds = (&repeated.start, &mut repeated.world);
        let changed =
            Box::pin(Session::take_over(&repeated.run, worlds, None, meter, report(3))).await?;
        let sessions = [original, changed];
        let pair =
            Pair::new(source, &wanted, prepared.as_ref(), &script, &repeated, sessions, meter);
        let (pair, original) = Box::pin(pair).await;
        Ok(Comparison { pair, original, wanted })
    }

    /// Continues a repeat until the slice is used up, or a worker has to reply.
    fn poll_repeat(&self, repeat: &mut Repeat) -> Poll<Result<Repeated, String>> {
        repeat.check_memory()?;
        let has_ended = repeat.run(&mut self.workers.borrow_mut());
        self.waits_for_worker.set(!has_ended && repeat.is_waiting());
        self.percent.set((200 + repeat.percent()) / 4);
        if has_ended { Poll::Ready(Ok(repeat.finish())) } else { Poll::Pending }
    }
}
