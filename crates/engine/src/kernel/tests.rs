//! Tests of the kernel with the simplest processes: one talks, the other notes what it receives.

mod endless;
mod silent;

use super::*;

type NumberHost<'a> = dyn Host<u64, u64, u64> + 'a;

/// A process that sends numbers on all its connections, and records the numbers that it receives.
#[derive(Debug, Clone, Default)]
struct Talker {
    dials: Option<ProcId>,
    conns: Vec<ConnId>,
    heard: Vec<u64>,
    timer: Option<TimerId>,
}

/// An input for a talker.
#[derive(Debug, Clone, PartialEq)]
enum Command {
    Say(u64),
    SayLater(u64),
    CancelTimer,
    SayAndExit(u64),
    ExitAndRestart,
}

impl Fold for Command {
    fn fold(&self, digest: &mut Digest) {
        digest.bytes(format!("{self:?}").as_bytes());
    }
}

impl Talker {
    fn say(&self, cx: &mut NumberHost<'_>, n: u64) {
        for conn in &self.conns {
            cx.send(*conn, n);
        }
    }
}

impl ProcessTypes for Talker {
    type Frame = u64;
    type Timer = u64;
    type Note = u64;
    type Input = Command;

    fn is_hit_by(frame: &u64, _: OneShotFault) -> bool {
        frame % 2 == 1
    }

    fn wire_len(_: &u64) -> u64 {
        8
    }
}

impl Process for Talker {
    fn start(&mut self, cx: &mut Context<'_, Self>) {
        let cx: &mut NumberHost<'_> = cx;
        if let Some(peer) = self.dials {
            cx.dial(peer, Port(1));
        }
    }

    fn crash(&mut self, _now: Time, _loss: Loss) {
        *self = Self { dials: self.dials, ..Self::default() };
    }

    fn handle(&mut self, cx: &mut Context<'_, Self>, stimulus: StimulusOf<Self>) {
        let cx: &mut NumberHost<'_> = cx;
        match stimulus {
            Stimulus::Opened { conn, .. } => self.conns.push(conn),
            Stimulus::Closed { conn, .. } => self.conns.retain(|known| *known != conn),
            Stimulus::Frame { frame, .. } => {
                self.heard.push(frame);
                cx.note(frame);
            }
            Stimulus::Timer(n) | Stimulus::Input(Command::Say(n)) => self.say(cx, n),
            Stimulus::Input(Command::SayLater(n)) => {
                self.timer = Some(cx.set_timer(Span::secs(1), n));
            }
            Stimulus::Input(Command::CancelTimer) => {
                if let Some(timer) = self.timer.take() {
                    cx.cancel_timer(timer);
                }
            }
            Stimulus::Input(Command::SayAndExit(n)) => {
                self.say(cx, n);
                cx.exit();
            }
            Stimulus::Input(Command::ExitAndRestart) => cx.exit_and_start_again(Span::secs(2)),
        }
    }

    fn input_at_once(&mut self, input: &Command, state: ProcState) {
        if let (Command::Say(n), ProcState::Down) = (input, state) {
            self.heard.push(*n);
        }
    }
}

const A: ProcId = ProcId(0);
const B: ProcId = ProcId(1);

/// Returns two connected talkers.
fn connected_pair(spec: LinkSpec) -> Sim<Talker> {
    let mut sim = Sim::new(7, spec, None);
    sim.add("a", Talker { dials: Some(B), ..Talker::default() });
    sim.add("b", Talker::default());
    sim.start(B);
    sim.start(A);
    run(&mut sim);
    assert_eq!(sim.process(A).unwrap().conns, sim.process(B).unwrap().conns);
    sim
}

fn perfect_link() -> LinkSpec {
    LinkSpec::latency(Span::millis(1))
}

fn run(sim: &mut Sim<Talker>) {
    for _ in 0..10_000 {
        if !sim.step() {
            return;
        }
    }
    panic!("it never ends");
}

fn run_until<P: Process>(sim: &mut Sim<P>, end: Time) {
    while sim.next_at().is_some_and(|at| at <= end) && sim.step() {}
    sim.idle_until(end);
}

fn say(sim: &mut Sim<Talker>, numbers: std::ops::Range<u64>) {
    for n in numbers {
        sim.input(A, Command::Say(n));
    }
}

fn heard(sim: &Sim<Talker>) -> &[u64] {
    &sim.process(B).unwrap().heard
}

fn up_to(n: u64) -> Vec<u64> {
    (0..n).collect()
}

fn count_dropped(sim: &Sim<Talker>, why: DropReason) -> usize {
    let reason = |event: &Event<Talker>| match event.kind {
        EventKind::Dropped { reason, .. } => Some(reason),
        _ => None,
    };
    sim.trace().iter().filter(|event| reason(event) == Some(why)).count()
}

