//! Events that cause each other endlessly at one moment do not stop the world: time passes, and the trace
//! says where.

use super::*;

/// A process that answers every number at once, except 0. The input 0 makes it send a large burst of zeros.
#[derive(Debug, Clone, Default)]
struct Echo {
    dials: Option<ProcId>,
    conn: Option<ConnId>,
}

impl ProcessTypes for Echo {
    type Frame = u64;
    type Timer = u64;
    type Note = u64;
    type Input = u64;

    fn wire_len(_: &u64) -> u64 {
        8
    }
}

impl Process for Echo {
    fn start(&mut self, cx: &mut Context<'_, Self>) {
        let cx: &mut NumberHost<'_> = cx;
        if let Some(peer) = self.dials {
            cx.dial(peer, Port(1));
        }
    }

    fn crash(&mut self, _now: Time, _loss: Loss) {}

    fn handle(&mut self, cx: &mut Context<'_, Self>, stimulus: StimulusOf<Self>) {
        let cx: &mut NumberHost<'_> = cx;
        match stimulus {
            Stimulus::Opened { conn, .. } => self.conn = Some(conn),
            Stimulus::Frame { conn, frame: 1.. } => {
                cx.send(conn, 1);
            }
            Stimulus::Input(0) => {
                for conn in std::iter::repeat_n(self.conn, 50_000).flatten() {
                    cx.send(conn, 0);
                }
            }
            Stimulus::Input(n) => {
                self.conn.and_then(|conn| cx.send(conn, n));
            }
            _ => {}
        }
    }
}

/// Returns two connected echo processes on a link that takes no time.
fn connected_echoes(keep_events: Option<usize>) -> Sim<Echo> {
    let mut sim = Sim::new(7, LinkSpec::default(), keep_events);
    sim.add("a", Echo { dials: Some(B), conn: None });
    sim.add("b", Echo::default());
    sim.start(B);
    sim.start(A);
    while sim.step() {}
    sim
}

fn count_endless_loops(sim: &Sim<Echo>) -> usize {
    sim.trace().iter().filter(|event| matches!(event.kind, EventKind::Endless)).count()
}

#[test]
fn an_endless_loop_of_events_advances_the_clock() {
    for keep_events in [None, Some(256)] {
        let mut sim = connected_echoes(keep_events);
        sim.input(A, 1);
        for _ in 0..50_000 {
            assert!(sim.step());
        }
        assert!(sim.now() >= Time(300_000_000), "{:?}", sim.now());
        if keep_events.is_none() {
            assert!((3..=5).contains(&count_endless_loops(&sim)));
            let endless_event =
                sim.trace().iter().find(|event| matches!(event.kind, EventKind::Endless));
            let causes = sim.trace().causes(endless_event.unwrap().id).count();
            assert!(causes > 10_000, "{causes}");
        }
    }
}

#[test]
fn an_endless_loop_does_not_run_past_the_requested_time() {
    let mut sim = connected_echoes(None);
    sim.input(A, 1);
    let end = Time::ZERO + Span::millis(30);
    run_until(&mut sim, end);
    assert_eq!((sim.now(), count_endless_loops(&sim)), (end, 1));
    assert_eq!(sim.next_at(), Some(Time::ZERO + Span::millis(100)));
}

#[test]
fn many_simultaneous_events_are_not_an_endless_loop() {
    let mut sim = connected_echoes(None);
    sim.input(A, 0);
    while sim.step() {}
    assert_eq!((sim.now(), count_endless_loops(&sim)), (Time::ZERO, 0));
}

#[test]
fn nothing_happens_after_the_end_of_time() {
    let mut sim = connected_pair(perfect_link());
    let spec = LinkSpec { jitter: Span(u64::MAX), ..LinkSpec::latency(Span(u64::MAX)) };
    sim.set_link(A, B, spec);
    sim.input(A, Command::Say(1));
    assert_eq!((sim.next_at(), sim.step()), (None, false));
    sim.idle_until(Time::MAX);
    assert_eq!(sim.now(), Time::END);
    assert!(i64::try_from(sim.now().unix_ns()).is_ok());
}
