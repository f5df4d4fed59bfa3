//! Sales orders, and the value of customers.
//!
//! A sales order is a work order with lines and money: [`order`] is what is kept beside the work order, `placing` and
//! `fulfilment` change it, and [`products`] is the catalogue. Every change updates the buyer's totals in [`value`]. Scores and
//! [`segments`] are never stored: they are computed from those totals when asked, so they follow the clock and the thresholds.

mod address;
mod audit;
mod buyers;
pub mod command;
mod errors;
mod feature;
mod fulfilment;
mod http;
mod import;
pub mod order;
mod personal_data;
mod placing;
pub mod products;
pub mod segments;
mod step;
#[cfg(test)]
mod tests;
pub mod value;

use tandem_api::auth::level::Level as _;
use tandem_campaigns::permissions::MANAGE_CAMPAIGNS;
use tandem_center::entry::Care;
use tandem_store::jobs::JobKind;
use tandem_store::{Failure, Rules, Transaction};

use self::command::SalesCommand;

/// The feature.
#[derive(Debug)]
pub struct Sales;

impl Rules for Sales {
    const NAME: &str = tandem_work_orders::sales::SOURCE;
    const SCHEMA: &str = include_str!("schema.sql");
    const JOBS: &[JobKind] = &[JobKind::of::<import::SalesImport>()];
    type Command = SalesCommand;
    /// The number of the order, if the command is about one.
    type Output = Option<i64>;

    fn care(_: &SalesCommand) -> Care {
        Care::Once
    }

    fn describe(command: &SalesCommand) -> (String, String) {
        let (verb, about) = match command {
            SalesCommand::PutProduct { id, .. } => ("put-product", id.clone()),
            SalesCommand::Place { .. } => ("place", String::new()),
            SalesCommand::Act { number, action } => (action.name(), number.to_string()),
            SalesCommand::SetThresholds(_) => ("set-thresholds", String::new()),
            SalesCommand::PutSegment { id, .. } => ("put-segment", id.clone()),
            SalesCommand::DeleteSegment { id } => ("delete-segment", id.clone()),
        };
        (verb.to_owned(), about)
    }

    fn apply(tx: &Transaction<'_>, command: SalesCommand) -> Result<Option<i64>, Failure> {
        if let Some(what) = command.supervisors_only()
            && tx.by.is_none_or(|(_, role)| !role.has(MANAGE_CAMPAIGNS))
        {
            return Err(errors::sales_needs_supervisor(what).into());
        }
        match command {
            SalesCommand::Place { order, new_customer } => {
                return placing::place(tx, *order, new_customer, tx.person()).map(Some);
            }
            SalesCommand::Act { number, action } => {
                return fulfilment::act(tx, number, action).map(|()| Some(number));
            }
            SalesCommand::PutProduct { id, product } => products::put(tx, &id, &product)?,
            SalesCommand::SetThresholds(thresholds) => thresholds.save(tx)?,
            SalesCommand::PutSegment { id, rule } => segments::put(tx, &id, rule)?,
            SalesCommand::DeleteSegment { id } => segments::delete(tx, &id)?,
        }
        Ok(None)
    }

    fn fire(tx: &Transaction<'_>, number: i64, kind: &str) -> Result<(), Failure> {
        personal_data::follow_work_order(tx, number, kind)
    }
}
