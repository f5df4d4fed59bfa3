//! Who may do what with an order, and when. One table serves the entries and the buttons of the page.

use tandem_protocol::words::Role;

use super::order::{Ending, Extension, OrderState, WorkOrder};
use super::sales;
use super::setup::Setup;
use crate::settings::{Office, OrderStage, OrderType, Unit, Verb};

/// Somebody, with the units that they belong to now.
#[derive(Clone, Debug)]
pub(super) struct Person<'a> {
    role: Role,
    pub(super) units: Vec<&'a Unit>,
}

impl<'a> Person<'a> {
    pub(super) fn of(setup: &'a Setup, id: &str, role: Role) -> Self {
        Self {
            role,
            units: setup.units.iter().filter(|unit| unit.members().any(|of| of == id)).collect(),
        }
    }

    /// The offices that their role gives them for all types.
    pub(super) fn offices(&self) -> &'static [Office] {
        match self.role {
            Role::Service | Role::Handler => &[],
            Role::Agent => &[Office::Agent],
            Role::Supervisor | Role::Administrator => {
                &[Office::Agent, Office::Reviewer, Office::Dispatcher, Office::Approver]
            }
        }
    }

    pub(crate) fn is(&self, office: Office, order: &WorkOrder) -> bool {
        let gives = |unit: &&Unit| match office == Office::Unit {
            true => order.unit.as_deref() == Some(unit.id.as_str()),
            false => unit.offices.contains(&office) && unit.takes(&order.kind),
        };
        self.offices().contains(&office) || self.units.iter().any(gives)
    }

    pub(super) fn sees(&self, order: &WorkOrder) -> bool {
        Office::ALL.iter().any(|office| self.is(*office, order))
    }

    pub(crate) fn may(
        &self,
        verb: Verb,
        order: &WorkOrder,
        kind: &OrderType,
        knows_reporter: bool,
    ) -> bool {
        // Who does not see all of an order would write over the rest, or judge their own work.
        let is_blind = [Verb::Edit, Verb::Rate, Verb::Call].contains(&verb) && !knows_reporter;
        !is_blind && offices(verb, order, kind).iter().any(|office| self.is(*office, order))
    }
}

/// Who may use a verb.
pub(super) fn offices<'a>(verb: Verb, order: &WorkOrder, kind: &'a OrderType) -> &'a [Office] {
    use Office::{Agent, Approver, Dispatcher, Reviewer, Unit};
    if let Some(rule) = kind.rule.iter().find(|rule| rule.verb == verb) {
        return &rule.by;
    }
    match verb {
        Verb::Open | Verb::Answer | Verb::Edit | Verb::Call | Verb::Rate => &[Agent, Reviewer],
        Verb::Close if order.state == OrderState::Callback => &[Agent, Reviewer],
        Verb::Refuse if order.state == OrderState::Approval => &[Approver],
        Verb::Review | Verb::Refuse | Verb::Merge | Verb::Unmerge | Verb::Split => &[Reviewer],
        Verb::Accept | Verb::Redo | Verb::Close | Verb::Reopen => &[Reviewer],
        Verb::Approve | Verb::Reveal => &[Approver],
        Verb::Assign | Verb::Retract | Verb::Grant | Verb::Deny => &[Dispatcher],
        Verb::Sign | Verb::Return | Verb::Advance | Verb::Extend => &[Unit],
        // For a unit that answers by telephone or on paper.
        Verb::Reply => &[Unit, Dispatcher],
        Verb::Urge => &[Agent, Reviewer, Dispatcher, Approver],
        Verb::Note => Office::ALL,
    }
}

/// Whether the state of an order lets a verb be used.
pub(super) fn fits(verb: Verb, order: &WorkOrder, kind: &OrderType) -> bool {
    use OrderState::{
        Approval, Assigned, Callback, Closed, New, Replied, Split, Unassigned, Working,
    };
    let is = |states: &[OrderState]| states.contains(&order.state);
    let is_whole = order.parent.is_none();
    if order.source == sales::SOURCE && sales::RESERVED_VERBS.contains(&verb) {
        return false;
    }
    match verb {
        Verb::Open => false,
        Verb::Review => is(&[New]),
        Verb::Approve => is(&[Approval]),
        Verb::Answer => is(&[New, Unassigned]),
        Verb::Refuse => is(&[New, Approval, Unassigned]),
        Verb::Edit => !is(&[Split, Closed]),
        Verb::Split => is(&[New, Unassigned]) && is_whole,
        Verb::Merge => is(&[New, Approval, Unassigned, Assigned, Working, Replied]) && is_whole,
        Verb::Unmerge => order.merged_into.is_some(),
        Verb::Assign => is(&[Unassigned, Replied, Callback]),
        Verb::Sign => is(&[Assigned]),
        Verb::Return | Verb::Retract => order.is_with_unit(),
        Verb::Advance => order.is_with_unit() && next_stages(order, kind).next().is_some(),
        Verb::Extend => is(&[Working]) && kind.extension.is_some() && order.extension.is_none(),
        Verb::Grant | Verb::Deny => {
            order.is_with_unit() && order.extension == Some(Extension::Asked)
        }
        Verb::Reply => {
            let mut last = kind.stage.iter().filter(|stage| stage.last).peekable();
            order.is_with_unit()
                && (last.peek().is_none()
                    || last.any(|of| Some(of.id.as_str()) == order.stage.as_deref()))
        }
        Verb::Accept => is(&[Replied]),
        Verb::Redo => is(&[Replied, Callback]),
        Verb::Call => is(&[Callback]),
        Verb::Rate => {
            let is_answered = order.answered.is_some() && order.ending != Some(Ending::Refused);
            is(&[Callback]) || is_answered && is_whole && order.rating.is_none()
        }
        Verb::Urge => order.answered.is_none(),
        Verb::Note => true,
        Verb::Reveal => order.concealed && order.is_with_unit(),
        Verb::Close => !is(&[Split, Closed]),
        Verb::Reopen => is(&[Closed]) && order.merged_into.is_none(),
    }
}

pub(super) fn next_stages<'a>(
    order: &WorkOrder,
    kind: &'a OrderType,
) -> impl Iterator<Item = &'a OrderStage> {
    kind.stage.iter().filter(|stage| match &order.stage {
        Some(now) => stage.follows.iter().any(|of| of.as_str() == now),
        None => stage.follows.is_empty(),
    })
}
