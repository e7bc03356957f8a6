//! Whatever is done to a history, its cursor is the state that plain stepping from the beginning gives, and
//! what it keeps is bounded.

use proptest::prelude::*;

use super::branch::MAX_KEYFRAMES;
use super::*;

/// A machine with a record that it can forget. Step `n` is due at the time `n / 2`.
#[derive(Debug, Clone, PartialEq, Default)]
struct Counter {
    position: u64,
    now: Time,
    /// A digest of all steps and inputs.
    sum: u64,
    /// The digest after each of them that is not forgotten.
    record: Vec<u64>,
    /// The length of the record at the last call of `forget`.
    mark: usize,
    /// The effort beyond one for each position.
    extra: u64,
    /// The positions at the last two calls of `forget`.
    forgot_at: [u64; 2],
}

impl Counter {
    fn add(&mut self, positions: u64, value: u64) {
        self.position += positions;
        self.sum = self.sum.wrapping_mul(31).wrapping_add(value);
        self.record.push(self.sum);
    }
}

impl Machine for Counter {
    /// The number of positions that it takes.
    type Input = u64;

    fn position(&self) -> u64 {
        self.position
    }
    fn effort(&self) -> u64 {
        self.position + self.extra
    }
    fn known_from(&self) -> u64 {
        self.forgot_at[0]
    }
    fn now(&self) -> Time {
        self.now
    }
    fn next_at(&mut self) -> Option<Time> {
        Some(Time(self.position / 2))
    }
    fn step(&mut self) -> bool {
        self.now = Time(self.position / 2);
        self.add(1, 7);
        true
    }
    fn idle_until(&mut self, _: Time) {}
    fn apply_input(&mut self, input: &u64) {
        self.add(*input, *input);
        // Some inputs take more effort than several intervals.
        self.extra += input * input;
    }
    fn forget(&mut self) {
        self.record.drain(..self.mark);
        self.mark = self.record.len();
        self.forgot_at = [self.forgot_at[1], self.position];
    }
}

const INTERVAL: u64 = 2;

/// Returns the state at a position of the current branch, computed without keyframes or checkpoints.
fn expected(history: &History<Counter>, position: u64) -> Counter {
    let mut state = Counter::default();
    while state.position < position {
        let before = state.effort();
        match history.branch().inputs.iter().find(|logged| logged.position == state.position) {
            Some(logged) => state.apply_input(&logged.input),
            None => drop(state.step()),
        }
        if before / history.period() != state.effort() / history.period() {
            state.forget();
        }
    }
    state
}

/// Something that is done to a history. Positions are given in thousandths of the branch.
#[derive(Debug, Clone)]
enum Move {
    Forward(u64),
    Input(u64),
    Seek(u64),
    SeekTime(u64),
    Switch(usize, u64),
    Fork,
    Cut,
    Adopt(u64),
}

fn any_move() -> impl Strategy<Value = Move> {
    prop_oneof![
        3 => (0..600_u64).prop_map(Move::Forward),
        2 => (1..4_u64).prop_map(Move::Input),
        3 => (0..=1_000_u64).prop_map(Move::Seek),
        2 => (0..=1_000_u64).prop_map(Move::SeekTime),
        2 => (0..8_usize, 0..=1_000_u64).prop_map(|(branch, per_mille)| Move::Switch(branch, per_mille)),
        1 => Just(Move::Fork),
        1 => Just(Move::Cut),
        1 => (0..=1_000_u64).prop_map(Move::Adopt),
    ]
}

