//! Blocks and questions at the console, while the player plays.

use windtunnel_engine::client::object::Content;
use windtunnel_engine::kernel::LoggedInput;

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

/// Has each kind of line whose end starts another: faults, calls, waits, prints and background commands.
const MIXED_BLOCK: &str = "nats stream add A --subjects a --replicas 3 --defaults
nats sub a &
sleep 0.5
nats pub a '{{Random 5 5}}' --count 3 --sleep 70ms
echo next
fault crash n1
nats pub a x --count 5 --sleep 35ms & nats stream ls
sleep 1
sleep 0
until stream A leader != none
nats pub -J a y --timeout 700ms
fault restart n1
region add eu-west
nats kv add b --replicas 3
nats pub a z --count 2 --sleep 130ms";

/// Plays a block to its end, and returns the inputs with their positions and times.
fn inputs_of_block(
    mut player: Player,
    block: &str,
    pace: Pace,
    is_reduced: bool,
    frame_ms: f64,
) -> Vec<LoggedInput<Input>> {
    player.dispatch(PlayerCommand::SetPace(pace));
    player.dispatch(PlayerCommand::SetReducedMotion(is_reduced));
    player.type_text(block);
    while player.waiting_commands() > 0 || player.playback.is_command_running() {
        assert!(player.tick(frame_ms) || player.waiting_commands() == 0, "{}", printed(&player));
    }
    player.playback.inputs().to_vec()
}

#[test]
fn a_block_has_the_same_inputs_at_any_frame_length_and_pace_and_with_reduced_motion() {
    let clock = |factor| Pace::Clock { factor };
    let highlights = |speed| Pace::Highlights { speed };
    let variants = [
        (clock(1.0), false, 7.3),
        (clock(1.0), true, 100.0),
        (clock(0.1), false, 91.0),
        (clock(100.0), false, 33.3),
        (highlights(1.0), false, 100.0),
        (highlights(4.0), false, 16.7),
        (highlights(1.0), true, 50.0),
    ];
    let cases = [
        (open_playground as fn(&str) -> Player, "replicas", LOST_ORDERS),
        (open_playground, "empty", MIXED_BLOCK),
        (open_world, "one-order", MIXED_BLOCK),
    ];
    for (open, name, block) in cases {
        let expected = inputs_of_block(open(name), block, clock(1.0), false, 16.7);
        assert!(expected.len() >= 9, "{name}: {expected:#?}");
        for (pace, is_reduced, frame_ms) in variants {
            let inputs = inputs_of_block(open(name), block, pace, is_reduced, frame_ms);
            let difference = inputs.iter().zip(&expected).find(|(one, other)| one != other);
            let variant = format!("{name}, {pace:?}, reduced: {is_reduced}, {frame_ms} ms");
            assert_eq!((inputs.len(), difference), (expected.len(), None), "{variant}");
        }
    }
}

#[test]
fn only_the_last_lines_of_a_long_block_take_frames_of_their_own() {
    let block = "nats pub -J orders.new x\necho sent\n".repeat(150);
    let mut player = open_playground("replicas");
    player.type_text(&block);
    let mut frames = 0;
    while player.waiting_commands() > 20 {
        player.tick(16.7);
        frames += 1;
    }
    assert!(frames < 20, "{frames} frames");
    player.tick(16.7);
    assert!(player.waiting_commands() >= 18);

    let block =
        format!("{LOST_ORDERS}\n{}", "nats pub -J orders.new x --timeout 700ms\n".repeat(30));
    let pace = Pace::Highlights { speed: 4.0 };
    let hurried = inputs_of_block(open_playground("replicas"), &block, pace, false, 100.0);
    let start = block.lines().take(20).collect::<Vec<_>>().join("\n");
    let watched = inputs_of_block(open_playground("replicas"), &start, pace, false, 100.0);
    assert!(watched.len() > 10);
    assert_eq!(hurried[..watched.len()], watched);
}

#[test]
fn a_line_starts_20_ms_after_a_fault_and_exactly_at_the_end_of_a_sleep() {
    let block = "fault crash n1\nfault crash n2\nsleep 3\nfault restart n1";
    let pace = Pace::Clock { factor: 1.0 };
    let inputs = inputs_of_block(open_playground("empty"), block, pace, false, 16.7);
    let gaps: Vec<Span> = inputs.windows(2).map(|pair| pair[1].at.since(pair[0].at)).collect();
    assert_eq!(gaps, [Span::millis(20), Span::millis(3_020)]);
}

#[test]
fn the_waits_of_a_press_end_at_the_same_times_at_any_frame_length() {
    let text = "---\ntitle: Waiting\nsummary: A press.\ntopology:\n  us-east: n1 n2 n3\n---\n\nPress it.\n\n\
        ```controls\nbutton: Restart\ndo: fault crash n1\ndo: until elapsed >= 1234ms\n\
        do: fault restart n1\n```\n";
    for frame_ms in [7.3, 16.7, 100.0] {
        let mut player = open_lesson(&parse_lesson(text));
        player.dispatch(PlayerCommand::UseControl { index: 0, values: Default::default() });
        while player.playback.is_command_running() {
            player.tick(frame_ms);
        }
        let [crash, restart] = player.playback.inputs() else { panic!("not two inputs") };
        assert_eq!(restart.at.since(crash.at), Span::millis(1_234), "{frame_ms} ms");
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
fn undoing_the_current_command_of_a_block_says_that_the_rest_is_not_run() {
    let mut player = open_playground("replicas");
    player.type_text("pub -J orders.new 1\npub -J orders.new 2\npub -J orders.new 3");
    player.dispatch(PlayerCommand::Pause);
    player.play_out(PlayerCommand::Undo);
    assert_eq!(player.terminal().waiting(), 0);
    assert_contains(&printed(&player), "2 more commands were not run.");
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

#[test]
fn the_list_of_a_blocks_failures_does_not_hide_the_diagnosis_of_its_last_line() {
    let mut player = open_playground("empty");
    player.type_text(&format!("nats nonsense\n{}nats pub nowhere a -J", "echo a\n".repeat(5)));
    await_prompt(&mut player);
    player.watch();
    assert_contains(&player.last_output().text(), "earlier commands failed");
    assert!(player.playback.console_diagnosis().is_some());
}
