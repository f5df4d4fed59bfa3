//! Questions about conversations, with the rights of who asks inside them. Only reads.

use rusqlite::{Connection, Params, named_params};
use tandem_store::files::{self, StoredFile};
use tandem_store::search::{Question, Search};
use tandem_store::views::preview;
use tandem_store::{Document, all, json, of_json};

use super::command::{ConversationList, ConversationsQuery, VisibleQueues};
use super::conversation::{
    ChatView, Conversation, ConversationDetail, ConversationState, Message, MessageSource, SUBJECT,
};
use super::identity::with_current_name;
use super::merged_chats::IS_COPY;
use super::setup::ChannelSettings;
use super::{presence, threads, update};
use crate::settings::ChannelKind;

/// Messages that a desk gets at a time; a visitor gets half.
const MESSAGES_MAX: usize = 200;

/// What sorts those behind all others for whom no customer waits.
const NOT_DUE: i64 = 9_000_000_000_000_000;

/// The conversation `?1` and all that were merged into it.
pub(super) const MERGED: &str = "conversation IN (WITH RECURSIVE merged (number) AS
    (SELECT ?1 UNION SELECT its.number FROM merged CROSS JOIN conversation AS its ON merged_into = merged.number) SELECT * FROM merged)";

/// The conversations with the mark that follows.
const MARKED: &str = "SELECT conversation FROM conversation_mark WHERE mark =";

/// What a visitor `?2` of the chat `?1` sees. Replies by mail are left out, because the address may be somebody else's.
const OF_VISITOR: &str = "conversation IN (SELECT number FROM conversation WHERE channel = ?1 AND address = ?2) AND who NOT IN ('whisper', 'event')
    AND body ->> 'from' IS NULL";

/// The number of the last message of a conversation that is so; 0 if there is none.
pub(super) fn last_of(from: &Connection, number: i64, condition: &str) -> rusqlite::Result<i64> {
    let text = format!(
        "SELECT number FROM said WHERE conversation = ?1 AND {condition} ORDER BY number DESC LIMIT 1"
    );
    Ok(all(from, &text, [number], |row| row.get(0))?.pop().unwrap_or_default())
}

/// The last messages that are so, with their fates; the oldest first. One more than [`MESSAGES_MAX`] at most.
pub(super) fn messages(
    from: &Connection,
    condition: &str,
    values: impl Params,
) -> rusqlite::Result<Vec<Message>> {
    let text = format!(
        "SELECT said.number, said.body, state, detail FROM said LEFT JOIN outbox ON outbox.number = letter WHERE said.number IN
         (SELECT number FROM said WHERE {condition} ORDER BY number DESC LIMIT {MESSAGES_MAX} + 1) ORDER BY said.number"
    );
    all(from, &text, values, |row| {
        let (message, detail): (Message, Option<_>) = (of_json(row, 1)?, row.get(3)?);
        Ok(Message {
            number: row.get(0)?,
            fate: row.get::<_, Option<_>>(2)?.or(message.fate),
            detail: detail.unwrap_or(message.detail),
            ..message
        })
    })
}

pub(super) fn with_first_text(
    from: &Connection,
    it: Conversation,
) -> rusqlite::Result<Conversation> {
    let text = "SELECT body ->> 'text' FROM said WHERE conversation = ?1 AND who = 'customer'
                AND body ->> 'text' <> '' ORDER BY number LIMIT 1";
    let first: Option<String> =
        it.question.clone().or(all(from, text, [it.number], |row| row.get(0))?.pop());
    Ok(Conversation { first_text: first.as_deref().map(preview), ..it })
}

/// Keeps the last so many, and says whether there were more.
fn keep_last(messages: &mut Vec<Message>, most: usize) -> bool {
    messages.drain(..messages.len().saturating_sub(most)).count() > 0
}

