//! Playback follows the user's last action: a newcomer can say from the captions what happened.

use windtunnel_engine::client::Activity;
use windtunnel_engine::world::ClusterId;
use windtunnel_engine::world::scenes::work_queue;
use windtunnel_lesson::Lesson;
use windtunnel_lesson::link::SceneRef;
use windtunnel_view::Pace;
use windtunnel_view::text::caption::Topic;

use super::*;
use crate::LessonCommand;

/// The captions that were shown, each with its screen time in milliseconds.
pub(super) type ShownCaptions = Vec<(String, f64)>;

/// The screen time between two looks at the caption, in milliseconds.
const FRAME_MS: u32 = 50;

pub(super) fn player() -> Player {
    Player::for_scene("one-order").unwrap()
}

/// Plays for at most this many seconds of screen time, or until the player rests. Returns the captions shown.
pub(super) fn watch_seconds(player: &mut Player, seconds: u32) -> ShownCaptions {
    let mut captions = ShownCaptions::new();
    for _ in 0..seconds * 1_000 / FRAME_MS {
        let story = player.playback.current_moment().and_then(|moment| moment.story.as_ref());
        let text =
            if player.runner.is_working() { None } else { story.map(|story| story.caption.text()) };
        match (captions.last_mut(), text) {
            (Some((last, ms)), Some(text)) if *last == text => *ms += f64::from(FRAME_MS),
            (_, text) => captions.extend(text.map(|text| (text, 0.0))),
        }
        if !player.runner.is_showing() {
            break;
        }
        player.tick(f64::from(FRAME_MS));
    }
    captions
}

pub(super) fn watch(player: &mut Player) -> ShownCaptions {
    let captions = watch_seconds(player, 30);
    assert!(!player.runner.is_showing(), "it never rests: {captions:#?}");
    captions
}

/// Types lines, each when the one before is over. Returns the captions of the last line.
pub(super) fn run(player: &mut Player, lines: &[&str]) -> ShownCaptions {
    let mut captions = ShownCaptions::new();
    for line in lines {
        player.enter(line);
        captions = watch(player);
    }
    captions
}

/// Checks that captions with these words appear in this order, possibly with others between them, and that no
/// caption follows the last.
#[track_caller]
pub(super) fn assert_captions_end_with(captions: &ShownCaptions, words: &[&str]) {
    let mut rest = captions.iter();
    for words in words {
        assert!(rest.any(|(text, _)| text.contains(words)), "no {words:?} in time: {captions:#?}");
    }
    assert_eq!(rest.next(), None, "{captions:#?}");
}

/// Returns whether a branch has a moment with one of these topics. Unlike a search for words, this cannot
/// pass just because a sentence has changed.
pub(super) fn has_told(player: &Player, topics: &[Topic]) -> bool {
    let moments = player.playback.timeline.moments().all().iter();
    moments.filter_map(|it| it.story.as_ref()).any(|story| topics.contains(&story.topic))
}

/// The topics of a crash.
pub(super) const CRASHES: &[Topic] = &[Topic::Crashes, Topic::SeveralCrash, Topic::ClusterCrashes];

/// Returns the line below the caption.
pub(super) fn outlook(player: &mut Player) -> String {
    player.view_model().playback.outlook.unwrap_or_default()
}

