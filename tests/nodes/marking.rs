//! DSCP marks, SRTP keys with an MKI, and pinned X.509 v1 certificates.

use std::collections::BTreeSet;
use std::fs;
use std::io::{Read as _, Write as _};
use std::net::{TcpListener, TcpStream, UdpSocket};
use std::num::NonZero;
use std::path::Path;
use std::process::Command;
use std::sync::Arc;
use std::time::Duration;

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use rustix::net::{AddressFamily, Protocol, SocketFlags, SocketType, socket_with};
use rustls::pki_types::pem::PemObject as _;
use rustls::pki_types::{CertificateDer, PrivateKeyDer};
use rustls::sign::{CertifiedKey, SingleCertAndKey};
use rustls::version::{TLS12, TLS13};
use rustls::{ServerConfig, ServerConnection, StreamOwned, SupportedProtocolVersion};
use tandem_center::version::NEWEST;
use tandem_center::{LegNumber, Wire};
use tandem_media::srtp::{Keys, PROTECTED_BYTES_MAX, Session};
use tandem_node::actors::call::CommittedLeg;

use crate::support::capture::enlarge_buffer;
use crate::support::cluster::{Cluster, others};
use crate::support::inside::Inside;
use crate::support::line::{Line, Message};
use crate::support::network::Network;
use crate::support::person::A_MINUTE;
use crate::support::{Node, fresh_directory, wait_until};

const ECHO: &str = "[[number]]\nnumber = 'echo'\necho = true\n";

/// The IP version, the kind and the mark of a packet that the node has sent.
fn mark_of(packet: &[u8]) -> Option<(u8, &'static str, u8)> {
    let (version, field, protocol, ports) = match packet[0] >> 4 {
        4 => (4, packet[1], packet[9], packet.get(20..24)?),
        6 => (6, packet[0] << 4 | packet[1] >> 4, packet[6], packet.get(40..44)?),
        _ => return None,
    };
    let port = |at: usize| u16::from_be_bytes([ports[at], ports[at + 1]]);
    let kind = match (protocol, port(0), port(2)) {
        (17, 5060, _) => "SIP over UDP",
        (6, 5060, _) => "accepted TCP",
        (6, _, 5090) => "opened TCP",
        (17, 20_000..20_100, _) => "audio",
        _ => return None,
    };
    Some((version, kind, field >> 2))
}

#[test]
fn audio_and_sip_are_marked_over_ipv4_and_ipv6_udp_and_tcp() {
    for (sip_key, media_key, sip, audio) in [("", "", 24, 46), ("dscp = 40", "dscp = 0", 40, 0)] {
        let _network = Network::lay();
        let all = Protocol::from_raw(NonZero::new(u32::from(3_u16.to_be())).unwrap());
        let flags = SocketFlags::CLOEXEC | SocketFlags::NONBLOCK;
        let capture =
            socket_with(AddressFamily::PACKET, SocketType::DGRAM, flags, Some(all)).unwrap();
        enlarge_buffer(&capture);
        let _trunks = ["127.0.0.1:5090", "[::1]:5090"].map(|at| TcpListener::bind(at).unwrap());
        let file = fresh_directory("marks").join("node.toml");
        let config = format!(
            "[sip]\nudp = ['127.0.0.1:5060', '[::1]:5060']\ntcp = []\n{sip_key}\n[http]\nlisten = '127.0.0.1:8080'\n\
             [media]\nrtp_port_min = 20000\nrtp_port_max = 20099\n{media_key}\n{ECHO}\
             [[trunk]]\nname = 'four'\nprefix = '4'\naddress = 'sip:127.0.0.1:5090;transport=tcp'\nprobe_seconds = 1\n\
             [[trunk]]\nname = 'six'\nprefix = '6'\naddress = 'sip:[::1]:5090;transport=tcp'\nprobe_seconds = 1\n"
        );
        fs::write(&file, config).unwrap();
        let _node = Node::start(&file, "127.0.0.1:8080");
        let _callers = [("127.0.0.1", "IP4"), ("::1", "IP6")].map(|(ip, family)| {
            let node = (ip.parse::<std::net::IpAddr>().unwrap(), 5060).into();
            let mut line = Line::new(ip, node);
            let offer = line.sdp("sendrecv").replace("IP4", family);
            line.calls("ana", "echo", &offer);
            line.is_told(200);
            line.acks("");
            let mut stream = TcpStream::connect(node).unwrap();
            stream.write_all(b"\r\n\r\n").unwrap();
            stream.read_exact(&mut [0; 2]).unwrap();
            (line, stream)
        });
        let kinds =
            [("SIP over UDP", sip), ("accepted TCP", sip), ("opened TCP", sip), ("audio", audio)];
        let expected: BTreeSet<_> =
            kinds.into_iter().flat_map(|(kind, mark)| [(4, kind, mark), (6, kind, mark)]).collect();
        let (mut seen, mut packet) = (BTreeSet::new(), [0; 64]);
        wait_until("each kind of packet is seen", A_MINUTE, || {
            while rustix::io::read(&capture, &mut packet).is_ok() {
                seen.extend(mark_of(&packet));
            }
            seen.len() >= expected.len()
        });
        assert_eq!(seen, expected);
    }
}

