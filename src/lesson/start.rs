//! The world a lesson begins in.

use crate::console::Session;
use crate::kernel::Span;
use crate::world::{Input, Setup, Topology, TopologyError, World};

use super::model::{ActionKind, Lesson};

/// The maximum time for one line of the setup.
const LIMIT: Span = Span::secs(20);

impl Lesson {
    /// Returns the topology with the setup in it, which together determine the beginning of the lesson.
    ///
    /// # Errors
    /// Why the topology is invalid.
    pub fn initial_topology(&self) -> Result<Topology, TopologyError> {
        if self.setup.is_empty() {
            return Ok(self.topology.clone());
        }
        // The lines are typed once in a temporary world; the calls they cause are plain data.
        let mut topology = self.topology.clone();
        let mut world = World::new(self.topology.clone())?;
        let mut session = Session::new("cli");
        for action in &self.setup {
            let ActionKind::Type(line) = &action.kind else { continue };
            let Ok(submission) = session.submit(line, &world) else { continue };
            let mut inputs = submission.inputs;
            let end = world.now() + LIMIT;
            loop {
                for input in inputs {
                    if let Input::Call { client, call } = &input {
                        topology.setup.push(Setup { client: client.clone(), call: call.clone() });
                    }
                    // An input that is rejected here is rejected again later, where the error is reported.
                    let _ = world.try_apply_input(&input);
                }
                inputs = session.poll(&world);
                if inputs.is_empty() && !session.is_running(&world) {
                    break;
                }
                if inputs.is_empty()
                    && (world.next_at().is_none_or(|next| next > end) || !world.step())
                {
                    break;
                }
            }
        }
        Ok(topology)
    }
}
