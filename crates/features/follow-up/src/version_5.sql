-- Frozen: how version 5 did what is now done by `subscriber.rs`. A cluster has these triggers until it reaches version 6.

-- Campaigns do not know this feature, so triggers note what they do, in the same transaction.
CREATE TRIGGER IF NOT EXISTS follow_up_lead_changed AFTER UPDATE OF state ON campaign_lead
WHEN new.state NOT IN (old.state, 'calling') BEGIN
  UPDATE follow_up_row SET changes = changes + 1, retry_ms = 0 WHERE lead = new.number AND writes;
END;

CREATE TRIGGER IF NOT EXISTS follow_up_attempt_changed AFTER UPDATE OF outcome, result ON campaign_attempt BEGIN
  UPDATE follow_up_row SET changes = changes + 1, retry_ms = 0 WHERE lead = new.lead AND writes;
END;

CREATE TRIGGER IF NOT EXISTS follow_up_lead_exhausted AFTER UPDATE OF state ON campaign_lead
WHEN new.state = 'exhausted' AND old.state != 'exhausted' BEGIN
  INSERT INTO follow_up_unreached (lead, campaign, state)
  SELECT new.number, campaign, 'waiting' FROM follow_up_notice WHERE campaign = new.campaign
    AND EXISTS (SELECT 1 FROM campaign_attempt WHERE lead = new.number)
    AND NOT EXISTS (SELECT 1 FROM campaign_attempt WHERE lead = new.number AND outcome IN ('connected', 'reached'))
    AND NOT EXISTS (SELECT 1 FROM follow_up_unreached WHERE lead = new.number);
END;

-- A lead that is given back after a run of refused calls may still be reached.
CREATE TRIGGER IF NOT EXISTS follow_up_lead_given_back AFTER UPDATE OF trunk_fault ON campaign_attempt WHEN new.outcome != 'congestion' BEGIN
  DELETE FROM follow_up_unreached WHERE lead = new.lead AND letter IS NULL;
END;

-- Errors may quote an answer or an address.
CREATE TRIGGER IF NOT EXISTS follow_up_lead_erased AFTER UPDATE OF phone ON campaign_lead WHEN new.phone GLOB 'erased-*' BEGIN
  UPDATE follow_up_row SET writes = 0, written = changes, error = NULL WHERE lead = new.number;
  UPDATE follow_up_unreached SET error = NULL, state = iif(state = 'waiting', 'no-address', state) WHERE lead = new.number;
END;
