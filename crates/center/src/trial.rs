//! A trial: a restored centre that has not replaced the original yet, and must leave the outside world alone.
//!
//! A restore begins it in data of any version, so every node that joins gets it with its first snapshot. Releases that do
//! not know trials cannot load such a state, and so cannot join. What a trial forbids is the nodes' business.

use crate::turn::Turn;
use crate::{Center, Reply};

impl Center {
    /// Whether this is a restored centre that has not replaced the original yet.
    #[must_use]
    pub fn is_trial(&self) -> bool {
        self.is_trial
    }

    pub(crate) fn set_trial(&mut self, turn: &mut Turn, is_trial: bool) -> Reply {
        if std::mem::replace(&mut self.is_trial, is_trial) == is_trial {
            return Reply::Already;
        }
        turn.outcome.touched.trial = true;
        Reply::Done
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeMap;

    use crate::version::{NEWEST, OLDEST};
    use crate::{Center, Command, Millis};

    #[test]
    fn a_restored_state_of_every_version_is_a_trial_until_a_command_ends_it() {
        for version in OLDEST..=NEWEST {
            let mut center = Center::new();
            center.begin(version);
            assert!(!Center::load(&center.save()).unwrap().is_trial());
            center.begin_elsewhere(1);
            let mut joined = Center::load(&center.save()).unwrap();
            assert!(joined.is_trial(), "{version}");

            let mut cache = BTreeMap::from_iter(joined.changed(&joined.everything()));
            let ended = joined.apply(2, Millis(1), Command::SetTrial(false)).unwrap();
            cache.extend(joined.changed(&ended.touched));
            let pairs = cache.into_iter().filter_map(|(key, value)| Some((key, value?)));
            assert!(!Center::from_pairs(pairs).unwrap().is_trial(), "{version}");
        }
    }
}
