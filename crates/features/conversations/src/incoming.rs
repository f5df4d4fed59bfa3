//! What comes in: each message is taken once, finds its conversation and its customer, and wakes who has to act.
//!
//! Nothing that a service brings is refused for what it is, or it would come again for ever: what is too long is cut.

use tandem_customers::shared::by_account;
use tandem_store::{Failure, Transaction, all};

use super::command::{ChannelEvent, ConversationResult, FILES_MAX, Received, TEXT_CHARACTERS_MAX};
use super::conversation::{ConversationBudget, ConversationState as State, Message};
use super::rules::Trigger;
use super::secret_input::Question;
use super::setup::ChannelSettings;
use super::update::{self, ConversationUpdate, Step, TYPING_MS, cut};
use super::{threads, triage};
use crate::errors;
use crate::settings::ChannelKind;

/// Characters of a name or a subject.
pub(super) const LINE_CHARACTERS_MAX: usize = 300;

/// After so long an unanswered conversation waits again, if nobody has taken it with its call.
const CALL_MS: i64 = 300_000;

pub(super) fn channel(tx: &Transaction<'_>, id: &str) -> Result<ChannelSettings, Failure> {
    ChannelSettings::read(tx.db, id)?.map_or_else(|| Err(errors::channel_not_found(id).into()), Ok)
}

pub(super) fn hear(
    tx: &Transaction<'_>,
    id: &str,
    news: Vec<ChannelEvent>,
    cursor: Option<String>,
) -> Result<ConversationResult, Failure> {
    // The node knows it, and the records will.
    let Some(terms) = ChannelSettings::read(tx.db, id)? else {
        return Err(errors::channel_not_ready(id).into());
    };
    let mut last = ConversationResult::default();
    for one in news {
        match one {
            ChannelEvent::Message(message) => last = take(tx, &terms, *message)?,
            ChannelEvent::Receipt { id: part, delivery, detail } => {
                tx.receipt(
                    (&super::delivery::partner(id), &part),
                    delivery,
                    &cut(&detail, LINE_CHARACTERS_MAX),
                )?;
            }
        }
    }
    if let Some(cursor) = cursor {
        tx.run(
            "INSERT OR REPLACE INTO channel_state VALUES (?1, ?2)",
            (format!("cursor {id}"), cursor),
        )?;
    }
    Ok(last)
}

/// The message that is known so, if it was taken.
pub(super) fn taken(
    tx: &Transaction<'_>,
    known_as: &str,
) -> rusqlite::Result<Option<ConversationResult>> {
    let text = "SELECT conversation, number FROM said WHERE known_as = ?1";
    Ok(all(tx.db, text, [known_as], |row| {
        Ok(ConversationResult { number: row.get(0)?, message: row.get(1)? })
    })?
    .pop())
}

fn take(
    tx: &Transaction<'_>,
    terms: &ChannelSettings,
    mut message: Received,
) -> Result<ConversationResult, Failure> {
    message.from = terms
        .number(&message.from)
        .filter(|_| terms.kind == ChannelKind::Sms)
        .unwrap_or(message.from);
    let known_as = format!("{} {} {}", terms.id, message.from, message.id);
    if let Some(first) = taken(tx, &known_as)? {
        return Ok(first);
    }
    let (mut update, is_new) = conversation_for(tx, terms, &message)?;
    if let Some(question) =
        Question::of(tx.db, terms, &update.lifecycle)?.filter(|_| !message.is_aside)
    {
        question.conceal(&mut message, |_| String::new());
        update.secret = message.secret.take();
    }
    update.is_early = message.is_early;
    // Anybody can type another's address into a form.
    let is_automatic = message.is_automatic || terms.answers_by.is_some();
    let (from, is_aside) = (message.from.clone(), message.is_aside);
    let is_emergency = message.is_emergency && !is_automatic;
    let preview = update.it.last_text.clone();
    let text = update.stores(message, terms, &known_as)?;
    if is_aside || update.it.is_blocked || update.opts(&from, &text)? {
        return update.save("changed");
    }
    if update.is_customer(&from) && update.takes_rating(&text)? {
        update.it.last_text = preview;
        return update.save("changed");
    }
    if let Some(target) = threads::merge_target(tx, &update.it)? {
        let mut target = ConversationUpdate::load(tx, target.number)?;
        target.it.unread += 1;
        target.needs_person()?;
        target.save("message")?;
        return update.save("changed");
    }
    update.it.unread += 1;
    update.it.typing.remove("");
    // A visitor who replies by mail has not come back to the page.
    if terms.kind != ChannelKind::Mail || update.it.kind != ChannelKind::Chat {
        update.visitor_writes()?;
    }
    let trigger = if is_new { Trigger::New } else { Trigger::Message };
    if update.run_rules(trigger, !is_automatic && update.is_customer(&from))? {
        return update.save("changed");
    }
    update.is_written_to(
        terms.flow.as_deref(),
        &text,
        is_automatic || !update.is_customer(&from),
    )?;
    update.finish_rules()?;
    if is_emergency && update.is_customer(&from) {
        update.hears_emergency()?;
    }
    update.save("message")
}

