//! Who may access which recordings. Each access is logged before it is granted.
//!
//! Agents may access the recordings of their own calls, supervisors those in their scope, and administrators all. Other requests
//! are refused, which is logged too. Entries are committed to the log, so access fails when there is no leader for several
//! seconds.

use std::hash::{DefaultHasher, Hash as _, Hasher as _};
use std::sync::Arc;

use actix_web::HttpRequest;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tandem_center::record::SegmentKind;
use tandem_center::recordings::{Action, Doing, Reading, Use};
use tandem_center::{Cdr, Center, Command, MessageKind, Millis, PERSONAL_VOICEMAIL, RecordingId};
use tandem_protocol::error::{ErrorBody, Unavailable};
use tandem_protocol::words::{Role, word};
use tandem_records::condition::{Annotations, Condition};
use tandem_records::query::CdrQuery;
use tandem_records::recordings::deleted_at;
use tandem_store::audit::KEY_MARK;

use super::principal::Principal;
use crate::auth::mailbox_access::may_hear;
use crate::auth::who::Who;
use crate::backend::{Freshness, read};
use crate::data::submit::submit_patiently;
use crate::errors;
use crate::state::Api;

/// For this long, one entry covers repeated accesses with the same person, recording, action, address and node, because a player
/// requests many ranges.
const ONE_ENTRY_MS: u64 = 15 * 60_000;

/// Recent entries remembered in each shard. Beyond that, a repeated access may be logged again.
const REMEMBERED_MAX: usize = 256;

/// The size limit of a query in an entry; the rest is truncated.
const DETAIL_BYTES_MAX: usize = 500;

/// Somebody who asks for recordings, and from where.
#[derive(Debug)]
pub struct Viewer<'a> {
    api: &'a Api,
    who: &'a Principal,
    from: Arc<str>,
}

impl<'a> Viewer<'a> {
    /// The sender of a request.
    pub fn new(api: &'a Api, who: &'a Who, request: &HttpRequest) -> Self {
        let from = api.client_of(request).map(|from| from.to_string());
        let key = who.0.key_name().map(|key| format!("{KEY_MARK}{key}"));
        Self { api, who: &who.0, from: String::from_iter(from.into_iter().chain(key)).into() }
    }

    /// A recording command in this person's name.
    pub fn command(&self, what: Doing) -> Command {
        let by = Some(self.who.agent_id());
        Command::Recordings(Box::new(Use { by, from: Arc::clone(&self.from), what }))
    }

    /// Logs a read access, and returns once that is committed.
    pub async fn reads(
        &self,
        how: Reading,
        recording: Option<&RecordingId>,
        detail: &str,
    ) -> Result<(), ErrorBody> {
        let of = recording.map_or(detail, |recording| &*recording.0).to_owned();
        let detail = detail.get(..DETAIL_BYTES_MAX).unwrap_or(detail).into();
        let what = Doing::Read { how, recording: recording.cloned(), detail };
        self.note(how.into(), of, what).await
    }

    /// Logs that a recording is read in another form than audio. That entry does not count as listening.
    pub async fn reads_as(&self, id: &RecordingId, form: &str) -> Result<(), ErrorBody> {
        let (how, recording) = (Reading::Listen, Some(id.clone()));
        let what = Doing::Read { how, recording, detail: form.into() };
        self.note(Action::Listen, format!("{form} {id}"), what).await
    }

    async fn note(&self, action: Action, of: String, what: Doing) -> Result<(), ErrorBody> {
        let entry = (self.who.agent.clone(), Arc::clone(&self.from), action, of);
        let mut hasher = DefaultHasher::new();
        entry.hash(&mut hasher);
        // Held while it is committed: the next range waits for the entry of the first.
        let places = &self.api.entries;
        let mut known = places[hasher.finish() as usize % places.len()].lock().await;
        let now = self.api.backend.now();
        let is_fresh = |at: &Millis| now.since_ms(*at) < ONE_ENTRY_MS;
        if known.get(&entry).is_some_and(is_fresh) {
            return Ok(());
        }
        // Retries during an election: a duplicate entry is better than a missing one.
        submit_patiently(self.api, self.command(what)).await?;
        if known.len() >= REMEMBERED_MAX {
            known.retain(|_, at| is_fresh(at));
        }
        if known.len() >= REMEMBERED_MAX {
            known.pop_first();
        }
        known.insert(entry, now);
        Ok(())
    }

