//! The settings of a consumer.

use crate::DefaultValue::{NoLimit, Number, Word};
use crate::Library::{Go, Python, Rust};
use crate::Name::{Missing, WithoutSample};
use crate::ValueType::{Bytes, Choice, Count, Duration, Subject, Subjects, Switch, Text, Time};
use crate::row::settings;
use crate::value::{MILLISECOND, SECOND};
use crate::{CliEdit, Editable, Flag, Setting, stream};

settings! {
    DESCRIPTION = stream::DESCRIPTION;

    /// The message at which a new consumer starts. It never delivers earlier ones, and they do not count as
    /// unread.
    DELIVER_POLICY = Setting::new("deliver_policy", Choice(STARTS), "Deliver policy").default(Word("all"))
        .editable(Editable::Never)
        .flag_with_type("deliver", Text, "Where to start: all, new, last, subject, 1h, or a sequence number")
        .flag_default("all").cli_edit(CliEdit::Never).go("DeliverPolicy");

    /// With the deliver policy by_start_sequence, the consumer starts at this sequence number of the stream.
    START_SEQUENCE = Setting::new("opt_start_seq", Count, "Start sequence").editable(Editable::Never)
        .with_flag(DELIVER_POLICY.flag).cli_edit(CliEdit::Never).go("OptStartSeq").rust("deliver_policy");

    /// With the deliver policy by_start_time, the consumer starts at the first message from this time on. The
    /// CLI takes only an age, as in --deliver 1h.
    START_TIME = Setting::new("opt_start_time", Time, "Start time").editable(Editable::Never)
        .name(Go, WithoutSample("OptStartTime")).name(Rust, WithoutSample("deliver_policy"));

    /// With ack policy none, nothing is redelivered, so a message is never processed if its worker crashes.
    /// With ack policy all, an ack also covers every earlier message, finished or not.
    ACK_POLICY = Setting::new("ack_policy", Choice(ACKS), "Ack policy").default(Word("none"))
        .default_note("Clients have their own defaults. The CLI gives a pull consumer explicit acks.")
        .editable(Editable::Never)
        .flag_with_type("ack", Choice(&["none", "all", "explicit"]), "How clients acknowledge")
        .cli_edit(CliEdit::Never).go("AckPolicy").always_in_samples();

    /// The time that a client has to acknowledge a message before it is redelivered. A short one recovers
    /// sooner from a crash, but a task that outlasts it can be processed twice.
    ACK_WAIT = Setting::new("ack_wait", Duration, "Ack wait").default(Number(30 * SECOND))
        .default_note("Without acks, there is none. The first step of a backoff replaces it.")
        .flag("wait", "The ack wait: how long a client has before a redelivery").cli_edit(CliEdit::SetOnly)
        .go("AckWait");

    /// The most deliveries of one message. A limit keeps a message that always fails from occupying a worker
    /// forever, but also gives up on those that another attempt would have processed.
    MAX_DELIVER = Setting::new("max_deliver", Count, "Max deliver").default(NoLimit)
        .flag("max-deliver", "The maximum number of deliveries per message; -1: no limit").go("MaxDeliver");

    /// A list of ack waits, one for each delivery, of which the last repeats. Longer steps give a failing
    /// service more time to recover, but delay the message.
    BACKOFF = Setting::new("backoff", Duration, "Backoff").list()
        .with_flag(Flag::new("backoff", Choice(&["linear", "none"]), "Wait longer before each redelivery"))
        .other_flags(&[BACKOFF_STEPS, BACKOFF_MIN, BACKOFF_MAX]).go("BackOff");

    /// A consumer never delivers messages that do not match its filter, and they do not count as unread.
    FILTER_SUBJECT = Setting::new("filter_subject", Subject, "Filter subject")
        .with_flag(FILTER_SUBJECTS.flag).cli_edit(CliEdit::SetOnly).go("FilterSubject");

    /// Several filters instead of the one filter subject. None of them may contain another.
    FILTER_SUBJECTS = Setting::new("filter_subjects", Subjects, "Filter subjects")
        .flag("filter", "Only messages on these subjects, separated by commas").cli_edit(CliEdit::SetOnly)
        .go("FilterSubjects");

    /// The most messages that can wait for an ack, for all of the consumer's workers together. If it is low,
    /// fewer of them can work at once, and one missing ack can hold up the rest.
    MAX_ACK_PENDING = Setting::new("max_ack_pending", Count, "Max ack pending").default(Number(1_000))
        .default_note("It is the stream's consumer limit, if any. Without that and acks, there is none.")
        .flag("max-pending", "How many messages may wait for an ack").go("MaxAckPending");

    /// The most pull requests that can wait for messages at once. The server refuses a further one.
    MAX_WAITING = Setting::new("max_waiting", Count, "Max waiting").default(Number(512))
        .default_note("A push consumer has none.").editable(Editable::Never)
        .flag("max-waiting", "How many pulls may wait").cli_edit(CliEdit::Never).go("MaxWaiting");

    /// The consumer delivers a message's headers and size, but no payload. That saves traffic if readers need
    /// few of the payloads.
    HEADERS_ONLY = Setting::new("headers_only", Switch, "Headers only")
        .flag("headers-only", "Deliver headers only").go("HeadersOnly");

    /// The server deletes a consumer that has been idle for this long, even if its app is only down for a
    /// while. Its position is lost with it.
    INACTIVE_THRESHOLD = Setting::new("inactive_threshold", Duration, "Inactive threshold")
        .default_note("It is the stream's consumer limit, or else 5 s for an ephemeral consumer.")
        .flag("inactive-threshold", "Remove the consumer when it is unused for this long")
        .cli_edit(CliEdit::SetOnly).go("InactiveThreshold");

    /// The number of servers that keep the consumer's state: at most as many as its stream has, and no fewer
    /// with interest or work queue retention. Fewer cost less traffic, and survive fewer failures.
    REPLICAS = Setting::new("num_replicas", Count, "Replicas")
        .default_note("It has as many as its stream, but an ephemeral one with limits retention has one.")
        .range(1, 5).flag("replicas", "The number of replicas; 0: as many as the stream")
        .cli_edit(CliEdit::SetOnly).go("Replicas");

    /// The consumer keeps its state in memory, whatever its stream's storage. That saves writes, but a
    /// replica loses the state when its server stops.
    MEMORY_STORAGE = Setting::new("mem_storage", Switch, "Memory storage").editable(Editable::Never)
        .flag_to_turn_on("memory", "Keep its state in memory only").cli_edit(CliEdit::Never)
        .go("MemoryStorage").rust("memory_storage");

    /// The server refuses a pull request for more messages than this.
    MAX_BATCH = Setting::new("max_batch", Count, "Max pull batch")
        .flag("max-pull-batch", "How many messages a pull may ask for").cli_edit(CliEdit::SetOnly)
        .go("MaxRequestBatch").name(Python, Missing);

    /// The server refuses a pull request that asks to wait longer than this.
    MAX_EXPIRES = Setting::new("max_expires", Duration, "Max pull expiry").range(MILLISECOND, i64::MAX)
        .flag("max-pull-expire", "How long a pull may wait").cli_edit(CliEdit::SetOnly)
        .go("MaxRequestExpires").name(Python, Missing);

    /// The server refuses a pull request that asks for more bytes than this.
    MAX_BYTES = Setting::new("max_bytes", Bytes, "Max pull bytes")
        .flag_with_type("max-pull-bytes", Count, "How many bytes a pull may ask for")
        .cli_edit(CliEdit::SetOnly).go("MaxRequestMaxBytes").name(Python, Missing);

    METADATA = stream::METADATA;

    /// With original, the consumer delivers stored messages at the pace at which they arrived. So a backlog
    /// takes as long to read as it took to build.
    REPLAY_POLICY = Setting::new("replay_policy", Choice(&["instant", "original"]), "Replay policy")
        .default(Word("instant")).editable(Editable::Never)
        .flag("replay", "How fast old messages are delivered").cli_edit(CliEdit::Never).go("ReplayPolicy")
        .without_sample();

    /// For this percentage of acks, the server publishes a metric with the time since the delivery.
    SAMPLE_FREQUENCY = Setting::new("sample_freq", Text, "Sample frequency")
        .flag_with_type("sample", Count, "The percentage of acks that are reported as metrics")
        .go("SampleFrequency").rust("sample_frequency").without_sample();

    /// Makes it a push consumer, which sends messages to this subject without being asked. The subject can be
    /// replaced only while no one subscribes to it.
    DELIVER_SUBJECT = Setting::new("deliver_subject", Text, "Deliver subject")
        .editable(Editable::ReplaceOnly).flag("target", "Push to this subject").other_flags(&[PULL])
        .cli_edit(CliEdit::SetOnly).go("DeliverSubject").without_sample();

    /// A push consumer sends each message to one member of this queue group, whether or not that member is
    /// busy.
    DELIVER_GROUP = Setting::new("deliver_group", Text, "Deliver group")
        .flag("deliver-group", "Push to one member of this queue group").cli_edit(CliEdit::Never)
        .go("DeliverGroup").without_sample();

    /// A push consumer stops after a window of bytes until its subscriber has answered. This needs
    /// heartbeats.
    FLOW_CONTROL = Setting::new("flow_control", Switch, "Flow control").editable(Editable::Never)
        .flag_to_turn_on("flow-control", "A push consumer waits for a slow subscriber")
        .cli_edit(CliEdit::Never).go("FlowControl").without_sample();

    /// An idle push consumer sends a heartbeat at this interval, so that its subscriber can tell silence from
    /// a failure.
    HEARTBEAT = Setting::new("idle_heartbeat", Duration, "Idle heartbeat")
        .range(100 * MILLISECOND, i64::MAX).editable(Editable::Never)
        .flag("heartbeat", "How often a push consumer sends a heartbeat; -1: never")
        .cli_edit(CliEdit::Never).go("IdleHeartbeat").without_sample();

    /// The most bits per second that a push consumer sends. If messages arrive faster, its backlog grows.
    RATE_LIMIT = Setting::new("rate_limit_bps", Count, "Rate limit")
        .flag("bps", "The maximum bits per second of a push consumer").cli_edit(CliEdit::Never)
        .go("RateLimit").rust("rate_limit").without_sample();

    /// The consumer delivers nothing before this time. An update leaves it as it is; only a request to pause
    /// or resume changes it.
    PAUSE_UNTIL = Setting::new("pause_until", Time, "Pause until").editable(Editable::Never)
        .flag("pause", "Start paused, until a time or for a duration").cli_edit(CliEdit::Never)
        .go("PauseUntil").without_sample();

    /// Decides which pull requests are served: those whose threshold the backlog has reached, those of one
    /// pinned client, or the most urgent. Any policy but none needs a priority group.
    PRIORITY_POLICY = Setting::new("priority_policy", Choice(PRIORITIES), "Priority policy")
        .default(Word("none")).other_flags(PRIORITY_GROUPS.other_flags).cli_edit(CliEdit::Never)
        .go("PriorityPolicy").without_sample();

    /// The groups of a consumer with a priority policy. The server refuses a pull request that names none of
    /// them.
    PRIORITY_GROUPS = Setting::new("priority_groups", Text, "Priority groups").list()
        .other_flags(&[PINNED_GROUPS, OVERFLOW_GROUPS, PRIORITIZED_GROUPS]).cli_edit(CliEdit::Never)
        .go("PriorityGroups").without_sample();

    /// A pinned client loses its pin if it sends no pull request for this long. After a crash, a standby
    /// waits for up to this time.
    PRIORITY_TIMEOUT = Setting::new("priority_timeout", Duration, "Priority timeout")
        .default_note("With the priority policy pinned_client, it is 2 min.")
        .flag("pinned-ttl", "How long a client stays pinned without asking again").cli_edit(CliEdit::Never)
        .go("PinnedTTL").without_sample();
}

