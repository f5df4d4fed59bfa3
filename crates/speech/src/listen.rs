//! The WebSocket for live audio.
//!
//! One half reads audio, finds utterances and starts their recognition. The other half sends the events in order, so the result of
//! an utterance always comes before the next `Started`.

use std::sync::Arc;
use std::time::Duration;

use actix_web::rt::task::JoinHandle;
use actix_web::{HttpRequest, HttpResponse, rt, web};
use actix_ws::{AggregatedMessage, AggregatedMessageStream, CloseCode, Session};
use anyhow::{Context as _, anyhow, bail, ensure};
use tandem_speech_api::{Event, Expect, Heard, Listen};
use tandem_speech_text::heard::digits::Masker;
use tokio::sync::{mpsc, oneshot};
use tokio::time::{Instant, timeout, timeout_at};

use crate::recognizer::{Answer, Question, Recognizer};
use crate::scheduler::{InTime, Priority};
use crate::server::State;
use crate::vad::{Change, Detector, PAUSE_TO_SENTENCE_END_MS, Utterance};

/// 32 seconds of audio, or the largest menu or vocabulary. A longer message ends the stream.
const MESSAGE_BYTES_MAX: usize = 512 << 10;
/// A stream without any message for this long is closed. A ping counts.
const IDLE_MAX: Duration = Duration::from_secs(120);
/// Events that wait to be sent. When there are more, no audio is read.
const EVENTS_MAX: usize = 32;
/// A line of a transcript that is later than this is skipped, unless turns may take even longer.
const TRANSCRIPT_DEADLINE: Duration = Duration::from_secs(10);
/// A line that the live model has written waits this long for the accurate one, unless turns may take even longer.
const TRANSCRIPT_PATIENCE: Duration = Duration::from_secs(4);
/// How long the accurate model waits for a free thread. A turn's wait falls mostly into the pause that ends it.
const TURN_THREAD_WAIT: Duration = Duration::from_millis(250);
const TRANSCRIPT_THREAD_WAIT: Duration = Duration::from_millis(1_500);
/// A longer utterance takes longer to recognise, so a quarter of the excess is added to its deadline.
const SHORT_TURN_MS: u64 = 2_000;
/// A number continues in the next utterance if that begins within this time.
const NUMBER_PAUSE_MS_MAX: u64 = 10_000;

/// A running recognition. It stops when this is dropped.
struct Recognition {
    task: JoinHandle<anyhow::Result<Option<Answer>>>,
    /// The answer that serves if a better one is late.
    first: oneshot::Receiver<Answer>,
}

#[derive(Clone, Copy)]
struct Deadlines {
    /// From here on, the first answer serves.
    better: Instant,
    any: Instant,
}

impl Drop for Recognition {
    fn drop(&mut self) {
        self.task.abort();
    }
}

enum Outgoing {
    Event(Event),
    Utterance {
        from_ms: u64,
        to_ms: u64,
        level: u16,
        is_transcript: bool,
        recognition: Recognition,
        deadlines: Deadlines,
    },
}

pub(crate) async fn listen(
    state: web::Data<State>,
    request: HttpRequest,
    body: web::Payload,
) -> actix_web::Result<HttpResponse> {
    let (response, mut session, messages) = actix_ws::handle(&request, body)?;
    let messages = messages.max_frame_size(MESSAGE_BYTES_MAX).aggregate_continuations();
    let mut reader = Reader {
        messages: messages.max_continuation_size(MESSAGE_BYTES_MAX),
        session: session.clone(),
    };
    rt::spawn(async move {
        let (sender, receiver) = mpsc::channel(EVENTS_MAX);
        let result = tokio::select! {
            result = reader.read(&state, sender) => result,
            () = write(&mut session, receiver) => Ok(()),
        };
        if let Err(error) = result {
            let reason = format!("{error:#}");
            tracing::warn!(reason, "refused a stream");
            send(&mut session, &Event::Refused { reason }).await;
        }
        let _already_closed = session.close(Some(CloseCode::Normal.into())).await;
    });
    Ok(response)
}

struct Reader {
    messages: AggregatedMessageStream,
    session: Session,
}

