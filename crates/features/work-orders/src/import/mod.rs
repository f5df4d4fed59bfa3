//! Turns a file into orders or feedback, and compares them with the records. Writes nothing, so it is also the preview.
//!
//! The rules check every line again, and pass over those that they know.

mod layout;
mod row;

use std::collections::BTreeMap;

use rusqlite::Connection;
use tandem_center::numbering::Numbering;
use tandem_protocol::error::ErrorBody;
use tandem_sheets::cells::{is_digits, is_placeholder, whole_number};
use tandem_sheets::{Clock, Fault, Import, Meaning, Outcome, Row, Table};
use tandem_store::files::StoredFile;
use tandem_store::{Failure, all, json};

use self::layout::{FeedbackLayout, OrderLayout};
use self::row::Status;
use crate::command::{Line, NewOrder, PartnerMessage};
use crate::fields::{self, TEXT_CHARACTERS_MAX};
use crate::opening::{self, named};
use crate::order::{self, WorkOrder};
use crate::past::Past;
use crate::settings::{Holds, OrderField};
use crate::setup::Setup;
use crate::{errors, partners, sheets};

const MINUTE_MS: i64 = 60_000;
const DAY_MS: i64 = 86_400_000;

/// What the user says about a file.
#[derive(Debug, Default)]
pub(crate) struct Origin {
    pub(crate) partner: Option<String>,
    pub(crate) is_feedback: bool,
    /// The type of rows that name none.
    pub(crate) kind: Option<String>,
    pub(crate) numbering: Numbering,
    pub(crate) clock: Clock,
}

/// The lines of a file, unless one of them is wrong.
pub(crate) fn lines(
    db: &Connection,
    file: &mut Import<'_>,
    origin: &Origin,
) -> Result<Vec<Line>, Failure> {
    let (_, setup) = Setup::latest(db)?;
    let mut plan = Plan { db, setup: &setup, origin, lines: Vec::new(), seen: BTreeMap::new() };
    let outcome = |result| match result {
        Err(Failure::Refused(error)) => Ok(Outcome::Refused(error.into())),
        other => other,
    };
    if origin.is_feedback {
        let partner = origin.partner.as_ref().ok_or_else(errors::order_feedback_without_partner)?;
        file.read(&FeedbackLayout, |table, row, checked| match checked {
            Ok(()) => outcome(plan.feedback(partner, table, row)),
            Err(fault) => Ok(Outcome::Refused(fault)),
        })?;
    } else {
        let version = tandem_store::cluster_version(db)?;
        file.read(&OrderLayout::of(&setup, origin.partner.is_some()), |table, row, checked| {
            match checked.and_then(|()| read_order(table, row, origin, version)) {
                Ok((order, past)) => outcome(plan.order(table, row, order, past)),
                Err(fault) => Ok(Outcome::Refused(fault)),
            }
        })?;
    }
    file.require_valid().map_err(|error| errors::order_import_failed(error.message))?;
    Ok(plan.lines)
}

fn read_order(
    table: &Table,
    row: &Row,
    origin: &Origin,
    version: u8,
) -> Result<(NewOrder, Option<Past>), Fault> {
    let past = if origin.partner.is_none() { row::past(table, row, &origin.clock)? } else { None };
    let kept = past.filter(|_| version >= 6);
    let mut order = row::order(table, row, &origin.numbering, kept)?;
    if let (Some(past), None) = (past, kept) {
        if past.opened.or(past.closed).is_some() {
            return Err(errors::order_row_needs_upgrade().into());
        }
        // Version 5 closes an order only by an answer.
        order.answer.get_or_insert_with(|| table.cell(row, Meaning::State).to_owned());
    }
    Ok((order, kept))
}

/// The user's choice for a value that does not fit its field.
fn ask_value(table: &Table, kind: &str, field: &OrderField, written: &str) -> Option<String> {
    match field.holds {
        Holds::Choice | Holds::Tree => {
            table.ask(&format!("field.{kind}.{}", field.id), written, &field.values)
        }
        Holds::Date => table.date_time(written).ok().map(|(time, _)| time.date().to_string()),
        Holds::Text | Holds::File | Holds::Place | Holds::Plate | Holds::Number => None,
    }
}

struct Plan<'a> {
    db: &'a Connection,
    setup: &'a Setup,
    origin: &'a Origin,
    lines: Vec<Line>,
    /// The line and the fingerprint of each reference so far.
    seen: BTreeMap<String, (String, String)>,
}