/// Made by `srtp_protect_mki` and `srtp_protect_rtcp_mki` of libsrtp 2.5.0, with a key of 30 sevens and the MKI 1 in 4 bytes.
#[test]
fn packets_of_libsrtp_with_an_mki_are_decrypted() {
    let keys = Keys { send: [0; 30], receive: [7; 30], tag_bytes: 10, mki_bytes: 4 };
    let plain: [&[u8]; 2] = [b"\x80\0\0\x01\0\0\0\0ssrcsome audio", b"\x80\xc9\0\x02ssrcmore"];
    let protected = [
        "800000010000000073737263bc2e636ed05490c2aada00000001637fafa980266a63c8de",
        "80c9000273737263520496b980000001000000013c950d41de70d09c79fe",
    ];
    for (hex, plain) in protected.into_iter().zip(plain) {
        let byte = |at| u8::from_str_radix(&hex[at..at + 2], 16).unwrap();
        let mut packet: Vec<u8> = (0..hex.len()).step_by(2).map(byte).collect();
        for length in 0..packet.len() {
            assert!(Session::new(keys, 0).unprotect(&mut packet[..length]).is_err());
        }
        let length = Session::new(keys, 0).unprotect(&mut packet).unwrap();
        assert_eq!(packet[..length], *plain);
    }
}

const SBC: &str = "\n[[trunk]]\nname = 'sbc'\naddress = 'sip:127.0.61.30'\nsources = ['127.0.61.30']\nsrtp = 'required'\n";

fn calls_with_an_mki(node: std::net::SocketAddr) -> (Line, Message) {
    let mut line = Line::new("127.0.61.30", node);
    let offer = format!(
        "v=0\r\no=- 1 1 IN IP4 127.0.61.30\r\ns=-\r\nc=IN IP4 127.0.61.30\r\nt=0 0\r\nm=audio 4000 RTP/SAVP 0\r\n\
         a=crypto:1 AES_CM_128_HMAC_SHA1_80 inline:{}|2^31|1:2\r\n",
        STANDARD.encode([7; 30])
    );
    line.calls("0301234", "echo", &offer);
    let answer = line.is_told(200);
    line.acks("");
    (line, answer)
}

#[test]
fn a_call_whose_key_has_an_mki_is_heard_before_and_after_a_takeover() {
    let mut cluster = Cluster::start_with("127.0.61.2", 15, |_, text| text + SBC);
    let [owner, _] = others(cluster.leader());
    let socket = UdpSocket::bind("127.0.61.30:4000").unwrap();
    socket.set_read_timeout(Some(Duration::from_millis(20))).unwrap();
    let (_line, answer) = calls_with_an_mki(cluster.sip(owner));
    let theirs = answer.body().split_once("inline:").unwrap().1.lines().next().unwrap();
    let receive = STANDARD.decode(theirs).unwrap().try_into().unwrap();
    let mut session = Session::new(Keys { send: [7; 30], receive, tag_bytes: 10, mki_bytes: 0 }, 0);
    let (mut sequence, mut buffer) = (0_u16, [0; PROTECTED_BYTES_MAX]);
    let mut echo = |sample: u8| {
        wait_until("the echo comes", A_MINUTE, || {
            sequence += 1;
            let time = (u32::from(sequence) * 160).to_be_bytes();
            let packet =
                [&[0x80, 0][..], &sequence.to_be_bytes(), &time, b"ssrc", &[sample; 160]].concat();
            let (body, tag) = session.protect(&packet, &mut buffer).unwrap().split_at(packet.len());
            socket.send_to(&[body, &[0, 1], tag].concat(), answer.audio()).unwrap();
            socket.recv(&mut buffer).is_ok_and(|length| {
                session.unprotect(&mut buffer[..length]).unwrap();
                buffer[12..172] == [sample; 160]
            })
        });
    };
    echo(0x21);
    cluster.nodes[owner - 1].kill();
    echo(0x22);
}

