//! How a phone sends and receives SIP: datagrams, or a connection that it opens anew when it is lost.
//!
//! Owns the sockets and the frames of a stream (RFC 3261 §18.3). Never waits: a far end that is frozen
//! holds up nobody.

use std::io::{self, Read, Write};
use std::net::{Ipv4Addr, SocketAddr, UdpSocket};
use std::sync::Arc;
use std::time::{Duration, Instant};

use rustls::{ClientConfig, ClientConnection, StreamOwned};
use socket2::{Domain, Protocol, Socket, Type};

use super::encryption::TLS_PORT;
use super::machines::Home;

/// How soon a phone notices that its connection is gone and opens another one, as one does that sends
/// keep-alives.
const OPENS_AGAIN_AFTER: Duration = Duration::from_millis(200);

/// Bytes that wait for a far end that does not read. Past it they are lost, as on a phone that restarts.
const UNSENT_MAX: usize = 1 << 16;

/// See the file.
#[derive(Debug)]
pub(crate) enum Line {
    Datagrams(UdpSocket),
    Stream(Box<Stream>),
}

/// A phone's connection.
#[derive(Debug)]
pub(crate) struct Stream {
    origin: Origin,
    /// What it calls itself.
    here: SocketAddr,
    /// Keeps the port that it names: nobody else is to be reached there.
    _named: UdpSocket,
    link: Option<(Box<dyn Link>, SocketAddr)>,
    received: Vec<u8>,
    unsent: Vec<u8>,
    /// Where it was connected to, and when it tries again.
    again: Option<(SocketAddr, Instant)>,
}

/// Where and how its connections begin.
#[derive(Debug)]
enum Origin {
    Home(Home),
    Tls(Ipv4Addr, Arc<ClientConfig>),
}

trait Link: Read + Write + Send + std::fmt::Debug {}

impl<T: Read + Write + Send + std::fmt::Debug> Link for T {}

impl Origin {
    fn connect(&self, to: SocketAddr) -> io::Result<Box<dyn Link>> {
        Ok(match self {
            Self::Home(home) => Box::new(home.inside(|ip| connect(ip, to))?),
            Self::Tls(ip, config) => {
                let tls = ClientConnection::new(Arc::clone(config), to.ip().into())
                    .map_err(io::Error::other)?;
                Box::new(StreamOwned::new(tls, connect(*ip, SocketAddr::new(to.ip(), TLS_PORT))?))
            }
        })
    }
}

impl Line {
    pub(crate) fn datagrams(ip: Ipv4Addr) -> io::Result<Self> {
        datagrams(ip).map(Self::Datagrams)
    }

    /// Of a phone at home, where each of its connections begins.
    pub(crate) fn stream(home: Home) -> io::Result<Self> {
        Self::connecting(home.inside(datagrams)?, Origin::Home(home))
    }

    pub(crate) fn tls(ip: Ipv4Addr, config: Arc<ClientConfig>) -> io::Result<Self> {
        Self::connecting(datagrams(ip)?, Origin::Tls(ip, config))
    }

    fn connecting(named: UdpSocket, origin: Origin) -> io::Result<Self> {
        let here = named.local_addr()?;
        let (received, unsent) = (Vec::new(), Vec::new());
        let stream =
            Stream { origin, here, _named: named, link: None, received, unsent, again: None };
        Ok(Self::Stream(Box::new(stream)))
    }

    /// What the phone calls itself.
    pub(crate) fn here(&self) -> io::Result<SocketAddr> {
        match self {
            Self::Datagrams(socket) => socket.local_addr(),
            Self::Stream(stream) => Ok(stream.here),
        }
    }

    /// The name in Via; in a Contact, where it is not the usual one, in small letters.
    pub(crate) fn transport(&self) -> &'static str {
        match self {
            Self::Datagrams(_) => "UDP",
            Self::Stream(stream) if matches!(stream.origin, Origin::Tls(..)) => "TLS",
            Self::Stream(_) => "TCP",
        }
    }

    /// Whether its connection has broken, and no other one has been opened yet.
    pub(crate) fn is_lost(&self) -> bool {
        matches!(self, Self::Stream(stream) if stream.again.is_some())
    }

    /// The next message, and where it came from.
    pub(crate) fn receive(&mut self, buffer: &mut [u8]) -> Option<(usize, SocketAddr)> {
        match self {
            Self::Datagrams(socket) => socket.recv_from(buffer).ok(),
            Self::Stream(stream) => stream.receive(buffer),
        }
    }

    /// Sends a message. What does not leave is lost, as on any network.
    pub(crate) fn send(&mut self, bytes: &[u8], to: SocketAddr) {
        match self {
            Self::Datagrams(socket) => drop(socket.send_to(bytes, to)),
            Self::Stream(stream) => stream.send(bytes, to),
        }
    }
}