#[test]
fn frames_arrive_in_order_on_any_link() {
    let spec = LinkSpec { jitter: Span::millis(5), loss: Ratio::percent(30), ..perfect_link() };
    let mut sim = connected_pair(spec);
    say(&mut sim, 0..100);
    run(&mut sim);
    assert_eq!(heard(&sim), up_to(100));
    assert!(sim.trace().iter().any(|e| matches!(e.kind, EventKind::Retransmitted { .. })));
}

#[test]
fn a_bandwidth_spreads_frames_out() {
    let mut sim = connected_pair(LinkSpec { bandwidth: 8_000, ..perfect_link() });
    let start = sim.now();
    say(&mut sim, 0..10);
    run(&mut sim);
    // Ten frames of eight bytes, a millisecond each, and the last one's latency.
    assert_eq!(sim.now().since(start), Span::millis(11));
}

#[test]
fn a_resumed_process_handles_its_backlog_in_order() {
    let mut sim = connected_pair(perfect_link());
    sim.pause(B);
    say(&mut sim, 0..5);
    run(&mut sim);
    assert!(heard(&sim).is_empty());
    sim.resume(B);
    assert!(sim.step());
    assert_eq!(heard(&sim), up_to(1));
    // Freezes it again half-way and sends more, which is handled after the rest of the backlog.
    sim.pause(B);
    say(&mut sim, 5..8);
    run(&mut sim);
    sim.resume(B);
    run(&mut sim);
    assert_eq!(heard(&sim), up_to(8));
}

#[test]
fn a_blocked_link_holds_frames_until_it_heals() {
    let mut sim = connected_pair(perfect_link());
    say(&mut sim, 0..2);
    sim.block(A, B);
    say(&mut sim, 2..4);
    run(&mut sim);
    assert!(heard(&sim).is_empty());
    assert_eq!(sim.in_flight().len(), 4);
    assert_eq!(sim.process(A).unwrap().conns.len(), 1);
    sim.heal(A, B);
    run(&mut sim);
    assert_eq!(heard(&sim), up_to(4));
}

#[test]
fn a_cut_closes_connections_and_drops_frames_in_flight() {
    let mut sim = connected_pair(perfect_link());
    say(&mut sim, 0..3);
    sim.cut(A, B);
    run(&mut sim);
    assert!(heard(&sim).is_empty());
    assert_eq!(count_dropped(&sim, DropReason::LinkCut), 3);
    assert!(sim.process(A).unwrap().conns.is_empty() && sim.process(B).unwrap().conns.is_empty());
}

#[test]
fn a_crash_takes_memory_and_timers_and_the_other_side_is_told() {
    let mut sim = connected_pair(perfect_link());
    sim.input(A, Command::SayLater(1));
    sim.crash(A, Loss::Memory);
    run(&mut sim);
    assert!(heard(&sim).is_empty());
    assert!(sim.process(B).unwrap().conns.is_empty());
    sim.start(A);
    run(&mut sim);
    say(&mut sim, 0..1);
    run(&mut sim);
    assert_eq!(heard(&sim), up_to(1));
}

#[test]
fn frames_to_a_crashed_process_are_dropped() {
    let mut sim = connected_pair(perfect_link());
    say(&mut sim, 0..1);
    sim.crash(B, Loss::Memory);
    run(&mut sim);
    assert_eq!(count_dropped(&sim, DropReason::PeerGone), 1);
}

#[test]
fn what_was_sent_before_an_orderly_end_arrives() {
    let mut sim = connected_pair(perfect_link());
    sim.input(A, Command::SayAndExit(0));
    assert_eq!(sim.state(A), Some(ProcState::Down));
    run(&mut sim);
    assert_eq!(heard(&sim), up_to(1));
    assert!(sim.process(B).unwrap().conns.is_empty());
}

#[test]
fn a_supervised_process_is_restarted() {
    let mut sim = connected_pair(perfect_link());
    sim.input(A, Command::ExitAndRestart);
    assert_eq!(sim.state(A), Some(ProcState::Down));
    let died = sim.now();
    run(&mut sim);
    assert_eq!((sim.state(A), sim.now().since(died)), (Some(ProcState::Up), Span::millis(2_002)));
    let started = sim.trace().iter().rev().find(|e| matches!(e.kind, EventKind::Started)).unwrap();
    let cause = sim.trace().get(started.cause.unwrap()).unwrap();
    assert!(matches!(cause.kind, EventKind::Crashed { .. }), "it starts because it died");
}

#[test]
fn a_manual_start_or_a_kill_cancels_the_supervised_restart() {
    let mut sim = connected_pair(perfect_link());
    sim.input(A, Command::ExitAndRestart);
    sim.start(A);
    sim.input(A, Command::SayAndExit(0));
    run(&mut sim);
    assert_eq!(sim.state(A), Some(ProcState::Down));
    sim.start(A);
    sim.input(A, Command::ExitAndRestart);
    sim.crash(A, Loss::Memory);
    run(&mut sim);
    assert_eq!(sim.state(A), Some(ProcState::Down));
}

