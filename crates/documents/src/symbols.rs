//! The characters of the fonts Symbol and Wingdings, which have their own codes instead of Unicode.

use crate::package::Element;

/// The font Symbol from the codes 0x20 and 0xa0 on.
const SYMBOL_LOW: &str = " !∀#∃%&∋()∗+,−./0123456789:;<=>?≅ΑΒΧΔΕΦΓΗΙϑΚΛΜΝΟΠΘΡΣΤΥςΩΞΨΖ[∴]⊥_�αβχδεφγηιϕκλμνοπθρστυϖωξψζ{|}∼";
const SYMBOL_HIGH: &str = "€ϒ′≤⁄∞ƒ♣♦♥♠↔←↑→↓°±″≥×∝∂•÷≠≡≈…��↵ℵℑℜ℘⊗⊕∅∩∪⊃⊇⊄⊂⊆∈∉∠∇®©™∏√⋅¬∧∨⇔⇐⇑⇒⇓◊〈®©™∑�����������〉∫⌠�⌡���������";

/// The character of a `w:sym` element.
pub(crate) fn of(symbol: &Element) -> char {
    let code = symbol.get("char").and_then(|code| u32::from_str_radix(code, 16).ok());
    in_font(
        symbol.get("font").unwrap_or_default(),
        code.and_then(char::from_u32).unwrap_or('\u{fffd}'),
    )
}

/// What a character looks like in a font. Word also stores these codes from U+F000 on.
pub(crate) fn in_font(font: &str, character: char) -> char {
    let is_symbolic = font == "Symbol" || font.contains("dings");
    let code = match character as usize {
        code @ 0xf000..=0xf0ff => code & 0xff,
        code @ 0x21..=0xff if is_symbolic => code,
        _ => return character,
    };
    match (font, code) {
        (_, 0x20) => Some(' '),
        ("Symbol", 0x21..0x7f) => SYMBOL_LOW.chars().nth(code - 0x20),
        ("Symbol", 0xa0..) => SYMBOL_HIGH.chars().nth(code - 0xa0),
        ("Wingdings", 0xfc) | ("Wingdings 2", 0x50) => Some('✓'),
        ("Wingdings", 0xfb) | ("Wingdings 2", 0x4f) => Some('✗'),
        ("Wingdings", 0xfe) | ("Wingdings 2", 0x52) => Some('☑'),
        ("Wingdings", 0xa8 | 0x6f) | ("Wingdings 2", 0xa3) => Some('☐'),
        ("Wingdings", 0xe0 | 0xe8) => Some('→'),
        ("Wingdings", 0x6c | 0x6e | 0x75 | 0xa7 | 0xd8) | (_, 0xb7) => Some('•'),
        _ => None,
    }
    .unwrap_or('\u{fffd}')
}
