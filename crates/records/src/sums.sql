-- Indexes of the rows of schema.sql: the time that agents spent in each state, and calls by what people look for. Triggers keep
-- them. What is there already stays, so drop a table or a trigger before you change it. A quarter is a Unix time ÷ 900,000 ms.
-- Only versions below 6 write `queue_sum`, and the talks and scores in `agent_sum`.

CREATE TABLE IF NOT EXISTS summed (
    only          INTEGER PRIMARY KEY CHECK (only = 1),
    from_ms       INTEGER NOT NULL          -- what is here is whole from then on: 0, or later in a large file of an earlier build
);

CREATE TABLE IF NOT EXISTS queue_sum (      -- entries into queues
    quarter       INTEGER NOT NULL,         -- in which they entered
    queue         TEXT NOT NULL,
    since         INTEGER NOT NULL,         -- when the queue's agents had answered the same calls before; -1: never
    offered       INTEGER NOT NULL DEFAULT 0,
    answered      INTEGER NOT NULL DEFAULT 0,
    abandoned     INTEGER NOT NULL DEFAULT 0,
    flowed_out    INTEGER NOT NULL DEFAULT 0,
    refused       INTEGER NOT NULL DEFAULT 0,
    in_time       INTEGER NOT NULL DEFAULT 0,     -- answered within 20 s
    short         INTEGER NOT NULL DEFAULT 0,     -- abandoned before 5 s were over
    wait_ms       INTEGER NOT NULL DEFAULT 0,     -- of the answered
    longest_ms    INTEGER NOT NULL DEFAULT 0,
    handled_ms    INTEGER NOT NULL DEFAULT 0,     -- this and what follows is of calls: it counts if since is before the interval
    scores        INTEGER NOT NULL DEFAULT 0,
    score_total   INTEGER NOT NULL DEFAULT 0,
    known         INTEGER NOT NULL DEFAULT 0,
    helped        INTEGER NOT NULL DEFAULT 0,     -- of the known, those who did not come again within 7 days
    PRIMARY KEY (quarter, queue, since)
) WITHOUT ROWID;

CREATE TABLE IF NOT EXISTS helped (         -- known callers who were answered and did not come again within 7 days
    queue         TEXT NOT NULL,
    number        TEXT NOT NULL,
    ended_ms      INTEGER NOT NULL,
    call          TEXT NOT NULL,
    PRIMARY KEY (queue, number, ended_ms, call)
) WITHOUT ROWID;

CREATE TABLE IF NOT EXISTS agent_sum (      -- what agents did
    quarter       INTEGER NOT NULL,
    agent         TEXT NOT NULL,
    since         INTEGER NOT NULL,         -- when they began to talk in the same calls before; -1: never
    stints        INTEGER NOT NULL DEFAULT 0,     -- states in which they were, at least for a part of it
    talk_ms       INTEGER NOT NULL DEFAULT 0,
    hold_ms       INTEGER NOT NULL DEFAULT 0,
    wrap_up_ms    INTEGER NOT NULL DEFAULT 0,
    available_ms  INTEGER NOT NULL DEFAULT 0,
    not_ready_ms  INTEGER NOT NULL DEFAULT 0,
    talks         INTEGER NOT NULL DEFAULT 0,     -- counts if since is before the interval
    scores        INTEGER NOT NULL DEFAULT 0,
    score_total   INTEGER NOT NULL DEFAULT 0,
    PRIMARY KEY (quarter, agent, since)
) WITHOUT ROWID;

CREATE TABLE IF NOT EXISTS call_by (        -- where searches begin
    what          TEXT NOT NULL,            -- agent, queue, disposition (the last one)
    name          TEXT NOT NULL,
    arrived_ms    INTEGER NOT NULL,
    call          TEXT NOT NULL,
    PRIMARY KEY (what, name, arrived_ms, call)
) WITHOUT ROWID;

-- So many milliseconds in a state: nothing is in this view, and what is inserted there is added to the sums.
CREATE VIEW IF NOT EXISTS count_state AS
SELECT 0 AS quarter, agent, state, 0 AS ms FROM stint WHERE 0;
CREATE TRIGGER IF NOT EXISTS count_state INSTEAD OF INSERT ON count_state BEGIN
    INSERT INTO agent_sum
        (quarter, agent, since, stints, talk_ms, hold_ms, wrap_up_ms, available_ms, not_ready_ms)
    VALUES (NEW.quarter, NEW.agent, -1, 1, iif(NEW.state IN ('talking', 'held'), NEW.ms, 0),
        iif(NEW.state = 'held', NEW.ms, 0), iif(NEW.state = 'wrap-up', NEW.ms, 0),
        iif(NEW.state IN ('ready', 'reserved', 'ringing'), NEW.ms, 0),
        iif(NEW.state = 'not-ready', NEW.ms, 0))
    ON CONFLICT DO UPDATE SET stints = stints + 1, talk_ms = talk_ms + excluded.talk_ms,
        hold_ms = hold_ms + excluded.hold_ms, wrap_up_ms = wrap_up_ms + excluded.wrap_up_ms,
        available_ms = available_ms + excluded.available_ms,
        not_ready_ms = not_ready_ms + excluded.not_ready_ms;
END;

-- The triggers of the tables. They need no table in between, which would cost more than all the rest.

CREATE TRIGGER IF NOT EXISTS call_ended AFTER INSERT ON cdr BEGIN
    INSERT OR IGNORE INTO call_by SELECT 'agent', NEW.agent, NEW.arrived_ms, NEW.call
        WHERE NEW.agent IS NOT NULL;
    INSERT OR IGNORE INTO call_by SELECT 'disposition', disposition, NEW.arrived_ms, NEW.call
        FROM disposition WHERE call = NEW.call ORDER BY log_index DESC LIMIT 1;
END;

CREATE TRIGGER IF NOT EXISTS state_left AFTER INSERT ON stint BEGIN
    INSERT INTO count_state VALUES (NEW.began_ms / 900000, NEW.agent, NEW.state,
        min(NEW.ended_ms, (NEW.began_ms / 900000 + 1) * 900000) - NEW.began_ms);
END;
CREATE TRIGGER IF NOT EXISTS state_left_later AFTER INSERT ON stint
WHEN NEW.ended_ms > (NEW.began_ms / 900000 + 1) * 900000 BEGIN
    INSERT INTO count_state
    WITH RECURSIVE later (quarter) AS (
        SELECT NEW.began_ms / 900000 + 1 UNION ALL
        SELECT quarter + 1 FROM later WHERE (quarter + 1) * 900000 < NEW.ended_ms)
    SELECT quarter, NEW.agent, NEW.state, min(NEW.ended_ms - quarter * 900000, 900000) FROM later;
END;

CREATE TRIGGER IF NOT EXISTS disposition_given AFTER INSERT ON disposition BEGIN
    DELETE FROM call_by WHERE what = 'disposition' AND call = NEW.call
        AND name = (SELECT disposition FROM disposition WHERE call = NEW.call
            AND log_index <> NEW.log_index ORDER BY log_index DESC LIMIT 1)
        AND arrived_ms = (SELECT arrived_ms FROM cdr WHERE call = NEW.call);
    INSERT INTO call_by SELECT 'disposition', (SELECT disposition FROM disposition
            WHERE call = NEW.call ORDER BY log_index DESC LIMIT 1), arrived_ms, call
        FROM cdr WHERE call = NEW.call;
END;
