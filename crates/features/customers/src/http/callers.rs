//! Who calls: the customer of a number and the latest calls with it, from the records of the node
//! that is asked.
//!
//! Whose call rings has this in the event. The event is of the log and the same at every node; what
//! is known of the caller is looked up when it is sent, so it costs the log nothing, and who resumes
//! at another node gets it from there. A call rings without it rather than late.

use std::time::Duration;

use actix_web::web;
use schemars::JsonSchema;
use serde::Deserialize;
use tandem_api::auth::who::Who;
use tandem_api::backend::{Freshness, read};
use tandem_api::data::cdr_view::given;
use tandem_api::data::records::dial_plan;
use tandem_api::routing::answer::Answer;
use tandem_api::routing::json::Json;
use tandem_api::state::Api;
use tandem_center::{Call, CallId, CustomerId, Direction};
use tandem_protocol::customer::{KnownCaller, PastCall};
use tandem_protocol::error::Unavailable;
use tandem_protocol::happened::EventView;
use tandem_protocol::words::CallDirection;
use tandem_records as records;
use tandem_records::customer_links::{self, Link, Selection};
use tandem_records::query::CdrRow;
use tandem_store::DataSubject;
use tokio::time::timeout;

use super::note;
use crate::command::Reading;
use crate::links::{self, ACCOUNT};
use crate::subject;

/// Calls that are shown with one that rings.
pub(super) const LATEST: usize = 5;

/// Calls that are answered to who asks, if nothing is said, and at most.
const CALLS: usize = 20;
const CALLS_MAX: usize = 100;

/// How long a call that rings waits for what is known. A look-up takes a millisecond; a disk that
/// is busy with something else may take longer.
const TIMEOUT: Duration = Duration::from_millis(100);

/// What identifies the outside party of a call.
#[derive(Debug, Default)]
pub(super) struct Party {
    /// Empty if only a number is looked up.
    pub(super) call: String,
    pub(super) number: String,
    /// The account number that the caller entered.
    pub(super) account: Option<String>,
}

impl Party {
    pub(super) fn of(call: &Call) -> Self {
        let number =
            if call.direction == Direction::Inbound { &call.caller.number } else { &call.called };
        let account = call.variables.get(ACCOUNT).map(ToString::to_string);
        Self { call: call.id.to_string(), number: number.to_string(), account }
    }
}

fn past(row: &CdrRow) -> PastCall {
    let CdrRow { cdr, disposition, failure, .. } = row;
    let said = disposition.as_ref();
    PastCall {
        call: cdr.call.to_string(),
        direction: cdr.direction.into(),
        arrived: cdr.arrived.0,
        outcome: cdr.result.into(),
        failure: failure.map(Into::into),
        talk_ms: cdr.talk_ms,
        agent: cdr.agent.as_ref().map(ToString::to_string),
        queue: cdr.queue.as_ref().map(ToString::to_string),
        disposition: said.and_then(|(code, _)| given(code)),
        note: said.and_then(|(_, note)| note.as_ref()).map(ToString::to_string),
        results: row.results.clone(),
    }
}

/// How many calls of a caller are wanted.
#[derive(Clone, Debug, Default, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub(super) struct CallerQuery {
    /// The number of calls, 100 at most; 20 by default.
    limit: Option<usize>,
}

pub(super) async fn caller(
    api: web::Data<Api>,
    who: Who,
    number: web::Path<String>,
    query: web::Query<CallerQuery>,
) -> Answer<KnownCaller> {
    let latest = query.limit.unwrap_or(CALLS).clamp(1, CALLS_MAX);
    note(&api, &who.0, Reading::Search, &api.numbering().normal(&number)).await?;
    let party = Party { number: number.into_inner(), ..Party::default() };
    let (known, _) = known(&api, party, (latest, tandem_store::QUERY_TIME_MAX)).await?;
    Ok(Json(known))
}

/// Adds what is known of the caller to the calls that ring at this agent now. Who resumes is told
/// offers of long ago, too: those are over.
pub(crate) async fn introduce(api: &Api, agent: &str, events: &mut [EventView]) {
    for event in events {
        let EventView::Offered { agent: of, call, until, known: shown, asked_by, .. } = event
        else {
            continue;
        };
        if of != agent || *until <= api.backend.now().0 {
            continue;
        }
        *asked_by = asks(api, &call.id).await;
        let number = match call.direction {
            CallDirection::Inbound => &call.caller.number,
            CallDirection::Outbound => &call.called,
        };
        let account = call.variables.get(ACCOUNT).cloned();
        let party = Party { call: call.id.clone(), number: number.clone(), account };
        let look = known(api, party, (LATEST, TIMEOUT));
        *shown = timeout(TIMEOUT, look)
            .await
            .ok()
            .and_then(Result::ok)
            .map(|(known, _)| Box::new(known));
    }
}

/// Who consults somebody in this call.
async fn asks(api: &Api, call: &str) -> Option<String> {
    let id = CallId::parse(call).ok()?;
    let asks = read(&*api.backend, Freshness::Local, move |center| {
        let call = center.call(id)?;
        let (_, consultation) = call.conversation()?;
        call.legs.get(&consultation?.by)?.role.agent().map(ToString::to_string)
    });
    asks.await.ok().flatten()
}

/// The party's customer and latest calls, with the link that the call has or would get now.
pub(super) async fn known(
    api: &Api,
    Party { call, number, account }: Party,
    (limit, timeout): (usize, Duration),
) -> Result<(KnownCaller, Option<Link>), Unavailable> {
    let reader = api.backend.records().ok_or(Unavailable::Store)?;
    let plan = dial_plan(api).await?;
    // The agent learns who calls even if the archive is slow. The timeline beside the call then says what is missing.
    let archive = api.backend.archive().within((timeout / 4).min(Duration::from_millis(250)));
    let known = reader.ask_within(timeout, move |db| {
        let owners = links::owners(db, &plan, &number)?;
        let link = match customer_links::read(db, &call)? {
            None => links::look_up(db, &owners, account)?,
            stored => stored,
        };
        let id = link.as_ref().and_then(|link| CustomerId::parse(link.customer.as_ref()?).ok());
        let (mut known, mut person) = (KnownCaller::default(), DataSubject::default());
        if let Some(stored) = id.map_or(Ok(None), |id| subject::customer(db, id))? {
            // A ringing call cannot wait for the other features, so unlinked calls from web chats are left out.
            person.customer = stored.customer.id.to_string();
            for contact in &stored.customer.contacts {
                subject::add_contact(&mut person, &plan, contact.clone());
            }
            known.customer = Some(stored.into());
        } else if !matches!(&*number, "" | "anonymous") {
            person
                .numbers
                .extend(plan.meanings(&number).iter().flat_map(|number| plan.as_recorded(number)));
        }
        for id in owners.iter().filter(|_| owners.len() > 1) {
            known.candidates.extend(subject::customer(db, *id)?.map(Into::into));
        }
        let calls = customer_links::calls_of(db, &person, Selection { limit, ..Selection::ALL })?;
        archive.read(|| {
            records::archive::prefetch(db, &calls)?;
            for call in &calls {
                known.history.extend(records::cdr(db, call)?.as_ref().map(past));
            }
            Ok(())
        })?;
        Ok((known, link))
    });
    known.await
}
