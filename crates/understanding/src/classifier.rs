//! Finds the class, such as a task, whose examples a sentence is most like.
//!
//! Each class has a linear support vector machine without a bias, trained to give its own examples 1 and all others 0 or less.
//! Scores do not add up to 1: a sentence of unknown words gets 0 in every class, so fixed thresholds can reject it. The everyday
//! sentences in `background.txt` count against every class, which teaches even a single one that "I want to" means nothing.
//!
//! Sentence embeddings, if there are any, join the words in the same machines. Alone they would be worse, above all in Chinese.

mod features;
mod kernel;
#[cfg(test)]
mod tests;

use std::collections::{BTreeMap, BTreeSet, HashMap};

use features::Token;
use kernel::Kernel;

use crate::embedding::Embedding;

/// From this score on, a class may be taken without asking, if it also leads by [`LEAD`].
pub const SURE: f32 = 0.3;
/// By how much a sure class exceeds the next.
pub const LEAD: f32 = 0.12;
/// From this score on, a class is worth suggesting.
pub const POSSIBLE: f32 = 0.14;

/// The rest of a longer text is ignored.
const CHARACTERS_MAX: usize = 500;

const EPOCHS: usize = 10;
const REGULARISATION: f32 = 0.5;

/// A background sentence is left out if its cosine with an example is higher, as the class is then about it.
const BACKGROUND_LIKENESS_MAX: f32 = 0.5;

/// Beyond this squared length, about five words, further details weaken a sentence's score more slowly.
const SHORT_SENTENCE: f32 = 8.0;

/// What a sentence scores with its homophones replaced, beside one that has the examples' characters.
const RESPELLED: f32 = 0.85;

/// Examples whose embeddings count, shared equally among the classes. Training takes four bytes for each pair of them.
const EMBEDDED_MAX: usize = 2_500;

/// Embeddings make fewer mistakes at the same score, so their scores are raised to meet the same thresholds.
const WITH_EMBEDDING: f32 = 1.1;

/// What turns a score into [`Match::fit`]: a factor with an embedding, and a constant without.
const FIT_FACTOR: f32 = 0.75;
const FIT_BY_WORDS: f32 = 0.2;

/// Feature numbers with their values, in the order of the numbers.
type Vector = Vec<(usize, f32)>;

/// How well a sentence fits a class.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Match {
    /// Its position in the list that was trained on.
    pub class: usize,
    /// From 0 to 1.
    pub score: f32,
    /// The position of the class's example that is most like the sentence.
    pub example: usize,
    /// Whether the sentence is that example.
    pub is_example: bool,
    /// The score on the scale of articles' scores.
    pub fit: f32,
}

/// A trained classifier. The same examples always give the same scores.
#[derive(Clone, Debug, Default)]
pub struct Classifier {
    /// The number and the rarity of each feature.
    vocabulary: HashMap<String, (usize, f32)>,
    /// The examples' pairs of Chinese characters, by their sound.
    spellings: HashMap<String, Vec<Token>>,
    /// By class.
    examples: Vec<Vec<Vector>>,
    /// By class.
    weights: Vec<Vector>,
    embeddings: Vec<Embedding>,
    /// By class: the weights of the kernels with `embeddings`, and the mean of its examples' embeddings.
    meanings: Vec<(Vector, Option<Embedding>)>,
}

impl Classifier {
    /// Learns from the examples of each class, which may mix English and Chinese.
    #[must_use]
    pub fn train(classes: &[Vec<String>]) -> Self {
        Self::train_with(classes, &HashMap::new())
    }

    /// The texts whose embeddings [`Self::train_with`] can use.
    #[must_use]
    pub fn texts_to_embed(classes: &[Vec<String>]) -> Vec<String> {
        let share = EMBEDDED_MAX / classes.len().max(1);
        // Examples are usually sorted by language, so a share is spread over all of them.
        let of_class = |all: &Vec<String>| {
            Vec::from_iter(all.iter().step_by(all.len().div_ceil(share.max(1)).max(1)).cloned())
        };
        let background = background().filter(|_| !classes.is_empty()).map(str::to_owned);
        classes.iter().flat_map(of_class).chain(background).collect()
    }

