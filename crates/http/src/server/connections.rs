//! HTTP connections, each with a watchdog that closes it when its client holds it open without progress.
//!
//! The HTTP library limits the time for the first request's headers, and the idle time between requests. The watchdog covers the
//! rest: later headers that never end, the remainder of an unwanted body, and a buffered response that is read a few bytes at a
//! time. Time spent in a handler, or in making a streamed response, does not count against the client.
//! `body` limits how long a request's body may take.

use std::os::fd::{AsFd, OwnedFd};
use std::pin::Pin;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError, Weak};
use std::task::{Context, Poll};
use std::time::{Duration, Instant};

use actix_web::body::{BodySize, MessageBody};
use actix_web::dev::{Extensions, ServiceRequest, ServiceResponse};
use actix_web::middleware::Next;
use actix_web::web::Bytes;
use actix_web::{HttpRequest, rt};
use rustix::io::Errno;
use rustix::net::{RecvFlags, Shutdown, recv, shutdown};
use tandem_api::routing::transfer_speed::Progress;

use crate::https::acceptor::Wire;

/// How long a connection may be without a request: longer than the library's keep-alive timeout.
const IDLE_MAX: Duration = Duration::from_secs(15);

/// How much longer a response may stall than a request's body. The kernel buffers megabytes of it, and accepts more only when
/// much of that has been read.
const UNREAD_MORE: Duration = Duration::from_secs(50);

/// The chunk size of a response, so that the client's reading speed can be measured.
const PIECE_BYTES: usize = 64 << 10;

/// A connection, for as long as it carries HTTP.
#[derive(Debug)]
pub(crate) struct Connection(Mutex<State>);

#[derive(Debug)]
struct State {
    /// Used to close the connection. None after an upgrade, since a WebSocket has its own timeouts.
    socket: Option<OwnedFd>,
    requests: usize,
    /// When the last request ended.
    idle_since: Instant,
    /// The progress of the response being sent.
    answer: Option<Progress>,
}

/// Watches a connection that has just come. To be called on the thread that serves it.
pub(crate) fn watch(wire: &Wire, extensions: &mut Extensions) {
    let socket = match wire {
        Wire::Plain(socket) => socket.as_fd(),
        Wire::Secured(stream) => stream.get_ref().0.as_fd(),
    };
    // Without a descriptor for it the connection is served as any other.
    let Ok(socket) = socket.try_clone_to_owned() else { return };
    let (socket, idle_since) = (Some(socket), Instant::now());
    let state = State { socket, requests: 0, idle_since, answer: None };
    let connection = Arc::new(Connection(Mutex::new(state)));
    rt::spawn(end_when_held(Arc::downgrade(&connection)));
    extensions.insert(connection);
}

/// Whether the client has closed the connection of a request that is still being served.
pub(crate) fn has_left(request: &HttpRequest) -> bool {
    let connection = request.conn_data::<Arc<Connection>>();
    connection.is_some_and(|connection| connection.locked().socket.as_ref().is_none_or(is_closed))
}

fn is_closed(socket: &OwnedFd) -> bool {
    match recv(socket, &mut [0_u8; 1], RecvFlags::PEEK | RecvFlags::DONTWAIT) {
        Ok((_, length)) => length == 0,
        Err(error) => error == Errno::CONNRESET,
    }
}

async fn end_when_held(connection: Weak<Connection>) {
    loop {
        let Some(until) = connection.upgrade().and_then(|connection| connection.look()) else {
            return;
        };
        tokio::time::sleep_until(until.into()).await;
    }
}

impl Connection {
    /// Closes the connection if it has timed out. Returns when to check again, or none once the watch has ended.
    fn look(&self) -> Option<Instant> {
        let (mut state, now) = (self.locked(), Instant::now());
        let socket = state.socket.as_ref()?;
        let until = match (state.requests, &state.answer) {
            (0, _) => state.idle_since + IDLE_MAX,
            (_, Some(answer)) => answer.deadline() + UNREAD_MORE,
            (_, None) => now + IDLE_MAX,
        };
        if now < until {
            return Some(until);
        }
        let _it_may_be_gone = shutdown(socket, Shutdown::Both);
        state.socket = None;
        None
    }

    /// From here on it is a WebSocket.
    pub(crate) fn leave(&self) {
        self.locked().socket = None;
    }

