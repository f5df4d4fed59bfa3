//! All libraries as one ZIP file, out and in again: `libraries.json`, an article with its revisions, history and
//! learnt phrasings on each line of `articles.jsonl`, and pictures and attachments as `files/HASH`.
//!
//! An article that is there already, by its key, is left as it is. So an import that broke off is simply repeated.
//! Readings, figures and suggestions are about people, and stay behind.

use std::collections::{BTreeMap, BTreeSet};
use std::fs::File;
use std::io::{self, BufRead as _, BufReader, Read, Write as _};
use std::path::Path;

use rusqlite::Connection;
use serde::{Deserialize, Serialize};
use tandem_protocol::error::{ErrorBody, ErrorCode, Unavailable};
use tandem_protocol::words::Role;
use tandem_store::files::{self, FILE_BYTES_MAX, StoredFile};
use tandem_store::sheets::Pieces;
use tandem_store::{Failure, Transaction, all, json, of_json, refuse};
use zip::write::{SimpleFileOptions, StreamWriter};
use zip::{CompressionMethod, ZipArchive, ZipWriter};

use super::article::{
    self, Article, ArticleContent, ArticleRevision, ArticleState, ArticleStep,
    PHRASE_CHARACTERS_MAX,
};
use super::command::KnowledgeResult;
use super::library::{self, Library};
use super::lifecycle::REVISIONS_MAX;
use super::notes::LEARNT_MAX;
use crate::errors;

/// Bytes of an archive, and of all that is in it.
pub const ARCHIVE_BYTES_MAX: u64 = 4 << 30;
const UNPACKED_BYTES_MAX: u64 = 16 << 30;

/// Bytes of an article with all its revisions.
const LINE_BYTES_MAX: u64 = 128 << 20;

/// What one command imports.
pub(super) const BATCH_ARTICLES: usize = 50;
const BATCH_BYTES: usize = 256 << 10;

/// An article keeps its number if that is free and below this.
const NUMBER_MAX: i64 = 1 << 31;

/// What one entry imports.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub struct Batch {
    /// With the numbers by which the articles name them.
    pub(super) libraries: Vec<Library>,
    pub(super) articles: Vec<ArchivedArticle>,
}

/// An article with all that belongs to it.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub(super) struct ArchivedArticle {
    pub(super) article: Article,
    pub(super) revisions: Vec<(ArticleRevision, ArticleContent)>,
    pub(super) steps: Vec<ArticleStep>,
    pub(super) learnt: Vec<String>,
}

/// A part of an archive, to be uploaded.
#[derive(Debug)]
pub enum ArchivePart {
    /// A picture or an attachment.
    File(Vec<u8>),
    /// A [`Batch`] as JSON, to be imported then.
    Batch(Vec<u8>),
}

/// A file in this folder that is gone when it is closed.
///
/// # Errors
/// It cannot be made.
pub fn scratch(folder: &Path) -> io::Result<File> {
    tempfile::tempfile_in(folder)
}

/// An archive that is being written: first its articles, then their files. Each step returns the next bytes.
pub struct ArchiveWriter {
    zip: ZipWriter<StreamWriter<Pieces>>,
    pieces: Pieces,
    /// The last article that was written; none after all of them.
    after: Option<i64>,
    /// The libraries of every step, because one may be removed after its articles were written.
    libraries: BTreeMap<i64, Library>,
    /// The hashes of the files that are still to be added.
    files: BTreeSet<String>,
}

impl std::fmt::Debug for ArchiveWriter {
    fn fmt(&self, formatter: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        formatter.write_str("ArchiveWriter")
    }
}

impl ArchiveWriter {
    /// Begins an archive.
    pub fn new() -> Result<Self, ErrorBody> {
        let pieces = Pieces::default();
        let mut zip = ZipWriter::new_stream(pieces.clone());
        let options = SimpleFileOptions::default().large_file(true);
        zip.start_file("articles.jsonl", options).map_err(not_written)?;
        let (libraries, files) = Default::default();
        Ok(Self { zip, pieces, after: Some(0), libraries, files })
    }

