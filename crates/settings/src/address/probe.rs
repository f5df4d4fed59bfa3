//! Asks the network whether another machine has an IPv4 address (RFC 5227 §2.1).

use std::io;
use std::net::{IpAddr, Ipv4Addr};
use std::os::fd::AsRawFd as _;
use std::time::{Duration, Instant};

use nix::sys::socket::{MsgFlags, bind, sendto};
use socket2::{Domain, Protocol, Socket, Type};

use super::announcement::{ETHERTYPE_ARP, arp_probe, arp_sender};
use super::link::Link;

/// A probe or its answer may be lost.
const PROBES: u32 = 3;

/// A kernel on the same network answers within a millisecond.
const ANSWER_WITHIN: Duration = Duration::from_millis(40);

/// False also where nobody can be asked: without an IPv4 address, or on a link that is not Ethernet.
pub(super) fn is_unclaimed(link: &Link, addresses: &[IpAddr]) -> io::Result<bool> {
    let v4 = |address: &IpAddr| match address {
        IpAddr::V4(address) => Some(*address),
        IpAddr::V6(_) => None,
    };
    let addresses: Vec<Ipv4Addr> = addresses.iter().filter_map(v4).collect();
    let Some(own) = link.hardware().filter(|_| !addresses.is_empty()) else { return Ok(false) };
    let arp = Protocol::from(i32::from(ETHERTYPE_ARP.to_be()));
    let socket = Socket::new(Domain::PACKET, Type::RAW, Some(arp))?;
    bind(socket.as_raw_fd(), &link.place)?;
    socket.set_read_timeout(Some(ANSWER_WITHIN))?;
    let mut frame = [0; 64];
    for _ in 0..PROBES {
        for address in &addresses {
            sendto(socket.as_raw_fd(), &arp_probe(own, *address), &link.place, MsgFlags::empty())?;
        }
        let sent = Instant::now();
        while sent.elapsed() < ANSWER_WITHIN {
            let length = match io::Read::read(&mut &socket, &mut frame) {
                Err(error) if error.kind() == io::ErrorKind::WouldBlock => break,
                length => length?,
            };
            let sender = arp_sender(&frame[..length]);
            if sender.is_some_and(|(holder, address)| holder != own && addresses.contains(&address))
            {
                return Ok(false);
            }
        }
    }
    Ok(true)
}
