//! A line to a mail server: TCP, TLS, and reads and writes that are bounded in size and time. Knows no command.

use std::io::{self, ErrorKind};
use std::sync::Arc;
use std::time::Duration;

use anyhow::{Context, Result, anyhow, ensure};
use rustls::pki_types::ServerName;
use rustls::{CertificateError, ClientConfig};
use tandem_channel_settings::mail::Security;
use tandem_channel_settings::mail::{Server, authorities};
use tokio::io::{AsyncBufReadExt, AsyncRead, AsyncReadExt, AsyncWrite, AsyncWriteExt, BufReader};
use tokio::net::{TcpStream, lookup_host};
use tokio::sync::OnceCell;
use tokio::time::timeout;
use tokio_rustls::TlsConnector;

/// How long a server may take for a line, or for a piece of a mail, unless its protocol allows more.
pub(super) const SILENCE_MAX: Duration = Duration::from_secs(60);
const PIECE_BYTES: usize = 64 << 10;
const LINE_BYTES_MAX: u64 = 1 << 20;

/// What to check when the first line does not come, or is not this protocol's.
pub(super) fn no_greeting(server: &Server<'_>) -> String {
    let (kind, protocol) = (server.kind, server.kind.to_uppercase());
    match server.security {
        Security::Tls => {
            format!("no {protocol} server greets on this port (check {kind}_port)")
        }
        Security::Auto | Security::Starttls | Security::Plain => format!(
            "no {protocol} server greets on this port (check {kind}_port; it may need {kind}_security = \"tls\")"
        ),
    }
}

fn tls_problem(server: &Server<'_>, error: &anyhow::Error) -> String {
    let kind = server.kind;
    let cause = error.downcast_ref::<io::Error>().and_then(io::Error::get_ref);
    let Some(rustls::Error::InvalidCertificate(cause)) = cause.and_then(|it| it.downcast_ref())
    else {
        return format!(
            "TLS failed on this port (check {kind}_port; it may need {kind}_security = \"starttls\")"
        );
    };
    use CertificateError::{Expired, ExpiredContext, NotValidForName, NotValidForNameContext};
    if matches!(cause, NotValidForName | NotValidForNameContext { .. }) {
        format!("the certificate is for another host name (check {kind}_host)")
    } else if matches!(cause, Expired | ExpiredContext { .. }) {
        "the certificate has expired".to_owned()
    } else {
        "the certificate is not trusted (set ca_pem for a private authority)".to_owned()
    }
}

/// Whose certificates are believed. The system's are read when they are first needed.
pub(super) struct Trust {
    pem: String,
    config: OnceCell<Arc<ClientConfig>>,
}

impl Trust {
    pub(super) fn new(pem: &str) -> Self {
        Self { pem: pem.trim().to_owned(), config: OnceCell::new() }
    }

    async fn load(&self) -> Result<Arc<ClientConfig>> {
        let roots = if self.pem.is_empty() {
            let roots = || tandem_outgoing::Network::current().roots();
            let roots = tokio::task::spawn_blocking(roots).await?;
            ensure!(!roots.is_empty(), "this system trusts no authority: install ca-certificates");
            roots
        } else {
            authorities(&self.pem)?
        };
        let provider = Arc::new(tandem_tls::provider());
        let builder =
            ClientConfig::builder_with_provider(provider).with_safe_default_protocol_versions()?;
        Ok(Arc::new(builder.with_root_certificates(roots).with_no_client_auth()))
    }
}

trait Stream: AsyncRead + AsyncWrite + Send + Unpin {}
impl<T: AsyncRead + AsyncWrite + Send + Unpin> Stream for T {}

pub(super) struct Wire {
    stream: BufReader<Box<dyn Stream>>,
    /// How long each read and write may take from now on.
    pub timeout: Duration,
}

