//! Stands before a plain port of Dovecot, and hangs up, keeps silent or answers as providers do.

use std::sync::{Arc, Mutex};

use tokio::io::{AsyncBufReadExt, AsyncReadExt, AsyncWriteExt, BufReader};
use tokio::net::{TcpListener, TcpStream};

/// What becomes of a line of the client.
pub(crate) enum Step {
    Pass,
    HangUp,
    /// The server gets it, and the client so many bytes of the answer before the line breaks.
    BreakAfter(usize),
    /// The client gets this, and the server nothing.
    Answer(Vec<u8>),
}

/// Refuses a command of IMAP.
pub(crate) fn no(line: &str, why: &[u8]) -> Step {
    Step::Answer([line.split(' ').next().unwrap().as_bytes(), b" NO ", why, b"\r\n"].concat())
}

/// Gives its port.
pub(crate) async fn before(port: u16, rule: impl FnMut(&str) -> Step + Send + 'static) -> u16 {
    let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let own = listener.local_addr().unwrap().port();
    let rule = Arc::new(Mutex::new(rule));
    tokio::spawn(async move {
        while let Ok((client, _)) = listener.accept().await {
            let rule = rule.clone();
            tokio::spawn(relay(client, port, move |line| rule.lock().unwrap()(line)));
        }
    });
    own
}

async fn relay(client: TcpStream, port: u16, rule: impl Fn(&str) -> Step) -> Option<()> {
    let mut server = TcpStream::connect(("127.0.0.1", port)).await.ok()?;
    client.set_nodelay(true).ok()?;
    let (from, mut to) = client.into_split();
    let mut lines = BufReader::new(from).lines();
    let (mut bytes, mut left) = (vec![0; 1 << 16], usize::MAX);
    loop {
        tokio::select! {
            line = lines.next_line() => {
                let line = line.ok()??;
                match rule(&line) {
                    Step::Pass => (),
                    Step::HangUp => return None,
                    Step::BreakAfter(count) => left = count,
                    Step::Answer(answer) => {
                        to.write_all(&answer).await.ok()?;
                        continue;
                    }
                }
                server.write_all(format!("{line}\r\n").as_bytes()).await.ok()?;
            }
            count = server.read(&mut bytes) => {
                let count = count.ok().filter(|count| *count > 0)?;
                to.write_all(&bytes[..count.min(left)]).await.ok()?;
                left = left.checked_sub(count).filter(|left| *left > 0)?;
            }
        }
    }
}
