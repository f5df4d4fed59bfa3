CREATE TABLE IF NOT EXISTS api_key (
    number        INTEGER PRIMARY KEY NOT NULL,  -- the log index of its creation
    name          TEXT NOT NULL UNIQUE,
    hash          TEXT NOT NULL UNIQUE,          -- SHA-256 of the secret, which is random
    key           TEXT NOT NULL,                 -- JSON
    last_used_ms  INTEGER,
    owner_removed INTEGER NOT NULL
);
