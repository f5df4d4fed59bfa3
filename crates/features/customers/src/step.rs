//! The step `customer` of flows: the customer with the caller's number.

use anyhow::Context as _;
use serde_json::{Value, json};
use tandem_node::features::Step;
use tandem_node::node::Node;

use crate::rows::{self, Wanted};

pub(crate) async fn run(node: &Node, step: &Step) -> anyhow::Result<Value> {
    let phone = step.phone.clone().context("the number is hidden")?;
    let found = node.ask(move |from| rows::find(from, &Wanted::Number(phone), (0, 2))).await?;
    let [kept] = &found[..] else { anyhow::bail!("not exactly one customer has this number") };
    let (customer, mut all) = (&kept.customer, json!(kept.customer.fields));
    all["customer_name"] = json!(customer.name);
    all["customer_account"] = json!(customer.account);
    all["customer_class"] = json!(customer.class);
    Ok(all)
}
