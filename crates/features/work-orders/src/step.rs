//! The step `order` of flows.
//!
//! Anybody who types an order's number learns its state. Only its reporter hears the answer, and may send a reminder or rate it.

use anyhow::{Context as _, ensure};
use serde_json::{Value, json};
use tandem_node::features::{Step, StepRequest};
use tandem_node::node::Node;
use tandem_settings::config::orders::Verb;

use crate::Orders;
use crate::command::{NewOrder, OrderAct, OrderCommand};
use crate::order::Reporter;
use crate::query::{Told, for_caller};

pub(crate) async fn run(node: &Node, step: &Step) -> anyhow::Result<Value> {
    let (call, reference, phone) = (step.call, step.reference.clone(), step.phone.clone());
    let StepRequest { verb, number, value, r#type: kind, text, fields, .. } = step.request.clone();
    let mut number =
        Some(number).filter(|typed| !typed.is_empty()).map(|typed| typed.parse()).transpose()?;
    if verb == "open" {
        let reporter = Reporter {
            phone: phone.clone(),
            call: call.map(|call| call.to_string()),
            ..Reporter::default()
        };
        let reference = Some(reference.clone());
        let order =
            Box::new(NewOrder { kind, text, reference, fields, reporter, ..NewOrder::default() });
        number = Some(
            node.execute_patiently::<Orders>(&OrderCommand::Open {
                source: "flow".to_owned(),
                order,
            })
            .await?
            .number,
        );
    }
    let known = phone.clone().unwrap_or_default();
    let told = node.ask(move |from| for_caller(from, number, &known)).await?;
    let Told { order, state, due } = told.context("there is no such order")?;
    let is_own = phone.is_some() && order.reporter.phone == phone;
    if let Some(verb) =
        [("urge", Verb::Urge), ("rate", Verb::Rate)].iter().find(|of| of.0 == verb).map(|of| of.1)
    {
        ensure!(is_own, "the order is of another number");
        let (version, score, call) = (
            Some(order.version),
            value.parse().ok(),
            Some(call.map_or(reference, |call| call.to_string())),
        );
        let act = Box::new(OrderAct { verb, version, score, call, ..OrderAct::default() });
        node.execute_patiently::<Orders>(&OrderCommand::Act { number: order.number, act }).await?;
    }
    let answer = order.answer.filter(|_| is_own);
    Ok(
        json!({ "order_number": order.number, "order_state": state, "order_due": due, "order_answer": answer }),
    )
}
