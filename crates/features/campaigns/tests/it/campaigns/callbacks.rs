//! Promised callbacks, regional caller IDs, and what the status says about holidays.

use serde_json::{Value, json};
use tandem_campaigns::callbacks::{self, CallbackCommand, Callbacks, dispatch, listing};
use tandem_campaigns::campaign::CampaignStage;
use tandem_campaigns::command::CampaignCommand;
use tandem_campaigns::leads::{LeadState, NewLead};
use tandem_campaigns::{Campaigns, shared, work};
use tandem_center::{AgentCommand, CallId};
use tandem_store::Data as _;

use super::office::{MINUTE, Office, START, agent, lead, phone, settings};
use super::{HOUR, agentless, reason};

const SOON: i64 = START + 5 * MINUTE;

fn callback(more: &Value) -> Value {
    let mut result = json!({ "result": "callback", "callback_ms": SOON });
    result.as_object_mut().unwrap().extend(more.as_object().unwrap().clone());
    result
}

/// Ana has promised lead 1 a callback, and is still in her wrap-up.
fn promised(settings: &Value, more: &Value) -> Office {
    let mut office = Office::running(settings, vec![lead(1)]);
    let call = office.talks();
    office.saves("ana", call, callback(more)).unwrap();
    office
}

fn change_settings(office: &mut Office, more: &Value) {
    let (revision, settings) = (office.campaign().revision, Box::new(settings(more)));
    office.tries("sue", &CampaignCommand::Change { campaign: 1, revision, settings }).unwrap();
    office.becomes(CampaignStage::Approved).unwrap();
    office.becomes(CampaignStage::Running).unwrap();
}

fn end_wrap_up(office: &mut Office, who: &str) {
    if matches!(
        office.center.agent(&agent(who)).unwrap().state,
        tandem_center::AgentState::WrapUp { .. }
    ) {
        office.gives(AgentCommand::EndWrapUp.by(agent(who), office.command_id()));
    }
}

/// The agent and the number of each call.
fn parties(office: &Office, calls: &[CallId]) -> Vec<String> {
    let of = |call| {
        office.texts(&format!(
            "SELECT agent || ' ' || phone FROM campaign_attempt WHERE call = '{call}'"
        ))
    };
    calls.iter().flat_map(of).collect()
}

fn obstacles(office: &Office) -> Vec<Option<&'static str>> {
    let listed =
        listing::list(&office.db, &[office.campaign()], ((0, 0), 10), office.now, |_, _| false)
            .unwrap();
    listed.iter().map(|callback| callback.outlook.rule).collect()
}

fn forecast(office: &Office, more: &Value) -> (Option<i64>, Option<&'static str>) {
    let result = serde_json::from_value(callback(more)).unwrap();
    let booked = callbacks::booking(&office.db, &office.campaign(), 1, &result, office.now)
        .unwrap()
        .unwrap();
    (booked.due_ms, booked.rule)
}

#[test]
fn a_callback_goes_first_and_on_time_even_after_the_last_attempt_but_only_once() {
    let mut office = promised(&json!({ "rules": { "attempts_max": 1 } }), &json!({}));
    assert_eq!(forecast(&office, &json!({})), (Some(SOON), None));
    assert_eq!(office.status().0, "only-callbacks");
    office.loads(1_000, (2..22).map(lead).collect());
    office.is_ready("bob");
    office.now = SOON - 1;
    assert_eq!(office.calls_back(), []);
    office.now = SOON;
    let calls = office.dials();
    assert_eq!(parties(&office, &calls), [format!("bob {}", phone(1))]);
    office.answers(calls[0], 0);
    office.fails(calls[0], 486);
    office.agent_hangs_up(calls[0]);
    assert_eq!((office.lead(1).state, obstacles(&office)), (LeadState::Exhausted, vec![]));
    assert_eq!(Campaigns.audit(&office.db).unwrap().findings, [""; 0]);
}

