-- The figures of interactions, and sums of them. `figures.rs` defines the columns, and `migration_6.sql` adds some of them.

CREATE TABLE IF NOT EXISTS contact_counting ( -- how far the stored interactions have been counted; empty below version 5
    only         INTEGER PRIMARY KEY CHECK (only = 1),
    source       TEXT,                      -- whose older rows are being added; null: all are there
    after        NOT NULL                   -- the last key of those that are
);

CREATE TABLE IF NOT EXISTS contact (        -- an interaction's part for one queue and person; texts are empty where there is none
    at_ms        INTEGER NOT NULL,          -- when it began
    source       TEXT NOT NULL,             -- call, conversation, order
    id           TEXT NOT NULL,
    kind         TEXT NOT NULL,             -- the source, or campaign
    channel      TEXT NOT NULL,             -- the kind, a colon, and the direction, channel, order type or campaign
    queue        TEXT NOT NULL,
    agent        TEXT NOT NULL,
    outcome      TEXT NOT NULL,
    result       TEXT NOT NULL,             -- what the agent chose
    unit         TEXT NOT NULL,
    area         TEXT NOT NULL,
    contacts     INTEGER NOT NULL,          -- 1
    handled      INTEGER NOT NULL,
    lost         INTEGER NOT NULL,
    waits        INTEGER NOT NULL,          -- 1: `wait_ms` counts; likewise `talks`, `timed`, `rated` and `reviewed`
    wait_ms      INTEGER NOT NULL,
    talks        INTEGER NOT NULL,
    talk_ms      INTEGER NOT NULL,
    timed        INTEGER NOT NULL,
    in_time      INTEGER NOT NULL,
    rated        INTEGER NOT NULL,
    rating       INTEGER NOT NULL,          -- 0 to 100
    reviewed     INTEGER NOT NULL,
    score        INTEGER NOT NULL,          -- 0 to 1,000
    flagged      INTEGER NOT NULL,
    joined_ms    INTEGER NOT NULL,          -- `since_ms` of the agent's row in `team_member` when the contact began
    is_confidential INTEGER NOT NULL,
    fields       TEXT NOT NULL,             -- JSON: a copy of its fields, variables or answers, which spares reports a join
    PRIMARY KEY (at_ms, source, id)
) WITHOUT ROWID;

CREATE TABLE IF NOT EXISTS contact_sum (
    detail       INTEGER NOT NULL,          -- with `span_ms`, a row of `contact_tier`
    span_ms      INTEGER NOT NULL,
    agent        TEXT NOT NULL,
    at_ms        INTEGER NOT NULL,          -- a multiple of `span_ms`
    joined_ms    INTEGER NOT NULL,
    channel      TEXT NOT NULL,
    queue        TEXT NOT NULL,
    unit         TEXT NOT NULL,
    outcome      TEXT NOT NULL,
    result       TEXT NOT NULL,
    kind         TEXT NOT NULL,
    contacts INTEGER NOT NULL, handled INTEGER NOT NULL, lost INTEGER NOT NULL, waits INTEGER NOT NULL,
    wait_ms INTEGER NOT NULL, talks INTEGER NOT NULL, talk_ms INTEGER NOT NULL, timed INTEGER NOT NULL,
    in_time INTEGER NOT NULL, rated INTEGER NOT NULL, rating INTEGER NOT NULL, reviewed INTEGER NOT NULL,
    score INTEGER NOT NULL, flagged INTEGER NOT NULL,
    PRIMARY KEY (detail, span_ms, agent, at_ms, joined_ms, channel, queue, unit, outcome, result)
) WITHOUT ROWID;

-- The sums that each contact is in. `sums.rs` says which dimensions each detail has; the others are empty.
CREATE VIEW IF NOT EXISTS contact_tier (detail, span_ms) AS VALUES
    (0, 900000), (0, 7200000), (0, 86400000),     -- 15 minutes, 2 hours, a day
    (1, 7200000), (1, 28800000), (1, 691200000),  -- 2 hours, 8 hours, 8 days
    (2, 345600000);                               -- 4 days

