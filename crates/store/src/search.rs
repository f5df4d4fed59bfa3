//! Full-text search for all features: one index on each node, which may be discarded at any time.
//!
//! It follows the table `written`, and is rebuilt when it is damaged or belongs to other records. It returns item numbers;
//! the items are read from the records. SQLite's own full-text search ranks every row that matches, and takes ten times as
//! long.

mod at_least;
mod top;

use std::fmt;
use std::path::{Path, PathBuf};
use std::sync::{Condvar, Mutex, PoisonError, RwLock};
use std::time::Duration;

use rusqlite::Connection;
use tandem_cluster::records::repaired_at;
use tandem_protocol::error::Unavailable;
use tantivy::collector::TopDocs;
use tantivy::directory::MmapDirectory;
use tantivy::query::{BooleanQuery, BoostQuery, ConstScoreQuery, FuzzyTermQuery, Query, TermQuery};
use tantivy::schema::{
    FAST, Field, IndexRecordOption, STRING, Schema, TextFieldIndexing, TextOptions,
};
use tantivy::{DocAddress, Index, IndexReader, IndexWriter, ReloadPolicy, Searcher, Term, doc};

use self::at_least::AtLeast;
use super::rules::{Transaction, all};
use super::words;
use crate::Catalog;
use crate::matching::{self, Typed, plain};

/// Items that are indexed between two commits.
const AT_ONCE: usize = 10_000;

/// Words of a query that count.
const WORDS_MAX: usize = 64;

/// How long a search waits for an index that is being opened or built.
const COMPLETE_WAIT: Duration = Duration::from_secs(2);

const WRITER_BYTES: usize = 32 << 20;

const ABOUT: Field = Field::from_field_id(0);
const MARKS: Field = Field::from_field_id(1);
const TEXT: Field = Field::from_field_id(2);
const PARTS: Field = Field::from_field_id(3);

/// The index of a node.
pub struct Search {
    folder: PathBuf,
    catalog: Catalog,
    writing: Mutex<Option<Writing>>,
    /// With the number of the last row of `written` that it knows.
    reader: RwLock<Option<(Searcher, i64)>>,
    is_complete: Mutex<bool>,
    completed: Condvar,
}

struct Writing {
    directory: MmapDirectory,
    writer: IndexWriter,
    reader: IndexReader,
    /// The number and the time of the last indexed row of `written`.
    through: (i64, i64),
    /// The repair of the records after which the index was built.
    repaired: u64,
}

/// A search query.
#[derive(Clone, Debug)]
pub struct Question<'a> {
    /// The feature whose items are searched.
    pub subject: &'a str,
    /// As somebody typed it.
    pub text: &'a str,
    /// Whether all words are required. Otherwise the items with the most of them come first.
    pub needs_all: bool,
    /// An item must have at least one mark from each of these lists.
    pub marks: Vec<Vec<String>>,
    /// The maximum number of results.
    pub limit: usize,
}

/// A term that an item may match.
#[derive(Clone, Debug)]
pub enum Key {
    /// This word, as [`words`] tokenises it.
    Word(String),
    /// A word with this prefix.
    Beginning(String),
    /// A part of a number, or a word without its hyphens, with this prefix.
    Part(String),
    /// This word with up to this many typing errors, two at most.
    Near(String, u8),
    /// This mark, which counts for more the rarer it is.
    Mark(String),
}

/// A query whose terms and weights the feature chooses.
#[derive(Clone, Debug)]
pub struct WeightedQuery<'a> {
    pub subject: &'a str,
    /// The clauses. An item matches a clause by any of its keys, each of which has a weight.
    pub wishes: Vec<Vec<(Key, f32)>>,
    /// How many clauses must match.
    pub needed: usize,
    /// An item must have at least one mark from each of these lists.
    pub marks: &'a [Vec<String>],
    pub limit: usize,
}

/// The index at one moment.
#[derive(Debug)]
pub struct View {
    searcher: Option<Searcher>,
    /// Rows of `written` with a higher number are not indexed yet.
    pub through: i64,
}

impl Search {
    /// The index beside this file of records.
    #[must_use]
    pub fn beside(records: &Path, catalog: Catalog) -> Self {
        Self::new(&records.with_file_name("search"), catalog)
    }

