-- Learning. Nothing here grows old: a person's file is the proof of what they were taught.

CREATE TABLE IF NOT EXISTS learning_thing ( -- what trainers set up
    number       INTEGER PRIMARY KEY AUTOINCREMENT,
    kind         TEXT NOT NULL,             -- bank, course, exam, plan; samples: they have been made
    version      INTEGER NOT NULL,
    body         TEXT NOT NULL              -- JSON
);

CREATE TABLE IF NOT EXISTS course_read (
    person       TEXT NOT NULL,
    course       INTEGER NOT NULL,
    article      INTEGER NOT NULL,
    at_ms        INTEGER NOT NULL,
    PRIMARY KEY (person, course, article)
) WITHOUT ROWID;

CREATE TABLE IF NOT EXISTS exam_question (  -- every wording of every question: papers name them
    revision     INTEGER PRIMARY KEY NOT NULL,
    number       INTEGER NOT NULL,          -- its first revision
    bank         INTEGER,                   -- null: replaced or removed; negative: the job that imports it
    kind         TEXT NOT NULL,
    body         TEXT NOT NULL              -- JSON
);
CREATE INDEX IF NOT EXISTS exam_question_by_bank ON exam_question (bank, number, kind) WHERE bank IS NOT NULL;

CREATE TABLE IF NOT EXISTS exam_sitting (
    number       INTEGER PRIMARY KEY NOT NULL,
    exam         INTEGER NOT NULL,
    person       TEXT NOT NULL,
    rules        TEXT NOT NULL,             -- JSON: the exam as it was at the start
    state        TEXT NOT NULL,             -- sitting, marking, passed, failed
    started_ms   INTEGER NOT NULL,
    ends_ms      INTEGER NOT NULL,
    handed_ms    INTEGER,                   -- ends_ms: by the deadline
    score        REAL,                      -- null until all is marked
    total        REAL NOT NULL,
    counts       INTEGER NOT NULL           -- 0: the attempt was given back
);
CREATE INDEX IF NOT EXISTS exam_sitting_by_person ON exam_sitting (person, exam);
CREATE INDEX IF NOT EXISTS exam_sitting_by_exam ON exam_sitting (exam);
CREATE INDEX IF NOT EXISTS exam_sitting_by_time ON exam_sitting (handed_ms);
CREATE INDEX IF NOT EXISTS exam_sitting_to_mark ON exam_sitting (number) WHERE state = 'marking';

CREATE TABLE IF NOT EXISTS exam_answer (    -- a paper: a row for each question, from the start
    sitting      INTEGER NOT NULL,
    place        INTEGER NOT NULL,
    revision     INTEGER NOT NULL,
    shown        TEXT NOT NULL,             -- JSON: the question's options in the order of this paper
    answer       TEXT NOT NULL,             -- JSON
    points       REAL,
    marker       TEXT,
    comment      TEXT NOT NULL,
    PRIMARY KEY (sitting, place)
) WITHOUT ROWID;

CREATE TABLE IF NOT EXISTS certificate (
    sitting      INTEGER PRIMARY KEY NOT NULL,
    person       TEXT NOT NULL,
    name         TEXT NOT NULL,
    state        TEXT NOT NULL,             -- holds, expired, revoked
    issued_ms    INTEGER NOT NULL,
    until_ms     INTEGER,                   -- the end of its validity, or when it was revoked
    revoker      TEXT,
    reason       TEXT
);
CREATE INDEX IF NOT EXISTS certificate_by_state ON certificate (state, person, name);
