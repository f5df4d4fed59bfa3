//! What stops a call while its agent is being connected, and what follows when the network announces why a call fails.

use serde_json::json;
use tandem_campaigns::campaign::{self, CampaignStage};
use tandem_campaigns::command::CampaignCommand;
use tandem_campaigns::dialing::{self, CallerIds};
use tandem_campaigns::leads::{LeadState, NewLead};
use tandem_campaigns::opt_outs::{CallPurpose, OptOutCommand, OptOuts};
use tandem_campaigns::{Campaigns, picking};
use tandem_center::dialer::Taker;
use tandem_center::{CallId, Command, FailureReason, LegNumber, Millis, Reply, Seen};
use tandem_store::contact::{Contact, may_contact};

use super::office::{MINUTE, NODE, Office, agent, lead, phone, settings};
use super::{HOUR, agentless};

impl Office {
    /// The agent answers, and the node asks the rows. Returns whether the customer is dialled.
    fn goes_on(&mut self, call: CallId) -> bool {
        self.answers(call, 0);
        let contact = Contact::Attempt { call: &call.to_string() };
        if !may_contact(&[&Campaigns], &self.db, contact).unwrap() {
            self.gives(Seen::OnDoNotCallList { leg: LegNumber(1) }.of(call));
            let select = format!("SELECT outcome FROM campaign_attempt WHERE call = '{call}'");
            assert_eq!(self.texts(&select), ["not-dialed"]);
        }
        self.center.campaign_call(call).is_some()
    }

    fn lists(&mut self, number: u32) {
        let command = CampaignCommand::AddDoNotCall { phone: phone(number), source: "mail".into() };
        self.tries("sue", &command).unwrap();
    }
}

/// Ana and Bob are being connected for a lead with the numbers 1 and 11, and for one with the number 2.
fn preparing() -> (Office, [CallId; 2]) {
    let first = NewLead { phones: vec![phone(1), phone(11)], ..lead(1) };
    let mut office = Office::running(&json!({ "purpose": "survey" }), vec![first, lead(2)]);
    office.is_ready("ana");
    office.is_ready("bob");
    let calls = office.dials().try_into().unwrap();
    (office, calls)
}

#[test]
fn an_entry_cancels_only_the_calls_that_it_forbids() {
    fn lists_for(office: &mut Office, purpose: CallPurpose) {
        let command = OptOutCommand::Add { phone: phone(1), source: "mail".into(), purpose };
        office.enters::<OptOuts>("sue", &command).unwrap();
    }
    fn enters(office: &mut Office, command: &CampaignCommand) {
        office.tries("sue", command).unwrap();
    }
    fn opts_out(office: &mut Office) {
        let (call, phones) = ("another".into(), vec![phone(11)]);
        let command = OptOutCommand::InCall { call, phones, purpose: None };
        office.enters::<OptOuts>("sue", &command).unwrap();
    }
    const WITHDRAWS: CampaignCommand = CampaignCommand::WithdrawConsent { campaign: 1, lead: 1 };
    fn list(paused: Option<bool>) -> CampaignCommand {
        CampaignCommand::ChangeList { campaign: 1, list: 1, paused, weight: Some(2) }
    }
    type Entry = fn(&mut Office);
    let cases: [(&str, Entry, [bool; 2]); 11] = [
        ("a stranger is listed", |it| it.lists(3), [true, true]),
        ("the number is listed", |it| it.lists(1), [false, true]),
        ("the other number is listed", |it| it.lists(11), [false, true]),
        ("an opt-out from the other number", opts_out, [false, true]),
        ("no surveys", |it| lists_for(it, CallPurpose::Survey), [false, true]),
        ("no marketing", |it| lists_for(it, CallPurpose::Marketing), [true, true]),
        ("consent is withdrawn", |it| enters(it, &WITHDRAWS), [false, true]),
        ("another weight", |it| enters(it, &list(None)), [true, true]),
        ("the list is paused", |it| enters(it, &list(Some(true))), [false, false]),
        ("a pause", |it| assert!(it.becomes(CampaignStage::Paused).is_ok()), [false, false]),
        ("the end", |it| assert!(it.becomes(CampaignStage::Finished).is_ok()), [false, false]),
    ];
    for (name, entry, dialled) in cases {
        let (mut office, calls) = preparing();
        entry(&mut office);
        assert_eq!(calls.map(|call| office.goes_on(call)), dialled, "{name}");
    }
}

