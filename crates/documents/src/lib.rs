//! Documents as people have them, read as Markdown with their pictures. Keeps nothing, and fetches nothing.
//!
//! `kinds` tells what a file is. `word`, `sheets`, `pdf`, `html` and `text` each turn one kind into
//! the `blocks` that `markdown` writes, so that text is escaped in one place.

mod blocks;
mod formats;
mod html;
mod kinds;
mod letters;
mod markdown;
mod numbering;
mod package;
mod pdf;
mod plain;
mod sheets;
mod text;
mod word;

use std::panic::catch_unwind;

pub use plain::plain;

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
}

/// Why a file is not read, in words for who brought it.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("{0}")]
pub struct Unreadable(pub String);

impl Unreadable {
    fn because(why: &str) -> Self {
        Self(why.to_owned())
    }

    fn damaged(cause: impl std::fmt::Display) -> Self {
        Self(format!("the file is damaged ({cause}): open it and save it again"))
    }

    fn too_much(than: impl std::fmt::Display) -> Self {
        Self(format!("the file has more than {than}: divide it into several"))
    }

    fn too_deep() -> Self {
        Self(format!("the file is nested more than {DEPTH_MAX} deep: copy its text into a new one"))
    }
}

/// Reads a file by its content. Its name only helps to tell Markdown from plain text.
///
/// A long document takes seconds: call it where a thread may block.
///
/// # Errors
/// It is of another kind, damaged, locked, empty or too large.
pub fn read(name: &str, content: &[u8]) -> Result<Document, Unreadable> {
    if content.len() > BYTES_MAX {
        return Err(Unreadable::too_much(format_args!("{} MiB", BYTES_MAX >> 20)));
    }
    // The library for PDF panics at what it does not know.
    let mut document = catch_unwind(|| kinds::read(name, content)).map_err(|_| {
        Unreadable::because("the file is damaged or built in a rare way: save it again, as DOCX")
    })??;
    if document.markdown.trim().is_empty() {
        return Err(Unreadable::because("the file has no text"));
    }
    let file = name.rsplit(['/', '\\']).next().unwrap_or(name);
    let stem = file.rsplit_once('.').map_or(file, |(stem, _)| stem);
    let title = if document.title.trim().is_empty() { stem } else { &document.title };
    let title = title.split_whitespace().collect::<Vec<_>>().join(" ");
    let letters = title.chars().filter(|letter| !letter.is_control());
    document.title = letters.take(TITLE_CHARACTERS_MAX).collect();
    Ok(document)
}
