//! What only mail has: copies, formatting, forwards and quoted history.
//!
//! A message keeps the numbers of the messages that it quotes, not their words, so an erasure has no second copy to find.

use rusqlite::Connection;
use tandem_channel_api::Envelope;
use tandem_protocol::error::ErrorBody;
use tandem_store::{Failure, all};

use super::conversation::{Conversation, Message, MessageSource};
use super::outgoing::SendOptions;
use super::query::{MERGED, messages};
use super::update::{self, ConversationUpdate, Step, cut};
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

/// The messages that a mail quotes, as the history below it.
pub(super) fn quoted(
    db: &Connection,
    it: &Conversation,
    mail: &Message,
    name_of: impl Fn(&str) -> Option<String>,
) -> rusqlite::Result<String> {
    let (mut blocks, numbers) = (Vec::new(), &mail.quotes);
    for (place, number) in numbers.iter().enumerate() {
        let Some(message) = messages(db, "number = ?1", [number])?.pop() else { continue };
        // It may be one of a merged conversation, with another sender and subject.
        let own = update::read(db, message.conversation)?;
        let own = own.as_ref().map_or(it, |(own, _)| own);
        let who = match (&message.agent, &message.from) {
            (Some(agent), _) => name_of(agent).unwrap_or_else(|| agent.clone()),
            (None, Some(from)) => from.clone(),
            (None, None) if is_mail_address(&own.address) => own.address.clone(),
            (None, None) => own.who.email.clone().unwrap_or_default(),
        };
        let at = jiff::Timestamp::from_millisecond(message.at).unwrap_or_default();
        let at = at.strftime("%Y-%m-%d %H:%M UTC");
        let head = match it.language.as_str() {
            language if mail.is_forward => {
                forward_head(language, own, &message, [who, at.to_string()])
            }
            "zh" => format!("在 {at}，{who} 写道："),
            _ => format!("On {at}, {who} wrote:"),
        };
        // What the later ones quote is here already.
        let older = (place + 1 == numbers.len()).then_some(message.quoted.as_str());
        let lines = message.text.lines().chain(older.into_iter().flat_map(str::lines));
        blocks.push(lines.fold(head, |block, line| block + "\n> " + line));
    }
    Ok(blocks.join("\n\n"))
}

/// The header lines above a forwarded message. Blind copies stay blind.
fn forward_head(
    language: &str,
    own: &Conversation,
    message: &Message,
    [from, date]: [String; 2],
) -> String {
    let labels = match language {
        "zh" => ["发件人：", "日期：", "主题：", "收件人：", "抄送："],
        _ => ["From: ", "Date: ", "Subject: ", "To: ", "Cc: "],
    };
    let Envelope { mut to, cc, .. } = message.envelope.clone().unwrap_or_default();
    if message.by == MessageSource::Agent {
        to = vec![message.to.as_ref().unwrap_or(&own.address).clone()];
        to.retain(|address| is_mail_address(address));
    }
    let values = [from, date, own.subject.clone(), to.join(", "), cc.join(", ")];
    let lines = labels.iter().zip(values).filter(|(_, value)| !value.is_empty());
    lines.map(|(label, value)| format!("{label}{value}")).collect::<Vec<_>>().join("\n")
}
