//! `answer`: acknowledges a message by hand that was received with `nats consumer next --no-ack`.

use windtunnel_engine::client::{Answer, Call};

use super::{HandlerResult, HandlerRun, Invocation};

/// `answer`
pub(crate) fn answer(run: &mut HandlerRun<'_>, invocation: &Invocation) -> HandlerResult {
    let Some(message) = &invocation.circumstances.unanswered else {
        let stop = run.fail("there is no message to acknowledge");
        run.hint("Receive one without an ack: nats consumer next STREAM CONSUMER --no-ack");
        return Err(stop);
    };
    let answer = match invocation.arg(0) {
        Some("nak") => Answer::Nak { delay: invocation.span("delay") },
        Some("term") => Answer::Term { reason: invocation.text("reason").map(str::to_owned) },
        Some("progress") => Answer::InProgress,
        _ => Answer::Ack,
    };
    let payload = answer.payload();
    let number = Some(message.number);
    run.await_op(Call::Answer { op: message.op, message: number, answer, wait: false })?;
    run.print(format!("Responded to message {} with {payload}", message.delivery.stream_seq));
    run.hint(format!("The response is a message sent to {}", message.reply));
    Ok(())
}
