-- Frozen: how version 5 did what is now done by `subscriber.rs`. A cluster has these triggers until it reaches version 6.

-- Inspection follows the contacts through triggers, so their features need not know of it. Inserting into these two views calls
-- a procedure. The triggers avoid OR REPLACE, because the statement that fires them would override it.
CREATE VIEW IF NOT EXISTS quality_changed AS SELECT '' AS kind, '' AS contact WHERE 0;
CREATE TRIGGER IF NOT EXISTS quality_changed INSTEAD OF INSERT ON quality_changed
WHEN EXISTS (SELECT 1 FROM quality_setup WHERE inspects) BEGIN
    DELETE FROM quality_pending WHERE kind = new.kind AND contact = new.contact AND is_slow = 0;
    INSERT INTO quality_pending VALUES (NULL, new.kind, new.contact, 0, 0);
END;

-- Comments may name the customer, so they go with the contact. Scores stay in the agent's record.
CREATE VIEW IF NOT EXISTS quality_gone AS SELECT '' AS kind, '' AS contact, 0 AS is_deleted WHERE 0;
CREATE TRIGGER IF NOT EXISTS quality_gone INSTEAD OF INSERT ON quality_gone BEGIN
    UPDATE quality_comment SET text = '[erased]'
    WHERE review IN (SELECT number FROM quality_review WHERE kind = new.kind AND contact = new.contact);
    DELETE FROM quality_activity WHERE new.kind = 'call' AND call = new.contact;
    DELETE FROM quality_finding WHERE new.is_deleted AND kind = new.kind AND contact = new.contact;
END;

CREATE TRIGGER IF NOT EXISTS quality_call_ended AFTER INSERT ON cdr WHEN new.agent IS NOT NULL AND new.talk_ms > 0 BEGIN
    INSERT INTO quality_changed VALUES ('call', new.call);
END;
CREATE TRIGGER IF NOT EXISTS quality_line_heard AFTER INSERT ON transcript_line BEGIN
    INSERT INTO quality_changed SELECT 'call', call FROM transcript WHERE number = new.transcript AND recording = call
        AND (state <> 'live' OR EXISTS (SELECT 1 FROM quality_setup WHERE alerts));
END;
CREATE TRIGGER IF NOT EXISTS quality_transcribed AFTER UPDATE OF state ON transcript
WHEN new.state IN ('final', 'partial', 'failed') AND new.recording = new.call BEGIN
    INSERT INTO quality_changed VALUES ('call', new.call);
END;
CREATE TRIGGER IF NOT EXISTS quality_conversation_closed AFTER UPDATE OF state ON conversation
WHEN new.state = 'closed' AND old.state <> 'closed' AND new.answered_ms IS NOT NULL BEGIN
    INSERT INTO quality_changed VALUES ('conversation', CAST(new.number AS TEXT));
END;
CREATE TRIGGER IF NOT EXISTS quality_order_closed AFTER INSERT ON work_order WHEN new.ending <> 'merged' BEGIN
    INSERT INTO quality_changed VALUES ('order', CAST(new.number AS TEXT));
END;

CREATE TRIGGER IF NOT EXISTS quality_call_erased AFTER UPDATE OF from_number, to_number ON cdr BEGIN
    INSERT INTO quality_gone VALUES ('call', new.call, 0);
END;
CREATE TRIGGER IF NOT EXISTS quality_conversation_erased AFTER UPDATE OF address ON conversation BEGIN
    INSERT INTO quality_gone VALUES ('conversation', CAST(new.number AS TEXT), 0);
END;
CREATE TRIGGER IF NOT EXISTS quality_order_erased AFTER INSERT ON order_step WHEN new.what = 'erased' BEGIN
    INSERT INTO quality_gone VALUES ('order', CAST(new.work_order AS TEXT), 0);
END;
CREATE TRIGGER IF NOT EXISTS quality_call_deleted AFTER DELETE ON cdr BEGIN
    INSERT INTO quality_gone VALUES ('call', old.call, 1);
END;
CREATE TRIGGER IF NOT EXISTS quality_conversation_deleted AFTER DELETE ON conversation BEGIN
    INSERT INTO quality_gone VALUES ('conversation', CAST(old.number AS TEXT), 1);
END;
CREATE TRIGGER IF NOT EXISTS quality_order_deleted AFTER DELETE ON work_order BEGIN
    INSERT INTO quality_gone VALUES ('order', CAST(old.number AS TEXT), 1);
END;
