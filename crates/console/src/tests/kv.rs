//! `nats kv` in a whole world: its output is as recorded from the real CLI.

use super::*;

impl TestConsole {
    /// Enters lines, each of which must print exactly this.
    fn assert_outputs(&mut self, lines: &[(&str, &str)]) {
        for (line, expected) in lines {
            assert_eq!(self.enter(line).0.trim_end(), *expected, "{line}");
        }
    }
}

#[test]
fn bucket_and_key_commands_print_as_the_cli_does() {
    let mut console = TestConsole::new();
    let added =
        console.assert_done("nats kv add CONFIG --history 5 --ttl 1h --description 'Settings'");
    let at = added.split_once("created ").expect("a date").1.split_once('\n').expect("lines").0;
    let expected = format!(
        "\
Information for Key-Value Store Bucket CONFIG created {at}

Configuration:

            Bucket Name: CONFIG
           History Kept: 5
          Values Stored: 0
             Compressed: false
  Per-Key TTL Supported: false
     Backing Store Kind: JetStream
            Description: Settings
            Bucket Size: 0 B
    Maximum Bucket Size: unlimited
     Maximum Value Size: unlimited
            Maximum Age: 1h0m0s
       JetStream Stream: KV_CONFIG
                Storage: File

Cluster Information:

                   Name: us-east
"
    );
    assert!(added.starts_with(&expected), "{added}");
    let conflict = "nats: error: nats: nats: API error: code=400 err_code=10071 description=wrong last sequence";
    console.assert_outputs(&[
        ("nats kv ls CONFIG", "No keys found in bucket"),
        ("nats kv put CONFIG db.host localhost", "localhost"),
        (
            "nats kv create CONFIG db.port",
            "nats: error: there is no input to read a value from\n\
                 Add the value: nats kv create CONFIG db.port VALUE",
        ),
        ("nats kv create CONFIG db.port 5432", "5432"),
        ("nats kv create CONFIG db.port 1", &format!("{conflict}: 2: key exists")),
        ("nats kv update CONFIG db.host db1 1", "db1"),
        (
            "nats kv update CONFIG db.host db2 1",
            &format!("{conflict}: 3: nats: key revision mismatch"),
        ),
        ("nats kv get CONFIG db.host --raw", "db1"),
        ("nats kv get CONFIG db.host --revision 1 --raw", "localhost"),
        ("nats kv get CONFIG none", "nats: error: nats: key not found"),
        (
            "nats kv del CONFIG db.port",
            "nats: error: cannot ask for confirmation without a terminal\nAdd -f to confirm.",
        ),
        (
            "nats kv del CONFIG db.port -f",
            "Key db.port of CONFIG was marked as deleted. (The real CLI prints nothing.)",
        ),
        ("nats kv get CONFIG db.port", "nats: error: nats: key not found"),
        ("nats kv ls CONFIG", "db.host"),
        ("nats kv ls CONFIG 'mail.*'", "No keys found in bucket"),
    ]);
    let (got, _) = console.enter("nats kv get CONFIG db.host");
    assert!(got.starts_with("CONFIG > db.host revision: 3 created @ 2026-"), "{got}");
    assert!(got.ends_with("\n\ndb1"), "{got}");
    let (history, _) = console.enter("nats kv history CONFIG db.port");
    let lines: Vec<&str> = history.lines().collect();
    assert_eq!(lines[1].trim_matches(['│', ' ']), "History for CONFIG > db.port");
    assert!(lines[5].starts_with("│ db.port │        2 │ PUT    │ 2026-"), "{history}");
    assert!(lines[6].ends_with(" │ 0      │       │"), "{history}");
    let (table, _) = console.enter("nats kv ls CONFIG -v --display-value");
    assert!(table.contains("Contents for bucket 'CONFIG'"), "{table}");
    assert!(table.contains("│     0 │        3 │ db1   │"), "{table}");
    let (reverted, _) = console.enter("nats kv revert CONFIG db.host 1 --force");
    assert!(reverted.contains("│ db.host │        5 │ PUT │"), "{reverted}");
    let (buckets, _) = console.enter("nats kv ls");
    assert!(buckets.contains("│ CONFIG │ Settings    │ 2026-"), "{buckets}");
    console.assert_outputs(&[("nats kv ls -n", "CONFIG")]);
    let (edited, _) = console.enter("nats kv edit CONFIG --history 2 --marker-ttl 30s");
    assert!(edited.contains("History Kept: 2\n"), "{edited}");
    assert!(edited.contains("Limit Marker TTL: 30.00s\n"), "{edited}");
    assert!(edited.contains("Maximum Age: 1h0m0s\n"), "{edited}");
    console.assert_outputs(&[
            ("nats kv create CONFIG lock me --ttl 5s", "me"),
            (
                "nats kv purge CONFIG db.host -f",
                "The history of key db.host of CONFIG was removed. (The real CLI prints nothing.)",
            ),
            (
                "nats kv compact CONFIG -f",
                "The history of 2 deleted keys was removed. (The real CLI prints nothing.)",
            ),
            ("nats kv del CONFIG -f", "Bucket CONFIG was removed. (The real CLI prints nothing.)"),
            (
                "nats kv get CONFIG x",
                "nats: error: nats: bucket not found\n`nats kv ls` lists all buckets. `nats kv add CONFIG` creates this one.",
            ),
            ("nats kv ls", "No Key-Value buckets found"),
        ]);
}

