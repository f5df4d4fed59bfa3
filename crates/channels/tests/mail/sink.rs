//! Where Dovecot relays to: keeps each mail, refuses those for `full@`, `gone@` and `spam@`, hangs up after the
//! first copy of one for `mute@` and after each for `deaf@`, and takes 35 s to accept one for `slow@`.

use std::collections::BTreeSet;
use std::sync::{Arc, Mutex};

use tokio::io::{AsyncBufReadExt, AsyncWriteExt, BufReader};
use tokio::net::{TcpListener, TcpStream};

pub(crate) struct Sink {
    pub port: u16,
    mails: Arc<Mutex<Vec<String>>>,
}

impl Sink {
    pub(crate) async fn start() -> Self {
        let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let sink = Self { port: listener.local_addr().unwrap().port(), mails: Arc::default() };
        let (mails, muted) = (sink.mails.clone(), Arc::default());
        tokio::spawn(async move {
            while let Ok((stream, _)) = listener.accept().await {
                tokio::spawn(talk(stream, mails.clone(), Arc::clone(&muted)));
            }
        });
        sink
    }

    pub(crate) fn mails(&self) -> Vec<String> {
        self.mails.lock().unwrap().clone()
    }
}

async fn talk(
    stream: TcpStream,
    mails: Arc<Mutex<Vec<String>>>,
    muted: Arc<Mutex<BTreeSet<String>>>,
) -> Option<()> {
    let (from, mut to) = stream.into_split();
    let mut lines = BufReader::new(from).lines();
    let mut reply = "220 sink";
    loop {
        to.write_all(format!("{reply}\r\n").as_bytes()).await.ok()?;
        reply = match &*lines.next_line().await.ok()?? {
            "RCPT TO:<full@example.com>" => "452 4.2.2 mailbox full",
            "RCPT TO:<gone@example.com>" => "550 5.1.1 no such user",
            "RCPT TO:<boss@example.org>" => "553 5.7.1 Sender address rejected: not owned by user",
            line if line.starts_with("EHLO") => "250-sink\r\n250 ENHANCEDSTATUSCODES",
            "QUIT" => "221 2.0.0 bye",
            "DATA" => {
                to.write_all(b"354 go on\r\n").await.ok()?;
                let mut mail = String::new();
                while let Some(line) = Some(lines.next_line().await.ok()??).filter(|it| it != ".") {
                    mail.extend([line.strip_prefix('.').unwrap_or(&line), "\r\n"]);
                }
                if mail.contains("To: spam@") {
                    "554 5.7.1 looks like spam"
                } else {
                    let id = mail.lines().find(|line| line.starts_with("Message-ID:"));
                    let is_new = |id: &str| muted.lock().unwrap().insert(id.to_owned());
                    let is_mute = mail.contains("To: mute@") && id.is_some_and(is_new)
                        || mail.contains("To: deaf@");
                    let is_slow = mail.contains("To: slow@");
                    mails.lock().unwrap().push(mail);
                    if is_mute {
                        return None;
                    }
                    if is_slow {
                        tokio::time::sleep(std::time::Duration::from_secs(35)).await;
                    }
                    "250 2.0.0 queued"
                }
            }
            _ => "250 ok",
        };
    }
}
