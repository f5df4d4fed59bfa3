//! Tells thanks, greetings and signatures from words that somebody has to read. In doubt, somebody has to.
//!
//! A rule depends on these lists, so once they are released a change needs a new version.

use tandem_store::words::{is_dense, narrow, squeezed};

/// A longer line is never a courtesy.
const LINE_CHARACTERS_MAX: usize = 120;

/// More lines than these are never only a courtesy.
const LINES_MAX: usize = 30;

/// Thanks and greetings are put together from these, which are `squeezed`.
const PHRASES: &str = "hi hello hey dear team all everyone goodmorning goodafternoon goodevening \
    thanks thankyou thx many verymuch somuch alot again great and foryourhelp forthehelp foryoursupport foreverything \
    haveaniceday haveagoodday haveagreatday bye goodbye cheers best kind warm with regards wishes allthebest br \
    yours sincerely faithfully truly danke vielendank mitfreundlichengrüßen vielegrüße merci cordialement gracias saludos \
    你好 您好 谢谢 多谢 感谢 非常 十分 你 您 们 的帮助 辛苦了 再见 祝好 此致 敬礼 顺祝商祺";

/// What mail programs add by themselves begins so.
const FOOTERS: &[&str] = &["sentfrom", "sentwith", "getoutlookfor", "发自我的", "获取outlook"];

/// The words of a signature that have no capital.
const SMALL_WORDS: &str =
    "of and for the at de van von der ext tel fax phone mobile email mail web";

/// Words that no signature has, even if they are written with capitals.
const REQUEST_WORDS: &str = "ps please pls cancel refund return order invoice send call help urgent stop \
    i me my it is but not never still broken wrong missing late slow bad rude";

const CHINESE_SURNAMES: &str = "王李张刘陈杨黄赵吴周徐孙马朱胡郭何高林罗郑梁谢宋唐许韩冯邓曹彭曾肖田董袁潘于蒋蔡余杜叶程苏魏吕丁任沈姚卢";
const CHINESE_ENDINGS: &[&str] = &["有限公司", "集团", "经理", "总监", "先生", "女士"];
const CHINESE_LABELS: &[&str] = &["电话", "手机", "传真", "邮箱"];
const CHINESE_REQUESTS: &str = "请退没不吗还要但坏";

/// Whether these lines hold nothing but thanks, greetings and a signature. `name` is that of their writer.
pub(super) fn is_all<'a>(lines: impl Iterator<Item = &'a str>, name: &str) -> bool {
    let name: Vec<String> = name.split_whitespace().map(squeezed).collect();
    let is_name = |word: &&str| name.contains(&squeezed(word)) || name.concat() == squeezed(word);
    // A signature is only known as one after a courtesy, a divider or the writer's name.
    let mut may_sign = false;
    for (place, line) in lines.filter(|line| !line.starts_with('>')).enumerate() {
        let line: String = line.chars().map(narrow).collect();
        if place >= LINES_MAX || line.chars().count() > LINE_CHARACTERS_MAX || line.contains('?') {
            return false;
        }
        let words = line.split(|of: char| of.is_whitespace() || ",!:;/|。、".contains(of));
        let words: Vec<&str> = words.filter(|word| !squeezed(word).is_empty()).collect();
        let whole = squeezed(&line);
        if words.len() <= 6 && FOOTERS.iter().any(|footer| whole.starts_with(footer)) {
            continue;
        }
        let polite = (1..=words.len()).rfind(|count| is_phrases(&words[..*count].concat()));
        let rest = &words[polite.unwrap_or(0)..];
        may_sign |= polite.is_some() || rest.iter().all(is_name);
        if !may_sign || !rest.iter().all(|word| is_name(word) || is_of_signature(word)) {
            return false;
        }
    }
    true
}

fn is_phrases(text: &str) -> bool {
    let text = squeezed(text);
    let mut rest = text.as_str();
    while let Some(shorter) =
        PHRASES.split(' ').filter_map(|phrase| rest.strip_prefix(phrase)).min_by_key(|of| of.len())
    {
        rest = shorter;
    }
    rest.is_empty()
}

/// Whether a word can be part of a name, a title, a company or an address.
fn is_of_signature(word: &str) -> bool {
    let plain = squeezed(word);
    if plain.contains(is_dense) {
        let is_person =
            plain.chars().count() <= 3 && plain.starts_with(|of| CHINESE_SURNAMES.contains(of));
        return !plain.contains(|of| CHINESE_REQUESTS.contains(of))
            && (is_person
                || CHINESE_ENDINGS.iter().any(|ending| plain.ends_with(ending))
                || CHINESE_LABELS.contains(&plain.as_str()));
    }
    let is_in = |list: &str| list.split(' ').any(|known| known == plain);
    let first = word.chars().find(|of| of.is_alphanumeric());
    let is_address = word.contains('@') || word.trim_matches('.').contains('.');
    !is_in(REQUEST_WORDS)
        && (first.is_some_and(|first| first.is_uppercase() || first.is_numeric())
            || is_address
            || plain.starts_with("http")
            || is_in(SMALL_WORDS))
}
