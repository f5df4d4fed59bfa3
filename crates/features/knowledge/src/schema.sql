CREATE TABLE IF NOT EXISTS article_library (
    number       INTEGER PRIMARY KEY NOT NULL,
    key          TEXT NOT NULL UNIQUE,      -- by which an archive knows it
    public       INTEGER NOT NULL,          -- 1: the bot says what is published in it
    body         TEXT NOT NULL              -- JSON, as the API gives it
);
INSERT OR IGNORE INTO article_library VALUES (1, 'first', 0, '{"number":1,"key":"first","name":""}');

CREATE TABLE IF NOT EXISTS article (        -- the columns before `head` repeat it and its revisions, for questions
    number       INTEGER PRIMARY KEY AUTOINCREMENT,
    key          TEXT NOT NULL UNIQUE,
    family       TEXT NOT NULL,             -- the same for translations of each other
    language     TEXT NOT NULL,
    library      INTEGER NOT NULL,
    folder       TEXT NOT NULL,             -- its place in the tree, with "/" between the levels
    kind         TEXT NOT NULL,
    owner        TEXT NOT NULL,
    state        TEXT NOT NULL,             -- of the revision that is worked on; else published or archived
    published    INTEGER,                   -- the revision that readers get
    until_ms     INTEGER NOT NULL,          -- its end; 0 without one that is published
    written      INTEGER NOT NULL,          -- its row in `written`
    title        TEXT NOT NULL,
    tags         TEXT NOT NULL,             -- JSON
    phrasings    TEXT NOT NULL,             -- the title and all approved ways to ask for it, one a line
    keywords     TEXT NOT NULL,             -- with the tags
    head         TEXT NOT NULL,             -- JSON, as the API gives it
    UNIQUE (family, language)
);
CREATE INDEX IF NOT EXISTS article_tree ON article (library, kind, folder, language, until_ms);
CREATE INDEX IF NOT EXISTS article_by_state ON article (state) WHERE state <> 'published';
CREATE INDEX IF NOT EXISTS article_by_owner ON article (owner);
CREATE INDEX IF NOT EXISTS article_by_written ON article (written);
CREATE INDEX IF NOT EXISTS article_announced ON article (until_ms) WHERE kind = 'announcement';

CREATE TABLE IF NOT EXISTS article_revision ( -- what one says does not change once it is handed in
    article      INTEGER NOT NULL,
    revision     INTEGER NOT NULL,          -- from 1 for each article
    head         TEXT NOT NULL,             -- JSON: its state, and who wrote, reviewed and approved it
    content      TEXT NOT NULL,             -- JSON: what it says, but for the body
    body         TEXT NOT NULL,             -- Markdown
    UNIQUE (article, revision)
);

CREATE TABLE IF NOT EXISTS article_step (   -- the history of articles
    number       INTEGER PRIMARY KEY NOT NULL,
    article      INTEGER NOT NULL,
    revision     INTEGER NOT NULL,
    at_ms        INTEGER NOT NULL,
    agent        TEXT,                      -- null: the clock
    what         TEXT NOT NULL,             -- a verb, or "expire"
    text         TEXT NOT NULL
);
CREATE INDEX IF NOT EXISTS article_step_by_article ON article_step (article);

CREATE TABLE IF NOT EXISTS article_reading ( -- who read what
    article      INTEGER NOT NULL,
    person       TEXT NOT NULL,
    revision     INTEGER NOT NULL,          -- the latest that they opened
    at_ms        INTEGER NOT NULL,
    confirmed    INTEGER NOT NULL,          -- the latest of which they said so; 0: none
    PRIMARY KEY (article, person)
) WITHOUT ROWID;

CREATE TABLE IF NOT EXISTS article_phrasing ( -- ways to ask that were learnt
    article      INTEGER NOT NULL,
    text         TEXT NOT NULL,
    state        TEXT NOT NULL,             -- proposed, approved, rejected
    times        INTEGER NOT NULL,
    at_ms        INTEGER NOT NULL,
    PRIMARY KEY (article, text)
) WITHOUT ROWID;
CREATE INDEX IF NOT EXISTS article_phrasing_proposed ON article_phrasing (at_ms) WHERE state = 'proposed';

CREATE TABLE IF NOT EXISTS article_feedback ( -- what is wrong, and suggestions
    number       INTEGER PRIMARY KEY AUTOINCREMENT,
    article      INTEGER,
    agent        TEXT NOT NULL,
    answered     INTEGER NOT NULL,
    body         TEXT NOT NULL              -- JSON, as the API gives it
);
CREATE INDEX IF NOT EXISTS article_feedback_by_article ON article_feedback (article);

CREATE TABLE IF NOT EXISTS article_count (
    day          INTEGER NOT NULL,          -- since 1970, in UTC
    article      INTEGER NOT NULL,
    what         TEXT NOT NULL,             -- opened, chosen, sent, helped, unhelpful, wrong
    times        INTEGER NOT NULL,
    PRIMARY KEY (day, article, what)
) WITHOUT ROWID;

CREATE TABLE IF NOT EXISTS article_question (
    day          INTEGER NOT NULL,
    text         TEXT NOT NULL,
    of_bot       INTEGER NOT NULL,          -- 1: a customer asked; 0: somebody at a desk
    asked        INTEGER NOT NULL,
    missed       INTEGER NOT NULL,          -- of these, how often nothing was found or taken
    PRIMARY KEY (day, text, of_bot)
) WITHOUT ROWID;

CREATE TABLE IF NOT EXISTS article_context ( -- what was opened in which kind of call
    context      TEXT NOT NULL,             -- "queue", "caller" or "answer", a space, and which
    article      INTEGER NOT NULL,
    times        INTEGER NOT NULL,
    day          INTEGER NOT NULL,          -- the last time
    PRIMARY KEY (context, article)
) WITHOUT ROWID;
CREATE INDEX IF NOT EXISTS article_context_by_day ON article_context (day);
