//! vCards (RFC 6350, and versions 2.1 and 3.0 before it), as telephones and mail programs export
//! them: each card is a row of a table.

use std::collections::BTreeMap;

use tandem_sheets::Row;

/// The properties that are kept, by the headings that they get.
const PROPERTIES: [(&str, &str); 8] = [
    ("FN", "name"),
    ("TEL", "phone"),
    ("EMAIL", "email"),
    ("ADR", "address"),
    ("ORG", "company"),
    ("TITLE", "title"),
    ("BDAY", "birthday"),
    ("NOTE", "note"),
];

/// Where a fax number is kept.
const FAX: &str = "fax";

/// Whether a text is of cards.
pub(super) fn is_one(text: &str) -> bool {
    let begin = "BEGIN:VCARD";
    text.trim_start().get(..begin.len()).is_some_and(|start| start.eq_ignore_ascii_case(begin))
}

/// A heading, then a row for each card.
pub(super) fn rows(text: &str) -> Vec<Row> {
    let headings: Vec<&str> = PROPERTIES.iter().map(|(_, heading)| *heading).chain([FAX]).collect();
    let of = |card: &BTreeMap<&str, String>| -> Vec<String> {
        headings.iter().map(|heading| card.get(heading).cloned().unwrap_or_default()).collect()
    };
    let cells = headings.iter().map(|heading| (*heading).to_owned()).collect();
    let mut rows = vec![Row { line: 1, cells }];
    let (mut card, mut begun, mut structured) = (BTreeMap::new(), 1, String::new());
    for (line, property) in unfolded(text) {
        let Some((name, value)) = property.split_once(':') else { continue };
        let mut parameters = name.split(';');
        // `item1.TEL` of Apple belongs to a label.
        let name = parameters.next().unwrap_or_default().rsplit('.').next().unwrap_or_default();
        let (name, parameters) =
            (name.to_uppercase(), parameters.collect::<Vec<_>>().join(";").to_uppercase());
        match name.as_str() {
            "BEGIN" => (card, begun, structured) = (BTreeMap::new(), line, String::new()),
            "END" => {
                if !card.contains_key("name") && !structured.is_empty() {
                    card.insert("name", std::mem::take(&mut structured));
                }
                rows.push(Row { line: begun, cells: of(&card) });
            }
            "N" => structured = full_name(&decoded(value, &parameters)),
            _ => {
                let known = PROPERTIES.iter().find(|(property, _)| *property == name);
                let Some((property, heading)) = known else { continue };
                let is_fax = *property == "TEL" && parameters.contains("FAX");
                let heading = if is_fax { FAX } else { heading };
                let value = shown(property, &decoded(value, &parameters));
                if value.is_empty() {
                    continue;
                }
                let cell: &mut String = card.entry(heading).or_default();
                if !cell.is_empty() {
                    cell.push_str(if ["TEL", "EMAIL"].contains(property) { "; " } else { "\n" });
                }
                cell.push_str(&value);
            }
        }
    }
    rows
}

/// Lines with those that go on with them, and where each begins.
fn unfolded(text: &str) -> Vec<(usize, String)> {
    let mut lines: Vec<(usize, String)> = Vec::new();
    for (number, line) in (1..).zip(text.lines()) {
        match lines.last_mut() {
            Some((_, last)) if line.starts_with([' ', '\t']) => last.push_str(&line[1..]),
            // Version 2.1 breaks quoted-printable with an equals sign.
            Some((_, last))
                if last.ends_with('=') && last.to_uppercase().contains("QUOTED-PRINTABLE") =>
            {
                last.pop();
                last.push_str(line);
            }
            Some(_) | None => lines.push((number, line.to_owned())),
        }
    }
    lines
}

