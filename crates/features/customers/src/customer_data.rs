//! The commands that change a customer in all features: merging a duplicate, starting an erasure, and legal holds.
//! Since version 5.

use serde::{Deserialize, Serialize};
use tandem_api::auth::level::Level as _;
use tandem_center::entry::Care;
use tandem_center::{CustomerId, Index};
use tandem_protocol::error::ErrorBody;
use tandem_store::jobs::JobKind;
use tandem_store::{DataSubject, Failure, Rules, Transaction};

use crate::changes::Removal;
use crate::command::Customer;
use crate::erasure_job::{self, CustomerErasure};
use crate::links::handover;
use crate::permissions::MANAGE_CUSTOMERS;
use crate::rows::{self, Refusal, StoredCustomer};
use crate::{aliases, erasure, holds, subject};

tandem_protocol::errors! {
    merge_not_allowed(): WrongRole, "only supervisors may merge customers", "只有主管可以合并客户";
}

/// The rules.
#[derive(Debug)]
pub(crate) struct CustomerData;

/// A customer's id, and the version that was read.
pub(crate) type VersionedId = (CustomerId, Index);

/// A command. It is refused if a customer has another version.
#[derive(Debug, Serialize, Deserialize)]
pub(crate) enum CustomerDataCommand {
    /// Moves some rows of each feature from the duplicate to the customer. When none is left, removes the duplicate and
    /// writes the customer.
    Merge { duplicate: VersionedId, customer: Box<Customer>, version: Index },
    /// Starts an erasure.
    Erase { customer: VersionedId, subject: Box<DataSubject>, shared_with: Vec<String> },
    /// Places a legal hold. Since version 7.
    Hold { customer: CustomerId, reason: String },
    /// Ends it. Since version 7.
    Release { customer: CustomerId },
}

/// What a command has done.
#[derive(Debug, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub(crate) enum Outcome {
    /// The merge must be repeated.
    Merging,
    /// The merge is complete.
    Merged,
    /// This job erases the customer.
    Job(i64),
    /// The hold is placed or released.
    Done,
}

impl Rules for CustomerData {
    const NAME: &str = "customer-data";
    const JOBS: &[JobKind] = &[JobKind::of::<CustomerErasure>()];
    type Command = CustomerDataCommand;
    type Output = Outcome;

    fn care(command: &CustomerDataCommand) -> Care {
        match command {
            CustomerDataCommand::Merge { .. } => Care::Once,
            CustomerDataCommand::Erase { .. }
            | CustomerDataCommand::Hold { .. }
            | CustomerDataCommand::Release { .. } => Care::OfAdministrator,
        }
    }

    fn describe(command: &CustomerDataCommand) -> (String, String) {
        match command {
            CustomerDataCommand::Merge { duplicate, customer, .. } => {
                ("merge".to_owned(), format!("{} into {}", duplicate.0, customer.id))
            }
            CustomerDataCommand::Erase { customer, .. } => {
                ("erase".to_owned(), customer.0.to_string())
            }
            CustomerDataCommand::Hold { customer, .. } => ("hold".to_owned(), customer.to_string()),
            CustomerDataCommand::Release { customer } => {
                ("release".to_owned(), customer.to_string())
            }
        }
    }

    fn apply(tx: &Transaction<'_>, command: CustomerDataCommand) -> Result<Outcome, Failure> {
        match command {
            CustomerDataCommand::Merge { duplicate, customer, version } => {
                merge(tx, duplicate, &customer, version)
            }
            CustomerDataCommand::Erase { customer, subject, shared_with } => {
                unchanged(tx, customer)?;
                holds::require_none(tx.db, customer.0)?;
                erasure_job::start(tx, *subject, shared_with).map(Outcome::Job)
            }
            CustomerDataCommand::Hold { customer, reason } => {
                holds::place(tx, customer, &reason).map(|()| Outcome::Done)
            }
            CustomerDataCommand::Release { customer } => {
                holds::release(tx, customer)?;
                Ok(Outcome::Done)
            }
        }
    }
}

fn unchanged(tx: &Transaction<'_>, (id, version): VersionedId) -> Result<StoredCustomer, Failure> {
    let found = subject::customer(tx.db, id)?.filter(|stored| stored.version == version);
    Ok(found.ok_or_else(|| ErrorBody::from(Refusal::ChangedMeanwhile(id)))?)
}

fn merge(
    tx: &Transaction<'_>,
    duplicate: VersionedId,
    customer: &Customer,
    version: Index,
) -> Result<Outcome, Failure> {
    if tx.by.is_none_or(|(_, role)| !role.has(MANAGE_CUSTOMERS)) {
        return Err(merge_not_allowed().into());
    }
    customer.check().map_err(ErrorBody::from)?;
    let kept = unchanged(tx, (customer.id, version))?;
    let (duplicate, mut is_moved) = (unchanged(tx, duplicate)?, true);
    holds::inherit(tx, duplicate.customer.id, customer.id)?;
    handover::before_merge(tx, &kept.customer, &duplicate)?;
    for feature in tx.catalog.features() {
        is_moved &=
            feature.merge(tx, &duplicate.customer.id.to_string(), &customer.id.to_string())?;
    }
    if !is_moved {
        return Ok(Outcome::Merging);
    }
    holds::release(tx, duplicate.customer.id)?;
    aliases::add(tx, &duplicate.customer, customer.id)?;
    // First, because an account number belongs to one customer.
    erasure::remove(tx, &duplicate, Removal::MergedInto(customer.id))?;
    rows::put(tx, customer, version)?.map_err(ErrorBody::from)?;
    Ok(Outcome::Merged)
}
