//! A blocking TLS connection to another node.
//!
//! `rustls::StreamOwned` is not used, because it reports a failed write only at the next call.

use std::io::{self, BufReader, ErrorKind, Read, Write};
use std::net::TcpStream;
use std::time::Instant;

use rustls::Connection;
use tandem_cluster::identity::Run;

use super::common::HANDSHAKE_TIMEOUT;

/// Read at once from the socket.
const READ_BYTES: usize = 256 * 1024;

pub(crate) struct Stream {
    socket: BufReader<TcpStream>,
    tls: Box<Connection>,
    /// The peer's process, if it has presented a card.
    pub(super) run: Option<Run>,
}

impl Stream {
    /// Completes the TLS handshake. A client's last flight leaves with its first write.
    pub(super) fn secure(socket: TcpStream, mut tls: Connection) -> io::Result<Self> {
        let (mut socket, began) = (BufReader::with_capacity(READ_BYTES, socket), Instant::now());
        while tls.is_handshaking() {
            if began.elapsed() > HANDSHAKE_TIMEOUT {
                return Err(ErrorKind::TimedOut.into());
            }
            send(&mut tls, socket.get_mut())?;
            receive(&mut tls, &mut socket)?;
        }
        Ok(Self { socket, tls: Box::new(tls), run: None })
    }

    pub(crate) fn socket(&self) -> &TcpStream {
        self.socket.get_ref()
    }

    pub(super) fn tls(&self) -> &Connection {
        &self.tls
    }
}

fn send(tls: &mut Connection, socket: &mut TcpStream) -> io::Result<()> {
    while tls.wants_write() {
        uninterrupted(|| tls.write_tls(socket))?;
    }
    Ok(())
}

fn receive(tls: &mut Connection, socket: &mut BufReader<TcpStream>) -> io::Result<()> {
    uninterrupted(|| tls.read_tls(socket))?;
    tls.process_new_packets().map(drop).map_err(|error| {
        // The alert tells the peer why.
        drop(send(tls, socket.get_mut()));
        io::Error::new(ErrorKind::InvalidData, error)
    })
}

/// A socket with a timeout fails with EINTR when a stopped process continues.
fn uninterrupted(mut transfer: impl FnMut() -> io::Result<usize>) -> io::Result<()> {
    loop {
        match transfer() {
            Ok(0) => return Err(ErrorKind::UnexpectedEof.into()),
            Err(error) if error.kind() == ErrorKind::Interrupted => (),
            result => return result.map(drop),
        }
    }
}

impl Read for Stream {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        loop {
            match self.tls.reader().read(buffer) {
                Err(error) if error.kind() == ErrorKind::WouldBlock => {
                    receive(&mut self.tls, &mut self.socket)?;
                }
                result => return result,
            }
        }
    }
}

impl Write for Stream {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        let count = self.tls.writer().write(bytes)?;
        send(&mut self.tls, self.socket.get_mut()).map(|()| count)
    }

    fn flush(&mut self) -> io::Result<()> {
        Ok(())
    }
}
