//! The step `order` of flows.
//!
//! Anybody who types an order's number learns its state. Only its reporter hears the answer, and may send a reminder or rate it.

use serde_json::json;
use tandem_center::flow::Operation;
use tandem_host::Host;
use tandem_host::steps::{Step, StepResult};
use tandem_settings::config::orders::Verb;

use crate::Orders;
use crate::command::{NewOrder, OrderAct, OrderCommand};
use crate::order::Reporter;
use crate::query::{CallerStatus, for_caller};

/// The source of the orders that flows open.
pub(crate) const SOURCE: &str = "flow";

pub(crate) async fn run(node: &dyn Host, step: &Step) -> StepResult {
    let (call, reference, phone) = (step.call, step.reference.clone(), step.phone.clone());
    let (request, operation) = (&step.request, step.request.operation);
    let typed = Some(request.argument("number")).filter(|typed| !typed.is_empty());
    let mut number =
        typed.map(str::parse).transpose().map_err(|_| "that is no number of an order")?;
    if operation == Operation::Open {
        // A number that the customer gives is not verified, so it only says whom to call back.
        let given = Some(request.argument("phone"))
            .filter(|given| !given.is_empty() && *given != request.argument("caller"));
        let given = given.map(|given| node.in_force().config.numbering().rule().normal(given));
        let reporter = Reporter {
            phone: given.or_else(|| phone.clone()),
            call: call.map(|call| call.to_string()),
            conversation: conversation_of(step).filter(|_| node.version() >= 5),
            ..Reporter::default()
        };
        let reference = Some(reference.clone());
        let order = Box::new(NewOrder {
            kind: request.argument("type").to_owned(),
            text: request.argument("text").to_owned(),
            reference,
            fields: request.fields.clone().unwrap_or_default(),
            reporter,
            ..NewOrder::default()
        });
        number = Some(
            node.execute_patiently::<Orders>(&OrderCommand::Open {
                source: SOURCE.to_owned(),
                order,
            })
            .await?
            .number,
        );
    }
    // A visitor has no verified number, but owns the orders that they have opened in this conversation.
    let conversation = conversation_of(step);
    let opened_here = node.ask(move |db| opened_in(db, conversation)).await?;
    let number = number.or(opened_here.last().copied().filter(|_| phone.is_none()));
    let known = phone.clone().unwrap_or_default();
    let told = node.ask(move |from| for_caller(from, number, &known)).await?;
    let CallerStatus { order, state, due } = told.ok_or("there is no such order")?;
    let is_own =
        phone.is_some() && order.reporter.phone == phone || opened_here.contains(&order.number);
    if let Some(verb) = [(Operation::Urge, Verb::Urge), (Operation::Rate, Verb::Rate)]
        .iter()
        .find(|of| of.0 == operation)
        .map(|of| of.1)
    {
        if !is_own {
            return Err("the order is of another number".into());
        }
        let (version, score, call) = (
            Some(order.version),
            request.argument("value").parse().ok(),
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

fn opened_in(db: &rusqlite::Connection, conversation: Option<i64>) -> rusqlite::Result<Vec<i64>> {
    let sql = "SELECT number FROM work_order WHERE body ->> '$.reporter.conversation' = ?1
               AND body ->> 'source' = ?2 AND parent IS NULL ORDER BY number";
    tandem_store::all(db, sql, (conversation, SOURCE), |row| row.get(0))
}

fn conversation_of(step: &Step) -> Option<i64> {
    step.owner().strip_prefix("conversation-")?.parse().ok()
}