impl Plan<'_> {
    fn order(
        &mut self,
        table: &Table,
        row: &Row,
        mut new: NewOrder,
        past: Option<Past>,
    ) -> Result<Outcome, Failure> {
        new.text = fields::tidy("the text", &new.text, TEXT_CHARACTERS_MAX)?;
        new.reporter = opening::reporter(&new.reporter)?;
        if let Some(number) = self.exported_as(&new, past)? {
            return Ok(Outcome::Skipped(errors::order_row_exported(number)));
        }
        let content = fingerprint(table, row);
        let mut reference = match new.reference.take() {
            Some(written) if self.known(&content)?.is_none() => written,
            _ => content.clone(),
        };
        // Row numbers begin again in each file and sheet. A partner gets its references back, so they must not change.
        let is_row_number = self.origin.partner.is_none()
            && table.column(Meaning::Reference).is_some_and(|at| table.counts_rows(at));
        if is_row_number
            && !is_digits(&reference)
            && let Some(number) = whole_number(&reference)
            && self.known(&reference)?.is_none()
        {
            reference = number.to_string();
        }
        let mut known = self.known(&reference)?;
        let mut differs = match &known {
            Some(order) => reference != content && !self.was_opened_as(order, &new)?,
            None => false,
        };
        if is_row_number && (differs || self.seen.get(&reference).is_some_and(|of| of.1 != content))
        {
            let identity = json(&(&new.text, &new.reporter.name, &new.reporter.phone));
            reference = format!("{reference}-{:.8}", StoredFile::of(identity.as_bytes()).hash);
            (known, differs) = (self.known(&reference)?, false);
        }
        if let Some(repeated) = self.repeats(&reference, table.line_name(row.line), content)? {
            return Ok(repeated);
        }
        if new.kind.is_empty() {
            new.kind = self.origin.kind.clone().unwrap_or_default();
        }
        let outcome = match known {
            Some(order) if differs => Outcome::Skipped(errors::order_row_differs(order.number)),
            Some(order) => Outcome::Skipped(errors::order_row_known(order.number)),
            None => {
                let ended = past.filter(|past| past.ending.is_some());
                self.check(table, &mut new, ended.is_some())?;
                let closed = ended.and_then(|past| past.closed.or(past.opened));
                let days = self.setup.kind(&new.kind).and_then(|kind| kind.keep_days);
                if let Some((closed, days)) = closed.zip(days)
                    && closed + i64::from(days.get()) * DAY_MS <= self.origin.clock.now
                {
                    return Ok(Outcome::Skipped(errors::order_row_expired(days.get())));
                }
                Outcome::Accepted
            }
        };
        let order = Box::new(NewOrder { reference: Some(reference), ..new });
        self.lines.push(Line(row.line, PartnerMessage::Order { order }, past));
        Ok(outcome)
    }

    /// Checks an order against its type. What does not fit in a partner's order is left to a reviewer.
    fn check(&self, table: &Table, new: &mut NewOrder, has_ended: bool) -> Result<(), ErrorBody> {
        if new.text.is_empty() {
            return Err(errors::order_description_missing());
        }
        if self.origin.partner.is_some() {
            return Ok(());
        }
        if let ([only], "") = (&self.setup.types[..], &*new.kind) {
            new.kind = only.id.to_string();
        }
        let types = Vec::from_iter(self.setup.types.iter().map(|kind| kind.id.as_str()));
        if self.setup.kind(&new.kind).is_none()
            && let Some(chosen) = table.ask("type", &new.kind, &types)
        {
            new.kind = chosen;
        }
        let kind = self
            .setup
            .kind(&new.kind)
            .ok_or_else(|| errors::order_type_unknown(&new.kind, types.join(", ")))?;
        let mut missing = Vec::from_iter(
            kind.field.iter().filter(|of| of.required && new.answer.is_none() && !has_ended),
        );
        for (name, written) in &mut new.fields {
            let Some(field) = named(kind, name) else { continue };
            match fields::value(field, written, false) {
                Ok(_) => missing.retain(|of| of.id != field.id),
                Err(_) if is_placeholder(written) => written.clear(),
                Err(error) => {
                    *written = ask_value(table, kind.id.as_str(), field, written).ok_or(error)?;
                    missing.retain(|other| other.id != field.id);
                }
            }
        }
        missing
            .first()
            .map_or(Ok(()), |field| Err(errors::order_field_missing(fields::label(field))))
    }

    fn feedback(&mut self, partner: &str, table: &Table, row: &Row) -> Result<Outcome, Failure> {
        let first = |of: [Meaning; 2]| {
            let mut cells = of.into_iter().map(|meaning| table.cell(row, meaning));
            cells.find(|cell| !is_placeholder(cell)).unwrap_or_default().to_owned()
        };
        let refused = match row::status(table, row)? {
            Status::Open => return Ok(Outcome::Skipped(errors::order_row_unanswered())),
            Status::Answered => false,
            Status::Refused => true,
        };
        let reference = first([Meaning::TheirReference, Meaning::Reference]);
        let answer = first([Meaning::Answer, Meaning::State]);
        let number = partners::number_of(&reference);
        let mut units = self.steps(number, "assign")?.into_iter();
        if !units.any(|(unit, _)| {
            self.setup
                .unit(Some(&unit))
                .and_then(|of| of.partner.as_ref())
                .is_some_and(|of| of.as_str() == partner)
        }) {
            return Err(errors::order_row_not_handed(partner, reference).into());
        }
        if let Some(repeated) =
            self.repeats(&reference, table.line_name(row.line), json(&(&answer, refused)))?
        {
            return Ok(repeated);
        }
        let is_known = self
            .steps(number, "feedback")?
            .iter()
            .any(|of| of.0 == format!("{partner} {reference}"));
        self.lines.push(Line(
            row.line,
            PartnerMessage::Feedback { reference, answer, refused },
            None,
        ));
        Ok(if is_known {
            Outcome::Skipped(errors::order_row_known(number))
        } else {
            Outcome::Accepted
        })
    }

    /// Skips a row that the file has twice, and refuses two different rows with one reference.
    fn repeats(
        &mut self,
        reference: &str,
        line: String,
        content: String,
    ) -> Result<Option<Outcome>, ErrorBody> {
        match self.seen.insert(reference.to_owned(), (line, content.clone())) {
            Some((first, same)) if same == content => {
                Ok(Some(Outcome::Skipped(errors::order_row_repeated(first))))
            }
            Some((first, _)) => Err(errors::order_row_duplicate(first)),
            None => Ok(None),
        }
    }

    fn known(&self, reference: &str) -> rusqlite::Result<Option<WorkOrder>> {
        let source =
            self.origin.partner.as_ref().map_or("file".to_owned(), |of| format!("partner:{of}"));
        Ok(order::those(self.db, "reference = ?1", [format!("{source} {reference}")])?.pop())
    }

    /// The order here that a row is an export of. Another centre has the same references, so its time or its content must agree too.
    fn exported_as(&self, new: &NewOrder, past: Option<Past>) -> rusqlite::Result<Option<i64>> {
        let is_ours = |written: &&str| self.origin.partner.is_none() && written.starts_with('T');
        let number = new.reference.as_deref().filter(is_ours).map_or(0, partners::number_of);
        let Some(order) = order::read(self.db, number)? else { return Ok(None) };
        let minute = past.and_then(|past| past.opened).map(|at| at / MINUTE_MS);
        let is_same =
            minute == Some(order.opened / MINUTE_MS) || self.was_opened_as(&order, new)?;
        Ok(is_same.then_some(number))
    }

    /// Whether an order has this text and reporter, or had them before an edit.
    fn was_opened_as(&self, order: &WorkOrder, new: &NewOrder) -> rusqlite::Result<bool> {
        let has_lines =
            |text: &str, lines: &str| format!("\n{text}\n").contains(&format!("\n{lines}\n"));
        let fits = |one: &Option<String>, other: &Option<String>| {
            one.is_none() || other.is_none() || one == other
        };
        let mut reporters = order.former_reporters.iter().chain([&order.reporter]);
        let has_text = has_lines(&order.text, &new.text)
            || self
                .steps(order.number, "edit")?
                .iter()
                .any(|of| has_lines(&of.1, &order.masked(&new.text)));
        Ok(has_text
            && reporters.any(|of| {
                fits(&of.name, &new.reporter.name) && fits(&of.phone, &new.reporter.phone)
            }))
    }

    /// The detail and text of such steps in an order's history.
    fn steps(&self, number: i64, what: &str) -> rusqlite::Result<Vec<(String, String)>> {
        let sql = "SELECT detail, text FROM order_step WHERE work_order = ?1 AND what = ?2";
        all(self.db, sql, (number, what), |row| row.try_into())
    }
}

/// The reference of a row that has none. It is stored, so it depends neither on the vocabulary nor on the mapping.
fn fingerprint(table: &Table, row: &Row) -> String {
    let mut cells = BTreeMap::<&str, String>::new();
    for (heading, cell) in table.headings.iter().zip(&row.cells).filter(|of| !of.1.is_empty()) {
        cells.entry(sheets::column(heading).unwrap_or(heading)).or_default().push_str(cell);
    }
    StoredFile::of(json(&cells).as_bytes()).hash[..16].to_owned()
}
