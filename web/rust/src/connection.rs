//! The task of a client: connects to any node, resumes, and repeats what was not answered.
//!
//! Owns the socket, the place in the log, and the commands under way. What it cannot tell because
//! nobody takes the news is not lost: it connects anew when there is room, behind what it has told.

use std::time::Duration;

use futures_util::future::OptionFuture;
use futures_util::{SinkExt as _, StreamExt as _};
use rand::RngExt as _;
use rand::seq::SliceRandom as _;
use tokio::sync::mpsc;
use tokio::time::{Instant, sleep_until, timeout, timeout_at};
use tokio_tungstenite::tungstenite::Message;
use tokio_tungstenite::{WebSocketStream, client_async};

use crate::client::{Answer, COMMANDS_MAX, Ended, Given, News, NotDone, Options, Request};
use crate::login::{LoginError, log_in, log_out};
use crate::probe::{replacement, stops_answering};
use crate::protocol::{
    ClientFrame, CloseReason, ErrorBody, ErrorCode, ErrorFrame, Events, ServerFrame, Subscription,
    Welcome,
};
use crate::stream::{Stream, address, beside, connect, host, prefix};

/// The first and the longest pause between two tries; half of each is random, since all clients of a
/// lost node come at once.
const PAUSE: Duration = Duration::from_millis(200);
const PAUSE_MAX: Duration = Duration::from_secs(5);

/// The node says something every 4 s. Three times nothing: it is gone.
const SILENCE: Duration = Duration::from_secs(13);

/// After this much silence, a client that knows other nodes pings its own. See [`crate::probe`].
const QUIET: Duration = Duration::from_secs(1);

/// How long a server may take to open the connection.
const CONNECT: Duration = Duration::from_secs(4);

/// A log-in waits for its turn for up to two minutes.
const LOG_IN: Duration = Duration::from_secs(130);

type Socket = WebSocketStream<Box<dyn Stream>>;

/// See the file.
pub(crate) struct Connection {
    options: Options,
    requests: mpsc::Receiver<Request>,
    news: mpsc::Sender<News>,
    servers: Vec<String>,
    /// Which server is tried next, and how many tries in a row came to nothing.
    next: usize,
    tries: u32,
    token: Option<String>,
    /// The code of the second factor, until it is used.
    code: Option<String>,
    session: Option<String>,
    /// Everything up to here has been told.
    index: Option<u64>,
    /// Something came that nobody had room for.
    is_behind: bool,
    /// Something else is to be told of from now on: no index before its snapshot is a place to go on from.
    needs_snapshot: bool,
    is_welcome: bool,
    refusal: Option<ErrorBody>,
    under_way: Vec<UnderWay>,
    /// When commands are given again that could not be done.
    again_at: Option<Instant>,
}

struct UnderWay {
    frame: ClientFrame,
    /// It was refused for now.
    again: bool,
    given: Given,
}

/// How a connection ended.
enum End {
    /// Try again.
    Lost(String),
    /// The node is silent, and the server with this index answers.
    Replaced(usize),
    /// That is of no use, or not wanted.
    Over(Ended),
}

impl Connection {
    pub(crate) fn new(
        options: Options,
        code: Option<String>,
        requests: mpsc::Receiver<Request>,
        news: mpsc::Sender<News>,
    ) -> Self {
        let servers: Vec<_> = options.servers.iter().map(|server| address(server)).collect();
        Self {
            next: 0,
            options,
            requests,
            news,
            servers,
            tries: 0,
            token: None,
            code,
            session: None,
            index: None,
            is_behind: false,
            needs_snapshot: false,
            is_welcome: false,
            refusal: None,
            under_way: Vec::new(),
            again_at: None,
        }
    }

