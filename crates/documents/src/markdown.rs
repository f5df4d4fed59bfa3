//! Writes blocks as CommonMark with tables. No text of a document becomes a mark or HTML.

use std::rc::Rc;

use crate::blocks::{Block, Cell, Look, Span, Store, is_blank};
use crate::{Document, Error, MARKDOWN_BYTES_MAX, WarningKind, Warnings, letters};

/// Lists within lists, as in Word. Deeper ones go on at this depth.
const LISTS_MAX: usize = 9;

/// The document, with its first heading for a title unless it has one.
pub(crate) fn write(title: &str, blocks: &[Block], mut store: Store) -> Result<Document, Error> {
    let (mut title, mut out) = (title.trim().to_owned(), String::new());
    // The depth of each open list, the indent of its text, and its last number with the sign after it.
    let mut lists: Vec<(usize, usize, Option<Label>)> = Vec::new();
    let is_chinese = blocks.iter().any(has_chinese);
    for block in blocks {
        let text = match block {
            Block::Heading(_, spans)
            | Block::Paragraph(spans)
            | Block::Quote(spans)
            | Block::Item { spans, .. }
                if is_blank(spans) =>
            {
                continue;
            }
            Block::Heading(level, spans) => {
                if title.is_empty() {
                    title = spans.iter().map(Span::words).collect();
                }
                heading(*level, spans)?
            }
            Block::Paragraph(spans) => paragraph(spans, "")?,
            Block::Quote(spans) => format!("> {}", paragraph(spans, "> ")?),
            Block::Item { depth, number, spans } => {
                let around = lists.iter().take_while(|(open, ..)| open < depth).count();
                let around = around.min(LISTS_MAX - 1);
                // A list that does not begin with 1 cannot interrupt the text above it.
                let is_tight = around < lists.len() || number.is_none_or(|number| number == 1);
                if !lists.is_empty() && is_tight {
                    out.pop();
                }
                let label =
                    number.map(|number| label(number, lists.get(around).and_then(|list| list.2)));
                lists.truncate(around);
                let indent = " ".repeat(lists.last().map_or(0, |(_, indent, _)| *indent));
                let mark = label.map_or("-".into(), |(number, sign)| format!("{number}{sign}"));
                let width = indent.len() + mark.len() + 1;
                lists.push((*depth, width, label));
                format!("{indent}{mark} {}", paragraph(spans, &" ".repeat(width))?)
            }
            Block::Table(rows) => table(rows, &mut store.warnings)?,
            Block::Code(text) => fenced(text),
            Block::Mark(kind, place) => {
                store.warnings.add(*kind, place);
                format!(
                    "> ⚠ {}",
                    line(&[Span::plain(&kind.texts(place)[usize::from(is_chinese)])])?
                )
            }
        };
        if !matches!(block, Block::Item { .. }) {
            lists.clear();
        }
        if !text.is_empty() {
            push(&mut out, &text)?;
            out.push_str("\n\n");
        }
    }
    out.pop();
    let warnings = std::mem::take(&mut store.warnings);
    Ok(Document { title, markdown: out, pictures: store.into_pictures(), warnings })
}

/// An item's number, and the sign after it.
type Label = (u32, char);

/// Markdown counts on from a list's first number. Where the document does not, the other sign starts a new list.
fn label(number: u32, previous: Option<Label>) -> Label {
    let sign = match previous {
        Some((before, sign)) if before + 1 == number => sign,
        Some((_, '.')) => ')',
        _ => '.',
    };
    (number.min(999_999_999), sign)
}

fn has_chinese(block: &Block) -> bool {
    let has = |spans: &[Span]| spans.iter().any(|span| span.words().contains(letters::is_chinese));
    match block {
        Block::Heading(_, spans)
        | Block::Paragraph(spans)
        | Block::Quote(spans)
        | Block::Item { spans, .. } => has(spans),
        Block::Table(rows) => rows.iter().flatten().any(|cell| has(cell)),
        Block::Code(_) | Block::Mark(..) => false,
    }
}

/// Appends, within the limit: one text or address of a file may stand in many places.
pub(crate) fn push(out: &mut String, text: &str) -> Result<(), Error> {
    if out.len() + text.len() > MARKDOWN_BYTES_MAX {
        return Err(Error::too_much(format_args!("{} MiB of text", MARKDOWN_BYTES_MAX >> 20)));
    }
    out.push_str(text);
    Ok(())
}

