//! Records a person's reads of personal data, as commands of the feature that owns it.
//!
//! An open page reads again whenever something may have changed. Those repetitions get no entries of their own.

use std::collections::BTreeSet;
use std::sync::{Mutex, MutexGuard, PoisonError};

use tandem_protocol::error::ErrorBody;
use tandem_store::{Reader, Rules};

use super::submit::{reader, recorded, submit};
use crate::auth::principal::Principal;
use crate::state::Api;

/// A node records the same read of the same person once in each period of this length.
const PERIOD_MS: u64 = 600_000;

/// Reads that are remembered in a period. Beyond it, repetitions are recorded too.
const READS_MAX: usize = 100_000;

/// What pages repeat. Each download and export is recorded.
const REPEATED_VERBS: [&str; 4] = ["looked", "searched", "history", "opt-outs"];

/// The person, the API key, the subject, the verb and what was read.
type Read = (String, Option<String>, &'static str, String, String);

/// The current period, and the reads that this node has recorded in it.
#[derive(Debug, Default)]
pub(crate) struct RecentReads(Mutex<(u64, BTreeSet<Read>)>);

impl RecentReads {
    fn in_period(&self, period: u64) -> MutexGuard<'_, (u64, BTreeSet<Read>)> {
        let mut recent = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        if recent.0 != period {
            *recent = (period, BTreeSet::new());
        }
        recent
    }
}

/// Records a read, and returns records that have everything that any node has acknowledged before.
pub async fn record_read<S: Rules>(
    api: &Api,
    who: &Principal,
    command: &S::Command,
) -> Result<Reader, ErrorBody> {
    let (verb, about) = S::describe(command);
    let is_remembered = REPEATED_VERBS.contains(&verb.as_str());
    let read = (who.agent.clone(), who.key_name().map(str::to_owned), S::NAME, verb, about);
    let period = api.backend.now().0 / PERIOD_MS;
    if api.recent_reads.in_period(period).1.contains(&read) {
        return reader(api, true).await;
    }
    let index = submit::<S>(api, Some(who), None, command).await?;
    if is_remembered {
        let reads = &mut api.recent_reads.in_period(period).1;
        reads.extend((reads.len() < READS_MAX).then_some(read));
    }
    recorded(api, index).await
}
