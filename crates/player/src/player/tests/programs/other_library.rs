//! Programs that were recorded with another version of their client library.

use super::*;

const OTHER_LIBRARY: &str = "The program was recorded with nats-py 2.16.0. It runs again with nats-py \
     2.17.0, which may behave differently.";

/// Returns a page that has opened the saved work of a page on which this version has run the code.
fn restored(version: &'static str, code: &str) -> Page {
    let mut old = Page { version, ..Page::new() };
    old.start(code);
    old.settle();
    let saved = old.player.save(Limits::SAVED);
    let player = Player::open(SessionSource::from_saved(saved, None)).unwrap();
    let mut page = Page::with_player(player);
    assert_eq!(page.player.view_model().notice, None, "the replay needs no library");
    page
}

#[test]
fn a_program_goes_on_with_a_newer_library_and_the_page_says_so() {
    for (version, notice) in [("2.16.0", Some(OTHER_LIBRARY)), ("2.17.0", None)] {
        let mut page = restored(version, "connect\norder");
        page.run("order");
        assert_eq!(page.printed(), "ack\nack\n");
        assert_eq!(page.player.view_model().notice.as_deref(), notice);
    }
}

#[test]
fn a_program_that_a_newer_library_does_not_repeat_ends_with_both_versions() {
    let mut page = restored("2.16.0", "connect\norder\nversion");
    page.run("order");
    let program = page.program();
    assert_eq!(program.state, ProgramState::Stopped);
    let notes = program.output.text(Stream::Note);
    let why = "recorded with nats-py 2.16.0 and behaved differently when it was replayed with nats-py 2.17.0";
    assert!(notes.contains(why), "{notes}");
}

#[test]
fn a_program_goes_on_with_a_newer_library_from_before_they_differ() {
    let mut old = Page { version: "2.16.0", ..Page::new() };
    old.start("connect\norder");
    old.settle();
    let before = old.player.world().position();
    old.run("version");
    let mut page = Page::with_player(open_link(old.player.playback.link()));
    page.run("order");
    assert_eq!(page.program().state, ProgramState::Stopped);

    page.player.complete(PlayerCommand::SeekPosition(before));
    page.run("order");
    assert_eq!(page.printed(), "ack\nack\n");
}

#[test]
fn a_what_if_remarks_that_its_two_runs_have_different_libraries() {
    for (version, is_remarked) in [("2.16.0", true), ("2.17.0", false)] {
        let mut page = restored(version, "connect\norder");
        page.command(ProgramCommand::Continue { program: NAME.to_owned() });
        page.settle();
        let what_if = what_if(&mut page, |what_if, stage| what_if.choose(stage, sync_always()));
        let remarks = what_if.model().pair.unwrap().remarks;
        assert_eq!(remarks.contains(&OTHER_LIBRARY.to_owned()), is_remarked, "{remarks:?}");
    }
}
