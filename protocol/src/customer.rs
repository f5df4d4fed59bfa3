//! Customers in JSON: as they are shown, and as clients write them.

use std::collections::BTreeMap;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tandem_center::CustomerId;
use tandem_center::customer::{self, Customer};

use super::error::{ErrorBody, ErrorCode};
use crate::customers::edge::{self, NotACustomer};
use crate::customers::numbering::Numbering;
use crate::customers::store::Kept;

/// A customer as it is now.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct CustomerView {
    /// The id.
    pub id: String,
    /// Which version this is: to be given with an edit that is made of it.
    pub version: u64,
    /// The number by which the customer is known elsewhere; nobody else has it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub account: Option<String>,
    /// The name.
    pub name: String,
    /// Where to reach them, the preferred first.
    pub contacts: Vec<ContactView>,
    /// The postal address, in lines.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub address: Option<String>,
    /// What kind of customer it is, such as `gold`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub class: Option<String>,
    /// What else is known, by name.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub fields: BTreeMap<String, String>,
    /// In somebody's own words.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub note: Option<String>,
    /// When it was edited last.
    pub changed: u64,
    /// By whom.
    pub changed_by: String,
}

/// What a customer is to be. What is left out is taken out.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct CustomerBody {
    /// The version that was edited; 0 or nothing for a new customer.
    pub version: u64,
    /// The number by which the customer is known elsewhere.
    pub account: Option<String>,
    /// The name.
    pub name: String,
    /// Where to reach them, the preferred first; 32 at most.
    pub contacts: Vec<ContactView>,
    /// The postal address, in lines.
    pub address: Option<String>,
    /// What kind of customer it is.
    pub class: Option<String>,
    /// What else is known, by name; 32 at most.
    pub fields: BTreeMap<String, String>,
    /// In one's own words.
    pub note: Option<String>,
}

/// A number or address.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct ContactView {
    /// By what.
    pub channel: Channel,
    /// Numbers may be written in any way, and are kept with the country's code.
    pub address: String,
}

/// By what somebody is reached.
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

impl From<customer::Channel> for Channel {
    fn from(channel: customer::Channel) -> Self {
        match channel {
            customer::Channel::Phone => Self::Phone,
            customer::Channel::Fax => Self::Fax,
            customer::Channel::Email => Self::Email,
            customer::Channel::Wechat => Self::Wechat,
        }
    }
}

impl From<Channel> for customer::Channel {
    fn from(channel: Channel) -> Self {
        match channel {
            Channel::Phone => Self::Phone,
            Channel::Fax => Self::Fax,
            Channel::Email => Self::Email,
            Channel::Wechat => Self::Wechat,
        }
    }
}

impl From<Kept> for CustomerView {
    fn from(kept: Kept) -> Self {
        let Kept { customer, version, changed, by, .. } = kept;
        let contacts = customer.contacts.into_iter().map(|contact| ContactView {
            channel: contact.channel.into(),
            address: contact.address,
        });
        Self {
            id: customer.id.to_string(),
            version,
            account: customer.account,
            name: customer.name,
            contacts: contacts.collect(),
            address: customer.address,
            class: customer.class,
            fields: customer.fields,
            note: customer.note,
            changed: changed.0,
            changed_by: by,
        }
    }
}

impl CustomerBody {
    /// The customer of this id, with its numbers in their normal form.
    pub(super) fn into_customer(
        self,
        id: CustomerId,
        numbering: &Numbering,
    ) -> Result<Customer, ErrorBody> {
        let contacts = self
            .contacts
            .iter()
            .map(|contact| edge::contact(contact.channel.into(), &contact.address, numbering));
        let customer = Customer {
            id,
            account: self.account,
            name: self.name,
            contacts: contacts.collect::<Result<_, _>>()?,
            address: self.address,
            class: self.class,
            fields: self.fields,
            note: self.note,
        };
        Ok(edge::customer(customer)?)
    }
}

impl From<NotACustomer> for ErrorBody {
    fn from(error: NotACustomer) -> Self {
        match error {
            NotACustomer::TooLarge(rejected) => rejected.into(),
            NotACustomer::NoName | NotACustomer::NotANumber(_) | NotACustomer::NotAnEmail(_) => {
                Self::new(ErrorCode::BadRequest, error.to_string())
            }
        }
    }
}
