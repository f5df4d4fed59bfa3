//! A message as a list of folded words, and the search for phrases in it.
//!
//! A phrase list is a string such as `"thank you|thats all|谢谢"`: in lower case, in simplified characters and without apostrophes.

use std::ops::Range;

use pinyin::ToPinyin as _;
use tandem_speech_text::is_han;

/// Characters of a message that are searched for cues and values.
const CHARACTERS_MAX: usize = 4_000;
/// Symbols that count as words.
const SYMBOLS: &str = "👍👌🙏👎👋¥$€£%";
/// A full stop after one of these does not end a clause.
const ABBREVIATIONS: &str = "jan|feb|mar|apr|aug|sep|sept|oct|nov|dec|apt|bldg|st|mr|mrs|tel";
/// Words, each followed by its common misspellings and short forms.
const SPELLINGS: &str = "you u|your ur|please pls plz plez pleas plase|thanks thx thnx thks thanx tks thnaks thansk tnx|\
    yes yse yess yesss yas yea yeh yah ya yup yep yeah yus yer yeps yeppers yessir yessum yessiree aye|ok okay okey oki okk kk|no noo nooo nope nah naw nay nae|hello helo hallo hullo|\
    human humans humna huamn hooman humen humam|agent agents agnet agant agen aget|person persn perosn preson peson|\
    operator operater opertor oprator|speak speek spk spek|talk tlak takl|someone somone somebody sombody someon|\
    anyone anybody|representative representitive represenative representive representatives rep|advisor adviser|\
    manager manger|supervisor superviser|customer costumer custmer|cancel cancle cancell canel|correct corect|\
    confirm comfirm confrim|yesterday yesturday yesteday yday yestarday|tomorrow tommorow tomorow tommorrow tmr tmrw|\
    wednesday wensday wendsday|tuesday teusday tusday|february febuary|forty fourty|address adress|账 帐|着 著|系 繫";

/// Words that are recognised with any one typing error.
const LONG_WORDS: [&str; 6] =
    ["operator", "representative", "supervisor", "colleague", "emergency", "ambulance"];

/// A word, a Chinese character or a run of digits.
#[derive(Debug)]
struct Word {
    text: String,
    /// Its bytes in the message.
    span: Range<usize>,
    /// The spaces and punctuation before it.
    gap: String,
    begins_clause: bool,
}

/// Positions count words. A position past the end holds an empty word.
#[derive(Debug)]
pub(crate) struct Sentence<'a> {
    pub(crate) text: &'a str,
    pub(crate) is_spoken: bool,
    words: Vec<Word>,
    last_gap: String,
}

impl<'a> Sentence<'a> {
    /// Reads the first [`CHARACTERS_MAX`] characters.
    pub(crate) fn new(text: &'a str, is_spoken: bool) -> Self {
        let end = text.char_indices().nth(CHARACTERS_MAX).map_or(text.len(), |of| of.0);
        Self::unlimited(&text[..end], is_spoken)
    }

    pub(crate) fn unlimited(text: &'a str, is_spoken: bool) -> Self {
        let is_letter = |c: char| c.is_alphabetic() && !is_han(c);
        let (mut words, mut gap) = (Vec::<Word>::new(), String::new());
        for ((at, original), c) in
            text.char_indices().zip(fast2s::convert(text).chars().map(narrow))
        {
            let end = at + original.len_utf8();
            let is_apostrophe = "'’‘`".contains(c);
            let continues = |word: &&mut Word| {
                word.text.starts_with(is_letter) && (is_letter(c) || is_apostrophe)
                    || is_digits(&word.text) && c.is_ascii_digit()
            };
            if let Some(word) = words.last_mut().filter(|_| gap.is_empty()).filter(continues) {
                word.text.extend(c.to_lowercase().filter(|_| !is_apostrophe));
                word.span.end = end;
            } else if c.is_alphanumeric() || SYMBOLS.contains(c) {
                let begins_clause =
                    words.last().is_none_or(|last| ends_clause(&last.text, &gap, c));
                let (text, gap) = (c.to_lowercase().collect(), std::mem::take(&mut gap));
                words.push(Word { text, span: at..end, gap, begins_clause });
            } else {
                gap.push(c);
            }
        }
        words.iter_mut().for_each(|word| shorten(&mut word.text));
        for word in words.iter_mut().filter(|word| SPELLINGS.contains(&word.text)) {
            let forms =
                SPELLINGS.split('|').find(|forms| forms.split(' ').any(|of| of == word.text));
            if let Some((usual, _)) = forms.and_then(|forms| forms.split_once(' ')) {
                usual.clone_into(&mut word.text);
            }
        }
        for word in words.iter_mut().filter(|word| (7..16).contains(&word.text.len())) {
            let is_near = |usual: &&&str| strsim::osa_distance(usual, &word.text) == 1;
            if let Some(usual) = LONG_WORDS.iter().find(is_near) {
                (*usual).clone_into(&mut word.text);
            }
        }
        Self { text, is_spoken, words, last_gap: gap }
    }

