//! A run survives its text, and a text that cannot be read says why.

use proptest::prelude::*;
use windtunnel_engine::world::faults::CRASH;

use super::corpus::open;
use super::*;
use windtunnel_engine::client::{Call, Draft};
use windtunnel_engine::kernel::Span;
use windtunnel_engine::world::History;
use windtunnel_testing::worlds;

fn session() -> History {
    let mut history = History::new(World::new(worlds::one_order()).unwrap(), 500);
    for n in 0..20 {
        let message = Draft {
            subject: "orders.new".to_owned(),
            text: serde_json::json!({ "id": n }).to_string(),
            ..Draft::default()
        };
        let call = Call::JsPublish { message, count: 1, retries: 2, timeout: None };
        history.apply_input(Input::Call { client: "checkout".to_owned(), call });
        for _ in 0..40 {
            history.forward();
        }
        let process = "us-east/n2".to_owned();
        history.apply_input(match n % 2 {
            0 => CRASH.at(process),
            _ => Input::Restart { process },
        });
        let until = history.cursor().now() + Span::millis(300);
        while history.next_at().is_some_and(|next| next <= until) && history.forward() {}
    }
    history
}

fn link_of(history: &History) -> SavedRun {
    let inputs = &history.branches()[history.current().0].inputs;
    SavedRun::new(&worlds::one_order(), inputs, history.cursor())
}

#[test]
fn a_session_opens_where_it_was_shared() {
    let mut history = session();
    history.seek(history.end_position() - 77);
    let link = link_of(&history);
    let text = link.encode();
    assert!(text.len() <= 1_500, "40 inputs make {} characters", text.len());
    assert!(text.chars().all(|c| c.is_ascii_graphic() && !"\"<>`#".contains(c)), "{text}");
    let read = SavedRun::decode(&text).unwrap();
    assert_eq!(read, link);
    assert!(read.is_reproduced_by(&open(&read)));
    assert_eq!(open(&read).digest(), history.cursor().digest());
}

#[test]
fn a_replay_that_diverges_is_noticed() {
    let history = session();
    let mut link = link_of(&history);
    link.inputs.remove(2);
    assert!(!link.is_reproduced_by(&open(&link)));
}

#[test]
fn a_link_can_lead_into_a_lesson() {
    let link = link_of(&session());
    for left in [None, Some(RecordedMoment::timed(1_234, Time(5)))] {
        let place =
            Place { file: "work-queue.md".to_owned(), entries: 7, left, ..Place::default() };
        let text = link.clone().at_place(Some(place.clone())).encode();
        assert_eq!(SavedRun::decode(&text).unwrap().place, Some(place));
    }
}

#[test]
fn another_digest_is_noticed() {
    let link = link_of(&session());
    let other = SavedRun { outcome: "0".repeat(16), ..link.clone() };
    let world = open(&link);
    assert!(!SavedRun::decode(&other.encode()).unwrap().is_reproduced_by(&world));
}

#[test]
fn every_other_format_gets_the_same_message() {
    let body = pack(&serde_json::to_vec(&link_of(&session())).unwrap());
    for text in [format!("5.{body}"), format!("8.{body}"), format!("66.{body}"), body] {
        assert_eq!(SavedRun::decode(&text), Err(FormatError::Unknown));
    }
}

#[test]
fn what_cannot_be_opened_says_why() {
    let text = link_of(&session()).encode();
    let cut = &text[..text.len() / 2];
    assert_eq!(SavedRun::decode(cut).unwrap_err(), FormatError::Damaged);
    let long = format!("{VERSION}.") + &"A".repeat(Limits::LINK.chars + 1);
    assert!(SavedRun::decode(&long).unwrap_err().to_string().ends_with("the limit is 65536"));
    let mut link = link_of(&session());
    let limit = Limits::LINK.steps;
    link.end.position = limit + 1;
    assert_eq!(
        SavedRun::decode(&link.encode()).unwrap_err(),
        FormatError::TooFar { found: limit + 1, limit }
    );
    link.end.position = 0;
    link.shown = Some(RecordedMoment::untimed(limit + 1));
    assert!(matches!(SavedRun::decode(&link.encode()), Err(FormatError::TooFar { .. })));
    link.start = None;
    assert_eq!(link.topology(), Err(FormatError::Damaged));
}

proptest! {
    #[test]
    fn decoding_arbitrary_text_does_not_panic(text in ".{0,300}", body in "[A-Za-z0-9_-]{0,300}") {
        let _ = SavedRun::decode(&text);
        let _ = SavedRun::decode(&format!("{VERSION}.{body}"));
    }
}
