//! A workbook as one table for each sheet. Hidden sheets, columns and rows are left out, and named in a warning.

use std::collections::BTreeMap;

use tandem_sheets::workbook::{self, Sheet, column_name};

use crate::blocks::{Block, Cell, Span, Store};
use crate::package::Package;
use crate::{Document, Error, WarningKind, markdown};

/// What the cells' values do not show: the beginning of a part's name, and the XML that gives it away there.
const LOSSES: [(&str, &str, WarningKind); 9] = [
    ("xl/s", "<strike/>", WarningKind::Strikethrough),
    ("xl/s", "<strike val=\"true\"", WarningKind::Strikethrough),
    ("xl/s", "<strike val=\"1\"", WarningKind::Strikethrough),
    ("xl/drawings/drawing", "<a:t>", WarningKind::TextBoxes),
    ("xl/comments", "<", WarningKind::Comments),
    ("content.xml", "text-line-through-style=\"solid\"", WarningKind::Strikethrough),
    ("content.xml", "<draw:text-box", WarningKind::TextBoxes),
    ("content.xml", "<draw:custom-shape", WarningKind::TextBoxes),
    ("content.xml", "<office:annotation", WarningKind::Comments),
];

pub(crate) fn read(content: &[u8]) -> Result<Document, Error> {
    let sheets = workbook::read(content).map_err(|error| Error::Unreadable(error.message))?;
    let (hidden, visible): (Vec<_>, Vec<_>) =
        sheets.iter().filter(|sheet| !sheet.rows.is_empty()).partition(|sheet| sheet.is_hidden);
    let (mut blocks, mut store) = (Vec::new(), Store::default());
    for sheet in hidden {
        store.warnings.add(WarningKind::HiddenCells, &sheet.name);
    }
    for sheet in &visible {
        blocks
            .extend((visible.len() > 1).then(|| Block::Heading(2, vec![Span::plain(&sheet.name)])));
        blocks.push(table(sheet, &mut store)?);
    }
    // An XLS file is no archive, but may contain one.
    if content.starts_with(b"PK")
        && let Ok(archive) = zip::ZipArchive::new(std::io::Cursor::new(content))
    {
        let mut package = Package::open(content)?;
        for part in archive.file_names().flatten().filter(|part| !part.ends_with('/')) {
            let objects = [
                "xl/media/",
                "xl/charts/chart",
                "xl/embeddings/",
                "Pictures/",
                "ObjectReplacements/",
            ];
            if objects.iter().any(|folder| part.starts_with(folder)) {
                blocks.push(Block::Mark(WarningKind::Object, part.rsplit('/').take(1).collect()));
            } else if LOSSES.iter().any(|(name, ..)| part.starts_with(name)) {
                let xml = package.bytes(&part)?.unwrap_or_default();
                for (name, sign, kind) in LOSSES {
                    if part.starts_with(name)
                        && memchr::memmem::find(&xml, sign.as_bytes()).is_some()
                    {
                        store.warnings.add(kind, "");
                    }
                }
            }
        }
    }
    // The name of the first sheet is not the workbook's title.
    Ok(Document { title: String::new(), ..markdown::write("", &blocks, store)? })
}

fn table(sheet: &Sheet, store: &mut Store) -> Result<Block, Error> {
    let mut rows = Vec::new();
    for row in &sheet.rows {
        let (name, line) = (&sheet.name, row.line);
        // The places of a merged cell share one value, by which a title above the table is known.
        let (mut cells, mut values) = (Vec::new(), BTreeMap::<&str, Cell>::new());
        for (column, cell) in row.cells.iter().enumerate() {
            let text = cell.shown();
            if text.trim().is_empty() {
                continue;
            }
            let letter = column_name(column);
            if row.is_hidden {
                store.warnings.add(WarningKind::HiddenCells, &format!("{name}!{line}:{line}"));
            } else if sheet.hidden_columns.contains(&column) {
                store.warnings.add(WarningKind::HiddenCells, &format!("{name}!{letter}:{letter}"));
            } else {
                if cell.is_error() {
                    store.warnings.add(WarningKind::CellError, &format!("{name}!{letter}{line}"));
                }
                if !cell.is_copy() {
                    values.remove(text);
                }
                store.put(
                    &mut cells,
                    column,
                    values.entry(text).or_insert_with(|| [Span::plain(text)].into()),
                )?;
            }
        }
        rows.push(cells);
    }
    Ok(Block::Table(rows))
}
