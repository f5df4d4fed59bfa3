//! Work orders: what a caller wants goes to whoever is responsible, comes back answered, and is judged.
//!
//! Read [`order`] and [`command`] first. [`setup`] is what was configured, `rights` who may do what, [`due`] how time
//! is counted. `work` reads and writes an order with all that follows from it, `lifecycle` moves it from state to
//! state, `opening` and `actions` are what people do, `merge` merges and splits, `clock` what time does, `partners`
//! what partners do, `routing` what queues do, `jobs` what takes many commands.
//! [`sales`] and [`satisfaction`] are what other features call.
//! [`query`], [`list`], [`replies`], [`reports`], [`sheets`], [`audit`], `similar` and `suggestions` only read.

mod actions;
mod alarms;
pub mod audit;
pub mod bus;
mod clock;
pub mod command;
mod confidential;
pub mod copy;
pub mod due;
mod erasure;
mod errors;
mod events;
mod export;
mod feature;
mod fields;
mod holds;
pub mod hot_words;
mod http;
mod import;
pub mod interaction;
mod jobs;
mod lifecycle;
pub mod list;
mod merge;
mod migration;
mod opening;
pub mod order;
mod overview;
mod partners;
mod past;
pub mod permissions;
mod preview;
pub mod query;
pub mod replies;
pub mod reports;
mod rights;
mod routing;
pub mod sales;
pub mod satisfaction;
pub mod saved_views;
pub mod settings;
pub mod setup;
pub mod shared;
pub mod sheets;
mod similar;
mod staff;
mod step;
mod subscriber;
mod suggestions;
#[cfg(test)]
mod tests;
mod timeline;
mod update;
pub mod view;

use rusqlite::Connection;
use tandem_center::entry::Care;
use tandem_center::task::Moved;
use tandem_protocol::words::word;
use tandem_store::jobs::JobKind;
use tandem_store::{Document, Failure, Rules, Transaction};

use self::command::{OrderCommand, OrderResult};
pub use self::timeline::reported_by;
use self::update::OrderUpdate;

/// The subject.
#[derive(Debug)]
pub struct Orders;

impl Rules for Orders {
    const NAME: &str = order::SUBJECT;
    const SCHEMA: &str = include_str!("schema.sql");
    const MIGRATIONS: &[tandem_store::Migration] = &[migration::START];
    const SUBSCRIBER: Option<tandem_store::bus::Subscriber> = Some(subscriber::handle);
    const JOBS: &[JobKind] = &[
        JobKind::of::<migration::ProtectReporters>(),
        JobKind::of::<jobs::OrderImport>(),
        JobKind::of::<jobs::OrderRecount>(),
    ];
    type Command = OrderCommand;
    type Output = OrderResult;

    fn care(entry: &OrderCommand) -> Care {
        if matches!(entry, OrderCommand::Read { .. }) {
            Care::Repeatable
        } else if matches!(entry, OrderCommand::Delete { .. }) {
            Care::OfAdministrator
        } else {
            Care::Once
        }
    }

    fn describe(entry: &OrderCommand) -> (String, String) {
        match entry {
            OrderCommand::SetUp { .. } => ("set-up".to_owned(), String::new()),
            OrderCommand::Open { order, .. } => ("open".to_owned(), order.kind.clone()),
            OrderCommand::Act { number, act } => (word(&act.verb), number.to_string()),
            OrderCommand::Receive { partner, .. } => ("receive".to_owned(), partner.clone()),
            OrderCommand::Import { file, .. } => ("import".to_owned(), file.clone()),
            OrderCommand::Read { how, about } => (how.clone(), about.clone()),
            OrderCommand::Delete { number } => ("delete".to_owned(), number.to_string()),
            OrderCommand::SaveView { .. } => ("save-view".to_owned(), String::new()),
        }
    }

    fn apply(tx: &Transaction<'_>, entry: OrderCommand) -> Result<OrderResult, Failure> {
        match entry {
            OrderCommand::SetUp { setup, seen } => clock::set_up(tx, &setup, seen),
            OrderCommand::Open { source, order } => OrderUpdate::of(tx)?.open(&source, *order),
            OrderCommand::Act { number, act } => OrderUpdate::of(tx)?.act(number, *act),
            OrderCommand::Receive { partner, message } => {
                OrderUpdate::of(tx)?.receive(&partner, *message)
            }
            OrderCommand::Import { partner, file } => {
                OrderUpdate::of(tx)?.import(partner.as_deref(), &file)
            }
            OrderCommand::Delete { number } => erasure::delete(tx, number),
            OrderCommand::SaveView { view, deletes } => {
                saved_views::save(tx, &view, deletes).map(|()| OrderResult::default())
            }
            OrderCommand::Read { how, about } => {
                about
                    .parse()
                    .ok()
                    .filter(|_| how == "looked")
                    .map_or(Ok(()), |number| routing::looked_at(tx, number))?;
                Ok(OrderResult::default())
            }
        }
    }

    fn fire(tx: &Transaction<'_>, number: i64, kind: &str) -> Result<(), Failure> {
        OrderUpdate::of(tx)?.fire(number, kind)
    }

    fn settled(
        tx: &Transaction<'_>,
        number: i64,
        occasion: &str,
        failure: Option<&str>,
    ) -> Result<(), Failure> {
        failure.map_or(Ok(()), |why| OrderUpdate::of(tx)?.undelivered(number, occasion, why))
    }

    fn moved(tx: &Transaction<'_>, number: i64, moved: &Moved) -> Result<(), Failure> {
        routing::moved(tx, number, moved)
    }

    fn document(from: &Connection, number: i64) -> rusqlite::Result<Option<Document>> {
        Ok(order::read(from, number)?.map(|order| order.document()))
    }
}
