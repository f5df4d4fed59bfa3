//! What a bot says in every call, so that it can be rendered before the first.

use tandem_center::flow::Variables;

use crate::turn::language_of_tag;
use crate::{Bot, slots, words};

impl Bot {
    /// The prompts that are the same in every call, and the fixed parts of the others, the most used first.
    #[must_use]
    pub fn fixed_lines(&self, language: &str) -> Vec<String> {
        let (language, unset) = (language_of_tag(language), Variables::default());
        let replies = self.flow.steps.keys().filter_map(|step| self.reply(step));
        let texts =
            [&self.step.greeting].into_iter().chain(replies.flat_map(|of| [&of.text, &of.offer]));
        let texts = texts.filter_map(|text| text.0.get(language).or(text.0.values().next()));
        let mut lines: Vec<_> =
            texts.map(|text| text.render_with(&unset, |_, to| to.push_str("{}"))).collect();
        for (_, task) in self.tasks() {
            let title = task.title.render(language, &unset);
            lines.extend(task.slots.iter().map(|slot| slots::question(slot, language, &unset)));
            lines.extend(
                [words::CONFIRM, words::BACK_TO, words::OFFER_TASK]
                    .map(|of| words::fill(of, language, &[&title])),
            );
            let labels = task
                .slots
                .iter()
                .flat_map(|slot| slot.choices.iter().map(|of| &of.label).chain([&slot.label]));
            lines.extend(labels.map(|of| of.render(language, &unset)).chain([title]));
        }
        lines.extend(words::SENTENCES.iter().map(|of| words::fill(*of, language, &[])));
        let patterns = [
            words::OWN_NUMBER,
            words::PRESS,
            words::LENGTH,
            words::LENGTH_GIVEN,
            words::RANGE,
            words::CHOICES,
        ];
        lines.extend(patterns.map(|of| words::fill(of, language, &["{}"; 2])));
        let parts = lines.iter().flat_map(|line| line.split("{}"));
        parts
            .filter(|of| of.contains(char::is_alphanumeric))
            .map(|of| of.trim().to_owned())
            .collect()
    }
}
