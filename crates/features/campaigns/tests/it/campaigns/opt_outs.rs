//! Opt-outs and their purposes, rules by region, holidays and caps, and what the audit makes of them.

use serde_json::{Value, json};
use tandem_campaigns::calling_rules::{self, CallingRules};
use tandem_campaigns::campaign::CampaignStage;
use tandem_campaigns::command::CampaignCommand;
use tandem_campaigns::leads::{LeadState, NewLead};
use tandem_campaigns::opt_outs::{CallPurpose, OptOutCommand, OptOuts};
use tandem_campaigns::{Campaigns, regions};
use tandem_center::dialer::{Refusal, Taker};
use tandem_center::{Arrived, CallId, Command, Millis, Party, Reply, Route, Wire};
use tandem_store::Data as _;

use super::office::{NODE, Office, START, lead, phone, settings};
use super::{HOUR, agentless, reason};

const OPT_OUT_LINE: &str = r#"
start = "set"
steps.set = { do = "set", variables = { VARIABLES }, next = "end" }
steps.end = { do = "hang_up" }
"#;

/// A running agentless campaign in version 6.
fn reminding(mut more: Value, leads: Vec<NewLead>) -> Office {
    (more["mode"], more["message"]) = (json!("agentless"), json!("Hello"));
    let mut office = Office::of_version(6);
    office.tries("sue", &CampaignCommand::Create { settings: Box::new(settings(&more)) }).unwrap();
    office.loads(1, leads);
    office.becomes(CampaignStage::Approved).unwrap();
    office.becomes(CampaignStage::Running).unwrap();
    office
}

fn named(name: &str, phones: &[u32]) -> NewLead {
    NewLead { name: name.into(), phones: phones.iter().copied().map(phone).collect(), ..lead(0) }
}

fn american(phone: &str, state: &str) -> NewLead {
    NewLead {
        phones: vec![phone.into()],
        zones: vec!["America/New_York".into()],
        fields: [("State".into(), state.into())].into(),
        ..NewLead::default()
    }
}

fn add_customer(office: &Office, number: u32, name: &str, phones: &[u32]) {
    let id = tandem_center::CustomerId(number.into()).to_string();
    let sql = "INSERT INTO customer (number, id, version, name, fields, changed_ms, changed_by) VALUES (?1, ?2, 1, ?3, '{}', 0, '')";
    office.db.execute(sql, (number, id, name)).unwrap();
    for own in phones {
        let sql = "INSERT INTO customer_contact VALUES (?1, ?2, 'phone', ?3)";
        office.db.execute(sql, (number, own, phone(*own))).unwrap();
    }
}

fn set_up_line(office: &mut Office, variables: &str) {
    office.configures(|directory| {
        directory.flows.insert("stop".into(), OPT_OUT_LINE.replace("VARIABLES", variables).into());
        directory.numbers.insert("100".into(), Route::Flow("stop".into()));
    });
}

fn call_line(office: &mut Office, from: &str) -> String {
    office.now += 1;
    let call = CallId::new(NODE, Millis(office.now as u64), 999);
    office.gives(Command::Arrived(Box::new(Arrived {
        call,
        salt: 1,
        owner: NODE,
        home: None,
        trunk: Some("carrier".into()),
        phone: None,
        caller: Party { number: from.into(), name: None },
        called: "100".into(),
        wire: Wire::default(),
        answer_ready: true,
        variables: [].into(),
        is_stranger: false,
    })));
    call.to_string()
}

fn listed(office: &Office) -> Vec<String> {
    office.texts("SELECT phone FROM do_not_call")
}

/// The audit's findings after a change of the rows, without the calls' ids.
fn findings_after(office: &Office, sql: &str) -> Vec<String> {
    office.db.execute_batch(sql).unwrap();
    let findings = Campaigns.audit(&office.db).unwrap().findings;
    findings.iter().map(|text| text.splitn(4, ' ').nth(3).unwrap().to_owned()).collect()
}

fn dial_busy(office: &mut Office) -> usize {
    let calls = office.dials();
    for call in &calls {
        office.fails(*call, 486);
    }
    calls.len()
}

