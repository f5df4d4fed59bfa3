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

CREATE TRIGGER IF NOT EXISTS transcript_deleted AFTER DELETE ON transcript BEGIN
    DELETE FROM transcript_line WHERE transcript = old.number;
END;
