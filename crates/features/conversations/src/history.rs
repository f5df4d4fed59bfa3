//! The history beside a conversation or a number: finds who it is, and reads their timeline.
//!
//! For somebody who is not a customer, conversations that have two addresses lead from one to the other. The address of a
//! sender who wrote for somebody else leads nowhere, and no history has two customers.

use std::collections::BTreeSet;

use tandem_center::numbering::is_number;
use tandem_customers::timeline::Timelines;
use tandem_store::views::TimelineItem;
use tandem_store::{DataSubject, all, json, of_json};

use super::conversation::{
    CALLER, Conversation, CustomerContact, CustomerHistory, SUBJECT, Writer,
};
use super::identity::{confirmed, contacts, is_about_sender, name_of, owners, with_current_name};
use super::query::Viewer;
use super::timeline::theirs;
use super::update::{self, Lifecycle};
use crate::settings::ChannelKind;

const CONTACTS_MAX: usize = 100;

/// Addresses of one customer. More are a switchboard's, and would lead to everybody.
const ADDRESSES_MAX: usize = 20;

/// How often addresses are followed to further ones.
const ROUNDS: usize = 2;

const AMONG: &str = "IN (SELECT value FROM json_each(?1))";

/// A conversation that an address leads to.
struct Found {
    it: Conversation,
    /// What it says about its customer.
    details: Writer,
    /// Whether a visitor typed one of those details, and nobody has confirmed it.
    is_typed: bool,
    /// Its customer, unless they were deleted.
    customer: Option<String>,
}

