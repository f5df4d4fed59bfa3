//! XLSX. calamine reads the cells; a second pass finds what it does not report, such as hidden rows and columns.

use std::collections::BTreeMap;
use std::io::Cursor;

use calamine::{Reader as _, SheetType, SheetVisible, Xlsx};
use tandem_protocol::error::ErrorBody;

use super::xml::{Node, Package, Tag};
use super::{Builder, Cell, Merged, NOT_CALCULATED, column_number, formats};
use crate::errors::workbook_unreadable as unreadable;

pub(super) fn read(
    bytes: &[u8],
    package: &mut Package<'_>,
    book: &mut Builder,
) -> Result<(), ErrorBody> {
    let mut workbook = Xlsx::new(Cursor::new(bytes)).map_err(unreadable)?;
    let (parts, sheets) = (parts(package)?, workbook.sheets_metadata().to_vec());
    for sheet in sheets {
        if sheet.typ == SheetType::WorkSheet {
            if let Some(part) = parts.get(&sheet.name) {
                structure(package, part, book)?;
            }
            let mut cells = workbook.worksheet_cells_reader(&sheet.name).map_err(unreadable)?;
            while let Some((cell, style)) = cells.next_cell_with_style_id().map_err(unreadable)? {
                let format = cells.styles().get(style).and_then(|of| of.number_format.as_ref());
                let (id, code) =
                    format.map_or((0, ""), |of| (of.format_id.unwrap_or(0), &*of.format_code));
                let (row, column) = cell.get_position();
                let cell = formats::cell(&cell.get_value().clone().into(), id, code);
                book.put(row as usize + 1, column as usize, cell)?;
            }
        }
        book.end_sheet(&sheet.name, sheet.visible != SheetVisible::Visible)?;
    }
    Ok(())
}

/// The part of each sheet, by the sheet's name.
fn parts(package: &mut Package<'_>) -> Result<BTreeMap<String, String>, ErrorBody> {
    let mut pairs = |part: &str, element: &str, [key, value]: [&str; 2]| {
        let mut pairs = BTreeMap::new();
        let walked = package.walk(part, |node| {
            if let Node::Start(name, tag) = node
                && name == element
            {
                pairs.extend(tag.get(key).zip(tag.get(value)));
            }
            Ok(())
        });
        walked.map(|()| pairs)
    };
    let roots = pairs("_rels/.rels", "Relationship", ["Type", "Target"])?;
    let main = roots.iter().find(|(kind, _)| kind.ends_with("/officeDocument"));
    let main = main.map_or("xl/workbook.xml", |(_, target)| target.trim_start_matches('/'));
    let (folder, file) = main.split_at(main.rfind('/').map_or(0, |slash| slash + 1));
    let targets = pairs(&format!("{folder}_rels/{file}.rels"), "Relationship", ["Id", "Target"])?;
    let path = |target: &String| {
        target.strip_prefix('/').map_or_else(|| format!("{folder}{target}"), str::to_owned)
    };
    let sheets = pairs(main, "sheet", ["name", "id"])?.into_iter();
    Ok(sheets.filter_map(|(name, id)| Some((name, path(targets.get(&id)?)))).collect())
}

fn structure(package: &mut Package<'_>, part: &str, book: &mut Builder) -> Result<(), ErrorBody> {
    let is_hidden = |tag: &Tag<'_>, size| tag.is("hidden", &["1", "true"]) || tag.is(size, &["0"]);
    let (mut line, mut numeric_cell) = (0, None);
    package.walk(part, |node| match node {
        Node::Start("row", tag) => {
            line = tag.number("r").unwrap_or(line + 1);
            if is_hidden(&tag, "ht") { book.hide_line(line) } else { Ok(()) }
        }
        Node::Start("col", tag) if is_hidden(&tag, "width") => {
            let [first, last] =
                ["min", "max"].map(|end| tag.number(end).unwrap_or(0).saturating_sub(1));
            book.hide_columns(first, last)
        }
        Node::Start("mergeCell", tag) => {
            tag.get("ref").as_deref().and_then(range).map_or(Ok(()), |range| book.merge(range))
        }
        Node::Start("c", tag) => {
            numeric_cell =
                if tag.get("t").is_none_or(|kind| kind == "n") { tag.get("r") } else { None };
            Ok(())
        }
        // The formula's result replaces this, if it has one.
        Node::Start("f", _) => match numeric_cell.take().as_deref().and_then(position) {
            Some((line, column)) => book.put(line, column, Cell::error(NOT_CALCULATED)),
            None => Ok(()),
        },
        Node::End("c") => {
            numeric_cell = None;
            Ok(())
        }
        Node::Start(..) | Node::End(_) | Node::Text(_) => Ok(()),
    })
}

fn position(cell: &str) -> Option<(usize, usize)> {
    let (column, line) = cell.split_at(cell.find(|of: char| of.is_ascii_digit())?);
    line.parse().ok().zip(column_number(column))
}

fn range(text: &str) -> Option<Merged> {
    let (first, last) = text.split_once(':')?;
    let ((top, left), (bottom, right)) = (position(first)?, position(last)?);
    Some(Merged { lines: top..=bottom, columns: left..=right })
}
