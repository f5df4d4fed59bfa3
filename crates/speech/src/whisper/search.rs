//! Writes down the words, by a beam search.
//!
//! All drafts share one past, and the mask shows each draft only its own tokens. So a step is one run of the decoder, which takes
//! little longer for four drafts than for one.

use tandem_speech_text::Language;
use tandem_speech_text::heard::terms::Bias;

use super::loops::{Limit, Piece};
use super::tokens::{END, PREVIOUS_TEXT, Token};
use super::{Encoded, Step, opening};

/// With the opening and the longest text, a prompt has to fit into the decoder's positions.
const PROMPT_TOKENS_MAX: usize = 200;
/// Added to the log-probability of a foreign term's first token, and of each further one. With 3, 一体式 became "ETC".
const TERM_BONUS: [f32; 2] = [2.0, 4.0];
/// A draft whose log-probability is this far below the best is given up.
const GAP_MAX: f32 = 3.0;

pub(crate) struct Written {
    pub(crate) text: String,
    /// The mean log-probability of the tokens.
    pub(crate) confidence: f32,
    /// The model came to an end by itself, and did not go round in circles.
    pub(crate) complete: bool,
}

#[derive(Clone, Default)]
struct Draft {
    text: Vec<Piece>,
    /// Where its tokens are in the past, in rising order.
    places: Vec<usize>,
    /// The log-probability.
    sum: f32,
}

/// A way to go on with the draft in `row`.
struct Next {
    row: usize,
    token: Token,
    sum: f32,
}

impl Encoded<'_> {
    /// The likeliest text that is found with up to `width` drafts at a time.
    pub(crate) fn write(
        &mut self,
        language: Language,
        bias: &Bias<'_>,
        limit: Limit,
        width: usize,
    ) -> anyhow::Result<Written> {
        let terms: Vec<_> = bias.foreign.iter().map(|term| self.vocabulary.encode(term)).collect();
        let mut prompt = Vec::from_iter((!bias.prompt.is_empty()).then_some(PREVIOUS_TEXT));
        prompt.extend(self.vocabulary.encode(&bias.prompt).into_iter().take(PROMPT_TOKENS_MAX));
        prompt.extend(opening(language));
        let (mut step, mut past) = (self.begin(&prompt)?, prompt.len());
        let (mut drafts, mut ended, mut ended_sum) = (vec![Draft::default()], Vec::new(), f32::MIN);
        loop {
            let mut going = Vec::new();
            for Next { row, token, sum } in self.choose(&step, &drafts, &terms, width)? {
                let mut draft = Draft { sum, ..drafts[row].clone() };
                let (confidence, complete) = (sum / (draft.text.len() + 1) as f32, token == END);
                let kept = if complete {
                    Some(draft.text.len())
                } else {
                    let syllables = self.vocabulary.syllables(token);
                    draft.text.push(Piece { token, syllables, end: step.score(row, END)? });
                    limit.cut(&draft.text)
                };
                if let Some(kept) = kept {
                    let tokens = Vec::from_iter(draft.text[..kept].iter().map(|piece| piece.token));
                    let text = self.vocabulary.decode(&tokens);
                    ended.push(Written { text, confidence, complete });
                    ended_sum = ended_sum.max(sum);
                } else {
                    draft.places.push(past + going.len());
                    going.push(draft);
                }
            }
            drafts = going;
            let Some(best) = drafts.first().filter(|best| best.sum > ended_sum) else { break };
            let last = best.text.len() - 1;
            let tokens = Vec::from_iter(drafts.iter().map(|draft| draft.text[last].token));
            let positions = vec![prompt.len() + last; tokens.len()];
            let sees = |row: usize, place: usize| {
                place < prompt.len() || drafts[row].places.binary_search(&place).is_ok()
            };
            step = self.decode((&tokens, &positions), sees, 0, Some(step.past))?;
            past += tokens.len();
        }
        let best = ended.into_iter().max_by(|one, other| {
            one.complete.cmp(&other.complete).then(one.confidence.total_cmp(&other.confidence))
        });
        best.ok_or_else(|| anyhow::anyhow!("the model's scores are not numbers"))
    }

    /// The best ways to go on, the likeliest first.
    fn choose(
        &self,
        step: &Step,
        drafts: &[Draft],
        terms: &[Vec<Token>],
        width: usize,
    ) -> anyhow::Result<Vec<Next>> {
        let (mut all, mut floor) = (Vec::new(), f32::MIN);
        for (row, draft) in drafts.iter().enumerate() {
            let (scores, best) = (step.scores(row)?, step.best(row)?);
            // A term takes the place and the score of the best token, or the other drafts would undo its bonus.
            let token = favoured(scores, best, terms, &draft.text);
            all.push(Next { row, token, sum: draft.sum + scores[best] });
            floor = floor.max(draft.sum + scores[best] - GAP_MAX);
            let (needed, all_others) = (floor - draft.sum, (-scores[best].exp()).ln_1p());
            if width == 1 || token != best || all_others < needed {
                continue;
            }
            for token in 0..=END {
                if scores[token] > needed && token != best && self.vocabulary.bias[token] >= 0.0 {
                    all.push(Next { row, token, sum: draft.sum + scores[token] });
                }
            }
        }
        all.retain(|next| next.sum > floor);
        all.sort_by(|one, other| other.sum.total_cmp(&one.sum));
        all.truncate(width);
        Ok(all)
    }
}

/// A token that begins or continues one of the terms, if it is nearly the best.
fn favoured(scores: &[f32], mut best: Token, terms: &[Vec<Token>], text: &[Piece]) -> Token {
    let (text, mut highest) = (Vec::from_iter(text.iter().map(|piece| piece.token)), scores[best]);
    for term in terms {
        for (at, token) in term.iter().enumerate().filter(|(at, _)| text.ends_with(&term[..*at])) {
            let score = scores[*token] + TERM_BONUS[at.min(1)];
            if score > highest {
                (best, highest) = (*token, score);
            }
        }
    }
    best
}
