//! Changes from outside: starting, crashing and freezing processes, cutting, healing and changing links.
//!
//! Each of them counts as a position in history and is recorded, even if it has no effect, such as killing
//! a process that is down.

use std::sync::Arc;

use super::core::{ArmedFault, QueueEntry};
use super::{
    CloseReason, ConnId, DropReason, EventId, EventKind, LinkSpec, Loss, OneShotFault, ProcId,
    ProcState, Process, Sim,
};

impl<P: Process> Sim<P> {
    /// Does nothing, but counts as a position in history, for inputs that change nothing.
    pub fn count_empty_input(&mut self) {
        self.core.position += 1;
    }

    /// Starts a process, for the first time or after a crash.
    pub fn start(&mut self, process: ProcId) -> Option<EventId> {
        self.core.position += 1;
        self.boot(process, None)
    }

    /// Kills a process without warning. What it sent still arrives, then its connections close.
    pub fn crash(&mut self, process: ProcId, loss: Loss) -> EventId {
        self.core.position += 1;
        self.end(process, loss, None)
    }

    /// Removes a process for good. What it sent still arrives, then its connections close.
    pub fn remove(&mut self, process: ProcId) -> EventId {
        self.core.position += 1;
        let event = self.core.record(process, None, EventKind::Removed);
        self.shut_down(process, Loss::Memory);
        event
    }

    /// Ends a process and records that.
    pub(super) fn end(&mut self, process: ProcId, loss: Loss, cause: Option<EventId>) -> EventId {
        let event = self.core.record(process, cause, EventKind::Crashed { loss });
        self.shut_down(process, loss);
        event
    }

    /// Marks a process as down, and drops its timers, backlog and connections. Records no event.
    fn shut_down(&mut self, process: ProcId, loss: Loss) {
        self.core.clear_one_shots(process);
        if let Some(slot) = self.slots.get_mut(process.0 as usize) {
            slot.state = ProcState::Down;
            slot.timers.clear();
            slot.backlog.clear();
            slot.boot = None;
            Arc::make_mut(&mut slot.process).crash(self.core.now, loss);
        }
        let conns = self.conns_where(|ends| ends.contains(&process));
        for id in conns {
            self.core.close_end(id, process);
        }
    }

    /// Freezes a process: it keeps its connections but does nothing.
    pub fn pause(&mut self, process: ProcId) -> EventId {
        self.core.position += 1;
        if let Some(slot) = self.slots.get_mut(process.0 as usize)
            && slot.state == ProcState::Up
        {
            slot.state = ProcState::Paused;
        }
        self.core.record(process, None, EventKind::Paused)
    }

    /// Resumes a frozen process: it handles its backlog, one event after the other.
    pub fn resume(&mut self, process: ProcId) -> EventId {
        self.core.position += 1;
        if let Some(slot) = self.slots.get_mut(process.0 as usize)
            && slot.state == ProcState::Paused
        {
            slot.state = ProcState::Up;
            if !slot.backlog.is_empty() {
                self.core.queue.push(self.core.now, QueueEntry::Backlog { process });
            }
        }
        self.core.record(process, None, EventKind::Resumed)
    }

    /// Cuts the link between two processes so that both notice: connections close, frames in flight are
    /// lost, new connections are refused until [`Sim::heal`].
    pub fn cut(&mut self, a: ProcId, b: ProcId) -> EventId {
        self.core.position += 1;
        self.core.net.link_mut(a, b).cut = true;
        let event = self.core.record(a, None, EventKind::LinkCut { peer: b });
        let conns = self.conns_where(|ends| ends == [a, b] || ends == [b, a]);
        for id in conns {
            self.core.drop_in_flight(id, event, DropReason::LinkCut);
            let Some(conn) = self.core.net.conns.remove(&id) else { continue };
            for side in 0..2 {
                // A process that was still dialling is told as well: its dial has failed.
                let must_be_told = conn.open[side] || (side == 0 && !conn.gone[0]);
                let is_alive = self.state(conn.ends[side]).is_some_and(|s| s != ProcState::Down);
                if must_be_told && is_alive {
                    let reason = CloseReason::Cut;
                    self.notify_closed(id, conn.ends[side], conn.ends[1 - side], reason, event);
                }
            }
        }
        event
    }

