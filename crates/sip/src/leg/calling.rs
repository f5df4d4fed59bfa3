//! An outgoing leg until its final response (RFC 3261 §13.2, §9.1, RFC 3262 §4).
//!
//! Owns the early dialogs of all forks, the PRACKs, the retries after 401, 407 and 422, and the
//! wish to cancel, which must wait for a provisional response.

use std::{cmp::Ordering, io::Write as _};

use serde::{Deserialize, Serialize};

use super::{
    CONTACTS_MAX, EndCause, LegEvent, Outgoing, Refused,
    compose::{self, text},
    early_update::FirstExchange,
    line::{Draft, Heard, Line, News, Purpose, Silence, Waiting},
    reach::Seen,
    retry::{self, ATTEMPTS_MAX, Retry},
    session::{self, Asked},
    talking::Talking,
};
use crate::{
    b2bua::q850_cause,
    dialog::{Dialog, Stray, push_line, request_uri},
    sdp::compare_versions,
    transaction::Moment,
    wire::{HeaderName, Method, NameAddr, Request, Response, Uri},
};

/// Early dialogs that are kept. Provisional responses of further forks are not told and not
/// acknowledged; a 2xx of one still counts.
const FORKS_MAX: usize = 8;

/// The CSeq of the first request.
const FIRST_CSEQ: u32 = 1;

/// See the module.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub(super) struct Calling {
    target: Uri,
    cseq: u32,
    /// Our offer; empty asks for theirs.
    #[serde(with = "serde_bytes")]
    sdp: Vec<u8>,
    attempts: u8,
    min_se: u32,
    early: Vec<Early>,
    wish: Wish,
    /// CSeqs up to this one may have been used by a machine that is gone.
    cseq_floor: u32,
    /// The refusal that says most, of several that are called. Who takes the leg over hears what
    /// the rest of them say.
    #[serde(skip)]
    best: Option<Refused>,
    /// All that were heard of have refused: how long the others are waited for.
    #[serde(skip)]
    silent_until: Option<Moment>,
}

/// How long a phone holds up a refusal of the others that has not even said 100, milliseconds: the
/// INVITE has gone three times by then.
const SILENT_MS: u64 = 2_000;

/// What the node wants of the call.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
enum Wish {
    Answer,
    /// Cancel it, as soon as that is allowed.
    Cancel,
    /// The CANCEL is out.
    Cancelled,
}

/// One fork (RFC 3261 §12.1.2).
#[derive(Clone, Debug, Serialize, Deserialize)]
struct Early {
    dialog: Dialog,
    /// The last reliable provisional response (RFC 3262 §4).
    rseq: Option<u32>,
    /// Their SDP in force: the answer in a reliable response, or their last offer in an UPDATE.
    #[serde(with = "serde_bytes")]
    answer: Option<Vec<u8>>,
}

impl Early {
    /// Compares the SDP in a response with the one in force. RFC 3261 §13.2.1 allows only
    /// repetitions of the first answer there, which are out of date after an UPDATE. Some carriers
    /// send a newer version instead of an UPDATE, and have moved their audio by then.
    fn compare(&self, sdp: Option<&[u8]>) -> Option<Ordering> {
        compare_versions(sdp?, self.answer.as_ref()?)
    }
}

/// What becomes of a calling leg.
pub(super) enum Then {
    /// It goes on.
    Stay,
    /// It was answered.
    Talk(Box<Talking>),
    /// It was answered when it had been cancelled: the dialog is to be ended.
    Bye(Box<Dialog>),
    /// It is over.
    Over,
}

