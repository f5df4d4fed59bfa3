//! The step `customer` of flows: the customer with the caller's number.

use serde_json::json;
use tandem_node::features::{Step, StepResult};
use tandem_node::node::Node;

use crate::rows::{self, Lookup};

pub(crate) async fn run(node: &Node, step: &Step) -> StepResult {
    let phone = step.phone.clone().ok_or("the number is hidden")?;
    let found =
        node.ask_promptly(move |from| rows::find(from, &Lookup::Number(phone), (0, 2))).await?;
    let [stored] = &found[..] else {
        return Err("not exactly one customer has this number".into());
    };
    let (customer, mut all) = (&stored.customer, json!(stored.customer.fields));
    all["customer_name"] = json!(customer.name);
    all["customer_account"] = json!(customer.account);
    all["customer_class"] = json!(customer.class);
    Ok(all)
}
