//! The network between sites: a router that delays every packet, and drops those of a site that is lost.
//!
//! It runs in user space, because many kernels of virtual machines and containers have no `netem`.

use std::collections::btree_map::{BTreeMap, Entry};
use std::io::{self, Read as _};
use std::net::{Ipv4Addr, SocketAddr};
use std::sync::atomic::{AtomicU32, Ordering};
use std::sync::{Arc, Weak, mpsc};
use std::time::{Duration, Instant};
use std::{fs, thread};

use socket2::{Domain, Socket, Type};

/// One way, so sites are 50 ms apart as `ping` counts.
const DELAY: Duration = Duration::from_millis(25);

/// Packets on their way. More are dropped.
const PACKETS_MAX: usize = 16_384;

/// From linux/if_ether.h and linux/in.h.
const ETH_P_IP: u16 = 0x0800;
const IPPROTO_RAW: i32 = 255;

/// The router. Its threads end when it is dropped.
#[derive(Debug)]
pub(crate) struct Wan {
    /// An address in the /24 that is lost, or 0.
    lost: Arc<AtomicU32>,
}

impl Wan {
    /// Starts routing in the network namespace of this thread, which must be the router's own.
    pub(crate) fn start() -> io::Result<Self> {
        // A new namespace inherits this, and the kernel would forward each packet at once.
        let forwards = "/proc/sys/net/ipv4/ip_forward";
        if fs::read_to_string(forwards)?.trim() != "0" {
            fs::write(forwards, "0")?;
        }
        let protocol = i32::from(ETH_P_IP.to_be()).into();
        let input = Socket::new(Domain::PACKET, Type::DGRAM, Some(protocol))?;
        input.set_read_timeout(Some(Duration::from_millis(200)))?;
        input.set_recv_buffer_size(8 << 20)?;
        // Both threads inherit this. A router that falls behind on a busy machine would cut off all sites.
        let _refused = rustix::process::setpriority_process(None, -15);
        let lost = Arc::new(AtomicU32::new(0));
        let (watched, (line, delayed)) = (Arc::downgrade(&lost), mpsc::sync_channel(PACKETS_MAX));
        thread::spawn(move || receive(input, &watched, &line));
        thread::spawn(move || {
            send(delayed).inspect_err(|error| tracing::error!(%error, "the router stops"))
        });
        Ok(Self { lost })
    }

    /// Drops everything from and to the subnet of this address, or nothing.
    pub(crate) fn lose(&self, site: Option<Ipv4Addr>) {
        self.lost.store(site.map_or(0, u32::from), Ordering::Relaxed);
    }
}

fn receive(mut input: Socket, lost: &Weak<AtomicU32>, line: &mpsc::SyncSender<(Instant, Vec<u8>)>) {
    let mut buffer = vec![0; 65_536];
    while let Some(lost) = lost.upgrade() {
        let Ok(length @ 20..) = input.read(&mut buffer) else { continue };
        let lost = lost.load(Ordering::Relaxed).to_be_bytes();
        let (from, to) = (&buffer[12..15], &buffer[16..19]);
        if from != to && from != &lost[..3] && to != &lost[..3] {
            let _full = line.try_send((Instant::now() + DELAY, buffer[..length].to_vec()));
        }
    }
}

/// Each host has its own socket: packets for an address that is gone wait for ARP, and fill the socket's buffer.
fn send(delayed: mpsc::Receiver<(Instant, Vec<u8>)>) -> io::Result<()> {
    let mut sockets = BTreeMap::new();
    for (due, mut packet) in delayed {
        finish_checksum(&mut packet);
        let to = SocketAddr::from(([packet[16], packet[17], packet[18], packet[19]], 0));
        if let Entry::Vacant(entry) = sockets.entry(to) {
            entry.insert(Socket::new(
                Domain::IPV4,
                Type::RAW.nonblocking(),
                Some(IPPROTO_RAW.into()),
            )?);
        }
        thread::sleep(due.saturating_duration_since(Instant::now()));
        let _dropped = sockets[&to].send_to(&packet, &to.into());
    }
    Ok(())
}

/// A sender leaves the checksum of TCP and UDP (RFC 1071) to its network card, and a virtual cable has none.
fn finish_checksum(packet: &mut [u8]) {
    let (header, protocol) = (usize::from(packet[0] & 0xf) * 4, packet[9]);
    let at = match protocol {
        6 => header + 16,
        17 => header + 6,
        _ => return,
    };
    let Some(field) = packet.get_mut(at..at + 2) else { return };
    field.fill(0);
    if protocol == 17 {
        return; // UDP may do without one (RFC 768), and most packets are audio.
    }
    let words = packet[12..20].chunks(2).chain(packet[header..].chunks(2));
    let word = |of: &[u8]| usize::from(of[0]) << 8 | usize::from(*of.get(1).unwrap_or(&0));
    let sum = words.map(word).sum::<usize>() + usize::from(protocol) + packet.len() - header;
    packet[at..at + 2].copy_from_slice(&(!((sum % 0xffff) as u16)).to_be_bytes());
}
