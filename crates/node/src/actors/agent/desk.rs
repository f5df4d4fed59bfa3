//! A connection's link to its agent's actor. It outlives restarts of the actor, and reports its own end when dropped.

use std::sync::{Arc, Weak};
use std::time::Duration;

use tandem_center::{AgentId, SessionId};
use tokio::runtime::Handle;
use tokio::sync::{mpsc, oneshot};
use tokio::time::{Instant, sleep, sleep_until};

use super::{Host, Message};

/// Between two attempts while the actor restarts, or the cluster has no leader.
const RETRY_EVERY: Duration = Duration::from_millis(200);

/// One connection of a session.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct DeskId {
    /// The session that it serves.
    pub session: SessionId,
    /// When it said hello.
    pub opened: Instant,
}

/// What the actor asks of a connection.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Notice {
    /// A newer connection serves the session: close.
    Displaced,
    /// The cluster takes the client for lost: ping it, and call [`Desk::answered`] if it replies.
    Probe,
}

/// A signed-in connection.
#[derive(Debug)]
pub struct Desk {
    host: Arc<dyn Host>,
    agent: AgentId,
    id: DeskId,
    notices: mpsc::UnboundedReceiver<Notice>,
    attached: Instant,
}

impl Desk {
    /// Tells the agent's actor of a connection.
    pub fn attach(host: Arc<dyn Host>, agent: AgentId, id: DeskId) -> Self {
        Self { notices: subscribe(&*host, &agent, id), attached: Instant::now(), host, agent, id }
    }

    /// The session that it serves.
    #[must_use]
    pub fn session(&self) -> SessionId {
        self.id.session
    }

    /// Waits for the actor's next request. Cancelling this loses none.
    pub async fn notice(&mut self) -> Notice {
        loop {
            if let Some(notice) = self.notices.recv().await {
                return notice;
            }
            sleep_until(self.attached + RETRY_EVERY).await;
            self.notices = subscribe(&*self.host, &self.agent, self.id);
            self.attached = Instant::now();
        }
    }

    /// The client has replied since the last [`Notice::Probe`].
    pub fn answered(&self) {
        self.host.tell_agent(&self.agent, Message::Answered(self.id));
    }
}

impl Drop for Desk {
    fn drop(&mut self) {
        // Without a runtime the node is ending, and the cluster notices that.
        if let Ok(runtime) = Handle::try_current() {
            runtime.spawn(detach(Arc::downgrade(&self.host), self.agent.clone(), self.id));
        }
    }
}

fn subscribe(host: &dyn Host, agent: &AgentId, id: DeskId) -> mpsc::UnboundedReceiver<Notice> {
    let (sender, notices) = mpsc::unbounded_channel();
    host.tell_agent(agent, Message::Attach(id, sender));
    notices
}

/// Keeps trying, because the agent would otherwise be offered calls for ever.
async fn detach(host: Weak<dyn Host>, agent: AgentId, id: DeskId) {
    while let Some(host) = host.upgrade() {
        let (reply, reported) = oneshot::channel();
        host.tell_agent(&agent, Message::Detach(id, reply.into()));
        if reported.await.is_ok() || host.session(id.session).is_none() {
            return;
        }
        drop(host);
        sleep(RETRY_EVERY).await;
    }
}
