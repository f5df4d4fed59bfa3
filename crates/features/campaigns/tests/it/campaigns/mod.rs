//! Campaigns from their settings to their results, on a real centre and real records.

#![cfg(test)]

mod breaker;
mod callbacks;
mod consent;
mod costs;
mod handover;
mod last_check;
mod mailboxes;
mod managing;
mod obstacles;
mod office;
mod opt_outs;
mod results;
mod surveys;

use serde_json::{Value, json};
use tandem_campaigns::campaign::{self, CampaignStage};
use tandem_campaigns::command::CampaignCommand;
use tandem_campaigns::leads::{LeadState, NewLead};
use tandem_campaigns::live::{self, CampaignLines};
use tandem_campaigns::{calling_rules, checks, do_not_call, picking, work};
use tandem_center::dialer::{Refusal, Taker};
use tandem_center::flow::IvrResult;
use tandem_center::{CallId, Reply, Seen};
use tandem_protocol::error::ErrorBody;

use self::office::{MINUTE, Office, START, agent, lead, phone, settings};

const HOUR: i64 = 60 * MINUTE;

fn agentless() -> Value {
    json!({ "mode": "agentless", "message": "A \"quoted\" {{text}}\n[steps]" })
}

fn reason<T: std::fmt::Debug>(result: Result<T, ErrorBody>) -> String {
    result.unwrap_err().reason.unwrap().code
}

impl Office {
    /// Ana's progressive call with the next lead, to its end.
    fn talks(&mut self) -> CallId {
        self.is_ready("ana");
        let [call] = self.dials()[..] else { panic!("one agent gets one call") };
        self.answers(call, 0);
        self.answers(call, 1);
        self.now += MINUTE;
        self.hangs_up(call);
        call
    }

    fn saves(&mut self, who: &str, call: CallId, result: Value) -> Result<i64, ErrorBody> {
        let opts_out = result["result"] == "do-not-call";
        let (call, result) = (call.to_string(), serde_json::from_value(result).unwrap());
        self.tries(
            who,
            &CampaignCommand::SaveResult {
                call,
                result,
                is_talking: false,
                opts_out,
                live_agents: [].into(),
            },
        )
    }

    fn in_flow(&mut self, call: CallId, result: IvrResult) {
        let seq = self.center.call(call).unwrap().act().unwrap().seq;
        self.gives(Seen::Ivr { seq, result }.of(call));
    }

    fn presses(&mut self, call: CallId, digits: &str) {
        self.in_flow(call, IvrResult::Digits { digits: digits.to_owned() });
    }

    fn next_of(&self, who: &str) -> Option<i64> {
        let picked = work::next(&self.db, &self.campaign(), &agent(who), self.now, 0).unwrap();
        picked.leads.first().map(|picked| picked.lead.number)
    }
}

