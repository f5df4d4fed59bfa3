//! Everything of one customer, whatever the channel. Only reads.
//!
//! A customer's record, and conversations that have two addresses, lead from one address to another. The address of a sender
//! who wrote for somebody else leads nowhere, and no history has two customers. Of conversations in other queues, and of
//! work orders, the viewer only learns that they exist.

use std::collections::BTreeSet;

use tandem_center::directory::DialPlan;
use tandem_center::numbering::is_number;
use tandem_protocol::words::word;
use tandem_records::dial_failures;
use tandem_settings::config::channels::ChannelKind;
use tandem_store::{all, json, of_json};

use super::conversation::{CALLER, Conversation, CustomerContact, CustomerHistory, Writer};
use super::identity::{contacts, is_about_sender, name_of, owners};
use super::query::Viewer;
use super::update::{self, Lifecycle};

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
        (plan, dialled): (&DialPlan, Option<&str>),
    ) -> rusqlite::Result<CustomerHistory> {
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
        let numbers = known.iter().filter(|of| is_number(of)).flat_map(|of| plan.as_recorded(of));
        let from_chats = written.iter().map(|it| format!("{CALLER}{}", it.number));
        let mut contacts = self.calls_and_orders(&numbers.chain(from_chats).collect())?;
        for it in written {
            let text = if it.subject.is_empty() { &it.last_text } else { &it.subject };
            let text = if self.may_read(&it)? { text.clone() } else { String::new() };
            let (kind, state) = (word(&it.kind), word(&it.state));
            contacts.push(CustomerContact {
                kind,
                id: it.number.to_string(),
                at: it.began,
                state,
                queue: it.queue,
                agent: it.agent,
                failure: None,
                text,
            });
        }
        contacts.sort_by_key(|contact| -contact.at);
        contacts.truncate(CONTACTS_MAX);
        Ok(CustomerHistory { who, contacts })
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
        for Found { it, details, .. } in &found {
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
                    details,
                    it,
                });
            }
        }
        Ok(found)
    }

    fn calls_and_orders(
        &self,
        numbers: &BTreeSet<String>,
    ) -> rusqlite::Result<Vec<CustomerContact>> {
        let calls = |column| {
            format!(
                "SELECT 'call', cdr.call, arrived_ms, outcome, queue, agent, {} FROM cdr {} WHERE {column} = ?1",
                dial_failures::COLUMNS,
                dial_failures::JOIN
            )
        };
        let orders = "SELECT 'order', CAST(number AS TEXT), opened_ms, body ->> 'state', NULL, NULL, NULL FROM work_order
                      WHERE phone = ?1 AND body ->> 'concealed' IS NOT 1
                      AND NOT EXISTS (SELECT 1 FROM order_step WHERE work_order = work_order.number AND what = 'reveal')";
        let mut contacts = Vec::new();
        for text in
            [calls("from_number"), calls("direction = 'outbound' AND to_number"), orders.to_owned()]
        {
            for number in numbers {
                contacts.extend(all(
                    self.from,
                    &format!("{text} ORDER BY 3 DESC LIMIT {CONTACTS_MAX}"),
                    [number],
                    |row| {
                        Ok(CustomerContact {
                            kind: row.get(0)?,
                            id: row.get(1)?,
                            at: row.get(2)?,
                            state: row.get(3)?,
                            queue: row.get(4)?,
                            agent: row.get(5)?,
                            failure: dial_failures::read(row, 6)?.map(Into::into),
                            text: String::new(),
                        })
                    },
                )?);
            }
        }
        Ok(contacts)
    }
}
