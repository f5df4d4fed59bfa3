//! Work orders: what a caller wants goes to whoever is responsible, comes back answered, and is judged.
//!
//! Read [`order`] and [`entry`] first. [`setup`] is what was configured, `rights` who may do what, [`due`] how time
//! is counted. `work` reads and writes an order with all that follows from it, `course` moves it from state to
//! state, `opening` and `verbs` are what people do, `family` merges and splits, `clock` what time does, `exchange`
//! what partners do, `queued` what queues do. [`find`], [`figures`], [`sheets`] and [`audit`] only read.

pub mod audit;
mod clock;
mod course;
pub mod due;
pub mod entry;
mod exchange;
mod family;
mod fields;
pub mod figures;
pub mod find;
mod opening;
pub mod order;
mod queued;
mod rights;
pub mod setup;
pub mod sheets;
#[cfg(test)]
mod tests;
mod verbs;
mod work;

use rusqlite::Connection;
use tandem_center::entry::Care;
use tandem_center::task::Moved;
use tandem_protocol::words::word;

use self::entry::{OrderEntry, OrderResult};
use self::work::Work;
use crate::platform::{Document, Failure, Subject, Turn};

/// The subject.
#[derive(Debug)]
pub struct Orders;

impl Subject for Orders {
    const NAME: &str = order::SUBJECT;
    const SCHEMA: &str = include_str!("schema.sql");
    type Entry = OrderEntry;
    type Done = OrderResult;

    fn care(entry: &OrderEntry) -> Care {
        if matches!(entry, OrderEntry::Read { .. }) { Care::Repeatable } else { Care::Once }
    }

    fn noted(entry: &OrderEntry) -> (String, String) {
        match entry {
            OrderEntry::SetUp { .. } => ("set-up".to_owned(), String::new()),
            OrderEntry::Open { order, .. } => ("open".to_owned(), order.kind.clone()),
            OrderEntry::Act { number, act } => (word(&act.verb), number.to_string()),
            OrderEntry::Receive { partner, .. } => ("receive".to_owned(), partner.clone()),
            OrderEntry::Import { file, .. } => ("import".to_owned(), file.clone()),
            OrderEntry::Read { how, about } => (how.clone(), about.clone()),
        }
    }

    fn apply(turn: &Turn<'_>, entry: OrderEntry) -> Result<OrderResult, Failure> {
        match entry {
            OrderEntry::SetUp { setup, seen } => clock::set_up(turn, &setup, seen),
            OrderEntry::Open { source, order } => Work::of(turn)?.open(&source, *order),
            OrderEntry::Act { number, act } => Work::of(turn)?.act(number, *act),
            OrderEntry::Receive { partner, message } => Work::of(turn)?.receive(&partner, *message),
            OrderEntry::Import { partner, file } => {
                Work::of(turn)?.import(partner.as_deref(), &file)
            }
            OrderEntry::Read { how, about } => {
                about
                    .parse()
                    .ok()
                    .filter(|_| how == "looked")
                    .map_or(Ok(()), |number| queued::looked_at(turn, number))?;
                Ok(OrderResult::default())
            }
        }
    }

    fn fire(turn: &Turn<'_>, number: i64, kind: &str) -> Result<(), Failure> {
        Work::of(turn)?.fire(number, kind)
    }

    fn settled(
        turn: &Turn<'_>,
        number: i64,
        occasion: &str,
        failure: Option<&str>,
    ) -> Result<(), Failure> {
        failure.map_or(Ok(()), |why| Work::of(turn)?.undelivered(number, occasion, why))
    }

    fn moved(turn: &Turn<'_>, number: i64, moved: &Moved) -> Result<(), Failure> {
        queued::moved(turn, number, moved)
    }

    fn document(from: &Connection, number: i64) -> rusqlite::Result<Option<Document>> {
        Ok(order::read(from, number)?.map(|order| order.document()))
    }
}
