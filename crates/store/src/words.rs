//! Tokenises text for the index: into words, and into pairs of characters where a script has no spaces.
//!
//! Any two adjacent Chinese characters find a text, even in names and new words, which a dictionary cannot guarantee.

/// The maximum bytes of a word. People do not type longer ones.
const WORD_BYTES_MAX: usize = 80;

/// The tokens of a query.
#[must_use]
pub fn asked(text: &str) -> Vec<String> {
    let mut words = Vec::new();
    cut(text, |word| words.push(word.iter().collect()));
    words
}

/// The tokens of an indexed text: those of a query, and each character that is a word by itself.
#[must_use]
pub fn indexed(text: &str) -> String {
    let mut words = String::with_capacity(text.len() * 4);
    cut(text, |word| words.extend(word.iter().chain(&[' '])));
    words.extend(
        text.chars()
            .filter(|character| is_dense(*character))
            .flat_map(|character| [character, ' ']),
    );
    words.pop();
    words
}

fn cut(text: &str, mut take: impl FnMut(&[char])) {
    let characters: Vec<char> = folded(text).collect();
    let class = |character: &char| match is_dense(*character) {
        // The tables of Unicode are slow, and all of Han is letters.
        true => (('一'..='鿿').contains(character) || character.is_alphanumeric(), true),
        false => (character.is_alphanumeric(), false),
    };
    let bytes = |run: &[char]| run.iter().map(|character| character.len_utf8()).sum::<usize>();
    for run in characters.chunk_by(|left, right| class(left) == class(right)) {
        match class(&run[0]) {
            (true, true) if run.len() > 1 => run.windows(2).for_each(&mut take),
            (true, _) if bytes(run) <= WORD_BYTES_MAX => take(run),
            _ => (),
        }
    }
}

/// The characters of a text, in lower case and half-width form.
pub fn folded(text: &str) -> impl Iterator<Item = char> {
    text.chars().map(narrow).flat_map(char::to_lowercase)
}

/// Chinese keyboards give Latin letters and digits in a wide form, too.
pub fn narrow(character: char) -> char {
    let is_wide = ('！'..='～').contains(&character);
    is_wide.then(|| char::from_u32(u32::from(character) - 0xfee0)).flatten().unwrap_or(character)
}

/// Without what people type in different ways.
pub fn squeezed(text: &str) -> String {
    text.chars()
        .map(narrow)
        .filter(|character| character.is_alphanumeric())
        .flat_map(char::to_lowercase)
        .collect()
}

/// Thai, kana, Han and Hangul.
pub fn is_dense(character: char) -> bool {
    matches!(u32::from(character), 0xe00..=0xe7f | 0x3040..=0x30ff | 0x3400..=0x9fff | 0xac00..=0xd7af | 0x2_0000..=0x3_ffff)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn words_are_small_and_chinese_comes_in_pairs() {
        assert_eq!(
            asked("Taxi 京Ａ12345拒载了, Müller!"),
            ["taxi", "京", "a12345", "拒载", "载了", "müller"]
        );
        assert_eq!(indexed("停水"), "停水 停 水");
        assert_eq!(asked(" \"*- "), [""; 0]);
    }
}
