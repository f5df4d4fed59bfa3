//! HTTPS from the node itself: with files, by ACME, and for programs.
//!
//! The authorities are the test's own, and Pebble, which Let's Encrypt makes for tests of clients.

mod keys;
mod setup;

use std::collections::BTreeSet;
use std::fs;
use std::net::TcpStream;
use std::path::Path;
use std::process::{Child, Command, Stdio};
use std::sync::Arc;
use std::time::Duration;

use futures_util::{SinkExt as _, StreamExt as _};
use rustls::pki_types::CertificateDer;
use rustls::pki_types::pem::PemObject as _;
use serde_json::json;
use tandem_http::https::authority::{Made, make};
use tokio_tungstenite::tungstenite::Message;
use tokio_tungstenite::{Connector, connect_async_tls_with_config};

use crate::support::person::Person;
use crate::support::{Node, fresh_directory, program, wait_until};

const SOON: Duration = Duration::from_secs(30);

/// A certificate for these names, of the authority of the folder.
fn certificate(folder: &Path, names: &[&str]) -> Made {
    make(folder, &names.iter().map(|name| (*name).to_owned()).collect::<BTreeSet<_>>()).unwrap()
}

/// A node with these lines, on an address of its own, whom only its own machine may ask in clear.
fn node(folder: &Path, ip: &str, https: &str) -> Node {
    let text = format!(
        "[sip]\nudp = [\"{ip}:5060\"]\ntcp = []\n\
         [http]\nlisten = \"{ip}:8443\"\ntrusted_proxies = []\n{https}\n\
         [[agent]]\nid = \"admin\"\nrole = \"administrator\"\npassword = \"admin\"\n\
         [[number]]\nnumber = \"echo\"\necho = true\n"
    );
    let config = folder.join("node.toml");
    fs::write(&config, text).unwrap();
    let mut node = Node::start_in(&config, &format!("{ip}:8443"), &folder.join("data"));
    node.wait_ready();
    node
}

/// Somebody on another machine, who trusts the authority and follows nobody.
fn browser(root: &Path, from: &str) -> reqwest::Client {
    tandem_tls::install();
    let root = reqwest::Certificate::from_pem(&fs::read(root).unwrap()).unwrap();
    reqwest::Client::builder()
        .tls_certs_only([root])
        .local_address(from.parse::<std::net::IpAddr>().unwrap())
        .redirect(reqwest::redirect::Policy::none())
        .pool_max_idle_per_host(0)
        .build()
        .unwrap()
}

#[tokio::test(flavor = "multi_thread")]
async fn one_address_speaks_both_and_takes_passwords_over_https_alone() {
    let folder = fresh_directory("https");
    certificate(&folder, &["127.0.83.1", "desk.lan"]);
    let made = certificate(&folder, &["127.0.83.1"]);
    let files = "[https]\ncertificate = \"certificate.pem\"\nkey = \"key.pem\"";
    let node = node(&folder, "127.0.83.1", files);
    let browser = browser(&made.authority, "127.0.83.9");
    let ask = |url: &str| browser.get(url).send();

    let page = ask("https://127.0.83.1:8443/").await.unwrap();
    assert_eq!(page.status(), 200);
    assert_eq!(page.headers()["strict-transport-security"], "max-age=2592000");
    let led = ask("http://127.0.83.1:8443/?a=1").await.unwrap();
    assert_eq!(led.status(), 308);
    assert_eq!(led.headers()["location"], "https://127.0.83.1:8443/?a=1");
    assert_eq!(ask("http://127.0.83.1:8443/readyz").await.unwrap().status(), 200);
    let password = json!({ "user": "admin", "password": "admin" });
    let log_in = |scheme: &str| {
        browser.post(format!("{scheme}://127.0.83.1:8443/api/v1/login")).json(&password).send()
    };
    assert_eq!(log_in("http").await.unwrap().status(), 403);
    assert_eq!(log_in("https").await.unwrap().status(), 200);

    let admin = Person::at(node.http, "admin");
    assert_eq!(admin.gets("https")["method"], "file");
    assert_eq!(admin.tries("DELETE", "https", "").0, 409);

    // Its WebSocket, and the command line.
    let mut roots = rustls::RootCertStore::empty();
    roots.add(CertificateDer::from_pem_file(&made.authority).unwrap()).unwrap();
    let tls = rustls::ClientConfig::builder_with_provider(tandem_tls::provider().into())
        .with_safe_default_protocol_versions()
        .unwrap()
        .with_root_certificates(roots)
        .with_no_client_auth();
    let tls = Some(Connector::Rustls(Arc::new(tls)));
    let socket = connect_async_tls_with_config("wss://127.0.83.1:8443/cti", None, false, tls);
    let (mut socket, _) = socket.await.unwrap();
    socket.send(Message::text("{}")).await.unwrap();
    assert!(matches!(socket.next().await, Some(Ok(Message::Text(_)))), "it answers");
    for words in [&["ctl", "status"][..], &["agent", "--user", "admin", "--script"]] {
        let asked = Command::new(program())
            .args(words)
            .args(["--server", "https://127.0.83.1:8443"])
            .env("SSL_CERT_FILE", &made.authority)
            .env("TANDEM_PASSWORD", "admin")
            .stdin(Stdio::null())
            .output()
            .unwrap();
        assert!(asked.status.success(), "{words:?}: {}", String::from_utf8_lossy(&asked.stderr));
    }

    // Another certificate holds without a restart; what is open goes on.
    let before = fs::read(&made.certificate).unwrap();
    certificate(&folder, &["127.0.83.1", "desk.lan"]);
    assert_ne!(before, fs::read(&made.certificate).unwrap());
    wait_until("the new certificate is shown", SOON, || {
        shown("127.0.83.1:8443").contains("desk.lan")
    });
    socket.send(Message::text("{}")).await.unwrap();
    assert!(socket.next().await.is_some());
}