    /// Replaces what sounds like one of these Chinese phrases by that phrase.
    pub(crate) fn respell(&mut self, list: &str) {
        for phrase in list.split('|') {
            let phrase = Sentence::new(phrase, false);
            for found in self.matches(&phrase, true) {
                for (word, own) in self.words[found].iter_mut().zip(&phrase.words) {
                    word.text.clone_from(&own.text);
                }
            }
        }
    }

    pub(crate) fn len(&self) -> usize {
        self.words.len()
    }

    pub(crate) fn word(&self, at: usize) -> &str {
        self.words.get(at).map_or("", |word| &word.text)
    }

    /// The spaces and punctuation before a position.
    pub(crate) fn gap(&self, at: usize) -> &str {
        self.words.get(at).map_or(&self.last_gap, |word| &word.gap)
    }

    /// Whether a clause begins or the message ends here.
    pub(crate) fn is_break(&self, at: usize) -> bool {
        self.words.get(at).is_none_or(|word| word.begins_clause)
    }

    pub(crate) fn clause_end(&self, at: usize) -> usize {
        (at + 1..self.len()).find(|at| self.is_break(*at)).unwrap_or(self.len())
    }

    pub(crate) fn is_han(&self, at: usize) -> bool {
        self.word(at).starts_with(is_han)
    }

    pub(crate) fn is_digits(&self, at: usize) -> bool {
        is_digits(self.word(at))
    }

    /// Whether the word is written like a name: "Leeds", but not "ETC".
    pub(crate) fn is_capitalised(&self, at: usize) -> bool {
        let word = self.original(at..at + 1);
        word.starts_with(char::is_uppercase) && word.contains(char::is_lowercase)
    }

    pub(crate) fn bytes(&self, words: Range<usize>) -> Range<usize> {
        let words = self.words.get(words).unwrap_or_default();
        words
            .first()
            .zip(words.last())
            .map_or(0..0, |(first, last)| first.span.start..last.span.end)
    }

