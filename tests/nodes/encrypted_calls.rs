//! SIP over TLS and SRTP with real phones, through a takeover, and what is refused because it would be in clear.

mod moving;
mod trunks;

use std::net::{SocketAddr, UdpSocket};
use std::time::Duration;

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use tandem_http::https::authority;
use tandem_media::srtp::{Keys, PROTECTED_BYTES_MAX, Session};

use crate::networks::cluster_on_the_public_net_with;
use crate::support::capture::Capture;
use crate::support::cluster::{Cluster, others};
use crate::support::line::{Line, Message};
use crate::support::linphone::Linphone;
use crate::support::network::{Network, OUTSIDE};
use crate::support::person::{A_MINUTE, Person};
use crate::support::softphone::Softphone;
use crate::support::{fresh_directory, wait_until};

const NUMBER: &str = "13800138000";

/// Three nodes that accept TLS, and the authority of their certificate.
fn cluster_with_tls(sip: &str) -> (Cluster, std::path::PathBuf) {
    let names = (1..=3).map(|node| format!("198.51.100.1{node}")).collect();
    let made = authority::make(&fresh_directory("tls"), &names).unwrap();
    let sections = format!(
        "[https]\nplain = true\ncertificate = {:?}\nkey = {:?}\n[sip]\ntls_port = 5061\n{sip}\n",
        made.certificate, made.key
    );
    (cluster_on_the_public_net_with(|text| text.replacen("[sip]\n", &sections, 1)), made.authority)
}

#[test]
fn baresip_and_linphone_talk_through_a_takeover_and_nothing_can_be_read_on_any_link() {
    let mut net = Network::lay();
    let capture = Capture::start(&net);
    let (mut cluster, authority) = cluster_with_tls("require_tls = true");
    let leader = cluster.leader();
    let [carrier, other] = others(leader);
    let tls = SocketAddr::new(cluster.sip(carrier).ip(), 5061);
    let (office, outside) = (net.host("198.51.100.30"), net.host("198.51.100.31"));
    // At another node than the call, so that its SIP also passes between nodes.
    let ben = Linphone::encrypted_on(
        &office,
        ("ben", &cluster.sip(other).ip().to_string()),
        &authority,
        1_500.0,
    );
    let mut caller = Softphone::of_caller_on(&outside, NUMBER, tls, "tls", 700.0);
    wait_until("ben is registered", A_MINUTE, || {
        cluster.metric(carrier, "tandem_sip_registrations") == Some(1.0)
    });
    caller.types(&format!("/dial sip:at-ben@{tls};transport=tls\n"));
    caller.hears(1_500.0, true);
    ben.hears(700.0, true);

    cluster.nodes[carrier - 1].kill();
    cluster.wait_for_owned_call(&[leader, other]);
    caller.hears(1_500.0, true);
    ben.hears(700.0, true);
    caller.types("/hold\n");
    ben.hears(700.0, false);
    caller.types("/resume\n");
    ben.hears(700.0, true);
    caller.types("/hangup\n");
    wait_until("ben is released", A_MINUTE, || ben.said("ended"));

    let mut plain = Line::new(OUTSIDE, cluster.sip(other));
    plain.calls("in-clear", "echo", "");
    plain.is_told(403);
    drop(cluster);
    // baresip 1.0 itself sends its last RTCP packet in clear, with its account as the CNAME item.
    let account = format!("sip:{NUMBER}@{tls}");
    let seen =
        capture.finish().replace(&format!("\u{1}{}{account}", char::from(account.len() as u8)), "");
    assert!(
        seen.contains("sip:in-clear@") && seen.contains("403 TLS Required"),
        "the capture sees SIP"
    );
    for secret in [NUMBER, "inline:", "Digest ", "sip:ben@"] {
        let found = seen.match_indices(secret).map(|(at, _)| {
            &seen[seen.floor_char_boundary(at.saturating_sub(120))
                ..seen.floor_char_boundary(at + 60)]
        });
        assert_eq!(found.take(5).collect::<Vec<_>>(), [""; 0], "{secret} was sent in clear");
    }
}

