//! Buckets and stores: the switch to the plain stream, and an upload hop by hop.

use windtunnel_engine::client::Call;

use super::*;

#[test]
fn with_little_height_a_switch_shows_the_plain_stream_and_the_bucket_again() {
    let mut player = open_still_playground("key-value");
    let both = &player.stage().stream_rows[0];
    assert!(both.switch.is_none() && both.card.is_some() && both.cells.len() == 3);
    player
        .dispatch(PlayerCommand::SetHints(LayoutHints { height: 220.0, ..player.view().hints() }));
    let stream = stream_in(US, "KV_config");
    let as_bucket = player.stage();
    player.dispatch(PlayerCommand::SwitchView(stream.clone()));
    let as_stream = player.stage();
    assert!(as_bucket.stream_rows[0].card.is_some() && as_stream.stream_rows[0].card.is_none());
    assert_eq!(as_stream.stream_rows[0].cells.len(), 3);
    assert_eq!(as_bucket.servers, as_stream.servers, "nothing else moves");
    player.dispatch(PlayerCommand::SwitchView(stream));
    assert_eq!(player.stage(), as_bucket);
}

#[test]
fn an_upload_that_got_its_name_is_not_said_to_be_gone() {
    use windtunnel_engine::client::object::{Content, Op};
    let mut player = open_still_playground("objects");
    let content = Content::Generated { size: 300_000, seed: 1 };
    let call = Call::Object(Op::put("assets", "film.mkv", content).into());
    player.dispatch(PlayerCommand::HopForward);
    player.apply(Input::Call { client: "trainer".to_owned(), call });
    let mut seen = false;
    for _ in 0..400 {
        player.play_out(PlayerCommand::HopForward);
        let rows = player.stream_row("OBJ_assets").card.unwrap().rows;
        let notes: Vec<_> = rows.iter().map(|row| row.words.last().unwrap().text.clone()).collect();
        assert!(!notes.contains(&"gone".to_owned()), "{notes:?}");
        seen |= notes.iter().any(|note| note.ends_with("so far"));
    }
    assert!(seen);
}