impl Viewer<'_> {
    /// A conversation's author; none if it does not exist or this person may not read it.
    ///
    /// # Errors
    /// The file cannot be read.
    pub fn writer(&self, number: i64) -> rusqlite::Result<Option<(Writer, String, String)>> {
        let Some((it, lifecycle)) = update::read(self.from, number)? else { return Ok(None) };
        let it = with_current_name(self.from, it)?;
        Ok(if !self.may_read(&it)? {
            None
        } else if is_about_sender(self.from, &it, &lifecycle)? {
            Some((it.who, it.channel, it.address))
        } else {
            Some((it.who_without_sender(), String::new(), String::new()))
        })
    }

    /// Of somebody, who may have written at an address of a channel. `dialled` is their number as it
    /// was given, perhaps with a trunk's prefix.
    ///
    /// # Errors
    /// The file cannot be read.
    pub fn history(
        &self,
        (mut who, channel, address): (Writer, String, String),
        timelines: &Timelines,
        dialled: Option<&str>,
    ) -> rusqlite::Result<CustomerHistory> {
        let plan = &timelines.plan;
        let mut known: BTreeSet<String> =
            [&who.customer, &who.phone, &who.email].into_iter().flatten().cloned().collect();
        known.extend(
            dialled.into_iter().filter(|of| is_number(of)).flat_map(|of| plan.meanings(of)),
        );
        let mut written: Vec<Conversation> = Vec::new();
        for _ in 0..=ROUNDS {
            let mut more;
            (written, more) = self.follow(&mut who, &known, (&channel, &address))?;
            more.retain(|address| !known.contains(address));
            known.extend(more.into_iter().take(ADDRESSES_MAX.saturating_sub(known.len())));
        }
        let id = who.customer.clone().unwrap_or_default();
        let customer = timelines.customer(self.from, &id)?;
        let is_customer = customer.is_some();
        let subject = customer.unwrap_or_else(|| {
            let numbers = known
                .iter()
                .filter(|address| is_number(address))
                .flat_map(|number| plan.as_recorded(number));
            let numbers = numbers
                .chain(written.iter().map(|chat| format!("{CALLER}{}", chat.number)))
                .collect();
            DataSubject { customer: id, numbers, addresses: known, ..DataSubject::default() }
        });
        let query = timelines.query(&subject, (i64::MAX, ""), CONTACTS_MAX);
        let mut items = timelines.items(self.from, &query)?;
        if !is_customer {
            items.retain(|item| item.kind != SUBJECT);
            for conversation in written {
                items.push(self.timeline_item(conversation)?);
            }
        }
        items.sort_by_cached_key(|item| std::cmp::Reverse(item.position()));
        let contacts = items.iter().cloned().filter_map(contact).take(CONTACTS_MAX).collect();
        let items = query.merge(items).into_iter().take(CONTACTS_MAX).collect();
        Ok(CustomerHistory { who, contacts, items, ..CustomerHistory::default() })
    }

    /// Whether the history beside a conversation is that of a customer to whom it is not linked.
    pub(crate) fn is_suggested(
        &self,
        number: i64,
        history: &CustomerHistory,
        timelines: &Timelines,
    ) -> rusqlite::Result<bool> {
        let id = history.who.customer.as_deref().unwrap_or_default();
        let Some(customer) = timelines.customer(self.from, id)? else { return Ok(false) };
        Ok(theirs(self.from, &customer, number)?.is_none())
    }

    /// The conversations that the known addresses lead to. Adds to `who`, and gives the addresses that they lead to in turn.
    fn follow(
        &self,
        who: &mut Writer,
        known: &BTreeSet<String>,
        sender: (&str, &str),
    ) -> rusqlite::Result<(Vec<Conversation>, Vec<String>)> {
        let (owners, mut more) = (owners(self.from, &Vec::from_iter(known))?, Vec::new());
        let mut found = self.conversations(known, sender)?;
        // A number that has left a customer's record no longer leads to them.
        if sender.0.is_empty() && who.customer.is_none() {
            found.retain(|found| found.customer.is_none());
        }
        let named: BTreeSet<&String> = found.iter().filter_map(|of| of.customer.as_ref()).collect();
        let candidates = if owners.is_empty() { named } else { owners.iter().collect() };
        if who.customer.is_none() && candidates.len() == 1 {
            who.customer = candidates.into_iter().next().cloned();
        }
        if let Some(id) = &who.customer {
            who.name = who.name.take().or(name_of(self.from, id)?);
            more.extend(contacts(self.from, id)?.into_iter().map(|of| of.1).chain([id.clone()]));
            found.retain(|of| of.customer.as_ref().is_none_or(|other| other == id));
        }
        for Found { it, details, is_typed, .. } in &found {
            // A stranger who types a customer's number adds nothing to that customer.
            if *is_typed && who.customer.is_some() && it.who.customer.is_none() {
                continue;
            }
            // Another customer's, or a deleted one's.
            if it.who.customer.is_some() && it.who.customer != who.customer {
                continue;
            }
            more.extend(details.phone.iter().chain(&details.email).cloned());
            // An agent may have put a customer's name in place of the sender's.
            let name = details.name.clone().filter(|_| it.kind != ChannelKind::Mail);
            who.name = who.name.take().or(name);
            who.phone = who.phone.take().or(details.phone.clone());
            who.email = who.email.take().or(details.email.clone());
        }
        Ok((found.into_iter().map(|of| of.it).collect(), more))
    }

    fn conversations(
        &self,
        known: &BTreeSet<String>,
        (channel, address): (&str, &str),
    ) -> rusqlite::Result<Vec<Found>> {
        let text = format!(
            "SELECT body, course FROM conversation WHERE customer {AMONG} OR phone {AMONG} OR email {AMONG}
             OR channel = ?2 AND address = ?3 ORDER BY number DESC LIMIT {CONTACTS_MAX}"
        );
        let rows: Vec<(Conversation, Lifecycle)> =
            all(self.from, &text, (json(known), channel, address), |row| {
                Ok((of_json(row, 0)?, of_json(row, 1)?))
            })?;
        let mut found = Vec::new();
        for (it, lifecycle) in rows {
            let is_senders = is_about_sender(self.from, &it, &lifecycle)?;
            let details = if is_senders { it.who.clone() } else { it.who_without_sender() };
            let addresses = [&details.customer, &details.phone, &details.email];
            if is_senders || addresses.into_iter().flatten().any(|address| known.contains(address))
            {
                let name = it.who.customer.as_ref().map(|id| name_of(self.from, id)).transpose()?;
                found.push(Found {
                    customer: name.flatten().and(it.who.customer.clone()),
                    is_typed: confirmed(self.from, &it, &lifecycle)? != it.who,
                    details,
                    it,
                });
            }
        }
        Ok(found)
    }
}

impl CustomerHistory {
    /// Of calls and orders, leaves only that they exist. Removes all other items but conversations.
    pub(crate) fn hide_details(&mut self) {
        self.items.retain(|item| [SUBJECT, "call", "order"].contains(&item.kind));
        for item in self.items.iter_mut().filter(|item| item.kind != SUBJECT) {
            (item.text, item.note, item.disposition, item.recordings) = Default::default();
        }
    }
}

/// A timeline item in the shorter form of `contacts`.
fn contact(item: TimelineItem) -> Option<CustomerContact> {
    let TimelineItem { id, at, queue, agent, failure, .. } = item;
    let (kind, text, queue, agent) = match item.kind {
        SUBJECT => (item.category, item.text, queue, agent),
        "call" => (item.kind.to_owned(), String::new(), queue, agent),
        "order" => (item.kind.to_owned(), String::new(), None, None),
        _ => return None,
    };
    Some(CustomerContact {
        kind,
        id,
        at,
        state: item.order_state.unwrap_or(item.state),
        queue,
        agent,
        text,
        failure,
    })
}
