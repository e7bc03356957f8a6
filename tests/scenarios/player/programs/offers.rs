//! One offer sets up all that a fragment lacks, and the fragment's own code makes its stream.

use serde_json::{Value, json};
use windtunnel_diagnosis::Offer;
use windtunnel_engine::client::user_program::Failure;
use windtunnel_model::{FragmentNumbers, ProgramView};

use super::*;

/// Returns a page in an empty world, on which a program has asked for a stream after these commands.
fn page_with_stream(commands: &[&str], config: &Value) -> Page {
    let mut page = Page::with_player(open_playground("empty"));
    for command in commands {
        page.enter(command);
    }
    page.run_new(&creation_code(config));
    page.go_to(page.player.world().now() + Span::secs(2));
    page
}

/// Returns a program that asks for a stream, and waits for the answer.
fn creation_code(config: &Value) -> String {
    let name = config["name"].as_str().unwrap();
    let body = config.to_string();
    let request = format!("PUB $JS.API.STREAM.CREATE.{name} _INBOX.a.1 {}|{body}", body.len());
    format!("connect\nsend {request}\nsleep 1000")
}

fn click_offer(program: &ProgramView, page: &mut Page) {
    let offer = program.offers[0].clone();
    page.command(ProgramCommand::Accept { program: program.name.clone(), offer });
}

/// Accepts the only offer, and returns it when no program has a diagnosis left.
fn accept(page: &mut Page) -> Offer {
    let program = page.program();
    let [offer] = program.offers.as_slice() else { panic!("{:?}", program.diagnosis) };
    // The second click does nothing.
    click_offer(&program, page);
    click_offer(&program, page);
    page.settle();
    page.go_to(page.player.world().now() + Span::secs(60));
    for program in &page.player.view_model().programs.all {
        assert_eq!(program.diagnosis, None, "after {offer:?}");
    }
    offer.clone()
}

fn subjects(page: &Page, cluster: ClusterId, stream: &str) -> Vec<String> {
    let messages = store_of(page.player.world(), cluster, stream).iter_from(0);
    let mut subjects: Vec<String> = messages.map(|it| it.subject.to_string()).collect();
    subjects.sort();
    subjects
}

fn mirror_of(domain: &str) -> Value {
    let external = json!({ "api": format!("$JS.{domain}.API") });
    json!({ "name": "LOGS", "mirror": { "name": "LOGS", "external": external } })
}

#[test]
fn all_origins_get_subjects_and_a_message_and_one_undo_takes_them_back() {
    let sources = json!([
        { "name": "LOGS-WEB" },
        { "name": "LOGS", "filter_subject": "logs.error.>" },
        { "name": "SHOP", "filter_subject": "clicks.>" },
        { "name": "BLOG", "filter_subject": "clicks.>" },
    ]);
    let logs = "stream add LOGS --subjects logs.* --defaults";
    let mut page = page_with_stream(&[logs], &json!({ "name": "ALL", "sources": sources }));
    let offer = accept(&mut page);
    let all = ["clicks.blog.sample", "clicks.shop.sample", "logs.error.sample", "logs.web.sample"];
    assert_eq!(subjects(&page, ClusterId(0), "ALL"), all);

    page.dispatch(PlayerCommand::Undo);
    assert_eq!(page.player.world().streams().len(), 2);
    assert_eq!(page.program().offers, [offer]);
}

#[test]
fn a_mirror_of_the_own_domain_is_made_by_the_same_code_in_a_new_region() {
    let mut page = page_with_stream(&[], &mirror_of("us-east"));
    let offer = accept(&mut page);
    assert_eq!(offer.rerun_in.as_deref(), Some("eu-west"));
    assert!(offer.steps.iter().all(|step| !step.line.contains("--mirror")), "{offer:?}");
    assert_eq!(subjects(&page, ClusterId(1), "LOGS"), ["logs.sample"]);

    page.dispatch(PlayerCommand::Undo);
    assert_eq!(page.player.view_model().programs.regions, ["us-east"]);
    assert_eq!(page.program().offers, [offer]);
}

#[test]
fn a_mirror_that_another_region_has_is_made_again_there() {
    let mut page = Page::with_player(open_playground("mirror"));
    let origin = json!({ "name": "ORDERS", "external": { "api": "$JS.us-east.API" } });
    let code = creation_code(&json!({ "name": "ORDERS", "mirror": origin }));
    page.run_new(&format!("{code}\nraise"));
    page.go_to(page.player.world().now() + Span::secs(2));
    assert_eq!(accept(&mut page).rerun_in.as_deref(), Some("eu-west"));
    assert_eq!(subjects(&page, ClusterId(1), "ORDERS").len(), 3);
}

