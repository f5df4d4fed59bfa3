//! Where the nodes and the parties of a drill are.
//!
//! Only counts addresses; binds none.

use std::net::Ipv4Addr;

use super::means::Means;

/// Nodes of the cluster under test.
pub(crate) const NODES: usize = 3;

/// The last byte of the first node's address, and how far behind it the parties' are.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Addresses {
    pub(crate) first: u8,
    pub(crate) means: Means,
    /// Whether the nodes have `failover = "fast"`.
    pub(crate) is_fast: bool,
}

/// How far a node's service address is from its machine's, where they differ.
const SERVICE: u8 = 3;

/// The public address of the trunk outside the cloud. Each round has its own network there.
pub(crate) const TRUNK: Ipv4Addr = Ipv4Addr::new(203, 0, 113, 2);

impl Addresses {
    /// Node 0, 1 or 2: its machine, for the cluster and the API.
    pub(crate) fn node(self, node: usize) -> Ipv4Addr {
        self.at_site(node, self.at(node as u8))
    }

    /// Where its calls are. In the cloud, its public address.
    pub(crate) fn service(self, node: usize) -> Ipv4Addr {
        if self.means == Means::Cloud {
            return Ipv4Addr::new(198, 51, 100, self.first.saturating_add(node as u8));
        }
        self.at_site(
            node,
            self.at(node as u8 + if self.means.has_machines() { SERVICE } else { 0 }),
        )
    }

    /// All that the parties stand on.
    pub(crate) fn of_parties(self) -> [Ipv4Addr; 3] {
        [self.callers(), self.callees(), self.web()]
    }

    pub(crate) fn callers(self) -> Ipv4Addr {
        self.at(10)
    }

    pub(crate) fn callees(self) -> Ipv4Addr {
        self.at(11)
    }

    /// The web service.
    pub(crate) fn web(self) -> Ipv4Addr {
        self.at(12)
    }

    /// What those at home are seen by.
    pub(crate) fn router(self) -> Ipv4Addr {
        self.at(13)
    }

    /// The same host in the subnet of a node, where each has its own.
    pub(crate) fn at_site(self, node: usize, address: Ipv4Addr) -> Ipv4Addr {
        let [a, b, c, d] = address.octets();
        if self.means == Means::Sites {
            Ipv4Addr::new(a, b + 1 + node as u8, c, d)
        } else {
            address
        }
    }

    fn at(self, behind: u8) -> Ipv4Addr {
        let [a, b, c, _] = self.means.network(self.first).octets();
        Ipv4Addr::new(a, b, c, self.first.saturating_add(behind))
    }
}
