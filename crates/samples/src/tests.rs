//! The code for things that a step creates, changes or leaves as they are, in all languages.

use serde_json::json;

use super::build::{PublishKind, publish, work};
use super::calls::ALL;
use super::*;
use windtunnel_engine::client::kv::{Bucket, OpKind};
use windtunnel_engine::client::{Dialect, Draft};
use windtunnel_engine::kernel::{Span, Time};
use windtunnel_engine::nats::api::{
    AckPolicy, ClientTime, ConsumerConfig, DeliverPolicy, External, Placement, Retention,
    StreamConfig, StreamSource, SubjectTransform,
};

fn stream(now: &StreamConfig, was: Option<&StreamConfig>) -> Code {
    configure::stream_or_store(&json!(now), was.map(|was| json!(was)).as_ref()).unwrap()
}

fn bucket(config: &Bucket, dialect: Dialect) -> StreamConfig {
    serde_json::from_str(&config.body("config", OpKind::Add, dialect)).unwrap()
}

fn consumer(stream: &str, now: &ConsumerConfig, was: Option<&ConsumerConfig>) -> Code {
    configure::consumer(stream, &json!(now), was.map(|was| json!(was)).as_ref(), Time::ZERO)
        .unwrap()
}

fn tasks() -> StreamConfig {
    StreamConfig {
        name: "TASKS".to_owned(),
        subjects: vec!["tasks.>".to_owned()],
        retention: Retention::WorkQueue,
        num_replicas: 3,
        duplicate_window: 120_000_000_000,
        allow_direct: true,
        ..StreamConfig::default()
    }
}

fn workers() -> ConsumerConfig {
    ConsumerConfig {
        durable_name: "workers".to_owned(),
        ack_policy: AckPolicy::Explicit,
        ack_wait: 30_000_000_000,
        ..ConsumerConfig::default()
    }
}

fn cli(code: &Code) -> String {
    code.text(Language::Cli)
}

fn python(code: &Code) -> String {
    code.text(Language::Python)
}

#[test]
fn every_call_has_a_title_of_its_own() {
    let mut titles: Vec<&str> = Vec::new();
    for call in ALL.iter().flat_map(|calls| calls.iter()) {
        assert!(!titles.contains(&call.title), "{} is there twice", call.title);
        titles.push(call.title);
    }
}

#[test]
fn a_stream_that_is_new_is_added_and_one_that_changes_is_edited() {
    let added = stream(&tasks(), None);
    assert!(cli(&added).starts_with("nats stream add TASKS "), "{}", cli(&added));
    assert!(python(&added).starts_with("await js.add_stream("), "{}", python(&added));
    assert_eq!(stream(&tasks(), Some(&tasks())), added);

    let limited = StreamConfig { max_msgs: 5, ..tasks() };
    let edited = stream(&limited, Some(&tasks()));
    assert_eq!(cli(&edited), "nats stream edit TASKS --max-msgs 5 --force\n");
    let expected = "info = await js.stream_info(\"TASKS\")\n\
                    await js.update_stream(info.config, max_msgs=5)\n";
    assert_eq!(python(&edited), expected);
    let free = stream(&tasks(), Some(&limited));
    assert_eq!(cli(&free), "nats stream edit TASKS --max-msgs=-1 --force\n");
}

