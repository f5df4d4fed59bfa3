//! Who calls: the customer of a number and the latest calls with it, from the records of the node
//! that is asked.
//!
//! Whose call rings has this in the event. The event is of the log and the same at every node; what
//! is known of the caller is looked up when it is sent, so it costs the log nothing, and who resumes
//! at another node gets it from there. A call rings without it rather than late.

use std::time::Duration;

use actix_web::{HttpResponse, web};
use schemars::JsonSchema;
use serde::Deserialize;
use tandem_center::CallId;
use tandem_http::backend::{Freshness, read};
use tandem_http::cdr_view::given;
use tandem_http::records::dial_plan;
use tandem_http::routes::Who;
use tandem_http::shared::Api;
use tandem_protocol::customer::{CustomerView, KnownCaller, PastCall};
use tandem_protocol::error::ErrorBody;
use tandem_protocol::error::Unavailable;
use tandem_protocol::happened::EventView;
use tandem_protocol::words::CallDirection;
use tandem_records as records;
use tandem_records::query::CdrRow;
use tokio::time::timeout;

use super::note;
use crate::command::Reading;
use crate::rows;
use crate::rows::Lookup;

/// Calls that are shown with one that rings.
const LATEST: usize = 5;

/// Calls that are answered to who asks, if nothing is said, and at most.
const CALLS: usize = 20;
const CALLS_MAX: usize = 100;

/// Customers with the same number that are shown. More is a switchboard.
const CANDIDATES_MAX: usize = 10;

/// How long a call that rings waits for what is known. A look-up takes a millisecond; a disk that
/// is busy with something else may take longer.
const TIMEOUT: Duration = Duration::from_millis(100);

/// What a flow calls the account number that a caller typed.
const ACCOUNT: &str = "account";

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
) -> Result<HttpResponse, ErrorBody> {
    let latest = query.limit.unwrap_or(CALLS).clamp(1, CALLS_MAX);
    note(&api, &who.0, Reading::Search, &api.numbering().normal(&number)).await?;
    let known = known(&api, &number, None, (latest, tandem_store::QUERY_TIME_MAX)).await?;
    Ok(HttpResponse::Ok().json(known))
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
        let look = known(api, number, account, (LATEST, TIMEOUT));
        *shown = timeout(TIMEOUT, look).await.ok().and_then(Result::ok).map(Box::new);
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

async fn known(
    api: &Api,
    number: &str,
    account: Option<String>,
    (latest, patience): (usize, Duration),
) -> Result<KnownCaller, Unavailable> {
    let reader = api.backend.records().ok_or(Unavailable::Store)?;
    let plan = dial_plan(api).await?;
    let (numbering, mut meanings) = (api.numbering(), plan.meanings(number));
    meanings.retain(|number| !["", "anonymous"].contains(&number.as_str()));
    let writings: Vec<String> = meanings.iter().flat_map(|of| plan.as_recorded(of)).collect();
    reader
        .ask_within(patience, move |from| {
            let mut found = Vec::new();
            for number in meanings {
                if found.is_empty() {
                    found = rows::find(
                        from,
                        &Lookup::number(&numbering, &number),
                        (0, CANDIDATES_MAX),
                    )?;
                }
            }
            if let Some(account) = account.filter(|_| found.is_empty()) {
                found = rows::find(from, &Lookup::Account(account), (0, 1))?;
            }
            let mut candidates: Vec<CustomerView> = found.into_iter().map(Into::into).collect();
            let customer = if candidates.len() == 1 { candidates.pop() } else { None };
            let history = records::calls_with(from, &writings, latest)?;
            let history = history.iter().map(past).collect();
            Ok(KnownCaller { customer, candidates, history })
        })
        .await
}