/// Beginning.
impl Calling {
    /// Sends the INVITE. None if the addresses are none.
    pub(super) fn new(now: Moment, line: &mut Line, outgoing: &Outgoing) -> Option<Self> {
        let target = Uri::parse(outgoing.target.as_bytes()).ok()?.without_headers();
        let from = NameAddr::parse(outgoing.from.as_bytes()).ok()?;
        let to = NameAddr::parse(outgoing.to.as_bytes()).ok()?;
        let from = from.with_tag(&outgoing.identity.tag);
        let branch = line.next_branch();
        let bytes = invite(line, outgoing, (&target, &from, &to), &branch);
        let news = News { purpose: Purpose::Invite, cseq: FIRST_CSEQ };
        line.start(now, news, &branch, (outgoing.peer, bytes));
        Some(Self {
            target,
            cseq: FIRST_CSEQ,
            sdp: outgoing.sdp.clone(),
            attempts: 0,
            min_se: 0,
            early: Vec::new(),
            wish: Wish::Answer,
            cseq_floor: 0,
            best: None,
            silent_until: None,
        })
    }

    /// The CSeq of the INVITE.
    pub(super) fn cseq(&self) -> u32 {
        self.cseq
    }

    /// See [`super::Leg::restore`].
    pub(super) fn skip(&mut self, cseqs: u32) {
        self.cseq_floor = self.cseq.saturating_add(cseqs);
        for early in &mut self.early {
            early.dialog.skip_cseq_to(early.dialog.last_cseq().saturating_add(cseqs));
        }
    }

    /// The leg is taken over. What those have said who refused is not known, only that they did.
    pub(super) fn adopt(&mut self, now: Moment, line: &Line) {
        if line.waiting() == Waiting::Silent && line.was_refused_beside() {
            self.silent_until = Some(now.after_ms(SILENT_MS));
        }
    }

    /// Whether it is to be cancelled.
    pub(super) fn is_cancelling(&self) -> bool {
        self.wish != Wish::Answer
    }

    /// The tag of the far end, while only one answers.
    pub(super) fn remote_tag(&self) -> Option<&str> {
        match &*self.early {
            [only] => Some(only.dialog.remote_tag()),
            [] | [_, _, ..] => None,
        }
    }

    /// Checks a request in one of the early dialogs.
    pub(super) fn admit(&mut self, request: &Request) -> Result<(), Stray> {
        let early = self.early.iter_mut().find(|early| early.dialog.owns(request));
        early.ok_or(Stray::OtherDialog)?.dialog.admit(request)
    }

    /// The offer in the INVITE.
    pub(super) fn offer(&self) -> &[u8] {
        &self.sdp
    }

    /// Whether the fork that sent this request may make an offer.
    pub(super) fn first_exchange(&self, request: &Request) -> FirstExchange {
        let early = self.early.iter().find(|early| early.dialog.owns(request));
        if self.sdp.is_empty() {
            FirstExchange::WeOweSdp
        } else if early.is_some_and(|early| early.answer.is_some()) {
            FirstExchange::Complete
        } else {
            FirstExchange::TheyOweAnswer
        }
    }

    /// An UPDATE of one fork was accepted.
    pub(super) fn update(&mut self, update: &Request) {
        if let Some(early) = self.early.iter_mut().find(|early| early.dialog.owns(update)) {
            early.dialog.refresh_target(update);
            early.answer = compose::sdp_of(update).or(early.answer.take());
        }
    }
}

fn invite(
    line: &Line,
    outgoing: &Outgoing,
    addresses: (&Uri, &NameAddr, &NameAddr),
    branch: &str,
) -> Vec<u8> {
    let (target, from, to) = addresses;
    let identity = &line.identity;
    let mut out = Vec::with_capacity(1_024 + outgoing.sdp.len());
    let via = compose::via(identity, outgoing.peer.transport, branch);
    let hops = outgoing.max_forwards;
    let read = |route: &String| NameAddr::parse(route.as_bytes()).ok();
    let routes: Vec<NameAddr> = outgoing.routes.iter().filter_map(read).collect();
    // RFC 3261 §8.1.2: a strict router is the Request-URI, and the target comes last.
    let strict = routes.first().filter(|route| route.uri().param("lr").is_none());
    let uri = strict.map_or_else(|| target.clone(), |route| request_uri(&route.uri()));
    let _ = write!(out, "INVITE {uri} SIP/2.0\r\nVia: {via}\r\nMax-Forwards: {hops}\r\n");
    for route in &routes[usize::from(strict.is_some())..] {
        push_line(&mut out, "Route", route.as_bytes());
    }
    if strict.is_some() {
        let _ = write!(out, "Route: <{target}>\r\n");
    }
    push_line(&mut out, "From", from.as_bytes());
    push_line(&mut out, "To", to.as_bytes());
    let _ = write!(out, "Call-ID: {}\r\nCSeq: {FIRST_CSEQ} INVITE\r\n", line.call_id);
    compose::push_contact(&mut out, identity);
    // A reliable provisional response to an INVITE without an offer would carry theirs, and the
    // PRACK our answer (RFC 3262 §5): not offered there.
    let supported = if outgoing.sdp.is_empty() { "timer" } else { "100rel, timer" };
    let _ = write!(out, "Allow: {}\r\nSupported: {supported}\r\n", compose::ALLOW);
    compose::push_product(&mut out, &identity.settings, "User-Agent");
    session::push_request(&mut out, &identity.settings, None, 0);
    for (name, value) in &outgoing.headers {
        compose::push_foreign(&mut out, name, value);
        if name == "Replaces" {
            out.extend(b"Require: replaces\r\n");
        }
    }
    compose::push_body(&mut out, compose::SDP, &outgoing.sdp);
    out
}

