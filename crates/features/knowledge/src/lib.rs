//! Knowledge: articles that are written, approved and published, found by agents and said by the bot.
//!
//! Read [`library`], [`article`] and [`command`] first. `rights` says who may do what, `lifecycle` moves an article from
//! state to state, `notes` keeps what readers do and say. [`query`], `search`, [`bot`] and [`reports`] read, with
//! the `terms` that a text is found by. [`archive`] and [`samples`] bring many articles, by `jobs`.

pub mod archive;
pub mod article;
pub mod bot;
pub mod command;
mod erasure;
mod errors;
mod events;
mod feature;
mod http;
mod jobs;
pub mod library;
mod lifecycle;
mod notes;
mod overview;
pub mod permissions;
pub mod public;
pub mod query;
pub mod reports;
mod rights;
pub mod samples;
mod search;
mod terms;
#[cfg(test)]
mod tests;
pub mod view;

use rusqlite::{Connection, OptionalExtension as _};
use tandem_center::entry::Care;
use tandem_protocol::words::word;
use tandem_store::jobs::JobKind;
use tandem_store::{Document, Failure, Rules, Transaction};

use self::command::{KnowledgeCommand, KnowledgeResult};

/// The subject.
#[derive(Debug)]
pub struct Knowledge;

impl Rules for Knowledge {
    const NAME: &str = "article";
    const SCHEMA: &str = include_str!("schema.sql");
    const SUBSCRIBER: Option<tandem_store::bus::Subscriber> = Some(erasure::forget_caller);
    const JOBS: &[JobKind] =
        &[JobKind::of::<jobs::ArticleImport>(), JobKind::of::<jobs::FolderMove>()];
    type Command = KnowledgeCommand;
    type Output = KnowledgeResult;

    fn care(entry: &KnowledgeCommand) -> Care {
        match entry {
            KnowledgeCommand::Library(_)
            | KnowledgeCommand::CloseLibrary(_)
            | KnowledgeCommand::Import { .. }
            | KnowledgeCommand::Export => Care::OfAdministrator,
            KnowledgeCommand::Act { act, .. } if act.verb.is_of_lock() => Care::Repeatable,
            KnowledgeCommand::Note(_)
            | KnowledgeCommand::Write(_)
            | KnowledgeCommand::Act { .. }
            | KnowledgeCommand::Move(_)
            | KnowledgeCommand::Suggest(_)
            | KnowledgeCommand::Answer { .. }
            | KnowledgeCommand::Judge(_) => Care::Once,
        }
    }

    fn describe(entry: &KnowledgeCommand) -> (String, String) {
        let of = |number: Option<i64>| number.map(|number| number.to_string()).unwrap_or_default();
        let (verb, about) = match entry {
            KnowledgeCommand::Library(library) => ("set-library", library.name.clone()),
            KnowledgeCommand::CloseLibrary(number) => ("close-library", number.to_string()),
            KnowledgeCommand::Write(new) => ("write", new.content.title.clone()),
            KnowledgeCommand::Act { number, act } => return (word(&act.verb), number.to_string()),
            KnowledgeCommand::Move(folder) => ("move", folder.from.clone()),
            KnowledgeCommand::Note(note) => return (word(&note.what), of(note.article)),
            KnowledgeCommand::Suggest(suggestion) => ("suggest", of(suggestion.article)),
            KnowledgeCommand::Answer { number, .. } => ("answer", number.to_string()),
            KnowledgeCommand::Judge(verdict) => ("judge", verdict.article.to_string()),
            KnowledgeCommand::Import { file } => ("import", file.clone()),
            KnowledgeCommand::Export => ("export", String::new()),
        };
        (verb.to_owned(), about)
    }

    fn apply(tx: &Transaction<'_>, entry: KnowledgeCommand) -> Result<KnowledgeResult, Failure> {
        match entry {
            KnowledgeCommand::Library(library) => library::set(tx, *library),
            KnowledgeCommand::CloseLibrary(number) => library::close(tx, number),
            KnowledgeCommand::Write(new) => lifecycle::write(tx, *new),
            KnowledgeCommand::Act { number, act } => lifecycle::act(tx, number, *act),
            KnowledgeCommand::Move(folder) => lifecycle::move_folder(tx, &folder),
            KnowledgeCommand::Note(note) => notes::note(tx, &note),
            KnowledgeCommand::Suggest(suggestion) => notes::suggest(tx, &suggestion),
            KnowledgeCommand::Answer { number, text } => notes::answer(tx, number, &text),
            KnowledgeCommand::Judge(verdict) => notes::judge(tx, &verdict),
            KnowledgeCommand::Import { file } => archive::import(tx, &file),
            KnowledgeCommand::Export => Ok(KnowledgeResult::default()),
        }
    }

    fn fire(tx: &Transaction<'_>, number: i64, _: &str) -> Result<(), Failure> {
        lifecycle::look_at_the_clock(tx, number)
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

/// Whether readers have lost an article: it was archived, has expired, or was deleted.
///
/// # Errors
/// The file cannot be read.
pub fn is_archived(from: &Connection, number: i64) -> rusqlite::Result<bool> {
    Ok(match article::read(from, number)? {
        Some(article) => article.was_published && article.published.is_none(),
        None => number < article::next_number(from)?,
    })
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
