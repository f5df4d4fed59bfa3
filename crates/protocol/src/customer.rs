//! Customers and their calls in JSON: as they are shown, and as clients write them.

use std::collections::BTreeMap;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::dial_failure::DialFailure;
use crate::words::{CallDirection, Outcome};

/// A customer as it is now.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct CustomerView {
    /// The id.
    pub id: String,
    /// The version, to be sent with an edit that is based on it.
    pub version: u64,
    /// The customer's account number in other systems; it is unique.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub account: Option<String>,
    /// The name.
    pub name: String,
    /// Where to reach them, the preferred first.
    pub contacts: Vec<ContactView>,
    /// The postal address, in lines.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub address: Option<String>,
    /// The class of the customer, such as `gold`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub class: Option<String>,
    /// Further fields by name.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub fields: BTreeMap<String, String>,
    /// A free note.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub note: Option<String>,
    /// When it was edited last.
    pub changed: u64,
    /// Who edited it last.
    pub changed_by: String,
}

/// The new data of a customer. Fields that are left out are deleted.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct CustomerBody {
    /// The version that was edited; 0 or nothing for a new customer.
    pub version: u64,
    /// The customer's account number in other systems.
    pub account: Option<String>,
    /// The name.
    pub name: String,
    /// Where to reach them, the preferred first; 32 at most.
    pub contacts: Vec<ContactView>,
    /// The postal address, in lines.
    pub address: Option<String>,
    /// The class of the customer.
    pub class: Option<String>,
    /// Further fields by name, 32 at most.
    pub fields: BTreeMap<String, String>,
    /// A free note.
    pub note: Option<String>,
}

/// A number or address.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct ContactView {
    /// The kind of number or address.
    pub channel: Channel,
    /// Numbers may be written in any way, and are kept with the country's code.
    pub address: String,
}

/// The kind of a number or address.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum Channel {
    /// Calls and short messages.
    Phone,
    /// Fax.
    Fax,
    /// E-mail.
    Email,
    /// WeChat.
    Wechat,
}

/// What is known about a caller.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct KnownCaller {
    /// The customer with this number, if there is exactly one; otherwise the one with the account
    /// number that the flow collected as `account`. An agent's choice for the call comes before both.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub customer: Option<CustomerView>,
    /// The customers with this number, if there are several; ten at most.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub candidates: Vec<CustomerView>,
    /// The customer's latest calls, or else those with the number that belong to no customer. The newest first.
    pub history: Vec<PastCall>,
}

/// How the customer of a call was determined.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum LinkSource {
    /// Only this customer had the number at the time of the call.
    Number,
    /// The caller entered the customer's account number.
    Account,
    /// A campaign called the customer.
    Campaign,
    /// A person chose the customer, or said that the call belongs to none.
    Agent,
    /// The customer had the number at some time after the call.
    Inferred,
    /// Several customers had the number, and nobody has chosen one.
    Shared,
    /// The customer was erased.
    Erased,
}

/// What one agent last saved about a call.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct AgentResult {
    /// The agent.
    pub agent: String,
    /// The queue from which they got the call, which names its dispositions.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub queue: Option<String>,
    /// Their disposition.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub disposition: Option<String>,
    /// Their note.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub note: Option<String>,
}

/// A customer's id and present name.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct NamedCustomer {
    /// The id.
    pub id: String,
    /// The name.
    pub name: String,
}

/// A call that has ended.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct PastCall {
    /// The call.
    pub call: String,
    /// The direction of the call.
    pub direction: CallDirection,
    /// When.
    pub arrived: u64,
    /// The outcome.
    pub outcome: Outcome,
    /// Why the dialled number was not reached.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub failure: Option<DialFailure>,
    /// Milliseconds of conversation.
    pub talk_ms: u64,
    /// The agent who talked last or dialled.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub agent: Option<String>,
    /// The queue that it was in last.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub queue: Option<String>,
    /// The disposition that the agent gave.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub disposition: Option<String>,
    /// The agent's note.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub note: Option<String>,
    /// Each agent's own disposition and note, in the order in which they talked.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub results: Vec<AgentResult>,
}
