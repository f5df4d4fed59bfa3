-- Frozen: how version 5 summed up calls in `queue_sum` and `agent_sum`. A cluster has these triggers until it reaches version 6.
-- Where a row of one call is looked for, + keeps SQLite from going through all of a queue or an agent.

-- Entries into queues. Who was answered twice by the same queue has two, and all of the call is in both.
DROP VIEW IF EXISTS queue_entry;
CREATE VIEW queue_entry AS
SELECT call, number, queue, began_ms / 900000 AS quarter, came_to, ended_ms - began_ms AS wait_ms,
    iif(came_to = 'answered', coalesce((SELECT max(began_ms) / 900000 FROM segment AS earlier
        WHERE earlier.call = entry.call AND earlier.number < entry.number AND +earlier.kind = 'queue'
        AND +earlier.queue = entry.queue AND +earlier.came_to = 'answered'), -1), -1) AS since
FROM segment AS entry WHERE +kind = 'queue';

-- Known callers whom a queue's agents have answered, and who did not come to it again within 7 days.
DROP VIEW IF EXISTS helped_caller;
CREATE VIEW helped_caller AS
SELECT answered.queue, cdr.from_number AS number, cdr.ended_ms, cdr.call
FROM segment AS answered CROSS JOIN cdr ON cdr.call = answered.call
WHERE +answered.kind = 'queue' AND +answered.came_to = 'answered'
  AND cdr.direction = 'inbound' AND cdr.from_number NOT IN ('', 'anonymous')
  AND NOT EXISTS (SELECT 1 FROM cdr AS later CROSS JOIN segment AS again
                  ON again.call = later.call AND +again.kind = 'queue' AND +again.queue = answered.queue
                  WHERE later.from_number = cdr.from_number
                  AND later.arrived_ms >= cdr.ended_ms AND later.arrived_ms < cdr.ended_ms + 604800000);

-- Conversations of agents, and when they had begun to talk in the same call before.
DROP VIEW IF EXISTS talk;
CREATE VIEW talk AS
SELECT call, number, agent, began_ms / 900000 AS quarter,
    coalesce((SELECT max(began_ms) / 900000 FROM segment AS earlier WHERE earlier.call = one.call
        AND earlier.number < one.number AND +earlier.kind = 'talk' AND +earlier.agent = one.agent), -1)
    AS since
FROM segment AS one WHERE +kind = 'talk';

-- What an entry adds to the sums, by what is known of the call.
DROP VIEW IF EXISTS queue_part;
CREATE VIEW queue_part AS
SELECT entry.call, number, quarter, entry.queue, since, came_to = 'answered' AS answered,
    came_to = 'abandoned' AS abandoned, came_to = 'flowed-out' AS flowed_out,
    came_to = 'refused' AS refused, came_to = 'answered' AND entry.wait_ms <= 20000 AS in_time,
    came_to = 'abandoned' AND entry.wait_ms < 5000 AS short,
    iif(came_to = 'answered', entry.wait_ms, 0) AS wait_ms, entry.wait_ms AS longest_ms,
    iif(came_to = 'answered', coalesce((SELECT sum(ended_ms - began_ms) FROM segment AS talk
            WHERE talk.call = entry.call AND +kind = 'talk' AND +talk.queue = entry.queue), 0)
        + coalesce((SELECT sum(ended_ms - began_ms) FROM stint
            WHERE stint.call = entry.call AND +state = 'wrap-up' AND EXISTS (
                SELECT 1 FROM segment AS talk WHERE talk.call = entry.call AND +kind = 'talk'
                AND +talk.queue = entry.queue AND +talk.agent = stint.agent)), 0), 0) AS handled_ms,
    iif(came_to = 'answered', (SELECT count(*) FROM score
        WHERE score.call = entry.call AND +score.queue = entry.queue), 0) AS scores,
    iif(came_to = 'answered', coalesce((SELECT sum(score) FROM score
        WHERE score.call = entry.call AND +score.queue = entry.queue), 0), 0) AS score_total,
    came_to = 'answered' AND direction = 'inbound' AND from_number NOT IN ('', 'anonymous') AS known,
    came_to = 'answered' AND EXISTS (SELECT 1 FROM helped WHERE helped.queue = entry.queue
        AND helped.number = from_number AND helped.ended_ms = cdr.ended_ms
        AND helped.call = entry.call) AS helped
FROM queue_entry AS entry CROSS JOIN cdr ON cdr.call = entry.call;

CREATE TRIGGER IF NOT EXISTS queue_entered AFTER INSERT ON segment WHEN NEW.kind = 'queue' BEGIN
    INSERT OR IGNORE INTO call_by SELECT 'queue', NEW.queue, arrived_ms, call
        FROM cdr WHERE call = NEW.call;
    INSERT OR IGNORE INTO helped SELECT queue, number, ended_ms, call FROM helped_caller
        WHERE call = NEW.call AND +queue = NEW.queue AND NEW.came_to = 'answered';
    INSERT INTO queue_sum
    SELECT quarter, queue, since, 1, answered, abandoned, flowed_out, refused, in_time, short,
        wait_ms, longest_ms, handled_ms, scores, score_total, known, helped
    FROM queue_part WHERE call = NEW.call AND number = NEW.number
    ON CONFLICT DO UPDATE SET offered = offered + 1, answered = answered + excluded.answered,
        abandoned = abandoned + excluded.abandoned, flowed_out = flowed_out + excluded.flowed_out,
        refused = refused + excluded.refused, in_time = in_time + excluded.in_time,
        short = short + excluded.short, wait_ms = wait_ms + excluded.wait_ms,
        longest_ms = max(longest_ms, excluded.longest_ms),
        handled_ms = handled_ms + excluded.handled_ms, scores = scores + excluded.scores,
        score_total = score_total + excluded.score_total, known = known + excluded.known,
        helped = helped + excluded.helped;
