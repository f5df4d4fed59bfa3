//! What each desk shows is true: it offers exactly the commands that `apply` takes, and its voices are those on the wire.

use std::collections::BTreeSet;

use crate::desk_view::{Action, Customer, DeskView, Recording};
use crate::{AgentCommand, AgentId, Call, Center, CommandId, Hears, Reply};

/// The commands that the actions stand for. Those with a number go to `number`.
fn orders(call: &Call, person: &AgentId, number: &str) -> Vec<(Action, AgentCommand)> {
    let (parties, _) = call.conversation().unwrap_or_default();
    let other = parties.iter().copied().find(|leg| Some(*leg) != call.leg_of(person));
    let supervised = call.supervision.as_ref().map(|supervision| supervision.of.clone());
    let (call, to) = (call.id, || number.into());
    let mut orders = vec![
        (Action::Accept, AgentCommand::AcceptOffer { call }),
        (Action::Decline, AgentCommand::DeclineOffer { call }),
        (Action::Deflect, AgentCommand::Deflect { call, to: to() }),
        (Action::HangUp, AgentCommand::HangUp { call }),
        (Action::Hold, AgentCommand::Hold { call }),
        (Action::Retrieve, AgentCommand::Retrieve { call }),
        (Action::Mute, AgentCommand::Mute { call, muted: true }),
        (Action::Unmute, AgentCommand::Mute { call, muted: false }),
        (Action::SendKeys, AgentCommand::SendKeys { call, keys: "1".into() }),
        (Action::PauseRecording, AgentCommand::PauseRecording { call, paused: true }),
        (Action::ResumeRecording, AgentCommand::PauseRecording { call, paused: false }),
        (Action::Consult, AgentCommand::Consult { call, to: to() }),
        (Action::Alternate, AgentCommand::Alternate { call }),
        (Action::Reconnect, AgentCommand::Reconnect { call }),
        (Action::Conference, AgentCommand::Conference { call }),
        (Action::Transfer, AgentCommand::Transfer { call, to: Some(to()) }),
        (Action::CompleteTransfer, AgentCommand::Transfer { call, to: None }),
        (Action::Park, AgentCommand::Park { call }),
    ];
    orders.extend(other.map(|leg| (Action::DropParty, AgentCommand::DropParty { call, leg })));
    orders.extend(supervised.map(|of| (Action::TakeOver, AgentCommand::TakeOver { of })));
    orders
}

/// The actions that a copy of the state carries out.
fn possible(center: &Center, call: &Call, person: &AgentId, number: &str) -> BTreeSet<Action> {
    let id = CommandId::new("audit", center.index()).expect("it is a name");
    let is_done = |order: AgentCommand| {
        let command = order.by(person.clone(), id.clone());
        let outcome = center.clone().apply_alike(center.index() + 1, center.at(), command);
        outcome.is_ok_and(|outcome| outcome.reply != Reply::Already)
    };
    let orders = orders(call, person, number).into_iter();
    orders.filter_map(|(action, order)| is_done(order).then_some(action)).collect()
}

/// Whether the view agrees with what the node is told to play and record.
fn agrees_with_wire(call: &Call, person: &AgentId, view: &DeskView) -> bool {
    let wants = call.wants();
    let me = call.leg_of(person).filter(|leg| call.legs[leg].state.is_answered());
    let heard = me.iter().flat_map(|me| wants.media[me].voices()).collect::<BTreeSet<_>>();
    let hears_me = |leg| wants.media[leg].voices().any(|voice| Some(voice) == me);
    let of_customer = call.customer_leg.and_then(|leg| wants.media.get(&leg));
    let is_on_hold = of_customer == Some(&Hears::Music);
    view.hears == heard
        && view.heard_by.iter().all(hears_me)
        && (view.recording == Recording::On)
            == (wants.record.is_some() && call.conversation().is_some())
        && (!is_on_hold || view.customer != Some(Customer::Connected))
}

/// Everything that a desk shows wrongly. `number` must lead to a SIP address. It copies the state for each action, so it is
/// for tests and simulations.
#[must_use]
pub fn check_desks(center: &Center, number: &str) -> Vec<String> {
    let mut faults = Vec::new();
    for agent in center.agents().filter(|agent| center.config_of(&agent.id).is_some()) {
        let Some(call) = agent.state.call().and_then(|id| center.call(id)) else { continue };
        let (person, id) = (&agent.id, call.id);
        let Some(view) = call.desk_view(person) else {
            faults.push(format!("{person} is in call {id}, and has no view of it"));
            continue;
        };
        let possible = possible(center, call, person, number);
        if view.actions != possible {
            faults.push(format!(
                "{person} is shown {:?} in call {id}, and can {possible:?}",
                view.actions
            ));
        }
        if !agrees_with_wire(call, person, &view) {
            faults.push(format!(
                "{person} is shown {view:?} in call {id}, which wants {:?}",
                call.wants()
            ));
        }
    }
    faults
}
