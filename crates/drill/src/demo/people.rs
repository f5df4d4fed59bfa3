//! The people of the demonstration: customers who call, and colleagues who answer.
//!
//! All are made up and say so in their names. Their numbers belong to nobody: they are of the ranges
//! that regulators keep for films and books.

use super::voices::{self, Lines};

/// What stands behind every simulated name.
pub(super) const MARK: &str = "(simulated)";

/// Somebody who calls.
#[derive(Debug)]
pub(super) struct Customer {
    pub(super) name: &'static str,
    pub(super) number: &'static str,
    pub(super) lines: Lines,
}

/// Somebody who answers beside the person who looks.
#[derive(Debug)]
pub(super) struct Colleague {
    pub(super) id: &'static str,
    pub(super) name: &'static str,
    pub(super) queues: &'static [&'static str],
    /// How much they know about orders.
    pub(super) orders: u8,
    pub(super) lines: Lines,
}

const fn customer(name: &'static str, number: &'static str, lines: Lines) -> Customer {
    Customer { name, number, lines }
}

pub(super) const CUSTOMERS: [Customer; 15] = [
    customer("Maria Keller", "+442079460101", voices::LAMP),
    customer("James Carter", "+442079460102", voices::ADDRESS),
    customer("Emily Brooks", "+12025550103", voices::KETTLE),
    customer("Sofia Rossi", "+442079460104", voices::INVOICE),
    customer("Daniel Novak", "+12025550105", voices::PRESENT),
    customer("Grace Okafor", "+442079460106", voices::LAMP),
    customer("Tom Becker", "+442079460107", voices::PRESENT),
    customer("Hannah Lindt", "+12025550108", voices::KETTLE),
    customer("Julia Martin", "+442079460109", voices::INVOICE),
    customer("Peter Walsh", "+12025550110", voices::ADDRESS),
    customer("Lin Wei", "+442079460111", voices::LAMP),
    customer("Nora Haddad", "+442079460112", voices::KETTLE),
    customer("Samuel Adeyemi", "+12025550113", voices::PRESENT),
    customer("Clara Fischer", "+442079460114", voices::INVOICE),
    customer("Oliver Grant", "+12025550115", voices::ADDRESS),
];

const BOTH: &[&str] = &["orders", "support"];

pub(super) const COLLEAGUES: [Colleague; 5] = [
    Colleague { id: "ben", name: "Ben", queues: BOTH, orders: 60, lines: voices::HE },
    Colleague { id: "chen", name: "Chen", queues: BOTH, orders: 40, lines: voices::SHE },
    Colleague { id: "dora", name: "Dora", queues: &["support"], orders: 10, lines: voices::SHE },
    Colleague { id: "emil", name: "Emil", queues: &["support"], orders: 10, lines: voices::HE },
    Colleague { id: "fay", name: "Fay", queues: BOTH, orders: 30, lines: voices::SHE },
];

/// The name with the mark, as everybody sees it.
pub(super) fn marked(name: &str) -> String {
    format!("{name} {MARK}")
}
