//! What a port does without a lease, and while its call moves: with a lease that the test ends.

#![allow(clippy::unwrap_used, reason = "a test that cannot go on should end")]

use std::net::{IpAddr, Ipv4Addr, UdpSocket};
use std::sync::{Arc, Weak, mpsc};
use std::time::{Duration, Instant};

use tandem_replica::Lease;

use super::{
    CodecKind, CodecSpec, Engine, EngineConfig, Inlet, LocalPeer, PortKey, PortPlan, Source,
};

const HERE: IpAddr = IpAddr::V4(Ipv4Addr::LOCALHOST);
const CALLER: PortKey = PortKey { call: 1, leg: 0 };
const PCMA: CodecSpec = CodecSpec {
    kind: CodecKind::Pcma,
    send_payload_type: 8,
    receive_payload_type: 8,
    ptime_ms: 20,
};
const TIMEOUT: Duration = Duration::from_secs(10);

/// Longer than packets are apart, and shorter than a port is doubted.
const A_MOMENT: Duration = Duration::from_millis(300);

#[test]
fn a_port_that_was_silent_without_a_lease_speaks_when_its_call_is_described_again() {
    let site = Site::on(42_000..=42_009);
    site.opens();
    site.is_heard();
    site.falls_silent();
    site.lease.set(true);
    assert!(!site.hears_within(A_MOMENT), "it is not known yet whose the call is");
    site.is_described();
    site.is_heard();
}

#[test]
fn the_sequence_numbers_of_an_adopted_call_do_not_go_back() {
    let first_sequence = || {
        let (site, mut packet) = (Site::on(42_090..=42_099), [0; 2_048]);
        site.opens();
        site.phone.set_read_timeout(Some(TIMEOUT)).unwrap();
        site.phone.recv(&mut packet).unwrap();
        u16::from_be_bytes([packet[2], packet[3]])
    };
    let (begin, old, new) = (Instant::now(), first_sequence(), first_sequence());
    let frames = begin.elapsed().as_millis() / 20 + 1;
    assert!(u128::from(new.wrapping_sub(old)) <= frames, "from {old} to {new}");
}

#[test]
fn a_port_whose_peer_is_heard_again_before_the_lease_comes_is_silent_till_it_does() {
    let site = Site::on(42_040..=42_049);
    let port = site.opens();
    site.is_heard();
    site.falls_silent();
    // The node that had the call lets go of its address.
    site.is_spoken_to(port);
    assert!(!site.hears_within(A_MOMENT), "it is not known yet whose the call is");
    site.lease.set(true);
    site.is_described();
    site.is_heard();
}

/// A node that was cut off hears again who leads, and needs a second or two for what it missed of the
/// log. Its old ports are where the prompts were then.
#[test]
fn a_port_is_silent_for_as_long_as_a_new_lease_waits_to_be_confirmed() {
    let site = Site::on(42_050..=42_059);
    let port = site.opens();
    site.is_heard();
    site.falls_silent();
    site.lease.wait();
    for _ in 0..5 {
        site.is_spoken_to(port);
        assert!(!site.hears_within(A_MOMENT), "it is not known yet whose the call is");
    }
    site.lease.set(true);
    site.is_described();
    site.is_heard();
}

#[test]
fn a_port_that_is_opened_without_a_lease_is_silent_whoever_it_hears() {
    let site = Site::on(42_010..=42_019);
    site.lease.set(false);
    let port = site.opens();
    site.is_spoken_to(port);
    assert!(!site.hears_within(A_MOMENT), "what its socket had kept is no news of its peer");
    site.lease.set(true);
    site.is_described();
    site.is_heard();
}

#[test]
fn a_call_that_comes_back_at_once_has_its_port_though_that_is_being_closed() {
    let site = Site::on(42_020..=42_029);
    let port = site.opens();
    site.is_heard();
    for _ in 0..50 {
        site.engine.abandon(CALLER);
        site.engine.hold(CALLER, HERE, port);
        site.is_described();
        site.engine.hold(CALLER, HERE, port);
    }
    site.is_heard_anew();
    assert_eq!(site.engine.stats().ports_open, 1);
    assert_eq!(site.engine.stats().pairs_in_use, 1);
}