fn heading(level: usize, spans: &[Span]) -> Result<String, Error> {
    let light = |span: &Span| match span {
        Span::Text(text, look) => Span::Text(text.clone(), Look { bold: false, ..look.clone() }),
        Span::Picture(..) => span.clone(),
    };
    let mut text = line(&spans.iter().map(light).collect::<Vec<_>>())?;
    if text.ends_with('#') {
        text.insert(text.len() - 1, '\\');
    }
    Ok(format!("{} {text}", "#".repeat(level.clamp(1, 6))))
}

fn fenced(text: &str) -> String {
    let longest = text.split(|letter| letter != '`').map(str::len).max().unwrap_or(0);
    let fence = "`".repeat(longest.max(2) + 1);
    format!("{fence}\n{}\n{fence}", text.trim_matches('\n'))
}

fn table(rows: &[Vec<Cell>], warnings: &mut Warnings) -> Result<String, Error> {
    let rows: Vec<_> = rows.iter().filter(|row| row.iter().any(|cell| !is_blank(cell))).collect();
    let width = rows.iter().map(|row| row.len()).max().unwrap_or(0);
    let is_used =
        |column: &usize| rows.iter().any(|r| r.get(*column).is_some_and(|c| !is_blank(c)));
    let columns: Vec<_> = (0..width).filter(is_used).collect();
    let (mut out, mut has_head) = (String::new(), false);
    let mut written = std::collections::BTreeSet::new();
    for row in rows {
        let first = columns.first().and_then(|column| row.get(*column));
        let is_first = |cell: &Cell| first.is_some_and(|first| Rc::ptr_eq(cell, first));
        let is_alone = row.iter().all(|cell| is_first(cell) || is_blank(cell));
        if let Some(first) = first.filter(|_| is_alone && !has_head) {
            // A title above the head, or a frame around a text.
            push(&mut out, &(paragraph(first, "")? + "\n\n"))?;
            continue;
        }
        for (place, column) in columns.iter().enumerate() {
            let cell = row.get(*column).filter(|_| place == 0 || !is_alone);
            if let Some(cell) = cell.filter(|cell| !written.insert(cell.as_ptr())) {
                let text: String = cell.iter().map(Span::words).collect();
                if text.contains(char::is_numeric) {
                    warnings.add(WarningKind::Merged, &format!("{text:.40}"));
                }
            }
            push(&mut out, &format!("| {} ", line(cell.map_or(&[], |cell| cell))?))?;
        }
        out.push_str("|\n");
        if !std::mem::replace(&mut has_head, true) {
            out.push_str(&("| --- ".repeat(columns.len()) + "|\n"));
        }
    }
    Ok(out.trim_end().to_owned())
}

fn line(spans: &[Span]) -> Result<String, Error> {
    Ok(inline(spans)?.split_whitespace().collect::<Vec<_>>().join(" "))
}

/// Lines that each begin with `indent`, but for the first.
fn paragraph(spans: &[Span], indent: &str) -> Result<String, Error> {
    let mut out = String::new();
    for line in inline(spans)?.lines().map(str::trim).filter(|line| !line.is_empty()) {
        if !out.is_empty() {
            push(&mut out, &format!("\\\n{indent}"))?;
        }
        let rest = line.trim_start_matches(|letter: char| letter.is_ascii_digit());
        let digits = &line[..line.len() - rest.len()];
        let is_mark = if digits.is_empty() {
            rest.starts_with(['#', '>', '-', '+', '='])
        } else {
            matches!(rest.as_bytes(), [b'.' | b')'] | [b'.' | b')', b' ', ..])
        };
        out.extend([digits, if is_mark { "\\" } else { "" }, rest]);
    }
    Ok(out)
}