fn file_of(
    from: &Connection,
    condition: &str,
    values: impl Params,
    hash: &str,
) -> rusqlite::Result<Option<StoredFile>> {
    let text = format!(
        "SELECT file.value ->> 'hash' FROM said, json_each(said.body, '$.files') AS file WHERE {condition}
         UNION ALL SELECT body ->> '$.fax.document' AS hash FROM said WHERE hash IS NOT NULL AND {condition}"
    );
    let hashes: Vec<String> = all(from, &text, values, |row| row.get(0))?;
    if hashes.iter().any(|of| of == hash) { files::describe(from, hash) } else { Ok(None) }
}

pub(super) fn document(from: &Connection, number: i64) -> rusqlite::Result<Option<Document>> {
    let Some((it, _)) = update::read(from, number)? else { return Ok(None) };
    let it = with_current_name(from, it)?;
    let messages = messages(from, "conversation = ?1 AND who <> 'event'", [number])?;
    // A reply to a confidential notice quotes it.
    let has_secret = messages.iter().any(|message| message.is_sealed);
    let words = messages.into_iter().flat_map(|message| {
        let quoted = (!has_secret).then_some(message.quoted);
        let people = message.others.into_iter().chain(message.from).chain(message.to);
        let files = message.files.into_iter().map(|file| file.name);
        let fax = message.fax.into_iter().flat_map(|fax| [fax.text, fax.outcome.remote_id]);
        files.chain([message.text]).chain(fax).chain(quoted).chain(people)
    });
    let marks = it.marks().into_iter().chain(it.agent.iter().map(|agent| format!("agent {agent}")));
    let marks: Vec<String> = marks.filter(|mark| !mark.starts_with("blocked ")).collect();
    let fax = (it.kind == ChannelKind::Fax).then_some(it.address);
    let who =
        [it.who.name, it.who.phone, it.who.email, fax, Some(it.subject), Some(number.to_string())];
    let text =
        who.into_iter().flatten().chain(it.labels).chain(words).collect::<Vec<_>>().join("\n");
    let queue = it
        .queue
        .or(ChannelSettings::read(from, &it.channel)?.map(|terms| terms.queue))
        .map(|queue| format!("queue {queue}"));
    let people = it.agent.into_iter().chain(it.colleagues).map(|person| format!("person {person}"));
    Ok(Some(Document {
        text,
        marks: people
            .chain(queue)
            .chain([format!("channel {}", it.channel)])
            .chain(marks)
            .collect(),
    }))
}

/// A conversation, and all that were merged into it.
pub(crate) fn with_merged(from: &Connection, number: i64) -> rusqlite::Result<Vec<i64>> {
    let text = format!("SELECT DISTINCT conversation FROM said WHERE {MERGED} UNION SELECT ?1");
    all(from, &text, [number], |row| row.get(0))
}

/// Where a page goes on behind a conversation.
#[must_use]
pub fn place(of: &Conversation) -> String {
    format!("{}.{}", of.due_since.unwrap_or(NOT_DUE), of.number)
}

impl ConversationsQuery {
    /// What [`place`] wrote; none if `after` is something else.
    #[must_use]
    pub fn place(&self) -> Option<(i64, i64)> {
        let (due, number) = self.after.as_ref()?.split_once('.')?;
        due.parse().ok().zip(number.parse().ok())
    }
}

/// Somebody at a desk.
#[derive(Debug)]
pub struct Viewer<'a> {
    /// The records.
    pub from: &'a Connection,
    /// Their log-in name.
    pub person: &'a str,
    /// Their queues.
    pub reach: &'a VisibleQueues,
}

