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
CREATE INDEX IF NOT EXISTS customer_by_log ON customer (version);
CREATE INDEX IF NOT EXISTS customer_by_name ON customer (name COLLATE NOCASE);

-- For the change feed. It holds no data of the person, and never expires, so neither does a cursor.
CREATE TABLE IF NOT EXISTS customer_removed (
    version      INTEGER NOT NULL,          -- the log index of the removal
    place        INTEGER NOT NULL,          -- the customer's number, negated
    id           TEXT NOT NULL,
    how          TEXT NOT NULL,             -- merged, deleted, erased
    kept         TEXT,                      -- of merged: the id of the customer who stayed
    changed_ms   INTEGER NOT NULL,
    changed_by   TEXT NOT NULL,
    PRIMARY KEY (version, place)
) WITHOUT ROWID;
CREATE INDEX IF NOT EXISTS customer_removed_by_id ON customer_removed (id);

CREATE TABLE IF NOT EXISTS customer_contact (
    customer     INTEGER NOT NULL,          -- its number
    place        INTEGER NOT NULL,          -- the preferred one is 0
    channel      TEXT NOT NULL,             -- phone, fax, email, wechat
    address      TEXT NOT NULL,
    PRIMARY KEY (customer, place)
) WITHOUT ROWID;
CREATE INDEX IF NOT EXISTS customer_contact_by_address ON customer_contact (address, channel);
CREATE INDEX IF NOT EXISTS customer_contact_by_end ON customer_contact (substr(address, -4));
CREATE INDEX IF NOT EXISTS customer_by_bare_account
    ON customer (lower(replace(replace(replace(replace(account, '-', ''), ' ', ''), '/', ''), '.', ''))) WHERE account IS NOT NULL;

-- Parts of words of name, account and postal address, by the customer's number.
CREATE VIRTUAL TABLE IF NOT EXISTS customer_words
    USING fts5(tokens, content = '', contentless_delete = 1, prefix = '1 2');

CREATE TABLE IF NOT EXISTS customer_alias ( -- duplicates that were merged into a customer
    id           TEXT PRIMARY KEY NOT NULL, -- the duplicate's id, name and account number
    name         TEXT NOT NULL,
    account      TEXT,
    customer     TEXT NOT NULL              -- the id of the customer who stayed
) WITHOUT ROWID;
CREATE INDEX IF NOT EXISTS customer_alias_by_customer ON customer_alias (customer);
CREATE INDEX IF NOT EXISTS customer_alias_by_name ON customer_alias (lower(name));
CREATE INDEX IF NOT EXISTS customer_alias_by_account ON customer_alias (account);

CREATE TABLE IF NOT EXISTS customer_hold (  -- customers on legal hold; since version 7
    id           TEXT PRIMARY KEY NOT NULL,
    reason       TEXT NOT NULL,
    since_ms     INTEGER NOT NULL,
    agent        TEXT
) WITHOUT ROWID;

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

-- An import prepares its customers in the tables `customer_pending*`, publishes them by setting one version, and then
-- moves them into `customer`. The views show them from the publication on.

CREATE TABLE IF NOT EXISTS customer_import ( -- the import that has pending customers
    job          INTEGER PRIMARY KEY NOT NULL,
    agent        TEXT NOT NULL,
    version      INTEGER,                   -- the log index of the publication; null before it
    changed_ms   INTEGER,
    conflict     TEXT                       -- JSON: the edit that prevents the publication
);

CREATE TABLE IF NOT EXISTS customer_pending (
    number       INTEGER PRIMARY KEY NOT NULL, -- the number that it has or will have in `customer`
    id           TEXT NOT NULL UNIQUE,
    account      TEXT UNIQUE,
    name         TEXT NOT NULL,
    address      TEXT,
    class        TEXT,
    fields       TEXT NOT NULL,
    note         TEXT
);

CREATE TABLE IF NOT EXISTS customer_pending_contact (
    customer     INTEGER NOT NULL,
    place        INTEGER NOT NULL,
    channel      TEXT NOT NULL,
    address      TEXT NOT NULL,
    PRIMARY KEY (customer, place)
) WITHOUT ROWID;
CREATE INDEX IF NOT EXISTS customer_pending_by_address ON customer_pending_contact (address, channel);