#[test]
fn a_personal_callback_waits_ten_minutes_for_its_agent() {
    for (is_back, who) in [(true, "ana"), (false, "bob")] {
        let mut office = promised(&json!({}), &json!({ "personal": true }));
        office.is_ready("bob");
        office.now = SOON + 10 * MINUTE - 1;
        assert_eq!(office.dials(), []);
        assert_eq!(office.summary().status.text, "Only callbacks are left. 1 callback is late.");
        if is_back {
            end_wrap_up(&mut office, "ana");
        } else {
            office.now += 1;
        }
        let calls = office.dials();
        assert_eq!(parties(&office, &calls), [format!("{who} {}", phone(1))]);
    }
}

#[test]
fn a_callback_does_not_wait_for_an_agent_who_has_left() {
    let office = promised(&json!({}), &json!({ "personal": true }));
    for (leaver, taker) in [("sue", None), ("ana", Some(agent("bob")))] {
        let mut due = dispatch::due(&office.db, &[1], SOON).unwrap();
        due[0].release_if(|agent| agent == leaver);
        assert_eq!(due[0].agent_among(&office.campaign().settings, &[agent("bob")], &due), taker);
    }
}

#[test]
fn a_finished_campaign_needs_attention_until_its_callbacks_are_dealt_with() {
    let mut office = promised(&json!({}), &json!({}));
    office.becomes(CampaignStage::Finished).unwrap();
    let status = office.summary().status;
    assert!(status.needs_attention && status.text.contains("will not be made: 1."), "{status:?}");
    office.enters::<Callbacks>("sue", &CallbackCommand::Cancel { campaign: 1, lead: 1 }).unwrap();
    assert!(!office.summary().status.needs_attention);
}

#[test]
fn in_preview_a_due_callback_is_the_next_lead_and_passes_from_agent_to_agent() {
    let mut office = promised(&json!({}), &json!({}));
    change_settings(&mut office, &json!({ "mode": "preview" }));
    office.loads(1_000, vec![lead(2)]);
    assert_eq!(office.next_of("ana"), Some(2));
    office.now = SOON;
    assert_eq!(office.next_of("ana"), Some(1));
    office.is_ready("bob");
    assert_eq!(office.calls_back(), []);
    assert_eq!(work::claimed(&office.db, "bob", office.now).unwrap().unwrap().number, 1);
    office.tries("bob", &CampaignCommand::Unclaim { lead: 1 }).unwrap();
    end_wrap_up(&mut office, "ana");
    office.now += 10_000;
    office.calls_back();
    assert_eq!(office.lead(1).claimant(office.now), Some("ana"));
}

#[test]
fn an_agent_who_previews_a_lead_still_gets_an_automatic_callback() {
    let mut office = promised(&json!({}), &json!({}));
    office.loads(1_000, vec![lead(2)]);
    office.is_ready("bob");
    office.tries("bob", &CampaignCommand::Claim { lead: 2 }).unwrap();
    office.now = SOON;
    let calls = office.calls_back();
    assert_eq!(parties(&office, &calls), [format!("bob {}", phone(1))]);
}

#[test]
fn a_promise_outlasts_a_carrier_outage() {
    let mut office =
        promised(&json!({ "retries": {}, "rules": { "attempts_max": 1 } }), &json!({}));
    office.now = SOON;
    for failures in 1..=3 {
        end_wrap_up(&mut office, "ana");
        let [call] = office.calls_back()[..] else { panic!("it is dialled") };
        office.answers(call, 0);
        office.fails(call, 503);
        office.agent_hangs_up(call);
        assert_eq!(obstacles(&office), [Some("not-connected")]);
        office.now += failures * 15_000;
        assert_eq!(office.lead(1).due_ms, office.now);
    }
}

