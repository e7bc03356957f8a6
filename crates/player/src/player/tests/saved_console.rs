//! Saved work keeps the console and the contents of objects. A link has only what its sender would expect.

use serde_json::{Value, json};
use windtunnel_engine::client::object::{Content, File};
use windtunnel_query::stores::files::describe_missing;

use super::*;
use crate::saved::{Capture, SaveError, SavedWork, SharedRun};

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

fn as_json(player: &Player, limits: Limits) -> Value {
    serde_json::to_value(Capture::new(player, limits).unwrap().work).unwrap()
}

fn open_file(json: &Value) -> Player {
    let work = SavedWork::from_file(&json.to_string()).unwrap();
    let run = work.decode_run().unwrap();
    let mut player = Player::open(SessionSource::Saved(run.clone())).unwrap();
    player.restore_console(&work.console, &run);
    player
}

fn restored(player: &Player) -> Player {
    open_file(&as_json(player, Limits::SAVED))
}

fn shared(player: &Player, includes_dropped: bool) -> (Player, String) {
    let is_private = |file: &File| !includes_dropped && player.is_dropped(file);
    let SharedRun { run, omissions, .. } = SharedRun::new(player.playback.link(), is_private);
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
    assert_eq!(again.restored_transcript(), player.console_transcript());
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
    assert_eq!(Capture::new(&player, Limits::SAVED).unwrap().omission, None);
    let mut again = restored(&restored(&player));
    assert_eq!(again.view_model().notice, None);
    assert_eq!(again.world().digest(), player.world().digest());
    assert_eq!(object(&mut again, "typed"), b"hello");
    assert_eq!(object(&mut again, "note.txt"), b"written\n");
    assert_eq!(object(&mut again, "photo.png"), photo);
}

#[test]
fn a_link_has_written_files_and_dropped_ones_only_on_request() {
    let (player, photo) = with_objects();
    for sender in [restored(&player), player] {
        let (mut recipient, omissions) = shared(&sender, false);
        assert!(recipient.console_history().is_empty());
        assert_eq!(object(&mut recipient, "note.txt"), b"written\n");
        for sentence in [omissions, missing_files(&recipient).unwrap()] {
            assert!(sentence.contains("photo.png") && !sentence.contains("note.txt"), "{sentence}");
        }
        let (mut recipient, omissions) = shared(&sender, true);
        assert_eq!((object(&mut recipient, "photo.png"), &*omissions), (photo.clone(), ""));
    }
}

#[test]
fn a_copy_of_a_dropped_file_stays_out_of_a_link() {
    let (mut player, _) = with_objects();
    for (name, line) in [
        ("copy", "cat photo.png > copy"),
        ("copy", "echo more >> copy"),
        ("note.txt", "cat photo.png >> note.txt"),
    ] {
        type_lines(&mut player, &[line]);
        let file = player.console_files().find(|file| file.name == name).unwrap();
        assert!(player.is_dropped(file), "{line}");
    }
}

#[test]
fn a_file_beyond_the_limit_is_named_and_a_download_has_it() {
    let (mut player, photo) = with_objects();
    let film = drop_file(&mut player, "film.mp4", Limits::SAVED.file_bytes());
    type_lines(&mut player, &["nats object put b film.mp4"]);
    let omission = SaveError::Files { names: "film.mp4".to_owned(), fits_download: true };
    assert_eq!(Capture::new(&player, Limits::SAVED).unwrap().omission, Some(omission));
    assert_contains(&shared(&player, true).1, "film.mp4");

    let mut again = restored(&player);
    assert_contains(&again.view_model().notice.unwrap(), "film.mp4");
    assert_eq!(object(&mut again, "photo.png"), photo);
    assert_eq!(Capture::new(&again, Limits::SAVED).unwrap().omission, None, "no download has it");
    assert_eq!(object(&mut open_file(&as_json(&player, Limits::FILE)), "film.mp4"), film);
}

#[test]
fn no_download_is_offered_for_a_file_that_it_has_no_room_for() {
    let mut player = open_playground("empty");
    let bytes = vec![0; Limits::FILE.file_bytes() as usize + 1];
    player.give_file(&Arc::new(File::new("disk.iso", bytes.into(), String::new())));
    assert!(!Capture::new(&player, Limits::SAVED).unwrap().omission.unwrap().offers_download());
}

#[test]
fn a_history_beyond_the_limit_is_reported_and_keeps_its_short_lines() {
    let mut player = open_playground("empty");
    type_lines(&mut player, &["ls", &format!("echo {}", "x".repeat(Limits::SAVED.chars / 5))]);
    assert_eq!(Capture::new(&player, Limits::SAVED).unwrap().omission, Some(SaveError::History));
    assert_eq!(restored(&player).console_history(), ["ls"]);
    assert_eq!(Capture::new(&player, Limits::FILE).unwrap().omission, None);
}

#[test]
fn work_without_a_console_opens() {
    let mut player = open_playground("empty");
    type_lines(&mut player, &["nats kv add mine"]);
    let mut json = as_json(&player, Limits::FILE);
    json.as_object_mut().unwrap().remove("console").unwrap();
    let again = open_file(&json);
    assert_eq!(again.world().digest(), player.world().digest());
    assert_eq!(again.playback.console_client(), player.playback.console_client());
}

#[test]
fn the_console_of_a_strangers_download_is_bounded_and_runs_nothing() {
    let mut json = as_json(&open_playground("streams"), Limits::FILE);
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

#[test]
fn a_dropped_file_that_is_piped_into_a_command_is_in_a_link_only_on_request() {
    let mut player = open_playground("empty");
    let Content::File(file) = Content::file("key.txt", b"a secret\n".to_vec()) else {
        panic!("a file")
    };
    player.give_file(&file);
    let lines = [
        "nats stream add S --subjects s --defaults",
        "nats kv add b",
        "cat key.txt | nats pub s",
        "nats kv put b k < key.txt",
    ];
    type_lines(&mut player, &lines);
    for (includes_dropped, payload) in [(false, "xxxxxxxxx"), (true, "a secret\n")] {
        let (mut other, omissions) = shared(&player, includes_dropped);
        for stream in ["S", "KV_b"] {
            assert_eq!(store_of(other.world(), US, stream).get(1).unwrap().payload, payload);
        }
        assert_eq!(omissions.contains("piped"), !includes_dropped);
        assert_eq!(other.view_model().notice, None);
    }
}

#[test]
fn what_a_program_did_with_a_dropped_file_is_in_a_link_only_on_request() {
    let mut page = programs::fake::Page::new();
    drop_file(&mut page.player, "key.txt", 9);
    page.run_new("connect\norder\nprint key.txt");
    for includes_dropped in [false, true] {
        let (other, omissions) = shared(&page.player, includes_dropped);
        let has_replies = other.playback.inputs().iter().any(|logged| logged.input.is_reply());
        assert_eq!(has_replies, includes_dropped);
        assert_eq!(omissions.contains("Your programs"), !includes_dropped, "{omissions}");
        let (.., program) = other.world().programs().next().unwrap();
        assert_contains(&program.fragments()[0].code, "print key.txt");
    }
}