#[test]
fn a_call_that_comes_here_waits_for_its_port_until_another_one_leaves_it() {
    let site = Site::on(42_030..=42_039);
    let other = site.engine.reserve(HERE).unwrap();
    site.engine.hold(CALLER, HERE, other.rtp_port());
    site.is_described();
    assert!(!site.hears_within(A_MOMENT), "the port is another call's");
    drop(other);
    site.is_heard();
}

#[test]
fn sockets_that_never_got_a_plan_are_released_though_nothing_else_happens() {
    let site = Site::on(42_120..=42_129);
    site.engine.attach(CALLER, site.engine.reserve(HERE).unwrap());
    site.is_done();
    site.engine.close(CALLER);
    let begin = Instant::now();
    while site.engine.stats().pairs_in_use > 0 {
        assert!(begin.elapsed() < TIMEOUT, "the sockets are not released");
        std::thread::sleep(Duration::from_millis(5));
    }
}

#[test]
fn what_another_peer_sent_before_a_port_opened_is_not_heard_but_its_own_peer_is() {
    let (site, former) = (Site::on(42_130..=42_139), UdpSocket::bind((HERE, 0)).unwrap());
    let reservation = site.engine.reserve(HERE).unwrap();
    let port = reservation.local();
    site.engine.attach(CALLER, reservation);
    for (peer, ssrc, packets) in [(&former, 7, 20), (&site.phone, 1, 3)] {
        for sequence in 1..=packets {
            let header = [0x80, 8, 0, sequence, 0, 0, sequence, 0, 0, 0, 0, ssrc];
            peer.send_to(&[&header[..], &[ssrc; 160]].concat(), port).unwrap();
        }
    }
    let remote = Some(site.phone.local_addr().unwrap());
    site.engine.apply(CALLER, PortPlan { source: Source::Echo, remote, ..PortPlan::new(PCMA) });
    site.phone.set_read_timeout(Some(TIMEOUT)).unwrap();
    let heard = std::iter::repeat_with(|| {
        let mut packet = [0; 2_048];
        site.phone.recv(&mut packet).unwrap();
        packet[12]
    });
    assert_eq!(heard.filter(|byte| *byte <= 7).take(3).collect::<Vec<_>>(), [1, 1, 1]);
    former.set_nonblocking(true).unwrap();
    assert!(former.recv(&mut [0; 2_048]).is_err(), "the former peer was answered");
}

/// Passes on what it receives, or refuses it.
struct Local(Option<mpsc::Sender<(Weak<Inlet>, Vec<u8>)>>);

impl LocalPeer for Local {
    fn receive(&self, from: &Arc<Inlet>, packet: &[u8]) -> bool {
        let got = (Arc::downgrade(from), packet.to_vec());
        self.0.as_ref().is_some_and(|sender| sender.send(got).is_ok())
    }
}

#[test]
fn a_peer_in_the_process_talks_without_a_socket_until_the_call_names_another() {
    let site = Site::on(42_100..=42_109);
    let (sender, received) = mpsc::channel();
    let peer: Arc<dyn LocalPeer> = Arc::new(Local(Some(sender)));
    let address = site.phone.local_addr().unwrap();
    let _registered = site.engine.add_local_peer(address, Arc::downgrade(&peer));
    let port = site.opens();
    let inlet = received.recv_timeout(TIMEOUT).unwrap().0;
    assert!(inlet.upgrade().unwrap().is_at((HERE, port).into()));
    assert!(!inlet.upgrade().unwrap().is_at(([127, 0, 0, 2], port).into()), "another node's port");

    let echo = |remote| {
        let plan = PortPlan { source: Source::Echo, remote: Some(remote), ..PortPlan::new(PCMA) };
        site.engine.apply(CALLER, plan);
        site.is_done();
    };
    echo(address);
    for sequence in 1..=3 {
        let header = [0x80, 8, 0, sequence, 0, 0, sequence, 0, 0, 0, 0, 1];
        inlet.upgrade().unwrap().send(&[&header[..], &[sequence; 160]].concat());
    }
    let heard = std::iter::repeat_with(|| received.recv_timeout(TIMEOUT).unwrap().1[12]);
    assert_eq!(heard.filter(|byte| *byte <= 3).take(3).collect::<Vec<_>>(), [1, 2, 3]);
    assert!(!site.hears_within(Duration::from_millis(1)), "the socket was used");

    echo((HERE, 42_199).into());
    assert!(inlet.upgrade().is_none());
}

