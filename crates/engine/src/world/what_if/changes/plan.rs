//! The plan of a changed run, with visitors for the places in it that can change.

use std::collections::BTreeMap;
use std::ops::Range;

use serde_json::{Map, Value};

use crate::client::{Behaviour, Call, Draft};
use crate::kernel::{Span, Time};
use crate::world::what_if::roles::Victim;
use crate::world::what_if::run::{Run, clusters};
use crate::world::{ClientSpec, Input, Topology};

/// The topology and the inputs with which a run is repeated.
#[derive(Debug)]
pub(in crate::world::what_if) struct Plan {
    pub(in crate::world::what_if) topology: Topology,
    /// The inputs to apply before anything else.
    pub(in crate::world::what_if) opening: Vec<Input>,
    /// For each input of the original run, those that take its place.
    pub(in crate::world::what_if) inputs: Vec<Vec<Input>>,
    /// For each input that was the retry of a publish, the index of its first try.
    pub(in crate::world::what_if) first_tries: BTreeMap<usize, usize>,
    /// The fault that is healed after a given time, if there is one.
    pub(in crate::world::what_if) timed_fault: Option<TimedFault>,
    /// The servers that a fault hits in the place of its own, by the index of its input. The plan has a
    /// copy of that input for each of them.
    pub(in crate::world::what_if) victims: BTreeMap<usize, &'static [Victim]>,
    /// The times that inputs wait in the place of their triggers, by their indexes.
    pub(in crate::world::what_if) gaps: BTreeMap<usize, Span>,
    /// The time of each input in the original run.
    original_times: Vec<Time>,
}

/// A fault with a given length.
#[derive(Debug)]
pub(in crate::world::what_if) struct TimedFault {
    /// The indexes of its inputs.
    pub(in crate::world::what_if) actions: Range<usize>,
    pub(in crate::world::what_if) length: Span,
}

/// The place of a call or a behaviour in a plan.
#[derive(Debug, Clone, Copy)]
pub(super) struct Place<'a> {
    /// The index of the input; `None` for the topology and the setup.
    pub(super) action: Option<usize>,
    pub(super) client: &'a str,
    /// The cluster whose JetStream is meant.
    pub(super) cluster: &'a str,
}

impl Plan {
    pub(in crate::world::what_if) fn from_run(run: &Run) -> Self {
        let inputs = run.inputs.iter().map(|logged| vec![logged.input.clone()]).collect();
        let topology = run.topology.clone();
        Self {
            topology,
            opening: Vec::new(),
            inputs,
            first_tries: BTreeMap::new(),
            timed_fault: None,
            victims: BTreeMap::new(),
            gaps: BTreeMap::new(),
            original_times: run.inputs.iter().map(|logged| logged.at).collect(),
        }
    }

    /// Returns the time between an input and the one before it in the original run.
    pub(super) fn original_gap(&self, action: usize) -> Option<Span> {
        let before = self.original_times.get(action.checked_sub(1)?)?;
        Some(self.original_times.get(action)?.since(*before))
    }

    /// Adds servers to a cluster until it has this many. They are set up like its others.
    pub(super) fn add_servers(&mut self, cluster: &str, count: usize) {
        let Some(cluster) = self.topology.clusters.iter_mut().find(|it| it.name == cluster) else {
            return;
        };
        let free =
            (1..).map(|number| format!("n{number}")).filter(|name| !cluster.servers.contains(name));
        let names: Vec<String> = free.take(count.saturating_sub(cluster.servers.len())).collect();
        for name in names {
            if let Some(settings) = cluster.settings.values().next().cloned() {
                cluster.settings.insert(name.clone(), settings);
            }
            cluster.servers.push(name);
        }
    }

    /// Returns all inputs, each with the index of the one that it stands for.
    pub(super) fn inputs_mut(&mut self) -> impl Iterator<Item = (usize, &mut Input)> {
        let per_action = self.inputs.iter_mut().enumerate();
        per_action.flat_map(|(action, inputs)| inputs.iter_mut().map(move |input| (action, input)))
    }

