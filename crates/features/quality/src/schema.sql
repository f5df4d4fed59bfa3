-- A contact is named by `kind` (call, conversation, order) and `contact` (its id). `at_ms` is when it began.

CREATE TABLE IF NOT EXISTS quality_setup (
    only         INTEGER PRIMARY KEY CHECK (only = 1),
    inspects     INTEGER NOT NULL,          -- 1: a rule or a sampling rule is on
    alerts       INTEGER NOT NULL,          -- 1: a rule alerts during calls
    last_id      INTEGER NOT NULL,          -- of cards and rules
    body         TEXT NOT NULL              -- JSON, as the API gives it
);

CREATE TABLE IF NOT EXISTS quality_card (   -- every version of every score card
    card         INTEGER NOT NULL,
    version      INTEGER NOT NULL,
    body         TEXT NOT NULL,
    PRIMARY KEY (card, version)
) WITHOUT ROWID;

CREATE TABLE IF NOT EXISTS quality_pending ( -- contacts that wait to be inspected
    serial       INTEGER PRIMARY KEY AUTOINCREMENT, -- new with each change of the contact
    kind         TEXT NOT NULL,
    contact      TEXT NOT NULL,
    is_slow      INTEGER NOT NULL,          -- 1: for the audio or the language model
    due_ms       INTEGER NOT NULL,
    UNIQUE (kind, contact, is_slow)
);
CREATE INDEX IF NOT EXISTS quality_pending_by_due ON quality_pending (is_slow, due_ms);

CREATE TABLE IF NOT EXISTS quality_activity ( -- who spoke when, by the audio of a recording
    call         TEXT PRIMARY KEY NOT NULL,
    body         TEXT NOT NULL              -- JSON
);

CREATE TABLE IF NOT EXISTS quality_finding (
    number       INTEGER PRIMARY KEY AUTOINCREMENT,
    kind         TEXT NOT NULL,
    contact      TEXT NOT NULL,
    rule         INTEGER NOT NULL,
    agent        TEXT NOT NULL,
    queue        TEXT NOT NULL,
    at_ms        INTEGER NOT NULL,
    name         TEXT NOT NULL,             -- the rule's
    from_ms      INTEGER NOT NULL,          -- the evidence
    to_ms        INTEGER NOT NULL,
    detail       TEXT NOT NULL,
    state        TEXT NOT NULL,             -- open, confirmed, overruled, unclear
    decided_by   TEXT,
    course       INTEGER,
    UNIQUE (kind, contact, rule)
);
CREATE INDEX IF NOT EXISTS quality_finding_by_time ON quality_finding (at_ms);
CREATE INDEX IF NOT EXISTS quality_finding_open ON quality_finding (state) WHERE state IN ('open', 'unclear');

CREATE TABLE IF NOT EXISTS quality_review ( -- the columns before `body` repeat it, for queries
    number       INTEGER PRIMARY KEY AUTOINCREMENT,
    kind         TEXT NOT NULL,
    contact      TEXT NOT NULL,
    agent        TEXT NOT NULL,
    queue        TEXT NOT NULL,
    at_ms        INTEGER NOT NULL,
    reviewer     TEXT,
    state        TEXT NOT NULL,             -- open, scored, accepted, appealed, resolved
    is_calibration INTEGER NOT NULL,
    score        REAL,
    body         TEXT NOT NULL              -- JSON, as the API gives it
);
CREATE INDEX IF NOT EXISTS quality_review_by_contact ON quality_review (kind, contact);
CREATE INDEX IF NOT EXISTS quality_review_by_agent ON quality_review (agent, at_ms);
CREATE INDEX IF NOT EXISTS quality_review_by_time ON quality_review (at_ms);
CREATE INDEX IF NOT EXISTS quality_review_waiting ON quality_review (state, reviewer) WHERE state IN ('open', 'appealed');

CREATE TABLE IF NOT EXISTS quality_comment (
    number       INTEGER PRIMARY KEY AUTOINCREMENT,
    review       INTEGER NOT NULL,
    at_ms        INTEGER NOT NULL,
    author       TEXT NOT NULL,
    purpose      TEXT NOT NULL,             -- comment, appeal, decision
    about_ms     INTEGER,                   -- the moment of the contact that it is about
    text         TEXT NOT NULL
);
CREATE INDEX IF NOT EXISTS quality_comment_by_review ON quality_comment (review);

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
