//! The step `customer` of flows: the customer with the caller's number.

use serde_json::json;
use tandem_node::features::{Step, StepResult};
use tandem_node::node::Node;

use crate::rows::{self, Wanted};

pub(crate) async fn run(node: &Node, step: &Step) -> StepResult {
    let phone = step.phone.clone().ok_or("the number is hidden")?;
    let found =
        node.ask_promptly(move |from| rows::find(from, &Wanted::Number(phone), (0, 2))).await?;
    let [kept] = &found[..] else { return Err("not exactly one customer has this number".into()) };
    let (customer, mut all) = (&kept.customer, json!(kept.customer.fields));
    all["customer_name"] = json!(customer.name);
    all["customer_account"] = json!(customer.account);
    all["customer_class"] = json!(customer.class);
    Ok(all)
}
