//! Commits a feature's command under the client's request id, and then reads its result from the records of
//! this node.

use std::any::Any;
use std::time::Duration;

use rusqlite::Connection;
use schemars::JsonSchema;
use serde::Deserialize;
use tandem_center::entry::{Care, Entry};
use tandem_center::{Center, Command, CommandId, Index, Reply, directory};
use tandem_protocol::error::{ErrorBody, SubmitError, Unavailable};
use tandem_protocol::words;
use tandem_store::requests::Request;
use tandem_store::{Reader, Rules};
use tokio::time::{Instant, sleep, timeout};

use crate::auth::principal::Principal;
use crate::backend::{Answer, Applied, Freshness, READ_TIMEOUT, read};
use crate::errors;
use crate::routing::request_ids::{for_feature, note_outcome, request_id_reused};
use crate::state::Api;

/// How long somebody waits for the records to have their entry, which may be a large import.
const DONE_TIMEOUT: Duration = Duration::from_secs(120);

/// How an edit is made.
#[derive(Clone, Debug, Default, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct EditQuery {
    /// Different for each edit, 1 to 64 bytes: one that is repeated with the same id, at any node,
    /// is not done again and gets the first result. Ids are kept for a day. The header `Idempotency-Key`
    /// does the same.
    pub command: Option<String>,
}

/// The records, with all that this node has applied. With `linear`, they have all that is committed anywhere by now.
pub async fn reader(api: &Api, linear: bool) -> Result<Reader, ErrorBody> {
    if !linear {
        return Ok(crate::data::records::reader(api).await?);
    }
    recorded(api, read(&*api.backend, Freshness::Linear, Center::index).await?).await
}

/// The same, with everything up to an index.
pub async fn recorded(api: &Api, index: Index) -> Result<Reader, ErrorBody> {
    Ok(timeout(READ_TIMEOUT, api.backend.recorded(index))
        .await
        .map_err(|_| Unavailable::CatchingUp)??)
}

/// Proposes a command until it is known to be in the log, and returns its index.
pub async fn submit<S: Rules>(
    api: &Api,
    who: Option<&Principal>,
    command: Option<String>,
    entry: &S::Command,
) -> Result<Index, ErrorBody> {
    Ok(propose(api, who, command, tandem_store::entry::<S>(None, entry)).await?.0)
}

/// The same, with the request under which the rows remember the entry, if they do.
async fn propose(
    api: &Api,
    who: Option<&Principal>,
    command: Option<String>,
    mut entry: Entry,
) -> Result<(Index, Option<Request>), ErrorBody> {
    let id = match who.zip(command).filter(|_| entry.care != Care::Repeatable) {
        Some((who, id)) => for_feature(api, who, &id).await?,
        None => command_id(api, &format!("{:032x}", rand::random::<u128>()), None).await?,
    };
    let request = Request::parse(id.as_str());
    if let Some(who) = who {
        (entry.by, entry.id) = (Some(who.agent_id()), id);
    }
    entry.role_max = who.filter(|who| !who.has_preset_role()).map(|who| match who.role {
        words::Role::Administrator => directory::Role::Administrator,
        words::Role::Supervisor => directory::Role::Supervisor,
        words::Role::Agent => directory::Role::Agent,
        words::Role::Handler | words::Role::Service => directory::Role::Handler,
    });
    entry.api_key = who.and_then(Principal::key_name).map(Into::into);
    let reply = submit_patiently(api, Command::Entry(Box::new(entry))).await?.reply;
    if let Reply::Recorded { index } = reply {
        Ok((index, request))
    } else {
        Err(request_id_reused())
    }
}

/// Commits a command and returns its result. The records of this node then include it.
pub async fn done<S: Rules + 'static>(
    api: &Api,
    who: Option<&Principal>,
    command: Option<String>,
    entry: &S::Command,
) -> Result<S::Output, ErrorBody> {
    let entry = tandem_store::entry::<S>(None, entry);
    let outcome = outcome_of(api, who, command, entry, |db, index| {
        Ok(tandem_store::outcome::<S>(db, index)?.map(|of| Box::new(of) as Outcome))
    });
    let outcome: Box<Result<S::Output, ErrorBody>> =
        outcome.await?.downcast().expect("the outcome has this type");
    outcome.inspect(note_outcome)
}

/// The result of a command, with its type erased so that the waiting is compiled once.
type Outcome = Box<dyn Any + Send>;

fn outcome_of<'a>(
    api: &'a Api,
    who: Option<&'a Principal>,
    command: Option<String>,
    entry: Entry,
    outcome: fn(&Connection, Index) -> rusqlite::Result<Option<Outcome>>,
) -> Answer<'a, Result<Outcome, ErrorBody>> {
    Box::pin(async move {
        let (index, request) = propose(api, who, command, entry).await?;
        let outcome = async {
            let reader = api.backend.recorded(index).await?;
            let outcome = reader.ask(move |db| {
                let first = request.map(|request| request.first(db)).transpose()?.flatten();
                let (index, is_same) = first.unwrap_or((index, true));
                if is_same { outcome(db, index) } else { Ok(None) }
            });
            outcome.await
        };
        match timeout(DONE_TIMEOUT, outcome).await {
            // The command is committed, so it must not look as if it had been refused.
            Ok(Err(Unavailable::Quarantined)) | Err(_) => Err(errors::result_pending()),
            Ok(outcome) => outcome?.ok_or_else(request_id_reused),
        }
    })
}

/// The id of a newly received command. `after` is the last index that its client had seen.
pub async fn command_id(
    api: &Api,
    name: &str,
    after: Option<Index>,
) -> Result<CommandId, ErrorBody> {
    let applied = read(&*api.backend, Freshness::Local, Center::index).await?;
    Ok(CommandId::new(name, after.map_or(applied, |after| after.min(applied)))?)
}

/// Whether a repetition, here or elsewhere, may have another result.
pub(crate) fn is_passing(error: &SubmitError) -> bool {
    match error {
        SubmitError::Rejected(_) => false,
        SubmitError::Unavailable(_) | SubmitError::Unknown => true,
    }
}

/// How long a sign-in is retried while there is no leader. An election takes a third of a second.
pub const SIGN_IN_TIMEOUT: Duration = Duration::from_secs(5);

/// The retry interval while there is no leader.
pub const RETRY_EVERY: Duration = Duration::from_millis(200);

/// Submits a command that may be repeated, for as long as an election lasts.
pub async fn submit_patiently(api: &Api, command: Command) -> Result<Applied, SubmitError> {
    let (begun, mut may_be_done) = (Instant::now(), false);
    loop {
        let result = api.backend.submit(command.clone()).await;
        may_be_done |= matches!(result, Err(SubmitError::Unknown));
        match result {
            Err(error) if is_passing(&error) && begun.elapsed() < SIGN_IN_TIMEOUT => {
                sleep(RETRY_EVERY).await;
            }
            // A refusal would say that it did not run.
            Err(SubmitError::Unavailable(_)) if may_be_done => return Err(SubmitError::Unknown),
            result => return result,
        }
    }
}