impl Reader {
    async fn read(&mut self, state: &State, events: mpsc::Sender<Outgoing>) -> anyhow::Result<()> {
        let Some(first) = self.next().await? else { return Ok(()) };
        let AggregatedMessage::Text(first) = first else { bail!("the first message must be text") };
        let question =
            question(serde_json::from_str(&first).context("the first message is not valid")?)?;
        let recognizer = state.recognizer.as_ref().filter(|_| state.status.live_model.is_some());
        let recognizer = recognizer.context("no live model is installed")?;
        let _place =
            state.streams.try_acquire().map_err(|_| anyhow!("too many streams are open"))?;
        let mut detector = Detector::new(question.expect);
        let mut turns = Turns {
            recognizer: Arc::clone(recognizer),
            question: Arc::new(question),
            deadline: state.deadline,
            early: None,
        };
        while let Some(message) = self.next().await? {
            let AggregatedMessage::Binary(bytes) = message else { bail!("audio must be binary") };
            let (samples, rest) = bytes.as_chunks();
            ensure!(rest.is_empty(), "audio must have two bytes for each sample");
            // A node that catches up sends seconds at once, and other streams must not wait for them.
            for piece in samples.chunks(2_048) {
                let piece: Vec<i16> =
                    piece.iter().map(|bytes| i16::from_le_bytes(*bytes)).collect();
                for change in detector.push(&state.silero, &piece)? {
                    let Some(outgoing) = turns.follow(change) else { continue };
                    let _the_writer_lives_as_long = events.send(outgoing).await;
                }
                tokio::task::yield_now().await;
            }
        }
        Ok(())
    }

    /// The next text or audio, until the node closes the stream.
    async fn next(&mut self) -> anyhow::Result<Option<AggregatedMessage>> {
        loop {
            let message = timeout(IDLE_MAX, self.messages.recv()).await;
            match message.map_err(|_| anyhow!("no message came for {IDLE_MAX:?}"))? {
                None
                | Some(Ok(AggregatedMessage::Close(_)) | Err(actix_ws::ProtocolError::Io(_))) => {
                    return Ok(None);
                }
                Some(Ok(AggregatedMessage::Ping(bytes))) => {
                    let _the_next_read_ends = self.session.pong(&bytes).await;
                }
                Some(Ok(AggregatedMessage::Pong(_))) => {}
                Some(message) => return Ok(Some(message?)),
            }
        }
    }
}

fn question(listen: Listen) -> anyhow::Result<Question> {
    let priority =
        if listen.expect == Expect::Transcript { Priority::Transcript } else { Priority::Turn };
    Question::new(listen, priority, false).map_err(anyhow::Error::msg)
}

/// Starts and stops recognition as the speaker pauses and goes on.
struct Turns {
    recognizer: Arc<Recognizer>,
    question: Arc<Question>,
    deadline: Duration,
    /// Started in a pause that may turn out to be the end.
    early: Option<Recognition>,
}

impl Turns {
    fn follow(&mut self, change: Change) -> Option<Outgoing> {
        match change {
            Change::Started => Some(Outgoing::Event(Event::Started)),
            Change::Continues => Some(Outgoing::Event(Event::Continues)),
            Change::Dropped => Some(Outgoing::Event(Event::Nothing)),
            Change::Paused(utterance) => {
                // An outside server cannot be interrupted, and may charge for each request.
                let is_cheap = matches!(*self.recognizer, Recognizer::Local(_));
                let end = Instant::now() + Duration::from_millis(PAUSE_TO_SENTENCE_END_MS);
                self.early = (self.is_turn() && is_cheap).then(|| self.start(utterance, end));
                None
            }
            Change::Resumed => {
                self.early = None;
                None
            }
            Change::Ended(utterance) => Some(Outgoing::Utterance {
                from_ms: utterance.from_ms,
                to_ms: utterance.to_ms,
                level: utterance.level(),
                is_transcript: self.question.expect == Expect::Transcript,
                deadlines: self.deadlines(&utterance, Instant::now()),
                recognition: (self.early.take())
                    .unwrap_or_else(|| self.start(utterance, Instant::now())),
            }),
        }
    }

    fn is_turn(&self) -> bool {
        self.question.priority == Priority::Turn
    }

