-- `state`: draft, approved, running, paused or finished. `settings` is JSON. `revision` is the log index of their last change.
-- `error` is what the dialer last failed with, until it works again.
CREATE TABLE IF NOT EXISTS campaign (
  number INTEGER PRIMARY KEY, state TEXT NOT NULL, revision INTEGER NOT NULL, settings TEXT NOT NULL,
  approved_by TEXT, approved_ms INTEGER, error TEXT
);

-- `state`: loading, active or paused.
CREATE TABLE IF NOT EXISTS campaign_list (
  number INTEGER PRIMARY KEY, campaign INTEGER NOT NULL, name TEXT NOT NULL, weight INTEGER NOT NULL, state TEXT NOT NULL
);
CREATE INDEX IF NOT EXISTS campaign_list_by_campaign ON campaign_list (campaign);

-- `phone` is the one of `phones` (a JSON array, E.164) to dial next. `zones` are IANA names, sorted and comma-separated.
-- `consent` is the evidence, `fields` a JSON object. `state`: see `LeadState`.
-- `agent` has claimed the lead until `claimed_until_ms`, or has booked its callback. `last_call` is its latest attempt.
-- `handover` (JSON) is why it went to agents, and stays. `hold` (JSON) is why it is held, under the fingerprint `held_under`.
-- Numbers are never used again: attempts and the centre refer to them.
CREATE TABLE IF NOT EXISTS campaign_lead (
  number INTEGER PRIMARY KEY AUTOINCREMENT, campaign INTEGER NOT NULL, list INTEGER NOT NULL,
  phone TEXT NOT NULL, phones TEXT NOT NULL, name TEXT NOT NULL, zones TEXT NOT NULL,
  consent TEXT, fields TEXT NOT NULL, reference TEXT,
  state TEXT NOT NULL, due_ms INTEGER NOT NULL, attempts INTEGER NOT NULL,
  agent TEXT, claimed_until_ms INTEGER, last_call TEXT, handover TEXT, hold TEXT, held_under INTEGER
);
CREATE INDEX IF NOT EXISTS campaign_lead_due ON campaign_lead (list, state, zones, due_ms);
CREATE INDEX IF NOT EXISTS campaign_lead_by_list ON campaign_lead (list);
CREATE INDEX IF NOT EXISTS campaign_lead_by_agent ON campaign_lead (agent, state, due_ms) WHERE agent IS NOT NULL;
CREATE INDEX IF NOT EXISTS campaign_lead_claimed ON campaign_lead (claimed_until_ms) WHERE claimed_until_ms IS NOT NULL;
CREATE INDEX IF NOT EXISTS campaign_lead_held ON campaign_lead (campaign, held_under) WHERE state = 'held';
CREATE INDEX IF NOT EXISTS campaign_lead_open ON campaign_lead (campaign, state) WHERE state IN ('needs-agent', 'callback', 'held');

-- Every number of every lead, for finding duplicates and a person's leads. Triggers keep it.
CREATE TABLE IF NOT EXISTS campaign_lead_phone (
  phone TEXT NOT NULL, campaign INTEGER NOT NULL, lead INTEGER NOT NULL, PRIMARY KEY (phone, campaign, lead)
) WITHOUT ROWID;

-- How many leads there are, so that nothing has to count a list. Triggers keep it.
CREATE TABLE IF NOT EXISTS campaign_lead_count (
  list INTEGER NOT NULL, state TEXT NOT NULL, zones TEXT NOT NULL, leads INTEGER NOT NULL, PRIMARY KEY (list, state, zones)
) WITHOUT ROWID;

CREATE TRIGGER IF NOT EXISTS campaign_lead_added AFTER INSERT ON campaign_lead BEGIN
  INSERT INTO campaign_lead_count VALUES (new.list, new.state, new.zones, 1) ON CONFLICT DO UPDATE SET leads = leads + 1;
  INSERT OR IGNORE INTO campaign_lead_phone SELECT value, new.campaign, new.number FROM json_each(new.phones);
END;
CREATE TRIGGER IF NOT EXISTS campaign_lead_moved AFTER UPDATE OF list, state, zones ON campaign_lead BEGIN
  UPDATE campaign_lead_count SET leads = leads - 1 WHERE list = old.list AND state = old.state AND zones = old.zones;
  INSERT INTO campaign_lead_count VALUES (new.list, new.state, new.zones, 1) ON CONFLICT DO UPDATE SET leads = leads + 1;
END;
CREATE TRIGGER IF NOT EXISTS campaign_lead_renumbered AFTER UPDATE OF phones ON campaign_lead BEGIN
  DELETE FROM campaign_lead_phone WHERE phone IN (SELECT value FROM json_each(old.phones)) AND campaign = old.campaign AND lead = old.number;
  INSERT OR IGNORE INTO campaign_lead_phone SELECT value, new.campaign, new.number FROM json_each(new.phones);
END;
CREATE TRIGGER IF NOT EXISTS campaign_lead_removed AFTER DELETE ON campaign_lead BEGIN
  UPDATE campaign_lead_count SET leads = leads - 1 WHERE list = old.list AND state = old.state AND zones = old.zones;
  DELETE FROM campaign_lead_phone WHERE phone IN (SELECT value FROM json_each(old.phones)) AND campaign = old.campaign AND lead = old.number;
END;

