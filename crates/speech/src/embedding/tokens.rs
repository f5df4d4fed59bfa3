//! Splits a text into the pieces of the embedding's vocabulary, a SentencePiece unigram model.

use std::collections::HashMap;
use std::path::Path;

use anyhow::Context as _;
use serde::Deserialize;
use unicode_normalization::UnicodeNormalization as _;

use crate::install::files::EMBEDDING_TOKENIZER;

const START: i64 = 0;
const END: i64 = 2;
const UNKNOWN: i64 = 3;
/// The model was trained on this many, with the start and the end. Longer texts are cut.
const TOKENS_MAX: usize = 128;
/// The rest of a text is not read. The longest pieces fill the tokens with less.
const TEXT_BYTES_MAX: usize = 8 << 10;
const PIECE_CHARACTERS_MAX: usize = 16;
/// How much less likely than the rarest piece an unknown character is, as in SentencePiece.
const UNKNOWN_PENALTY: f64 = 10.0;

#[derive(Deserialize)]
struct File {
    model: Unigram,
}

#[derive(Deserialize)]
struct Unigram {
    vocab: Vec<(Box<str>, f64)>,
}

pub(super) struct Tokenizer {
    /// The token and the log-probability of each piece.
    pieces: HashMap<Box<str>, (i64, f64)>,
    unknown_score: f64,
}

impl Tokenizer {
    pub(super) fn read(models: &Path) -> anyhow::Result<Self> {
        let path = models.join(EMBEDDING_TOKENIZER.path);
        let read = || anyhow::Ok(serde_json::from_str(&std::fs::read_to_string(&path)?)?);
        let File { model } = read().with_context(|| {
            format!("cannot read {}; run `tandem speech install`", path.display())
        })?;
        let mut pieces = HashMap::with_capacity(model.vocab.len());
        let mut rarest = 0.0_f64;
        for (token, (piece, score)) in (0..).zip(model.vocab) {
            // Control tokens such as `</s>` have the score 0. In a text they are ordinary characters.
            if score < 0.0 {
                pieces.insert(piece, (token, score));
                rarest = rarest.min(score);
            }
        }
        Ok(Self { pieces, unknown_score: rarest - UNKNOWN_PENALTY })
    }

    /// The tokens, and whether the text was cut.
    pub(super) fn encode(&self, text: &str) -> (Vec<i64>, bool) {
        let read = &text[..text.floor_char_boundary(TEXT_BYTES_MAX)];
        let mut tokens = vec![START];
        for word in normalize(read).split_whitespace() {
            if tokens.len() >= TOKENS_MAX {
                break;
            }
            tokens.extend(self.split(&format!("▁{word}")));
        }
        let is_cut = tokens.len() >= TOKENS_MAX || read.len() < text.len();
        tokens.truncate(TOKENS_MAX - 1);
        tokens.push(END);
        (tokens, is_cut)
    }

    /// The likeliest pieces of a word, by Viterbi's algorithm.
    fn split(&self, word: &str) -> Vec<i64> {
        let bounds: Vec<usize> =
            word.char_indices().map(|(at, _)| at).chain([word.len()]).collect();
        let length = bounds.len() - 1;
        // For the first so many characters: their best score, where its last piece begins, and that piece.
        let mut best = vec![(f64::NEG_INFINITY, 0, UNKNOWN); length + 1];
        best[0].0 = 0.0;
        for from in 0..length {
            for to in from + 1..=length.min(from + PIECE_CHARACTERS_MAX) {
                let known = self.pieces.get(&word[bounds[from]..bounds[to]]).copied();
                let unknown = (to == from + 1).then_some((UNKNOWN, self.unknown_score));
                if let Some((token, score)) = known.or(unknown)
                    && best[from].0 + score > best[to].0
                {
                    best[to] = (best[from].0 + score, from, token);
                }
            }
        }
        let (mut tokens, mut to) = (Vec::new(), length);
        while to > 0 {
            let (_, from, token) = best[to];
            if token != UNKNOWN || tokens.last() != Some(&UNKNOWN) {
                tokens.push(token);
            }
            to = from;
        }
        tokens.reverse();
        tokens
    }
}

/// SentencePiece's rule `nmt_nfkc`: NFKC without control and invisible characters. It keeps the full-width tilde.
fn normalize(text: &str) -> String {
    let visible = |character| match character {
        '\u{1}'..='\u{8}' | '\u{b}' | '\u{e}'..='\u{1f}' | '\u{7f}' | '\u{8f}' | '\u{9f}' => None,
        '\u{200b}'..='\u{200f}' | '▁' | '\u{feff}' | '\u{fffd}' => Some(' '),
        _ => Some(character),
    };
    let parts = text.split('～').map(|part| part.chars().filter_map(visible).nfkc().collect());
    parts.collect::<Vec<String>>().join("～")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn tokens_are_those_of_the_models_own_tokenizer() {
        let models = std::env::var("TANDEM_SPEECH_MODELS").expect("run `make speech-models`");
        let tokenizer = Tokenizer::read(Path::new(&format!("{models}-embedding"))).unwrap();
        // From Hugging Face's `tokenizers` 1.0.1.
        let samples: [(&str, &[i64]); 6] = [
            ("The barrier didn't  lift.\n", &[0, 581, 125861, 15935, 25, 18, 60520, 5, 2]),
            (
                "我的ETC卡丢了，怎么办？",
                &[0, 6, 6688, 23385, 441, 4624, 87799, 274, 4, 100293, 32, 2],
            ),
            ("ＡＢＣ\u{3000}１２３～①㎏", &[0, 47457, 37638, 6087, 418, 8517, 2]),
            (
                "ok👍🏽 👨\u{200d}👩\u{200d}👧 ❤\u{fe0f}",
                &[0, 3664, 118280, 245164, 6, 244314, 6, 244785, 6, 245719, 49933, 15755, 2],
            ),
            ("cafe\u{301}\u{1} 𠮷𠮷\u{200b}x", &[0, 26216, 6, 3, 1022, 2]),
            ("", &[0, 2]),
        ];
        for (text, tokens) in samples {
            assert_eq!(tokenizer.encode(text), (tokens.to_vec(), false), "{text}");
        }
        for (words, is_cut) in [(126, false), (127, true), (100_000, true)] {
            let tokens = [&[START][..], &[10; 126], &[END]].concat();
            assert_eq!(tokenizer.encode(&"a ".repeat(words)), (tokens, is_cut));
        }
        assert!(!tokenizer.encode("a </s> b").0[..4].contains(&END));
    }
}
