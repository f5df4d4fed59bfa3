//! Questions about orders. What the asker may see is a part of each, so no page or count gives away the rest.

use std::cmp::Reverse;

use rusqlite::types::Value;
use rusqlite::{Connection, params_from_iter};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tandem_protocol::words::{Role, word};
use tandem_settings::config::orders::{Holds, Office, OrderType, Unit, Verb};
use tandem_store::files::{self, StoredFile};
use tandem_store::outbox::{self, DeliveryView};
use tandem_store::search::{Question, Search};
use tandem_store::{all, json, of_json, words};

use super::actions::needs_words;
use super::confidential::Mask;
use super::order::{self, Reporter, SUBJECT, WorkOrder};
use super::rights::{Person, fits, next_stages};
use super::setup::Setup;

/// Steps of a history that are shown: the latest.
const STEPS_MAX: i64 = 1_000;

/// Orders that are offered as duplicates, and how many are looked at for that.
const DUPLICATES_MAX: usize = 5;
const CANDIDATES: usize = 30;

/// What is due within this time is due soon.
const SOON_MS: i64 = 86_400_000;

/// A list of work orders.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum Tray {
    /// All that one may see, the newest first.
    #[default]
    All,
    /// The open ones, the most urgent first.
    Open,
    /// Of these, what waits for oneself.
    Inbox,
    /// The unanswered ones that are due within a day, or overdue.
    Due,
    /// What was returned or sent back to oneself.
    Back,
}

/// Which work orders.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct OrdersQuery {
    /// Which list; all by default.
    #[serde(default)]
    pub tray: Tray,
    /// The number of an order, or words that it has. The best come first, and there is no next page.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub q: Option<String>,
    /// The reporter's telephone number, in any notation.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub phone: Option<String>,
    /// Of this type.
    #[serde(rename = "type", default)]
    pub kind: Option<String>,
    /// Of this unit.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub unit: Option<String>,
    /// From this source, such as `partner:province`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub source: Option<String>,
    /// Opened at or after, in Unix milliseconds.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub from: Option<i64>,
    /// Opened before.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub to: Option<i64>,
    /// Of a file: the time zone of its times; UTC by default.
    pub zone: Option<String>,
    /// The number of rows, 1,000 at most; 100 by default.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub limit: Option<usize>,
    /// The `next` of the previous page.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub after: Option<String>,
}

/// Something that happened to a work order.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct OrderStep {
    /// When.
    pub at: i64,
    /// Who did it; missing for a caller, a partner or the clock.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub by: Option<String>,
    /// A verb, or what else happened: docs/use/orders.md.
    pub what: String,
    /// The unit, the stage, the other order, the score, or which clock.
    pub detail: String,
    /// In their words. Of an edit, what it said before.
    pub text: String,
}

/// A work order with all that belongs to it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct OrderDetail {
    /// The order.
    pub order: WorkOrder,
    /// Its type, as it goes by it.
    #[serde(rename = "type")]
    pub kind: OrderType,
    /// What the asker can do with it now, the likeliest first.
    pub verbs: Vec<Verb>,
    /// Those of them that need a text.
    pub need_words: Vec<Verb>,
    /// The stages that it can move to.
    pub stages: Vec<String>,
    /// The unit on duty.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub on_duty: Option<String>,
    /// Its history, the latest 1,000 steps.
    pub steps: Vec<OrderStep>,
    /// Its parts, and what was merged into it.
    pub family: Vec<WorkOrder>,
    /// For who may merge it: open orders of the same caller, plate or place, or with much the same words.
    pub duplicates: Vec<WorkOrder>,
    /// What was sent to partners about it.
    pub letters: Vec<DeliveryView>,
}

/// What is configured of work orders, and what the asker is to them.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct OrderSetup {
    /// The types.
    pub types: Vec<OrderType>,
    /// The units.
    pub units: Vec<Unit>,
    /// The ids of the partners.
    pub partners: Vec<String>,
    /// The types of which the asker may open orders.
    pub may_open: Vec<String>,
}

/// Somebody who asks the records, at one moment.
#[derive(Debug)]
pub struct Viewer<'a> {
    pub(super) from: &'a Connection,
    pub(super) setup: Setup,
    pub(super) now: i64,
    id: String,
    role: Role,
    _moment: Option<rusqlite::Transaction<'a>>,
}

