//! A form writes lines that the console reads as the same values.

use proptest::prelude::*;

use super::*;
use crate::commands::ArgumentKind;
use crate::tests::{parsed, runnable_commands};

/// Returns the commands that a form can run, with their paths.
fn commands() -> Vec<(String, &'static Command)> {
    let all = runnable_commands(&NATS, "", &[]).into_iter().filter(|(_, it, _)| it.name != "help");
    all.map(|(path, command, _)| (path.trim().to_owned(), command)).collect()
}

/// Returns valid values of a kind.
fn values(kind: ArgumentKind) -> BoxedStrategy<String> {
    let one_of = |words: &'static [&'static str]| {
        proptest::sample::select(words).prop_map(str::to_owned).boxed()
    };
    match kind {
        ArgumentKind::Switch | ArgumentKind::Negatable => one_of(&["true", "false"]),
        ArgumentKind::Number => any::<i64>().prop_map(|n| n.to_string()).boxed(),
        ArgumentKind::Duration => one_of(&["5s", "1h30m", "2d", "-1"]),
        ArgumentKind::Bytes => one_of(&["100", "64KB", "1MiB", "-1"]),
        ArgumentKind::Percent => one_of(&["10%", "0%"]),
        ArgumentKind::OneOf(words) => one_of(words),
        ArgumentKind::Header => "[A-Z][a-z-]{0,5}:\\PC{0,9}".boxed(),
        ArgumentKind::Pair => "[a-z]{1,5}=\\PC{0,9}".boxed(),
        ArgumentKind::Subject | ArgumentKind::SubjectTemplate => {
            one_of(&["orders.new", "$KV.config.a"])
        }
        ArgumentKind::Pattern | ArgumentKind::Subjects => one_of(&["orders.>", "a.*,b", ">"]),
        ArgumentKind::Token => "[a-z-]{1,5}".boxed(),
        _ => "\\PC{1,12}".boxed(),
    }
}

fn form(line: &str, fill: impl Fn(&str) -> Option<String>) -> Form {
    Form::new(String::new(), line, &WorldNames::default(), fill).expect(line)
}

proptest! {
    #[test]
    fn what_a_form_writes_is_read_as_the_same_values(
        (path, args, flags) in proptest::sample::select(commands()).prop_flat_map(|(path, command)| {
            let args: Vec<_> = command.args.iter().map(|arg| values(arg.kind)).collect();
            let known = command.flags().filter(|flag| !TYPED_ONLY_FLAGS.contains(&flag.name));
            let flag = |flag: &'static Flag| values(flag.kind).prop_map(move |value| (*flag, value));
            let flags: Vec<_> = known.map(flag).collect();
            (Just(path), args, flags)
        })
    ) {
        let mut line = path;
        for n in 0..args.len() {
            line.push_str(&format!(" ?{{{n}}}"));
        }
        for (n, (flag, _)) in flags.iter().enumerate() {
            line.push_str(&format!(" --{}=?{{{}}}", flag.name, args.len() + n));
        }
        let all = || args.iter().chain(flags.iter().map(|(_, value)| value));
        let form = form(&line, |placeholder| all().nth(placeholder.parse().ok()?).cloned());
        prop_assert!(form.fields.iter().all(|field| field.error().is_none()));
        let read = parsed(&form.line());
        prop_assert_eq!(&read.args, &args);
        let has_lines = |flag: &Flag| {
            form.fields.iter().any(|it| it.flag.name == flag.name && it.control() == FieldWidget::Lines)
        };
        for (flag, value) in &flags {
            if flag.kind == ArgumentKind::Negatable {
                let on = read.toggle(flag.name).unwrap_or(flag.default == "true");
                prop_assert_eq!(on, value == "true", "{}", flag.name);
            } else if flag.kind == ArgumentKind::Switch {
                prop_assert_eq!(read.is_on(flag.name), value == "true", "{}", flag.name);
            } else if value.trim().is_empty() && has_lines(flag) {
                prop_assert_eq!(read.text(flag.name), None, "a blank line is no value of {}", flag.name);
            } else {
                let text = read.text(flag.name).unwrap_or(flag.default);
                prop_assert_eq!(text, value, "{}", flag.name);
            }
        }
    }
}

#[test]
fn only_changed_settings_are_written() {
    let fill = |placeholder: &str| {
        Some(match placeholder {
            "stream" => "ORDERS".to_owned(),
            "=max_age" => "3600000000000".to_owned(),
            "=retention" => "workqueue".to_owned(),
            "=max_msgs" => "-1".to_owned(),
            _ => return None,
        })
    };
    let line = "stream edit {stream} --max-age=?{=} --max-msgs=?{=} --retention=?{=} --force";
    let mut form = form(line, fill);
    let values: Vec<&str> = form.fields.iter().take(4).map(|field| field.value.as_str()).collect();
    assert_eq!(values, ["ORDERS", "1h", "-1", "workq"]);
    assert!(form.fields[0].is_fixed && form.has_open_fields());
    assert_eq!(form.line(), "nats stream edit ORDERS --force");
    form.fields[1].value = String::new();
    form.fields[2].value = "10".to_owned();
    assert_eq!(form.line(), "nats stream edit ORDERS --max-age 0s --max-msgs 10 --force");
    let unknown = Form::new(String::new(), "stream rm {seq}", &WorldNames::default(), fill);
    assert_eq!(unknown, None);
}