impl Viewer<'_> {
    pub(super) fn may_read(&self, it: &Conversation) -> rusqlite::Result<bool> {
        let home = ChannelSettings::read(self.from, &it.channel)?.unwrap_or_default().queue;
        Ok(it.is_for(self.person, self.reach, &home))
    }

    fn read(&self, number: i64) -> rusqlite::Result<Option<(Conversation, update::Lifecycle)>> {
        let Some(found) = update::read(self.from, number)? else { return Ok(None) };
        Ok(self.may_read(&found.0)?.then_some(found))
    }

    /// A list, or what has some words.
    ///
    /// # Errors
    /// The file or the index cannot be read.
    pub fn list(
        &self,
        search: &Search,
        query: &ConversationsQuery,
        limit: usize,
    ) -> rusqlite::Result<Vec<Conversation>> {
        let found = match &query.q {
            Some(text) => self.search(search, (text, query), limit)?,
            None => self.listed(query, limit)?,
        };
        let named = found.into_iter().map(|it| with_current_name(self.from, it));
        named.map(|it| with_first_text(self.from, it?)).collect()
    }

    fn listed(
        &self,
        query: &ConversationsQuery,
        limit: usize,
    ) -> rusqlite::Result<Vec<Conversation>> {
        let due = "(coalesce(due_ms, 9e15), number) > (:due, :number) ORDER BY coalesce(due_ms, 9e15), number";
        let latest = ":due >= 0 AND number < :number ORDER BY number DESC";
        let (which, first) = match query.list {
            ConversationList::Mine => (
                format!(
                    "number IN (SELECT conversation FROM conversation_person WHERE person = :me) AND {due}"
                ),
                0,
            ),
            ConversationList::Waiting => {
                (format!("state <> 'closed' AND state = 'waiting' AND {due}"), 0)
            }
            ConversationList::Open => (format!("state <> 'closed' AND {due}"), 0),
            ConversationList::Overdue => (format!("number IN ({MARKED} 'overdue') AND {due}"), 0),
            ConversationList::Closed => {
                (format!("state = 'closed' AND body ->> 'is_spam' IS NULL AND {latest}"), i64::MAX)
            }
            ConversationList::Spam => {
                (format!("number IN ({MARKED} 'spam') AND {latest}"), i64::MAX)
            }
        };
        let labelled = match query.label {
            Some(_) => format!("number IN ({MARKED} 'label ' || :label)"),
            None => ":label IS NULL".to_owned(),
        };
        let rows = format!(
            "(:channel IS NULL OR channel = :channel) AND (:queue IS NULL OR queue = :queue)
             AND (:reach IS NULL OR coalesce(queue, (SELECT body ->> 'queue' FROM channel_setup WHERE name = 'channel ' || channel))
                                    IN (SELECT value FROM json_each(:reach))
                  OR agent = :me OR number IN (SELECT conversation FROM conversation_person WHERE person = :me))
             AND (:agent IS NULL OR agent = :agent) AND {labelled} AND {which} LIMIT :limit"
        );
        let ((due, number), reach) =
            (query.place().unwrap_or((0, first)), self.reach.as_ref().map(json));
        let mut numbers: Vec<i64> = Vec::new();
        for (way, value) in self.ways(query)? {
            let values = named_params! {
                ":channel": query.channel, ":queue": query.queue, ":reach": reach, ":me": self.person, ":way": value,
                ":label": query.label, ":agent": query.agent, ":due": due, ":number": number, ":limit": limit as i64,
            };
            let text = format!("SELECT number FROM conversation WHERE {way} AND {rows}");
            numbers.append(&mut all(self.from, &text, values, |row| row.get(0))?);
        }
        if query.list == ConversationList::Closed {
            numbers.sort_unstable_by(|one, other| other.cmp(one));
            numbers.dedup();
        }
        let read = |number| Ok(update::read(self.from, number)?.map(|(it, _)| it));
        numbers.into_iter().take(limit).map(read).filter_map(Result::transpose).collect()
    }

    /// Conditions with their values of `:way`, which together lead to the whole list. Each has an index in the order of closed ones.
    fn ways(&self, query: &ConversationsQuery) -> rusqlite::Result<Vec<(&str, String)>> {
        const IN_HOME: &str = "coalesce(queue, 'channel ' || channel) = :way";
        const OF_AGENT: &str = "agent = :way";
        const MENTIONS: &str =
            "number IN (SELECT conversation FROM conversation_person WHERE person = :way)";
        let any = vec![(":way = ''", String::new())];
        if query.list != ConversationList::Closed || query.label.is_some() {
            return Ok(any);
        }
        let filters =
            [(OF_AGENT, &query.agent), (IN_HOME, &query.queue), ("channel = :way", &query.channel)];
        if let Some(way) = filters.into_iter().find_map(|(way, value)| Some((way, value.clone()?)))
        {
            return Ok(vec![way]);
        }
        let Some(queues) = self.reach else { return Ok(any) };
        let homes = "SELECT value FROM json_each(?1) UNION ALL SELECT name FROM channel_setup
                     WHERE name GLOB 'channel *' AND body ->> 'queue' IN (SELECT value FROM json_each(?1))";
        let mut ways = all(self.from, homes, [json(queues)], |row| Ok((IN_HOME, row.get(0)?)))?;
        ways.extend([OF_AGENT, MENTIONS].map(|way| (way, self.person.to_owned())));
        Ok(ways)
    }

    fn search(
        &self,
        search: &Search,
        (text, query): (&str, &ConversationsQuery),
        limit: usize,
    ) -> rusqlite::Result<Vec<Conversation>> {
        let reach = self.reach.iter().map(|queues| {
            queues
                .iter()
                .map(|queue| format!("queue {queue}"))
                .chain([format!("person {}", self.person)])
                .collect()
        });
        let only = [
            ("channel", &query.channel),
            ("queue", &query.queue),
            ("label", &query.label),
            ("agent", &query.agent),
        ];
        let only = only
            .into_iter()
            .filter_map(|(what, name)| Some(vec![format!("{what} {}", name.as_ref()?)]));
        let question = Question {
            subject: SUBJECT,
            text,
            needs_all: true,
            marks: reach.chain(only).collect(),
            limit,
        };
        let numbers = search.find(&question)?;
        numbers
            .into_iter()
            .filter_map(|number| self.read(number).map(|of| of.map(|of| of.0)).transpose())
            .collect()
    }

    /// One with its messages; none if there is none for this person.
    ///
    /// # Errors
    /// The file cannot be read.
    pub fn detail(
        &self,
        number: i64,
        before: Option<i64>,
    ) -> rusqlite::Result<Option<ConversationDetail>> {
        let Some((conversation, lifecycle)) = self.read(number)? else { return Ok(None) };
        let mut messages = messages(
            self.from,
            &format!("{MERGED} AND number < ?2 AND (conversation = ?1 OR NOT {IS_COPY})"),
            [number, before.unwrap_or(i64::MAX)],
        )?;
        // A web chat has no outbox: its visitor reads the records.
        let ours = messages.iter_mut().filter(|of| {
            matches!(of.by, MessageSource::Agent | MessageSource::Bot | MessageSource::Notice)
        });
        for message in ours.filter(|of| of.fate.is_none()) {
            let is_read = conversation.kind == ChannelKind::Chat
                && message.conversation == number
                && message.number <= lifecycle.customer_read;
            message.fate = Some(if is_read { "read" } else { "accepted" }.to_owned());
        }
        let has_more = keep_last(&mut messages, MESSAGES_MAX);
        // The sender of a merged conversation may be somebody else.
        for message in &mut messages {
            if message.conversation != number
                && message.by == MessageSource::Customer
                && message.from.is_none()
            {
                let own = update::read(self.from, message.conversation)?.map(|(it, _)| it);
                let own = own.filter(|it| matches!(it.kind, ChannelKind::Mail | ChannelKind::Form));
                message.from =
                    own.map(|it| it.address).filter(|from| *from != conversation.address);
            }
        }
        let messages = messages.into_iter().map(Into::into).collect();
        Ok(Some(ConversationDetail {
            conversation: with_current_name(self.from, conversation)?.into(),
            messages,
            has_more,
            position: None,
        }))
    }

    /// A file of one.
    ///
    /// # Errors
    /// The records cannot be read.
    pub fn file(&self, number: i64, hash: &str) -> rusqlite::Result<Option<StoredFile>> {
        self.read(number)?.map_or(Ok(None), |_| file_of(self.from, MERGED, [number], hash))
    }
}

