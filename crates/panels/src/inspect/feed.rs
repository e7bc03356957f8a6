//! The feed into a stream from one of its origins: its progress, its consumer, and the messages it keeps
//! although the origin removed them.

use std::sync::Arc;

use serde_json::json;
use windtunnel_diagnosis::status::describe_removals_at_origin;
use windtunnel_engine::jetstream::sourcing::{Phase, SourcingKind};
use windtunnel_engine::nats::api::to_json_text;
use windtunnel_engine::world::ConsumerView;
use windtunnel_model::{Fact, Inspection, Row, Section, Tab, Tone};
use windtunnel_query::Entity;
use windtunnel_query::copies::feed::Feed;
use windtunnel_query::format::age;
use windtunnel_query::names::Names;
use windtunnel_query::streams::stream_content::StoredMessage;
use windtunnel_text::{count, escaped, grouped};

use super::parts::{
    MAX_DATA_CHARS, badge, fact, facts, json, linked_fact, note, one_line, or_dash, process_fact,
    row, stat, table,
};

pub(super) fn inspect(names: Names<'_>, entity: &Entity) -> Option<Inspection> {
    let feed = Feed::find(names.world(), entity)?;
    let mut badges = vec![
        badge(feed.word(), Tone::Mirror),
        badge(feed.state.word(), Tone::for_feed(feed.state)),
    ];
    badges.extend(feed.describe_filter().map(|takes| badge(takes, Tone::Muted)));
    let mut status_sections = vec![note(feed.state.explanation())];
    status_sections.push(facts("", overview(names, &feed)));
    status_sections.extend(transforms(&feed));
    status_sections.push(facts("Consumer at the origin", consumer(names, &feed)));
    status_sections.push(removed_at_origin(names, &feed));

    let mut tabs = vec![Tab { name: "Status", sections: status_sections }];
    tabs.extend(api(names, &feed));
    let copied = or_dash(feed.view.map(|view| grouped(view.seq)));
    let reported_lag = or_dash(feed.view.map(|view| grouped(view.sourcing.lag())));
    Some(Inspection {
        place: match feed.origin_place(names.world()) {
            Some(origin) if origin != feed.cluster => {
                format!("from {} to {}", names.cluster(origin), names.cluster(feed.cluster))
            }
            _ => format!("in {}", names.cluster(feed.cluster)),
        },
        badges,
        stats: vec![
            stat("last sequence", copied),
            stat("behind", grouped(feed.behind())),
            stat("reported lag", reported_lag),
            stat("last heard", time_since_heard(&feed)),
        ],
        tabs,
        ..Inspection::new(
            entity.clone(),
            "replication",
            format!("{} → {}", feed.source.name, feed.stream),
        )
    })
}

/// Returns the time since the origin was last heard from.
pub(super) fn time_since_heard(feed: &Feed<'_>) -> String {
    feed.silent.map_or_else(|| "never".to_owned(), age)
}

fn overview(names: Names<'_>, feed: &Feed<'_>) -> Vec<Fact> {
    let origin = feed.origin();
    let stream = Entity::Stream { cluster: feed.cluster, name: Arc::clone(feed.stream) };
    let mut list = vec![
        match feed.origin_entity() {
            Some(entity) => linked_fact("origin", origin, entity),
            None => fact("origin", format!("{origin}: no cluster has this domain")),
        },
        linked_fact(feed.word(), feed.stream, stream),
    ];
    if let Some(view) = &feed.view {
        list.push(process_fact(names, "copied by", view.server));
    }
    list.push(fact(
        "copies",
        match feed.source.filter_subject.as_str() {
            "" if feed.source.subject_transforms.is_empty() => "all subjects",
            "" => "subjects that its transforms match",
            filter => filter,
        },
    ));
    if feed.missed > 0 {
        list.push(fact(
            "missed",
            format!("{}, which will never arrive", count(feed.missed, "message")),
        ));
    }
    if feed.source.opt_start_seq > 0 {
        list.push(fact("starts at", format!("sequence {}", feed.source.opt_start_seq)));
    }
    if let Some(start) = &feed.source.opt_start_time {
        list.push(fact("starts at", one_line(&json!(start))));
    }
    list.push(fact(
        "sequences",
        match feed.kind {
            SourcingKind::Mirror if feed.has_shifted_sequences() => {
                "some are lower than in the origin"
            }
            SourcingKind::Mirror => "the same as in the origin",
            SourcingKind::Source => "new ones; the original is in the Nats-Stream-Source header",
        },
    ));
    list
}