    /// Whether [`Self::add_articles`] has more to do.
    #[must_use]
    pub fn lacks_articles(&self) -> bool {
        self.after.is_some()
    }

    /// Adds the next articles, and after the last ones the libraries.
    pub fn add_articles(&mut self, from: &Connection) -> Result<Vec<u8>, Failure> {
        self.libraries.extend(library::every(from)?.into_iter().map(|of| (of.number, of)));
        let select = "SELECT head FROM article WHERE number > ?1 ORDER BY number LIMIT ?2";
        let heads: Vec<Article> =
            all(from, select, (self.after.take(), BATCH_ARTICLES as i64), |row| of_json(row, 0))?;
        let mut bytes = 0;
        for (place, head) in (1..).zip(heads) {
            let (number, revisions) = (head.number, 1..=head.latest);
            let revisions: Vec<_> = revisions
                .map(|of| article::revision(from, number, of))
                .collect::<Result<_, _>>()?;
            let files = revisions.iter().flat_map(|(_, of)| &of.files);
            self.files.extend(files.map(|file| file.hash.clone()));
            let (steps, learnt) = (article::steps(from, number)?, article::learnt(from, number)?);
            let article = Article { lock: None, ..head };
            let line = json(&ArchivedArticle { article, revisions, steps, learnt });
            writeln!(self.zip, "{line}").map_err(not_written)?;
            bytes += line.len();
            if place == BATCH_ARTICLES || bytes >= BATCH_BYTES {
                self.after = Some(number);
                return Ok(self.pieces.take());
            }
        }
        let libraries = json(&Vec::from_iter(self.libraries.values()));
        Ok(self.add("libraries.json", CompressionMethod::Deflated, libraries.as_bytes())?)
    }

    /// The hash of the next file to add.
    pub fn next_file(&mut self) -> Option<String> {
        self.files.pop_first()
    }

    /// Adds one of the files.
    pub fn add_file(&mut self, hash: &str, content: &[u8]) -> Result<Vec<u8>, ErrorBody> {
        self.add(&format!("files/{hash}"), CompressionMethod::Stored, content)
    }

    fn add(
        &mut self,
        name: &str,
        method: CompressionMethod,
        content: &[u8],
    ) -> Result<Vec<u8>, ErrorBody> {
        let options = SimpleFileOptions::default().compression_method(method);
        self.zip.start_file(name, options).map_err(not_written)?;
        self.zip.write_all(content).map_err(not_written)?;
        Ok(self.pieces.take())
    }

    /// Ends the archive.
    pub fn finish(self) -> Result<Vec<u8>, ErrorBody> {
        self.zip.finish().map_err(not_written)?;
        Ok(self.pieces.take())
    }
}

pub(super) fn not_written(error: impl std::fmt::Display) -> ErrorBody {
    tracing::error!(%error, "an archive of knowledge cannot be written");
    Unavailable::Store.into()
}

/// Checks all of an archive, and then hands on its pieces for as long as they are taken.
///
/// # Errors
/// It is no such archive, or something in it is wrong. Then nothing was handed on.
pub fn unpack(file: File, mut take: impl FnMut(ArchivePart) -> bool) -> Result<(), ErrorBody> {
    let mut zip = ZipArchive::new(BufReader::new(file)).map_err(broken)?;
    pieces(&mut zip, &mut |_| true)?;
    pieces(&mut zip, &mut take)
}

fn broken(why: impl std::fmt::Display) -> ErrorBody {
    errors::archive_invalid(why)
}