#[test]
fn the_fields_of_parts_are_written_as_one_value() {
    let mut form = form(
        "stream add ?COPY --mirror.stream=?ORDERS --mirror.domain=? --mirror.filter=? --mirror.transform=?",
        |_| None,
    );
    assert_eq!(form.fields[3].label(), "Mirror filter");
    assert_eq!(form.line(), "nats stream add COPY --mirror ORDERS");
    form.fields[2].value = "hub".to_owned();
    form.fields[3].value = "orders.eu.>".to_owned();
    let text =
        r#"{"external":{"api":"$JS.hub.API"},"filter_subject":"orders.eu.>","name":"ORDERS"}"#;
    assert_eq!(parsed(&form.line()).text("mirror"), Some(text));
    form.fields[4].value = "eu.>".to_owned();
    let text = parsed(&form.line()).text("mirror").map(str::to_owned).unwrap_or_default();
    assert!(
        text.contains(r#""subject_transforms":[{"dest":"eu.>","src":"orders.eu.>"}]"#),
        "{text}"
    );

    let mut form = self::form("pub ?a ?b --header.Nats-Msg-Id=?7 --header=?", |_| None);
    assert_eq!(form.line(), "nats pub a b --header Nats-Msg-Id:7");
    form.fields[3].value = "A:1\nB:2\n".to_owned();
    assert_eq!(parsed(&form.line()).values("header"), ["A:1", "B:2", "Nats-Msg-Id:7"]);
}

#[test]
fn a_wrong_value_is_reported_at_its_field() {
    let mut form = form("kv add ?settings --ttl=? --history=?5", |_| None);
    form.fields[1].value = "soon".to_owned();
    let error = form.fields[1].error().map(|error| error.to_string());
    let words = r#"TTL takes a duration such as 90s, 1h30m or 2d, not "soon""#;
    assert_eq!(error.as_deref(), Some(words));
    form.fields[0].value.clear();
    let error = form.fields[0].error().map(|error| error.to_string());
    assert_eq!(error.as_deref(), Some("required argument 'bucket' not provided"));
    assert_eq!(form.fields[2].error(), None);
}

#[test]
fn numbers_go_in_usual_steps() {
    for (kind, text, by, next) in [
        (ArgumentKind::Duration, "1h", 1, "2h"),
        (ArgumentKind::Duration, "90s", 1, "2m"),
        (ArgumentKind::Duration, "90s", -1, "1m"),
        (ArgumentKind::Duration, "", 1, "1m"),
        (ArgumentKind::Number, "3", -5, "0"),
        (ArgumentKind::Number, "-1", 1, "0"),
        (ArgumentKind::Bytes, "1MB", 1, "4MB"),
        (ArgumentKind::Bytes, "9GB", 1, "9GB"),
        (ArgumentKind::Bytes, "9GB", -1, "1GB"),
        (ArgumentKind::Duration, "90d", 1, "90d"),
        (ArgumentKind::Duration, "90s", 0, "90s"),
        (ArgumentKind::Duration, "", 0, ""),
        (ArgumentKind::Number, "-1", -1, "-1"),
        (ArgumentKind::Number, "3", 100, "1000000"),
    ] {
        assert_eq!(step(kind, text, by).as_deref(), Some(next), "{text} {by}");
    }
    assert_eq!(step(ArgumentKind::Text, "1", 1), None);
}

#[test]
fn an_edit_form_has_only_the_settings_that_it_names() {
    let fill = |placeholder: &str| {
        Some(if placeholder == "=num_replicas" { "3" } else { "old" }.to_owned())
    };
    let line = "stream edit {stream} --replicas=?{=} --discard=?{=} --force";
    let mut edit = form(line, fill);
    assert_eq!(edit.fields.len(), 4, "{edit:?}");
    // These settings can be changed, but not cleared.
    for n in [1, 2] {
        edit.fields[n].value.clear();
        assert!(edit.fields[n].error().is_some());
    }
}

#[test]
fn a_choice_has_each_word_once_and_every_client() {
    let mut add = form("stream add ?A --storage=? --retention=?", |_| None);
    assert_eq!(add.fields[1].options, ["file", "memory"]);
    assert_eq!(add.fields[2].options, ["limits", "interest", "workq"]);
    let client = add.fields.iter_mut().find(|field| field.flag.name == "as").expect("a field");
    client.value = "cli".to_owned();
    assert_eq!(parsed(&add.line()).client.as_deref(), Some("cli"));
}

#[test]
fn the_subjects_of_a_new_stream_follow_its_name() {
    let mut form = form("stream add ?EVENTS --subjects=?events.>", |_| None);
    for (name, subjects) in [("", ".>"), ("TASKS", "tasks.>")] {
        form.set(0, name.to_owned());
        assert_eq!(form.fields[1].value, subjects);
    }
    form.set(1, "other.>".to_owned());
    form.set(0, "JOBS".to_owned());
    assert_eq!(form.line(), "nats stream add JOBS --subjects 'other.>'");
}

#[test]
fn fields_have_the_usual_names_of_their_settings() {
    for (line, flag, label) in [
        ("consumer edit S c --wait=?", "wait", "Ack wait"),
        ("consumer next S c --wait=?", "wait", "Wait"),
        ("consumer edit S c --max-pending=?", "max-pending", "Max ack pending"),
        ("stream edit S --max-msgs=?", "max-msgs", "Max messages"),
    ] {
        let form = form(line, |_| None);
        let field = form.fields.iter().find(|field| field.flag.name == flag).unwrap();
        assert_eq!(field.label(), label, "{line}");
    }
}
