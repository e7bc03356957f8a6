//! The what-ifs of runs with a user's program.

use windtunnel_model::ProgramState;
use windtunnel_player::ProgramCommand;
use windtunnel_player_testing::programs::*;
use windtunnel_player_testing::*;
use windtunnel_what_if::{Value, kinds};

use crate::{OnStage, WhatIf};

/// Repeats the run of a page with a change, and puts the changed run on the stage. Returns the comparison.
fn what_if(page: &mut Page, change: impl FnOnce(&mut WhatIf, &mut OnStage<'_>)) -> WhatIf {
    let mut what_if = WhatIf::default();
    change(&mut what_if, &mut OnStage { player: &mut page.player, reduced_motion: false });
    while what_if.work(&mut OnStage { player: &mut page.player, reduced_motion: false }) {
        assert!(page.serve() || !what_if.waits_for_worker());
    }
    page.dispatch(PlayerCommand::Last);
    what_if
}

#[test]
fn a_what_if_runs_the_program_again_in_the_changed_world() {
    let mut page = ran(TWO_ORDERS);
    let marks = page.player.view_model().playback.events;
    let last_order =
        marks.iter().rfind(|it| it.caption.as_ref().is_some_and(|it| it.contains("publishes")));
    page.player.dispatch(PlayerCommand::SeekPosition(last_order.unwrap().position));
    page.enter("fault crash leader ORDERS");
    assert!(page.printed().contains("timeout"));
    let spawned = page.spawned;
    what_if(&mut page, |what_if, stage| {
        // The fault is the third input.
        what_if.choose(stage, kinds::FAULT.change("2", Value::Number(0)));
    });
    assert_eq!(
        (&*page.printed(), page.program().state),
        ("ack\nack\nend\n", ProgramState::Finished)
    );
    assert_eq!((page.spawned, page.workers.len()), (spawned + 1, 1));
    page.run("order");
    assert_eq!(page.printed(), "ack\nack\nend\nack\n");
}

#[test]
fn a_what_if_does_not_run_code_from_a_link() {
    let link = ran(TWO_ORDERS).player.playback().link();
    let mut page = Page::with_player(open_link(link));
    what_if(&mut page, |what_if, stage| what_if.choose(stage, sync_always()));
    assert_eq!(page.spawned, 0);
    assert!(page.player.view_model().notice.unwrap().contains("Press Run first"));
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
