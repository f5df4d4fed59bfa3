//! Writes audit entries for requests. A feature's commands need none: each is an entry already.
//!
//! Anybody can cause a refusal, so repetitions are left out and their rate is limited. An entry never fails its request.
//! One that cannot be committed goes to the node's log instead.

use std::collections::BTreeSet;
use std::sync::{Arc, Mutex, PoisonError};
use std::time::Duration;

use actix_web::body::MessageBody;
use actix_web::dev::{ServiceRequest, ServiceResponse};
use actix_web::middleware::Next;
use actix_web::{HttpMessage as _, HttpRequest, web};
use tandem_center::Command;
use tandem_protocol::error::{ErrorBody, ErrorCode};
use tandem_protocol::words::Role;
use tandem_store::audit::{AuditEvent, AuditLog, Origin};
use tokio::time::{sleep, timeout};

use crate::auth::principal::Principal;
use crate::data::submit::is_passing;
use crate::errors::bad_request;
use crate::state::Api;

/// Different refusals that a node records in a minute. One more entry then says that the rest is skipped.
const REFUSALS_MAX: usize = 300;
/// The same for one address, so that one sender cannot hide the others.
const REFUSALS_OF_ADDRESS_MAX: usize = 30;
/// Reads and uses of keys that are remembered in a minute. Beyond it, repetitions are recorded too.
const USES_MAX: usize = 50_000;
/// The length limit of each text that the sender controls.
const CHARACTERS_MAX: usize = 200;

/// How long a request waits for its entry. The node goes on trying for [`COMMIT_TIMEOUT`].
const REQUEST_TIMEOUT: Duration = Duration::from_millis(500);
const COMMIT_TIMEOUT: Duration = Duration::from_secs(60);
const RETRY_EVERY: Duration = Duration::from_secs(1);

/// Administrators' routes that change nothing, or write an entry of their own.
const UNRECORDED: [&str; 4] = ["configuration/draft", "prompts", "recordings", "demo"];
/// Reads of personal data that no command records. They count from a supervisor up, since agents see only their own.
const BULK_READS: [&str; 9] = [
    "bots/misunderstood",
    "cdrs",
    "calls/{id}/story",
    "calls/{id}/sip-trace",
    "sales/orders",
    "sales/orders/{order}",
    "campaigns/do-not-call",
    "campaigns/{campaign}/open-leads",
    "campaigns/{campaign}/lists/{list}/leads",
];
const PLAIN_FILTERS: [&str; 10] =
    ["from", "to", "queue", "agent", "call", "campaign", "sheet", "format", "limit", "detach"];

/// Records that something was done.
pub async fn done(
    api: &Api,
    request: &HttpRequest,
    person: Option<&str>,
    action: &str,
    about: &str,
) {
    record(api, event(origin(api, request, person), action, about, None)).await;
}

/// Records a refusal, and returns it.
pub async fn refused(
    api: &Api,
    request: &HttpRequest,
    person: Option<&str>,
    (action, about): (&str, &str),
    error: ErrorBody,
) -> ErrorBody {
    record(api, event(origin(api, request, person), action, about, Some(&error))).await;
    error
}

/// The sender of a request, from what authentication has stored in it.
pub fn origin(api: &Api, request: &HttpRequest, person: Option<&str>) -> Origin {
    let known = request.extensions().get::<Origin>().cloned().unwrap_or_default();
    let address = api.client_of(request).map(|address| address.to_string());
    Origin { person: person.map(str::to_owned).or(known.person), key: known.key, address }
}

pub fn origin_of(who: &Principal) -> Origin {
    Origin {
        person: Some(who.agent.clone()),
        key: who.key_name().map(str::to_owned),
        address: None,
    }
}

