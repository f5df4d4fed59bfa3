//! What the dice reach rarely: noticed when it happens, and counted at the end, since a test that never
//! gets there checks nothing.

use tandem_center::timeline::What;
use tandem_center::{Happened, Outcome, Record};

use super::World;

impl World {
    /// Keeps what is rarely reached, to be counted at the end.
    pub(crate) fn notice(&mut self, outcome: &Outcome) {
        for event in &outcome.events {
            let supervised = matches!(event.what, Happened::Supervising { .. });
            self.reached.extend(supervised.then_some("supervised"));
            if let Happened::Established { call, .. } = &event.what {
                let call = self.center.call(call.call);
                let called_back = call.is_some_and(|call| call.called_back.is_some());
                self.reached.extend(called_back.then_some("reached at home"));
            }
            if let Happened::CallQueued { call, .. } = &event.what {
                let notes = self.center.call(*call).into_iter().flat_map(|c| c.timeline.notes());
                let mut notes = notes.map(|note| &note.what);
                let again = notes.any(|what| matches!(what, What::TakesPlaceOf { .. }));
                self.reached.extend(again.then_some("called again"));
                let notes = self.center.call(*call).into_iter().flat_map(|c| c.timeline.notes());
                let mut latest = notes.map(|note| &note.what).collect::<Vec<_>>().into_iter().rev();
                let did_not_arrive = matches!(latest.nth(1), Some(What::NotTakenBack { .. }));
                self.reached.extend(did_not_arrive.then_some("back from a transfer"));
            }
            let asked = matches!(event.what, Happened::Asked { ended: Some(_), .. });
            self.reached.extend(asked.then_some("a program went on"));
            let parked = matches!(event.what, Happened::Parked { .. });
            self.reached.extend(parked.then_some("parked"));
        }
        for record in &outcome.records {
            self.reached.extend(match record {
                Record::Score(_) => Some("rated"),
                Record::Message(_) => Some("left a message"),
                Record::Handled(_) => Some("handled"),
                Record::Cdr(_)
                | Record::Disposition(_)
                | Record::Timeline(_)
                | Record::Stint(_)
                | Record::Access(_)
                | Record::Published(_)
                | Record::ObjectsChanged(_)
                | Record::Forced(_)
                | Record::Agreed { .. }
                | Record::ClockSet(_)
                | Record::Expired(_)
                | Record::Moved(_)
                | Record::Entry(_) => None,
            });
        }
    }
}
