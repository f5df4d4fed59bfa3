//! Fetches archived calls for the queries of one node, over one connection that they share.

use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::{Duration, Instant};

use tandem_history::database::{self, Error};
use tandem_postgres_address::Target;
use tandem_records::archive::{Source, Stored};
use tokio::runtime::Handle;
use tokio::time::timeout;
use tokio_postgres::Client;

use crate::table;

/// After this time the connection is given up.
const ANSWER_TIMEOUT: Duration = Duration::from_secs(5);

/// After a failure, queries go without the archive for so long instead of waiting one after the other.
const RETRY_AFTER: Duration = Duration::from_secs(1);

/// The archive as a [`Source`].
#[derive(Clone, Debug)]
pub struct Bodies(Arc<Shared>);

#[derive(Debug)]
struct Shared {
    target: Target,
    runtime: Handle,
    state: Mutex<State>,
    /// Held by whoever connects, so that the others use that connection.
    connecting: tokio::sync::Mutex<()>,
}

#[derive(Clone, Debug)]
enum State {
    Unconnected,
    Connected(Arc<Client>),
    Failed(Instant),
}

impl Bodies {
    /// Within a Tokio runtime, which then does the I/O. It connects when it is first asked.
    #[must_use]
    pub fn new(target: Target) -> Self {
        let (state, connecting) = (Mutex::new(State::Unconnected), tokio::sync::Mutex::new(()));
        Self(Arc::new(Shared { target, runtime: Handle::current(), state, connecting }))
    }
}

impl Shared {
    fn state(&self) -> MutexGuard<'_, State> {
        self.state.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// None just after a failure.
    async fn client(&self) -> Result<Option<Arc<Client>>, Error> {
        let _alone = self.connecting.lock().await;
        let state = self.state().clone();
        match state {
            State::Connected(client) if !client.is_closed() => Ok(Some(client)),
            State::Failed(at) if at.elapsed() < RETRY_AFTER => Ok(None),
            State::Unconnected | State::Connected(_) | State::Failed(_) => {
                let client = Arc::new(database::connect(&self.target).await?);
                *self.state() = State::Connected(Arc::clone(&client));
                Ok(Some(client))
            }
        }
    }

    async fn fetch(self: Arc<Self>, calls: Vec<String>) -> Option<Vec<Stored>> {
        let fetch = async {
            let Some(client) = self.client().await? else { return Ok(None) };
            table::fetch(&client, &calls).await.map(Some)
        };
        let late = |_| Err(Error::Database("does not answer".into()));
        timeout(ANSWER_TIMEOUT, fetch).await.unwrap_or_else(late).unwrap_or_else(|error| {
            tracing::warn!(%error, "archived calls cannot be read");
            *self.state() = State::Failed(Instant::now());
            None
        })
    }
}

impl Source for Bodies {
    /// The work goes on if the query stops waiting, so that one in a hurry still leaves a connection for the next.
    fn fetch(&self, calls: &[String], timeout: Duration) -> Option<Vec<Stored>> {
        let (sender, answer) = std::sync::mpsc::channel();
        let work = Arc::clone(&self.0).fetch(calls.to_vec());
        self.0.runtime.spawn(async move { drop(sender.send(work.await)) });
        answer.recv_timeout(timeout).ok().flatten()
    }
}