    pub(crate) async fn run(mut self) {
        let why = loop {
            if self.servers.is_empty() {
                break Ended::NoServer;
            }
            let server = self.servers[self.next % self.servers.len()].clone();
            let end = match self.connect(&server).await {
                Ok(mut socket) => {
                    let end = self.converse(&server, &mut socket).await;
                    // It may not be heard any more.
                    drop(timeout(CONNECT, socket.close(None)).await);
                    end
                }
                Err(end) => end,
            };
            if let (End::Over(Ended::Closed(CloseReason::SignedOut)), Some(token)) =
                (&end, &self.token)
            {
                // If this fails, the token expires: it was never handed to anybody who could renew it.
                drop(timeout(CONNECT, log_out(&server, token)).await);
            }
            // Said once, not at each try.
            let was_welcome = std::mem::take(&mut self.is_welcome);
            let is_news = was_welcome || self.tries == 0;
            match end {
                End::Over(why) => break why,
                End::Replaced(next) => {
                    drop(self.news.try_send(News::Disconnected { why: "nothing is heard".into() }));
                    self.next = next;
                    continue;
                }
                End::Lost(why) if is_news => drop(self.news.try_send(News::Disconnected { why })),
                End::Lost(_) => (),
            }
            if was_welcome {
                spread(&mut self.servers, &server);
                self.next = 0;
            } else {
                self.next += 1;
            }
            if self.rest().await.is_none() {
                break Ended::Stopped;
            }
        };
        self.under_way.clear(); // Whoever waits is told that the client has ended.
        self.requests.close();
        let _nobody_listens = self.news.send(News::Over { why }).await;
    }

    /// Waits before the next try, later each time, and takes commands meanwhile. Nothing if nobody
    /// holds the client any more.
    async fn rest(&mut self) -> Option<()> {
        let whole = PAUSE.saturating_mul(1 << self.tries.min(10)).min(PAUSE_MAX);
        self.tries += 1;
        let until = Instant::now() + whole.mul_f64(rand::rng().random_range(0.5..1.0));
        loop {
            let has_room = self.has_room();
            tokio::select! {
                () = sleep_until(until) => return Some(()),
                request = self.requests.recv(), if has_room => drop(self.take(request?)),
            }
        }
    }

    async fn connect(&mut self, server: &str) -> Result<Socket, End> {
        let lost = |why: String| End::Lost(format!("{server}: {why}"));
        if self.token.is_none() {
            let Options { user, password, .. } = &self.options;
            let token = tokio::select! {
                token = log_in(server, (user, password), self.code.as_deref()) => token,
                _ = timeout(LOG_IN, stops_answering(server)) => return Err(lost("no answer".to_owned())),
            };
            self.token = Some(token.map_err(|error| match error {
                LoginError::Refused(error) if error.code == ErrorCode::WrongPassword => {
                    End::Over(Ended::Refused(error))
                }
                LoginError::Refused(error) => lost(error.message),
                LoginError::Lost(why) => lost(why),
            })?);
            self.code = None;
            // Nobody may be left who wants it, and signing in would displace the person's desk.
            if self.requests.is_closed() && self.requests.is_empty() && self.under_way.is_empty() {
                return Err(End::Over(Ended::Stopped));
            }
        }
        let connecting = async {
            let stream = connect(server).await.map_err(|error| lost(error.to_string()))?;
            // The stream is secured already, if it is to be.
            let socket =
                client_async(format!("ws://{}{}/cti", host(server), prefix(server)), stream).await;
            let (mut socket, _) = socket.map_err(|error| lost(error.to_string()))?;
            let hello = self.hello();
            send(&mut socket, &hello).await?;
            Ok(socket)
        };
        timeout(CONNECT, connecting).await.unwrap_or_else(|_| Err(lost("no answer".to_owned())))
    }

    fn hello(&self) -> ClientFrame {
        ClientFrame::Hello {
            version: 1,
            token: self.token.clone(),
            session: self.session.clone(),
            resume_from: self.index.filter(|_| !self.needs_snapshot),
            changes_from: self.options.changes_from,
            sign_in: self.options.sign_in,
            subscribe: self.options.subscribe.clone(),
        }
    }

    async fn converse(&mut self, server: &str, socket: &mut Socket) -> End {
        self.refusal = None;
        self.is_behind = false;
        let (mut heard, mut probes) = (Instant::now(), None);
        loop {
            let may_ping = self.is_welcome && self.servers.len() > 1 && probes.is_none();
            let (again_at, has_room) = (self.again_at, self.has_room());
            let step = tokio::select! {
                message = timeout_at(heard + SILENCE, socket.next()) => {
                    (heard, probes) = (Instant::now(), None);
                    match message {
                        Ok(message) => self.read(server, socket, message.and_then(Result::ok)).await,
                        Err(_) => Err(End::Lost("nothing is heard".to_owned())),
                    }
                }
                () = sleep_until(heard + QUIET), if may_ping => {
                    probes = Some(Box::pin(replacement(server, self.servers.clone())));
                    send(socket, &ClientFrame::Ping).await
                }
                Some(next) = OptionFuture::from(probes.as_mut()) => Err(End::Replaced(next)),
                request = self.requests.recv(), if has_room => match request {
                    None => Err(End::Over(Ended::Stopped)),
                    Some(request) => match self.take(request) {
                        Some(frame) if self.is_welcome => send(socket, &frame).await,
                        Some(_) | None => Ok(()),
                    },
                },
                () = sleep_until(again_at.unwrap_or_else(Instant::now)), if again_at.is_some() => {
                    self.again_at = None;
                    self.give_again(socket).await
                }
            };
            if let Err(end) = step {
                return end;
            }
            if self.is_behind && self.news.capacity() == self.news.max_capacity() {
                self.tries = 0;
                return End::Lost("news had to wait".to_owned());
            }
        }
    }