pub fn event(origin: Origin, action: &str, about: &str, refusal: Option<&ErrorBody>) -> AuditEvent {
    let cut = |text: &str| text.chars().take(CHARACTERS_MAX).collect::<String>();
    let refusal = refusal.cloned().map(|mut error| {
        error.message = cut(&error.message);
        let params = error.reason.iter_mut().flat_map(|reason| reason.params.values_mut());
        params.for_each(|value| *value = cut(value));
        error
    });
    let origin = Origin { person: origin.person.as_deref().map(cut), ..origin };
    AuditEvent { origin, action: action.to_owned(), about: cut(about), refusal }
}

pub async fn record(api: &Api, event: AuditEvent) {
    let Some(event) = api.audited.admit(event, api.backend.now().0 / 60_000) else { return };
    if api.backend.records().is_none() {
        return;
    }
    let backend = Arc::clone(&api.backend);
    let committed = tokio::spawn(async move {
        let command = Command::Entry(Box::new(tandem_store::entry::<AuditLog>(None, &event)));
        let attempts = async {
            loop {
                match backend.submit(command.clone()).await {
                    Err(error) if is_passing(&error) => sleep(RETRY_EVERY).await,
                    result => return result.is_ok(),
                }
            }
        };
        if timeout(COMMIT_TIMEOUT, attempts).await != Ok(true) {
            let AuditEvent { origin, action, about, refusal } = event;
            let refused = refusal.is_some();
            tracing::warn!(?origin, action, about, refused, "this is missing from the audit log");
        }
    });
    if api.backend.cluster().leader.is_some() {
        let _goes_on = timeout(REQUEST_TIMEOUT, committed).await;
    }
}

/// The method and the route of a request, without the values in its path.
pub fn route_of(request: &HttpRequest) -> String {
    format!("{} {}", request.method(), request.match_pattern().unwrap_or_default())
}

/// What a handler adds to its request's entry; none if the request has changed nothing.
struct Detail(Option<String>);

/// Describes what an administrator's request changes. `None` means that it changes nothing.
pub fn describe(request: &HttpRequest, detail: Option<String>) {
    request.extensions_mut().insert(Detail(detail));
}

/// Records administrators' changes, exports and bulk reads, the requests of keys, and those above their sender's role.
pub async fn observe(
    request: ServiceRequest,
    next: Next<impl MessageBody>,
) -> Result<ServiceResponse<impl MessageBody>, actix_web::Error> {
    let response = next.call(request).await?;
    let request = response.request();
    let error = response
        .response()
        .error()
        .map(|error| error.as_error::<ErrorBody>().cloned().unwrap_or_else(|| bad_request(error)));
    if let Some(api) = request.app_data::<web::Data<Api>>()
        && let Some((action, about)) = entry_of(request, error.as_ref())
    {
        record(api, event(origin(api, request, None), action, &about, error.as_ref())).await;
    }
    Ok(response)
}

/// The action and the details of an authenticated request, if it is recorded.
fn entry_of(request: &HttpRequest, error: Option<&ErrorBody>) -> Option<(&'static str, String)> {
    let is_key = request.extensions().get::<Origin>()?.key.is_some();
    let detail = request.extensions_mut().remove::<Detail>();
    let detail = detail.map_or_else(|| Some(filters_of(request)), |detail| detail.0);
    if error.is_some_and(|error| error.code == ErrorCode::Unavailable) {
        return None;
    }
    if let Some((action, detail)) = action_of(request).zip(detail) {
        let about = format!("{} {} {detail}", request.method(), request.path());
        return Some((action, about.trim_end().to_owned()));
    }
    // Only `Principal::require` names the role that was needed. Other refusals have their own entries.
    let is_above_role =
        |error: &ErrorBody| error.code == ErrorCode::WrongRole && error.needed.is_some();
    (is_key || error.is_some_and(is_above_role)).then(|| ("request", route_of(request)))
}

