//! The desk of the terminal client, without terminal and connection: what it knows, what lines and
//! news make of it, and what it says.

use std::collections::{BTreeMap, VecDeque};

use tandem_client::protocol::{
    CallDirection, DialFailure, Do, ErrorCode, EventView, QueueView, ResultView, ScreenPop,
    Snapshot, State, TalkerView,
};
use tandem_client::{Answer, Ended, News, NotDone};
use tandem_protocol::words::word;

use super::caller;
use super::line::{HELP, Line, LineError};

/// What happened and was not waited for by the script. Full: the oldest is forgotten.
const NEWS_MAX: usize = 1024;

/// The terminal client's knowledge.
#[derive(Debug)]
pub(super) struct Desk {
    user: String,
    /// Free for what, and why.
    state: Option<(State, Option<String>)>,
    call: Option<KnownCall>,
    last_call: Option<String>,
    queues: Vec<QueueView>,
    reasons: BTreeMap<String, String>,
    news: VecDeque<String>,
    refused: u32,
    quitting: bool,
}

#[derive(Clone, Debug, PartialEq, Eq)]
struct KnownCall {
    id: String,
    words: String,
}

/// What follows from a line or from news.
#[derive(Debug, Default, PartialEq, Eq)]
pub(super) struct Step {
    /// To be printed.
    pub(super) says: Vec<String>,
    /// To be done.
    pub(super) gives: Option<Do>,
    /// The script goes on when this has happened.
    pub(super) waits: Option<Pause>,
    /// The client is over for this reason.
    pub(super) ends: Option<Ended>,
}

/// What a script waits for.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Pause {
    /// Something that happens, at most so many seconds.
    Until { what: String, seconds: u64 },
    /// So many seconds.
    Seconds(u64),
}

impl Desk {
    pub(super) fn new(user: String) -> Self {
        Self {
            user,
            state: None,
            call: None,
            last_call: None,
            queues: Vec::new(),
            reasons: BTreeMap::new(),
            news: VecDeque::new(),
            refused: 0,
            quitting: false,
        }
    }

    /// Commands and lines that were refused so far.
    pub(super) fn refused(&self) -> u32 {
        self.refused
    }

    /// Whether the person said that this is the end.
    pub(super) fn is_quitting(&self) -> bool {
        self.quitting
    }

    /// What stands before the cursor.
    pub(super) fn prompt(&self) -> String {
        let state = self.state.as_ref().map_or_else(|| "…".to_owned(), |(state, _)| word(state));
        format!("{} ({state})> ", self.user)
    }

    /// Forgets everything up to and with the first time that `what` happened; whether it did.
    pub(super) fn has_happened(&mut self, what: &str) -> bool {
        match self.news.iter().position(|happened| happened == what) {
            Some(position) => {
                self.news.drain(..=position);
                true
            }
            None => false,
        }
    }

    /// A line was typed.
    pub(super) fn handle_line(&mut self, text: &str) -> Step {
        match Line::parse(text).map_err(|error: LineError| error.to_string()) {
            Ok(line) => self.handle(line).unwrap_or_else(|problem| self.refuse(problem)),
            Err(problem) => self.refuse(problem),
        }
    }

    fn refuse(&mut self, problem: String) -> Step {
        self.refused += 1;
        Step { says: vec![format!("! {problem}")], ..Step::default() }
    }