/// What a visitor sees, with log-in names for people; none if there is no such chat.
///
/// # Errors
/// The file cannot be read.
pub fn of_visitor(
    from: &Connection,
    (channel, address): (&str, &str),
    before: Option<i64>,
    now: i64,
) -> rusqlite::Result<Option<ChatView>> {
    let Some(terms) =
        ChannelSettings::read(from, channel)?.filter(|of| of.kind == ChannelKind::Chat)
    else {
        return Ok(None);
    };
    let last = update::latest(from, channel, address)?
        .map(|number| update::read(from, number))
        .transpose()?;
    let (mut it, lifecycle) = last.flatten().unwrap_or_default();
    // For its visitor, a merged chat goes on.
    if lifecycle.shares_answers
        && let Some(target) = threads::last_target(from, &it)?
        && target.kind == ChannelKind::Chat
    {
        (it.state, it.queue, it.due_since) = (target.state, target.queue, target.due_since);
    }
    let mut messages = messages(
        from,
        &format!("{OF_VISITOR} AND number < ?3"),
        (channel, address, before.unwrap_or(i64::MAX)),
    )?;
    for message in messages.iter_mut().filter(|of| of.by != MessageSource::Customer) {
        message.fate = (message.number <= lifecycle.customer_read).then(|| "read".to_owned());
        // What a mail server said about the copy by mail is for agents.
        (message.to, message.detail, message.quotes) = Default::default();
        if message.is_sealed
            && let Some(sealed) = super::sealed::open(from, message.number)?
        {
            message.text = sealed.text;
        }
    }
    let typing = it.typing.iter().filter(|(who, _)| !who.is_empty()).map(|(_, until)| until - now);
    let is_live = it.state != ConversationState::Closed;
    let has_mailbox = is_live && presence::mailbox(from, &terms.queue)?.is_some();
    let queue = match it.state {
        ConversationState::Waiting => it.queue.clone(),
        _ if !is_live && terms.flow.is_none() => Some(terms.queue),
        ConversationState::Flow
        | ConversationState::Given
        | ConversationState::Open
        | ConversationState::Answered
        | ConversationState::Snoozed
        | ConversationState::Closed => None,
    };
    Ok(Some(ChatView {
        queue,
        takes_email: has_mailbox && it.who.email.is_none() && it.due_since.is_some(),
        answers_by_mail: has_mailbox && it.who.email.is_some(),
        title: terms.name,
        greeting: terms.greeting,
        may_call: terms.may_call,
        conversation: it.number,
        version: it.version,
        state: it.state,
        typing_ms: typing.max().unwrap_or_default().max(0),
        read: lifecycle.agent_read,
        has_more: keep_last(&mut messages, MESSAGES_MAX / 2),
        messages: messages.into_iter().map(Into::into).collect(),
        ..ChatView::default()
    }))
}

/// The number of a visitor's last conversation, and its version.
///
/// # Errors
/// The file cannot be read.
pub fn version(from: &Connection, visitor: (&str, &str)) -> rusqlite::Result<(i64, i64)> {
    let text = "SELECT number, body ->> 'version' FROM conversation WHERE channel = ?1 AND address = ?2 ORDER BY number DESC LIMIT 1";
    Ok(all(from, text, visitor, |row| row.try_into())?.pop().unwrap_or_default())
}

/// A file of what a visitor sees.
///
/// # Errors
/// The records cannot be read.
pub fn file_of_visitor(
    from: &Connection,
    visitor: (&str, &str),
    hash: &str,
) -> rusqlite::Result<Option<StoredFile>> {
    file_of(from, OF_VISITOR, visitor, hash)
}
