//! Work orders as the API shows them. The stored form is in [`crate::order`].

use std::collections::BTreeMap;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::due::Due;
use crate::order::{Attachment, Ending, Extension, OrderState, Reporter, WorkOrder};

tandem_store::api_view! {
    /// A work order. Times are Unix milliseconds.
    #[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
    #[schemars(rename = "WorkOrder")]
    pub struct OrderView from WorkOrder {
        /// Its number, which callers are told.
        pub number: i64,
        /// To be sent with a verb.
        pub version: i64,
        /// Its type.
        #[serde(rename = "type")]
        pub kind: String,
        /// The version of that type which it goes by.
        pub setup: i64,
        /// Where it is.
        pub state: OrderState,
        /// How it was closed.
        #[serde(skip_serializing_if = "Option::is_none")]
        pub ending: Option<Ending>,
        /// What the caller wants.
        pub text: String,
        /// The fields of its type.
        pub fields: BTreeMap<String, String>,
        /// What is attached.
        pub files: Vec<Attachment>,
        /// Whether it is a major one.
        pub major: bool,
        /// The requester. Empty in lists, and for users who may not see them.
        pub reporter: Reporter,
        /// Names, numbers and addresses that edits removed from `reporter`. Texts may still have them, so they stay masked.
        #[serde(default, skip_serializing_if = "Vec::is_empty")]
        pub former_reporters: Vec<Reporter>,
        /// Whether its unit does not see who reported it.
        pub concealed: bool,
        /// Where it came from: `desk`, `flow`, `file`, `split`, `sales`, or `partner:` and an id.
        pub source: String,
        /// What its source calls it.
        #[serde(skip_serializing_if = "Option::is_none")]
        pub reference: Option<String>,
        /// When it was opened.
        pub opened: i64,
        /// Who opened it.
        #[serde(skip_serializing_if = "Option::is_none")]
        pub opened_by: Option<String>,
        /// The unit that has it, or had it at its end.
        #[serde(skip_serializing_if = "Option::is_none")]
        pub unit: Option<String>,
        /// Who signed for it, or answered it.
        #[serde(skip_serializing_if = "Option::is_none")]
        pub handler: Option<String>,
        /// How far the work is.
        #[serde(skip_serializing_if = "Option::is_none")]
        pub stage: Option<String>,
        /// How often it was assigned.
        pub assignments: u32,
        /// How often it was sent back to be done again.
        pub redone: u16,
        /// How often somebody urged.
        pub urged: u32,
        /// Whether it was returned or sent back to whoever has it.
        pub came_back: bool,
        /// The caller's clock.
        pub due: Due,
        /// The unit's clock.
        #[serde(skip_serializing_if = "Option::is_none")]
        pub unit_due: Option<Due>,
        /// When it was assigned last.
        #[serde(skip_serializing_if = "Option::is_none")]
        pub assigned: Option<i64>,
        /// The earliest end of its clocks and of those of the orders that were merged into it.
        pub next_due: i64,
        /// The state of a request for more time.
        #[serde(skip_serializing_if = "Option::is_none")]
        pub extension: Option<Extension>,
        /// What the unit said last.
        #[serde(skip_serializing_if = "Option::is_none")]
        pub reply: Option<String>,
        /// What the caller is told.
        #[serde(skip_serializing_if = "Option::is_none")]
        pub answer: Option<String>,
        /// When the caller's clock stopped.
        #[serde(skip_serializing_if = "Option::is_none")]
        pub answered: Option<i64>,
        /// What the caller said of it last, 1 to 5.
        #[serde(skip_serializing_if = "Option::is_none")]
        pub rating: Option<u8>,
        /// When it was closed.
        #[serde(skip_serializing_if = "Option::is_none")]
        pub closed: Option<i64>,
        /// The order that it is a part of.
        #[serde(skip_serializing_if = "Option::is_none")]
        pub parent: Option<i64>,
        /// The order that it was merged into.
        #[serde(skip_serializing_if = "Option::is_none")]
        pub merged_into: Option<i64>,
        /// The state in which it was merged.
        #[serde(skip_serializing_if = "Option::is_none")]
        pub merged_in: Option<OrderState>,
    }
}