impl Wire {
    pub(super) async fn connect(
        server: &Server<'_>,
        trust: &Trust,
        timeout: Duration,
    ) -> Result<Self> {
        let kind = server.kind;
        let found = in_time(timeout, lookup_host((server.host, server.port))).await;
        let found = found.with_context(|| format!("the host is not found (check {kind}_host)"))?;
        let addresses: Vec<_> = found.collect();
        let stream = in_time(timeout, TcpStream::connect(&addresses[..])).await.map_err(|error| {
            let problem = match error.downcast_ref().map(io::Error::kind) {
                Some(ErrorKind::ConnectionRefused) => {
                    format!("nothing listens on this port (check {kind}_port)")
                }
                _ => format!(
                    "the host cannot be reached (check {kind}_host, {kind}_port and the firewall)"
                ),
            };
            // The library's words for a certificate can be a dump of its bytes.
            let is_certificate = problem.starts_with("the certificate");
            if is_certificate { anyhow::Error::msg(problem) } else { error.context(problem) }
        })?;
        stream.set_nodelay(true)?;
        let wire = Self::over(stream, timeout);
        if server.security == Security::Tls { wire.secure(server, trust).await } else { Ok(wire) }
    }

    fn over(stream: impl Stream + 'static, timeout: Duration) -> Self {
        Self { stream: BufReader::with_capacity(PIECE_BYTES, Box::new(stream)), timeout }
    }

    /// Begins TLS. What has been read ahead is forgotten, since anybody may have written it (RFC 3207 §4.2).
    pub(super) async fn secure(self, server: &Server<'_>, trust: &Trust) -> Result<Self> {
        let config = trust.config.get_or_try_init(|| trust.load()).await?.clone();
        let name = ServerName::try_from(server.host.to_owned())?;
        let handshake = TlsConnector::from(config).connect(name, self.stream.into_inner());
        let stream = in_time(self.timeout, handshake).await.map_err(|error| {
            let problem = tls_problem(server, &error);
            error.context(problem)
        })?;
        Ok(Self::over(stream, self.timeout))
    }

    /// The next line, without its end. Chinese servers give their reasons in GBK.
    pub(super) async fn line(&mut self) -> Result<String> {
        let mut line = Vec::new();
        in_time(self.timeout, (&mut self.stream).take(LINE_BYTES_MAX).read_until(b'\n', &mut line))
            .await?;
        ensure!((line.len() as u64) < LINE_BYTES_MAX, "the server sent a line without end");
        ensure!(line.ends_with(b"\n"), "the server hung up");
        Ok(super::charset::guess(line.trim_ascii_end()))
    }

    /// Reads so many bytes, and keeps the first of them.
    pub(super) async fn bytes(&mut self, mut count: usize, kept_max: usize) -> Result<Vec<u8>> {
        let mut kept = Vec::new();
        let mut piece = vec![0; PIECE_BYTES.min(count)];
        while count > 0 {
            piece.truncate(count);
            in_time(self.timeout, self.stream.read_exact(&mut piece))
                .await
                .context("a mail broke off")?;
            kept.extend_from_slice(&piece[..piece.len().min(kept_max - kept.len())]);
            count -= piece.len();
        }
        Ok(kept)
    }

    /// Ends when there is something to read. Reads nothing, so it may be dropped.
    pub(super) async fn stirs(&mut self) -> Result<()> {
        self.stream.fill_buf().await?;
        Ok(())
    }

    pub(super) async fn write(&mut self, bytes: &[u8]) -> Result<()> {
        for piece in bytes.chunks(PIECE_BYTES) {
            in_time(self.timeout, self.stream.write_all(piece)).await?;
        }
        in_time(self.timeout, self.stream.flush()).await
    }

    pub(super) async fn say(&mut self, line: &str) -> Result<()> {
        self.write(format!("{line}\r\n").as_bytes()).await
    }
}

async fn in_time<T>(limit: Duration, step: impl Future<Output = io::Result<T>>) -> Result<T> {
    match timeout(limit, step).await {
        Ok(Err(error)) if error.kind() == ErrorKind::UnexpectedEof => {
            Err(anyhow!("the server hung up"))
        }
        Ok(done) => Ok(done?),
        Err(_) => Err(anyhow!("the server was silent for {} s", limit.as_secs())),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn a_host_that_is_not_found_is_named_as_the_cause() {
        // This name fails without a question to any name server.
        let server = Server::new("smtp", "no\0host", 465, Security::Auto);
        let error = Wire::connect(&server, &Trust::new(""), SILENCE_MAX).await.err().unwrap();
        assert_eq!(error.to_string(), "the host is not found (check smtp_host)");
    }
}
