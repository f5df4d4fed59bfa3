//! Recordings after their calls: what of their use is written down, what is held, what is deleted.

use std::sync::Arc;

use tandem_center::recordings::{
    Access, Action, DELETED_MAX, Doing, HOLDS_MAX, Reading, Retention, Use,
};
use tandem_center::{CallId, Command, Directory, Millis, Record, RecordingId, Rejected, Reply};

use crate::script::{Script, agent, directory, queue};

const DAY: u64 = 86_400_000;

impl Script {
    fn does(&mut self, by: Option<&str>, what: Doing) -> Result<Reply, Rejected> {
        let from = if by.is_some() { "192.0.2.7" } else { "" };
        let used = Use { by: by.map(agent), from: from.into(), what };
        self.tries(Command::Recordings(Box::new(used)))
    }

    /// A rule deletes what is due.
    fn deletes(&mut self, recordings: &[(&RecordingId, Millis)]) -> Result<Reply, Rejected> {
        let recordings = recordings.iter().map(|(id, due)| ((*id).clone(), *due)).collect();
        let directory = Some(self.center.directory_hash());
        self.does(None, Doing::Delete { recordings, why: "rule 1".into(), directory })
    }

    /// A recorded call that is over; its record.
    fn leaves_a_recording(&mut self) -> (CallId, RecordingId) {
        let call = self.talks_with("ana");
        let recording = self.call(call).recording.clone().expect("sales are recorded");
        self.caller_hangs_up(call);
        (call, recording)
    }

    fn accesses(&self) -> Vec<&Access> {
        fn access(record: &Record) -> Option<&Access> {
            if let Record::Access(access) = record { Some(&**access) } else { None }
        }
        self.last.records.iter().filter_map(access).collect()
    }

    fn deleted(&self) -> Vec<RecordingId> {
        let deleted = self.accesses().into_iter().filter(|access| access.action == Action::Delete);
        deleted.filter_map(|access| access.recording.clone()).collect()
    }
}

#[test]
fn who_hears_a_recording_stands_in_the_records() {
    let mut script = Script::new();
    let (_, recording) = script.leaves_a_recording();
    let read = |how| Doing::Read { how, recording: Some(recording.clone()), detail: "mp3".into() };
    assert_eq!(script.does(Some("ana"), read(Reading::Listen)), Ok(Reply::Done));
    let access = Access {
        at: script.now,
        by: Some(agent("ana")),
        from: "192.0.2.7".into(),
        action: Action::Listen,
        refused: false,
        recording: Some(recording.clone()),
        detail: "mp3".into(),
    };
    assert_eq!(script.accesses(), [&access]);
    let refused = Doing::Refused { action: Action::Download, recording: recording.clone() };
    assert_eq!(script.does(Some("bob"), refused), Ok(Reply::Done));
    let [access] = script.accesses()[..] else { panic!("one entry") };
    assert!(access.refused && access.action == Action::Download);
}

#[test]
fn a_recording_is_deleted_when_the_clock_of_the_log_says_so_and_its_call_is_gone() {
    let mut script = Script::new();
    let (call, recording) = script.leaves_a_recording();
    let due = Millis(script.now.0 + 30 * DAY);
    assert_eq!(script.deletes(&[(&recording, Millis(0))]), Ok(Reply::Already), "it may be written");
    script.gives(Command::Cleared { calls: vec![call] });
    script.now = Millis(due.0 - 1);
    assert_eq!(script.deletes(&[(&recording, due)]), Ok(Reply::Already));
    assert_eq!(script.deleted(), []);
    script.now = due;
    assert_eq!(script.deletes(&[(&recording, due), (&recording, due)]), Ok(Reply::Done));
    assert_eq!(script.deleted(), [recording]);
}

#[test]
fn nothing_is_deleted_by_rules_that_hold_no_more() {
    let mut script = Script::new();
    let recording = RecordingId("0000000000000001".into());
    let directory = Some(script.center.directory_hash());
    let rule = Retention { days: Some(7), ..Retention::default() };
    let longer = Directory { retention: vec![rule], ..crate::script::directory() };
    script.gives(Command::Configure(Box::new(longer)));
    let recordings = vec![(recording, Millis(0))];
    let old = Doing::Delete { recordings, why: "rule 1".into(), directory };
    assert_eq!(script.does(None, old), Ok(Reply::Already));
}