#[test]
fn a_stream_is_created_in_every_language() {
    let created = stream(&tasks(), None);
    let text = |language| created.text(language);
    let go = "_, err = js.CreateStream(ctx, jetstream.StreamConfig{\n\
              \tName: \"TASKS\",\n\
              \tSubjects: []string{\"tasks.>\"},\n\
              \tRetention: jetstream.WorkQueuePolicy,\n\
              \tReplicas: 3,\n\
              \tAllowDirect: true,\n\
              })\n\
              if err != nil {\n\
              \treturn err\n\
              }\n";
    assert_eq!(text(Language::Go), go);
    let javascript = "await jsm.streams.add({\n  \
                      name: \"TASKS\",\n  \
                      subjects: [\"tasks.>\"],\n  \
                      retention: RetentionPolicy.Workqueue,\n  \
                      num_replicas: 3,\n  \
                      allow_direct: true,\n\
                      });\n";
    assert_eq!(text(Language::JavaScript), javascript);
    let rust = "js.create_stream(stream::Config {\n    \
                name: \"TASKS\".into(),\n    \
                subjects: vec![\"tasks.>\".into()],\n    \
                retention: stream::RetentionPolicy::WorkQueue,\n    \
                num_replicas: 3,\n    \
                allow_direct: true,\n    \
                ..Default::default()\n\
                }).await?;\n";
    assert_eq!(text(Language::Rust), rust);
}

#[test]
fn a_program_connects_imports_and_prints() {
    let program = stream(&tasks(), None).program(Language::Python);
    for part in
        ["import nats\n", "    js = nc.jetstream()\n", "    print(\"The stream is ready.\")\n"]
    {
        assert!(program.contains(part), "{program}");
    }
    let program = stream(&tasks(), None).program(Language::JavaScript);
    let import = "import { RetentionPolicy, jetstreamManager } from \"@nats-io/jetstream\";\n";
    assert!(program.contains(import) && !program.contains("jetstream(nc)"), "{program}");
}

#[test]
fn a_repeated_publish_is_a_loop() {
    let draft =
        Draft { subject: "a".to_owned(), text: "{{Count}} {%}".to_owned(), ..Draft::default() };
    let code = publish(&draft, 4, PublishKind::Core);
    let expected = "for count in range(1, 5):\n    \
                    await nc.publish(\"a\", \"{} {{%}}\".format(count).encode())\n";
    assert_eq!(code.text_within(Language::Python, 100), expected);
    assert!(code.text_within(Language::Go, 100).contains("fmt.Sprintf(\"%v {%%}\", count)"));
    assert_eq!(cli(&code), "nats pub a '{{Count}} {%}' --count 4\n");
    assert_eq!(cli(&publish(&draft, 1, PublishKind::Core)), "nats pub a '1 {%}'\n");
}

#[test]
fn promoting_a_mirror_removes_the_mirror_option() {
    let external = Some(External { api: "$JS.us-east.API".to_owned(), ..External::default() });
    let origin = StreamSource { name: "ORDERS".to_owned(), external, ..StreamSource::default() };
    let mirror = StreamConfig { subjects: Vec::new(), mirror: Some(origin), ..tasks() };
    let edited = stream(&tasks(), Some(&mirror));
    assert!(
        cli(&edited).contains("--no-mirror") && !cli(&edited).contains('#'),
        "{}",
        cli(&edited)
    );
    assert!(python(&edited).contains("mirror=None"), "{}", python(&edited));
    // The real CLI cannot edit mirrors and sources with flags.
    assert!(
        cli(&stream(&mirror, Some(&tasks())))
            .starts_with("nats request '$JS.API.STREAM.UPDATE.TASKS'")
    );
}

#[test]
fn a_consumer_that_changes_is_edited() {
    let added = consumer("TASKS", &workers(), None);
    assert!(cli(&added).starts_with("nats consumer add TASKS workers --pull"), "{}", cli(&added));
    let changed = ConsumerConfig { max_deliver: 4, ..workers() };
    let edited = consumer("TASKS", &changed, Some(&workers()));
    assert_eq!(cli(&edited), "nats consumer edit TASKS workers --max-deliver 4 --force\n");
    assert!(python(&edited).contains("info.config, max_deliver=4"), "{}", python(&edited));
}

