//! The recipients of messages, by subject and origin.

use std::sync::Arc;

use super::InterestKey;
use super::*;

const FROM_ROUTE: MessageOrigin<'_> =
    MessageOrigin::Route { from: ProcId(1), queues: &[], plain: true, leaf: None };

fn router() -> Router {
    Router::new(Arc::new(ServerConfig::for_first_server(3))).with_routes(1..3)
}

#[test]
fn a_subject_is_addressed_to_the_api_to_a_bucket_or_to_its_subscribers() {
    for (to, subject, had_domain_prefix, is_api) in [
        ("orders.new", "orders.new", false, false),
        ("$JS.API.STREAM.INFO.S", "$JS.API.STREAM.INFO.S", false, true),
        ("$JS.hub.API.STREAM.INFO.S", "$JS.API.STREAM.INFO.S", true, true),
        ("$JS.hub.API.$KV.b.k", "$KV.b.k", true, false),
        ("$JS.leaf.API.STREAM.INFO.S", "$JS.leaf.API.STREAM.INFO.S", false, false),
        ("$JS.API.CONSUMER.MSG.NEXT.S.c", "$JS.API.CONSUMER.MSG.NEXT.S.c", false, false),
    ] {
        let expected = Address { subject: subject.into(), had_domain_prefix, is_api };
        assert_eq!(router().address(&to.into(), FROM_ROUTE), expected, "{to}");
    }
}

#[test]
fn a_server_cannot_address_its_own_domain_by_name() {
    let address = router().address(&"$JS.hub.API.STREAM.INFO.S".into(), MessageOrigin::Internal);
    assert!(!address.had_domain_prefix && !address.is_api);
}

#[test]
fn a_message_from_a_route_is_not_forwarded_over_another_one() {
    let stream = RouteTarget::Stream("S".into());
    for (origin, reaches_stream) in [(MessageOrigin::Internal, true), (FROM_ROUTE, true)] {
        let mut router = router();
        router.interest.insert("a", None, stream.clone());
        router.interest.insert("a", None, RouteTarget::Route(ProcId(2)));
        assert_eq!(router.may_route(&stream, origin, false), reaches_stream);
        let forwarded = matches!(origin, MessageOrigin::Internal);
        assert_eq!(router.may_route(&RouteTarget::Route(ProcId(2)), origin, false), forwarded);
    }
}

#[test]
fn only_subjects_that_change_are_subscribed_again() {
    let subjects =
        |names: &[&str]| names.iter().map(|name| (*name).into()).collect::<Vec<Subject>>();
    let target = RouteTarget::Stream("S".into());
    let changes = resubscribe(&subjects(&["a", "b"]), &subjects(&["b", "c"]), None, &target);
    let changes = changes.iter().map(|change| match change {
        InterestChange::Subscribe(InterestKey { subject, .. }, _) => format!("+{subject}"),
        InterestChange::Unsubscribe(InterestKey { subject, .. }, _) => format!("-{subject}"),
        _ => String::new(),
    });
    assert_eq!(changes.collect::<Vec<_>>(), ["-a", "+c"]);
}
