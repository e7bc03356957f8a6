//! Streams across regions by pointing alone: copies, a publish that is stored twice, failing over and back.

use windtunnel_console::{CommandState, Form};
use windtunnel_engine::kernel::LinkSpec;
use windtunnel_engine::world::scenes::two_regions;
use windtunnel_engine::world::{ClientSpec, Cluster, ClusterId, ClusterLink, Role, Topology};
use windtunnel_view::model::Section;

use super::actions::{ShownCaptions, player, watch_seconds};
use super::*;

mod fail_back;
mod gateways;

const US: ClusterId = ClusterId(0);
const EU: ClusterId = ClusterId(1);
const AP: ClusterId = ClusterId(2);

/// A user who works with the buttons and forms of the page.
struct User(Player);

fn stream(cluster: ClusterId, name: &str) -> Entity {
    Entity::Stream { cluster, name: name.into() }
}

impl User {
    fn new(topology: Topology) -> Self {
        let mut user = Self(Player::new(World::new(topology).unwrap()));
        user.waits(2);
        user
    }

    /// Starts with ORDERS in us-east, and two leaves of one server each without a console.
    fn with_three_regions() -> Self {
        let mut topology = two_regions();
        topology.clusters[EU].servers.truncate(1);
        let name = "ap-south".to_owned();
        let third = Cluster { domain: Some(name.clone()), name, ..topology.clusters[EU].clone() };
        topology.clusters.push(third);
        topology.links.push(ClusterLink::leaf("ap-south", "us-east"));
        topology.clients.retain(|client| client.cluster == "us-east");
        topology.setup.truncate(1);
        Self::new(topology)
    }

    /// Starts with ORDERS in us-east, in a super-cluster of three regions with one server each.
    fn with_gateways() -> Self {
        let mut topology = Topology::single("us-east", &["us"]);
        for (name, server) in [("eu-west", "eu"), ("ap-south", "ap")] {
            topology.clusters.extend(Topology::single(name, &[server]).clusters);
            topology.join_super_cluster(name, "us-east", LinkSpec::latency(Span::millis(20)));
        }
        topology.clients.push(ClientSpec::new("cli", "us-east", Role::Console));
        let mut user = Self::new(topology);
        user.does(&Entity::Cluster(US), "Create stream", &[("Stream", "ORDERS")]);
        user.does(&stream(US, "ORDERS"), "Publish", &[]);
        user
    }

    fn waits(&mut self, seconds: u64) {
        let until = self.0.world().now() + Span::secs(seconds);
        self.0.dispatch(PlayerCommand::SeekTime(until));
        finish_work(&mut self.0);
        assert!(self.0.world().now() >= until);
    }

    /// Enters a line, and returns its output and its captions.
    #[track_caller]
    fn enters(&mut self, line: &str) -> (String, ShownCaptions) {
        self.0.enter(line);
        let captions = watch_seconds(&mut self.0, 60);
        let (_, output) = self.0.playback.console_output().pop().unwrap();
        let text: Vec<&str> = output.lines.iter().map(|line| &*line.text).collect();
        assert_eq!(output.state, CommandState::Done, "{line}\n{text:#?}");
        (text.join("\n"), captions)
    }

    fn publishes(&mut self, app: &str, count: usize) -> ShownCaptions {
        let process = self.0.world().process(app).unwrap();
        let press = |_| {
            self.0.dispatch(PlayerCommand::Publish(process));
            watch_seconds(&mut self.0, 60)
        };
        (0..count).flat_map(press).collect()
    }

    fn buttons(&self, on: &Entity) -> Vec<String> {
        self.0.playback.menu_actions(on).into_iter().map(|(label, _)| label).collect()
    }

    /// Presses a button, and enters values into the fields with these labels.
    #[track_caller]
    fn opens(&self, on: &Entity, button: &str, values: &[(&str, &str)]) -> Form {
        let found = self.0.playback.menu_actions(on).into_iter().find(|(label, _)| label == button);
        let (_, action) = found.unwrap_or_else(|| panic!("no {button}: {:?}", self.buttons(on)));
        let mut form = self.0.playback.form(action, on).unwrap();
        for (label, value) in values {
            let at = form.fields.iter().position(|it| !it.is_fixed && it.label() == *label);
            form.set(at.expect(label), (*value).to_owned());
        }
        assert!(form.fields.iter().all(|field| field.error().is_none()), "{form:?}");
        form
    }

