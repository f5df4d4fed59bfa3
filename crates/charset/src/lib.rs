//! Guesses whether text that is not Unicode is in GB18030 or in windows-1252, for mail and for imported files.
//!
//! `chardetng` confirms a guess, but does not make it, because names and subjects are too short for it. Without a hint it
//! takes a quarter of common Chinese names for Japanese, Korean or Cyrillic. With the hint `cn` it takes "Müller" for Chinese.

use chardetng::{EncodingDetector, Iso2022JpDetection, Utf8Detection};
use encoding_rs::{Encoding, GB18030, GBK, WINDOWS_1252};

/// How many bytes the detector gets. It does not see the rest.
const SAMPLE_BYTES: usize = 32 << 10;

/// Four Chinese characters.
const NAME_BYTES_MAX: usize = 8;

/// The likelier of the two encodings.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Guess {
    /// GB18030 or windows-1252.
    pub encoding: &'static Encoding,
    /// If not, the text may be in any other encoding.
    pub is_certain: bool,
}

/// Guesses the encoding of bytes that are neither UTF-8 nor UTF-16.
pub fn guess(bytes: &[u8]) -> Guess {
    let lines = bytes.split_inclusive(|byte| *byte == b'\n').filter(|line| !line.is_ascii());
    let sample = Vec::from_iter(lines.flatten().copied().take(SAMPLE_BYTES));
    let mut detector = EncodingDetector::new(Iso2022JpDetection::Allow);
    detector.feed(&sample, sample.len() < SAMPLE_BYTES);
    let detected = detector.guess(None, Utf8Detection::Deny);
    if is_chinese(bytes) {
        return Guess { encoding: GB18030, is_certain: detected == GBK || is_one_name(&sample) };
    }
    let agrees = detected.decode(&sample).0 == WINDOWS_1252.decode(&sample).0;
    // A Chinese name with rare characters can read as accented letters, as 佘娜 does as "ÙÜÄÈ". Symbols are no such risk.
    let is_paired = has_paired_bytes(bytes);
    let has_letters = sample.iter().any(|byte| *byte >= 0xc0);
    let is_plausible = if is_paired && has_letters {
        agrees && (is_inside_latin_word(&sample) || has_odd_run(&sample))
    } else {
        agrees || !detected.is_single_byte()
    };
    let is_certain = is_plausible && is_western(bytes);
    Guess { encoding: if is_paired && !is_certain { GB18030 } else { WINDOWS_1252 }, is_certain }
}

/// A single name is too short for the detector. It counts as Chinese unless it is inside a Latin word.
fn is_one_name(sample: &[u8]) -> bool {
    sample.iter().filter(|byte| !byte.is_ascii()).count() <= NAME_BYTES_MAX
        && !is_inside_latin_word(sample)
}

/// Whether a non-ASCII byte is next to an ASCII letter.
fn is_inside_latin_word(sample: &[u8]) -> bool {
    sample.windows(2).any(|pair| !pair.is_ascii() && pair.iter().any(u8::is_ascii_alphabetic))
}

/// Whether an odd number of non-ASCII bytes stand together, which two-byte characters cannot explain.
fn has_odd_run(sample: &[u8]) -> bool {
    sample.split(u8::is_ascii).any(|run| !run.len().is_multiple_of(2))
}

/// Chinese has its non-ASCII bytes in pairs, while accented letters mostly stand alone.
fn has_paired_bytes(bytes: &[u8]) -> bool {
    let high = bytes.iter().filter(|byte| !byte.is_ascii()).count();
    let pairs = bytes.windows(2).filter(|pair| !pair[0].is_ascii() && !pair[1].is_ascii()).count();
    pairs * 5 >= high * 2
}

/// Whether it is valid GB18030, and most of its characters are among the 3,755 common ones or have four bytes. Western
/// text never looks like the latter.
fn is_chinese(bytes: &[u8]) -> bool {
    let (mut common, mut rare, mut rest) = (0, 0, bytes);
    while let [first, behind @ ..] = rest {
        rest = behind;
        if first.is_ascii() {
            continue;
        }
        let (characters, width) = match behind {
            [b'0'..=b'9', 0x81..=0xfe, b'0'..=b'9', ..] => (&mut common, 3),
            [0xa1..=0xfe, ..] if matches!(first, 0xa1..=0xa3 | 0xb0..=0xd7) => (&mut common, 1),
            [0x40..=0xfe, ..] => (&mut rare, 1),
            _ => return false,
        };
        *characters += 1;
        rest = &behind[width..];
    }
    common > rare
}

/// Whether it has few non-ASCII characters in windows-1252, and only those that Western European languages use.
fn is_western(bytes: &[u8]) -> bool {
    const ACCENTED: &str = "äöüßéèêëàâçîïôùûœñáíóúãõåæøìò€£„“”‘’–—…•·´°§«»©®™½×¿¡²³µ\u{a0}";
    let text = WINDOWS_1252.decode(bytes).0.to_lowercase();
    let accented = || text.chars().filter(|letter| !letter.is_ascii());
    let plain = text.chars().filter(char::is_ascii_alphabetic).count();
    accented().count() * 2 < plain && accented().all(|letter| ACCENTED.contains(letter))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn misread(encoding: &'static Encoding, text: &str) -> bool {
        guess(&encoding.encode(text).0).encoding != encoding
    }

    #[test]
    fn short_chinese_texts_are_gb18030() {
        let given =
            ["伟", "芳", "娜", "敏", "磊", "小明", "秀英", "婷婷", "雨萱", "鑫", "镕", "喆"];
        let surnames = "王李张刘陈杨黄赵吴周徐孙马朱胡郭何林罗高佘".chars();
        let names = surnames.flat_map(|surname| given.map(|given| format!("{surname}{given}")));
        let mut texts =
            Vec::from_iter(names.map(|name| format!("From: {name} <customer@example.com>")));
        texts.extend(["发票", "请开发票", "你好", "关于订单12345", "請開發票"].map(String::from));
        texts.retain(|text| misread(GB18030, text));
        assert!(texts.is_empty(), "{texts:?}");
    }

    #[test]
    fn short_western_texts_are_windows_1252() {
        let words =
            ["Müller", "Größe", "Peter Süß", "créée", "informação", "naïve", "£5", "§§ 3", "it’s"];
        let mut texts = Vec::from(words.map(|word| format!("Subject: {word}")));
        texts.retain(|text| misread(WINDOWS_1252, text));
        assert!(texts.is_empty(), "{texts:?}");
    }

    #[test]
    fn a_guess_about_another_encoding_is_uncertain() {
        for (encoding, text) in [
            (encoding_rs::BIG5, "name\n陳美麗\n黃建國"),
            (encoding_rs::EUC_KR, "name\n김민준\n이서연"),
            (encoding_rs::WINDOWS_1250, "name\nLech Wałęsa"),
            (encoding_rs::WINDOWS_1251, "name\nИван Петров"),
        ] {
            assert!(!guess(&encoding.encode(text).0).is_certain, "{text}");
        }
    }
}