    async fn read(
        &mut self,
        server: &str,
        socket: &mut Socket,
        message: Option<Message>,
    ) -> Result<(), End> {
        match message {
            // A frame that is not understood is of a newer node.
            Some(Message::Text(text)) => match serde_json::from_str(&text) {
                Ok(frame) => self.receive(server, socket, frame).await,
                Err(_) => Ok(()),
            },
            Some(Message::Close(_)) | None => Err(End::Lost("the connection is lost".to_owned())),
            Some(_) => Ok(()), // Pings are answered by the library.
        }
    }

    /// Takes what is asked, and answers what is to be sent if there is a connection.
    fn take(&mut self, request: Request) -> Option<ClientFrame> {
        let given = match request {
            Request::Command(given) => given,
            Request::Subscribe(subscription) => {
                self.needs_snapshot = true;
                self.options.subscribe = Some(subscription.clone());
                let Subscription { agents, calls, queues, teams } = subscription;
                return Some(ClientFrame::Subscribe { agents, calls, queues, teams });
            }
        };
        if self.under_way.iter().any(|of| of.given.id == given.id) {
            let error = NotDone::new(ErrorCode::Conflict, "a command of this id is under way");
            let _gone = given.answer.send(Err(error));
            return None;
        }
        let (id, command) = (given.id.clone(), given.command.clone());
        let frame = ClientFrame::Command { id, command, after: self.index };
        self.under_way.push(UnderWay { frame: frame.clone(), again: false, given });
        Some(frame)
    }

    /// Whether one more command may be under way. Those whose answers nobody awaits are forgotten.
    fn has_room(&mut self) -> bool {
        self.under_way.retain(|under_way| !under_way.given.answer.is_closed());
        self.under_way.len() < COMMANDS_MAX
    }

    async fn give_again(&mut self, socket: &mut Socket) -> Result<(), End> {
        for under_way in self.under_way.iter_mut().filter(|of| of.again) {
            under_way.again = false;
            send(socket, &under_way.frame).await?;
        }
        Ok(())
    }

    async fn receive(
        &mut self,
        server: &str,
        socket: &mut Socket,
        frame: ServerFrame,
    ) -> Result<(), End> {
        match frame {
            ServerFrame::Welcome(welcome) => self.welcome(server, socket, welcome).await?,
            ServerFrame::Snapshot(snapshot) => {
                let index = snapshot.index;
                self.tell_up_to(index, News::Snapshot(Box::new(snapshot)));
                self.needs_snapshot &= self.is_behind;
            }
            // All events of an index are in one frame, so what is known is known whole.
            ServerFrame::Events(Events { index, .. }) if self.index >= Some(index) => (),
            ServerFrame::Events(events) => self.tell_up_to(events.index, News::Events(events)),
            ServerFrame::Pong(pong) if !self.is_behind => {
                self.index = self.index.max(Some(pong.index));
            }
            ServerFrame::Changes(changes) if !self.is_behind => {
                let through = changes.through;
                match self.news.try_send(News::Changes(changes)) {
                    Ok(()) => self.options.changes_from = Some(through),
                    Err(_) => self.is_behind = true,
                }
            }
            ServerFrame::Changes(_)
            | ServerFrame::Pong(_)
            | ServerFrame::Team(_)
            | ServerFrame::Views(_)
            | ServerFrame::Written(_)
            | ServerFrame::Unknown => (),
            ServerFrame::Reply(reply) => self.answer(&reply.id, Ok(reply.result)),
            ServerFrame::Error(ErrorFrame { id: None, error }) => self.refusal = Some(error),
            ServerFrame::Error(ErrorFrame { id: Some(id), error }) => self.refused(&id, error),
            ServerFrame::AlarmRaised(alarm) => drop(self.news.try_send(News::AlarmRaised(alarm))),
            ServerFrame::AlarmCleared(alarm) => {
                drop(self.news.try_send(News::AlarmCleared(alarm)));
            }
            ServerFrame::Closing(closing) => return Err(self.closing(closing.why)),
        }
        Ok(())
    }

