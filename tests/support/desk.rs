//! People at their desks: the Rust client over a WebSocket, at one node of a cluster and at the others when
//! that one is lost.

#![allow(clippy::wildcard_enum_match_arm, reason = "a desk waits for one event among all")]

use tandem_client::protocol::{CloseReason, Do, EventView, ResultView};
use tandem_client::{Client, Ended, News, NewsOf, Options};
use tokio::time::timeout;

use super::cluster::{Cluster, others};
use super::person::A_MINUTE;

/// Somebody at work.
pub struct Desk {
    name: &'static str,
    client: Client,
    news: NewsOf,
}

impl Desk {
    pub fn at(cluster: &Cluster, node: usize, name: &'static str) -> Self {
        let servers = [node, others(node)[0], others(node)[1]];
        let servers = servers.map(|node| cluster.http(node).to_string());
        let mut options = Options::new(&servers.each_ref().map(String::as_str), name, name);
        options.sign_in = Some(true);
        let (client, news) = Client::start(options);
        Self { name, client, news }
    }

    pub async fn does(&self, command: Do) -> ResultView {
        let said = format!("{}: {command:?}", self.name);
        self.client.command(command).await.unwrap_or_else(|error| panic!("{said}: {error}"))
    }

    pub async fn is_ready(&self) {
        self.does(Do::Ready { agent: None }).await;
    }

    /// Waits for an event, and passes over others.
    pub async fn sees<T>(&mut self, what: &str, find: impl Fn(&EventView) -> Option<T>) -> T {
        let seen = timeout(A_MINUTE, async {
            loop {
                let news = self.news.next().await.expect("the client goes on");
                let News::Events(events) = news else { continue };
                if let Some(found) = events.events.iter().find_map(&find) {
                    return found;
                }
            }
        });
        seen.await.unwrap_or_else(|_| panic!("{} does not see: {what}", self.name))
    }

    /// Talks, and knows the call.
    pub async fn talks(&mut self) -> String {
        let name = self.name;
        self.sees("established", |event| match event {
            EventView::Established { agent, call, .. } if agent == name => Some(call.id.clone()),
            _ => None,
        })
        .await
    }

    /// A call rings at the desk.
    pub async fn is_offered(&mut self) -> String {
        self.sees("offered", |event| match event {
            EventView::Offered { call, .. } => Some(call.id.clone()),
            _ => None,
        })
        .await
    }

    pub async fn is_sent_home(&mut self) {
        let over = timeout(A_MINUTE, async {
            while let Some(news) = self.news.next().await {
                if let News::Over { why } = news {
                    return why;
                }
            }
            Ended::Stopped
        });
        assert_eq!(over.await.unwrap(), Ended::Closed(CloseReason::ForcedOut));
    }
}
