//! Orders that a queue gives to one person, beside calls and conversations: for reviewing, or for calling back.
//!
//! Being given an order is being asked first. It changes no right, and whoever else may do it still can.

use tandem_center::task::{Ask, Medium, Moved, TaskId, Whom};
use tandem_center::{AgentId, Millis, QueueId};
use tandem_store::events::Audience;
use tandem_store::{Transaction, tasks};

use super::order::WorkOrder;
use super::update::Step;
use crate::settings::{Office, OrderType};

/// Asks for a person, or for none any more, if an order has come to another office.
pub(super) fn follow(
    tx: &Transaction<'_>,
    (before, order): (Option<&WorkOrder>, &WorkOrder),
    kind: &OrderType,
) -> rusqlite::Result<()> {
    if before.is_some_and(|before| before.state == order.state) {
        return Ok(());
    }
    let queues = [(Office::Reviewer, &kind.review_queue), (Office::Agent, &kind.call_back_queue)];
    let queue = queues
        .into_iter()
        .find(|of| Some(of.0) == order.holder())
        .and_then(|of| QueueId::parse(of.1.as_ref()?.as_str()).ok());
    let (since, ticket, needs) = (Millis(tx.at as u64), tx.index as u64, Default::default());
    let ask = queue.map(|queue| Ask {
        queue,
        medium: Medium::Order,
        priority: order.major.into(),
        needs,
        since,
        ticket,
        whom: Whom::Anybody,
    });
    tx.request_routing(TaskId::Order(order.number), ask.as_ref())
}

pub(super) fn moved(tx: &Transaction<'_>, number: i64, moved: &Moved) -> Step {
    let asked = moved.holder.iter().map(ToString::to_string).collect();
    Ok(tx.publish(number, "given", &Audience { asked, ..Audience::default() })?)
}

/// Whether the order was given to this person, who has not opened it since.
pub(crate) fn is_offered_to(
    db: &rusqlite::Connection,
    number: i64,
    person: &str,
) -> rusqlite::Result<bool> {
    Ok(tasks::asked(db, TaskId::Order(number))?.is_some_and(|(ask, holder)| {
        holder.as_deref() == Some(person) && !matches!(ask.whom, Whom::Held(_))
    }))
}

/// Who opens what they were given keeps it.
pub(super) fn looked_at(tx: &Transaction<'_>, number: i64) -> rusqlite::Result<()> {
    let Some((ask, Some(holder))) = tasks::asked(tx.db, TaskId::Order(number))? else {
        return Ok(());
    };
    let Some(agent) = AgentId::parse(&holder).ok().filter(|_| tx.person() == Some(&holder)) else {
        return Ok(());
    };
    tx.request_routing(TaskId::Order(number), Some(&Ask { whom: Whom::Held(agent), ..ask }))
}