    fn deadlines(&self, utterance: &Utterance, end: Instant) -> Deadlines {
        let from = end + Duration::from_millis(utterance.ms().saturating_sub(SHORT_TURN_MS) / 4);
        let after =
            |line| from + if self.is_turn() { self.deadline } else { self.deadline.max(line) };
        Deadlines { better: after(TRANSCRIPT_PATIENCE), any: after(TRANSCRIPT_DEADLINE) }
    }

    /// `end` is when the utterance has ended, or will if the speaker stays silent.
    fn start(&self, utterance: Utterance, end: Instant) -> Recognition {
        let (recognizer, question) = (Arc::clone(&self.recognizer), Arc::clone(&self.question));
        let end_by = self.deadlines(&utterance, end).better.into_std();
        let wait = if self.is_turn() { TURN_THREAD_WAIT } else { TRANSCRIPT_THREAD_WAIT };
        let (sender, first) = oneshot::channel();
        let task = rt::spawn(async move {
            let first = recognizer.recognize(Arc::clone(&question), &utterance).await?;
            let Some(first) = first else { return Ok(None) };
            let _dropped_with_this_task = sender.send(first.clone());
            let in_time = InTime { start_by: Instant::now().into_std() + wait, end_by };
            let better = recognizer.improve(question, &utterance, &first, in_time).await;
            Ok(better.or(Some(first)))
        });
        Recognition { task, first }
    }
}

async fn write(session: &mut Session, mut events: mpsc::Receiver<Outgoing>) {
    let (mut masker, mut heard_ms) = (None, 0);
    while let Some(outgoing) = events.recv().await {
        let event = match outgoing {
            Outgoing::Event(event) => event,
            Outgoing::Utterance {
                from_ms,
                to_ms,
                level,
                is_transcript,
                recognition,
                deadlines,
            } => match finish(recognition, deadlines).await {
                Ok(None) => Event::Nothing,
                Ok(Some(Answer { text, language, phrase, digits, .. })) => {
                    if from_ms > std::mem::replace(&mut heard_ms, to_ms) + NUMBER_PAUSE_MS_MAX {
                        masker = None;
                    }
                    let new = if is_transcript { Masker::default } else { Masker::of_answers };
                    let masker = masker.get_or_insert_with(new);
                    let (text, language) = (masker.mask(&text), language.tag().to_owned());
                    Event::Heard(Heard { from_ms, to_ms, text, language, phrase, digits, level })
                }
                Err(error) => {
                    let reason = format!("{error:#}");
                    tracing::warn!(reason, "skipped an utterance");
                    Event::Skipped { from_ms, to_ms, reason }
                }
            },
        };
        if !send(session, &event).await {
            return;
        }
    }
}

async fn finish(mut recognition: Recognition, by: Deadlines) -> anyhow::Result<Option<Answer>> {
    if let Ok(finished) = timeout_at(by.better, &mut recognition.task).await {
        return finished?;
    }
    let first = timeout_at(by.any, &mut recognition.first).await;
    match first.map_err(|_| anyhow!("recognition is overloaded: it did not finish in time"))? {
        Ok(first) => Ok(Some(first)),
        // The task has ended without one.
        Err(_) => (&mut recognition.task).await?,
    }
}

/// Whether the node is still there and reading.
async fn send(session: &mut Session, event: &Event) -> bool {
    let text = serde_json::to_string(event).expect("events have only strings and numbers");
    matches!(timeout(IDLE_MAX, session.text(text)).await, Ok(Ok(())))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn the_first_answer_serves_only_if_a_better_one_is_late() {
        let hour = Duration::from_hours(1);
        for (patience, text) in [(Duration::ZERO, "first"), (hour, "better")] {
            let (sender, first) = oneshot::channel();
            assert!(sender.send(Answer::of("first")).is_ok());
            let task = tokio::spawn(async move {
                if patience.is_zero() {
                    std::future::pending::<()>().await;
                }
                Ok(Some(Answer::of("better")))
            });
            let deadline = Instant::now() + patience;
            let by = Deadlines { better: deadline, any: deadline };
            assert_eq!(finish(Recognition { task, first }, by).await.unwrap().unwrap().text, text);
        }
    }
}
