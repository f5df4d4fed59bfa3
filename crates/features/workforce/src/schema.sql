CREATE TABLE IF NOT EXISTS shift (          -- one person's shifts never overlap
    person       TEXT NOT NULL,
    from_ms      INTEGER NOT NULL,
    to_ms        INTEGER NOT NULL,
    note         TEXT NOT NULL,
    PRIMARY KEY (person, from_ms)
) WITHOUT ROWID;
CREATE INDEX IF NOT EXISTS shift_by_time ON shift (from_ms);

CREATE TABLE IF NOT EXISTS shift_grace (    -- how late is not late; without a row, five minutes
    only         INTEGER PRIMARY KEY CHECK (only = 1),
    minutes      INTEGER NOT NULL
);

CREATE TABLE IF NOT EXISTS absence (        -- a day or part of a day; one person's never overlap
    person       TEXT NOT NULL,
    from_ms      INTEGER NOT NULL,
    to_ms        INTEGER NOT NULL,
    is_leave     INTEGER NOT NULL,          -- 0: excused
    note         TEXT NOT NULL,
    PRIMARY KEY (person, from_ms)
) WITHOUT ROWID;
CREATE INDEX IF NOT EXISTS absence_by_end ON absence (to_ms);

CREATE TABLE IF NOT EXISTS shift_code (     -- named shifts, and words for leave and days off
    key          TEXT PRIMARY KEY NOT NULL, -- the name in lower case, without spaces
    body         TEXT NOT NULL              -- JSON
) WITHOUT ROWID;
