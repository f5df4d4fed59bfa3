//! Parts of words: how a customer is found by a piece of a name, in any script.
//!
//! Each place of a word gives one token, the three letters that begin there (fewer at its end). So a
//! part of three letters or more is a phrase of tokens, and a shorter one the beginning of a token.
//! SQLite's own trigrams do not find two letters, which is a whole name in Chinese.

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
    let parts = words(text).into_iter().take(WORDS_MAX).map(|word| {
        if word.len() < LETTERS {
            return format!("\"{}\"*", word.iter().collect::<String>());
        }
        let tokens: Vec<String> = word.windows(LETTERS).map(|of| of.iter().collect()).collect();
        format!("\"{}\"", tokens.join(" "))
    });
    let parts: Vec<String> = parts.collect();
    (!parts.is_empty()).then(|| parts.join(" AND "))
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
