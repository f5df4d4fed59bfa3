-- Frozen: how version 5 did what is now done by `subscriber.rs`. A cluster has these triggers until it reaches version 6.
-- Inserting into a view here calls a procedure.

-- Adds a contact to the sums, or takes it away.
CREATE VIEW IF NOT EXISTS contact_add AS SELECT 1 AS sign, * FROM contact WHERE 0;
CREATE TRIGGER IF NOT EXISTS contact_add INSTEAD OF INSERT ON contact_add BEGIN
    INSERT INTO contact_sum
    SELECT detail, span_ms, iif(detail > 0, new.agent, ''), new.at_ms - new.at_ms % span_ms, iif(detail > 0, new.joined_ms, 0),
        new.channel, new.queue, iif(detail = 1, '', new.unit), iif(detail = 2, new.outcome, ''), iif(detail = 2, new.result, ''), new.kind,
        new.sign * new.contacts, new.sign * new.handled, new.sign * new.lost, new.sign * new.waits, new.sign * new.wait_ms,
        new.sign * new.talks, new.sign * new.talk_ms, new.sign * new.timed, new.sign * new.in_time, new.sign * new.rated,
        new.sign * new.rating, new.sign * new.reviewed, new.sign * new.score, new.sign * new.flagged
    FROM contact_tier WHERE true
    ON CONFLICT DO UPDATE SET
        contacts = contacts + excluded.contacts, handled = handled + excluded.handled, lost = lost + excluded.lost,
        waits = waits + excluded.waits, wait_ms = wait_ms + excluded.wait_ms, talks = talks + excluded.talks,
        talk_ms = talk_ms + excluded.talk_ms, timed = timed + excluded.timed, in_time = in_time + excluded.in_time,
        rated = rated + excluded.rated, rating = rating + excluded.rating, reviewed = reviewed + excluded.reviewed,
        score = score + excluded.score, flagged = flagged + excluded.flagged;
END;
CREATE TRIGGER IF NOT EXISTS contact_sum_emptied AFTER UPDATE ON contact_sum WHEN new.contacts = 0 BEGIN
    DELETE FROM contact_sum WHERE (detail, span_ms, agent, at_ms, joined_ms, channel, queue, unit, outcome, result) = (
        new.detail, new.span_ms, new.agent, new.at_ms, new.joined_ms, new.channel, new.queue, new.unit, new.outcome, new.result);
END;
CREATE TRIGGER IF NOT EXISTS contact_inserted AFTER INSERT ON contact BEGIN
    INSERT INTO contact_add SELECT 1, * FROM contact WHERE at_ms = new.at_ms AND source = new.source AND id = new.id;
END;
CREATE TRIGGER IF NOT EXISTS contact_deleted BEFORE DELETE ON contact BEGIN
    INSERT INTO contact_add SELECT -1, * FROM contact WHERE at_ms = old.at_ms AND source = old.source AND id = old.id;
END;

-- Writes a contact if it has changed, or removes it if `contacts` is 0.
CREATE VIEW IF NOT EXISTS contact_put AS SELECT * FROM contact WHERE 0;
CREATE TRIGGER IF NOT EXISTS contact_put INSTEAD OF INSERT ON contact_put BEGIN
    DELETE FROM contact WHERE at_ms = new.at_ms AND source = new.source AND id = new.id AND (
        kind, channel, queue, agent, outcome, result, unit, area, contacts, handled, lost, waits, wait_ms, talks, talk_ms,
        timed, in_time, rated, rating, reviewed, score, flagged, is_confidential, fields) <> (
        new.kind, new.channel, new.queue, new.agent, new.outcome, new.result, new.unit, new.area, new.contacts, new.handled,
        new.lost, new.waits, new.wait_ms, new.talks, new.talk_ms, new.timed, new.in_time, new.rated, new.rating, new.reviewed,
        new.score, new.flagged, new.is_confidential, new.fields);
    INSERT INTO contact SELECT
        new.at_ms, new.source, new.id, new.kind, new.channel, new.queue, new.agent, new.outcome, new.result, new.unit,
        new.area, new.contacts, new.handled, new.lost, new.waits, new.wait_ms, new.talks, new.talk_ms, new.timed, new.in_time,
        new.rated, new.rating, new.reviewed, new.score, new.flagged, new.joined_ms, new.is_confidential, new.fields
    WHERE new.contacts AND NOT EXISTS (SELECT 1 FROM contact WHERE at_ms = new.at_ms AND source = new.source AND id = new.id);
END;

