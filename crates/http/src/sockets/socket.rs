//! The transport of one agent WebSocket: sending and receiving frames, and closing.
//!
//! It enforces the timeout for a client that does not read. It does not interpret the frames.

use std::io::ErrorKind;
use std::sync::{Arc, LazyLock};
use std::time::Duration;

use actix_ws::{AggregatedMessage, AggregatedMessageStream, CloseCode, Closed, ProtocolError};
use tandem_api::state::Api;
use tandem_protocol::error::{ErrorBody, ErrorCode};
use tandem_protocol::frame::{
    ClientFrame, CloseReason, ErrorFrame, ServerFrame, read_client_frame,
};
use tokio::time::{Instant, Interval, MissedTickBehavior, interval_at, timeout};

use crate::sockets::frame_limits::Gauge;

/// Why a connection has ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum End {
    /// The client disconnected, gracefully or not.
    Gone,
    /// The node ends it.
    Close(CloseReason),
    /// Too large a frame, no text, or no WebSocket at all.
    Broken(CloseCode),
}

/// The sending side of the connection.
pub(crate) struct Socket {
    pub(crate) session: actix_ws::Session,
    pub(crate) gauge: Arc<Gauge>,
    /// When the client was last heard from.
    pub(crate) heard: Instant,
}

impl Socket {
    pub(crate) async fn send(&mut self, api: &Api, frame: &ServerFrame) -> Result<(), End> {
        let text = serde_json::to_string(frame).map_err(|_| End::Broken(CloseCode::Error))?;
        patiently(api, self.session.text(text)).await
    }

    pub(crate) async fn ping(&mut self, api: &Api) -> Result<(), End> {
        patiently(api, self.session.ping(b"")).await
    }
}

async fn patiently(api: &Api, sent: impl Future<Output = Result<(), Closed>>) -> Result<(), End> {
    let sent = timeout(api.config.patience.send, sent).await;
    sent.map_err(|_| End::Close(CloseReason::TooSlow))?.map_err(|_| End::Gone)
}

pub(crate) fn close_code(why: CloseReason) -> CloseCode {
    match why {
        CloseReason::SignedOut => CloseCode::Normal,
        CloseReason::SignedInElsewhere
        | CloseReason::ConnectionLost
        | CloseReason::Reconfigured
        | CloseReason::ForcedOut
        | CloseReason::TooManyErrors
        | CloseReason::Refused => CloseCode::Policy,
        CloseReason::GoingAway => CloseCode::Away,
        CloseReason::TooSlow | CloseReason::Silent => CloseCode::Again,
    }
}

/// Why a stream of frames cannot be read on (RFC 6455 §7.4.1); none: the client is gone.
pub(crate) fn broken(error: &ProtocolError, gauge: &Gauge) -> Option<CloseCode> {
    let ProtocolError::Io(error) = error else {
        let is_large = matches!(error, ProtocolError::Overflow);
        return Some(if is_large { CloseCode::Size } else { CloseCode::Protocol });
    };
    if gauge.is_too_large() {
        return Some(CloseCode::Size);
    }
    // The library has one kind of error for invalid UTF-8 and for reserved bits that are set.
    let is_frame = error.to_string().contains("reserved bits");
    let code = if is_frame { CloseCode::Protocol } else { CloseCode::Invalid };
    (error.kind() == ErrorKind::InvalidData).then_some(code)
}

/// The next frame of a client; pings are answered on the way.
pub(crate) async fn next_frame(
    socket: &mut Socket,
    frames: &mut AggregatedMessageStream,
) -> Result<Result<ClientFrame, ErrorFrame>, End> {
    loop {
        let message = match frames.recv().await {
            None => return Err(End::Gone),
            Some(Err(error)) => {
                return Err(broken(&error, &socket.gauge).map_or(End::Gone, End::Broken));
            }
            Some(Ok(message)) => message,
        };
        socket.heard = Instant::now();
        match message {
            AggregatedMessage::Text(text) => return Ok(read_client_frame(&text)),
            AggregatedMessage::Binary(_) => {
                let message = "frames are text, this one is binary";
                let error = ErrorBody::new(ErrorCode::BadRequest, message);
                return Ok(Err(ErrorFrame { id: None, error }));
            }
            AggregatedMessage::Ping(payload) => {
                socket.session.pong(&payload).await.map_err(|_| End::Gone)?;
            }
            AggregatedMessage::Pong(_) => (),
            AggregatedMessage::Close(_) => return Err(End::Gone),
        }
    }
}

/// Ticks at once and then regularly, at moments that all connections share. A thousand timers of their own would wake a thread every
/// millisecond.
pub(crate) fn ticks(every: Duration) -> Interval {
    const SHARED_EVERY_NS: u128 = 100_000_000;
    static FIRST: LazyLock<Instant> = LazyLock::new(Instant::now);
    let (first, now) = (*FIRST, Instant::now());
    let past = Duration::from_nanos(((now - first).as_nanos() % SHARED_EVERY_NS) as u64);
    let mut ticks = interval_at(now - past, every);
    ticks.set_missed_tick_behavior(MissedTickBehavior::Skip);
    ticks
}
