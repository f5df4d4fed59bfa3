//! The routes by which another system stays in step: the change feed, and partial updates.

use std::collections::BTreeMap;

use actix_web::web;
use schemars::JsonSchema;
use serde::{Deserialize, Deserializer};
use tandem_api::auth::who::Who;
use tandem_api::backend::{Freshness, read};
use tandem_api::data::submit::{EditQuery, done, reader, recorded};
use tandem_api::routing::answer::Answer;
use tandem_api::routing::body::{LongJson, json};
use tandem_api::routing::json::Json;
use tandem_api::routing::page::rows;
use tandem_api::state::Api;
use tandem_center::{Center, CustomerId};
use tandem_protocol::customer::{ContactView, CustomerView};
use tandem_protocol::error::ErrorBody;
use tandem_protocol::read_only::Edited;

use super::views::timeline_cursor_invalid;
use super::{BODY, by_id, defined_fields, note};
use crate::changes::{self, CustomerChanges, Position};
use crate::command::{Customer, Edit, Patch, Reading};
use crate::rows::Customers;
use crate::{errors, fields, subject};

/// Which changes to read. Without `after` and `since`, the feed begins with all customers.
#[derive(Debug, Default, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub(super) struct CustomerChangesQuery {
    /// The `next` of the previous answer.
    after: Option<String>,
    /// Only changes at this time or later, in Unix milliseconds. Use it for the first request, and `after` from then on.
    since: Option<u64>,
    /// The number of changes, 1,000 at most; 100 by default.
    limit: Option<usize>,
}

/// Changes to a customer, as a JSON merge patch (RFC 7396). What is left out stays, and null or an empty text deletes a value.
#[derive(Debug, Default, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub(super) struct CustomerPatch {
    /// If given, the customer must still have this version.
    version: Option<u64>,
    /// The customer's account number in other systems.
    #[serde(deserialize_with = "null_as_empty")]
    account: Option<String>,
    /// The name, which cannot be deleted.
    #[serde(deserialize_with = "null_as_empty")]
    name: Option<String>,
    /// Replaces all numbers and addresses.
    #[serde(deserialize_with = "null_as_empty")]
    contacts: Option<Vec<ContactView>>,
    /// The postal address, in lines.
    #[serde(deserialize_with = "null_as_empty")]
    address: Option<String>,
    /// The class of the customer.
    #[serde(deserialize_with = "null_as_empty")]
    class: Option<String>,
    /// Sets or deletes the named fields, and keeps the others.
    #[serde(default = "no_fields")]
    fields: Option<Fields>,
    /// A free note.
    #[serde(deserialize_with = "null_as_empty")]
    note: Option<String>,
}

type Fields = BTreeMap<String, Option<String>>;

fn no_fields() -> Option<Fields> {
    Some(Fields::new())
}

fn null_as_empty<'de, D: Deserializer<'de>, T: Deserialize<'de> + Default>(
    deserializer: D,
) -> Result<Option<T>, D::Error> {
    Ok(Some(Option::deserialize(deserializer)?.unwrap_or_default()))
}

pub(super) async fn list_changes(
    api: web::Data<Api>,
    Who(who): Who,
    query: web::Query<CustomerChangesQuery>,
) -> Answer<CustomerChanges> {
    let after = query.after.as_deref().map_or(Some(Position::default()), Position::parse);
    let after = after.ok_or_else(timeline_cursor_invalid)?;
    let since = query.since.map_or(0, |since| i64::try_from(since).unwrap_or(i64::MAX));
    let limit = rows(query.limit);
    // The cursor may be from a node that is ahead of this one.
    let index = read(&*api.backend, Freshness::Linear, Center::index).await?;
    let read = move |db: &rusqlite::Connection| {
        let is_known = after.is_of(db, index.cast_signed())?;
        is_known.then(|| changes::page(db, after, since, limit)).transpose()
    };
    let page = recorded(&api, index).await?.ask(read).await?;
    let page = page.ok_or_else(errors::customer_cursor_unknown)?;
    // A poll that finds nothing shows nobody's data, and must not fill the log.
    if !page.items.is_empty() {
        note(&api, &who, Reading::Search, "changes").await?;
    }
    Ok(Json(page))
}

pub(super) async fn patch(
    api: web::Data<Api>,
    Who(who): Who,
    id: web::Path<String>,
    query: web::Query<EditQuery>,
    payload: LongJson<Edited<CustomerPatch, CustomerView>>,
) -> Answer<CustomerView> {
    let id = CustomerId::parse(&id)?;
    let body = json(&who, payload, BODY).await?.body;
    let CustomerPatch { version, account, name, contacts, address, class, fields, note } = body;
    let contacts = contacts.map(|all| crate::json::contacts(&all, &api.numbering())).transpose()?;
    let fields = match fields {
        Some(fields) => Some(checked(&api, id, fields).await?),
        None => None,
    };
    let patch = Patch { account, name, contacts, address, class, fields, note };
    let edit = Edit::Patch { customer: id, over: version, patch };
    done::<Customers>(&api, Some(&who), query.into_inner().command, &edit).await?;
    Ok(Json(by_id(&reader(&api, false).await?, id).await?))
}

/// The fields in their stored form. Those to delete are empty.
async fn checked(
    api: &Api,
    id: CustomerId,
    written: Fields,
) -> Result<BTreeMap<String, String>, ErrorBody> {
    let trimmed = written
        .into_iter()
        .map(|(name, value)| (name.trim().to_owned(), value.unwrap_or_default().trim().to_owned()));
    let (mut deleted, fields): (BTreeMap<_, _>, _) =
        trimmed.partition(|(_, value)| value.is_empty());
    let (mut set, defined) = (Customer { fields, ..Customer::default() }, defined_fields(api));
    if defined.iter().any(|field| set.fields.contains_key(field.key())) {
        let before = reader(api, true).await?.ask(move |db| subject::customer(db, id)).await?;
        fields::check(&defined, &mut set, &before.map(|it| it.customer).unwrap_or_default())?;
    }
    deleted.append(&mut set.fields);
    Ok(deleted)
}
