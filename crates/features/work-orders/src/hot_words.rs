//! The words of an order that can say what it is about.
//!
//! Chinese is cut by jieba's dictionary. The pairs of characters that the search uses would also count halves of two words.

use std::collections::BTreeSet;
use std::sync::LazyLock;

use jieba_rs::Jieba;
use tandem_store::words;

/// Words that any order may have.
const STOP_WORDS: &str = "the and for was were are has have had not but with from that this they their there what when who how \
    since after about been will would wants asks says caller more than did does can its our \
    我们 你们 他们 这个 那个 一个 没有 已经 但是 因为 所以 可以 可能 还是 就是 什么 怎么 如何 是否 以及 或者 然后 现在 目前 一直 \
    今天 昨天 需要 希望 要求 反映 表示 来电 市民 客户 用户 请问 问题 情况 进行 相关 有关 尽快 处理";

/// It is loaded for the first Chinese text.
static DICTIONARY: LazyLock<Jieba> = LazyLock::new(Jieba::new);

/// Each such word once.
#[must_use]
pub fn of(text: &str) -> BTreeSet<String> {
    let is_han = |character: char| ('一'..='鿿').contains(&character);
    let mut found: BTreeSet<String> =
        words::asked(&text.replace(is_han, " ")).into_iter().collect();
    for run in text.split(|character| !is_han(character)).filter(|run| !run.is_empty()) {
        found.extend(DICTIONARY.cut(run, false).into_iter().map(|token| token.word.to_owned()));
    }
    found.retain(|word| {
        !is_common(word) && word.chars().count() > 1 && word.parse::<u64>().is_err()
    });
    found
}

/// Whether a word says nothing about the matter.
pub(crate) fn is_common(word: &str) -> bool {
    word.len() <= 2 || STOP_WORDS.split(' ').any(|stop_word| stop_word == word)
}

#[cfg(test)]
mod tests {
    #[test]
    fn chinese_hot_words_are_words() {
        let found = Vec::from_iter(super::of("市民反映出租车司机拒载，the taxi 12345"));
        assert_eq!(found, ["taxi", "出租车", "司机", "拒载"]);
    }
}
