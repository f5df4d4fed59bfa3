//! The job leader's part in compressing old recordings, and the alarm for new ones that wait too long.

use std::sync::Arc;
use std::time::{Duration, Instant};

use anyhow::{Context as _, bail};
use tandem_audio::recordings::{Backlog, Outcome};
use tandem_records::compression::{self, Compression};
use tandem_store::jobs::JobRow;

use crate::node::Node;

/// A step begins no further batch after this time, so that progress shows and a cancellation takes effect.
const STEP: Duration = Duration::from_secs(5);

/// How long a recording may be due before the alarm. The backlog of a busy hour is worked off in a quiet one.
const DELAY_MS_MAX: u64 = 3_600_000;

/// Compresses the next recordings of a job, and returns its next cursor. It fails if the first of them cannot be
/// compressed now: the job then shows why, and tries again.
pub(crate) async fn prepare_step(node: &Arc<Node>, job: &JobRow) -> anyhow::Result<Vec<u8>> {
    let mut cursor = job.cursor::<Compression>().context("the job has no cursor")?;
    let (from, began) = (cursor.clone(), Instant::now());
    let next = node.ask(move |db| compression::next(db, &from)).await?;
    let mut failure = None;
    for batch in next.chunks(node.recordings.compression_batch()) {
        let names: Vec<String> = batch.iter().map(|(_, name)| name.clone()).collect();
        for (position, result) in batch.iter().zip(node.recordings.compress_all(&names).await) {
            let summary = &mut cursor.summary;
            match result {
                Ok(Outcome::Compressed(bytes)) => {
                    summary.compressed += 1;
                    summary.saved_bytes += bytes;
                }
                Ok(Outcome::Unchanged) => summary.unchanged += 1,
                Ok(Outcome::Held) => summary.held += 1,
                Ok(Outcome::Unfinished) => summary.skip(&position.1, "its call has not ended"),
                Ok(Outcome::Skipped(why)) => summary.skip(&position.1, &why),
                Err(error) => failure = Some(format!("recording {}: {error}", position.1)),
            }
            if failure.is_some() {
                break;
            }
            cursor.after.clone_from(position);
        }
        if failure.is_some() || began.elapsed() >= STEP {
            break;
        }
    }
    if let Some(why) = failure.filter(|_| next.first().is_some_and(|first| cursor.after < *first)) {
        bail!(why);
    }
    Ok(serde_json::to_vec(&(!next.is_empty()).then_some(cursor))?)
}

/// The detail of the alarm, if it is due.
pub(super) fn overdue(backlog: &Backlog, now_ms: u64) -> Option<String> {
    let waited_ms = now_ms.checked_sub(backlog.since_ms?).filter(|ms| *ms > DELAY_MS_MAX)?;
    let (count, minutes) = (backlog.recordings, waited_ms / 60_000);
    let cause = backlog.failure.as_ref().map(|why| format!(": {why}")).unwrap_or_default();
    Some(format!(
        "{count} recordings wait for compression, the oldest for {minutes} minutes{cause}"
    ))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_backlog_of_more_than_an_hour_is_an_alarm_that_names_its_cause() {
        assert_eq!(overdue(&Backlog::default(), u64::MAX), None);
        let backlog = Backlog { recordings: 7, since_ms: Some(1), failure: Some("full".into()) };
        assert_eq!([overdue(&backlog, 0), overdue(&backlog, 3_600_001)], [None, None]);
        let said = "7 recordings wait for compression, the oldest for 61 minutes: full";
        assert_eq!(overdue(&backlog, 3_660_001).unwrap(), said);
    }
}
