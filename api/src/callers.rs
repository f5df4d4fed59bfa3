//! Who calls: the customer of a number and the latest calls with it, from the records of the node
//! that is asked.
//!
//! Whose call rings has this in the event. The event is of the log and the same at every node; what
//! is known of the caller is looked up when it is sent, so it costs the log nothing, and who resumes
//! at another node gets it from there. A call rings without it rather than late.

use std::collections::BTreeSet;
use std::time::Duration;

use actix_web::{HttpResponse, web};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tandem_center::Center;
use tandem_center::customer::Reading;
use tokio::time::timeout;

use super::backend::{CdrRow, Freshness, Unavailable, read};
use super::customer_view::CustomerView;
use super::customers::note;
use super::error::ErrorBody;
use super::happened::EventView;
use super::routes::Who;
use super::server::Api;
use super::words::{CallDirection, Outcome};
use crate::customers::store::{self, Wanted};
use crate::records;

/// Calls that are shown with one that rings.
const LATEST: usize = 5;

/// Calls that are answered to who asks, if nothing is said, and at most.
const CALLS: usize = 20;
const CALLS_MAX: usize = 100;

/// Customers with the same number that are shown. More is a switchboard.
const CANDIDATES_MAX: usize = 10;

/// What is dialled to get outside, by how many ways out, is looked for before a number.
const WAYS_MAX: usize = 8;

/// How long a call that rings waits for what is known. A look-up takes a millisecond; a disk that
/// is busy with something else may take longer.
const PATIENCE: Duration = Duration::from_millis(100);

/// What a flow calls the account number that a caller typed.
const ACCOUNT: &str = "account";

/// What is known of a caller.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct KnownCaller {
    /// The customer with this number, if there is one and no other; else the one with the account
    /// number that the flow collected as `account`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub customer: Option<CustomerView>,
    /// The customers with this number, if there are several; ten at most.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub candidates: Vec<CustomerView>,
    /// The latest calls from and to the number, the newest first.
    pub history: Vec<PastCall>,
}

/// A call that is over.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct PastCall {
    /// The call.
    pub call: String,
    /// Who began it.
    pub direction: CallDirection,
    /// When.
    pub arrived: u64,
    /// What it came to.
    pub outcome: Outcome,
    /// Milliseconds of conversation.
    pub talk_ms: u64,
    /// The agent who talked last or dialled.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub agent: Option<String>,
    /// The queue that it was in last.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub queue: Option<String>,
    /// What the agent said about it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub disposition: Option<String>,
    /// In the agent's words.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub note: Option<String>,
}

impl PastCall {
    fn of(row: &CdrRow) -> Self {
        let CdrRow { cdr, disposition, .. } = row;
        let said = disposition.as_ref();
        Self {
            call: cdr.call.to_string(),
            direction: cdr.direction.into(),
            arrived: cdr.arrived.0,
            outcome: cdr.result.into(),
            talk_ms: cdr.talk_ms,
            agent: cdr.agent.as_ref().map(ToString::to_string),
            queue: cdr.queue.as_ref().map(ToString::to_string),
            disposition: said.map(|(code, _)| code.to_string()),
            note: said.and_then(|(_, note)| note.as_ref()).map(ToString::to_string),
        }
    }
}

/// How much is asked of a caller.
#[derive(Clone, Debug, Default, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub(super) struct CallerQuery {
    /// How many calls, 100 at most; 20 if nothing is said.
    limit: Option<usize>,
}

pub(super) async fn caller(
    api: web::Data<Api>,
    who: Who,
    number: web::Path<String>,
    query: web::Query<CallerQuery>,
) -> Result<HttpResponse, ErrorBody> {
    let latest = query.limit.unwrap_or(CALLS).clamp(1, CALLS_MAX);
    note(&api, &who.0, Reading::Search, &api.config.numbering.normal(&number)).await?;
    let known = known(&api, &number, None, (latest, records::QUERY_TIME_MAX)).await?;
    Ok(HttpResponse::Ok().json(known))
}

/// Adds what is known of the caller to the calls that ring at this agent now. Who resumes is told
/// offers of long ago, too: those are over.
pub(super) async fn introduce(api: &Api, agent: &str, events: &mut [EventView]) {
    for event in events {
        let EventView::Offered { agent: of, call, until, known: shown, .. } = event else {
            continue;
        };
        if of != agent || *until <= api.backend.now().0 {
            continue;
        }
        let number = match call.direction {
            CallDirection::Inbound => &call.caller.number,
            CallDirection::Outbound => &call.called,
        };
        let account = call.variables.get(ACCOUNT).cloned();
        let look = known(api, number, account, (LATEST, PATIENCE));
        *shown = timeout(PATIENCE, look).await.ok().and_then(Result::ok).map(Box::new);
    }
}

async fn known(
    api: &Api,
    number: &str,
    account: Option<String>,
    (latest, patience): (usize, Duration),
) -> Result<KnownCaller, Unavailable> {
    let reader = api.backend.records().ok_or(Unavailable::Store)?;
    let numbering = &api.config.numbering;
    let normal = numbering.normal(number);
    let is_hidden = ["", "anonymous"].contains(&normal.as_str());
    let mut writings = if is_hidden { Vec::new() } else { numbering.writings(&normal) };
    // Records have what was dialled: agents put a 0 or 9 before numbers outside.
    let ways = read(&*api.backend, Freshness::Local, ways_out).await?;
    let dialled: Vec<String> =
        ways.iter().flat_map(|way| writings.iter().map(move |of| format!("{way}{of}"))).collect();
    writings.extend(dialled);
    reader
        .ask_within(patience, move |from| {
            let mut found = Vec::new();
            if !is_hidden {
                found = store::find(from, &Wanted::Number(normal), (0, CANDIDATES_MAX))?;
            }
            if let Some(account) = account.filter(|_| found.is_empty()) {
                found = store::find(from, &Wanted::Account(account), (0, 1))?;
            }
            let mut candidates: Vec<CustomerView> = found.into_iter().map(Into::into).collect();
            let customer = if candidates.len() == 1 { candidates.pop() } else { None };
            let history = records::calls_with(from, &writings, latest)?;
            let history = history.iter().map(PastCall::of).collect();
            Ok(KnownCaller { customer, candidates, history })
        })
        .await
}

/// What is taken off the front of dialled numbers.
fn ways_out(center: &Center) -> BTreeSet<String> {
    let rules = center.directory().outbound.iter().filter(|rule| rule.strip > 0);
    rules.map(|rule| rule.prefix.chars().take(rule.strip.into()).collect()).take(WAYS_MAX).collect()
}