#[test]
fn the_cli_edits_a_bucket_of_nats_py_with_a_request() {
    let longer = Bucket { history: 5, ..Bucket::default() };
    let edit =
        |dialect| stream(&bucket(&longer, dialect), Some(&bucket(&Bucket::default(), dialect)));
    assert_eq!(cli(&edit(Dialect::Go)), "nats kv edit config --history 5\n");
    assert!(python(&edit(Dialect::Go)).contains("info.config, max_msgs_per_subject=5"));
    // `nats kv edit` would try to turn `allow_msg_ttl` off.
    assert!(
        cli(&edit(Dialect::Python)).starts_with("nats request '$JS.API.STREAM.UPDATE.KV_config'")
    );
}

#[test]
fn a_worker_takes_a_task_and_answers() {
    let code = work("TASKS", "workers", WorkAnswer::Nak);
    assert_eq!(cli(&code), "nats consumer next TASKS workers --nak\n");
    assert!(python(&code).ends_with("    await msg.nak()\n"), "{}", python(&code));
}

#[test]
fn a_nak_can_have_a_delay() {
    let code = work("TASKS", "workers", WorkAnswer::NakLater(Span::secs(30)));
    assert!(python(&code).ends_with("    await msg.nak(delay=30)\n"), "{}", python(&code));
    assert!(code.text(Language::JavaScript).contains("msg.nak(30000);"));
    assert!(code.text(Language::Rust).contains("AckKind::Nak(Some(Duration::from_secs(30)))"));
}

#[test]
fn batches_counters_and_schedules_are_in_the_code_of_every_language() {
    let config = StreamConfig {
        allow_atomic: true,
        allow_msg_counter: true,
        allow_msg_schedules: true,
        ..tasks()
    };
    for language in Language::ALL {
        let text = stream(&config, None).text(language).to_lowercase();
        assert!(text.contains("schedules"), "{text}");
    }
}

#[test]
fn a_language_that_lacks_an_option_gets_a_lower_level_call() {
    const REQUEST: Option<&str> = Some("Call the JetStream API");
    let placement = Some(Placement { preferred: "n1".to_owned(), ..Placement::default() });
    let code = stream(&StreamConfig { placement, ..tasks() }, None);
    assert_eq!(Language::ALL.map(|language| code.title_in(language)), [REQUEST; 5]);
    assert!(
        cli(&code.in_domain(Some("eu"))).starts_with("nats request '$JS.eu.API.STREAM.CREATE.")
    );

    let uneven = [1, 5, 10].map(|secs| secs * 1_000_000_000);
    let code = consumer("TASKS", &ConsumerConfig { backoff: uneven.into(), ..workers() }, None);
    assert_eq!(code.title_in(Language::Cli), REQUEST);
    assert!(python(&code).contains("backoff=[1, 5, 10]"));

    let copy = Bucket { mirror: "prices".to_owned(), ..Bucket::default() };
    let code = stream(&bucket(&copy, Dialect::Go), None);
    assert_eq!(cli(&code), "nats kv add config --mirror prices\n");
    assert!(python(&code).contains("mirror=StreamSource(name=\"KV_prices\")"), "{}", python(&code));
}

#[test]
fn a_language_without_a_call_for_it_has_no_sample() {
    let code = work("TASKS", "workers", WorkAnswer::NakLater(Span::secs(30)));
    assert_eq!(code.title_in(Language::Cli), None);
    assert!(code.program(Language::Cli).lines().all(|line| line.starts_with('#')));
}

#[test]
fn a_consumer_may_begin_later() {
    let deliver_policy = DeliverPolicy::ByStartSequence;
    let from = ConsumerConfig { deliver_policy, opt_start_seq: 5, ..workers() };
    let code = consumer("TASKS", &from, None);
    assert!(cli(&code).contains("--deliver 5 "), "{}", cli(&code));
    assert!(python(&code).contains("deliver_policy=\"by_start_sequence\",\n    opt_start_seq=5,"));
    assert!(code.text(Language::Go).contains("jetstream.DeliverByStartSequencePolicy"));
    let rust = code.text(Language::Rust);
    assert!(rust.contains("ByStartSequence {") && rust.contains("start_sequence: 5"), "{rust}");

    let deliver_policy = DeliverPolicy::ByStartTime;
    let opt_start_time = Some(ClientTime::from(Time::ZERO));
    let code =
        consumer("TASKS", &ConsumerConfig { deliver_policy, opt_start_time, ..workers() }, None);
    assert!(python(&code).contains("opt_start_time=\"20"), "{}", python(&code));
    assert!(cli(&code).contains("\"opt_start_time\":\"20"), "{}", cli(&code));
}

