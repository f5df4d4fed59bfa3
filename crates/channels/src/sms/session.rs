//! The one connection of an SMPP or CMPP account: login, signs of life, window and pace, and answers only after the
//! commit. Knows no byte of either protocol, and never writes a part again that may have arrived.

use std::collections::BTreeMap;
use std::fmt;
use std::sync::atomic::{AtomicU8, AtomicU32, AtomicUsize, Ordering::Relaxed};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use anyhow::{Context, anyhow, bail};
use tandem_channel_api::sms::why_unsendable;
use tandem_channel_api::{Adapter, Inbox, Later, Outgoing, SEND_TIMEOUT, Sent, permitted};
use tandem_channel_settings::sms::{Peer, Tuning};
use tandem_timing::Backoff;
use tokio::io::{AsyncRead, AsyncWrite, AsyncWriteExt, BufReader};
use tokio::sync::{Notify, OwnedSemaphorePermit, Semaphore, mpsc, oneshot};
use tokio::time::{Instant, sleep, sleep_until, timeout, timeout_at};

use super::joining::Joining;
use super::wire::{Brought, Dialect, Event, News, Part, Reply, Stream};
use super::wire::{CHECK_WITHIN, check_connection, connect, next_frame};

const LOGIN_WITHIN: Duration = Duration::from_secs(15);
/// The node that serves an account tries to log in again within this. After that, another node may have the session.
const SERVED_WITHIN: Duration = Duration::from_secs(90);
/// A message that could not begin within this is tried later.
const BEGIN_WITHIN: Duration = Duration::from_secs(3);
/// Before the 20 s after which a try is dropped, so that it can say why.
const END_WITHIN: Duration = Duration::from_secs(18);
/// The permit is asked for this long before a message is due, so that its commit does not disturb the pace.
const PERMIT_AHEAD: Duration = Duration::from_millis(100);
/// An unanswered part has its place in the window for so long (CMPP 3.0 §7.1).
const ANSWER_WITHIN: Duration = Duration::from_secs(60);
/// After "too fast" nothing is sent for a pause, which doubles.
const PAUSE_MIN: Duration = Duration::from_millis(250);
const PAUSE_MAX: Duration = Duration::from_secs(4);
/// Frames that wait for the inbox, or for the socket. Past the first the service has to repeat them; past the second it
/// is not read until it reads.
const QUEUED_MAX: usize = 1024;

pub(super) struct Session<D> {
    dialect: D,
    peer: Peer,
    tuning: Tuning,
    window: Arc<Semaphore>,
    sequence: AtomicU32,
    reference: AtomicU8,
    /// Which of the dialect's logins worked last.
    login_form: AtomicUsize,
    /// When `serve` last began to log in. Locked during a login.
    last_login: tokio::sync::Mutex<Option<Instant>>,
    /// Told of every frame of the service.
    heard: Notify,
    shared: Mutex<Shared>,
}

struct Shared {
    /// While we are logged in.
    line: Option<Line>,
    /// When the pace lets the next message begin.
    free_at: Instant,
    paused_until: Instant,
    backoff: Backoff,
}

struct Line {
    out: Out,
    unanswered: BTreeMap<u32, Unanswered>,
}

struct Unanswered {
    reply: oneshot::Sender<Reply>,
    since: Instant,
    _place: Arc<OwnedSemaphorePermit>,
}

/// Frames for the socket. An empty one ends the session.
type Out = mpsc::Sender<Vec<u8>>;

/// Tells all who wait for an answer that none will come, however the session ends.
struct HangUp<'a, D>(&'a Session<D>);

impl<D> Drop for HangUp<'_, D> {
    fn drop(&mut self) {
        self.0.shared().line = None;
    }
}

