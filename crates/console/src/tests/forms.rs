//! A server's error is shown beside the field that it is about.

use crate::Form;
use crate::facts::WorldNames;

use super::TestConsole;

/// Returns the name of the field that the server rejects after one of them was changed.
fn rejected(
    console: &mut TestConsole,
    line: &str,
    changed: &str,
    to: &str,
) -> Option<&'static str> {
    let mut form = Form::new(String::new(), line, &WorldNames::default(), |_| None).expect(line);
    let field = form.fields.iter_mut().find(|field| field.flag.name == changed).expect(changed);
    to.clone_into(&mut field.value);
    console.enter(&form.line());
    let output = console.last_output();
    let found =
        form.rejected_field(output.err_code.unwrap_or_else(|| panic!("{line}: {output:?}")))?;
    Some(form.fields[found].flag.name)
}

#[test]
fn an_error_is_about_the_field_that_was_wrong() {
    let mut console = TestConsole::after(&[
        "kv add config",
        "kv put config db.host a",
        "kv put config db.host b",
    ]);
    let stream = "stream add ?NEW --subjects=?new --replicas=?1 --max-age=?";
    let update = "kv update config db.host ?c ?2";
    for (line, (field, value)) in [
        (stream, ("subjects", "orders.>")),
        (stream, ("stream", "ORDERS")),
        (stream, ("replicas", "5")),
        // The number of this error says only that the configuration is invalid.
        (stream, ("max-age", "1ms")),
        (update, ("revision", "1")),
        ("kv create config ?db.port ?5432", ("key", "db.host")),
        ("kv add ?other --history=?5", ("bucket", "config")),
        // No stream takes it.
        ("pub ?orders.new ?mine --jetstream", ("subject", "nowhere")),
    ] {
        assert_eq!(
            rejected(&mut console, line, field, value),
            Some(field),
            "{line} {field}={value}"
        );
    }
    // No value is wrong here: the stream is sealed.
    console.enter("stream add DONE --subjects done --defaults");
    console.enter("stream seal DONE --force");
    assert_eq!(rejected(&mut console, "stream rmm DONE ?1 --force", "id", "2"), None);
}
