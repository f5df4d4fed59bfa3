//! What keeps a campaign from dialling, and how people learn of it.

use serde_json::json;
use tandem_campaigns::campaign::CampaignStage;
use tandem_campaigns::command::CampaignCommand;
use tandem_campaigns::leads::{LeadState, NewLead};
use tandem_campaigns::{checks, outage, texts};
use tandem_center::{CallId, Command, InviteFailure, LegNumber, Seen};

use super::office::{MINUTE, NODE, Office, START, lead, settings};
use super::{HOUR, agentless};

fn debtor(number: u32, amount: &str) -> NewLead {
    NewLead {
        name: "Li Wei".into(),
        fields: [("欠费 Amount".into(), amount.into())].into(),
        ..lead(number)
    }
}

impl Office {
    /// The trunk answers 503, or nothing at all.
    fn trunk_fails(&mut self, call: CallId, received: bool) {
        let status = if received { 503 } else { 408 };
        let (q850_cause, retry_after_seconds, alternatives) = (None, None, Vec::new());
        let report = InviteFailure {
            status,
            received,
            relayed: status,
            q850_cause,
            rang: false,
            retry_after_seconds,
            alternatives,
        };
        self.gives(Seen::InviteFailed { leg: LegNumber(1), report: Box::new(report) }.of(call));
    }

    fn needs_attention(&self) -> Option<String> {
        let status = self.summary().status;
        status.needs_attention.then_some(status.code)
    }
}

#[test]
fn a_lead_hears_its_own_values_and_one_without_them_is_held_until_the_text_changes() {
    let more = json!({ "mode": "agentless", "message": "{Name}, you owe {欠费 amount} {{net}}.", "rules": { "attempts_max": 1 } });
    let leads = vec![debtor(1, "{12.50}"), debtor(2, " "), debtor(3, &"9".repeat(201))];
    let mut office = Office::running(&more, leads);
    let [call] = office.dials()[..] else { panic!("only one has an amount") };
    office.answers(call, 1);
    let act = format!("{:?}", office.center.call(call).unwrap().act());
    assert!(act.contains("\"Li Wei, you owe {12.50} {net}.\""), "{act}");
    office.hangs_up(call);
    assert_eq!(office.texts("SELECT answers FROM campaign_attempt"), ["{}"]);
    assert_eq!(
        json!(office.lead(2).hold),
        json!({ "cause": "missing-value", "field": "欠费 amount" })
    );
    office.now += MINUTE;
    assert_eq!(office.needs_attention().unwrap(), "missing-values");
    assert!(
        office
            .summary()
            .status
            .text
            .ends_with("2 leads are on hold, for example for lack of a value for {欠费 amount}.")
    );
    assert!(!office.releases());

    let (revision, settings) = (office.campaign().revision, Box::new(settings(&agentless())));
    office.tries("sue", &CampaignCommand::Change { campaign: 1, revision, settings }).unwrap();
    office.becomes(CampaignStage::Approved).unwrap();
    office.becomes(CampaignStage::Running).unwrap();
    assert!(office.releases());
    assert_eq!(office.dials().len(), 2);
}

#[test]
fn a_script_names_the_values_that_its_lead_lacks_and_a_stray_brace_is_refused() {
    let office = Office::running(&json!({}), vec![debtor(1, "7")]);
    assert_eq!(
        texts::script("{name} owes {欠费 Amount} since {date}, {date}.", &office.lead(1)),
        ("Li Wei owes 7 since {date}, {date}.".to_owned(), vec!["date".to_owned()])
    );
    let fields = [("last_order", "Kettle"), ("lead_queue", "gold"), ("欠费_元", "7")];
    let listed = tandem_campaigns::leads::CampaignLead {
        fields: fields.map(|(name, value)| (name.into(), value.into())).into(),
        ..office.lead(1)
    };
    assert_eq!(texts::script("{Last order}, {Queue}, {欠费（元）}", &listed).0, "Kettle, gold, 7");
    for text in ["You owe {amount", "amount}", "{ }"] {
        let message = checks::check(&settings(&json!({ "message": text }))).unwrap_err().message;
        assert!(message.starts_with("message has a brace"), "{message}");
    }
    checks::check(&settings(&json!({ "name": "A {brace" }))).unwrap();
}

