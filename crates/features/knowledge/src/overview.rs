//! Articles in the search across features and in the live totals.

use rusqlite::Connection;
use tandem_store::views::{self, SearchHit, SearchQuery, Totals};

use crate::query::{ArticleItem, ArticlesQuery, Viewer};

/// Published articles of the libraries that the requester reads.
pub(crate) fn search(db: &Connection, query: &SearchQuery<'_>) -> rusqlite::Result<Vec<SearchHit>> {
    let who = query.requester;
    let viewer = Viewer::new(db, (&who.user, who.role), who.now)?;
    let wanted = ArticlesQuery { q: Some(query.text.to_owned()), ..ArticlesQuery::default() };
    let hit = |item: ArticleItem| SearchHit {
        kind: "article",
        id: item.number.to_string(),
        title: item.title,
        detail: item.excerpt,
        at: Some(item.at),
    };
    Ok(viewer.list(query.index, (&wanted, ""), query.limit)?.into_iter().map(hit).collect())
}

pub(crate) fn totals(db: &Connection, now: i64) -> rusqlite::Result<Totals> {
    let text = "SELECT (SELECT count(*) FROM article INDEXED BY article_tree WHERE until_ms > ?1) AS published,
                  (SELECT count(*) FROM article WHERE state <> 'published' AND state IN ('submitted', 'reviewed', 'approved')) AS in_review,
                  (SELECT count(*) FROM article_feedback WHERE NOT answered) AS open_suggestions";
    views::totals(db, text, [now])
}
