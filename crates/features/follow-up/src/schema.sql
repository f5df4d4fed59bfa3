-- The source of a list. `definition`, `cursor` and `counts` are JSON; `cursor` is null before the first page.
-- `state`: reading (its first pass), watching or done. `turn` counts its pages, so that none is taken twice.
-- `requests` counts how often a planner has stopped or resumed it, which makes its duties due at once.
CREATE TABLE IF NOT EXISTS follow_up_source (
  list INTEGER PRIMARY KEY, campaign INTEGER NOT NULL, definition TEXT NOT NULL, state TEXT NOT NULL,
  is_stopped INTEGER NOT NULL DEFAULT 0, requests INTEGER NOT NULL DEFAULT 0,
  turn INTEGER NOT NULL DEFAULT 0, cursor TEXT, read_ms INTEGER,
  counts TEXT NOT NULL DEFAULT '{}', withdrawn INTEGER NOT NULL DEFAULT 0, written INTEGER NOT NULL DEFAULT 0
);

-- What fails for a source as a whole. `duty`: read, check or write. `error` is JSON.
CREATE TABLE IF NOT EXISTS follow_up_error (
  list INTEGER NOT NULL, duty TEXT NOT NULL, error TEXT NOT NULL, since_ms INTEGER NOT NULL, PRIMARY KEY (list, duty)
) WITHOUT ROWID;

-- A row that a source has given. It is known again by `digest`, which outlasts an erasure, so that an erased person is not
-- added again. It has become `lead`, whose reference is its key, or it has `key` and was `skipped` for a reason.
-- If it `writes`, its results are written back while `changes` is above `written`, from `retry_ms` on (null: given up).
CREATE TABLE IF NOT EXISTS follow_up_row (
  number INTEGER PRIMARY KEY, list INTEGER NOT NULL, digest TEXT NOT NULL, lead INTEGER, key TEXT, skipped TEXT,
  writes INTEGER NOT NULL, changes INTEGER NOT NULL, written INTEGER NOT NULL DEFAULT 0,
  tries INTEGER NOT NULL DEFAULT 0, retry_ms INTEGER DEFAULT 0, error TEXT, is_withdrawn INTEGER NOT NULL DEFAULT 0,
  UNIQUE (list, digest)
);
CREATE INDEX IF NOT EXISTS follow_up_row_by_lead ON follow_up_row (lead) WHERE lead IS NOT NULL;
CREATE INDEX IF NOT EXISTS follow_up_row_by_key ON follow_up_row (key) WHERE key IS NOT NULL;
CREATE INDEX IF NOT EXISTS follow_up_row_skipped ON follow_up_row (list) WHERE skipped IS NOT NULL;
CREATE INDEX IF NOT EXISTS follow_up_row_pending ON follow_up_row (list, retry_ms) WHERE changes > written;
CREATE INDEX IF NOT EXISTS follow_up_row_failed ON follow_up_row (list) WHERE error IS NOT NULL;

-- The notice of a campaign, as JSON.
CREATE TABLE IF NOT EXISTS follow_up_notice (campaign INTEGER PRIMARY KEY, notice TEXT NOT NULL);

-- A lead that was never reached. `state`: waiting, sent (as `letter` of the outbox), do-not-call, no-address, opted-out or failed.
CREATE TABLE IF NOT EXISTS follow_up_unreached (
  lead INTEGER PRIMARY KEY, campaign INTEGER NOT NULL, state TEXT NOT NULL, letter INTEGER, error TEXT
);
CREATE INDEX IF NOT EXISTS follow_up_unreached_by_campaign ON follow_up_unreached (campaign);
CREATE INDEX IF NOT EXISTS follow_up_unreached_waiting ON follow_up_unreached (lead) WHERE state = 'waiting';
CREATE INDEX IF NOT EXISTS follow_up_unreached_by_letter ON follow_up_unreached (letter) WHERE letter IS NOT NULL;
