//! What anybody may read without signing in: the published revisions of valid articles in public libraries.

use rusqlite::Connection;
use tandem_protocol::words::Role;
use tandem_store::files::{self, StoredFile};
use tandem_store::search::Search;
use tandem_store::{all, of_json};

use crate::article::ArticleContent;
use crate::query::{ArticlesQuery, Viewer};

/// The condition for a row of `article` at the time `?1`. An article without a published revision ends at 0.
const PUBLIC: &str =
    "until_ms > max(?1, 0) AND library IN (SELECT number FROM article_library WHERE public)";

/// The condition that a row of `article` is in the language `?2`, in any region.
const IN_LANGUAGE: &str = "(language = ?2 OR language LIKE ?2 || '-%')";

/// The records as the public sees them.
#[derive(Debug)]
pub struct Public<'a> {
    /// The records.
    pub from: &'a Connection,
    /// In Unix milliseconds.
    pub now: i64,
}

/// An article in a list.
#[derive(Clone, Debug, Default)]
pub struct Heading {
    /// Its number.
    pub number: i64,
    /// Its title.
    pub title: String,
    /// Its place in the tree, with `/` between the levels.
    pub folder: String,
    /// Its language.
    pub language: String,
}

impl Public<'_> {
    /// The questions of the FAQ, or all other articles, in the order of their tree. Those in another language are listed
    /// last, and only if they have no translation into this one.
    ///
    /// # Errors
    /// Here and below: the records cannot be read.
    pub fn list(
        &self,
        is_faq: bool,
        language: &str,
        limit: usize,
    ) -> rusqlite::Result<Vec<Heading>> {
        let text = format!(
            "SELECT number, title, folder, language FROM article AS listed WHERE {PUBLIC} AND (kind = 'faq') = ?3
             AND ({IN_LANGUAGE} OR NOT EXISTS (SELECT 1 FROM article WHERE family = listed.family AND {PUBLIC} AND {IN_LANGUAGE}))
             ORDER BY NOT {IN_LANGUAGE}, replace(folder, '/', char(1)), number LIMIT ?4"
        );
        all(self.from, &text, (self.now, language, is_faq, limit as i64), |row| {
            let (number, title, folder, language) = row.try_into()?;
            Ok(Heading { number, title, folder, language })
        })
    }

    /// The best matches with an excerpt of each. An article is left out if its translation into this language is found.
    pub fn search(
        &self,
        index: &Search,
        question: &str,
        language: &str,
        limit: usize,
    ) -> rusqlite::Result<Vec<(Heading, String)>> {
        let (q, prefers) = (Some(question.to_owned()), Some(language.to_owned()));
        let query = ArticlesQuery { q, prefers, public: true, ..ArticlesQuery::default() };
        // An administrator reads all libraries, and the query keeps to the public ones.
        let found = Viewer::new(self.from, ("", Role::Administrator), self.now)?.list(
            index,
            (&query, ""),
            limit,
        )?;
        let (numbers, mut results): (Vec<i64>, _) =
            (found.iter().map(|item| item.number).collect(), Vec::new());
        for item in found {
            let translation = self.translation(item.number, language)?;
            if translation.is_none_or(|other| other == item.number || !numbers.contains(&other)) {
                let (folder, language) = (item.place.folder, item.place.language);
                results.push((
                    Heading { number: item.number, title: item.title, folder, language },
                    item.excerpt,
                ));
            }
        }
        Ok(results)
    }

    /// The language and the content of an article.
    pub fn article(&self, number: i64) -> rusqlite::Result<Option<(String, ArticleContent)>> {
        let text = format!(
            "SELECT language, content, body FROM article JOIN article_revision ON article = number AND revision = published
             WHERE {PUBLIC} AND number = ?2"
        );
        let mut found = all(self.from, &text, [self.now, number], |row| {
            Ok((row.get(0)?, ArticleContent { body: row.get(2)?, ..of_json(row, 1)? }))
        })?;
        Ok(found.pop())
    }

    /// The number of an article in a language, which may be its own.
    pub fn translation(&self, number: i64, language: &str) -> rusqlite::Result<Option<i64>> {
        let text = format!(
            "SELECT number FROM article WHERE family = (SELECT family FROM article WHERE number = ?3)
             AND {PUBLIC} AND {IN_LANGUAGE} ORDER BY number <> ?3, language LIMIT 1"
        );
        Ok(all(self.from, &text, (self.now, language, number), |row| row.get(0))?.pop())
    }

    /// A file of an article. Those of its drafts and earlier revisions are not public.
    pub fn file(&self, number: i64, hash: &str) -> rusqlite::Result<Option<StoredFile>> {
        let article = self.article(number)?;
        let has_it =
            article.is_some_and(|(_, content)| content.files.iter().any(|file| file.hash == hash));
        if has_it { files::describe(self.from, hash) } else { Ok(None) }
    }
}