fn decoded(value: &str, parameters: &str) -> String {
    if !parameters.contains("QUOTED-PRINTABLE") {
        return value.to_owned();
    }
    let (mut bytes, mut rest) = (Vec::new(), value.as_bytes());
    while let [first, behind @ ..] = rest {
        let code = behind.get(..2).and_then(|code| std::str::from_utf8(code).ok());
        let code =
            code.filter(|_| *first == b'=').and_then(|code| u8::from_str_radix(code, 16).ok());
        bytes.push(code.unwrap_or(*first));
        rest = if code.is_some() { &behind[2..] } else { behind };
    }
    let named = parameters.split(';').find_map(|parameter| parameter.strip_prefix("CHARSET="));
    // The import refuses a row with replacement characters.
    let decoded = tandem_sheets::text::decode(&bytes, named.or(Some("utf-8")));
    decoded.map_or_else(|_| String::from_utf8_lossy(&bytes).into_owned(), |of| of.text)
}

/// Family; given; middle; before; behind.
fn full_name(value: &str) -> String {
    let parts = components(value);
    let part = |at: usize| parts.get(at).map_or("", String::as_str);
    joined_name([part(1), part(2), part(0)])
}

/// A name of its parts: given, middle, family. In Chinese the family comes first, without a space.
pub fn joined_name([given, middle, family]: [&str; 3]) -> String {
    let is_chinese =
        |text: &str| text.chars().all(|character| ('\u{2e80}'..='\u{3ffff}').contains(&character));
    if is_chinese(given) && is_chinese(family) && is_chinese(middle) {
        return format!("{family}{middle}{given}");
    }
    let parts = [given, middle, family].into_iter().filter(|part| !part.is_empty());
    parts.collect::<Vec<_>>().join(" ")
}

fn shown(property: &str, value: &str) -> String {
    let parts: Vec<String> =
        components(value).into_iter().filter(|part| !part.is_empty()).collect();
    match property {
        "ADR" => parts.join("\n"),
        "ORG" => parts.join(", "),
        "TEL" => value.strip_prefix("tel:").unwrap_or(value).trim().to_owned(),
        _ => components(value).join(";").trim().to_owned(),
    }
}

/// What stands between semicolons, without the marks before letters that mean something else.
fn components(value: &str) -> Vec<String> {
    let (mut parts, mut characters) = (vec![String::new()], value.chars());
    while let Some(character) = characters.next() {
        let part = parts.last_mut().expect("there is a first one");
        match character {
            ';' => parts.push(String::new()),
            '\\' => match characters.next() {
                Some('n' | 'N') => part.push('\n'),
                Some(other) => part.push(other),
                None => part.push('\\'),
            },
            _ => part.push(character),
        }
    }
    parts.iter().map(|part| part.trim().to_owned()).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn cards_of_telephones_are_rows() {
        let text = "BEGIN:VCARD\r\nVERSION:3.0\r\nN:王;小明;;;\r\nFN:王小明\r\nTEL;type=CELL:138 0013 8000\r\n\
                    item1.TEL:010-65529988\r\nTEL;TYPE=WORK,FAX:010 1\r\nADR;type=HOME:;;1 Road\\, East;Town;;1;\r\n\
                    NOTE:likes\r\n  tea\\nand cake\r\nEND:VCARD\r\nBEGIN:VCARD\r\nVERSION:2.1\r\n\
                    N;CHARSET=UTF-8;ENCODING=QUOTED-PRINTABLE:M=C3=BCller;J=C3=\r\n=BCrgen\r\nEND:VCARD\r\n";
        let rows = rows(text);
        assert_eq!(rows.len(), 3);
        let first = [
            "王小明",
            "138 0013 8000; 010-65529988",
            "",
            "1 Road, East\nTown\n1",
            "",
            "",
            "",
            "likes tea\nand cake",
            "010 1",
        ];
        assert_eq!((rows[1].line, &rows[1].cells[..]), (1, &first.map(str::to_owned)[..]));
        assert_eq!((rows[2].line, rows[2].cells[0].as_str()), (12, "Jürgen Müller"));
    }
}
