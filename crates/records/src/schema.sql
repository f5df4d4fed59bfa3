-- Columns are documented in docs/reference/records.md. This is version 5, which is released: a change is a step of RISES in schema.rs.

CREATE TABLE IF NOT EXISTS cdr (
    call         TEXT PRIMARY KEY NOT NULL, -- the call's id
    log_index    INTEGER NOT NULL,          -- where in the log the call ended
    direction    TEXT NOT NULL,             -- inbound, outbound
    from_number  TEXT NOT NULL,
    from_name    TEXT,
    to_number    TEXT NOT NULL,
    flow         TEXT,
    queue        TEXT,
    agent        TEXT,
    arrived_ms   INTEGER NOT NULL,          -- Unix time, milliseconds
    answered_ms  INTEGER,
    ended_ms     INTEGER NOT NULL,
    wait_ms      INTEGER NOT NULL,
    ring_ms      INTEGER NOT NULL,          -- an agent, a target or a trunk was rung
    talk_ms      INTEGER NOT NULL,
    hold_ms      INTEGER NOT NULL,
    outcome      TEXT NOT NULL,             -- answered, abandoned, rejected, …
    ended_by     TEXT NOT NULL,             -- caller, agent, called, system
    cause        TEXT NOT NULL,
    sip_status   INTEGER,
    recording    TEXT,
    redirects    INTEGER NOT NULL,
    trunk        TEXT,
    transfers    INTEGER NOT NULL,
    parties      INTEGER NOT NULL,          -- of its largest conversation; above 2 in a conference
    node         INTEGER NOT NULL,          -- the node that owned the call at its end
    takeovers    INTEGER NOT NULL,
    variables    TEXT NOT NULL,             -- JSON object
    whole        BLOB NOT NULL              -- the record in the node's own encoding
) WITHOUT ROWID;
CREATE INDEX IF NOT EXISTS cdr_by_arrival ON cdr (arrived_ms, call);
CREATE INDEX IF NOT EXISTS cdr_by_caller ON cdr (from_number, arrived_ms);
CREATE INDEX IF NOT EXISTS cdr_by_called ON cdr (to_number, arrived_ms);
CREATE INDEX IF NOT EXISTS cdr_by_called_end ON cdr (substr(to_number, -4), arrived_ms)
    WHERE direction = 'outbound';
CREATE INDEX IF NOT EXISTS cdr_unanswered ON cdr (outcome, arrived_ms) WHERE outcome <> 'answered';
CREATE INDEX IF NOT EXISTS cdr_transferred ON cdr (arrived_ms) WHERE transfers > 0;
CREATE INDEX IF NOT EXISTS cdr_recorded ON cdr (arrived_ms) WHERE recording IS NOT NULL;

CREATE TABLE IF NOT EXISTS segment (
    call         TEXT NOT NULL,
    number       INTEGER NOT NULL,          -- in the order of time, from 0
    kind         TEXT NOT NULL,             -- ivr, queue, ringing, talk, park, echo
    flow         TEXT,
    queue        TEXT,                      -- the queue; of a conversation, the one before it
    agent        TEXT,
    began_ms     INTEGER NOT NULL,
    ended_ms     INTEGER NOT NULL,
    held_ms      INTEGER NOT NULL,
    rang_ms      INTEGER NOT NULL,
    came_to      TEXT NOT NULL,             -- answered, abandoned, flowed-out, refused, ended
    PRIMARY KEY (call, number)
) WITHOUT ROWID;
CREATE INDEX IF NOT EXISTS segment_by_queue ON segment (queue, began_ms);
CREATE INDEX IF NOT EXISTS segment_by_agent ON segment (agent, began_ms);
CREATE INDEX IF NOT EXISTS segment_by_time ON segment (kind, began_ms, came_to);

CREATE TABLE IF NOT EXISTS stint (
    log_index    INTEGER NOT NULL,
    agent        TEXT NOT NULL,
    state        TEXT NOT NULL,             -- ready, not-ready, reserved, ringing, talking, …
    reason       TEXT,                      -- of not-ready
    call         TEXT,                      -- of reserved, ringing, talking, held, wrap-up
    began_ms     INTEGER NOT NULL,
    ended_ms     INTEGER NOT NULL
);
CREATE INDEX IF NOT EXISTS stint_by_agent ON stint (agent, began_ms);
CREATE INDEX IF NOT EXISTS stint_by_call ON stint (call);
CREATE INDEX IF NOT EXISTS stint_by_end ON stint (ended_ms);

