//! A company network whose only way out is tinyproxy, and the web services behind it.
//!
//! The services listen on the loopback of the proxy's namespace, and only the proxy can resolve their names. Their
//! certificate is from the company's authority. Pebble and the S3 server are real; the others give fixed answers.

use std::collections::BTreeSet;
use std::fs;
use std::io::{self, BufRead as _, BufReader, Read, Write};
use std::net::{TcpListener, TcpStream};
use std::path::PathBuf;
use std::process::{Child, Command};
use std::sync::{Arc, Mutex};

use rustls::pki_types::pem::PemObject as _;
use rustls::pki_types::{CertificateDer, PrivateKeyDer};
use rustls::{ServerConfig, ServerConnection, StreamOwned};
use serde_json::json;
use tandem_http::https::authority::{Made, make};
use tokio_tungstenite::tungstenite::handshake::derive_accept_key;
use tokio_tungstenite::tungstenite::protocol::{Role, WebSocket};

use crate::support::network::{Host, Network, OUTSIDE};
use crate::support::person::A_MINUTE;
use crate::support::{fresh_directory, wait_until};

/// The services' host.
pub(super) const WEB: &str = "web.example.com";

/// Another name of it, to which some of them redirect.
const MIRROR: &str = "mirror.example.com";

pub(super) const PROXY_PASSWORD: &str = "proxy-password";

/// Each request as its head, in lower case, and its body.
type Requests = Arc<Mutex<Vec<String>>>;

pub(super) struct Internet {
    /// The machine inside the company.
    pub(super) host: Host,
    pub(super) folder: PathBuf,
    made: Made,
    requests: Requests,
    processes: Vec<Child>,
    _network: Network,
}

impl Internet {
    /// Moves this thread to the proxy's side.
    pub(super) fn start() -> Self {
        let (mut network, folder) = (Network::lay(), fresh_directory("outgoing"));
        let made = make(&folder, &BTreeSet::from([WEB, MIRROR].map(String::from))).unwrap();
        let (host, requests) = (network.host("198.51.100.10"), Requests::default());
        listen(80, None, &requests);
        listen(443, Some(tls(&made)), &requests);
        let mut internet =
            Self { host, folder, made, requests, processes: Vec::new(), _network: network };
        let settings = format!("Listen {OUTSIDE}\nPort 3128\nBasicAuth tandem {PROXY_PASSWORD}\n");
        fs::write(internet.folder.join("tinyproxy.conf"), settings).unwrap();
        fs::write(internet.folder.join("hosts"), format!("127.0.0.1 {WEB} {MIRROR}\n")).unwrap();
        let script = "mount -n --bind hosts /etc/hosts && exec tinyproxy -d -c tinyproxy.conf";
        internet.spawn("proxy", Command::new("unshare").args(["--mount", "sh", "-c", script]));
        wait_until("the proxy listens", A_MINUTE, || TcpStream::connect((OUTSIDE, 3128)).is_ok());
        internet
    }

    /// Starts an ACME authority at port 14000, which believes every order.
    pub(super) fn start_pebble(&mut self) {
        let settings = json!({ "pebble": {
            "listenAddress": "127.0.0.1:14000", "managementListenAddress": "127.0.0.1:15000",
            "certificate": self.made.certificate, "privateKey": self.made.key, "httpPort": 80, "tlsPort": 443,
        }});
        fs::write(self.folder.join("pebble.json"), settings.to_string()).unwrap();
        let mut pebble = Command::new("pebble");
        pebble.args(["-config", "pebble.json"]).env("PEBBLE_WFE_NONCEREJECT", "0");
        self.spawn(
            "pebble",
            pebble.env("PEBBLE_VA_ALWAYS_VALID", "1").env("PEBBLE_VA_NOSLEEP", "1"),
        );
    }

    /// Runs a program until the test ends.
    pub(super) fn spawn(&mut self, name: &str, command: &mut Command) {
        let log = fs::File::create(self.folder.join(format!("{name}.log"))).unwrap();
        command.current_dir(&self.folder).stdout(log.try_clone().unwrap()).stderr(log);
        self.processes.push(command.spawn().expect("`make test` installs it"));
    }

    /// Waits for a request that has this text, and returns the first.
    #[track_caller]
    pub(super) fn gets(&self, text: &str) -> String {
        let find = || self.requests.lock().unwrap().iter().find(|it| it.contains(text)).cloned();
        wait_until(&format!("a request has {text}"), A_MINUTE, || find().is_some());
        find().unwrap()
    }

    /// Every request so far.
    pub(super) fn requests(&self) -> Vec<String> {
        self.requests.lock().unwrap().clone()
    }
}

impl Drop for Internet {
    fn drop(&mut self) {
        for process in &mut self.processes {
            drop((process.kill(), process.wait()));
        }
    }
}

fn tls(made: &Made) -> Arc<ServerConfig> {
    let chain = vec![CertificateDer::from_pem_file(&made.certificate).unwrap()];
    let key = PrivateKeyDer::from_pem_file(&made.key).unwrap();
    Arc::new(
        ServerConfig::builder_with_provider(tandem_tls::provider().into())
            .with_safe_default_protocol_versions()
            .unwrap()
            .with_no_client_auth()
            .with_single_cert(chain, key)
            .unwrap(),
    )
}

