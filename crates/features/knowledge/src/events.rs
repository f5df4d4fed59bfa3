//! The change events of articles.

use tandem_store::Rules as _;
use tandem_store::views::EventKind;

use crate::Knowledge;

const EVENTS: &[(&str, &str)] = &[
    ("save", "A draft was saved."),
    ("restore", "An older revision became the draft."),
    ("discard", "The draft was discarded."),
    ("submit", "The draft was submitted."),
    ("withdraw", "Its author has taken the draft back."),
    ("return", "The draft was returned to its author."),
    ("review", "The draft has passed its review."),
    ("approve", "The draft was approved."),
    ("publish", "A revision was published or scheduled."),
    ("expire", "The article's validity has ended."),
    ("archive", "The article was archived."),
    ("move", "The article was moved."),
    ("delete", "The article was deleted."),
    ("take-over", "Somebody else has taken over the editing lock."),
    ("suggest", "A reader has made a suggestion. `about` is 0 if it names no article."),
    ("answer", "A suggestion was answered."),
    ("import", "Articles were imported. `about` is 0."),
];

pub(crate) fn all() -> Vec<EventKind> {
    EventKind::changes(Knowledge::NAME, EVENTS)
}