#[test]
fn another_number_is_called_within_its_own_hours_too() {
    let other = json!({ "callback_phone": "+12125550123" });
    let mut office = promised(&json!({}), &other);
    // It is 05:00 in New York at the start.
    assert_eq!(forecast(&office, &other), (Some(START + 4 * HOUR), Some("outside-hours")));
    office.is_ready("bob");
    office.now = SOON;
    assert_eq!((office.dials(), obstacles(&office)), (vec![], vec![Some("outside-hours")]));
    office.now = START + 4 * HOUR;
    let calls = office.dials();
    assert_eq!(parties(&office, &calls), ["bob +12125550123"]);
    assert_eq!(office.lead(1).phones, [phone(1), "+12125550123".to_owned()]);
}

#[test]
fn agents_and_managers_are_told_what_stands_in_the_way() {
    let mut office = promised(&json!({}), &json!({}));
    for (more, due_ms, rule) in [
        (json!({ "until_ms": SOON }), None, "after-schedule"),
        (json!({ "rules": { "attempts_per_day": 1 } }), Some(START + 24 * HOUR), "daily-limit"),
        (
            json!({ "rules": { "callbacks_keep_limits": true } }),
            Some(START + 30 * MINUTE),
            "too-soon",
        ),
        (json!({ "rules": { "needs_consent": true } }), None, "no-consent"),
    ] {
        change_settings(&mut office, &more);
        assert_eq!(forecast(&office, &json!({})), (due_ms, Some(rule)));
        assert_eq!(obstacles(&office), [Some(rule)]);
    }
    office.is_ready("bob");
    office.now = SOON;
    assert_eq!((office.dials(), obstacles(&office)), (vec![], vec![Some("no-consent")]));
    office.enters::<Callbacks>("sue", &CallbackCommand::Cancel { campaign: 1, lead: 1 }).unwrap();
    assert_eq!((office.lead(1).state, obstacles(&office)), (LeadState::Blocked, vec![]));
}

#[test]
fn a_manager_pauses_moves_assigns_and_cancels_a_callback() {
    let mut office = promised(&json!({}), &json!({}));
    let pause =
        CampaignCommand::ChangeList { campaign: 1, list: 1, paused: Some(true), weight: None };
    office.tries("sue", &pause).unwrap();
    office.is_ready("bob");
    office.now = SOON;
    assert_eq!((office.dials(), obstacles(&office)), (vec![], vec![Some("list-paused")]));
    let assign = CampaignCommand::Reassign { campaign: 1, lead: 1, agent: Some("bob".to_owned()) };
    office.tries("sue", &assign).unwrap();
    let later = |campaign| CallbackCommand::Reschedule { campaign, lead: 1, at_ms: SOON + HOUR };
    assert_eq!(reason(office.enters::<Callbacks>("ana", &later(1))), "campaign-forbidden");
    assert_eq!(reason(office.enters::<Callbacks>("sue", &later(2))), "callback-not-open");
    office.enters::<Callbacks>("sue", &later(1)).unwrap();
    assert_eq!(
        (office.lead(1).agent.as_deref(), office.lead(1).due_ms),
        (Some("bob"), SOON + HOUR)
    );
    office.enters::<Callbacks>("sue", &CallbackCommand::Cancel { campaign: 1, lead: 1 }).unwrap();
    assert_eq!((office.lead(1).state, obstacles(&office)), (LeadState::Done, vec![]));
}

#[test]
fn a_callback_of_version_5_becomes_a_promise_and_a_retry_does_not() {
    for (result, count) in [(callback(&json!({})), 1), (json!({ "result": "try-again" }), 0)] {
        let mut office = Office::running_in(5, &json!({}), vec![lead(1)]);
        let call = office.talks();
        office.saves("ana", call, result).unwrap();
        assert_eq!(obstacles(&office), []);
        let mut office = office.upgraded();
        office.is_ready("bob");
        office.now = SOON;
        assert_eq!((obstacles(&office).len(), office.calls_back().len()), (count, count));
    }
}