    /// Presses a button, fills in its form and runs it. Returns the form's command line.
    #[track_caller]
    fn does(&mut self, on: &Entity, button: &str, values: &[(&str, &str)]) -> String {
        let line = self.opens(on, button, values).line();
        self.enters(&line);
        line
    }

    /// Returns the remarks in a thing's inspector.
    fn reads(&self, on: &Entity) -> String {
        let mut inspection =
            windtunnel_view::panels::inspect::inspect(self.0.world(), on, 1, &[]).unwrap();
        let note = |section| if let Section::Note(text) = section { Some(text) } else { None };
        inspection
            .tabs
            .remove(0)
            .sections
            .into_iter()
            .filter_map(note)
            .collect::<Vec<_>>()
            .join("\n")
    }

    /// Returns the subjects of a stream's messages.
    fn finds_in(&self, cluster: ClusterId, name: &str) -> Vec<String> {
        let view = self.0.world().stream(cluster, name).expect(name);
        let all = view.best().unwrap().stream.store().iter_from(0);
        all.map(|message| message.subject.to_string()).collect()
    }
}

#[track_caller]
fn assert_contains(text: &str, words: &str) {
    assert!(text.contains(words), "no {words:?} in {text:?}");
}

const REGION: &str = "In which region?";

#[test]
fn a_form_asks_for_the_region_and_fits_itself_to_it() {
    let alone = User(player());
    let form = alone.opens(&Entity::Cluster(US), "Create stream", &[]);
    assert!(form.fields.iter().all(|field| field.label() != REGION));

    let mut user = User::with_three_regions();
    let values = [("Stream", "LOGS"), (REGION, "eu-west")];
    let form = user.opens(&Entity::Cluster(US), "Create stream", &values);
    let wanted = "cli-eu-west> nats stream add LOGS --subjects 'logs.>' --replicas 1 --defaults";
    assert_eq!(form.line(), wanted);
    assert_eq!(form.fields[0].options, ["us-east", "eu-west", "ap-south"]);
    user.enters("fault dark us-east");
    user.enters(wanted);
    assert!(user.finds_in(EU, "LOGS").is_empty());

    // At home, a mirror needs no domain.
    let home = user.opens(&stream(EU, "LOGS"), "Mirror", &[(REGION, "eu-west")]);
    assert_contains(&home.line(), "--mirror LOGS --replicas 1");
    let away = user.opens(&stream(EU, "LOGS"), "Mirror", &[]).line();
    assert_contains(
        &away,
        r#"cli-ap-south> nats stream add LOGS-COPY --mirror '{"domain":"eu-west","name":"LOGS"}'"#,
    );
}

#[test]
fn an_aggregate_shows_that_a_publish_is_stored_twice_and_either_cure_ends_that() {
    for cure in ["Keep orders.> off the link", "Change subjects"] {
        let mut user = User::with_three_regions();
        let us = stream(US, "ORDERS");
        let eu = stream(EU, "ORDERS");
        assert_eq!(user.reads(&us), "");
        user.does(&Entity::Cluster(EU), "Create stream", &[("Stream", "ORDERS")]);
        user.does(&us, "Use as source", &[(REGION, "ap-south")]);
        assert_contains(
            &user.does(&eu, "Use as source", &[]),
            "cli-ap-south> nats stream edit ALL --source",
        );
        user.waits(2);
        let captions = user.publishes("checkout", 1);
        let why = "stores the order too: it listens on orders.>, as";
        assert!(captions.iter().any(|(text, _)| text.contains(why)), "{captions:#?}");
        assert_eq!(user.finds_in(AP, "ALL"), ["us-east.orders.new", "eu-west.orders.new"]);
        let twice = "One publish is stored twice";
        assert_contains(&user.reads(&us), &format!("{twice}: ORDERS in eu-west listens on"));

        user.does(&eu, cure, &[]);
        user.waits(5);
        let captions = user.publishes("checkout", 1);
        assert!(captions.iter().all(|(text, _)| !text.contains(why)), "{captions:#?}");
        assert_eq!((user.finds_in(US, "ORDERS").len(), user.finds_in(EU, "ORDERS").len()), (2, 1));
        assert!(!user.reads(&us).contains(twice) && !user.buttons(&us).contains(&cure.to_owned()));
    }
}

