//! Puts the lines that this node recognises into the log, so that every node can show them and none is lost with this one.

use std::collections::BTreeMap;
use std::sync::{PoisonError, Weak};
use std::time::Duration;

use tandem_center::CallId;
use tandem_host::{Host, speech};
use tandem_speech_text::heard::codes::CodeMasker;
use tokio::sync::{Mutex, mpsc};
use tokio::time::timeout;

use crate::Transcripts;
use crate::rules::{Command, LiveLine};
use crate::transcript::{Line, Speaker, customer_channel};

/// Lines that wait for the log. Later ones are dropped with an alarm, and the second pass finds them again.
const WAITING_MAX: usize = 1_024;

/// Lines in one command.
const BATCH_MAX: usize = 64;

/// How long a batch waits for a leader before it is dropped in the same way.
const COMMIT_TIMEOUT: Duration = Duration::from_secs(60);

/// Bytes of a line's text, or of a reason. No utterance is that long, so only a faulty engine's answer is cut.
const TEXT_BYTES_MAX: usize = 2_000;

/// How long after its beginning a line may arrive.
const LATE_MS_MAX: u64 = 60_000;

const ALARM_SOURCE: &str = "live transcripts";

/// The lines between the call actors and the worker.
#[derive(Debug)]
pub(crate) struct Queue {
    sender: mpsc::Sender<LiveLine>,
    receiver: Mutex<mpsc::Receiver<LiveLine>>,
    /// The calls in which a code may be said next.
    codes: std::sync::Mutex<BTreeMap<CallId, CodeMasker>>,
}

impl Default for Queue {
    fn default() -> Self {
        let (sender, receiver) = mpsc::channel(WAITING_MAX);
        Self { sender, receiver: Mutex::new(receiver), codes: std::sync::Mutex::default() }
    }
}

impl Queue {
    /// Masks codes. The speech process cannot, because it hears each speaker alone.
    pub(crate) fn without_codes(
        &self,
        call: CallId,
        text: &str,
        from_ms: u64,
        to_ms: u64,
    ) -> String {
        let mut calls = self.codes.lock().unwrap_or_else(PoisonError::into_inner);
        let text = calls.entry(call).or_default().mask(text, from_ms, to_ms);
        // Another call's line that began in time may still be under way.
        calls.retain(|_, codes| codes.is_waiting(from_ms.saturating_sub(LATE_MS_MAX)));
        text
    }
}

/// A text of a size that a line may have.
pub(crate) fn bounded(text: &str) -> String {
    let text = text.trim();
    match text.len() > TEXT_BYTES_MAX {
        true => format!("{}…", &text[..text.floor_char_boundary(TEXT_BYTES_MAX)]),
        false => text.to_owned(),
    }
}

pub(crate) fn take(node: &dyn Host, heard: &speech::Line) {
    let call = node.read(|center| center.call(heard.call).cloned());
    let is_customer =
        call.as_ref().is_none_or(|call| customer_channel(call.direction) == heard.channel);
    let legs = call.iter().flat_map(|call| call.legs.values());
    let watchers = legs.filter_map(|leg| leg.role.agent()).map(ToString::to_string).collect();
    let queue = node.features().state::<Queue>();
    let masked = |text: &str| queue.without_codes(heard.call, text, heard.from_ms, heard.to_ms);
    let line = Line {
        from: heard.from_ms.cast_signed(),
        to: heard.to_ms.cast_signed(),
        speaker: match heard.agent {
            Some(_) => Speaker::Agent,
            None if is_customer => Speaker::Customer,
            None => Speaker::Other,
        },
        agent: heard.agent.as_ref().map(ToString::to_string),
        text: heard.text.as_deref().map(|text| bounded(&masked(text))).unwrap_or_default(),
        gap: heard.text.as_ref().err().map(|reason| bounded(reason)),
    };
    let live = LiveLine { recording: heard.recording.to_string(), watchers, line };
    if queue.sender.try_send(live).is_err() {
        let why = format!("{WAITING_MAX} lines wait for the log, and newer ones are dropped");
        node.speech().report(ALARM_SOURCE, Some(why));
    }
}

/// The worker.
pub(crate) async fn commit_lines(node: Weak<dyn Host>) {
    while let Some(node) = node.upgrade() {
        let (mut receiver, mut lines) =
            (node.features().state::<Queue>().receiver.lock().await, Vec::new());
        // It lets go of the node now and then, so that the node can end.
        let batch = timeout(Duration::from_secs(1), receiver.recv_many(&mut lines, BATCH_MAX));
        if batch.await.is_err() {
            continue;
        }
        let command = Command::Add(lines);
        let done = timeout(COMMIT_TIMEOUT, node.execute_patiently::<Transcripts>(&command)).await;
        let failure = done.map_err(anyhow::Error::from).flatten().err();
        let failure = failure.map(|error| format!("lines could not be stored: {error:#}"));
        if let Some(failure) = &failure {
            tracing::warn!(failure, "a live transcript may have a gap");
        }
        node.speech().report(ALARM_SOURCE, failure);
    }
}