fn pieces(
    zip: &mut ZipArchive<BufReader<File>>,
    take: &mut dyn FnMut(ArchivePart) -> bool,
) -> Result<(), ErrorBody> {
    let mut room = UNPACKED_BYTES_MAX;
    let mut spend = |bytes: usize, most: u64| {
        room = room.checked_sub(bytes as u64).ok_or_else(|| broken("it unpacks to too much"))?;
        if bytes as u64 > most {
            Err(broken(format!("a part has more than {most} bytes")))
        } else {
            Ok(())
        }
    };
    let mut whole = |part: &mut dyn Read| {
        let mut content = Vec::new();
        part.take(FILE_BYTES_MAX as u64 + 1).read_to_end(&mut content).map_err(broken)?;
        spend(content.len(), FILE_BYTES_MAX as u64).map(|()| content)
    };
    let libraries = whole(
        &mut zip.by_name("libraries.json").map_err(|_| broken("libraries.json is missing"))?,
    )?;
    let mut batch = Batch {
        libraries: serde_json::from_slice(&libraries).map_err(broken)?,
        articles: Vec::new(),
    };
    batch.libraries.iter_mut().try_for_each(Library::tidy)?;
    let mut hashes = BTreeSet::new();
    for index in 0..zip.len() {
        let mut part = zip.by_index(index).map_err(broken)?;
        if part.name_raw().starts_with(b"files/") && part.size() > 0 {
            let content = whole(&mut part)?;
            hashes.insert(StoredFile::of(&content).hash);
            if !take(ArchivePart::File(content)) {
                return Ok(());
            }
        }
    }
    let mut lines = BufReader::new(
        zip.by_name("articles.jsonl").map_err(|_| broken("articles.jsonl is missing"))?,
    );
    let (mut line, mut bytes) = (String::new(), 0);
    for place in 1_u64.. {
        line.clear();
        let read = lines.by_ref().take(LINE_BYTES_MAX + 1).read_line(&mut line).map_err(broken)?;
        spend(read, LINE_BYTES_MAX)?;
        if !line.trim().is_empty() {
            let wrong = |why: String| broken(format!("line {place} of articles.jsonl: {why}"));
            let mut packed: ArchivedArticle =
                serde_json::from_str(&line).map_err(|error| wrong(error.to_string()))?;
            packed.tidy().map_err(|error| wrong(error.message))?;
            let mut files = packed.revisions.iter().flat_map(|(_, content)| &content.files);
            if let Some(file) = files.find(|file| !hashes.contains(&file.hash)) {
                return Err(wrong(format!("its file {} is missing", file.name)));
            }
            if batch.libraries.iter().all(|of| of.number != packed.article.place.library) {
                return Err(wrong("its library is missing".to_owned()));
            }
            batch.articles.push(packed);
            bytes += read;
        }
        if read == 0 || bytes >= BATCH_BYTES || batch.articles.len() >= BATCH_ARTICLES {
            if !take(ArchivePart::Batch(json(&batch).into_bytes())) || read == 0 {
                break;
            }
            (batch.articles, bytes) = (Vec::new(), 0);
        }
    }
    Ok(())
}

impl ArchivedArticle {
    /// The head follows from the revisions, whatever it says itself.
    pub(super) fn tidy(&mut self) -> Result<(), ErrorBody> {
        use ArticleState::{Approved, Draft, Published, Returned, Reviewed, Scheduled, Submitted};
        let Self { article, revisions, learnt, .. } = self;
        article.place.tidy()?;
        (article.latest, article.lock) = (revisions.len() as i64, None);
        let is_key = |key: &&String| (1..=200).contains(&key.len());
        let is_counted = revisions.iter().map(|(head, _)| head.revision).eq(1..=article.latest);
        let published: Vec<_> =
            revisions.iter().filter(|(head, _)| head.state == Published).collect();
        if ![&article.key, &article.family].iter().all(is_key) {
            return refuse(ErrorCode::BadRequest, "a key has 1 to 200 bytes");
        }
        if !is_counted || !(1..=REVISIONS_MAX).contains(&article.latest) || published.len() > 1 {
            return refuse(
                ErrorCode::BadRequest,
                "revisions count from 1, and one at most is published",
            );
        }
        article.published = published.first().map(|(head, _)| head.revision);
        article.was_published |= article.published.is_some();
        let open = [Draft, Submitted, Reviewed, Approved, Scheduled, Returned];
        article.working =
            revisions.last().filter(|(of, _)| open.contains(&of.state)).map(|(of, _)| of.revision);
        learnt.truncate(LEARNT_MAX);
        for text in learnt {
            *text = article::line("a phrasing", text, PHRASE_CHARACTERS_MAX)?;
        }
        revisions.iter_mut().try_for_each(|(_, content)| content.tidy())
    }
}