CREATE TABLE IF NOT EXISTS disposition (
    log_index    INTEGER PRIMARY KEY NOT NULL,
    call         TEXT NOT NULL,
    agent        TEXT NOT NULL,
    queue        TEXT,
    disposition  TEXT NOT NULL,
    note         TEXT,
    at_ms        INTEGER NOT NULL
);
CREATE INDEX IF NOT EXISTS disposition_by_call ON disposition (call);

CREATE TABLE IF NOT EXISTS score (          -- what callers think of calls
    call         TEXT NOT NULL,
    question     TEXT NOT NULL,
    log_index    INTEGER NOT NULL,
    queue        TEXT,                      -- the last of the call when the score was given
    agent        TEXT,                      -- who talked last then
    score        INTEGER NOT NULL,          -- 0 to 10
    at_ms        INTEGER NOT NULL,
    PRIMARY KEY (call, question)
) WITHOUT ROWID;
CREATE INDEX IF NOT EXISTS score_by_agent ON score (agent, at_ms);
CREATE INDEX IF NOT EXISTS score_by_value ON score (score);

CREATE TABLE IF NOT EXISTS message (        -- what callers left for the agents of queues
    recording    TEXT PRIMARY KEY NOT NULL,
    log_index    INTEGER NOT NULL,
    call         TEXT NOT NULL,
    queue        TEXT NOT NULL,
    number       TEXT NOT NULL,
    name         TEXT,
    left_ms      INTEGER NOT NULL,
    length_ms    INTEGER NOT NULL,
    handled_ms   INTEGER,                   -- null: it waits
    handled_by   TEXT
) WITHOUT ROWID;
CREATE INDEX IF NOT EXISTS message_by_time ON message (left_ms, recording);
CREATE INDEX IF NOT EXISTS message_by_call ON message (call);
CREATE INDEX IF NOT EXISTS message_by_number ON message (number);
CREATE INDEX IF NOT EXISTS message_waiting ON message (left_ms, recording)
    WHERE handled_ms IS NULL;
CREATE TABLE IF NOT EXISTS recording (     -- one row per recording, also when it is deleted
    recording     TEXT PRIMARY KEY NOT NULL,
    call          TEXT NOT NULL,            -- empty if it had no record when it was deleted
    ended_ms      INTEGER NOT NULL,         -- when the call ended
    deleted_ms    INTEGER,                  -- null: it is there
    deleted_index INTEGER                   -- where in the log it was deleted
) WITHOUT ROWID;
CREATE INDEX IF NOT EXISTS recording_by_call ON recording (call);
CREATE INDEX IF NOT EXISTS recording_by_end ON recording (ended_ms, recording)
    WHERE deleted_ms IS NULL;
CREATE INDEX IF NOT EXISTS recording_by_deletion ON recording (deleted_index)
    WHERE deleted_index IS NOT NULL;

CREATE TABLE IF NOT EXISTS access (        -- who did what with which recording
    log_index    INTEGER NOT NULL,
    recording    TEXT NOT NULL,             -- empty for lists
    at_ms        INTEGER NOT NULL,
    agent        TEXT,                      -- null: a rule of the centre
    address      TEXT NOT NULL,             -- where it was asked from; empty if nowhere
    action       TEXT NOT NULL,             -- listen, download, list, hold, release, delete
    refused      INTEGER NOT NULL,          -- 1: they were not let
    detail       TEXT NOT NULL,             -- the format, the question, the reason or the rule
    PRIMARY KEY (log_index, recording)
) WITHOUT ROWID;
CREATE INDEX IF NOT EXISTS access_by_time ON access (at_ms);
CREATE INDEX IF NOT EXISTS access_by_recording ON access (recording, log_index);
CREATE INDEX IF NOT EXISTS access_by_agent ON access (agent, log_index);

