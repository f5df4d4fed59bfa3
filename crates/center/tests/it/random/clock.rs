//! Whatever the state, no time in it is left behind when the clock is set back.

use tandem_center::{Call, Center, Command, Millis};

const DECADE_MS: u64 = 3_650 * 86_400_000;

pub(crate) fn check_setting_back(center: &Center) {
    let mut center = center.clone();
    let to = Millis(center.at().0 - DECADE_MS);
    center.apply(center.index() + 1, to, Command::SetClock).expect("the clock can always be set");
    // Timelines quote since when agents were idle, as the reason of a decision that was made.
    // `voicemail` names a message by the time when it was left, which stays.
    let calls = center.calls().map(|call| Call {
        timeline: <_>::default(),
        voicemail: None,
        ..Call::clone(call)
    });
    let text = format!(
        "{:?}",
        (
            calls.collect::<Vec<_>>(),
            center.agents().collect::<Vec<_>>(),
            center.sessions().collect::<Vec<_>>(),
            center.queues().collect::<Vec<_>>(),
            center.next_deadline(),
        )
    );
    for rest in text.split("Millis(").skip(1) {
        let time: u64 = rest.split(')').next().and_then(|time| time.parse().ok()).expect("a time");
        assert!(time < to.0 + DECADE_MS / 2 || time == u64::MAX, "{time} was not moved: {text}");
    }
}
