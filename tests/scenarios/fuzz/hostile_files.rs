//! Short files that are made to freeze the page. Each grows with a number. The tests use it at a size that
//! once did harm, and the fuzzer begins with a small one: our own files have nothing like them.

use windtunnel_lesson::Lesson;
use windtunnel_lesson::controls::Values;
use windtunnel_lesson::third_party::Audience;

use super::file::{Figure, beginning_of, review};
use super::hostile_links::many;
use super::what_if::Page;
use super::work::bounded;

/// A text that stands for a megabyte.
const MEGABYTE: &str = "{{Random 1000000 1000000}}";

/// Returns the samples for the fuzzer.
pub(super) fn samples() -> Vec<String> {
    vec![
        random_text_for_each_choice(2),
        commands_for_each_app(2),
        searches_of_all_messages(2),
        views_of_a_crowd(2),
        named_messages(2, 200),
        what_if_with_conditions(2, 2),
    ]
}

/// Returns `count` copies of a text, in which `#` counts from 0.
fn repeat(count: usize, text: &str) -> String {
    many(count, |n| text.replace('#', &n.to_string())).concat()
}

/// Returns a file with the stream `S` and the app `shop`. `apps` and `setup` are further lines.
fn file(apps: &str, setup: &str, body: &str) -> String {
    format!(
        "---\ntitle: A\nsummary: B\ntopology:\n  a: n1\napps:\n  shop: a client\n{apps}setup:\n  \
         nats stream add S --subjects 's.>' --defaults\n{setup}---\n\n{body}"
    )
}

fn controls(lines: &str) -> String {
    format!("```controls\n{lines}```\n")
}

fn random_text_for_each_choice(count: usize) -> String {
    let lines = repeat(count, &format!("do: shop> nats pub s.#.{{to}} '{MEGABYTE}' &\n"));
    let choices = repeat(count.min(40), " c#");
    file("", "", &controls(&format!("button: Go\n{lines}slider to: To,{choices}\n")))
}

fn commands_for_each_app(count: usize) -> String {
    let lines = repeat(count, "do: shop> nats pub s.#.{to} {each app * state == up}\n");
    let choices = repeat(count.min(40), " c#");
    let apps = repeat(count.min(50), "  app#: a client\n");
    file(&apps, "", &controls(&format!("button: Go\n{lines}slider to: To,{choices}\n")))
}

/// Returns a condition with this many tests, for which it has to read every message.
fn reading_all_messages(tests: usize) -> String {
    format!("message S *{} sequence == 0", " exists and".repeat(tests - 1))
}

fn searches_of_all_messages(count: usize) -> String {
    let line = format!("do: nats stream get S {{which {}}}\n", reading_all_messages(count * 5));
    let setup = "  nats pub s.a x --count 100\n".repeat(count.min(15));
    file("", &setup, &controls(&format!("button: Go\n{}", line.repeat(count))))
}

/// Returns a figure with as many streams as the size says. Its views, switches and captions all read them.
fn views_of_a_crowd(count: usize) -> String {
    let stream = "  nats stream add T# --subjects t# --defaults\n  \
        nats consumer add T# a --pull --defaults\n  nats consumer add T# b --pull --defaults\n";
    let condition =
        |tests: usize| format!("not consumer */*{} waiting > 9", " exists and".repeat(tests - 1));
    let views = repeat(count, "show: S T#\nwhen: view == v#\n");
    let buttons = repeat(
        count.min(15),
        &format!("button: Go #\ndo: shop> nats pub t# x\nwhen: {}\n", condition(20)),
    );
    let slider = format!("slider view: View,{}\n", repeat(count, " v#"));
    let captions = repeat(count.min(20), &format!("caption: A #.\nwhen: {}\n", condition(8)));
    let body =
        controls(&format!("{slider}{buttons}{views}")) + &format!("```captions\n{captions}```\n");
    file(&repeat(count, "  app#: a client\n"), &repeat(count, stream), &body)
}

fn named_messages(lists: usize, messages: usize) -> String {
    let publish =
        format!("button: Go\ndo: shop> nats pub s.a 'm{{{{Count}}}}' --count {messages}\n");
    let caption = format!("```captions\ncaption: {}\n```\n", "{which published}".repeat(lists));
    file("", "", &(controls(&publish) + &caption))
}