    fn locked(&self) -> MutexGuard<'_, State> {
        // No code that can panic runs under the lock.
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

/// A request that is served, until its answer is dropped.
#[derive(Debug)]
struct Served(Arc<Connection>);

impl Served {
    fn new(connection: &Arc<Connection>) -> Self {
        connection.locked().requests += 1;
        Self(Arc::clone(connection))
    }
}

impl Drop for Served {
    fn drop(&mut self) {
        let mut state = self.0.locked();
        state.requests -= 1;
        state.answer = None;
        state.idle_since = Instant::now();
    }
}

/// Reports the progress of requests to the watchdog.
pub(crate) async fn attend<B: MessageBody>(
    request: ServiceRequest,
    next: Next<B>,
) -> Result<ServiceResponse<Answer<B>>, actix_web::Error> {
    let served = request.conn_data::<Arc<Connection>>().map(Served::new);
    let response = next.call(request).await?;
    Ok(response.map_body(|head, body| {
        if let Some(Served(connection)) = &served {
            if head.upgrade() {
                connection.leave();
            } else {
                connection.locked().answer = Some(Progress::new(Instant::now()));
            }
        }
        Answer { body: Box::pin(body), rest: Bytes::new(), served, paused: None }
    }))
}

/// The body of an answer, in pieces.
pub(crate) struct Answer<B> {
    body: Pin<Box<B>>,
    /// What is left of a part that was larger than a piece.
    rest: Bytes,
    served: Option<Served>,
    /// Since when the client waits for the body's next part, and its progress until then.
    paused: Option<(Instant, Progress)>,
}

impl<B> Answer<B> {
    /// Stops the client's clock while the body has nothing to send.
    fn set_waiting(&mut self, is_waiting: bool) {
        let Some(Served(connection)) = &self.served else { return };
        if !is_waiting && let Some((since, progress)) = self.paused.take() {
            connection.locked().answer = Some(progress.without(since.elapsed()));
        } else if is_waiting && let Some(progress) = connection.locked().answer.take() {
            self.paused = Some((Instant::now(), progress));
        }
    }
}

impl<B: MessageBody> MessageBody for Answer<B> {
    type Error = B::Error;

    fn size(&self) -> BodySize {
        self.body.size()
    }

    fn poll_next(
        mut self: Pin<&mut Self>,
        context: &mut Context<'_>,
    ) -> Poll<Option<Result<Bytes, B::Error>>> {
        if self.rest.is_empty() {
            let next = self.body.as_mut().poll_next(context);
            self.set_waiting(next.is_pending());
            self.rest = match next {
                Poll::Ready(Some(Ok(bytes))) => bytes,
                Poll::Ready(Some(Err(_)) | None) | Poll::Pending => return next,
            };
        }
        let length = self.rest.len().min(PIECE_BYTES);
        let piece = self.rest.split_to(length);
        if let Some(Served(connection)) = &self.served
            && let Some(answer) = &mut connection.locked().answer
        {
            answer.add(Instant::now(), piece.len());
        }
        Poll::Ready(Some(Ok(piece)))
    }
}

#[cfg(test)]
mod tests {
    use std::io::Read as _;
    use std::os::unix::net::UnixStream;

    use super::*;

    /// Whether a connection ends on which nothing has moved for two minutes.
    fn ends(requests: usize, answers: bool) -> bool {
        let (ours, mut theirs) = UnixStream::pair().unwrap();
        let long_ago = Instant::now() - Duration::from_secs(120);
        let answer = answers.then(|| Progress::new(long_ago));
        let state = State { socket: Some(ours.into()), requests, idle_since: long_ago, answer };
        let connection = Connection(Mutex::new(state));
        let is_over = connection.look().is_none();
        theirs.set_nonblocking(true).unwrap();
        // A socket that is still open reports that it has no data yet.
        assert_eq!(theirs.read(&mut [0]).is_ok(), is_over);
        is_over
    }

    #[test]
    fn a_client_that_waits_is_told_from_one_that_has_closed_its_connection() {
        let (ours, theirs) = UnixStream::pair().unwrap();
        let ours = OwnedFd::from(ours);
        assert!(!is_closed(&ours));
        drop(theirs);
        assert!(is_closed(&ours));
    }

    #[test]
    fn the_time_in_which_a_client_waits_for_a_streamed_body_does_not_count() {
        let (ours, _theirs) = UnixStream::pair().unwrap();
        let long_ago = Instant::now() - Duration::from_secs(120);
        let answer = Some(Progress::new(long_ago));
        let state = State { socket: Some(ours.into()), requests: 0, idle_since: long_ago, answer };
        let connection = Arc::new(Connection(Mutex::new(state)));
        let served = Some(Served::new(&connection));
        let mut body = Answer { body: Box::pin(()), rest: Bytes::new(), served, paused: None };
        body.set_waiting(true);
        assert!(connection.look().is_some());
        body.paused = body.paused.map(|(_, progress)| (long_ago, progress));
        body.set_waiting(false);
        assert!(connection.locked().answer.is_some() && connection.look().is_some());
    }

    #[test]
    fn a_connection_ends_when_its_client_is_to_blame_that_nothing_moves() {
        assert!(ends(0, false), "without a request");
        assert!(ends(1, true), "an answer that nobody reads");
        assert!(!ends(1, false), "a request that is worked on");
    }
}
