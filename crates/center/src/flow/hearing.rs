//! How much of a flow its listener has heard, for the outcome of an agentless call.
//!
//! Only calls with the variable [`WATCHED`] are followed, and campaigns set that from version 6 on.

use std::collections::BTreeSet;

use super::{Flow, HangUpCause, IvrResult, Next, Operation, Step, StepName, Variables};

/// The variable that names the flow to follow. Messages for machines are other flows.
pub const WATCHED: &str = "_watched_flow";

/// The variable that holds [`NOT_HEARD`], [`PARTIAL`] or [`COMPLETE`]. A flow that declares it sets it itself.
pub const HEARING: &str = "_hearing";

/// The variable that is not empty if the first prompt could not be played, and the listener has not reacted since.
pub const UNPLAYED: &str = "_unplayed";

/// The first prompt has not ended.
pub const NOT_HEARD: &str = "not-heard";

/// The first prompt has ended, and more is to come.
pub const PARTIAL: &str = "partial";

/// The flow has ended, or its last question is over.
pub const COMPLETE: &str = "complete";

/// Makes a transition from the step that has ended, if any, and notes how far that takes the listener.
pub(super) fn follow(
    flow: &Flow,
    (ended, result): (Option<&Step>, IvrResult),
    variables: &mut Variables,
    transition: impl FnOnce(IvrResult, &mut Variables) -> Next,
) -> Next {
    if variables.get(WATCHED) != Some(&*flow.name) {
        return transition(result, variables);
    }
    let is_prompt = matches!(ended, Some(Step::Play { .. } | Step::Menu(_) | Step::Collect(_)));
    let has_reacted = matches!(result, IvrResult::Digits { .. } | IvrResult::Heard(_));
    let is_first = variables.get(HEARING) == Some(NOT_HEARD);
    if is_prompt && is_first && matches!(result, IvrResult::Failed { .. }) {
        variables.set(UNPLAYED, "yes");
    } else if has_reacted && variables.get(UNPLAYED).is_some() {
        variables.set(UNPLAYED, "");
    }
    let next = transition(result, variables);
    if flow.variables.contains_key(HEARING) {
        return next;
    }
    if is_complete(flow, ended, &next) {
        variables.set(HEARING, COMPLETE);
    } else if is_first && (is_prompt || has_reacted) {
        variables.set(HEARING, PARTIAL);
    }
    next
}

fn is_complete(flow: &Flow, ended: Option<&Step>, next: &Next) -> bool {
    match next {
        // What an outside program says is unknown, and hanging up is how a recorded message ends.
        Next::Act(position, _) => {
            let step = flow.step(&position.step);
            matches!(step, Some(Step::Stream(_) | Step::Service { .. } | Step::Record(_)))
                || ended.is_some_and(asks) && !can_ask(flow, &position.step)
        }
        Next::HangUp { cause, .. } => *cause != HangUpCause::Failure,
        Next::Enqueue { .. } | Next::Transfer { .. } | Next::CallBack { .. } => true,
    }
}

fn asks(step: &Step) -> bool {
    matches!(step, Step::Menu(_) | Step::Collect(_))
        || matches!(step, Step::Feature(step) if step.operation == Operation::BOT)
}

/// Whether this step, or any that may follow it, asks something.
fn can_ask(flow: &Flow, from: &StepName) -> bool {
    let (mut seen, mut open) = (BTreeSet::new(), vec![from]);
    while let Some(name) = open.pop() {
        let Some(step) = flow.step(name).filter(|_| seen.insert(name)) else { continue };
        if asks(step) {
            return true;
        }
        open.extend(step.targets());
    }
    false
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::flow::{Context, resume, start_after};

    #[test]
    fn a_flow_is_complete_after_its_last_question_unless_it_decides_itself() {
        let steps = "[steps]
            hello = { do = 'play', prompts = 'Hello', next = 'ask' }
            ask = { do = 'menu', prompts = 'Well?', choices = { 1 = 'bye' }, on_failure = 'bye' }
            bye = { do = 'play', prompts = 'Bye', next = 'end' }
            end = { do = 'hang_up' }";
        for (name, declared, expected) in [
            ("survey", "", [PARTIAL, PARTIAL, COMPLETE]),
            ("survey", "_hearing = 'not-heard'", [NOT_HEARD; 3]),
            ("screening", "", [NOT_HEARD; 3]),
        ] {
            let text = format!("start = 'hello'\n[variables]\n{declared}\n{steps}");
            let flow = Flow::parse(name, &text).unwrap();
            let mut variables = Variables::default();
            variables.set(WATCHED, "survey");
            variables.set(HEARING, NOT_HEARD);
            let rated = &mut vec![];
            let mut next = start_after(
                &flow,
                &mut variables,
                Context { open: &|_| true, rated, warnings: None },
            );
            assert_eq!(variables.get(HEARING), Some(NOT_HEARD));
            let key = IvrResult::Digits { digits: "1".into() };
            let states = [IvrResult::Finished, IvrResult::NoInput, key].map(|result| {
                let Next::Act(position, _) = &next else { panic!("{next:?}") };
                let context = Context { open: &|_| true, rated, warnings: None };
                next = resume(&flow, position, result, &mut variables, context);
                variables.get(HEARING).unwrap().to_owned()
            });
            assert_eq!(states, expected);
        }
    }
}
