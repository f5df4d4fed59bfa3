//! Help for an agent who is talking or typing: the likely type of an order, its fields, and similar open orders.
//!
//! `types` finds the type, `values` reads the fields from the text, and `tasks` takes over what the bot has collected.

mod tasks;
mod types;
mod values;

use std::collections::BTreeMap;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tandem_center::flow::secret::MASK;
use tandem_store::search::Search;
use tandem_understanding::values::{Context, Date, mask_secrets};

pub(crate) use self::tasks::FlowTexts;
use self::types::Model;
use crate::opening::named;
use crate::query::Viewer;
use crate::settings::{Holds, OrderType};
use crate::similar::{Matter, OrderLikeness, identifiers};
use crate::view::OrderView;

/// The rest of a longer text is ignored.
const READ_CHARACTERS_MAX: usize = 2_000;

type Values = BTreeMap<String, String>;

/// What is known of an order that may be needed.
#[derive(Clone, Debug, Default, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields)]
pub(crate) struct OrderSuggestionQuery {
    /// The customer's words, a message on each line, or the description so far. The first 2,000 characters are read.
    pub(crate) text: String,
    /// Whether the text comes from speech recognition.
    pub(crate) spoken: bool,
    /// The type that has been chosen.
    #[serde(rename = "type")]
    pub(crate) kind: Option<String>,
    /// The fields that have been filled in.
    pub(crate) fields: Values,
    /// The variables of the call or the `data` of the conversation, with what the bot has handed over.
    pub(crate) collected: Values,
    /// The reporter's telephone number. The access log records a search for it.
    pub(crate) phone: Option<String>,
    /// The id of the reporter's customer record. The access log records a search for it.
    pub(crate) customer: Option<String>,
}

/// The beginning of an order.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, JsonSchema)]
pub(crate) struct SuggestedOrder {
    /// Its type.
    #[serde(rename = "type")]
    pub(crate) kind: String,
    /// Valid values for its fields, by their ids.
    pub(crate) fields: Values,
    /// The telephone number that the customer has given.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) phone: Option<String>,
    /// The description that the customer has given the bot.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) text: Option<String>,
    /// Whether the bot was about to open it.
    pub(crate) from_bot: bool,
}

/// An open order that may be about the same matter.
#[derive(Clone, Debug, Serialize, JsonSchema)]
pub(crate) struct SimilarOrder {
    /// The order, without its reporter.
    pub(crate) order: OrderView,
    /// What it has in common.
    pub(crate) same: OrderLikeness,
}

/// What may help with an order.
#[derive(Clone, Debug, Serialize, JsonSchema)]
pub(crate) struct OrderSuggestions {
    /// Up to two types that you may open, the likeliest first. Empty if none is likely.
    pub(crate) types: Vec<SuggestedOrder>,
    /// The same for the chosen type, if you may open it.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) chosen: Option<SuggestedOrder>,
    /// Up to five open orders that you may see.
    pub(crate) similar: Vec<SimilarOrder>,
}

impl Viewer<'_> {
    pub(crate) fn suggestions(
        &self,
        search: &Search,
        query: &OrderSuggestionQuery,
        (flows, today): (&FlowTexts, Date),
    ) -> rusqlite::Result<OrderSuggestions> {
        let text =
            mask_secrets(&String::from_iter(query.text.chars().take(READ_CHARACTERS_MAX)), &[]);
        let (openable, context) =
            (self.openable(), Context { asked: None, today, is_spoken: query.spoken });
        let model = Model::of(self, &openable, flows)?;
        let begun = model.tasks.begun(&query.collected, &self.setup);
        let is_begun =
            |kind: &OrderType| begun.as_ref().is_some_and(|of| of.kind == kind.id.as_str());
        let is_filed = query.collected.get("bot_status").is_some_and(|of| of == "completed");
        let suggested = |kind: &OrderType| {
            let mut order = values::read(kind, &text, context);
            order.fields.extend(valid(kind, &query.collected));
            if let Some(begun) = begun.as_ref().filter(|_| is_begun(kind)) {
                order.fields.extend(valid(kind, &begun.fields));
                order.phone = begun.phone.clone().or(order.phone);
                (order.text, order.from_bot) = (begun.text.clone(), !is_filed);
            }
            order
        };
        let likely = model.likely(&text, query.spoken).into_iter().map(|class| openable[class]);
        // The bot's type comes first, unless the bot has opened that order itself.
        let of_bot = openable.iter().copied().filter(|kind| is_begun(kind) && !is_filed);
        let kinds = Vec::from_iter(of_bot.chain(likely.filter(|kind| !is_begun(kind))).take(2));
        let chosen =
            openable.iter().copied().find(|of| query.kind.as_deref() == Some(of.id.as_str()));

        let likeliest = chosen.or(kinds.first().copied());
        let mut fields = likeliest.map(|kind| suggested(kind).fields).unwrap_or_default();
        fields.extend(likeliest.into_iter().flat_map(|kind| valid(kind, &query.fields)));
        let plate = values::plate(&text, context);
        let known = likeliest.into_iter().flat_map(|kind| identifiers(kind, &fields));
        let matter = Matter {
            number: None,
            text: &text,
            is_generated: false,
            identifiers: known.chain(plate.as_deref()).collect(),
            phone: query.phone.as_deref(),
            customer: query.customer.as_deref(),
        };
        let similar = self.similar(search, &matter)?.into_iter();
        Ok(OrderSuggestions {
            types: kinds.into_iter().map(suggested).collect(),
            chosen: chosen.map(suggested),
            similar: similar
                .map(|(order, same)| SimilarOrder { order: order.into(), same })
                .collect(),
        })
    }
}

/// The values that name a field of this type and fit it, as the field keeps them.
fn valid(kind: &OrderType, values: &Values) -> Values {
    let of_field = |(name, written): (&String, &String)| {
        let field = named(kind, name).filter(|field| field.holds != Holds::File)?;
        let value = crate::fields::value(field, written, false).ok()?;
        (!value.is_empty() && !value.contains(MASK)).then(|| (field.id.to_string(), value))
    };
    values.iter().filter_map(of_field).collect()
}
