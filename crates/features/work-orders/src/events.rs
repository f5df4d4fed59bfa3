//! The change events of work orders.

use tandem_store::views::EventKind;

use crate::order::SUBJECT;

const EVENTS: &[(&str, &str)] = &[
    ("open", "An order was created."),
    ("review", "A new order has passed its review."),
    ("approve", "A major order was approved."),
    ("assign", "The order was assigned to a unit."),
    ("sign", "The unit has accepted the order."),
    ("advance", "The order has moved to another stage."),
    ("reply", "The unit has replied."),
    ("accept", "The reply was accepted as the answer."),
    ("answer", "The order was answered at once."),
    ("call", "A call back was noted."),
    ("rate", "The caller has rated the answer."),
    ("redo", "The order was sent back to its unit."),
    ("return", "The unit has returned the order."),
    ("retract", "The order was taken from its unit."),
    ("extend", "The unit has asked for more time."),
    ("grant", "More time was granted."),
    ("deny", "More time was denied."),
    ("note", "A note or a file was added."),
    ("edit", "The order was edited."),
    ("merge", "The order was merged into another one."),
    ("unmerge", "A merge was undone."),
    ("joined", "Another order was merged into this one."),
    ("left", "A merged order was taken out of this one."),
    ("split", "The order was split into parts."),
    ("gathered", "All parts of the order are closed."),
    ("reveal", "The reporter was revealed to the unit."),
    ("refuse", "The order was refused."),
    ("close", "The order was closed."),
    ("reopen", "The order was opened again."),
    ("urged", "Somebody has sent a reminder."),
    ("warning", "A deadline is near."),
    ("overdue", "A deadline has passed."),
    ("escalation", "The order is long overdue, or is a major one."),
    ("given", "A queue has given the order to an agent, or taken it back."),
    ("feedback", "A partner has answered."),
    ("withdrawn", "The partner that sent the order has withdrawn it."),
    ("undelivered", "A message to a partner could not be delivered."),
    ("orphaned", "The order's unit was removed from the configuration."),
    (
        "released",
        "The order's handler was suspended or removed, so its unit has to sign for it again.",
    ),
    ("deserted", "Nobody is left in the order's unit, so it has returned to the dispatcher."),
    ("recounted", "A new calendar has changed the due date."),
    ("erased", "The order's content was erased."),
    ("set-up", "Types, units or calendars have changed. `about` is 0."),
];

pub(crate) fn all() -> Vec<EventKind> {
    EventKind::changes(SUBJECT, EVENTS)
}