    /// The index in this folder, which is created when there is something to index.
    pub fn new(folder: &Path, catalog: Catalog) -> Self {
        Self {
            folder: folder.into(),
            catalog,
            writing: Mutex::default(),
            reader: RwLock::default(),
            is_complete: Mutex::default(),
            completed: Condvar::new(),
        }
    }

    /// Indexes a batch of new changes, and returns whether there are more. Blocks on the disk.
    ///
    /// # Errors
    /// The records cannot be read, or the index not be written. The next try opens it again.
    pub fn follow(&self, from: &Connection) -> anyhow::Result<bool> {
        let mut place = self.writing.lock().unwrap_or_else(PoisonError::into_inner);
        let repaired = repaired_at(from)?;
        if place.take_if(|writing| writing.repaired != repaired).is_some() {
            self.set_complete(false);
            *self.reader.write().unwrap_or_else(PoisonError::into_inner) = None;
        }
        let mut writing = match place.take() {
            Some(writing) => writing,
            None if !from.prepare("SELECT 1 FROM written")?.exists([])? => {
                self.set_complete(true);
                return Ok(false);
            }
            None => self.open(from).or_else(|error| {
                tracing::info!(%error, "the index of the full text is made anew");
                self.set_complete(false);
                std::fs::remove_dir_all(&self.folder)?;
                self.open(from)
            })?,
        };
        let text = "SELECT * FROM written WHERE number > ?1 ORDER BY number LIMIT ?2";
        let rows: Vec<(i64, i64, String, i64)> =
            all(from, text, [writing.through.0, AT_ONCE as i64], |row| row.try_into())?;
        for (number, at, subject, about) in &rows {
            let own = format!("{subject} {about}");
            writing.writer.delete_term(Term::from_field_text(MARKS, &own));
            let handler = self.catalog.handler(subject);
            if let Some(found) =
                handler.map_or(Ok(None), |handler| (handler.document)(from, *about))?
            {
                let mut document = doc!(ABOUT => *about, TEXT => matching::indexed(&found.text));
                matching::parts(&found.text).iter().for_each(|part| document.add_text(PARTS, part));
                found
                    .marks
                    .iter()
                    .chain([subject, &own])
                    .for_each(|mark| document.add_text(MARKS, mark));
                writing.writer.add_document(document)?;
            }
            writing.through = (*number, *at);
        }
        if !rows.is_empty() {
            let mut commit = writing.writer.prepare_commit()?;
            commit.set_payload(&serde_json::to_string(&writing.through)?);
            commit.commit()?;
            writing.reader.reload()?;
            // Only this call makes tantivy forget the paths of deleted files, of which each commit leaves several.
            writing.directory.get_cache_info();
        }
        *self.reader.write().unwrap_or_else(PoisonError::into_inner) =
            Some((writing.reader.searcher(), writing.through.0));
        *place = Some(writing);
        if rows.len() < AT_ONCE {
            self.set_complete(true);
        }
        Ok(rows.len() == AT_ONCE)
    }

