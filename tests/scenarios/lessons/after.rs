//! The page right after an action of the learner: what it says then is true, and stays true.

use windtunnel_engine::kernel::Span;
use windtunnel_model::lesson::{LessonView, NextStep};
use windtunnel_player::PlayerCommand;
use windtunnel_samples::Language;

use super::learner::Learner;
use super::{named, solutions};

/// Returns a learner in front of a task of a lesson.
fn at_task(name: &str, task: usize) -> Learner {
    let mut learner = Learner::new(&named(name));
    assert!(solutions::go_to(&mut learner, task), "{name} has no task {task}");
    learner
}

/// Returns a number at the top of the inspector.
fn stat(learner: &mut Learner, name: &str) -> Option<String> {
    let inspection = learner.player.view_model().inspection?;
    inspection.stats.iter().find(|stat| stat.name == name).map(|stat| stat.value.clone())
}

/// The followers apply a deletion a moment after the leader, and the lesson stops the clock.
#[test]
fn a_deleted_message_is_gone_from_every_server() {
    for (name, message) in [
        ("chunks-and-a-digest", "us-east/OBJ_media 2"),
        ("a-mirror-across-the-ocean", "eu-west/ORDERS 1"),
    ] {
        let mut learner = at_task(name, 1);
        solutions::perform(&mut learner, &format!("select message {message}"));
        assert_eq!(stat(&mut learner, "replicas").as_deref(), Some("3 of 3"));
        let inspection = learner.player.view_model().inspection.unwrap();
        let delete = inspection.actions.iter().find(|action| action.label.starts_with("Delete"));
        learner.dispatch(PlayerCommand::ApplyInput(delete.unwrap().input.clone()));
        assert_eq!(stat(&mut learner, "replicas").as_deref(), Some("0 of 3"), "{message}");
        assert_ne!(learner.panel().next, NextStep::Do, "{name}");
    }
}

/// Without a server, a publish waits indefinitely. The learner must not have to wait for it.
#[test]
fn a_publish_in_a_dead_region_is_explained_within_seconds() {
    let mut learner = at_task("putting-it-all-together", 1);
    let before = learner.player.world().now();
    solutions::perform(&mut learner, "press shop-us");
    let said = learner.player.view_model().caption.text();
    assert!(said.contains("not connected to any server"), "{said}");
    let passed = learner.player.world().now().since(before);
    assert!(passed < Span::secs(8), "{passed} have passed");
    assert_eq!(learner.panel().next, NextStep::Do);
}

/// The question after this task asks which of two apps is known, so both must be there.
#[test]
fn a_question_is_asked_in_a_world_where_its_choices_fit() {
    let question = |solution: &[&str]| -> LessonView {
        let mut learner = at_task("ttl-and-service-discovery", 1);
        for step in solution {
            solutions::perform(&mut learner, step);
        }
        while learner.player.tick(100.0) {}
        let panel = learner.panel();
        assert_eq!(panel.next, NextStep::Choose);
        learner.finish();
        panel
    };
    assert_eq!(question(&["kill web-2"]).changed_world, None);
    assert!(question(&["kill web-1", "kill web-2"]).changed_world.is_some());
}

#[test]
fn a_selected_mirror_shows_when_it_last_heard_from_its_origin() {
    let mut learner = Learner::new(&named("a-mirror-across-the-ocean"));
    // To the end of the step in which the link is cut.
    while (learner.panel().step, learner.panel().next) != (3, NextStep::Next) {
        assert!(learner.go_on());
    }
    solutions::perform(&mut learner, "select stream eu-west/ORDERS");
    assert!(stat(&mut learner, "last heard").is_some_and(|value| value.ends_with(" s")));
    let panel = learner.panel();
    let python = panel.code.last().unwrap().text(Language::Python);
    assert!(python.contains("mirror.active"), "{python}");
}

#[test]
fn a_step_marks_its_line_at_the_console() {
    assert_eq!(at_task("dead-letters", 1).panel().line.as_deref(), Some("stream_seq"));
}
