//! A customer's conversations: those that name the customer, and those with one of their addresses that name nobody else.
//! An address that a visitor only typed does not count.

use rusqlite::Connection;
use tandem_protocol::words::word;
use tandem_store::views::{TimelineItem, TimelineQuery, preview};
use tandem_store::{DataSubject, PersonalData, all, cluster_version, json};

use crate::conversation::{CALLER, Conversation, SUBJECT, Writer};
use crate::identity::{CONFIRMED_LINKS, confirmed, is_about_sender};
use crate::query::{Viewer, messages, with_first_text};
use crate::update;

/// The table `channels`: all that ever had a conversation, with one look at the index for each.
pub(crate) const CHANNELS: &str = "WITH RECURSIVE channels (id) AS (SELECT min(channel) FROM conversation UNION ALL
    SELECT (SELECT min(channel) FROM conversation WHERE channel > id) FROM channels WHERE id IS NOT NULL)";

/// The query of [`candidates`]. It runs inside the command that changes a customer, so it must read no other conversations.
pub(crate) fn candidates_query() -> String {
    // The addresses of web chats and bridges are ids of their own, which may look like a number. Without `INDEXED BY`,
    // SQLite may build a temporary index of the whole table each time.
    format!(
        "{CHANNELS}, known (value) AS (SELECT value FROM json_each(?2) UNION SELECT value FROM json_each(?3))
               SELECT began_ms, number FROM conversation WHERE customer = ?1
         UNION SELECT began_ms, number FROM conversation WHERE phone IN known
         UNION SELECT began_ms, number FROM conversation WHERE email IN known
         UNION SELECT began_ms, number FROM conversation INDEXED BY conversation_by_address
               WHERE channel IN channels AND address IN known AND body ->> 'kind' NOT IN ('chat', 'hook') ORDER BY 2"
    )
}

/// The beginnings and numbers of the conversations that have the person's id or one of their addresses, by number.
pub(crate) fn candidates(
    db: &Connection,
    subject: &DataSubject,
) -> rusqlite::Result<Vec<(i64, i64)>> {
    let values = (&subject.customer, json(&subject.numbers), json(&subject.addresses));
    all(db, &candidates_query(), values, |row| row.try_into())
}

/// What a candidate is to the person.
pub(crate) enum Relation {
    Theirs(Box<Conversation>),
    /// A visitor typed one of their addresses, and nobody has confirmed it.
    Suggested,
    /// It is about somebody else: the person may have forwarded another customer's mail.
    Unrelated,
}

pub(crate) fn relation(
    db: &Connection,
    subject: &DataSubject,
    number: i64,
) -> rusqlite::Result<Relation> {
    let Some((mut it, lifecycle)) = update::read(db, number)? else {
        return Ok(Relation::Unrelated);
    };
    let mut sure = confirmed(db, &it, &lifecycle)?;
    // An erasure removes the customer's record first, and with it the proof that a signed-in visitor's account is theirs.
    if it.account().is_some_and(|account| subject.account.as_deref() == Some(account)) {
        sure.customer.clone_from(&it.who.customer);
    }
    let stored = std::mem::replace(&mut it.who, sure);
    let is_known =
        |address: &String| subject.numbers.contains(address) || subject.addresses.contains(address);
    let has_known = |who: &Writer| who.phone.iter().chain(&who.email).any(is_known);
    let is_theirs = match &it.who.customer {
        Some(id) => *id == subject.customer,
        None if lifecycle.is_unclaimed && !subject.customer.is_empty() => false,
        None => {
            let is_sender = it.has_confirmed_sender() && is_known(&it.address)
                || has_known(&it.who)
                || cluster_version(db)? < CONFIRMED_LINKS;
            has_known(&it.who_without_sender())
                || is_sender && is_about_sender(db, &it, &lifecycle)?
        }
    };
    Ok(if is_theirs {
        Relation::Theirs(Box::new(Conversation { who: stored, ..it }))
    } else if it.who.customer.is_none() && stored != it.who && !has_known(&it.who) {
        Relation::Suggested
    } else {
        Relation::Unrelated
    })
}

/// A candidate, if it is the person's.
pub(crate) fn theirs(
    db: &Connection,
    subject: &DataSubject,
    number: i64,
) -> rusqlite::Result<Option<Conversation>> {
    Ok(match relation(db, subject, number)? {
        Relation::Theirs(it) => Some(*it),
        Relation::Suggested | Relation::Unrelated => None,
    })
}