fn listen(port: u16, tls: Option<Arc<ServerConfig>>, requests: &Requests) {
    let (listener, requests) = (TcpListener::bind(("127.0.0.1", port)).unwrap(), requests.clone());
    std::thread::spawn(move || {
        for stream in listener.incoming().flatten() {
            let (tls, requests) = (tls.clone(), requests.clone());
            std::thread::spawn(move || {
                let Some(tls) = tls else { return serve(stream, &requests) };
                serve(StreamOwned::new(ServerConnection::new(tls).unwrap(), stream), &requests)
            });
        }
    });
}

/// Answers one request.
fn serve(stream: impl Read + Write, requests: &Requests) -> io::Result<()> {
    let (mut reader, mut head) = (BufReader::new(stream), String::new());
    while !head.ends_with("\r\n\r\n") {
        if reader.read_line(&mut head)? == 0 {
            return Ok(());
        }
    }
    let header = |name: &str| {
        let mut headers = head.lines().filter_map(|line| line.split_once(": "));
        headers.find(|it| it.0.eq_ignore_ascii_case(name)).map(|it| it.1)
    };
    let mut body = vec![0; header("content-length").map_or(0, |it| it.parse().unwrap())];
    reader.read_exact(&mut body)?;
    requests.lock().unwrap().push(head.to_lowercase() + &String::from_utf8_lossy(&body));
    let (mut stream, path) = (reader.into_inner(), head.split([' ', '?']).nth(1).unwrap());
    if let Some(key) = header("sec-websocket-key") {
        return voice_bot(stream, key);
    }
    if path.starts_with("/tandem") {
        let mut s3 = TcpStream::connect("127.0.0.1:9000")?;
        // The server would take a host's first label for the bucket.
        let head = head.replace(WEB, "127.0.0.1").replacen("\r\n", "\r\nConnection: close\r\n", 1);
        s3.write_all(&[head.as_bytes(), &body].concat())?;
        io::copy(&mut s3, &mut stream)?;
    } else {
        let (status, body) = answer(header("host").unwrap(), path);
        let length = body.len();
        write!(
            stream,
            "HTTP/1.1 {status}\r\nConnection: close\r\nContent-Length: {length}\r\n\r\n"
        )?;
        stream.write_all(&body)?;
    }
    stream.flush()
}

/// The status with further headers, and the body.
fn answer(host: &str, path: &str) -> (String, Vec<u8>) {
    let is_vocabulary = path.ends_with("/vocab.json");
    let document = match path {
        _ if host == WEB && (is_vocabulary || path == "/moved") => {
            return (format!("302 Found\r\nLocation: https://{MIRROR}{path}"), Vec::new());
        }
        _ if is_vocabulary => {
            return (
                "200 OK".into(),
                fs::read(super::models().join("whisper/vocab.json")).unwrap(),
            );
        }
        _ if path.ends_with(".safetensors") || path == "/api/v1/login" => {
            return ("403 Forbidden".into(), b"<h1>Ask the help desk</h1>".into());
        }
        "/busy" => return ("429 Busy\r\nRetry-After: 3600".into(), b"quota used up".into()),
        "/v1/audio/speech" => {
            return ("200 OK".into(), fs::read(super::words()).unwrap());
        }
        "/.well-known/openid-configuration" => json!({
            "issuer": format!("https://{WEB}"), "jwks_uri": format!("https://{WEB}/keys"),
            "authorization_endpoint": format!("https://{WEB}/authorize"), "token_endpoint": format!("https://{WEB}/token"),
            "response_types_supported": ["code"], "subject_types_supported": ["public"],
            "id_token_signing_alg_values_supported": ["RS256"],
        }),
        "/keys" => json!({ "keys": [] }),
        "/token" | "/mail-token" | "/cgi-bin/stable_token" | "/cgi-bin/gettoken" => {
            json!({ "access_token": "granted", "token_type": "Bearer", "expires_in": 7200 })
        }
        "/chat/completions" => json!({ "choices": [{ "message": { "content": "{}" } }] }),
        "/v1/audio/transcriptions" => json!({ "text": "Heard outside." }),
        _ => json!({ "errcode": 0, "name": "Wu" }),
    };
    ("200 OK\r\nContent-Type: application/json".into(), document.to_string().into())
}

/// Hands the call back at once, with data.
fn voice_bot(mut stream: impl Read + Write, key: &str) -> io::Result<()> {
    let accept = derive_accept_key(key.as_bytes());
    let upgrade = "Connection: Upgrade\r\nUpgrade: websocket";
    write!(stream, "HTTP/1.1 101 OK\r\n{upgrade}\r\nSec-WebSocket-Accept: {accept}\r\n\r\n")?;
    stream.flush()?;
    let mut socket = WebSocket::from_raw_socket(stream, Role::Server, None);
    while !socket.read().map_err(io::Error::other)?.to_string().contains("\"start\"") {}
    let data = json!({ "event": "data", "data": { "wish": "tea" } }).to_string();
    socket.send(data.into()).and_then(|()| socket.close(None)).map_err(io::Error::other)?;
    while socket.read().is_ok() {}
    Ok(())
}
