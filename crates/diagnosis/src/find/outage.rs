//! Completes an outage with the event at which it has begun.

use windtunnel_engine::kernel::EventId;
use windtunnel_engine::world::{ClusterId, Outage, World};

use crate::cause::Cause;
use crate::cause::outage::OutageCause;
use crate::explanation::Found;

/// Returns the cause for an outage.
pub(crate) fn cause_of(world: &World, outage: Outage) -> Found<Cause> {
    let moment = first_event(world, &outage);
    let dark_region = dark_region(world, &outage);
    Found { cause: Cause::Outage(OutageCause::Fault { outage, dark_region }), moment }
}

/// Returns a region that has several servers, if exactly these are down in an outage.
pub(crate) fn dark_region(world: &World, outage: &Outage) -> Option<ClusterId> {
    let (Outage::NoServer { absent, .. } | Outage::NoQuorum { absent, .. }) = outage else {
        return None;
    };
    let region = world.home_of(absent.first()?.server)?;
    let is_complete = world.processes_of(region).count() == absent.len()
        && absent.iter().all(|it| world.home_of(it.server) == Some(region));
    (is_complete && absent.len() > 1 && absent.iter().all(|it| !it.is_paused)).then_some(region)
}

/// Returns the event with which an outage has begun, if there is a single one.
fn first_event(world: &World, fault: &Outage) -> Option<EventId> {
    let region = |process| world.server(process).and(world.home_of(process));
    // `last_fault` passes the two ends of a link, or the same process twice for a fault of one process.
    match fault {
        Outage::NoServer { absent, .. } | Outage::NoQuorum { absent, .. } => {
            world.last_fault(|a, b| a == b && absent.iter().any(|it| it.server == a))
        }
        Outage::LeaderPaused { leader, .. } => {
            world.last_fault(|a, b| a == b && a == leader.server)
        }
        Outage::LinkDown { a, b, .. } => world.last_fault(|one, other| (one, other) == (*a, *b)),
        Outage::RegionsApart { a, b, .. } => {
            world.last_fault(|one, other| (region(one), region(other)) == (Some(*a), Some(*b)))
        }
        Outage::RegionDown { region: down, .. } => {
            world.last_fault(|a, b| a == b && region(a) == Some(*down))
        }
        Outage::NotConnected { .. } | Outage::NotLinked { .. } | Outage::Electing { .. } => None,
    }
}