#[test]
fn orders_fail_over_and_back_with_the_first_button_each_time() {
    let mut user = User::new(two_regions());
    let origin = stream(US, "ORDERS");
    let mirror = stream(EU, "ORDERS_MIRROR");
    user.publishes("checkout", 3);
    user.does(&origin, "Create consumer", &[]);
    user.enters("nats consumer next ORDERS workers --count 2");
    user.enters("fault cut us-east eu-west");
    user.publishes("checkout", 2);
    user.enters("fault dark us-east");

    user.does(&mirror, "Edit", &[("Max messages", "100")]);
    assert_contains(
        &user.opens(&mirror, "Promote", &[]).note,
        "lacks 2 messages that ORDERS in us-east",
    );
    let wanted =
        "cli-eu-west> nats stream edit ORDERS_MIRROR --no-mirror --subjects 'orders.>' --force";
    assert_eq!(user.does(&mirror, "Promote", &[]), wanted);
    assert_contains(
        &user.reads(&mirror),
        "Consumers do not move with a promotion: only ORDERS in us-east has workers.",
    );
    let form = user.opens(&mirror, "Create consumer workers", &[]);
    let start = form.fields.iter().find(|field| field.label() == "Deliver policy").unwrap();
    assert_eq!(start.options, ["3", "all", "new"]);
    user.enters(&form.line());
    assert_eq!(
        user.0.world().consumer_info(EU, "ORDERS_MIRROR", "workers").unwrap().num_pending,
        1
    );
    assert_eq!(user.buttons(&mirror)[0], "Publish", "there is nothing to do while us-east is dark");
    user.publishes("web", 2);

    user.enters("fault heal all");
    user.waits(15);
    user.publishes("checkout", 1);
    assert_contains(&user.reads(&origin), "one publish can be stored twice");
    for button in [
        "Fence ORDERS",
        "Recover 2 messages",
        "Remove source",
        "Delete old ORDERS",
        "Mirror back to us-east",
        "Fence ORDERS_MIRROR",
    ] {
        assert_eq!(user.buttons(&mirror)[0], button, "{}", user.reads(&mirror));
        if button.starts_with("Recover") {
            assert_eq!(
                user.0
                    .world()
                    .results()
                    .count(windtunnel_engine::world::results::Count::LeftBehind),
                2
            );
            assert_contains(
                &user.opens(&mirror, button, &[]).note,
                "also copies 1 message that both streams have",
            );
        }
        user.does(&mirror, button, &[]);
        user.waits(2);
    }
    assert_contains(&user.opens(&origin, "Promote", &[]).note, "has every message");
    user.does(&origin, "Promote", &[]);
    user.publishes("checkout", 1);
    // Three from before, two from each side, one that both stored and so has two copies, and the last.
    assert_eq!(
        (user.finds_in(US, "ORDERS").len(), user.finds_in(EU, "ORDERS_MIRROR").len()),
        (10, 9)
    );
}

#[test]
fn a_promoted_bucket_has_the_old_keys_and_takes_new_values_whatever_its_name() {
    for (name, values) in [("settings", &[][..]), ("copy", &[("Bucket", "copy")])] {
        let mut user = User::with_three_regions();
        let origin = stream(US, "KV_settings");
        let mirror = stream(EU, &format!("KV_{name}"));
        user.does(&Entity::Cluster(US), "Create bucket", &[]);
        user.does(&origin, "Put", &[]);
        assert_contains(&user.does(&origin, "Mirror", values), "--history 5");
        user.waits(2);
        user.enters("fault dark us-east");
        user.does(&mirror, "Promote", &[]);
        user.waits(2);
        let get = format!("cli-eu-west> nats kv get {name} db.host --raw");
        assert_eq!(user.enters(&get).0, "db-1");
        user.does(&mirror, "Put", &[("Value", "db-2")]);
        assert_eq!(user.enters(&get).0, "db-2");

        user.enters("fault heal all");
        user.waits(15);
        if name == "copy" {
            user.does(&mirror, "Remove source", &[]);
        }
        for button in ["Fence KV_settings", "Delete old KV_settings", "Mirror back to us-east"] {
            user.does(&mirror, button, &[]);
        }
        user.waits(2);
        assert_eq!(user.enters("nats kv get settings db.host --raw").0, "db-2");
    }
}

