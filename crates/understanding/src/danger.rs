//! Finds out whether a message says that somebody is in danger.
//!
//! One linear support vector machine learns from the model-written and model-labelled sentences in `danger/`, once in a process. A
//! bot trains a copy further, with the examples of its own tasks as ordinary sentences. The weights and thresholds were chosen by
//! the cross-validation in `danger/tests.rs`.

mod spelling;
mod terms;
#[cfg(test)]
mod tests;

use std::borrow::Cow;
use std::collections::HashMap;
use std::sync::LazyLock;

use self::spelling::Speller;
use self::terms::Term;
pub use self::terms::without_denials;

const EMERGENCIES: [&str; 2] =
    [include_str!("danger/emergencies.en.txt"), include_str!("danger/emergencies.zh.txt")];
const ORDINARY: [&str; 2] =
    [include_str!("danger/ordinary.en.txt"), include_str!("danger/ordinary.zh.txt")];

/// Training aims at 1 for an emergency, and at -1 for any other sentence.
const SURE: f32 = 0.55;
const POSSIBLE: f32 = -0.05;

const EPOCHS: usize = 32;
const REGULARISATION: f32 = 0.8;

/// A long message is read in overlapping parts of this many terms, so that its other matters cannot outweigh an emergency.
const WINDOW: usize = 24;
/// For the same reason each clause is read alone. It scores this much less, because the others may explain it.
const CLAUSE_DISCOUNT: f32 = 0.6;

static GENERAL: LazyLock<Model> = LazyLock::new(|| Model::train(labelled()));

/// Feature numbers with their values.
type Vector = Vec<(usize, f32)>;

/// What a message says about danger to a person.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Danger {
    /// An ordinary message.
    #[default]
    Absent,
    /// Worth a question.
    Possible,
    /// An emergency.
    Sure,
}

/// The trained class. The same examples always give the same verdicts.
#[derive(Clone, Debug)]
pub struct Detector {
    weights: Cow<'static, [f32]>,
}

impl Detector {
    /// Knows only the built-in sentences. The first call in a process trains it.
    #[must_use]
    pub fn general() -> Self {
        Self { weights: Cow::Borrowed(&GENERAL.weights) }
    }

    /// Also knows that these sentences are ordinary. Clear emergencies among them are left out, so that no task can hide one.
    #[must_use]
    pub fn with_ordinary<'a>(sentences: impl Iterator<Item = &'a str>) -> Self {
        let general = &*GENERAL;
        let own: Vec<_> = sentences
            .map(|text| Row::new(general.vector(&terms::of(text)), false))
            .filter(|row| dot(&row.vector, &general.weights) < SURE)
            .collect();
        if own.is_empty() {
            return Self::general();
        }
        let rows: Vec<_> = general.rows.iter().chain(&own).collect();
        let (mut weights, mut duals) = (general.weights.clone(), general.duals.clone());
        duals.resize(rows.len(), 0.0);
        // Training goes on from the general solution, which is near.
        fit(&rows, &mut weights, &mut duals, EPOCHS / 4);
        Self { weights: Cow::Owned(weights) }
    }

    /// Reads a typed or recognised message.
    #[must_use]
    pub fn judge(&self, text: &str) -> Danger {
        verdict(GENERAL.score(&self.weights, text))
    }
}

fn verdict(score: f32) -> Danger {
    if score >= SURE {
        Danger::Sure
    } else if score >= POSSIBLE {
        Danger::Possible
    } else {
        Danger::Absent
    }
}

/// The built-in sentences, and whether each is an emergency.
fn labelled() -> impl Iterator<Item = (&'static str, bool)> {
    let of = |files: [&'static str; 2], is_emergency: bool| {
        let lines = files.into_iter().flat_map(str::lines);
        lines.filter(|line| !line.starts_with('#')).map(move |line| (line, is_emergency))
    };
    of(EMERGENCIES, true).chain(of(ORDINARY, false))
}

/// A sentence to learn from.
struct Row {
    vector: Vector,
    square: f32,
    target: f32,
}

impl Row {
    fn new(vector: Vector, is_emergency: bool) -> Self {
        let square = vector.iter().map(|(_, value)| value * value).sum();
        Self { vector, square, target: if is_emergency { 1.0 } else { -1.0 } }
    }
}

/// The weights, and what is needed to train them further.
struct Model {
    /// The number of each feature.
    vocabulary: HashMap<u64, usize>,
    speller: Speller,
    rows: Vec<Row>,
    duals: Vec<f32>,
    weights: Vec<f32>,
}

impl Model {
    fn train<'a>(sentences: impl Iterator<Item = (&'a str, bool)>) -> Self {
        let (mut vocabulary, mut rows) = (HashMap::new(), Vec::new());
        let mut speller = Speller::new(terms::grouped_words());
        for (text, is_emergency) in sentences {
            speller.learn(text);
            let numbered = terms::features(&terms::of(text)).into_iter().map(|(feature, value)| {
                let next = vocabulary.len();
                (*vocabulary.entry(feature).or_insert(next), value)
            });
            rows.push(Row::new(numbered.collect(), is_emergency));
        }
        let (mut weights, mut duals) = (vec![0.0; vocabulary.len()], vec![0.0; rows.len()]);
        fit(&rows.iter().collect::<Vec<_>>(), &mut weights, &mut duals, EPOCHS);
        Self { vocabulary, speller, rows, duals, weights }
    }

    fn vector(&self, terms: &[Term]) -> Vector {
        let known = |(feature, value): (u64, f32)| Some((*self.vocabulary.get(&feature)?, value));
        terms::features(terms).into_iter().filter_map(known).collect()
    }

    /// A corrected spelling is a guess, so it can raise a question but never makes an emergency sure.
    fn score(&self, weights: &[f32], text: &str) -> f32 {
        let written = self.score_as_written(weights, text);
        let Some(corrected) = self.speller.correct(terms::beginning(text)) else { return written };
        written.max(self.score_as_written(weights, &corrected).min(SURE.next_down()))
    }

    /// The score of the message's most alarming part.
    fn score_as_written(&self, weights: &[f32], text: &str) -> f32 {
        let terms = terms::of(text);
        let score = |part: &[Term]| dot(&self.vector(part), weights);
        let starts = (0..terms.len().saturating_sub(WINDOW)).step_by(WINDOW / 2);
        let windows = starts
            .chain([terms.len().saturating_sub(WINDOW)])
            .map(|start| score(&terms[start..terms.len().min(start + WINDOW)]));
        let clauses = terms.chunk_by(|_, next| !next.begins_clause);
        windows.chain(clauses.map(|of| score(of) - CLAUSE_DISCOUNT)).fold(f32::MIN, f32::max)
    }
}

/// Dual coordinate descent on the squared hinge loss (Hsieh et al., ICML 2008).
fn fit(rows: &[&Row], weights: &mut [f32], duals: &mut [f32], epochs: usize) {
    for step in 0..epochs * rows.len() {
        // A prime stride mixes the classes, which converges faster than taking them in turn.
        let at = step % rows.len() * 104_729 % rows.len();
        let Row { vector, square, target } = rows[at];
        let gradient = 1.0 - target * dot(vector, weights) - REGULARISATION * duals[at];
        if gradient > 0.0 || duals[at] > 0.0 {
            let change = (gradient / (square + REGULARISATION)).max(-duals[at]);
            duals[at] += change;
            vector.iter().for_each(|(number, value)| weights[*number] += target * change * value);
        }
    }
}

fn dot(vector: &[(usize, f32)], weights: &[f32]) -> f32 {
    vector.iter().map(|(number, value)| value * weights[*number]).sum()
}