/// The numbers of the person's conversations.
///
/// # Errors
/// The rows cannot be read.
pub fn conversations_of(db: &Connection, subject: &DataSubject) -> rusqlite::Result<Vec<i64>> {
    let found = candidates(db, subject)?.into_iter();
    let theirs = found.filter_map(|(_, number)| theirs(db, subject, number).transpose());
    theirs.map(|it| Ok(it?.number)).collect()
}

/// The numbers of the conversations in which a visitor typed one of the person's addresses, and nobody has confirmed it.
///
/// # Errors
/// The rows cannot be read.
pub fn unconfirmed_conversations_of(
    db: &Connection,
    subject: &DataSubject,
) -> rusqlite::Result<Vec<i64>> {
    let mut found = Vec::new();
    for (_, number) in candidates(db, subject)? {
        if matches!(relation(db, subject, number)?, Relation::Suggested) {
            found.push(number);
        }
    }
    Ok(found)
}

pub(crate) fn caller_ids(db: &Connection, subject: &DataSubject) -> rusqlite::Result<Vec<String>> {
    let text = "SELECT 1 FROM cdr WHERE from_number = ?1 UNION ALL SELECT 1 FROM archived_call WHERE from_number = ?1";
    let (mut ids, mut called) = (Vec::new(), db.prepare_cached(text)?);
    for (_, number) in candidates(db, subject)? {
        let id = format!("{CALLER}{number}");
        if called.exists([&id])? && theirs(db, subject, number)?.is_some() {
            ids.push(id);
        }
    }
    Ok(ids)
}

/// Of a conversation in another queue, the requester only learns that it exists.
pub(crate) fn page(
    db: &Connection,
    query: &TimelineQuery<'_>,
) -> rusqlite::Result<Vec<TimelineItem>> {
    let viewer = Viewer { from: db, person: &query.requester.user, reach: &query.requester.queues };
    let numbers = query.in_order(SUBJECT, candidates(db, query.subject)?);
    let found = numbers.filter_map(|number| theirs(db, query.subject, number).transpose());
    found.take(query.limit).map(|it| viewer.timeline_item(it?)).collect()
}

impl Viewer<'_> {
    pub(crate) fn timeline_item(&self, it: Conversation) -> rusqlite::Result<TimelineItem> {
        let it = with_first_text(self.from, it)?;
        Ok(TimelineItem {
            kind: SUBJECT,
            id: it.number.to_string(),
            at: it.began,
            category: word(&it.kind),
            state: word(&it.state),
            text: if self.may_read(&it)? { title(&it) } else { String::new() },
            queue: it.queue,
            agent: it.agent,
            ..TimelineItem::default()
        })
    }
}

pub(crate) fn title(it: &Conversation) -> String {
    let words = it.first_text.as_ref().unwrap_or(&it.last_text);
    preview(if it.subject.is_empty() { words } else { &it.subject })
}

pub(crate) fn export(
    db: &Connection,
    subject: &DataSubject,
    data: &mut PersonalData,
) -> rusqlite::Result<()> {
    for (_, number) in candidates(db, subject)? {
        let Some(it) = theirs(db, subject, number)? else { continue };
        data.add("conversations", &it);
        let text = "SELECT number FROM said WHERE conversation = ?1 ORDER BY number";
        for message in all(db, text, [number], |row| row.get::<_, i64>(0))? {
            messages(db, "number = ?1", [message])?
                .iter()
                .for_each(|stored| data.add("messages", stored));
        }
    }
    for (channel, address, at) in opt_outs(db, subject)? {
        data.add(
            "opt-outs",
            &serde_json::json!({ "channel": channel, "address": address, "at": at }),
        );
    }
    Ok(())
}

/// The channels and addresses at which the person wants no notices, and since when.
pub(crate) fn opt_outs(
    db: &Connection,
    subject: &DataSubject,
) -> rusqlite::Result<Vec<(String, String, i64)>> {
    let text = format!(
        "{CHANNELS} SELECT channel.id, known.value, state.value FROM
           (SELECT id FROM channels UNION SELECT substr(name, 9) FROM channel_setup WHERE name GLOB 'channel *') AS channel
           CROSS JOIN (SELECT value FROM json_each(?1) UNION SELECT value FROM json_each(?2)) AS known
           CROSS JOIN channel_state AS state ON name = 'out ' || channel.id || ' ' || known.value"
    );
    all(db, &text, [json(&subject.numbers), json(&subject.addresses)], |row| row.try_into())
}
