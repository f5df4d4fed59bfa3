//! The worker that transcribes ended recordings with the accurate model.
//!
//! Every node that has a speech process takes one recording at a time, voicemail first. It claims the recording in the log and
//! renews the claim, so another node starts again if this one is lost. `windows` cuts the audio, and `engine` has it recognised.

mod engine;
pub(crate) mod windows;

use std::sync::{Arc, Weak};
use std::time::Duration;

use anyhow::Context as _;
use rusqlite::Connection;
use tandem_audio::recordings::{Download, GapReason};
use tandem_audio::speech::Endpoint;
use tandem_center::record::SegmentKind;
use tandem_center::{Cdr, Direction, RecordingId};
use tandem_host::Host;
use tandem_settings::clock::unix_ms;
use tandem_store::all;
use tokio::time::sleep;

use self::engine::Engine;
use self::windows::{Heard, Utterance};
use crate::Transcripts;
use crate::live::bounded;
use crate::rules::{Command, LEASE_MS, Missed, PassResult};
use crate::transcript::{Line, Speaker, Transcript, customer_channel};

const POLL_EVERY: Duration = Duration::from_secs(1);

/// Recordings without live lines are transcribed too, if they ended this long before the worker began, or later.
const LOOK_BACK_MS: i64 = 86_400_000;

/// A recording's row is written soon after the time that it gives as its end.
const ROW_DELAY_MS: i64 = 10_000;

/// Recordings that one command enqueues.
const ENQUEUED_MAX: usize = 100;

/// How often the worker looks whether the recorder has closed its files. After that it takes what is there.
const SEAL_POLLS_MAX: usize = 10;

/// The speech process, if this node may and can transcribe.
pub(crate) fn endpoint(node: &dyn Host) -> Option<Arc<Endpoint>> {
    let is_on = node.config().speech.transcribe;
    node.speech().current().filter(|endpoint| is_on && endpoint.status.live_model.is_some())
}

/// The worker.
pub(crate) async fn run(node: Weak<dyn Host>) {
    let mut looked_until = unix_ms().cast_signed() - LOOK_BACK_MS;
    while let Some(strong) = node.upgrade() {
        let worked = match endpoint(&*strong) {
            Some(endpoint) => work(&*strong, &endpoint, &mut looked_until).await,
            None => Ok(false),
        };
        drop(strong);
        if let Err(error) = &worked {
            tracing::info!(error = format!("{error:#}"), "recordings wait to be transcribed");
        }
        if !worked.unwrap_or_default() {
            sleep(POLL_EVERY).await;
        }
    }
}

/// Makes one attempt, if one is due.
async fn work(
    node: &dyn Host,
    endpoint: &Arc<Endpoint>,
    looked_until: &mut i64,
) -> anyhow::Result<bool> {
    let (now, since) = (unix_ms().cast_signed(), *looked_until);
    let agents = node.config().speech.transcribe_agents.clone();
    let new = node.ask(move |db| untranscribed(db, since, &agents)).await?;
    let is_all = new.len() < ENQUEUED_MAX;
    if !new.is_empty() {
        node.execute::<Transcripts>(&Command::Enqueue(new)).await?;
    }
    if is_all {
        *looked_until = now - ROW_DELAY_MS;
    }
    let Some(recording) = node.ask(move |db| next_due(db, now)).await? else { return Ok(false) };
    let claim = Command::Claim { recording: recording.clone() };
    let Some(attempt) = node.execute::<Transcripts>(&claim).await? else { return Ok(false) };
    let result = tokio::select! {
        result = transcribe(node, endpoint, &recording) => result,
        () = node.speech().lost(endpoint) => Err(anyhow::anyhow!("the speech process is gone")),
        () = hold_claim(node, &recording, attempt) => return Ok(true),
    };
    let command = match result {
        Ok(result) => Command::Finish { recording, result },
        Err(error) => {
            let reason = bounded(&format!("{error:#}"));
            tracing::warn!(recording, attempt, reason, "a recording was not transcribed");
            Command::Fail { recording, attempt, reason }
        }
    };
    node.execute_patiently::<Transcripts>(&command).await?;
    Ok(true)
}

/// Ends when the claim is lost: another node has taken over, or the recording is deleted.
async fn hold_claim(node: &dyn Host, recording: &str, attempt: u32) {
    let renew = Command::Renew { recording: recording.to_owned(), attempt };
    loop {
        sleep(Duration::from_millis(LEASE_MS.cast_unsigned() / 3)).await;
        if matches!(node.execute::<Transcripts>(&renew).await, Ok(None)) {
            return;
        }
    }
}