/// A socket that nobody waits for.
pub(crate) fn datagrams(ip: Ipv4Addr) -> io::Result<UdpSocket> {
    let socket = UdpSocket::bind((ip, 0))?;
    socket.set_nonblocking(true)?;
    Ok(socket)
}

impl Stream {
    fn send(&mut self, bytes: &[u8], to: SocketAddr) {
        if self.link.is_none() {
            self.open(to);
        }
        if self.unsent.len() + bytes.len() <= UNSENT_MAX {
            self.unsent.extend_from_slice(bytes);
        }
        self.write();
    }

    fn open(&mut self, to: SocketAddr) {
        self.again = None;
        self.received.clear();
        self.link = self.origin.connect(to).ok().map(|socket| (socket, to));
        if self.link.is_none() {
            self.lost(to);
        }
    }

    fn lost(&mut self, to: SocketAddr) {
        self.link = None;
        self.unsent.clear();
        self.again = Some((to, Instant::now() + OPENS_AGAIN_AFTER));
    }

    fn write(&mut self) {
        let Some((socket, to)) = &mut self.link else { return };
        while !self.unsent.is_empty() {
            match socket.write(&self.unsent) {
                Ok(written) => drop(self.unsent.drain(..written)),
                // It is still being connected.
                Err(error) if is_later(&error) => return,
                Err(_) => {
                    let to = *to;
                    return self.lost(to);
                }
            }
        }
    }

    fn receive(&mut self, buffer: &mut [u8]) -> Option<(usize, SocketAddr)> {
        if let Some((to, _)) = self.again.take_if(|(_, at)| *at <= Instant::now()) {
            self.open(to);
            // RFC 5626 §3.5.1: whoever listens hears that it is there.
            self.send(b"\r\n\r\n", to);
        }
        self.write();
        let (socket, to) = self.link.as_mut()?;
        let to = *to;
        match socket.read(buffer) {
            Ok(0) => self.lost(to),
            Ok(length) => self.received.extend_from_slice(&buffer[..length]),
            Err(error) if is_later(&error) => (),
            Err(_) => self.lost(to),
        }
        let length = frame(&mut self.received)?;
        buffer[..length].copy_from_slice(&self.received[..length]);
        self.received.drain(..length);
        Some((length, to))
    }
}

fn is_later(error: &io::Error) -> bool {
    matches!(error.kind(), io::ErrorKind::WouldBlock | io::ErrorKind::NotConnected)
}

fn connect(ip: Ipv4Addr, to: SocketAddr) -> io::Result<Socket> {
    let socket = Socket::new(Domain::IPV4, Type::STREAM, Some(Protocol::TCP))?;
    socket.bind(&SocketAddr::from((ip, 0)).into())?;
    socket.set_nonblocking(true)?;
    match socket.connect(&to.into()) {
        Ok(()) => Ok(socket),
        Err(error)
            if error.raw_os_error() == Some(rustix::io::Errno::INPROGRESS.raw_os_error()) =>
        {
            Ok(socket)
        }
        Err(error) => Err(error),
    }
}

/// The length of the message that the bytes begin with, when it is whole. Keep-alives before it go.
fn frame(bytes: &mut Vec<u8>) -> Option<usize> {
    let blank = bytes.iter().take_while(|byte| matches!(byte, b'\r' | b'\n')).count();
    bytes.drain(..blank);
    let end = bytes.windows(4).position(|four| four == b"\r\n\r\n")? + 4;
    let head = String::from_utf8_lossy(&bytes[..end]).to_ascii_lowercase();
    let length =
        head.lines().find_map(|line| line.strip_prefix("content-length:")?.trim().parse().ok());
    let whole = end + length.unwrap_or(0);
    (bytes.len() >= whole).then_some(whole)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_message_of_a_stream_is_taken_when_it_is_whole() {
        let mut bytes = b"\r\n\r\nBYE x SIP/2.0\r\nContent-Length: 2\r\n\r\na".to_vec();
        assert_eq!(frame(&mut bytes), None);
        bytes.extend_from_slice(b"bSIP/2.0 200 OK\r\n");
        let length = frame(&mut bytes).unwrap();
        assert!(bytes[..length].ends_with(b"\r\n\r\nab"));
    }
}