fn what_if_with_conditions(count: usize, tests: usize) -> String {
    let condition = reading_all_messages(tests);
    let conditions = format!("when: not {condition}\noriginal: not {condition}\n").repeat(count);
    let publishes = "nats pub s.a x --count 100\n".repeat(count.min(15));
    let body = format!(
        "## One\n\nText.\n\n```run\n{publishes}```\n\n```until\nelapsed >= 1s\n```\n\n## Two\n\nText.\n\n\
         ```what-if\nquestion: Why?\nchange: stream S storage memory\nstep: One\nanswer: So.\n\
         {conditions}```\n"
    );
    file("", "", &body)
}

/// Opens a file as a figure, presses its first button, and returns the caption.
fn caption_after_press(text: &str) -> String {
    let mut figure = Figure::open(review(text, Audience::Author).lesson.unwrap()).unwrap();
    figure.press(0, Values::new()).caption.text()
}

/// Asserts that the button of a figure works at size 2, and is refused for this reason at a larger size.
#[track_caller]
fn assert_press_refused(figure_of_size: fn(usize) -> String, too_large: usize, reason: &str) {
    let caption = caption_after_press(&figure_of_size(2));
    assert!(!caption.contains(reason), "{caption}");
    let caption = caption_after_press(&figure_of_size(too_large));
    assert!(caption.contains(reason), "{caption}");
}

/// Returns the answer to the what-if of a talk, or the reason why that is not shown.
fn answer(text: &str) -> Result<(), String> {
    let talk = review(text, Audience::Learner).lesson.unwrap();
    Page::open_source(beginning_of(talk)).unwrap().ask(0, usize::MAX).unwrap().text.map(drop)
}

#[test]
fn the_samples_have_no_errors() {
    for text in samples() {
        assert_eq!(review(&text, Audience::Learner).errors().next(), None, "{text}");
    }
}

#[test]
fn a_figure_with_much_random_text_opens() {
    assert_press_refused(random_text_for_each_choice, 100, "more than 8 MiB");
}

#[test]
fn a_figure_with_many_commands_for_each_app_opens() {
    assert_press_refused(commands_for_each_app, 190, "at most 100 commands");
}

#[test]
fn a_figure_with_many_searches_of_all_messages_opens() {
    assert_press_refused(searches_of_all_messages, 25, "take too long to check");
}

#[test]
fn a_figure_at_the_limits_of_its_world_and_its_queries_can_be_used() {
    let playground = review(&views_of_a_crowd(29), Audience::Learner).lesson.unwrap();
    Figure::open(playground).unwrap().explore(0);
}

#[test]
fn many_buttons_with_random_text_are_reviewed_in_slices() {
    let buttons = repeat(50, &format!("button: Go #\ndo: shop> nats pub s.# '{MEGABYTE}'\n"));
    assert_eq!(review(&file("", "", &controls(&buttons)), Audience::Author).errors().next(), None);
}

#[test]
fn a_setup_with_messages_that_are_too_large_is_reviewed_in_slices() {
    let headers = repeat(50, &format!(" -H 'h#:{MEGABYTE}'"));
    let setup = repeat(100, &format!("  nats pub s.# '{MEGABYTE}{MEGABYTE}'\n"));
    let setup = format!("{setup}  nats pub s.a '{MEGABYTE}{MEGABYTE}'{headers}\n");
    let verdict = review(&file("", &setup, "## One\n\nText.\n"), Audience::Learner);
    assert!(verdict.errors().any(|error| error.what.contains("maximum payload")), "{verdict:?}");
}

#[test]
fn a_caption_names_many_messages_only_a_few_times() {
    let why = review(&named_messages(30, 1_500), Audience::Learner).lesson.unwrap_err();
    assert!(why.contains("8 queries"), "{why}");
    let caption = caption_after_press(&named_messages(8, 1_500));
    assert_eq!(caption.matches(" more").count(), 8, "{caption}");
}

#[test]
fn the_conditions_of_a_what_if_are_checked_in_slices() {
    assert_eq!(answer(&what_if_with_conditions(20, 10)), Ok(()));
}

#[test]
fn a_condition_of_a_what_if_that_needs_more_than_a_slice_is_refused() {
    let why = answer(&what_if_with_conditions(20, 100)).unwrap_err();
    assert!(why.contains("takes too long to check"), "{why}");
}

#[test]
fn a_text_beyond_the_limit_is_not_parsed() {
    let text = file("", "", &format!("## One\n\n{}", "- a\n".repeat(220_000)));
    let error = bounded("parsing", || Lesson::parse("a.md", &text)).err().unwrap();
    assert!(error.errors[0].what.contains("the limit is 50 kB"), "{error}");
}
