//! A `bot` step with its tasks, ready to take turns.

use std::collections::HashMap;
use std::hash::{DefaultHasher, Hash as _, Hasher as _};
use std::sync::Arc;

use tandem_center::flow::{
    BOT_LANGUAGE, BotInput, BotStep, Flow, ReplyStep, SlotKind, Step, Task, Variables, Wording,
};
use tandem_understanding::classifier::Classifier;
use tandem_understanding::danger::Detector;
use tandem_understanding::embedding::Embedding;
use tandem_understanding::person::PersonRequests;
use tandem_understanding::subjects::Subjects;
use tandem_understanding::values::mask_secrets;

use crate::turn::Turn;
use crate::{Outcome, Situation, TaskMatch, slots};

/// Making one trains its classifiers, so keep it for as long as the flow stays the same.
#[derive(Clone, Debug)]
pub struct Bot {
    pub(crate) flow: Arc<Flow>,
    pub(crate) step: BotStep,
    /// In the order of the step's tasks. A title counts as an example.
    examples: Vec<Vec<String>>,
    classifier: Classifier,
    /// For whole messages. Their clauses have no embeddings.
    with_embeddings: Option<(Classifier, PersonRequests)>,
    /// Those that its tasks name.
    pub(crate) subjects: Subjects,
    pub(crate) danger: Detector,
}

impl Bot {
    /// Nothing if the flow has no such `bot` step.
    #[must_use]
    pub fn new(flow: Arc<Flow>, step: &str) -> Option<Self> {
        let step = flow.bot(step)?;
        let of_task = |task: &Task| {
            task.examples.iter().cloned().chain(slots::all_languages(&task.title)).collect()
        };
        let examples: Vec<Vec<String>> =
            step.tasks.iter().map(|id| flow.task(id).map(of_task)).collect::<Option<_>>()?;
        let ordinary = step.tasks.iter().filter_map(|id| flow.task(id)).filter(|of| !of.urgent);
        let danger =
            Detector::with_ordinary(ordinary.flat_map(|of| &of.examples).map(String::as_str));
        let tasks = step.tasks.iter().filter_map(|id| flow.task(id));
        let choices = tasks.clone().flat_map(|of| &of.slots).flat_map(|of| &of.choices);
        let names = (choices.flat_map(|of| slots::all_languages(&of.label)))
            .chain(tasks.flat_map(|of| of.keywords.iter().cloned()));
        let subjects =
            Subjects::of(&Vec::from_iter(examples.concat().into_iter().chain(names)).join("\n"));
        let (classifier, with_embeddings) = (Classifier::train(&examples), None);
        Some(Self { flow, step, examples, classifier, with_embeddings, subjects, danger })
    }

    /// What [`Self::with_embeddings`] needs.
    #[must_use]
    pub fn examples_to_embed(&self) -> Vec<String> {
        let of_tasks = Classifier::texts_to_embed(&self.examples);
        of_tasks.into_iter().chain(PersonRequests::texts_to_embed()).collect()
    }

    /// The same bot, which also understands [`Situation::embedding`].
    #[must_use]
    pub fn with_embeddings(&self, embeddings: &HashMap<String, Embedding>) -> Self {
        let person = PersonRequests::train(self.examples.iter().flatten(), embeddings);
        let with_embeddings = Some((Classifier::train_with(&self.examples, embeddings), person));
        Self { with_embeddings, ..self.clone() }
    }

    /// The customer's words without secrets, if there are any.
    #[must_use]
    pub fn text_to_embed(&self, input: &BotInput) -> Option<String> {
        let (BotInput::Entered { text } | BotInput::Said { text, .. }) = input else { return None };
        text.contains(char::is_alphabetic).then(|| self.masked(text))
    }

    /// The reaction to an input. The same input in the same situation gets the same one.
    #[must_use]
    pub fn turn(&self, input: &BotInput, situation: Situation<'_>) -> Outcome {
        Turn::new(self, situation).take(input)
    }

