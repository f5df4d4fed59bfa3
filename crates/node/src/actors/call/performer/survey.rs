//! Keys in the flows that campaigns generate. People hang up as soon as they have pressed a score or the star that opts out, while
//! the step still waits for more digits.
//!
//! Any other flow drops an unfinished number, because it may act on it.

use tandem_center::LegNumber;
use tandem_center::flow::IvrResult;

use super::Stage;
use crate::actors::call::State;

/// Keys that came by INFO pass through a media thread, which drops those that also came in the audio. A BYE can overtake them.
#[derive(Debug, Default)]
pub(super) struct SignalledKeys {
    /// Keys that came by INFO, less all keys that the media thread has reported.
    pub(super) under_way: i64,
    /// The last one, and the action during which it came.
    last: Option<(u32, char)>,
}

impl State {
    pub(in crate::actors::call) fn note_signalled_key(&mut self, leg: LegNumber, key: char) {
        if leg == self.served() {
            self.performer.signalled.under_way += 1;
            self.performer.signalled.last = Some((self.performer.seq, key));
        }
    }

    pub(super) fn has_pressed_opt_out(&self) -> bool {
        self.performer.typed.starts_with('*') && self.is_in_survey()
    }

    /// The person hangs up, which ends the number that they were typing.
    pub(in crate::actors::call) fn report_last_answer(&mut self) {
        let SignalledKeys { under_way, last } = self.performer.signalled;
        if let Some((seq, key)) = last
            && under_way > 0
            && seq == self.performer.seq
            && self.is_in_survey()
        {
            self.digit(key);
        }
        let takes_digits = matches!(
            self.performer.stage,
            // A key may come while the question is still being synthesised.
            Stage::Collecting { digits } | Stage::Preparing { digits: Some(digits) } if digits.max > 0
        );
        if takes_digits && !self.performer.typed.is_empty() && self.is_in_survey() {
            let digits = std::mem::take(&mut self.performer.typed);
            self.report(IvrResult::Digits { digits });
        }
    }

    fn is_in_survey(&self) -> bool {
        self.current_flow().is_some_and(|flow| {
            self.node.replica.read_local(|machine| {
                let center = machine.center();
                center.campaign_call(self.id).is_some()
                    && !center.directory().flows.contains_key(&*flow.name)
            })
        })
    }
}
