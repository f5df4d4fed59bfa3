//! Service addresses: taking and releasing the address at which calls reach a node.
//!
//! A node that adopts the calls of another takes its service address, so that far ends notice only a gap. This module has
//! the mechanisms: [`AddressBackend::Loopback`] needs nothing; an [`Interface`] gets an additional address, which is
//! announced to its neighbours; a [`Hook`] runs a program where neither works. The caller decides who holds an address and
//! when: nothing is taken or renewed automatically.
//!
//! Operations block, so they are called on a thread of their own. They can be repeated.
//!
//! Read in this order: this file, [`error`], [`interface`], [`netlink`], [`announcement`], [`announcer`], [`hook`],
//! [`settings`]. Advertised addresses and the choice of an address for a peer are in [`network`], [`names`], [`machine`]
//! and [`advice`].

mod announcement;
mod announcer;
pub mod endpoint;
mod error;
mod hook;
mod interface;
mod link;
pub mod machine;
pub mod names;
mod netlink;
pub mod network;
mod probe;
mod route_socket;
pub mod settings;
pub mod source;

use std::net::{IpAddr, Ipv6Addr};
use std::time::Duration;

pub use error::AddressError;
pub use hook::Hook;
pub use interface::Interface;
pub use netlink::InterfaceAddress;

/// How addresses are moved here.
#[derive(Debug)]
pub enum AddressBackend {
    /// The addresses of 127.0.0.0/8, which every process of the machine binds freely, and ::1.
    Loopback,
    /// Further addresses of a network interface.
    Interface(Interface),
    /// A program that moves addresses: of a cloud, a router, a load balancer.
    Hook(Hook),
}

impl AddressBackend {
    /// Takes the addresses. Afterwards they can be bound, and have been announced once. An address that is already present
    /// is renewed and announced again.
    ///
    /// With a lifetime, an interface keeps them no longer than that without a
    /// [`refresh`](Self::refresh). After an error some may have been taken and others not; take
    /// them again or release them.
    pub fn take(
        &self,
        addresses: &[IpAddr],
        lifetime: Option<Duration>,
    ) -> Result<(), AddressError> {
        match self {
            Self::Loopback => are_loopback(addresses),
            Self::Interface(interface) => interface.take(addresses, lifetime),
            Self::Hook(hook) => hook.take(addresses, lifetime),
        }
    }

    /// Gives the addresses a new lifetime, from now. What has been withdrawn is not taken again:
    /// it may be another node's by now, and [`AddressError::Lapsed`] says so.
    ///
    /// The kernel counts in seconds and withdraws an address up to half a second early, so a
    /// lifetime of two seconds is to be renewed at least once a second.
    pub fn refresh(
        &self,
        addresses: &[IpAddr],
        lifetime: Option<Duration>,
    ) -> Result<(), AddressError> {
        match self {
            Self::Loopback => are_loopback(addresses),
            Self::Interface(interface) => interface.refresh(addresses, lifetime),
            Self::Hook(hook) => hook.refresh(addresses, lifetime),
        }
    }

    /// Whether it is certain that no other machine on the network has these addresses. Only an interface can find that out.
    pub fn is_unclaimed(&self, addresses: &[IpAddr]) -> Result<bool, AddressError> {
        match self {
            Self::Interface(interface) => interface.is_unclaimed(addresses),
            Self::Loopback | Self::Hook(_) => Ok(false),
        }
    }

    /// Releases the addresses. Those that are not present are skipped.
    pub fn release(&self, addresses: &[IpAddr]) -> Result<(), AddressError> {
        match self {
            Self::Loopback => are_loopback(addresses),
            Self::Interface(interface) => interface.release(addresses),
            Self::Hook(hook) => hook.release(addresses),
        }
    }

    /// Waits until all announcements are sent, a tenth of a second at most. Only a process that is about to exit needs this.
    pub fn wait_announced(&self) {
        match self {
            Self::Loopback | Self::Hook(_) => (),
            Self::Interface(interface) => interface.wait_announced(),
        }
    }
}

fn are_loopback(addresses: &[IpAddr]) -> Result<(), AddressError> {
    let is_free = |address: &IpAddr| match address {
        IpAddr::V4(address) => address.is_loopback(),
        IpAddr::V6(address) => *address == Ipv6Addr::LOCALHOST,
    };
    match addresses.iter().find(|address| !is_free(address)) {
        None => Ok(()),
        Some(address) => Err(AddressError::NotLoopback { address: *address }),
    }
}

#[cfg(test)]
mod tests {
    use rustix::io::Errno;

    use super::*;

    #[test]
    fn loopback_addresses_are_there_already() {
        let addresses: Vec<IpAddr> =
            ["127.0.0.11", "127.9.9.9", "::1"].map(|address| address.parse().unwrap()).into();
        let backend = AddressBackend::Loopback;
        backend.take(&addresses, None).unwrap();
        backend.refresh(&addresses, None).unwrap();
        backend.release(&addresses).unwrap();
    }

    #[test]
    fn another_address_is_not_of_the_loopback() {
        let address = "10.77.0.101".parse().unwrap();
        let error = AddressBackend::Loopback.take(&[address], None).unwrap_err();
        assert!(matches!(error, AddressError::NotLoopback { address: other } if other == address));
    }

    #[test]
    fn a_name_that_does_not_exist_is_answered_with_those_that_do() {
        let backend = AddressBackend::Interface(Interface::new("no-such-link"));
        let error = backend.take(&["10.77.0.101".parse().unwrap()], None).unwrap_err();
        let text = error.to_string();
        assert!(text.starts_with("there is no interface \"no-such-link\"; there are "), "{text}");
        assert!(text.contains("lo"), "{text}");
    }

    #[test]
    fn a_missing_permission_says_what_to_do() {
        let what = || "adding 10.77.0.101 to eth0".to_owned();
        let error = AddressError::refused(Errno::PERM.into(), "CAP_NET_ADMIN", what);
        let text = error.to_string();
        assert!(text.starts_with("adding 10.77.0.101 to eth0 needs CAP_NET_ADMIN: "), "{text}");
        assert!(text.contains("AmbientCapabilities=CAP_NET_ADMIN CAP_NET_RAW"), "{text}");
    }
}