pub(super) fn import(tx: &Transaction<'_>, file: &str) -> Result<KnowledgeResult, Failure> {
    let batch = files::content(tx.db, file)?.and_then(|(_, of)| serde_json::from_slice(&of).ok());
    let Some(batch) = batch else {
        return Err(errors::article_file_expired().into());
    };
    take(tx, batch)
}

pub(super) fn take(
    tx: &Transaction<'_>,
    Batch { libraries, articles }: Batch,
) -> Result<KnowledgeResult, Failure> {
    let mut places = Vec::new();
    for library in libraries {
        places.push((library.number, place_for(tx, library)?));
    }
    let mut result = KnowledgeResult::default();
    for mut packed in articles {
        packed.tidy()?;
        let ArchivedArticle { mut article, revisions, steps, learnt } = packed;
        let known = "SELECT number FROM article WHERE key = ?1 OR family = ?2 AND language = ?3";
        let values = (&article.key, &article.family, &article.place.language);
        if let Some(number) = all(tx.db, known, values, |row| row.get(0))?.pop() {
            result.numbers.insert(article.key, number);
            continue;
        }
        let Some((_, (library, is_wider))) =
            places.iter().find(|(of, _)| *of == article.place.library)
        else {
            return Err(errors::archive_library_missing().into());
        };
        if *is_wider {
            return Err(errors::archive_library_too_open(library).into());
        }
        // Links and courses name articles by their numbers. One that was given once is not given again.
        let next = article::next_number(tx.db)?;
        let number =
            if (next..NUMBER_MAX).contains(&article.number) { article.number } else { next };
        (article.number, article.version, article.place.library) = (number, tx.index, *library);
        for (mut head, content) in revisions {
            if head.at == 0 {
                (head.at, head.published_at) = (tx.at, article.published.map(|_| tx.at));
            }
            article::keep_revision(tx, number, &head, content)?;
        }
        steps.iter().try_for_each(|step| article::keep_step(tx, number, step))?;
        for text in learnt {
            let learns =
                "INSERT OR IGNORE INTO article_phrasing VALUES (?1, ?2, 'approved', 1, ?3)";
            tx.run(learns, (number, text, tx.at))?;
        }
        article::keep(tx, &mut article)?;
        result.numbers.insert(article.key, number);
        result.taken += 1;
    }
    tx.publish(0, "import", &Default::default())?;
    Ok(result)
}

/// The number that a library has here, and whether people would read it who did not there. One that is
/// in use keeps its rights.
fn place_for(tx: &Transaction<'_>, theirs: Library) -> Result<(i64, bool), Failure> {
    let text = "SELECT body FROM article_library WHERE key = ?1";
    let ours: Option<Library> = all(tx.db, text, [&theirs.key], |row| of_json(row, 0))?.pop();
    match ours {
        Some(ours) if ours.version > 0 || !library::is_empty(tx.db, ours.number)? => {
            let least = |of: &Library| of.readers.role.unwrap_or(Role::Administrator);
            Ok((ours.number, ours.public && !theirs.public || least(&ours) < least(&theirs)))
        }
        _ => Ok((
            library::keep(tx, Library { number: ours.map_or(0, |of| of.number), ..theirs })?,
            false,
        )),
    }
}