#[test]
fn a_mirror_beside_its_origin_is_promoted_after_the_fence() {
    let mut user = User(player());
    let mirror = stream(US, "ORDERS-COPY");
    user.does(&stream(US, "ORDERS"), "Mirror", &[]);
    assert_contains(&user.opens(&mirror, "Promote", &[]).note, "Fence ORDERS first");
    user.does(&mirror, "Fence ORDERS", &[]);
    user.does(&mirror, "Promote", &[]);
    user.publishes("checkout", 1);
    assert_eq!((user.finds_in(US, "ORDERS").len(), user.finds_in(US, "ORDERS-COPY").len()), (0, 1));
}

#[test]
fn in_a_super_cluster_the_region_is_the_placement_and_a_stream_can_move() {
    let mut user = User::with_gateways();
    let wanted = "cli-eu-west> nats stream add ORDERS-COPY --mirror ORDERS --cluster eu-west --replicas 1 \
                  --defaults";
    assert_eq!(user.does(&stream(US, "ORDERS"), "Mirror", &[]), wanted);
    let form = user.opens(&stream(US, "ORDERS"), "Move to region…", &[(REGION, "ap-south")]);
    assert_eq!(form.fields[0].options, ["eu-west", "ap-south"]);
    user.enters(&form.line());
    user.waits(20);
    let moved = user.0.world().stream(US, "ORDERS").unwrap();
    assert_eq!(
        (moved.cluster, moved.replicas.len(), user.finds_in(AP, "ORDERS").len()),
        (AP, 1, 1)
    );
}

#[test]
fn in_a_super_cluster_an_offline_origin_is_fenced_from_another_region() {
    let mut user = User::with_gateways();
    let mirror = stream(EU, "ORDERS-COPY");
    user.does(&stream(US, "ORDERS"), "Mirror", &[]);
    user.waits(2);
    user.enters("fault dark us-east");
    user.waits(20);
    let fence = user.opens(&mirror, "Fence ORDERS", &[]);
    assert_contains(&fence.note, "the request gets no answer");
    user.0.enter(&fence.line());
    user.waits(10);
    assert!(!user.buttons(&mirror).contains(&"Fence ORDERS".to_owned()), "{}", fence.line());
    user.does(&mirror, "Promote", &[]);
    user.does(&mirror, "Publish", &[]);
    assert_eq!(user.finds_in(EU, "ORDERS-COPY"), ["orders.new"; 2]);
    assert_contains(&user.reads(&mirror), "It is fenced.");
}

#[test]
fn a_bucket_is_promoted_beside_its_origin() {
    let mut user = User(player());
    let origin = stream(US, "KV_settings");
    let mirror = stream(US, "KV_settings-copy");
    user.does(&Entity::Cluster(US), "Create bucket", &[]);
    user.does(&origin, "Put", &[]);
    user.does(&origin, "Mirror", &[]);
    user.waits(2);
    user.does(&mirror, "Promote", &[]);
    user.waits(2);
    assert_eq!(user.enters("nats kv get settings-copy db.host --raw").0, "db-1");
}

#[test]
fn one_order_grows_a_mirror_and_an_aggregate_and_outlives_its_first_region() {
    let mut user = User(player());
    let first = Entity::Cluster(US);
    let orders = stream(US, "ORDERS");
    let mirror = stream(EU, "ORDERS-COPY");
    for _ in 0..2 {
        user.does(&first, "Add region", &[("Servers", "1")]);
    }
    user.does(&orders, "Mirror", &[]);
    user.does(&orders, "Use as source", &[(REGION, "ap-south")]);
    user.publishes("checkout", 1);
    user.waits(2);
    assert_eq!(user.finds_in(AP, "ALL"), ["us-east.orders.new"]);

    user.enters("fault dark us-east");
    user.does(&mirror, "Promote", &[]);
    // The menu Add does not offer the dark region first.
    assert_contains(&user.does(&first, "Publish", &[]), "cli-eu-west> nats pub orders.new");
    assert_eq!(user.finds_in(EU, "ORDERS-COPY").len(), 2);
}

#[test]
fn a_form_that_moves_an_app_needs_a_region() {
    let user = User::new(two_regions());
    let app = Entity::App(user.0.world().process("checkout").unwrap());
    for button in ["Move to another region", "Add fallback region"] {
        let form = user.opens(&app, button, &[]);
        let region = form.fields.iter().find(|field| !field.is_fixed).unwrap();
        assert_eq!((&*region.value, region.is_required()), ("eu-west", true), "{button}");
    }
}
