//! One actor for each background loop of the node and its features.
//!
//! Owns the loop's task: the actor fails when the loop panics, and the loop ends when the actor does. A restart loses
//! nothing, because a [`Worker`] reads what it needs from the log and the rows.

use std::sync::{Arc, Weak};
use std::time::Duration;

use ractor::{Actor, ActorProcessingErr, ActorRef};
use tandem_center::version::OLDEST_SERVED;
use tandem_host::workers::Place;
use tokio::task::{AbortHandle, JoinError};

use crate::node::Node;
use crate::workers::Worker;

/// How often a new member's workers look whether it has caught up.
const CATCH_UP_POLL_EVERY: Duration = Duration::from_millis(50);

/// A message to a worker's actor.
#[derive(Debug)]
pub enum Message {
    /// The loop has ended, or panicked.
    Ended(Result<(), JoinError>),
    /// Makes the actor panic, to test supervision.
    Panic,
}

/// The start arguments of a worker's actor.
#[derive(Debug)]
pub struct Arguments {
    /// The node.
    pub node: Arc<Node>,
    /// The loop.
    pub worker: Worker,
    /// How long it waits before it begins.
    pub pause: Duration,
}

/// The behaviour of a worker.
#[derive(Debug)]
pub struct WorkerActor;

/// The loop's task, which ends with this.
#[derive(Debug)]
pub struct State(AbortHandle);

impl Drop for State {
    fn drop(&mut self) {
        self.0.abort();
    }
}

impl Actor for WorkerActor {
    type Msg = Message;
    type State = State;
    type Arguments = Arguments;

    async fn pre_start(
        &self,
        me: ActorRef<Message>,
        Arguments { node, worker, pause }: Arguments,
    ) -> Result<State, ActorProcessingErr> {
        let live = (worker.place == Place::Outbound).then(|| node.until_live());
        let node: Weak<Node> = Arc::downgrade(&node);
        let task = tokio::spawn(async move {
            tokio::time::sleep(pause).await;
            // A new member reads the log from its beginning, where the tables still have an old form.
            while worker.place != Place::Everywhere
                && node.upgrade().is_some_and(|node| node.version() < OLDEST_SERVED)
            {
                tokio::time::sleep(CATCH_UP_POLL_EVERY).await;
            }
            if let Some(live) = live
                && !live.await
            {
                return;
            }
            worker.run(node).await;
        });
        let state = State(task.abort_handle());
        tokio::spawn(async move { drop(me.send_message(Message::Ended(task.await))) });
        Ok(state)
    }

    async fn handle(
        &self,
        me: ActorRef<Message>,
        message: Message,
        _: &mut State,
    ) -> Result<(), ActorProcessingErr> {
        match message {
            Message::Ended(Err(error)) if error.is_panic() => return Err(error.into()),
            Message::Ended(_) => me.stop(None),
            #[expect(clippy::panic, reason = "the hook that tests of the supervision pull")]
            Message::Panic => panic!("the test hook was pulled"),
        }
        Ok(())
    }
}