const ACKS: &[&str] = &["none", "all", "explicit", "flow_control"];
const STARTS: &[&str] =
    &["all", "last", "new", "last_per_subject", "by_start_sequence", "by_start_time"];

/// The length of a linear backoff.
pub const BACKOFF_STEPS: Flag =
    Flag::new("backoff-steps", Count, "The number of backoff steps").default("10");
/// The first step of a linear backoff.
pub const BACKOFF_MIN: Flag = Flag::new("backoff-min", Duration, "The shortest wait").default("1m");
/// The time that the steps of a linear backoff approach.
pub const BACKOFF_MAX: Flag = Flag::new("backoff-max", Duration, "The longest wait").default("20m");

/// Asks for a consumer without a deliver subject.
pub const PULL: Flag =
    Flag::new("pull", Switch, "Clients ask for messages (the default without --target)");

const PRIORITIES: &[&str] = &["none", "overflow", "pinned_client", "prioritized"];

/// Sets the priority groups, with the policy `pinned_client`.
pub const PINNED_GROUPS: Flag =
    Flag::new("pinned-groups", Text, "Priority groups in which one client receives all messages")
        .repeatable();
/// Sets the priority groups, with the policy `overflow`.
pub const OVERFLOW_GROUPS: Flag = Flag::new(
    "overflow-groups",
    Text,
    "Priority groups for pulls that are served only above a backlog",
)
.repeatable();
/// Sets the priority groups, with the policy `prioritized`.
pub const PRIORITIZED_GROUPS: Flag =
    Flag::new("prioritized-groups", Text, "Priority groups in which urgent pulls come first")
        .repeatable();
