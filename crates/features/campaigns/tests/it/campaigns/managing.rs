//! Filtering, editing, resetting, moving, removing and exporting leads.

use serde_json::{Value, json};
use tandem_campaigns::command::CampaignCommand;
use tandem_campaigns::leads::{self, LeadState, NewLead};
use tandem_campaigns::managing::export::LeadExport;
use tandem_campaigns::managing::filter::LeadFilter;
use tandem_campaigns::managing::job::LeadChange;
use tandem_campaigns::managing::{LeadCommand, Managing};
use tandem_campaigns::opt_outs::{OptOutCommand, OptOuts};
use tandem_campaigns::results::{Correction, Results};
use tandem_campaigns::{Campaigns, campaign};
use tandem_protocol::error::ErrorBody;
use tandem_store::Data as _;
use tandem_store::jobs::{self, Jobs};
use tandem_store::sheets::{Format, InMemory, read_all};

use super::office::{MINUTE, Office, START, lead, phone, settings};
use super::{HOUR, agentless, reason};

fn run(office: &mut Office, command: &LeadCommand) -> Value {
    let job = office.enters::<Managing>("sue", command).unwrap();
    while let Some(step) = jobs::next_step(&office.db).unwrap() {
        // Two job leaders may propose the same step.
        office.enters::<Jobs>("", &step).unwrap();
        office.enters::<Jobs>("", &step).unwrap();
    }
    jobs::read(&office.db, job).unwrap().unwrap().view.result.unwrap()
}

/// Returns the changed and the skipped leads, which the preview must have foretold.
fn change(office: &mut Office, change: Value) -> Value {
    let change: Box<LeadChange> = serde_json::from_value(change).unwrap();
    let preview = change.preview(&office.db, 1, office.now).unwrap();
    let report = run(office, &LeadCommand::Change { campaign: 1, change, total: 0 });
    assert_eq!(report, json!(preview));
    json!([report["changed"], report["skipped"]])
}

fn edit(office: &mut Office, lead: i64, data: NewLead) -> Result<i64, ErrorBody> {
    office.enters::<Managing>("sue", &LeadCommand::Edit { campaign: 1, lead, data: Box::new(data) })
}

fn find(office: &Office, filter: Value) -> Vec<i64> {
    let filter: LeadFilter = serde_json::from_value(filter).unwrap();
    let found = filter.find(&office.db, 1, 0, 100).unwrap();
    assert_eq!(filter.count(&office.db, 1).unwrap(), found.len() as i64);
    found
}

fn with_city(number: u32, city: &str) -> NewLead {
    NewLead { fields: [("city".to_owned(), city.to_owned())].into(), ..lead(number) }
}

fn all_are_busy(office: &mut Office) -> usize {
    let calls = office.dials();
    calls.iter().for_each(|call| office.fails(*call, 486));
    office.now += HOUR;
    calls.len()
}

fn without_retries(rules: Value, leads: Vec<NewLead>) -> Office {
    let mut more = agentless();
    (more["retries"], more["rules"]) = (json!({}), rules);
    Office::running(&more, leads)
}

/// A buyer, an uninterested lead, an opt-out, a callback, one in wrap-up, and a new one.
fn worked() -> Office {
    let mut office = Office::running(&json!({}), (1..=6).map(lead).collect());
    for result in ["sale", "not-interested", "do-not-call", "callback"] {
        let (call, at) = (office.talks(), (result == "callback").then_some(START + 3 * HOUR));
        office.agent_hangs_up(call);
        office.saves("ana", call, json!({ "result": result, "callback_ms": at })).unwrap();
    }
    office.talks();
    office
}

