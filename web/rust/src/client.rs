//! What a program holds: a way to give commands, and the news.
//!
//! The task behind it is in [`crate::connection`].

use std::fmt;
use std::time::Duration;

use rand::RngExt as _;
use thiserror::Error;
use tokio::sync::mpsc::error::TrySendError;
use tokio::sync::{mpsc, oneshot};
use tokio::time::timeout;

use crate::connection::Connection;
use crate::protocol::{
    Alarm, AlarmCleared, ChangesFrame, CloseReason, Do, ErrorBody, ErrorCode, Events, ResultView,
    Snapshot, Subscription, Welcome, WhatNext,
};

/// Commands under way. The cluster remembers the results of an agent's last 64: more wait here.
pub const COMMANDS_MAX: usize = 64;

/// News that nobody has taken yet. Full: the client lets go of what comes, and has the cluster tell
/// it again when there is room.
const NEWS_MAX: usize = 1024;

/// How long a command may be under way unless the options say otherwise.
const PATIENCE: Duration = Duration::from_secs(30);

/// Who connects, and where to.
#[derive(Clone)]
pub struct Options {
    /// Addresses of nodes: `host:port`, perhaps with `http://`, or with `https://` where they speak
    /// that, and with the path of a proxy if there is one. The first is tried first, the cluster's others are learnt.
    pub servers: Vec<String>,
    /// The name of a person or a service.
    pub user: String,
    /// The password, or the service's secret.
    pub password: String,
    /// Whether the agent signs in at this desk. Without it agents do, and others only watch.
    pub sign_in: Option<bool>,
    /// What to be told of; without it everything that the role sees.
    pub subscribe: Option<Subscription>,
    /// Asks for [`News::Changes`]: behind this `through`, or -1 to begin now.
    pub changes_from: Option<i64>,
    /// How long a command may be under way before it fails as `unknown`.
    pub patience: Duration,
}

/// What whoever listens is told.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum News {
    /// The node at this address answers. Nothing has to be done.
    Connected { server: String, welcome: Welcome },
    /// It does not any more; another one is tried.
    Disconnected { why: String },
    /// Everything as of an index: replaces what was known.
    Snapshot(Box<Snapshot>),
    /// What happened at an index.
    Events(Events),
    /// For supervisors: something is wrong. Those of an earlier connection are to be forgotten.
    AlarmRaised(Alarm),
    /// It is over.
    AlarmCleared(AlarmCleared),
    /// What happened to work orders and the like.
    Changes(ChangesFrame),
    /// The client does not connect again.
    Over { why: Ended },
}

/// Why a client does not connect again.
#[derive(Clone, Debug, PartialEq, Eq, Error)]
pub enum Ended {
    /// Nobody holds it any more.
    #[error("stopped")]
    Stopped,
    /// There is no server to connect to.
    #[error("there is no server")]
    NoServer,
    /// The node let it go for good: signed out, or in elsewhere.
    #[error("{}", word(.0))]
    Closed(CloseReason),
    /// It may not be there: a wrong password, or a subscription to others.
    #[error("{}", .0.message)]
    Refused(ErrorBody),
}

/// The word that stands in a frame.
fn word(why: &CloseReason) -> String {
    serde_json::to_string(why).unwrap_or_default().trim_matches('"').to_owned()
}

/// A command was not done, or is not known to be.
#[derive(Clone, Debug, PartialEq, Eq, Error)]
#[error("{}", .0.message)]
pub struct NotDone(pub ErrorBody);

/// What came of a command.
pub type Answer = Result<ResultView, NotDone>;

/// The news of one client, in order.
#[derive(Debug)]
pub struct NewsOf(mpsc::Receiver<News>);

/// One connection that survives its node. Clones give commands by the same one; when the last is
/// dropped the client leaves. An agent's session then waits for its grace.
#[derive(Clone, Debug)]
pub struct Client {
    requests: mpsc::Sender<Request>,
    patience: Duration,
}

/// What is asked of the connection.
#[derive(Debug)]
pub(crate) enum Request {
    Command(Given),
    Subscribe(Subscription),
}

/// A command on its way.
#[derive(Debug)]
pub(crate) struct Given {
    pub(crate) id: String,
    pub(crate) command: Do,
    pub(crate) answer: oneshot::Sender<Answer>,
}

