//! A phone on TLS whose node is lost, where addresses do not move. It accepts no connections, as behind a router.

use std::io::{Read as _, Write as _};
use std::net::{IpAddr, TcpStream};
use std::path::Path;
use std::sync::Arc;

use rustls::pki_types::CertificateDer;
use rustls::pki_types::pem::PemObject as _;
use rustls::{ClientConfig, ClientConnection, RootCertStore, StreamOwned};
use tandem_http::https::authority;
use tandem_sip::auth::{Credentials, respond};
use tandem_sip::wire::{Message, Method, Response, StreamFramer, Uri};

use crate::support::cluster::{Cluster, others};
use crate::support::person::A_MINUTE;
use crate::support::{fresh_directory, wait_until};

struct Phone(StreamOwned<ClientConnection, TcpStream>, StreamFramer);

impl Phone {
    /// Its Contact names the port of this connection.
    fn registers_at(node: IpAddr, authority: &Path, cseq: u32) -> Self {
        let mut roots = RootCertStore::empty();
        roots.add(CertificateDer::from_pem_file(authority).unwrap()).unwrap();
        let config = ClientConfig::builder_with_provider(tandem_tls::provider().into())
            .with_safe_default_protocol_versions()
            .unwrap()
            .with_root_certificates(roots)
            .with_no_client_auth();
        let socket = TcpStream::connect((node, 5061)).unwrap();
        socket.set_read_timeout(Some(A_MINUTE)).unwrap();
        let tls = ClientConnection::new(Arc::new(config), node.into()).unwrap();
        let mut phone = Self(StreamOwned::new(tls, socket), StreamFramer::new());
        phone.sends(("REGISTER", cseq), "ben", "", "");
        let credentials = Credentials { username: "ben".into(), password: "ben".into() };
        let uri = Uri::parse(b"sip:ben@tandem").unwrap();
        let answer =
            respond(&phone.response(), &credentials, &Method::Register, &uri, "1").unwrap();
        phone.sends(
            ("REGISTER", cseq + 1),
            "ben",
            &format!("\r\nAuthorization: {}", answer[0].1),
            "",
        );
        phone
    }

    /// `more` follows the To header's address.
    fn sends(&mut self, (method, cseq): (&str, u32), to: &str, more: &str, sdp: &str) {
        let own = self.0.sock.local_addr().unwrap();
        let text = format!(
            "{method} sip:{to}@tandem SIP/2.0\r\nVia: SIP/2.0/TLS {own};branch=z9hG4bK{method}{cseq}\r\nMax-Forwards: 70\r\n\
             From: <sip:ben@tandem>;tag=1\r\nTo: <sip:{to}@tandem>{more}\r\nCall-ID: {to}\r\nCSeq: {cseq} {method}\r\n\
             Contact: <sip:ben@{own};transport=tls>\r\nContent-Type: application/sdp\r\nContent-Length: {}\r\n\r\n{sdp}",
            sdp.len()
        );
        self.0.write_all(text.as_bytes()).unwrap();
    }

    fn receives<T>(&mut self, wanted: impl Fn(Message) -> Option<T>) -> T {
        loop {
            let mut byte = [0];
            self.0.read_exact(&mut byte).unwrap();
            self.1.push(&byte);
            if let Some(found) = self.1.next().unwrap().and_then(&wanted) {
                return found;
            }
        }
    }

    fn response(&mut self) -> Response {
        self.receives(|message| {
            message.into_response().filter(|response| !response.is_provisional())
        })
    }
}

#[test]
fn a_phone_that_registers_after_the_takeover_gets_the_new_address_of_its_call() {
    let names = (1..=3).map(|node| format!("127.0.37.6{node}")).collect();
    let made = authority::make(&fresh_directory("tls"), &names).unwrap();
    let sections = format!(
        "[takeover]\nmode = 'reinvite'\n[https]\ncertificate = {:?}\nkey = {:?}\n[sip]\ntls_port = 5061\n",
        made.certificate, made.key
    );
    let mut cluster =
        Cluster::start_with("127.0.37.6", 15, |_, text| text.replacen("[sip]\n", &sections, 1));
    let [carrier, _] = others(cluster.leader());
    let mut phone = Phone::registers_at(cluster.sip(carrier).ip(), &made.authority, 1);
    assert_eq!(phone.response().status(), 200);
    phone.sends(("INVITE", 1), "echo", "", &super::offer(1));
    let answer = phone.response();
    assert_eq!(answer.status(), 200);
    phone.sends(("ACK", 1), "echo", &format!(";tag={}", answer.to_tag().unwrap()), "");

    cluster.nodes[carrier - 1].kill();
    let mut owner = None;
    wait_until("the new owner has failed to reach the phone", A_MINUTE, || {
        owner = others(carrier)
            .into_iter()
            .find(|node| cluster.metric(*node, "tandem_sip_dropped_total") > Some(0.0));
        owner.is_some()
    });
    let ip = cluster.sip(owner.unwrap()).ip();
    let invite = Phone::registers_at(ip, &made.authority, 3).receives(Message::into_request);
    let sdp = String::from_utf8_lossy(invite.body());
    assert!(sdp.contains(&format!("c=IN IP4 {ip}")) && sdp.contains("RTP/SAVP"), "{sdp}");
}
