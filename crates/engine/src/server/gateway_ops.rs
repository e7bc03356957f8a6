//! Frames from the other clusters of a super-cluster: messages for subscribers, and operations of the system
//! account, which are passed on to the servers that they are for.

use std::sync::Arc;

use crate::kernel::ConnId;
use crate::nats::Message;

use super::frame::{GatewayOp, RouteOp};
use super::router::MessageOrigin;
use super::{Context, Server};

impl Server {
    /// Handles a frame that has come over a gateway connection.
    pub(super) fn handle_gateway_op(&mut self, cx: &mut Context<'_>, conn: ConnId, op: GatewayOp) {
        let Some(from) = self.cluster.router.record_gateway_activity(conn) else { return };
        match op {
            GatewayOp::Message { message, to, queues, plain, awaits_reply } => {
                let reply_to =
                    awaits_reply.then(|| Arc::clone(self.cluster.config.cluster_of(from)));
                let queues = &*queues;
                let reply_to = reply_to.as_ref();
                self.expect_reply(cx, &message, reply_to);
                let to = to.as_ref().unwrap_or(&message.subject);
                let origin = MessageOrigin::Gateway { conn, from, queues, plain, reply_to };
                self.route(cx, to, &message, origin);
            }
            GatewayOp::Relayed(relayed) => {
                let routes = &self.cluster.router.routes;
                let onward = Arc::clone(&relayed);
                match relayed.to {
                    Some(to) if to == self.cluster.config.me => {}
                    Some(to) => return routes.send(cx, to, RouteOp::Relayed(onward)),
                    None => routes.broadcast(cx, &RouteOp::Relayed(onward)),
                }
                self.handle_peer_op(cx, relayed.from, relayed.op.clone());
            }
            op => {
                let changes = self.cluster.router.handle_gateway_op(cx, conn, from, op);
                self.change_interest(cx, changes);
            }
        }
    }

    /// Makes sure that the reply to a message reaches the cluster in which it is awaited, if there is one.
    pub(super) fn expect_reply(
        &mut self,
        cx: &mut Context<'_>,
        message: &Message,
        cluster: Option<&Arc<str>>,
    ) {
        if let (Some(reply), Some(cluster)) = (&message.reply, cluster) {
            let change = self.cluster.router.expect_reply(cx, reply, cluster);
            self.change_interest(cx, Vec::from_iter(change));
        }
    }
}