/// With `agents`, only their calls and voicemail.
pub(crate) fn untranscribed(
    db: &Connection,
    since: i64,
    agents: &[String],
) -> rusqlite::Result<Vec<String>> {
    let text = "SELECT recording FROM recording AS its WHERE deleted_ms IS NULL AND ended_ms >= ?1
                AND NOT EXISTS (SELECT 1 FROM transcript WHERE recording = its.recording)
                AND NOT EXISTS (SELECT 1 FROM archived_call WHERE call = its.call)
                AND (?3 = '[]' OR recording <> call OR EXISTS (SELECT 1 FROM segment WHERE call = its.call AND kind = 'talk'
                                                               AND agent IN (SELECT value FROM json_each(?3))))
                ORDER BY ended_ms LIMIT ?2";
    all(db, text, (since, ENQUEUED_MAX as i64, tandem_store::json(&agents)), |row| row.get(0))
}

/// Voicemail comes first, because somebody is about to read it. Its recording has another name than its call.
pub(crate) fn next_due(db: &Connection, now: i64) -> rusqlite::Result<Option<String>> {
    let text = "SELECT recording FROM transcript WHERE due_ms <= ?1 ORDER BY recording = call, due_ms LIMIT 1";
    Ok(all(db, text, [now], |row| row.get(0))?.pop())
}

async fn transcribe(
    node: &dyn Host,
    endpoint: &Endpoint,
    recording: &str,
) -> anyhow::Result<PassResult> {
    let id = RecordingId(recording.into());
    let call = id.call().context("the recording is of no call")?;
    let download = sealed(node, &id).await?;
    // The call of a voicemail may still go on.
    let ongoing = node.read(|center| center.call(call).map(|call| call.cdr(center.at())));
    let name = recording.to_owned();
    let (ended, before) = node
        .ask(move |db| Ok((tandem_records::ended(db, call)?, Transcript::read(db, &name)?)))
        .await?;
    let cdr = ended.map(|(cdr, _)| cdr).or(ongoing);
    let variables = cdr.as_ref().map_or(&[][..], |cdr| &cdr.variables);
    let variable =
        |name: &str| variables.iter().find(|(own, _)| own == name).map(|(_, value)| value.as_str());
    let hints = serde_json::to_string(&node.speech_hints(variable))?;
    let engine = Engine::new(endpoint, &download, variable("language"), hints).await?;
    let Heard { utterances, cut } =
        windows::transcribe(engine.length_ms(), |window| engine.recognize(window)).await?;

    let began = download.parts().first().map_or(0, |part| part.began_ms.cast_signed());
    let lost = download.gaps().iter().filter(|gap| gap.reason == GapReason::Lost).map(|gap| {
        let from = began + gap.at_ms.cast_signed();
        let reason = "this part of the recording is lost".to_owned();
        Missed { from, to: from + gap.length_ms.cast_signed(), reason }
    });
    let end = began + engine.length_ms();
    let cut = cut.map(|(at_ms, reason)| Missed { from: began + at_ms, to: end, reason });
    let status = &endpoint.status;
    Ok(PassResult {
        model: status.accurate_model.clone().or(status.live_model.clone()).unwrap_or_default(),
        lines: utterances
            .into_iter()
            .map(|utterance| attribute(utterance, began, cdr.as_ref(), &before.lines))
            .collect(),
        missed: lost.chain(cut).collect(),
    })
}

async fn sealed(node: &dyn Host, id: &RecordingId) -> anyhow::Result<Download> {
    let mut polls = 0;
    loop {
        let download = node.recordings().get(id).await.context("the recording cannot be read")?;
        if polls == SEAL_POLLS_MAX || download.parts().iter().all(|part| part.sha256.is_some()) {
            return Ok(download);
        }
        polls += 1;
        sleep(POLL_EVERY).await;
    }
}

/// A recording mixes everybody on the centre's side. Live lines knew their legs, so the one that overlaps most says who spoke.
/// Without one, it was the agent who had the call.
pub(crate) fn attribute(heard: Utterance, began: i64, cdr: Option<&Cdr>, live: &[Line]) -> Line {
    let (from, to) = (began + heard.from_ms, began + heard.to_ms);
    let direction = cdr.map_or(Direction::Inbound, |cdr| cdr.direction);
    let is_customer = heard.channel == customer_channel(direction);
    let overlap = |line: &Line| to.min(line.to) - from.max(line.from);
    let twin = live
        .iter()
        .filter(|line| line.gap.is_none() && line.speaker != Speaker::Customer && overlap(line) > 0)
        .max_by_key(|line| overlap(line));
    let segments = cdr.iter().flat_map(|cdr| &cdr.segments);
    let mut talks = segments.filter_map(|segment| {
        let SegmentKind::Talk(agent) = &segment.kind else { return None };
        (segment.began.0.cast_signed() <= to).then(|| agent.as_ref().map(ToString::to_string))
    });
    let agent = twin.map_or_else(|| talks.next_back().flatten(), |twin| twin.agent.clone());
    let (speaker, agent) = match agent {
        _ if is_customer => (Speaker::Customer, None),
        Some(agent) => (Speaker::Agent, Some(agent)),
        None => (Speaker::Other, None),
    };
    Line { from, to, speaker, agent, text: heard.text, gap: None }
}