    /// Whether the index has caught up with the records since it was opened.
    pub fn is_complete(&self) -> bool {
        *self.is_complete.lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn set_complete(&self, is_complete: bool) {
        *self.is_complete.lock().unwrap_or_else(PoisonError::into_inner) = is_complete;
        self.completed.notify_all();
    }

    /// Catches up, and rewrites the segments that have the words of deleted or replaced documents. Blocks on the disk.
    ///
    /// # Errors
    /// As for [`Self::follow`].
    pub fn purge(&self, from: &Connection) -> anyhow::Result<()> {
        while self.follow(from)? {}
        let lock = || self.writing.lock().unwrap_or_else(PoisonError::into_inner);
        let Some(index) = lock().as_ref().map(|writing| writing.writer.index().clone()) else {
            return Ok(());
        };
        let stale = index.searchable_segment_metas()?.into_iter().filter(|of| of.has_deletes());
        for segment in stale.map(|segment| segment.id()).collect::<Vec<_>>() {
            // Indexing continues meanwhile, and its own merge may take the segment first.
            let merge = lock().as_mut().map(|writing| writing.writer.merge(&[segment]));
            if let Some(Err(error)) = merge.map(tantivy::FutureResult::wait)
                && index.searchable_segment_ids()?.contains(&segment)
            {
                return Err(error.into());
            }
        }
        if let Some(writing) = &*lock() {
            // A searcher keeps the files of its segments.
            writing.reader.reload()?;
            *self.reader.write().unwrap_or_else(PoisonError::into_inner) =
                Some((writing.reader.searcher(), writing.through.0));
            writing.writer.garbage_collect_files().wait()?;
        }
        Ok(())
    }

    fn open(&self, from: &Connection) -> anyhow::Result<Writing> {
        std::fs::create_dir_all(&self.folder)?;
        let directory = MmapDirectory::open(&self.folder)?;
        // An index with other fields is refused, and built again.
        let index = Index::open_or_create(directory.clone(), schema())?;
        anyhow::ensure!(index.validate_checksum()?.is_empty(), "it is damaged");
        let through =
            index.load_metas()?.payload.map(|said| serde_json::from_str(&said)).transpose()?;
        let (repaired, noted) = (repaired_at(from)?, self.folder.join("repaired"));
        if let Some(through @ (_, _)) = through {
            let built =
                std::fs::read_to_string(&noted).map_or(Ok(0), |text| text.parse::<u64>())?;
            anyhow::ensure!(built == repaired, "the records were repaired");
            let mut last = from.prepare(
                "SELECT 1 FROM (SELECT * FROM written WHERE number >= ?1 ORDER BY number LIMIT 1)
                 WHERE number > ?1 OR at_ms = ?2",
            )?;
            anyhow::ensure!(last.exists(through)?, "it may be of other records");
        }
        std::fs::write(noted, repaired.to_string())?;
        let reader = index.reader_builder().reload_policy(ReloadPolicy::Manual).try_into()?;
        let writer = index.writer_with_num_threads(1, WRITER_BYTES)?;
        Ok(Writing { directory, writer, reader, through: through.unwrap_or_default(), repaired })
    }

    /// The numbers of the matching items, the best first. Blocks on the disk.
    ///
    /// # Errors
    /// The index cannot be read, or is still being built. [`crate::Reader`] reports the latter as [`Unavailable::Indexing`].
    pub fn find(&self, question: &Question<'_>) -> rusqlite::Result<Vec<i64>> {
        let is_complete = self.is_complete.lock().unwrap_or_else(PoisonError::into_inner);
        drop(self.completed.wait_timeout_while(is_complete, COMPLETE_WAIT, |is| !*is));
        if !self.is_complete() {
            return Err(rusqlite::Error::ToSqlConversionFailure(Unavailable::Indexing.into()));
        }
        let found = self.view().find(question);
        found.map_err(|error| rusqlite::Error::ToSqlConversionFailure(error.into()))
    }

    pub fn view(&self) -> View {
        let (searcher, through) =
            self.reader.read().unwrap_or_else(PoisonError::into_inner).clone().unzip();
        View { searcher, through: through.unwrap_or_default() }
    }
}

impl View {
    fn find(&self, question: &Question<'_>) -> tantivy::Result<Vec<i64>> {
        let Question { subject, text, needs_all, ref marks, limit } = *question;
        let Some(searcher) = &self.searcher else { return Ok(Vec::new()) };
        if needs_all {
            let marks = BooleanQuery::intersection(marked(subject, marks));
            let top::Found { documents, compared } =
                top::find(searcher, &Typed::of(text), &marks, limit.max(1))?;
            tracing::debug!(subject, compared, "the index was searched");
            return Ok(documents.into_iter().filter_map(numbers(searcher)?).collect());
        }
        let text = matching::composed(text);
        let words =
            words::asked(&text).into_iter().chain(matching::compounds(&text)).take(WORDS_MAX);
        let query = BooleanQuery::union(words.map(|word| any(&[(Key::Word(word), 1.0)])).collect());
        let found = self.best(Box::new(query), (subject, marks), limit)?;
        Ok(found.into_iter().map(|(number, _)| number).collect())
    }

    /// The numbers of the matching items with their scores, the best first.
    pub fn rank(&self, question: &WeightedQuery<'_>) -> tantivy::Result<Vec<(i64, f32)>> {
        let wishes: Vec<_> = question.wishes.iter().map(|keys| any(keys)).collect();
        let wishes: Box<dyn Query> = match question.needed {
            needed if needed >= wishes.len() => Box::new(BooleanQuery::intersection(wishes)),
            0 | 1 => Box::new(BooleanQuery::union(wishes)),
            needed => Box::new(AtLeast { clauses: wishes, needed }),
        };
        self.best(wishes, (question.subject, question.marks), question.limit)
    }

