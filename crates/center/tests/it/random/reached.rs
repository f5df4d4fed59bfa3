//! What the dice reach rarely: noticed when it happens, and counted at the end, since a test that never
//! gets there checks nothing.

use tandem_center::timeline::What;
use tandem_center::{Call, Happened, Leg, MessageKind, Outcome, Record};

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
        for call in outcome.touched.calls.iter().filter_map(|id| self.center.call(*id)) {
            let fresh = call.timeline.notes().filter(|note| note.index == self.index);
            self.reached.extend(fresh.filter_map(|note| of_phones(call, &note.what)));
        }
        for record in &outcome.records {
            self.reached.extend(match record {
                Record::Score(_) => Some("rated"),
                Record::Message(message) => Some(match MessageKind::of(&message.id) {
                    MessageKind::Voicemail if message.queue.person().is_some() => {
                        "personal voicemail"
                    }
                    MessageKind::Voicemail => "left a message",
                    MessageKind::MissedCall => "missed call",
                    MessageKind::CutOff => "callback entry",
                }),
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

/// What a new note in a call's timeline says that phones have done.
fn of_phones(call: &Call, what: &What) -> Option<&'static str> {
    let is = |number, kind: fn(&Leg) -> bool| call.legs.get(number).is_some_and(kind);
    let found = [
        (matches!(what, What::Unreachable { .. }), "unreachable"),
        (matches!(what, What::Forwarded { .. }), "forwarded"),
        (matches!(what, What::NotForwarded { .. }), "forwarding stopped"),
        (matches!(what, What::PickedUpRinging { .. }), "picked up by a code"),
        (matches!(what, What::Answered { leg } if is(leg, Leg::is_mobile)), "answered on a mobile"),
        (
            matches!(what, What::Transfers { leg, .. } if is(leg, |leg| leg.role.agent().is_none())),
            "transferred by a trunk",
        ),
    ];
    found.into_iter().find_map(|(is_so, name)| is_so.then_some(name))
}
