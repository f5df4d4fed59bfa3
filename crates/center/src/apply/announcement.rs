//! Tells callers why their call ends, where the configuration gives them nowhere else to go. Since version 6.
//!
//! An announcement is a built-in flow, so it survives a failover like any other. The call keeps the result that it would
//! have had without it, even if the caller hangs up first. The texts are replicated: changing one needs a new version.

use std::sync::Arc;

use super::end::End;
use crate::call::FlowKey;
use crate::dialer::Progress;
use crate::flow::{self, Action, Flow, FlowVersion};
use crate::record::{ANNOUNCEMENT, SegmentKind};
use crate::state::FlowEntry;
use crate::timeline::What;
use crate::turn::Turn;
use crate::{Call, CallId, CallResult, Cause, Center, Direction, Directory, Phase, Role};

/// A built-in text. It has no apostrophe, because it stands in a TOML literal.
pub(super) struct Announcement {
    pub(super) name: &'static str,
    pub(super) english: &'static str,
    pub(super) chinese: &'static str,
}

const CLOSED: Announcement = Announcement {
    name: "closed",
    english: "We are closed now. Please call again during our opening hours.",
    chinese: "现在是非工作时间，请在工作时间再次来电。",
};

const UNAVAILABLE: Announcement = Announcement {
    name: "unavailable",
    english: "Sorry, nobody can take your call right now. Please call again later.",
    chinese: "抱歉，现在无人能接听您的电话，请稍后再拨。",
};

const FAILED: Announcement = Announcement {
    name: "failed",
    english: "Sorry, we cannot complete your call. Please call again later.",
    chinese: "抱歉，您的电话暂时无法接通，请稍后再拨。",
};

impl Announcement {
    /// The steps that say it, to follow a step that has no `next` yet. The last one has none either.
    /// Each language has its own step, so that a missing voice does not silence the other.
    pub(super) fn steps(&self, directory: &Directory, barge_in: bool) -> String {
        let (name, spoken) = (self.name, directory.in_its_languages(self.english, self.chinese));
        let step = |(language, words): (&str, &str)| {
            format!(
                "next = '{name}_{language}'\n[steps.{name}_{language}]\ndo = 'play'\nbarge_in = {barge_in}\n\
                 prompts = [{{ text = '{words}', language = '{language}' }}]\n"
            )
        };
        spoken.into_iter().map(step).collect()
    }
}

/// The beginning of a built-in flow, up to where its first step says what is next.
pub(super) const ANSWER: &str =
    "title = 'Announcement'\nstart = 'answer'\n[steps.answer]\ndo = 'answer'\n";

/// Its end.
pub(super) const HANG_UP: &str = "next = 'end'\n[steps.end]\ndo = 'hang_up'\n";

impl Call {
    fn hears_announcement(&self) -> bool {
        self.in_flow().is_some_and(|place| place.flow.name.starts_with(ANNOUNCEMENT))
    }

    /// The end that is being announced to the caller.
    pub(super) fn announced_end(&self) -> Option<End> {
        self.timeline.notes().filter(|_| self.hears_announcement()).find_map(|note| {
            let What::EndAnnounced { by, cause, result } = note.what else { return None };
            Some(End(by, cause, result))
        })
    }

    fn announcement_for(
        &self,
        cause: Cause,
        result: CallResult,
        is_lead: bool,
    ) -> Option<Announcement> {
        let leg = self.legs.get(&self.served).filter(|leg| leg.state.is_alive())?;
        let is_fax = self.act().is_some_and(|act| matches!(act.action, Action::Fax { .. }));
        // A desk shows the reason, and campaigns have their own messages until a lead is transferred.
        let has_dialled = self.direction == Direction::Inbound || self.dialled_by.is_some();
        let was_promised = self.cut_off_from.is_some() && result == CallResult::Failed;
        if !(has_dialled || is_lead || self.cut_off_from.is_some())
            || is_fax
            || self.conversation().is_some()
            || self.hears_announcement()
        {
            return None;
        }
        // Before the answer, the caller's own network plays a tone or a message for our status.
        let is_cut_off = was_promised
            || (leg.role == Role::Caller || is_lead)
                && leg.state.is_answered()
                && matches!(
                    cause,
                    Cause::Refused { .. } | Cause::NoAnswer | Cause::Failed | Cause::Reconfigured
                );
        match result {
            CallResult::Closed => Some(CLOSED),
            CallResult::QueueFull | CallResult::WaitedTooLong => Some(UNAVAILABLE),
            CallResult::Busy | CallResult::NoAnswer => is_cut_off.then_some(UNAVAILABLE),
            CallResult::Rejected | CallResult::Failed => is_cut_off.then_some(FAILED),
            CallResult::Answered
            | CallResult::Abandoned
            | CallResult::IvrCompleted
            | CallResult::NotReached
            | CallResult::LeftMessage => None,
        }
    }
}

impl Center {
    /// Starts the announcement for this end. False if there is none, and the call ends at once.
    pub(super) fn announces_end(&mut self, turn: &mut Turn, call: &Call, end: End) -> bool {
        let (End(by, cause, result), id, at) = (end, call.id, turn.at);
        let is_lead =
            matches!(self.progress_of(id), Some(Progress::Reached | Progress::Connected { .. }));
        let sent_by = self.sender_of_customer(call).cloned();
        // A customer whom an agent has called and then sent on hears what a caller would.
        let is_outside = call.legs.get(&call.served).is_some_and(|leg| leg.role.is_outside());
        let is_lead = is_lead || self.version() >= 7 && is_outside && call.has_talked();
        let announcement =
            call.announcement_for(cause, result, is_lead).filter(|_| self.version() >= 6);
        let Some(announcement) = announcement else { return false };
        self.leave_message(turn, id, (false, at));
        self.edit_call(turn, id, |call| {
            call.close_ring(at);
            call.missed_by = call.missed_by.take().or(sent_by);
            call.timeline.note(at, What::EndAnnounced { by, cause, result });
            // Until the flow begins, within this command.
            (call.phase, call.recall, call.beep) = (Phase::Arriving, None, None);
        });
        self.release_others(turn, call, cause);
        self.announce(turn, id, &announcement);
        true
    }

    /// Answers the served leg, says this, and hangs up.
    pub(super) fn announce(&mut self, turn: &mut Turn, id: CallId, announcement: &Announcement) {
        let text = [ANSWER, &announcement.steps(&self.directory, false), HANG_UP].concat();
        self.begin_built_in_flow(turn, id, &format!("{ANNOUNCEMENT}{}", announcement.name), text);
    }

    /// The flow is kept until its last call leaves it. The record goes on naming the flow that the caller came through.
    pub(super) fn begin_built_in_flow(
        &mut self,
        turn: &mut Turn,
        id: CallId,
        name: &str,
        text: String,
    ) {
        let key = FlowKey { name: name.into(), version: FlowVersion::of(&text) };
        let entry = self.flows.entry(key.clone()).or_insert_with(|| {
            turn.outcome.touched.flows.insert(key.clone());
            let flow = Flow::parse(&key.name, &text).expect("the built-in texts are valid flows");
            FlowEntry { text: text.into(), flow: Arc::new(flow), calls: 0 }
        });
        let (flow, at) = (Arc::clone(&entry.flow), turn.at);
        let next = self.walk(turn, id, |call, context| {
            call.begin_segment(SegmentKind::Ivr(key.name.clone()), at);
            flow::start_after(&flow, &mut call.variables, context)
        });
        self.follow(turn, id, key, next);
    }
}
