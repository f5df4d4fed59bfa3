//! Callers who have nowhere to go hear why, and their records stay what they were.

use tandem_center::directory::{Closing, QueueConfig};
use tandem_center::flow::{Action, IvrResult, Prompt};
use tandem_center::record::SegmentEnd;
use tandem_center::{CallId, CallResult, Command, LegWant, Route, Seen};

use crate::hours::office;
use crate::script::{Script, agent, queue};

const CLOSED: &str = "We are closed now.";
const UNAVAILABLE: &str = "Sorry, nobody can take your call";
const FAILED: &str = "Sorry, we cannot complete your call.";
const UNTIL_CLOSING: u32 = 2 * 3_600;

fn centre(version: u8, change: fn(&mut QueueConfig)) -> Script {
    let mut directory = office(Closing::SendOn);
    let sales = directory.queues.get_mut(&queue("sales")).expect("it is there");
    sales.distribution.detours.closed = None;
    change(sales);
    Script::of_version(version, directory)
}

/// Plays all prompts to their end.
fn listens(script: &mut Script, call: CallId) -> String {
    let mut heard = String::new();
    while let Some(act) = script.call(call).act().cloned() {
        assert_eq!(script.wants(call, 0), Some(LegWant::Answered));
        let Action::Play { prompts, .. } = act.action else { panic!("{act:?}") };
        let [Prompt::Text { text, .. }] = &prompts[..] else { panic!("{prompts:?}") };
        heard += text;
        script.gives(Seen::Ivr { seq: act.seq, result: IvrResult::Finished }.of(call));
    }
    heard
}

/// Plays a case in version 5, which says nothing, and in version 6.
fn is_told(words: &str, change: fn(&mut QueueConfig), case: fn(&mut Script) -> CallId) {
    let [(silence, before), (heard, after)] = [5, 6].map(|version| {
        let mut script = centre(version, change);
        let call = case(&mut script);
        (listens(&mut script, call), script.record_of(call).clone())
    });
    assert_eq!(silence, "");
    assert!(heard.starts_with(words), "{heard}");
    assert_eq!(after.ends(), [before.ends(), vec![SegmentEnd::Ended]].concat());
    let [before, after] =
        [before, after].map(|cdr| (cdr.result, cdr.cause, cdr.ended_by, cdr.wait_ms, cdr.flow));
    assert_eq!(after, before);
}

fn waits(script: &mut Script, seconds: u32) -> CallId {
    let call = script.dials("sales");
    script.after_seconds(seconds);
    call
}

fn comes_late(script: &mut Script) -> CallId {
    script.after_seconds(UNTIL_CLOSING);
    script.dials("sales")
}

#[test]
fn a_closed_queue_says_so() {
    is_told(CLOSED, |_| (), comes_late);
    is_told(CLOSED, |_| (), |script| waits(script, UNTIL_CLOSING));
}

#[test]
fn a_queue_that_is_full_or_too_slow_says_so() {
    is_told(UNAVAILABLE, |sales| sales.max_wait_seconds = 5, |script| waits(script, 5));
    is_told(
        UNAVAILABLE,
        |sales| sales.max_length = 1,
        |script| {
            script.dials("sales");
            script.dials("sales")
        },
    );
}

#[test]
fn an_answered_caller_who_cannot_be_connected_is_told() {
    let to_target: fn(&mut QueueConfig) =
        |sales| sales.overflow = Some(Route::Target("sip:x@127.0.0.1".into()));
    is_told(FAILED, to_target, |script| {
        let call = waits(script, UNTIL_CLOSING);
        script.fails(call, 1, 500);
        call
    });
    let to_ana: fn(&mut QueueConfig) = |sales| sales.overflow = Some(Route::Agent(agent("ana")));
    is_told(UNAVAILABLE, to_ana, |script| waits(script, UNTIL_CLOSING));
    is_told(UNAVAILABLE, to_ana, |script| {
        script.signs_in("ana", 1);
        waits(script, UNTIL_CLOSING + 20)
    });
}

#[test]
fn hanging_up_during_the_announcement_is_no_abandon() {
    let mut script = centre(6, |_| ());
    let call = comes_late(&mut script);
    script.caller_hangs_up(call);
    assert_eq!(
        (script.cdr().result, script.cdr().ends()[0]),
        (CallResult::Closed, SegmentEnd::Refused)
    );
}

#[test]
fn a_configured_status_is_still_sent() {
    let mut script = centre(6, |sales| sales.overflow = Some(Route::Reject(480)));
    let call = comes_late(&mut script);
    assert_eq!(script.wants(call, 0), Some(LegWant::Refused { status: 480 }));
}

#[test]
fn the_country_chooses_the_languages() {
    for (country, first, last) in
        [("", CLOSED, "来电。"), ("86", "现在是", "hours."), ("44", CLOSED, "hours.")]
    {
        let mut script = centre(6, |_| ());
        let rule =
            tandem_center::numbering::Numbering { country: country.into(), ..Default::default() };
        script.gives(Command::Number(Box::new(rule)));
        let call = comes_late(&mut script);
        let heard = listens(&mut script, call);
        assert!(heard.starts_with(first) && heard.ends_with(last), "{heard}");
    }
}
