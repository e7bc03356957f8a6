//! The texts of forms, captions and the stage in a super-cluster.

use windtunnel_view::text::pending::PRESS_PLAY;

use super::*;

fn outlook(user: &mut User) -> String {
    user.0.view_model().playback.outlook.unwrap_or_default()
}

#[test]
fn a_source_needs_only_a_name_crosses_the_gateway_and_takes_no_detour() {
    let mut user = User::with_gateways();
    let form = user.opens(&stream(US, "ORDERS"), "Use as source", &[(REGION, "eu-west")]);
    assert_contains(&form.line(), "--source ORDERS --cluster");
    let (_, captions) = user.enters(&form.line());
    assert_contains(&format!("{captions:?}"), "copies message 1 from ORDERS");
    assert_contains(&format!("{captions:?}"), "from ORDERS, ");
    assert_contains(&format!("{captions:?}"), "s later");

    user.enters("fault cut us-east eu-west");
    user.waits(30);
    let why = "ALL cannot reach us-east until you heal the gateway: messages never detour";
    assert_contains(&outlook(&mut user), why);
    assert!(!outlook(&mut user).contains(PRESS_PLAY));

    user.0.dispatch(PlayerCommand::Undo);
    finish_work(&mut user.0);
    let undone = outlook(&mut user);
    assert!(undone.starts_with("Undone: ") && undone.contains("cut"), "{undone}");
}

#[test]
fn a_missing_origin_is_named_and_its_arrow_begins_at_no_stream() {
    let mut user = User::with_gateways();
    user.enters("cli-eu-west> nats stream add ALL --source ORDERS --source AIR --defaults");
    user.waits(2);
    let stage = user.0.view_model().stage;
    let [line, missing] = &stage.flows[..] else { panic!("{:?}", stage.flows) };
    assert!(line.origin.is_some() && !line.state.is_bad(), "{line:?}");
    let plate = missing.plate.as_ref().unwrap();
    assert_eq!(plate.label.text, "no stream AIR");
    assert!(missing.origin.is_none() && missing.path.crosses(&plate.rect.grow(8.0)));
    assert!(missing.path.point(1.0).distance(line.path.point(1.0)) > 20.0, "it has its own tip");
    assert_contains(&format!("{:?}", stage.stream_rows), "no origin: AIR");
}

#[test]
fn forms_fit_a_super_cluster_and_a_leaf_beside_it() {
    let mut user = User::with_gateways();
    let first = Entity::Cluster(US);
    let orders = stream(US, "ORDERS");
    assert_contains(&user.opens(&first, "Add region", &[]).line(), "--link gateway");
    assert_contains(user.opens(&orders, "Move to region…", &[]).fields[0].flag.help, "moves");

    user.does(&first, "Add region", &[("Servers", "1"), ("Link", "leaf")]);
    user.waits(10);
    assert_contains(&format!("{:?}", user.0.view_model().stage.links), "leaf 40 ms");

    // The leaf has the same subjects, so the copies must be told apart.
    user.enters("cli-us-west> nats stream add WEST --subjects 'events.>' --defaults");
    user.does(&orders, "Use as source", &[(REGION, "eu-west")]);
    user.does(&stream(ClusterId(3), "WEST"), "Edit", &[("Subjects", "orders.>")]);
    assert_contains(
        &user.opens(&orders, "Use as source", &[(REGION, "ap-south")]).line(),
        "us-east.>",
    );
    user.does(&stream(ClusterId(3), "WEST"), "Use as source", &[]);
    user.does(&first, "Create stream", &[("Stream", "LOGS")]);
    // The line repeats the sources that the aggregate has.
    assert_contains(&user.opens(&stream(US, "LOGS"), "Use as source", &[]).line(), "us-west.>");
}
