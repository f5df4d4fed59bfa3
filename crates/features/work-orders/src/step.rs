//! The step `order` of flows.
//!
//! Anybody who types an order's number learns its state. Only its reporter hears the answer, and may send a reminder or rate it.

use serde_json::json;
use tandem_center::diagnostic::Diagnostic;
use tandem_center::flow::{self, Flow, Operation, StepKind, StepName, StepVerb};
use tandem_host::Host;
use tandem_host::steps::{Step, StepResult};
use tandem_settings::config::Config;
use tandem_store::words::squeezed;

use crate::Orders;
use crate::command::{NewOrder, OrderAct, OrderCommand};
use crate::order::Reporter;
use crate::query::{CallerStatus, for_caller};
use crate::settings::{OrderType, Verb};

/// The source of the orders that flows open.
pub(crate) const SOURCE: &str = "flow";

pub(crate) const FIND: Operation = Operation::new("find", 1);
const URGE: Operation = Operation::new("urge", 2);
const RATE: Operation = Operation::new("rate", 3);
pub(crate) const OPEN: Operation = Operation::new("open", 4);

pub(crate) const ORDER: StepKind = StepKind {
    name: "order",
    verbs: &[
        StepVerb { optional: &["number"], ..StepVerb::of(FIND) },
        StepVerb { optional: &["number"], changes_something: true, ..StepVerb::of(URGE) },
        StepVerb {
            required: &["value"],
            optional: &["number"],
            changes_something: true,
            ..StepVerb::of(RATE)
        },
        StepVerb {
            required: &["type", "text"],
            optional: &["phone"],
            table: Some("fields"),
            changes_something: true,
            ..StepVerb::of(OPEN)
        },
    ],
    sets: &["order_number", "order_state", "order_due", "order_answer"],
    has_save: false,
};

tandem_center::flow_step!(ORDER);

tandem_center::diagnostics! {
    step_order_type_unknown(step, id): "step {step} needs the order type {id}, which does not exist", "步骤 {step} 使用的工单类型 {id} 不存在";
}

/// The steps that open an order of a type which does not exist. A step may give a type's id or one of its names. Names
/// that come from variables are not checked.
pub(crate) fn broken_references(flow: &Flow, config: &Config) -> Vec<(StepName, Diagnostic)> {
    let types = config.all::<OrderType>().iter();
    let names =
        types.flat_map(|of| [Some(of.id.as_str()), of.name.as_deref(), of.name_zh.as_deref()]);
    let names = Vec::from_iter(names.flatten().map(squeezed));
    let problems = flow.steps.iter().filter_map(|(name, step)| {
        let flow::Step::Feature(step) = step else { return None };
        let kind = step.arguments.get("type").filter(|_| step.operation == OPEN)?.as_fixed()?;
        (!names.contains(&squeezed(kind)))
            .then(|| (name.clone(), step_order_type_unknown(name, kind)))
    });
    problems.collect()
}

pub(crate) async fn run(node: &dyn Host, step: &Step) -> StepResult {
    let (call, reference, phone) = (step.call, step.reference.clone(), step.phone.clone());
    let (request, operation) = (&step.request, step.request.operation);
    let typed = Some(request.argument("number")).filter(|typed| !typed.is_empty());
    let mut number =
        typed.map(str::parse).transpose().map_err(|_| "that is no number of an order")?;
    if operation == OPEN {
        // A number that the customer gives is not verified, so it only says whom to call back.
        let given = Some(request.argument("phone"))
            .filter(|given| !given.is_empty() && *given != request.argument("caller"));
        let given = given.map(|given| node.in_force().config.numbering().rule().normal(given));
        let reporter = Reporter {
            phone: given.or_else(|| phone.clone()),
            call: call.map(|call| call.to_string()),
            conversation: conversation_of(step),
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
    if let Some(verb) =
        [(URGE, Verb::Urge), (RATE, Verb::Rate)].iter().find(|of| of.0 == operation).map(|of| of.1)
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
