CREATE TABLE IF NOT EXISTS backup_node (
    node    INTEGER PRIMARY KEY NOT NULL,
    status  TEXT NOT NULL  -- JSON
);

CREATE TABLE IF NOT EXISTS backup_listed (
    node    INTEGER NOT NULL,
    made_ms INTEGER NOT NULL,
    place   TEXT NOT NULL,
    backup  TEXT NOT NULL,  -- JSON
    PRIMARY KEY (node, made_ms)
) WITHOUT ROWID;