/// Commands and inputs.
impl Calling {
    /// Cancels, at once or when a provisional response has come (RFC 3261 §9.1).
    pub(super) fn cancel(&mut self, now: Moment, line: &mut Line) {
        if self.wish != Wish::Cancelled {
            line.stop_repeating_invites();
            let all = line.cancel_invites(now);
            self.wish = if all { Wish::Cancelled } else { Wish::Cancel };
        }
    }

    /// We are at another address, and the final response would go to the old one: cancels at once,
    /// without the provisional response that RFC 3261 §9.1 waits for so that no CANCEL overtakes
    /// its INVITE. The machine that sent the INVITE is gone for longer than that takes. The CANCEL
    /// keeps the INVITE's Via, by which it is matched (§9.2), and is answered to where it came from
    /// (§18.2.2).
    pub(super) fn moved(&mut self, now: Moment, line: &mut Line) {
        self.wish = Wish::Cancelled;
        line.cancel_unheard(now);
    }

    /// A response to the INVITE.
    pub(super) fn handle_response(
        &mut self,
        now: Moment,
        line: &mut Line,
        heard: Heard,
        response: &Response,
    ) -> Then {
        match response.status() {
            ..=199 => {
                self.handle_provisional(now, line, &heard, response);
                Then::Stay
            }
            200..=299 => self.handle_answer(now, line, &heard, response),
            401 | 407 | 422 if self.try_again(now, line, &heard, response) => Then::Stay,
            status => {
                let refused = refused(status, response);
                self.handle_refusal(now, line, refused)
            }
        }
    }

    fn handle_provisional(
        &mut self,
        now: Moment,
        line: &mut Line,
        heard: &Heard,
        response: &Response,
    ) {
        self.silent_until = None;
        line.sees(Seen::answering(response, heard));
        if self.wish == Wish::Cancel {
            self.cancel(now, line);
        }
        if response.status() == 100 || self.wish != Wish::Answer {
            return;
        }
        let mut sdp = compose::sdp_of(response);
        let reliable = response.lists(HeaderName::Require, "100rel");
        let Some(early) = self.fork(response) else {
            // Without a tag it makes no dialog (RFC 3261 §12.1.2), but it rings.
            if response.to_tag().is_none() {
                let status = response.status();
                line.event(LegEvent::Ringing { status, sdp, reliable: false });
            }
            return;
        };
        let rseq = rseq(response).filter(|_| reliable);
        if let Some(rseq) = rseq {
            // RFC 3262 §4: in order, and each once.
            if early.rseq.is_some_and(|last| last.checked_add(1) != Some(rseq)) {
                return;
            }
            early.rseq = Some(rseq);
            early.dialog.refresh_target(response);
            if early.answer.is_none() {
                early.answer.clone_from(&sdp);
            }
            let headers = format!("RAck: {rseq} {} INVITE\r\n", response.cseq().number);
            let draft = Draft {
                method: Method::Prack,
                purpose: Purpose::Prack,
                headers: headers.as_bytes(),
                content_type: "",
                body: b"",
            };
            line.request(now, &mut early.dialog, draft);
        }
        match early.compare(sdp.as_deref()) {
            Some(Ordering::Less) => sdp.clone_from(&early.answer),
            Some(Ordering::Greater) => early.answer.clone_from(&sdp),
            Some(Ordering::Equal) | None => (),
        }
        let reliable = rseq.is_some();
        line.event(LegEvent::Ringing { status: response.status(), sdp, reliable });
    }