/// The certificate that is shown there, in words.
fn shown(at: &str) -> String {
    let command = format!(
        "openssl s_client -connect {at} -servername calls.example.com </dev/null 2>/dev/null \
         | openssl x509 -noout -text"
    );
    let output = Command::new("sh").args(["-c", &command]).output().unwrap();
    String::from_utf8_lossy(&output.stdout).into_owned()
}

/// Processes of Debian's package `pebble`: an authority of ACME for tests, and names for it.
struct Authority([Child; 2]);

impl Authority {
    /// One that finds every name at `network`.21 and asks there at `port`. It has the certificate of
    /// the folder.
    fn start(folder: &Path, network: &str, port: u16) -> Self {
        let [node, acme, management, dns, dns_management] =
            ["21", "22:14000", "22:15000", "23:8053", "23:8055"]
                .map(|end| format!("{network}.{end}"));
        let file = |name: &str| folder.join(name).display().to_string();
        let config = json!({ "pebble": {
            "listenAddress": acme,
            "managementListenAddress": management,
            "certificate": file("certificate.pem"),
            "privateKey": file("key.pem"),
            "httpPort": port,
            "tlsPort": 8443,
        }});
        fs::write(folder.join("pebble.json"), config.to_string()).unwrap();
        let start = |program: &str, arguments: &[&str]| {
            let log = fs::File::create(folder.join(program)).unwrap();
            let mut command = Command::new(program);
            command.args(arguments).env("PEBBLE_VA_NOSLEEP", "1");
            // By default it rejects one good nonce in twenty, at random.
            command.env("PEBBLE_WFE_NONCEREJECT", "0");
            command.stdout(log.try_clone().unwrap()).stderr(log);
            command.spawn().expect("pebble is installed (make test installs it)")
        };
        let names = ["-defaultIPv4", &node, "-defaultIPv6", "", "-dns01", &dns];
        let nothing_else = ["-http01", "", "-https01", "", "-tlsalpn01", ""];
        let management = ["-management", &dns_management];
        let names = [&names[..], &nothing_else, &management].concat();
        let authority = Self([
            start("pebble-challtestsrv", &names),
            start("pebble", &["-config", &file("pebble.json"), "-dnsserver", &dns]),
        ]);
        // It looks for large primes first.
        wait_until("the authority is there", 2 * SOON, || TcpStream::connect(&acme).is_ok());
        authority
    }
}

impl Drop for Authority {
    fn drop(&mut self) {
        for process in &mut self.0 {
            let _ = process.kill();
            let _ = process.wait();
        }
    }
}

#[test]
fn an_authority_gives_the_certificate_and_the_node_has_it_after_a_restart() {
    let folder = fresh_directory("acme");
    certificate(&folder, &["127.0.83.22"]);
    let authority = Authority::start(&folder, "127.0.83", 8080);
    let https = "[https]\nnames = [\"calls.example.com\"]\nredirect = \"127.0.83.21:8080\"\n\
                 acme = \"https://127.0.83.22:14000/dir\"\nacme_root = \"authority.pem\"";
    // The first order fails, since the authority asks at another port.
    let mut failed = node(&folder, "127.0.83.21", &https.replace(":8080", ":8081"));
    wait_until("the order fails", SOON, || failed.log_text().contains("could not verify"));
    failed.end();
    let mut node = node(&folder, "127.0.83.21", https);
    let has_it = || shown("127.0.83.21:8443").contains("DNS:calls.example.com");
    wait_until("the node has a certificate", SOON, has_it);
    node.end();
    let said = fs::read_to_string(folder.join("pebble")).unwrap();
    assert_eq!(said.matches("accounts in memory").count(), 1, "{said}");
    drop((node, authority));
    let file = folder.join("data/certificates/acme.json");
    assert!(fs::read_to_string(file).unwrap().contains("BEGIN CERTIFICATE"));
    let config = folder.join("node.toml");
    let mut node = Node::start_in(&config, "127.0.83.21:8443", &folder.join("data"));
    node.wait_ready();
    assert!(has_it(), "from its own disk, without asking");
}
