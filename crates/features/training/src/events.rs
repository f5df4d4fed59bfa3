//! The change events of training.

use tandem_store::Rules as _;
use tandem_store::views::EventKind;

use crate::Learning;

const EVENTS: &[(&str, &str)] = &[
    ("set-up", "A question bank, course, exam or plan has changed."),
    ("started", "An exam attempt has begun."),
    ("handed-in", "An attempt was submitted, or its time has ended."),
    ("marked", "A trainer has marked an attempt."),
    ("given-back", "An attempt no longer counts."),
    ("expired", "The certificate of an attempt has expired."),
    ("revoked", "The certificate of an attempt was revoked."),
];

pub(crate) fn all() -> Vec<EventKind> {
    EventKind::changes(Learning::NAME, EVENTS)
}
