//! Words that customers use for the same thing, so that "shipping" meets "delivery".
//!
//! `synonyms.txt` has one group a line: English words, or Chinese words of two characters. It is used when a question is
//! asked and is not in the index, so it can change without a rebuild of that.

use std::collections::BTreeMap;
use std::sync::LazyLock;

use super::terms::stem;

/// The line of each stem.
static GROUPS: LazyLock<BTreeMap<&str, &str>> = LazyLock::new(|| {
    let lines = include_str!("synonyms.txt").lines();
    lines.flat_map(|line| members(line).map(move |member| (member, line))).collect()
});

/// The group of a term. It serves as a term itself, the only kind that contains a space.
pub(super) fn group(term: &str) -> Option<&'static str> {
    GROUPS.get(term).copied()
}

/// The stems in a group. Any other term is its own only member.
pub(super) fn members(term: &str) -> impl Iterator<Item = &str> {
    let is_group = term.contains(' ');
    term.split(' ').map(move |word| if is_group { stem(word) } else { word })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_word_is_one_term_and_is_in_one_group() {
        for line in include_str!("synonyms.txt").lines() {
            assert!(line.contains(' '), "{line}");
            for word in line.split(' ') {
                assert!(crate::terms::of(word).contains(stem(word)), "{word}");
                assert_eq!(group(stem(word)), Some(line), "{word}");
            }
        }
    }
}
