//! Marks contacts for inspection when they end, and follows their erasure and deletion.

use tandem_center::erasure::ERASED;
use tandem_conversations::bus::ConversationEvent;
use tandem_store::Transaction;
use tandem_store::bus::Event;
use tandem_store::interaction::Source;
use tandem_transcripts::bus::TranscriptEvent;
use tandem_work_orders::bus::OrderEvent;

#[expect(clippy::wildcard_enum_match_arm, reason = "a subscriber picks its events")]
pub(crate) fn handle(tx: &Transaction<'_>, event: Event<'_>) -> rusqlite::Result<()> {
    match event.of() {
        Some(TranscriptEvent::Finished { call: Some(call), .. }) => {
            return inspect(tx, Source::Call, call, "inspects");
        }
        Some(TranscriptEvent::LineAdded { call, is_live }) => {
            return inspect(
                tx,
                Source::Call,
                call,
                if *is_live { "inspects AND alerts" } else { "inspects" },
            );
        }
        Some(TranscriptEvent::Finished { .. }) | None => (),
    }
    if let Some(ConversationEvent::Closed { conversation, was_answered: true }) = event.of() {
        return inspect(tx, Source::Conversation, &conversation.to_string(), "inspects");
    }
    if let Some(OrderEvent::Closed { order, is_merged: false, .. }) = event.of() {
        return inspect(tx, Source::Order, &order.to_string(), "inspects");
    }
    match event {
        Event::CallEnded { call, has_talk: true, .. } => {
            inspect(tx, Source::Call, call, "inspects")
        }
        Event::InteractionErased { source, id } => forget_words(tx, source, id),
        Event::InteractionExpiring { source, id, .. } => {
            forget_words(tx, source, id)?;
            tx.run(
                "DELETE FROM quality_finding WHERE kind = ?1 AND contact = ?2",
                (source.name(), id),
            )
        }
        _ => Ok(()),
    }
}

/// `condition` is about the columns of `quality_setup`. The new serial number drops an inspection that is under way.
fn inspect(
    tx: &Transaction<'_>,
    source: Source,
    id: &str,
    condition: &str,
) -> rusqlite::Result<()> {
    let text = format!(
        "INSERT OR REPLACE INTO quality_pending SELECT NULL, ?1, ?2, 0, 0 FROM quality_setup WHERE {condition}"
    );
    tx.run(&text, (source.name(), id))
}

/// Comments may name the customer, so they go with the contact. Scores stay in the agent's record.
fn forget_words(tx: &Transaction<'_>, source: Source, id: &str) -> rusqlite::Result<()> {
    let text = "UPDATE quality_comment SET text = ?3 WHERE review IN (SELECT number FROM quality_review WHERE kind = ?1 AND contact = ?2)";
    tx.run(text, (source.name(), id, ERASED))?;
    tx.run("DELETE FROM quality_activity WHERE ?1 = 'call' AND call = ?2", (source.name(), id))
}