    fn best(
        &self,
        query: Box<dyn Query>,
        (subject, marks): (&str, &[Vec<String>]),
        limit: usize,
    ) -> tantivy::Result<Vec<(i64, f32)>> {
        let Some(searcher) = &self.searcher else { return Ok(Vec::new()) };
        let needed = [query].into_iter().chain(marked(subject, marks)).collect();
        let (best, number) =
            (TopDocs::with_limit(limit.max(1)).order_by_score(), numbers(searcher)?);
        let found = searcher.search(&BooleanQuery::intersection(needed), &best)?.into_iter();
        Ok(found.filter_map(|(score, at)| Some((number(at)?, score))).collect())
    }

    /// Roughly how many items have a mark. Recently replaced documents count too.
    pub fn marked(&self, mark: &str) -> tantivy::Result<u64> {
        let mark = Term::from_field_text(MARKS, mark);
        self.searcher.as_ref().map_or(Ok(0), |searcher| searcher.doc_freq(&mark))
    }
}

fn schema() -> Schema {
    let mut schema = Schema::builder();
    schema.add_i64_field("about", FAST);
    schema.add_text_field("marks", STRING);
    let cut = TextFieldIndexing::default().set_tokenizer("whitespace");
    let cut = cut.set_index_option(IndexRecordOption::WithFreqs);
    // The number rises whenever tokenisation changes, so that existing indexes are rebuilt.
    schema.add_text_field("text_2", TextOptions::default().set_indexing_options(cut));
    let whole = TextFieldIndexing::default().set_tokenizer("raw").set_fieldnorms(false);
    schema.add_text_field("parts", TextOptions::default().set_indexing_options(whole));
    schema.build()
}

/// Filters for items of this feature that have a mark from each list. They add nothing to the score.
fn marked(subject: &str, marks: &[Vec<String>]) -> Vec<Box<dyn Query>> {
    let one_of = |marks: &Vec<String>| -> Box<dyn Query> {
        let keys: Vec<_> = marks.iter().map(|mark| (Key::Mark(mark.clone()), 1.0)).collect();
        Box::new(ConstScoreQuery::new(any(&keys), 0.0))
    };
    marks.iter().chain([&vec![subject.to_owned()]]).map(one_of).collect()
}

/// Maps a document to the number of its item.
fn numbers(searcher: &Searcher) -> tantivy::Result<impl Fn(DocAddress) -> Option<i64> + use<>> {
    let segments = searcher.segment_readers().iter();
    let columns: Vec<_> =
        segments.map(|of| of.fast_fields().i64("about")).collect::<Result<_, _>>()?;
    Ok(move |at: DocAddress| columns[at.segment_ord as usize].first(at.doc_id))
}

fn any(keys: &[(Key, f32)]) -> Box<dyn Query> {
    let term = Term::from_field_text;
    let exactly = |term| Box::new(TermQuery::new(term, IndexRecordOption::WithFreqs));
    let query = |(key, weight): &(Key, f32)| -> Box<dyn Query> {
        let query: Box<dyn Query> = match key {
            Key::Word(word) => exactly(term(TEXT, &plain(word))),
            Key::Mark(mark) => exactly(term(MARKS, mark)),
            Key::Beginning(word) => {
                Box::new(FuzzyTermQuery::new_prefix(term(TEXT, &plain(word)), 0, true))
            }
            Key::Part(part) => Box::new(FuzzyTermQuery::new_prefix(term(PARTS, part), 0, true)),
            Key::Near(word, errors) => {
                Box::new(FuzzyTermQuery::new(term(TEXT, &plain(word)), *errors, true))
            }
        };
        Box::new(BoostQuery::new(query, *weight))
    };
    match keys {
        [only] => query(only),
        _ => Box::new(BooleanQuery::union(keys.iter().map(query).collect())),
    }
}

impl fmt::Debug for Search {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "the index in {}", self.folder.display())
    }
}

impl Transaction<'_> {
    /// Schedules an item for indexing, because its searchable content has changed or it was deleted.
    pub fn reindex(&self, about: i64) -> rusqlite::Result<()> {
        self.run(
            "INSERT OR REPLACE INTO written VALUES (NULL, ?1, ?2, ?3)",
            (self.at, self.subject, about),
        )
    }
}