    fn handle(&mut self, line: Line) -> Result<Step, String> {
        let command = match line {
            Line::Empty => return Ok(Step::default()),
            Line::Status => return Ok(Step { says: self.status(), ..Step::default() }),
            Line::Help => {
                let says = HELP.iter().map(|line| format!("  {line}")).collect();
                return Ok(Step { says, ..Step::default() });
            }
            Line::Wait { what, seconds } => {
                let waits = Some(Pause::Until { what, seconds });
                return Ok(Step { waits, ..Step::default() });
            }
            Line::Sleep { seconds } => {
                return Ok(Step { waits: Some(Pause::Seconds(seconds)), ..Step::default() });
            }
            Line::Quit => {
                self.quitting = true;
                Do::SignOut { agent: None }
            }
            Line::Ready => Do::Ready { agent: None },
            Line::NotReady { reason } => Do::NotReady { reason, agent: None },
            Line::Answer => Do::Accept { call: self.call()? },
            Line::Decline => Do::Decline { call: self.call()? },
            Line::Hold => Do::Hold { call: self.call()? },
            Line::Retrieve => Do::Retrieve { call: self.call()? },
            Line::HangUp => Do::HangUp { call: self.call()? },
            Line::Dial { number } => Do::Dial { to: number },
            Line::Consult { number } => Do::Consult { call: self.call()?, to: number },
            Line::Alternate => Do::Alternate { call: self.call()? },
            Line::Reconnect => Do::Reconnect { call: self.call()? },
            Line::Conference => Do::Conference { call: self.call()? },
            Line::Drop { leg } => Do::DropParty { call: self.call()?, leg },
            Line::Transfer { number } => Do::Transfer { call: self.call()?, to: number },
            Line::Dispose { disposition, note } => {
                let call = self.call.as_ref().map(|call| call.id.clone());
                let call = call.or_else(|| self.last_call.clone()).ok_or("there was no call")?;
                Do::Dispose { call, disposition, note }
            }
            Line::Supervise { agent, mode } => Do::Supervise { agent, mode },
            Line::Mute => Do::Mute { call: self.call()? },
            Line::Unmute => Do::Unmute { call: self.call()? },
            Line::Keys { keys } => Do::SendKeys { call: self.call()?, keys },
            Line::Pause => Do::PauseRecording { call: self.call()? },
            Line::Resume => Do::ResumeRecording { call: self.call()? },
            Line::Deflect { number } => Do::Deflect { call: self.call()?, to: number },
            Line::Park => Do::Park { call: self.call()? },
            Line::PickUp { slot } => Do::PickUp { slot },
            Line::TakeOver { agent } => Do::TakeOver { agent },
            Line::End { call } => Do::EndCall { call },
            Line::Done => Do::EndWrapUp,
            Line::Handled { message } => Do::HandleMessage { message },
            Line::Phone { name } => Do::UsePhone { phone: name },
            Line::Extend { seconds } => Do::ExtendWrapUp { seconds },
        };
        Ok(Step { gives: Some(command), ..Step::default() })
    }

    fn call(&self) -> Result<String, String> {
        let call = self.call.as_ref().ok_or("there is no call")?;
        Ok(call.id.clone())
    }

    /// A command was done, or was not.
    pub(super) fn handle_answer(&mut self, answer: Answer) -> Step {
        let mut step = Step::default();
        match answer {
            Ok(result) => {
                self.news("done");
                match result {
                    ResultView::Afterwards => step.says.push("* after this call".to_owned()),
                    ResultView::Parked { slot } => {
                        step.says.push(format!("* parked in slot {slot}"));
                    }
                    ResultView::Done
                    | ResultView::Already
                    | ResultView::Dialing { .. }
                    | ResultView::SignedIn
                    | ResultView::Unknown => (),
                }
            }
            Err(NotDone(error)) => {
                self.refused += 1;
                // If nobody is there to sign out from, why is about to be said.
                self.quitting &= error.code == ErrorCode::Unavailable;
                self.news("error");
                let is = error.state.as_deref().zip(error.needed.as_deref());
                let states = is.map(|(is, needs)| format!(" (is {is}, needs {needs})"));
                let (code, states) = (word(&error.code), states.unwrap_or_default());
                step.says.push(format!("! {code}: {}{states}", error.message));
            }
        }
        step
    }

    /// Something happened.
    pub(super) fn handle_news(&mut self, news: News) -> Step {
        let mut step = Step::default();
        match news {
            News::Changes(_) => (),
            News::Connected { welcome, .. } => {
                let how = if welcome.resumed { "back" } else { "signed in" };
                step.says.push(format!("* {how} at node {}", welcome.node));
                self.news(if welcome.resumed { "resumed" } else { "welcome" });
            }
            News::Disconnected { why } => step.says.push(format!("* {why}; trying again")),
            News::Snapshot(snapshot) => step.says = self.take(*snapshot),
            News::Events(events) => {
                step.says = events.events.iter().filter_map(|event| self.happens(event)).collect();
            }
            News::AlarmRaised(alarm) => {
                step.says.push(format!("! alarm {}: {}", alarm.name, alarm.detail));
            }
            News::AlarmCleared(cleared) => {
                step.says.push(format!("* alarm {} has ended", cleared.id));
            }
            News::Over { why } => step.ends = Some(why),
        }
        step
    }

    fn news(&mut self, what: &str) {
        if self.news.len() == NEWS_MAX {
            self.news.pop_front();
        }
        self.news.push_back(what.to_owned());
    }

