CREATE TABLE IF NOT EXISTS order_setup (    -- types, units and calendars, each version as it was published
    version      INTEGER PRIMARY KEY NOT NULL, -- where in the log
    body         TEXT NOT NULL              -- JSON
);

CREATE TABLE IF NOT EXISTS order_count (    -- what the audit holds the rows against
    only         INTEGER PRIMARY KEY CHECK (only = 1),
    accepted     INTEGER NOT NULL,
    forgotten    INTEGER NOT NULL           -- deleted after their type's keep_days
);
INSERT OR IGNORE INTO order_count VALUES (1, 0, 0);

CREATE TABLE IF NOT EXISTS work_order (     -- the columns before `body` repeat it, for questions
    number       INTEGER PRIMARY KEY NOT NULL,
    log_index    INTEGER NOT NULL,          -- where it was written last
    type         TEXT NOT NULL,
    holder       TEXT,                      -- an office, or "unit " and its id; null: closed
    ending       TEXT,                      -- answered, refused, merged, finished; null: open
    unit         TEXT,
    handler      TEXT,
    area         TEXT,
    place        TEXT,
    phone        TEXT,
    reference    TEXT,                      -- the source, a space, and what it calls the order
    opened_ms    INTEGER NOT NULL,
    due_ms       INTEGER NOT NULL,          -- the caller's clock
    next_due_ms  INTEGER NOT NULL,          -- the earliest of all its clocks
    answered_ms  INTEGER,
    provisional  INTEGER NOT NULL,          -- 1: due in a year whose holidays are not known
    asks_time    INTEGER NOT NULL,          -- 1: a dispatcher has to grant or deny an extension
    came_back    INTEGER NOT NULL,
    redone       INTEGER NOT NULL,
    rating       INTEGER,
    parent       INTEGER,
    merged_into  INTEGER,
    body         TEXT NOT NULL              -- JSON, as the API gives it
);
CREATE INDEX IF NOT EXISTS order_open
    ON work_order (next_due_ms, number, holder, type, unit, asks_time, came_back) WHERE holder IS NOT NULL;
CREATE INDEX IF NOT EXISTS order_unanswered ON work_order (provisional) WHERE answered_ms IS NULL;
CREATE INDEX IF NOT EXISTS order_by_log ON work_order (log_index);
CREATE INDEX IF NOT EXISTS order_by_type ON work_order (type);
DROP INDEX IF EXISTS order_by_unit;        -- of 1.0.0, without the orders that have no unit
CREATE INDEX IF NOT EXISTS order_by_any_unit ON work_order (unit);
CREATE INDEX IF NOT EXISTS order_by_due ON work_order (next_due_ms);
CREATE INDEX IF NOT EXISTS order_by_state ON work_order (iif(holder IS NULL, 'closed', body ->> 'state'));
CREATE INDEX IF NOT EXISTS order_major ON work_order (number) WHERE body ->> 'major';
CREATE INDEX IF NOT EXISTS order_by_phone ON work_order (phone) WHERE phone IS NOT NULL;
CREATE INDEX IF NOT EXISTS order_by_email ON work_order (lower(body ->> '$.reporter.email'))
    WHERE lower(body ->> '$.reporter.email') IS NOT NULL;
CREATE INDEX IF NOT EXISTS order_by_customer ON work_order (body ->> '$.reporter.customer')
    WHERE body ->> '$.reporter.customer' IS NOT NULL;
CREATE INDEX IF NOT EXISTS order_by_conversation ON work_order (body ->> '$.reporter.conversation')
    WHERE body ->> '$.reporter.conversation' IS NOT NULL;
CREATE INDEX IF NOT EXISTS order_by_parent ON work_order (parent) WHERE parent IS NOT NULL;
CREATE INDEX IF NOT EXISTS order_by_target ON work_order (merged_into) WHERE merged_into IS NOT NULL;
CREATE UNIQUE INDEX IF NOT EXISTS order_by_reference ON work_order (reference) WHERE reference IS NOT NULL;
CREATE INDEX IF NOT EXISTS order_figures
    ON work_order (opened_ms, type, unit, handler, area, place, ending, due_ms, answered_ms, redone, rating);

CREATE TABLE IF NOT EXISTS order_step (     -- the history of orders
    number       INTEGER PRIMARY KEY AUTOINCREMENT,
    log_index    INTEGER NOT NULL,
    work_order   INTEGER NOT NULL,
    at_ms        INTEGER NOT NULL,
    agent        TEXT,                      -- null: a caller, a partner or the clock
    what         TEXT NOT NULL,             -- a verb, or a deadline
    detail       TEXT NOT NULL,             -- the unit, the stage, the other order, the score, which clock
    text         TEXT NOT NULL
);
CREATE INDEX IF NOT EXISTS step_by_order ON order_step (work_order, what, detail);
CREATE INDEX IF NOT EXISTS step_by_log ON order_step (log_index);

CREATE TABLE IF NOT EXISTS order_notice (   -- notices that went to reporters by a channel, by which their replies are found
    work_order   INTEGER NOT NULL,
    message      INTEGER NOT NULL,          -- its row in `said`
    PRIMARY KEY (work_order, message)
) WITHOUT ROWID;

CREATE TABLE IF NOT EXISTS order_view (     -- saved filters of the list
    owner        TEXT NOT NULL,             -- a login name; empty: shared with everybody
    name         TEXT NOT NULL,
    filters      TEXT NOT NULL,             -- JSON object
    PRIMARY KEY (owner, name)
) WITHOUT ROWID;

CREATE TABLE IF NOT EXISTS order_past (     -- orders that were already closed when they were imported; since version 6
    work_order   INTEGER PRIMARY KEY NOT NULL,
    known_times  INTEGER NOT NULL           -- 2: opening and closing; 1: one of them, which stands for both; 0: neither
);
CREATE INDEX IF NOT EXISTS order_past_by_times ON order_past (known_times);
