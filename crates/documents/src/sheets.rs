//! Workbooks (XLSX, XLS, ODS) as a table for each sheet that is not hidden. Computes no formula: a
//! cell has the value that was saved with it.

use std::collections::BTreeMap;
use std::io::Cursor;

use calamine::{
    Data, Dimensions, Reader as _, Sheet, SheetType, SheetVisible, Xls, XlsError, Xlsx,
};

use crate::blocks::{Block, COLUMNS_MAX, Cell, Span, Store};
use crate::package::{Element, Package};
use crate::{Document, Unreadable, formats, markdown};

#[derive(Default)]
struct Book {
    sheets: Vec<(String, Block)>,
    rows: BTreeMap<usize, Vec<Cell>>,
    /// All texts, for their limit: one of the file may stand in many cells.
    texts: String,
    store: Store,
}

impl Book {
    fn put(&mut self, line: usize, column: usize, text: String) -> Result<(), Unreadable> {
        if text.trim().is_empty() {
            return Ok(());
        }
        markdown::push(&mut self.texts, &text)?;
        self.store.put(self.rows.entry(line).or_default(), column, &[Span::plain(text)].into())
    }

    /// Ends a sheet.
    fn close(&mut self, name: &str, merged: &[Dimensions]) -> Result<(), Unreadable> {
        let width = self.rows.values().map(Vec::len).max().unwrap_or(0);
        for Dimensions { start, end } in merged.iter().filter(|area| area.start.0 <= area.end.0) {
            let [top, left, bottom, right] = [start.0, start.1, end.0, end.1].map(|n| n as usize);
            let first = self.rows.get(&top).and_then(|row| row.get(left)).cloned();
            let Some(cell) = first.filter(|_| left <= right) else { continue };
            for (_, row) in self.rows.range_mut(top..=bottom) {
                (left..width.min(right + 1)).try_for_each(|at| self.store.put(row, at, &cell))?;
            }
        }
        if width > 0 {
            let rows = std::mem::take(&mut self.rows).into_values().collect();
            self.sheets.push((name.to_owned(), Block::Table(rows)));
        }
        Ok(())
    }

    fn write(self) -> Result<Document, Unreadable> {
        let (mut blocks, are_several) = (Vec::new(), self.sheets.len() > 1);
        for (name, table) in self.sheets {
            blocks.extend(are_several.then(|| Block::Heading(2, vec![Span::plain(name)])));
            blocks.push(table);
        }
        // The name of the first sheet is no title of them all.
        Ok(Document { title: String::new(), ..markdown::write("", &blocks, self.store)? })
    }
}

fn visible(sheets: &[Sheet]) -> Vec<String> {
    let is_shown = |s: &&Sheet| s.visible == SheetVisible::Visible && s.typ == SheetType::WorkSheet;
    sheets.iter().filter(is_shown).map(|sheet| sheet.name.clone()).collect()
}

pub(crate) fn xlsx(bytes: &[u8]) -> Result<Document, Unreadable> {
    let mut workbook = Xlsx::new(Cursor::new(bytes)).map_err(Unreadable::damaged)?;
    let mut book = Book::default();
    for name in visible(workbook.sheets_metadata()) {
        let merged = workbook.merge_cells_by_sheet_name(&name).map_err(Unreadable::damaged)?;
        let mut cells = workbook.worksheet_cells_reader(&name).map_err(Unreadable::damaged)?;
        while let Some((cell, id)) = cells.next_cell_with_style_id().map_err(Unreadable::damaged)? {
            let format = cells.styles().get(id).and_then(|style| style.number_format.as_ref());
            let text = formats::shown(&cell.get_value().clone().into(), format);
            let (line, column) = cell.get_position();
            book.put(line as usize, column as usize, text)?;
        }
        book.close(&name, &merged)?;
    }
    book.write()
}

pub(crate) fn xls(bytes: &[u8]) -> Result<Document, Unreadable> {
    let mut workbook = match Xls::new(Cursor::new(bytes)) {
        Err(XlsError::Password) => {
            return Err(Unreadable::because("the file has a password: save it without one"));
        }
        other => other.map_err(Unreadable::damaged)?,
    };
    let mut book = Book::default();
    for name in visible(workbook.sheets_metadata()) {
        let range: calamine::Range<Data> =
            workbook.worksheet_range(&name).map_err(Unreadable::damaged)?;
        let (top, left) = range.start().unwrap_or_default();
        for (line, column, cell) in range.used_cells() {
            book.put(top as usize + line, left as usize + column, formats::shown(cell, None))?;
        }
        book.close(&name, &workbook.merge_cells_by_sheet_name(&name).unwrap_or_default())?;
    }
    book.write()
}

/// A file of LibreOffice has each cell as it is shown, which the library does not give.
pub(crate) fn ods(package: &mut Package<'_>) -> Result<Document, Unreadable> {
    if package.xml("META-INF/manifest.xml")?.find("encryption-data").is_some() {
        return Err(Unreadable::because("the file has a password: save it without one"));
    }
    let (content, mut book) = (package.xml("content.xml")?, Book::default());
    let hides =
        |s: &&Element| s.child("table-properties").and_then(|p| p.get("display")) == Some("false");
    let styles = content.all("automatic-styles").flat_map(|styles| styles.all("style"));
    let hidden: std::collections::BTreeSet<_> =
        styles.filter(hides).map(|s| s.get("name")).collect();
    for sheet in content.find("spreadsheet").into_iter().flat_map(|all| all.all("table")) {
        if !hidden.contains(&sheet.get("style-name")) {
            let mut merged = Vec::new();
            ods_rows(sheet, &mut book, &mut 0, &mut merged)?;
            book.close(sheet.get("name").unwrap_or_default(), &merged)?;
        }
    }
    book.write()
}

fn ods_rows(
    parent: &Element,
    book: &mut Book,
    line: &mut u32,
    merged: &mut Vec<Dimensions>,
) -> Result<(), Unreadable> {
    let count = |of: &Element, name| of.get(name).and_then(|n| n.parse().ok()).unwrap_or(1_u32);
    for row in &parent.children {
        if &*row.name != "table-row" {
            ods_rows(row, book, line, merged)?;
            continue;
        }
        let (lines, mut column) =
            (*line..line.saturating_add(count(row, "number-rows-repeated")), 0_u32);
        for cell in row.children.iter().filter(|cell| cell.name.ends_with("table-cell")) {
            let next = column.saturating_add(count(cell, "number-columns-repeated").max(1));
            let text = cell.all("p").map(ods_text).collect::<Vec<_>>().join("\n");
            if !text.trim().is_empty() {
                for line in lines.clone() {
                    (column..next)
                        .try_for_each(|at| book.put(line as usize, at as usize, text.clone()))?;
                }
                let more = |name| count(cell, name).saturating_sub(1);
                let right =
                    column.saturating_add(more("number-columns-spanned").min(COLUMNS_MAX as u32));
                let end = (line.saturating_add(more("number-rows-spanned")), right);
                merged.extend(
                    (end != (*line, column)).then_some(Dimensions { start: (*line, column), end }),
                );
            }
            column = next;
        }
        *line = lines.end;
    }
    Ok(())
}

fn ods_text(element: &Element) -> String {
    match &*element.name {
        "" => element.text.clone(),
        "s" | "tab" | "line-break" => " ".to_owned(),
        _ => element.children.iter().map(ods_text).collect(),
    }
}
