//! The embeddings' part of the classifier: a radial kernel beside the linear one of the words.
//!
//! Unlike 384 more linear features, it fades away from the examples, so an off-topic sentence still scores about 0.

use crate::embedding::Embedding;

/// What the kernel counts beside the words, and how fast it fades.
const WEIGHT: f32 = 1.5;
const FADING: f32 = 2.0;

/// The rows of the training that have an embedding, and the kernel between any two of them.
#[derive(Debug, Default)]
pub(super) struct Kernel {
    /// For each row of the training, its place among `embeddings`.
    places: Vec<Option<usize>>,
    pub(super) embeddings: Vec<Embedding>,
    values: Vec<f32>,
}

impl Kernel {
    pub(super) fn new(rows: impl Iterator<Item = Option<Embedding>>) -> Self {
        let mut kernel = Self::default();
        for row in rows {
            kernel.places.push(row.is_some().then_some(kernel.embeddings.len()));
            kernel.embeddings.extend(row);
        }
        let all = &kernel.embeddings;
        kernel.values = all.iter().flat_map(|one| between(one, all)).collect();
        kernel
    }

    /// A row's place, and its kernel with every embedding.
    pub(super) fn row(&self, row: usize) -> Option<(usize, &[f32])> {
        let (place, count) = (self.places[row]?, self.embeddings.len());
        Some((place, &self.values[place * count..][..count]))
    }
}

pub(super) fn between(one: &Embedding, others: &[Embedding]) -> Vec<f32> {
    others.iter().map(|other| WEIGHT * (FADING * (one.cosine(other) - 1.0)).exp()).collect()
}
