//! What happens to an order after it is placed: payment, delivery, returns, refunds and cancelling.
//!
//! Each action is checked against the order as it is, so two people who act at once cannot collect or refund too much.

use tandem_protocol::error::ErrorBody;
use tandem_protocol::words::word;
use tandem_store::{Failure, Transaction};
use tandem_work_orders::order::Ending;
use tandem_work_orders::sales::{self as work_order, Progress};

use crate::command::{ReturnedLine, SalesAction, given};
use crate::errors;
use crate::order::{self, SalesOrder, SalesState, decimal};
use crate::placing::check_lines;

pub(crate) fn act(tx: &Transaction<'_>, number: i64, action: SalesAction) -> Result<(), Failure> {
    let not_found = || errors::sales_order_not_found(number);
    let before = order::read(tx.db, number)?.ok_or_else(not_found)?;
    if let Some((id, role)) = tx.by
        && !work_order::is_visible(tx.db, number, (id, role.into()))?
    {
        return Err(not_found().into());
    }
    if !is_possible(&action, before.state) {
        return Err(errors::sales_state_wrong(number, word(&before.state), action.name()).into());
    }
    if matches!(action, SalesAction::Ship { .. } | SalesAction::Deliver)
        && work_order::awaits_review(tx.db, number)?
    {
        return Err(errors::sales_awaits_review(number).into());
    }
    let mut order = before.clone();
    work_order::record(tx, number, &change(&mut order, action, tx.at)?)?;
    Ok(order::save(tx, Some(&before), order)?)
}

fn is_possible(action: &SalesAction, state: SalesState) -> bool {
    use SalesState::{Delivered, Open, Shipped};
    match action {
        SalesAction::Pay { .. } | SalesAction::Refund { .. } => true,
        SalesAction::Ship { .. } | SalesAction::Deliver | SalesAction::SetAddress { .. } => {
            [Open, Shipped].contains(&state)
        }
        SalesAction::Return { .. } => [Shipped, Delivered].contains(&state),
        SalesAction::Cancel { .. } => state == Open,
    }
}

/// Changes the order, and returns what its work order is to record.
fn change(order: &mut SalesOrder, action: SalesAction, now: i64) -> Result<Progress, ErrorBody> {
    let step = |what, detail, text| Progress { what, detail, text, ..Progress::default() };
    Ok(match action {
        SalesAction::Pay { amount, method } => {
            if !(1..=order.balance).contains(&amount) {
                return Err(errors::sales_payment_invalid(decimal(order.balance.max(0))));
            }
            order.paid += amount;
            step("paid", decimal(amount), method.unwrap_or_default())
        }
        SalesAction::Refund { amount, method } => {
            if !(1..=-order.balance).contains(&amount) {
                return Err(errors::sales_refund_invalid(decimal((-order.balance).max(0))));
            }
            order.refunded += amount;
            step("refunded", decimal(amount), method.unwrap_or_default())
        }
        SalesAction::Ship { carrier, tracking } => {
            order.state = SalesState::Shipped;
            order.shipped.get_or_insert(now);
            let (carrier, tracking) = (carrier.unwrap_or_default(), tracking.unwrap_or_default());
            let shipped = step("shipped", String::new(), format!("{carrier} {tracking}"));
            Progress { fields: [("carrier", carrier), ("tracking", tracking)].into(), ..shipped }
        }
        SalesAction::Deliver => {
            (order.state, order.delivered) = (SalesState::Delivered, Some(now));
            Progress { what: "delivered", ending: Some(Ending::Finished), ..Progress::default() }
        }
        SalesAction::Return { lines, reason } => {
            let returned = step("goods-returned", take_back(order, &lines)?, required(&reason)?);
            let ending = (order.state == SalesState::Returned).then_some(Ending::Refused);
            Progress { ending, ..returned }
        }
        SalesAction::Cancel { reason } => {
            order.state = SalesState::Cancelled;
            let cancelled = step("cancelled", String::new(), required(&reason)?);
            Progress { ending: Some(Ending::Refused), ..cancelled }
        }
        SalesAction::SetAddress { address } => {
            let changed = step("readdressed", String::new(), address.clone());
            Progress { fields: [("address", address)].into(), ..changed }
        }
    })
}

/// Returns the lines in words.
fn take_back(order: &mut SalesOrder, lines: &[ReturnedLine]) -> Result<String, ErrorBody> {
    check_lines(lines.iter().map(|line| (&*line.product, line.quantity)))?;
    let mut words = Vec::new();
    for ReturnedLine { product, quantity } in lines {
        let Some(line) = order.lines.iter_mut().find(|line| line.product == *product) else {
            return Err(errors::sales_return_too_large(product, 0));
        };
        let left = line.quantity - line.returned;
        if *quantity > left {
            return Err(errors::sales_return_too_large(&line.name, left));
        }
        line.returned += quantity;
        words.push(format!("{quantity} × {}", line.name));
    }
    if order.kept().next().is_none() {
        order.state = SalesState::Returned;
    }
    Ok(words.join(", "))
}

fn required(reason: &str) -> Result<String, ErrorBody> {
    given(Some(reason)).map(str::to_owned).ok_or_else(errors::sales_reason_missing)
}