    fn take(&mut self, snapshot: Snapshot) -> Vec<String> {
        self.queues = snapshot.queues;
        self.reasons = snapshot.reasons;
        let own = snapshot.agents.into_iter().find(|agent| agent.id == self.user);
        if let Some(own) = own {
            self.last_call = own.last_call;
            let (state, reason, call) = (own.state, own.reason, own.call);
            let known = |id: &String| snapshot.calls.iter().find(|call| call.id == *id);
            self.call = call.as_ref().filter(|_| state != State::WrapUp).map(|id| KnownCall {
                id: id.clone(),
                words: known(id).map_or_else(|| id.clone(), |call| call.caller.number.clone()),
            });
            self.news(&word(&state));
            self.state = Some((state, reason));
        }
        self.status()
    }

    /// What an event changes, and what is said of it. Only the own events matter here.
    #[expect(clippy::too_many_lines, reason = "one arm for each event, each straight")]
    fn happens(&mut self, event: &EventView) -> Option<String> {
        match event {
            EventView::AgentState { agent, state, reason, .. } => {
                if *agent != self.user {
                    return None;
                }
                self.news(&word(state));
                self.state = Some((*state, reason.clone()));
                let reason = reason.as_ref().map(|reason| format!(", {reason}"));
                Some(format!("* {}{}", word(state), reason.unwrap_or_default()))
            }
            EventView::Offered { agent, call, at_phone, known, .. } => {
                self.own(agent, "offered", |desk| {
                    let how = if *at_phone { "answer at the phone" } else { "`answer` takes it" };
                    let what = if call.call_back.is_some() { "is to be called" } else { "rings" };
                    let known = known.as_ref().map(caller::known).unwrap_or_default();
                    format!("* {} {what}; {how}{known}", desk.meet(call))
                })
            }
            EventView::OfferEnded { agent, why, failure, .. } => {
                self.own(agent, "offer-ended", |desk| {
                    desk.leave();
                    format!("* the call is not offered any more: {}{}", word(why), failed(failure))
                })
            }
            EventView::Dialing { agent, call } => {
                self.own(agent, "dialing", |desk| format!("* dialling {}", desk.meet(call)))
            }
            EventView::Delivered { agent, .. } => {
                self.own(agent, "delivered", |_| "* it is being called".to_owned())
            }
            EventView::Established { agent, call, .. } => {
                self.own(agent, "established", |desk| format!("* talking to {}", desk.meet(call)))
            }
            EventView::Held { agent, by, .. } => {
                self.own(agent, "held", |_| format!("* on hold by the {}", word(by)))
            }
            EventView::Retrieved { agent, .. } => {
                self.own(agent, "retrieved", |_| "* talking again".to_owned())
            }
            EventView::Consulting { agent, to, .. } => {
                self.own(agent, "consulting", |_| format!("* consulting {to}"))
            }
            EventView::ConsultationAnswered { agent, .. } => {
                self.own(agent, "consultation-answered", |_| "* they have answered".to_owned())
            }
            EventView::ConsultationEnded { agent, cause, failure, .. } => {
                self.own(agent, "consultation-ended", |_| {
                    format!("* back in the conversation: {}{}", word(cause), failed(failure))
                })
            }
            EventView::Alternated { agent, aside, .. } => self.own(agent, "alternated", |_| {
                let with = if *aside { "the consulted party" } else { "the others" };
                format!("* with {with}")
            }),
            EventView::Conferenced { agent, others, .. } => {
                self.own(agent, "conferenced", |_| format!("* you talk with {}", names(others)))
            }
            EventView::Transferred { agent, to, .. } => self.own(agent, "transferred", |_| {
                format!("* transferred to {}", to.as_deref().unwrap_or("the consulted party"))
            }),
            EventView::Cleared { agent, by, cause, failure, .. } => {
                self.own(agent, "cleared", |desk| {
                    desk.leave();
                    format!(
                        "* the call has ended: {} by the {}{}",
                        word(cause),
                        word(by),
                        failed(failure)
                    )
                })
            }
            EventView::Disposed { agent, disposition, .. } => {
                self.own(agent, "disposed", |_| format!("* noted: {disposition}"))
            }
            EventView::SessionEnded { agent, why } => {
                self.own(agent, "session-ended", |_| format!("* signed out: {}", word(why)))
            }
            EventView::Supervising { agent, of, call, mode } => {
                self.own(agent, "supervising", |desk| {
                    format!("* {} in {of}'s call: {}", word(mode), desk.meet(call))
                })
            }
            EventView::Muted { agent, muted, .. } => self.own(agent, "muted", |_| {
                if *muted { "* you are muted" } else { "* you are no longer muted" }.to_owned()
            }),
            EventView::RecordingPaused { agent, paused, .. } => {
                self.own(agent, "recording-paused", |_| {
                    let how = if *paused { "interrupted" } else { "going on" };
                    format!("* the recording is {how}")
                })
            }
            EventView::Parked { agent, .. } => {
                self.own(agent, "parked", |_| "* the other party waits".to_owned())
            }
            EventView::StateForced { agent, by } => {
                self.own(agent, "state-forced", |_| format!("* by {by}:"))
            }
            EventView::MessageLeft { message, queue, waiting } => {
                let is_own = self.queues.iter().any(|own| own.id == *queue);
                self.news("message-left");
                is_own.then(|| format!("* message {message} for {queue}; {waiting} wait"))
            }
            EventView::MessageHandled { message, by, .. } => {
                let own = by.as_ref().filter(|by| **by == self.user);
                own.map(|_| format!("* message {message} is handled"))
            }
            EventView::SignedIn { .. }
            | EventView::CallBegan { .. }
            | EventView::CallQueued { .. }
            | EventView::CallTakenOver { .. }
            | EventView::CallEnded { .. }
            | EventView::QueueChanged { .. }
            | EventView::NodeChanged { .. }
            | EventView::ToBeCalledBack { .. }
            | EventView::MailboxChanged { .. }
            | EventView::ForwardingChanged { .. }
            | EventView::Reconfigured
            | EventView::Prioritised { .. }
            | EventView::Asked(_)
            | EventView::Released { .. }
            | EventView::Unknown => None,
        }
    }