fn action_of(request: &HttpRequest) -> Option<&'static str> {
    let path = request.match_pattern()?;
    let rest = path.strip_prefix("/api/v1/")?;
    if request.method().is_safe() {
        let is_of_others = request.extensions().get::<Role>() >= Some(&Role::Supervisor);
        let read = (is_of_others && BULK_READS.contains(&rest)).then_some("read");
        return read.or(rest.contains("/export").then_some("export"));
    }
    let endpoint = request.app_data::<web::Data<Api>>()?.own_route_of(request)?;
    let is_change =
        endpoint.authorization.level().is_some_and(|(_, least)| least == Role::Administrator)
            && !UNRECORDED.iter().any(|start| rest.starts_with(start));
    (is_change || rest == "password").then_some("change")
}

/// The query, without the values that may name a customer: an erasure would not find them in this form.
fn filters_of(request: &HttpRequest) -> String {
    let pairs = request.query_string().split('&').filter_map(|pair| pair.split_once('='));
    let shown = pairs.map(|(name, value)| {
        format!("{name}={}", if PLAIN_FILTERS.contains(&name) { value } else { "…" })
    });
    Vec::from_iter(shown).join(" ")
}

/// What this node has recorded in the current minute.
#[derive(Debug, Default)]
pub(crate) struct Audited(Mutex<Minute>);

#[derive(Debug, Default)]
struct Minute {
    number: u64,
    uses: BTreeSet<(Origin, String)>,
    refusals: BTreeSet<(Origin, [String; 3])>,
    /// The addresses whose refusals are skipped; none stands for all.
    skipped: BTreeSet<Option<String>>,
}

impl Audited {
    /// The entry to write for an event, if any.
    fn admit(&self, event: AuditEvent, number: u64) -> Option<AuditEvent> {
        let mut minute = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        if minute.number != number {
            *minute = Minute { number, ..Minute::default() };
        }
        let AuditEvent { origin, action, about, refusal } = event.clone();
        let Some(error) = refusal else {
            let is_new = !matches!(&*action, "request" | "read")
                || minute.uses.len() >= USES_MAX
                || minute.uses.insert((origin, about));
            return is_new.then_some(event);
        };
        // A desk whose session has ended asks for many things at once.
        let about = if error.code == ErrorCode::NotLoggedIn { String::new() } else { about };
        let of_address = minute.refusals.iter().filter(|(of, _)| of.address == origin.address);
        let address = if minute.refusals.len() >= REFUSALS_MAX {
            None
        } else if of_address.count() >= REFUSALS_OF_ADDRESS_MAX {
            origin.address
        } else {
            return minute
                .refusals
                .insert((origin, [action, about, error.message]))
                .then_some(event);
        };
        minute.skipped.insert(address.clone()).then(|| {
            let origin = Origin { address, ..Origin::default() };
            self::event(origin, "request", "", Some(&audit_entries_skipped()))
        })
    }
}

tandem_protocol::errors! {
    audit_entries_skipped(): Locked, "too many refusals: the others of this minute are not recorded", "被拒绝的请求过多，本分钟内的其余请求未记录";
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_flood_of_refusals_is_cut_visibly_and_hides_no_other_address() {
        let (audited, wrong) = (Audited::default(), ErrorBody::not_found("wrong"));
        let recorded = |address: usize, about: usize, minute| {
            let origin = Origin { address: Some(address.to_string()), ..Origin::default() };
            audited
                .admit(event(origin, "sign-in", &about.to_string(), Some(&wrong)), minute)?
                .refusal
        };
        let flood = Vec::from_iter((0..1_000).filter_map(|about| recorded(0, about, 1)));
        assert_eq!(flood, [vec![wrong.clone(); 30], vec![audit_entries_skipped()]].concat());
        assert_eq!([recorded(1, 0, 1), recorded(1, 0, 1)], [Some(wrong.clone()), None]);
        assert_eq!((0..1_000).filter_map(|address| recorded(address, 0, 2)).count(), 301);
    }
}
