//! The steps `customer` and `order`. To a call they are requests like those to a web service, which its own node
//! answers: they wait, fail and are taken over in the same way.

use std::collections::BTreeMap;

use super::reader::Fields;
use crate::flow::{HttpMethod, HttpStep, Json, RECORDS, Step, StepName, Template};

/// Longer than an election, which an order has to wait for.
const PATIENCE_MS: u32 = 5_000;

/// What `order` can do, each with the keys that it needs and those that it may have.
const VERBS: [(&str, &[&str], &[&str]); 4] = [
    ("find", &[], &["number"]),
    ("urge", &[], &["number"]),
    ("rate", &["value"], &["number"]),
    ("open", &["type", "text"], &[]),
];

/// The variables that each step sets.
const OF_ORDERS: [&str; 4] = ["order_number", "order_state", "order_due", "order_answer"];
const OF_CUSTOMERS: [&str; 3] = ["customer_name", "customer_account", "customer_class"];

pub(super) fn step(
    fields: &Fields<'_>,
    is_order: bool,
    targets: Option<(StepName, StepName)>,
) -> Option<Step> {
    let at = fields.optional("do")?.at();
    let mut save = BTreeMap::new();
    for name in if is_order { &OF_ORDERS[..] } else { &OF_CUSTOMERS } {
        fields.notes.sets(name, at);
        save.insert((*name).to_owned(), format!("/{name}"));
    }
    let mut body = match is_order {
        true => of_order(fields)?,
        false => {
            save.extend(fields.optional("save").map_or(Some(BTreeMap::new()), |of| of.save())?);
            BTreeMap::from([("verb".to_owned(), Json::Text(Template::fixed("customer")))])
        }
    };
    body.insert("caller".to_owned(), Json::Text(Template::parse("{caller_number}").ok()?));
    let (on_ok, on_error) = targets?;
    Some(Step::Http(HttpStep {
        method: HttpMethod::Post,
        url: Template::fixed(RECORDS),
        headers: Vec::new(),
        body: Some(Json::Object(body)),
        timeout_ms: PATIENCE_MS,
        save,
        on_ok,
        on_error,
    }))
}

fn of_order(fields: &Fields<'_>) -> Option<BTreeMap<String, Json>> {
    let named = VERBS.map(|verb| (verb.0, verb));
    let (verb, needed, others) =
        fields.optional("verb").map_or(Some(VERBS[0]), |of| of.one_of(&named))?;
    let needed = needed.iter().map(|key| (*key, fields.required(key)));
    let others = others.iter().filter_map(|key| Some((*key, Some(fields.optional(key)?))));
    let text = |(key, value): (&str, Option<super::reader::Value<'_>>)| {
        Some((key.to_owned(), Json::Text(value?.template()?)))
    };
    let mut body: Vec<_> = needed.chain(others).map(text).collect();
    if let Some(given) = (verb == "open").then(|| fields.optional("fields")).flatten() {
        let given = given.templates()?.into_iter().map(|(name, of)| (name, Json::Text(of)));
        body.push(Some(("fields".to_owned(), Json::Object(given.collect()))));
    }
    body.push(Some(("verb".to_owned(), Json::Text(Template::fixed(verb)))));
    body.into_iter().collect()
}