/// Makes a move, and returns the position to which it must lead, if the move itself says that.
fn apply_move(history: &mut History<Counter>, next_move: &Move) -> Option<u64> {
    let end = history.end_position();
    let at = |per_mille: u64| end * per_mille / 1_000;
    match *next_move {
        Move::Forward(steps) => {
            for _ in 0..steps {
                assert!(history.forward());
            }
        }
        Move::Input(input) => drop(history.apply_input(input)),
        Move::Seek(per_mille) => {
            history.seek(at(per_mille));
            return Some(at(per_mille));
        }
        Move::SeekTime(per_mille) => {
            let time = Time(at(per_mille) / 2);
            history.seek_time(time);
            assert!(history.cursor().now <= time);
            assert!(history.at_head() || history.next_at() > Some(time));
        }
        Move::Switch(branch, per_mille) => {
            let branch = BranchId(branch % history.branches().len());
            assert!(history.switch_at(branch, at(per_mille)) && history.current() == branch);
            return Some(at(per_mille).min(history.end_position()));
        }
        Move::Fork => history.fork(),
        Move::Cut => history.cut(),
        Move::Adopt(per_mille) => {
            let copy = history.adopt(&history.clone());
            history.switch_at(copy, at(per_mille));
            history.cut();
            assert!(history.at_head());
            return Some(at(per_mille));
        }
    }
    None
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(128))]

    #[test]
    fn a_moment_is_the_same_however_it_is_reached(moves in prop::collection::vec(any_move(), 1..30)) {
        let mut history = History::new(Counter::default(), INTERVAL);
        for next_move in &moves {
            let position = apply_move(&mut history, next_move).unwrap_or(history.cursor().position);
            prop_assert_eq!(history.cursor(), &expected(&history, position), "after {:?}", next_move);
            prop_assert_eq!(history.head().sum, expected(&history, history.end_position()).sum);
            let ahead = history.furthest_state_covering(history.cursor().position);
            prop_assert_eq!(ahead, &expected(&history, ahead.position));
            let last = history.cursor().record.last();
            prop_assert!(last.is_none_or(|last| ahead.record.contains(last)));
        }
    }
}

fn long_run(steps: u64) -> History<Counter> {
    let mut history = History::new(Counter::default(), INTERVAL);
    apply_move(&mut history, &Move::Forward(steps));
    history
}

#[test]
fn a_long_run_keeps_few_states_spread_over_all_of_it() {
    let history = long_run(100_000);
    let Branch { keyframes, checkpoints, .. } = history.branch();
    assert_eq!((keyframes.len(), checkpoints.len()), (MAX_KEYFRAMES, MAX_CHECKPOINTS));
    assert!(keyframes.iter().all(|frame| frame.record.len() as u64 <= 2 * history.period()));
    assert!(checkpoints.iter().all(|checkpoint| checkpoint.record.is_empty()));
    let mut gaps = checkpoints.windows(2).map(|pair| pair[1].position - pair[0].position);
    assert!(gaps.all(|gap| gap <= 2 * 100_000 / MAX_CHECKPOINTS as u64));
}

#[test]
fn a_stretch_whose_keyframes_were_skipped_is_computed_again() {
    let mut history = History::new(Counter::default(), INTERVAL);
    history.set_skips_keyframes(true);
    apply_move(&mut history, &Move::Forward(2_000));
    let Branch { keyframes, checkpoints, .. } = history.branch();
    assert_eq!((keyframes.len(), checkpoints.len()), (1, MAX_PASSED_CHECKPOINTS));
    history.set_skips_keyframes(false);
    apply_move(&mut history, &Move::Forward(10));
    let remembers = |position| history.remembers(BranchId(0), |it| it.position < position);
    assert_eq!([1_999, 2_005].map(remembers), [false, true]);
    for position in [2_005, 1_999, 3, 2_010] {
        history.seek(position);
        assert_eq!(history.cursor(), &expected(&history, position));
    }
}

#[test]
fn only_two_long_branches_keep_their_keyframes() {
    let mut history = long_run(1_000);
    for _ in 0..5 {
        history.fork();
    }
    let keeps = history.branches().iter().map(|branch| !branch.keyframes.is_empty());
    assert_eq!(keeps.collect::<Vec<_>>(), [false, false, false, false, true, true]);
}

#[test]
fn a_replay_changes_nothing_until_it_is_restored() {
    let mut history = long_run(2_000);
    let branch = history.current();
    let is_before = |state: &Counter| state.position < 500;
    assert!(!history.remembers(branch, is_before));
    let mut replay = history.replay(branch, is_before).unwrap();
    while replay.forward(is_before) {}
    let (done, total) = replay.progress();
    assert!(done == total && done < 3 * history.period(), "{done} of {total}");
    assert_eq!(history.cursor().position, 2_000);
    history.restore(replay);
    assert!(history.remembers(branch, is_before));
    assert_eq!(history.end_position(), 2_000);
}
