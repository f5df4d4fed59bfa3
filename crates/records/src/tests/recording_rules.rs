//! Which retention rule deletes a recording.

use super::*;

#[test]
fn the_longest_rule_that_matches_a_call_counts_unless_an_exception_is_above_it() {
    let day = 86_400_000;
    let recorded = |call: Cdr| {
        let recording = Some(RecordingId(format!("r{}", call.call.0).into()));
        Record::Cdr(Box::new(Cdr { recording, ..call }))
    };
    let mut records: Vec<_> =
        [waits(1, "sales", 60), waits(2, "sales", 60), waits(3, "rest", 60), cdr(4)]
            .map(recorded)
            .into();
    records.push(Record::Disposition(Disposition {
        call: CallId(2),
        agent: agent("ana"),
        queue: None,
        disposition: "dispute".into(),
        note: None,
        at: Millis(NOON),
    }));
    let (_folder, path) = kept(&records);
    let from = Reader::new(&path).connect().unwrap();
    let rule = |queue: Option<&str>, said: Option<&str>, days| Retention {
        queue: queue.map(|name| QueueId::parse(name).unwrap()),
        disposition: said.map(Into::into),
        days,
    };
    let rules = [
        rule(None, Some("dispute"), None),
        rule(Some("sales"), None, Some(90)),
        rule(None, None, Some(30)),
    ];
    for order in [[0, 1, 2], [0, 2, 1], [1, 0, 2], [1, 2, 0], [2, 0, 1], [2, 1, 0]] {
        let rules = order.map(|at: usize| rules[at].clone());
        let due = |age: u64| -> Vec<String> {
            let found = overdue(&from, &rules, Millis(NOON + 120_000 + age), &Stop::default());
            let found = found.unwrap().recordings.into_iter();
            found.map(|(id, _, rule)| format!("{id} by {}", order[rule])).collect()
        };
        assert_eq!(due(30 * day - 1), [""; 0]);
        assert_eq!(due(90 * day - 1), ["r3 by 2", "r4 by 2"]);
        assert_eq!(due(90 * day), ["r1 by 1", "r3 by 2", "r4 by 2"], "r2 stays for ever");
    }
    let [dispute, _, general] = rules.clone();
    let short = rule(Some("sales"), None, Some(7));
    for (rules, expected) in [
        ([short.clone(), general.clone(), dispute.clone()], vec!["r1"]),
        ([general, short, dispute], vec![]),
    ] {
        let found = overdue(&from, &rules, Millis(NOON + 8 * day), &Stop::default()).unwrap();
        assert_eq!(Vec::from_iter(found.recordings.iter().map(|(id, ..)| &*id.0)), expected);
    }
    let has_rule = |id| recordings::has_rule(&from, &rules[..2], id).unwrap();
    assert_eq!(["r1", "r2", "r3", "unknown"].map(has_rule), [true, true, false, true]);
    let found = overdue(&from, &rules[..1], Millis(u64::MAX), &Stop::default()).unwrap();
    assert_eq!(found, Overdue::default());
}

#[test]
fn a_rule_keeps_what_its_queue_recorded_under_an_earlier_id() {
    let calls = (1..).zip(["sales", "support", "sales", "orders"]).map(|(id, queue)| {
        let recording = Some(RecordingId(format!("r{id}").into()));
        Record::Cdr(Box::new(Cdr { recording, arrived: Millis(NOON + id), ..waits(id, queue, 60) }))
    });
    let (_folder, path) = kept(&Vec::from_iter(calls));
    let from = Reader::new(&path).connect().unwrap();
    let is_kept = |queue, recording, days: u64| {
        let rule =
            Retention { queue: QueueId::parse(queue).ok(), disposition: None, days: Some(90) };
        let (exists, now) = (|queue: &str| queue != "sales", Millis(NOON + days * 86_400_000));
        recordings::is_kept_if_renamed(&from, (&[rule], exists), recording, now).unwrap()
    };
    assert_eq!([89, 91].map(|days| is_kept("orders", "r1", days)), [true, false]);
    assert!(!is_kept("orders", "r2", 89), "its queue still exists");
    assert!(!is_kept("support", "r1", 89), "both queues took calls at the same time");
}

#[test]
fn a_disposition_keeps_its_recording_after_a_transfer_but_not_after_a_correction() {
    let rule = |said: Option<&str>, days| Retention {
        queue: None,
        disposition: said.map(Into::into),
        days: Some(days),
    };
    let rules = [rule(Some("sold"), 90), rule(Some("private"), 7), rule(None, 30)];
    for (given, days) in [
        (&[("ana", "sold"), ("ben", "solved")][..], 90),
        (&[("ana", "sold"), ("ben", "solved"), ("ana", "")], 90),
        (&[("ana", "sold"), ("ana", "solved")], 30),
        (&[("ana", "solved"), ("ben", "private")], 7),
    ] {
        let call = Cdr { recording: Some(RecordingId("r1".into())), ..waits(1, "sales", 60) };
        let mut records = vec![Record::Cdr(Box::new(call))];
        records.extend(given.iter().map(|(by, said)| {
            Record::Disposition(Disposition {
                call: CallId(1),
                agent: agent(by),
                queue: None,
                disposition: (*said).into(),
                note: None,
                at: Millis(NOON),
            })
        }));
        let (_folder, path) = kept(&records);
        let from = Reader::new(&path).connect().unwrap();
        let due = [days - 1, days + 1].map(|age: u64| {
            let now = Millis(NOON + age * 86_400_000);
            overdue(&from, &rules, now, &Stop::default()).unwrap().recordings.len()
        });
        assert_eq!(due, [0, 1], "{given:?}");
        assert_eq!(recordings::has_rule(&from, &rules[..1], "r1").unwrap(), days == 90);
    }
}