    /// Also learns from embeddings. Such a classifier needs one for each sentence that it ranks.
    #[must_use]
    pub fn train_with(classes: &[Vec<String>], embeddings: &HashMap<String, Embedding>) -> Self {
        let mut trained = Self::default();
        if classes.is_empty() {
            return trained;
        }
        let mut groups: Vec<Vec<BTreeMap<String, f32>>> = Vec::new();
        for examples in classes {
            let examples: Vec<_> = examples.iter().map(|text| features::clauses(text)).collect();
            examples.iter().flatten().for_each(|clause| trained.learn_spellings(clause));
            groups.push(examples.iter().map(|clauses| features::of(clauses)).collect());
        }
        groups.extend(background().map(|text| vec![features::of(&features::clauses(text))]));
        trained.vocabulary = vocabulary(&groups);

        let mut examples: Vec<Vec<Vector>> = groups
            .iter()
            .map(|group| group.iter().map(|of| trained.vector(of)).collect())
            .collect();
        let mut others =
            Vec::from_iter(background().zip(examples.split_off(classes.len()).concat()));
        others.retain(|(_, sentence)| {
            let dense = trained.dense(sentence);
            let likeness = |of: &Vector| dot(of, &dense) / (square(of) * square(sentence)).sqrt();
            !examples.iter().flatten().any(|of| likeness(of) > BACKGROUND_LIKENESS_MAX)
        });
        let (other_texts, others): (Vec<_>, Vec<_>) = others.into_iter().unzip();
        let texts = classes.iter().flatten().map(String::as_str).chain(other_texts);
        let kernel = Kernel::new(texts.map(|text| embeddings.get(text).cloned()));
        let rows: Vec<(usize, &Vector)> = (examples.iter().chain([&others]).enumerate())
            .flat_map(|(class, vectors)| vectors.iter().map(move |vector| (class, vector)))
            .collect();
        for (class, texts) in classes.iter().enumerate() {
            let [weights, of_kernels] = fit((&rows, &kernel), class, trained.vocabulary.len());
            let mean = Embedding::mean(texts.iter().filter_map(|text| embeddings.get(text)));
            trained.weights.push(weights);
            trained.meanings.push((of_kernels, mean));
        }
        (trained.examples, trained.embeddings) = (examples, kernel.embeddings);
        trained
    }

    /// Every class that has examples, the best first. In spoken Chinese, a homophone counts almost as the word itself.
    #[must_use]
    pub fn rank(&self, text: &str, is_spoken: bool) -> Vec<Match> {
        self.rank_with((text, None), is_spoken)
    }

    /// The same with the sentence's embedding.
    #[must_use]
    pub fn rank_with(
        &self,
        (text, embedding): (&str, Option<&Embedding>),
        is_spoken: bool,
    ) -> Vec<Match> {
        let clauses = features::clauses(text);
        let mut scores = self.sentence_scores(&clauses);
        if is_spoken {
            let respelled: Vec<_> = clauses.iter().map(|clause| self.respell(clause)).collect();
            for (score, other) in scores.iter_mut().zip(self.sentence_scores(&respelled)) {
                *score = score.max(RESPELLED * other);
            }
        }
        if let Some(embedding) = embedding {
            let (kernels, factor) =
                (kernel::between(embedding, &self.embeddings), substance(&clauses));
            for (score, (weights, _)) in scores.iter_mut().zip(&self.meanings) {
                *score = WITH_EMBEDDING * (*score + factor * dot(weights, &kernels));
            }
        }
        // Among many classes, an off-topic sentence is more likely to resemble one by chance.
        let discount = (4.0 / scores.len().max(4) as f32).powf(0.15);
        let vector = self.vector(&features::of(&clauses));
        let dense = self.dense(&vector);
        let of_class = |(class, examples): (usize, &Vec<Vector>)| {
            // What an administrator has entered as an example must work, whatever the other examples say.
            let same = examples.iter().position(|of| !of.is_empty() && *of == vector);
            let likeness = examples.iter().map(|of| dot(of, &dense)).enumerate();
            let (likest, _) = likeness.rev().max_by(|a, b| a.1.total_cmp(&b.1))?;
            let score =
                if same.is_some() { 1.0 } else { (scores[class] * discount).clamp(0.0, 1.0) };
            let fit = match embedding.zip(self.meanings[class].1.as_ref()) {
                Some((own, mean)) => FIT_FACTOR * score + own.bonus(mean),
                None => score + FIT_BY_WORDS,
            };
            Some(Match {
                class,
                score,
                example: same.unwrap_or(likest),
                is_example: same.is_some(),
                fit,
            })
        };
        let mut matches: Vec<_> = self.examples.iter().enumerate().filter_map(of_class).collect();
        matches.sort_by(|a, b| b.is_example.cmp(&a.is_example).then(b.score.total_cmp(&a.score)));
        // With an embedding, another class can score as much as the one that has this very example.
        if let [first, others @ ..] = &mut matches[..]
            && first.is_example
        {
            for other in others.iter_mut().filter(|of| !of.is_example) {
                other.score = other.score.min(1.0 - 2.0 * LEAD);
            }
        }
        matches
    }

    /// A request is often one clause among details, so each class's best clause counts for half.
    fn sentence_scores(&self, clauses: &[Vec<Token>]) -> Vec<f32> {
        let whole = self.scores(clauses);
        let mut best = whole.clone();
        for clause in clauses.chunks(1).filter(|_| clauses.len() > 1).take(12) {
            for (class, score) in self.scores(clause).into_iter().enumerate() {
                best[class] = best[class].max(score.midpoint(whole[class]));
            }
        }
        best
    }

    fn scores(&self, clauses: &[Vec<Token>]) -> Vec<f32> {
        let dense = self.dense(&self.vector(&features::of(clauses)));
        let factor = substance(clauses);
        self.weights.iter().map(|weights| factor * dot(weights, &dense)).collect()
    }

