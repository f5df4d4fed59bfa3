//! The route netlink messages that add, delete and list addresses (rtnetlink(7)).
//!
//! `netlink-packet-route` encodes and decodes them, and [`super::route_socket`] sends them.

use std::net::IpAddr;
use std::time::Duration;

use netlink_packet_core::{
    DecodeError, Emitable as _, NLM_F_ACK, NLM_F_CREATE, NLM_F_DUMP, NLM_F_DUMP_INTR,
    NLM_F_REPLACE, NLM_F_REQUEST, NetlinkBuffer, NetlinkDeserializable, NetlinkHeader,
    NetlinkMessage, NetlinkPayload, NlasIterator, ParseableParametrized as _,
};
use netlink_packet_route::address::{
    AddressAttribute, AddressCacheInfo, AddressFlags, AddressHeader, AddressMessage,
};
use netlink_packet_route::{AddressFamily, RouteNetlinkMessage};

/// The kernel's value for an unlimited lifetime.
const FOREVER: u32 = u32::MAX;

/// The size of `struct ifaddrmsg`, which the attributes follow.
const ADDRESS_HEADER_BYTES: usize = 8;

/// An address of a network interface, as the kernel lists it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct InterfaceAddress {
    /// The address.
    pub address: IpAddr,
    /// The length of its prefix. A service address has the full length, /32 or /128.
    pub prefix: u8,
    /// The interface's index.
    pub interface: u32,
    /// Its remaining lifetime. None if that is unlimited.
    pub left: Option<Duration>,
    /// When it was added, in hundredths of a second since boot. A renewal does not change this, so
    /// a new value shows that the address was gone for a while.
    pub(super) added: u32,
}

/// One message from the kernel.
#[derive(Debug, PartialEq, Eq)]
pub(super) enum Reply {
    /// An entry of the list.
    Address(InterfaceAddress),
    /// The end of the list.
    Done {
        /// The list changed while it was read.
        is_interrupted: bool,
    },
    /// The result of a request: 0 or an `errno`.
    Status(i32),
}

/// The prefix length of a single host.
pub(super) fn host_prefix(address: IpAddr) -> u8 {
    match address {
        IpAddr::V4(_) => 32,
        IpAddr::V6(_) => 128,
    }
}

/// Adds the address or renews its lifetime, which is rounded up to whole seconds.
pub(super) fn put(
    sequence: u32,
    interface: u32,
    address: IpAddr,
    lifetime: Option<Duration>,
) -> Vec<u8> {
    let mut times = AddressCacheInfo::default();
    times.ifa_valid = lifetime.map_or(FOREVER, |lifetime| {
        let seconds = lifetime.as_millis().div_ceil(1_000);
        u32::try_from(seconds).unwrap_or(FOREVER).max(1)
    });
    // An IPv6 address whose preferred lifetime is over is valid, but no connection chooses it as its
    // source (RFC 4862 §5.5.4). Otherwise the node's own connections would move with the address.
    times.ifa_preferred = if address.is_ipv4() { times.ifa_valid } else { 0 };
    let mut message = host_address(interface, address);
    message.attributes.push(AddressAttribute::CacheInfo(times));
    if address.is_ipv6() {
        // Duplicate address detection would take a second, and the kernel of a frozen former holder
        // would still answer it. A single host needs no route for its prefix.
        let flags = AddressFlags::NoDad | AddressFlags::NoPrefixRoute;
        message.attributes.push(AddressAttribute::Flags(flags));
    }
    let flags = NLM_F_ACK | NLM_F_CREATE | NLM_F_REPLACE;
    request(sequence, flags, RouteNetlinkMessage::NewAddress(message))
}

/// Deletes the address, if it has the prefix that [`put`] gives it.
pub(super) fn delete(sequence: u32, interface: u32, address: IpAddr) -> Vec<u8> {
    request(sequence, NLM_F_ACK, RouteNetlinkMessage::DelAddress(host_address(interface, address)))
}

/// Lists the addresses of all interfaces.
pub(super) fn list(sequence: u32) -> Vec<u8> {
    request(sequence, NLM_F_DUMP, RouteNetlinkMessage::GetAddress(AddressMessage::default()))
}

