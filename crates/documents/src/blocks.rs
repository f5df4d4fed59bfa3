//! What every kind of document is read into: blocks of spans, and pictures. Knows no Markdown.

use std::collections::BTreeMap;
use std::rc::Rc;

use crate::{Error, WarningKind, Warnings};

/// Pictures of a document, the bytes of one, and of all. Further ones are named in a warning.
const PICTURES_MAX: usize = 200;
const PICTURE_BYTES_MAX: usize = 8 << 20;
const PICTURES_BYTES_MAX: usize = 64 << 20;

/// Cells of all tables of a document, blank ones too.
const CELLS_MAX: usize = 1_000_000;

/// Columns of a table.
pub(crate) const COLUMNS_MAX: usize = 256;

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Look {
    pub bold: bool,
    pub italic: bool,
    pub code: bool,
    pub struck: bool,
    pub raised: bool,
    pub lowered: bool,
    /// From [`link`].
    pub link: Option<Rc<str>>,
}

#[derive(Clone, Debug)]
pub(crate) enum Span {
    /// LF in it breaks the line.
    Text(String, Look),
    /// Its description and number.
    Picture(String, usize),
}

/// Merged cells are one, in each of their places.
pub(crate) type Cell = Rc<[Span]>;

#[derive(Debug)]
pub(crate) enum Block {
    Heading(usize, Vec<Span>),
    Paragraph(Vec<Span>),
    Quote(Vec<Span>),
    Item {
        depth: usize,
        number: Option<u32>,
        spans: Vec<Span>,
    },
    Table(Vec<Vec<Cell>>),
    Code(String),
    /// A warning about a place, which also stands in the text.
    Mark(WarningKind, String),
}

impl Span {
    pub(crate) fn plain(text: impl Into<String>) -> Self {
        Self::Text(text.into(), Look::default())
    }

    pub(crate) fn words(&self) -> &str {
        match self {
            Self::Text(text, _) => text,
            Self::Picture(..) => "",
        }
    }
}

pub(crate) fn is_blank(spans: &[Span]) -> bool {
    spans.iter().all(|span| matches!(span, Span::Text(text, _) if text.trim().is_empty()))
}

impl Block {
    /// An item of a list. People cite labels such as 第三条 and (b), which Markdown cannot count in,
    /// so these stay as text.
    pub(crate) fn labelled(depth: usize, label: &str, mut spans: Vec<Span>) -> Self {
        let number = label.strip_suffix(['.', ')']).and_then(|number| number.parse().ok());
        if number.is_some() || label.chars().count() == 1 && !label.starts_with(is_counting) {
            return Self::Item { depth, number, spans };
        }
        spans.insert(0, Span::plain(format!("{label} ")));
        Self::Paragraph(spans)
    }
}

/// Word draws bullets with letters of its fonts of symbols, such as `l`, `o` and `Ø`.
fn is_counting(letter: char) -> bool {
    letter.is_numeric() || letter.is_ascii_uppercase() || crate::letters::is_chinese(letter)
}

/// Blocks as the one line that a cell can have.
pub(crate) fn flat(blocks: Vec<Block>) -> Vec<Span> {
    let mut line = Vec::new();
    for block in blocks {
        match block {
            Block::Heading(_, spans) | Block::Paragraph(spans) | Block::Quote(spans) => {
                line.extend(spans);
            }
            Block::Item { number, spans, .. } => {
                line.push(Span::plain(number.map_or("• ".into(), |number| format!("{number}. "))));
                line.extend(spans);
            }
            Block::Table(rows) => {
                // Merged cells are taken once: tables within tables would multiply them.
                let mut seen = std::collections::BTreeSet::new();
                for cell in rows.iter().flatten().filter(|cell| seen.insert(cell.as_ptr())) {
                    line.extend(cell.iter().cloned().chain([Span::plain(" ")]));
                }
            }
            Block::Code(text) | Block::Mark(_, text) => line.push(Span::plain(text)),
        }
        line.push(Span::plain("\n"));
    }
    line
}

/// An address that a reader may follow.
pub(crate) fn link(address: &str) -> Option<Rc<str>> {
    let address = address.trim();
    let (scheme, _) = address.split_once(':')?;
    let is_safe = ["http", "https", "mailto", "tel"].iter().any(|s| scheme.eq_ignore_ascii_case(s));
    is_safe.then(|| address.into())
}

/// Whether browsers show it, and it has no script as SVG may.
pub(crate) fn is_picture(bytes: &[u8]) -> bool {
    [&b"\x89PNG"[..], b"\xff\xd8\xff", b"GIF87a", b"GIF89a"].iter().any(|s| bytes.starts_with(s))
        || (bytes.starts_with(b"RIFF") && bytes.get(8..12) == Some(b"WEBP"))
        || (bytes.starts_with(b"BM") && bytes.get(6..10) == Some(&[0; 4]))
}

/// What a document gathers beside its blocks.
#[derive(Debug, Default)]
pub(crate) struct Store {
    pictures: BTreeMap<Vec<u8>, usize>,
    cells: usize,
    pub warnings: Warnings,
}

impl Store {
    /// The number of a picture, which is kept once however often it is shown.
    pub(crate) fn keep(&mut self, bytes: Vec<u8>) -> Option<usize> {
        let next = self.pictures.len();
        let total = self.pictures.keys().map(Vec::len).sum::<usize>() + bytes.len();
        let fits =
            next < PICTURES_MAX && bytes.len() <= PICTURE_BYTES_MAX && total <= PICTURES_BYTES_MAX;
        (is_picture(&bytes) && (fits || self.pictures.contains_key(&bytes)))
            .then(|| *self.pictures.entry(bytes).or_insert(next))
    }

    /// Warns of an object that is not imported, and returns the text that marks its place.
    pub(crate) fn skip(&mut self, name: &str) -> String {
        self.warnings.add(WarningKind::Object, name);
        format!("[{name:.200}]")
    }

    pub(crate) fn into_pictures(self) -> Vec<Vec<u8>> {
        let mut pictures: Vec<_> = self.pictures.into_iter().collect();
        pictures.sort_by_key(|(_, number)| *number);
        pictures.into_iter().map(|(bytes, _)| bytes).collect()
    }

    /// Puts a cell into a row, behind blank ones if need be.
    pub(crate) fn put(
        &mut self,
        row: &mut Vec<Cell>,
        column: usize,
        cell: &Cell,
    ) -> Result<(), Error> {
        if column >= COLUMNS_MAX {
            return Err(Error::too_much(format_args!("{COLUMNS_MAX} columns in a table")));
        }
        self.cells += (column + 1).saturating_sub(row.len()).max(1);
        if self.cells > CELLS_MAX {
            return Err(Error::too_much(format_args!("{CELLS_MAX} cells")));
        }
        row.resize_with(row.len().max(column + 1), Cell::default);
        row[column] = Rc::clone(cell);
        Ok(())
    }
}
