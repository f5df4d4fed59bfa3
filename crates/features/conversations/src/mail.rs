//! What only mail has: copies, formatting, forwards and quoted history.
//!
//! A message keeps the numbers of the messages that it quotes, not their words, so an erasure has no second copy to find.

use rusqlite::Connection;
use tandem_channels::Envelope;
use tandem_protocol::error::ErrorBody;
use tandem_store::{Failure, all};

use super::conversation::{Conversation, Message, MessageSource};
use super::outgoing::SendOptions;
use super::query::{MERGED, messages};
use super::update::{ConversationUpdate, Step, cut};
use super::{errors, is_mail_address};

/// Recipients in Cc and Bcc together.
const COPIES_MAX: usize = 50;

/// Messages of a conversation that are quoted: the last ones.
const QUOTED_MAX: i64 = 50;

/// What an agent has chosen for a mail.
pub(super) struct MailOptions {
    pub(super) cc: Vec<String>,
    pub(super) bcc: Vec<String>,
    pub(super) markdown: bool,
}

fn address(typed: &str) -> Result<String, ErrorBody> {
    let typed = typed.trim();
    match is_mail_address(typed) {
        true => Ok(typed.to_lowercase()),
        false => Err(errors::mail_address_invalid(cut(typed, 80))),
    }
}

impl ConversationUpdate<'_> {
    /// Gives an agent's message its envelope. Other channels refuse copies, and ignore the rest.
    pub(super) fn as_mail(
        &self,
        mut message: Message,
        options: MailOptions,
    ) -> Result<Message, Failure> {
        let copies = options.cc.len() + options.bcc.len();
        if !self.is_mail() {
            return if copies == 0 { Ok(message) } else { Err(errors::mail_only().into()) };
        }
        if copies > COPIES_MAX {
            return Err(errors::mail_copies_too_many(COPIES_MAX).into());
        }
        let to = message.to.as_ref().or(self.it.recipient.as_ref()).unwrap_or(&self.it.address);
        let mut envelope = Envelope { alias: self.it.alias.clone(), ..Envelope::default() };
        let mut seen = vec![to.clone()];
        for (typed, checked) in [(options.cc, &mut envelope.cc), (options.bcc, &mut envelope.bcc)] {
            for typed in typed {
                let address = address(&typed)?;
                if !seen.contains(&address) {
                    seen.push(address.clone());
                    checked.push(address);
                }
            }
        }
        message.envelope = Some(envelope).filter(|envelope| *envelope != Envelope::default());
        message.is_markdown = options.markdown;
        self.note_addresses(&message)?;
        Ok(message)
    }

    /// The last mail of whoever gets the answer. A third party's words are never quoted to the customer.
    pub(super) fn last_mail(&self) -> rusqlite::Result<Vec<i64>> {
        if !self.is_mail() {
            return Ok(Vec::new());
        }
        let text = "SELECT number FROM said WHERE conversation = ?1 AND who = 'customer' AND body ->> 'from' IS ?2
                    AND NOT body ->> 'is_automatic' ORDER BY number DESC LIMIT 1";
        all(self.tx.db, text, (self.it.number, &self.it.recipient), |row| row.get(0))
    }

    /// What the customer and agents wrote to each other before a message, the latest first.
    pub(super) fn history_before(&self, message: i64) -> rusqlite::Result<Vec<i64>> {
        let text = format!(
            "SELECT number FROM said WHERE {} AND number < ?2 AND who IN ('customer', 'agent') AND body ->> 'is_forward' IS NULL
             AND coalesce(body ->> 'from', ?3) = ?3 ORDER BY number DESC LIMIT ?4",
            if self.is_mail() { MERGED } else { "conversation = ?1" }
        );
        let customer = self.it.recipient.as_ref().unwrap_or(&self.it.address);
        all(self.tx.db, &text, (self.it.number, message, customer, QUOTED_MAX), |row| row.get(0))
    }

    /// Sends one message, or the history, to a third party. The customer still waits for an answer.
    pub(super) fn forward(
        &mut self,
        to: &str,
        message: Message,
        options: MailOptions,
        only: Option<i64>,
    ) -> Step {
        if !self.is_mail() {
            return Err(errors::mail_only().into());
        }
        let quotes = match only {
            None => self.history_before(i64::MAX)?,
            Some(number) => {
                let condition =
                    format!("{} AND number = ?2 AND who IN ('customer', 'agent')", MERGED);
                if messages(self.tx.db, &condition, [self.it.number, number])?.is_empty() {
                    return Err(errors::conversation_message_not_found(number).into());
                }
                vec![number]
            }
        };
        let (by, to) = (MessageSource::Agent, Some(address(to)?));
        let message =
            self.as_mail(Message { by, to, quotes, is_forward: true, ..message }, options)?;
        self.message = Some(self.says(message, SendOptions::default())?);
        self.follows(self.tx.person().unwrap_or_default())
    }
}

/// These messages as the history below a mail.
pub(super) fn quoted(
    db: &Connection,
    it: &Conversation,
    numbers: &[i64],
    name_of: impl Fn(&str) -> Option<String>,
) -> rusqlite::Result<String> {
    let mut blocks = Vec::new();
    for (place, number) in numbers.iter().enumerate() {
        let Some(message) = messages(db, "number = ?1", [number])?.pop() else { continue };
        let who = match (&message.agent, &message.from) {
            (Some(agent), _) => name_of(agent).unwrap_or_else(|| agent.clone()),
            (None, Some(from)) => from.clone(),
            (None, None) if is_mail_address(&it.address) => it.address.clone(),
            (None, None) => it.who.email.clone().unwrap_or_default(),
        };
        let at = jiff::Timestamp::from_millisecond(message.at).unwrap_or_default();
        let at = at.strftime("%Y-%m-%d %H:%M UTC");
        let head = match it.language.as_str() {
            "zh" => format!("在 {at}，{who} 写道："),
            _ => format!("On {at}, {who} wrote:"),
        };
        // What the later ones quote is here already.
        let older = Some(message.quoted.as_str()).filter(|_| place + 1 == numbers.len());
        let lines = message.text.lines().chain(older.into_iter().flat_map(str::lines));
        blocks.push(lines.fold(head, |block, line| block + "\n> " + line));
    }
    Ok(blocks.join("\n\n"))
}