CREATE TABLE IF NOT EXISTS forced ( -- what supervisors did to others' states
    log_index    INTEGER PRIMARY KEY NOT NULL,
    at_ms        INTEGER NOT NULL,
    agent        TEXT NOT NULL,
    by_agent     TEXT NOT NULL,
    state        TEXT NOT NULL,             -- ready, not-ready, logged-out
    reason       TEXT                       -- of not-ready
);

CREATE TABLE IF NOT EXISTS timelines (
    call         TEXT PRIMARY KEY NOT NULL,
    log_index    INTEGER NOT NULL,          -- where in the log the call ended
    notes        TEXT NOT NULL,             -- JSON array of [Unix milliseconds, log index, words]
    dropped      INTEGER NOT NULL,          -- notes that were dropped from the middle
    whole        BLOB NOT NULL              -- the timeline in the node's own encoding
) WITHOUT ROWID;

CREATE TABLE IF NOT EXISTS doubles (        -- second records of a call: always empty
    log_index    INTEGER NOT NULL,
    call         TEXT NOT NULL,
    whole        BLOB NOT NULL
);

CREATE TABLE IF NOT EXISTS unread (         -- rows that this build could not read, kept whole
    log_index    INTEGER NOT NULL,
    row          BLOB NOT NULL
);

CREATE TABLE IF NOT EXISTS revision ( -- configurations that were published at the desk
    revision     INTEGER PRIMARY KEY NOT NULL, -- where in the log
    at_ms        INTEGER NOT NULL,
    agent        TEXT NOT NULL,
    note         TEXT NOT NULL,
    text         TEXT NOT NULL,             -- without passwords; empty: the nodes' files hold again
    flows        TEXT NOT NULL              -- a JSON object: name and text
);

CREATE TABLE IF NOT EXISTS object_version ( -- each version of each person, queue, trunk, flow and so on
    kind         TEXT NOT NULL,
    id           TEXT NOT NULL,
    version      INTEGER NOT NULL,          -- the revision that made it
    at_ms        INTEGER NOT NULL,
    agent        TEXT NOT NULL,
    position     INTEGER NOT NULL,
    is_archived  INTEGER NOT NULL,
    body         TEXT NOT NULL,             -- TOML without secrets
    PRIMARY KEY (kind, id, version)
) WITHOUT ROWID;

CREATE TABLE IF NOT EXISTS prompt ( -- recorded prompts that were uploaded
    name         TEXT PRIMARY KEY NOT NULL,
    log_index    INTEGER NOT NULL,
    at_ms        INTEGER NOT NULL,
    agent        TEXT NOT NULL,
    file         BLOB NOT NULL              -- WAV
);

-- Callers who waited in a queue and were not served by anybody of us since. Who is called back is
-- dialled with a prefix, or without the country: then the ends of the numbers are the same.
DROP VIEW IF EXISTS callback;
CREATE VIEW callback AS
SELECT lost.call, cdr.from_number, cdr.from_name, lost.queue,
       lost.began_ms AS entered_ms, lost.ended_ms AS left_ms,
       lost.ended_ms - lost.began_ms AS waited_ms,
       CASE WHEN lost.came_to = 'abandoned' THEN 'abandoned'
            WHEN cdr.outcome = 'not-reached' THEN 'not-reached' ELSE 'congested' END AS why
FROM segment AS lost JOIN cdr USING (call)
WHERE lost.kind = 'queue' AND lost.came_to IN ('abandoned', 'refused')
  AND cdr.direction = 'inbound'
  AND cdr.from_number NOT IN ('', 'anonymous')
  AND NOT EXISTS (SELECT 1 FROM cdr AS later WHERE later.from_number = cdr.from_number
                  AND later.arrived_ms >= lost.ended_ms AND later.outcome = 'answered')
  AND NOT EXISTS (SELECT 1 FROM cdr AS later
                  WHERE substr(later.to_number, -4) = substr(cdr.from_number, -4)
                  AND (substr(later.to_number, -8) = substr(cdr.from_number, -8)
                       OR substr(later.to_number, -length(cdr.from_number)) = cdr.from_number)
                  AND later.direction = 'outbound'
                  AND later.arrived_ms >= lost.ended_ms AND later.outcome = 'answered');
