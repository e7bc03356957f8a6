//! Playback follows the user's last action: a newcomer can say from the captions what happened.

use windtunnel_engine::kernel::ProcId;

use windtunnel_engine::client::{Activity, Client};

use super::*;

fn busy_worker(player: &Player) -> Option<ProcId> {
    let is_working = |client: &Client| matches!(client.activity(), Some(Activity::Working { .. }));
    Some(player.world().clients().find(|(.., client)| is_working(client))?.0)
}

#[test]
fn a_dead_workers_task_is_redelivered_within_three_steps() {
    let mut player = open_world("work-queue");
    let step = |player: &mut Player| {
        player.play_out(PlayerCommand::StepForward);
        player.caption()
    };
    while busy_worker(&player).is_none() {
        step(&mut player);
    }
    player.apply(CRASH.at(player.world().name(busy_worker(&player).unwrap())));
    assert!((0..3).any(|_| step(&mut player).contains("delivery attempt 2")));
    assert_contains(&step(&mut player), "finishes task");
}

#[test]
fn the_queue_plays_on_after_its_busy_worker_is_killed() {
    let mut player = open_world("work-queue");
    player.dispatch(PlayerCommand::Play);
    while player.runner.is_working() || busy_worker(&player).is_none() {
        player.tick(50.0);
    }
    let busy = busy_worker(&player).unwrap();
    // The selection holds the picture, so that the user can act on the worker in time.
    player.click(Entity::App(busy));
    player.enter(&format!("fault crash {}", player.world().name(busy)));
    assert_has_caption(&player.watch_seconds(60), "delivery attempt 2");
    assert!(player.runner.is_showing());
}

#[test]
fn a_worker_is_killed_in_the_middle_of_a_task_and_another_one_gets_it_at_once() {
    for reduced in [false, true] {
        let mut player = open_world("one-order");
        player.dispatch(PlayerCommand::SetReducedMotion(reduced));
        let queue = "nats stream add TASKS --subjects 'tasks.>' --retention work --defaults";
        player.run(&["nats kv add prices --ttl 1h", "nats kv watch prices", queue]);
        for _ in 0..2 {
            player.click(stream_in(US, "TASKS"));
            player.dispatch(PlayerCommand::AddApp("worker"));
            player.watch();
        }
        player.enter("nats pub -J tasks.new one");
        while busy_worker(&player).is_none() {
            assert!(player.tick(50.0), "no worker gets it");
        }
        player.watch_seconds(4);
        let worker = busy_worker(&player).expect("there is time to kill it");
        let captions = player.run(&[&format!("fault crash {}", player.world().name(worker))]);
        let again = captions.iter().position(|(text, _)| text.contains("delivery attempt 2"));
        assert!(
            again.is_some_and(|n| n <= 2 && (reduced || captions[n].1 >= 4_000.0)),
            "{captions:#?}"
        );
        assert_eq!(player.view_model().playback.branches.len(), 1, "no one saw the other end");
    }
}

#[test]
fn the_only_replica_crashes_after_it_appends() {
    let mut player = open_playground("replicas");
    let fault = "fault crash-after-append leader us-east/ORDERS";
    let publish = "checkout> nats pub -J orders.new a";
    let captions = player.run(&["nats stream edit ORDERS --replicas 1 -f", fault, publish]);
    assert!(player.has_told(&[Topic::PublishTimesOut, Topic::PublishCutOff]), "{captions:#?}");
    let stream = player.world().stream(ClusterId(0), "ORDERS").unwrap();
    assert_eq!((stream.leader(), stream.best().unwrap().stream.store().last_seq()), (None, 3));
}

#[test]
fn playback_goes_on_until_a_restarted_replica_has_caught_up() {
    let mut player = open_playground("replicas");
    let publish = "nats pub -J orders.new a --count 7";
    player.run(&["fault crash us-east/n3", publish, "fault restart us-east/n3"]);
    let stream = player.world().stream(ClusterId(0), "ORDERS").unwrap();
    assert!(stream.replicas.iter().all(|replica| replica.stream.store().last_seq() == 9));
}

#[test]
fn applications_play_on_and_leave_the_result_of_an_action_in_the_caption() {
    for pace in [Pace::default(), Pace::Clock { factor: 1.0 }] {
        let mut player = open_world("work-queue");
        player.dispatch(PlayerCommand::SetPace(pace));
        player.dispatch(PlayerCommand::Play);
        let captions = player.watch_seconds(20);
        assert!(player.runner.is_showing() && captions.len() >= 5, "{captions:#?}");
        assert!(captions.iter().rev().skip(1).all(|(_, ms)| *ms >= 900.0), "{captions:#?}");
        player.enter("nats stream info TASKS");
        let captions = player.watch_seconds(20);
        assert_captions_end_with(&captions, &["cli looks up the state of TASKS."]);
        assert!(player.runner.is_showing());
    }
}

#[test]
fn a_recorded_presentation_tells_each_action_and_its_end() {
    let mut player = open_world("one-order");
    player.dispatch(PlayerCommand::AddApp("publisher"));
    for line in [
        "app set publisher-1 retries 1",
        "fault lose-ack publisher-1",
        "nats stream info ORDERS",
        "fault stop us-east/n3",
    ] {
        player.dispatch(PlayerCommand::Skip);
        player.enter(line);
    }
    player.dispatch(PlayerCommand::Skip);
    let link = player.playback.link_from_start().unwrap();
    let mut presentation = open_link(link);
    let mut captions = ShownCaptions::new();
    let mut shows_output = false;
    for _ in 0..8 {
        presentation.dispatch(PlayerCommand::NextPart);
        captions.extend(presentation.watch());
        let has_output = presentation
            .playback
            .console_output()
            .last()
            .is_some_and(|(_, output)| output.lines.len() > 1);
        shows_output |= presentation.view_model().playback.shows_output && has_output;
    }
    for words in ["is lost in transit", "publishes the order again", "looks up", "n3 has shut down"]
    {
        assert_has_caption(&captions, words);
    }
    assert!(shows_output && !presentation.has_told(CRASHES), "{captions:#?}");
    assert!(presentation.outlook().contains("last part"));
}

#[test]
fn a_lesson_stays_in_the_learners_world_while_it_can_and_says_why_it_leaves() {
    let lesson = read_lesson("lessons/everything-is-a-stream.md");
    let mut player = Player::open(SessionSource::Lesson(lesson, LessonStart::Step(1))).unwrap();
    player.watch();
    player.run(&["fault crash us-east/n3"]);
    player.enter("shop> nats pub -J orders.new 'blue mug'");
    assert_captions_end_with(
        &player.watch(),
        &["publishes an order", "two of three servers", "gets the ack"],
    );
    assert_eq!(player.panel().changed_world, None);
    assert_eq!(player.world().faults().len(), 1, "it is still the learner's");
    // The next step kills the leader, and needs a majority after that.
    player.dispatch(PlayerCommand::Lesson(LessonCommand::Next));
    assert_eq!(player.playback.playthrough().unwrap().step(), 2);
    let why = player.panel().changed_world.clone().unwrap();
    assert!(why.contains("n3 is down"), "{why}");
}
