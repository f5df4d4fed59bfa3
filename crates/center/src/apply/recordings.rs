//! Recordings are heard, held and deleted: what of it is allowed, and what is written down.

use std::sync::Arc;

use super::{at_most, check_text};
use crate::record::Period;
use crate::recordings::{Access, Action, Doing, HOLDS_MAX, Hold, Use};
use crate::turn::Turn;
use crate::{Center, Millis, Record, RecordingId, Rejected, Reply};

impl Center {
    pub(super) fn use_recordings(&mut self, turn: &mut Turn, used: Use) -> Result<Reply, Rejected> {
        used.check()?;
        check_text(&used.from)?;
        let Use { by, from, what } = used;
        let access = Access {
            at: turn.at,
            by,
            from,
            action: Action::List,
            refused: false,
            recording: None,
            detail: "".into(),
        };
        match what {
            Doing::Read { how, recording, detail } => {
                check_text(&detail)?;
                turn.writes_down(Access { action: how.into(), recording, detail, ..access });
                Ok(Reply::Done)
            }
            Doing::Refused { action, recording } => {
                let recording = Some(recording);
                turn.writes_down(Access { action, recording, refused: true, ..access });
                Ok(Reply::Done)
            }
            Doing::Hold { recording, reason } => {
                self.hold_recording(turn, recording, reason, access)
            }
            Doing::Release { recording } => {
                if self.holds.remove(&recording).is_none() {
                    return Ok(Reply::Already);
                }
                turn.outcome.touched.holds.insert(recording.clone());
                let (action, recording) = (Action::Release, Some(recording));
                turn.writes_down(Access { action, recording, ..access });
                Ok(Reply::Done)
            }
            Doing::Delete { recordings, why, directory } => {
                check_text(&why)?;
                if directory.is_some_and(|directory| directory != self.directory_hash) {
                    return Ok(Reply::Already);
                }
                let access = Access { action: Action::Delete, detail: why, ..access };
                self.delete_recordings(turn, recordings, &access)
            }
        }
    }

    fn hold_recording(
        &mut self,
        turn: &mut Turn,
        recording: RecordingId,
        reason: Arc<str>,
        access: Access,
    ) -> Result<Reply, Rejected> {
        check_text(&recording.0)?;
        check_text(&reason)?;
        if self.holds.contains_key(&recording) {
            return Ok(Reply::Already);
        }
        at_most("list of held recordings", self.holds.len() + 1, HOLDS_MAX)?;
        let (by, since) = (access.by.clone(), turn.at);
        self.holds.insert(recording.clone(), Hold { by, since, reason: reason.clone() });
        turn.outcome.touched.holds.insert(recording.clone());
        let (action, recording) = (Action::Hold, Some(recording));
        turn.writes_down(Access { action, recording, detail: reason, ..access });
        Ok(Reply::Done)
    }

    /// A rule passes over what must stay; a person is told.
    fn delete_recordings(
        &self,
        turn: &mut Turn,
        recordings: Vec<(RecordingId, Millis)>,
        access: &Access,
    ) -> Result<Reply, Rejected> {
        let now = if access.by.is_some() { turn.at } else { self.certain_time(turn) };
        let mut deleted = Vec::new();
        for (recording, due) in recordings {
            match self.may_be_deleted(&recording) {
                Ok(()) if due <= now && !deleted.contains(&recording) => {
                    deleted.push(recording);
                }
                Ok(()) => {}
                Err(error) if access.by.is_some() => return Err(error),
                Err(_) => {}
            }
        }
        let reply = if deleted.is_empty() { Reply::Already } else { Reply::Done };
        for recording in deleted {
            turn.writes_down(Access { recording: Some(recording), ..access.clone() });
        }
        Ok(reply)
    }

    fn may_be_deleted(&self, recording: &RecordingId) -> Result<(), Rejected> {
        check_text(&recording.0)?;
        if self.holds.contains_key(recording) {
            return Err(Rejected::Held { recording: recording.clone() });
        }
        // An ended call is there until nothing of it is on the wire, and nobody writes any more.
        match recording.call().filter(|call| self.calls.contains_key(call)) {
            Some(call) => Err(Rejected::NotOver { call }),
            None => Ok(()),
        }
    }

    pub(super) fn expire(&self, turn: &mut Turn, period: Period, due: Millis) -> Reply {
        if self.certain_time(turn) < due {
            return Reply::Already;
        }
        turn.outcome.records.push(Record::Expired(period));
        Reply::Done
    }
}

impl Turn {
    fn writes_down(&mut self, access: Access) {
        self.outcome.records.push(Record::Access(Box::new(access)));
    }
}