#[test]
fn a_pause_cancels_only_that_campaigns_calls() {
    let mut office = Office::running(&json!({}), vec![lead(1)]);
    office.is_ready("ana");
    let [first] = office.dials()[..] else { panic!("one agent gets one call") };

    let settings = Box::new(settings(&json!({})));
    office.tries("sue", &CampaignCommand::Create { settings }).unwrap();
    office.loads(1, vec![lead(2)]);
    let moves = "UPDATE campaign_list SET campaign = 2 WHERE number = 2; UPDATE campaign_lead SET campaign = 2 WHERE list = 2";
    office.db.execute_batch(moves).unwrap();
    for state in [CampaignStage::Approved, CampaignStage::Running] {
        let command = CampaignCommand::SetState { campaign: 2, revision: None, state };
        office.tries("sue", &command).unwrap();
    }
    office.is_ready("bob");
    let other = campaign::get(&office.db, 2).unwrap().unwrap();
    let egress = CallerIds::of_directory(office.center.directory()).egress(&other.settings);
    office.gives(Command::Dialer(dialing::set_terms(&other, egress.unwrap())));
    let (seen, now) = (office.center.index(), office.now);
    let picked = picking::pick(&office.db, &other, &[Taker::Ready(agent("bob"))], now, 0).unwrap();
    let second = CallId::new(NODE, Millis(now as u64), 900);
    let batch = dialing::batch(&other, &picked.leads, (seen, now), || (second, 7, NODE));
    assert_eq!(office.proposes(batch), Reply::Dialed { started: 1, refused: None });

    office.becomes(CampaignStage::Paused).unwrap();
    assert_eq!([first, second].map(|call| office.goes_on(call)), [false, true]);
    let lead = office.lead(1);
    assert_eq!((lead.state, lead.attempts), (LeadState::Waiting, 0));
}

#[test]
fn an_old_entry_for_another_number_allows_the_call_and_an_unknown_attempt_is_refused() {
    let two = NewLead { phones: vec![phone(1), phone(11)], ..lead(1) };
    let mut office = Office::running(&json!({}), vec![two]);
    office.lists(11);
    office.now += MINUTE;
    office.is_ready("ana");
    let [call] = office.dials()[..] else { panic!("one agent gets one call") };
    assert!(office.goes_on(call));
    let unknown = Contact::Attempt { call: "0000000000000001" };
    assert!(!may_contact(&[&Campaigns], &office.db, unknown).unwrap());
}

#[test]
fn what_the_network_says_decides_when_a_lead_is_called_again() {
    use FailureReason::{Congestion, InvalidNumber, Suspended, SwitchedOff};
    for (reason, outcome, wait) in [
        (InvalidNumber, "invalid-number", None),
        (SwitchedOff, "switched-off", Some(3 * HOUR)),
        // Three days, and then another time of day.
        (Suspended, "suspended", Some(75 * HOUR)),
        (Congestion, "congestion", Some(5 * MINUTE)),
    ] {
        let mut office = Office::running(&agentless(), vec![lead(1)]);
        let [call] = office.dials()[..] else { panic!("one lead gets one call") };
        office.gives(Seen::NetworkSays { leg: LegNumber(1), reason }.of(call));
        assert_eq!(office.texts("SELECT outcome FROM campaign_attempt"), [outcome]);
        let lead = office.lead(1);
        let waits = (lead.state == LeadState::Waiting).then_some(lead.due_ms - office.now);
        assert_eq!((waits, lead.attempts), (wait, 1), "{outcome}");
    }
}

#[test]
fn an_announced_outcome_can_have_its_own_rule_and_is_handed_over_as_unanswered() {
    let mut settings = agentless();
    settings["retries"] = json!({ "suspended": { "after_minutes": 10, "max": 1 } });
    settings["handover"] = json!({ "outcomes": ["no-answer"] });
    for (reason, state, wait) in [
        (FailureReason::Suspended, LeadState::Waiting, 10 * MINUTE),
        (FailureReason::SwitchedOff, LeadState::NeedsAgent, 0),
    ] {
        let mut office = Office::running(&settings, vec![lead(1)]);
        let [call] = office.dials()[..] else { panic!("one lead gets one call") };
        office.gives(Seen::NetworkSays { leg: LegNumber(1), reason }.of(call));
        let lead = office.lead(1);
        assert_eq!((lead.state, lead.due_ms - office.now), (state, wait));
    }
}
