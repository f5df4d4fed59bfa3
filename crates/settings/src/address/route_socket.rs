//! The netlink socket: sends one request about addresses, and waits for its replies with a timeout.

use std::io;
use std::net::IpAddr;
use std::os::fd::OwnedFd;
use std::time::Duration;

use rustix::net::netlink::SocketAddrNetlink;
use rustix::net::sockopt::{Timeout, set_socket_timeout};
use rustix::net::{
    AddressFamily, RecvFlags, SendFlags, SocketFlags, SocketType, recv, sendto, socket_with,
};

use super::netlink::{self, InterfaceAddress, Reply};

/// The kernel replies within microseconds, so a request that takes this long has failed.
const TIMEOUT: Duration = Duration::from_secs(1);

/// The kernel writes lists in pieces of at most this many bytes.
const DATAGRAM_BYTES: usize = 32 * 1024;

/// Listing fails if the machine has more addresses.
const ADDRESSES_MAX: usize = 16_384;

/// How often a list that changes while it is read is read again.
const LIST_ATTEMPTS: usize = 4;

#[derive(Debug)]
pub(super) struct RouteSocket {
    socket: OwnedFd,
    sequence: u32,
}

impl RouteSocket {
    pub(super) fn open() -> io::Result<Self> {
        // `None` is protocol 0, which is NETLINK_ROUTE.
        let flags = SocketFlags::CLOEXEC;
        let socket = socket_with(AddressFamily::NETLINK, SocketType::RAW, flags, None)?;
        set_socket_timeout(&socket, Timeout::Recv, Some(TIMEOUT))?;
        Ok(Self { socket, sequence: 0 })
    }

    /// Adds the address or renews its lifetime.
    pub(super) fn put(
        &mut self,
        interface: u32,
        address: IpAddr,
        lifetime: Option<Duration>,
    ) -> io::Result<()> {
        let sequence = self.next_sequence();
        self.execute(&netlink::put(sequence, interface, address, lifetime))
    }

    /// Deletes the address.
    pub(super) fn delete(&mut self, interface: u32, address: IpAddr) -> io::Result<()> {
        let sequence = self.next_sequence();
        self.execute(&netlink::delete(sequence, interface, address))
    }

    /// The addresses of all interfaces.
    pub(super) fn list(&mut self) -> io::Result<Vec<InterfaceAddress>> {
        for _ in 0..LIST_ATTEMPTS {
            if let Some(list) = self.list_once()? {
                return Ok(list);
            }
        }
        Err(io::Error::other("the list of addresses changes faster than it is read"))
    }

    fn list_once(&mut self) -> io::Result<Option<Vec<InterfaceAddress>>> {
        let sequence = self.next_sequence();
        self.send(&netlink::list(sequence))?;
        let mut list = Vec::new();
        loop {
            for reply in self.receive()? {
                match reply {
                    Reply::Address(_) if list.len() == ADDRESSES_MAX => {
                        return Err(io::Error::other("too many addresses on this machine"));
                    }
                    Reply::Address(listed) => list.push(listed),
                    Reply::Done { is_interrupted } => return Ok((!is_interrupted).then_some(list)),
                    Reply::Status(0) => (),
                    Reply::Status(error) => return Err(io::Error::from_raw_os_error(error)),
                }
            }
        }
    }

    fn execute(&self, request: &[u8]) -> io::Result<()> {
        self.send(request)?;
        loop {
            for reply in self.receive()? {
                match reply {
                    Reply::Status(0) => return Ok(()),
                    Reply::Status(error) => return Err(io::Error::from_raw_os_error(error)),
                    Reply::Address(_) | Reply::Done { .. } => (),
                }
            }
        }
    }

    fn next_sequence(&mut self) -> u32 {
        self.sequence = self.sequence.wrapping_add(1);
        self.sequence
    }

    fn send(&self, request: &[u8]) -> io::Result<()> {
        let kernel = SocketAddrNetlink::new(0, 0);
        sendto(&self.socket, request, SendFlags::empty(), &kernel)?;
        Ok(())
    }

    fn receive(&self) -> io::Result<Vec<Reply>> {
        let mut datagram = vec![0; DATAGRAM_BYTES];
        let (bytes, _) = recv(&self.socket, datagram.as_mut_slice(), RecvFlags::empty())?;
        Ok(netlink::read(&datagram[..bytes], self.sequence))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_kernel_lists_the_loopback_address_and_refuses_an_unknown_interface() {
        let mut kernel = RouteSocket::open().unwrap();
        let list = kernel.list().unwrap();
        let loopback = list.iter().find(|it| it.address == IpAddr::from([127, 0, 0, 1])).unwrap();
        assert_eq!((loopback.prefix, loopback.interface, loopback.left), (8, 1, None));
        let error = kernel.delete(0x7fff_ffff, [192, 0, 2, 1].into()).unwrap_err();
        // Without CAP_NET_ADMIN, the kernel refuses before it looks for the interface.
        let expected = [rustix::io::Errno::NODEV, rustix::io::Errno::PERM].map(Some);
        assert!(expected.contains(&rustix::io::Errno::from_io_error(&error)), "{error}");
    }
}
