//! Mails voicemail to its person, or to its queue's addresses, with the audio and the transcript.
//!
//! The job leader waits for the transcript, and then puts one delivery for each address into the outbox, which survives a
//! failover and sends none twice. A delivery holds only the recording's name, so no copy of the audio or the words is stored.

pub(crate) mod rules;
mod text;

use std::collections::BTreeSet;
use std::sync::{Arc, Weak};

use rusqlite::Connection;
use tandem_center::recordings::{Doing, Reading, Use};
use tandem_center::{Command, RecordingId};
use tandem_conversations::staff_mail::{self, Attachment, Outgoing};
use tandem_host::Host;
use tandem_host::workers::when_due;
use tandem_records::messages::owner_of;
use tandem_settings::clock::unix_ms;
use tandem_settings::config::Config;
use tandem_store::all;
use tandem_store::outbox::{DeliveryAttempt, DeliveryStatus, Destination, OutboundDelivery};

use self::rules::{Mailing, PARTNER, VoicemailMail};
use crate::second_pass;
use crate::transcript::{Transcript, TranscriptState};

/// How long a mail waits for its transcript, and for audio that cannot be read. Then it goes without.
const WAIT_MS_MAX: i64 = 5 * 60_000;

/// Within this time the recorder has closed its file, and another node with speech recognition has begun a transcript.
const WAIT_MS_MIN: i64 = 3_000;

/// Voicemail that is looked at in one go.
const AT_ONCE: i64 = 100;

struct Voicemail {
    recording: String,
    mailbox: String,
    number: String,
    name: Option<String>,
    left: i64,
    length_ms: i64,
    transcript: Transcript,
}

impl Voicemail {
    fn read(db: &Connection, recording: &str) -> rusqlite::Result<Option<Self>> {
        let text =
            "SELECT queue, number, name, left_ms, length_ms FROM message WHERE recording = ?1";
        let read = |row: &rusqlite::Row<'_>| {
            let (mailbox, number, name, left, length_ms) = row.try_into()?;
            let (transcript, recording) = (Transcript::read(db, recording)?, recording.to_owned());
            Ok(Self { recording, mailbox, number, name, left, length_ms, transcript })
        };
        Ok(all(db, text, [recording], read)?.pop())
    }

    fn recipients(&self, config: &Config) -> BTreeSet<String> {
        let Some(owner) = owner_of(&self.mailbox) else {
            let queue = config.queue.iter().find(|queue| queue.id.as_str() == self.mailbox);
            return queue.iter().flat_map(|queue| queue.voicemail_email.clone()).collect();
        };
        let person = config.agent.iter().find(|person| person.id.as_str() == owner);
        let person = person.filter(|person| person.voicemail_by_email && !person.suspended);
        person.iter().filter_map(|person| person.email.clone()).collect()
    }

    fn is_ready(&self, now: i64, can_transcribe: bool) -> bool {
        let wait = match self.transcript.state {
            TranscriptState::None if !can_transcribe => WAIT_MS_MIN,
            TranscriptState::None | TranscriptState::Live | TranscriptState::Waiting => WAIT_MS_MAX,
            TranscriptState::Final | TranscriptState::Partial | TranscriptState::Failed => {
                return true;
            }
        };
        now - self.left >= wait
    }
}

/// The worker.
pub(crate) async fn run(node: Weak<dyn Host>) {
    let next = |db: &Connection| {
        let text = "SELECT min(left_ms) FROM voicemail_mail WHERE left_ms IS NOT NULL";
        db.prepare_cached(text)?.query_row([], |row| row.get(0))
    };
    when_due(node, next, |node: Arc<dyn Host>| async move {
        let text = "SELECT recording FROM voicemail_mail WHERE left_ms IS NOT NULL ORDER BY left_ms LIMIT ?1";
        let waiting = node.ask(|db| {
            all(db, text, [AT_ONCE], |row| Voicemail::read(db, &row.get::<_, String>(0)?))
        });
        let waiting = waiting.await?;
        let (in_force, now) = (node.in_force(), unix_ms().cast_signed());
        let can_transcribe = second_pass::endpoint(&*node).is_some();
        let due = Vec::from_iter(waiting.into_iter().flatten().filter_map(|voicemail| {
            let to = voicemail.recipients(&in_force.config);
            let is_due = to.is_empty() || voicemail.is_ready(now, can_transcribe);
            is_due.then_some(Mailing { recording: voicemail.recording, to })
        }));
        if !due.is_empty() {
            node.execute::<VoicemailMail>(&due).await?;
        }
        Ok(!due.is_empty())
    })
    .await;
}

/// All voicemail leaves by one mailbox, whoever gets it.
pub(crate) fn destination(partner: &str) -> Option<Destination> {
    partner.starts_with(PARTNER).then(staff_mail::destination)
}

/// One attempt at a delivery, if it is a voicemail's.
pub(crate) fn deliver(
    node: &Arc<dyn Host>,
    attempt: DeliveryAttempt,
    of: &OutboundDelivery,
) -> Option<impl Future<Output = DeliveryStatus> + use<>> {
    let to = of.partner.strip_prefix(PARTNER)?.to_owned();
    let recording: String = serde_json::from_str(&of.body).ok()?;
    let (node, mail) =
        (Arc::clone(node), Outgoing { to, delivery: of.delivery.clone(), ..Outgoing::default() });
    Some(async move { staff_mail::send(&*node, attempt, write(&*node, recording, mail)).await })
}

/// Fills in the mail, and commits that the recording is read for it.
async fn write(node: &dyn Host, recording: String, mut mail: Outgoing) -> anyhow::Result<Outgoing> {
    let id = RecordingId(recording.as_str().into());
    let voicemail = node.ask(move |db| Voicemail::read(db, &recording)).await?;
    let voicemail = voicemail.ok_or_else(|| anyhow::anyhow!("the voicemail is gone"))?;
    match node.voicemail_wav(&id).await {
        Ok(content) => mail.files.push(Attachment { name: format!("voicemail-{id}.wav"), content }),
        Err(error) if unix_ms().cast_signed() - voicemail.left < WAIT_MS_MAX => return Err(error),
        Err(error) => {
            tracing::warn!(recording = %id, %error, "voicemail is mailed without its audio");
        }
    }
    let directory = node.read(|center| Arc::clone(center.directory()));
    (mail.subject, mail.text) = text::of(&voicemail, &directory, !mail.files.is_empty());
    let detail = format!("mailed to {}", mail.to).into();
    let what = Doing::Read { how: Reading::Download, recording: Some(id), detail };
    let access = Command::Recordings(Box::new(Use { by: None, from: "".into(), what }));
    node.propose(&access).await?.reply?;
    Ok(mail)
}