    fn learn_spellings(&mut self, clause: &[Token]) {
        for pair in clause.windows(2).filter(|pair| !pair.iter().any(Token::is_common)) {
            if let Some(sound) = features::pair_sound(&pair[0], &pair[1]) {
                self.spellings.entry(sound).or_insert_with(|| pair.to_vec());
            }
        }
    }

    /// Replaces each unknown pair of characters by an example's pair of the same sound.
    fn respell(&self, clause: &[Token]) -> Vec<Token> {
        let mut respelled = clause.to_vec();
        for (at, pair) in clause.windows(2).enumerate() {
            if let Some(sound) = features::pair_sound(&pair[0], &pair[1])
                && let Some(spelling) = self.spellings.get(&sound)
                && !self.vocabulary.contains_key(&format!("{}{}", pair[0].text, pair[1].text))
            {
                respelled[at..at + 2].clone_from_slice(spelling);
            }
        }
        respelled
    }

    /// Unknown features count towards the length, and so weaken the known ones.
    fn vector(&self, features: &BTreeMap<String, f32>) -> Vector {
        let (mut vector, mut unknown) = (Vector::new(), 0.0);
        for (name, weight) in features {
            match self.vocabulary.get(name) {
                Some((number, rarity)) => vector.push((*number, weight * rarity)),
                None => unknown += weight * weight,
            }
        }
        let squared = square(&vector) + unknown;
        let length = squared.min((squared * SHORT_SENTENCE).sqrt()).sqrt();
        vector.iter_mut().for_each(|(_, value)| *value /= length);
        vector
    }

    fn dense(&self, vector: &Vector) -> Vec<f32> {
        let mut dense = vec![0.0; self.vocabulary.len()];
        vector.iter().for_each(|(number, value)| dense[*number] = *value);
        dense
    }
}

fn background() -> impl Iterator<Item = &'static str> {
    include_str!("classifier/background.txt").lines()
}

/// A sentence of common words alone counts for half.
fn substance(clauses: &[Vec<Token>]) -> f32 {
    if clauses.iter().flatten().all(Token::is_common) { 0.5 } else { 1.0 }
}

/// Numbers the features. One that only a single group has gets the rarity 1, however many of its sentences have it.
fn vocabulary(groups: &[Vec<BTreeMap<String, f32>>]) -> HashMap<String, (usize, f32)> {
    let mut counts: BTreeMap<&String, f32> = BTreeMap::new();
    for group in groups {
        let names: BTreeSet<&String> = group.iter().flat_map(BTreeMap::keys).collect();
        names.into_iter().for_each(|name| *counts.entry(name).or_default() += 1.0);
    }
    let rarity = |count: f32| 1.0 - count.log(groups.len() as f32 + 1.0);
    let numbered = counts.into_iter().enumerate();
    numbered.map(|(number, (name, count))| (name.clone(), (number, rarity(count)))).collect()
}

/// One class's weights of features and of kernels, by dual coordinate descent on the squared hinge loss (Hsieh et al., ICML 2008).
fn fit(
    (rows, kernel): (&[(usize, &Vector)], &Kernel),
    class: usize,
    features: usize,
) -> [Vector; 2] {
    let (mut weights, mut duals) = (vec![0.0; features], vec![0.0_f32; rows.len()]);
    // For each embedding: the weight of its kernel, and what all kernels add to its score.
    let [mut of_kernels, mut added] = [(); 2].map(|()| vec![0.0; kernel.embeddings.len()]);
    for step in 0..EPOCHS * rows.len() {
        // A prime stride mixes the classes, which converges faster than taking them in turn.
        let at = step * 104_729 % rows.len();
        let (label, vector) = rows[at];
        let (sign, target) = if label == class { (1.0, 1.0) } else { (-1.0, 0.0) };
        let row = kernel.row(at);
        let (meant, own) = row.map_or((0.0, 0.0), |(place, all)| (added[place], all[place]));
        let gradient = sign * (target - dot(vector, &weights) - meant) - REGULARISATION * duals[at];
        if gradient > 0.0 || duals[at] > 0.0 {
            let change = (gradient / (square(vector) + own + REGULARISATION)).max(-duals[at]);
            if let Some((place, all)) = row {
                of_kernels[place] += sign * change;
                added.iter_mut().zip(all).for_each(|(sum, value)| *sum += sign * change * value);
            }
            duals[at] += change;
            vector.iter().for_each(|(number, value)| weights[*number] += sign * change * value);
        }
    }
    [weights, of_kernels]
        .map(|all: Vec<f32>| all.into_iter().enumerate().filter(|of| of.1.abs() > 1e-4).collect())
}

fn dot(vector: &Vector, dense: &[f32]) -> f32 {
    vector.iter().map(|(number, value)| value * dense[*number]).sum()
}

fn square(vector: &Vector) -> f32 {
    vector.iter().map(|(_, value)| value * value).sum()
}