-- It is emptied at the end of the import, so until then it also has customers that were moved. From version 7 on, it has no new ones.
CREATE VIRTUAL TABLE IF NOT EXISTS customer_pending_words USING fts5(tokens, content = '', prefix = '1 2');

CREATE VIEW IF NOT EXISTS customer_published AS -- the pending customers that readers see
    SELECT number FROM customer_pending WHERE (SELECT version FROM customer_import) IS NOT NULL;

CREATE VIEW IF NOT EXISTS customer_current AS
    SELECT number, id, version, account, name, address, class, fields, note, changed_ms, changed_by FROM customer
    WHERE NOT EXISTS (SELECT 1 FROM customer_published AS newer WHERE newer.number = customer.number)
    UNION ALL
    SELECT number, id, version, account, name, address, class, fields, note, changed_ms, agent
    FROM customer_import CROSS JOIN customer_pending WHERE version IS NOT NULL;

CREATE VIEW IF NOT EXISTS customer_contact_current AS
    SELECT customer, place, channel, address FROM customer_contact
    WHERE NOT EXISTS (SELECT 1 FROM customer_published WHERE number = customer)
    UNION ALL
    SELECT customer, place, channel, address FROM customer_import CROSS JOIN customer_pending_contact
    WHERE version IS NOT NULL;

-- What `customer_words` does not find: names and addresses with hyphens or decomposed letters, and the values of fields.
-- It is each node's own and is not compared. Triggers maintain it, also under an older program.
CREATE VIRTUAL TABLE IF NOT EXISTS tandem_customer_text
    USING fts5(names, fields, content = '', contentless_delete = 1, tokenize = 'trigram remove_diacritics 1');

-- The spaces around the texts make trigrams of short words. The ranges are dashes, accents, Hangul jamo and kana marks.
CREATE VIEW IF NOT EXISTS customer_text AS
    SELECT number, replace(replace(replace(replace(replace(names, char(10), ' '), '-', ''), char(8208), ''), char(8209), ''), char(8211), ''),
                   replace(replace(replace(replace(replace(texts, char(10), ' '), '-', ''), char(8208), ''), char(8209), ''), char(8211), '')
    FROM (SELECT number,
            iif(concat(name, address) GLOB printf('*[%s-]*', char(8208, 45, 8211, 768, 45, 879, 4352, 45, 4607, 12441, 12442)),
                ' ' || concat_ws(' ', name, account, address) || ' ', NULL) AS names,
            (SELECT ' ' || group_concat(value, ' ') || ' ' FROM json_each(iif(json_valid(fields), fields, '{}'))) AS texts
          FROM customer)
    WHERE coalesce(names, texts) IS NOT NULL;

CREATE TRIGGER IF NOT EXISTS customer_text_added AFTER INSERT ON customer BEGIN
    INSERT INTO tandem_customer_text (rowid, names, fields) SELECT * FROM customer_text WHERE number = new.number;
END;
CREATE TRIGGER IF NOT EXISTS customer_text_changed AFTER UPDATE ON customer
WHEN (old.name, old.account, old.address, old.fields) IS NOT (new.name, new.account, new.address, new.fields) BEGIN
    DELETE FROM tandem_customer_text WHERE rowid = old.number;
    INSERT INTO tandem_customer_text (rowid, names, fields) SELECT * FROM customer_text WHERE number = new.number;
END;
CREATE TRIGGER IF NOT EXISTS customer_text_removed AFTER DELETE ON customer BEGIN
    DELETE FROM tandem_customer_text WHERE rowid = old.number;
END;

-- Fills it once. The empty row -1 says that this is done.
INSERT INTO tandem_customer_text (rowid, names, fields) SELECT -1, NULL, NULL UNION ALL SELECT * FROM customer_text
    LIMIT iif(EXISTS (SELECT 1 FROM tandem_customer_text WHERE rowid = -1), 0, -1);
