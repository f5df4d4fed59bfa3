//! Once more with what was missing: credentials (RFC 3261 §22, RFC 7616) or a longer session
//! interval (RFC 4028 §7.4).

use super::{
    LegEvent, compose,
    line::{Heard, Line},
    session,
};
use crate::{
    auth,
    dialog::{Dialog, push_line},
    transaction::Moment,
    wire::{HeaderName, Method, Request, RequestBuilder, Response, Via},
};

/// How often a request is tried again after 401, 407 or 422.
pub(super) const ATTEMPTS_MAX: u8 = 3;

/// What another attempt may use.
#[derive(Clone, Copy, Debug)]
pub(super) struct Retry {
    /// The least session interval that was asked for, seconds.
    pub(super) min_se: u32,
}

/// Answers a 401 or 407 to a request other than INVITE, and returns whether the request was sent
/// again. `dialog` is none for the BYE to a fork that lost, whose dialog is not kept.
pub(super) fn if_challenged(
    now: Moment,
    line: &mut Line,
    dialog: Option<&mut Dialog>,
    (heard, response): (&Heard, &Response),
) -> bool {
    if !matches!(response.status(), 401 | 407) {
        return false;
    }
    let cseq = dialog.as_ref().map_or(heard.news.cseq, |dialog| dialog.last_cseq()) + 1;
    let is_sent = heard.retries < ATTEMPTS_MAX
        && again(now, line, (heard, response), (cseq, Retry { min_se: 0 }));
    if !is_sent {
        line.event(LegEvent::Unauthorized(heard.news.purpose.method()));
    } else if let Some(dialog) = dialog {
        dialog.skip_cseq_to(cseq);
    }
    is_sent
}

/// Sends the request again with this CSeq in a new transaction. Says whether there was something
/// to add to it: credentials that were refused are not tried twice.
pub(super) fn again(
    now: Moment,
    line: &mut Line,
    answer: (&Heard, &Response),
    with: (u32, Retry),
) -> bool {
    let (heard, response) = answer;
    let (cseq, retry) = with;
    let Some(request) = &heard.request else { return false };
    let branch = line.next_branch();
    let via = compose::via(&line.identity, heard.peer.transport, &branch);
    let Ok(via) = Via::parse(via.as_bytes()) else { return false };
    let builder = RequestBuilder::again(request, &via, cseq);
    let changed = if response.status() == 422 {
        longer(builder, request, retry.min_se)
    } else {
        authorized(builder, line, (request, response))
    };
    let Some(builder) = changed else { return false };
    let news = super::line::News { cseq, ..heard.news };
    line.start(now, news, &branch, (heard.peer, builder.build().to_bytes()));
    line.count_retry(&branch, heard);
    true
}

fn longer(builder: RequestBuilder, request: &Request, min_se: u32) -> Option<RequestBuilder> {
    let value = request.header_str(HeaderName::SessionExpires)?;
    let longer = session::at_least(value, min_se)?;
    Some(
        builder
            .replace(HeaderName::SessionExpires, longer)
            .replace(HeaderName::MinSe, min_se.to_string()),
    )
}

fn authorized(
    mut builder: RequestBuilder,
    line: &mut Line,
    exchange: (&Request, &Response),
) -> Option<RequestBuilder> {
    let (request, response) = exchange;
    let challenges = auth::challenges(response);
    let refused = |challenge: &auth::Challenge| {
        let header = if challenge.proxy {
            HeaderName::ProxyAuthorization
        } else {
            HeaderName::Authorization
        };
        request.header(header).is_some() && !challenge.stale
    };
    if challenges.is_empty() || challenges.iter().any(refused) {
        return None;
    }
    let credentials = line.credentials.clone()?;
    let cnonce = line.cnonce();
    let (method, uri) = (request.method(), request.uri());
    let mut lines = Vec::new();
    let mut written = Vec::new();
    for challenge in &challenges {
        let (name, value) = {
            let once = auth::Use { cnonce: &cnonce, count: 1 };
            challenge.answer(&credentials, method, &uri, once)
        };
        push_line(&mut lines, name.as_str(), value.as_bytes());
        builder = if written.contains(&name) {
            builder.header(name, value)
        } else {
            builder.replace(name, value)
        };
        written.push(name);
    }
    if *method == Method::Invite {
        line.authorization = lines;
    }
    Some(builder)
}
