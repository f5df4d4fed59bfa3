//! A stand-in for the step `order`, which the feature `work-orders` declares.

use tandem_center::flow::{Operation, StepKind, StepVerb};

tandem_center::flow_step!(StepKind {
    name: "order",
    verbs: &[
        StepVerb { optional: &["number"], ..StepVerb::of(Operation::new("find", 1)) },
        StepVerb {
            optional: &["number"],
            changes_something: true,
            ..StepVerb::of(Operation::new("urge", 2))
        },
        StepVerb {
            required: &["value"],
            optional: &["number"],
            changes_something: true,
            ..StepVerb::of(Operation::new("rate", 3))
        },
        StepVerb {
            required: &["type", "text"],
            optional: &["phone"],
            table: Some("fields"),
            changes_something: true,
            ..StepVerb::of(Operation::new("open", 4))
        },
    ],
    sets: &["order_number", "order_state", "order_due", "order_answer"],
    has_save: false,
});
