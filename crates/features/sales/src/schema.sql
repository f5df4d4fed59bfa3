-- Money is in hundredths.

CREATE TABLE IF NOT EXISTS sales_product (
    id           TEXT PRIMARY KEY NOT NULL,
    name         TEXT NOT NULL,
    category     TEXT,
    price        INTEGER NOT NULL,
    retired      INTEGER NOT NULL,
    sold         INTEGER NOT NULL,          -- units, net of returns and cancellations
    revenue      INTEGER NOT NULL           -- likewise
) WITHOUT ROWID;

CREATE TABLE IF NOT EXISTS sales_order (    -- the columns before `body` repeat it, for queries
    number       INTEGER PRIMARY KEY NOT NULL, -- of its work order
    customer     TEXT,                      -- the buyer's id; null after an erasure
    call         TEXT,
    at_ms        INTEGER NOT NULL,
    state        TEXT NOT NULL,
    counts       INTEGER NOT NULL,          -- 0: cancelled, or returned in full
    net          INTEGER NOT NULL,
    balance      INTEGER NOT NULL,          -- above 0: unpaid; below: a refund is due
    body         TEXT NOT NULL              -- JSON, as the API gives it
);
CREATE INDEX IF NOT EXISTS sales_order_by_customer ON sales_order (customer, counts, at_ms) WHERE customer IS NOT NULL;
CREATE INDEX IF NOT EXISTS sales_order_by_call ON sales_order (call) WHERE call IS NOT NULL;
CREATE INDEX IF NOT EXISTS sales_order_by_state ON sales_order (state);
CREATE INDEX IF NOT EXISTS sales_order_unsettled ON sales_order (number, balance) WHERE balance <> 0;

CREATE TABLE IF NOT EXISTS sales_value (    -- the totals of each customer's orders that count
    customer     TEXT PRIMARY KEY NOT NULL,
    last_ms      INTEGER NOT NULL,
    orders       INTEGER NOT NULL,
    money        INTEGER NOT NULL
) WITHOUT ROWID;

CREATE TABLE IF NOT EXISTS sales_item (     -- what each customer has bought and kept
    customer     TEXT NOT NULL,
    product      TEXT NOT NULL,
    quantity     INTEGER NOT NULL,
    money        INTEGER NOT NULL,
    PRIMARY KEY (customer, product)
) WITHOUT ROWID;

CREATE TABLE IF NOT EXISTS sales_thresholds ( -- empty: the defaults
    only         INTEGER PRIMARY KEY CHECK (only = 1),
    body         TEXT NOT NULL              -- JSON
);

CREATE TABLE IF NOT EXISTS sales_segment (  -- custom segments
    id           TEXT PRIMARY KEY NOT NULL,
    rule         TEXT NOT NULL              -- JSON
) WITHOUT ROWID;
