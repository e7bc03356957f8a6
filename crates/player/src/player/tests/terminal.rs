//! Blocks and questions at the console, while the player plays.

use windtunnel_engine::client::object::Content;

use super::*;

/// Ticks until the player rests. A running clock never rests, so then it ticks until the terminal asks a
/// question or has started all commands.
fn await_prompt(player: &mut Player) {
    for _ in 0..5_000 {
        let is_over = player.terminal().waiting() == 0 || player.terminal().question().is_some();
        if !player.tick(100.0) || (is_over && matches!(player.runner.mode, Mode::Clock(_))) {
            return;
        }
    }
    panic!("it never comes to rest");
}

fn printed(player: &Player) -> String {
    let lines = player.playback.console_output().into_iter().flat_map(|(_, output)| output.lines);
    lines.map(|line| line.text + "\n").collect()
}

#[test]
fn a_block_waits_for_its_commands_and_for_answers_at_any_pace() {
    let by_clock = PlayerCommand::SetPace(Pace::Clock { factor: 1.0 });
    let [moving, still] = [false, true].map(PlayerCommand::SetReducedMotion);
    for setting in [moving, still, by_clock] {
        let mut player = open_world("one-order");
        player.dispatch(setting);
        let began = player.world().now();
        player.type_text("sub a &\nsleep 2\nstream add A\npub -J a hi && stream rm A\nstream ls");
        for (question, answer) in [("Subjects", "a"), ("Use the", ""), ("Really delete", "y")] {
            await_prompt(&mut player);
            let asked = player.terminal().question().map(|asked| asked.text.as_str());
            assert!(asked.is_some_and(|it| it.starts_with(question)), "{}", printed(&player));
            player.type_text(answer);
        }
        await_prompt(&mut player);
        let output = printed(&player);
        for part in ["Received on \"a\"", "Stored in Stream: A", "A was removed", "ORDERS"] {
            assert!(output.contains(part), "{part}: {output}");
        }
        assert!(player.world().now() >= began + Span::secs(2));
        assert!(player.recall("", true).unwrap().starts_with("sub a &"), "answers are not kept");
    }
}

#[test]
fn a_pause_holds_a_block_and_an_interrupt_drops_it() {
    let mut player = open_playground("replicas");
    player.type_text("pub -J orders.new 1\npub -J orders.new 2");
    player.dispatch(PlayerCommand::Pause);
    await_prompt(&mut player);
    assert_eq!(player.terminal().waiting(), 1);
    player.dispatch(PlayerCommand::Interrupt);
    assert_eq!(player.terminal().waiting(), 0);
    assert!(printed(&player).contains("One more command was not run."));
}

#[test]
fn a_command_in_the_background_starts_together_with_the_next() {
    let mut player = open_still("one-order");
    player.type_text("c add ORDERS w --pull; c next ORDERS w & pub orders.new late");
    await_prompt(&mut player);
    assert_contains(&printed(&player), "\nlate\n");
}

#[test]
fn the_caption_tells_of_an_open_question_until_the_user_turns_away() {
    let mut player = open_still("one-order");
    let asks = |player: &mut Player| {
        await_prompt(player);
        player.caption().strip_prefix("The console is waiting for").map(str::to_owned)
    };
    player.type_text("nats stream add A");
    assert_eq!(asks(&mut player).unwrap(), " your answer: Subjects, such as orders.*");
    player.type_text("nats stream rm");
    assert_eq!(asks(&mut player).unwrap(), " your answer: Select a Stream");
    player.type_text("ORDERS");
    assert!(asks(&mut player).unwrap().contains("Really delete"));
    player.dispatch(PlayerCommand::First);
    assert_eq!(asks(&mut player), None);
    player.dispatch(PlayerCommand::Last);
    assert!(asks(&mut player).is_some());
    player.enter("fault crash n3");
    assert_eq!(asks(&mut player), None);
}

#[test]
fn the_stream_of_a_command_comes_into_view() {
    let mut player = open_still_playground("empty-regions");
    player.type_text("s add A --subjects a; s add A --subjects b -s eu-west");
    await_prompt(&mut player);
    for (line, cluster) in
        [("pub -J a 1", 0), ("pub -J b 1", 1), ("s purge A -f --js-domain eu-west", 1)]
    {
        player.type_text(line);
        await_prompt(&mut player);
        let stream = Entity::Stream { cluster: ClusterId(cluster), name: "A".into() };
        assert_eq!(player.view_model().entities_to_show()[0], stream, "{line}");
    }
}

#[test]
fn a_step_down_of_the_meta_leader_is_played_until_there_is_a_new_one() {
    let mut player = open_playground("empty");
    player.type_text("nats server cluster step-down && echo next");
    await_prompt(&mut player);
    let output = printed(&player);
    assert!(output.contains("New leader elected") && output.ends_with("next\n"), "{output}");
}

#[test]
fn a_dropped_file_does_not_interrupt_a_run() {
    let mut player = open_playground("work-queue");
    player.enter("until stream TASKS messages == 100000");
    let Content::File(file) = Content::file("a.txt", "a") else { unreachable!() };
    player.give_file(&file);
    assert!(matches!(player.runner.mode, Mode::Run(_)), "{:?}", player.runner.mode);
}

#[test]
fn a_publisher_keeps_its_pace_when_a_timer_falls_on_the_end_of_its_sleep() {
    let mut player = open_playground("empty");
    for line in ["nats stream add S --subjects s --defaults", "nats pub s x --count 10 --sleep 1s"]
    {
        player.type_text(line);
        while player.tick(100.0) {}
    }
    let publishes: Vec<_> = player.playback.inputs().iter().rev().take(10).collect();
    let length = publishes[0].at.since(publishes[9].at);
    assert_eq!(length.0 / 1_000_000_000, 9);
}

#[test]
fn a_pasted_command_waits_for_the_servers_that_a_new_region_restarts() {
    for is_reduced in [false, true] {
        let mut player = open_playground("empty");
        player.dispatch(PlayerCommand::SetReducedMotion(is_reduced));
        player.type_text("region add eu-west\nnats kv add a --replicas 3\ncli-eu-west> nats kv add b --replicas 3");
        await_prompt(&mut player);
        player.watch();
        assert_eq!(player.playback.stream_names(), ["KV_a", "KV_b"], "{}", printed(&player));
    }
}

#[test]
fn a_fault_is_not_in_the_console_before_it_has_happened() {
    let mut player = open_playground("key-value");
    player.run_ok("nats kv ls");
    let before = player.world().position();
    player.run_ok("fault crash n1");
    assert_eq!(player.playback.console_output().len(), 2);
    player.complete(PlayerCommand::SeekPosition(before));
    assert_eq!(player.playback.console_output().len(), 1);
}
