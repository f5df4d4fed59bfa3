//! The second pass: who makes it, what it replaces, and how it cuts a long recording.

use super::*;
use crate::rules::{LEASE_MS, Missed, PassResult};
use crate::second_pass::windows::{self, Utterance, Window};
use crate::second_pass::{attribute, next_due, untranscribed};
use crate::transcript::Speaker::{Agent, Customer, Other};
use crate::transcript::TranscriptState::{Failed, Final, Live, Partial, Waiting};

/// An ended call with two live lines.
fn ended() -> (Centre, String) {
    let (mut centre, call) = (Centre::new(), name(1));
    centre.hears(&call, &[line(2, Customer, "My cattle leaks."), line(40, Agent, "Sorry.")]);
    assert_eq!(centre.claims(&call), None, "the call goes on");
    centre.ends(cdr(1, "support", "ana"));
    (centre, call)
}

fn finish(call: &str, missed: Vec<Missed>) -> Command {
    let lines = vec![line(2, Customer, "My kettle leaks.")];
    let result = PassResult { model: "small".into(), lines, missed };
    Command::Finish { recording: call.to_owned(), result }
}

#[test]
fn another_node_takes_over_when_a_claim_lapses_and_its_lines_replace_the_live_ones() {
    let (mut centre, call) = ended();
    let renew = |attempt| Command::Renew { recording: name(1), attempt };
    assert_eq!([centre.claims(&call), centre.claims(&call)], [Some(1), None]);
    centre.now += LEASE_MS - 1;
    assert_eq!(centre.run(renew(1)), Ok(Some(1)));
    centre.now += LEASE_MS - 1;
    assert_eq!(centre.claims(&call), None);
    centre.now += 1;
    assert_eq!((centre.claims(&call), centre.run(renew(1))), (Some(2), Ok(None)));

    centre.run(finish(&call, Vec::new())).unwrap();
    centre.hears(&call, &[line(50, Customer, "Too late.")]);
    assert_eq!(centre.texts(&call), ["My kettle leaks."]);
    assert_eq!((centre.read(&call).state, next_due(&centre.db, i64::MAX).unwrap()), (Final, None));
}

#[test]
fn a_pass_that_is_cut_keeps_the_live_lines_of_the_rest_and_says_so() {
    let (mut centre, call) = ended();
    let missed = Missed { from: START + 30_000, to: START + 83_000, reason: "lost".into() };
    centre.run(finish(&call, vec![missed])).unwrap();
    assert_eq!(centre.texts(&call), ["My kettle leaks.", "lost", "Sorry."]);
    let Transcript { state, problem, .. } = centre.read(&call);
    assert_eq!((state, problem.as_deref()), (Partial, Some("lost")));
}

#[test]
fn three_failures_leave_the_live_lines_and_the_reason_until_somebody_asks_again() {
    let (mut centre, call) = ended();
    for (attempt, state) in [(1, Waiting), (2, Waiting), (3, Failed)] {
        assert_eq!(centre.claims(&call), Some(attempt));
        centre
            .run(Command::Fail { recording: call.clone(), attempt, reason: "503".into() })
            .unwrap();
        assert_eq!((centre.claims(&call), centre.read(&call).state), (None, state));
        centre.now += LEASE_MS;
    }
    assert_eq!(centre.read(&call).problem.as_deref(), Some("503"));
    assert_eq!(centre.texts(&call), ["My cattle leaks.", "Sorry."]);

    centre.run(Command::Retry { recording: call.clone() }).unwrap();
    for attempt in [Some(1), Some(2), Some(3), None] {
        assert_eq!(centre.claims(&call), attempt);
        centre.now += LEASE_MS;
    }
    assert_eq!(centre.read(&call).state, Failed, "three nodes died over it");
    assert!(centre.run(Command::Retry { recording: name(2) }).is_err());
}

#[test]
fn a_list_of_agents_leaves_out_the_calls_of_others_but_no_voicemail() {
    let mut centre = Centre::new();
    centre.ends(cdr(1, "support", "ana"));
    centre.ends(cdr(2, "support", "ben"));
    let voicemail = centre.takes_voicemail(3, "support");
    assert_eq!(untranscribed(&centre.db, START, &["ben".into()]).unwrap(), [name(2), voicemail]);
}

#[test]
fn a_transcript_is_live_before_its_first_line() {
    let (mut centre, call) = (Centre::new(), name(1));
    centre.hears(&call, &[line(0, Customer, "")]);
    let transcript = centre.read(&call);
    assert_eq!((transcript.state, transcript.lines.len()), (Live, 0));
}

