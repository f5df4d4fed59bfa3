//! A desk on the product's own client, to measure when it leaves a lost site.

use std::time::{Duration, Instant};

use anyhow::Context as _;
use tandem_client::{Client, News, Options};
use tokio::sync::watch;
use tokio::time::timeout;

use super::config::{ADMINISTRATOR, PASSWORD};

const SIGNED_IN_WITHIN: Duration = Duration::from_secs(40);

/// A signed-in desk. It leaves when it is dropped.
#[derive(Debug)]
pub(crate) struct MovingDesk {
    _client: Client,
    connections: watch::Receiver<Vec<(Instant, bool)>>,
}

impl MovingDesk {
    /// Signs in at this node, and learns the others from it.
    pub(crate) async fn open(server: &str) -> anyhow::Result<Self> {
        let options = Options::new(&[server], ADMINISTRATOR, PASSWORD);
        let (client, mut news) = Client::start(Options { sign_in: Some(true), ..options });
        let (log, mut connections) = watch::channel(Vec::new());
        tokio::spawn(async move {
            while let Some(news) = news.next().await {
                if let News::Connected { welcome, .. } = news {
                    log.send_modify(|log| log.push((Instant::now(), welcome.resumed)));
                }
            }
        });
        timeout(SIGNED_IN_WITHIN, connections.changed())
            .await
            .context("a desk cannot sign in")??;
        Ok(Self { _client: client, connections })
    }

    /// When it connected again, and whether it kept its session.
    pub(crate) fn moves(self) -> Vec<(Instant, bool)> {
        self.connections.borrow()[1..].to_vec()
    }
}