    fn own(
        &mut self,
        agent: &str,
        news: &str,
        says: impl FnOnce(&mut Self) -> String,
    ) -> Option<String> {
        if agent != self.user {
            return None;
        }
        self.news(news);
        Some(says(self))
    }

    /// Takes a call as the present one; answers it in words.
    fn meet(&mut self, call: &ScreenPop) -> String {
        let words = match call.direction {
            CallDirection::Outbound => call.called.clone(),
            CallDirection::Inbound => {
                let name = call.caller.name.as_deref().unwrap_or_default();
                let caller = format!("{} {name}", call.caller.number).trim().to_owned();
                let caller = if caller.is_empty() { "anonymous".to_owned() } else { caller };
                let to = call.queue_name.as_deref().unwrap_or(&call.called);
                let known = call.variables.iter().map(|(name, value)| format!(", {name} {value}"));
                format!("{caller} for {to}{}", known.collect::<String>())
            }
        };
        self.call = Some(KnownCall { id: call.id.clone(), words: words.clone() });
        words
    }

    fn leave(&mut self) {
        if let Some(call) = self.call.take() {
            self.last_call = Some(call.id);
        }
    }

    fn status(&self) -> Vec<String> {
        let mut lines = Vec::new();
        if let Some((state, reason)) = &self.state {
            let reason = reason.as_ref().map(|reason| format!(", {reason}"));
            let state = word(state);
            lines.push(format!("  {} is {state}{}", self.user, reason.unwrap_or_default()));
        }
        if let Some(call) = &self.call {
            lines.push(format!("  call {}: {}", call.id, call.words));
        }
        for queue in &self.queues {
            let codes: Vec<&str> = queue.dispositions.keys().map(String::as_str).collect();
            lines.push(format!("  queue {}: dispositions {}", queue.name, codes.join(", ")));
        }
        if !self.reasons.is_empty() {
            let codes: Vec<&str> = self.reasons.keys().map(String::as_str).collect();
            lines.push(format!("  reasons: {}", codes.join(", ")));
        }
        lines
    }
}

/// Why a number was not reached, to be put at the end of a line.
fn failed(failure: &Option<DialFailure>) -> String {
    let Some(failure) = failure else { return String::new() };
    let status = failure.sip_status.map(|status| format!(", SIP {status}")).unwrap_or_default();
    let cause = failure.q850_cause.map(|cause| format!(", Q.850 {cause}")).unwrap_or_default();
    format!(" ({}{status}{cause})", word(&failure.reason))
}

/// Who talks with the agent, with the legs that `drop` takes.
fn names(others: &[TalkerView]) -> String {
    let named = others.iter().map(|other| {
        let who = other.agent.as_ref().unwrap_or(&other.number);
        format!("{who} (leg {})", other.leg)
    });
    named.collect::<Vec<_>>().join(", ")
}

#[cfg(test)]
mod tests {
    use serde_json::{Value, json};

    use super::*;

    fn desk() -> Desk {
        Desk::new("ana".to_owned())
    }

    impl Desk {
        fn says(&mut self, event: Value) -> Vec<String> {
            let events = json!({ "index": 9, "at": 1, "events": [event] });
            self.handle_news(News::Events(serde_json::from_value(events).unwrap())).says
        }

