//! Prepares a comparison in slices: the run is analysed, repeated, settled, and opened for the stage.

use std::cell::{Cell, RefCell};
use std::future::poll_fn;
use std::mem::swap;
use std::rc::Rc;
use std::sync::Arc;
use std::task::Poll;

use windtunnel_engine::kernel::{Job, Meter};
use windtunnel_engine::world::Workers;
use windtunnel_lesson::saved_run::{LinkedWhatIf, SavedRun};
use windtunnel_what_if::{RecordedRun, Repeat, Repeated, Script};

use super::damage::Damage;
use super::model::WorkProgress;
use super::pair::{Pair, Session};
use super::prepared::{Moment, Question};
use super::source::RunSource;

/// Two runs that are ready to be shown.
#[derive(Debug)]
pub(super) struct Comparison {
    pub(super) pair: Pair,
    /// A session for the original, unless the user has one already.
    pub(super) original: Option<Session>,
    pub(super) wanted: LinkedWhatIf,
}

/// A comparison that is being prepared.
#[derive(Debug)]
pub(super) struct Preparation {
    pub(super) source: RunSource,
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
    /// The progress in percent. Analysing and repeating take a third each; the rest reports none.
    percent: Cell<u64>,
}

impl Preparation {
    /// Begins to repeat `source` with a change. `own` is the run that the user's player already has. If `own`
    /// includes the settled original, no new session is opened for the original.
    pub(super) fn new(
        source: RunSource,
        wanted: LinkedWhatIf,
        own: Option<RunSource>,
        prepared: Option<Question>,
        meter: Meter,
    ) -> Self {
        let shared = Rc::new(Shared::default());
        Self {
            source: source.clone(),
            wanted: wanted.clone(),
            shared: Rc::clone(&shared),
            job: Job::new(meter, async move |meter| {
                let source = source.in_this_engine(meter).await?;
                let report = |percent| shared.percent.set(percent / 3);
                let script =
                    Script::analyse(RecordedRun::clone(&source.with_replies), meter, report).await;
                let mut script = script.map_err(|why| why.to_string())?;
                if let Some(question) = &prepared {
                    script.idle_until(question.end);
                }
                let script = Arc::new(script);
                let mut repeat =
                    Repeat::start(Arc::clone(&script), Some(&wanted.change), meter).await?;
                let repeated = poll_fn(|_| shared.poll_repeat(&mut repeat)).await?;
                drop(repeat);
                let mut pair =
                    Box::pin(Pair::new(source, &wanted, &script, &repeated, meter)).await?;
                if let Some(Question { what_if: prepared, .. }) = &prepared {
                    pair.moment = Some(Moment::new(prepared, &script, &repeated, meter).await);
                    pair.model.last_step = Some(format!(
                        "Both runs leave the talk {}, and then settle.",
                        prepared.moment
                    ));
                } else {
                    let starts = [&script.start, &repeated.start];
                    pair.damage = Box::pin(Damage::find(pair.runs.each_ref(), starts, meter)).await;
                    pair.model.has_damage = pair.damage.is_some();
                }
                if own.is_some_and(|own| own.includes(pair.shown())) {
                    return Ok(Comparison { pair, original: None, wanted });
                }
                let original = Box::pin(Session::open(pair.shown(), u64::MAX, meter)).await?;
                Ok(Comparison { pair, original: Some(original), wanted })
            }),
        }
    }

    /// Works for a slice. Returns the result at the end; after that it must not be called again.
    pub(super) fn run_slice(
        &mut self,
        workers: &mut Workers,
    ) -> Option<Result<Comparison, String>> {
        swap(workers, &mut self.shared.workers.borrow_mut());
        let result = self.job.run_slice();
        swap(workers, &mut self.shared.workers.borrow_mut());
        result
    }

    pub(super) fn waits_for_worker(&self) -> bool {
        self.shared.waits_for_worker.get()
    }

    pub(super) fn progress(&self) -> WorkProgress {
        let what = format!("Repeating the run {}", self.wanted.change.label());
        WorkProgress { what, percent: self.shared.percent.get() }
    }

    /// Returns a link to the comparison.
    pub(super) fn link(&self) -> SavedRun {
        let mut link = self.source.link();
        link.what_if = Some(self.wanted.clone());
        link
    }
}

impl Shared {
    /// Continues a repeat until the slice is used up, or a worker has to reply.
    fn poll_repeat(&self, repeat: &mut Repeat) -> Poll<Result<Repeated, String>> {
        repeat.check_memory()?;
        let has_ended = repeat.run(&mut self.workers.borrow_mut());
        self.waits_for_worker.set(!has_ended && repeat.is_waiting());
        self.percent.set((100 + repeat.percent()) / 3);
        if has_ended { Poll::Ready(Ok(repeat.finish())) } else { Poll::Pending }
    }
}
