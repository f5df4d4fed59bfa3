-- Sums up the latest rows of records that lack what is in sums.sql: those of an earlier build.

INSERT INTO summed SELECT 1, coalesce((SELECT (arrived_ms / 900000 + 1) * 900000 FROM cdr
    ORDER BY arrived_ms DESC LIMIT 1 OFFSET 200000), 0);

CREATE TEMP TABLE entered AS SELECT call, number, queue FROM segment INDEXED BY segment_by_time
WHERE kind = 'queue' AND began_ms >= (SELECT from_ms FROM summed);

INSERT INTO helped SELECT DISTINCT one.queue, one.number, ended_ms, one.call
FROM entered CROSS JOIN helped_caller AS one ON one.call = entered.call AND +one.queue = entered.queue;

INSERT INTO queue_sum
SELECT quarter, queue, since, count(*), sum(answered), sum(abandoned), sum(flowed_out), sum(refused),
    sum(in_time), sum(short), sum(wait_ms), max(longest_ms), sum(handled_ms), sum(scores),
    sum(score_total), sum(known), sum(helped)
FROM entered CROSS JOIN queue_part USING (call, number, queue) GROUP BY quarter, queue, since;

DROP TABLE entered;

INSERT INTO agent_sum (quarter, agent, since, stints, talk_ms, hold_ms, wrap_up_ms, available_ms, not_ready_ms)
WITH RECURSIVE later (quarter, agent, state, ended_ms) AS (
    SELECT began_ms / 900000 + 1, agent, state, ended_ms FROM stint
    WHERE ended_ms > (SELECT from_ms FROM summed) AND ended_ms > (began_ms / 900000 + 1) * 900000
    UNION ALL
    SELECT quarter + 1, agent, state, ended_ms FROM later WHERE (quarter + 1) * 900000 < ended_ms),
part (quarter, agent, state, ms) AS (
    SELECT began_ms / 900000, agent, state,
        min(ended_ms, (began_ms / 900000 + 1) * 900000) - began_ms
    FROM stint WHERE ended_ms > (SELECT from_ms FROM summed) UNION ALL
    SELECT quarter, agent, state, min(ended_ms - quarter * 900000, 900000) FROM later)
SELECT quarter, agent, -1, count(*), sum(iif(state IN ('talking', 'held'), ms, 0)),
    sum(iif(state = 'held', ms, 0)), sum(iif(state = 'wrap-up', ms, 0)),
    sum(iif(state IN ('ready', 'reserved', 'ringing'), ms, 0)), sum(iif(state = 'not-ready', ms, 0))
FROM part GROUP BY quarter, agent;

INSERT INTO agent_sum (quarter, agent, since, talks) SELECT quarter, agent, since, count(*)
FROM (SELECT call, number FROM segment INDEXED BY segment_by_time
      WHERE kind = 'talk' AND began_ms >= (SELECT from_ms FROM summed))
CROSS JOIN talk USING (call, number) WHERE agent IS NOT NULL GROUP BY quarter, agent, since
ON CONFLICT DO UPDATE SET talks = excluded.talks;
INSERT INTO agent_sum (quarter, agent, since, scores, score_total)
SELECT at_ms / 900000, agent, -1, count(*), sum(score) FROM score
WHERE at_ms >= (SELECT from_ms FROM summed) AND agent IS NOT NULL GROUP BY at_ms / 900000, agent
ON CONFLICT DO UPDATE SET scores = excluded.scores, score_total = excluded.score_total;

INSERT INTO call_by
SELECT 'agent', agent, arrived_ms, call FROM cdr
WHERE arrived_ms >= (SELECT from_ms FROM summed) AND agent IS NOT NULL ORDER BY agent, arrived_ms;
INSERT OR IGNORE INTO call_by
SELECT iif(kind = 'talk', 'agent', 'queue'), iif(kind = 'talk', segment.agent, segment.queue),
    arrived_ms, call
FROM cdr CROSS JOIN segment USING (call) WHERE arrived_ms >= (SELECT from_ms FROM summed)
AND (+kind = 'queue' OR +kind = 'talk' AND segment.agent IS NOT NULL) ORDER BY 1, 2, 3;
INSERT INTO call_by
SELECT 'disposition', disposition, arrived_ms, call FROM cdr CROSS JOIN disposition AS said USING (call)
WHERE arrived_ms >= (SELECT from_ms FROM summed)
AND said.log_index = (SELECT max(log_index) FROM disposition WHERE disposition.call = cdr.call)
ORDER BY disposition, arrived_ms;