#[test]
fn a_mirror_of_an_unknown_domain_gets_that_region_with_its_origin() {
    let mut page = page_with_stream(&[], &mirror_of("hub"));
    assert_eq!(accept(&mut page).rerun_in, None);
    assert_eq!(subjects(&page, ClusterId(0), "LOGS"), ["logs.sample"]);
}

#[test]
fn a_bucket_with_other_settings_is_updated_and_keeps_its_values_and_its_watcher() {
    // What nats-py sends for `create_key_value(bucket="config", history=5, ttl=3600)`.
    let config = json!({
        "name": "KV_config", "subjects": ["$KV.config.>"], "discard": "new", "num_replicas": 1,
        "max_age": 3_600_000_000_000_u64, "max_msgs_per_subject": 5, "deny_delete": true,
        "allow_rollup_hdrs": true, "allow_msg_ttl": true,
    });
    let mut page = Page::with_player(open_playground("key-value"));
    page.run_new(&format!("{}\nraise", creation_code(&config)));
    click_offer(&page.program(), &mut page);
    // Playback does not rest, because it now counts down the TTL.
    page.play(100);
    let bucket = page.player.world().stream(ClusterId(0), "KV_config").unwrap();
    assert_eq!(config["max_age"], bucket.config().unwrap().max_age);

    press(&mut page.player, "Put", &[]);
    page.play(30);
    assert_eq!(subjects(&page, ClusterId(0), "KV_config").len(), 4);
    let world = page.player.world();
    let watcher = world.client(world.process("api").unwrap()).unwrap().app().unwrap();
    assert_eq!(watcher.kv_data().unwrap().values["db.host"], "db2");

    press(&mut page.player, "Get", &[]);
    page.play(30);
    let caption = page.player.caption();
    assert!(caption.contains("web reads db.host: the value is db2"), "{caption}");
}

#[test]
fn no_offer_makes_a_typing_error_work() {
    let logs = "stream add LOGS --subjects logs.* --defaults";
    for config in [
        json!({ "name": "ALL", "sources": [{ "name": "LOG" }] }),
        json!({ "name": "ALL", "sources": [{ "name": "LOGS", "filter_subject": "log.error" }] }),
        json!({ "name": "ALL", "mirror": mirror_of("us-est")["mirror"] }),
    ] {
        let program = page_with_stream(&[logs, "pub -J logs.a x"], &config).program();
        assert!(program.diagnosis.is_some(), "{config}");
        assert_eq!(program.offers, [], "{config}");
    }
}

#[test]
fn another_try_of_a_fragment_keeps_its_number() {
    let mut page = ran("print a");
    for code in ["print a", "print a long line\nprint b", "print a long line\nprint c", "print d"] {
        page.run(code);
    }
    page.run_new("print d");
    let mut programs = (*page.player.view_model().programs).clone();
    programs.all[0].fragments[2].error =
        Some(Failure { text: "".into(), line: None, is_from_client: false });

    let numbers = FragmentNumbers::new(&programs, "python-1");
    let labels = [2, 3, 4, 5].map(|run| numbers.label(run));
    assert_eq!(labels, ["Fragment 1, again", "Fragment 2", "Fragment 2, again", "Fragment 3"]);
    assert_eq!(numbers.renumber("<fragment 5>: fragment 5"), "<fragment 3>: fragment 5");
    assert_eq!(FragmentNumbers::new(&programs, "python-2").label(1), "Fragment 3");
}

#[test]
fn half_an_hour_of_two_polling_watchers_is_saved() {
    let mut page = Page::new();
    page.start("connect\nsleep 125\nagain");
    page.play(1);
    page.go_to(page.player.world().now() + Span::secs(1_800));
    let text = page.player.save(Limits::SAVED).encode_within(Limits::SAVED).unwrap();
    let link = SavedRun::decode_within(&text, Limits::SAVED).unwrap();
    assert!(!link.has_only_code && link.inputs().len() > 14_000, "{}", link.inputs().len());
}

#[test]
fn the_error_of_an_offer_is_shown() {
    let mut page =
        page_with_stream(&[], &json!({ "name": "ALL", "sources": [{ "name": "LOGS" }] }));
    page.enter("fault crash cli");
    click_offer(&page.program(), &mut page);
    page.settle();
    let notice = page.player.view_model().notice.unwrap();
    assert!(notice.starts_with("The commands stopped at an error: "), "{notice}");
}