    /// The fork that the response is from.
    fn fork(&mut self, response: &Response) -> Option<&mut Early> {
        let tag = response.to_tag()?;
        let known = self.early.iter().position(|early| early.dialog.remote_tag() == tag);
        let at = match known {
            Some(at) => at,
            None if self.early.len() >= FORKS_MAX => return None,
            None => {
                let mut dialog = Dialog::uac(response, &self.target).ok()?;
                dialog.skip_cseq_to(self.cseq_floor);
                self.early.push(Early { dialog, rseq: None, answer: None });
                self.early.len() - 1
            }
        };
        self.early.get_mut(at)
    }

    fn handle_answer(
        &mut self,
        now: Moment,
        line: &mut Line,
        heard: &Heard,
        response: &Response,
    ) -> Then {
        let asked = heard.asked.as_ref().unwrap_or(&self.target);
        let Ok(mut dialog) = Dialog::uac(response, asked) else {
            // Without its routes the ACK cannot get there. The far end gives up by itself.
            return self.handle_refusal(now, line, refused(502, response));
        };
        line.sees(Seen::answering(response, heard));
        let early = self.early.iter_mut().find(|e| e.dialog.remote_tag() == dialog.remote_tag());
        let early_answer = early.and_then(|early| {
            dialog.skip_cseq_to(early.dialog.last_cseq());
            let sdp = compose::sdp_of(response);
            let is_newer = early.compare(sdp.as_deref()) == Some(Ordering::Greater);
            if is_newer { sdp } else { early.answer.take() }
        });
        dialog.skip_cseq_to(self.cseq_floor);
        if self.wish != Wish::Answer {
            // RFC 3261 §15: the CANCEL came too late.
            line.acknowledge(&dialog, heard.news.cseq, b"");
            return Then::Bye(Box::new(dialog));
        }
        let sdp = early_answer.or_else(|| compose::sdp_of(response));
        let remote = sdp.clone().unwrap_or_default();
        let mut local = std::mem::take(&mut self.sdp);
        if let Some(asked) = heard.request.as_ref() {
            // What this one was told of us holds for the whole call.
            line.identity.is_known_by(asked);
            local = asked.body().to_vec();
        }
        let mut talking = Talking::new(dialog, local, remote).for_caller();
        talking.run_session(Asked::of(response).granted(now));
        if talking.has_offered() || sdp.is_none() {
            line.acknowledge_answer(&talking.dialog, heard.news.cseq);
        } else {
            talking.expect_answer(heard.news.cseq);
        }
        line.let_others_go(now, &heard.branch);
        line.event(LegEvent::Answered { sdp });
        Then::Talk(Box::new(talking))
    }

    /// Says whether the INVITE goes once more.
    fn try_again(
        &mut self,
        now: Moment,
        line: &mut Line,
        heard: &Heard,
        response: &Response,
    ) -> bool {
        if self.wish != Wish::Answer || self.attempts >= ATTEMPTS_MAX {
            return false;
        }
        if response.status() == 422 {
            self.min_se = self.min_se.max(Asked::of(response).min_se());
        }
        let retry = Retry { min_se: self.min_se };
        let cseq = self.cseq.max(self.cseq_floor) + 1;
        let sent = retry::again(now, line, (heard, response), (cseq, retry));
        if sent {
            self.attempts += 1;
            self.cseq = cseq;
            if line.is_alone() {
                self.early.clear();
            }
        }
        sent
    }