    /// The recordings that this person may access; none means all.
    pub fn scope(&self) -> Option<Condition> {
        self.who.visible_calls()
    }

    /// Refuses the action if the person's role is too low or the recording is outside their scope. Also refuses a deleted
    /// recording.
    pub async fn may(
        &self,
        (action, needed): (Action, Role),
        id: &RecordingId,
    ) -> Result<(), ErrorBody> {
        if self.who.role < needed {
            return Err(self.refused(action, id).await);
        }
        if MessageKind::of(id) != MessageKind::Voicemail {
            return Err(ErrorBody::not_found(format!("{id} has no recording")));
        }
        if !self.may_have(id).await? {
            return Err(self.refused(action, id).await);
        }
        match self.deleted(id).await? {
            Some(at) => Err(errors::recording_deleted_at(id, at)),
            None => Ok(()),
        }
    }

    /// A message is for those who may open its mailbox, whoever talked in its call.
    async fn may_have(&self, id: &RecordingId) -> Result<bool, ErrorBody> {
        let message = may_hear(self.api, self.who, id).await?;
        if let Some(may) = message {
            return Ok(may || self.who.role == Role::Administrator);
        }
        if self.who.role != Role::Administrator && self.may_be_personal(id).await? {
            return Ok(false);
        }
        let Some(scope) = self.scope() else { return Ok(true) };
        Ok(scope.holds(&self.record(id).await?, Annotations::default()))
    }

    /// A person's voicemail is in no mailbox yet while it is being recorded.
    async fn may_be_personal(&self, id: &RecordingId) -> Result<bool, ErrorBody> {
        if id.call().is_none_or(|call| call.to_string() == *id.0) {
            return Ok(false);
        }
        let voicemail = SegmentKind::Ivr(PERSONAL_VOICEMAIL.into());
        Ok(self.record(id).await?.segments.iter().any(|segment| segment.kind == voicemail))
    }

    pub async fn refused(&self, action: Action, id: &RecordingId) -> ErrorBody {
        let what = Doing::Refused { action, recording: id.clone() };
        if let Err(error) = self.note(action, format!("refused {id}"), what).await {
            tracing::warn!(
                by = %self.who.agent, recording = %id, %error,
                "access to a recording was refused, but this could not be recorded"
            );
        }
        let (who, role) = (&self.who.agent, word(&self.who.role));
        errors::recording_forbidden(who, role, id)
    }

    /// The CDR of a recording's call; a provisional one if the call is still in progress.
    pub async fn record(&self, id: &RecordingId) -> Result<Cdr, ErrorBody> {
        let missing = || ErrorBody::not_found(format!("no call is known with recording {id}"));
        let call = id.call().ok_or_else(missing)?;
        let live = read(&*self.api.backend, Freshness::Local, move |center: &Center| {
            center.call(call).map(|call| call.cdr(center.at()))
        });
        if let Some(live) = live.await? {
            return Ok(live);
        }
        let query = CdrQuery { call: Some(call), limit: 1, ..CdrQuery::default() };
        let mut rows = self.api.backend.cdrs(query).await?;
        rows.pop().map(|row| row.cdr).ok_or_else(missing)
    }

    async fn deleted(&self, id: &RecordingId) -> Result<Option<Millis>, Unavailable> {
        let Some(records) = self.api.backend.records() else { return Ok(None) };
        let id = Arc::clone(&id.0);
        records.ask(move |from| deleted_at(from, &id)).await
    }
}

/// A protection from deletion.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
pub struct Held {
    /// Who set it.
    pub by: Option<String>,
    /// When.
    pub since: u64,
    /// The reason.
    pub reason: String,
}
