//! An agent's message that was not delivered brings its conversation back to a person, who can send it again.

use super::conversation::{Message, MessageSource};
use super::outgoing::SendOptions;
use super::query::messages;
use super::sealed::{self, Sealed};
use super::update::{ConversationUpdate, Step};
use super::{errors, threads};

impl ConversationUpdate<'_> {
    /// A delivery has failed. One of a machine changes nothing: notices are followed by the feature that sent them.
    pub(super) fn notice_failures(&mut self) -> Step {
        let tx = self.tx;
        let text = "SELECT count(*) FROM said CROSS JOIN outbox ON outbox.number = letter
                    WHERE conversation = ?1 AND who = 'agent' AND state IN ('failed', 'unknown')";
        let failures = tx.db.prepare_cached(text)?.query_row([self.it.number], |row| row.get(0))?;
        if tx.version()? < 5 || failures <= self.lifecycle.failures.unwrap_or_default() {
            return Ok(());
        }
        self.lifecycle.failures = Some(failures);
        self.report_undelivered()
    }

    pub(super) fn report_undelivered(&mut self) -> Step {
        let tx = self.tx;
        match threads::merge_target(tx, &self.it)? {
            Some(target) => {
                let mut target = ConversationUpdate::load(tx, target.number)?;
                target.comes_back()?;
                target.save("undelivered").map(drop)
            }
            None => self.comes_back(),
        }
    }

    fn comes_back(&mut self) -> Step {
        self.event("undelivered".to_owned())?;
        // Its agent may not get it again, and should know all the same.
        if let Some(agent) = self.it.agent.clone() {
            self.notify(agent)?;
        }
        self.needs_person()?;
        self.it.is_undelivered = true;
        Ok(())
    }

    /// Sends a failed message again, to the conversation's present recipient.
    pub(super) fn resends(&mut self, number: i64) -> Step {
        let condition = "said.number = ?1 AND conversation = ?2";
        let found = messages(self.tx.db, condition, (number, self.it.number))?.pop();
        let Some(failed) =
            found.filter(|of| matches!(of.fate.as_deref(), Some("failed" | "unknown")))
        else {
            return Err(errors::message_not_resendable().into());
        };
        if let Some(Sealed { text, subject, files }) = sealed::open(self.tx.db, number)? {
            let notice = Message { by: MessageSource::Notice, text, files, ..Message::default() };
            let message = self.says(notice, SendOptions::as_result(true))?;
            self.message = Some(message);
            return self.seal(message, subject);
        }
        let (by, detail) = (MessageSource::Agent, String::new());
        let again = Message { number: 0, by, fate: None, detail, choices: Vec::new(), ..failed };
        // If the customer has written since, they still wait for an answer to that.
        if self.it.is_undelivered && !again.is_forward && self.last("customer")? < number {
            return self.answers(again, false, true);
        }
        self.it.is_undelivered = false;
        self.message = Some(self.says(again, SendOptions::as_result(true))?);
        Ok(())
    }
}
