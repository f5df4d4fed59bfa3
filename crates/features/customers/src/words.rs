//! Parts of words: how a customer is found by a piece of a name, in any script.
//!
//! Each place of a word gives one token, the three letters that begin there (fewer at its end). So a
//! part of three letters or more is a phrase of tokens, and a shorter one the beginning of a token.
//! SQLite's own trigrams do not find two letters, which is a whole name in Chinese.

use std::collections::BTreeSet;

use tandem_store::matching::{composed, decomposed, unhyphenated};

/// Letters of the longest word that is tried with a hyphen at each place.
const JOINED_LETTERS_MAX: usize = 24;

/// Letters of a token.
const LETTERS: usize = 3;

/// Words of a question that count. The rest is left out.
const WORDS_MAX: usize = 8;

/// The tokens of texts, with spaces between them.
#[must_use]
pub fn tokens(texts: &[&str]) -> String {
    let mut tokens = String::new();
    for word in texts.iter().flat_map(|text| words(text)) {
        for at in 0..word.len() {
            tokens.extend(&word[at..word.len().min(at + LETTERS)]);
            tokens.push(' ');
        }
    }
    tokens
}

/// What to ask the index for, to find all that is in `text`. None if there is no letter in it.
#[must_use]
pub fn question(text: &str) -> Option<String> {
    let parts = words(&composed(text)).into_iter().take(WORDS_MAX).map(|word| {
        if word.len() < LETTERS {
            return format!("\"{}\"*", word.iter().collect::<String>());
        }
        let tokens: Vec<String> = word.windows(LETTERS).map(|of| of.iter().collect()).collect();
        format!("\"{}\"", tokens.join(" "))
    });
    let parts: Vec<String> = parts.collect();
    (!parts.is_empty()).then(|| parts.join(" AND "))
}

/// What to ask the index for if nothing has `text`: the same with umlauts spelled the other way, or with a hyphen or a space
/// inside one of its words.
#[must_use]
pub(crate) fn other_spellings(text: &str) -> Option<String> {
    const UMLAUTS: [(&str, &str); 4] = [("ä", "ae"), ("ö", "oe"), ("ü", "ue"), ("ß", "ss")];
    let spelled = |word: Vec<char>| {
        let whole: String = word.iter().collect();
        let respelled = UMLAUTS
            .iter()
            .flat_map(|(short, long)| [whole.replace(short, long), whole.replace(long, short)]);
        let mut ways: BTreeSet<String> = respelled.filter_map(|word| question(&word)).collect();
        let cuts = (LETTERS - 1..word.len().saturating_sub(LETTERS - 1))
            .filter(|_| word.len() <= JOINED_LETTERS_MAX);
        ways.extend(cuts.map(|at| {
            let second: Vec<String> =
                word[at..].windows(LETTERS).map(|of| of.iter().collect()).collect();
            format!("\"{}{}\"", tokens(&[&word[..at].iter().collect::<String>()]), second.join(" "))
        }));
        format!("({})", Vec::from_iter(ways).join(" OR "))
    };
    let parts: Vec<String> =
        words(&composed(text)).into_iter().take(WORDS_MAX).map(spelled).collect();
    (!parts.is_empty()).then(|| parts.join(" AND "))
}

/// What to ask `tandem_customer_text` for, to find all words of `text` in one of its columns.
pub(crate) fn trigram_question(column: &str, text: &str) -> String {
    let phrases = |word: &str| match word.chars().count() {
        1 => format!("\" {word} \""),
        2 => format!("\" {word}\" OR \"{word} \""),
        _ => format!("\"{word}\""),
    };
    let text = unhyphenated(text)
        .replace(|character: char| character.is_control() || "\",".contains(character), " ");
    let both_forms = |word: &str| format!("({} OR {})", phrases(word), phrases(&decomposed(word)));
    let parts: Vec<String> = text.split_whitespace().take(WORDS_MAX).map(both_forms).collect();
    if parts.is_empty() {
        "\"\"".to_owned()
    } else {
        format!("{column} : ({})", parts.join(" AND "))
    }
}

/// Small letters and digits; what is neither parts words.
fn words(text: &str) -> Vec<Vec<char>> {
    let text = text.to_lowercase();
    let words = text.split(|character: char| !character.is_alphanumeric());
    words.filter(|word| !word.is_empty()).map(|word| word.chars().collect()).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_place_of_a_word_is_the_beginning_of_a_token() {
        assert_eq!(tokens(&["Anna-王小明", "K7"]), "ann nna na a 王小明 小明 明 k7 7 ");
    }

    #[test]
    fn a_long_part_is_a_phrase_and_a_short_one_a_beginning() {
        assert_eq!(question("Schm 王").as_deref(), Some("\"sch chm\" AND \"王\"*"));
        assert_eq!(question("小明").as_deref(), Some("\"小明\"*"));
        assert_eq!(question("\" * -"), None);
    }
}