#[test]
fn filters_find_leads_by_their_data_and_their_last_call() {
    let mut office = worked();
    office.loads(
        1,
        vec![
            NewLead { name: "Ann Lee".to_owned(), ..with_city(7, "Bonn") },
            with_city(8, r#""city":"Bonn"#),
        ],
    );
    for (filter, expected) in [
        (json!({ "results": ["sale", "callback"] }), vec![1, 4]),
        (json!({ "outcomes": ["connected"], "states": ["done"] }), vec![1, 2]),
        (
            json!({ "called_from_ms": START + MINUTE, "called_before_ms": START + 3 * MINUTE }),
            vec![2, 3],
        ),
        (json!({ "attempts_max": 0, "fields": { "city": "" } }), vec![6]),
        (json!({ "attempts_min": 1, "leads": [5, 6] }), vec![5]),
        (json!({ "fields": { "city": "bonn" } }), vec![7]),
        (json!({ "list": 2 }), vec![7, 8]),
        (json!({ "q": "030 555-0003" }), vec![3]),
        (json!({ "q": "ann" }), vec![7]),
        (json!({ "q": "%" }), vec![]),
        (json!({ "leads": [] }), vec![]),
    ] {
        assert_eq!(find(&office, filter.clone()), expected, "{filter}");
    }
    assert_eq!(LeadFilter::default().find(&office.db, 1, 5, 2).unwrap(), [6, 7]);
}

#[test]
fn a_reset_leaves_opt_outs_calls_promises_and_buyers_alone() {
    let mut office = worked();
    let skipped = json!({ "buyer": 1, "opt-out": 1, "callback": 1, "in-call": 1 });
    assert_eq!(
        change(&mut office, json!({ "action": "reset", "filter": {} })),
        json!([2, skipped])
    );
    let buyers =
        json!({ "action": "reset", "filter": { "results": ["sale"] }, "include_buyers": true });
    assert_eq!(change(&mut office, buyers), json!([1, {}]));
    assert_eq!(find(&office, json!({ "states": ["waiting"] })), [1, 2, 4, 6]);
}

#[test]
fn neither_a_reset_nor_removing_and_reloading_lifts_a_cap_or_an_opt_out() {
    let mut office = without_retries(json!({ "attempts_max": 2 }), vec![lead(1), lead(2)]);
    office.tries("sue", &CampaignCommand::WithdrawConsent { campaign: 1, lead: 2 }).unwrap();
    for expected in [json!([1, {}]), json!([0, { "cap": 1 }])] {
        assert_eq!(all_are_busy(&mut office), 1);
        assert_eq!(
            change(&mut office, json!({ "action": "reset", "filter": { "outcomes": ["busy"] } })),
            expected
        );
    }
    office.loads(1, vec![lead(3)]);
    assert_eq!(change(&mut office, json!({ "action": "remove", "filter": {} })), json!([3, {}]));
    office.now += HOUR;
    office.fires_deadlines();
    assert_eq!(
        [1, 2, 3].map(|lead| leads::get(&office.db, lead).unwrap().is_some()),
        [true, true, false]
    );
    office.loads(1, (1..=3).map(lead).collect());
    assert_eq!(all_are_busy(&mut office), 1);
    assert_eq!((office.lead(4).attempts, office.lead(5).state), (2, LeadState::Blocked));
    assert_eq!(Campaigns.audit(&office.db).unwrap().findings, [""; 0]);
}

#[test]
fn a_corrected_number_does_not_lift_the_opt_out_of_a_closed_lead() {
    let mut office = without_retries(json!({}), vec![lead(1)]);
    all_are_busy(&mut office);
    assert_eq!(office.lead(1).state, LeadState::Exhausted);
    let opt_out =
        OptOutCommand::InCall { call: "returned".into(), phones: vec![phone(1)], purpose: None };
    office.enters::<OptOuts>("ana", &opt_out).unwrap();
    assert_eq!(reason(edit(&mut office, 1, lead(2))), "lead-opted-out");
    assert_eq!(
        change(&mut office, json!({ "action": "reset", "filter": {} })),
        json!([0, { "opt-out": 1 }])
    );
}

#[test]
fn a_buyer_who_is_removed_and_reloaded_stays_a_buyer() {
    let mut office = worked();
    let buyer = find(&office, json!({ "results": ["sale"] }))[0];
    change(
        &mut office,
        json!({ "action": "remove", "filter": { "leads": [buyer] }, "include_buyers": true }),
    );
    office.loads(1, vec![lead(buyer as u32)]);
    assert_eq!(find(&office, json!({ "list": 2, "states": ["done"] })).len(), 1);
    assert_eq!(
        change(&mut office, json!({ "action": "reset", "filter": { "list": 2 } })),
        json!([0, { "buyer": 1 }])
    );
}

#[test]
fn a_callback_keeps_its_time_when_it_is_moved_out_of_a_finished_campaign() {
    let mut office = worked();
    let due = office.lead(4).due_ms;
    // It was booked in the last attempt.
    office.db.execute("UPDATE campaign_lead SET attempts = 6 WHERE number = 4", []).unwrap();
    office.becomes(campaign::CampaignStage::Finished).unwrap();
    office
        .tries("sue", &CampaignCommand::Create { settings: Box::new(settings(&json!({}))) })
        .unwrap();
    change(
        &mut office,
        json!({ "action": "move", "filter": { "leads": [4] }, "to": { "campaign": 2, "name": "Second" } }),
    );
    assert_eq!((office.lead(4).campaign, office.lead(4).due_ms), (2, due));
    assert_eq!(
        office.texts("SELECT campaign || ' ' || promised_ms FROM campaign_callback"),
        [format!("2 {due}")]
    );
}

fn corrects(office: &mut Office, lead: i64, code: &str) {
    let (call, result) = (
        office.lead(lead).last_call.unwrap(),
        serde_json::from_value(json!({ "result": code })).unwrap(),
    );
    office
        .enters::<Results>(
            "sue",
            &Correction { call, agent: "ana".to_owned(), result, live_agents: Default::default() },
        )
        .unwrap();
}

#[test]
fn a_mistaken_opt_out_is_reset_only_after_its_correction_and_its_removal_from_the_list() {
    let mut office = worked();
    let reset = json!({ "action": "reset", "filter": { "leads": [3] } });
    corrects(&mut office, 3, "try-again");
    assert_eq!(change(&mut office, reset.clone()), json!([0, { "opt-out": 1 }]));
    office.db.execute("DELETE FROM do_not_call", []).unwrap();
    assert_eq!(reasons(&office)[2], "opt-out-corrected");
    assert_eq!(change(&mut office, reset), json!([1, {}]));
}

#[test]
fn a_sale_that_is_entered_after_a_move_keeps_its_lead_from_a_reset() {
    let mut office = worked();
    office
        .tries("sue", &CampaignCommand::Create { settings: Box::new(settings(&json!({}))) })
        .unwrap();
    let to = json!({ "campaign": 2, "name": "Moved" });
    change(&mut office, json!({ "action": "move", "filter": { "leads": [2] }, "to": to }));
    corrects(&mut office, 2, "sale");
    assert_eq!(tandem_campaigns::managing::can_reset(&office.db, &office.lead(2)), Ok(false));
}

#[test]
fn a_manager_supplies_a_missing_result() {
    let mut office = worked();
    assert_eq!(office.lead(5).state, LeadState::Talked);
    corrects(&mut office, 5, "sale");
    assert_eq!(office.lead(5).state, LeadState::Done);
}

#[test]
fn a_moved_lead_takes_its_attempts_along_and_leaves_its_calls_behind() {
    let mut office = without_retries(json!({}), vec![lead(1)]);
    all_are_busy(&mut office);
    office
        .tries("sue", &CampaignCommand::Create { settings: Box::new(settings(&json!({}))) })
        .unwrap();
    let moving =
        json!({ "action": "move", "filter": {}, "to": { "campaign": 2, "name": "Second" } });
    assert_eq!(change(&mut office, moving.clone()), json!([1, {}]));
    let moved = office.lead(1);
    assert_eq!(
        (moved.campaign, moved.list, moved.state, moved.attempts),
        (2, 2, LeadState::Waiting, 1)
    );
    assert_eq!(office.texts("SELECT campaign || '/' || list FROM campaign_attempt"), ["1/1"]);
    office.loads(1, vec![lead(1)]);
    assert_eq!(office.lead(2).attempts, 1);
    assert_eq!(change(&mut office, moving), json!([0, { "duplicate": 1 }]));
    assert_eq!(campaign::lists(&office.db, 2).unwrap().len(), 1);
}

#[test]
fn a_list_is_removed_in_steps_unless_a_lead_must_stay() {
    let mut office = worked();
    office.loads(1, (10..3_010).map(lead).collect());
    assert_eq!(
        change(&mut office, json!({ "action": "remove", "filter": { "q": phone(3_000) } })),
        json!([1, {}])
    );
    assert_eq!(
        run(&mut office, &LeadCommand::RemoveList { campaign: 1, list: 2 })["changed"],
        2_999
    );
    assert_eq!(run(&mut office, &LeadCommand::RemoveList { campaign: 1, list: 1 })["changed"], 4);
    let lists = campaign::lists(&office.db, 1).unwrap();
    assert_eq!(
        Vec::from_iter(lists.iter().map(|list| (list.number, &*list.state))),
        [(1, "active")]
    );
    assert_eq!(find(&office, json!({})), [4, 5]);
}

#[test]
fn new_evidence_reopens_a_lead_that_lacked_consent_but_not_one_that_withdrew_it() {
    let mut office = without_retries(json!({ "needs_consent": true }), vec![lead(1), lead(2)]);
    assert_eq!(all_are_busy(&mut office), 0);
    office.tries("sue", &CampaignCommand::WithdrawConsent { campaign: 1, lead: 2 }).unwrap();
    let consenting = |number| NewLead { consent: Some("web form".to_owned()), ..lead(number) };
    assert_eq!(reason(edit(&mut office, 2, consenting(2))), "lead-opted-out");
    assert_eq!(reason(edit(&mut office, 1, consenting(2))), "lead-number-taken");
    edit(&mut office, 1, consenting(3)).unwrap();
    assert_eq!(reasons(&office), ["queued", "opted-out"]);
    all_are_busy(&mut office);
    assert_eq!(office.texts("SELECT phone FROM campaign_attempt"), [phone(3)]);
    edit(&mut office, 1, NewLead { zones: vec!["America/Denver".to_owned()], ..consenting(3) })
        .unwrap();
    assert_eq!(Campaigns.audit(&office.db).unwrap().findings, [""; 0]);
}

#[test]
fn leads_that_a_source_watches_stay_in_its_list_and_stay_withdrawn() {
    let mut office = without_retries(json!({}), vec![lead(1), lead(2)]);
    let sql = "INSERT INTO campaign_list_source VALUES (1); UPDATE campaign_lead SET state = 'done' WHERE number = 1";
    office.db.execute_batch(sql).unwrap();
    let moving =
        json!({ "action": "move", "filter": {}, "to": { "campaign": 1, "name": "Other" } });
    assert_eq!(change(&mut office, moving), json!([0, { "source": 2 }]));
    assert_eq!(
        change(&mut office, json!({ "action": "reset", "filter": {} })),
        json!([1, { "source": 1 }])
    );
    assert_eq!(office.lead(2).due_ms, START + 5 * MINUTE);
}

#[test]
fn an_export_has_every_field_and_no_formula() {
    let mut office = without_retries(json!({}), vec![with_city(1, "=1+1")]);
    all_are_busy(&mut office);
    let table = exported(&office);
    assert_eq!((table.head.count, &*table.head.headings[6]), (1, "city"));
    let row = "1,,'+49305550001,,Europe/Berlin,,'=1+1,List,exhausted,1,2025-11-24T10:00:00Z,busy,,retries-used,,";
    let file = String::from_utf8(table.file(Format::Csv).unwrap()).unwrap();
    assert_eq!(file.lines().nth(1), Some(row));
}

/// All leads, each on a page of its own.
fn exported(office: &Office) -> InMemory {
    let leads = LeadExport::new(office.campaign(), LeadFilter::default(), office.now, None);
    read_all(&office.db, leads, 1).unwrap()
}

/// Each lead's reason with its detail and its end, as the export has them.
fn reasons(office: &Office) -> Vec<String> {
    let reason = |row: &Vec<String>| row[row.len() - 3..].join(" ").trim().replace("  ", " ");
    exported(office).rows.iter().map(reason).collect()
}

#[test]
fn a_lead_names_the_regional_rule_that_stops_it_before_and_after_the_dialer_has_met_it() {
    let in_state = |state: &str| NewLead {
        fields: [("state".to_owned(), state.to_owned())].into(),
        ..lead(1)
    };
    let in_zones = |number, zones: &str| NewLead { zones: vec![zones.to_owned()], ..lead(number) };
    let mut office = without_retries(
        json!({}),
        vec![
            in_state("US-OK"),
            lead(2),
            lead(3),
            in_zones(4, "America/New_York"),
            in_zones(5, "Europe/Berlin,Pacific/Auckland"),
        ],
    );
    let regions = json!([
        { "regions": ["US-MD", "US-OK"], "needs_consent": true },
        { "regions": [phone(2)], "holidays": [{ "date": "11-24", "name": "Fair" }] },
        { "regions": [phone(3)], "hours": { "mon": "14:00-16:00" } },
    ]);
    let update = "UPDATE campaign SET settings = json_set(settings, '$.rules.regions', json(?1))";
    office.db.execute(update, [regions.to_string()]).unwrap();
    let expected = [
        "regional-consent US-OK",
        "holiday Fair 2025-11-25T08:00:00Z",
        "regional-hours +49305550003 2025-11-24T13:00:00Z",
        "outside-hours 2025-11-24T14:00:00Z",
        "no-hours",
    ];
    assert_eq!(reasons(&office), expected);
    assert_eq!(all_are_busy(&mut office), 0);
    assert_eq!(office.lead(1).state, LeadState::Blocked);
    assert_eq!(reasons(&office), expected);
    edit(&mut office, 1, in_state("Berlin")).unwrap();
    assert_eq!(all_are_busy(&mut office), 1);
}

#[test]
fn leads_say_what_they_wait_for() {
    let mut office = worked();
    let callback = "callback 2025-11-24T13:00:00Z";
    assert_eq!(reasons(&office), ["", "", "do-not-call", callback, "", "queued"]);
    change(&mut office, json!({ "action": "reset", "filter": { "leads": [2] } }));
    assert_eq!(reasons(&office)[1], "too-soon 2025-11-24T10:31:00Z");
    office.db.execute("UPDATE campaign_list SET state = 'paused'", []).unwrap();
    assert_eq!(reasons(&office)[3..], ["list-inactive", "", "list-inactive"]);
    office.becomes(campaign::CampaignStage::Paused).unwrap();
    assert_eq!(reasons(&office)[2..4], ["do-not-call", "campaign-inactive"]);
}

#[test]
fn a_corrected_invalid_number_asks_for_a_reset_and_a_cap_outlasts_the_night() {
    let mut office = without_retries(json!({ "attempts_per_day": 1 }), vec![lead(1)]);
    let reset = json!({ "action": "reset", "filter": {} });
    let call = office.dials()[0];
    office.fails(call, 404);
    assert_eq!(reasons(&office), ["invalid-number"]);
    edit(&mut office, 1, lead(2)).unwrap();
    assert_eq!(reasons(&office), ["new-number"]);
    change(&mut office, reset.clone());
    assert_eq!(all_are_busy(&mut office), 1);
    change(&mut office, reset);
    office.now += 12 * HOUR;
    assert_eq!(reasons(&office), ["period-limit 2025-11-25T10:00:00Z"]);
}

#[test]
fn leads_of_one_time_zone_have_the_reasons_of_their_own_area_codes() {
    let leads = ["+14045550100", "+14055550100"]
        .map(|phone| NewLead { phones: vec![phone.to_owned()], ..lead(1) });
    let office = without_retries(json!({}), leads.into());
    let update = r#"UPDATE campaign SET settings = json_set(settings, '$.rules.regions', json('[{"regions": ["US-OK"], "needs_consent": true}]'))"#;
    office.db.execute(update, []).unwrap();
    assert_eq!(reasons(&office), ["queued", "regional-consent US-OK"]);
}

#[test]
fn a_reservation_ends_with_its_campaign() {
    let mut office = Office::running(&json!({ "mode": "preview" }), vec![lead(1)]);
    office.tries("ana", &CampaignCommand::Claim { lead: 1 }).unwrap();
    let remove = json!({ "action": "remove", "filter": {} });
    assert_eq!(change(&mut office, remove.clone()), json!([0, { "in-call": 1 }]));
    office.becomes(campaign::CampaignStage::Finished).unwrap();
    assert_eq!(change(&mut office, remove), json!([1, {}]));
}
