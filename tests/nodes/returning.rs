//! A lost node's beats can be back long before its connections. It must not get its calls back until it has caught up.

use std::net::{SocketAddr, TcpListener, TcpStream, UdpSocket};
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering::Relaxed};
use std::time::Duration;
use std::{io, thread};

use crate::support::cluster::Cluster;
use crate::support::line::Line;
use crate::support::wait_until;

const NODE: &str = "127.0.39.13:7000";
const RELAY: &str = "127.0.39.13:7001";
const OPEN: usize = usize::MAX;
const WITHIN: Duration = Duration::from_secs(30);

#[test]
fn a_node_that_hears_beats_but_lacks_the_log_leaves_its_calls_with_their_adopter() {
    let passes = relay();
    let through_relay =
        |node, text: String| if node == 3 { text } else { text.replace(NODE, RELAY) };
    let cluster = Cluster::start_with("127.0.39.1", 15, through_relay);
    let (mut alice, audio) = call(cluster.sip(3));
    let leases = cluster.metric(3, "tandem_leases_total").unwrap();
    passes.store(0, Relaxed);
    cluster.nodes[2].freeze();
    cluster.wait_for_owned_call(&[1, 2]);
    // An entry that is too long for what the relay passes next.
    call(cluster.sip(1)).0.hangs_up();

    passes.store(500, Relaxed);
    cluster.nodes[2].thaw();
    wait_until("it has a new lease", WITHIN, || {
        cluster.metric(3, "tandem_leases_total") > Some(leases)
    });
    let beats = || cluster.metric(3, "tandem_beat_gap_seconds_count").unwrap();
    let before = beats();
    wait_until("it has had time to act on it", WITHIN, || beats() > before + 80.0);
    alice.hears_itself(audio, 0x21);

    passes.store(OPEN, Relaxed);
    wait_until("the call is back", WITHIN, || {
        [1, 2, 3].map(|node| cluster.metric(node, "tandem_calls_owned"))
            == [0.0, 0.0, 1.0].map(Some)
    });
    alice.hears_itself(audio, 0x22);
    alice.hangs_up();
}

fn call(node: SocketAddr) -> (Line, SocketAddr) {
    let mut line = Line::new("127.0.0.201", node);
    let offer = line.sdp("sendrecv");
    line.calls("alice", "echo", &offer);
    let audio = line.is_told(200).audio();
    line.acks("");
    (line, audio)
}

/// The way to node 3. It passes datagrams up to the length that it returns, and holds connections up unless it is [`OPEN`].
fn relay() -> Arc<AtomicUsize> {
    let passes = Arc::new(AtomicUsize::new(OPEN));
    let (socket, limit) = (UdpSocket::bind(RELAY).unwrap(), passes.clone());
    thread::spawn(move || {
        let mut buffer = vec![0; 1 << 16];
        while let Ok(length) = socket.recv(&mut buffer) {
            if length <= limit.load(Relaxed) {
                drop(socket.send_to(&buffer[..length], NODE));
            }
        }
    });
    let (listener, limit) = (TcpListener::bind(RELAY).unwrap(), passes.clone());
    thread::spawn(move || {
        for near in listener.incoming().flatten() {
            let Ok(far) = TcpStream::connect(NODE) else { continue };
            for (mut from, to) in
                [(near.try_clone().unwrap(), far.try_clone().unwrap()), (far, near)]
            {
                let mut gate = Gate(to, limit.clone());
                thread::spawn(move || io::copy(&mut from, &mut gate));
            }
        }
    });
    passes
}

struct Gate(TcpStream, Arc<AtomicUsize>);

impl io::Write for Gate {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        while self.1.load(Relaxed) != OPEN {
            thread::sleep(Duration::from_millis(20));
        }
        self.0.write(bytes)
    }

    fn flush(&mut self) -> io::Result<()> {
        Ok(())
    }
}