fn inline(spans: &[Span]) -> Result<String, Error> {
    // Word cuts a text wherever somebody has typed in it.
    let mut joined: Vec<Span> = Vec::new();
    for span in spans {
        match (joined.last_mut(), span) {
            (_, Span::Text(text, _)) if text.is_empty() => {}
            (Some(Span::Text(before, was)), Span::Text(text, look)) if was == look => {
                before.push_str(text);
            }
            _ => joined.push(span.clone()),
        }
    }
    let mut out = String::new();
    for (place, span) in joined.iter().enumerate() {
        let text = match span {
            Span::Picture(text, number) => {
                format!("![{}](picture:{number})", escaped(&text.replace('\n', " ")).trim())
            }
            Span::Text(text, look) => {
                let next = joined.get(place + 1).map(Span::words);
                let ends_free = next.is_none_or(|next| next.starts_with(char::is_whitespace));
                if look.link.is_some() && out.ends_with('!') {
                    out.insert(out.len() - 1, '\\');
                }
                marked(&spelled(text, look), look, &out, ends_free)
            }
        };
        let doubled = out.ends_with([' ', '\n']) && text.starts_with(' ');
        push(&mut out, &text[usize::from(doubled)..])?;
    }
    Ok(out)
}

/// What CommonMark has no mark for, and changes the sense: a fare that is struck out, and 10³.
fn spelled(text: &str, look: &Look) -> String {
    let text = if look.raised {
        letters::raised(text)
    } else if look.lowered {
        letters::lowered(text)
    } else {
        text.to_owned()
    };
    if look.struck && !text.trim().is_empty() { format!("~~{text}~~") } else { text }
}

/// A text with the marks of its look, behind `before`.
fn marked(text: &str, look: &Look, before: &str, ends_free: bool) -> String {
    let start = text.len() - text.trim_start().len();
    let (lead, core, tail) = (&text[..start], text.trim(), &text[start + text.trim().len()..]);
    let (lead, tail) = (escaped(lead), escaped(tail));
    if let Some(address) = look.link.as_deref().filter(|_| !core.is_empty()) {
        let look = Look { link: None, ..look.clone() };
        let words = marked(&core.replace('\n', " "), &look, "", true);
        return format!("{lead}[{words}]({}){tail}", destination(address));
    }
    // Marks that touch other marks may be read as neither.
    let touches = lead.is_empty() && before.ends_with(['*', '`']);
    if look.code && !core.is_empty() && !core.contains(['`', '|', '\n']) && !touches {
        return format!("{lead}`{core}`{tail}");
    }
    let stars = "*".repeat(2 * usize::from(look.bold) + usize::from(look.italic));
    // A mark between punctuation and a letter is none (CommonMark §6.2), and Chinese has no spaces
    // to help: `**注意：**请` is written `**注意**：请`.
    let is_sign = |letter: char| !letter.is_alphanumeric();
    let starts_free = start > 0 || before.chars().next_back().is_none_or(char::is_whitespace);
    let rest = if starts_free { core } else { core.trim_start_matches(is_sign) };
    let inner = if ends_free || !tail.is_empty() { rest } else { rest.trim_end_matches(is_sign) };
    if stars.is_empty() || inner.chars().all(is_sign) || (touches && rest.len() == core.len()) {
        return escaped(text);
    }
    let (opening, closing) = (&core[..core.len() - rest.len()], &rest[inner.len()..]);
    let [opening, inner, closing] = [opening, inner, closing].map(escaped);
    format!("{lead}{opening}{stars}{inner}{stars}{closing}{tail}")
}

fn destination(address: &str) -> String {
    let mut out = String::new();
    for letter in address.chars() {
        if letter.is_whitespace() || letter.is_control() || "()<>\\|\"`".contains(letter) {
            out.extend(letter.to_string().bytes().map(|byte| format!("%{byte:02X}")));
        } else {
            out.push(letter);
        }
    }
    out
}

fn escaped(text: &str) -> String {
    let unseen = |c: char| c.is_control() && !c.is_whitespace() || "\u{feff}\u{ad}".contains(c);
    let (mut out, mut letters) = (String::new(), text.chars().filter(|c| !unseen(*c)).peekable());
    while let Some(letter) = letters.next() {
        let next = letters.peek().copied();
        let is_mark = match letter {
            '\\' | '*' | '`' | '[' | ']' | '<' | '|' | '~' => true,
            '_' => {
                !(out.ends_with(char::is_alphanumeric) && next.is_some_and(char::is_alphanumeric))
            }
            '&' => next.is_none_or(|next| next == '#' || next.is_ascii_alphabetic()),
            _ => false,
        };
        if is_mark {
            out.push('\\');
        }
        if !letter.is_whitespace() || matches!(letter, '\n' | '\u{3000}') {
            out.push(letter);
        } else if !out.ends_with(' ') {
            out.push(' ');
        }
    }
    out
}