impl<'a> Viewer<'a> {
    /// This person, now.
    ///
    /// # Errors
    /// Here and below: the file cannot be read.
    pub fn new(from: &'a Connection, (id, role): (&str, Role), now: i64) -> rusqlite::Result<Self> {
        let _moment = tandem_store::snapshot(from)?;
        Ok(Self { from, setup: Setup::latest(from)?.1, now, id: id.to_owned(), role, _moment })
    }

    fn person(&self) -> Person<'_> {
        Person::of(&self.setup, &self.id, self.role)
    }

    /// What is configured.
    #[must_use]
    pub fn setup(&self) -> OrderSetup {
        let blank =
            |kind: &OrderType| WorkOrder { kind: kind.id.to_string(), ..WorkOrder::default() };
        let open = self
            .setup
            .types
            .iter()
            .filter(|kind| self.person().may(Verb::Open, &blank(kind), kind, true));
        OrderSetup {
            may_open: open.map(|kind| kind.id.to_string()).collect(),
            types: self.setup.types.clone(),
            units: self.setup.units.clone(),
            partners: self.setup.partners.keys().cloned().collect(),
        }
    }

    /// What they see, each a column and its value; none: everything.
    fn reach(&self) -> Option<Vec<(&'static str, &str)>> {
        let person = self.person();
        let offices = person.units.iter().filter(|unit| !unit.offices.is_empty());
        let sees_all =
            !person.offices().is_empty() || offices.clone().any(|unit| unit.types.is_empty());
        let types = offices.flat_map(|unit| &unit.types).map(|kind| ("type", kind.as_str()));
        (!sees_all).then(|| {
            types.chain(person.units.iter().map(|unit| ("unit", unit.id.as_str()))).collect()
        })
    }

    /// The condition of what waits for them. Ids have no quotes in them.
    fn inbox(&self) -> String {
        let of_office = |office: &Office| match *office == Office::Dispatcher {
            true => "(holder = 'dispatcher' OR asks_time)".to_owned(),
            false => format!("holder = '{}'", word(office)),
        };
        let person = self.person();
        let mut ways: Vec<String> =
            person.offices().iter().map(of_office).chain(["0".to_owned()]).collect();
        for unit in person.units {
            ways.push(format!("holder = 'unit {}'", unit.id));
            let types: Vec<&str> = unit.types.iter().map(|kind| kind.as_str()).collect();
            let types = if types.is_empty() {
                "1".to_owned()
            } else {
                format!("type IN ('{}')", types.join("', '"))
            };
            ways.extend(
                unit.offices.iter().map(|office| format!("{} AND {types}", of_office(office))),
            );
        }
        // What a queue has given to somebody is theirs to do.
        let others = "SELECT task ->> 'Order' FROM task WHERE task > '{\"Order' AND ask <> 'null'";
        format!(
            "(({}) AND number NOT IN ({others} AND holder <> '{}'))",
            ways.join(" OR "),
            self.id
        )
    }

    /// The orders that are asked for behind a place, as the asker may see them.
    pub fn list(
        &self,
        search: &Search,
        query: &OrdersQuery,
        limit: usize,
    ) -> rusqlite::Result<Vec<WorkOrder>> {
        let hits = query.q.as_deref().filter(|text| !text.trim().is_empty());
        let hits = hits.map(|text| self.hits(search, text, query, limit)).transpose()?;
        let (condition, values) = self.conditions(query, hits.as_deref());
        let is_all = query.tray == Tray::All;
        // The planner has no statistics, and would walk through a unit's millions to find a caller's three.
        let index = match (&hits, &query.phone) {
            (Some(_), _) => "NOT INDEXED",
            (None, Some(_)) => "INDEXED BY order_by_phone",
            (None, None) if is_all => "",
            (None, None) => "INDEXED BY order_open",
        };
        let order = if is_all { "number DESC" } else { "next_due_ms, number" };
        let ways = self
            .reach()
            .map(|reach| reach.iter().map(|(column, id)| format!("{column} = '{id}'")).collect());
        let mut found: Vec<WorkOrder> = Vec::new();
        // One way at a time: each has an index that is in the right order.
        for way in ways.unwrap_or_else(|| vec!["1".to_owned()]) {
            let text = format!(
                "SELECT body FROM work_order {index} WHERE {way} AND {condition} ORDER BY {order} LIMIT {limit}"
            );
            found.extend(all(self.from, &text, params_from_iter(&values), |row| of_json(row, 0))?);
        }
        match &hits {
            Some(hits) => {
                found.sort_by_cached_key(|order| hits.iter().position(|hit| *hit == order.number));
            }
            None if is_all => found.sort_by_key(|order| Reverse(order.number)),
            None => found.sort_by_key(|order| (order.next_due, order.number)),
        }
        found.dedup_by_key(|order| order.number);
        let shown = found.into_iter().filter_map(|order| self.shown(order, query).transpose());
        shown.take(limit).collect()
    }

    /// Masks the reporters of the orders that were merged with these, for a file that goes to a unit.
    pub fn mask_related(&self, orders: &mut [WorkOrder]) -> rusqlite::Result<()> {
        for order in orders {
            Mask::of_related(self.from, order)?.apply(order);
        }
        Ok(())
    }

    /// An order as they may see it. None if they found it by something that is hidden from them.
    fn shown(&self, order: WorkOrder, query: &OrdersQuery) -> rusqlite::Result<Option<WorkOrder>> {
        let hidden = self.person().hidden(self.from, &order)?;
        if hidden.has_reporter && query.phone.is_some() {
            return Ok(None);
        }
        let Some(text) = &query.q else { return Ok(Some(hidden.apply(order))) };
        let (before, order) = (order.document().text, hidden.apply(order));
        let (after, asked) = (order.document().text, words::asked(text));
        let has_words = || {
            let indexed = words::indexed(&after);
            asked.iter().all(|word| indexed.split(' ').any(|of| of == word))
        };
        let is_found = before == after || asked.concat() == order.number.to_string() || has_words();
        Ok(is_found.then_some(order))
    }

    fn conditions(&self, query: &OrdersQuery, hits: Option<&[i64]>) -> (String, Vec<Value>) {
        let mut all = tandem_store::sql::Conditions::default();
        all.texts.push(match query.tray {
            Tray::All => "1".to_owned(),
            Tray::Open => "holder IS NOT NULL".to_owned(),
            Tray::Inbox => format!("holder IS NOT NULL AND {}", self.inbox()),
            Tray::Back => format!("holder IS NOT NULL AND came_back AND {}", self.inbox()),
            Tray::Due => format!(
                "holder IS NOT NULL AND holder <> 'agent' AND next_due_ms < {}",
                self.now + SOON_MS
            ),
        });
        all.add("number IN (SELECT value FROM json_each(?))", hits.map(|hits| json(&hits)));
        all.add("phone = ? AND parent IS NULL", query.phone.clone());
        all.add("type = ?", query.kind.clone());
        all.add("unit = ?", query.unit.clone());
        all.add("reference > ? || ' ' AND reference < ? || '!'", query.source.clone());
        all.add("opened_ms >= ?", query.from);
        all.add("opened_ms < ?", query.to);
        all.texts.extend(query.place().map(|(due, number)| match query.tray == Tray::All {
            true => format!("number < {number}"),
            false => format!("(next_due_ms, number) > ({due}, {number})"),
        }));
        (all.texts.join(" AND "), all.values)
    }

    fn hits(
        &self,
        search: &Search,
        text: &str,
        query: &OrdersQuery,
        limit: usize,
    ) -> rusqlite::Result<Vec<i64>> {
        let marks = [
            query.kind.as_ref().map(|kind| format!("type {kind}")),
            query.unit.as_ref().map(|unit| format!("unit {unit}")),
            (query.tray != Tray::All).then(|| "open".to_owned()),
        ];
        let marks = marks.into_iter().flatten().map(|mark| vec![mark]).collect();
        let found = self
            .search(search, Question { subject: SUBJECT, text, needs_all: true, marks, limit })?;
        let number = words::asked(text).concat().parse().ok();
        Ok(number.into_iter().chain(found).take(limit).collect())
    }

    fn search(&self, search: &Search, mut question: Question<'_>) -> rusqlite::Result<Vec<i64>> {
        let marks =
            |reach: Vec<(&str, &str)>| reach.iter().map(|(of, id)| format!("{of} {id}")).collect();
        question.marks.extend(self.reach().map(marks));
        search
            .find(&question)
            .map_err(|error| rusqlite::Error::ToSqlConversionFailure(error.into()))
    }

    /// One order, if they may see it.
    pub fn detail(&self, search: &Search, number: i64) -> rusqlite::Result<Option<OrderDetail>> {
        let (from, person) = (self.from, self.person());
        let Some(order) = order::read(from, number)?.filter(|order| person.sees(order)) else {
            return Ok(None);
        };
        let kind = Setup::at(from, order.setup)?.1.kind(&order.kind).cloned();
        let kind = kind.ok_or(rusqlite::Error::QueryReturnedNoRows)?;
        let hidden = person.hidden(from, &order)?;
        let can = |verb: &Verb| {
            fits(*verb, &order, &kind) && person.may(*verb, &order, &kind, !hidden.has_reporter)
        };
        let mut verbs: Vec<Verb> = Verb::ALL.iter().copied().filter(can).collect();
        // Giving it to another unit is not what one usually does with a reply.
        verbs.sort_by_key(|verb| {
            *verb == Verb::Assign && order.holder() != Some(Office::Dispatcher)
        });
        let text = "SELECT at_ms, agent, what, detail, text FROM order_step WHERE work_order = ?1
                    ORDER BY number DESC LIMIT ?2";
        let mut steps = all(from, text, [number, STEPS_MAX], |row| {
            let (at, by, what, detail, text) = row.try_into()?;
            Ok(OrderStep { at, by, what, detail, text })
        })?;
        steps.reverse();
        let mut letters = outbox::about(from, SUBJECT, number)?;
        let texts = steps.iter_mut().map(|step| &mut step.text);
        for text in texts.chain(letters.iter_mut().map(|delivery| &mut delivery.detail)) {
            *text = hidden.mask.masked(text);
        }
        // These steps name a call, whose record has the caller's number.
        let names_call = |step: &&mut OrderStep| ["urge", "call", "note"].contains(&&*step.what);
        if !hidden.mask.is_empty() {
            steps.iter_mut().filter(names_call).for_each(|step| step.detail.clear());
        }
        let duplicates = if verbs.contains(&Verb::Merge) {
            self.duplicates(search, &order, &kind)?
        } else {
            Vec::new()
        };
        let stages = next_stages(&order, &kind).map(|stage| stage.id.to_string()).collect();
        Ok(Some(OrderDetail {
            need_words: verbs.iter().copied().filter(|verb| needs_words(*verb, &order)).collect(),
            on_duty: self.setup.on_duty(&order).map(|unit| unit.id.to_string()),
            family: self.family(number)?,
            order: hidden.apply(order),
            kind,
            verbs,
            stages,
            steps,
            duplicates,
            letters,
        }))
    }

    /// The parts of an order, and what was merged into it.
    fn family(&self, number: i64) -> rusqlite::Result<Vec<WorkOrder>> {
        let (parts, person) = (order::those(self.from, "parent = ?1", [number])?, self.person());
        let shown = |other: WorkOrder| {
            let concealed = person.is_confidential(self.from, &other)?;
            Ok(listed(WorkOrder { concealed, ..other }.for_unit()))
        };
        parts.into_iter().chain(order::merged(self.from, number)?).map(shown).collect()
    }

    fn duplicates(
        &self,
        search: &Search,
        order: &WorkOrder,
        kind: &OrderType,
    ) -> rusqlite::Result<Vec<WorkOrder>> {
        let telling =
            kind.field.iter().filter(|field| [Holds::Plate, Holds::Place].contains(&field.holds));
        let telling: Vec<&str> =
            telling.filter_map(|field| Some(&**order.fields.get(field.id.as_str())?)).collect();
        let (text, marks) =
            (&format!("{} {}", telling.join(" "), order.text), vec![vec!["open".to_owned()]]);
        let alike = self.search(
            search,
            Question { subject: SUBJECT, text, needs_all: false, marks, limit: CANDIDATES },
        )?;
        let of_caller = "phone = ?1 AND ending IS NULL ORDER BY number DESC LIMIT 6";
        let (mut found, person) = (Vec::new(), self.person());
        for other in order::those(self.from, of_caller, [&order.reporter.phone])? {
            if person.knows_reporter(self.from, &other)?
                && person.knows_reporter(self.from, order)?
            {
                found.push(other);
            }
        }
        let words = |of: &WorkOrder| {
            words::asked(&of.text).into_iter().collect::<std::collections::BTreeSet<_>>()
        };
        let own = words(order);
        for number in alike {
            let is_same = |other: &WorkOrder| {
                words(other).intersection(&own).count() * 2 > own.len()
                    || other.fields.values().any(|value| telling.contains(&&**value))
            };
            if found.iter().all(|known| known.number != number) {
                found.extend(order::read(self.from, number)?.filter(is_same));
            }
        }
        found.retain(|other| {
            other.number != order.number && other.closed.is_none() && person.sees(other)
        });
        let shown = |other| Ok(listed(person.hidden(self.from, &other)?.apply(other)));
        found.into_iter().take(DUPLICATES_MAX).map(shown).collect()
    }

    /// A file of an order that they see, or of one that was merged into it.
    pub fn file(&self, number: i64, hash: &str) -> rusqlite::Result<Option<StoredFile>> {
        let Some(order) = order::read(self.from, number)?.filter(|of| self.person().sees(of))
        else {
            return Ok(None);
        };
        let mut attached =
            order::merged(self.from, number)?.into_iter().chain([order]).flat_map(|of| of.files);
        if attached.any(|file| file.hash == hash) {
            files::describe(self.from, hash)
        } else {
            Ok(None)
        }
    }
}

