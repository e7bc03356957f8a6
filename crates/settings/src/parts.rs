//! The parts of the settings whose values are objects. A part is as editable as its setting.

use crate::DefaultValue::Word;
use crate::Library::{Go, Rust};
use crate::Name::WithoutSample;
use crate::Setting;
use crate::ValueType::{Count, Duration, Object, Subject, Switch, Text, Time};
use crate::row::settings;

/// The parts of a mirror or source. The CLI takes them together, as JSON.
pub const ORIGIN: &[Setting] =
    &[STREAM, START_SEQUENCE, START_TIME, FILTER_SUBJECT, EXTERNAL, TRANSFORMS];

settings! {
    /// The stream to copy.
    STREAM = Setting::new("name", Text, "Stream").go("Name").always_in_samples();

    /// Copying begins at this sequence number of the origin.
    START_SEQUENCE = Setting::new("opt_start_seq", Count, "Start sequence").go("OptStartSeq")
        .rust("start_sequence").optional_in_rust();

    /// Copying begins with the first message from this time on.
    START_TIME = Setting::new("opt_start_time", Time, "Start time").name(Go, WithoutSample("OptStartTime"))
        .name(Rust, WithoutSample("start_time"));

    /// Only messages with a matching subject are copied.
    FILTER_SUBJECT = Setting::new("filter_subject", Subject, "Filter subject").go("FilterSubject")
        .optional_in_rust();

    /// Says how to reach an origin in another JetStream domain or account.
    EXTERNAL = Setting::new("external", Object, "External").parts(&[API_PREFIX]).go("External")
        .optional_in_rust();

    /// Only messages that match a transform are copied, under their new subjects.
    TRANSFORMS = Setting::new("subject_transforms", Object, "Subject transforms").list()
        .parts(&[SOURCE, DESTINATION]).go("SubjectTransforms");

    /// The prefix of the origin's JetStream API, such as $JS.DOMAIN.API.
    API_PREFIX = Setting::new("api", Text, "API prefix").go("APIPrefix").rust("api_prefix");

    /// The subjects to which it applies; all if it is empty.
    SOURCE = Setting::new("src", Subject, "Source").default(Word("")).go("Source").rust("source")
        .always_in_samples();

    /// The new subject, which can use the wildcards of the source.
    DESTINATION = Setting::new("dest", Text, "Destination").default(Word("")).go("Destination")
        .rust("destination").always_in_samples();

    TRANSFORM_SOURCE = SOURCE
        .flag("transform-source", "Rewrite matching subjects before messages are stored");

    TRANSFORM_DESTINATION = DESTINATION.flag("transform-destination", "The subject to rewrite them to");

    REPUBLISH_SOURCE = SOURCE.flag("republish-source", "Republish stored messages with matching subjects");

    REPUBLISH_DESTINATION = DESTINATION.flag("republish-destination", "The subject to republish to");

    /// A republished message has its headers and size, but no payload.
    REPUBLISH_HEADERS = Setting::new("headers_only", Switch, "Headers only")
        .flag_to_turn_on("republish-headers", "Republish only the headers").go("HeadersOnly")
        .always_in_samples();

    /// All replicas are in this cluster.
    CLUSTER = Setting::new("cluster", Text, "Cluster").flag("cluster", "Place it in this cluster")
        .go("Cluster").optional_in_rust();

    /// A server can have a replica only if it has all these tags.
    TAGS = Setting::new("tags", Text, "Tags").list().flag("tags", "Place it on servers with this tag")
        .go("Tags");

    /// A consumer without an inactive threshold gets this one, even if it is durable.
    LIMIT_INACTIVE = Setting::new("inactive_threshold", Duration, "Inactive threshold")
        .flag("limit-consumer-inactive", "The highest inactive threshold that a consumer may have")
        .go("InactiveThreshold");

    /// A consumer that sets no max ack pending gets this one.
    LIMIT_PENDING = Setting::new("max_ack_pending", Count, "Max ack pending")
        .flag("limit-consumer-max-pending", "The highest max ack pending that a consumer may have")
        .go("MaxAckPending");
}
