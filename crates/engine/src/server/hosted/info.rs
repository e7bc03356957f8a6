//! The API's information about a stream and its consumers, as the replicas here know them.

use std::sync::Arc;

use crate::jetstream::api::Endpoint;
use crate::kernel::{ProcId, Time};
use crate::nats::api::response::{SUBJECTS_LIMIT, StreamInfoResponse};
use crate::nats::api::{ConsumerInfo, StreamInfo, StreamInfoRequest, StreamState, add_version};
use crate::server::answer::{ApiAnswer, answer, page};
use crate::server::cluster::{Asset, Cluster};

use super::{HostedConsumer, HostedStream};

impl HostedStream {
    /// Returns the information about the stream.
    pub(crate) fn info(&self, now: Time, cluster: &Cluster) -> StreamInfo {
        let mut config = (**self.stream.config()).clone();
        add_version(&mut config.metadata);
        let assigned = cluster.assignments.get(&self.name);
        let consumer_count = assigned.map_or(0, |known| known.listed_consumers().count() as u64);
        let (mirror, sources) = self.sourcings.infos(now, &self.stream);
        let asset = Asset::new(&self.name, None);
        StreamInfo {
            mirror,
            sources,
            config: Arc::new(config),
            created: self.stream.created().into(),
            state: StreamState { consumer_count, ..self.stream.state() },
            domain: cluster.config.domain.clone(),
            cluster: Some(cluster.info(now, self.group.as_ref(), &asset)),
            ts: cluster.clock_time(now).into(),
            ..StreamInfo::default()
        }
    }

    /// Returns the information for the answer to a request to create the stream.
    pub(crate) fn created_info(&self, now: Time, cluster: &Cluster) -> StreamInfo {
        let info = self.info(now, cluster);
        if cluster.config.is_clustered() {
            info
        } else {
            StreamInfo { domain: None, cluster: None, ..info }
        }
    }

    /// Returns the answer to `STREAM.INFO`. `asker`: the server that got the request.
    pub(crate) fn answer_info(
        &self,
        now: Time,
        cluster: &Cluster,
        endpoint: Endpoint<'_>,
        request: &StreamInfoRequest,
        asker: ProcId,
    ) -> ApiAnswer {
        let mut info = self.info(now, cluster);
        info.alternates = cluster.alternates(&self.name, asker);
        let store = self.stream.store();
        let mut body = StreamInfoResponse::default();
        if request.deleted_details {
            info.state.deleted = store.deleted();
        }
        if !request.subjects_filter.is_empty() {
            let subjects: Vec<(String, u64)> = store
                .subjects(&request.subjects_filter)
                .map(|(subject, count)| (subject.to_string(), count))
                .collect();
            if !subjects.is_empty() {
                body.total = subjects.len() as u64;
                body.limit = SUBJECTS_LIMIT;
                body.offset = u64::try_from(request.offset).unwrap_or(0);
                info.state.subjects =
                    page(subjects, request.offset, SUBJECTS_LIMIT).0.into_iter().collect();
            }
        }
        body.info = Some(info);
        answer(endpoint, body)
    }
}

impl HostedConsumer {
    /// Adds what only the server knows to a consumer's information: its metadata and the consumer's servers.
    pub(crate) fn complete(
        &self,
        now: Time,
        cluster: &Cluster,
        mut info: ConsumerInfo,
    ) -> ConsumerInfo {
        add_version(&mut Arc::make_mut(&mut info.config).metadata);
        let asset = Asset::new(self.consumer.stream(), Some(self.consumer.name()));
        let clustered = cluster.config.is_clustered();
        info.cluster = clustered.then(|| cluster.info(now, self.group.as_ref(), &asset));
        info
    }
}
