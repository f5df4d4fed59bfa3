//! What comes in: each message is taken once, finds its conversation and its customer, and wakes who has to act.
//!
//! Nothing that a service brings is refused for what it is, or it would come again for ever: what is too long is cut.

use tandem_protocol::error::ErrorCode;
use tandem_settings::config::channels::ChannelKind;

use super::conversation::{ConversationBudget, ConversationState as State, Said, Writer};
use super::entry::{ChannelNews, ConversationResult, FILES_MAX, Received, TEXT_LETTERS_MAX};
use super::setup::Terms;
use super::work::{self, Step, TYPING_MS, Work, cut};
use crate::platform::words::squeezed;
use crate::platform::{Failure, Turn, all, refuse};

/// Characters of a name or a subject.
const LINE_LETTERS_MAX: usize = 300;

/// After so long an unanswered conversation waits again, if nobody has taken it with its call.
const CALL_MS: i64 = 300_000;

/// Earlier mails that are looked for.
const REFERENCES_MAX: usize = 50;

pub(super) fn channel(turn: &Turn<'_>, id: &str) -> Result<Terms, Failure> {
    Terms::read(turn.to, id)?
        .map_or_else(|| refuse(ErrorCode::NotFound, format!("there is no channel {id}")), Ok)
}

pub(super) fn hear(
    turn: &Turn<'_>,
    id: &str,
    news: Vec<ChannelNews>,
    cursor: Option<String>,
) -> Result<ConversationResult, Failure> {
    // The node knows it, and the records will.
    let Some(terms) = Terms::read(turn.to, id)? else {
        return refuse(ErrorCode::Unavailable, format!("channel {id} is not set up yet"));
    };
    let mut last = ConversationResult::default();
    for one in news {
        match one {
            ChannelNews::Message(message) => last = take(turn, &terms, *message)?,
            ChannelNews::Receipt { id: part, delivery, detail } => {
                turn.receipt(
                    (&super::post::partner(id), &part),
                    delivery,
                    &cut(&detail, LINE_LETTERS_MAX),
                )?;
            }
        }
    }
    if let Some(cursor) = cursor {
        turn.run(
            "INSERT OR REPLACE INTO channel_state VALUES (?1, ?2)",
            (format!("cursor {id}"), cursor),
        )?;
    }
    Ok(last)
}

/// The message that is known so, if it was taken.
pub(super) fn taken(
    turn: &Turn<'_>,
    known_as: &str,
) -> rusqlite::Result<Option<ConversationResult>> {
    let text = "SELECT conversation, number FROM said WHERE known_as = ?1";
    Ok(all(turn.to, text, [known_as], |row| {
        Ok(ConversationResult { number: row.get(0)?, message: row.get(1)? })
    })?
    .pop())
}

fn take(
    turn: &Turn<'_>,
    terms: &Terms,
    mut message: Received,
) -> Result<ConversationResult, Failure> {
    message.from = terms
        .number(&message.from)
        .filter(|_| terms.kind == ChannelKind::Sms)
        .unwrap_or(message.from);
    let known_as = format!("{} {} {}", terms.id, message.from, message.id);
    if let Some(first) = taken(turn, &known_as)? {
        return Ok(first);
    }
    let mut work = match &terms.answers_by {
        Some(mailbox) => {
            let mut work = Work::new(turn, channel(turn, mailbox)?, &message.from)?;
            (work.it.kind, work.course.home) = (ChannelKind::Form, Some(terms.queue.clone()));
            work
        }
        None => match goes_on(turn, terms, &message)? {
            Some(work) => work,
            None => Work::new(turn, terms.clone(), &message.from)?,
        },
    };
    work.learns(&message)?;
    message.files.truncate(FILES_MAX);
    let Received { id, html, files, is_automatic, is_aside, .. } = message;
    let text = cut(message.text.trim(), TEXT_LETTERS_MAX);
    let id = Some(id).filter(|_| terms.answers_by.is_none());
    let said = Said { text: text.clone(), html, files, is_automatic, id, ..Said::default() };
    work.message = Some(work.add(said, Some(&known_as))?);
    if is_aside || work.opts(&text)? {
        return work.save("changed");
    }
    work.it.unread += 1;
    work.it.typing.remove("");
    // Anybody can type another's address into a form.
    work.is_written_to(terms.flow.as_deref(), &text, is_automatic || terms.answers_by.is_some())?;
    work.save("message")
}

/// The conversation that a message belongs to, if it is not the first of one.
fn goes_on<'a>(
    turn: &'a Turn<'a>,
    terms: &Terms,
    message: &Received,
) -> Result<Option<Work<'a>>, Failure> {
    let (is_mail, mut named) =
        (terms.kind == ChannelKind::Mail, Vec::from_iter(message.conversation));
    for id in message.references.iter().take(REFERENCES_MAX) {
        named.extend(
            taken(turn, &format!("{} {} {id}", terms.id, message.from))?.map(|of| of.number),
        );
    }
    if !is_mail {
        named = work::latest(turn.to, &terms.id, &message.from)?.into_iter().collect();
    }
    for number in named {
        // Who was sent a copy and answers is another customer.
        let is_theirs = |of: &(super::conversation::Conversation, _)| {
            (&of.0.channel, &of.0.address) == (&terms.id, &message.from)
        };
        let Some((it, _)) = work::read(turn.to, number)?.filter(is_theirs) else { continue };
        let is_recent = it.first_answered.is_some() && it.closed > Some(turn.at - terms.reopen_ms);
        if is_mail || message.is_aside || it.state != State::Closed || is_recent {
            return Work::load(turn, number).map(Some);
        }
    }
    Ok(None)
}

