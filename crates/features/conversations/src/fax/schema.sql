CREATE TABLE IF NOT EXISTS fax_outgoing (   -- faxes that are queued or being sent; their messages have the rest
    message      INTEGER PRIMARY KEY,
    channel      TEXT NOT NULL,
    recipient    TEXT NOT NULL,
    next_ms      INTEGER NOT NULL,          -- it is not converted or dialled before
    is_converted INTEGER NOT NULL DEFAULT 0,
    call         TEXT UNIQUE,               -- of the attempt that is under way
    failures     INTEGER NOT NULL DEFAULT 0, -- attempts that have failed since the last confirmed page
    mode         INTEGER NOT NULL DEFAULT 0 -- transmissions that have failed, which selects the next mode
);
CREATE INDEX IF NOT EXISTS fax_outgoing_due ON fax_outgoing (is_converted, next_ms);
CREATE UNIQUE INDEX IF NOT EXISTS fax_outgoing_busy ON fax_outgoing (recipient) WHERE call IS NOT NULL;

CREATE TABLE IF NOT EXISTS fax_incoming (   -- faxes that have not reached the inbox yet
    number       INTEGER PRIMARY KEY,       -- the log index at which it began
    call         TEXT NOT NULL UNIQUE,
    ended_ms     INTEGER,
    body         TEXT NOT NULL              -- JSON: its channel, its sender and the hashes of its pages
);

CREATE TABLE IF NOT EXISTS fax_ocr (        -- received faxes whose text is still to be recognised
    message      INTEGER PRIMARY KEY
);

CREATE TABLE IF NOT EXISTS fax_of_order (   -- conversations that are erased with a work order; since version 7
    conversation INTEGER PRIMARY KEY,
    order_number INTEGER NOT NULL           -- no client reads it: it would give a confidential requester away
);
CREATE INDEX IF NOT EXISTS fax_of_order_by_order ON fax_of_order (order_number);
