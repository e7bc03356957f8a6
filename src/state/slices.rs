//! Long work beside the stage: it is done in slices, and the browser gets its turn between them.

use gloo_timers::future::TimeoutFuture;
use js_sys::Promise;
use leptos::prelude::window;
use wasm_bindgen::JsValue;
use wasm_bindgen_futures::JsFuture;
use web_sys::MessageChannel;
use windtunnel_engine::kernel::Job;

/// The time of work after which the browser gets its turn, in milliseconds.
const TURN_MS: f64 = 20.0;

/// Returns the time since the page began to load, in milliseconds.
pub(crate) fn now_ms() -> f64 {
    window().performance().map_or(f64::INFINITY, |clock| clock.now())
}

/// Calls `slice` until it has a result, or the browser needs its turn.
pub(crate) fn work_briefly<T>(mut slice: impl FnMut() -> Option<T>) -> Option<T> {
    let end = now_ms() + TURN_MS;
    loop {
        let result = slice();
        if result.is_some() || now_ms() >= end {
            return result;
        }
    }
}

/// Works on a job until it ends. `goes_on` is asked after each turn of the browser; once it returns false,
/// the job is dropped and there is no result.
pub(crate) async fn run_job<T>(mut job: Job<T>, mut goes_on: impl FnMut() -> bool) -> Option<T> {
    job.meter().set_clock(|| now_ms() as u64);
    loop {
        yield_to_browser().await;
        if !goes_on() {
            return None;
        }
        if let Some(result) = work_briefly(|| job.run_slice()) {
            return Some(result);
        }
    }
}

/// Lets the browser draw, and handle what the user has done. A timer would make the work wait 4 ms each time,
/// and a second in a hidden tab.
pub(crate) async fn yield_to_browser() {
    let Ok(channel) = MessageChannel::new() else { return pause().await };
    let arrival = Promise::new(&mut |resolve, _| channel.port1().set_onmessage(Some(&resolve)));
    if channel.port2().post_message(&JsValue::NULL).is_ok() {
        _ = JsFuture::from(arrival).await;
    }
    channel.port1().close();
}

/// Waits between two looks at work that something else does.
pub(crate) async fn pause() {
    TimeoutFuture::new(0).await;
}
