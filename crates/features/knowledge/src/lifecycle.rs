//! The course of an article: written, handed in, reviewed, approved, published, archived.
//!
//! One revision at most is worked on, and one at most is published. Readers keep that one until the next takes its
//! place, also if the next is published ahead of its validity.

use std::collections::BTreeSet;

use tandem_protocol::error::ErrorCode;
use tandem_protocol::words::{Role, word};
use tandem_store::events::Audience;
use tandem_store::jobs::SINCE_VERSION;
use tandem_store::{Failure, Transaction, all, json, of_json, refuse};

use super::article::{
    self, Article, ArticleContent, ArticleKind, ArticleLock, ArticlePlace, ArticleRevision,
    ArticleState, ArticleStep,
};
use super::command::{ArticleAct, ArticleDraft, ArticleVerb, KnowledgeResult, LibraryMove};
use super::jobs::{FolderMove, IN_FOLDER, STEP_MOVED, moved};
use super::library::{self, Library};
use super::rights::{Person, fits, needs_lock};
use crate::errors;

/// How long a lock holds. A browser wakes a page in the background once a minute.
const LOCK_MS: i64 = 90_000;

const REMARK_CHARACTERS_MAX: usize = 2_000;

/// Revisions of an article: one a day for five years.
pub(super) const REVISIONS_MAX: i64 = 2_000;

/// Articles of a folder that is moved.
const MOVED_MAX: usize = 10_000;

/// An article during an entry.
struct ArticleUpdate<'a> {
    tx: &'a Transaction<'a>,
    library: Library,
    article: Article,
}

pub(super) fn write(tx: &Transaction<'_>, draft: ArticleDraft) -> Result<KnowledgeResult, Failure> {
    let (who, ArticleDraft { mut place, content, translates }) = (Person::of(tx)?, draft);
    place.tidy()?;
    let library = library::read(tx.db, place.library)?;
    if !who.writes(&library, place.kind) {
        return Err(errors::library_not_writable().into());
    }
    let key = article::new_key(tx);
    let family = match translates {
        Some(number) => seen(tx, who, number)?.1.family,
        None => key.clone(),
    };
    let (number, owner) = (article::next_number(tx.db)?, who.id.to_owned());
    let article = Article { number, key, family, place, owner, ..Article::default() };
    let mut update = ArticleUpdate { tx, library, article };
    update.save(who, content)?;
    update.done("save")
}

/// An article with its library. One that somebody may not see is not there for them.
pub(super) fn seen(
    tx: &Transaction<'_>,
    who: Person<'_>,
    number: i64,
) -> Result<(Library, Article), Failure> {
    if let Some(article) = article::read(tx.db, number)? {
        let library = library::read(tx.db, article.place.library)?;
        if who.works_on(&library, &article) || who.reads(&library) && article.published.is_some() {
            return Ok((library, article));
        }
    }
    Err(errors::article_not_found(number).into())
}