        fn sends(&mut self, line: &str) -> Value {
            serde_json::to_value(self.handle_line(line).gives).unwrap()
        }
    }

    fn alice() -> Value {
        json!({ "id": "0000000000000007", "direction": "inbound",
            "caller": { "number": "+49301", "name": "Alice" }, "called": "1000",
            "queue": "sales", "queue_name": "Sales", "arrived": 1, "wait_ms": 2,
            "variables": { "account": "42" }, "priority": 0 })
    }

    #[test]
    fn a_call_is_answered_hung_up_and_disposed_of_without_typing_its_id() {
        let mut desk = desk();
        assert_eq!(desk.handle_line("answer").says, ["! there is no call"]);
        let offered = json!({ "event": "offered", "agent": "ana", "call": alice(),
            "at_phone": false, "until": 5 });
        let says = ["* +49301 Alice for Sales, account 42 rings; `answer` takes it"];
        assert_eq!(desk.says(offered), says);
        let call = "0000000000000007";
        assert_eq!(desk.sends("answer"), json!({ "do": "accept", "call": call }));
        assert_eq!(desk.sends("hangup"), json!({ "do": "hang-up", "call": call }));
        let cleared = json!({ "event": "cleared", "agent": "ana", "call": call, "by": "agent",
            "cause": "hung-up" });
        assert_eq!(desk.says(cleared), ["* the call has ended: hung-up by the agent"]);
        let disposed = json!({ "do": "dispose", "call": call, "disposition": "sold" });
        assert_eq!(desk.sends("disposition sold"), disposed);
        assert_eq!(desk.sends("done"), json!({ "do": "end-wrap-up" }));
    }

    #[test]
    fn a_call_that_failed_says_why() {
        let cleared = json!({ "event": "cleared", "agent": "ana", "call": "7", "by": "called",
            "cause": "refused", "failure": { "reason": "busy", "sip_status": 503, "q850_cause": 17,
            "rang": false } });
        let says = ["* the call has ended: refused by the called (busy, SIP 503, Q.850 17)"];
        assert_eq!(desk().says(cleared), says);
    }

    #[test]
    fn who_is_in_a_conference_can_be_let_out_of_it() {
        let mut desk = desk();
        let call = "0000000000000007";
        desk.says(json!({ "event": "offered", "agent": "ana", "call": alice(), "at_phone": false,
            "until": 5 }));
        let others = json!([{ "leg": 0, "number": "+49301" }, { "leg": 2, "agent": "ben",
            "number": "sip:ben@127.0.0.1" }]);
        let joined = json!({ "event": "conferenced", "agent": "ana", "call": call, "parties": 3,
            "others": others });
        assert_eq!(desk.says(joined), ["* you talk with +49301 (leg 0), ben (leg 2)"]);
        let dropped = json!({ "do": "drop-party", "call": call, "leg": 2 });
        assert_eq!(desk.sends("drop 2"), dropped);
    }

    #[test]
    fn an_error_names_what_is_and_what_is_needed() {
        let mut desk = desk();
        let error = json!({ "code": "wrong-state", "message": "no", "state": "ready",
            "needed": "in wrap-up" });
        let step = desk.handle_answer(Err(NotDone(serde_json::from_value(error).unwrap())));
        assert_eq!(step.says, ["! wrong-state: no (is ready, needs in wrap-up)"]);
        assert_eq!(desk.refused(), 1);
    }

    #[test]
    fn who_signs_out_waits_to_hear_why_there_was_no_connection() {
        let mut desk = desk();
        let error = |code: &str| {
            let error = json!({ "code": code, "message": "no" });
            Err(NotDone(serde_json::from_value(error).unwrap()))
        };
        desk.handle_line("quit");
        desk.handle_answer(error("unavailable"));
        assert!(desk.is_quitting());
        desk.handle_answer(error("wrong-state"));
        assert!(!desk.is_quitting(), "an agent in a call stays");
    }

    #[test]
    fn a_script_waits_for_states_and_events_in_order() {
        let mut desk = desk();
        let state = |state: &str| json!({ "event": "agent-state", "agent": "ana", "state": state, "since": 1 });
        desk.says(state("ready"));
        desk.says(json!({ "event": "agent-state", "agent": "ben", "state": "held", "since": 1 }));
        desk.says(state("talking"));
        assert!(!desk.has_happened("held"));
        assert!(desk.has_happened("talking"));
        assert!(!desk.has_happened("ready"), "it was before");
        assert_eq!(desk.prompt(), "ana (talking)> ");
    }
}