#[test]
fn a_process_that_is_down_still_gets_input_at_once() {
    let mut sim = connected_pair(perfect_link());
    sim.crash(A, Loss::Memory);
    sim.input(A, Command::Say(3));
    assert_eq!(sim.process(A).unwrap().heard, [3]);
}

#[test]
fn a_cancelled_timer_does_not_fire() {
    let mut sim = connected_pair(perfect_link());
    sim.input(A, Command::SayLater(0));
    run(&mut sim);
    sim.input(A, Command::SayLater(1));
    sim.input(A, Command::CancelTimer);
    run(&mut sim);
    assert_eq!(heard(&sim), up_to(1));
}

#[test]
fn every_event_has_a_cause_that_came_before_it() {
    let mut sim = connected_pair(perfect_link());
    say(&mut sim, 0..3);
    run(&mut sim);
    assert!(sim.trace().iter().all(|event| event.cause.is_none_or(|cause| cause < event.id)));
    let last = EventId(sim.trace().len() - 1);
    let first = sim.trace().causes(last).last().unwrap();
    assert!(matches!(first.kind, EventKind::Input(Command::Say(2))), "{first:?}");
}

#[test]
fn the_digest_follows_from_seed_and_inputs() {
    let simulate = |seed, numbers: std::ops::Range<u64>| {
        let mut sim = Sim::new(seed, LinkSpec { jitter: Span::millis(5), ..perfect_link() }, None);
        sim.add("a", Talker { dials: Some(B), ..Talker::default() });
        sim.add("b", Talker::default());
        sim.start(B);
        sim.start(A);
        run(&mut sim);
        say(&mut sim, numbers);
        run(&mut sim);
        sim.trace().digest()
    };
    assert_eq!(simulate(1, 0..9), simulate(1, 0..9));
    assert_ne!(simulate(1, 0..9), simulate(2, 0..9));
    assert_ne!(simulate(1, 0..9), simulate(1, 1..10));
}

#[test]
fn limiting_the_kept_events_does_not_change_the_run() {
    let simulate = |keep| {
        let mut sim = Sim::new(1, perfect_link(), keep);
        sim.add("a", Talker { dials: Some(B), ..Talker::default() });
        sim.add("b", Talker::default());
        sim.start(B);
        sim.start(A);
        run(&mut sim);
        say(&mut sim, 0..500);
        run(&mut sim);
        sim
    };
    let unlimited = simulate(None);
    let limited = simulate(Some(200));
    assert_eq!(unlimited.trace().digest(), limited.trace().digest());
    assert_eq!(unlimited.trace().len(), limited.trace().len());
    assert!(limited.trace().iter().count() <= 600 && limited.trace().first() > EventId(0));
    let last = EventId(unlimited.trace().len() - 1);
    assert!(limited.trace().get(last).is_some() && limited.trace().get(EventId(0)).is_none());
}

#[test]
fn cancelled_timers_do_not_pile_up() {
    let mut sim = connected_pair(perfect_link());
    sim.input(A, Command::SayLater(1));
    for n in 0..1_000 {
        sim.input(B, Command::SayLater(n));
        sim.input(B, Command::CancelTimer);
        sim.input(A, Command::Say(2));
        assert!(sim.step(), "what was said arrives");
        assert!(sim.core.queue.sorted().len() < 100, "after {n}");
    }
    run(&mut sim);
    assert_eq!(heard(&sim).last(), Some(&1), "the timer that was kept still fires");
    assert!(sim.process(A).unwrap().heard.is_empty(), "the others do not");
}

#[test]
fn a_one_shot_fault_takes_one_frame_of_its_kind() {
    let mut sim = connected_pair(perfect_link());
    sim.set_one_shot(B, OneShotFault::Lose);
    sim.set_one_shot(A, OneShotFault::Twice);
    // For talkers, the frames that match a one-shot fault are the odd numbers.
    say(&mut sim, 0..6);
    run(&mut sim);
    assert_eq!(heard(&sim), [0, 1, 2, 3, 4, 5], "one of the two ones is lost");
    assert_eq!(sim.one_shots().count(), 0);
    sim.set_one_shot(A, OneShotFault::Twice);
    say(&mut sim, 7..8);
    run(&mut sim);
    assert_eq!(heard(&sim).len(), 8);
    sim.set_one_shot(A, OneShotFault::Twice);
    sim.clear_one_shots(A);
    sim.set_one_shot(B, OneShotFault::Lose);
    sim.crash(B, Loss::Memory);
    assert_eq!(sim.one_shots().count(), 0, "nobody is left for whom it would wait");
}