#[test]
fn a_sale_is_kept_with_its_form_and_only_its_agent_saves_it_once() {
    let form = json!({ "form": [{ "name": "plan", "label": "Plan", "choices": ["gold"], "required": true }] });
    let mut office = Office::running(&form, vec![lead(1)]);
    let call = office.talks();
    assert_eq!(work::unfinished(&office.db, "ana").unwrap(), [(call.to_string(), 1)]);
    let sale = json!({ "result": "sale", "amount": 990, "answers": { "plan": "gold" } });
    assert_eq!(reason(office.saves("bob", call, sale.clone())), "campaign-attempt-not-yours");
    assert_eq!(
        reason(office.saves("ana", call, json!({ "result": "sale" }))),
        "campaign-setting-missing"
    );
    office.saves("ana", call, sale.clone()).unwrap();
    assert_eq!(reason(office.saves("ana", call, sale)), "campaign-result-saved");
    assert_eq!(
        office.texts("SELECT concat_ws(' ', outcome, agent, caller_id, talk_ms, is_sale, amount, answers) FROM campaign_attempt"),
        [r#"connected ana 555000 60000 1 990 {"plan":"gold"}"#]
    );
    assert_eq!(campaign::lists(&office.db, 1).unwrap()[0].leads, [(LeadState::Done, 1)].into());
}

#[test]
fn a_do_not_call_request_voids_leads_that_were_read_before_it() {
    let mut office = Office::running(&agentless(), vec![lead(1), lead(2)]);
    let batch = office.batch_for(&[Taker::Flow]);
    office
        .tries("ana", &CampaignCommand::AddDoNotCall { phone: phone(1), source: "letter".into() })
        .unwrap();
    assert_eq!(office.proposes(batch), Reply::Dialed { started: 0, refused: Some(Refusal::Stale) });
    office.dials();
    assert_eq!(office.texts("SELECT phone FROM campaign_attempt"), [phone(2)]);
    assert_eq!(office.texts("SELECT rule FROM campaign_refusal"), ["do-not-call"]);
    assert_eq!(office.lead(1).state, LeadState::Blocked);
}

#[test]
fn a_do_not_call_result_lists_every_number_of_the_lead() {
    let mut office =
        Office::running(&json!({}), vec![NewLead { phones: vec![phone(1), phone(2)], ..lead(1) }]);
    let call = office.talks();
    office.saves("ana", call, json!({ "result": "do-not-call" })).unwrap();
    assert_eq!(office.texts("SELECT phone FROM do_not_call"), [phone(1), phone(2)]);
}

#[test]
fn retries_follow_the_outcome_until_they_are_used_up() {
    let mut more = agentless();
    more["retries"] =
        json!({ "busy": { "after_minutes": 40, "max": 1, "other_time_of_day": true } });
    let mut office =
        Office::running(&more, vec![NewLead { phones: vec![phone(1), phone(2)], ..lead(1) }]);
    for status in [404, 486] {
        let call = office.dials()[0];
        office.fails(call, status);
    }
    assert_eq!(office.status(), ("not-due".to_owned(), Some(START + 3 * HOUR)));
    assert_eq!(office.dials(), []);
    office.now += 3 * HOUR;
    let call = office.dials()[0];
    office.fails(call, 486);
    assert_eq!(
        office.texts("SELECT phone FROM campaign_attempt ORDER BY rowid"),
        [1, 2, 2].map(phone)
    );
    assert_eq!((office.lead(1).state, office.lead(1).attempts), (LeadState::Exhausted, 3));
}

#[test]
fn two_leads_with_one_number_keep_the_gap_and_consent_is_needed() {
    let mut more = agentless();
    more["rules"] = json!({ "needs_consent": true });
    let consenting = NewLead { consent: Some("form 7".into()), ..lead(1) };
    let mut office = Office::running(&more, vec![consenting.clone(), consenting, lead(3)]);
    assert_eq!((office.dials().len(), office.dials().len()), (1, 0));
    assert_eq!(
        office.texts("SELECT lead || ' ' || rule FROM campaign_refusal"),
        ["3 no-consent", "2 too-soon"]
    );
    assert_eq!(office.lead(2).due_ms, START + 30 * MINUTE);
}

#[test]
fn calling_hours_must_hold_in_all_zones_of_a_lead() {
    let zones = vec!["America/New_York".to_owned(), "America/Los_Angeles".to_owned()];
    let mut office = Office::running(&agentless(), vec![NewLead { zones, ..lead(1) }]);
    // 09:00 in Los Angeles is 17:00 UTC, and 20:00 in New York is 01:00 UTC.
    let (opens, closes) = (START + 7 * HOUR, START + 15 * HOUR);
    assert_eq!(office.dials(), []);
    assert_eq!(office.status(), ("outside-hours".to_owned(), Some(opens)));
    let rules = office.campaign().settings.rules;
    assert_eq!(rules.window(&office.lead(1).zones, START), Some((opens, closes)));
    assert_eq!(
        rules.window("Europe/Berlin", START - 24 * HOUR).unwrap().0,
        START - 2 * HOUR,
        "not on Sunday"
    );
    assert_eq!(rules.window("America/New_York,Asia/Dhaka", START), None);
    office.now = opens;
    assert_eq!(office.dials().len(), 1);
}

#[test]
fn lists_are_mixed_by_weight_and_a_paused_one_is_left_alone() {
    let mut office = Office::running(&agentless(), (0..100).map(lead).collect());
    office.loads(3, (100..200).map(lead).collect());
    let of_first = |office: &Office| {
        let picked =
            picking::pick(&office.db, &office.campaign(), &vec![Taker::Flow; 100], START, 0)
                .unwrap();
        picked.leads.iter().filter(|picked| picked.lead.list == 1).count()
    };
    assert!((23..=27).contains(&of_first(&office)));
    office
        .tries(
            "sue",
            &CampaignCommand::ChangeList { campaign: 1, list: 2, paused: Some(true), weight: None },
        )
        .unwrap();
    assert_eq!(of_first(&office), 100);
}

#[test]
fn an_agentless_call_keeps_answers_and_key_9_opts_out() {
    let mut more = agentless();
    more["questions"] = json!([
        { "name": "happy", "text": "Happy?", "choices": { "1": "{yes}", "2": "no" } },
        { "name": "score", "text": "Score?", "digits": 2 },
    ]);
    let mut office = Office::running(&more, vec![lead(1), lead(2)]);
    let [survey, annoyed] = office.dials()[..] else { panic!("both are dialled") };
    office.answers(survey, 1);
    office.in_flow(survey, IvrResult::NoInput);
    office.presses(survey, "1");
    office.presses(survey, "10");
    office.hangs_up(survey);
    office.answers(annoyed, 1);
    office.presses(annoyed, "9");
    office.hangs_up(annoyed);
    let answers = office.texts("SELECT answers FROM campaign_attempt ORDER BY lead");
    assert_eq!(answers, [r#"{"happy":"{yes}","score":"10"}"#, "{}"]);
    assert_eq!([1, 2].map(|lead| office.lead(lead).state), [LeadState::Done, LeadState::Blocked]);
    assert!(do_not_call::contains(&office.db, &phone(2)).unwrap());
}

#[test]
fn a_claim_lasts_ten_minutes() {
    let mut office = Office::running(&json!({ "mode": "preview" }), vec![lead(1)]);
    office.tries("ana", &CampaignCommand::Claim { lead: 1 }).unwrap();
    assert_eq!((office.next_of("ana"), office.next_of("bob")), (Some(1), None));
    assert_eq!(
        reason(office.tries("bob", &CampaignCommand::Claim { lead: 1 })),
        "campaign-lead-taken"
    );
    office.now += 10 * MINUTE;
    assert_eq!(office.next_of("bob"), Some(1));
}

#[test]
fn a_personal_callback_goes_to_its_agent_when_it_is_due() {
    let mut office = Office::running(&json!({}), vec![lead(1)]);
    let call = office.talks();
    office
        .saves(
            "ana",
            call,
            json!({ "result": "callback", "callback_ms": START + HOUR, "personal": true }),
        )
        .unwrap();
    assert_eq!(office.next_of("ana"), None);
    office.now = START + HOUR;
    assert_eq!((office.next_of("ana"), office.next_of("bob")), (Some(1), None));
    assert_eq!(office.status().0, "only-callbacks");
}

#[test]
fn an_agent_on_a_mobile_is_named_if_the_customer_would_wait_for_it() {
    for (mode, is_named) in [("predictive", true), ("power", true), ("progressive", false)] {
        let mut office = Office::running(&json!({ "mode": mode }), vec![lead(1)]);
        assert!(!office.summary().status.needs_attention);
        office.configures(|directory| {
            let ana = directory.agents.get_mut(&agent("ana")).unwrap();
            (ana.name, ana.device) = ("Ana".into(), "tel:+4930555123".into());
        });
        let status = office.summary().status;
        let found = (status.text.contains("Ana works on a mobile"), status.needs_attention);
        assert_eq!(found, (is_named, is_named), "{mode}: {}", status.text);
    }
}

#[test]
fn changed_settings_need_approval_again_and_the_status_says_what_is_missing() {
    let mut office = Office::running(&json!({}), vec![lead(1)]);
    office.dials();
    assert_eq!(office.status().0, "no-agents");
    let (revision, settings) =
        (office.campaign().revision, Box::new(settings(&json!({ "lines": 5 }))));
    let change = CampaignCommand::Change { campaign: 1, revision, settings };
    assert_eq!(reason(office.tries("ana", &change)), "campaign-forbidden");
    office.tries("sue", &change).unwrap();
    assert_eq!(reason(office.tries("sue", &change)), "campaign-changed");
    assert_eq!(office.status().0, "draft");
    assert_eq!(reason(office.becomes(CampaignStage::Running)), "campaign-state-unreachable");
}

#[test]
fn a_cluster_of_version_4_has_no_campaigns() {
    let create = CampaignCommand::Create { settings: Box::new(settings(&json!({}))) };
    let error = Office::of_version(4).tries("sue", &create).unwrap_err();
    assert!(error.message.contains("upgraded"), "{error}");
}

#[test]
fn the_example_rules_are_valid_and_bad_settings_name_their_cause() {
    for rules in calling_rules::examples().into_values() {
        checks::check(&settings(
            &json!({ "rules": rules, "language": "zh", "mailbox_text": "您好" }),
        ))
        .unwrap();
    }
    let cases = [
        (json!({ "queue": null }), "queue is missing"),
        (json!({ "ring_seconds": 10 }), "ring_seconds must be from 15"),
        (json!({ "time_zone": "Mars" }), "Mars is not"),
        (json!({ "rules": { "hours": { "mon": "20:00-09:00" } } }), "not mon 20:00-09:00"),
        (
            json!({ "questions": [{ "name": "a", "text": "?", "choices": { "9": "x" } }] }),
            "9 opts out",
        ),
    ];
    for (more, cause) in cases {
        let message = checks::check(&settings(&more)).unwrap_err().message;
        assert!(message.contains(cause), "{message}");
    }
}

#[test]
fn default_results_are_in_the_campaigns_language_and_a_planners_own_stay() {
    let label = |more: Value| {
        let mut settings = settings(&more);
        settings.translate_default_results();
        settings.results[0].label.clone()
    };
    assert_eq!(label(json!({ "language": "zh" })), "成交");
    assert_eq!(label(json!({ "results": [] })), "Sale");
    assert_eq!(
        label(
            json!({ "language": "zh", "results": [{ "code": "s", "label": "Sold", "kind": "sale" }] })
        ),
        "Sold"
    );
}

#[test]
fn a_mailbox_that_an_agent_marks_is_retried_as_one_and_is_no_answer() {
    let mut office = Office::running(&json!({}), vec![lead(1)]);
    let call = office.talks();
    office.saves("ana", call, json!({ "result": "mailbox" })).unwrap();
    assert_eq!(office.texts("SELECT outcome FROM campaign_attempt"), ["mailbox"]);
    assert_eq!(
        (office.lead(1).state, office.lead(1).due_ms),
        (LeadState::Waiting, office.now + 4 * HOUR)
    );
    assert_eq!(live::today(&office.db, &office.campaign(), office.now).unwrap().answered, 0);
}

#[test]
fn desks_hear_of_changes_and_of_progress_once_for_many_calls() {
    let mut office = Office::running(&agentless(), (1..=5).map(lead).collect());
    let calls = office.dials();
    office.answers(calls[0], 1);
    office.fails(calls[1], 486);
    assert_eq!(CampaignLines::of(&office.center, 1), CampaignLines { ringing: 3, talking: 1 });
    let today =
        |office: &Office, at| live::today(&office.db, &office.campaign(), at).unwrap().attempts;
    assert_eq!([today(&office, START), today(&office, START + 13 * HOUR)], [1, 0]);
    office
        .tries(
            "sue",
            &CampaignCommand::ChangeList { campaign: 1, list: 1, paused: Some(true), weight: None },
        )
        .unwrap();
    office.now += 2_000;
    office.fires_deadlines();
    let changes = office.changes("sue");
    assert!(changes.iter().all(|change| change.subject == "campaigns" && change.about == 1));
    let names: Vec<_> = changes.into_iter().map(|change| change.what).collect();
    assert_eq!(names, ["changed", "changed", "changed", "list", "progress"]);
    assert_eq!(office.changes("ana"), []);
}

#[test]
fn in_manual_mode_an_agent_finds_leads_and_holds_one_at_a_time() {
    let named = |number, name: &str| NewLead { name: name.into(), ..lead(number) };
    let mut office =
        Office::running(&json!({ "mode": "manual" }), vec![named(1, "Zoë Li"), named(20, "Bo")]);
    let found = |office: &Office, asked| {
        work::choices(&office.db, 1, asked, office.now, 9)
            .unwrap()
            .iter()
            .map(|lead| lead.number)
            .collect::<Vec<_>>()
    };
    assert_eq!(
        [found(&office, ""), found(&office, "ZOË"), found(&office, "+49 30 555002")],
        [vec![1, 2], vec![1], vec![2]]
    );
    office.tries("ana", &CampaignCommand::Claim { lead: 1 }).unwrap();
    assert_eq!(found(&office, ""), [2]);
    office.tries("ana", &CampaignCommand::Claim { lead: 2 }).unwrap();
    assert_eq!((office.lead(1).claimant(office.now), office.next_of("ana")), (None, Some(2)));
}

#[test]
fn abandonment_is_near_its_limit_from_95_percent_of_it() {
    let rules = settings(&json!({})).rules;
    let near = [(57, 2_000), (56, 2_000), (1, 34)]
        .map(|(abandoned, answered)| rules.is_near_abandon_limit(abandoned, answered));
    assert_eq!(near, [true, false, false]);
}
