//! The guards on the calls of campaigns.

use std::collections::BTreeMap;

use tandem_center::dialer::{
    ATTEMPTS, AttemptEvent, AttemptOutcome, AttemptRecord, Batch, Budget, DialerCommand, Egress,
    GUARDS, History, Limits, Refusal, Taker, Terms, Ticket,
};
use tandem_center::directory::OutboundRule;
use tandem_center::entry::{Care, Entry};
use tandem_center::{CallId, Center, Command, Directory, LegWant, Millis, Record, Reply, Role};

use crate::script::{NODE, START, Script, agent, directory, queue};

const HOUR_MS: u64 = 3_600_000;

/// Every number leaves by `carrier`, or by `spare` if that fails.
fn with_trunks() -> Directory {
    let mut directory = directory();
    let carrier = directory.trunks.get_mut("carrier").expect("it is configured");
    carrier.failover = vec![503];
    let mut spare = carrier.clone();
    spare.priority = 1;
    directory.trunks.insert("spare".into(), spare);
    let rule = |trunk: &str| OutboundRule {
        prefix: "+".into(),
        trunk: trunk.into(),
        strip: 0,
        add: "".into(),
    };
    directory.outbound = vec![rule("carrier"), rule("spare")];
    directory
}

/// Without a limit on abandoned calls.
pub(crate) fn terms() -> Terms {
    Terms {
        revision: 1,
        caller_id: "555777".into(),
        trunks: vec!["carrier".into(), "spare".into()],
        queue: Some(queue("sales")),
        ring_seconds: 25,
        wrap_up_seconds: 30,
        lines_max: 0,
        calls_per_second: 0,
        limits: Limits::default(),
        abandon_limit: 10_000,
        connect_ms: 2_000,
        detects: false,
        agentless_flow: None,
        abandoned_flow: None,
        mailbox_flow: None,
        screening_flow: None,
        auto_answer: None,
    }
}

impl Script {
    pub(crate) fn with_campaign(terms: Terms) -> Self {
        Self::with_campaign_in(5, terms)
    }

    pub(crate) fn with_campaign_in(version: u8, terms: Terms) -> Self {
        let mut script = Self::of_version(version, with_trunks());
        script.gives(Command::Dialer(DialerCommand::SetTerms {
            campaign: 1,
            terms: Box::new(terms),
        }));
        script
    }

    /// One lead, as the records have it now.
    pub(crate) fn batch(&mut self, lead: i64, taker: Taker) -> Batch {
        let ticket = Ticket {
            call: self.new_call(),
            salt: 3,
            owner: NODE,
            lead,
            number: format!("+4930555{lead:04}").into(),
            name: Some("Li Wei".into()),
            variables: BTreeMap::from([("amount".to_owned(), "42".to_owned())]),
            history: History { hours: (START, START.plus_ms(48 * HOUR_MS)), ..History::default() },
            taker,
            egress: None,
        };
        let (seen, expires, day_ends) =
            (self.index, self.now.plus_seconds(600), self.now.plus_ms(HOUR_MS));
        Batch { campaign: 1, revision: 1, seen, expires, day_ends, tickets: vec![ticket] }
    }

    /// Proposes a batch of one ticket. The state must also survive a snapshot.
    pub(crate) fn proposes(&mut self, batch: &Batch) -> Result<CallId, Refusal> {
        let reply = self.gives(Command::Dialer(DialerCommand::Dial(Box::new(batch.clone()))));
        let loaded = Center::load(&self.center.save()).expect("it loads");
        assert_eq!(loaded.state_hash(), self.center.state_hash());
        self.center = loaded;
        let Reply::Dialed { started, refused } = reply else { panic!("{reply:?}") };
        assert_eq!(started, u16::from(refused.is_none()));
        refused.map_or(Ok(batch.tickets[0].call), Err)
    }

    pub(crate) fn dials_lead(&mut self, lead: i64, taker: Taker) -> Result<CallId, Refusal> {
        let batch = self.batch(lead, taker);
        self.proposes(&batch)
    }

    pub(crate) fn forbids_something(&mut self, subject: &str) {
        let (id, bytes) = (self.next_command(), Default::default());
        let entry = Entry::new(None, id, Care::Repeatable, subject.into(), bytes);
        self.gives(Command::Entry(Box::new(entry)));
    }

    /// The attempt that the last command ended.
    pub(crate) fn attempt(&self) -> AttemptRecord {
        let Some(Record::Entry(entered)) = self.last.records.last() else {
            panic!("{:?}", self.last.records)
        };
        assert_eq!(&*entered.entry.subject, ATTEMPTS);
        let events: Vec<AttemptEvent> =
            postcard::from_bytes(&entered.entry.bytes.0).expect("it is postcard");
        let [AttemptEvent::Ended(record)] = &events[..] else { panic!("{events:?}") };
        (**record).clone()
    }