#[test]
fn what_a_peer_in_the_process_refuses_goes_through_the_socket() {
    let site = Site::on(42_110..=42_119);
    let peer: Arc<dyn LocalPeer> = Arc::new(Local(None));
    let _registered =
        site.engine.add_local_peer(site.phone.local_addr().unwrap(), Arc::downgrade(&peer));
    site.opens();
    site.is_heard();
}

/// An engine whose only port plays music to a phone.
struct Site {
    engine: Engine,
    lease: Lease,
    phone: UdpSocket,
}

impl Site {
    fn on(ports: std::ops::RangeInclusive<u16>) -> Self {
        let lease = Lease::for_ever();
        let config = EngineConfig { ports, lease: lease.clone(), ..EngineConfig::default() };
        let phone = UdpSocket::bind((HERE, 0)).unwrap();
        Self { engine: Engine::start(config, |_| ()).unwrap(), lease, phone }
    }

    fn opens(&self) -> u16 {
        let reservation = self.engine.reserve(HERE).unwrap();
        let port = reservation.rtp_port();
        self.engine.attach(CALLER, reservation);
        self.is_described();
        let begin = Instant::now();
        while self.engine.stats().ports_open == 0 {
            assert!(begin.elapsed() < TIMEOUT, "the port does not open");
            std::thread::yield_now();
        }
        port
    }

    /// The lease ends, and its peer sends nothing here: another node may have it.
    fn falls_silent(&self) {
        self.lease.set(false);
        let silent = Instant::now();
        while self.hears_within(A_MOMENT) {
            assert!(silent.elapsed() < TIMEOUT, "it goes on without a lease");
        }
    }

    /// Who describes it knows what is known under the present lease.
    fn is_described(&self) {
        let clip = super::Clip::from_pcm(&[1_000; 8_000]).unwrap();
        let source = Source::Play { seq: 1, clips: vec![clip], repeat: true, from_ms: 0 };
        let remote = Some(self.phone.local_addr().unwrap());
        let plan = PortPlan { source, remote, ..PortPlan::new(PCMA) };
        self.engine.apply_under(Some(self.lease.confirmed()), vec![(CALLER, plan)]);
    }

    fn is_spoken_to(&self, port: u16) {
        let mut packet = [0_u8; 172];
        (packet[0], packet[1]) = (0x80, 8);
        for _ in 0..10 {
            self.phone.send_to(&packet, (HERE, port)).unwrap();
        }
    }

    fn is_heard(&self) {
        assert!(self.hears_within(TIMEOUT), "nothing is heard");
    }

    /// Waits until the engine has done all that was asked.
    fn is_done(&self) {
        let (done, is_done) = mpsc::channel();
        self.engine.export(CALLER, move |_| done.send(()).unwrap());
        is_done.recv_timeout(TIMEOUT).unwrap();
    }

    /// In a round of the engine after the one that did all that was asked.
    fn is_heard_anew(&self) {
        self.is_done();
        self.phone.set_nonblocking(true).unwrap();
        while self.phone.recv(&mut [0; 2_048]).is_ok() {}
        self.phone.set_nonblocking(false).unwrap();
        self.is_heard();
        self.is_heard();
    }

    fn hears_within(&self, time: Duration) -> bool {
        self.phone.set_read_timeout(Some(time)).unwrap();
        self.phone.recv(&mut [0; 2_048]).is_ok()
    }
}
