//! Finds out at once whether a peer's process is gone, without waiting for its link to dial again.

use std::io::ErrorKind;
use std::net::TcpStream;
use std::sync::{Arc, PoisonError};
use std::time::Duration;

use tandem_cluster::NodeId;

use super::super::presence::moment;
use super::common::Common;

/// The pause before each attempt, in milliseconds. A dying process may close a connection before its listener.
const PAUSES_MS: [u64; 2] = [1, 15];

const TIMEOUT: Duration = Duration::from_millis(100);

/// Reports a refusal to the inbox. Anything else proves nothing.
pub(super) fn probe(common: &Common, node: NodeId) {
    let addresses = &common.present.addresses;
    let address = addresses.lock().unwrap_or_else(PoisonError::into_inner).get(&node).copied();
    let Some(address) = address.filter(|_| !common.is_stopped()) else { return };
    for pause in PAUSES_MS {
        std::thread::sleep(Duration::from_millis(pause));
        let began = moment();
        let connected = TcpStream::connect_timeout(&address, TIMEOUT);
        if connected.is_err_and(|error| error.kind() == ErrorKind::ConnectionRefused) {
            common.inbox.refused(node, began);
            return common.inbox.unreachable(node);
        }
    }
}

/// A new leader counts only the refusals that it met as the leader, so it asks again.
pub(crate) fn repeat_refused(common: &Arc<Common>) {
    let refusing = common.present.machine().refusing();
    for node in refusing {
        let common = Arc::clone(common);
        // Without a thread, the link finds out a little later.
        drop(
            std::thread::Builder::new()
                .name("probe".to_owned())
                .spawn(move || probe(&common, node)),
        );
    }
}
