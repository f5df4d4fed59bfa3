//! Keeps people's text from becoming a formula, or another cell, in a spreadsheet.

/// The characters that start a formula, including the full-width forms of Chinese keyboards.
const BEGINNINGS: [char; 8] = ['=', '+', '-', '@', '＝', '＋', '－', '＠'];

/// Escapes a text so that no spreadsheet finds a formula in it: one that starts like a formula gets a leading apostrophe.
/// So does a caller ID that starts with `+`. Where cells are separated by semicolons, quotes after a comma have no effect,
/// so whatever follows a semicolon or a line break is also treated as a start. [`plain`] reverses this.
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

/// Removes the apostrophes that [`harmless`] added to a text without leading white space.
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

/// RFC 4180 §2: a field with a comma, a quote or a line break is quoted, and its quotes are doubled.
pub fn quoted(to: &mut String, text: &str) {
    if text.contains([',', '"', '\r', '\n']) {
        to.push('"');
        to.push_str(&text.replace('"', "\"\""));
        to.push('"');
    } else {
        to.push_str(text);
    }
}
