//! What this feature answers and adds: to the store, to the node and to the server.
//!
//! Its rows name a call or a conversation, never a customer. So they follow that interaction through merges and erasures.

use std::sync::Arc;

use rusqlite::Connection;
use tandem_api::auth::level::Level as _;
use tandem_api::feature::Feature;
use tandem_api::routing::endpoint::{Area, Endpoint};
use tandem_center::Center;
use tandem_center::diagnostic::Diagnostic;
use tandem_center::flow::Flow;
use tandem_conversations::permissions::{ANSWER_CONVERSATIONS, CONVERSATIONS};
use tandem_history::declaration::Declaration;
use tandem_host::Host;
use tandem_host::service::{Later, Service};
use tandem_records::customer_links::{Selection, calls_of};
use tandem_store::erasure::{Batch, Erasable, ErasureReport};
use tandem_store::interaction::Source;
use tandem_store::views::{
    self, EventKind, Requester, SearchHit, SearchQuery, TimelineItem, TimelineQuery, Totals,
    WaitingItems,
};
use tandem_store::{
    Audit, Data, DataSubject, Failure, Handler, PersonalData, Rules as _, Transaction, all,
};

use crate::attempts::{self, OUTCOME};
use crate::rules::CallEvents;
use crate::{Bots, copy, http, misunderstood, trial};

impl Data for Bots {
    fn name(&self) -> &'static str {
        Self::NAME
    }

    fn rules(&self) -> Vec<Handler> {
        vec![Handler::of::<Self>(), Handler::of::<CallEvents>()]
    }

    fn files(&self, _: &Connection, _: &str, _: usize) -> rusqlite::Result<Vec<String>> {
        Ok(Vec::new())
    }

    fn caller_ids(&self, _: &Connection, _: &DataSubject) -> rusqlite::Result<Vec<String>> {
        Ok(Vec::new())
    }

    /// A task can tell that somebody has complained, so only those who work in its queue see it.
    fn timeline(
        &self,
        db: &Connection,
        query: &TimelineQuery<'_>,
    ) -> rusqlite::Result<Vec<TimelineItem>> {
        let (Requester { role, queues, .. }, mut items) = (query.requester, Vec::new());
        if !role.has(ANSWER_CONVERSATIONS) {
            return Ok(items);
        }
        let before = (query.before.0.saturating_add(1), "");
        let calls = Selection { before, limit: query.limit, with_faxes: false };
        for (source, ids) in interactions(db, query.subject, calls)? {
            items.extend(attempts::of(db, source, &ids)?);
        }
        items.retain(|item| {
            let ((at, key), queue) = (item.position(), item.queue.as_deref().unwrap_or_default());
            (at, &*key) < query.before && queues.as_ref().is_none_or(|own| own.contains(queue))
        });
        Ok(items)
    }

    fn export(
        &self,
        db: &Connection,
        subject: &DataSubject,
        _: &Requester,
        data: &mut PersonalData,
    ) -> rusqlite::Result<()> {
        for (source, ids) in interactions(db, subject, Selection::ALL)? {
            for attempt in attempts::of(db, source, &ids)? {
                data.add("bot-tasks", &attempt);
            }
            for sentence in misunderstood::of(db, source, &ids)? {
                data.add("misunderstood-sentences", &sentence);
            }
        }
        Ok(())
    }

    fn erasable(&self, _: &Connection, _: &DataSubject, _: i64) -> rusqlite::Result<Erasable> {
        Ok(Erasable::default())
    }

    fn erase(&self, _: &Transaction<'_>, _: &Batch, _: &mut ErasureReport) -> Result<(), Failure> {
        Ok(())
    }

    fn merge(&self, _: &Transaction<'_>, _: &str, _: &str) -> Result<bool, Failure> {
        Ok(true)
    }

    fn search(&self, _: &Connection, _: &SearchQuery<'_>) -> rusqlite::Result<Vec<SearchHit>> {
        Ok(Vec::new())
    }

    fn events(&self) -> Vec<EventKind> {
        Vec::new()
    }

    fn waiting(&self, _: &Center) -> Vec<WaitingItems> {
        Vec::new()
    }

    fn totals(&self, db: &Connection, now: i64) -> rusqlite::Result<Totals> {
        let text = format!(
            "SELECT count(*) AS started_last_hour,
               count(*) FILTER (WHERE outcome = 'completed') AS completed_last_hour,
               count(*) FILTER (WHERE outcome = 'handed_over') AS handed_over_last_hour,
               count(*) FILTER (WHERE outcome = 'given_up') AS given_up_last_hour,
               (SELECT count(*) FROM bot_sentence) AS misunderstood
             FROM (SELECT {OUTCOME} AS outcome FROM bot_attempt WHERE began_ms > ?1 - 3600000)"
        );
        views::totals(db, &text, [now])
    }

    fn audit(&self, db: &Connection) -> rusqlite::Result<Audit> {
        if !db.table_exists(None, "bot_attempt")? {
            return Ok(Audit::default());
        }
        let text = "SELECT 'call ' || interaction || ' has ended, but its task ' || task || ' has not' FROM bot_attempt
                    WHERE source = 'call' AND ending IS NULL AND interaction IN (SELECT call FROM cdr) LIMIT 100";
        Ok(Audit { proven: None, findings: all(db, text, [], |row| row.get(0))? })
    }
}

impl Service for Bots {
    fn check_flow<'a>(
        &self,
        node: &'a dyn Host,
        flow: &'a Arc<Flow>,
    ) -> Option<Later<'a, Vec<Diagnostic>>> {
        if flow.dialogues().is_empty() {
            return None;
        }
        Some(Box::pin(trial::dialogues::faults(node, flow)))
    }

    fn copied(&self) -> Option<Declaration> {
        Some(copy::COPY)
    }
}

impl Feature for Bots {
    fn area(&self) -> Area {
        CONVERSATIONS
    }

    fn routes(&self) -> Vec<&'static [Endpoint]> {
        vec![trial::ROUTES, http::ROUTES]
    }
}

/// The ids of a person's calls and conversations.
fn interactions(
    db: &Connection,
    subject: &DataSubject,
    calls: Selection<'_>,
) -> rusqlite::Result<[(Source, Vec<String>); 2]> {
    let conversations = tandem_conversations::conversations_of(db, subject)?;
    Ok([
        (Source::Call, calls_of(db, subject, calls)?),
        (Source::Conversation, conversations.iter().map(i64::to_string).collect()),
    ])
}