#[test]
fn whichever_of_a_plain_and_an_encrypted_phone_answers_is_heard() {
    let mut net = Network::lay();
    let (cluster, _) = cluster_with_tls("");
    let hosts = [30, 31, 32].map(|host| net.host(&format!("198.51.100.{host}")));
    let admin = Person::at(cluster.http(1), "admin");
    let mut phones = [(0, "tls", 5061), (1, "udp", 5060)].map(|(host, transport, port)| {
        let phone = Softphone::manual_on(
            &hosts[host],
            "ben",
            SocketAddr::new(cluster.sip(1).ip(), port),
            transport,
            1_500.0,
        );
        wait_until("it is registered", A_MINUTE, || {
            admin.gets("registrations").to_string().contains(&hosts[host].address)
        });
        phone
    });
    let mut caller = Softphone::of_caller_on(&hosts[2], NUMBER, cluster.sip(1), "udp", 700.0);
    for (call, phone) in phones.iter_mut().enumerate() {
        caller.types(&format!("/dial sip:at-ben@{}\n", cluster.sip(1)));
        wait_until("it rings", A_MINUTE, || phone.calls_offered() > call);
        phone.types("/accept\n");
        phone.hears(700.0, true);
        caller.hears(1_500.0, true);
        caller.types("/hangup\n");
        cluster.wait_for_calls(1, 0);
    }
}

/// The audio of a scripted caller, which can skip ahead as if hours had passed.
struct Audio {
    socket: UdpSocket,
    session: Session,
    sequence: u16,
}

impl Audio {
    /// Sends until the echo comes, and returns its SSRC.
    fn echo(&mut self, sample: u8) -> [u8; 4] {
        let mut buffer = [0; PROTECTED_BYTES_MAX];
        wait_until("the echo comes", A_MINUTE, || {
            self.sequence = self.sequence.wrapping_add(1);
            let time = (u32::from(self.sequence) * 160).to_be_bytes();
            let packet =
                [&[0x80, 0][..], &self.sequence.to_be_bytes(), &time, b"ssrc", &[sample; 160]]
                    .concat();
            // It fails while the node is down.
            drop(self.socket.send(self.session.protect(&packet, &mut buffer).unwrap()));
            self.socket.recv(&mut buffer).is_ok_and(|length| {
                self.session.unprotect(&mut buffer[..length]).unwrap();
                buffer[12..172] == [sample; 160]
            })
        });
        buffer[8..12].try_into().unwrap()
    }
}

fn offer(key: u8) -> String {
    format!(
        "v=0\r\no=- 1 {key} IN IP4 127.0.0.201\r\ns=-\r\nc=IN IP4 127.0.0.201\r\nt=0 0\r\nm=audio 4000 RTP/SAVP 0\r\n\
             a=crypto:1 AES_CM_128_HMAC_SHA1_32 inline:{}\r\n",
        STANDARD.encode([key; 30])
    )
}

fn keys(ours: u8, answer: &Message) -> Keys {
    let theirs = &answer.body().split_once("inline:").unwrap().1[..40];
    Keys {
        send: [ours; 30],
        receive: STANDARD.decode(theirs).unwrap().try_into().unwrap(),
        tag_bytes: 4,
        mki_bytes: 0,
    }
}

#[test]
fn a_call_survives_its_node_after_many_rollovers_and_cannot_be_made_plain() {
    let trunk = "\n[[trunk]]\nname = 'sbc'\naddress = 'sip:127.0.0.201'\nsources = ['127.0.0.201']\nsrtp = 'optional'\n";
    let mut cluster = Cluster::start_with("127.0.37.1", 15, |_, text| text + trunk);
    let leader = cluster.leader();
    let [carrier, other] = others(leader);
    let socket = UdpSocket::bind("127.0.0.201:4000").unwrap();
    let mut line = Line::new("127.0.0.201", cluster.sip(carrier));
    line.calls(NUMBER, "echo", &offer(1));
    let answer = line.is_told(200);
    line.acks("");
    socket.connect(answer.audio()).unwrap();
    socket.set_read_timeout(Some(Duration::from_millis(20))).unwrap();
    let mut audio = Audio { socket, session: Session::new(keys(1, &answer), 0), sequence: 0 };
    for sample in 0..30 {
        audio.sequence = audio.sequence.wrapping_add(30_000);
        audio.echo(sample);
    }
    let before = audio.echo(0x40);

    // The port reports these after the rollover, so the trunk's error shows that the counter is committed.
    (0..60).for_each(|_| drop(audio.socket.send(&[[0x80, 0], [1, 1]].concat().repeat(40))));
    let admin = Person::at(cluster.http(other), "admin");
    wait_until("the operator is told", A_MINUTE, || {
        admin.gets("trunks").to_string().contains("cannot be decrypted")
    });
    cluster.nodes[carrier - 1].kill();
    assert_ne!(audio.echo(0x41), before, "the same key must go on with another SSRC");

    let plain = line.sdp("sendrecv");
    line.reinvites(&plain);
    line.is_told(488);
    line.acks_refusal();
    line.reinvites(&offer(9));
    audio.session.set_keys(keys(9, &line.is_told(200)));
    line.acks("");
    audio.echo(0x42);
    line.hangs_up();
}
