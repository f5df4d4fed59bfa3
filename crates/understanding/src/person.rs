//! Recognises a request for a person by its meaning, for the wordings that [`crate::cues`] does not know.

use std::collections::HashMap;

use crate::classifier::Classifier;
use crate::embedding::Embedding;

/// By how much a request must lead. On the tuning sentences this finds 44 % without any cue, and mistakes 2 of 648 others.
const LEAD: f32 = 0.2;

/// A trained classifier.
#[derive(Clone, Debug)]
pub struct PersonRequests(Classifier);

impl PersonRequests {
    /// The built-in sentences, whose embeddings [`Self::train`] needs.
    pub fn texts_to_embed() -> impl Iterator<Item = String> {
        classes().into_iter().flatten()
    }

    /// `ordinary` are sentences that ask a bot for something else, such as its tasks' examples.
    #[must_use]
    pub fn train<'a>(
        ordinary: impl Iterator<Item = &'a String>,
        embeddings: &HashMap<String, Embedding>,
    ) -> Self {
        let mut classes = classes();
        classes[1].extend(ordinary.filter(|of| embeddings.contains_key(*of)).cloned());
        Self(Classifier::train_with(&classes, embeddings))
    }

    /// Whether this message is one.
    #[must_use]
    pub fn has(&self, text: &str, embedding: &Embedding) -> bool {
        let ranked = self.0.rank_with((text, Some(embedding)), false);
        matches!(ranked[..], [best, next] if best.class == 0 && best.score - next.score >= LEAD)
    }
}

fn classes() -> [Vec<String>; 2] {
    [include_str!("person/requests.txt"), include_str!("person/others.txt")]
        .map(|file| file.lines().skip(1).map(str::to_owned).collect())
}
