//! Who may do what with an article, and when. One table serves the entries and the buttons of the page.

use tandem_protocol::error::ErrorCode;
use tandem_protocol::words::Role;
use tandem_store::{Failure, Transaction, refuse};

use super::article::{Article, ArticleKind, ArticleState};
use super::command::ArticleVerb;
use super::library::{Library, LibraryCircle};

#[derive(Clone, Copy, Debug)]
pub(super) struct Person<'a> {
    pub(super) id: &'a str,
    pub(super) role: Role,
}

impl<'a> Person<'a> {
    pub(super) fn of(tx: &Transaction<'a>) -> Result<Self, Failure> {
        match tx.by {
            Some((id, role)) => Ok(Self { id, role: role.into() }),
            None => refuse(ErrorCode::WrongRole, "only people do this"),
        }
    }

    pub(super) fn is_in(self, circle: &LibraryCircle) -> bool {
        self.role >= circle.role.unwrap_or(Role::Administrator) || circle.people.contains(self.id)
    }

    pub(super) fn reads(self, library: &Library) -> bool {
        library.circles().iter().any(|circle| self.is_in(circle))
    }

    /// Whether they see everybody's drafts, and what was archived.
    pub(super) fn looks_after(self, library: &Library) -> bool {
        [&library.reviewers, &library.approvers, &library.publishers]
            .iter()
            .any(|of| self.is_in(of))
    }

    /// Whether they see all revisions of this one.
    pub(super) fn works_on(self, library: &Library, article: &Article) -> bool {
        self.looks_after(library) || article.owner == self.id && self.reads(library)
    }

    pub(super) fn writes(self, library: &Library, kind: ArticleKind) -> bool {
        self.is_in(&library.writers)
            || self.is_in(&library.reviewers)
            || kind == ArticleKind::Experience && self.reads(library)
    }

    pub(super) fn may(self, verb: ArticleVerb, library: &Library, article: &Article) -> bool {
        use ArticleVerb as Verb;
        let owns = article.owner == self.id && self.writes(library, article.place.kind);
        let edits = owns || self.is_in(&library.reviewers);
        let is_partial = library.four_eyes && article.writers.contains(self.id);
        match verb {
            Verb::Save | Verb::Restore | Verb::Submit | Verb::Discard | Verb::Lock => edits,
            Verb::Withdraw => owns || edits && article.writers.contains(self.id),
            Verb::Unlock => true,
            Verb::TakeOver => self.is_in(&library.reviewers),
            Verb::Review => self.is_in(&library.reviewers) && !is_partial,
            Verb::Approve => self.is_in(&library.approvers) && !is_partial,
            Verb::Return => self.looks_after(library),
            Verb::Publish | Verb::Archive => self.is_in(&library.publishers),
            // The place says who reads it, so it is fixed with what was approved.
            Verb::Move => {
                self.is_in(&library.publishers)
                    || edits && !article.was_published && is_with_writer(article)
            }
            Verb::Delete => self.role == Role::Administrator || edits && !article.was_published,
        }
    }

    /// Who else has the article open in the editor.
    pub(super) fn is_locked_out(self, article: &Article, now: i64) -> Option<&str> {
        let lock = article.lock.as_ref().filter(|lock| lock.until > now && lock.by != self.id);
        lock.map(|lock| &*lock.by)
    }
}

fn is_with_writer(article: &Article) -> bool {
    matches!(article.state, ArticleState::Draft | ArticleState::Returned)
}

/// Whether the state of an article lets a verb be used.
pub(super) fn fits(verb: ArticleVerb, library: &Library, article: &Article) -> bool {
    use ArticleState::{Approved, Reviewed, Scheduled, Submitted};
    use ArticleVerb as Verb;
    let is = |states: &[ArticleState]| states.contains(&article.state);
    let is_handed_in = is(&[Submitted, Reviewed, Approved, Scheduled]);
    match verb {
        Verb::Save | Verb::Restore | Verb::Lock | Verb::TakeOver => !is_handed_in,
        Verb::Submit => is_with_writer(article),
        Verb::Discard => is_with_writer(article) && article.was_published,
        Verb::Review => is(&[Submitted]) && library.needs_review,
        Verb::Approve => is(&[Reviewed]) || is(&[Submitted]) && !library.needs_review,
        Verb::Publish => is(&[Approved]),
        Verb::Return | Verb::Withdraw => is_handed_in,
        Verb::Archive => article.published.is_some(),
        Verb::Delete => article.published.is_none() && !is_handed_in,
        Verb::Move | Verb::Unlock => true,
    }
}

/// Whether somebody else's lock is in the way of a verb.
pub(super) fn needs_lock(verb: ArticleVerb) -> bool {
    use ArticleVerb::{Delete, Discard, Lock, Restore, Save, Submit};
    [Save, Restore, Submit, Discard, Delete, Lock].contains(&verb)
}