fn host_address(interface: u32, address: IpAddr) -> AddressMessage {
    let mut message = AddressMessage::default();
    message.header.family =
        if address.is_ipv4() { AddressFamily::Inet } else { AddressFamily::Inet6 };
    message.header.prefix_len = host_prefix(address);
    message.header.index = interface;
    message.attributes = vec![AddressAttribute::Local(address), AddressAttribute::Address(address)];
    message
}

fn request(sequence: u32, flags: u16, body: RouteNetlinkMessage) -> Vec<u8> {
    let mut message =
        NetlinkMessage::new(NetlinkHeader::default(), NetlinkPayload::InnerMessage(body));
    message.header.flags = NLM_F_REQUEST | flags;
    message.header.sequence_number = sequence;
    let mut bytes = Vec::new();
    message.emit(&mut bytes).expect("a request has less than a hundred bytes");
    bytes
}

/// The replies in a datagram to the request with this sequence number. Reading stops at a message
/// whose length is wrong.
pub(super) fn read(mut datagram: &[u8], sequence: u32) -> Vec<Reply> {
    let mut replies = Vec::new();
    while let Ok(buffer) = NetlinkBuffer::new(datagram) {
        if buffer.sequence_number() == sequence {
            replies.extend(NetlinkMessage::parse_buffer(&buffer).ok().and_then(reply));
        }
        let length = (buffer.length() as usize).next_multiple_of(4);
        datagram = datagram.get(length..).unwrap_or_default();
    }
    replies
}

fn reply(message: NetlinkMessage<InterfaceAddress>) -> Option<Reply> {
    if let NetlinkPayload::InnerMessage(address) = message.payload {
        Some(Reply::Address(address))
    } else if let NetlinkPayload::Error(error) = &message.payload {
        Some(Reply::Status(error.code.saturating_neg()))
    } else {
        let is_interrupted = message.header.flags & NLM_F_DUMP_INTR != 0;
        matches!(message.payload, NetlinkPayload::Done(_)).then_some(Reply::Done { is_interrupted })
    }
}

/// Parses each attribute by itself. [`AddressMessage`] would refuse the whole address if the name of
/// its interface is not UTF-8.
impl NetlinkDeserializable for InterfaceAddress {
    fn deserialize(_: &NetlinkHeader, payload: &[u8]) -> Result<Self, DecodeError> {
        let header = AddressHeader::parse(payload)?;
        let attributes = NlasIterator::new(&payload[ADDRESS_HEADER_BYTES..])?
            .filter_map(|bytes| AddressAttribute::parse_with_param(&bytes, header.family).ok());
        let (mut address, mut left, mut added) = (None, None, 0);
        for attribute in attributes {
            // On a point-to-point link, `Address` is the peer's. Other IPv6 addresses have no `Local`.
            if let AddressAttribute::Local(local) = attribute {
                address = Some(local);
            } else if let AddressAttribute::Address(other) = attribute {
                address.get_or_insert(other);
            } else if let AddressAttribute::CacheInfo(times) = attribute {
                let seconds = times.ifa_valid;
                left = (seconds != FOREVER).then(|| Duration::from_secs(seconds.into()));
                added = times.cstamp;
            }
        }
        let address = address.ok_or_else(|| DecodeError::invalid_ip_address(0))?;
        Ok(Self { address, prefix: header.prefix_len, interface: header.index, left, added })
    }
}

#[cfg(test)]
#[cfg(target_endian = "little")]
mod tests {
    use std::net::{Ipv4Addr, Ipv6Addr};

    use super::*;

    const V4: IpAddr = IpAddr::V4(Ipv4Addr::new(10, 77, 0, 101));

