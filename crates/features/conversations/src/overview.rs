//! Conversations in the search across features and in the live totals.

use rusqlite::Connection;
use tandem_api::auth::level::Level as _;
use tandem_center::Center;
use tandem_center::task::Medium;
use tandem_store::views::{self, SearchHit, SearchQuery, Totals, WaitingItems};

use crate::command::ConversationsQuery;
use crate::conversation::{Conversation, SUBJECT};
use crate::permissions::ANSWER_CONVERSATIONS;
use crate::query::Viewer;
use crate::timeline::title;

pub(crate) fn search(db: &Connection, query: &SearchQuery<'_>) -> rusqlite::Result<Vec<SearchHit>> {
    if !query.requester.role.has(ANSWER_CONVERSATIONS) {
        return Ok(Vec::new());
    }
    let viewer = Viewer { from: db, person: &query.requester.user, reach: &query.requester.queues };
    let wanted =
        ConversationsQuery { q: Some(query.text.to_owned()), ..ConversationsQuery::default() };
    let hit = |it: Conversation| SearchHit {
        kind: SUBJECT,
        id: it.number.to_string(),
        title: title(&it),
        at: Some(it.began),
        detail: it.who.name.or(it.who.email).or(it.who.phone).unwrap_or_default(),
    };
    Ok(viewer.list(query.index, &wanted, query.limit)?.into_iter().map(hit).collect())
}

pub(crate) fn waiting(center: &Center) -> Vec<WaitingItems> {
    [Medium::Chat, Medium::Mail].map(|medium| WaitingItems::tasks(center, medium)).concat()
}

pub(crate) fn totals(db: &Connection, now: i64) -> rusqlite::Result<Totals> {
    let text = "SELECT count(*) AS open, count(*) FILTER (WHERE state = 'flow') AS with_bot,
                       count(*) FILTER (WHERE state IN ('given', 'open')) AS with_agent,
                       (SELECT count(*) FROM conversation WHERE began_ms >= ?1 - 3600000) AS begun_last_hour
                FROM conversation INDEXED BY conversation_open WHERE state <> 'closed'";
    views::totals(db, text, [now])
}
