//! Saved work keeps the console and the contents of objects. It also knows which files came from the
//! user's computer, so that no link is made without the sender's consent.

use std::collections::BTreeSet;

use serde_json::{Value, json};
use windtunnel_engine::client::object::{Content, File};
use windtunnel_query::stores::files::describe_missing;

use super::*;
use crate::player::saved_console::MAX_HISTORY_BYTES;
use crate::saved::{Capture, SaveError, SavedWork, SharedRun, TranscriptEntry};

fn type_lines(player: &mut Player, lines: &[&str]) {
    for line in lines {
        player.type_text(line);
        player.watch();
    }
}

fn output_of(player: &mut Player, line: &str) -> String {
    type_lines(player, &[line]);
    player.last_output().text()
}

/// Drops a file of bytes that cannot be compressed on the console, and returns those bytes.
fn drop_file(player: &mut Player, name: &str, size: u64) -> Vec<u8> {
    let bytes = Content::Generated { size, seed: 99 }.piece(0, size);
    let Content::File(file) = Content::file(name, bytes.clone()) else { panic!("a file") };
    player.give_file(&file);
    bytes.to_vec()
}

fn object(player: &mut Player, name: &str) -> Vec<u8> {
    type_lines(player, &[&format!("nats object get b {name} -f")]);
    let (entry, output) = player.playback.console_output().pop().unwrap();
    let download = player.playback.console_download(entry.position);
    download.unwrap_or_else(|| panic!("{}", output.text())).chunks.concat()
}

fn captured(player: &Player) -> SavedWork {
    Capture::new(player).unwrap().work
}

/// Returns the JSON of a download.
fn as_json(player: &Player) -> Value {
    serde_json::to_value(captured(player).packed().unwrap().work).unwrap()
}

fn open_work(work: &SavedWork) -> Player {
    let run = work.decode_run().unwrap();
    let mut player = Player::open(SessionSource::Saved(run.clone())).unwrap();
    player.restore_console(&work.console, &run);
    player
}

fn open_file(json: &Value) -> Player {
    open_work(&SavedWork::from_file(&json.to_string()).unwrap())
}

/// Returns the player after a reload, for which the contents of files are stored beside the JSON.
fn restored(player: &Player) -> Player {
    let work = captured(player);
    let read = serde_json::from_str(&work.to_json()).unwrap();
    open_work(&SavedWork { contents: work.contents, ..read })
}

/// Returns the lines above those that were typed since the last reload, as one text.
fn restored_text(player: &Player) -> String {
    let text = |entry: &TranscriptEntry| format!("{}\n{}\n", entry.typed, entry.output);
    player.restored_transcript().into_iter().map(text).collect()
}

fn shared(player: &Player) -> (Player, String) {
    let SharedRun { run, omissions } = SharedRun::new(player.playback.link());
    (open_link(SavedRun::decode(&run.shareable().unwrap()).unwrap()), omissions)
}

fn missing_files(player: &Player) -> Option<String> {
    describe_missing(player.playback.inputs().iter().map(|logged| &logged.input))
}

/// Returns a player with a typed, a written and a dropped object, and the bytes of the last.
fn with_objects() -> (Player, Vec<u8>) {
    let mut player = open_playground("empty");
    let photo = drop_file(&mut player, "photo.png", 3_000);
    type_lines(
        &mut player,
        &[
            "nats object add b",
            "nats object put b --name typed --text hello",
            "cat > note.txt <<EOF\nwritten\nEOF",
            "nats object put b note.txt",
            "nats object put b photo.png",
        ],
    );
    (player, photo)
}

#[test]
fn history_transcript_contexts_and_files_outlive_several_reloads() {
    let mut player = open_playground("empty-regions");
    let lines = [
        "nats context add mine --description Mine",
        "nats context select eu-west",
        "nats stream add EUROPE --subjects eu --defaults",
        "cat > s.json <<EOF\n{}\nEOF",
    ];
    type_lines(&mut player, &lines);
    let mut again = restored(&restored(&player));
    assert_eq!(again.console_history(), lines);
    assert_eq!(again.restored_transcript(), Vec::from_iter(&captured(&player).console.transcript));
    assert_eq!(again.restored_transcript().len(), lines.len());
    assert_eq!(again.playback.inputs(), player.playback.inputs(), "no line has run again");
    for line in ["nats context ls", "nats stream ls --names", "cat s.json", "nats context previous"]
    {
        assert_eq!(output_of(&mut again, line), output_of(&mut player, line), "{line}");
    }
}

