//! Queries and results of the views across features: a customer's timeline, the search, events and live totals.

use std::collections::{BTreeMap, BTreeSet};

use rusqlite::{Connection, Params};
use schemars::JsonSchema;
use serde::Serialize;
use tandem_center::Center;
use tandem_center::directory::DialPlan;
use tandem_center::numbering::is_number;
use tandem_center::task::Medium;
use tandem_protocol::customer::{AgentResult, LinkSource};
use tandem_protocol::dial_failure::DialFailure;
use tandem_protocol::scope::Scope;
use tandem_protocol::words::{Role, word};

use crate::DataSubject;
use crate::search::Search;

/// Declares the API's form of a stored type, and the conversion to it. A stored field is shown only if it is listed here.
/// Stored types have no `JsonSchema`, so no route can declare them as its answer.
#[macro_export]
macro_rules! api_view {
    ($(#[$outer:meta])* pub struct $view:ident from $stored:ident { $($(#[$inner:meta])* pub $field:ident: $kind:ty,)* }) => {
        $(#[$outer])*
        pub struct $view {
            $($(#[$inner])* pub $field: $kind,)*
        }

        impl From<$stored> for $view {
            fn from(stored: $stored) -> Self {
                Self { $($field: stored.$field,)* }
            }
        }
    };
}

/// Characters of the text of a timeline item or a search hit.
const PREVIEW_CHARACTERS_MAX: usize = 200;

/// The user who asks, and their rights.
#[derive(Clone, Debug)]
pub struct Requester {
    /// Their id.
    pub user: String,
    /// Their role.
    pub role: Role,
    /// The queues that they serve or supervise; `None` means all.
    pub queues: Option<BTreeSet<String>>,
    /// Whose work they may see.
    pub scope: Scope,
    /// The time, in Unix milliseconds.
    pub now: i64,
}

impl Requester {
    /// Somebody whom only their role limits.
    #[must_use]
    pub fn with_role(user: &str, role: Role) -> Self {
        Self { user: user.to_owned(), role, queues: None, scope: Scope::Everybody, now: 0 }
    }
}

/// A page of a customer's timeline.
#[derive(Clone, Copy, Debug)]
pub struct TimelineQuery<'a> {
    /// Whose timeline.
    pub subject: &'a DataSubject,
    /// Who reads it.
    pub requester: &'a Requester,
    /// The page has the newest items whose [`TimelineItem::position`] is less than this.
    pub before: (i64, &'a str),
    /// A feature may stop after so many items.
    pub limit: usize,
}

impl TimelineQuery<'_> {
    /// The features' items as one list, the newest first. A campaign's attempt stands for its call, and gets its recordings.
    /// That can remove one item more than it keeps, so ask the features for one more.
    #[must_use]
    pub fn merge(&self, mut items: Vec<TimelineItem>) -> Vec<TimelineItem> {
        const ATTEMPT: &str = "campaign-attempt";
        let attempts = items.iter().filter(|item| item.kind == ATTEMPT).map(|item| item.id.clone());
        let mut attempts: BTreeSet<String> = attempts.collect();
        // The page before may have ended between an attempt and its call.
        let shown = self.before.1.split_once('.').filter(|(kind, _)| *kind == ATTEMPT);
        attempts.extend(shown.map(|(_, id)| id.to_owned()));
        let calls = items.extract_if(.., |item| item.kind == "call" && attempts.contains(&item.id));
        let mut calls: BTreeMap<_, _> = calls.map(|call| (call.id.clone(), call)).collect();
        for attempt in items.iter_mut().filter(|item| item.kind == ATTEMPT) {
            let Some(call) = calls.remove(&attempt.id) else { continue };
            (attempt.recordings, attempt.failure) = (call.recordings, call.failure);
            (attempt.link, attempt.note) = (call.link, call.note);
            attempt.disposition = attempt.disposition.take().or(call.disposition);
            if !call.text.is_empty() {
                attempt.text = preview(&format!("{}; {}", attempt.text, call.text));
            }
        }
        items.sort_by_cached_key(|item| std::cmp::Reverse(item.position()));
        items
    }

    /// Of items with times and numbers, the numbers of those before the cursor, the newest first.
    pub fn in_order(
        &self,
        kind: &str,
        items: Vec<(i64, i64)>,
    ) -> impl Iterator<Item = i64> + use<> {
        let placed = items.into_iter().map(|(at, number)| (at, format!("{kind}.{number}"), number));
        let mut placed: Vec<_> =
            placed.filter(|(at, key, _)| (*at, &**key) < self.before).collect();
        placed.sort_unstable();
        placed.into_iter().rev().map(|(_, _, number)| number)
    }
}

/// A call, a conversation or a work order of a customer.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, JsonSchema)]
pub struct TimelineItem {
    /// `call`, `conversation` or `order`. Later versions add kinds.
    pub kind: &'static str,
    /// The id of the call, or the number of the conversation or order.
    pub id: String,
    /// When it began, in Unix milliseconds.
    pub at: i64,
    /// The direction of a call, the kind of a conversation's channel, or the type of an order.
    pub category: String,
    /// The outcome of a call, or the state of a conversation or order. A closed order has its ending here.
    pub state: String,
    /// Its queue, or the unit of an order.
    pub queue: Option<String>,
    /// Who handled it last.
    pub agent: Option<String>,
    /// The beginning of its note, subject or text. Empty if there is none, or you may not read it.
    pub text: String,
    /// The recordings and voicemail of a call whose record you may open.
    pub recordings: Vec<String>,
    /// The disposition that the agent gave a call.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub disposition: Option<String>,
    /// Of a call: each agent's own disposition and note, in the order in which they talked.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub results: Vec<AgentResult>,
    /// Why a dialled call was not answered.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub failure: Option<DialFailure>,
    /// How a call was linked to the customer.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub link: Option<LinkSource>,
    /// The whole note of a call, if `text` has only its beginning.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub note: Option<String>,
    /// The state of an order even if it is closed, which is what `/history` has in `contacts`.
    #[serde(skip)]
    pub order_state: Option<String>,
}

impl TimelineItem {
    /// Its place in the timeline, which no other item has.
    #[must_use]
    pub fn position(&self) -> (i64, String) {
        (self.at, format!("{}.{}", self.kind, self.id))
    }
}

/// The beginning of a text, for a list.
#[must_use]
pub fn preview(text: &str) -> String {
    text.chars().take(PREVIEW_CHARACTERS_MAX).collect()
}

/// A search across all features.
#[derive(Clone, Copy, Debug)]
pub struct SearchQuery<'a> {
    /// What was typed.
    pub text: &'a str,
    /// Who typed it.
    pub requester: &'a Requester,
    /// This node's full-text index.
    pub index: &'a Search,
    /// How telephone numbers are written.
    pub plan: &'a DialPlan,
    /// A feature may stop after so many hits.
    pub limit: usize,
}

impl SearchQuery<'_> {
    /// The text in normal form, if it can be a telephone number.
    #[must_use]
    pub fn phone(&self) -> Option<String> {
        self.plan.meanings(self.text).into_iter().next().filter(|_| is_number(self.text))
    }
}

/// Something that a search has found.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, JsonSchema)]
pub struct SearchHit {
    /// `customer`, `call`, `conversation`, `order`, `article`, `course` or `exam`. Later versions add kinds.
    pub kind: &'static str,
    /// Its id or number.
    pub id: String,
    /// Its name, subject or first words.
    pub title: String,
    /// What tells it from similar hits, such as its state or an excerpt.
    pub detail: String,
    /// When it began or last changed, in Unix milliseconds.
    pub at: Option<i64>,
}

/// A kind of event that clients get on the WebSocket.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, JsonSchema)]
pub struct EventKind {
    /// The `subject` of a change. Absent for the events of calls and agents.
    pub subject: Option<&'static str>,
    /// The `what` of a change, or the `event` of an event.
    pub name: &'static str,
    /// When it is published.
    pub description: &'static str,
}

impl EventKind {
    /// The changes of one subject, each with its name and description.
    pub fn changes(subject: &'static str, all: &[(&'static str, &'static str)]) -> Vec<Self> {
        let kind = |&(name, description)| Self { subject: Some(subject), name, description };
        all.iter().map(kind).collect()
    }
}

/// What waits for an agent in one queue.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, JsonSchema)]
pub struct WaitingItems {
    /// `call`, `voicemail`, `chat`, `mail` or `order`.
    pub kind: String,
    /// The queue.
    pub queue: String,
    /// How many wait.
    pub count: usize,
    /// Since when the oldest has waited, in Unix milliseconds.
    pub since: Option<u64>,
}

impl WaitingItems {
    /// The unassigned tasks of one medium, for every queue.
    #[must_use]
    pub fn tasks(center: &Center, medium: Medium) -> Vec<Self> {
        let kind = word(&medium).to_lowercase();
        let empty = |queue: String| Self { kind: kind.clone(), queue, count: 0, since: None };
        let mut queues: BTreeMap<_, _> =
            center.queues().map(|queue| (&queue.id, empty(queue.id.to_string()))).collect();
        for (_, task) in
            center.tasks().filter(|(_, of)| of.ask.medium == medium && of.holder.is_none())
        {
            let queue = &task.ask.queue;
            let items = queues.entry(queue).or_insert_with(|| empty(queue.to_string()));
            items.count += 1;
            items.since = items.since.into_iter().chain([task.ask.since.0]).min();
        }
        queues.into_values().collect()
    }
}

/// A feature's live totals by name.
pub type Totals = BTreeMap<String, i64>;

/// Runs a query for one row, whose columns are the totals by name.
pub fn totals(db: &Connection, query: &str, values: impl Params) -> rusqlite::Result<Totals> {
    let mut statement = db.prepare_cached(query)?;
    let names: Vec<String> = statement.column_names().map(str::to_owned).collect();
    statement.query_row(values, |row| {
        names.into_iter().enumerate().map(|(at, name)| Ok((name, row.get(at)?))).collect()
    })
}
