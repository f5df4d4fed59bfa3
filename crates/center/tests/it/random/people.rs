//! What people do beside calls: with recordings, and with customers.

use tandem_center::entry::{Care, Entry};
use tandem_center::recordings::{Action, Doing, Reading, Use};
use tandem_center::{CallId, Command, RecordingId, Wire};

use super::World;

impl World {
    /// Something about the recording of a call, of one that is over if there is one.
    pub(crate) fn recordings(&mut self) -> Command {
        let ended: Vec<CallId> = self.recorded.iter().rev().take(5).copied().collect();
        let call = if ended.is_empty() { self.any_call() } else { *self.dice.pick(&ended) };
        let recording = RecordingId(call.to_string().into());
        let detail = || "".into();
        let what = match self.dice.below(8) {
            0 => Doing::Read { how: Reading::List, recording: None, detail: detail() },
            1 => Doing::Refused { action: Action::Hold, recording },
            2 => Doing::Hold { recording, reason: detail() },
            3 | 4 => Doing::Release { recording },
            _ => {
                let due = self.now.plus_ms(self.dice.below(2));
                let directory = self.dice.one_in(2).then(|| self.center.directory_hash());
                let recordings = vec![(recording, due)];
                Doing::Delete { recordings, why: detail(), directory }
            }
        };
        let by = self.dice.one_in(2).then(|| self.any_agent());
        Command::Recordings(Box::new(Use { by, from: detail(), what }))
    }

    /// A customer is edited.
    pub(crate) fn edits(&mut self) -> Command {
        let (by, id) = (Some(self.any_agent()), self.any_command_id());
        let (customer, over) = (self.dice.below(9) as u8, self.dice.below(3) as u8);
        // As version 3 has them, too: somebody looks, or a customer is removed.
        let (care, bytes) = match self.dice.below(5) {
            1 | 3 => (Care::Repeatable, [4, 1, 0]),
            _ => (Care::Once, [1, customer, over]),
        };
        let (subject, bytes) = ("customers".into(), Wire::from(&bytes[..]));
        Command::Entry(Box::new(Entry::new(by, id, care, subject, bytes)))
    }
}
