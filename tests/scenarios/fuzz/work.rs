//! Counts the work of a call that the page cannot interrupt. It counts allocations, which are the same on
//! every machine, however busy. A loop that allocates nothing is left to the fuzzer's watchdog.

use std::panic::{AssertUnwindSafe, catch_unwind, resume_unwind};

/// The most allocations of one call.
const MAX_ALLOCATIONS: u64 = 3_000_000;
/// The most bytes that one call may allocate, including those that it frees again.
const MAX_BYTES: u64 = 400_000_000;

/// Returns the result of a call, and fails if that was too much work for one task of a browser.
pub(super) fn bounded<T>(what: &str, call: impl FnOnce() -> T) -> T {
    let mut result = None;
    // A panic must not pass through the counter, which would never end its measurement.
    let work = allocation_counter::measure(|| result = Some(catch_unwind(AssertUnwindSafe(call))));
    let result = result.unwrap().unwrap_or_else(|panic| resume_unwind(panic));
    let (count, bytes) = (work.count_total, work.bytes_total);
    assert!(
        count <= MAX_ALLOCATIONS && bytes <= MAX_BYTES,
        "{what} takes {count} allocations of {bytes} bytes"
    );
    result
}

#[test]
#[should_panic = "copying takes"]
fn quadratic_copying_is_noticed() {
    let text = "x".repeat(30_000);
    bounded("copying", || {
        for end in 0..text.len() {
            std::hint::black_box(text[..end].to_owned());
        }
    });
}
