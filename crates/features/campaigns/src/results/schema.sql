-- What one agent has said of their part of a call. A correction is a new row, and the one before loses `is_current`.
-- `saved` is the `CampaignCallResult` as JSON, and `kind` what its code meant then. `saved_by` is the agent, or a manager.
-- `segment` is the agent's last talk in the call, once that has ended. `decides`: the call's own row has this result.
CREATE TABLE IF NOT EXISTS campaign_result (
  number INTEGER PRIMARY KEY, call TEXT NOT NULL, lead INTEGER NOT NULL, agent TEXT NOT NULL, kind TEXT NOT NULL, saved TEXT NOT NULL,
  saved_by TEXT NOT NULL, at_ms INTEGER NOT NULL, decides INTEGER NOT NULL, log_index INTEGER NOT NULL,
  is_current INTEGER NOT NULL DEFAULT 1, segment INTEGER
);
CREATE INDEX IF NOT EXISTS campaign_result_by_call ON campaign_result (call);
CREATE INDEX IF NOT EXISTS campaign_result_by_lead ON campaign_result (lead);
CREATE INDEX IF NOT EXISTS campaign_result_by_agent ON campaign_result (agent, at_ms);
CREATE INDEX IF NOT EXISTS campaign_result_passed_on ON campaign_result (at_ms) WHERE kind = 'passed-on' AND is_current;

-- A call with a lead that the campaign did not dial. It gets its row with its first result. `outcome`: returned or
-- dialed-by-hand. The other columns are those of `campaign_attempt`.
CREATE TABLE IF NOT EXISTS campaign_return (
  call TEXT PRIMARY KEY NOT NULL, campaign INTEGER NOT NULL, list INTEGER NOT NULL, lead INTEGER NOT NULL,
  revision INTEGER NOT NULL, phone TEXT NOT NULL, outcome TEXT NOT NULL, started_ms INTEGER NOT NULL, log_index INTEGER NOT NULL,
  agent TEXT, ended_ms INTEGER, talk_ms INTEGER NOT NULL DEFAULT 0,
  result TEXT, is_sale INTEGER NOT NULL DEFAULT 0, amount INTEGER, answers TEXT NOT NULL DEFAULT '{}', note TEXT
);
CREATE INDEX IF NOT EXISTS campaign_return_by_phone ON campaign_return (phone);
CREATE INDEX IF NOT EXISTS campaign_return_by_lead ON campaign_return (lead);
CREATE INDEX IF NOT EXISTS campaign_return_by_time ON campaign_return (campaign, started_ms);

-- The result of the returned call that last decided a lead, until the lead's next attempt. `at_ms` is when that call began.
CREATE TABLE IF NOT EXISTS campaign_lead_result (lead INTEGER PRIMARY KEY, result TEXT NOT NULL, at_ms INTEGER NOT NULL);

-- Each agent's part of the `talk_ms` of a transferred call. `agent` is empty for somebody outside the centre.
CREATE TABLE IF NOT EXISTS campaign_talk (
  call TEXT NOT NULL, agent TEXT NOT NULL, talk_ms INTEGER NOT NULL, PRIMARY KEY (call, agent)
) WITHOUT ROWID;

-- The results that a campaign no longer offers, as a JSON array, the latest first.
CREATE TABLE IF NOT EXISTS campaign_retired (campaign INTEGER PRIMARY KEY, results TEXT NOT NULL);

-- A campaign's former rates, as JSON. They apply to the calls that began before `until_ms`. Since version 7.
CREATE TABLE IF NOT EXISTS campaign_former_costs (
  campaign INTEGER NOT NULL, until_ms INTEGER NOT NULL, costs TEXT NOT NULL, PRIMARY KEY (campaign, until_ms)
) WITHOUT ROWID;

-- The sum of the sales orders of each call that has some, also outside campaigns: a returned call is recognised only later.
-- `is_sale`: one of them is neither cancelled nor returned in full. Since version 7.
CREATE TABLE IF NOT EXISTS campaign_ordered (
  call TEXT PRIMARY KEY NOT NULL, amount INTEGER NOT NULL, is_sale INTEGER NOT NULL
) WITHOUT ROWID;