#[test]
fn a_watch_shows_current_values_and_updates() {
    let mut console = TestConsole::new();
    console.enter("nats kv add CONFIG");
    console.enter("nats kv put CONFIG db.host localhost");
    console.enter("nats kv put CONFIG mail m1");
    let (printed, state) = console.enter("nats kv watch CONFIG 'db.*'");
    assert_eq!(state, CommandState::Listening, "{printed}");
    console.wait(Span::secs(1));
    let watching = console.session.entries().len() - 1;
    console.enter("nats kv put CONFIG db.host db1");
    console.enter("nats kv put CONFIG mail m2");
    console.enter("nats kv del CONFIG db.host -f");
    console.wait(Span::secs(1));
    let entry = &console.session.entries()[watching];
    let output = console.session.render(entry, &console.world);
    let texts: Vec<&str> =
        output.lines.iter().map(|line| line.text.split_once("] ").expect("a date").1).collect();
    assert_eq!(
        texts,
        ["PUT CONFIG > db.host: localhost", "PUT CONFIG > db.host: db1", "DELETE CONFIG > db.host"]
    );
    console.enter("nats kv watch NOPE");
    console.wait(Span::secs(1));
    let output = console.last_output();
    let texts: Vec<&str> = output.lines.iter().map(|line| line.text.as_str()).collect();
    let hint = "`nats kv ls` lists all buckets. `nats kv add NOPE` creates this one.";
    assert_eq!(texts, ["nats: error: nats: bucket not found", hint]);
}

#[test]
fn buckets_can_be_mirrored_and_sourced() {
    let mut console = TestConsole::after(&["nats kv add A", "nats kv put A db.host a1"]);
    console.assert_output("nats kv add ALL --source A", &["Source Bucket: A\n"]);
    console.assert_output("nats kv add COPY --mirror A", &["Origin Bucket: A\n"]);
    console.wait(Span::secs(3));
    console.assert_outputs(&[
        ("nats kv get ALL db.host --raw", "a1"),
        ("nats kv put ALL own x", "x"),
        ("nats kv ls ALL", "db.host\nown"),
        // A mirror in the same domain stores its values under the subjects of its origin: Go's client
        // looks for the mirror's own subjects and finds nothing. What is put into it goes to the origin.
        ("nats kv get COPY db.host", "nats: error: nats: key not found"),
        ("nats kv put COPY db.host a2", "a2"),
        ("nats kv get A db.host --raw", "a2"),
    ]);
}

#[test]
fn errors_have_the_text_of_the_go_client() {
    let mut console = TestConsole::after(&["nats kv add CONFIG"]);
    for (line, error, hint) in [
        ("nats kv add a.b", "nats: invalid bucket name", "Use only A–Z, a–z, 0–9, _ and -"),
        ("nats kv put CONFIG 'a b' x", "nats: invalid key", "Use only A–Z, a–z, 0–9, - _ = /"),
        ("nats kv put CONFIG ключ x", "nats: invalid key", "Use only A–Z, a–z, 0–9, - _ = /"),
        ("nats kv get CONFIG a..b", "nats: invalid key", "single dots between them, not \"a..b\""),
        ("nats kv purge CONFIG 'a.*' -f", "nats: invalid key", ""),
        ("nats kv watch CONFIG '.>'", "nats: invalid key\nUse only", "> at the end, not \".>\""),
        (
            "nats kv watch CONFIG --history --updates",
            "nats: invalid jetstream option: updates only can not be used with include history",
            "",
        ),
        ("nats kv add B --history -1", "--history must not be negative", ""),
        ("nats kv add B --replicas 6", "err_code=10052 description=maximum replicas is 5", ""),
        ("nats kv add B --history 65", "nats: history limited to a max of 64", ""),
        ("nats kv update CONFIG a x", "required argument 'revision' not provided", ""),
        (
            "nats kv add B --marker-ttl 500ms",
            "subject delete marker TTL must be at least 1 second",
            "",
        ),
        ("nats kv add B --ttl 50ms", "max age needs to be >= 100ms", ""),
        (
            "nats kv add CONFIG --history 5",
            "nats: error: nats: bucket name already in use: CONFIG\nnats: API error: code=400 err_code=10058 description=stream name already in use",
            "",
        ),
        (
            "nats kv del NOPE -f",
            "nats: error: nats: bucket not found: NOPE\nnats: API error: code=404 err_code=10059 description=stream not found",
            "",
        ),
    ] {
        let (printed, state) = console.enter(line);
        assert_eq!(state, CommandState::Failed, "{line}: {printed}");
        assert!(printed.contains(error) && printed.contains(hint), "{line}: {printed}");
    }
}

