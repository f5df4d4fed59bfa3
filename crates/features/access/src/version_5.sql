-- Frozen: how version 5 did what is now done by the subscriber in `keys.rs`. A cluster has these triggers until it reaches version 6.

CREATE TRIGGER IF NOT EXISTS api_key_used AFTER INSERT ON entry_origin WHEN new.api_key IS NOT NULL
BEGIN
    UPDATE api_key SET last_used_ms = new.at_ms WHERE name = new.api_key;
END;
