//! The what-ifs of long and of crowded runs. `SCALE=10` makes a lecture ten times as long, for a profile.

use super::*;

#[test]
fn the_what_if_of_a_long_lecture_continues_its_history_and_gives_the_answer_of_a_replay() {
    let mut player = lecture();
    player.apply(CRASH.at("us-east/n1"));
    let crashed = player.playback().inputs().last().unwrap().position + 1;
    player.wait(scaled(100));
    let compared = |mut player: Player| {
        let own = player.world().clone();
        let is_copied = player.copy_long_run().is_some();
        let mut stage = OnStage { player: &mut player, reduced_motion: false };
        let mut what_if = WhatIf::default();
        what_if.choose(&mut stage, sync_always());
        while what_if.work(&mut stage) {}
        let model = what_if.model();
        stage.player.finish_work();
        let end = stage.player.world().digest();
        let marks = stage.player.view_model().playback.events;
        assert!(marks.iter().any(|it| it.fault && it.position == crashed), "{crashed}: {marks:#?}");
        stage.player.dispatch(PlayerCommand::First);
        stage.player.finish_work();
        what_if.end(&mut stage);
        assert_eq!(player.world().digest(), own.digest());
        (is_copied, end, model.pair.unwrap(), model.slide.unwrap())
    };
    // Far from its end, a player has forgotten what a copy would need.
    let mut rewound = player.reloaded();
    rewound.dispatch(PlayerCommand::First);
    rewound.finish_work();
    let [copied, replayed] = [player, rewound].map(compared);
    assert_eq!((copied.0, replayed.0), (true, false));
    assert_eq!((copied.1, copied.2, copied.3), (replayed.1, replayed.2, replayed.3));
}

#[test]
fn a_lecture_has_a_what_if() {
    let mut stage = OnStage { player: &mut lecture(), reduced_motion: false };
    let mut what_if = WhatIf::default();
    what_if.choose(&mut stage, sync_always());
    while what_if.work(&mut stage) {}
    assert!(what_if.model().pair.is_some());
}

#[test]
fn the_what_if_of_a_burst_stays_within_budget() {
    let mut page = Page::with_one_order();
    page.command(|_, stage| stage.player.type_text("nats pub orders.new hi --count 10000"));
    page.call("choosing a what-if", |what_if, stage| what_if.choose(stage, sync_always()));
    while page.call("a what-if", WhatIf::work)
        | page.call("a tick", |_, stage| stage.player.tick(100.0))
    {}
    assert!(page.what_if.model().pair.is_some());
    assert_eq!(store_of(page.player.world(), US, "ORDERS").len(), 10_000);
}