#[test]
fn what_is_held_is_deleted_by_nobody_until_it_is_released() {
    let mut script = Script::new();
    let (call, recording) = script.leaves_a_recording();
    script.gives(Command::Cleared { calls: vec![call] });
    let hold = Doing::Hold { recording: recording.clone(), reason: "case 12".into() };
    assert_eq!(script.does(Some("bob"), hold.clone()), Ok(Reply::Done));
    assert_eq!(script.accesses()[0].detail, "case 12".into());
    assert_eq!(script.does(Some("cyd"), hold), Ok(Reply::Already));
    assert_eq!(script.center.holds()[&recording].by, Some(agent("bob")));
    assert_eq!(script.deletes(&[(&recording, Millis(0))]), Ok(Reply::Already));
    let (recordings, why) = (vec![(recording.clone(), Millis(0))], Arc::from("a request"));
    let delete = Doing::Delete { recordings, why, directory: None };
    let held = Err(Rejected::Held { recording: recording.clone() });
    assert_eq!(script.does(Some("bob"), delete.clone()), held, "a person is told");
    let release = Doing::Release { recording: recording.clone() };
    assert_eq!(script.does(Some("cyd"), release.clone()), Ok(Reply::Done));
    assert_eq!(script.does(Some("cyd"), release), Ok(Reply::Already));
    assert_eq!(script.does(Some("bob"), delete), Ok(Reply::Done));
    assert_eq!(script.deleted(), [recording]);
}

#[test]
fn a_person_cannot_delete_the_recording_of_a_call_that_goes_on() {
    let mut script = Script::new();
    let call = script.talks_with("ana");
    let recording = script.call(call).recording.clone().expect("sales are recorded");
    let recordings = vec![(recording, Millis(0))];
    let delete = Doing::Delete { recordings, why: "".into(), directory: None };
    assert_eq!(script.does(Some("bob"), delete), Err(Rejected::NotOver { call }));
}

#[test]
fn lists_of_recordings_have_bounds() {
    let mut script = Script::new();
    let named = |n: usize| RecordingId(format!("{n:016x}").into());
    let recordings = (0..=DELETED_MAX).map(|n| (named(n), Millis(0))).collect();
    let delete = Doing::Delete { recordings, why: "".into(), directory: None };
    assert!(matches!(script.does(None, delete), Err(Rejected::TooLarge { .. })));
    let hold = |n| Use {
        by: None,
        from: "".into(),
        what: Doing::Hold { recording: named(n), reason: "".into() },
    };
    for n in 0..HOLDS_MAX {
        script.index += 1;
        let command = Command::Recordings(Box::new(hold(n)));
        script.center.apply_alike(script.index, script.now, command).expect("there is room");
    }
    script.center.check_invariants().unwrap();
    let more = script.does(None, hold(HOLDS_MAX).what);
    assert!(matches!(more, Err(Rejected::TooLarge { max: HOLDS_MAX, .. })));
}

#[test]
fn a_retention_rule_names_what_there_is_and_a_time_that_is_meant() {
    let with = |rule| Directory { retention: vec![rule], ..directory() }.check().is_ok();
    let days = |days| Retention { days, ..Retention::default() };
    assert!(with(days(None)) && with(days(Some(1))) && with(days(Some(36_500))));
    assert!(!with(days(Some(0))) && !with(days(Some(36_501))));
    let of = |name| Retention { queue: Some(queue(name)), ..Retention::default() };
    assert!(with(of("sales")) && !with(of("nowhere")));
}

#[test]
fn records_expire_only_when_the_leaders_clock_says_so_too() {
    let mut script = Script::new();
    let period = tandem_center::record::Period { from: Millis(0), before: script.now };
    let expire = Command::Expire { period, due: script.now.plus_seconds(60) };
    assert_eq!((script.gives(expire.clone()), script.of_calls()), (Reply::Already, vec![]));
    script.after_seconds(60);
    assert_eq!(script.gives(expire), Reply::Done);
    assert_eq!(script.of_calls(), [&Record::Expired(period)]);
}
