//! Which connection carries a message, which one is closed when there are too many, and when a socket has a backlog.

use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};

use super::*;

struct Nobody;

impl Inbound for Nobody {
    fn message(&self, _: Result<Message, Malformed>, _: Peer) {}

    fn unreachable(&self, _: &str, _: Peer) {}
}

fn peer(local: SocketAddr, remote: SocketAddr) -> Peer {
    Peer { transport: Transport::Tcp, remote, local, connection: None }
}

async fn in_time<T>(what: impl Future<Output = T>) -> T {
    tokio::time::timeout(Duration::from_secs(5), what).await.expect("it happens in time")
}

#[tokio::test]
async fn what_leaves_by_tcp_leaves_from_the_address_that_its_call_lives_on() {
    let listener = TcpListener::bind("127.0.0.41:0").await.unwrap();
    let remote = listener.local_addr().unwrap();
    let (sockets, inbound) = (SipSockets::new(false, None, Dscp::CS3), Arc::new(Nobody));
    let mut streams = Vec::new();
    for (local, open) in [("127.0.0.42:5060", 1), ("127.0.0.43:5060", 2)] {
        let local: SocketAddr = local.parse().unwrap();
        for word in ["one", "two"] {
            sockets.send(&peer(local, remote), word.into(), &inbound);
        }
        let (mut stream, from) = in_time(listener.accept()).await.unwrap();
        assert_eq!(from.ip(), local.ip());
        let mut words = [0; 6];
        in_time(stream.read_exact(&mut words)).await.unwrap();
        assert_eq!(&words, b"onetwo", "both by the same connection");
        assert_eq!(sockets.connections(), open);
        // Open, so that the next address could use it.
        streams.push(stream);
    }
}

#[tokio::test]
async fn who_has_opened_a_connection_is_reached_by_it_from_each_address() {
    let (sockets, inbound) = (SipSockets::new(false, None, Dscp::CS3), Arc::new(Nobody));
    let opened = sockets.open(&["127.0.0.44:0".parse().unwrap()]).unwrap();
    let _reading = sockets.read(&inbound);
    let mut phone = in_time(TcpStream::connect(opened[0])).await.unwrap();
    in_time(async {
        while sockets.connections() == 0 {
            tokio::task::yield_now().await;
        }
    })
    .await;
    let elsewhere = "127.0.0.45:5060".parse().unwrap();
    sockets.send(&peer(elsewhere, phone.local_addr().unwrap()), b"one".to_vec(), &inbound);
    let mut word = [0; 3];
    in_time(phone.read_exact(&mut word)).await.unwrap();
    assert_eq!(&word, b"one");
}

#[tokio::test]
async fn a_message_for_a_lost_connection_does_not_reach_the_next_phone_at_its_address() {
    let (sockets, inbound) = (SipSockets::new(false, None, Dscp::CS3), Arc::new(Nobody));
    let opened = sockets.open(&["127.0.0.47:0".parse().unwrap()]).unwrap();
    let _reading = sockets.read(&inbound);
    let mut phone = in_time(TcpStream::connect(opened[0])).await.unwrap();
    phone.write_all(b"\r\n\r\n").await.unwrap();
    in_time(phone.read_exact(&mut [0; 2])).await.unwrap();
    let id = *sockets.connections.lock().unwrap().keys().next().unwrap();
    let own = Peer { connection: Some(id), ..peer(opened[0], phone.local_addr().unwrap()) };
    let former = Peer { connection: Some(id.wrapping_sub(1)), ..own };

    assert_eq!([&former, &own].map(|peer| sockets.is_connected(peer)), [false, true]);
    sockets.send(&former, b"key".to_vec(), &inbound);
    sockets.send(&own, b"own".to_vec(), &inbound);
    let mut word = [0; 3];
    in_time(phone.read_exact(&mut word)).await.unwrap();
    assert_eq!(&word, b"own");
}

/// Sockets with room for so many connections, and where a phone connects.
fn room_for(connections_max: usize, address: &str) -> (Arc<SipSockets>, SocketAddr, Reading) {
    let sockets = SipSockets::new(false, None, Dscp::CS3);
    let mut sockets = Arc::into_inner(sockets).unwrap();
    sockets.connections_max = connections_max;
    let sockets = Arc::new(sockets);
    let opened = sockets.open(&[address.parse().unwrap()]).unwrap();
    let reading = sockets.read(&Arc::new(Nobody));
    (sockets, opened[0], reading)
}

async fn is_closed(stream: &mut TcpStream) -> bool {
    matches!(in_time(stream.read(&mut [0; 8])).await, Ok(0) | Err(_))
}

#[tokio::test]
async fn a_stranger_who_says_nothing_gives_way_to_the_next_and_a_phone_does_not() {
    let (_sockets, node, _reading) = room_for(2, "127.0.82.1:0");
    let mut phone = TcpStream::connect(node).await.unwrap();
    phone.write_all(b"\r\n\r\n").await.unwrap();
    let mut pong = [0; 2];
    in_time(phone.read_exact(&mut pong)).await.unwrap();
    let mut stranger = TcpStream::connect(node).await.unwrap();
    // Accepted in their order.
    let mut another = TcpStream::connect(node).await.unwrap();
    assert!(is_closed(&mut stranger).await, "the stranger gives way");
    another.write_all(b"\r\n\r\n").await.unwrap();
    in_time(another.read_exact(&mut pong)).await.unwrap();
    let mut late = TcpStream::connect(node).await.unwrap();
    assert!(is_closed(&mut late).await, "all places are taken by phones");
    phone.write_all(b"\r\n\r\n").await.unwrap();
    in_time(phone.read_exact(&mut pong)).await.unwrap();
}

/// Sends a new datagram for each one that is read, so that the socket never runs empty.
struct Flood {
    sender: std::net::UdpSocket,
    is_banned: bool,
    read: AtomicU64,
    backlogs: Mutex<Vec<Duration>>,
}

impl Inbound for Flood {
    fn message(&self, _: Result<Message, Malformed>, _: Peer) {}

    fn unreachable(&self, _: &str, _: Peer) {}

    fn is_banned(&self, _: SocketAddr) -> bool {
        self.read.fetch_add(1, Ordering::Relaxed);
        self.sender.send(b"more").unwrap();
        self.is_banned
    }

    fn backlog(&self, lasted: Duration) {
        self.backlogs.lock().unwrap().push(lasted);
    }
}

#[tokio::test]
async fn a_socket_that_never_runs_empty_reports_a_backlog_unless_the_sender_is_banned() {
    for is_banned in [false, true] {
        let sockets = SipSockets::new(false, None, Dscp::CS3);
        let opened = sockets.open(&["127.0.0.46:0".parse().unwrap()]).unwrap();
        let sender = std::net::UdpSocket::bind("127.0.0.46:0").unwrap();
        sender.connect(opened[0]).unwrap();
        for _ in 0..64 {
            sender.send(b"first").unwrap();
        }
        let (read, backlogs) = (AtomicU64::new(0), Mutex::default());
        let flood = Arc::new(Flood { sender, is_banned, read, backlogs });
        let _reading = sockets.read(&flood);
        let longest = || flood.backlogs.lock().unwrap().iter().copied().max();
        in_time(async {
            while flood.read.load(Ordering::Relaxed) < 2_000
                || !is_banned && longest() < Some(Duration::from_millis(20))
            {
                tokio::task::yield_now().await;
            }
        })
        .await;
        assert_eq!(longest().is_none(), is_banned);
    }
}
