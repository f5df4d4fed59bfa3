//! A review as it is stored and read, and who may see it.

use rusqlite::{Connection, params, params_from_iter};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tandem_protocol::scope::Scope;
use tandem_protocol::words::word;
use tandem_store::events::{Audience, Work};
use tandem_store::sql::Conditions;
use tandem_store::{Transaction, all, json, of_json};

use crate::card::ReviewAnswer;
use crate::contact::ContactKind;
use crate::correction::ReviewCorrection;

/// One reviewer's judgement of one agent in one contact.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[schemars(rename = "QualityReview")]
pub struct Review {
    /// Its number.
    pub number: i64,
    /// What is reviewed.
    pub kind: ContactKind,
    /// The id of that.
    pub contact: String,
    /// Its queue; empty if there is none.
    pub queue: String,
    /// When it began, in Unix milliseconds. Reports count the score at this time.
    pub began: i64,
    /// The reviewed agent.
    pub agent: String,
    /// Who reviews. Without one, the first supervisor who saves it.
    pub reviewer: Option<String>,
    /// The sampling rule that picked it.
    pub sampled_by: Option<String>,
    /// It is one of several by which reviewers compare themselves. The agent does not see it, and reports do not count it.
    pub is_calibration: bool,
    /// The id of the score card.
    pub card: i64,
    /// The version of that.
    pub card_version: i64,
    /// How far it is.
    pub state: ReviewState,
    /// One for each question of the card, in their order.
    pub answers: Vec<Option<ReviewAnswer>>,
    /// From 0 to 100.
    pub score: Option<f64>,
    /// Whether the score reaches the card's pass mark.
    pub has_passed: Option<bool>,
    /// The score before an appeal was decided.
    pub first_score: Option<f64>,
    /// Who decided the appeal.
    pub resolved_by: Option<String>,
    /// The course that the agent was given.
    pub course: Option<i64>,
    /// Its corrections and its withdrawal, the oldest first.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub corrections: Vec<ReviewCorrection>,
}

/// How far a review is.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
#[schemars(rename = "QualityReviewState")]
pub enum ReviewState {
    /// It waits for its reviewer. The agent does not see it.
    #[default]
    Open,
    /// It waits for the agent to accept or appeal. The score counts from now on.
    Scored,
    /// The agent has accepted it.
    Accepted,
    /// The agent's appeal waits for a supervisor.
    Appealed,
    /// The appeal was decided.
    Resolved,
    /// It was a mistake. It has no score, and counts nowhere.
    Withdrawn,
}

/// Something written on a review.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, JsonSchema)]
pub struct ReviewComment {
    /// When it was written, in Unix milliseconds.
    pub at: i64,
    /// Who wrote it.
    pub author: String,
    /// `comment`, `appeal`, `decision`, `correction` or `withdrawal`.
    pub purpose: String,
    /// The moment of the contact that it is about, in Unix milliseconds.
    pub about: Option<i64>,
    /// The text.
    pub text: String,
}

/// Somebody who reads reviews.
#[derive(Clone, Debug)]
pub(crate) struct Viewer {
    pub(crate) person: String,
    pub(crate) is_supervisor: bool,
    pub(crate) scope: Scope,
}

impl Viewer {
    /// The condition for the reviews that they may see. Nobody sees a draft or a calibration about themselves.
    pub(crate) fn sql(&self) -> String {
        let (person, scope) = (&self.person, self.scope.sql());
        let of_others = if self.is_supervisor {
            format!("reviewer = '{person}' OR {scope}")
        } else {
            "0".to_owned()
        };
        format!("iif(agent = '{person}', state <> 'open' AND NOT is_calibration, {of_others})")
    }

