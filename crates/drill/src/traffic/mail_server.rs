//! A small mail server for the drill: one IMAP folder that the nodes read, and an SMTP port that keeps what they send.
//!
//! It knows only the commands that the mail channel uses, without TLS, and accepts any password. It lets the drill run on a
//! machine without a mail server. The tests of the channel use Dovecot.

use std::fmt::Write as _;
use std::io;
use std::net::Ipv4Addr;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use tokio::io::{AsyncBufReadExt as _, AsyncReadExt as _, AsyncWriteExt as _, BufReader};
use tokio::net::{TcpListener, TcpStream};
use tokio::task::JoinSet;

/// Connections at a time. Further ones are closed.
const CONNECTIONS_MAX: usize = 64;

/// Bytes that are read from one connection before it is closed.
const CONNECTION_BYTES_MAX: u64 = 16 << 20;

/// A mail that a node sent.
#[derive(Clone, Debug)]
pub(crate) struct Sent {
    pub(crate) to: String,
    pub(crate) text: String,
}

#[derive(Debug, Default)]
struct Mails {
    /// The UID of each is its position, from 1.
    inbox: Vec<String>,
    sent: Vec<Sent>,
}

#[derive(Clone, Debug, Default)]
struct Shared(Arc<Mutex<Mails>>);

impl Shared {
    fn lock(&self) -> MutexGuard<'_, Mails> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

/// The running server. It stops when it is dropped.
#[derive(Debug)]
pub(crate) struct MailServer {
    /// The keys of `[channel.mail]` that lead here.
    pub(crate) settings: String,
    mails: Shared,
    _listeners: JoinSet<()>,
}

impl MailServer {
    pub(crate) async fn start(ip: Ipv4Addr) -> io::Result<Self> {
        let (imap, smtp) = (TcpListener::bind((ip, 0)).await?, TcpListener::bind((ip, 0)).await?);
        let settings = format!(
            "address = 'help@example.org'\nfirst_days = 1\npoll_seconds = 1\nsmtp_login = false\n\
             imap_host = '{ip}'\nimap_port = {}\nimap_security = 'plain'\n\
             smtp_host = '{ip}'\nsmtp_port = {}\nsmtp_security = 'plain'\n",
            imap.local_addr()?.port(),
            smtp.local_addr()?.port(),
        );
        let (mails, mut listeners) = (Shared::default(), JoinSet::new());
        listeners.spawn(listen(imap, mails.clone(), serve_imap));
        listeners.spawn(listen(smtp, mails.clone(), serve_smtp));
        Ok(Self { settings, mails, _listeners: listeners })
    }

    /// Puts a mail into the folder.
    pub(crate) fn deliver(&self, mail: String) {
        self.mails.lock().inbox.push(mail);
    }

    /// The mails from the nodes that contain this text.
    pub(crate) fn sent_with(&self, text: &str) -> Vec<Sent> {
        self.mails.lock().sent.iter().filter(|mail| mail.text.contains(text)).cloned().collect()
    }
}

async fn listen<F>(listener: TcpListener, mails: Shared, serve: fn(TcpStream, Shared) -> F)
where
    F: Future<Output = io::Result<()>> + Send + 'static,
{
    let mut connections = JoinSet::new();
    while let Ok((stream, _)) = listener.accept().await {
        while connections.try_join_next().is_some() {}
        if connections.len() < CONNECTIONS_MAX {
            connections.spawn(serve(stream, mails.clone()));
        }
    }
}

async fn serve_imap(stream: TcpStream, mails: Shared) -> io::Result<()> {
    let (reader, mut writer) = stream.into_split();
    let mut lines = BufReader::new(reader.take(CONNECTION_BYTES_MAX)).lines();
    writer.write_all(b"* OK ready\r\n").await?;
    while let Some(line) = lines.next_line().await? {
        let (tag, command) = line.split_once(' ').unwrap_or_default();
        let responses = imap_responses(command, &mails.lock().inbox);
        writer.write_all(format!("{responses}{tag} OK done\r\n").as_bytes()).await?;
    }
    Ok(())
}

/// The untagged responses to a command (RFC 3501 §7).
fn imap_responses(command: &str, inbox: &[String]) -> String {
    let mut words = command.trim_start_matches("UID ").split(' ');
    let (verb, range) = (words.next(), words.next().unwrap_or_default());
    if verb == Some("SELECT") {
        return format!("* {} EXISTS\r\n* OK [UIDVALIDITY 1] valid\r\n", inbox.len());
    }
    let (first, last) = range.split_once(':').unwrap_or((range, range));
    let range = first.parse().unwrap_or(usize::MAX)..=last.parse().unwrap_or(inbox.len());
    let mut responses = String::new();
    for (uid, mail) in
        (1..).zip(inbox).filter(|(uid, _)| verb == Some("FETCH") && range.contains(uid))
    {
        let size = mail.len();
        let item = match command.contains("BODY.PEEK") {
            true => format!("BODY[] {{{size}}}\r\n{mail}"),
            false => format!("RFC822.SIZE {size}"),
        };
        let _ = write!(responses, "* {uid} FETCH (UID {uid} {item})\r\n");
    }
    responses
}

async fn serve_smtp(stream: TcpStream, mails: Shared) -> io::Result<()> {
    let (reader, mut writer) = stream.into_split();
    let mut lines = BufReader::new(reader.take(CONNECTION_BYTES_MAX)).lines();
    let mut to = String::new();
    writer.write_all(b"220 ready\r\n").await?;
    while let Some(line) = lines.next_line().await? {
        if let Some(address) = line.strip_prefix("RCPT TO:") {
            address.trim_matches(['<', '>']).clone_into(&mut to);
        } else if line == "DATA" {
            writer.write_all(b"354 go on\r\n").await?;
            let mut text = String::new();
            loop {
                match lines.next_line().await? {
                    Some(line) if line == "." => break,
                    Some(line) => text.extend([&*line, "\n"]),
                    None => return Ok(()),
                }
            }
            mails.lock().sent.push(Sent { to: to.clone(), text });
        }
        writer.write_all(b"250 ok\r\n").await?;
    }
    Ok(())
}
