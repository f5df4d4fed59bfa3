-- Frozen: how version 5 did what is now done by `subscriber.rs` and `queue.rs`. A cluster has these triggers until it reaches version 6.

CREATE TRIGGER IF NOT EXISTS webhook_queued AFTER INSERT ON outbox WHEN new.subject = 'webhooks' BEGIN
    UPDATE webhook_endpoint SET waiting = waiting + 1 WHERE id = new.about;
END;

CREATE TRIGGER IF NOT EXISTS webhook_settled AFTER UPDATE OF state ON outbox WHEN new.subject = 'webhooks' BEGIN
    UPDATE webhook_endpoint SET waiting = waiting + (new.state = 'waiting') - (old.state = 'waiting'),
        accepted = accepted + (new.state = 'accepted') - (old.state = 'accepted'),
        failed = failed + (new.state = 'failed') - (old.state = 'failed') WHERE id = new.about;
END;

CREATE TRIGGER IF NOT EXISTS webhook_removed AFTER DELETE ON outbox WHEN old.subject = 'webhooks' BEGIN
    UPDATE webhook_endpoint SET waiting = waiting - (old.state = 'waiting'), accepted = accepted - (old.state = 'accepted'),
        failed = failed - (old.state = 'failed') WHERE id = old.about;
END;

CREATE TRIGGER IF NOT EXISTS webhook_call_ended AFTER INSERT ON cdr
WHEN EXISTS (SELECT 1 FROM webhook_endpoint) BEGIN
    INSERT INTO webhook_pending VALUES (NULL, 'call.ended', new.call, NULL);
END;

CREATE TRIGGER IF NOT EXISTS webhook_call_wrapped_up AFTER INSERT ON disposition
WHEN EXISTS (SELECT 1 FROM webhook_endpoint) BEGIN
    INSERT INTO webhook_pending VALUES (NULL, 'call.wrapped_up', new.log_index, NULL);
END;

CREATE TRIGGER IF NOT EXISTS webhook_voicemail AFTER INSERT ON message
WHEN EXISTS (SELECT 1 FROM webhook_endpoint) BEGIN
    INSERT INTO webhook_pending VALUES (NULL, 'call.voicemail_left', new.recording, NULL);
END;

CREATE TRIGGER IF NOT EXISTS webhook_recording_ended AFTER INSERT ON recording
WHEN EXISTS (SELECT 1 FROM webhook_endpoint) AND new.deleted_ms IS NULL BEGIN
    INSERT INTO webhook_pending VALUES (NULL, 'recording.ended', new.recording, NULL);
END;

CREATE TRIGGER IF NOT EXISTS webhook_recording_deleted AFTER UPDATE OF deleted_ms ON recording
WHEN EXISTS (SELECT 1 FROM webhook_endpoint) AND old.deleted_ms IS NULL AND new.deleted_ms IS NOT NULL BEGIN
    INSERT INTO webhook_pending VALUES (NULL, 'recording.deleted', new.recording, NULL);
END;

CREATE TRIGGER IF NOT EXISTS webhook_transcript AFTER UPDATE OF state ON transcript
WHEN EXISTS (SELECT 1 FROM webhook_endpoint) AND new.state <> old.state AND new.state IN ('final', 'partial', 'failed') BEGIN
    INSERT INTO webhook_pending VALUES (NULL, 'transcript.finished', new.number, NULL);
END;

CREATE TRIGGER IF NOT EXISTS webhook_conversation_state AFTER UPDATE OF state ON conversation
WHEN EXISTS (SELECT 1 FROM webhook_endpoint) AND (new.state = 'closed') <> (old.state = 'closed') BEGIN
    INSERT INTO webhook_pending VALUES (NULL, iif(new.state = 'closed', 'conversation.closed', 'conversation.opened'), new.number, NULL);
END;

CREATE TRIGGER IF NOT EXISTS webhook_conversation_agent AFTER UPDATE OF agent ON conversation
WHEN EXISTS (SELECT 1 FROM webhook_endpoint) AND new.agent <> coalesce(old.agent, '') BEGIN
    INSERT INTO webhook_pending VALUES (NULL, 'conversation.assigned', new.number, NULL);
END;

CREATE TRIGGER IF NOT EXISTS webhook_message AFTER INSERT ON said
WHEN EXISTS (SELECT 1 FROM webhook_endpoint) AND new.who IN ('customer', 'agent', 'bot') BEGIN
    INSERT INTO webhook_pending VALUES (NULL, 'conversation.message', new.number, NULL);
END;

CREATE TRIGGER IF NOT EXISTS webhook_order AFTER INSERT ON news
WHEN EXISTS (SELECT 1 FROM webhook_endpoint) AND new.subject = 'orders' BEGIN
    INSERT INTO webhook_pending VALUES (NULL, iif(new.what = 'open', 'order.opened', 'order.updated'), new.about, nullif(new.what, 'open'));
END;

CREATE TRIGGER IF NOT EXISTS webhook_order_closed BEFORE INSERT ON work_order
WHEN EXISTS (SELECT 1 FROM webhook_endpoint) AND new.ending IS NOT NULL
    AND NOT EXISTS (SELECT 1 FROM work_order WHERE number = new.number AND ending IS NOT NULL) BEGIN
    INSERT INTO webhook_pending VALUES (NULL, 'order.closed', new.number, NULL);
END;

CREATE TRIGGER IF NOT EXISTS webhook_campaign AFTER UPDATE OF state ON campaign
WHEN EXISTS (SELECT 1 FROM webhook_endpoint) AND new.state <> old.state BEGIN
    INSERT INTO webhook_pending VALUES (NULL, 'campaign.state_changed', new.number, NULL);
END;

CREATE TRIGGER IF NOT EXISTS webhook_attempt AFTER UPDATE OF ended_ms ON campaign_attempt
WHEN EXISTS (SELECT 1 FROM webhook_endpoint) AND old.ended_ms IS NULL BEGIN
    INSERT INTO webhook_pending VALUES (NULL, 'campaign.attempt_ended', new.call, NULL);
END;

CREATE TRIGGER IF NOT EXISTS webhook_result AFTER UPDATE OF result ON campaign_attempt
WHEN EXISTS (SELECT 1 FROM webhook_endpoint) AND new.result IS NOT NULL BEGIN
    INSERT INTO webhook_pending VALUES (NULL, 'campaign.result_saved', new.call, NULL);
END;

CREATE TRIGGER IF NOT EXISTS webhook_review AFTER INSERT ON news
WHEN EXISTS (SELECT 1 FROM webhook_endpoint) AND new.subject = 'quality' AND new.what IN ('assigned', 'scored', 'appealed', 'resolved') BEGIN
    INSERT INTO webhook_pending VALUES (NULL, 'review.' || new.what, new.about, NULL);
END;