impl<D: Dialect> Adapter for Session<D> {
    fn serve(&self, inbox: Arc<dyn Inbox>) -> Later<'_, anyhow::Result<()>> {
        Box::pin(async move {
            let cursor = inbox.cursor().await?;
            // Another kind of adapter may have had this channel before.
            let joining = cursor.and_then(|it| serde_json::from_str(&it).ok()).unwrap_or_default();
            let mut logging_in = self.last_login.lock().await;
            *logging_in = Some(Instant::now());
            let (reader, writer) = tokio::io::split(self.log_in().await?);
            let (out, frames) = mpsc::channel(QUEUED_MAX);
            let (bring, brought) = mpsc::channel(QUEUED_MAX);
            self.shared().line = Some(Line { out: out.clone(), unanswered: BTreeMap::new() });
            drop(logging_in);
            let _hang_up = HangUp(self);
            inbox.connected();
            tokio::select! {
                ended = self.listen(BufReader::new(reader), &out, bring) => ended,
                ended = write(writer, frames) => ended,
                ended = self.hand_in(&*inbox, joining, brought, &out) => ended,
                ended = self.keep_alive(&out) => ended,
            }
        })
    }

    /// Many services allow one session, and end the old one for a new one. So this logs in only between two of our own.
    fn check(&self) -> Later<'_, anyhow::Result<Option<String>>> {
        Box::pin(async move {
            let last_login = self.last_login.lock().await;
            let out = self.shared().line.as_ref().map(|line| line.out.clone());
            if let Some(out) = out {
                drop(last_login);
                let heard = self.heard.notified();
                let ping = self.dialect.ping(self.next_sequence());
                out.try_send(ping).map_err(|_| anyhow!("the service does not read"))?;
                timeout(CHECK_WITHIN, heard).await.context("the service does not answer")?;
                Ok(Some("the account is logged in, and the service answers".into()))
            } else if last_login.is_some_and(|at| at.elapsed() < SERVED_WITHIN) {
                self.log_in().await?;
                Ok(Some("the service accepts the login".into()))
            } else {
                check_connection(&self.peer).await.map(|()| None)
            }
        })
    }

    fn send(&self, message: Outgoing) -> Later<'_, Sent> {
        self.send_within(message, SEND_TIMEOUT, Box::pin(async { Ok(()) }))
    }

    fn send_within<'a>(
        &'a self,
        message: Outgoing,
        limit: Duration,
        permit: Later<'a, anyhow::Result<()>>,
    ) -> Later<'a, Sent> {
        Box::pin(async move {
            let (coding, pieces) = self.dialect.cut(&message.text);
            if let Some(why) = why_unsendable(&message, pieces.len()) {
                return Sent::Refused(why);
            }
            let (total, reference) = (pieces.len() as u8, self.reference.fetch_add(1, Relaxed));
            let part = |(number, piece): (u8, Vec<u8>)| {
                let header = if total > 1 { &[5, 0, 3, reference, total, number][..] } else { &[] };
                Part { to: &message.to, coding, total, number, bytes: [header, &piece].concat() }
            };
            self.send_parts((1..).zip(pieces).map(part).collect(), limit.min(END_WITHIN), permit)
                .await
        })
    }
}

impl<D> Session<D> {
    pub(super) fn new(dialect: D, peer: Peer, tuning: Tuning) -> Self {
        let now = Instant::now();
        let backoff = Backoff::new(PAUSE_MIN, PAUSE_MAX);
        let shared = Shared { line: None, free_at: now, paused_until: now, backoff };
        Self {
            dialect,
            peer,
            tuning,
            window: Arc::new(Semaphore::new(tuning.window.into())),
            sequence: AtomicU32::new(0),
            // Phones would mix the parts of two messages, if every node began with the same.
            reference: AtomicU8::new(rand::random()),
            login_form: AtomicUsize::new(0),
            last_login: tokio::sync::Mutex::new(None),
            heard: Notify::new(),
            shared: Mutex::new(shared),
        }
    }

    fn shared(&self) -> MutexGuard<'_, Shared> {
        self.shared.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// From 2 to 0x7FFFFFFF (SMPP 3.4 §5.1.4).
    fn next_sequence(&self) -> u32 {
        2 + self.sequence.fetch_add(1, Relaxed) % 0x7fff_fffe
    }
}

impl<D: Dialect> Session<D> {
    /// One after the other, in one place of the window: a message that has begun never queues behind others.
    async fn send_parts(
        &self,
        parts: Vec<Part<'_>>,
        limit: Duration,
        permit: Later<'_, anyhow::Result<()>>,
    ) -> Sent {
        let (begin_by, end_by) = (Instant::now() + BEGIN_WITHIN, Instant::now() + limit);
        let Ok(Ok(place)) = timeout_at(begin_by, self.window.clone().acquire_owned()).await else {
            return Sent::Later("the window is full: the service answers slowly".into());
        };
        let gap = Duration::from_secs(1).checked_div(self.tuning.parts_per_second.into());
        let (place, gap, total) = (Arc::new(place), gap.unwrap_or_default(), parts.len());
        let Some(mut due) = self.shared().reserve(gap * total as u32, begin_by) else {
            return Sent::Later("more is to be sent than parts_per_second allows".into());
        };
        if due > Instant::now() + PERMIT_AHEAD {
            sleep_until(due - PERMIT_AHEAD).await;
        }
        let asked = Instant::now();
        if let Err(not_sent) = permitted(permit).await {
            return not_sent;
        }
        let (begin_by, end_by) = (begin_by + asked.elapsed(), end_by + asked.elapsed());
        let mut ids = Vec::new();
        for (done, part) in parts.iter().enumerate() {
            if due > Instant::now() {
                sleep_until(due).await;
            }
            due = Instant::now() + gap;
            let write_by = if done == 0 { begin_by } else { end_by - BEGIN_WITHIN };
            match self.send_part(part, &place, write_by, end_by).await {
                Reply::Accepted(id) if id.is_empty() || ids.contains(&id) => (),
                Reply::Accepted(id) => ids.push(id),
                Reply::Busy(why) | Reply::Refused(why) | Reply::Unclear(why) if done > 0 => {
                    return Sent::Unknown(format!(
                        "{done} of {total} parts were accepted, then {why}"
                    ));
                }
                Reply::Busy(why) => return Sent::Later(why),
                Reply::Refused(why) => return Sent::Refused(why),
                Reply::Unclear(why) => return Sent::Unknown(why),
            }
        }
        Sent::Accepted(ids)
    }