impl Options {
    /// With these nodes and who logs in, and defaults for the rest.
    #[must_use]
    pub fn new(servers: &[&str], user: &str, password: &str) -> Self {
        Self {
            servers: servers.iter().map(|server| (*server).to_owned()).collect(),
            user: user.to_owned(),
            password: password.to_owned(),
            sign_in: None,
            subscribe: None,
            changes_from: None,
            patience: PATIENCE,
        }
    }
}

impl fmt::Debug for Options {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let (servers, user) = (&self.servers, &self.user);
        f.debug_struct("Options").field("servers", servers).field("user", user).finish()
    }
}

impl NotDone {
    pub(crate) fn new(code: ErrorCode, message: &str) -> Self {
        Self(ErrorBody {
            code,
            message: message.to_owned(),
            state: None,
            needed: None,
            reason: None,
        })
    }
}

impl NewsOf {
    /// The next news; nothing when the client is over and all has been taken.
    pub async fn next(&mut self) -> Option<News> {
        self.0.recv().await
    }
}

impl Client {
    /// Connects, and stays connected. Has to be called within a Tokio runtime.
    #[must_use]
    pub fn start(options: Options) -> (Self, NewsOf) {
        Self::start_with_code(options, None)
    }

    /// The same for a person with a second factor. A code works once, so the client ends when it has to log in again.
    #[must_use]
    pub fn start_with_code(options: Options, code: Option<String>) -> (Self, NewsOf) {
        let (requests, asked) = mpsc::channel(COMMANDS_MAX);
        let (news, told) = mpsc::channel(NEWS_MAX);
        let patience = options.patience;
        tokio::spawn(Connection::new(options, code, asked, news).run());
        (Self { requests, patience }, NewsOf(told))
    }

    /// Does something, once, however often connections are lost meanwhile. What is given first is done
    /// first, also when nobody awaits it yet; whoever drops the answer lets it happen or not.
    ///
    /// # Errors
    /// The cluster refuses it, or it is not known whether it was done.
    pub fn command(&self, command: Do) -> impl Future<Output = Answer> + Send + use<> {
        self.command_as(format!("{:032x}", rand::rng().random::<u128>()), command)
    }

    /// For services: says what is next for a call that was asked about. Other processes of the same
    /// program may say it, too, and this one again after a restart: what came first is done.
    ///
    /// # Errors
    /// As [`Self::command`]. `not-your-call` and `not-found`: it has left or hung up meanwhile.
    pub fn answer(
        &self,
        asked: &WhatNext,
        next: Do,
    ) -> impl Future<Output = Answer> + Send + use<> {
        self.command_as(format!("{}-{}", asked.call.id, asked.turn), next)
    }

    /// The same as [`Self::command`] under an id of one's own, 1 to 64 bytes: who repeats it after a
    /// restart gets the first result.
    ///
    /// # Errors
    /// As [`Self::command`].
    pub fn command_as(
        &self,
        id: String,
        command: Do,
    ) -> impl Future<Output = Answer> + Send + use<> {
        let (answer, answered) = oneshot::channel();
        let (requests, patience) = (self.requests.clone(), self.patience);
        let sent = requests.try_send(Request::Command(Given { id, command, answer }));
        let ended = || NotDone::new(ErrorCode::Unavailable, "the client has ended");
        let answered = async move {
            match sent {
                Ok(()) => (),
                // There are many under way: this one waits for its turn.
                Err(TrySendError::Full(request)) => {
                    requests.send(request).await.map_err(|_| ended())?;
                }
                Err(TrySendError::Closed(_)) => return Err(ended()),
            }
            drop(requests); // Who waits for an answer only does not hold the client.
            answered.await.map_err(|_| ended())?
        };
        async move {
            let late = "no answer came in time; it may have been done";
            let in_time = timeout(patience, answered).await;
            in_time.unwrap_or_else(|_| Err(NotDone::new(ErrorCode::Unknown, late)))
        }
    }

    /// Is told only of these from now on. A snapshot of them comes first.
    pub async fn subscribe(&self, subscription: Subscription) {
        let _ended = self.requests.send(Request::Subscribe(subscription)).await;
    }
}
