//! The guidance from a promotion to the end of the fail back, in a world with other copies of the origin.

use super::*;

impl User {
    /// Returns the state that the stage shows for the flow into a stream.
    fn sees_at(&mut self, stream: &Entity) -> String {
        let stage = self.0.view_model().stage;
        let stream_row =
            stage.stream_rows.iter().find(|stream_row| stream_row.entity == *stream).unwrap();
        stream_row.badge.as_ref().unwrap().label.text.clone()
    }

    /// Presses a thing's first button, which must be this one. Returns the form's note and the captions.
    #[track_caller]
    fn follows(&mut self, on: &Entity, button: &str) -> (String, String) {
        assert_eq!(self.buttons(on)[0], button, "{}", self.reads(on));
        self.0.dispatch(PlayerCommand::Select(Some(on.clone())));
        let form = self.opens(on, button, &[]);
        let (_, captions) = self.enters(&form.line());
        self.waits(2);
        (form.note, format!("{captions:?}"))
    }
}

#[test]
fn the_guidance_names_other_copies_and_leads_home_without_a_gap() {
    let mut user = User::with_three_regions();
    let orders = stream(US, "ORDERS");
    let copy = stream(EU, "ORDERS-COPY");
    let all = stream(AP, "ALL");
    user.does(&orders, "Mirror", &[(REGION, "eu-west")]);
    user.does(&orders, "Use as source", &[(REGION, "ap-south")]);
    user.publishes("checkout", 1);
    user.waits(2);
    assert_eq!(user.sees_at(&all), "up to date");

    user.enters("fault dark us-east");
    assert_contains(&user.sees_at(&all), "no contact");
    assert_contains(&user.follows(&copy, "Promote").1, "ORDERS-COPY is promoted");
    assert_contains(&user.reads(&copy), "ALL in ap-south still copies from ORDERS in us-east");
    let (_, captions) = user.enters("fault heal all");
    assert_contains(&format!("{captions:?}"), "both it and ORDERS-COPY now accept orders");
    user.waits(30);
    assert_contains(
        &user.0.view_model().playback.outlook.unwrap(),
        "ORDERS in us-east both accept messages. Fence the old stream",
    );
    assert_eq!(user.sees_at(&all), "old origin");

    assert_contains(&user.follows(&orders, "Fence ORDERS").1, "ORDERS is fenced");
    let twice = "ALL in ap-south sources ORDERS. It will copy the new ORDERS from the start";
    assert_contains(&user.follows(&orders, "Delete old ORDERS").0, twice);
    assert_eq!(user.0.view_model().inspection.unwrap().entity, copy);
    assert_eq!(user.sees_at(&all), "no origin");
    assert_contains(&user.follows(&copy, "Mirror back to us-east").0, twice);
    user.follows(&copy, "Fence ORDERS-COPY");
    user.follows(&orders, "Promote");

    assert_contains(
        &user.reads(&orders),
        "is the origin again. If you moved apps to eu-west, move them back.",
    );
    user.follows(&orders, "Delete old ORDERS-COPY");
    user.follows(&orders, "Mirror to eu-west again");
    assert_contains(&user.reads(&orders), "Failback is complete");
    assert_eq!(user.buttons(&orders)[0], "Publish");
    user.waits(30);
    assert_eq!(user.finds_in(AP, "ALL").len(), 2, "the warning was true");
    assert_eq!([user.sees_at(&all), user.sees_at(&copy)], ["up to date"; 2]);
}

#[test]
fn a_second_mirror_is_named_before_its_origin_is_deleted() {
    let mut user = User::with_three_regions();
    let orders = stream(US, "ORDERS");
    let copy = stream(EU, "ORDERS-COPY");
    for region in ["eu-west", "ap-south"] {
        user.does(&orders, "Mirror", &[(REGION, region)]);
    }
    user.follows(&copy, "Promote");
    user.follows(&copy, "Fence ORDERS");
    assert_contains(
        &user.opens(&copy, "Delete old ORDERS", &[]).note,
        "in ap-south mirrors ORDERS.",
    );
}

#[test]
fn a_new_leaf_depends_on_its_hub_and_a_dead_server_leads_nothing() {
    let mut user = User::new(two_regions());
    let line = user.opens(&Entity::Cluster(US), "Add region", &[]).line();
    let all = windtunnel_console::consequences(&line, user.0.world());
    assert_contains(&all.last().unwrap().text, "reaches the other regions only through us-east");

    let has_leader = |user: &User| {
        let seen =
            windtunnel_view::panels::inspect::inspect(user.0.world(), &Entity::Cluster(US), 1, &[]);
        format!("{:?}", seen.unwrap().tabs).contains("\"leader\"")
    };
    assert!(has_leader(&user));
    user.enters("fault dark us-east");
    assert!(!has_leader(&user));
}

#[test]
fn the_consumer_that_a_promotion_leaves_behind_feeds_nothing() {
    let mut user = User::new(two_regions());
    user.publishes("checkout", 1);
    user.0.dispatch(PlayerCommand::Fold(US));
    assert_contains(
        &format!("{:?}", user.0.view_model().stage.stream_rows),
        "feeds mirror ORDERS_MIRROR",
    );
    user.does(&stream(EU, "ORDERS_MIRROR"), "Promote", &[]);
    assert_contains(
        &format!("{:?}", user.0.view_model().stage.stream_rows),
        "once fed mirror ORDERS",
    );
}