    #[test]
    fn an_ipv4_address_is_put_with_its_lifetime_as_the_kernel_reads_it() {
        let message = put(7, 3, V4, Some(Duration::from_secs(2)));
        #[rustfmt::skip]
        let expected = [
            60, 0, 0, 0,  20, 0,  0x05, 0x05,  7, 0, 0, 0,  0, 0, 0, 0, // request, ack, replace, create
            2, 32, 0, 0,  3, 0, 0, 0,                                   // IPv4, /32, interface 3
            8, 0, 2, 0,  10, 77, 0, 101,                                // local
            8, 0, 1, 0,  10, 77, 0, 101,                                // address
            20, 0, 6, 0,  2, 0, 0, 0,  2, 0, 0, 0,  0, 0, 0, 0,  0, 0, 0, 0, // preferred 2, valid 2
        ];
        assert_eq!(message, expected);
    }

    #[test]
    fn an_ipv6_address_is_valid_at_once_and_preferred_by_nobody() {
        let address: Ipv6Addr = "fd00:77::101".parse().unwrap();
        let message = put(8, 3, address.into(), Some(Duration::from_millis(1_001)));
        assert_eq!(message.len(), 16 + 8 + 20 + 20 + 20 + 8);
        assert_eq!(message[16..18], [10, 128]);
        assert_eq!(message[64..76], [20, 0, 6, 0, 0, 0, 0, 0, 2, 0, 0, 0]);
        assert_eq!(message[84..], [8, 0, 8, 0, 0x02, 0x02, 0, 0]);
    }

    #[test]
    fn without_a_lifetime_the_address_stays() {
        let message = put(7, 3, V4, None);
        assert_eq!(message[44..52], [0xff; 8]);
    }

    #[test]
    fn deleting_names_interface_prefix_and_address() {
        #[rustfmt::skip]
        let expected = [
            40, 0, 0, 0,  21, 0,  0x05, 0,  9, 0, 0, 0,  0, 0, 0, 0,
            2, 32, 0, 0,  3, 0, 0, 0,
            8, 0, 2, 0,  10, 77, 0, 101,
            8, 0, 1, 0,  10, 77, 0, 101,
        ];
        assert_eq!(delete(9, 3, V4), expected);
    }

    #[test]
    fn a_list_is_read_to_its_end() {
        let mut datagram = put(5, 3, V4, Some(Duration::from_secs(2)));
        // NLMSG_DONE, with the flags NLM_F_MULTI and NLM_F_DUMP_INTR.
        datagram.extend([20, 0, 0, 0, 3, 0, 0x12, 0, 5, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0]);
        let listed = InterfaceAddress {
            address: V4,
            prefix: 32,
            interface: 3,
            left: Some(Duration::from_secs(2)),
            added: 0,
        };
        assert_eq!(
            read(&datagram, 5),
            [Reply::Address(listed), Reply::Done { is_interrupted: true }]
        );
        assert_eq!(read(&datagram, 6), [], "an answer to somebody else");
    }

    #[test]
    fn a_refusal_carries_the_error_number() {
        // NLMSG_ERROR, the negative error number, and a copy of the request.
        let mut refusal = vec![60, 0, 0, 0, 2, 0, 0, 0, 4, 0, 0, 0, 0, 0, 0, 0];
        refusal.extend((-1_i32).to_ne_bytes().into_iter().chain(delete(4, 3, V4)));
        assert_eq!(read(&refusal, 4), [Reply::Status(1)]);
    }

    #[test]
    fn an_address_is_listed_even_if_the_name_of_its_interface_is_not_utf_8() {
        let plain = put(5, 3, V4, None);
        let mut labelled = [&plain[..], &[8, 0, 3, 0, 0xcd, 0xf8, b'0', 0]].concat();
        labelled[0] += 8;
        assert_eq!(read(&plain, 5).len(), 1);
        assert_eq!(read(&labelled, 5), read(&plain, 5));
    }

    #[test]
    fn a_datagram_cut_or_changed_anywhere_is_read_without_a_panic() {
        let whole = put(5, 3, V4, Some(Duration::from_secs(2)));
        for length in 0..whole.len() {
            assert_eq!(read(&whole[..length], 5), [], "cut at {length}");
        }
        for at in 0..whole.len() {
            for value in [0, 1, 3, 5, 0x7f, 0xff] {
                let mut changed = whole.clone();
                changed[at] = value;
                assert!(read(&changed, 5).len() <= 1, "byte {at} became {value}");
            }
        }
    }
}
