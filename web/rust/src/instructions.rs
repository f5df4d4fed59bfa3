//! Short ways to say what services say most.

use std::collections::BTreeMap;

use crate::News;
use crate::protocol::{Do, EventView, Prompt, WhatNext};

impl Prompt {
    /// Text to be spoken in English.
    #[must_use]
    pub fn text(text: &str) -> Self {
        Self { text: Some(text.to_owned()), ..Self::none() }
    }

    /// Text to be spoken character by character.
    #[must_use]
    pub fn spelled(text: &str) -> Self {
        Self { spell: Some(text.to_owned()), ..Self::none() }
    }

    /// A file in the node's folder of prompts.
    #[must_use]
    pub fn file(name: &str) -> Self {
        Self { file: Some(name.to_owned()), ..Self::none() }
    }

    /// The same text in this language.
    #[must_use]
    pub fn in_language(self, language: &str) -> Self {
        Self { language: Some(language.to_owned()), ..self }
    }

    fn none() -> Self {
        Self { file: None, language: None, spell: None, text: None }
    }
}

impl Do {
    /// Plays a prompt to a caller; a key ends it.
    #[must_use]
    pub fn play(call: &str, prompt: Prompt) -> Self {
        Self::Play { call: call.to_owned(), prompts: vec![prompt], barge_in: None }
    }

    /// Asks a caller for at most so many digits, ended by `#`.
    #[must_use]
    pub fn collect(call: &str, prompt: Prompt, digits_max: u16) -> Self {
        Self::Collect {
            call: call.to_owned(),
            prompts: vec![prompt],
            digits_max,
            terminator: None,
            first_digit_ms: None,
            between_digits_ms: None,
            barge_in: None,
        }
    }

    /// Lets a caller wait for an agent, who is shown `data`.
    #[must_use]
    pub fn enqueue(call: &str, queue: &str, data: BTreeMap<String, String>) -> Self {
        Self::Enqueue { call: call.to_owned(), queue: queue.to_owned(), priority: None, data }
    }
}

impl News {
    /// For services: the calls that wait for what is next, by a snapshot or by events.
    #[must_use]
    pub fn asked(&self) -> Vec<&WhatNext> {
        match self {
            Self::Snapshot(snapshot) => snapshot.asked.iter().collect(),
            Self::Events(events) => {
                let asked = events.events.iter().filter_map(|event| {
                    if let EventView::Asked(asked) = event { Some(asked) } else { None }
                });
                asked.collect()
            }
            Self::Connected { .. }
            | Self::Disconnected { .. }
            | Self::AlarmRaised(_)
            | Self::AlarmCleared(_)
            | Self::Changes(_)
            | Self::Over { .. } => Vec::new(),
        }
    }
}