pub(super) fn act(
    tx: &Transaction<'_>,
    number: i64,
    act: ArticleAct,
) -> Result<KnowledgeResult, Failure> {
    let (who, verb) = (Person::of(tx)?, act.verb);
    let (library, article) = seen(tx, who, number)?;
    let mut update = ArticleUpdate { tx, library, article };
    update.allows(who, &act)?;
    let missing = |what| refuse(ErrorCode::BadRequest, format!("`{}` needs {what}", word(&verb)));
    let (by, text) = (Some(who.id.to_owned()), act.text.trim());
    let mut revision = update.article.working.unwrap_or(update.article.latest);
    match verb {
        ArticleVerb::Lock | ArticleVerb::Unlock | ArticleVerb::TakeOver => {
            return update.lock(who, verb);
        }
        ArticleVerb::Delete => return update.delete(),
        ArticleVerb::Save => {
            let Some(content) = act.content else { return missing("`content`") };
            update.save(who, content)?;
            return update.done("save");
        }
        ArticleVerb::Restore => {
            let known = 1..=update.article.latest;
            let Some(old) = act.revision.filter(|of| known.contains(of)) else {
                return missing("a `revision` of this article");
            };
            update.restore(who, old)?;
            return update.done("restore");
        }
        ArticleVerb::Move => {
            let Some(place) = act.place else { return missing("`place`") };
            update.put(who, place)?;
        }
        ArticleVerb::Submit => {
            update.article.lock = None;
            update.change(revision, ArticleState::Submitted, |of| {
                (of.reviewer, of.approver) = (None, None);
            })?;
        }
        ArticleVerb::Review => {
            update.change(revision, ArticleState::Reviewed, |of| of.reviewer = by)?;
        }
        ArticleVerb::Approve => {
            update.change(revision, ArticleState::Approved, |of| of.approver = by)?;
        }
        ArticleVerb::Return if text.is_empty() => return missing("the reason"),
        ArticleVerb::Return | ArticleVerb::Withdraw => {
            update.change(revision, ArticleState::Returned, |_| ())?;
        }
        ArticleVerb::Discard => {
            (update.article.working, update.article.lock) = (None, None);
            update.change(revision, ArticleState::Discarded, |_| ())?;
        }
        ArticleVerb::Publish => update.publish(revision)?,
        ArticleVerb::Archive => {
            revision = update.retire(ArticleState::Archived)?.unwrap_or(revision);
        }
    }
    update.step(revision, &word(&verb), text)?;
    // Who shares an experience waits for one person, not for two.
    let is_shared =
        verb == ArticleVerb::Approve && update.article.place.kind == ArticleKind::Experience;
    if is_shared && who.is_in(&update.library.publishers) {
        update.publish(revision)?;
        update.step(revision, "publish", "")?;
    }
    update.done(&word(&verb))
}

/// A validity has begun or ended.
pub(super) fn look_at_the_clock(tx: &Transaction<'_>, number: i64) -> Result<(), Failure> {
    let Some(article) = article::read(tx.db, number)? else { return Ok(()) };
    let mut update =
        ArticleUpdate { tx, library: library::read(tx.db, article.place.library)?, article };
    let content = |revision| article::revision(tx.db, number, revision).map(|(_, of)| of);
    let mut what = "publish";
    if let Some(next) =
        update.article.working.filter(|_| update.article.state == ArticleState::Scheduled)
        && content(next)?.from <= Some(tx.at)
    {
        update.give_to_readers(next)?;
    }
    if let Some(published) = update.article.published
        && content(published)?.until.is_some_and(|until| until <= tx.at)
    {
        what = "expire";
        update.retire(ArticleState::Archived)?;
        let step = ArticleStep { by: None, ..update.step_of(published, what, "") };
        article::keep_step(tx, number, &step)?;
    }
    update.done(what).map(drop)
}

pub(super) fn move_folder(
    tx: &Transaction<'_>,
    folder: &LibraryMove,
) -> Result<KnowledgeResult, Failure> {
    let library = library::read(tx.db, folder.library)?;
    if !Person::of(tx)?.is_in(&library.publishers) {
        return Err(errors::categories_need_publisher().into());
    }
    let folder = LibraryMove { from: article::folder(&folder.from)?, ..folder.clone() };
    let text = format!("SELECT folder, count(*) FROM article WHERE {IN_FOLDER} GROUP BY folder");
    let values = (library.number, &folder.from);
    let branches: Vec<(String, u32)> = all(tx.db, &text, values, |row| row.try_into())?;
    let taken: u32 = branches.iter().map(|(_, count)| count).sum();
    if taken as usize > MOVED_MAX {
        return Err(errors::category_move_too_large(MOVED_MAX).into());
    }
    if taken as usize > STEP_MOVED && tx.version()? >= SINCE_VERSION {
        branches.iter().try_for_each(|(path, _)| moved(&folder, path).map(drop))?;
        tx.start_job::<FolderMove>("", taken.into(), &(folder, 0))?;
    } else {
        let text = format!("SELECT head FROM article WHERE {IN_FOLDER} ORDER BY number");
        for mut article in all(tx.db, &text, values, |row| of_json::<Article>(row, 0))? {
            article.place.folder = moved(&folder, &article.place.folder)?;
            article::keep(tx, &mut article)?;
        }
    }
    Ok(KnowledgeResult { number: library.number, taken, ..Default::default() })
}

