-- What version 6 of the tables adds. Made when the cluster agrees on version 4 of what is replicated.

CREATE TABLE agreed (                       -- in which version `whole` columns are written
    version      INTEGER PRIMARY KEY NOT NULL,
    log_index    INTEGER NOT NULL           -- rows from here on are of this version
);
INSERT INTO agreed VALUES (3, 0);

CREATE TABLE expired (                      -- what retention has deleted
    only         INTEGER PRIMARY KEY CHECK (only = 1),
    before_ms    INTEGER NOT NULL,          -- no row from then on
    log_index    INTEGER NOT NULL,          -- no row behind this place in the log
    calls        INTEGER NOT NULL
);
INSERT INTO expired VALUES (1, 0, 0, 0);

CREATE INDEX forced_by_time ON forced (at_ms);