    /// Answered, abandoned and open calls.
    pub(crate) fn budget(&self) -> (u64, u64, u64) {
        let budget = self.center.campaign(1).expect("it has terms").budget;
        (budget.answered, budget.abandoned, budget.open)
    }
}

#[test]
fn two_pacers_that_read_the_same_records_dial_a_lead_once() {
    let mut script = Script::with_campaign(terms());
    let [first, second, third, fourth] = [(); 4].map(|()| script.batch(1, Taker::Queue));
    let call = script.proposes(&first).unwrap();
    assert_eq!(script.proposes(&second), Err(Refusal::InProgress));
    let mut same_number = script.batch(1, Taker::Queue);
    same_number.tickets[0].lead = 2;
    assert_eq!(script.proposes(&same_number), Err(Refusal::InProgress));

    script.fails(call, 1, 486);
    assert_eq!(script.attempt().outcome, AttemptOutcome::Busy);
    assert_eq!(script.proposes(&third), Err(Refusal::InProgress), "it does not know of that call");
    script.after_seconds(11);
    let other = script.dials_lead(3, Taker::Queue).unwrap();
    script.fails(other, 1, 486);
    assert_eq!(script.proposes(&fourth), Err(Refusal::Stale), "that call is forgotten by now");
    assert!(script.dials_lead(1, Taker::Queue).is_ok());
}

#[test]
fn a_request_not_to_call_voids_what_was_read_before_it() {
    let mut script = Script::with_campaign(terms());
    script.is_ready("ana");
    let preparing = script.dials_lead(1, Taker::Ready(agent("ana"))).unwrap();
    let read_before = script.batch(2, Taker::Queue);
    script.forbids_something(GUARDS);
    assert_eq!(script.proposes(&read_before), Err(Refusal::Stale));

    script.answers(preparing, 0);
    assert_eq!(script.wants(preparing, 1), None, "the customer is not dialled");
    assert_eq!(
        (script.attempt().outcome, script.attempt().counts()),
        (AttemptOutcome::NotDialed, false)
    );
    assert_eq!(script.state("ana"), "ready");
    assert!(script.dials_lead(2, Taker::Queue).is_ok());
}

#[test]
fn each_rule_for_a_number_refuses_until_its_time() {
    let limits = Limits {
        needs_consent: true,
        attempts_max: 5,
        attempts_per_day: 2,
        gap_seconds: 3_600,
        rest_seconds: 72 * 3_600,
    };
    let ago = |hours: u64| Millis(START.0 - hours * HOUR_MS);
    let later = |hours: u64| START.plus_ms(hours * HOUR_MS);
    let good = History {
        limits: None,
        capped_until: None,
        has_consent: true,
        hours: (START, later(1)),
        attempts: 4,
        latest: vec![ago(1), ago(24)],
        abandoned: Some(ago(72)),
        do_not_call: false,
    };
    let cases = [
        (History { do_not_call: true, ..good.clone() }, Refusal::DoNotCall),
        (History { has_consent: false, ..good.clone() }, Refusal::NoConsent),
        (History { attempts: 5, ..good.clone() }, Refusal::AttemptsUsed),
        (
            History { hours: (later(1), later(2)), ..good.clone() },
            Refusal::OutsideHours { until: later(1) },
        ),
        (
            History { hours: (ago(1), START), ..good.clone() },
            Refusal::OutsideHours { until: ago(1) },
        ),
        (
            History { latest: vec![ago(1), ago(23)], ..good.clone() },
            Refusal::DailyLimit { until: later(1) },
        ),
        (History { latest: vec![START], ..good.clone() }, Refusal::TooSoon { until: later(1) }),
        (
            History { abandoned: Some(ago(71)), ..good.clone() },
            Refusal::Resting { until: later(1) },
        ),
    ];
    let mut script = Script::with_campaign(Terms { limits, ..terms() });
    let mut dial = |history: History| {
        let mut batch = script.batch(1, Taker::Queue);
        batch.tickets[0].history = history;
        script.proposes(&batch).map(drop)
    };
    for (history, refusal) in cases {
        assert_eq!(dial(history), Err(refusal));
    }
    assert_eq!(dial(good.clone()), Ok(()));
    let resting = History { abandoned: Some(START), ..good };
    assert_eq!(limits.check(&resting, START, true), Ok(()), "an agent is on the line");
}

#[test]
fn the_budget_has_room_for_as_many_calls_as_could_all_be_abandoned() {
    for (answered, abandoned, open) in (0..400).flat_map(|n| [(n, 0, 0), (n, 3, 0), (n, 1, 2)]) {
        let room = Budget { day_ends: START, answered, abandoned, open }.room(300);
        let holds = |more| 100 * (abandoned + open + more) <= 3 * (answered + open + more);
        assert!((room == 0 || holds(room)) && !holds(room + 1), "{answered} {abandoned} {open}");
    }
}