#[test]
fn lists_sort_buckets_by_size_and_names_alphabetically_and_show_values_only_if_verbose() {
    let mut console = TestConsole::after(&[
        "nats kv add A",
        "nats kv put A k 'quite a long value'",
        "nats kv add B",
    ]);
    let (printed, _) = console.enter("nats kv ls");
    let place = |name: &str| printed.find(name).expect(name);
    assert!(place("│ B ") < place("│ A "), "{printed}");
    console.assert_outputs(&[("nats kv ls A --display-value", "k"), ("nats kv ls -n", "A\nB")]);
    let (printed, _) = console.enter("nats kv ls A -v");
    assert!(printed.contains("│ Key │ Created") && !printed.contains("Value"), "{printed}");
}

#[test]
fn values_that_the_go_client_treats_as_unset_are_ignored() {
    let mut console = TestConsole::new();
    console.assert_output("nats kv add CONFIG --history 0 --replicas 0", &["History Kept: 1\n"]);
    console.assert_outputs(&[
        ("nats kv create CONFIG a 1 --ttl 0s", "1"),
        ("nats kv put CONFIG b 2", "2"),
        ("nats kv get CONFIG a --revision 2", "nats: error: nats: key not found"),
    ]);
}

#[test]
fn an_app_has_only_the_options_of_nats_py_and_its_edits_keep_the_others() {
    let mut console = TestConsole::after(&["nats kv add A --compress --metadata team=web"]);
    let (refused, state) = console.enter("checkout> nats kv add B --mirror A");
    assert_eq!(state, CommandState::Failed);
    assert_eq!(
        refused,
        "nats: error: nats: unexpected keyword argument 'mirror'; the Go client and the console support it"
    );
    for option in ["--source A", "--compress"] {
        let (refused, _) = console.enter(&format!("checkout> nats kv add B {option}"));
        assert!(refused.contains("unexpected keyword argument"), "{option}: {refused}");
    }
    console.enter("checkout> nats kv add TAGGED --metadata team=shop");
    console.assert_output("nats stream info KV_TAGGED", &["team: shop"]);
    let (edited, _) = console.enter("checkout> nats kv edit A --history 3");
    assert!(
        edited.contains("History Kept: 3\n") && edited.contains("Compressed: true\n"),
        "{edited}"
    );
    console.assert_output("nats stream info KV_A", &["team: web"]);
    console.enter("nats kv add B");
    console.enter("nats kv put B late x");
    console.assert_output("nats kv edit B --source A", &["Source Bucket: A\n"]);
    console.enter("nats kv add COPY --mirror A");
    let (edited, _) = console.enter("checkout> nats kv edit COPY --description 'A copy'");
    assert!(edited.contains("Origin Bucket: A\n"), "{edited}");
}

#[test]
fn non_ascii_values_are_shown_in_base64_by_get_and_history_but_not_by_ls() {
    let mut console = TestConsole::after(&["nats kv add CONFIG", "nats kv put CONFIG name Zoë"]);
    console.assert_output("nats kv get CONFIG name", &["\n\nWm/Dqw==\nShown in base64"]);
    console.assert_outputs(&[("nats kv get CONFIG name --raw", "Zoë")]);
    console.assert_output("nats kv history CONFIG name", &["│ 4      │ Wm/Dqw== │"]);
    console.assert_output("nats kv ls CONFIG -v --display-value", &["│ Zoë   │"]);
}
