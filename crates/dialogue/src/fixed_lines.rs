//! What a bot says in every call, so that it can be rendered before the first.

use tandem_center::flow::{Variables, Wording};

use crate::turn::language_of_tag;
use crate::words::{self, Words};
use crate::{Bot, slots};

const IN_MOST_TASKS: [Words; 5] = [
    words::HOW_CAN_I_HELP,
    words::ANYTHING_ELSE,
    words::GO_AHEAD,
    words::OR_KEYS,
    words::OWN_NUMBER,
];

/// What is said after a misunderstanding, besides whole sentences.
const IN_REPAIRS: [Words; 10] = [
    words::PRESS,
    words::LENGTH,
    words::LENGTH_GIVEN,
    words::RANGE,
    words::NOT_SERVED,
    words::AGREE,
    words::CHANGE,
    words::CANCEL,
    words::SKIP,
    words::MASKED,
];

impl Bot {
    /// The prompts that are the same in every call, and the fixed parts of the others, the most used first.
    #[must_use]
    pub fn fixed_lines(&self, language: &str) -> Vec<String> {
        let (language, unset) = (language_of_tag(language), Variables::default());
        let of_flow = |wording: &Wording| {
            let text = wording.0.get(language).or_else(|| wording.0.values().next())?;
            Some(text.render_with(&unset, |_, to| to.push_str("{}")))
        };
        let own = |of: &Words| words::fill(*of, language, &["{}"; 2]);
        let mut lines = Vec::from_iter(of_flow(&self.step.greeting));
        lines.extend(IN_MOST_TASKS.iter().map(own));
        let mut rare = Vec::new();
        for (_, task) in self.tasks() {
            let title = task.title.render(language, &unset);
            for slot in &task.slots {
                lines.push(
                    of_flow(&slot.ask).unwrap_or_else(|| slots::question(slot, language, &unset)),
                );
                lines.extend(of_flow(&slot.label));
                rare.extend(slot.choices.iter().filter_map(|of| of_flow(&of.label)));
            }
            lines.push(words::fill(words::CONFIRM, language, &[&title]));
            rare.extend(
                [words::BACK_TO, words::OFFER_TASK].map(|of| words::fill(of, language, &[&title])),
            );
            rare.push(title);
        }
        let replies = self.flow.steps.keys().filter_map(|step| self.reply(step));
        lines.extend(replies.flat_map(|of| [&of.text, &of.offer]).filter_map(of_flow));
        lines.extend(words::SENTENCES.iter().chain(&IN_REPAIRS).map(own));
        lines.extend(rare);
        let parts = lines.iter().flat_map(|line| line.split("{}"));
        parts
            .filter(|of| of.contains(char::is_alphanumeric))
            .map(|of| of.trim().to_owned())
            .collect()
    }
}
