//! An agent's phone in a browser, without the browser: the WebSocket `/phone`, and WebRTC in [`Peer`].
//!
//! It behaves like `web/desk/src/phone.ts`, with the same timers, and answers at once. The drills give each phone a thread
//! that follows it from node to node. The benchmark of the floor serves hundreds of them on one thread.

mod peer;

use std::io::ErrorKind;
use std::net::{Ipv4Addr, SocketAddr, TcpStream};
use std::thread;
use std::time::{Duration, Instant};

use anyhow::{Context as _, anyhow, bail, ensure};
use serde_json::{Value, json};
use tandem_media::codec::CodecKind;
use tokio_tungstenite::tungstenite::client::client_with_config;
use tokio_tungstenite::tungstenite::protocol::WebSocketConfig;
use tokio_tungstenite::tungstenite::{self, Message, WebSocket};

pub use self::peer::{Heard, Peer};

/// How often the node is pinged, and how long it may be silent.
const PING: Duration = Duration::from_millis(500);
const SILENCE: Duration = Duration::from_secs(2);

/// How long a node may take to accept a connection, and then to answer the hello.
const CONNECT: Duration = Duration::from_secs(3);

/// The pause after a connection has failed before it worked.
const RETRY: Duration = Duration::from_millis(300);

/// Half the time of a frame.
const TURN: Duration = Duration::from_millis(10);

/// tungstenite clears its whole buffer before each read, and the default has 128 KiB.
const READ_BUFFER_BYTES: usize = 4_096;

/// A phone's two connections to one node.
#[derive(Debug)]
pub struct Page {
    pub peer: Peer,
    socket: WebSocket<TcpStream>,
    /// The call on the phone, as the node has sealed it.
    kept: Option<String>,
    /// The node has taken over a call from the previous connection.
    has_resumed: bool,
    next_ping: Instant,
    /// When the node is given up, unless it says something.
    deadline: Instant,
}

impl Page {
    /// Connects and says hello. Only this blocks.
    pub fn open(
        ip: Ipv4Addr,
        server: SocketAddr,
        token: &str,
        kept: Option<String>,
    ) -> anyhow::Result<Self> {
        let (peer, offer) = Peer::offer(ip, None)?;
        let stream = TcpStream::connect_timeout(&server, CONNECT)?;
        stream.set_read_timeout(Some(CONNECT))?;
        stream.set_nodelay(true)?;
        let url =
            format!("ws://{server}/phone?wait_for_audio=true&switch_codecs=true&keep_answers=true");
        let config = WebSocketConfig::default().read_buffer_size(READ_BUFFER_BYTES);
        let (socket, _) =
            client_with_config(url, stream, Some(config)).map_err(|error| anyhow!("{error}"))?;
        let hello = json!({ "type": "hello", "token": token, "offer": offer, "kept": kept });
        let (next_ping, deadline) = (Instant::now() + PING, Instant::now() + CONNECT);
        let mut page = Self { peer, socket, kept, has_resumed: false, next_ping, deadline };
        page.say(&hello)?;
        page.socket.get_ref().set_nonblocking(true)?;
        Ok(page)
    }

    pub fn is_talking(&self) -> bool {
        self.kept.is_some()
    }

    /// [`Self::signal`] has work when this is readable, and from [`Self::next_ping`] on.
    pub fn socket(&self) -> &TcpStream {
        self.socket.get_ref()
    }

    pub fn next_ping(&self) -> Instant {
        self.next_ping
    }

    /// Handles the node's frames, and pings it. Fails when the node is lost.
    pub fn signal(&mut self, now: Instant) -> anyhow::Result<()> {
        while let Some(frame) = self.read()? {
            self.deadline = self.deadline.max(now + SILENCE);
            self.handle(&frame)?;
        }
        ensure!(now < self.deadline, "the node is silent");
        if self.next_ping <= now {
            self.next_ping = now + PING;
            self.say(&json!({ "type": "ping" }))?;
        }
        Ok(())
    }

    fn handle(&mut self, frame: &Value) -> anyhow::Result<()> {
        match frame["type"].as_str().unwrap_or_default() {
            "ready" => {
                self.peer.accept(frame["answer"].as_str().unwrap_or_default())?;
                self.has_resumed = frame["resumes"] == true;
                self.kept.take_if(|_| !self.has_resumed);
            }
            "codec" => {
                let codec = frame["codec"].as_str().and_then(CodecKind::from_encoding_name);
                self.peer.switch_to(codec.with_context(|| format!("unknown codec in {frame}"))?);
            }
            "rings" => self.say(&json!({ "type": "answer" }))?,
            "answered" | "talks" => self.kept = frame["kept"].as_str().map(str::to_owned),
            "idle" => self.kept = None,
            "refused" | "taken-over" => bail!("{frame}"),
            _ => (),
        }
        Ok(())
    }

    fn say(&mut self, frame: &Value) -> anyhow::Result<()> {
        Ok(self.socket.send(Message::text(frame.to_string()))?)
    }

    /// The next frame, if one has come.
    fn read(&mut self) -> anyhow::Result<Option<Value>> {
        loop {
            match self.socket.read() {
                Ok(Message::Text(text)) => return Ok(Some(serde_json::from_str(&text)?)),
                Ok(_) => (),
                Err(tungstenite::Error::Io(error)) if error.kind() == ErrorKind::WouldBlock => {
                    return Ok(None);
                }
                Err(error) => return Err(error.into()),
            }
        }
    }
}

/// The person at a phone of a drill.
pub(crate) trait Agent {
    /// A token that is valid now.
    fn token(&self) -> String;

    fn has_left(&self) -> bool;

    /// Listens and speaks. It is called twice in each frame.
    fn talk(&mut self, page: &mut Page, now: Instant) -> anyhow::Result<()>;

    /// A connection has failed.
    fn lose(&mut self, why: String);
}

/// Takes calls until the agent leaves. When a node is lost, the next one gets the call. Returns how many calls were resumed so.
pub(crate) fn serve(agent: &mut impl Agent, ip: Ipv4Addr, servers: &[SocketAddr]) -> usize {
    let (mut kept, mut resumed) = (None, 0);
    for server in servers.iter().cycle() {
        let mut has_worked = false;
        let ended = Page::open(ip, *server, &agent.token(), kept.clone()).and_then(|mut page| {
            let ended = converse(agent, &mut page, &mut has_worked);
            resumed += usize::from(page.has_resumed);
            kept = page.kept;
            ended
        });
        if let Err(error) = ended {
            agent.lose(format!("{server}: {error:#}"));
        }
        if agent.has_left() {
            break;
        }
        if !has_worked {
            thread::sleep(RETRY);
        }
    }
    resumed
}

fn converse(agent: &mut impl Agent, page: &mut Page, has_worked: &mut bool) -> anyhow::Result<()> {
    while !agent.has_left() {
        thread::sleep(TURN);
        let now = Instant::now();
        page.signal(now)?;
        page.peer.handle_timeout(now)?;
        agent.talk(page, now)?;
        *has_worked |= page.peer.is_connected();
    }
    Ok(())
}