    /// A PRACK was challenged.
    pub(super) fn handle_prack_response(
        &mut self,
        now: Moment,
        line: &mut Line,
        heard: &Heard,
        response: &Response,
    ) {
        let tag = response.to_tag().unwrap_or_default();
        let early = self.early.iter_mut().find(|early| early.dialog.remote_tag() == tag);
        if let Some(early) = early {
            retry::if_challenged(now, line, Some(&mut early.dialog), (heard, response));
        }
    }

    /// An INVITE got no answer: timer B, or nothing after the CANCEL, or nobody there.
    pub(super) fn handle_unanswered(
        &mut self,
        now: Moment,
        line: &mut Line,
        news: News,
        silence: Silence,
    ) -> Then {
        if news.purpose != Purpose::Invite {
            return Then::Stay;
        }
        self.handle_refusal(now, line, Refused::without_response(silence.status()))
    }

    /// One has refused, or is not there. The call is over when nobody is left who may answer it, or
    /// when somebody does not want it anywhere (RFC 3261 §16.7, step 5).
    fn handle_refusal(&mut self, now: Moment, line: &mut Line, refused: Refused) -> Then {
        let ends_it = refused.status >= 600;
        let best = better(self.best.take(), refused);
        match line.waiting() {
            Waiting::Nobody => self.over(line, best),
            Waiting::Silent | Waiting::Heard if ends_it && self.wish == Wish::Answer => {
                line.cancel_invites(now);
                self.over(line, best)
            }
            Waiting::Heard => {
                self.best = Some(best);
                Then::Stay
            }
            Waiting::Silent => {
                self.best = Some(best);
                self.silent_until.get_or_insert(now.after_ms(SILENT_MS));
                Then::Stay
            }
        }
    }

    fn over(&self, line: &mut Line, refused: Refused) -> Then {
        line.event(match self.wish {
            Wish::Answer => LegEvent::Refused(refused),
            Wish::Cancel | Wish::Cancelled => LegEvent::Ended { cause: EndCause::WeHungUp },
        });
        Then::Over
    }

    /// Time passed: who has said nothing at all is not there.
    pub(super) fn handle_timeout(&mut self, now: Moment, line: &mut Line) -> Then {
        if self.wish == Wish::Cancel {
            line.stop_repeating_invites();
        }
        if self.silent_until.take_if(|until| *until <= now).is_none() {
            return Then::Stay;
        }
        let best = self.best.take().unwrap_or_else(|| Refused::without_response(480));
        self.over(line, best)
    }

    /// When to call [`Self::handle_timeout`].
    pub(super) fn poll_timeout(&self) -> Option<Moment> {
        self.silent_until
    }
}

fn refused(status: u16, response: &Response) -> Refused {
    let is_redirect = (300..400).contains(&status);
    let contacts = response.values(HeaderName::Contact).take(CONTACTS_MAX).map(text);
    let retry_after = response.header_str(HeaderName::RetryAfter).and_then(|value| {
        let digits = value.split(|c: char| !c.is_ascii_digit()).next()?;
        digits.parse().ok()
    });
    // RFC 3326 §2: one value for each protocol, in any order.
    let reasons = || response.values(HeaderName::Reason).map(text);
    Refused {
        status,
        reason: response.reason(),
        contacts: if is_redirect { contacts.collect() } else { Vec::new() },
        retry_after_seconds: retry_after,
        cause: reasons().find(|value| q850_cause(value).is_some()).or_else(|| reasons().next()),
    }
}

fn rseq(response: &Response) -> Option<u32> {
    response.header_str(HeaderName::RSeq)?.parse().ok()
}

/// The refusal that says more of two (RFC 3261 §16.7, step 6): that somebody does not want the call,
/// then that they are busy, and last that a phone was not there.
fn better(one: Option<Refused>, other: Refused) -> Refused {
    let rank = |refused: &Refused| match refused.status {
        600.. => 0,
        486 => 1,
        300..=399 => 2,
        // What a phone says that is called twice.
        482 => 7,
        408 => 6,
        503 => 5,
        500..=599 => 4,
        _ => 3,
    };
    match one {
        Some(one) if rank(&one) <= rank(&other) => one,
        Some(_) | None => other,
    }
}