#[test]
fn a_context_is_kept_before_its_region_has_a_console() {
    let mut player = open_playground("empty-regions");
    let before = player.console_changes();
    type_lines(&mut player, &["nats context select eu-west"]);
    assert_ne!(player.console_changes(), before);
    assert_eq!(restored(&player).playback.console_client(), player.playback.console_client());
}

#[test]
fn saved_objects_keep_their_contents() {
    let (player, photo) = with_objects();
    assert_eq!(Capture::new(&player).unwrap().omission, None);
    let mut again = restored(&restored(&player));
    assert_eq!(again.view_model().notice, None);
    assert_eq!(again.world().digest(), player.world().digest());
    assert_eq!(object(&mut again, "typed"), b"hello");
    assert_eq!(object(&mut again, "note.txt"), b"written\n");
    assert_eq!(object(&mut again, "photo.png"), photo);
}

#[test]
fn a_link_has_the_files_that_fit_and_names_the_others() {
    let (mut player, photo) = with_objects();
    drop_file(&mut player, "film.mp4", Limits::LINK.file_bytes());
    type_lines(&mut player, &["nats object put b film.mp4"]);
    let (mut recipient, omissions) = shared(&player);
    assert!(recipient.console_history().is_empty());
    assert_eq!(object(&mut recipient, "note.txt"), b"written\n");
    assert_eq!(object(&mut recipient, "photo.png"), photo);
    for sentence in [omissions, missing_files(&recipient).unwrap()] {
        assert!(sentence.contains("film.mp4") && !sentence.contains("photo.png"), "{sentence}");
    }
}

#[test]
fn a_run_knows_its_own_files_after_they_are_replaced_undone_and_reloaded() {
    let mut player = open_playground("empty");
    type_lines(&mut player, &["nats kv add conf", "echo written > note.txt"]);
    assert!(player.own_files().is_empty());
    let Content::File(script) = Content::file("setup.sh", "nats kv put conf db.password s3cret")
    else {
        panic!("a file")
    };
    player.give_file(&script);
    type_lines(&mut player, &["sh setup.sh", "echo > setup.sh", "nats kv put conf a b"]);
    assert_eq!(store_of(player.world(), US, "KV_conf").get(1).unwrap().payload, "s3cret");
    player.dispatch(PlayerCommand::NoteOwnFile("app.py".to_owned()));
    player.dispatch(PlayerCommand::Undo);
    player.watch();
    for sender in [restored(&restored(&player)), player] {
        assert_eq!(Vec::from_iter(sender.own_files()), ["app.py", "setup.sh"]);
    }
}

#[test]
fn work_that_has_only_the_digests_of_its_dropped_files_still_knows_them() {
    let (mut player, _) = with_objects();
    let without_names = |player: &Player| {
        let mut json = as_json(player);
        json["console"]["settings"].as_object_mut().unwrap().remove("own_files").unwrap();
        open_file(&json)
    };
    assert_eq!(Vec::from_iter(without_names(&player).own_files()), ["photo.png"]);
    type_lines(&mut player, &["echo > photo.png"]);
    assert_eq!(without_names(&player).own_files().len(), 1);
}

#[test]
fn a_script_takes_dropped_files_by_name_and_a_chosen_file_under_any_name() {
    let config = |name: &str, stream: &str| {
        let text = json!({ "name": stream, "subjects": [stream] }).to_string();
        let Content::File(file) = Content::file(name, text) else { panic!("a file") };
        file
    };
    let mut player = open_playground("empty");
    let lines =
        ["A", "B", "C"].map(|it| format!("nats stream add {it} --config streams/{it}.json"));
    type_lines(&mut player, &[&lines.join("\n")]);
    for file in [config("B.json", "B"), config("A.json", "A")] {
        player.give_file(&file);
        player.watch();
    }
    player.answer_with_file(&config("mine.json", "C"));
    player.watch();
    for name in ["A", "B", "C"] {
        assert_eq!(player.world().stream(US, name).unwrap().subjects(), [name]);
    }
    assert_eq!(Vec::from_iter(player.own_files()), ["A.json", "B.json", "mine.json"]);
}

