//! Notes the features' events that webhooks announce. `events` turns them into deliveries at the end of the log entry.

use rusqlite::types::Value;
use serde_json::json;
use tandem_campaigns::bus::CampaignEvent;
use tandem_conversations::bus::ConversationEvent;
use tandem_store::Transaction;
use tandem_store::bus::Event;
use tandem_transcripts::bus::TranscriptEvent;
use tandem_work_orders::bus::OrderEvent;

#[expect(clippy::wildcard_enum_match_arm, reason = "a subscriber picks its events")]
pub(crate) fn handle(tx: &Transaction<'_>, event: Event<'_>) -> rusqlite::Result<()> {
    let text = |key: &str| Value::from(key.to_owned());
    let given = |values: serde_json::Value| Value::from(values.to_string());
    let by = tx.person();
    let (name, key, action) = match event {
        Event::CallLinked { call } => ("call.linked", given(json!([call, by])), None),
        Event::CustomerSaved { customer, is_new } => {
            let name = if is_new { "customer.created" } else { "customer.changed" };
            (name, given(json!([customer, tx.index, by, tx.api_key()?])), None)
        }
        Event::CustomerMerged { duplicate, into } => {
            ("customer.merged", given(json!([duplicate, into, by, tx.api_key()?])), None)
        }
        Event::CustomerRemoved { customer, is_erased } => {
            let name = if is_erased { "customer.erased" } else { "customer.deleted" };
            (name, given(json!([customer, by, tx.api_key()?])), None)
        }
        // An event for each customer would fill the queue, and the events of calls would be dropped.
        Event::CustomersImported { added, changed } => {
            ("customer.imported", given(json!([tx.index, added, changed, by])), None)
        }
        Event::CallEnded { call, .. } => ("call.ended", text(call), None),
        Event::DispositionSaved { .. } => ("call.wrapped_up", tx.index.into(), None),
        Event::VoicemailLeft { recording } => ("call.voicemail_left", text(recording), None),
        Event::RecordingEnded { recording } => ("recording.ended", text(recording), None),
        Event::RecordingDeleted { recording, had_ended: true } => {
            ("recording.deleted", text(recording), None)
        }
        Event::Own(_) => match of_feature(event) {
            Some((name, key)) => (name, key, None),
            None => return Ok(()),
        },
        Event::ChangePublished { subject, about, what } => match (subject, what) {
            ("orders", "open") => ("order.opened", about.into(), None),
            ("orders", action) => ("order.updated", about.into(), Some(action)),
            ("quality", "assigned") => ("review.assigned", about.into(), None),
            ("quality", "scored") => ("review.scored", about.into(), None),
            ("quality", "appealed") => ("review.appealed", about.into(), None),
            ("quality", "corrected") => ("review.corrected", about.into(), None),
            ("quality", "resolved") => ("review.resolved", about.into(), None),
            _ => return Ok(()),
        },
        _ => return Ok(()),
    };
    tx.run(
        "INSERT INTO webhook_pending SELECT NULL, ?1, ?2, ?3 FROM webhook_endpoint LIMIT 1",
        (name, key, action),
    )
}

/// The name of a feature's own event in webhooks, and the key of its item.
fn of_feature(event: Event<'_>) -> Option<(&'static str, Value)> {
    if let Some(&TranscriptEvent::Finished { transcript, .. }) = event.of() {
        return Some(("transcript.finished", transcript.into()));
    }
    if let Some(&OrderEvent::Closed { order, is_new: true, .. }) = event.of() {
        return Some(("order.closed", order.into()));
    }
    if let Some(event) = event.of::<ConversationEvent>() {
        return Some(match *event {
            ConversationEvent::Opened { conversation } => {
                ("conversation.opened", conversation.into())
            }
            ConversationEvent::Assigned { conversation } => {
                ("conversation.assigned", conversation.into())
            }
            ConversationEvent::Closed { conversation, .. } => {
                ("conversation.closed", conversation.into())
            }
            ConversationEvent::MessageAdded { message } => ("conversation.message", message.into()),
            ConversationEvent::Bot { .. } => return None,
        });
    }
    match event.of::<CampaignEvent>()? {
        CampaignEvent::StateChanged { campaign } => {
            Some(("campaign.state_changed", (*campaign).into()))
        }
        CampaignEvent::AttemptEnded { call, .. } => {
            Some(("campaign.attempt_ended", call.clone().into()))
        }
        CampaignEvent::AttemptResultSaved { call, .. } => {
            Some(("campaign.result_saved", call.clone().into()))
        }
        CampaignEvent::LeadStateChanged { .. }
        | CampaignEvent::LeadGivenBack { .. }
        | CampaignEvent::LeadErased { .. } => None,
    }
}
