//! Markdown as plain text for a telephone, where letters differ in width and nothing can be aligned.
//! Shortens nothing.

use pulldown_cmark::{Event, Tag, TagEnd};

use crate::letters::is_chinese;

/// Lists within lists that are indented.
const INDENTS_MAX: usize = 8;

/// Letters of a column's head that are repeated in each row.
const HEAD_CHARACTERS_MAX: usize = 60;

#[derive(Default)]
struct Plain {
    out: String,
    /// The next number of each open list.
    lists: Vec<Option<u64>>,
    /// Where each open link begins, and its address.
    links: Vec<(usize, String)>,
    /// Where the text of the current item or cell begins.
    start: usize,
    head: Vec<String>,
    row: Vec<String>,
    /// Rows of the current table.
    rows: usize,
}

/// The words of Markdown without its marks, for a channel that shows plain text. Lists keep their
/// numbers, links are followed by their address, a picture is its description, and each row of a
/// table is a line.
#[must_use]
#[expect(clippy::wildcard_enum_match_arm, reason = "other marks leave no trace")]
pub fn plain(markdown: &str) -> String {
    let mut text = Plain::default();
    for event in crate::text::events(&closed(markdown)) {
        match event {
            Event::Text(words) | Event::Code(words) | Event::Html(words) => text.out += &words,
            Event::InlineHtml(tag) if tag.starts_with("<br") => text.out.push('\n'),
            Event::InlineHtml(tag) => text.out += &tag,
            Event::SoftBreak | Event::HardBreak => text.out.push('\n'),
            Event::Start(Tag::Paragraph | Tag::Heading { .. } | Tag::CodeBlock(_))
            | Event::Start(Tag::Table(_) | Tag::HtmlBlock) => text.begin_block(),
            Event::Start(Tag::List(first)) => {
                text.begin_block();
                text.lists.push(first);
            }
            Event::End(TagEnd::List(_)) => drop(text.lists.pop()),
            Event::Start(Tag::Item) => text.begin_item(),
            Event::Start(Tag::Link { dest_url, .. }) => {
                text.links.push((text.out.len(), dest_url.into_string()));
            }
            Event::End(TagEnd::Link) => text.end_link(),
            Event::Start(Tag::TableCell) => text.start = text.out.len(),
            Event::End(TagEnd::TableCell) => {
                text.row.push(text.out.split_off(text.start).trim().replace('\n', " "));
            }
            Event::End(TagEnd::TableHead) => {
                (text.head, text.rows) = (std::mem::take(&mut text.row), 0);
                if text.head.len() <= 2 {
                    text.row.clone_from(&text.head);
                    text.end_row();
                }
            }
            Event::End(TagEnd::TableRow) => text.end_row(),
            Event::End(TagEnd::Table) if text.head.len() > 2 && text.rows == 0 => {
                text.out += &text.head.join("; ");
            }
            _ => {}
        }
    }
    text.out.trim().to_owned()
}

impl Plain {
    fn end_line(&mut self) {
        self.out.truncate(self.out.trim_end().len());
        self.out.push('\n');
    }

    fn begin_block(&mut self) {
        if self.lists.is_empty() {
            self.end_line();
            self.out.push('\n');
        } else if self.out.len() != self.start {
            self.end_line();
        }
    }

    fn begin_item(&mut self) {
        if !self.out.ends_with('\n') {
            self.end_line();
        }
        self.out += &"  ".repeat(self.lists.len().saturating_sub(1).min(INDENTS_MAX));
        // A bullet is not in the alphabet of GSM, and would halve what an SMS holds.
        match self.lists.last_mut() {
            Some(Some(number)) => {
                self.out += &format!("{number}. ");
                *number += 1;
            }
            Some(None) | None => self.out += "- ",
        }
        self.start = self.out.len();
    }

    fn end_link(&mut self) {
        let Some((start, address)) = self.links.pop() else { return };
        let Some(address) = crate::blocks::link(&address) else { return };
        let address = address.trim_start_matches("mailto:").trim_start_matches("tel:");
        // Telephones take a bracket that touches an address for a part of it.
        if self.out.get(start..).is_none_or(|words| !words.contains(address)) {
            self.out += &format!(" ( {address} )");
        }
    }

    fn end_row(&mut self) {
        let row = std::mem::take(&mut self.row);
        self.rows += 1;
        let chinese = self.head.iter().chain(&row).any(|cell| cell.starts_with(is_chinese));
        let (colon, semicolon) = if chinese { ("：", "；") } else { (": ", "; ") };
        let is_pair = self.head.len() <= 2;
        let cells = self.head.iter().zip(row).filter(|(_, cell)| !cell.is_empty());
        let named = cells.map(|(head, cell)| {
            if is_pair || head.is_empty() {
                cell
            } else {
                format!("{head:.HEAD_CHARACTERS_MAX$}{colon}{cell}")
            }
        });
        let line = named.collect::<Vec<_>>().join(if is_pair { colon } else { semicolon });
        if !line.is_empty() {
            self.out += &(line + "\n");
        }
    }
}

/// CommonMark does not end `**注意：**文字` at its marks, but Chinese writers and the desk do. So the stop goes behind them.
fn closed(markdown: &str) -> String {
    let line = |line: &str| {
        let mut parts: Vec<String> = line.split("**").map(str::to_owned).collect();
        for bold in (1..parts.len() - 1).step_by(2) {
            let words =
                parts[bold].trim_end_matches(['：', '。', '，', '！', '？', '；', '、']).len();
            if words > 0 {
                let stop = parts[bold].split_off(words);
                parts[bold + 1].insert_str(0, &stop);
            }
        }
        parts.join("**")
    };
    markdown.split_inclusive('\n').map(line).collect()
}
