//! `app move`: an app moves to another region, gets one to fall back on, or works for another consumer.

use windtunnel_engine::world::{ClusterId, Input, World};

use super::handlers::Invocation;

/// The changes of an application; what is not given stays as it is.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct MoveApp {
    /// The name of the client that moves.
    pub app: String,
    /// Its new home, which replaces the fallbacks that it had.
    cluster: Option<String>,
    /// One more cluster to fall back on.
    fallback: Option<String>,
    /// The new values of the settings `stream` and `consumer`.
    settings: Vec<(&'static str, String)>,
}

impl MoveApp {
    /// Reads a line.
    ///
    /// # Errors
    /// The line asks for no change.
    pub(super) fn read(invocation: &Invocation) -> Result<Self, String> {
        let app = invocation.word(0).to_owned();
        let setting = |name: &'static str| Some((name, invocation.text(name)?.to_owned()));
        let settings: Vec<_> = ["stream", "consumer"].into_iter().filter_map(setting).collect();
        let [cluster, fallback] =
            [invocation.arg(1), invocation.text("fallback")].map(|name| name.map(str::to_owned));
        if cluster.is_none() && fallback.is_none() && settings.is_empty() {
            return Err(format!(
                "where to? Type app move {app} CLUSTER, or add --fallback CLUSTER"
            ));
        }
        Ok(Self { app, cluster, fallback, settings })
    }

    /// Returns the inputs that make the changes.
    ///
    /// # Errors
    /// There is no such application, or it has no such settings.
    pub(super) fn inputs(&self, world: &World) -> Result<Vec<Input>, String> {
        let process = world.process(&self.app);
        let name = |at: ClusterId| Some(world.topology().cluster(at)?.name.clone());
        let (home, mut fallbacks): (Option<String>, Vec<String>) = match (&self.cluster, process) {
            (None, Some(process)) => (
                world.home_of(process).and_then(name),
                world.fallbacks_of(process).into_iter().filter_map(name).collect(),
            ),
            _ => (self.cluster.clone(), Vec::new()),
        };
        let new = self.fallback.clone().filter(|new| !fallbacks.contains(new));
        fallbacks.extend(new);
        let client = self.app.clone();
        let cluster = home.unwrap_or_default();
        let move_input = Input::MoveClient { client, cluster, fallbacks };
        // The move is checked even if only settings change, because its error lists the existing apps.
        world.check(&move_input).map_err(|why| why.to_string())?;
        let mut inputs = Vec::new();
        if self.cluster.is_some() || self.fallback.is_some() {
            inputs.push(move_input);
        }
        if !self.settings.is_empty() {
            let program = process.and_then(|process| world.client(process)?.app());
            let program = program.ok_or_else(|| format!("{} is not a worker", self.app))?;
            let mut behaviour = (**program.behaviour()).clone();
            self.settings.iter().try_for_each(|(name, value)| behaviour.set(name, value))?;
            inputs.push(Input::SetBehaviour { client: self.app.clone(), behaviour });
        }
        Ok(inputs)
    }
}
