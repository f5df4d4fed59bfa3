//! `[[capacity]]`: how many calls, conversations and orders people take at a time.

use std::collections::BTreeSet;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tandem_center::task::{self, Roster, Share};
use tandem_center::{AgentId, QueueId};

use super::types::{Count, Name};
use super::{Checker, Config, messages};

/// How much some people take at a time. They have 100 points.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct Capacity {
    /// Its name.
    pub id: Name,
    /// Whose it is. Empty: of all who are in no other one.
    #[serde(default)]
    pub people: Vec<Name>,
    /// The points that must be free for a call.
    #[serde(default = "Count::of::<100>")]
    pub call_points: Count,
    /// The points of a conversation by web chat, SMS, WeChat or webhook.
    #[serde(default = "Count::of::<30>")]
    pub chat_points: Count,
    /// How many of these at a time.
    #[serde(default = "Count::of::<3>")]
    pub chats: Count,
    /// The points of a mail, a form or a fax.
    #[serde(default = "Count::of::<50>")]
    pub mail_points: Count,
    /// How many of these at a time.
    #[serde(default = "Count::of::<2>")]
    pub mails: Count,
    /// The points of a work order.
    #[serde(default = "Count::of::<50>")]
    pub order_points: Count,
    /// How many of these at a time.
    #[serde(default = "Count::of::<2>")]
    pub orders: Count,
}

/// What is not a call.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize, Serialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
#[schemars(rename = "QueueMedium")]
pub enum Medium {
    /// Web chat, SMS, WeChat, webhooks.
    Chat,
    /// Mails, forms and faxes.
    Mail,
    /// Work orders.
    Order,
}

impl Config {
    /// People's capacities. Their exam results come from the records.
    #[must_use]
    pub fn roster(&self) -> Roster {
        let mut roster = Roster::default();
        let usual = roster.usual;
        for of in &self.capacity {
            let given = [
                (of.chat_points, of.chats),
                (of.mail_points, of.mails),
                (of.order_points, of.orders),
            ];
            let shares = [0, 1, 2].map(|at| Share {
                points: given[at].0.get(),
                most: given[at].1.get(),
                ..usual.shares[at]
            });
            let capacity = task::Capacity { call: of.call_points.get(), shares, ..usual };
            let people = of.people.iter().filter_map(|name| AgentId::parse(name.as_str()).ok());
            roster.people.extend(people.map(|person| (person, capacity)));
            if of.people.is_empty() {
                roster.usual = capacity;
            }
        }
        let queues = self.queue.iter().filter(|queue| !queue.during_calls.is_empty());
        roster.during_calls = queues
            .filter_map(|queue| {
                let media = queue.during_calls.iter().map(|of| task::Medium::ALL[*of as usize]);
                Some((QueueId::parse(queue.id.as_str()).ok()?, media.collect()))
            })
            .collect();
        roster
    }
}

impl Checker<'_> {
    pub(super) fn check_capacities(&mut self, config: &Config) {
        self.unique("capacity", "id", config.capacity.iter().map(|of| of.id.to_string()));
        let people = config.known_people();
        let (mut named, mut has_usual) = (BTreeSet::new(), false);
        for (at, of) in config.capacity.iter().enumerate() {
            let mut wrong = |key, what| self.note(("capacity", Some(at), key), what);
            if of.people.is_empty() && std::mem::replace(&mut has_usual, true) {
                wrong("id", messages::capacity_default_twice());
            }
            for person in &of.people {
                if !people.contains(person) {
                    wrong("people", messages::config_agent_unknown(person));
                } else if !named.insert(person) {
                    wrong("people", messages::capacity_person_twice(person));
                }
            }
            let points = [
                ("call_points", of.call_points),
                ("chat_points", of.chat_points),
                ("mail_points", of.mail_points),
                ("order_points", of.order_points),
            ];
            for (key, _) in points.into_iter().filter(|(_, points)| points.get() > 100) {
                wrong(key, messages::capacity_points_too_high());
            }
        }
    }
}
