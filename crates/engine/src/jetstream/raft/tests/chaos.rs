//! Random faults in whole groups: first everything fails, then nothing does.
//!
//! `PROPTEST_CASES` raises the number of cases; a hundred thousand take a minute or two.

use proptest::prelude::*;

use super::checks::Violation;
use super::cluster::{Cluster, Network};
use super::{PeerId, Timing};
use crate::kernel::{Ratio, Span};

/// A step of a random run. A server is given as any number, which is taken modulo the number of servers.
#[derive(Debug, Clone)]
enum ChaosAction {
    Run { millis: u64 },
    Propose { count: u64 },
    Crash(u32),
    Restart(u32),
    CutOneWay(u32, u32),
    Isolate(u32),
    RestoreLinks,
    StepDown(u32, Option<u32>),
    Compact(u32),
    ChangeMember(u32),
    Network { delay_min: u64, delay_max: u64, loss_percent: u32 },
}

fn step_strategy() -> impl Strategy<Value = ChaosAction> {
    let server = || 0..60u32;
    prop_oneof![
        4 => (1..3_000u64).prop_map(|millis| ChaosAction::Run { millis }),
        3 => (3_000..25_000u64).prop_map(|millis| ChaosAction::Run { millis }),
        6 => (1..20u64).prop_map(|count| ChaosAction::Propose { count }),
        2 => server().prop_map(ChaosAction::Crash),
        2 => server().prop_map(ChaosAction::Restart),
        2 => (server(), server()).prop_map(|(from, to)| ChaosAction::CutOneWay(from, to)),
        2 => server().prop_map(ChaosAction::Isolate),
        2 => Just(ChaosAction::RestoreLinks),
        1 => (server(), proptest::option::of(server()))
            .prop_map(|(from, to)| ChaosAction::StepDown(from, to)),
        2 => server().prop_map(ChaosAction::Compact),
        2 => server().prop_map(ChaosAction::ChangeMember),
        2 => (0..50u64, 0..400u64, prop_oneof![Just(0), 0..60u32]).prop_map(
            |(delay_min, more, loss_percent)| {
                ChaosAction::Network { delay_min, delay_max: delay_min + more, loss_percent }
            }
        ),
    ]
}

fn perform_step(
    cluster: &mut Cluster,
    step: &ChaosAction,
    next_value: &mut u64,
) -> Result<(), Violation> {
    let server_count = cluster.servers.len() as u32;
    let server = |number: u32| -> PeerId { number % server_count + 1 };
    match *step {
        ChaosAction::Run { millis } => cluster.run(Span::millis(millis))?,
        ChaosAction::Propose { count } => {
            for _ in 0..count {
                *next_value += 1;
                cluster.propose(*next_value)?;
            }
        }
        ChaosAction::Crash(id) => cluster.crash(server(id)),
        ChaosAction::Restart(id) => cluster.restart(server(id))?,
        ChaosAction::CutOneWay(from, to) => {
            cluster.cut.insert((server(from), server(to)));
        }
        ChaosAction::Isolate(id) => cluster.isolate(server(id)),
        ChaosAction::RestoreLinks => cluster.cut.clear(),
        ChaosAction::StepDown(from, to) => cluster.step_down(server(from), to.map(server))?,
        ChaosAction::Compact(id) => cluster.compact(server(id)),
        ChaosAction::ChangeMember(id) => cluster.change_member(server(id))?,
        ChaosAction::Network { delay_min, delay_max, loss_percent } => {
            cluster.network = Network {
                delay: (Span::millis(delay_min), Span::millis(delay_max)),
                loss: Ratio::percent(loss_percent),
            };
        }
    }
    cluster.check_safety()
}