#[test]
fn a_lead_sees_the_number_for_its_region_while_a_trunk_allows_that() {
    let in_munich = |last: u32| NewLead { phones: vec![format!("+4989555000{last}")], ..lead(0) };
    let mut office = Office::running(&agentless(), vec![lead(1), in_munich(1)]);
    office.configures(|directory| {
        let (mut trunk, mut rule) =
            (directory.trunks["carrier"].clone(), directory.outbound[0].clone());
        (trunk.shows, rule.trunk) = (Some("+49891000".into()), "south".into());
        directory.trunks.insert("south".into(), trunk);
        directory.outbound.push(rule);
    });
    let mut more = agentless();
    more["caller_ids"] = json!([{ "caller_id": "+49891000", "regions": ["+4989"] }]);
    change_settings(&mut office, &more);
    office.dials();
    office.configures(|_| ());
    office.loads(1, vec![in_munich(2)]);
    office.dials();
    let shown = office.texts("SELECT caller_id FROM campaign_attempt ORDER BY lead");
    assert_eq!(shown, ["555000", "+49891000", "555000"]);
    assert!(
        office.summary().status.text.contains("No trunk allows its regional caller ID +49891000")
    );
}

#[test]
fn the_status_names_holidays_and_regional_hours() {
    let today = json!([{ "date": "11-24" }]);
    for (rules, code, hours) in [
        (json!({ "holidays": today }), "holiday", 22),
        (json!({ "regions": [{ "regions": ["+4930"], "holidays": today }] }), "holiday", 22),
        (
            json!({ "regions": [{ "regions": ["+4930"], "hours": { "mon": "14:00-18:00" } }] }),
            "regional-hours",
            3,
        ),
    ] {
        let mut office = Office::running(&json!({}), vec![lead(1)]);
        change_settings(&mut office, &json!({ "rules": rules }));
        office.is_ready("ana");
        assert_eq!(office.dials(), []);
        assert_eq!(office.status(), (code.to_owned(), Some(START + hours * HOUR)));
    }
}

#[test]
fn a_source_cannot_withdraw_a_lead_until_its_callback_is_made() {
    let mut office = promised(&json!({}), &json!({}));
    office.db.execute_batch("UPDATE campaign_lead SET reference = 'missed call'").unwrap();
    let open = |office: &Office| shared::open_in_list(&office.db, 1, office.now).unwrap();
    assert_eq!(open(&office), [0; 0]);
    office.is_ready("bob");
    office.now = SOON;
    let call = office.calls_back()[0];
    office.answers(call, 0);
    office.fails(call, 486);
    office.agent_hangs_up(call);
    assert_eq!(open(&office), [1]);
}

#[test]
fn an_agent_is_told_of_a_callback_that_is_not_booked() {
    let mut office = promised(&json!({}), &json!({}));
    let outcome = |office: &Office, callback_ms: i64| {
        let result = callback(&json!({ "callback_ms": callback_ms }));
        let result = serde_json::from_value(result).unwrap();
        let forecast = callbacks::booking(&office.db, &office.campaign(), 1, &result, office.now);
        let booked = forecast.unwrap().unwrap().as_saved(&office.db, 1).unwrap();
        (booked.due_ms, booked.rule)
    };
    assert_eq!(outcome(&office, SOON), (Some(SOON), None));
    assert_eq!(outcome(&office, SOON + HOUR), (None, Some("overruled")));
    office.tries("sue", &CampaignCommand::WithdrawConsent { campaign: 1, lead: 1 }).unwrap();
    assert_eq!(forecast(&office, &json!({})), (None, Some("blocked")));
}

#[test]
fn a_callback_that_the_reserve_forbids_keeps_no_agent_from_other_campaigns() {
    let mut office = promised(&json!({}), &json!({}));
    let reserving = settings(&json!({ "inbound_reserve": 1 }));
    assert_eq!(dispatch::staff(&office.center, &reserving), []);
    office.is_ready("bob");
    assert_eq!(dispatch::staff(&office.center, &reserving), ["ana", "bob"].map(agent));
}
