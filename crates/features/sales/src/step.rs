//! The step `customer` of flows: the caller's record, with their scores and segments.

use rusqlite::Connection;
use serde_json::{Value, json};
use tandem_center::flow::{Operation, StepKind, StepVerb};
use tandem_customers::rows::Lookup;
use tandem_host::Host;
use tandem_host::steps::{Step, StepResult};
use tandem_settings::clock::unix_ms;

use crate::{segments, value};

/// Finds the customer with the caller's number.
pub(crate) const CUSTOMER: Operation = Operation::new("customer", 0);

tandem_center::flow_step!(StepKind {
    name: "customer",
    verbs: &[StepVerb::of(CUSTOMER)],
    sets: &["customer_name", "customer_account", "customer_class"],
    has_save: true,
});

pub(crate) async fn run(node: &dyn Host, step: &Step) -> StepResult {
    let phone = step.phone.clone().ok_or("the number is hidden")?;
    let phone = Lookup::number(&node.in_force().config.numbering().rule(), &phone);
    let now = unix_ms() as i64;
    let found = node.ask_promptly(move |db| caller(db, &phone, now)).await?;
    Ok(found.ok_or("not exactly one customer has this number")?)
}

/// What a flow can save of the customer with this number.
pub(crate) fn caller(db: &Connection, phone: &Lookup, now: i64) -> rusqlite::Result<Option<Value>> {
    let Some((id, mut all)) = tandem_customers::step::caller(db, phone)? else { return Ok(None) };
    let profile = value::profile(db, &id.to_string(), now)?;
    let (segment, scores) =
        profile.value.map_or((segments::NONE, Default::default()), |of| (of.segment, of.scores));
    // Every custom segment is named, so that a variable never keeps an older value.
    let custom = segments::custom(db)?.into_iter().map(|(id, _)| {
        let is_member = profile.segments.iter().any(|segment| segment.id == id);
        (id, json!(if is_member { "yes" } else { "no" }))
    });
    for (name, value) in [
        ("customer_segment", json!(segment)),
        ("customer_recency", json!(scores.recency)),
        ("customer_frequency", json!(scores.frequency)),
        ("customer_money", json!(scores.money)),
        ("customer_in", Value::Object(custom.collect())),
    ] {
        // A customer's own field of that name wins: flows have always read it here.
        if all[name].is_null() {
            all[name] = value;
        }
    }
    Ok(Some(all))
}
