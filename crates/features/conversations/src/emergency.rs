//! An emergency that a customer describes after the bot has handed over, and before an agent has taken the conversation.
//!
//! A node judges the message before the log, so the detector can change without a new format version.

use rusqlite::Connection;
use tandem_center::flow::Flow;
use tandem_understanding::danger::{Danger, Detector};

use crate::conversation::{Conversation, ConversationState as State, Message};
use crate::setup::{self, ChannelSettings};
use crate::update::{ConversationUpdate, Step};

/// The format version from which a waiting conversation reacts to an emergency.
const HEARD_IN_QUEUE: u8 = 7;

const PRIORITY: u8 = 9;

/// In the bot's words, so that it is not repeated after the bot has given it.
const ADVICE: [&str; 2] = [
    "If anybody is in danger, call the emergency services now.",
    "如有人身危险，请立即拨打紧急电话。",
];

/// Whether the text may report danger. No bot is there to ask, so a doubt counts as an emergency, as it does when the bot's question
/// gets no clear answer. The first call in a process trains the detector, which blocks.
pub(crate) fn is_described(text: &str) -> bool {
    Detector::general().judge(text) != Danger::Absent
}

pub(crate) fn has_bot(db: &Connection, terms: &ChannelSettings) -> rusqlite::Result<bool> {
    let Some(name) = &terms.flow else { return Ok(false) };
    let text: Option<String> = setup::read(db, "flow", name)?;
    let flow = text.and_then(|text| Flow::parse(name, &text).ok());
    Ok(flow.is_some_and(|flow| flow.steps.keys().any(|step| flow.bot(step).is_some())))
}

/// Whether it waits for its first agent, or is offered to one who has not opened it.
pub(crate) fn is_unattended(it: &Conversation) -> bool {
    matches!(it.state, State::Waiting | State::Given) && it.first_answered.is_none()
}

impl ConversationUpdate<'_> {
    /// Puts it first in its queue, and gives the advice once in a wait.
    pub(crate) fn hears_emergency(&mut self) -> Step {
        if self.tx.version()? < HEARD_IN_QUEUE {
            return Ok(());
        }
        if !is_unattended(&self.it) {
            self.mark_queued_emergency();
            return Ok(());
        }
        self.it.priority = PRIORITY;
        if self.it.state == State::Waiting {
            self.waits(false)?;
        }
        let sql = "SELECT 1 FROM said WHERE conversation = ?1 AND who = 'bot' AND at_ms >= ?2
                   AND (instr(body ->> 'text', ?3) OR instr(body ->> 'text', ?4))";
        let values = (self.it.number, self.it.due_since, ADVICE[0], ADVICE[1]);
        let is_advised = self.tx.db.prepare_cached(sql)?.exists(values)?;
        if is_advised || !self.may_answer()? {
            return Ok(());
        }
        let text = ADVICE[usize::from(self.it.language == "zh")].to_owned();
        self.machine_says(Message { text, ..Message::default() })
    }
}