/// Runs until all servers have the same state. With a `value`, that state must end with it; it is proposed
/// repeatedly, because a change of leaders may lose it. The limit is generous: an election can be split many
/// times.
fn run_until_converged(cluster: &mut Cluster, value: Option<u64>) -> Result<(), Violation> {
    let check = |cluster: &Cluster| {
        cluster.check_converged()?;
        let ends_with_value =
            |state: &[(u64, u64)]| state.last().is_some_and(|last| Some(last.1) == value);
        if value.is_none() || cluster.states().iter().all(|(_, state)| ends_with_value(state)) {
            Ok(())
        } else {
            Err(Violation::NotConverged("the last proposal is not applied"))
        }
    };
    for _ in 0..60 {
        if let Some(value) = value {
            cluster.propose(value)?;
        }
        cluster.run(Span::secs(5))?;
        if check(cluster).is_ok() {
            break;
        }
    }
    check(cluster)
}

fn run_new_group(
    members: u32,
    seed: u64,
    append_batch: u64,
    steps: &[ChaosAction],
) -> Result<(), Violation> {
    let timing = Timing { append_batch, ..Timing::default() };
    let cluster = Cluster::new(members, seed, timing, Network::calm(Span::millis(5)));
    run_and_check(cluster, steps)
}

/// Performs the steps, ends all faults, and checks that the group converges and has lost nothing.
fn run_and_check(mut cluster: Cluster, steps: &[ChaosAction]) -> Result<(), Violation> {
    let mut next_value = 0;
    for step in steps {
        perform_step(&mut cluster, step, &mut next_value)?;
    }
    cluster.heal()?;
    run_until_converged(&mut cluster, None)?;
    // They agree not only when idle, but also when they have work.
    run_until_converged(&mut cluster, Some(u64::MAX))?;
    cluster.check_safety()?;
    cluster.check_nothing_lost()
}

/// Returns a configuration with a thousand cases unless the environment sets another number.
fn config() -> ProptestConfig {
    let default = ProptestConfig::default();
    let cases = if std::env::var_os("PROPTEST_CASES").is_some() { default.cases } else { 1_000 };
    ProptestConfig { cases, ..default }
}

proptest! {
    #![proptest_config(config())]

    #[test]
    fn three_members_survive_anything_but_lost_disks(
        seed: u64,
        append_batch in prop_oneof![Just(4_096u64), 1..5u64],
        steps in proptest::collection::vec(step_strategy(), 1..60),
    ) {
        run_new_group(3, seed, append_batch, &steps)
            .map_err(|violation| TestCaseError::fail(format!("{violation:?}")))?;
    }

    #[test]
    #[ignore = "a sweep: run it with --ignored"]
fn five_members_survive_anything_but_lost_disks(
        seed: u64,
        append_batch in prop_oneof![Just(4_096u64), 1..5u64],
        steps in proptest::collection::vec(step_strategy(), 1..60),
    ) {
        run_new_group(5, seed, append_batch, &steps)
            .map_err(|violation| TestCaseError::fail(format!("{violation:?}")))?;
    }

    #[test]
    #[ignore = "a sweep: run it with --ignored"]
fn a_group_that_adds_and_removes_members_survives_random_faults(
        members in 1..=3u32,
        spares in 1..=2u32,
        seed: u64,
        append_batch in prop_oneof![Just(4_096u64), 1..5u64],
        steps in proptest::collection::vec(step_strategy(), 1..60),
    ) {
        let timing = Timing { append_batch, ..Timing::default() };
        let calm = Network::calm(Span::millis(5));
        let cluster = Cluster::with_spares(members, spares, seed, timing, calm);
        run_and_check(cluster, &steps)
            .map_err(|violation| TestCaseError::fail(format!("{violation:?}")))?;
    }

    #[test]
    fn groups_of_one_or_two_members_survive_random_faults(
        members in 1..=2u32,
        seed: u64,
        steps in proptest::collection::vec(step_strategy(), 1..30),
    ) {
        run_new_group(members, seed, 4_096, &steps)
            .map_err(|violation| TestCaseError::fail(format!("{violation:?}")))?;
    }
}