impl OrdersQuery {
    /// What `after` says, if it is the [`place`] of an order.
    #[must_use]
    pub fn place(&self) -> Option<(i64, i64)> {
        let (due, number) = self.after.as_ref()?.split_once('-')?;
        due.parse().ok().zip(number.parse().ok())
    }
}

/// Where an order stands in any list.
#[must_use]
pub fn place(order: &WorkOrder) -> String {
    format!("{}-{}", order.next_due, order.number)
}

/// Lists are not in the access log, so they do not say who reported.
#[must_use]
pub fn listed(order: WorkOrder) -> WorkOrder {
    WorkOrder { reporter: Reporter::default(), former_reporters: Vec::new(), ..order }
}

/// What a caller is told by a flow.
#[derive(Clone, Debug)]
pub struct CallerStatus {
    /// The order.
    pub order: WorkOrder,
    /// `received`, `working`, `answered` or `refused`, by the order that is worked on in its place.
    pub state: &'static str,
    /// The day on which it is due.
    pub due: String,
}

/// An order by its number, or else the latest one of a telephone number.
///
/// # Errors
/// The file cannot be read.
pub fn for_caller(
    from: &Connection,
    number: Option<i64>,
    phone: &str,
) -> rusqlite::Result<Option<CallerStatus>> {
    let latest =
        "phone = ?1 AND parent IS NULL ORDER BY ending = 'answered' IS TRUE, number DESC LIMIT 1";
    let found = number.map_or_else(
        || Ok(order::those(from, latest, [phone])?.pop()),
        |of| order::read(from, of),
    )?;
    let Some(order) = found else { return Ok(None) };
    let (target, (_, setup)) = (order::target(from, order.clone())?, Setup::at(from, order.setup)?);
    let state = match (target.answered, target.ending) {
        (Some(_), Some(order::Ending::Refused)) => "refused",
        (Some(_), _) => "answered",
        (None, _) if target.unit.is_some() || target.state == order::OrderState::Split => "working",
        (None, _) => "received",
    };
    let workdays =
        setup.kind(&order.kind).and_then(|kind| setup.workdays(kind)).cloned().unwrap_or_default();
    Ok(Some(CallerStatus { due: workdays.date(order.due.at - 1).to_string(), state, order }))
}

/// An unanswered order that is due in a year whose holidays are not known.
///
/// # Errors
/// The file cannot be read.
pub fn provisional(from: &Connection) -> rusqlite::Result<Option<i64>> {
    let text =
        "SELECT number FROM work_order WHERE answered_ms IS NULL AND provisional = 1 LIMIT 1";
    Ok(all(from, text, [], |row| row.get(0))?.pop())
}