#[test]
fn a_corrected_prefix_releases_the_leads_without_a_route() {
    let mut office = Office::running(&agentless(), vec![lead(1), lead(2)]);
    office.configures(|directory| directory.outbound[0].prefix = "+44".into());
    assert_eq!(office.dials(), []);
    office.now += HOUR;
    assert_eq!(
        (office.needs_attention().unwrap(), office.summary().leads_held),
        ("no-route".to_owned(), 2)
    );
    assert_eq!(office.center.trunks_to("+49305550001"), []);
    assert!(!office.releases());
    office.configures(|directory| directory.outbound[0].prefix = "+49".into());
    assert_eq!(
        office.center.trunks_to("+49305550001"),
        [("carrier".into(), "+49305550001".into())]
    );
    assert!(office.releases());
    assert_eq!(office.dials().len(), 2);
}

#[test]
fn closed_numbers_and_a_daily_limit_use_up_no_lead() {
    use tandem_center::fraud::{FraudCommand, Limit, Scope};
    let limits = |limit| {
        let limits = [(Scope::Trunk.account(""), limit)].into();
        Command::Fraud(FraudCommand::SetLimits(limits))
    };
    let mut office = Office::running(&agentless(), vec![lead(1), lead(2)]);
    office.gives(limits(Limit { closes_international: true, ..Limit::default() }));
    assert_eq!((office.dials().len(), office.summary().leads_held), (0, 2));
    office.gives(limits(Limit { calls: Some(1), ..Limit::default() }));
    assert!(office.releases());
    let batch = office.batch_for(&[const { tandem_center::dialer::Taker::Flow }; 2]);
    office.proposes(batch);
    assert_eq!(office.needs_attention().unwrap(), "call-limit");
    assert_eq!((office.lead(2).state, office.lead(2).attempts), (LeadState::Waiting, 0));
}

#[test]
fn a_silent_trunk_uses_up_no_lead_and_is_named_until_a_trial_gets_through() {
    let mut more = agentless();
    more["retries"] = json!({});
    let mut office = Office::running(&more, (1..=3).map(lead).collect());
    for _ in 0..12 {
        office.dials().into_iter().for_each(|call| office.trunk_fails(call, false));
        assert_eq!(
            outage::next_trial(&office.db, 1, office.now).unwrap(),
            Some(office.now + 15_000)
        );
        office.now += 5 * MINUTE;
    }
    assert_eq!((office.lead(1).state, office.lead(1).attempts), (LeadState::Waiting, 0));
    assert_eq!(office.needs_attention().unwrap(), "trunks-down");
    let trial = office.batch_for(&[tandem_center::dialer::Taker::Flow]);
    office.proposes(trial);
    office.now += 11_000;
    assert_eq!(office.needs_attention(), None);
}

#[test]
fn congestion_is_the_trunks_fault_only_if_many_leads_meet_it() {
    let mut more = agentless();
    more["retries"] = json!({});
    let mut office = Office::running(&more, vec![lead(1)]);
    let call = office.dials()[0];
    office.trunk_fails(call, true);
    assert_eq!((office.lead(1).state, office.needs_attention()), (LeadState::Exhausted, None));

    let mut office = Office::running(&agentless(), (1..=20).map(lead).collect());
    for _ in 0..2 {
        office.now += 1_000;
        office.dials().into_iter().for_each(|call| office.trunk_fails(call, true));
    }
    assert_eq!(office.needs_attention().unwrap(), "trunks-down");
    assert_eq!(office.texts("SELECT '' || sum(trunk_fault) FROM campaign_attempt"), ["11"]);
}

#[test]
fn causes_that_need_a_person_come_before_the_calling_hours() {
    let mut office = Office::running(&agentless(), vec![lead(1)]);
    office.now = START + 12 * HOUR;
    assert_eq!((office.status().0, office.needs_attention()), ("outside-hours".to_owned(), None));
    office.gives(Command::TrunkSeen { node: NODE, trunk: "carrier".into(), reached: false });
    assert_eq!(office.needs_attention().unwrap(), "trunks-down");
    office
        .tries("", &CampaignCommand::NoteError { campaign: 1, error: Some("no leader".into()) })
        .unwrap();
    assert!(office.summary().status.text.ends_with("The error: no leader."));
    office
        .configures(|directory| directory.trunks.values_mut().for_each(|trunk| trunk.shows = None));
    assert_eq!(office.needs_attention().unwrap(), "no-caller-id");
}
