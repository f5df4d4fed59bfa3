//! Whisper's vocabulary: text to tokens and back.

use std::collections::HashMap;
use std::path::Path;

use anyhow::Context as _;

use crate::install::files::VOCABULARY;

pub(super) type Token = usize;

pub(super) const END: Token = 50_257;
pub(super) const START: Token = 50_258;
pub(super) const ENGLISH: Token = 50_259;
pub(super) const CHINESE: Token = 50_260;
pub(super) const TRANSCRIBE: Token = 50_359;
pub(super) const PREVIOUS_TEXT: Token = 50_361;
pub(super) const NO_SPEECH: Token = 50_362;
pub(super) const NO_TIMESTAMPS: Token = 50_363;
pub(super) const COUNT: usize = 51_865;

/// Whisper learned from subtitles, and uses these to describe music and name speakers.
const NOT_SPOKEN: &str = "\"#()*+/;<=>@[\\]^_`{|}~「」『』《》【】（）♪♫\n";

pub(crate) struct Vocabulary {
    bytes: Vec<Vec<u8>>,
    tokens: HashMap<Vec<u8>, Token>,
    /// Added to the scores, it leaves only text and its end to choose from.
    pub(super) bias: Vec<f32>,
    /// The tokens that can follow a complete answer.
    pub(super) endings: Vec<Token>,
}

impl Vocabulary {
    pub(crate) fn read(models: &Path) -> anyhow::Result<Self> {
        let path = models.join(VOCABULARY.path);
        let read = || anyhow::Ok(serde_json::from_slice(&std::fs::read(&path)?)?);
        let names: HashMap<String, Token> =
            read().with_context(|| format!("cannot read {}", path.display()))?;
        // The file writes bytes as Latin-1, and those that are not printable as U+0100 and up.
        let hidden: Vec<u8> = (0..=32).chain(127..=160).chain([173]).collect();
        let byte = |c: char| (c as usize).checked_sub(256).and_then(|at| hidden.get(at).copied());
        let (mut bytes, mut bias) = (vec![Vec::new(); END], vec![f32::MIN; COUNT]);
        for (name, token) in names.into_iter().filter(|(_, token)| *token < END) {
            bytes[token] = name.chars().map(|c| byte(c).unwrap_or(c as u8)).collect();
            if !String::from_utf8_lossy(&bytes[token]).contains(|c| NOT_SPOKEN.contains(c)) {
                bias[token] = 0.0;
            }
        }
        bias[END] = 0.0;
        let tokens: HashMap<_, _> = bytes.iter().cloned().zip(0..).collect();
        let marks = [".", ",", "!", "?", "。", "、", "，", "！", "？"].iter();
        let endings =
            marks.filter_map(|mark| tokens.get(mark.as_bytes()).copied()).chain([END]).collect();
        Ok(Self { bytes, tokens, bias, endings })
    }

    pub(super) fn decode(&self, tokens: &[Token]) -> String {
        let bytes = tokens.iter().filter_map(|token| self.bytes.get(*token)).flatten();
        let bytes: Vec<u8> = bytes.copied().collect();
        bytes.utf8_chunks().map(|chunk| chunk.valid()).collect::<String>().trim().to_owned()
    }

    /// One for each Chinese character that begins in the token, or one if it has letters or digits.
    pub(super) fn syllables(&self, token: Token) -> usize {
        let bytes = self.bytes.get(token).into_iter().flatten();
        let characters = bytes.clone().filter(|byte| (0xE4..=0xE9).contains(*byte)).count();
        characters.max(bytes.clone().any(u8::is_ascii_alphanumeric).into())
    }

    /// Splits before each space and between letters, digits and marks, then merges pairs of bytes.
    pub(super) fn encode(&self, text: &str) -> Vec<Token> {
        let class = |c: char| (c.is_alphabetic() || c == '\'', c.is_numeric());
        let (mut tokens, mut start, mut previous) = (Vec::new(), 0, ' ');
        for (at, c) in text.char_indices() {
            if c == ' ' || c == '\'' || (previous != ' ' && class(c) != class(previous)) {
                tokens.extend(self.merge(&text.as_bytes()[start..at]));
                start = at;
            }
            previous = c;
        }
        tokens.extend(self.merge(&text.as_bytes()[start..]));
        tokens
    }

    /// A token's number is also the rank of the merge that makes it.
    fn merge(&self, word: &[u8]) -> Vec<Token> {
        let token = |from: usize, to: usize| self.tokens.get(&word[from..to]).copied();
        let mut cuts: Vec<usize> = (0..=word.len()).collect();
        while let Some((_, cut)) = cuts
            .windows(3)
            .zip(1..)
            .filter_map(|(pair, cut)| Some((token(pair[0], pair[2])?, cut)))
            .min()
        {
            cuts.remove(cut);
        }
        cuts.windows(2).filter_map(|piece| token(piece[0], piece[1])).collect()
    }
}