    /// Writes it again only as long as the service certainly does not have it.
    async fn send_part(
        &self,
        part: &Part<'_>,
        place: &Arc<OwnedSemaphorePermit>,
        write_by: Instant,
        end_by: Instant,
    ) -> Reply {
        loop {
            let sequence = self.next_sequence();
            let frame = match self.dialect.submit(sequence, part) {
                Ok(frame) => frame,
                Err(error) => return Reply::Refused(error.to_string()),
            };
            let written = self.shared().write(sequence, frame, place);
            let why = match written {
                Err(why) => why.to_owned(),
                Ok(reply) => match timeout_at(end_by, reply).await {
                    Ok(Ok(Reply::Busy(why))) => why,
                    Ok(Ok(reply)) => return reply,
                    Ok(Err(_)) => {
                        return Reply::Unclear("the connection ended before the answer".into());
                    }
                    Err(_) => return Reply::Unclear("the service did not answer".into()),
                },
            };
            let again = self.shared().paused_until.max(Instant::now() + Duration::from_millis(50));
            if again > write_by {
                return Reply::Busy(why);
            }
            sleep_until(again).await;
        }
    }

    /// Tries each form of the login once at most.
    async fn log_in(&self) -> anyhow::Result<Box<dyn Stream>> {
        let (logins, first) = (self.dialect.logins(), self.login_form.load(Relaxed));
        let (mut refusal, deadline) = (String::new(), Instant::now() + LOGIN_WITHIN);
        for form in (0..logins.len()).map(|step| (first + step) % logins.len()) {
            let answer = timeout_at(deadline, self.try_login(logins[form].clone())).await;
            match answer.context("the login got no answer")?? {
                Ok(stream) => {
                    self.login_form.store(form, Relaxed);
                    return Ok(stream);
                }
                Err(why) => refusal = why,
            }
        }
        bail!("the login is refused: {refusal}")
    }

    /// The inner error: another form of the login may work.
    async fn try_login(&self, mut say: Vec<u8>) -> anyhow::Result<Result<Box<dyn Stream>, String>> {
        let mut stream = connect(&self.peer).await?;
        loop {
            stream.write_all(&say).await?;
            stream.flush().await?;
            say = match self.next_event(&mut stream).await.context("cannot log in")? {
                Event::Login(Ok(())) => return Ok(Ok(stream)),
                Event::WrongProof(why) => return Ok(Err(why)),
                Event::Login(Err(why)) => bail!("the login is refused: {why}"),
                Event::Farewell(_) => bail!("the service ended the session before the login"),
                Event::Question(answer) => answer,
                Event::Brought(brought) => brought.again.unwrap_or_default(),
                Event::Reply(..) | Event::Nothing => Vec::new(),
            };
        }
    }

    async fn next_event(&self, from: &mut (impl AsyncRead + Unpin)) -> anyhow::Result<Event> {
        let frame = next_frame(from).await?;
        self.dialect.read(&frame).context("the service sent a frame without a whole header")
    }

    /// Never waits for the inbox, so that a slow commit delays no answer to what we send.
    async fn listen(
        &self,
        mut reader: impl AsyncRead + Unpin,
        out: &Out,
        bring: mpsc::Sender<Brought>,
    ) -> anyhow::Result<()> {
        let seconds = 3 * u64::from(self.tuning.keep_alive_seconds);
        let mut hear = async || {
            match self.next_event(&mut reader).await? {
                Event::Reply(sequence, reply) => self.shared().answered(sequence, reply),
                Event::Question(answer) => out.send(answer).await?,
                Event::Brought(brought) => {
                    let refused = bring.try_send(brought).err();
                    if let Some(again) = refused.and_then(|it| it.into_inner().again) {
                        out.send(again).await?;
                    }
                }
                Event::Farewell(answer) => {
                    out.send(answer).await?;
                    out.send(Vec::new()).await?;
                }
                Event::Login(_) | Event::WrongProof(_) | Event::Nothing => (),
            }
            self.heard.notify_waiters();
            anyhow::Ok(())
        };
        loop {
            let heard = timeout(Duration::from_secs(seconds), hear()).await;
            heard.map_err(|_| anyhow!("the service has been silent for {seconds} s"))??;
        }
    }