impl ArticleUpdate<'_> {
    fn allows(&self, who: Person<'_>, act: &ArticleAct) -> Result<(), Failure> {
        let (Self { tx, library, article }, verb) = (self, word(&act.verb));
        if !who.may(act.verb, library, article) {
            let anybody = Library { four_eyes: false, ..library.clone() };
            return Err(Failure::Refused(match who.may(act.verb, &anybody, article) {
                true => errors::article_needs_second_person(&verb),
                false => errors::article_forbidden(&verb),
            }));
        }
        if let Some(other) = who.is_locked_out(article, tx.at).filter(|_| needs_lock(act.verb)) {
            return Err(errors::article_locked(other).into());
        }
        if !act.verb.is_of_lock() && act.version != Some(article.version) {
            return Err(errors::article_changed().into());
        }
        if !fits(act.verb, library, article) {
            return Err(errors::article_state_wrong(verb, word(&article.state)).into());
        }
        if act.text.chars().count() > REMARK_CHARACTERS_MAX {
            return Err(errors::article_remark_too_long(REMARK_CHARACTERS_MAX).into());
        }
        Ok(())
    }

    fn lock(mut self, who: Person<'_>, verb: ArticleVerb) -> Result<KnowledgeResult, Failure> {
        let Article { number, version, latest, .. } = self.article;
        if verb == ArticleVerb::Unlock {
            self.article.lock.take_if(|lock| lock.by == who.id);
        } else {
            if let Some(other) = who.is_locked_out(&self.article, self.tx.at) {
                self.step(latest, "take-over", other)?;
                let asked = BTreeSet::from([other.to_owned()]);
                self.tx.publish(number, "take-over", &Audience { asked, ..Audience::default() })?;
            }
            self.article.lock =
                Some(ArticleLock { by: who.id.into(), until: self.tx.at + LOCK_MS });
        }
        let text = "UPDATE article SET head = ?2 WHERE number = ?1";
        self.tx.run(text, (number, json(&self.article)))?;
        Ok(KnowledgeResult { number, version, ..Default::default() })
    }

    fn save(&mut self, who: Person<'_>, content: ArticleContent) -> Result<(), Failure> {
        let is_new = self.article.working.is_none() || self.article.state != ArticleState::Draft;
        if is_new {
            if self.article.latest >= REVISIONS_MAX {
                return Err(errors::article_too_many_revisions(REVISIONS_MAX).into());
            }
            self.article.latest += 1;
            self.article.working = Some(self.article.latest);
        }
        // Who wrote what was returned has written what is made of it, too.
        if self.article.writers.insert(who.id.to_owned()) || is_new {
            self.step(self.article.latest, "save", "")?;
        }
        let (revision, writers) = (self.article.latest, self.article.writers.clone());
        let head = ArticleRevision { revision, at: self.tx.at, writers, ..Default::default() };
        article::keep_revision(self.tx, self.article.number, &head, content)
    }

    /// A draft that is there is not written over: it stays in the history.
    fn restore(&mut self, who: Person<'_>, old: i64) -> Result<(), Failure> {
        if let Some(draft) = self.article.working.take()
            && self.article.state == ArticleState::Draft
        {
            self.change(draft, ArticleState::Discarded, |_| ())?;
        }
        let (head, content) = article::revision(self.tx.db, self.article.number, old)?;
        if head.published_at.is_none() {
            self.article.writers.extend(head.writers);
        }
        let until = content.until.filter(|until| *until > self.tx.at);
        self.save(who, ArticleContent { until, ..content })?;
        Ok(self.step(self.article.latest, "restore", &old.to_string())?)
    }

    fn put(&mut self, who: Person<'_>, mut place: ArticlePlace) -> Result<(), Failure> {
        place.tidy()?;
        self.library = library::read(self.tx.db, place.library)?;
        let is_publisher = who.is_in(&self.library.publishers);
        let may_write = is_publisher || who.writes(&self.library, place.kind);
        self.article.place = place;
        if !may_write || !who.may(ArticleVerb::Move, &self.library, &self.article) {
            return Err(errors::article_move_forbidden().into());
        }
        Ok(())
    }

    fn publish(&mut self, revision: i64) -> Result<(), Failure> {
        let (_, content) = article::revision(self.tx.db, self.article.number, revision)?;
        if content.until.is_some_and(|until| until <= self.tx.at) {
            return Err(errors::article_expired().into());
        }
        match content.from > Some(self.tx.at) {
            true => self.change(revision, ArticleState::Scheduled, |_| ()),
            false => self.give_to_readers(revision),
        }
    }

    fn give_to_readers(&mut self, revision: i64) -> Result<(), Failure> {
        self.retire(ArticleState::Replaced)?;
        (self.article.published, self.article.working) = (Some(revision), None);
        self.article.was_published = true;
        self.change(revision, ArticleState::Published, |of| of.published_at = Some(self.tx.at))
    }

    /// Takes the published revision from readers, and says which it was.
    fn retire(&mut self, state: ArticleState) -> Result<Option<i64>, Failure> {
        let published = self.article.published.take();
        published.map(|revision| self.change(revision, state, |_| ())).transpose()?;
        Ok(published)
    }

    fn change(
        &self,
        revision: i64,
        state: ArticleState,
        more: impl FnOnce(&mut ArticleRevision),
    ) -> Result<(), Failure> {
        let (mut head, _) = article::revision(self.tx.db, self.article.number, revision)?;
        head.state = state;
        more(&mut head);
        let text = "UPDATE article_revision SET head = ?3 WHERE article = ?1 AND revision = ?2";
        Ok(self.tx.run(text, (self.article.number, revision, json(&head)))?)
    }

    fn delete(self) -> Result<KnowledgeResult, Failure> {
        let number = self.article.number;
        for table in ["revision", "step", "reading", "phrasing", "feedback"] {
            self.tx.run(&format!("DELETE FROM article_{table} WHERE article = ?1"), [number])?;
        }
        self.tx.run("DELETE FROM article WHERE number = ?1", [number])?;
        self.tx.forget(number)?;
        self.tx.publish(number, "delete", &Audience::default())?;
        Ok(KnowledgeResult { number, ..Default::default() })
    }

    fn step_of(&self, revision: i64, what: &str, text: &str) -> ArticleStep {
        let (at, by) = (self.tx.at, self.tx.person().map(str::to_owned));
        ArticleStep { revision, at, by, what: what.to_owned(), text: text.to_owned() }
    }

    fn step(&self, revision: i64, what: &str, text: &str) -> rusqlite::Result<()> {
        article::keep_step(self.tx, self.article.number, &self.step_of(revision, what, text))
    }

    /// Writes the article, and tells those whose turn it is.
    fn done(mut self, what: &str) -> Result<KnowledgeResult, Failure> {
        self.article.version = self.tx.index;
        article::keep(self.tx, &mut self.article)?;
        let Self { tx, library, article } = self;
        let next = match (what, article.state) {
            ("submit", _) if library.needs_review => Some(&library.reviewers),
            ("submit" | "review", _) => Some(&library.approvers),
            ("approve", ArticleState::Approved) => Some(&library.publishers),
            _ => None,
        };
        let mut audience = Audience {
            asked: next.map(|circle| circle.people.clone()).unwrap_or_default(),
            asks_supervisors: next.and_then(|of| of.role).is_some_and(|of| of <= Role::Supervisor),
            watching: article.writers.iter().chain([&article.owner]).cloned().collect(),
            work: None,
        };
        if ["return", "expire"].contains(&what) {
            audience.asked.clone_from(&audience.watching);
        }
        tx.publish(article.number, what, &audience)?;
        Ok(KnowledgeResult { number: article.number, version: tx.index, ..Default::default() })
    }
}
