//! Everything that passes the interfaces of the test's own network namespace.

use std::num::NonZero;
use std::os::fd::OwnedFd;
use std::sync::Arc;
use std::thread::{self, JoinHandle};
use std::time::Duration;

use rustix::net::sockopt::{
    Timeout, set_socket_recv_buffer_size, set_socket_recv_buffer_size_force, set_socket_timeout,
};
use rustix::net::{AddressFamily, Protocol, SocketFlags, SocketType, socket_with};

use super::network::Network;

pub struct Capture {
    /// The thread ends when this is dropped.
    running: Arc<()>,
    thread: JoinHandle<Vec<u8>>,
}

impl Capture {
    pub fn start(_: &Network) -> Self {
        let everything = Protocol::from_raw(NonZero::new(u32::from(3_u16.to_be())).unwrap());
        let socket = socket_with(
            AddressFamily::PACKET,
            SocketType::RAW,
            SocketFlags::CLOEXEC,
            Some(everything),
        )
        .unwrap();
        set_socket_timeout(&socket, Timeout::Recv, Some(Duration::from_millis(5))).unwrap();
        enlarge_buffer(&socket);
        let running = Arc::new(());
        let wanted = Arc::downgrade(&running);
        let thread = thread::spawn(move || {
            let (mut all, mut frame) = (Vec::new(), vec![0; 1 << 17]);
            loop {
                match rustix::io::read(&socket, &mut frame[..]) {
                    Ok(length) => all.extend_from_slice(&frame[..length]),
                    Err(_) if wanted.strong_count() == 0 => return all,
                    Err(_) => (),
                }
            }
        });
        Self { running, thread }
    }

    /// All frames, with what is not UTF-8 replaced.
    pub fn finish(self) -> String {
        drop(self.running);
        String::from_utf8_lossy(&self.thread.join().unwrap()).into_owned()
    }
}

/// Makes room for bursts of packets. An ordinary user gets no more than `net.core.rmem_max`.
pub fn enlarge_buffer(socket: &OwnedFd) {
    const BYTES: usize = 256 << 20;
    set_socket_recv_buffer_size_force(socket, BYTES)
        .or_else(|_| set_socket_recv_buffer_size(socket, BYTES))
        .unwrap();
}