-- One call to a lead. `outcome` and `ended_ms` are null while it lasts. `outcome`: connected, reached, abandoned, hung-up,
-- mailbox, message-left, screening, menu, unavailable, busy, no-answer, invalid-number, rejected, congestion, failed or
-- not-dialed. `counts`: towards the attempt caps. `result` is the code that the agent chose, `amount` is in hundredths,
-- and `answers` is a JSON object of texts from the form or the flow. `revision` is that of the campaign's settings.
-- `log_index` is that of the row's last change, by which the copy in PostgreSQL follows. `agent_first`: an agent was on the line
-- before the dialling. `trunk_fault`: it failed in an outage, and uses no retry. `handed_over`: it sent its lead to agents.
CREATE TABLE IF NOT EXISTS campaign_attempt (
  call TEXT NOT NULL UNIQUE, campaign INTEGER NOT NULL, list INTEGER NOT NULL, lead INTEGER NOT NULL, revision INTEGER NOT NULL,
  phone TEXT NOT NULL, caller_id TEXT NOT NULL, agent TEXT,
  started_ms INTEGER NOT NULL, answered_ms INTEGER, greeted_ms INTEGER, connected_ms INTEGER, ended_ms INTEGER,
  talk_ms INTEGER NOT NULL DEFAULT 0, outcome TEXT, sip_status INTEGER,
  abandoned INTEGER NOT NULL DEFAULT 0, counts INTEGER NOT NULL DEFAULT 1,
  result TEXT, is_sale INTEGER NOT NULL DEFAULT 0, amount INTEGER, answers TEXT NOT NULL DEFAULT '{}', note TEXT,
  consent TEXT, log_index INTEGER NOT NULL DEFAULT 0,
  agent_first INTEGER NOT NULL DEFAULT 0, trunk_fault INTEGER NOT NULL DEFAULT 0, handed_over INTEGER NOT NULL DEFAULT 0
);
CREATE INDEX IF NOT EXISTS campaign_attempt_by_phone ON campaign_attempt (phone, started_ms);
CREATE INDEX IF NOT EXISTS campaign_attempt_by_lead ON campaign_attempt (lead);
CREATE INDEX IF NOT EXISTS campaign_attempt_by_time ON campaign_attempt (campaign, started_ms);
CREATE INDEX IF NOT EXISTS campaign_attempt_without_result ON campaign_attempt (agent, started_ms)
  WHERE outcome = 'connected' AND result IS NULL;

-- A due lead that was not dialled. `rule`: do-not-call, no-consent, attempts-used, outside-hours, daily-limit, too-soon,
-- resting, no-route or missing-value.
CREATE TABLE IF NOT EXISTS campaign_refusal (
  lead INTEGER NOT NULL, campaign INTEGER NOT NULL, phone TEXT NOT NULL, at_ms INTEGER NOT NULL, rule TEXT NOT NULL
);
CREATE INDEX IF NOT EXISTS campaign_refusal_by_time ON campaign_refusal (campaign, at_ms);
CREATE INDEX IF NOT EXISTS campaign_refusal_by_lead ON campaign_refusal (lead);

CREATE TABLE IF NOT EXISTS do_not_call (
  phone TEXT PRIMARY KEY, at_ms INTEGER NOT NULL, added_by TEXT, source TEXT NOT NULL
) WITHOUT ROWID;

-- The rules and the script under which attempts were made, for the audit and the reports. A trigger keeps it.
CREATE TABLE IF NOT EXISTS campaign_rules (
  campaign INTEGER NOT NULL, revision INTEGER NOT NULL, time_zone TEXT NOT NULL, rules TEXT NOT NULL, script TEXT NOT NULL,
  PRIMARY KEY (campaign, revision)
) WITHOUT ROWID;
CREATE TRIGGER IF NOT EXISTS campaign_rules_used AFTER INSERT ON campaign_attempt
WHEN NOT EXISTS (SELECT 1 FROM campaign_rules WHERE campaign = new.campaign AND revision = new.revision) BEGIN
  INSERT INTO campaign_rules SELECT number, revision, settings ->> 'time_zone', settings -> 'rules', coalesce(
    iif(settings ->> 'mode' IS NOT 'agentless', settings ->> 'script', 'flow ' || (settings ->> 'flow')),
    (settings ->> 'message') || coalesce((SELECT group_concat(char(10) || (value ->> 'text'), '') FROM json_each(settings, '$.questions')), ''),
    '')
  FROM campaign WHERE number = new.campaign AND revision = new.revision;
END;

CREATE INDEX IF NOT EXISTS campaign_refusal_by_phone ON campaign_refusal (phone, at_ms);

-- No late result or retry can make an erased lead due again.
CREATE TRIGGER IF NOT EXISTS campaign_lead_erased BEFORE UPDATE ON campaign_lead WHEN old.phone GLOB 'erased-*' BEGIN
  SELECT RAISE(IGNORE);
END;

-- An attempt keeps the evidence of consent that its lead had, which may be withdrawn later.
CREATE TRIGGER IF NOT EXISTS campaign_attempt_consent AFTER INSERT ON campaign_attempt BEGIN
  UPDATE campaign_attempt SET consent = lead.consent FROM campaign_lead AS lead
  WHERE call = new.call AND lead.number = new.lead AND lead.consent IS NOT NULL;
END;

-- The last run of refused calls that paused a campaign. It began at `since_ms`. `resumed_ms` is null until the campaign runs again.
CREATE TABLE IF NOT EXISTS campaign_breaker (
  campaign INTEGER PRIMARY KEY, since_ms INTEGER NOT NULL, sip_status INTEGER, resumed_ms INTEGER
);

-- What a planner has said that an unclear value of the consent column means. `value` is its hash.
CREATE TABLE IF NOT EXISTS campaign_consent (
  campaign INTEGER NOT NULL, value INTEGER NOT NULL, is_consent INTEGER NOT NULL, log_index INTEGER NOT NULL, PRIMARY KEY (campaign, value)
) WITHOUT ROWID;
