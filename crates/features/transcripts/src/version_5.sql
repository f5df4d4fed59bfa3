-- Frozen: how version 5 did what is now done by `subscriber.rs`. A cluster has these triggers until it reaches version 6.

-- A transcript follows its recording, whose table knows no feature. Triggers do that in the same transaction.
-- They avoid OR REPLACE, because the conflict clause of the statement that fires them would override it.
CREATE TRIGGER IF NOT EXISTS transcript_recording_ended AFTER INSERT ON recording BEGIN
    DELETE FROM written WHERE subject = 'transcripts' AND about = (SELECT number FROM transcript WHERE recording = new.recording);
    INSERT INTO written SELECT NULL, new.ended_ms, 'transcripts', number FROM transcript WHERE recording = new.recording;
    UPDATE transcript SET state = 'waiting', due_ms = new.ended_ms WHERE recording = new.recording;
    DELETE FROM transcript WHERE recording = new.recording AND new.deleted_ms IS NOT NULL;
END;

CREATE TRIGGER IF NOT EXISTS transcript_recording_deleted AFTER UPDATE OF deleted_ms ON recording
WHEN new.deleted_ms IS NOT NULL BEGIN
    DELETE FROM written WHERE subject = 'transcripts' AND about = (SELECT number FROM transcript WHERE recording = new.recording);
    INSERT INTO written SELECT NULL, new.deleted_ms, 'transcripts', number FROM transcript WHERE recording = new.recording;
    DELETE FROM transcript WHERE recording = new.recording;
END;

-- A voicemail that was begun but not left has no recording that retention or an erasure would find.
CREATE TRIGGER IF NOT EXISTS transcript_call_ended AFTER INSERT ON cdr BEGIN
    DELETE FROM transcript WHERE call = new.call AND state = 'live' AND recording IS NOT new.recording;
END;