#[test]
fn a_transform_has_flags() {
    let to = |dest: &str| SubjectTransform { src: "tasks.>".to_owned(), dest: dest.to_owned() };
    let code = stream(&StreamConfig { subject_transform: Some(to("jobs.>")), ..tasks() }, None);
    let flags = "--transform-source 'tasks.>' --transform-destination 'jobs.>'";
    assert!(code.text_within(Language::Cli, 900).contains(flags), "{}", cli(&code));
}

#[test]
fn a_header_may_have_two_values() {
    let header = |value: &str| ("Shop".to_owned(), value.to_owned());
    let headers = vec![header("a"), header("b")];
    let code = publish(
        &Draft { subject: "a".to_owned(), headers, ..Draft::default() },
        1,
        PublishKind::JetStream,
    );
    let go = code.text(Language::Go);
    assert_eq!(go.matches("message.Header.Add(\"Shop\", ").count(), 2, "{go}");
    assert_eq!(code.title_in(Language::Python), None);
}

#[test]
fn a_value_that_looks_like_a_flag_comes_last() {
    let text = |text: &str, headers: Vec<(String, String)>| {
        let draft =
            Draft { subject: "a".to_owned(), text: text.to_owned(), headers, ..Draft::default() };
        cli(&publish(&draft, 1, PublishKind::Core))
    };
    assert_eq!(text("-5", Vec::new()), "nats pub a -- -5\n");
    assert_eq!(text("- 5", vec![("A".to_owned(), "b".to_owned())]), "nats pub a -H A:b -- '- 5'\n");
}

#[test]
fn an_object_is_put_with_its_headers_in_every_language() {
    let headers = vec![("Type".to_owned(), "png".to_owned())];
    let meta = windtunnel_engine::client::object::ObjectMeta { headers, ..Default::default() };
    let code = build::object("files", "a", ObjectCall::Put, &meta);
    assert!(
        python(&code).contains(r#"ObjectMeta(headers={"Type": ["png"]})"#),
        "{}",
        python(&code)
    );
    for text in Language::ALL.map(|language| code.text(language)) {
        assert!(text.contains("png"), "{text}");
    }
}

#[test]
fn a_flag_keeps_its_value() {
    let key = |key, revision| build::key_code("b", key, KeyCall::Get, "", revision);
    assert_eq!(cli(&key("a", Some(3))), "nats kv get b a --revision 3\n");
    assert_eq!(cli(&key("-a", Some(3))), "nats kv get b --revision 3 -- -a\n");
    let described = build::object("files", "a", ObjectCall::Put, &Default::default())
        .with("description", Some(value::CallValue::Text("-x".to_owned())));
    assert_eq!(cli(&described), "nats object put files a --description=-x --force\n");
}

#[test]
fn the_name_of_an_object_leads_to_no_private_file() {
    for name in ["/etc/passwd", "../key", ".ssh/id_rsa", "a/.profile", "C:key"] {
        let code = |call| build::object("b", name, call, &Default::default());
        let put = code(ObjectCall::Put);
        assert_eq!(cli(&put), format!("nats object put b object.bin --name {name} --force\n"));
        assert_eq!(
            cli(&code(ObjectCall::Get)),
            format!("nats object get b {name} --output object.bin\n")
        );
        for text in Language::ALL.map(|language| put.text(language)) {
            assert!(text.contains("object.bin") && text.matches(name).count() == 1, "{text}");
        }
    }
}
