//! Everything of one customer, whatever the channel. Only reads.
//!
//! A customer is what leads from one address to another: their entry among the customers, and conversations that have two. Of what is
//! in another queue, and of work orders, the asker learns that it is there.

use std::collections::BTreeSet;

use tandem_center::directory::DialPlan;
use tandem_center::numbering::is_number;
use tandem_protocol::words::word;
use tandem_records::dial_failures;
use tandem_store::{all, json, of_json};

use super::conversation::{CALLER, Conversation, CustomerContact, CustomerHistory, Writer};
use super::query::Viewer;
use super::work;

const CONTACTS_MAX: usize = 100;

/// Addresses of one customer. More are a switchboard's, and would lead to everybody.
const ADDRESSES_MAX: usize = 20;

/// How often addresses are followed to further ones.
const ROUNDS: usize = 2;

const AMONG: &str = "IN (SELECT value FROM json_each(?1))";

impl Viewer<'_> {
    /// Who writes in a conversation; none if there is none for this person.
    ///
    /// # Errors
    /// The file cannot be read.
    pub fn writer(&self, number: i64) -> rusqlite::Result<Option<(Writer, String, String)>> {
        let Some((it, _)) = work::read(self.from, number)? else { return Ok(None) };
        Ok(self.may_read(&it)?.then_some((it.who, it.channel, it.address)))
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
            let text = format!(
                "SELECT id, name, customer_contact.address FROM customer LEFT JOIN customer_contact ON customer = number WHERE number IN
                 (SELECT number FROM customer WHERE id {AMONG} UNION SELECT min(customer) FROM customer_contact WHERE address {AMONG}
                  GROUP BY address HAVING count(DISTINCT customer) = 1)"
            );
            let found: Vec<(String, String, Option<String>)> =
                all(self.from, &text, [json(&known)], |row| row.try_into())?;
            let mut more: Vec<String> = Vec::new();
            for (id, name, address) in found {
                (who.customer, who.name) =
                    (who.customer.or(Some(id.clone())), who.name.or(Some(name)));
                more.extend(address.into_iter().chain([id]));
            }
            let text = format!(
                "SELECT body FROM conversation WHERE customer {AMONG} OR phone {AMONG} OR email {AMONG}
                 OR channel = ?2 AND address = ?3 ORDER BY number DESC LIMIT {CONTACTS_MAX}"
            );
            written =
                all(self.from, &text, (json(&known), &channel, &address), |row| of_json(row, 0))?;
            for Writer { name, phone, email, customer } in written.iter().map(|it| it.who.clone()) {
                more.extend([&phone, &email, &customer].into_iter().flatten().cloned());
                who = Writer {
                    name: who.name.or(name),
                    phone: who.phone.or(phone),
                    email: who.email.or(email),
                    ..who
                };
            }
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
                      WHERE phone = ?1 AND body ->> 'concealed' IS NOT 1";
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