CREATE TABLE IF NOT EXISTS team_member (    -- who was in which team when; a row holds until the person's next one
    person       TEXT NOT NULL,
    since_ms     INTEGER NOT NULL,          -- 0 in a person's first row
    team         TEXT NOT NULL,             -- empty: none
    PRIMARY KEY (person, since_ms)
) WITHOUT ROWID;

CREATE TABLE IF NOT EXISTS staff_name (     -- the latest names of people and teams, also of those that were removed
    dimension    TEXT NOT NULL,             -- agent, team
    id           TEXT NOT NULL,
    name         TEXT NOT NULL,
    log_index    INTEGER NOT NULL,          -- where the name or the person's team last changed
    PRIMARY KEY (dimension, id)
) WITHOUT ROWID;

CREATE TABLE IF NOT EXISTS saved_report (
    id           INTEGER PRIMARY KEY AUTOINCREMENT,
    owner        TEXT NOT NULL,
    body         TEXT NOT NULL,             -- JSON, as the API takes it
    next_ms      INTEGER,                   -- when it is mailed next
    mailed_ms    INTEGER,
    letters      TEXT NOT NULL,             -- JSON: the last mails' addresses and rows of `outbox`
    problem      TEXT NOT NULL              -- JSON: why they were not written, or null
);

CREATE TABLE IF NOT EXISTS appraisal_formula (
    only         INTEGER PRIMARY KEY CHECK (only = 1),
    body         TEXT NOT NULL              -- JSON
);

CREATE TABLE IF NOT EXISTS trend_alert (    -- the last 30 days
    number       INTEGER PRIMARY KEY AUTOINCREMENT,
    at_ms        INTEGER NOT NULL,
    body         TEXT NOT NULL              -- JSON
);

CREATE TABLE IF NOT EXISTS contact_part (   -- the rows of `contact` of each interaction that has several
    source       TEXT NOT NULL,
    id           TEXT NOT NULL,
    at_ms        INTEGER NOT NULL,
    repeated_by  TEXT,                      -- the row's agent, if it is marked as a repetition
    PRIMARY KEY (source, id, at_ms)
) WITHOUT ROWID;
CREATE INDEX IF NOT EXISTS contact_part_repeated ON contact_part (repeated_by, at_ms) WHERE repeated_by NOT NULL;

CREATE TABLE IF NOT EXISTS contact_removed ( -- rows of `contact` that the PostgreSQL copy must delete too
    log_index    INTEGER NOT NULL,
    source       TEXT NOT NULL,
    id           TEXT NOT NULL,
    at_ms        INTEGER NOT NULL,
    removed_ms   INTEGER NOT NULL,
    PRIMARY KEY (log_index, source, id, at_ms)
) WITHOUT ROWID;
CREATE INDEX IF NOT EXISTS contact_removed_by_time ON contact_removed (removed_ms);

CREATE TABLE IF NOT EXISTS service_target ( -- a row holds until the queue's next one
    queue        TEXT NOT NULL,
    since_ms     INTEGER NOT NULL,
    seconds      INTEGER NOT NULL,
    PRIMARY KEY (queue, since_ms)
) WITHOUT ROWID;

CREATE TABLE IF NOT EXISTS business_hours ( -- a row holds until the calendar's next one
    calendar     TEXT NOT NULL,
    since_ms     INTEGER NOT NULL,          -- 0 in a calendar's first row
    body         TEXT NOT NULL,             -- JSON
    PRIMARY KEY (calendar, since_ms)
) WITHOUT ROWID;

CREATE TABLE IF NOT EXISTS appraisal_month ( -- months whose appraisal is final
    from_ms      INTEGER PRIMARY KEY,
    to_ms        INTEGER NOT NULL,
    closed_by    TEXT NOT NULL,
    closed_ms    INTEGER NOT NULL,
    body         TEXT NOT NULL              -- JSON: the formula, and everybody's numbers
);
