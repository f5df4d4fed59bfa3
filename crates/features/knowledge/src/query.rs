//! Questions about articles. What the asker may see is a part of each, so no page or count gives away the rest.

use rusqlite::types::Value;
use rusqlite::{Connection, params_from_iter};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tandem_api::auth::level::Level as _;
use tandem_protocol::words::{Role, word};
use tandem_store::files::{self, StoredFile};
use tandem_store::search::Search;
use tandem_store::sql::Conditions;
use tandem_store::{all, of_json, words};

use super::article::{
    self, Article, ArticleContent, ArticleKind, ArticlePlace, ArticleRevision, ArticleState,
    ArticleStep,
};
use super::command::ArticleVerb;
use super::library::{self, Library, LibraryCircle};
use super::notes::contexts;
use super::rights::{Person, fits, needs_lock};
use super::search::{SearchContext, SearchScope, words_of};
use crate::permissions::ADMINISTER_KNOWLEDGE;

/// Characters of an excerpt, and how many of them stand before what was found.
const EXCERPT: (usize, usize) = (140, 24);

/// Results of a search.
const FOUND_MAX: usize = 100;

/// Branches of all trees that are shown.
const FOLDERS_MAX: i64 = 10_000;

/// A list of articles.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum ArticleTray {
    /// What is published and valid.
    #[default]
    Published,
    /// Of these, the announcements that one has not confirmed.
    Unread,
    /// What one began, or works on.
    Mine,
    /// What waits for one's review, approval or publication.
    Waiting,
    /// All that is being worked on, as far as one sees it.
    Working,
    /// What was taken out of use.
    Archived,
}

/// Which articles; the newest first.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct ArticlesQuery {
    /// Which list; what is published by default.
    pub tray: ArticleTray,
    /// Words, pinyin or a number. Of what is published the best hundred at most are given, with no next page; of
    /// the other lists, the titles are searched.
    pub q: Option<String>,
    /// Of this library.
    pub library: Option<i64>,
    /// Only of libraries whose articles customers may have.
    pub public: bool,
    /// In this folder or below it.
    pub folder: Option<String>,
    /// Of this kind.
    pub kind: Option<ArticleKind>,
    /// With this tag.
    pub tag: Option<String>,
    /// In this language.
    pub language: Option<String>,
    /// The language that comes first where all else is equal.
    pub prefers: Option<String>,
    /// The queue of the call. This and the next two rank what is found, and without `q` say what may be needed.
    pub queue: Option<String>,
    /// The caller's number, for what was opened in their calls, and for their open orders.
    pub caller: Option<String>,
    /// What the caller answered in the flow, one `name=value` a line.
    pub answers: Option<String>,
    /// The number of rows, 1,000 at most; 100 by default, and 20 of a search.
    pub limit: Option<usize>,
    /// The `next` of the previous page.
    pub after: Option<i64>,
}

/// An article in a list.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct ArticleItem {
    /// Its number.
    pub number: i64,
    /// Its title.
    pub title: String,
    /// Where it is kept.
    pub place: ArticlePlace,
    /// Of the revision that is listed.
    pub state: ArticleState,
    /// When that was published, or else written.
    pub at: i64,
    /// Who began it.
    pub owner: String,
    /// Its tags.
    pub tags: Vec<String>,
    /// Some of its text, around what was found.
    pub excerpt: String,
    /// Whether it only comes near the question.
    pub is_near: bool,
}

/// An article with all that the asker may know of it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct ArticleDetail {
    /// The article.
    pub article: crate::view::ArticleView,
    /// The revision that is shown.
    pub revision: ArticleRevision,
    /// What that says.
    pub content: ArticleContent,
    /// The same as plain text.
    pub plain: String,
    /// What the asker can do now, the likeliest first.
    pub verbs: Vec<ArticleVerb>,
    /// Whether the asker has yet to confirm it.
    pub is_unread: bool,
    /// The same in other languages.
    pub translations: Vec<ArticleItem>,
    /// For who works on it: all revisions, the oldest first.
    pub revisions: Vec<ArticleRevision>,
    /// For who works on it: its history.
    pub steps: Vec<ArticleStep>,
    /// For who works on it: the phrasings that it has learnt.
    pub learnt: Vec<String>,
}

/// A library as somebody has it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct LibraryView {
    /// The library. Only administrators are told who is named in its rights.
    pub library: Library,
    /// Whether the asker writes in it.
    pub writes: bool,
    /// Whether they review, approve or publish.
    pub looks_after: bool,
    /// Whether they approve.
    pub approves: bool,
    /// Whether they publish.
    pub publishes: bool,
    /// Its trees.
    pub folders: Vec<LibraryFolder>,
}

