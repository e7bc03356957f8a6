//! Commands and files as people bring them: from slides, chat, PowerShell and Notepad.

use super::terminal::user;
use crate::{Parsed, TextPart, WorldChange, parse, split_commands};

#[test]
fn typographic_syntax_does_nothing_and_offers_a_correction_that_runs() {
    for (typed, meant) in [
        (
            "nats stream add S --subjects “s.*” --defaults",
            "nats stream add S --subjects 's.*' --defaults",
        ),
        ("nats stream add S –subjects s --defaults", "nats stream add S --subjects s --defaults"),
        ("nats pub a “hello; world”", "nats pub a 'hello; world'"),
        ("nats pub ‘a’ b", "nats pub a b"),
    ] {
        let mut user = user();
        let output = user.enter(typed);
        assert!(output.starts_with("nats: error: the command has typographic"), "{output}");
        assert!(split_commands(&output).contains(&TextPart::Command(meant)), "{output}");
        assert!(!user.enter(meant).contains("error"), "{meant}");
    }
}

#[test]
fn a_payload_stays_as_it_was_typed() {
    let mut user = user();
    user.enter("kv add B");
    user.follow(&[("kv put B k “a”", "`kv put B k a`")]);
    assert_eq!(user.enter("kv get B k --raw"), "“a”");
    assert!(!user.enter("kv put B k '“a” –b\u{a0}’'").contains("ypographic"));
    assert_eq!(user.enter("kv get B k --raw"), "“a” –b\u{a0}’");
}

#[test]
fn a_session_from_powershell_runs_like_a_plain_one() {
    let pasted = "PS C:\\Users\\me> .\\nats.exe stream add S `\r\n>> --subjects \"s.*\" --defaults\r\n\
        Stream S was created\r\nPS C:\\Users\\me> nats stream ls\r\n";
    let plain = "nats stream add S --subjects 's.*' --defaults\nnats stream ls";
    assert_eq!(user().enter(pasted), user().enter(plain));
}

#[test]
fn a_configuration_from_notepad_is_read_or_its_encoding_is_named() {
    let add = |bytes: Vec<u8>| {
        let mut user = user();
        user.add_file("s.json", bytes);
        user.enter("nats stream add S --config .\\s.json")
    };
    let json = r#"{"name":"S","description":"Größe"}"#;
    let expected = add(json.into());
    assert!(expected.contains("Größe"), "{expected}");
    let marked = format!("\u{feff}{json}");
    assert_eq!(add(marked.encode_utf16().flat_map(u16::to_le_bytes).collect()), expected);
    assert_eq!(add(marked.into()), expected);
    assert!(add(json.chars().map(|c| c as u8).collect()).contains("not UTF-8"));
}

#[test]
fn settings_and_faults_can_be_written_as_the_page_shows_them() {
    let change = |line: &str| match parse(line) {
        Ok(Parsed::Run(invocation)) => WorldChange::read(&invocation).unwrap().unwrap(),
        other => panic!("{line}: {other:?}"),
    };
    for (typed, meant) in [
        ("app set r1 in-progress=10s", "app set r1 in-progress 10s"),
        ("app set r1 text=a=b", "app set r1 text a=b"),
        ("fault wipe n1", "fault crash n1 --lose-disk"),
        ("fault kill leader S", "fault crash leader S"),
        ("fault freeze n1", "fault pause n1"),
        ("fault isolate n1 n2,n3", "fault partition n1 n2,n3"),
        ("fault shutdown n1", "fault stop n1"),
    ] {
        assert_eq!(change(typed), change(meant));
    }
}
