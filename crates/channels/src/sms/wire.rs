//! What SMPP and CMPP have in common: frames that begin with their length, over TCP or TLS, and what a session needs to
//! know of them. Keeps no state.

use std::sync::Arc;
use std::time::Duration;

use anyhow::{Context, ensure};
use rustls::pki_types::ServerName;
use tandem_channel_api::{Delivery, Heard};
use tandem_channel_settings::sms::{Peer, certificates};
use tokio::io::{AsyncRead, AsyncReadExt, AsyncWrite};
use tokio::net::TcpStream;

use super::joining::Piece;

/// The 64 KiB of a `message_payload`, and the fields around it.
const FRAME_BYTES_MAX: usize = 72 * 1024;
/// How long a test waits for a connection or an answer.
pub(super) const CHECK_WITHIN: Duration = Duration::from_secs(5);
/// Set in the command of every answer.
pub(super) const ANSWER: u32 = 0x8000_0000;

/// One protocol, with the settings of an account.
pub(super) trait Dialect: Send + Sync + 'static {
    /// The first request, in each form that a service may expect. Its sequence number is 1.
    fn logins(&self) -> Vec<Vec<u8>>;
    /// Asks for a sign of life.
    fn ping(&self, sequence: u32) -> Vec<u8>;
    /// The protocol's number of a coding, and the parts of the text in it.
    fn cut(&self, text: &str) -> (u8, Vec<Vec<u8>>);
    fn submit(&self, sequence: u32, part: &Part<'_>) -> anyhow::Result<Vec<u8>>;
    /// None: it is too short for its header.
    fn read(&self, frame: &[u8]) -> Option<Event>;
}

/// One short message of ours.
pub(super) struct Part<'a> {
    pub(super) to: &'a str,
    pub(super) coding: u8,
    pub(super) total: u8,
    pub(super) number: u8,
    /// With a user data header if there are several.
    pub(super) bytes: Vec<u8>,
}

/// What a frame of the service means.
#[derive(Debug, PartialEq, Eq)]
pub(super) enum Event {
    /// It answers the login.
    Login(Result<(), String>),
    /// It refuses the login, but may accept another form of it.
    WrongProof(String),
    /// It answers the part with this sequence number.
    Reply(u32, Reply),
    /// It brings something.
    Brought(Brought),
    /// It is answered with this at once.
    Question(Vec<u8>),
    /// It ends the session, and is answered with this.
    Farewell(Vec<u8>),
    /// It is only a sign of life.
    Nothing,
}

#[derive(Debug, PartialEq, Eq)]
pub(super) enum Reply {
    /// Under this id.
    Accepted(String),
    /// Not now.
    Busy(String),
    /// Never.
    Refused(String),
    /// The answer does not say.
    Unclear(String),
}