    /// Blocks the link in one direction: nothing passes and no process is told. Frames are held until the
    /// link heals, because TCP would keep retransmitting them.
    pub fn block(&mut self, from: ProcId, to: ProcId) -> EventId {
        self.core.position += 1;
        self.core.net.link_mut(from, to).blocked[usize::from(from > to)] = true;
        let conns = self.conns_where(|ends| ends == [from, to] || ends == [to, from]);
        for id in conns {
            let entries = self.core.queue.extract(|it| {
                matches!(it, QueueEntry::Packet { conn, from: sender, .. } if *conn == id && *sender == from)
            });
            let Some(conn) = self.core.net.conns.get_mut(&id) else { continue };
            let side = conn.side(from);
            for entry in entries {
                if let QueueEntry::Packet { packet, .. } = entry {
                    conn.held[side].push_back(packet);
                }
            }
        }
        self.core.record(from, None, EventKind::LinkBlocked { peer: to })
    }

    /// Makes the link between two processes work again in both directions.
    pub fn heal(&mut self, a: ProcId, b: ProcId) -> EventId {
        self.core.position += 1;
        let link = self.core.net.link_mut(a, b);
        link.cut = false;
        link.blocked = [false; 2];
        let event = self.core.record(a, None, EventKind::LinkHealed { peer: b });
        let conns = self.conns_where(|ends| ends == [a, b] || ends == [b, a]);
        for id in conns {
            for side in 0..2 {
                let Some(conn) = self.core.net.conns.get_mut(&id) else { continue };
                let from = conn.ends[side];
                for packet in std::mem::take(&mut conn.held[side]) {
                    self.core.deliver_later(id, from, packet);
                }
            }
        }
        event
    }

    /// Sets a one-shot fault for the next matching frame that this process sends or receives.
    pub(crate) fn set_one_shot(&mut self, process: ProcId, one_shot: OneShotFault) -> EventId {
        self.core.position += 1;
        self.core.one_shots.retain(|armed| (armed.process, armed.fault) != (process, one_shot));
        let event = self.core.record(process, None, EventKind::OneShotSet { one_shot });
        self.core.one_shots.push(ArmedFault { process, fault: one_shot, cause: event });
        event
    }

    /// Removes all one-shot faults of a process.
    pub(crate) fn clear_one_shots(&mut self, process: ProcId) -> EventId {
        self.core.position += 1;
        self.core.clear_one_shots(process);
        self.core.record(process, None, EventKind::OneShotsCleared)
    }

    /// Returns the one-shot faults that are set.
    pub fn one_shots(&self) -> impl Iterator<Item = (ProcId, OneShotFault)> {
        self.core.one_shots.iter().map(|armed| (armed.process, armed.fault))
    }

    /// Changes the properties of the link between two processes, for what is sent from now on.
    pub(crate) fn set_link(&mut self, a: ProcId, b: ProcId, spec: LinkSpec) -> EventId {
        self.core.position += 1;
        self.core.net.link_mut(a, b).spec = spec;
        self.core.record(a, None, EventKind::LinkChanged { peer: b, spec })
    }

    /// Sets a link's properties before the simulation starts; records no event.
    pub(crate) fn prepare_link(&mut self, a: ProcId, b: ProcId, spec: LinkSpec) {
        self.core.net.link_mut(a, b).spec = spec;
    }

    fn conns_where(&self, wanted: impl Fn([ProcId; 2]) -> bool) -> Vec<ConnId> {
        let conns = self.core.net.conns.iter();
        conns.filter(|(_, conn)| wanted(conn.ends)).map(|(id, _)| *id).collect()
    }
}
