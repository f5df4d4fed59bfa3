//! Keeps a flood of new calls from pushing other SIP messages out of the kernel's buffer.
//!
//! Each address has two UDP sockets, and a classic BPF program chooses one for each datagram (socket(7),
//! `SO_ATTACH_REUSEPORT_CBPF`). The priority socket gets responses, requests in our dialogs, datagrams of other nodes, and
//! requests for emergency numbers. Both are read alike, so a wrong choice costs only the protection.

use std::sync::Arc;

use nix::libc::{
    BPF_ABS, BPF_ALU, BPF_AND, BPF_B, BPF_IMM, BPF_IND, BPF_JEQ, BPF_JMP, BPF_LD, BPF_LDX, BPF_RET,
    BPF_W, sock_filter, sock_fprog,
};
use nix::sys::socket::{setsockopt, sockopt};

use super::MARK;
use super::udp::Udp;

/// The sockets, in the order in which they were bound.
const ORDINARY: u32 = 0;
const PRIORITY: u32 = 1;

/// Where `sip:` begins after `INVITE `, `ACK `, `INFO ` and `REFER `, and after the other methods of these lengths.
const URI_OFFSETS: [u32; 4] = [7, 4, 5, 6];

/// The user of our Contact is `CALL.LEG`. A call's id has so many hexadecimal digits.
const CALL_ID_DIGITS: [u32; 2] = [15, 16];

/// The kernel limits a program's size. Further numbers are read from the ordinary socket.
const NUMBERS_MAX: usize = 64;

/// Attaches the program to both sockets of an address, in place of an earlier one.
pub(super) fn steer(socket: &Udp, numbers: &[Arc<str>]) {
    let mut filter = program(numbers);
    let program = sock_fprog { len: filter.len() as u16, filter: filter.as_mut_ptr() };
    if let Err(error) = setsockopt(socket, sockopt::AttachReusePortCbpf, &program) {
        tracing::warn!(%error, "the kernel cannot keep emergency calls apart from a flood of other calls");
    }
}

fn program(numbers: &[Arc<str>]) -> Vec<sock_filter> {
    let to_priority = statement(BPF_RET, PRIORITY);
    let mut program = vec![statement(BPF_LD | BPF_W | BPF_ABS, 0)];
    for start in [*b"SIP/", MARK] {
        program.extend([if_equal(u32::from_be_bytes(start), 0, 1), to_priority]);
    }
    // X becomes the offset of the Request-URI's user.
    for (offset, tests_left) in URI_OFFSETS.into_iter().zip((0..URI_OFFSETS.len() as u8).rev()) {
        program.extend([
            statement(BPF_LDX | BPF_IMM, offset + 4),
            statement(BPF_LD | BPF_W | BPF_ABS, offset),
            if_equal(u32::from_be_bytes(*b"sip:"), 3 * tests_left + 1, 0),
        ]);
    }
    program.push(statement(BPF_RET, ORDINARY));
    for digits in CALL_ID_DIGITS {
        program.extend([
            statement(BPF_LD | BPF_B | BPF_IND, digits),
            if_equal(b'.'.into(), 0, 3),
            statement(BPF_LD | BPF_B | BPF_IND, digits + 2),
            if_equal(b'@'.into(), 0, 1),
            to_priority,
        ]);
    }
    // Some phones send the key that ends the number, as `%23`.
    let users =
        numbers.iter().take(NUMBERS_MAX).flat_map(|it| [format!("{it}@"), format!("{it}%")]);
    for user in users {
        let (mut start, mut mask) = ([0; 4], [0; 4]);
        for (at, byte) in user.bytes().take(4).enumerate() {
            (start[at], mask[at]) = (byte, 0xff);
        }
        program.extend([
            statement(BPF_LD | BPF_W | BPF_IND, 0),
            statement(BPF_ALU | BPF_AND, u32::from_be_bytes(mask)),
            if_equal(u32::from_be_bytes(start), 0, 1),
            to_priority,
        ]);
    }
    program.push(statement(BPF_RET, ORDINARY));
    program
}

fn statement(code: u32, k: u32) -> sock_filter {
    sock_filter { code: code as u16, jt: 0, jf: 0, k }
}

/// Skips `then` instructions if the accumulator has this value, and `otherwise` if not.
fn if_equal(value: u32, then: u8, otherwise: u8) -> sock_filter {
    sock_filter { jt: then, jf: otherwise, ..statement(BPF_JMP | BPF_JEQ, value) }
}

#[cfg(test)]
mod tests {
    use tandem_center::{CallId, LegNumber};
    use tokio::io::Interest;

    use super::super::udp::bind_udp;
    use super::*;
    use crate::actors::call::LegNames;

    #[tokio::test]
    async fn new_calls_have_a_socket_of_their_own() {
        let (ordinary, priority) = bind_udp("127.0.0.48:0".parse().unwrap(), false).unwrap();
        steer(&ordinary, &["112".into(), "15".into(), "+1911".into()]);
        let contact =
            |node: u64| LegNames::derive(CallId(node << 56), 1, LegNumber(1)).contact_user;
        let sender = std::net::UdpSocket::bind("127.0.0.48:0").unwrap();
        for (start, is_priority) in [
            ("INVITE sip:1000@127.0.211.1".to_owned(), false),
            ("INVITE sip:11234@h".to_owned(), false),
            ("INVITE sip:150@h".to_owned(), false),
            ("ACK sip:1000@h".to_owned(), false),
            ("REGISTER sip:h".to_owned(), false),
            ("SIP/2.0 200 OK".to_owned(), true),
            ("INVITE sip:112@h".to_owned(), true),
            ("INVITE sip:112%23@h".to_owned(), true),
            ("CANCEL sip:15@h".to_owned(), true),
            ("INVITE sip:+1911@h".to_owned(), true),
            (format!("ACK sip:{}@h", contact(1)), true),
            (format!("INFO sip:{}@h", contact(3)), true),
            (format!("PRACK sip:{}@h", contact(200)), true),
        ] {
            let datagram = format!("{start} SIP/2.0\r\nVia: SIP/2.0/UDP h;branch=z9hG4bK\r\n");
            sender.send_to(datagram.as_bytes(), ordinary.get_ref().local_addr().unwrap()).unwrap();
            let receive = |socket: &std::net::UdpSocket| socket.recv(&mut [0; 200]);
            let came_with_priority = tokio::select! {
                _ = ordinary.async_io(Interest::READABLE, receive) => false,
                _ = priority.async_io(Interest::READABLE, receive) => true,
            };
            assert_eq!(came_with_priority, is_priority, "{start}");
        }
    }

    #[tokio::test]
    async fn the_longest_program_is_accepted_and_the_address_is_not_shared() {
        let (ordinary, _priority) = bind_udp("127.0.0.49:0".parse().unwrap(), false).unwrap();
        let mut filter = program(&Vec::from_iter((100..300).map(|it| it.to_string().into())));
        let longest = sock_fprog { len: filter.len() as u16, filter: filter.as_mut_ptr() };
        setsockopt(&ordinary, sockopt::AttachReusePortCbpf, &longest).unwrap();
        let second_node = bind_udp(ordinary.get_ref().local_addr().unwrap(), false);
        assert_eq!(second_node.unwrap_err().kind(), std::io::ErrorKind::AddrInUse);
    }
}