#[test]
fn a_leg_keeps_its_mki_in_every_version_and_its_released_bytes() {
    let node = Inside::start("127.0.61.31", &format!("{ECHO}{SBC}"), &[]);
    let _call = calls_with_an_mki(node.sip());
    let wire =
        node.looks_at(|center| center.calls().next().unwrap().legs[&LegNumber::FIRST].wire.clone());
    let mki =
        |wire: &Wire| CommittedLeg::decode(wire).unwrap().agreed.unwrap().srtp.unwrap().mki_bytes;
    let mut leg = CommittedLeg::decode(&wire).unwrap();
    let released = leg.encode(5);
    assert_eq!([mki(&leg.encode(NEWEST)), mki(&released)], [Some(2); 2]);
    leg.agreed.as_mut().unwrap().srtp.as_mut().unwrap().mki_bytes = None;
    assert_eq!(leg.encode(5), released);
}

/// Writes `NAME.key`, and `NAME.pem` as gateways have it: self-signed, of version 1, without a host name.
fn make_certificate(folder: &Path, name: &str, kind: &str) {
    let openssl = |words: String| {
        let done =
            Command::new("openssl").args(words.split(' ')).current_dir(folder).output().unwrap();
        assert!(done.status.success(), "{done:?}");
        String::from_utf8_lossy(&[done.stdout, done.stderr].concat()).into_owned()
    };
    // From 3.2 on, OpenSSL writes version 1 only when it is asked to.
    let has_option = openssl("req -help".to_owned()).contains("-x509v1");
    let version = if has_option { "-x509v1" } else { "-x509" };
    openssl(format!(
        "req {version} -config /dev/null -newkey {kind} -nodes -subj /CN=gateway -keyout {name}.key -out {name}.pem"
    ));
    assert!(openssl(format!("x509 -in {name}.pem -text")).contains("Version: 1 "));
}

/// The first bytes that a node sends to a TLS server with this certificate and key.
fn first_bytes(
    listener: &TcpListener,
    version: &'static SupportedProtocolVersion,
    (certificate, key): (&Path, &Path),
) -> std::io::Result<[u8; 6]> {
    let provider = Arc::new(tandem_tls::provider());
    let key = provider.key_provider.load_private_key(PrivateKeyDer::from_pem_file(key).unwrap());
    let chain = vec![CertificateDer::from_pem_file(certificate).unwrap()];
    let identity = SingleCertAndKey::from(CertifiedKey::new(chain, key.unwrap()));
    let config = ServerConfig::builder_with_provider(provider).with_protocol_versions(&[version]);
    let config = config.unwrap().with_no_client_auth().with_cert_resolver(Arc::new(identity));
    let mut accepted = None;
    listener.set_nonblocking(true).unwrap();
    wait_until("the node connects", A_MINUTE, || {
        accepted = listener.accept().ok();
        accepted.is_some()
    });
    let (stream, mut bytes) = (accepted.unwrap().0, [0; 6]);
    stream.set_read_timeout(Some(A_MINUTE)).unwrap();
    let connection = ServerConnection::new(Arc::new(config)).unwrap();
    StreamOwned::new(connection, stream).read_exact(&mut bytes).map(|()| bytes)
}

#[test]
fn a_pinned_version_1_certificate_is_accepted_only_from_the_holder_of_its_key() {
    let folder = fresh_directory("pinned");
    let curve = "ec -pkeyopt ec_paramgen_curve:P-256";
    for (name, kind) in [("rsa", "rsa:2048"), ("ec", curve), ("other", curve)] {
        make_certificate(&folder, name, kind);
    }
    let file = |name: &str, ending: &str| folder.join(format!("{name}.{ending}"));
    // What is pinned, what the server shows, and what it signs with.
    let cases = [["rsa"; 3], ["ec"; 3], ["ec", "ec", "other"], ["ec", "other", "other"]];
    let cases: Vec<_> =
        (5061..).zip(cases.iter().flat_map(|case| [(case, &TLS12), (case, &TLS13)])).collect();
    let trunk = |(port, ([pinned, ..], _)): &(u16, (&[&str; 3], _))| {
        format!(
            "[[number]]\nnumber = 'to{port}'\noutside = '{port}1'\n[[trunk]]\nname = 't{port}'\nprefix = '{port}'\n\
             address = 'sip:127.0.61.41:{port};transport=tls'\ntls_authority = {:?}\n",
            file(pinned, "pem")
        )
    };
    let node = Inside::start("127.0.61.40", &cases.iter().map(trunk).collect::<String>(), &[]);
    for (port, (&[pinned, shown, key], version)) in cases {
        let (listener, mut caller) =
            (TcpListener::bind(("127.0.61.41", port)).unwrap(), node.phone());
        let offer = caller.sdp("sendrecv");
        caller.calls("ana", &format!("to{port}"), &offer);
        match first_bytes(&listener, version, (&file(shown, "pem"), &file(key, "key"))) {
            Ok(bytes) => assert_eq!((&bytes, key), (b"INVITE", pinned), "{version:?}"),
            Err(error) => {
                assert!(
                    key != pinned && error.to_string().contains("alert"),
                    "{key} {version:?}: {error}"
                );
            }
        }
    }
}