#[test]
fn a_worker_is_killed_in_the_middle_of_a_task_and_another_one_gets_it_at_once() {
    for reduced in [false, true] {
        let mut player = player();
        player.dispatch(PlayerCommand::SetReducedMotion(reduced));
        let queue = "nats stream add TASKS --subjects 'tasks.>' --retention work --defaults";
        run(&mut player, &["nats kv add prices --ttl 1h", "nats kv watch prices", queue]);
        for _ in 0..2 {
            let tasks = Entity::Stream { cluster: ClusterId(0), name: "TASKS".into() };
            player.dispatch(PlayerCommand::Select(Some(tasks)));
            player.dispatch(PlayerCommand::AddApp("worker"));
            watch(&mut player);
        }
        player.enter("nats pub -J tasks.new one");
        let working = |player: &Player| {
            let mut clients = player.world().clients();
            let found =
                clients.find(|(.., one)| matches!(one.activity(), Some(Activity::Working { .. })));
            found.map(|(id, ..)| player.world().name(id).to_owned())
        };
        while working(&player).is_none() {
            assert!(player.tick(50.0), "no worker gets it");
        }
        watch_seconds(&mut player, 4);
        let worker = working(&player).expect("there is time to kill it");
        let captions = run(&mut player, &[&format!("fault crash {worker}")]);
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
    let mut player = player();
    let fault = "fault crash-after-append leader us-east/ORDERS";
    let publish = "checkout> nats pub -J orders.new a";
    let captions = run(&mut player, &["nats stream edit ORDERS --replicas 1 -f", fault, publish]);
    assert!(has_told(&player, &[Topic::PublishTimesOut, Topic::PublishCutOff]), "{captions:#?}");
    let stream = player.world().stream(ClusterId(0), "ORDERS").unwrap();
    assert_eq!((stream.leader(), stream.best().unwrap().stream.store().last_seq()), (None, 1));
}

#[test]
fn playback_goes_on_until_a_restarted_replica_has_caught_up() {
    let mut player = player();
    let publish = "nats pub -J orders.new a --count 7";
    run(&mut player, &["fault crash us-east/n3", publish, "fault restart us-east/n3"]);
    let stream = player.world().stream(ClusterId(0), "ORDERS").unwrap();
    assert!(stream.replicas.iter().all(|replica| replica.stream.store().last_seq() == 7));
}

#[test]
fn applications_play_on_and_leave_the_result_of_an_action_in_the_caption() {
    for pace in [Pace::default(), Pace::Clock { factor: 1.0 }] {
        let mut player = Player::new(World::new(work_queue()).unwrap());
        player.dispatch(PlayerCommand::SetPace(pace));
        player.dispatch(PlayerCommand::Play);
        let captions = watch_seconds(&mut player, 20);
        assert!(player.runner.is_showing() && captions.len() >= 5, "{captions:#?}");
        assert!(captions.iter().rev().skip(1).all(|(_, ms)| *ms >= 900.0), "{captions:#?}");
        player.enter("nats stream info TASKS");
        let captions = watch_seconds(&mut player, 20);
        assert_captions_end_with(&captions, &["cli looks up the state of TASKS."]);
        assert!(player.runner.is_showing());
    }
}

#[test]
fn a_recorded_talk_tells_each_action_and_its_end() {
    let mut player = player();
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
    let link = player.playback.talk_link(SceneRef::Named("one-order".to_owned())).unwrap();
    let mut talk = Player::open(Source::Link(link)).unwrap();
    let mut captions = ShownCaptions::new();
    let mut shows_output = false;
    for _ in 0..8 {
        talk.dispatch(PlayerCommand::NextPart);
        captions.extend(watch(&mut talk));
        let has_output =
            talk.playback.console_output().last().is_some_and(|(_, output)| output.lines.len() > 1);
        shows_output |= talk.view_model().playback.shows_output && has_output;
    }
    for words in ["is lost in transit", "publishes the order again", "looks up", "n3 has shut down"]
    {
        assert!(
            captions.iter().any(|(text, _)| text.contains(words)),
            "no {words:?}: {captions:#?}"
        );
    }
    assert!(shows_output && !has_told(&talk, CRASHES), "{captions:#?}");
    assert!(outlook(&mut talk).contains("last part"));
}

#[test]
fn a_lesson_stays_in_the_learners_world_while_it_can_and_says_why_it_leaves() {
    let text = include_str!("../../../../../lessons/everything-is-a-stream.md");
    let lesson = std::sync::Arc::new(Lesson::parse("1.md", text).unwrap());
    let mut player = Player::open(Source::Lesson(lesson, LessonStart::Step(1))).unwrap();
    watch(&mut player);
    run(&mut player, &["fault crash us-east/n3"]);
    player.dispatch(PlayerCommand::Publish(player.world().process("checkout").unwrap()));
    assert_captions_end_with(
        &watch(&mut player),
        &["publishes an order", "Two of three servers", "gets the ack"],
    );
    assert_eq!(player.view_model().lesson.unwrap().changed_world, None);
    assert_eq!(player.world().faults().len(), 1, "it is still the learner's");
    // The next step kills the leader, and needs a majority after that.
    player.dispatch(PlayerCommand::Lesson(LessonCommand::Next));
    assert_eq!(player.playback.playthrough().unwrap().step(), 2);
    let why = player.view_model().lesson.unwrap().changed_world.clone().unwrap();
    assert!(why.contains("n3 is down"), "{why}");
}