#[test]
fn a_large_file_is_stored_once_beside_the_run_and_a_download_has_it() {
    let (mut player, _) = with_objects();
    let film = drop_file(&mut player, "film.mp4", 600_000);
    type_lines(
        &mut player,
        &["nats object put b film.mp4", "nats object put b film.mp4 --name copy"],
    );
    let work = captured(&player);
    assert!(work.to_json().len() < 10_000 && !work.fits_tab());
    assert_eq!((work.contents.len(), work.file_bytes()), (3, 603_008));
    assert_contains(&shared(&player).1, "film.mp4");
    for mut again in [restored(&player), open_file(&as_json(&player))] {
        assert_eq!(again.view_model().notice, None);
        assert_eq!(object(&mut again, "copy"), film);
    }
    let file = SavedWork::from_file(&as_json(&player).to_string()).unwrap();
    assert!(file.has_changes, "only an entry can keep it for a reload");
}

#[test]
fn a_download_names_a_file_that_only_the_browser_has_room_for() {
    let (mut player, photo) = with_objects();
    let bytes = vec![0; Limits::SAVED.file_bytes() as usize + 1];
    player.give_file(&Arc::new(File::new("disk.iso", bytes.into(), String::new())));
    assert_eq!(Capture::new(&player).unwrap().omission, None);
    assert!(restored(&player).console_files().any(|file| file.name == "disk.iso"));
    assert_eq!(captured(&player).packed().unwrap().omitted.unwrap(), "disk.iso");
    assert_eq!(object(&mut open_file(&as_json(&player)), "photo.png"), photo);
}

#[test]
fn a_download_cannot_name_contents_that_the_browser_has_stored() {
    let work = captured(&with_objects().0);
    assert!(!work.files.is_empty());
    assert!(SavedWork::from_file(&work.to_json()).unwrap().files.is_empty());
}

#[test]
fn a_history_beyond_the_limit_is_reported_and_keeps_its_short_lines() {
    let mut player = open_playground("empty");
    for line in ["ls".to_owned(), "x".repeat(MAX_HISTORY_BYTES + 1)] {
        player.console.remember(&line);
    }
    assert_eq!(Capture::new(&player).unwrap().omission, Some(SaveError::History));
    assert_eq!(restored(&player).console_history(), ["ls"]);
}

#[test]
fn a_restored_line_goes_and_returns_with_its_action() {
    let mut player = open_playground("empty");
    let removal = "nats stream rm MINE -f";
    type_lines(
        &mut player,
        &["nats stream add MINE --subjects a --defaults", "sleep 1", "ls", removal],
    );
    let mut again = restored(&restored(&player));
    let whole = restored_text(&again);
    assert_contains(&whole, removal);

    again.play_out(PlayerCommand::Undo);
    assert!(again.world().stream(US, "MINE").is_some());
    for text in [restored_text(&again), restored_text(&restored(&again))] {
        assert!(text.contains("> ls") && !text.contains(removal), "{text}");
    }
    again.play_out(PlayerCommand::Redo);
    assert_eq!(restored_text(&again), whole);

    again.complete(PlayerCommand::First);
    type_lines(&mut again, &["nats kv add other"]);
    assert_eq!(restored_text(&again), "", "the new run has none of those commands");
}

#[test]
fn restored_lines_follow_the_timeline_and_are_saved_at_any_moment() {
    let mut player = open_playground("empty");
    type_lines(&mut player, &["nats kv add one"]);
    let after_first = player.world().now();
    type_lines(&mut player, &["sleep 1", "nats kv add two", "sleep 1", "echo last"]);
    let mut again = restored(&player);
    let whole = restored_text(&again);
    assert_contains(&whole, "echo last");

    again.complete(PlayerCommand::First);
    assert_eq!(restored_text(&again), "");
    again.complete(PlayerCommand::SeekTime(after_first));
    let text = restored_text(&again);
    assert!(text.contains("kv add one") && !text.contains("kv add two"), "{text}");

    for mut rewound in [restored(&again), again] {
        rewound.complete(PlayerCommand::Last);
        assert_eq!(restored_text(&rewound), whole);
    }
}

