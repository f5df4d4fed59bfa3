//! Keeps people's text from becoming a formula, or another cell, in a spreadsheet.

/// What formulas begin with, also as Chinese keyboards write it.
const BEGINNINGS: [char; 8] = ['=', '+', '-', '@', '＝', '＋', '－', '＠'];

/// A text in which no spreadsheet finds a formula: one that begins like one gets an apostrophe
/// before it. Numbers that callers show may begin with `+`, and get one, too. Where a semicolon
/// parts cells, quotes that stand behind a comma hold nothing together; so what follows a semicolon
/// or a line's end within the text is treated as a beginning. [`plain`] takes it back.
pub fn harmless(text: &str) -> String {
    let mut harmless = String::with_capacity(text.len() + 1);
    if text.starts_with(['\t', '\r', '\n']) {
        harmless.push('\'');
    }
    let mut may_begin = true;
    for (at, character) in text.char_indices() {
        if may_begin && is_formula(&text[at..]) {
            harmless.push('\'');
        }
        may_begin = parts_cells(character) || may_begin && character == ' ';
        harmless.push(character);
    }
    harmless
}

/// A text without white space at its beginning as it was before [`harmless`] put apostrophes into it.
pub fn plain(text: &str) -> String {
    let mut plain = String::with_capacity(text.len());
    let mut may_begin = true;
    for (at, character) in text.char_indices() {
        let added = may_begin && character == '\'' && is_formula(&text[at + 1..]);
        may_begin = parts_cells(character) || may_begin && character == ' ';
        if !added {
            plain.push(character);
        }
    }
    plain
}

/// With any number of apostrophes, so that one more can be told from those that were there.
fn is_formula(text: &str) -> bool {
    text.trim_start_matches('\'').starts_with(BEGINNINGS)
}

fn parts_cells(character: char) -> bool {
    [';', '\t', '\r', '\n'].contains(&character)
}

/// RFC 4180 §2: what holds a comma, a quote or a line's end stands in quotes, quotes doubled.
pub fn quoted(to: &mut String, text: &str) {
    if text.contains([',', '"', '\r', '\n']) {
        to.push('"');
        to.push_str(&text.replace('"', "\"\""));
        to.push('"');
    } else {
        to.push_str(text);
    }
}
