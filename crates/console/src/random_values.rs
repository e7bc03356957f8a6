//! Draws the random values of a line when it is typed, so that it prints the same each time.

use windtunnel_engine::kernel::{Rng, Span};

use super::handlers::{Invocation, Verb};

/// Adds the random values to a line, and a seed for those that its handler draws.
pub(super) fn draw(invocation: &mut Invocation, rng: &mut Rng) {
    if invocation.verb == Verb::ConsumerNext {
        // The real CLI acknowledges after a random time up to --wait.
        if let Some(max_wait) =
            invocation.span("wait").map(|max_wait| max_wait.as_nanos()).filter(|n| *n > 0)
        {
            invocation.circumstances.answer_delay = Some(Span(rng.below(max_wait)));
        }
    }
    invocation.circumstances.seed = rng.next_u64();
}