/// Returns the subject transforms. The receiving stream applies them, not the origin.
fn transforms(feed: &Feed<'_>) -> Option<Section> {
    let rows = feed.source.subject_transforms.iter().map(|transform| {
        let dest = if transform.dest.is_empty() { "unchanged" } else { &transform.dest };
        row(vec![transform.src.clone(), dest.to_owned()])
    });
    let rows: Vec<Row> = rows.collect();
    let title = "Subject transforms, applied on arrival";
    (!rows.is_empty()).then(|| table(title, vec!["Original subject", "New subject"], rows, ""))
}

/// Describes the consumer at the origin, which the API may not list.
fn consumer(names: Names<'_>, feed: &Feed<'_>) -> Vec<Fact> {
    let Some(view) = &feed.view else {
        return vec![fact("consumer", "none: the stream has no leader")];
    };
    let now = names.world().now();
    let mut list = Vec::new();
    match view.sourcing.phase() {
        Phase::Following { consumer, deliver, check_at } => {
            let name = Arc::clone(consumer);
            list.push(match (feed.origin_cluster, view.origin_server) {
                (Some(cluster), Some(_)) => {
                    let stream = feed.source.name.as_str().into();
                    linked_fact("consumer", consumer, Entity::Consumer { cluster, stream, name })
                }
                _ => fact("consumer", format!("{consumer} (no longer exists)")),
            });
            let at_origin = feed
                .origin_cluster
                .and_then(|cluster| names.world().consumer(cluster, &feed.source.name, consumer));
            list.extend(at_origin.map(|it| fact("kind", consumer_kind(&it))));
            list.push(fact("delivers to", deliver));
            list.extend(view.origin_server.map(|server| process_fact(names, "on server", server)));
            list.push(fact("next check in", age(check_at.since(now))));
        }
        Phase::Asking { until, .. } => {
            list.push(fact("consumer", "being created"));
            list.push(fact("times out in", age(until.since(now))));
        }
        Phase::Waiting { until } => {
            list.push(fact("consumer", "none"));
            list.push(fact("next attempt in", age(until.since(now))));
        }
    }
    if view.sourcing.fails() > 0 {
        list.push(fact("failed attempts", view.sourcing.fails()));
    }
    if let Some(error) = view.sourcing.error() {
        list.push(fact("error", format!("{} ({})", error.description, error.err_code)));
    }
    list
}

fn consumer_kind(consumer: &ConsumerView<'_>) -> &'static str {
    if consumer.is_hidden() {
        "internal push consumer, not listed by the API"
    } else if consumer.config().is_some_and(|it| it.is_durable()) {
        "durable push consumer"
    } else {
        "push consumer"
    }
}

/// Returns the messages that the stream still has and the origin does not, or else what a removal at the
/// origin would do.
pub(super) fn removed_at_origin(names: Names<'_>, feed: &Feed<'_>) -> Section {
    let kept = feed.removed_at_origin(&names.world().streams());
    if kept.is_empty() {
        let copy = names.world().stream(feed.cluster, feed.stream);
        let config = copy.as_ref().and_then(|it| it.config());
        let allows_rollups = config.is_some_and(|it| it.allow_rollup_hdrs);
        return note(&describe_removals_at_origin(feed.source, allows_rollups));
    }
    let message_row = |message: &Arc<StoredMessage>| Row {
        entity: Some(Entity::message(feed.cluster, feed.stream, message.seq)),
        ..row(vec![
            message.seq.to_string(),
            message.subject.to_string(),
            escaped(&message.payload, MAX_DATA_CHARS),
        ])
    };
    let rows = kept.iter().map(|message| message_row(message)).collect();
    let title = format!("No longer in {}, but still kept here", feed.origin());
    table(&title, vec!["Seq", "Subject", "Data"], rows, "")
}

/// Returns the feed's part of the answer to `STREAM.INFO`.
fn api(names: Names<'_>, feed: &Feed<'_>) -> Option<Tab> {
    let view = feed.view.as_ref()?;
    let info = view.sourcing.info(names.world().now(), view.seq);
    let title = format!("part of the reply to STREAM.INFO.{}", feed.stream);
    Some(Tab { name: "API", sections: vec![json(&title, &to_json_text(&info))] })
}
