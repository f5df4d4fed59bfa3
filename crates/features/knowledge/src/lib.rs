//! Knowledge: articles that are written, approved and published, found by agents and said by the bot.
//!
//! Read [`library`], [`article`] and [`entry`] first. `rights` says who may do what, `course` moves an article from
//! state to state, `notes` keeps what readers do and say. [`find`], `search`, [`bot`] and [`figures`] read, with
//! the `terms` that a text is found by. [`archive`] and [`samples`] bring many articles at once.

pub mod archive;
pub mod article;
pub mod bot;
mod course;
pub mod entry;
pub mod figures;
pub mod find;
pub mod library;
mod notes;
mod rights;
pub mod samples;
mod search;
mod terms;
#[cfg(test)]
mod tests;

use rusqlite::{Connection, OptionalExtension as _};
use tandem_center::entry::Care;
use tandem_protocol::words::word;

use self::entry::{KnowledgeEntry, KnowledgeResult};
use crate::platform::{Document, Failure, Subject, Turn};

/// The subject.
#[derive(Debug)]
pub struct Knowledge;

impl Subject for Knowledge {
    const NAME: &str = "article";
    const SCHEMA: &str = include_str!("schema.sql");
    type Entry = KnowledgeEntry;
    type Done = KnowledgeResult;

    fn care(entry: &KnowledgeEntry) -> Care {
        match entry {
            KnowledgeEntry::Library(_)
            | KnowledgeEntry::CloseLibrary(_)
            | KnowledgeEntry::Import { .. }
            | KnowledgeEntry::Export => Care::OfAdministrator,
            KnowledgeEntry::Act { act, .. } if act.verb.is_of_lock() => Care::Repeatable,
            KnowledgeEntry::Note(_) => Care::Repeatable,
            KnowledgeEntry::Write(_)
            | KnowledgeEntry::Act { .. }
            | KnowledgeEntry::Move(_)
            | KnowledgeEntry::Suggest(_)
            | KnowledgeEntry::Answer { .. }
            | KnowledgeEntry::Judge(_) => Care::Once,
        }
    }

    fn noted(entry: &KnowledgeEntry) -> (String, String) {
        let of = |number: Option<i64>| number.map(|number| number.to_string()).unwrap_or_default();
        let (verb, about) = match entry {
            KnowledgeEntry::Library(library) => ("set-library", library.name.clone()),
            KnowledgeEntry::CloseLibrary(number) => ("close-library", number.to_string()),
            KnowledgeEntry::Write(new) => ("write", new.content.title.clone()),
            KnowledgeEntry::Act { number, act } => return (word(&act.verb), number.to_string()),
            KnowledgeEntry::Move(folder) => ("move", folder.from.clone()),
            KnowledgeEntry::Note(note) => return (word(&note.what), of(note.article)),
            KnowledgeEntry::Suggest(suggestion) => ("suggest", of(suggestion.article)),
            KnowledgeEntry::Answer { number, .. } => ("answer", number.to_string()),
            KnowledgeEntry::Judge(verdict) => ("judge", verdict.article.to_string()),
            KnowledgeEntry::Import { file } => ("import", file.clone()),
            KnowledgeEntry::Export => ("export", String::new()),
        };
        (verb.to_owned(), about)
    }

    fn apply(turn: &Turn<'_>, entry: KnowledgeEntry) -> Result<KnowledgeResult, Failure> {
        match entry {
            KnowledgeEntry::Library(library) => library::set(turn, *library),
            KnowledgeEntry::CloseLibrary(number) => library::close(turn, number),
            KnowledgeEntry::Write(new) => course::write(turn, *new),
            KnowledgeEntry::Act { number, act } => course::act(turn, number, *act),
            KnowledgeEntry::Move(folder) => course::move_folder(turn, &folder),
            KnowledgeEntry::Note(note) => notes::note(turn, &note),
            KnowledgeEntry::Suggest(suggestion) => notes::suggest(turn, &suggestion),
            KnowledgeEntry::Answer { number, text } => notes::answer(turn, number, &text),
            KnowledgeEntry::Judge(verdict) => notes::judge(turn, &verdict),
            KnowledgeEntry::Import { file } => archive::import(turn, &file),
            KnowledgeEntry::Export => Ok(KnowledgeResult::default()),
        }
    }

    fn fire(turn: &Turn<'_>, number: i64, _: &str) -> Result<(), Failure> {
        course::look_at_the_clock(turn, number)
    }

    fn document(from: &Connection, number: i64) -> rusqlite::Result<Option<Document>> {
        search::document(from, number)
    }
}

/// The title of an article: the published one, or else the latest.
///
/// # Errors
/// The file cannot be read.
pub fn title(from: &Connection, article: i64) -> rusqlite::Result<Option<String>> {
    let mut title = from.prepare_cached("SELECT title FROM article WHERE number = ?1")?;
    title.query_row([article], |row| row.get(0)).optional()
}

/// Whether somebody has opened an article, or a translation of it, while it was published.
///
/// # Errors
/// The file cannot be read.
pub fn has_read(from: &Connection, person: &str, article: i64) -> rusqlite::Result<bool> {
    let text = "SELECT 1 FROM article AS one CROSS JOIN article AS other USING (family)
                CROSS JOIN article_reading ON article = other.number
                WHERE one.number = ?1 AND person = ?2";
    from.prepare_cached(text)?.exists((article, person))
}