    /// The tasks that can start at this step.
    pub fn tasks(&self) -> impl Iterator<Item = (&str, &Task)> {
        self.step.tasks.iter().filter_map(|id| Some((id.as_str(), self.flow.task(id)?)))
    }

    /// The text without a secret that the customer has given unasked.
    #[must_use]
    pub fn masked(&self, text: &str) -> String {
        let secrets =
            self.tasks().flat_map(|(_, task)| &task.slots).filter(|of| of.kind == SlotKind::Secret);
        mask_secrets(text, &secrets.map(|slot| slots::field(slot, None)).collect::<Vec<_>>())
    }

    pub(crate) fn has_tasks(&self) -> bool {
        !self.step.tasks.is_empty()
    }

    pub(crate) fn allows(&self, task: &str) -> bool {
        self.step.tasks.iter().any(|id| id == task)
    }

    /// Any task of the flow: one may end at another `bot` step than it began at.
    pub(crate) fn task(&self, id: &str) -> Option<&Task> {
        self.flow.task(id)
    }

    pub(crate) fn reply(&self, step: &str) -> Option<&ReplyStep> {
        if let Step::Reply(reply) = self.flow.step(step)? { Some(reply) } else { None }
    }

    /// Whether the step asks a web service or a feature, and changes nothing.
    pub(crate) fn looks_up(&self, step: &str) -> bool {
        self.flow.step(step).is_some_and(|step| {
            matches!(step, Step::Http(_) | Step::Feature(_)) && !step.changes_something()
        })
    }

    /// Whether a text needs a field that a web service has left out.
    pub(crate) fn lacks_result(
        &self,
        text: &Wording,
        language: &str,
        variables: &Variables,
    ) -> bool {
        let mut names = text
            .0
            .get(language)
            .or(text.0.values().next())
            .into_iter()
            .flat_map(|of| of.variables());
        let is_result = |name: &str| {
            self.flow
                .steps
                .values()
                .any(|of| matches!(of, Step::Http(http) if http.save.contains_key(name)))
        };
        names.any(|name| variables.get(name) == Some("") && is_result(name))
    }

    /// Changes when an edit may have given a key or a confirmation another meaning.
    pub(crate) fn fingerprint(&self) -> u64 {
        let mut hasher = DefaultHasher::new();
        for (id, task) in self.tasks() {
            (id, task.key).hash(&mut hasher);
            for slot in &task.slots {
                let values = slot.choices.iter().map(|of| of.value.clone());
                slots::all_languages(&slot.label).chain(values).for_each(|of| of.hash(&mut hasher));
            }
        }
        hasher.finish()
    }

    pub(crate) fn only_enqueues(&self, task: &str) -> bool {
        matches!(
            self.task(task).and_then(|of| self.flow.step(&of.step)),
            Some(Step::Enqueue { .. })
        )
    }

    /// Whether the task only changes the language of a call.
    pub(crate) fn switches_language(&self, task: &Task) -> bool {
        matches!(self.flow.step(&task.step), Some(Step::Set { variables, .. }) if variables.contains_key(BOT_LANGUAGE))
    }

    pub(crate) fn means_person(&self, text: &str, embedding: Option<&Embedding>) -> bool {
        let known = self.with_embeddings.as_ref().zip(embedding);
        known.is_some_and(|((_, requests), embedding)| requests.has(text, embedding))
    }

    /// The three nearest tasks, the best first.
    pub(crate) fn rank(
        &self,
        (text, embedding): (&str, Option<&Embedding>),
        is_spoken: bool,
    ) -> Vec<TaskMatch> {
        let ranked = match self.with_embeddings.as_ref().filter(|_| embedding.is_some()) {
            Some((classifier, _)) => classifier.rank_with((text, embedding), is_spoken),
            None => self.classifier.rank(text, is_spoken),
        };
        (ranked.into_iter().take(3))
            .map(|of| TaskMatch {
                task: self.step.tasks[of.class].clone(),
                score: of.score,
                is_example: of.is_example,
                fit: of.fit,
                example: self.examples[of.class].get(of.example).cloned().unwrap_or_default(),
            })
            .collect()
    }
}
