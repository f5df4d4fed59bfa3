CREATE TABLE IF NOT EXISTS job (            -- long work that is done in short steps
    id           INTEGER PRIMARY KEY AUTOINCREMENT,
    kind         TEXT NOT NULL,
    about        TEXT NOT NULL,
    owner        TEXT,                      -- null: a node started it
    role         TEXT NOT NULL,             -- JSON: the owner's role at the start
    state        TEXT NOT NULL,             -- running, undoing, done, failed, cancelled
    committed    INTEGER NOT NULL,          -- 1: it can no longer be cancelled
    steps        INTEGER NOT NULL,
    done         INTEGER NOT NULL,
    total        INTEGER NOT NULL,
    cursor       TEXT NOT NULL,             -- JSON; empty after the end
    input        INTEGER UNIQUE,            -- its rows in job_input
    started_ms   INTEGER NOT NULL,
    updated_ms   INTEGER NOT NULL,          -- its last progress
    ended_ms     INTEGER,
    result       TEXT,                      -- JSON
    error        TEXT                       -- JSON
);
CREATE INDEX IF NOT EXISTS job_unfinished ON job (kind, id) WHERE ended_ms IS NULL;

CREATE TABLE IF NOT EXISTS job_input (      -- parsed files, until their jobs end
    number       INTEGER PRIMARY KEY NOT NULL,
    input        INTEGER NOT NULL,
    part         INTEGER NOT NULL,          -- what one step reads
    chunk        INTEGER NOT NULL,
    content      BLOB NOT NULL,
    UNIQUE (input, part, chunk)
);