pub(super) fn sign(
    turn: &Turn<'_>,
    (channel, address): (&str, &str),
    typing: bool,
    read: Option<i64>,
) -> Result<ConversationResult, Failure> {
    let Some(number) = work::latest(turn.to, channel, address)? else {
        return Ok(ConversationResult::default());
    };
    let mut work = Work::load(turn, number)?;
    if typing {
        work.it.typing.insert(String::new(), turn.at + TYPING_MS);
    }
    let last = super::find::last_of(turn.to, number, "who <> 'event'")?;
    work.course.customer_read = work.course.customer_read.max(read.unwrap_or_default().min(last));
    work.save(if read.is_some() { "changed" } else { "typing" })
}

/// A conversation rests while its visitor calls, or it would keep its own agent from the call. Who answers that takes it.
pub(super) fn call(
    turn: &Turn<'_>,
    (id, address): (&str, &str),
    goes_on: bool,
) -> Result<ConversationResult, Failure> {
    let mut work = match work::latest(turn.to, id, address)? {
        Some(number) if goes_on => return Ok(ConversationResult { number, message: None }),
        Some(number) => Work::load(turn, number)?,
        None => Work::new(turn, channel(turn, id)?, address)?,
    };
    work.event("called".to_owned())?;
    if work.it.due_since.is_some() || work.it.state == State::Flow {
        work.becomes(State::Snoozed);
        work.it.wakes = Some(turn.at + CALL_MS);
    } else if work.it.state == State::Open {
        work.becomes(State::Answered);
    }
    work.save("changed")
}

/// The key under which it is kept that somebody wants no notices.
pub(super) fn opted_out(channel: &str, address: &str) -> String {
    format!("out {channel} {address}")
}

impl Work<'_> {
    /// What a message says of its customer and its budget.
    fn learns(&mut self, message: &Received) -> Step {
        let (it, text) = (&mut self.it, &message.text);
        if it.subject.is_empty() {
            it.subject = cut(message.subject.trim(), LINE_LETTERS_MAX);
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
            let found = all(
                self.turn.to,
                "SELECT id FROM customer WHERE account = ?1",
                [account],
                |row| row.get(0),
            )?
            .pop();
            it.who.customer = found.or(it.who.customer.take());
            self.course.variables.set(tandem_center::flow::OF_CONVERSATIONS[3], account);
        }
        self.knows(message.who.clone())
    }

    /// Adds to what is known of the customer, and finds them among the customers if one alone has such an address.
    pub(super) fn knows(&mut self, told: Writer) -> Step {
        let Self { it, terms, .. } = self;
        let (who, own) = (&mut it.who, |kinds: &[ChannelKind]| {
            kinds.contains(&it.kind).then(|| it.address.clone())
        });
        let line = |text: Option<String>| {
            text.map(|text| cut(text.trim(), LINE_LETTERS_MAX)).filter(|text| !text.is_empty())
        };
        who.name = who.name.take().or(line(told.name));
        who.phone = who
            .phone
            .take()
            .or(told.phone.and_then(|typed| terms.number(&typed)))
            .or(own(&[ChannelKind::Sms]));
        who.email = who
            .email
            .take()
            .or(line(told.email))
            .or(own(&[ChannelKind::Mail, ChannelKind::Form]))
            .map(|of| of.to_lowercase());
        who.customer = who.customer.take().or(line(told.customer));
        for address in [who.phone.clone(), who.email.clone(), own(&[ChannelKind::Wechat])]
            .into_iter()
            .flatten()
        {
            let text = "SELECT DISTINCT id FROM customer_contact CROSS JOIN customer ON number = customer_contact.customer
                        WHERE customer_contact.address = ?1 LIMIT 2";
            if let (None, [id]) = (
                &who.customer,
                &all(self.turn.to, text, [address], |row| row.get::<_, String>(0))?[..],
            ) {
                who.customer = Some(id.clone());
            }
        }
        if let (None, Some(id)) = (&who.name, &who.customer) {
            who.name = all(self.turn.to, "SELECT name FROM customer WHERE id = ?1", [id], |row| {
                row.get(0)
            })?
            .pop();
        }
        Ok(())
    }

    /// Whether a message only says that notices are wanted no more, or again.
    fn opts(&mut self, text: &str) -> Result<bool, Failure> {
        let (name, word) =
            (opted_out(&self.it.channel, &self.it.address), squeezed(&cut(text, 40)));
        if word == "start" {
            self.turn.run("DELETE FROM channel_state WHERE name = ?1", [name])?;
            return Ok(self.turn.to.changes() > 0);
        }
        let stops = !word.is_empty() && self.terms.stop_words.iter().any(|of| squeezed(of) == word);
        if stops {
            self.turn.run(
                "INSERT OR REPLACE INTO channel_state VALUES (?1, ?2)",
                (name, self.turn.at),
            )?;
            let waiting = "SELECT letter FROM said CROSS JOIN outbox ON outbox.number = letter WHERE who = 'notice' AND state = 'waiting'
                           AND conversation IN (SELECT number FROM conversation WHERE channel = ?1 AND address = ?2)";
            for letter in
                all(self.turn.to, waiting, [&self.it.channel, &self.it.address], |row| row.get(0))?
            {
                self.turn.withdraws(letter, "the customer has opted out")?;
            }
            self.event("opted-out".to_owned())?;
        }
        Ok(stops)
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
