//! Tells a lost node from a slow one: the client moves only if another node answers and its own does not.
//!
//! Silence alone proves little. The node may be waiting for a commit, or this machine may be busy or offline.

use std::future::pending;
use std::io;
use std::time::Duration;

use futures_util::future::select_ok;
use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};
use tokio::time::{sleep, timeout};

use crate::stream::{connect, host};

/// How long a ping may go unanswered before all nodes are probed.
const PONG_WITHIN: Duration = Duration::from_millis(400);

/// How much later than another node the client's own may answer.
const GRACE: Duration = Duration::from_millis(500);

/// From one round of probes to the next.
const ROUND: Duration = Duration::from_secs(2);

/// The index of the server to move to. Call it with a ping, and drop it when the node says anything.
pub(crate) async fn replacement(own: &str, servers: Vec<String>) -> usize {
    sleep(PONG_WITHIN).await;
    loop {
        if let Ok(found) = timeout(ROUND, round(own, &servers)).await {
            return found;
        }
    }
}

/// Never ends unless there is a reason to move.
async fn round(own: &str, servers: &[String]) -> usize {
    let mut probes = Vec::new();
    for (index, server) in servers.iter().enumerate() {
        if server != own {
            probes.push(Box::pin(async move { probe(server).await.map(|()| index) }));
        }
    }
    let other = async {
        if probes.is_empty() {
            return None;
        }
        let (index, _) = select_ok(probes).await.ok()?;
        sleep(GRACE).await;
        Some(index)
    };
    tokio::select! {
        biased;
        Ok(()) = probe(own) => pending().await,
        Some(index) = other => index,
        else => pending().await,
    }
}

async fn probe(server: &str) -> io::Result<()> {
    let mut stream = connect(server).await?;
    let request =
        format!("GET /healthz HTTP/1.1\r\nHost: {}\r\nConnection: close\r\n\r\n", host(server));
    stream.write_all(request.as_bytes()).await?;
    let mut status = [0; 12];
    stream.read_exact(&mut status).await?;
    // A proxy answers with an error for a node that is gone.
    if status.ends_with(b" 200") { Ok(()) } else { Err(io::ErrorKind::NotConnected.into()) }
}

#[cfg(test)]
mod tests {
    use tokio::net::TcpListener;

    use super::*;

    async fn node(says: &'static str) -> String {
        let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let address = listener.local_addr().unwrap().to_string();
        tokio::spawn(async move {
            let mut open = Vec::new();
            while let Ok((mut stream, _)) = listener.accept().await {
                let _gone = stream.write_all(says.as_bytes()).await;
                open.push(stream);
            }
        });
        address
    }

    #[tokio::test]
    async fn a_client_moves_only_from_a_silent_node_to_one_that_answers() {
        let mut all = Vec::new();
        for says in ["", "", "HTTP/1.1 502", "HTTP/1.1 200", "HTTP/1.1 200"] {
            all.push(node(says).await);
        }
        let (moved, slow, offline) = tokio::join!(
            round(&all[0], &all[..4]),
            timeout(GRACE * 2, round(&all[3], &all)),
            timeout(GRACE * 2, round(&all[0], &all[..3])),
        );
        assert_eq!((moved, slow.ok(), offline.ok()), (3, None, None));
    }
}