-- The same, with its agent's team and what quality inspection says of it.
CREATE VIEW IF NOT EXISTS contact_judge AS SELECT
    at_ms, source, id, kind, channel, queue, agent, outcome, result, unit, area, contacts, handled, lost, waits, wait_ms,
    talks, talk_ms, timed, in_time, rated, rating, is_confidential, fields
FROM contact WHERE 0;
CREATE TRIGGER IF NOT EXISTS contact_judge INSTEAD OF INSERT ON contact_judge BEGIN
    INSERT INTO contact_put SELECT
        new.at_ms, new.source, new.id, new.kind, new.channel, new.queue, new.agent, new.outcome, new.result, new.unit,
        new.area, new.contacts, new.handled, new.lost, new.waits, new.wait_ms, new.talks, new.talk_ms, new.timed, new.in_time,
        new.rated, new.rating,
        count(score) > 0, CAST(round(10 * coalesce(avg(score), 0)) AS INTEGER),
        EXISTS (SELECT 1 FROM quality_finding WHERE kind = new.source AND contact = new.id AND +state IN ('open', 'confirmed')),
        (SELECT coalesce(max(since_ms), 0) FROM team_member WHERE person = new.agent AND since_ms <= new.at_ms),
        new.is_confidential, new.fields
    FROM quality_review WHERE kind = new.source AND contact = new.id AND NOT is_calibration;
END;

-- Reads a contact from the rows of its feature.
CREATE VIEW IF NOT EXISTS contact_refresh AS SELECT '' AS source, '' AS id WHERE 0;
CREATE TRIGGER IF NOT EXISTS contact_refresh_call INSTEAD OF INSERT ON contact_refresh
WHEN new.source = 'call' AND EXISTS (SELECT 1 FROM contact_counting) BEGIN
    INSERT INTO contact_judge
    SELECT arrived_ms, 'call', call, iif(campaign IS NULL, 'call', 'campaign'), coalesce('campaign:' || campaign, 'call:' || direction),
        coalesce(queue, ''), coalesce(agent, ''), outcome, coalesce(result, ''), '', '',
        1, is_handled, is_lost, is_queued AND is_handled, (is_queued AND is_handled) * wait_ms, is_handled, is_handled * talk_ms,
        is_queued AND NOT (outcome = 'abandoned' AND wait_ms < 5000), is_queued AND is_handled AND wait_ms <= 20000,
        rating NOT NULL, coalesce(rating, 0), 0, fields
    FROM (SELECT cdr.call, arrived_ms, direction, queue, cdr.agent, cdr.outcome, wait_ms, cdr.talk_ms, campaign,
            coalesce(answers, variables) AS fields,
            cdr.outcome = 'answered' AND cdr.agent NOT NULL AS is_handled,
            coalesce(abandoned, direction = 'inbound' AND cdr.outcome IN ('abandoned', 'queue-full', 'waited-too-long')) AS is_lost,
            direction = 'inbound' AND queue NOT NULL AND campaign IS NULL AS is_queued,
            coalesce(result, (SELECT disposition FROM disposition WHERE call = cdr.call ORDER BY log_index DESC LIMIT 1)) AS result,
            (SELECT 10 * sum(score) / count(*) FROM score WHERE call = cdr.call) AS rating
          FROM cdr LEFT JOIN campaign_attempt USING (call) WHERE cdr.call = new.id
            AND coalesce(cdr.flow, '') NOT GLOB 'fax:*' -- A fax counts as a conversation.
          LIMIT 1);
END;
CREATE TRIGGER IF NOT EXISTS contact_refresh_conversation INSTEAD OF INSERT ON contact_refresh
WHEN new.source = 'conversation' AND EXISTS (SELECT 1 FROM contact_counting) BEGIN
    INSERT INTO contact_judge
    SELECT began_ms, 'conversation', CAST(number AS TEXT), 'conversation', 'conversation:' || channel,
        coalesce(queue, ''), coalesce(agent, ''), iif(state = 'closed', 'closed', 'open'), coalesce(body ->> 'result', ''), '', '',
        merged_into IS NULL AND body ->> 'is_spam' IS NULL
            AND EXISTS (SELECT 1 FROM said WHERE conversation = its.number AND who IN ('customer', 'agent')),
        answered_ms NOT NULL, state = 'closed' AND queue NOT NULL AND answered_ms IS NULL,
        answered_ms NOT NULL, coalesce(answered_ms - began_ms, 0), 0, 0,
        is_late IS 1 OR is_late IS 0 AND state = 'closed', is_late IS 0 AND state = 'closed',
        body ->> 'rating' NOT NULL, coalesce(25 * ((body ->> 'rating') - 1), 0), 0, coalesce(body -> 'data', '{}')
    FROM (SELECT *, body ->> '$.service.is_answer_late' OR body ->> '$.service.is_resolution_late' AS is_late
          FROM conversation WHERE number = CAST(new.id AS INTEGER)) AS its;
