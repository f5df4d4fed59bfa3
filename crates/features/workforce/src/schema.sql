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
