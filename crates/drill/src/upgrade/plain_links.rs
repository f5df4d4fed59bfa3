//! The claim that upgraded nodes refuse the unencrypted links of version 4, even from a peer that has the secret.

use std::time::Duration;

use tandem_cluster::wire::{Dialing, Purpose, Secret};
use tandem_files::{Asked, PeerKey};
use tandem_settings::clock::unix_ms;
use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};
use tokio::net::TcpStream;

use crate::addresses::{Addresses, NODES};
use crate::config::{CLUSTER_PORT, HTTP_PORT, SECRET};
use crate::judge::Claim;

/// The node number that the drill gives itself.
const GUEST: u64 = 200;

const TIMEOUT: Duration = Duration::from_secs(10);

/// The unencrypted links that the nodes accept now.
pub(super) async fn accepted(addresses: Addresses) -> anyhow::Result<Vec<String>> {
    let client = tandem_outgoing::client(TIMEOUT).direct().build()?;
    let mut found = Vec::new();
    for (ip, node) in (0..NODES).map(|node| (addresses.node(node), node as u64 + 1)) {
        let dialing = Dialing::new(Secret::new(SECRET.into()), GUEST, node, Purpose::Messages)?;
        let mut stream = TcpStream::connect((ip, CLUSTER_PORT)).await?;
        stream.write_all(dialing.hello()).await?;
        let mut answer = [0; Dialing::ANSWER_BYTES];
        if tokio::time::timeout(TIMEOUT, stream.read_exact(&mut answer)).await?.is_ok() {
            stream.write_all(&dialing.prove(&answer)?).await?;
            found.push(format!("node {node} accepts Raft in clear"));
        }
        let asked = Asked { method: "GET", target: "/node/v1/recordings/none", body: &[] };
        let signature = PeerKey::from_secret(SECRET.as_bytes()).sign(GUEST, unix_ms(), &asked);
        let request = client.get(format!("http://{ip}:{HTTP_PORT}{}", asked.target));
        if request.header("authorization", signature).send().await?.status().is_success() {
            found.push(format!("node {node} answers requests for recordings in clear"));
        }
    }
    Ok(found)
}

/// Judges what [`accepted`] has found.
pub(super) fn claim(accepted: Vec<String>) -> Claim {
    Claim::against("unencrypted links are refused at the end, also after a restart", accepted)
}