/// The conversation that a message is added to, and whether it is new.
fn conversation_for<'a>(
    tx: &'a Transaction<'a>,
    terms: &ChannelSettings,
    message: &Received,
) -> Result<(ConversationUpdate<'a>, bool), Failure> {
    let own = terms.answers_by.as_ref().unwrap_or(&terms.id);
    let found = match triage::blocked_in(tx.db, own, &message.from)? {
        None if terms.answers_by.is_none() => threads::continued_by(tx, terms, message)?,
        blocked => blocked,
    };
    if let Some(number) = found {
        return Ok((ConversationUpdate::load(tx, number)?, false));
    }
    let mut update = ConversationUpdate::new(tx, channel(tx, own)?, &message.from)?;
    if terms.answers_by.is_some() {
        (update.it.kind, update.lifecycle.home) = (ChannelKind::Form, Some(terms.queue.clone()));
    }
    Ok((update, true))
}

pub(super) fn sign(
    tx: &Transaction<'_>,
    (channel, address): (&str, &str),
    typing: bool,
    read: Option<i64>,
) -> Result<ConversationResult, Failure> {
    let Some(number) = update::latest(tx.db, channel, address)? else {
        return Ok(ConversationResult::default());
    };
    let mut work = ConversationUpdate::load(tx, number)?;
    if typing {
        work.it.typing.insert(String::new(), tx.at + TYPING_MS);
    }
    let last = super::query::last_of(tx.db, number, "who <> 'event'")?;
    work.lifecycle.customer_read =
        work.lifecycle.customer_read.max(read.unwrap_or_default().min(last));
    work.save(if read.is_some() { "changed" } else { "typing" })
}

/// A conversation rests while its visitor calls, or it would keep its own agent from the call. Who answers that takes it.
pub(super) fn call(
    tx: &Transaction<'_>,
    (id, address): (&str, &str),
    goes_on: bool,
) -> Result<ConversationResult, Failure> {
    let mut work = match update::latest(tx.db, id, address)? {
        Some(number) if goes_on => return Ok(ConversationResult { number, message: None }),
        Some(number) => ConversationUpdate::load(tx, number)?,
        None => ConversationUpdate::new(tx, channel(tx, id)?, address)?,
    };
    work.event("called".to_owned())?;
    if work.it.due_since.is_some() || work.it.state == State::Flow {
        work.becomes(State::Snoozed);
        work.it.wakes = Some(tx.at + CALL_MS);
    } else if work.it.state == State::Open {
        work.becomes(State::Answered);
    }
    work.save("changed")
}

impl ConversationUpdate<'_> {
    /// Adds a message that came on a channel, and returns its text.
    fn stores(
        &mut self,
        mut message: Received,
        on: &ChannelSettings,
        known_as: &str,
    ) -> Result<String, Failure> {
        self.follow_sender(&message)?;
        if self.is_customer(&message.from) {
            self.learns(&message)?;
        }
        message.files.truncate(FILES_MAX);
        let text = cut(message.text.trim(), TEXT_CHARACTERS_MAX);
        let mut stored = Message {
            text: text.clone(),
            html: message.html,
            files: message.files,
            is_automatic: message.is_automatic,
            id: on.answers_by.is_none().then_some(message.id),
            from: Some(message.from).filter(|from| *from != self.it.address),
            ..Message::default()
        };
        if self.tx.version()? >= 5 {
            stored.quoted = cut(message.quoted.trim(), TEXT_CHARACTERS_MAX);
            (stored.envelope, stored.others) = (message.envelope, message.others);
            let alias = stored.envelope.as_ref().and_then(|envelope| envelope.alias.clone());
            self.it.alias = self.it.alias.take().or(alias);
            self.note_addresses(&stored)?;
        }
        self.message = Some(self.add(stored, Some(known_as))?);
        Ok(text)
    }

    /// What a message says of its customer and its budget.
    fn learns(&mut self, message: &Received) -> Step {
        let (it, text) = (&mut self.it, &message.text);
        if it.subject.is_empty() {
            it.subject = cut(message.subject.trim(), LINE_CHARACTERS_MAX);
        }
        if text.chars().any(|letter| ('\u{3400}'..='\u{9fff}').contains(&letter)) {
            "zh".clone_into(&mut it.language);
        } else if it.language.is_empty()
            || text.split(' ').filter(|word| word.contains(char::is_alphabetic)).count() > 2
        {
            if it.kind == ChannelKind::Wechat && it.language.is_empty() { "zh" } else { "en" }
                .clone_into(&mut it.language);
        }
        if let Some(new) = message.budget
            && it
                .budget
                .is_none_or(|old| old.left == 0 || new.messages == 0 || old.until <= new.until)
        {
            it.budget = Some(ConversationBudget { left: new.messages, until: new.until });
        }
        if let Some(account) = &message.account {
            let found = by_account(self.tx.db, account)?;
            it.who.customer = found.or(it.who.customer.take());
            self.lifecycle.variables.set(tandem_center::flow::OF_CONVERSATIONS[3], account);
        }
        if self.lifecycle.is_identified { Ok(()) } else { self.knows(message.who.clone()) }
    }

    fn is_written_to(&mut self, flow: Option<&str>, text: &str, is_automatic: bool) -> Step {
        match self.it.state {
            State::Waiting | State::Given | State::Open => self.is_due(),
            State::Answered | State::Snoozed => self.waits(true)?,
            State::Closed if self.it.agent.is_some() => {
                self.event("reopened".to_owned())?;
                self.waits(true)?;
            }
            State::Flow | State::Closed => self.walk(flow, text, !is_automatic)?,
        }
        Ok(())
    }
}
