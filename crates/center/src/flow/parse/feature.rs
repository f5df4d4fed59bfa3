//! The steps `customer`, `order`, `notify`, `ask` and `bot`. They are requests like those to a web service, which the centre itself
//! answers: they wait, fail and are taken over in the same way. The last two need a customer who writes, and fail in a call.

use std::collections::BTreeMap;

use super::reader::Fields;
use super::steps::Kind;
use crate::flow::{
    HttpMethod, HttpStep, Json, RECORDS, Step, StepName, Template, is_variable_name,
};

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
    kind: Kind,
    targets: Option<(StepName, StepName)>,
) -> Option<Step> {
    let at = fields.optional("do")?.at();
    let sets = |names: &[&str]| -> BTreeMap<_, _> {
        names.iter().for_each(|name| fields.notes.sets(name, at));
        names.iter().map(|name| ((*name).to_owned(), format!("/{name}"))).collect()
    };
    let verb = |verb| BTreeMap::from([("verb".to_owned(), Json::Text(Template::fixed(verb)))]);
    let (save, mut body) = if kind == Kind::Order {
        (sets(&OF_ORDERS), of_order(fields)?)
    } else if kind == Kind::Customer {
        let mut save = sets(&OF_CUSTOMERS);
        save.extend(fields.optional("save").map_or(Some(BTreeMap::new()), |of| of.save())?);
        (save, verb("customer"))
    } else if kind == Kind::Notify {
        (BTreeMap::new(), of_notice(fields)?)
    } else if kind == Kind::Ask {
        let (text, variable) = (fields.required("text"), fields.required("variable"));
        let (mut body, variable) = (verb("ask"), variable?);
        let name = variable.text()?;
        if !is_variable_name(name) {
            return variable
                .must_be("small letters, digits and underscores, beginning with a letter");
        }
        let save = sets(&[name]);
        body.insert("text".to_owned(), Json::Text(text?.template()?));
        (save, body)
    } else {
        let mut body = verb("bot");
        if let Some(text) = fields.optional("text") {
            body.insert("text".to_owned(), Json::Text(text.template()?));
        }
        (BTreeMap::new(), body)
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

fn of_notice(fields: &Fields<'_>) -> Option<BTreeMap<String, Json>> {
    let words = if fields.optional("template").is_some() { "template" } else { "text" };
    let to = fields.optional("to").map(|to| ("to", Some(to)));
    let given = ["channel", words].map(|key| (key, fields.required(key))).into_iter().chain(to);
    let mut body: Vec<_> =
        given.map(|(key, value)| Some((key.to_owned(), Json::Text(value?.template()?)))).collect();
    if let Some(values) = fields.optional("values") {
        let values = values.templates()?.into_iter().map(|(name, of)| (name, Json::Text(of)));
        body.push(Some(("fields".to_owned(), Json::Object(values.collect()))));
    }
    body.push(Some(("verb".to_owned(), Json::Text(Template::fixed("notify")))));
    body.into_iter().collect()
}