#[test]
fn a_restored_line_shows_an_ack_only_from_the_moment_of_its_arrival() {
    let mut player = open_playground("empty");
    let block = "nats stream add S --subjects s --defaults\nnats pub s a -J\nnats pub s b -J";
    type_lines(&mut player, &[block]);
    let mut again = restored(&player);
    let acks = |text: &str| text.matches("Stored in Stream").count();
    let mut seen = BTreeSet::new();
    for _ in 0..12 {
        let live = player.playback.console_output();
        let live: String = live.iter().map(|(_, output)| output.text()).collect();
        assert_eq!(again.world().position(), player.world().position());
        assert_eq!(acks(&restored_text(&again)), acks(&live), "{}", restored_text(&again));
        seen.insert(acks(&live));
        for player in [&mut player, &mut again] {
            player.complete(PlayerCommand::StepBack);
        }
    }
    assert_eq!(Vec::from_iter(seen), [0, 1, 2]);

    again.complete(PlayerCommand::Last);
    assert_eq!(acks(&restored_text(&again)), 2);
    let mut forked = again;
    while acks(&restored_text(&forked)) == 2 {
        forked.complete(PlayerCommand::StepBack);
    }
    type_lines(&mut forked, &["fault crash cli", "sleep 5"]);
    assert_eq!(acks(&restored_text(&forked)), 1, "this branch never gets the second ack");
}

#[test]
fn a_line_that_version_2_2_has_saved_goes_with_any_action() {
    let mut player = open_playground("empty");
    type_lines(&mut player, &["nats kv add one"]);
    let mut json = as_json(&player);
    json["console"]["transcript"][0].as_object_mut().unwrap().remove("actions").unwrap();
    let mut again = open_file(&json);
    assert_contains(&restored_text(&again), "nats kv add one");
    again.play_out(PlayerCommand::Undo);
    assert_eq!(restored_text(&again), "");
}

#[test]
fn commands_that_a_reload_cuts_off_are_named() {
    let mut player = open_playground("empty");
    player.type_text("nats kv add one\nnats kv add two\nnats kv add three");
    let text = restored_text(&restored(&player));
    assert_contains(
        &text,
        "had not run when the work was saved:\nnats kv add two\nnats kv add three",
    );
    assert!(text.ends_with("\n2 commands were not run.\n"), "{text}");
    player.watch();
    assert!(!restored_text(&restored(&player)).contains("had not"));

    type_lines(&mut player, &["nats kv del one"]);
    assert!(player.terminal().question().is_some());
    assert_contains(&restored_text(&restored(&player)), "was saved:\nnats kv del one");

    player.dispatch(PlayerCommand::Interrupt);
    player.type_text("nats pub a b --count 100 --sleep 10s");
    assert_contains(&restored_text(&restored(&player)), "had not ended");
    for _ in 0..20 {
        player.tick(16.0);
        assert_contains(&restored_text(&restored(&player)), "had not ended");
    }
}

#[test]
fn a_transcript_that_is_cut_says_so_once() {
    let mut player = open_playground("empty");
    for n in 0..105 {
        type_lines(&mut player, &[&format!("echo line-{n}.")]);
    }
    let text = restored_text(&restored(&restored(&player)));
    assert!(
        text.starts_with("\nThe output of earlier commands was not saved.\ncli> echo line-5."),
        "{text}"
    );
    assert_eq!(text.matches("not saved").count(), 1);
}

#[test]
fn work_without_a_console_opens() {
    let mut player = open_playground("empty");
    type_lines(&mut player, &["nats kv add mine"]);
    let mut json = as_json(&player);
    json.as_object_mut().unwrap().remove("console").unwrap();
    let again = open_file(&json);
    assert_eq!(again.world().digest(), player.world().digest());
    assert_eq!(again.playback.console_client(), player.playback.console_client());
}

#[test]
fn the_console_of_a_strangers_download_is_bounded_and_runs_nothing() {
    let mut json = as_json(&open_playground("streams"));
    let line = "nats kv add theirs";
    json["console"] = json!({
        "history": Vec::from_iter((0..5_000).map(|n| format!("{line}{n}"))),
        "transcript": vec![json!({ "typed": line, "output": "é".repeat(30_000) }); 30],
        "settings": { "client": "us-east/n1", "contexts": { "selected": "unknown" } },
        "files": [{ "name": "a", "digest": "unknown" }],
    });
    let player = open_file(&json);
    assert!(player.playback.inputs().is_empty() && player.waiting_commands() == 0);
    assert_eq!((player.console_history().len(), player.console_files().count()), (500, 0));
    let shown: usize = player.restored_transcript().iter().map(|it| it.output.len()).sum();
    assert!((1..=100_000).contains(&shown), "{shown}");
    assert_eq!(player.playback.console_client(), "cli");

    json["console"]["settings"]["client"] = "x".repeat(1_000_001).into();
    assert_contains(&SavedWork::from_file(&json.to_string()).unwrap_err(), "limit");
}
