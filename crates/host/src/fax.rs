//! What the fax feature gets from a node: a modem on a call. The feature keeps the pages.

use std::fmt;
use std::sync::Arc;

use tandem_center::CallId;
use tandem_modem_api::{Event, Mode, Outcome, Page, ToModem};
use tokio::sync::mpsc;
use tokio::task::JoinSet;

/// A call that has reached the step `fax`.
#[derive(Clone, Debug)]
pub struct FaxCall {
    /// Its id.
    pub call: CallId,
    /// The fax channel.
    pub channel: String,
    /// The far end's number, unless it is hidden.
    pub number: Option<String>,
    /// Whether it was made by [`Host::dial_fax`](crate::Host::dial_fax).
    pub is_outbound: bool,
    /// Its audio or T.38.
    pub line: Arc<dyn FaxLine>,
}

/// The node's side of a [`FaxCall`].
pub trait FaxLine: fmt::Debug + Send + Sync {
    /// Starts the modem.
    fn start(&self, job: Job) -> anyhow::Result<Transmission>;
}

/// What a modem is to do.
#[derive(Debug)]
pub struct Job {
    /// Our fax number, for the far end's display.
    pub station_id: String,
    /// How to try.
    pub mode: Mode,
    /// The pages to send. Without any, it receives.
    pub pages: Vec<Page>,
}

/// A running modem. Dropping it ends the process.
#[derive(Debug)]
pub struct Transmission {
    events: mpsc::Receiver<Event>,
    /// Only the call's actor keeps the modem's input open.
    modem: mpsc::WeakSender<ToModem>,
    _pipes: JoinSet<()>,
}

/// Why a fax was not dialled.
#[derive(Debug, thiserror::Error)]
pub enum DialError {
    /// The dialling rules do not allow the number.
    #[error("no trunk may call this number")]
    NoRoute,
    /// A call limit forbids the call.
    #[error("{0}")]
    Limited(tandem_center::fraud::Limited),
    /// It may work later. The call may also have started, so look for it before dialling again.
    #[error("{0}")]
    Unavailable(String),
}

impl Transmission {
    /// Wraps a modem whose pipes these tasks serve.
    #[must_use]
    pub fn new(
        events: mpsc::Receiver<Event>,
        modem: mpsc::WeakSender<ToModem>,
        pipes: JoinSet<()>,
    ) -> Self {
        Self { events, modem, _pipes: pipes }
    }

    /// The next event. The modem waits after each page until this is called again, so commit the page first.
    pub async fn next(&mut self) -> Event {
        if let Some(modem) = self.modem.upgrade().filter(|_| self.events.is_empty()) {
            drop(modem.send(ToModem::Committed).await);
        }
        self.events.recv().await.unwrap_or_else(|| Event::Ended(Outcome::failed("the fax is over")))
    }
}