    async fn welcome(
        &mut self,
        server: &str,
        socket: &mut Socket,
        welcome: Welcome,
    ) -> Result<(), End> {
        self.session.clone_from(&welcome.session);
        self.tries = 0;
        self.is_welcome = true;
        for known in welcome.servers.iter().map(|other| beside(server, other)) {
            if !self.servers.contains(&known) {
                self.servers.push(known);
            }
        }
        let server = server.to_owned();
        let _nobody_has_room = self.news.try_send(News::Connected { server, welcome });
        // In the order in which they were given, each as it was: what is done is not done again.
        for under_way in &mut self.under_way {
            under_way.again = false;
            send(socket, &under_way.frame).await?;
        }
        Ok(())
    }

    /// Tells news, unless something before them is missing.
    fn tell_up_to(&mut self, index: u64, news: News) {
        self.is_behind |= self.is_behind || self.news.try_send(news).is_err();
        if !self.is_behind {
            self.index = Some(index);
        }
    }

    fn refused(&mut self, id: &str, error: ErrorBody) {
        if !matches!(error.code, ErrorCode::Unavailable | ErrorCode::Unknown) {
            return self.answer(id, Err(NotDone(error)));
        }
        // Nobody leads, or nobody knows whether it was done: the same again a moment later.
        if let Some(under_way) = self.under_way.iter_mut().find(|of| of.given.id == id) {
            under_way.again = true;
            self.again_at.get_or_insert_with(|| Instant::now() + PAUSE);
        }
    }

    fn answer(&mut self, id: &str, result: Answer) {
        let position = self.under_way.iter().position(|of| of.given.id == id);
        let Some(position) = position else { return };
        let _nobody_waits = self.under_way.remove(position).given.answer.send(result);
    }

    fn closing(&mut self, why: CloseReason) -> End {
        let lost = || End::Lost(Ended::Closed(why).to_string());
        match why {
            CloseReason::SignedInElsewhere
            | CloseReason::SignedOut
            | CloseReason::Reconfigured
            | CloseReason::ForcedOut
            | CloseReason::TooManyErrors => End::Over(Ended::Closed(why)),
            CloseReason::Refused => match self.refusal.take() {
                Some(error) if is_final(error.code) => End::Over(Ended::Refused(error)),
                refusal => {
                    // The token is too old: log in again.
                    if refusal.is_some_and(|error| error.code == ErrorCode::NotLoggedIn) {
                        self.token = None;
                    }
                    lost()
                }
            },
            CloseReason::ConnectionLost
            | CloseReason::GoingAway
            | CloseReason::TooSlow
            | CloseReason::Silent => lost(),
        }
    }
}

/// Puts the servers in a random order with the lost one last, so that a node's clients do not all go to the same other one.
fn spread(servers: &mut [String], lost: &str) {
    servers.shuffle(&mut rand::rng());
    servers.sort_by_key(|server| server == lost);
}

/// Whether the same hello is refused by every node.
fn is_final(code: ErrorCode) -> bool {
    use ErrorCode::{BadRequest, NotFound, WrongRole, WrongVersion};
    [BadRequest, NotFound, WrongRole, WrongVersion].contains(&code)
}

async fn send(socket: &mut Socket, frame: &ClientFrame) -> Result<(), End> {
    let text = serde_json::to_string(frame).expect("frames are text and numbers");
    let sending = timeout(CONNECT, socket.send(Message::text(text))).await;
    if matches!(sending, Ok(Ok(()))) {
        return Ok(());
    }
    Err(End::Lost("the connection is lost".to_owned()))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_clients_of_a_lost_node_spread_evenly_over_the_others() {
        let to_b = (0..1_000).filter(|_| {
            let mut servers = ["a", "b", "c"].map(String::from);
            spread(&mut servers, "a");
            assert_eq!(servers[2], "a");
            servers[0] == "b"
        });
        assert!((400..600).contains(&to_b.count()));
    }
}