    /// These words as the customer wrote them.
    pub(crate) fn original(&self, words: Range<usize>) -> &'a str {
        &self.text[self.bytes(words)]
    }

    /// The end of the longest phrase that starts here. A phrase stays within a clause.
    pub(crate) fn phrase(&self, start: usize, list: &str) -> Option<usize> {
        let first = &self.words.get(start).filter(|word| list.contains(&word.text))?.text;
        let end_of = |phrase: &str| {
            let (mut rest, mut at) = (phrase.strip_prefix(first)?, start + 1);
            while !rest.is_empty() {
                if self.is_break(at) {
                    return None;
                }
                rest = rest.trim_start().strip_prefix(self.word(at))?;
                at += 1;
            }
            Some(at)
        };
        list.split('|').filter_map(end_of).max()
    }

    /// The start of the longest phrase that ends here.
    pub(crate) fn phrase_before(&self, end: usize, list: &str) -> Option<usize> {
        let last =
            &self.words.get(end.checked_sub(1)?).filter(|word| list.contains(&word.text))?.text;
        let start_of = |phrase: &str| {
            let (mut rest, mut at) = (phrase.strip_suffix(last)?, end - 1);
            while !rest.is_empty() {
                if self.is_break(at) {
                    return None;
                }
                at -= 1;
                rest = rest.trim_end().strip_suffix(self.word(at))?;
            }
            Some(at)
        };
        list.split('|').filter_map(start_of).min()
    }

    pub(crate) fn is(&self, at: usize, list: &str) -> bool {
        self.phrase(at, list).is_some()
    }

    /// Like [`Self::phrase`], but the phrase must continue a clause.
    pub(crate) fn then(&self, at: usize, list: &str) -> Option<usize> {
        self.phrase(at, list).filter(|_| !self.is_break(at))
    }

    /// Whether a phrase ends here and its clause goes on.
    pub(crate) fn follows(&self, at: usize, list: &str) -> bool {
        !self.is_break(at) && self.phrase_before(at, list).is_some()
    }

    /// Whether a phrase starts at one of these positions.
    pub(crate) fn has(&self, mut words: Range<usize>, list: &str) -> bool {
        words.any(|at| self.is(at, list))
    }

    /// The position after up to eight of these phrases.
    pub(crate) fn skip(&self, at: usize, list: &str) -> usize {
        std::iter::successors(Some(at), |at| self.phrase(*at, list)).take(9).last().unwrap_or(at)
    }

    /// The position before up to twelve phrases of these lists, within the clause.
    pub(crate) fn skip_back(&self, at: usize, lists: &[&str]) -> usize {
        let step = |at: &usize| {
            let starts = lists.iter().filter_map(|list| self.phrase_before(*at, list));
            starts.min().filter(|_| !self.is_break(*at))
        };
        std::iter::successors(Some(at), step).take(13).last().unwrap_or(at)
    }

    /// Where an administrator's phrase stands. Plurals count, and so do homophones in speech.
    pub(crate) fn find(&self, phrase: &str) -> Vec<Range<usize>> {
        let phrase = Sentence::new(phrase, false);
        self.matches(&phrase, self.is_spoken && phrase.len() > 1)
    }

    fn matches(&self, phrase: &Sentence<'_>, by_sound: bool) -> Vec<Range<usize>> {
        let is_plural =
            |long: &str, short: &str| short.len() > 3 && long.strip_suffix('s') == Some(short);
        let is_same = |a: &str, b: &str| {
            a == b
                || is_plural(a, b)
                || is_plural(b, a)
                || by_sound && sound(a).is_some_and(|of| Some(of) == sound(b))
        };
        let fits = |start: &usize| {
            (0..phrase.len()).all(|n| {
                is_same(self.word(start + n), phrase.word(n))
                    && (phrase.is_break(n) || !self.is_break(start + n))
            })
        };
        let found = (0..self.len()).filter(fits).map(|start| start..start + phrase.len());
        found.filter(|words| !words.is_empty()).collect()
    }

    /// Whether the customer rejects what starts here: "not the weather", 不是昨天.
    pub(crate) fn is_negated(&self, at: usize) -> bool {
        const LINKS: &str = "a|an|the|my|any|on|in|at|to|for|about|want|need|mean|say|hear|check|report|在|查|听|看|问|说|办|我的";
        const NEGATIONS: &str = "not|dont|didnt|isnt|wasnt|never|instead of|rather than|except|不|不是|不要|不用|不想|不需要|别|没|并非|无需|除了";
        let start = self.skip_back(at, &[LINKS]);
        self.follows(start, NEGATIONS)
            && !self.follows(start, "why not|是不是|要不要|用不用|要不|么不|特别")
    }
}

/// "Yesssss" and "noooo" are the words without their repeated letters.
fn shorten(word: &mut String) {
    let is_tripled = |of: &[u8]| of[0].is_ascii_alphabetic() && of[0] == of[1] && of[1] == of[2];
    if word.as_bytes().windows(3).any(is_tripled) {
        let mut letters: Vec<_> = word.chars().collect();
        letters.dedup();
        let short = String::from_iter(letters);
        if SPELLINGS.split(['|', ' ']).any(|of| of == short && of.len() > 1) {
            *word = short;
        }
    }
}

fn is_digits(word: &str) -> bool {
    word.starts_with(|c: char| c.is_ascii_digit())
}

fn ends_clause(last: &str, gap: &str, next: char) -> bool {
    let is_in_number = is_digits(last) && next.is_ascii_digit() && matches!(gap, "." | ":");
    let is_abbreviated = gap.trim() == "." && ABBREVIATIONS.split('|').any(|of| of == last);
    (gap.contains(|c| ",.;:!?\n。、…—".contains(c)) || gap == " - ")
        && !is_in_number
        && !is_abbreviated
}

/// The ASCII form of a full-width character.
fn narrow(c: char) -> char {
    match c {
        '！'..='～' => char::from_u32(u32::from(c) - 0xfee0).unwrap_or(c),
        '\u{3000}' | '\u{a0}' => ' ',
        '￥' => '¥',
        '〇' => '零',
        _ => c,
    }
}

/// Pinyin without its tone. Many speakers do not tell "-in" from "-ing".
pub(crate) fn sound(word: &str) -> Option<&'static str> {
    let pinyin = word.chars().next()?.to_pinyin()?.with_tone_num_end();
    let sound = pinyin.trim_end_matches(|c: char| c.is_ascii_digit());
    Some(
        sound
            .strip_suffix('g')
            .filter(|of| of.ends_with("in") || of.ends_with("en"))
            .unwrap_or(sound),
    )
}
