//! Reads documents as Markdown with their pictures, and prints them as PDF.
//!
//! `kinds` tells what a file is. `word`, `sheets`, `pdf`, `html` and `text` each turn one kind into the `blocks` that
//! `markdown` writes, so that text is escaped in one place. Poppler, LibreOffice and Tesseract run in a `sandbox`.
//! DOCX has its own reader, so that the most common format does not need LibreOffice.

mod blocks;
mod error;
mod formulas;
mod html;
mod kinds;
mod letters;
mod markdown;
mod numbering;
mod office;
mod package;
mod pdf;
mod plain;
mod programs;
mod recognition;
mod sandbox;
mod sheets;
mod symbols;
mod text;
mod warnings;
mod word;

use std::panic::catch_unwind;

pub use error::Error;
pub use office::to_pdf;
pub use plain::plain;
pub use programs::{Program, lacks};
pub use recognition::ocr;
pub use sandbox::{Sandbox, weakness};
pub use warnings::{Warning, WarningKind, Warnings};

/// Bytes of a file.
pub const BYTES_MAX: usize = 64 << 20;

/// Bytes of its Markdown: some thousand pages.
const MARKDOWN_BYTES_MAX: usize = 16 << 20;

/// Elements within elements, of XML and HTML.
const DEPTH_MAX: usize = 200;

/// Letters of a title.
const TITLE_CHARACTERS_MAX: usize = 200;

/// A document.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Document {
    /// Its own title, its first heading, or the name of its file.
    pub title: String,
    /// CommonMark with tables and without HTML. The n-th picture, from 0, is `![…](picture:n)`.
    pub markdown: String,
    /// The contents of its pictures: PNG, JPEG, GIF, WebP or BMP. In the place of another one, or
    /// of one that is not in the file, the text has its name in brackets.
    pub pictures: Vec<Vec<u8>>,
    /// What was left out, guessed or not read.
    pub warnings: Warnings,
}

/// Reads a file by its content. Its name only helps to tell Markdown from plain text.
///
/// It blocks for seconds and may take much memory, so a node calls it in a child process.
///
/// # Errors
/// It is of another kind, damaged, locked, empty or too large.
pub fn read(name: &str, content: &[u8]) -> Result<Document, Error> {
    if content.len() > BYTES_MAX {
        return Err(Error::too_much(format_args!("{} MiB", BYTES_MAX >> 20)));
    }
    // A library may panic at a damaged file.
    let mut document = catch_unwind(|| kinds::read(name, content)).map_err(|_| {
        Error::because("the file is damaged or built in a rare way: save it again, as DOCX")
    })??;
    if document.markdown.trim().is_empty() {
        return Err(Error::because("the file has no text"));
    }
    let is_unknown = |c| matches!(c, '\u{fffd}' | '\u{e000}'..='\u{f8ff}');
    if document.markdown.contains(is_unknown) {
        document.markdown = document.markdown.replace(is_unknown, "\u{fffd}");
        document.warnings.add(WarningKind::Characters, "");
    }
    let file = name.rsplit(['/', '\\']).next().unwrap_or(name);
    let stem = file.rsplit_once('.').map_or(file, |(stem, _)| stem);
    let title = if document.title.trim().is_empty() { stem } else { &document.title };
    let title = title.split_whitespace().collect::<Vec<_>>().join(" ");
    let letters = title.chars().filter(|letter| !letter.is_control());
    document.title = letters.take(TITLE_CHARACTERS_MAX).collect();
    Ok(document)
}
