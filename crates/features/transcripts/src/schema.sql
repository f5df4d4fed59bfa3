CREATE TABLE IF NOT EXISTS transcript (
    number       INTEGER PRIMARY KEY AUTOINCREMENT,
    recording    TEXT NOT NULL UNIQUE,
    call         TEXT NOT NULL,
    state        TEXT NOT NULL,             -- live, waiting, final, partial, failed
    due_ms       INTEGER,                   -- while waiting: when a node may claim the second pass
    attempts     INTEGER NOT NULL DEFAULT 0,
    problem      TEXT,                      -- why it is not complete
    model        TEXT,                      -- of the second pass
    live_lines   INTEGER NOT NULL DEFAULT 0, -- how many were ever added
    lines        TEXT NOT NULL DEFAULT '[]' -- JSON: the lines of the second pass
);
CREATE INDEX IF NOT EXISTS transcript_by_call ON transcript (call);
CREATE INDEX IF NOT EXISTS transcript_by_due ON transcript (due_ms) WHERE due_ms IS NOT NULL;

CREATE TABLE IF NOT EXISTS transcript_line ( -- live lines, until the second pass replaces them
    transcript   INTEGER NOT NULL,
    from_ms      INTEGER NOT NULL,          -- Unix time
    speaker      TEXT NOT NULL,
    body         TEXT NOT NULL,             -- JSON
    PRIMARY KEY (transcript, from_ms, speaker)
) WITHOUT ROWID;

-- A transcript follows its recording, whose table knows no feature. Triggers do that in the same transaction.
-- They avoid OR REPLACE, because the conflict clause of the statement that fires them would override it.
CREATE TRIGGER IF NOT EXISTS transcript_recording_ended AFTER INSERT ON recording BEGIN
    DELETE FROM written WHERE subject = 'transcripts' AND about = (SELECT number FROM transcript WHERE recording = new.recording);
    INSERT INTO written SELECT NULL, new.ended_ms, 'transcripts', number FROM transcript WHERE recording = new.recording;
    UPDATE transcript SET state = 'waiting', due_ms = new.ended_ms WHERE recording = new.recording;
    DELETE FROM transcript WHERE recording = new.recording AND new.deleted_ms IS NOT NULL;
END;
CREATE TRIGGER IF NOT EXISTS transcript_recording_deleted AFTER UPDATE OF deleted_ms ON recording
WHEN new.deleted_ms IS NOT NULL BEGIN
    DELETE FROM written WHERE subject = 'transcripts' AND about = (SELECT number FROM transcript WHERE recording = new.recording);
    INSERT INTO written SELECT NULL, new.deleted_ms, 'transcripts', number FROM transcript WHERE recording = new.recording;
    DELETE FROM transcript WHERE recording = new.recording;
END;
-- A voicemail that was begun but not left has no recording that retention or an erasure would find.
CREATE TRIGGER IF NOT EXISTS transcript_call_ended AFTER INSERT ON cdr BEGIN
    DELETE FROM transcript WHERE call = new.call AND state = 'live' AND recording IS NOT new.recording;
END;
CREATE TRIGGER IF NOT EXISTS transcript_deleted AFTER DELETE ON transcript BEGIN
    DELETE FROM transcript_line WHERE transcript = old.number;
END;