#[test]
fn an_inbound_flow_lists_all_of_a_persons_numbers_but_not_those_of_who_shares_one() {
    let leads =
        vec![named("Ann Lee", &[2, 1]), named("LEE, ANN", &[4, 3]), named("Bo Lee", &[5, 3])];
    let mut office = reminding(json!({}), leads);
    add_customer(&office, 1, "Ann Lee", &[1, 3]);
    add_customer(&office, 2, "Bo Lee", &[3, 6]);
    set_up_line(&mut office, r#"do_not_call = "yes""#);
    call_line(&mut office, &phone(3));
    assert_eq!(listed(&office), [phone(3)], "either of them may have called");
    let batch = office.batch_for(&[Taker::Flow]);
    call_line(&mut office, &phone(1));
    assert_eq!(listed(&office), [1, 2, 3, 4].map(phone));
    assert_eq!(office.proposes(batch), Reply::Dialed { started: 0, refused: Some(Refusal::Stale) });
    assert_eq!(
        office.texts("SELECT state FROM campaign_lead ORDER BY number"),
        ["blocked", "blocked", "waiting"]
    );
}

#[test]
fn key_9_covers_every_number_and_inbound_flows_count_from_version_6() {
    for (version, expected) in [(5, vec![phone(1)]), (6, [1, 2, 3, 7].map(phone).to_vec())] {
        let mut office = Office::running_in(version, &agentless(), vec![named("Ann", &[1, 2])]);
        add_customer(&office, 1, "Ann", &[2, 3]);
        let call = office.dials()[0];
        office.answers(call, 1);
        office.presses(call, "9");
        office.hangs_up(call);
        set_up_line(&mut office, r#"do_not_call = "yes""#);
        call_line(&mut office, &phone(7));
        assert_eq!(listed(&office), expected);
        assert_eq!(
            office.texts("SELECT call FROM campaign_attempt_context").len(),
            usize::from(version - 5)
        );
    }
}

#[test]
fn a_withheld_number_is_asked_for_or_waits_for_a_manager() {
    let mut office = reminding(json!({}), vec![named("Ann", &[1, 2])]);
    set_up_line(&mut office, r#"do_not_call = "Marketing""#);
    let call = call_line(&mut office, "anonymous");
    let by_agent = OptOutCommand::InCall { call: call.clone(), phones: Vec::new(), purpose: None };
    assert_eq!(reason(office.enters::<OptOuts>("ana", &by_agent)), "opt-out-needs-number");
    let resolve = OptOutCommand::Resolve { call, phone: Some(phone(2)) };
    assert_eq!(reason(office.enters::<OptOuts>("ana", &resolve)), "campaign-forbidden");
    assert_eq!(office.enters::<OptOuts>("sue", &resolve).unwrap(), 2);
    assert_eq!(reason(office.enters::<OptOuts>("sue", &resolve)), "opt-out-not-open");
    assert_eq!(office.texts("SELECT purpose FROM do_not_call_purpose"), ["marketing"; 2]);
    set_up_line(&mut office, r#"do_not_call = "false""#);
    call_line(&mut office, &phone(8));
    set_up_line(&mut office, r#"do_not_call = "yes", do_not_call_number = "+49305550009""#);
    call_line(&mut office, "anonymous");
    assert_eq!(listed(&office), [phone(9)]);
}

#[test]
fn a_marketing_opt_out_does_not_stop_an_arrears_reminder() {
    for (purpose, calls) in [(None, 0), (Some("marketing"), 0), (Some("collections"), 1)] {
        let mut office = reminding(json!({ "purpose": purpose }), vec![lead(1), lead(2)]);
        let (source, purpose) = (String::new(), CallPurpose::Marketing);
        office
            .enters::<OptOuts>("ana", &OptOutCommand::Add { phone: phone(1), source, purpose })
            .unwrap();
        office
            .tries("ana", &CampaignCommand::AddDoNotCall { phone: phone(2), source: String::new() })
            .unwrap();
        office.now += 1;
        assert_eq!(dial_busy(&mut office), calls);
        assert_eq!(
            findings_after(
                &office,
                "UPDATE campaign SET settings = json_remove(settings, '$.purpose')"
            ),
            [""; 0]
        );
        assert_eq!(
            findings_after(&office, "UPDATE do_not_call_purpose SET purpose = 'collections'"),
            vec!["went to a number on the do-not-call list"; calls]
        );
    }
}

#[test]
fn a_stated_region_counts_beside_the_area_code() {
    let leads = [
        ("+12125550101", "NY"),
        ("+12125550102", "California"),
        ("+13055550103", ""),
        ("+12125550104", "md"),
    ];
    let more = json!({ "rules": calling_rules::examples()["usa"] });
    let office = reminding(more, leads.map(|(phone, state)| american(phone, state)).into());
    let hours_in_new_york = |number| {
        let history = calling_rules::history(
            &office.db,
            &office.campaign(),
            &office.lead(number),
            START,
            false,
        );
        let (opens, closes) = history.unwrap().hours;
        [opens, closes].map(|at| (at.0 as i64 - START) / HOUR + 5)
    };
    assert_eq!([1, 2, 3, 4].map(hours_in_new_york), [[8, 21], [11, 21], [8, 20], [8, 20]]);
    for (text, phone, zones) in [
        ("ＣＡ", "+12125550101", "America/Los_Angeles"),
        ("WA", "+61412345678", "Australia/Perth"),
        ("TX", "+12125550101", "America/Chicago,America/Denver"),
        ("TX", "+12145550101", "America/Chicago"),
        ("Pacific Time (US & Canada)", "+12125550101", "America/Los_Angeles"),
        ("Central European Time", "+12125550101", ""),
        ("新疆维吾尔自治区", "+8613800138000", "Asia/Urumqi"),
        ("CST", "+8613800138000", ""),
    ] {
        assert_eq!(regions::stated_zones(text, phone).join(","), zones, "{text}");
    }
}

#[test]
fn the_audit_judges_a_call_by_where_its_lead_was_then() {
    let rules = json!({ "regions": [{ "regions": ["DE-BY"], "holidays": [{ "date": "11-24" }] }] });
    let bavarian = NewLead { fields: [("Bundesland".into(), "Bayern".into())].into(), ..lead(2) };
    let mut office = reminding(json!({ "rules": rules }), vec![lead(1), bavarian]);
    assert_eq!((dial_busy(&mut office), office.lead(2).due_ms), (1, START + 22 * HOUR));
    let edit = r#"UPDATE campaign_lead SET zones = 'Pacific/Honolulu', fields = '{"state":"BY"}'"#;
    assert_eq!(findings_after(&office, edit), [""; 0]);
    let fault = "DELETE FROM campaign_lead; UPDATE campaign_attempt_context SET region = 'BY'";
    assert_eq!(findings_after(&office, fault), ["began outside the calling hours"]);

    let mut earlier = Office::running_in(5, &agentless(), vec![lead(1)]);
    dial_busy(&mut earlier);
    assert_eq!(findings_after(&earlier.upgraded(), edit), [""; 0]);
}

#[test]
fn the_audit_reads_a_file_of_version_5() {
    let mut office = Office::running_in(5, &agentless(), vec![lead(1)]);
    dial_busy(&mut office);
    let released = "DROP TABLE campaign_attempt_context; DROP TABLE do_not_call_purpose; DROP TABLE campaign_callback_call";
    office.db.execute_batch(released).unwrap();
    let flags = rusqlite::OpenFlags::SQLITE_OPEN_READ_ONLY;
    let file = rusqlite::Connection::open_with_flags(office.db.path().unwrap(), flags).unwrap();
    assert!(Campaigns.audit(&file.unchecked_transaction().unwrap()).unwrap().proven.is_some());
}

#[test]
fn a_cap_counts_all_numbers_of_a_lead_and_binds_callbacks() {
    let retries = json!({ "busy": { "after_minutes": 60, "max": 9, "next_number": true } });
    let rules = json!({ "caps": [{ "attempts": 2, "days": 7 }] });
    let mut office =
        reminding(json!({ "rules": rules, "retries": retries }), vec![named("Ann", &[1, 2])]);
    for calls in [1, 1, 0] {
        assert_eq!(dial_busy(&mut office), calls);
        office.now += HOUR;
    }
    let (campaign, until) = (office.campaign(), START + 7 * 24 * HOUR);
    let callback = calling_rules::history(&office.db, &campaign, &office.lead(1), office.now, true);
    assert_eq!(
        campaign.settings.rules.limits().check(&callback.unwrap(), Millis(office.now as u64), true),
        Err(Refusal::DailyLimit { until: Millis(until as u64) })
    );
    office.now = until;
    assert_eq!((dial_busy(&mut office), findings_after(&office, "").len()), (1, 0));
    let stricter = "UPDATE campaign_rules SET rules = json_set(rules, '$.caps[0].days', 8, '$.attempts_max', 2)";
    let both = ["exceeded its lead's attempts", "exceeded a cap for its lead"];
    assert_eq!(findings_after(&office, stricter), both);
    let promised = "INSERT INTO campaign_callback_call (call, lead, promised_ms) SELECT call, lead, 0 FROM campaign_attempt";
    assert_eq!(findings_after(&office, promised), both[1..]);
    let kept = "UPDATE campaign_rules SET rules = json_set(rules, '$.callbacks_keep_limits', json('true'))";
    assert_eq!(findings_after(&office, kept), both);
}

#[test]
fn in_britain_a_recorded_sales_message_needs_consent() {
    for (purpose, state) in [(None, LeadState::Blocked), (Some("service"), LeadState::Waiting)] {
        let more = json!({ "rules": calling_rules::examples()["britain"], "purpose": purpose });
        let mut office =
            reminding(more, vec![lead(1), NewLead { consent: Some("yes".into()), ..lead(2) }]);
        dial_busy(&mut office);
        assert_eq!((office.lead(1).state, office.lead(2).attempts), (state, 1));
        let findings = findings_after(&office, "UPDATE campaign_attempt SET consent = NULL");
        assert_eq!(
            findings,
            vec!["went to a lead without consent"; usize::from(purpose.is_none())]
        );
    }
}

#[test]
fn holidays_close_or_shorten_their_days() {
    let at =
        |time: &str| format!("{time}:00:00Z").parse::<jiff::Timestamp>().unwrap().as_millisecond();
    for (date, hours, from, opens) in [
        ("easter-2", "", "2027-03-26T10", "2027-03-27T09"),
        ("easter+1", "", "2038-04-26T10", "2038-04-27T09"),
        ("11-thu-4", "", "2027-11-25T10", "2027-11-26T09"),
        ("05-mon-last", "", "2027-05-24T10", "2027-05-24T09"),
        ("05-mon-last", "", "2027-05-31T10", "2027-06-01T09"),
        ("12-20..01-06", "", "2027-12-20T10", "2028-01-07T09"),
        ("2027-02-05..2027-02-12", "", "2027-02-05T10", "2027-02-13T09"),
        ("2027-02-05", "12:00-14:00", "2027-02-05T10", "2027-02-05T12"),
        ("02-05", "06:00-14:00", "2027-02-05T07", "2027-02-05T09"),
    ] {
        let rules =
            settings(&json!({ "rules": { "holidays": [{ "date": date, "hours": hours }] } })).rules;
        rules.check().unwrap();
        assert_eq!(rules.window("UTC", at(from)).unwrap().0, at(opens), "{date}");
    }
}

#[test]
fn bad_rules_name_their_cause_and_the_examples_fit_version_5() {
    for (rules, code) in [
        (json!({ "holidays": [{ "date": "02-30" }] }), "holiday-invalid"),
        (json!({ "holidays": [{ "date": "Christmas" }] }), "holiday-invalid"),
        (json!({ "holidays": [{ "date": "12-24", "hours": "9-12" }] }), "holiday-hours-invalid"),
        (json!({ "caps": [{ "attempts": 0, "days": 7 }] }), "number-out-of-range"),
        (json!({ "regions": [{ "regions": ["FL"] }] }), "region-unknown"),
        (
            json!({ "regions": [{ "regions": ["+1"], "hours": { "sun": "09:00-10:00" } }] }),
            "region-never-open",
        ),
    ] {
        let rules: CallingRules = serde_json::from_value(rules).unwrap();
        assert_eq!(reason(rules.check()), format!("campaign-{code}"));
    }
}

#[test]
fn a_regional_rule_covers_the_area_codes_of_large_cities() {
    for (region, code) in
        [("US-CA", 310), ("US-CT", 203), ("US-NY", 718), ("US-TX", 713), ("CA-ON", 905)]
    {
        let rules = json!({ "regions": [{ "regions": [region], "needs_consent": true }] });
        let lead = NewLead { phones: vec![format!("+1{code}5550101")], ..lead(0) };
        let mut office = reminding(json!({ "rules": rules }), vec![lead]);
        assert_eq!(
            (dial_busy(&mut office), office.lead(1).state),
            (0, LeadState::Blocked),
            "{code}"
        );
    }
}
