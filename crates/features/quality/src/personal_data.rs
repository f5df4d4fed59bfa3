//! Reviews in a customer's timeline, in the export of their data, and in the search.

use rusqlite::Connection;
use serde_json::json;
use tandem_api::auth::level::Level as _;
use tandem_protocol::words::word;
use tandem_store::views::{
    Requester, SearchHit, SearchQuery, TimelineItem, TimelineQuery, preview,
};
use tandem_store::{DataSubject, PersonalData, all, matching};

use crate::permissions::REVIEW_QUALITY;
use crate::review::{Review, Viewer};

/// The latest comments that the search reads.
const SEARCHED_MAX: i64 = 20_000;

impl Viewer {
    fn of(requester: &Requester) -> Self {
        Self {
            person: requester.user.clone(),
            is_supervisor: requester.role.has(REVIEW_QUALITY),
            scope: requester.scope.clone(),
        }
    }
}

/// The scored reviews of a person's contacts.
fn reviews_of(
    db: &Connection,
    subject: &DataSubject,
    requester: &Requester,
) -> rusqlite::Result<Vec<Review>> {
    if !db.prepare_cached("SELECT 1 FROM quality_review")?.exists([])? {
        return Ok(Vec::new());
    }
    let calls = tandem_records::customer_links::all_calls_of(db, subject)?;
    let conversations = tandem_conversations::conversations_of(db, subject)?;
    let orders = Vec::from_iter(
        tandem_work_orders::reported_by(db, subject)?.into_iter().map(|(_, number)| number),
    );
    // A review of a confidential order would tell whose it is.
    let orders = tandem_work_orders::shared::not_concealed(db, &orders)?;
    let theirs = "number IN (
        WITH theirs (kind, contact) AS (
            SELECT 'call', value FROM json_each(?1)
            UNION SELECT 'conversation', CAST(value AS TEXT) FROM json_each(?2)
            UNION SELECT 'order', CAST(value AS TEXT) FROM json_each(?3))
        SELECT number FROM theirs CROSS JOIN quality_review USING (kind, contact)) AND state <> 'open' AND NOT is_calibration";
    let values = [json!(calls), json!(conversations), json!(orders)].map(|list| list.to_string());
    Viewer::of(requester).reviews(db, theirs, values)
}

pub(crate) fn timeline(
    db: &Connection,
    query: &TimelineQuery<'_>,
) -> rusqlite::Result<Vec<TimelineItem>> {
    if !query.requester.role.has(REVIEW_QUALITY) {
        return Ok(Vec::new());
    }
    let items =
        reviews_of(db, query.subject, query.requester)?.into_iter().map(|review| TimelineItem {
            kind: "review",
            id: review.number.to_string(),
            at: review.began,
            category: word(&review.kind),
            state: word(&review.state),
            agent: Some(review.agent),
            disposition: review.score.map(|score| score.to_string()),
            ..TimelineItem::default()
        });
    Ok(items.filter(|item| (item.at, item.position().1.as_str()) < query.before).collect())
}

/// Only the comments, which may speak of the customer. Scores are about the agent.
pub(crate) fn export(
    db: &Connection,
    subject: &DataSubject,
    requester: &Requester,
    data: &mut PersonalData,
) -> rusqlite::Result<()> {
    for review in reviews_of(db, subject, requester)? {
        for comment in review.comments(db)? {
            let record = json!({ "kind": review.kind, "contact": review.contact, "at": comment.at, "text": comment.text });
            data.add("review-comments", &record);
        }
    }
    Ok(())
}

pub(crate) fn search(db: &Connection, query: &SearchQuery<'_>) -> rusqlite::Result<Vec<SearchHit>> {
    let text = format!(
        "SELECT review, max(text), at_ms FROM quality_comment AS comment
         WHERE number > (SELECT max(number) FROM quality_comment) - {SEARCHED_MAX}
           AND (instr(lower(text), lower(?1)) OR instr(replace(lower(text), '-', ''), nullif(lower(?3), '')))
           AND EXISTS (SELECT 1 FROM quality_review WHERE number = comment.review AND NOT is_calibration AND {})
         GROUP BY +review ORDER BY +review DESC LIMIT ?2",
        Viewer::of(query.requester).sql()
    );
    all(db, &text, (query.text, query.limit as i64, matching::unhyphenated(query.text)), |row| {
        let (number, text, at): (i64, String, _) = row.try_into()?;
        Ok(SearchHit {
            kind: "review",
            id: number.to_string(),
            title: preview(&text),
            at,
            ..SearchHit::default()
        })
    })
}
