//! One actor per agent: their desks at this node on one side, the cluster on the other.
//!
//! It owns which connection serves a session, and reports the agent's presence: that a desk is lost or back, and that a phone
//! is missing. It reports in order, so a late report of a lost desk cannot overtake the next desk's. The agent's state is
//! replicated in [`tandem_center`]. If the actor dies, each [`Desk`] attaches itself to the new one.

mod desk;
mod host;

use std::collections::BTreeMap;
use std::sync::Arc;

use ractor::{Actor, ActorProcessingErr, ActorRef, RpcReplyPort};
use tandem_center::{Agent, AgentId, Command, SessionId};
use tokio::sync::mpsc;

pub use self::desk::{Desk, DeskId, Notice};
pub use self::host::{Host, look_for_phone};

/// A message to an agent's actor.
#[derive(Debug)]
pub enum Message {
    /// A connection serves a session from now on, unless a newer one does.
    Attach(DeskId, mpsc::UnboundedSender<Notice>),
    /// Its client has answered a [`Notice::Probe`].
    Answered(DeskId),
    /// It has closed. The reply comes once the cluster knows, and is dropped if the report failed.
    Detach(DeskId, RpcReplyPort<()>),
    /// A commit changed one of the agent's sessions.
    SessionChanged,
    /// A commit changed the agent.
    Changed(Arc<Agent>),
    /// Their phone registered or left.
    PhoneChanged,
    /// Makes the actor panic, to test supervision.
    Panic,
}

/// The behaviour of an agent.
#[derive(Debug)]
pub struct AgentActor;

/// The actor's state.
#[derive(Debug)]
pub struct State {
    host: Arc<dyn Host>,
    agent: AgentId,
    /// A session that was replaced stays here until its connection closes.
    desks: BTreeMap<SessionId, (DeskId, mpsc::UnboundedSender<Notice>)>,
    /// The session, and the phone at which they sit if it is not their own.
    seat: (Option<SessionId>, Option<AgentId>),
    /// The name of the state that was logged last.
    shown: Option<&'static str>,
}

impl Actor for AgentActor {
    type Msg = Message;
    type State = State;
    type Arguments = (Arc<dyn Host>, AgentId);

    async fn pre_start(
        &self,
        _: ActorRef<Message>,
        (host, agent): Self::Arguments,
    ) -> Result<State, ActorProcessingErr> {
        let value = host.agent(&agent);
        let mut state =
            State { host, agent, desks: BTreeMap::new(), seat: (None, None), shown: None };
        if let Some(value) = value {
            state.changed(&value);
        }
        Ok(state)
    }

    async fn handle(
        &self,
        _: ActorRef<Message>,
        message: Message,
        state: &mut State,
    ) -> Result<(), ActorProcessingErr> {
        match message {
            Message::Attach(desk, notices) => state.attach(desk, notices),
            Message::Answered(desk) => state.report_back(desk).await,
            Message::Detach(desk, reply) => {
                if state.detach(desk).await {
                    let _may_be_gone = reply.send(());
                }
            }
            Message::SessionChanged => state.probe_lost_desks(),
            Message::Changed(agent) => state.changed(&agent),
            Message::PhoneChanged => state.look_for_phone(),
            #[expect(clippy::panic, reason = "the hook that tests of the supervision pull")]
            Message::Panic => panic!("the test hook was pulled"),
        }
        Ok(())
    }
}

impl State {
    /// The connection that said hello last wins, whichever finished signing in first.
    fn attach(&mut self, desk: DeskId, notices: mpsc::UnboundedSender<Notice>) {
        let loser = match self.serving(desk.session) {
            Some(other) if other.opened > desk.opened => Some(notices),
            _ => self.desks.insert(desk.session, (desk, notices)).map(|(_, older)| older),
        };
        let _may_be_gone = loser.map(|notices| notices.send(Notice::Displaced));
        self.probe_lost_desks();
    }

    /// Returns true if nothing is left to report.
    async fn detach(&mut self, desk: DeskId) -> bool {
        let (session, node) = (desk.session, self.host.node_id());
        if self.serving(session).is_some_and(|other| other != desk) {
            return true;
        }
        self.desks.remove(&session);
        self.host.session(session).is_none()
            || self.host.commit(Command::SessionLost { session, node }).await
    }

    /// Another node may report a connection as lost after its client has moved here.
    fn probe_lost_desks(&self) {
        for (_, notices) in self.desks.values().filter(|(desk, _)| self.is_lost(desk.session)) {
            let _may_be_gone = notices.send(Notice::Probe);
        }
    }

    async fn report_back(&self, desk: DeskId) {
        let (session, node) = (desk.session, self.host.node_id());
        if self.serving(session) == Some(desk) && self.is_lost(session) {
            self.host.commit(Command::SessionBack { session, node }).await;
            self.probe_lost_desks();
        }
    }

    fn serving(&self, session: SessionId) -> Option<DeskId> {
        self.desks.get(&session).map(|(desk, _)| *desk)
    }

    fn is_lost(&self, session: SessionId) -> bool {
        self.host.session(session).is_some_and(|session| session.deadline().is_some())
    }

    fn changed(&mut self, agent: &Agent) {
        let seat = (agent.session, agent.phone.clone());
        if self.seat != seat {
            self.seat = seat;
            self.look_for_phone();
        }
        let name = agent.state.name();
        if self.shown == Some(name) {
            return;
        }
        tracing::debug!(agent = %self.agent, state = name, "agent changed");
        self.shown = Some(name);
    }

    /// Only the desk's node reports it.
    fn look_for_phone(&self) {
        let session = self.seat.0.and_then(|session| self.host.session(session));
        if session.is_some_and(|session| session.node == self.host.node_id()) {
            self.host.check_phone(&self.agent);
        }
    }
}
