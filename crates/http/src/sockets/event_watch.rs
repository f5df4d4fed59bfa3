//! When a connection reads the event log.
//!
//! Every event wakes every supervisor's connection, so their cost would be supervisors times calls. A page cannot show events
//! that fast anyway, and gets those about other people in batches. Its own person's events are never delayed.

use std::sync::Arc;
use std::time::Duration;

use tandem_center::AgentId;
use tandem_node::events::{EventLog, Follower, Scope};
use tokio::time::{Instant, sleep_until};

/// The shortest time between two batches.
const BATCH_EVERY: Duration = Duration::from_millis(250);

/// Wakes one connection when it should read events.
#[derive(Debug)]
pub(crate) struct EventWatch {
    all: Arc<Follower>,
    /// Only where events are batched.
    own: Option<Arc<Follower>>,
    next_batch: Instant,
}

impl EventWatch {
    /// `page` is the person, if the client is a page.
    pub(crate) fn new(
        log: &EventLog,
        scope: &Scope,
        page: Option<AgentId>,
        has_views: bool,
    ) -> Self {
        let own = page.filter(|_| *scope == Scope::Everything);
        let own = own.map(|agent| log.follow_with(Scope::Agent(agent), has_views));
        Self { all: log.follow_with(scope.clone(), has_views), own, next_batch: Instant::now() }
    }

    /// Ends when it is time to read. Cancelling it loses nothing.
    pub(crate) async fn news(&mut self) {
        let Some(own) = &self.own else { return self.all.news().await };
        let batch = async {
            sleep_until(self.next_batch).await;
            self.all.news().await;
        };
        tokio::select! {
            () = own.news() => (),
            () = batch => (),
        }
        self.next_batch = Instant::now() + BATCH_EVERY;
    }
}
