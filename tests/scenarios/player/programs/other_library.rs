//! Programs that were recorded with another version of their client library.

use super::*;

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
    let mut page = Page::with_player(open_link(old.player.playback().link()));
    page.run("order");
    assert_eq!(page.program().state, ProgramState::Stopped);

    page.player.complete(PlayerCommand::SeekPosition(before));
    page.run("order");
    assert_eq!(page.printed(), "ack\nack\n");
}
