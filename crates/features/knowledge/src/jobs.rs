//! Work on many articles as jobs: the import of an archive or of samples, and the move of a large folder.
//!
//! Readers see both as they go. An import that is cancelled keeps its articles, and can be repeated to add the rest.

use serde::{Deserialize, Serialize};
use tandem_store::jobs::{Job, Next, Step};
use tandem_store::{Failure, Transaction, all, of_json};

use crate::archive::{self, Batch};
use crate::article::{self, Article};
use crate::command::{KnowledgeResult, LibraryMove};

/// Articles that one command moves.
pub(crate) const STEP_MOVED: usize = 100;

/// The articles of the folder `?2` of the library `?1`, and of those below it.
pub(crate) const IN_FOLDER: &str =
    "library = ?1 AND (folder = ?2 OR folder > ?2 || '/' AND folder < ?2 || '0')";

/// The import. Each part of its input is a [`Batch`].
#[derive(Debug)]
pub(crate) struct ArticleImport;

/// How far an import is.
#[derive(Debug, Default, Serialize, Deserialize)]
pub(crate) struct ImportCursor {
    /// Whether the result has the number of each article. Samples are few enough for that.
    keeps_numbers: bool,
    part: u32,
    result: KnowledgeResult,
}

impl ImportCursor {
    pub(crate) fn of_samples() -> Self {
        Self { keeps_numbers: true, ..Self::default() }
    }
}

impl Job for ArticleImport {
    const KIND: &str = "article-import";
    type Cursor = ImportCursor;
    type Output = KnowledgeResult;

    fn step(
        tx: &Transaction<'_>,
        step: &mut Step<'_>,
        cursor: &mut ImportCursor,
    ) -> Result<Next<KnowledgeResult>, Failure> {
        let Some(batch) = step.part::<Batch>(tx, cursor.part)? else {
            return Ok(Next::Done(std::mem::take(&mut cursor.result)));
        };
        let KnowledgeResult { taken, numbers, .. } = archive::take(tx, batch)?;
        cursor.result.taken += taken;
        if cursor.keeps_numbers {
            cursor.result.numbers.extend(numbers);
        }
        cursor.part += 1;
        step.done += 1;
        Ok(Next::Continue)
    }
}

/// The move of a folder.
#[derive(Debug)]
pub(crate) struct FolderMove;

impl Job for FolderMove {
    const KIND: &str = "folder-move";
    const CAN_CANCEL: bool = false;
    /// With the number of the last article that was moved.
    type Cursor = (LibraryMove, i64);
    type Output = ();

    fn step(
        tx: &Transaction<'_>,
        step: &mut Step<'_>,
        (folder, after): &mut Self::Cursor,
    ) -> Result<Next<()>, Failure> {
        let text = format!(
            "SELECT head FROM article WHERE number IN (SELECT number FROM article INDEXED BY article_tree
             WHERE {IN_FOLDER} AND number > ?3 ORDER BY number LIMIT ?4) ORDER BY number"
        );
        let values = (folder.library, &folder.from, *after, STEP_MOVED as i64);
        let articles: Vec<Article> = all(tx.db, &text, values, |row| of_json(row, 0))?;
        let Some(last) = articles.last() else { return Ok(Next::Done(())) };
        *after = last.number;
        for mut article in articles {
            // Somebody has made a folder since the start that would lie too deep.
            article.place.folder = moved(folder, &article.place.folder).map_err(Failure::Noted)?;
            article::keep(tx, &mut article)?;
            step.done += 1;
        }
        Ok(Next::Continue)
    }
}

/// Where a folder at or below `folder.from` lies after the move.
pub(crate) fn moved(
    folder: &LibraryMove,
    path: &str,
) -> Result<String, tandem_protocol::error::ErrorBody> {
    article::folder(&format!("{}/{}", folder.to, &path[folder.from.len()..]))
}