END;

CREATE TRIGGER IF NOT EXISTS came_again AFTER INSERT ON segment
WHEN NEW.kind = 'queue' AND EXISTS (SELECT 1 FROM cdr CROSS JOIN helped
    ON helped.queue = NEW.queue AND helped.number = from_number
    AND helped.ended_ms <= arrived_ms AND helped.ended_ms > arrived_ms - 604800000
    WHERE cdr.call = NEW.call) BEGIN
    INSERT INTO queue_sum (quarter, queue, since)
    SELECT quarter, entry.queue, since FROM cdr CROSS JOIN helped
        ON helped.queue = NEW.queue AND helped.number = from_number
        AND helped.ended_ms <= arrived_ms AND helped.ended_ms > arrived_ms - 604800000
        CROSS JOIN queue_entry AS entry ON entry.call = helped.call AND +entry.queue = NEW.queue
        WHERE cdr.call = NEW.call AND +entry.came_to = 'answered'
    ON CONFLICT DO UPDATE SET helped = helped - 1;
    DELETE FROM helped WHERE queue = NEW.queue
        AND number = (SELECT from_number FROM cdr WHERE call = NEW.call)
        AND ended_ms <= (SELECT arrived_ms FROM cdr WHERE call = NEW.call)
        AND ended_ms > (SELECT arrived_ms - 604800000 FROM cdr WHERE call = NEW.call);
END;

CREATE TRIGGER IF NOT EXISTS talked AFTER INSERT ON segment WHEN NEW.kind = 'talk' BEGIN
    INSERT OR IGNORE INTO call_by SELECT 'agent', NEW.agent, arrived_ms, call
        FROM cdr WHERE call = NEW.call AND NEW.agent IS NOT NULL;
    INSERT INTO queue_sum (quarter, queue, since, handled_ms)
    SELECT quarter, queue, since, NEW.ended_ms - NEW.began_ms
        + coalesce((SELECT sum(ended_ms - began_ms) FROM stint
            WHERE call = NEW.call AND +agent = NEW.agent AND +state = 'wrap-up'
            AND NOT EXISTS (SELECT 1 FROM segment WHERE call = NEW.call AND number < NEW.number
                AND +kind = 'talk' AND +agent = NEW.agent AND +queue = NEW.queue)), 0)
        FROM queue_entry WHERE call = NEW.call AND +queue = NEW.queue AND +came_to = 'answered'
    ON CONFLICT DO UPDATE SET handled_ms = handled_ms + excluded.handled_ms;
    INSERT INTO agent_sum (quarter, agent, since, talks) SELECT quarter, agent, since, 1
        FROM talk WHERE call = NEW.call AND number = NEW.number AND NEW.agent IS NOT NULL
    ON CONFLICT DO UPDATE SET talks = talks + 1;
END;

CREATE TRIGGER IF NOT EXISTS wrapped_up AFTER INSERT ON stint WHEN NEW.state = 'wrap-up' BEGIN
    INSERT INTO queue_sum (quarter, queue, since, handled_ms)
    SELECT quarter, queue, since, NEW.ended_ms - NEW.began_ms FROM queue_entry AS entry
        WHERE call = NEW.call AND +came_to = 'answered' AND EXISTS (
            SELECT 1 FROM segment AS talk WHERE talk.call = NEW.call AND +talk.kind = 'talk'
            AND +talk.agent = NEW.agent AND +talk.queue = entry.queue)
    ON CONFLICT DO UPDATE SET handled_ms = handled_ms + excluded.handled_ms;
END;

-- An answer that is given again replaces the first.
CREATE TRIGGER IF NOT EXISTS score_replaced BEFORE INSERT ON score
WHEN EXISTS (SELECT 1 FROM score WHERE call = NEW.call AND question = NEW.question) BEGIN
    INSERT INTO queue_sum (quarter, queue, since, score_total)
    SELECT quarter, entry.queue, since, score FROM score CROSS JOIN queue_entry AS entry
        ON entry.call = NEW.call AND +entry.queue = score.queue AND +came_to = 'answered'
        WHERE score.call = NEW.call AND question = NEW.question
    ON CONFLICT DO UPDATE SET scores = scores - 1, score_total = score_total - excluded.score_total;
    INSERT INTO agent_sum (quarter, agent, since, score_total)
    SELECT at_ms / 900000, agent, -1, score FROM score
        WHERE call = NEW.call AND question = NEW.question AND agent IS NOT NULL
    ON CONFLICT DO UPDATE SET scores = scores - 1, score_total = score_total - excluded.score_total;
END;

CREATE TRIGGER IF NOT EXISTS score_given AFTER INSERT ON score BEGIN
    INSERT INTO queue_sum (quarter, queue, since) SELECT quarter, queue, since FROM queue_entry
        WHERE call = NEW.call AND +queue = NEW.queue AND +came_to = 'answered'
    ON CONFLICT DO UPDATE SET scores = scores + 1, score_total = score_total + NEW.score;
    INSERT INTO agent_sum (quarter, agent, since, scores, score_total)
    SELECT NEW.at_ms / 900000, NEW.agent, -1, 1, NEW.score WHERE NEW.agent IS NOT NULL
    ON CONFLICT DO UPDATE SET scores = scores + 1, score_total = score_total + NEW.score;
END;
