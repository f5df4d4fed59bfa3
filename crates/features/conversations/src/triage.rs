//! Sorting conversations: labels, results, spam and splitting.

use rusqlite::Connection;
use tandem_store::{Failure, all, json};

use super::command::{ConversationAct, ConversationResult};
use super::conversation::{Conversation, ConversationState as State, Message, Writer};
use super::errors;
use super::help_desk::{HelpDesk, NAME_CHARACTERS_MAX};
use super::identity::CONFIRMED_LINKS;
use super::query::messages;
use super::update::{ConversationUpdate, PREVIEW_CHARACTERS, Step, cut};
use crate::settings::ChannelKind;

/// Labels of one conversation.
pub(super) const LABELS_MAX: usize = 20;

fn blocked_mark(channel: &str, address: &str) -> String {
    format!("blocked {channel} {address}")
}

/// The conversation that collects the messages of a blocked sender. The block is erased or deleted with it.
pub(super) fn blocked_in(
    db: &Connection,
    channel: &str,
    address: &str,
) -> rusqlite::Result<Option<i64>> {
    let text = "SELECT max(conversation) FROM conversation_mark WHERE mark = ?1";
    db.prepare_cached(text)?.query_row([blocked_mark(channel, address)], |row| row.get(0))
}

impl Conversation {
    /// Whether it, or a conversation that was merged into it, still waits for its first answer.
    pub(super) fn lacks_first_answer(&self) -> bool {
        self.first_answered.is_none() || self.service.is_some_and(|service| service.is_answer_owed)
    }

    /// Its rows of `conversation_mark`.
    pub(super) fn marks(&self) -> Vec<String> {
        let is_late = self.service.is_some_and(|service| {
            service.is_resolution_late || service.is_answer_late && self.lacks_first_answer()
        });
        let states = [
            (is_late && self.state != State::Closed).then(|| "overdue".to_owned()),
            self.is_spam.then(|| "spam".to_owned()),
            self.is_blocked.then(|| blocked_mark(&self.channel, &self.address)),
        ];
        let labels = self.labels.iter().map(|label| format!("label {label}"));
        labels.chain(states.into_iter().flatten()).collect()
    }
}

