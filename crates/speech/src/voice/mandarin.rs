//! Chinese characters as Kokoro's phonemes: pinyin in IPA, with an arrow for the tone after the vowel.

use std::sync::LazyLock;

use jieba_rs::Jieba;
use tandem_speech_text::syllables;

/// Kokoro was trained with a space after each word of jieba's dictionary.
static DICTIONARY: LazyLock<Jieba> = LazyLock::new(Jieba::new);

const INITIALS: [(&str, &str); 21] = [
    ("zh", "ꭧ"),
    ("ch", "ꭧʰ"),
    ("sh", "ʂ"),
    ("r", "ɻ"),
    ("z", "ʦ"),
    ("c", "ʦʰ"),
    ("s", "s"),
    ("j", "ʨ"),
    ("q", "ʨʰ"),
    ("x", "ɕ"),
    ("b", "p"),
    ("p", "pʰ"),
    ("d", "t"),
    ("t", "tʰ"),
    ("g", "k"),
    ("k", "kʰ"),
    ("m", "m"),
    ("n", "n"),
    ("l", "l"),
    ("f", "f"),
    ("h", "x"),
];

/// Each final and its sound, where `_` stands for the tone.
const FINALS: &str = "a=a_ ai=ai_ an=a_n ang=a_ŋ ao=au_ e=ɤ_ ei=ei_ en=ə_n eng=ə_ŋ er=ɚ_ o=wo_ ong=ʊ_ŋ ou=ou_ \
    i=i_ ia=ja_ ian=jɛ_n iang=ja_ŋ iao=jau_ ie=je_ in=i_n ing=i_ŋ io=jɔ_ iong=jʊ_ŋ iou=jou_ iu=jou_ \
    u=u_ ua=wa_ uai=wai_ uan=wa_n uang=wa_ŋ uei=wei_ ui=wei_ uen=wə_n un=wə_n ueng=wə_ŋ uo=wo_ \
    ü=y_ üan=ɥɛ_n üe=ɥe_ ün=y_n";

/// The phonemes of a run of Chinese characters.
pub(super) fn phonemes(text: &str) -> String {
    let mut syllables = syllables(text).into_iter();
    let words = DICTIONARY.cut(text, true).into_iter();
    let words = words
        .map(|word| syllables.by_ref().take(word.end - word.start).flatten().map(ipa).collect());
    words.collect::<Vec<String>>().join(" ")
}

fn ipa(syllable: &str) -> String {
    let letters = syllable.trim_end_matches(|c: char| c.is_ascii_digit());
    let tone = match &syllable[letters.len()..] {
        "1" => "→",
        "2" => "↗",
        "3" => "↓",
        "4" => "↘",
        _ => "",
    };
    // Pinyin writes y and w where a final stands alone, and drops the dots of ü after j, q and x.
    let spellings = [
        ("v", "ü"),
        ("yu", "ü"),
        ("yi", "i"),
        ("y", "i"),
        ("wu", "u"),
        ("w", "u"),
        ("ju", "jü"),
        ("qu", "qü"),
        ("xu", "xü"),
    ];
    let letters =
        spellings.iter().fold(letters.to_owned(), |letters, (from, to)| letters.replace(from, to));
    let (initial, sound) =
        INITIALS.into_iter().find(|(initial, _)| letters.starts_with(initial)).unwrap_or_default();
    let last = match (initial, &letters[initial.len()..]) {
        ("zh" | "ch" | "sh" | "r" | "z" | "c" | "s", "i") => Some("ɨ_"),
        ("", "o") => Some("ɔ_"),
        (_, last) => {
            FINALS.split(' ').find_map(|entry| entry.strip_prefix(last)?.strip_prefix('='))
        }
    };
    // Hums such as 嗯 have no vowel.
    last.map_or_else(|| format!("ə{tone}n"), |last| format!("{sound}{}", last.replace('_', tone)))
}

#[cfg(test)]
mod tests {
    #[test]
    fn syllables_are_written_as_kokoro_learned_them() {
        let syllables = tandem_speech_text::syllables("知词日绿去元有我问一五二的熊水六");
        let written: Vec<_> = syllables.into_iter().flatten().map(super::ipa).collect();
        let expected = "ꭧɨ→ ʦʰɨ↗ ɻɨ↘ ly↘ ʨʰy↘ ɥɛ↗n jou↓ wo↓ wə↘n i→ u↓ ɚ↘ tɤ ɕjʊ↗ŋ ʂwei↓ ljou↘";
        assert_eq!(written.join(" "), expected);
    }
}
