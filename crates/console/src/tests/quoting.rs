//! The commands that the console writes keep data as data.

use windtunnel_engine::client::{Call, Draft};
use windtunnel_engine::world::Input;

use super::*;
use crate::echo::echo;

#[test]
fn typing_the_echo_of_a_message_sends_the_same_message() {
    let world = World::new(worlds::one_order()).unwrap();
    for text in ["--count=9", "@file", "{{ID}} {{{", "a'\n\0\u{15}\\"] {
        let headers = vec![("-A".to_owned(), "{{ID}}".to_owned())];
        let message =
            Draft { subject: "a".to_owned(), text: text.to_owned(), headers, ..Draft::default() };
        let input =
            Input::Call { client: "cli".to_owned(), call: Call::Publish { message, count: 1 } };
        let line = echo(&input).unwrap();
        assert_eq!(Session::new("cli").enter(&line, &world), [input], "{line}");
    }
}
