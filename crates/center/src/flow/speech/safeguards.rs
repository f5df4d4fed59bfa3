//! What keeps a caller from being hung up on, or stuck with a machine, whatever the flow says. Since version 6.

use super::{Expect, HEARD, Meaning, Speech, SpokenTurn, words};
use crate::flow::{
    Action, Again, Collect, Flow, IvrResult, Menu, Position, STEPS_MAX, Step, StepName, Variables,
};

impl Flow {
    /// In a flow that listens, prompts for keys also listen for a request for a person.
    #[must_use]
    pub fn safeguarded(
        &self,
        position: &Position,
        action: Action,
        variables: &Variables,
    ) -> Action {
        let Some(speech) = &self.speech else { return action };
        if let Action::Collect { prompts, .. } | Action::Play { prompts, barge_in: true } = &action
            && let Some(Step::Menu(_) | Step::Collect(_) | Step::Play { .. }) =
                self.step(&position.step)
            && speech.person.is_some()
        {
            let language = speech.language.render(variables);
            return Action::Listen(Box::new(SpokenTurn {
                prompts: prompts.clone(),
                phrases: speech.common_phrases(words::of(&language)),
                language,
                expect: Expect::Choice,
                only_phrases: true,
                fallback: action,
            }));
        }
        action
    }

    /// This step, or the way to a person if the step would only hang up.
    pub(in crate::flow) fn or_person<'a>(&'a self, target: &'a StepName) -> &'a StepName {
        let person = self.speech.as_ref().and_then(|speech| speech.person.as_ref());
        person
            .filter(|person| self.only_hangs_up(target) && !self.only_hangs_up(person))
            .unwrap_or(target)
    }

    /// Whether nothing but announcements lies between this step and the end of the call.
    fn only_hangs_up(&self, from: &StepName) -> bool {
        let steps = std::iter::successors(self.step(from), |step| {
            let (Step::Play { next, .. } | Step::Set { next, .. }) = step else { return None };
            self.step(next)
        });
        steps.take(STEPS_MAX).any(|step| matches!(step, Step::HangUp { .. }))
    }
}

impl Speech {
    /// [`Self::meaning`], but misses do not end the call.
    pub(in crate::flow) fn safe_meaning(
        &self,
        (flow, step): (&Flow, &Step),
        position: &Position,
        result: IvrResult,
        (variables, version): (&mut Variables, u8),
    ) -> Meaning {
        let meaning = self.meaning(step, position, result, (variables, version));
        let (Step::Menu(Menu { listen, .. }) | Step::Collect(Collect { listen, .. })) = step else {
            return meaning;
        };
        let has_stopped_trying = matches!(meaning, Meaning::Keys(IvrResult::NoInput))
            && position.again != Again::NoInput
            && variables.get(HEARD).is_some();
        let is_last = listen.retries > 0 && position.attempt >= listen.retries;
        if is_last && (has_stopped_trying || matches!(meaning, Meaning::Invalid)) {
            return Meaning::Go(flow.or_person(&listen.on_failure).clone());
        }
        meaning
    }
}
