//! Reads a node's metrics as a program on its machine does.

use std::io::{self, Read as _, Write as _};
use std::net::{Ipv4Addr, SocketAddr, TcpStream};
use std::time::Duration;

use rustix::net::sockopt::{Timeout, set_socket_timeout};
use rustix::net::{AddressFamily, SocketFlags, SocketType, bind, connect, socket_with};

/// The request comes from loopback, whichever of this machine's addresses the node listens on.
pub fn metrics(node: SocketAddr) -> io::Result<String> {
    super::super::HAS_ASKED.set(true);
    let socket = socket_with(AddressFamily::INET, SocketType::STREAM, SocketFlags::CLOEXEC, None)?;
    // The first also limits how long it takes to connect.
    set_socket_timeout(&socket, Timeout::Send, Some(Duration::from_secs(2)))?;
    set_socket_timeout(&socket, Timeout::Recv, Some(super::A_MINUTE))?;
    bind(&socket, &SocketAddr::from((Ipv4Addr::LOCALHOST, 0)))?;
    connect(&socket, &node)?;
    let (mut stream, mut answer) = (TcpStream::from(socket), String::new());
    stream.write_all(b"GET /metrics HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n")?;
    stream.read_to_string(&mut answer)?;
    Ok(answer)
}