/// A folder that has published articles of a kind and a language.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct LibraryFolder {
    /// Its path.
    pub folder: String,
    /// The kind.
    pub kind: String,
    /// The language.
    pub language: String,
    /// How many, without those below it.
    pub articles: i64,
}

/// Somebody who asks the records, at one moment.
#[derive(Debug)]
pub struct Viewer<'a> {
    pub(super) from: &'a Connection,
    pub(super) who: Person<'a>,
    pub(super) now: i64,
    /// Those that they read.
    libraries: Vec<Library>,
    _moment: rusqlite::Transaction<'a>,
}

impl ArticlesQuery {
    /// Whether the answer is ranked, and so has one page.
    #[must_use]
    pub fn is_search(&self) -> bool {
        let texts = [&self.q, &self.queue, &self.caller, &self.answers];
        self.tray == ArticleTray::Published
            && texts.into_iter().flatten().any(|of| !of.trim().is_empty())
    }
}

impl<'a> Viewer<'a> {
    /// This person, now.
    ///
    /// # Errors
    /// Here and below: the file cannot be read.
    pub fn new(
        from: &'a Connection,
        (id, role): (&'a str, Role),
        now: i64,
    ) -> rusqlite::Result<Self> {
        let (_moment, who) = (from.unchecked_transaction()?, Person { id, role });
        let mut libraries = library::every(from)?;
        libraries.retain(|library| who.reads(library));
        Ok(Self { from, who, now, libraries, _moment })
    }

    /// Whether they may write an article of any kind in some library.
    #[must_use]
    pub fn may_write(&self) -> bool {
        self.libraries.iter().any(|library| self.who.writes(library, ArticleKind::Experience))
    }

    /// The condition that an article is in one of these libraries.
    pub(super) fn within(&self, holds: impl Fn(&Library) -> bool) -> String {
        let numbers = self.libraries.iter().filter(|of| holds(of)).map(|of| of.number.to_string());
        format!("library IN ({})", numbers.collect::<Vec<_>>().join(", "))
    }

    /// The libraries that they read.
    pub fn libraries(&self) -> rusqlite::Result<Vec<LibraryView>> {
        let text = "SELECT folder, kind, language, count(*) FROM article INDEXED BY article_tree
                    WHERE library = ?1 AND until_ms > ?2 GROUP BY kind, folder, language LIMIT ?3";
        let view = |of: &Library| {
            let folders = all(self.from, text, [of.number, self.now, FOLDERS_MAX], |row| {
                let (folder, kind, language, articles) = row.try_into()?;
                Ok(LibraryFolder { folder, kind, language, articles })
            })?;
            let mut library = of.clone();
            if !self.who.role.has(ADMINISTER_KNOWLEDGE) {
                let Library { readers, writers, reviewers, approvers, publishers, .. } =
                    &mut library;
                for circle in [readers, writers, reviewers, approvers, publishers] {
                    circle.people.clear();
                }
            }
            Ok(LibraryView {
                library,
                writes: self.who.writes(of, ArticleKind::Article),
                looks_after: self.who.looks_after(of),
                approves: self.who.is_in(&of.approvers),
                publishes: self.who.is_in(&of.publishers),
                folders,
            })
        };
        self.libraries.iter().map(view).collect()
    }

    /// The articles that are asked for. `orders` is the text of the caller's open work orders.
    pub fn list(
        &self,
        search: &Search,
        (query, orders): (&ArticlesQuery, &str),
        limit: usize,
    ) -> rusqlite::Result<Vec<ArticleItem>> {
        let (condition, values) = self.conditions(query);
        let question = query.q.as_deref().unwrap_or_default();
        if !query.is_search() {
            let text = format!(
                "SELECT number FROM article WHERE {condition} ORDER BY number DESC LIMIT {limit}"
            );
            let numbers = all(self.from, &text, params_from_iter(values), |row| row.get(0))?;
            let of_readers = matches!(query.tray, ArticleTray::Published | ArticleTray::Unread);
            return numbers.into_iter().map(|number| self.item(number, of_readers, &[])).collect();
        }
        let marks = [
            query
                .folder
                .as_ref()
                .filter(|of| !of.is_empty())
                .map(|folder| format!("folder {folder}")),
            query.kind.map(|kind| format!("kind {}", word(&kind))),
            query.tag.as_ref().map(|tag| format!("tag {tag}")),
            query.language.as_ref().map(|language| format!("language {language}")),
        ];
        let libraries = self.libraries.iter().filter(|of| is_asked(query, of));
        let libraries = libraries.map(|of| format!("library {}", of.number)).collect();
        let marks = marks.into_iter().flatten().map(|mark| vec![mark]).chain([libraries]).collect();
        let answers = query
            .answers
            .iter()
            .flat_map(|of| of.lines())
            .filter_map(|of| of.split('=').next_back());
        let hints: Vec<&str> =
            query.queue.as_deref().into_iter().chain(answers).chain([orders]).collect();
        let occasion = SearchContext {
            contexts: contexts(&query.queue, &query.caller, &query.answers),
            hints: hints.join(" "),
            language: query.prefers.as_deref(),
        };
        let shelves = SearchScope {
            from: self.from,
            view: search.view(),
            marks,
            condition: (condition, values),
        };
        let (found, words) =
            (shelves.search(question, &occasion, limit.min(FOUND_MAX))?, words_of(question));
        let item = |of: &super::search::Found| {
            Ok(ArticleItem { is_near: of.is_near, ..self.item(of.number, true, &words)? })
        };
        found.iter().map(item).collect()
    }

    pub(super) fn conditions(&self, query: &ArticlesQuery) -> (String, Vec<Value>) {
        let mut all =
            Conditions { texts: vec![self.within(|of| is_asked(query, of))], values: Vec::new() };
        let (me, valid) = (Some(self.who.id.to_owned()), format!("until_ms > {}", self.now.max(0)));
        let sees = format!("(owner = ? OR {})", self.within(|of| self.who.looks_after(of)));
        let wrote = "? IN (SELECT value FROM json_each(head, '$.writers'))";
        let states = "state <> 'published' AND state";
        match query.tray {
            ArticleTray::Published => all.texts.push(valid),
            ArticleTray::Unread => all.add(
                &format!(
                    "number IN (SELECT number FROM article WHERE kind = 'announcement' AND {valid})
                     AND NOT EXISTS ({CONFIRMED} AND one.number = article.number AND person = ?)"
                ),
                me,
            ),
            ArticleTray::Mine => all.add(
                &format!(
                    "number IN (SELECT number FROM article WHERE owner = ?
                                UNION SELECT number FROM article WHERE {states} <> 'archived' AND {wrote} AND {sees})"
                ),
                me,
            ),
            ArticleTray::Working => all.add(&format!("{states} <> 'archived' AND {sees}"), me),
            ArticleTray::Archived => all.add(&format!("{states} = 'archived' AND {sees}"), me),
            ArticleTray::Waiting => {
                let has = |circle: &LibraryCircle| self.who.is_in(circle);
                let first = self.within(|of| has(if of.needs_review { &of.reviewers } else { &of.approvers }));
                let (second, third) = (self.within(|of| has(&of.approvers)), self.within(|of| has(&of.publishers)));
                let strict = self.within(|of| of.four_eyes);
                let text = format!(
                    "{states} IN ('submitted', 'reviewed', 'approved') AND (state = 'approved' AND {third} OR
                     (state = 'submitted' AND {first} OR state = 'reviewed' AND {second}) AND NOT ({strict} AND {wrote}))"
                );
                all.add(&text, me);
            }
        }
        let folder = query.folder.clone().filter(|of| !of.is_empty());
        all.add("(folder = ? OR folder > ? || '/' AND folder < ? || '0')", folder);
        all.add("kind = ?", query.kind.map(|kind| word(&kind)));
        all.add("? IN (SELECT value FROM json_each(tags))", query.tag.clone());
        all.add("language = ?", query.language.clone());
        if !query.is_search() {
            all.add("number < ?", query.after);
            for word in words_of(query.q.as_deref().unwrap_or_default()) {
                all.add("(instr(replace(lower(title), '-', ''), ?) OR number = ?)", Some(word));
            }
        }
        (all.texts.join(" AND "), all.values)
    }

    fn item(
        &self,
        number: i64,
        of_readers: bool,
        words: &[String],
    ) -> rusqlite::Result<ArticleItem> {
        let text = "SELECT article.head, its.head, content, substr(body, 1, ?3) FROM article
                    JOIN article_revision AS its ON article = number AND revision = coalesce(
                      iif(?2, NULL, article.head ->> 'working'), published, article.head ->> 'latest')
                    WHERE number = ?1";
        let characters = if words.is_empty() { 1_000 } else { 50_000 };
        self.from.prepare_cached(text)?.query_row((number, of_readers, characters), |row| {
            let (Article { place, owner, state, .. }, revision): (_, ArticleRevision) =
                (of_json(row, 0)?, of_json(row, 1)?);
            let ArticleContent { title, tags, .. } = of_json(row, 2)?;
            let excerpt = excerpt(&tandem_documents::plain(row.get_ref(3)?.as_str()?), words);
            let (state, at) = (
                if of_readers { revision.state } else { state },
                revision.published_at.unwrap_or(revision.at),
            );
            Ok(ArticleItem {
                number,
                title,
                place,
                state,
                at,
                owner,
                tags,
                excerpt,
                is_near: false,
            })
        })
    }

    /// An article that they see, and whether they work on it.
    pub(super) fn seen(&self, number: i64) -> rusqlite::Result<Option<(&Library, Article, bool)>> {
        let text = "SELECT head, until_ms > ?2 FROM article WHERE number = ?1";
        let found =
            all(self.from, text, [number, self.now], |row| Ok((of_json(row, 0)?, row.get(1)?)))?
                .pop();
        Ok(found.and_then(|(article, is_valid): (Article, bool)| {
            let library = self.libraries.iter().find(|of| of.number == article.place.library)?;
            let works = self.who.works_on(library, &article);
            (works || is_valid).then_some((library, article, works))
        }))
    }

    /// One article: this revision, or the published one, or else the latest. Readers have what was published.
    pub fn detail(
        &self,
        number: i64,
        revision: Option<i64>,
    ) -> rusqlite::Result<Option<ArticleDetail>> {
        let (from, who) = (self.from, self.who);
        let Some((library, mut article, works)) = self.seen(number)? else { return Ok(None) };
        let shown = revision.or(article.published).unwrap_or(article.latest);
        if !(1..=article.latest).contains(&shown) {
            return Ok(None);
        }
        let (revision, content) = article::revision(from, number, shown)?;
        if !works && revision.published_at.is_none() {
            return Ok(None);
        }
        article.lock.take_if(|lock| lock.until <= self.now);
        let is_locked = who.is_locked_out(&article, self.now).is_some();
        let can = |verb: &ArticleVerb| {
            let is_free = if *verb == ArticleVerb::TakeOver {
                is_locked
            } else {
                !is_locked || !needs_lock(*verb)
            };
            works && is_free && fits(*verb, library, &article) && who.may(*verb, library, &article)
        };
        let verbs = ArticleVerb::ALL.into_iter().filter(can).collect();
        let mut translations = Vec::new();
        let others =
            "SELECT number FROM article WHERE family = ?1 AND number <> ?2 ORDER BY language";
        for other in all(from, others, (&article.family, number), |row| row.get(0))? {
            if let Some((_, of, _)) = self.seen(other)? {
                translations.push(self.item(other, of.published.is_some(), &[])?);
            }
        }
        let confirmed = format!("{CONFIRMED} AND one.number = ?1 AND person = ?2");
        let is_unread = article.place.kind == ArticleKind::Announcement
            && article.published.is_some()
            && !from.prepare_cached(&confirmed)?.exists((number, who.id))?;
        let (mut revisions, mut steps, mut learnt) = Default::default();
        if works {
            (revisions, steps) = (article::revisions(from, number)?, article::steps(from, number)?);
            learnt = article::learnt(from, number)?;
        } else {
            let (working, writers, lock) = Default::default();
            let (state, latest) = (ArticleState::Published, article.published.unwrap_or(shown));
            article = Article { working, writers, lock, state, latest, ..article };
        }
        let plain = tandem_documents::plain(&content.body);
        Ok(Some(ArticleDetail {
            article: article.into(),
            revision,
            content,
            plain,
            verbs,
            is_unread,
            translations,
            revisions,
            steps,
            learnt,
        }))
    }

    /// A file of a revision that they see.
    pub fn file(&self, number: i64, hash: &str) -> rusqlite::Result<Option<StoredFile>> {
        let Some((_, _, works)) = self.seen(number)? else { return Ok(None) };
        let text = "SELECT 1 FROM article_revision, json_each(content, '$.files') AS file
                    WHERE article = ?1 AND file.value ->> 'hash' = ?2 AND (?3 OR head ->> 'published_at' NOT NULL)";
        match self.from.prepare_cached(text)?.exists((number, hash, works))? {
            true => files::describe(self.from, hash),
            false => Ok(None),
        }
    }
}

/// Who has confirmed the published revision of `one`, or that of a translation.
pub(super) const CONFIRMED: &str = "SELECT person FROM article AS one CROSS JOIN article AS other USING (family)
    CROSS JOIN article_reading AS reading ON reading.article = other.number WHERE confirmed = other.published";

fn is_asked(query: &ArticlesQuery, library: &Library) -> bool {
    query.library.is_none_or(|number| number == library.number) && (library.public || !query.public)
}

fn excerpt(text: &str, words: &[String]) -> String {
    let folded: String = words::folded(text).collect();
    let first = words
        .iter()
        .filter(|of| super::terms::is_telling(of) || words.len() == 1)
        .find_map(|word| folded.find(word));
    let start = folded[..first.unwrap_or(0)].chars().count().saturating_sub(EXCERPT.1);
    let mut rest = text.chars().skip(start);
    let part: String = rest.by_ref().take(EXCERPT.0).collect();
    let dots = |is_more| if is_more { "…" } else { "" };
    let part = part.split_whitespace().collect::<Vec<_>>().join(" ");
    format!("{}{part}{}", dots(start > 0), dots(rest.next().is_some()))
}