#[test]
fn recordings_without_live_lines_are_found_and_voicemail_goes_first() {
    let (mut centre, call) = ended();
    let voicemail = centre.takes_voicemail(2, "support");
    assert_eq!(untranscribed(&centre.db, centre.now, &[]).unwrap(), [""; 0]);
    assert_eq!(untranscribed(&centre.db, START, &[]).unwrap(), [voicemail.as_str()]);
    centre.run(Command::Enqueue(vec![voicemail.clone()])).unwrap();
    assert_eq!(next_due(&centre.db, centre.now).unwrap(), Some(voicemail.clone()));
    centre.claims(&voicemail).unwrap();
    assert_eq!(next_due(&centre.db, centre.now).unwrap(), Some(call));
}

#[test]
fn speakers_follow_the_direction_the_transfers_and_the_live_lines() {
    let mut call = cdr(1, "support", "ana");
    call.segments.extend([talk("ben", 20), talk("", 40)]);
    let live = [Line { agent: Some("sue".into()), ..line(25, Agent, "I am the supervisor.") }];
    let who = |call: &Cdr, channel, second: i64| {
        let (from_ms, to_ms) = (second * 1_000, second * 1_000 + 800);
        let heard = Utterance { channel, from_ms, to_ms, text: String::new() };
        let line = attribute(heard, START, Some(call), &live);
        (line.speaker, line.agent.unwrap_or_default())
    };
    let right = [5, 22, 25, 45].map(|second| who(&call, 1, second));
    let expected = [(Agent, "ana"), (Agent, "ben"), (Agent, "sue"), (Other, "")];
    assert_eq!(right, expected.map(|(speaker, agent)| (speaker, agent.to_owned())));
    assert_eq!(who(&call, 0, 25).0, Customer);
    call.direction = Direction::Outbound;
    assert_eq!([who(&call, 0, 5).0, who(&call, 1, 5).0], [Agent, Customer]);
}

/// Somebody on channel 0 speaks for four seconds out of five. Each window places that a little differently.
fn speech(window: Window, text_bytes: usize) -> anyhow::Result<Vec<Utterance>> {
    let shift = if window.from_ms / 300_000 % 2 == 0 { 30 } else { -30 };
    let starts = (window.from_ms / 5_000..window.to_ms / 5_000).filter(|_| window.channel == 0);
    let utterance = |number: i64| Utterance {
        channel: 0,
        from_ms: (number * 5_000 + shift).max(0),
        to_ms: number * 5_000 + 4_000,
        text: format!("{number:text_bytes$}"),
    };
    Ok(starts.map(utterance).collect())
}

#[tokio::test]
async fn overlapping_windows_give_every_utterance_once() {
    let heard = windows::transcribe(1_300_000, async |window| speech(window, 0)).await.unwrap();
    let numbers = heard.utterances.iter().map(|utterance| utterance.text.parse::<i64>().unwrap());
    assert_eq!((Vec::from_iter(numbers), heard.cut), (Vec::from_iter(0..260), None));
}

#[tokio::test]
async fn a_recording_that_is_too_long_or_says_too_much_is_cut_with_a_reason() {
    let long = windows::transcribe(20_000_000, async |window| speech(window, 0)).await.unwrap();
    assert_eq!(long.cut, Some((14_400_000, "the second pass ends after 4 hours".into())));
    let wordy = windows::transcribe(3_600_000, async |window| speech(window, 2_000)).await.unwrap();
    assert_eq!(wordy.cut, Some((900_000, "the second pass ends after 400 kB of text".into())));
}

#[tokio::test]
async fn a_code_that_the_other_side_asks_for_is_masked_live_and_in_the_second_pass() {
    let said = ["And the security code?", "It is 737."];
    let heard = windows::transcribe(10_000, |Window { channel, .. }| async move {
        let (from_ms, text) = (i64::from(channel) * 3_000, said[usize::from(channel)].to_owned());
        Ok(vec![Utterance { channel, from_ms, to_ms: from_ms + 2_000, text }])
    });
    assert_eq!(heard.await.unwrap().utterances[1].text, "It is ***.");

    let live = crate::live::Queue::default();
    let [call, other] = [1, 2].map(|number| cdr(number, "support", "ana").call);
    live.without_codes(call, said[0], 0, 2_000);
    assert_eq!(live.without_codes(other, said[1], 3_000, 5_000), said[1]);
    assert_eq!(live.without_codes(call, said[1], 3_000, 5_000), "It is ***.");
}
