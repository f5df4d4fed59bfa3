//! ODS. The file has each cell as it is displayed, which calamine does not report, so it is read directly.

use std::collections::BTreeSet;

use tandem_protocol::error::ErrorBody;

use super::xml::{Node, Package, Tag};
use super::{Builder, CELL_BYTES_MAX, Cell, Merged, formats};
use crate::errors;

pub(super) fn read(package: &mut Package<'_>, book: &mut Builder) -> Result<(), ErrorBody> {
    package.walk("META-INF/manifest.xml", |node| {
        if matches!(node, Node::Start("encryption-data", _)) {
            Err(errors::workbook_has_password())
        } else {
            Ok(())
        }
    })?;
    let mut reader = Reader::default();
    package.walk("content.xml", |node| reader.visit(node, book))
}

#[derive(Default)]
struct Reader {
    style: Option<String>,
    hidden_styles: BTreeSet<Option<String>>,
    sheet: String,
    is_sheet_hidden: bool,
    is_row_hidden: bool,
    line: usize,
    column: usize,
    /// How often the present row and cell are repeated.
    height: usize,
    width: usize,
    shown: String,
    value: Option<String>,
    is_error: bool,
    is_in_paragraph: bool,
    /// The depth within a comment or a drawing, whose text is not the cell's.
    ignored_depth: usize,
}

impl Reader {
    fn visit(&mut self, node: Node<'_>, book: &mut Builder) -> Result<(), ErrorBody> {
        let count = |tag: &Tag<'_>, name| tag.number(name).unwrap_or(1).max(1);
        let is_hidden = |tag: &Tag<'_>| tag.is("visibility", &["collapse", "filter"]);
        match node {
            Node::Start(..) if self.ignored_depth > 0 => self.ignored_depth += 1,
            Node::End(_) if self.ignored_depth > 0 => self.ignored_depth -= 1,
            Node::Start("annotation" | "frame" | "custom-shape" | "dde-links", _) => {
                self.ignored_depth = 1;
            }
            Node::Start("style", tag) => self.style = tag.get("name"),
            Node::Start("table-properties", tag) if tag.is("display", &["false"]) => {
                self.hidden_styles.insert(self.style.take());
            }
            Node::Start("table", tag) => {
                self.is_sheet_hidden = self.hidden_styles.contains(&tag.get("style-name"));
                (self.sheet, self.line, self.column) = (tag.get("name").unwrap_or_default(), 1, 0);
            }
            Node::Start("table-column", tag) => {
                let first = self.column;
                self.column += count(&tag, "number-columns-repeated");
                if is_hidden(&tag) {
                    book.hide_columns(first, self.column - 1)?;
                }
            }
            Node::Start("table-row", tag) => {
                (self.column, self.height) = (0, count(&tag, "number-rows-repeated"));
                self.is_row_hidden = is_hidden(&tag);
            }
            Node::Start("table-cell" | "covered-table-cell", tag) => {
                self.shown.clear();
                self.width = count(&tag, "number-columns-repeated");
                (self.value, self.is_error) = (value(&tag), tag.is("value-type", &["error"]));
                let [down, right] =
                    ["number-rows-spanned", "number-columns-spanned"].map(|of| count(&tag, of) - 1);
                if down + right > 0 {
                    let lines = self.line..=self.line + down;
                    book.merge(Merged { lines, columns: self.column..=self.column + right })?;
                }
            }
            Node::Start("p" | "line-break", _) => {
                self.shown.extend((!self.shown.is_empty()).then_some('\n'));
                self.is_in_paragraph = true;
            }
            Node::Start("s" | "tab", _) => self.shown.push(' '),
            Node::Text(text) if self.is_in_paragraph => self.shown.push_str(text),
            Node::End("p") => self.is_in_paragraph = false,
            Node::End("table-cell" | "covered-table-cell") => self.end_cell(book)?,
            Node::End("table-row") => self.line += self.height,
            Node::End("table") => book.end_sheet(&self.sheet, self.is_sheet_hidden)?,
            Node::Start(..) | Node::End(_) | Node::Text(_) => {}
        }
        Ok(())
    }

    fn end_cell(&mut self, book: &mut Builder) -> Result<(), ErrorBody> {
        let value = self.value.as_ref().unwrap_or(&self.shown);
        let cell =
            if self.is_error { Cell::error(&self.shown) } else { Cell::new(&self.shown, value) };
        let columns = self.column..self.column + self.width;
        self.column = columns.end;
        if cell.shown().trim().is_empty() {
            return Ok(());
        }
        if self.height.saturating_mul(self.width) > CELL_BYTES_MAX / size_of::<Cell>() {
            return Err(errors::workbook_too_large());
        }
        for line in self.line..self.line + self.height {
            columns.clone().try_for_each(|column| book.put(line, column, cell.clone()))?;
            if self.is_row_hidden {
                book.hide_line(line)?;
            }
        }
        Ok(())
    }
}

fn value(cell: &Tag<'_>) -> Option<String> {
    let number = || Some(formats::plain_number(cell.get("value")?.parse().ok()?, ""));
    let date = || Some(cell.get("date-value")?.trim_end_matches("T00:00:00").replace('T', " "));
    let time = || {
        let duration = cell.get("time-value")?;
        let clock = duration.strip_prefix("PT")?.trim_end_matches("M00S").trim_end_matches('S');
        Some(clock.replace(['H', 'M'], ":"))
    };
    number().or_else(date).or_else(time)
}
