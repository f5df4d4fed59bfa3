//! Runs the step for calls and conversations, and keeps what has failed for the alarm.

use std::collections::BTreeMap;
use std::sync::Mutex;
use std::time::{Duration, Instant};

use tandem_api::database_query::DatabaseQuery;
use tandem_host::Host;
use tandem_host::alarms::Condition;
use tandem_host::steps::{StepError, StepResult, UNUSABLE};

use crate::alarms;
use crate::pool::{Pools, locked};

/// How long a failure is shown if its query does not run again, as after the flow was corrected.
const SHOWN_FOR: Duration = Duration::from_secs(15 * 60);

/// Characters of a query by which the alarm names it.
const QUOTED_MAX: usize = 60;

const WITHHELD: &str =
    "the error is hidden because it may quote secret input; test the step in the designer";

/// What a node keeps in memory.
#[derive(Default)]
pub(crate) struct State {
    pub(crate) pools: Pools,
    /// By database and query, so that a query that works does not hide one that fails. The flows bound their number.
    failures: Mutex<BTreeMap<(String, String), (Instant, String)>>,
}

pub(crate) async fn run(node: &dyn Host, owner: &str, mut query: DatabaseQuery) -> StepResult {
    let secrets = node.reveal_inputs(owner, query.parameters.iter_mut());
    let secrets = secrets.ok_or_else(|| StepError::Unavailable(UNUSABLE.to_owned()))?;
    let state: &State = node.features().state();
    let read = state.pools.read(node.config(), &query).await;
    let (mut failures, key) = (locked(&state.failures), (query.database, query.query));
    match read {
        Ok(row) => {
            failures.remove(&key);
            Ok(row.ok_or("the query finds no row")?.into_iter().collect())
        }
        Err(why) => {
            // A server's error may quote a parameter, also in part or converted.
            let why = if secrets.is_empty() { why } else { WITHHELD.to_owned() };
            let words = Vec::from_iter(key.1.split_whitespace()).join(" ");
            let why = format!("database {}, query \"{words:.QUOTED_MAX$}\": {why}", key.0);
            failures.insert(key, (Instant::now(), why.clone()));
            Err(StepError::Unavailable(why))
        }
    }
}

pub(crate) fn alarm(node: &dyn Host) -> Option<Condition> {
    let mut failures = locked(&node.features().state::<State>().failures);
    failures.retain(|_, (at, _)| at.elapsed() < SHOWN_FOR);
    let (_, latest) = failures.values().max()?;
    let detail = match failures.len() - 1 {
        0 => latest.clone(),
        more => format!("{latest} (and {more} more)"),
    };
    Some(Condition { kind: alarms::DATABASE_FAILING, about: None, detail, mark: None })
}
