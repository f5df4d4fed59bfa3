//! Which of several servers is asked first (RFC 2782).
//!
//! Pure: who draws the lots says so. Knows nothing of where servers come from.

use std::net::SocketAddr;

use serde::{Deserialize, Serialize};
use tandem_sip::wire::Transport;

/// A place that requests can be sent to.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Hop {
    /// The protocol.
    pub transport: Transport,
    /// The address.
    pub address: SocketAddr,
}

/// A server with its addresses, in the order in which they are tried.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Server {
    /// Those with the lowest number are tried first.
    pub(super) priority: u32,
    /// Its share of what comes to those of its priority.
    pub(super) weight: u16,
    /// Where it is.
    pub(super) hops: Vec<Hop>,
}

/// All hops in the order in which they are to be tried this time. `draw(n)` is a lot from 0 to `n`.
pub(super) fn in_order(servers: &[Server], mut draw: impl FnMut(u32) -> u32) -> Vec<Hop> {
    let mut left: Vec<&Server> = servers.iter().collect();
    // Those without weight stand first among equals: they are drawn by a 0 only.
    left.sort_by_key(|server| (server.priority, server.weight > 0));
    let mut hops = Vec::new();
    while let Some(first) = left.first() {
        let equals = left.iter().take_while(|server| server.priority == first.priority).count();
        let total = left[..equals].iter().map(|server| u32::from(server.weight)).sum();
        let lot = if equals == 1 { 0 } else { draw(total) };
        let mut sum = 0;
        let drawn = left[..equals].iter().position(|server| {
            sum += u32::from(server.weight);
            sum >= lot
        });
        hops.extend(&left.remove(drawn.unwrap_or(0)).hops);
    }
    hops
}

#[cfg(test)]
mod tests {
    use super::*;

    fn server(priority: u32, weight: u16, port: u16) -> Server {
        let address = SocketAddr::from(([192, 0, 2, 1], port));
        Server { priority, weight, hops: vec![Hop { transport: Transport::Udp, address }] }
    }

    fn ports(servers: &[Server], lot: u32) -> Vec<u16> {
        let hops = in_order(servers, |total| lot.min(total));
        hops.iter().map(|hop| hop.address.port()).collect()
    }

    #[test]
    fn the_lowest_priority_comes_first_and_equals_by_their_weights_2782() {
        let servers = [server(20, 1, 4), server(10, 60, 1), server(10, 40, 2), server(10, 0, 3)];
        assert_eq!(ports(&servers, 0), [3, 1, 2, 4]);
        assert_eq!(ports(&servers, 60), [1, 2, 3, 4]);
        assert_eq!(ports(&servers, 61), [2, 1, 3, 4]);
        assert!(ports(&[], 0).is_empty());
    }
}
