//! The agents' actors of a [`MemoryBackend`]. Each starts with its first message, and again after its death.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, Weak};

use ractor::{ActorRef, ActorRuntime};
use tandem_api::backend::Answer;
use tandem_center::{Agent, AgentId, Command, NodeId, Session, SessionId};
use tandem_node::actors::agent::{AgentActor, Host, Message};

use super::{MemoryBackend, lock};

#[derive(Debug)]
pub(super) struct Actors {
    host: Weak<MemoryBackend>,
    running: Mutex<BTreeMap<AgentId, ActorRef<Message>>>,
}

impl Actors {
    pub(super) fn new(host: Weak<MemoryBackend>) -> Self {
        Self { host, running: Mutex::default() }
    }

    pub(super) fn sessions_changed(&self) {
        lock(&self.running)
            .values()
            .for_each(|actor| drop(actor.send_message(Message::SessionChanged)));
    }

    fn start(&self, id: &AgentId) -> Option<ActorRef<Message>> {
        let host: Arc<dyn Host> = self.host.upgrade()?;
        Some(ActorRuntime::spawn_instant(None, AgentActor, (host, id.clone())).ok()?.0)
    }
}

impl Host for MemoryBackend {
    fn node_id(&self) -> NodeId {
        Self::NODE
    }

    fn agent(&self, id: &AgentId) -> Option<Arc<Agent>> {
        self.look(|center| center.agent(id).cloned())
    }

    fn session(&self, id: SessionId) -> Option<Session> {
        self.look(|center| center.session(id).cloned())
    }

    fn commit(&self, command: Command) -> Answer<'_, bool> {
        Box::pin(async move { self.available().map(|()| self.apply(command)).is_ok() })
    }

    fn tell_agent(&self, id: &AgentId, message: Message) {
        let mut running = lock(&self.agents.running);
        if let Some(actor) = running.remove(id).or_else(|| self.agents.start(id))
            && actor.send_message(message).is_ok()
        {
            running.insert(id.clone(), actor);
        }
    }
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use tandem_center::{AgentCommand, CommandId};
    use tandem_node::actors::agent::{Desk, DeskId, Notice};
    use tandem_settings::config::Config;
    use tokio::time::{Instant, sleep};

    use super::*;

    const SESSION: SessionId = SessionId(7);

    fn ana() -> AgentId {
        AgentId::parse("ana").unwrap()
    }

    /// With a way to open connections that said hello in a given second.
    fn signed_in() -> (Arc<MemoryBackend>, impl Fn(u64) -> Desk) {
        let config = Config::parse("[[agent]]\nid = 'ana'", "test.toml".as_ref()).unwrap();
        let backend = MemoryBackend::new(config.directory(BTreeMap::new())).unwrap();
        let sign_in = AgentCommand::SignIn { session: SESSION, node: MemoryBackend::NODE };
        backend.apply(sign_in.by(ana(), CommandId::parse("1").unwrap())).unwrap();
        let (host, start) = (backend.clone(), Instant::now());
        let id =
            move |second| DeskId { session: SESSION, opened: start + Duration::from_secs(second) };
        (backend, move |second| Desk::attach(host.clone(), ana(), id(second)))
    }

    /// Waits until the actor has handled what was sent to it, or has died.
    async fn flush(backend: &MemoryBackend) {
        tokio::task::yield_now().await;
        let (reply, done) = tokio::sync::oneshot::channel();
        let unknown = DeskId { session: SessionId(0), opened: Instant::now() };
        backend.tell_agent(&ana(), Message::Detach(unknown, reply.into()));
        let _may_have_died = done.await;
    }

    /// Each dropped desk holds a weak reference until its end is reported.
    async fn is_lost(backend: &Arc<MemoryBackend>) -> bool {
        while Arc::weak_count(backend) > 1 {
            sleep(Duration::from_millis(5)).await;
        }
        flush(backend).await;
        backend.session(SESSION).unwrap().deadline().is_some()
    }

    #[tokio::test]
    async fn a_session_is_taken_over_and_only_its_last_connection_gives_it_up() {
        let (backend, open) = signed_in();
        let (old, new, slow) = (open(0), open(2), open(1));
        for mut desk in [old, slow] {
            assert_eq!(desk.notice().await, Notice::Displaced);
        }
        assert!(!is_lost(&backend).await);
        drop(new);
        assert!(is_lost(&backend).await);
    }

    #[tokio::test]
    async fn a_loss_during_an_election_is_reported_afterwards_unless_the_desk_is_back() {
        for comes_back in [false, true] {
            let (backend, open) = signed_in();
            backend.set_leader(false);
            drop(open(0));
            flush(&backend).await;
            let _desk = comes_back.then(|| open(1));
            backend.set_leader(true);
            assert_eq!(is_lost(&backend).await, !comes_back);
        }
    }

    #[tokio::test]
    async fn a_desk_and_its_end_survive_the_death_of_the_actor() {
        let (backend, open) = signed_in();
        let mut desk = open(0);
        backend.tell_agent(&ana(), Message::Panic);
        assert!(!is_lost(&backend).await);
        backend
            .apply(Command::SessionLost { session: SESSION, node: MemoryBackend::NODE })
            .unwrap();
        assert_eq!(desk.notice().await, Notice::Probe);
        desk.answered();
        assert!(!is_lost(&backend).await);
        backend.tell_agent(&ana(), Message::Panic);
        drop(desk);
        assert!(is_lost(&backend).await);
    }
}
