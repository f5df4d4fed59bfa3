//! Sentence embeddings: vectors that are near each other if their sentences mean the same. The speech process computes them.

use std::sync::Arc;

/// Unrelated sentences about one business have about this cosine.
const UNRELATED: f32 = 0.38;

/// What the cosine counts beside a score by words. Both were chosen on the tuning questions: docs/reference/benchmarks.md.
const WEIGHT: f32 = 1.6;

/// A vector of length 1. Its clones share the numbers.
#[derive(Clone, Debug, PartialEq)]
pub struct Embedding(Arc<[f32]>);

impl Embedding {
    /// Scales the numbers to length 1. None if they have no direction.
    #[must_use]
    pub fn new(numbers: &[f32]) -> Option<Self> {
        let length = numbers.iter().map(|of| of * of).sum::<f32>().sqrt();
        length.is_normal().then(|| Self(numbers.iter().map(|of| of / length).collect()))
    }

    /// The direction of their mean. None if there are none.
    pub fn mean<'a>(all: impl IntoIterator<Item = &'a Self>) -> Option<Self> {
        let mut sum = Vec::new();
        for one in all {
            sum.resize(one.0.len(), 0.0);
            sum.iter_mut().zip(&*one.0).for_each(|(sum, number)| *sum += number);
        }
        Self::new(&sum)
    }

    /// From -1 to 1.
    #[must_use]
    pub fn cosine(&self, other: &Self) -> f32 {
        // Separate sums let the compiler use vector instructions.
        let mut sums = [0.0; 16];
        for (ours, theirs) in self.0.chunks(sums.len()).zip(other.0.chunks(sums.len())) {
            sums.iter_mut().zip(ours.iter().zip(theirs)).for_each(|(sum, (a, b))| *sum += a * b);
        }
        sums.iter().sum()
    }

    /// What a sentence's meaning adds to its score for a task or an article with this mean, or takes from it. Both get the same
    /// measure, which makes their scores comparable.
    #[must_use]
    pub fn bonus(&self, mean: &Self) -> f32 {
        WEIGHT * (self.cosine(mean) - UNRELATED)
    }
}