    /// Calls a function for each call: those of the setup, then those of the inputs.
    pub(super) fn for_each_call(&mut self, mut visit: impl FnMut(Place<'_>, &mut Call)) {
        let homes = self.homes();
        let clusters = clusters(&self.topology, self.inputs.iter().flatten());
        let mut visit = |action, client: &str, call: &mut Call| {
            let domain = call.domain().or_else(|| api_subject(call)?.0);
            let named =
                clusters.iter().find(|one| domain.is_some() && one.domain.as_deref() == domain);
            if let Some(cluster) =
                named.map(|cluster| &cluster.name).or_else(|| home(&homes, client, action))
            {
                visit(Place { action, client, cluster }, call);
            }
        };
        for setup in &mut self.topology.setup {
            visit(None, &setup.client, &mut setup.call);
        }
        for (action, input) in self.inputs_mut() {
            if let Input::Call { client, call } = input {
                visit(Some(action), client, call);
            }
        }
    }

    /// Calls a function for each behaviour that an app gets. Where an input sets a single setting, the
    /// function gets the resulting behaviour; if it changes that, the input becomes a `SetBehaviour`.
    pub(super) fn for_each_behaviour(&mut self, mut visit: impl FnMut(Place<'_>, &mut Behaviour)) {
        let homes = self.homes();
        // Each app's behaviour as it is in the original run.
        let mut originals: BTreeMap<String, Behaviour> = BTreeMap::new();
        let mut visit = |action, client: &str, behaviour: &mut Behaviour| {
            let original = behaviour.clone();
            if let Some(cluster) = home(&homes, client, action) {
                visit(Place { action, client, cluster }, behaviour);
            }
            original
        };
        for spec in &mut self.topology.clients {
            if let Some(behaviour) = &mut spec.behaviour {
                originals.insert(spec.name.clone(), visit(None, &spec.name, behaviour));
            }
        }
        for (action, input) in self.inputs_mut() {
            match input {
                Input::AddClient(ClientSpec { name, behaviour: Some(behaviour), .. }) => {
                    originals.insert(name.clone(), visit(None, name, behaviour));
                }
                Input::SetBehaviour { client, behaviour } => {
                    originals.insert(client.clone(), visit(Some(action), client, behaviour));
                }
                Input::ChangeSetting { client, setting, value } => {
                    let Some(original) = originals.get_mut(client) else { continue };
                    if original.set(setting, value).is_err() {
                        continue;
                    }
                    let mut behaviour = original.clone();
                    if visit(Some(action), client, &mut behaviour) != behaviour {
                        *input = Input::SetBehaviour { client: client.clone(), behaviour };
                    }
                }
                _ => {}
            }
        }
    }

    /// Returns the clusters that the clients are in, in the order in which they get there.
    fn homes(&self) -> Vec<Home> {
        let initial_home = |spec: &ClientSpec| Home {
            since: None,
            client: spec.name.clone(),
            cluster: spec.cluster.clone(),
        };
        let inputs = self.inputs.iter().enumerate();
        let inputs =
            inputs.flat_map(|(action, inputs)| inputs.iter().map(move |input| (action, input)));
        let later = inputs.filter_map(|(action, input)| match input {
            Input::AddClient(spec) => Some(initial_home(spec)),
            Input::Grow(growth) => growth.console().as_ref().map(initial_home),
            Input::MoveClient { client, cluster, .. } => {
                Some(Home { since: Some(action), client: client.clone(), cluster: cluster.clone() })
            }
            _ => None,
        });
        self.topology.clients.iter().map(initial_home).chain(later).collect()
    }
}

/// A cluster that a client is in from some input on.
struct Home {
    /// The index of the input that moves the client there; `None` if it starts there.
    since: Option<usize>,
    client: String,
    cluster: String,
}

/// Returns the cluster that a client is in at an input.
fn home<'a>(homes: &'a [Home], client: &str, action: Option<usize>) -> Option<&'a String> {
    let latest = homes.iter().rfind(|home| home.since <= action && home.client == client);
    latest.map(|home| &home.cluster)
}

/// Returns the domain and the endpoint of a call to the JetStream API, such as `STREAM.CREATE.ORDERS`.
pub(super) fn api_subject(call: &Call) -> Option<(Option<&str>, &str)> {
    let (Call::Api { subject, .. } | Call::Request { message: Draft { subject, .. }, .. }) = call
    else {
        return None;
    };
    let rest = subject.strip_prefix("$JS.")?;
    match rest.strip_prefix("API.") {
        Some(endpoint) => Some((None, endpoint)),
        None => rest.split_once(".API.").map(|(domain, endpoint)| (Some(domain), endpoint)),
    }
}

/// Lets a function edit the JSON object in a call to the API. The text stays as it is if nothing changes.
pub(super) fn edit_body(call: &mut Call, edit: impl FnOnce(&mut Map<String, Value>)) {
    let (Call::Api { body, .. } | Call::Request { message: Draft { text: body, .. }, .. }) = call
    else {
        return;
    };
    let Ok(before) = serde_json::from_str::<Map<String, Value>>(body) else { return };
    let mut fields = before.clone();
    edit(&mut fields);
    if fields != before {
        *body = Value::Object(fields).to_string();
    }
}
