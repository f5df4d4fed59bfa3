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
