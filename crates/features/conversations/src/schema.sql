CREATE TABLE IF NOT EXISTS channel_setup (  -- channels, templates, flows and calendars as they were published; no secrets of services
    name         TEXT PRIMARY KEY NOT NULL, -- what it is, a space, and its id
    body         TEXT NOT NULL
) WITHOUT ROWID;

CREATE TABLE IF NOT EXISTS channel_state (  -- what stays when the configuration changes
    name         TEXT PRIMARY KEY NOT NULL, -- the centre's key, counts for the audit, cursors, opt-outs, the inbox's settings
    value        NOT NULL
) WITHOUT ROWID;

CREATE TABLE IF NOT EXISTS conversation (   -- the columns before `body` repeat it, for questions
    number       INTEGER PRIMARY KEY AUTOINCREMENT,
    log_index    INTEGER NOT NULL,          -- where it was written last
    channel      TEXT NOT NULL,
    address      TEXT NOT NULL,
    state        TEXT NOT NULL,             -- flow, waiting, given, open, answered, snoozed, closed
    queue        TEXT,
    agent        TEXT,
    customer     TEXT,
    phone        TEXT,
    email        TEXT,
    began_ms     INTEGER NOT NULL,
    due_ms       INTEGER,                   -- since when the customer waits for a person
    answered_ms  INTEGER,                   -- a person's first answer
    merged_into  INTEGER,
    body         TEXT NOT NULL,             -- JSON, as the API gives it
    course       TEXT NOT NULL              -- JSON: its place in its flow and its queue
);
CREATE INDEX IF NOT EXISTS conversation_by_address ON conversation (channel, address);
CREATE INDEX IF NOT EXISTS conversation_by_beginning ON conversation (began_ms);
CREATE INDEX IF NOT EXISTS conversation_by_customer ON conversation (customer) WHERE customer IS NOT NULL;
CREATE INDEX IF NOT EXISTS conversation_by_phone ON conversation (phone) WHERE phone IS NOT NULL;
CREATE INDEX IF NOT EXISTS conversation_by_email ON conversation (email) WHERE email IS NOT NULL;
CREATE INDEX IF NOT EXISTS conversation_merged ON conversation (merged_into) WHERE merged_into IS NOT NULL;
CREATE INDEX IF NOT EXISTS conversation_open
    ON conversation (coalesce(due_ms, 9e15), number, state, queue, channel) WHERE state <> 'closed';
CREATE INDEX IF NOT EXISTS conversation_closed_in ON conversation (coalesce(queue, 'channel ' || channel)) WHERE state = 'closed';
CREATE INDEX IF NOT EXISTS conversation_closed_by ON conversation (agent) WHERE state = 'closed';
CREATE INDEX IF NOT EXISTS conversation_closed_on ON conversation (channel) WHERE state = 'closed';
-- What `live.rs` and `figures.rs` need of each conversation of a period, so that they read no JSON.
-- A new row is empty for a moment, also under 1.0.0, to which a node can go back.
CREATE INDEX IF NOT EXISTS conversation_figures ON conversation (began_ms, answered_ms, channel, state, queue, merged_into,
    course ->> '$.turns[0].queue', body ->> 'kind', body ->> '$.service.answer_by', body ->> 'closed', body ->> 'is_spam',
    body ->> 'labels', body ->> 'result') WHERE body <> '';

CREATE TABLE IF NOT EXISTS conversation_person ( -- who has or follows one that is not closed
    person       TEXT NOT NULL,
    conversation INTEGER NOT NULL,
    PRIMARY KEY (conversation, person)
) WITHOUT ROWID;
CREATE INDEX IF NOT EXISTS conversation_of_person ON conversation_person (person);

CREATE TABLE IF NOT EXISTS conversation_recipient ( -- all other addresses that occur in it, for threads and erasures
    conversation INTEGER NOT NULL,
    address      TEXT NOT NULL,
    PRIMARY KEY (conversation, address)
) WITHOUT ROWID;
CREATE INDEX IF NOT EXISTS conversation_recipient_by_address ON conversation_recipient (address);

CREATE TABLE IF NOT EXISTS conversation_mark ( -- repeats `body` for lists: `label NAME`, `overdue`, `spam`, `blocked CHANNEL ADDRESS`
    conversation INTEGER NOT NULL,
    mark         TEXT NOT NULL,
    PRIMARY KEY (conversation, mark)
) WITHOUT ROWID;
CREATE INDEX IF NOT EXISTS conversation_by_mark ON conversation_mark (mark);

CREATE TABLE IF NOT EXISTS inbox_preference ( -- a person's saved views and canned answers
    person       TEXT PRIMARY KEY NOT NULL,
    body         TEXT NOT NULL              -- JSON, as the API gives it
) WITHOUT ROWID;

CREATE TABLE IF NOT EXISTS said (           -- messages, whispers and events
    number       INTEGER PRIMARY KEY AUTOINCREMENT,
    log_index    INTEGER NOT NULL,
    conversation INTEGER NOT NULL,
    at_ms        INTEGER NOT NULL,
    who          TEXT NOT NULL,             -- customer, agent, bot, notice, whisper, event
    known_as     TEXT UNIQUE,               -- by which a repetition is known
    letter       INTEGER,                   -- of ours: its row of the outbox, which has its fate
    template     TEXT,                      -- JSON: what the service calls it, and its values
    body         TEXT NOT NULL              -- JSON, as the API gives it
);
CREATE INDEX IF NOT EXISTS said_by_conversation ON said (conversation, number, who);

CREATE TABLE IF NOT EXISTS said_by_machine ( -- what was answered without a person within a day, against loops
    channel      TEXT NOT NULL,
    address      TEXT NOT NULL,
    at_ms        INTEGER NOT NULL
);
CREATE INDEX IF NOT EXISTS said_by_machine_to ON said_by_machine (channel, address, at_ms);
CREATE INDEX IF NOT EXISTS said_by_machine_at ON said_by_machine (at_ms, channel);

-- For the copy in PostgreSQL.
CREATE INDEX IF NOT EXISTS conversation_by_index ON conversation (log_index);
CREATE INDEX IF NOT EXISTS said_by_index ON said (log_index);