END;
CREATE TRIGGER IF NOT EXISTS contact_refresh_order INSTEAD OF INSERT ON contact_refresh
WHEN new.source = 'order' AND EXISTS (SELECT 1 FROM contact_counting) BEGIN
    INSERT INTO contact_judge
    SELECT opened_ms, 'order', CAST(number AS TEXT), 'order', 'order:' || type,
        '', coalesce(body ->> 'opened_by', handler, ''), coalesce(ending, 'open'), '', coalesce(unit, ''), coalesce(area, ''),
        1, answered_ms NOT NULL, 0, answered_ms NOT NULL, coalesce(answered_ms - opened_ms, 0), 0, 0,
        answered_ms NOT NULL, coalesce(answered_ms <= due_ms, 0), rating NOT NULL, coalesce(25 * (rating - 1), 0),
        body ->> 'concealed' IS 1 OR EXISTS (SELECT 1 FROM order_step WHERE work_order = CAST(new.id AS INTEGER) AND what = 'reveal'),
        coalesce(body -> 'fields', '{}')
    FROM work_order WHERE number = CAST(new.id AS INTEGER);
END;

CREATE TRIGGER IF NOT EXISTS contact_call_ended AFTER INSERT ON cdr BEGIN
    INSERT INTO contact_refresh VALUES ('call', new.call);
END;
CREATE TRIGGER IF NOT EXISTS contact_call_disposed AFTER INSERT ON disposition BEGIN
    INSERT INTO contact_refresh VALUES ('call', new.call);
END;
CREATE TRIGGER IF NOT EXISTS contact_call_rated AFTER INSERT ON score BEGIN
    INSERT INTO contact_refresh VALUES ('call', new.call);
END;
CREATE TRIGGER IF NOT EXISTS contact_attempt_changed AFTER UPDATE OF result, abandoned, answers ON campaign_attempt BEGIN
    INSERT INTO contact_refresh VALUES ('call', new.call);
END;
CREATE TRIGGER IF NOT EXISTS contact_conversation_saved AFTER UPDATE OF body ON conversation BEGIN
    INSERT INTO contact_refresh VALUES ('conversation', new.number);
END;
CREATE TRIGGER IF NOT EXISTS contact_order_saved AFTER INSERT ON work_order BEGIN
    INSERT INTO contact_refresh VALUES ('order', new.number);
END;
CREATE TRIGGER IF NOT EXISTS contact_reviewed AFTER INSERT ON quality_review BEGIN
    INSERT INTO contact_refresh VALUES (new.kind, new.contact);
END;
CREATE TRIGGER IF NOT EXISTS contact_finding_added AFTER INSERT ON quality_finding BEGIN
    INSERT INTO contact_refresh VALUES (new.kind, new.contact);
END;
CREATE TRIGGER IF NOT EXISTS contact_finding_decided AFTER UPDATE OF state ON quality_finding BEGIN
    INSERT INTO contact_refresh VALUES (new.kind, new.contact);
END;
CREATE TRIGGER IF NOT EXISTS contact_finding_withdrawn AFTER DELETE ON quality_finding BEGIN
    INSERT INTO contact_refresh VALUES (old.kind, old.contact);
END;

CREATE TRIGGER IF NOT EXISTS contact_call_erased AFTER UPDATE OF variables ON cdr BEGIN
    UPDATE contact SET fields = new.variables WHERE at_ms = new.arrived_ms AND source = 'call' AND id = new.call AND kind = 'call';
END;
CREATE TRIGGER IF NOT EXISTS contact_attempt_deleted AFTER DELETE ON campaign_attempt BEGIN
    UPDATE contact SET fields = '{}' WHERE at_ms = (SELECT arrived_ms FROM cdr WHERE call = old.call) AND source = 'call' AND id = old.call;
END;
CREATE TRIGGER IF NOT EXISTS contact_call_deleted AFTER DELETE ON cdr BEGIN
    DELETE FROM contact WHERE at_ms = old.arrived_ms AND source = 'call' AND id = old.call;
END;
CREATE TRIGGER IF NOT EXISTS contact_conversation_deleted AFTER DELETE ON conversation BEGIN
    DELETE FROM contact WHERE at_ms = old.began_ms AND source = 'conversation' AND id = CAST(old.number AS TEXT);
END;
CREATE TRIGGER IF NOT EXISTS contact_order_deleted AFTER DELETE ON work_order BEGIN
    DELETE FROM contact WHERE at_ms = old.opened_ms AND source = 'order' AND id = CAST(old.number AS TEXT);
END;
