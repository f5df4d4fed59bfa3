CREATE TABLE IF NOT EXISTS customer (
    number       INTEGER PRIMARY KEY NOT NULL, -- in the order in which they were added
    id           TEXT NOT NULL UNIQUE,
    version      INTEGER NOT NULL,          -- where in the log it was written last
    account      TEXT UNIQUE,
    name         TEXT NOT NULL,
    address      TEXT,                      -- postal, in lines
    class        TEXT,
    fields       TEXT NOT NULL,             -- JSON object
    note         TEXT,
    changed_ms   INTEGER NOT NULL,
    changed_by   TEXT NOT NULL
);

CREATE TABLE IF NOT EXISTS customer_contact (
    customer     INTEGER NOT NULL,          -- its number
    place        INTEGER NOT NULL,          -- the preferred one is 0
    channel      TEXT NOT NULL,             -- phone, fax, email, wechat
    address      TEXT NOT NULL,
    PRIMARY KEY (customer, place)
) WITHOUT ROWID;
CREATE INDEX IF NOT EXISTS customer_contact_by_address ON customer_contact (address, channel);

-- Parts of words of name, account and postal address, by the customer's number.
CREATE VIRTUAL TABLE IF NOT EXISTS customer_words
    USING fts5(tokens, content = '', contentless_delete = 1, prefix = '1 2');

CREATE TABLE IF NOT EXISTS customer_access ( -- who did what with which customers
    log_index    INTEGER PRIMARY KEY NOT NULL,
    at_ms        INTEGER NOT NULL,
    agent        TEXT NOT NULL,
    what         TEXT NOT NULL,             -- put, removed, imported, searched, looked, exported
    customer     TEXT,                      -- who; of a refused edit, who was in the way
    question     TEXT,                      -- of searched
    came_to      TEXT NOT NULL,             -- done, changed-meanwhile, account-taken, incomplete
    added        INTEGER NOT NULL,
    changed      INTEGER NOT NULL
);
CREATE INDEX IF NOT EXISTS customer_access_by_customer ON customer_access (customer, log_index);
CREATE INDEX IF NOT EXISTS customer_access_by_agent ON customer_access (agent, log_index);

CREATE TABLE IF NOT EXISTS customer_staged ( -- parts of imports that are under way
    import       INTEGER NOT NULL,
    part         INTEGER NOT NULL,
    at_ms        INTEGER NOT NULL,
    whole        BLOB NOT NULL,             -- in the node's own encoding
    UNIQUE (import, part)
);