    /// The matching reviews that this viewer may see. Others' answers are hidden until the viewer has calibrated.
    pub(crate) fn reviews(
        &self,
        db: &Connection,
        rest: &str,
        values: impl rusqlite::Params,
    ) -> rusqlite::Result<Vec<Review>> {
        let text = format!(
            "SELECT body, is_calibration AND reviewer <> '{0}' AND EXISTS (
                 SELECT 1 FROM quality_review AS own WHERE own.kind = its.kind AND own.contact = its.contact
                 AND own.is_calibration AND +own.reviewer = '{0}' AND +own.state = 'open')
             FROM quality_review AS its WHERE {1} AND {rest}",
            self.person,
            self.sql()
        );
        all(db, &text, values, |row| {
            let review: Review = of_json(row, 0)?;
            let is_hidden: bool = row.get(1)?;
            Ok(if is_hidden {
                Review { answers: Vec::new(), score: None, has_passed: None, ..review }
            } else {
                review
            })
        })
    }

    pub(crate) fn review(&self, db: &Connection, number: i64) -> rusqlite::Result<Option<Review>> {
        Ok(self.reviews(db, "number = ?1", [number])?.pop())
    }

    pub(crate) fn list(
        &self,
        db: &Connection,
        query: ReviewsQuery,
        limit: usize,
    ) -> rusqlite::Result<Vec<Review>> {
        let mut only = Conditions { texts: vec!["1".to_owned()], ..Conditions::default() };
        let own = (!self.is_supervisor).then(|| self.person.clone());
        only.add("at_ms >= ?", query.from);
        only.add("at_ms < ?", query.to);
        only.add("agent = ?", own.or(query.agent));
        only.add("state = ?", query.state.as_ref().map(word));
        only.add("number < ?", query.after);
        only.add(
            "iif(agent = ?, state = 'scored', state = 'appealed' OR state = 'open' AND coalesce(reviewer = ?, 1))",
            query.waiting.then(|| self.person.clone()),
        );
        self.reviews(
            db,
            &format!("{} ORDER BY number DESC LIMIT {limit}", only.texts.join(" AND ")),
            params_from_iter(only.values),
        )
    }
}

/// Which reviews. The newest come first.
#[derive(Clone, Debug, Default, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct ReviewsQuery {
    /// Of contacts that began at or after, in Unix milliseconds.
    pub from: Option<i64>,
    /// And before.
    pub to: Option<i64>,
    /// Of this agent.
    pub agent: Option<String>,
    /// In this state.
    pub state: Option<ReviewState>,
    /// Only those that wait for you.
    pub waiting: bool,
    /// The number of rows, 1,000 at most; 100 by default.
    pub limit: Option<usize>,
    /// The `next` of the previous page.
    pub after: Option<i64>,
}

impl Review {
    pub(crate) fn read(db: &Connection, number: i64) -> rusqlite::Result<Option<Self>> {
        Ok(all(db, "SELECT body FROM quality_review WHERE number = ?1", [number], |row| {
            of_json(row, 0)
        })?
        .pop())
    }

    pub(crate) fn comments(&self, db: &Connection) -> rusqlite::Result<Vec<ReviewComment>> {
        let text = "SELECT at_ms, author, purpose, about_ms, text FROM quality_comment WHERE review = ?1 ORDER BY number";
        all(db, text, [self.number], |row| {
            let (at, author, purpose, about, text) = row.try_into()?;
            Ok(ReviewComment { at, author, purpose, about, text })
        })
    }

    /// Gives a new one its number, and tells whoever has to act next.
    pub(crate) fn save(&mut self, tx: &Transaction<'_>, event: &str) -> rusqlite::Result<()> {
        if self.number == 0 {
            let next = "SELECT coalesce(max(seq), 0) + 1 FROM sqlite_sequence WHERE name = 'quality_review'";
            self.number = tx.db.query_row(next, [], |row| row.get(0))?;
            self.queue = crate::contact::stored_queue(
                tx,
                (self.kind, &self.contact),
                &self.agent,
                &self.queue,
            )?;
        }
        let Self {
            number,
            kind,
            contact,
            agent,
            queue,
            began,
            reviewer,
            state,
            is_calibration,
            score,
            ..
        } = &*self;
        tx.run(
            "INSERT OR REPLACE INTO quality_review VALUES (?1, ?2, ?3, ?4, ?5, ?6, ?7, ?8, ?9, ?10, ?11)",
            params![number, word(kind), contact, agent, queue, began, reviewer, word(state), is_calibration, score, json(self)],
        )?;
        crate::verdict::changed(tx, *kind, contact)?;
        let supervisors = Audience::of(Work::of(queue, agent));
        let agent = (*state != ReviewState::Open && !is_calibration).then(|| agent.clone());
        let asked = match event {
            "assigned" | "appealed" => reviewer.clone(),
            "scored" | "resolved" | "corrected" => agent.clone(),
            _ => None,
        };
        let asked =
            asked.filter(|person| Some(person.as_str()) != tx.person()).into_iter().collect();
        let watching = agent.into_iter().chain(reviewer.clone()).collect();
        tx.publish(*number, event, &Audience { asked, watching, ..supervisors })
    }
}
