//! What keeps a caller from being hung up on, or stuck with a machine, whatever the flow says. Since version 6.

use super::asking::GUESS;
use super::{Expect, HEARD, Meaning, Speech, SpokenTurn, Stage, words};
use crate::flow::{
    Action, Again, Collect, FeatureStep, Flow, IvrResult, Menu, Operation, Position, STEPS_MAX,
    Step, StepName, Variables,
};

impl Flow {
    /// In a flow that listens, prompts for keys also listen for a request for a person, and the bot learns when it is guessing.
    #[must_use]
    pub fn safeguarded(
        &self,
        position: &Position,
        mut action: Action,
        variables: &Variables,
    ) -> Action {
        let Some(speech) = &self.speech else { return action };
        if let (Action::Feature(request), Again::Spoken(_)) = (&mut action, &position.again) {
            request.save.insert(GUESS.to_owned(), format!("/{GUESS}"));
        }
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
    /// [`Self::meaning`], but neither a miss nor a doubtful goodbye ends the call.
    pub(in crate::flow) fn safe_meaning(
        &self,
        (flow, step): (&Flow, &Step),
        position: &Position,
        mut result: IvrResult,
        variables: &mut Variables,
    ) -> Meaning {
        let gives_up = |target: &StepName| {
            let is_better =
                |person: &&StepName| flow.only_hangs_up(target) && !flow.only_hangs_up(person);
            Meaning::Go(self.person.as_ref().filter(is_better).unwrap_or(target).clone())
        };
        if let Step::Feature(FeatureStep { operation: Operation::Bot, on_failure, .. }) = step {
            let answer =
                if let Again::Spoken(stage) = &position.again { stage.answer() } else { None };
            if let Some(answer) = answer.filter(|_| result == IvrResult::NoInput) {
                // Without an answer, the caller only hears the question whether there is more.
                let again =
                    Meaning::Stay(position.attempt, Stage::Answering { answer: String::new() });
                return if answer.is_empty() { gives_up(on_failure) } else { again };
            }
            if let IvrResult::Heard(said) = &mut result {
                said.phrase.take_if(|phrase| answer.is_none() && phrase == words::NO_MORE);
            }
        }
        let meaning = self.meaning(step, position, result, variables);
        if let Meaning::GiveUp(target) = &meaning {
            return gives_up(target);
        }
        let (Step::Menu(Menu { listen, .. }) | Step::Collect(Collect { listen, .. })) = step else {
            return meaning;
        };
        let has_stopped_trying = matches!(meaning, Meaning::Keys(IvrResult::NoInput))
            && position.again != Again::NoInput
            && variables.get(HEARD).is_some();
        let is_last = listen.retries > 0 && position.attempt >= listen.retries;
        if is_last && (has_stopped_trying || matches!(meaning, Meaning::Invalid)) {
            return gives_up(&listen.on_failure);
        }
        meaning
    }
}

impl Stage {
    /// The article that the bot reads out.
    fn answer(&self) -> Option<&str> {
        match self {
            Self::Answering { answer } | Self::Guessing { answer, .. } => Some(answer),
            Self::Confirming { .. } | Self::Searching { .. } | Self::Missed { .. } => None,
        }
    }
}