#[derive(Debug, PartialEq, Eq)]
pub(super) struct Brought {
    pub(super) news: News,
    /// The answer once it is committed.
    pub(super) taken: Vec<u8>,
    /// The answer that has it repeated. None: silence does.
    pub(super) again: Option<Vec<u8>>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum News {
    /// Of a customer.
    Piece(Piece),
    /// A final receipt, or a message that is not joined with others.
    Whole(Heard),
    /// Nothing that is kept.
    Nothing,
}

impl News {
    /// By the states of SMPP 3.4 Appendix B, to which carriers add codes of their own for failures.
    pub(super) fn receipt(id: String, state: &str, detail: String) -> Self {
        let delivery = match state.to_ascii_uppercase().as_str() {
            _ if id.is_empty() => {
                tracing::warn!(detail, "a receipt names no message, and is ignored");
                return Self::Nothing;
            }
            "DELIVRD" | "DELIVERED" => Delivery::Delivered,
            // No end, or none that is known.
            "" | "ACCEPTD" | "ACCEPTED" | "ACKED" | "BUFFRED" | "BUFFERD" | "BUFFERED"
            | "ENROUTE" | "SCHEDULED" | "SENT" | "UNKNOWN" => return Self::Nothing,
            _ => Delivery::Failed,
        };
        Self::Whole(Heard::Receipt { id, delivery, detail })
    }
}

/// Its length, the other words of its header, and its body.
pub(super) fn frame(header: &[u32], body: &[u8]) -> Vec<u8> {
    let length = (4 + 4 * header.len() + body.len()) as u32;
    let words = [length].into_iter().chain(header.iter().copied());
    words.flat_map(u32::to_be_bytes).chain(body.iter().copied()).collect()
}

/// The number that these bytes are, the highest first.
pub(super) fn integer(bytes: &[u8]) -> u64 {
    bytes.iter().fold(0, |sum, &byte| sum << 8 | u64::from(byte))
}

/// The text before the first zero.
pub(super) fn string(bytes: &[u8]) -> String {
    let end = bytes.iter().position(|&byte| byte == 0).unwrap_or(bytes.len());
    String::from_utf8_lossy(&bytes[..end]).trim().to_owned()
}

pub(super) async fn next_frame(from: &mut (impl AsyncRead + Unpin)) -> anyhow::Result<Vec<u8>> {
    let length = from.read_u32().await.context("the service hung up")?;
    ensure!(
        (12..=FRAME_BYTES_MAX).contains(&(length as usize)),
        "the service sent a frame of {length} bytes: does this port speak another protocol, or TLS?"
    );
    let mut frame = length.to_be_bytes().to_vec();
    frame.resize(length as usize, 0);
    from.read_exact(&mut frame[4..]).await.context("the service hung up")?;
    Ok(frame)
}

pub(super) trait Stream: AsyncRead + AsyncWrite + Send + Unpin {}
impl<T: AsyncRead + AsyncWrite + Send + Unpin> Stream for T {}

/// Connects and hangs up.
pub(super) async fn check_connection(peer: &Peer) -> anyhow::Result<()> {
    let connected = tokio::time::timeout(CHECK_WITHIN, connect(peer)).await;
    connected.with_context(|| format!("{}:{} does not answer", peer.host, peer.port))?.map(drop)
}

pub(super) async fn connect(peer: &Peer) -> anyhow::Result<Box<dyn Stream>> {
    let Peer { host, port, tls } = peer;
    let stream = TcpStream::connect((host.as_str(), *port)).await;
    let stream = stream.with_context(|| format!("cannot connect to {host}:{port}"))?;
    stream.set_nodelay(true)?;
    let Some(pem) = tls else { return Ok(Box::new(stream)) };
    let roots = if pem.is_empty() {
        tokio::task::spawn_blocking(|| tandem_outgoing::Network::current().roots()).await?
    } else {
        let mut roots = rustls::RootCertStore::empty();
        roots.add_parsable_certificates(certificates(pem));
        roots
    };
    let provider = Arc::new(tandem_tls::provider());
    let config = rustls::ClientConfig::builder_with_provider(provider)
        .with_safe_default_protocol_versions()?
        .with_root_certificates(roots)
        .with_no_client_auth();
    let connector = tokio_rustls::TlsConnector::from(Arc::new(config));
    let stream = connector.connect(ServerName::try_from(host.clone())?, stream).await;
    Ok(Box::new(stream.with_context(|| format!("no TLS with {host}:{port}"))?))
}

/// Connects to the host of a URL, with TLS for `https`, and hangs up without a request.
pub(crate) async fn reach(url: &reqwest::Url) -> anyhow::Result<()> {
    let (host, port) = (url.host_str(), url.port_or_known_default());
    let server = format!("{}:{}", host.unwrap_or_default(), port.unwrap_or_default());
    let reached = tokio::time::timeout(CHECK_WITHIN, tandem_outgoing::reach(url)).await;
    let reached = reached.with_context(|| format!("{server} does not answer"))?;
    reached.with_context(|| format!("cannot connect to {server}"))
}