#[test]
fn conversations_earn_the_budget_and_a_new_day_begins_without_one() {
    let mut script = Script::with_campaign(Terms { abandon_limit: 5_000, ..terms() });
    script.is_ready("ana");
    assert_eq!(script.dials_lead(1, Taker::Queue), Err(Refusal::Budget));
    let call = script.dials_lead(1, Taker::Ready(agent("ana"))).unwrap();
    script.answers(call, 0);
    script.answers(call, 1);
    let open = script.dials_lead(2, Taker::Queue).unwrap();
    assert_eq!(script.budget(), (1, 0, 1));
    assert_eq!(script.dials_lead(3, Taker::Queue), Err(Refusal::Budget));

    script.now = script.now.plus_ms(HOUR_MS);
    assert_eq!(script.dials_lead(3, Taker::Queue), Err(Refusal::Budget));
    script.fails(open, 1, 486);
    assert_eq!(script.budget(), (0, 0, 0));
}

#[test]
fn lines_and_rate_are_limited() {
    let mut script = Script::with_campaign(Terms { lines_max: 2, calls_per_second: 1, ..terms() });
    script.dials_lead(1, Taker::Queue).unwrap();
    assert_eq!(script.dials_lead(2, Taker::Queue), Err(Refusal::Rate));
    script.after_seconds(1);
    script.dials_lead(2, Taker::Queue).unwrap();
    script.after_seconds(1);
    assert_eq!(script.dials_lead(3, Taker::Queue), Err(Refusal::LinesFull));
}

#[test]
fn a_call_leaves_only_by_trunks_that_allow_its_caller_id() {
    let way = |script: &Script, call, leg| {
        let Some(LegWant::Invited { role, shows, ring_seconds, .. }) = script.wants(call, leg)
        else {
            panic!("{:?}", script.call(call))
        };
        (role, shows.number.to_string(), ring_seconds)
    };
    let mut script = Script::with_campaign(terms());
    let call = script.dials_lead(1, Taker::Queue).unwrap();
    assert_eq!(way(&script, call, 1), (Role::Trunk("carrier".into()), "555777".to_owned(), 25));
    script.fails(call, 1, 503);
    assert_eq!(way(&script, call, 2), (Role::Trunk("spare".into()), "555777".to_owned(), 25));
    script.answers(call, 2);
    assert_eq!(script.call(call).phase_name(), "waiting");

    let mut script = Script::with_campaign(Terms { trunks: vec!["carrier".into()], ..terms() });
    let call = script.dials_lead(1, Taker::Queue).unwrap();
    script.fails(call, 1, 503);
    assert_eq!(
        (script.attempt().outcome, script.attempt().counts()),
        (AttemptOutcome::Congestion, false)
    );

    let mut script = Script::with_campaign(Terms { trunks: Vec::new(), ..terms() });
    assert_eq!(script.dials_lead(1, Taker::Queue), Err(Refusal::NoRoute));
}

#[test]
fn a_cluster_of_version_4_takes_no_command_of_the_dialer() {
    assert!(Command::Dialer(DialerCommand::Forget { campaign: 1 }).encode(4).is_err());
}

#[test]
fn a_ticket_can_have_its_own_caller_id_and_limits() {
    let limits = Limits { attempts_max: 1, ..Limits::default() };
    let mut script = Script::with_campaign_in(6, Terms { limits, ..terms() });
    let mut batch = script.batch(1, Taker::Queue);
    batch.tickets[0].history.attempts = 1;
    assert_eq!(script.proposes(&batch), Err(Refusal::AttemptsUsed));
    batch.tickets[0].history.limits = Some(Limits::default());
    let until = script.now.plus_seconds(5);
    batch.tickets[0].history.capped_until = Some(until);
    assert_eq!(script.proposes(&batch), Err(Refusal::DailyLimit { until }));
    script.after_seconds(5);
    batch.tickets[0].egress =
        Some(Egress { caller_id: "555212".into(), trunks: vec!["spare".into()] });
    let call = script.proposes(&batch).unwrap();
    let Some(LegWant::Invited { role, shows, .. }) = script.wants(call, 1) else { panic!() };
    assert_eq!((role, &*shows.number), (Role::Trunk("spare".into()), "555212"));
    assert!(Command::Dialer(DialerCommand::Dial(Box::new(batch))).encode(5).is_err());
}

#[test]
fn edited_leads_opt_outs_and_corrections_void_what_was_read_before_them() {
    let mut script = Script::with_campaign_in(6, terms());
    for subject in ["campaign-callbacks", "campaign-leads", "campaign-opt-outs", "campaign-results"]
    {
        let batch = script.batch(1, Taker::Queue);
        script.forbids_something(subject);
        assert_eq!(script.proposes(&batch), Err(Refusal::Stale), "{subject}");
    }
    let mut opting_out = script.batch(2, Taker::Queue);
    opting_out.tickets[0].variables.insert("do_not_call".into(), "yes".into());
    let call = script.proposes(&opting_out).unwrap();
    script.answers(call, 1);
    let batch = script.batch(1, Taker::Queue);
    script.ends(call, 1);
    assert_eq!(script.proposes(&batch), Err(Refusal::Stale));
}