impl ConversationUpdate<'_> {
    /// Takes the labels and the result of an act, which may be one that `closes` it.
    pub(super) fn classify(&mut self, act: &ConversationAct, closes: bool) -> Step {
        if !closes
            && act.result.is_none()
            && act.add_labels.is_empty()
            && act.remove_labels.is_empty()
        {
            return Ok(());
        }
        let settings = HelpDesk::read(self.tx.db)?;
        self.it.labels.retain(|label| !act.remove_labels.contains(label));
        self.add_labels(act.add_labels.iter().map(|label| label.trim()), &settings.labels)?;
        let it = &mut self.it;
        match &act.result {
            Some(result) if result.is_empty() => it.result = None,
            Some(result) if settings.results.contains(result) => it.result = Some(result.clone()),
            Some(result) => return Err(errors::conversation_result_unknown(cut(result, 80)).into()),
            None => (),
        }
        if closes && settings.requires_result && !settings.results.is_empty() && it.result.is_none()
        {
            return Err(errors::conversation_result_missing().into());
        }
        Ok(())
    }

    /// Adds labels, spelled as it has them already or as they are `offered`.
    pub(super) fn add_labels<'a>(
        &mut self,
        labels: impl Iterator<Item = &'a str>,
        offered: &[String],
    ) -> Step {
        let it = &mut self.it;
        for typed in labels {
            // "VIP" and "vip" are one label.
            let mut known = it.labels.iter().chain(offered);
            let known = known.find(|known| known.to_lowercase() == typed.to_lowercase());
            it.labels.insert(known.map_or(typed, String::as_str).to_owned());
            if !(1..=NAME_CHARACTERS_MAX).contains(&typed.chars().count())
                || it.labels.len() > LABELS_MAX
            {
                return Err(
                    errors::conversation_labels_invalid(LABELS_MAX, NAME_CHARACTERS_MAX).into()
                );
            }
        }
        Ok(())
    }

    pub(super) fn close_as_spam(&mut self, blocks: bool) -> Step {
        self.becomes(State::Closed);
        (self.it.is_spam, self.it.is_blocked, self.it.unread) = (true, blocks, 0);
        self.event(if blocks { "blocked" } else { "spam" }.to_owned())
    }

    /// Moves one of the customer's mails into a new conversation, which is this person's.
    pub(super) fn split(
        mut self,
        me: &str,
        number: i64,
        subject: &str,
    ) -> Result<ConversationResult, Failure> {
        let (tx, old) = (self.tx, self.it.number);
        if !self.is_mail() {
            return Err(errors::mail_only().into());
        }
        let condition = "conversation = ?1 AND number = ?2 AND who = 'customer'";
        let Some(message) = messages(tx.db, condition, [old, number])?.pop() else {
            return Err(errors::conversation_message_not_found(number).into());
        };
        let others =
            "conversation = ?1 AND number <> ?2 AND who NOT IN ('event', 'whisper', 'bot')";
        let Some(last) = messages(tx.db, others, [old, number])?.pop() else {
            return Err(errors::split_needs_other_message().into());
        };
        let sender = message.from.clone().unwrap_or_else(|| self.it.address.clone());
        let mut new = ConversationUpdate::new(tx, self.terms.clone(), &sender)?;
        let subject = Some(cut(subject.trim(), 300)).filter(|subject| !subject.is_empty());
        new.it.subject = subject.unwrap_or_else(|| self.it.subject.clone());
        (new.it.queue, new.it.alias) = (self.it.queue.clone(), self.it.alias.clone());
        new.it.language.clone_from(&self.it.language);
        // Only the form itself has no id. Its address is still one that somebody typed.
        if self.it.kind == ChannelKind::Form
            && message.id.is_none()
            && tx.version()? >= CONFIRMED_LINKS
        {
            new.it.kind = ChannelKind::Form;
        }
        let who = if self.is_customer(&sender) { self.it.who.clone() } else { Writer::default() };
        new.copy_details(&self, who)?;
        new.adopt(Message { from: None, ..message })?;
        new.event(format!("split-from {old}"))?;
        new.is_due();
        new.is_held(me, State::Open)?;

        self.keep_only_own_files()?;
        self.it.last_text = cut(&last.text, PREVIEW_CHARACTERS);
        self.event(format!("split {}", new.it.number))?;
        if self.it.due_since.is_some()
            && self.last("customer")? < self.last("agent")?
            && !self.it.is_undelivered
        {
            self.becomes(State::Answered);
            self.it.unread = 0;
        }
        self.save("changed")?;
        new.save("changed")
    }

    fn adopt(&mut self, message: Message) -> Step {
        let (tx, own) = (self.tx, self.it.number);
        message.files.iter().try_for_each(|file| tx.attach_file(own, &file.hash))?;
        self.note_addresses(&message)?;
        (self.it.last_at, self.it.last_text) = (message.at, cut(&message.text, PREVIEW_CHARACTERS));
        let (number, body) =
            (message.number, json(&Message { number: 0, conversation: own, ..message }));
        self.message = Some(number);
        let text = "UPDATE said SET log_index = ?2, conversation = ?3, body = ?4 WHERE number = ?1";
        Ok(tx.run(text, (number, tx.index, own, body))?)
    }

    fn keep_only_own_files(&self) -> Step {
        let (tx, own) = (self.tx, self.it.number);
        let text = "SELECT file.value ->> 'hash' FROM said, json_each(coalesce(said.body -> '$.sealed.files', said.body -> 'files')) AS file
                    WHERE conversation = ?1";
        tx.release_files(own)?;
        let hashes: Vec<String> = all(tx.db, text, [own], |row| row.get(0))?;
        hashes.iter().try_for_each(|hash| tx.attach_file(own, hash))
    }
}
