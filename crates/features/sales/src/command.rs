//! What can be done in sales, as clients write it and as it stands in the log, and the checks of ids and names.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tandem_center::CustomerId;
use tandem_protocol::error::ErrorBody;

use crate::errors;
use crate::products::ProductInput;
use crate::segments::SegmentRule;
use crate::value::ValueThresholds;

/// Bytes of the id of a product or a segment.
const ID_BYTES_MAX: usize = 64;

/// Characters of the name of a product, a category or a segment.
const NAME_CHARACTERS_MAX: usize = 120;

/// A command.
#[derive(Clone, Debug, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum SalesCommand {
    /// Adds or changes a product.
    PutProduct { id: String, product: ProductInput },
    /// Places an order. If no customer has its phone number, one is added with the id `new_customer`.
    Place { order: Box<NewSalesOrder>, new_customer: CustomerId },
    /// Does something with an order.
    Act { number: i64, action: SalesAction },
    /// Changes what the scores need.
    SetThresholds(ValueThresholds),
    /// Adds or changes a custom segment.
    PutSegment { id: String, rule: SegmentRule },
    /// Deletes one.
    DeleteSegment { id: String },
}

/// A sales order to be placed.
#[derive(Clone, Debug, Default, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct NewSalesOrder {
    /// What is bought: 1 to 100 different products.
    pub lines: Vec<NewSalesLine>,
    /// The buyer's id. Without it, `phone` finds the buyer.
    pub customer: Option<String>,
    /// The buyer's phone number. If no customer has it, one is added.
    pub phone: Option<String>,
    /// The name of that new customer. It also chooses among customers who share the number.
    pub name: Option<String>,
    /// With `phone` and without `customer`: adds a customer although others have that number.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_new_customer: bool,
    /// Where to deliver. By default it is the address of the call's lead, if that is the buyer, or else the customer's.
    pub address: Option<String>,
    /// The seller's note.
    pub note: Option<String>,
    /// The call in which it was sold. In a campaign, the call's orders are its revenue, and close its lead.
    pub call: Option<String>,
    /// What the sender calls it. An order that comes again with the same reference is not placed again.
    pub reference: Option<String>,
    /// When a past order was placed, in Unix milliseconds. It is entered as delivered and paid. For supervisors.
    pub at: Option<i64>,
}

/// A line of a new sales order.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct NewSalesLine {
    /// The product's id.
    pub product: String,
    /// How many: 1 to 100,000.
    pub quantity: u32,
    /// The price of one in hundredths, instead of the catalogue's. For supervisors.
    pub price: Option<i64>,
    /// The catalogue's price that the buyer was told, in hundredths. If it has changed, the order is refused.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub expected_price: Option<i64>,
}

/// A line of a return.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct ReturnedLine {
    /// The product's id.
    pub product: String,
    /// How many come back.
    pub quantity: u32,
}

/// What is done with a sales order. Amounts are in hundredths.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(tag = "action", rename_all = "kebab-case", deny_unknown_fields)]
pub enum SalesAction {
    /// Records a payment.
    Pay {
        /// At most the balance.
        amount: i64,
        /// How it was paid.
        method: Option<String>,
    },
    /// The order has left. Repeat it to correct the carrier or the tracking number.
    Ship {
        /// The carrier.
        carrier: Option<String>,
        /// The carrier's number for it.
        tracking: Option<String>,
    },
    /// The order has arrived, which closes its work order.
    Deliver,
    /// Goods have come back.
    Return {
        /// Which ones.
        lines: Vec<ReturnedLine>,
        /// Why.
        reason: String,
    },
    /// Records a refund. For supervisors.
    Refund {
        /// At most what is owed to the customer.
        amount: i64,
        /// How it was paid.
        method: Option<String>,
    },
    /// Cancels an order that has not left.
    Cancel {
        /// Why.
        reason: String,
    },
    /// Corrects the address of an order that has not arrived.
    SetAddress {
        /// The new address.
        address: String,
    },
}

impl SalesCommand {
    /// What it does that only supervisors may do.
    pub(crate) fn supervisors_only(&self) -> Option<&'static str> {
        match self {
            Self::PutProduct { .. } => Some("change products"),
            Self::Place { order, .. } if order.at.is_some() => Some("add past orders"),
            Self::Place { order, .. } => {
                order.lines.iter().any(|line| line.price.is_some()).then_some("set prices")
            }
            Self::Act { action, .. } => {
                matches!(action, SalesAction::Refund { .. }).then_some("record refunds")
            }
            Self::SetThresholds(_) | Self::PutSegment { .. } | Self::DeleteSegment { .. } => {
                Some("change segments")
            }
        }
    }
}

impl SalesAction {
    pub(crate) fn name(&self) -> &'static str {
        match self {
            Self::Pay { .. } => "pay",
            Self::Ship { .. } => "ship",
            Self::Deliver => "deliver",
            Self::Return { .. } => "return",
            Self::Refund { .. } => "refund",
            Self::Cancel { .. } => "cancel",
            Self::SetAddress { .. } => "set-address",
        }
    }
}

/// Ids stand in paths and in flows, so they have few kinds of characters.
pub(crate) fn check_id(id: &str) -> Result<(), ErrorBody> {
    let is_valid = id.len() <= ID_BYTES_MAX
        && id.starts_with(|first: char| first.is_ascii_alphanumeric())
        && id.bytes().all(|byte| byte.is_ascii_alphanumeric() || b"-_.".contains(&byte));
    if is_valid { Ok(()) } else { Err(errors::sales_id_invalid(ID_BYTES_MAX)) }
}

/// A name without the space around it.
pub(crate) fn checked_name(name: &str) -> Result<&str, ErrorBody> {
    let name = name.trim();
    let is_valid = (1..=NAME_CHARACTERS_MAX).contains(&name.chars().count())
        && !name.contains(char::is_control);
    if is_valid { Ok(name) } else { Err(errors::sales_name_invalid(NAME_CHARACTERS_MAX)) }
}

/// A text without the space around it, unless nothing is left.
pub(crate) fn given(text: Option<&str>) -> Option<&str> {
    text.map(str::trim).filter(|text| !text.is_empty())
}
