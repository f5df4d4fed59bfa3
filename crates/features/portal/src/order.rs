//! The status of one's own work order, by its number and the phone number or mail address on it.
//!
//! Both are posted, so that neither is in an address or a proxy's log. Every mismatch gets the same answer.

use actix_web::http::StatusCode;
use actix_web::{HttpResponse, web};
use tandem_api::data::records::normalise;
use tandem_api::data::submit::reader;
use tandem_api::routing::body::whole_of;
use tandem_protocol::error::ErrorBody;
use tandem_store::words::narrow;
use tandem_work_orders::query::{CallerStatus, for_public};

use crate::html::{alert, input};
use crate::visit::{Answer, Page, Visit, parameter};

const BODY: (usize, &str) = (4 << 10, "a form");

/// What a lookup costs of a network's allowance, against guessing: one in five seconds, twelve at once.
const LOOKUP_AS_BYTES: usize = 99 << 16;

pub(crate) fn blank(visit: &Visit) -> HttpResponse {
    page(visit, StatusCode::OK, "", ("", ""))
}

pub(crate) async fn look_up(visit: &Visit, payload: web::Payload) -> Answer {
    let body = whole_of(visit.network(), payload, BODY).await?;
    let [number, contact] =
        ["number", "contact"].map(|name| parameter(&String::from_utf8_lossy(&body), name));
    let unknown = visit.say(
        "No request matches these details. Check both, or contact us. Confidential requests are not shown here.",
        "没有找到匹配的工单，请核对后重试，或联系我们。保密工单不在此显示。",
    );
    let (status, result) = match find(visit, &number, &contact).await {
        Ok(Some(found)) => (StatusCode::OK, progress(visit, &found)),
        Ok(None) => (StatusCode::NOT_FOUND, alert(unknown)),
        Err(error) => (error.status(), alert(visit.explain(&error))),
    };
    Ok(page(visit, status, &result, (&number, &contact)))
}

async fn find(
    visit: &Visit,
    number: &str,
    contact: &str,
) -> Result<Option<CallerStatus>, ErrorBody> {
    visit.admit(LOOKUP_AS_BYTES)?;
    // Chinese keyboards type full-width digits.
    let [number, contact] =
        [number, contact].map(|typed| typed.chars().map(narrow).collect::<String>());
    let Ok(number) = number.trim_start_matches('#').parse() else { return Ok(None) };
    let mut contact = Some(contact);
    normalise(&visit.api, &mut contact);
    let (records, contact) = (reader(&visit.api, false).await?, contact.unwrap_or_default());
    Ok(records.ask(move |from| for_public(from, number, &contact)).await?)
}

fn progress(visit: &Visit, CallerStatus { order, state, due }: &CallerStatus) -> String {
    let expected =
        visit.say(format!("We expect to answer by {due}."), format!("预计在 {due} 前答复。"));
    let questions =
        visit.say("Contact us if you have not received our answer.", "如未收到答复，请联系我们。");
    let (state, next) = match *state {
        "received" => (visit.say("Received", "已受理"), &*expected),
        "working" => (visit.say("In progress", "办理中"), &*expected),
        "refused" => (visit.say("Declined", "不予受理"), questions),
        _ => (visit.say("Answered", "已答复"), questions),
    };
    let (request, number) = (visit.say("Request", "工单"), order.number);
    format!(
        r#"<section class="card" role="status">{request} {number}<h2>{state}</h2><p>{next}</p></section>"#
    )
}

fn page(
    visit: &Visit,
    status: StatusCode,
    result: &str,
    (number, contact): (&str, &str),
) -> HttpResponse {
    let (title, check) = visit.say(("Request status", "Check status"), ("进度查询", "查询"));
    let labels = visit.say(
        ["Request number", "The phone number or email address that you gave us"],
        ["工单编号", "您登记的电话号码或邮箱"],
    );
    let body = format!(
        r#"<h1>{title}</h1>{result}<form method="post" action="{}">{}{}<button>{check}</button></form>"#,
        visit.link("/order"),
        input(labels[0], "number", number, r#"inputmode="numeric" maxlength="20" required"#),
        input(labels[1], "contact", contact, r#"autocapitalize="none" maxlength="254" required"#),
    );
    visit.show(status, &Page { title, translation: "/order", body })
}