    /// Commits all that has come at once, and answers it then.
    async fn hand_in(
        &self,
        inbox: &dyn Inbox,
        mut joining: Joining,
        mut brought: mpsc::Receiver<Brought>,
        out: &Out,
    ) -> anyhow::Result<()> {
        let wait = self.tuning.parts_wait_seconds;
        // What came while nobody was connected is still on its way.
        let patient_until = Instant::now() + Duration::from_secs(wait.into());
        loop {
            let mut batch = Vec::new();
            let _idle = timeout(Duration::from_secs(1), brought.recv_many(&mut batch, 64)).await;
            let (mut next, mut heard) = (joining.clone(), Vec::new());
            let now = jiff::Timestamp::now().as_second();
            for one in &batch {
                match one.news.clone() {
                    News::Piece(piece) => next.add(piece, now, &mut heard),
                    News::Whole(whole) => heard.push(whole),
                    News::Nothing => (),
                }
            }
            if Instant::now() > patient_until {
                next.give_up(wait.into(), now, &mut heard);
            }
            let cursor = (next != joining).then(|| serde_json::to_string(&next)).transpose()?;
            let is_idle = heard.is_empty() && cursor.is_none();
            let taken = if is_idle { Ok(()) } else { inbox.take(heard, cursor).await };
            match &taken {
                Ok(()) => joining = next,
                Err(error) => tracing::warn!(%error, "SMS are not committed, and must come again"),
            }
            for one in batch {
                if let Some(answer) = if taken.is_ok() { Some(one.taken) } else { one.again } {
                    out.send(answer).await?;
                }
            }
        }
    }

    async fn keep_alive(&self, out: &Out) -> anyhow::Result<()> {
        loop {
            sleep(Duration::from_secs(self.tuning.keep_alive_seconds.into())).await;
            out.send(self.dialect.ping(self.next_sequence())).await?;
            if let Some(line) = &mut self.shared().line {
                line.unanswered.retain(|_, part| part.since.elapsed() < ANSWER_WITHIN);
            }
        }
    }
}

impl Shared {
    /// When a message may begin that takes so long at our pace.
    fn reserve(&mut self, takes: Duration, begin_by: Instant) -> Option<Instant> {
        let begins = Some(self.free_at.max(Instant::now())).filter(|&at| at <= begin_by)?;
        self.free_at = begins + takes;
        Some(begins)
    }

    /// After an error nothing was written.
    fn write(
        &mut self,
        sequence: u32,
        frame: Vec<u8>,
        place: &Arc<OwnedSemaphorePermit>,
    ) -> Result<oneshot::Receiver<Reply>, &'static str> {
        let since = Instant::now();
        let line = self.line.as_mut().ok_or("there is no connection to the service")?;
        if since < self.paused_until {
            return Err("the service asked us to slow down");
        }
        line.out.try_send(frame).map_err(|_| "the service does not read")?;
        let (reply, replied) = oneshot::channel();
        line.unanswered.insert(sequence, Unanswered { reply, since, _place: place.clone() });
        Ok(replied)
    }

    /// An answer to nothing, or a second one, is ignored.
    fn answered(&mut self, sequence: u32, reply: Reply) {
        let part = self.line.as_mut().and_then(|line| line.unanswered.remove(&sequence));
        let Some(part) = part else { return };
        // What was under way before the last pause says nothing new.
        if part.since >= self.paused_until {
            if matches!(reply, Reply::Busy(_)) {
                self.paused_until = Instant::now() + self.backoff.next_pause();
            } else {
                self.backoff.reset();
            }
        }
        let _gone = part.reply.send(reply);
    }
}

async fn write(
    mut writer: impl AsyncWrite + Unpin,
    mut frames: mpsc::Receiver<Vec<u8>>,
) -> anyhow::Result<()> {
    while let Some(frame) = frames.recv().await.filter(|frame| !frame.is_empty()) {
        writer.write_all(&frame).await.context("the service hung up")?;
        writer.flush().await.context("the service hung up")?;
    }
    bail!("the service ended the session")
}

impl<D> fmt::Debug for Session<D> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "Session({}:{})", self.peer.host, self.peer.port)
    }
}
