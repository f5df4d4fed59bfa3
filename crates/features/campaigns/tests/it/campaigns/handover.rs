//! Leads that go to a person, and callbacks.

use serde_json::{Value, json};
use tandem_campaigns::command::CampaignCommand;
use tandem_campaigns::handover::{self, LeadOffer};
use tandem_campaigns::leads::LeadState;
use tandem_campaigns::reports::reported;
use tandem_campaigns::reports::results::{CampaignGrouping, results};
use tandem_campaigns::{Campaigns, checks, dialing, work};
use tandem_center::CallId;
use tandem_center::dialer::Taker;
use tandem_center::flow::IvrResult;
use tandem_store::Data as _;

use super::office::{MINUTE, Office, START, agent, lead, phone, settings};
use super::{HOUR, reason};

/// Busy numbers are tried twice, and then go to a person, as do scores of 1.
fn survey(more: &Value) -> Value {
    let mut settings = json!({
        "mode": "agentless", "message": "Hello", "questions": [{ "name": "score", "text": "Score?", "digits": 2 }],
        "retries": { "busy": { "after_minutes": 40, "max": 1 } },
        "handover": { "outcomes": ["busy"], "answers": { "score": ["1"] } },
    });
    settings.as_object_mut().unwrap().extend(more.as_object().unwrap().clone());
    settings
}

impl Office {
    /// The worker's round of offers, as agents and leads.
    fn offers(&mut self) -> Vec<(String, i64)> {
        let (campaign, claims) = (self.campaign(), handover::claims(&self.db, self.now).unwrap());
        let idle = handover::idle(&self.center, &campaign.settings, &claims);
        let picked = handover::pick(&self.db, &campaign, &idle, self.now).unwrap();
        let offers = handover::offers(&picked, idle);
        self.tries("", &CampaignCommand::Offer { campaign: 1, offers: offers.clone() }).unwrap();
        self.sets_aside(picked);
        offers.into_iter().map(|offer| (offer.agent, offer.lead)).collect()
    }

    fn all_are_busy(&mut self) {
        self.dials().into_iter().for_each(|call| self.fails(call, 486));
    }

    /// An agent dials a lead, and their own phone answers.
    fn agent_dials(&mut self, who: &str, lead: i64) -> CallId {
        let picked =
            work::chosen(&self.db, &self.campaign(), &agent(who), lead, self.now).unwrap().unwrap();
        let batch = self.batch_of(&picked, self.center.index());
        let call = batch.tickets[0].call;
        self.proposes(batch);
        self.answers(call, 0);
        call
    }

    /// With leads that need a person and are due.
    fn with_handovers(more: &Value, leads: u32) -> Self {
        let mut office = Self::running(&survey(more), (1..=leads).map(lead).collect());
        for _ in 0..2 {
            office.all_are_busy();
            office.now += 40 * MINUTE;
        }
        office
    }

    fn asked(&self, who: &str) -> Vec<String> {
        self.changes(who)
            .into_iter()
            .filter(|change| change.asks_you)
            .map(|change| change.what)
            .collect()
    }
}

#[test]
fn a_lead_goes_to_an_idle_agent_after_its_retries_and_the_gap() {
    let mut office = Office::running(&survey(&json!({})), vec![lead(1)]);
    office.is_ready("ana");
    office.all_are_busy();
    office.now += 40 * MINUTE;
    assert_eq!((office.offers(), office.lead(1).state), (vec![], LeadState::Waiting));
    office.all_are_busy();
    assert_eq!(
        json!(office.lead(1).handover),
        json!({ "outcome": "busy", "question": null, "answer": null })
    );
    assert_eq!(
        office.summary().status.text,
        "The dialer has no lead left. 1 lead is waiting for an agent."
    );
    assert_eq!(office.offers(), [], "the gap holds for agents too");
    office.now += 30 * MINUTE;
    assert_eq!(office.dials(), [], "the dialer leaves it alone");
    assert_eq!(office.offers(), [("ana".to_owned(), 1)]);
    assert_eq!((office.asked("ana"), office.changes("bob")), (vec!["handover".to_owned()], vec![]));
    let campaigns = reported(&office.db, |_| true).unwrap();
    let report =
        results(&office.db, &campaigns, (0, i64::MAX), CampaignGrouping::Campaign).unwrap();
    assert_eq!((report.total.handed_over, report.leads_for_agents), (1, 1));

    let call = office.agent_dials("ana", 1);
    office.answers(call, 1);
    office.hangs_up(call);
    office.saves("ana", call, json!({ "result": "not-interested" })).unwrap();
    assert_eq!((office.lead(1).state, office.summary().leads_for_agents), (LeadState::Done, 0));
    assert_eq!(Campaigns.audit(&office.db).unwrap().findings, [""; 0]);
}

#[test]
fn a_bad_score_goes_to_an_agent_and_never_back_to_the_dialer() {
    let mut office = Office::running(&survey(&json!({})), vec![lead(1), lead(2)]);
    for (call, score) in office.dials().into_iter().zip(["01", "10"]) {
        office.answers(call, 1);
        office.in_flow(call, IvrResult::NoInput);
        office.presses(call, score);
        office.hangs_up(call);
    }
    assert_eq!(
        json!(office.lead(1).handover),
        json!({ "outcome": "reached", "question": "score", "answer": "01" })
    );
    assert_eq!(office.lead(2).state, LeadState::Done);
    office.is_ready("ana");
    for expected in [LeadState::NeedsAgent, LeadState::Exhausted] {
        office.now += HOUR;
        assert_eq!(office.offers().len(), 1);
        let call = office.agent_dials("ana", 1);
        office.fails(call, 486);
        office.agent_hangs_up(call);
        assert_eq!(office.lead(1).state, expected);
    }
}

#[test]
fn an_agent_has_one_lead_at_a_time_and_an_untouched_one_moves_on() {
    let mut office = Office::with_handovers(&json!({}), 2);
    office.is_ready("ana");
    assert_eq!((office.offers(), office.offers()), (vec![("ana".to_owned(), 1)], vec![]));
    let stale =
        [(1, "bob"), (2, "ana")].map(|(lead, agent)| LeadOffer { lead, agent: agent.into() });
    office.tries("", &CampaignCommand::Offer { campaign: 1, offers: stale.into() }).unwrap();
    assert_eq!([1, 2].map(|lead| office.lead(lead).agent), [Some("ana".to_owned()), None]);

    office
        .tries("ana", &CampaignCommand::AddDoNotCall { phone: phone(2), source: "letter".into() })
        .unwrap();
    office.is_ready("bob");
    assert_eq!((office.offers(), office.lead(2).state), (vec![], LeadState::Blocked));
    office.now += 2 * MINUTE;
    assert_eq!(office.offers(), [("bob".to_owned(), 1)]);
    assert_eq!(
        work::chosen(&office.db, &office.campaign(), &agent("ana"), 1, office.now).unwrap(),
        None
    );
    assert_eq!(
        reason(office.tries("ana", &CampaignCommand::Unclaim { lead: 1 })),
        "campaign-lead-taken"
    );
    office.tries("bob", &CampaignCommand::Unclaim { lead: 1 }).unwrap();
    office.now += 10_000;
    assert_eq!(office.offers(), [("ana".to_owned(), 1)]);
}

#[test]
fn the_inbound_reserve_is_offered_nothing() {
    let mut office = Office::with_handovers(&json!({ "inbound_reserve": 1 }), 2);
    office.is_ready("ana");
    assert_eq!(office.offers(), []);
    office.is_ready("bob");
    assert_eq!((office.offers().len(), office.offers().len()), (1, 0));
}

#[test]
fn the_pacer_leaves_an_agent_with_a_handed_lead_alone() {
    let mut office = Office::running(&json!({}), vec![lead(1)]);
    office.batch_for(&[]);
    office.is_ready("ana");
    office.is_ready("bob");
    let claims = handover::Claims { handed: [("ana".to_owned(), 1)].into(), ..Default::default() };
    let pacer = tandem_dialer::Pacer::default();
    let plan = dialing::plan_around(&office.center, &pacer, &office.campaign(), START, &claims);
    assert_eq!(plan.unwrap().takers, [Taker::Ready(agent("bob"))]);
}

#[test]
fn the_last_attempt_is_kept_for_the_agent() {
    let mut office =
        Office::running(&survey(&json!({ "rules": { "attempts_max": 2 } })), vec![lead(1)]);
    office.all_are_busy();
    assert_eq!((office.lead(1).state, office.lead(1).attempts), (LeadState::NeedsAgent, 1));
    for (more, cause) in [
        (json!({ "rules": { "attempts_max": 1 } }), "leaves no attempt"),
        (json!({ "queue": null }), "queue is missing"),
        (json!({ "handover": { "answers": { "scor": ["1"] } } }), "has scor = 1"),
    ] {
        let message = checks::check(&settings(&survey(&more))).unwrap_err().message;
        assert!(message.contains(cause), "{message}");
    }
}

#[test]
fn a_supervisor_hands_a_callback_of_version_5_on_or_releases_it() {
    let mut office = Office::running_in(5, &json!({}), vec![lead(1)]);
    let call = office.talks();
    office
        .saves(
            "ana",
            call,
            json!({ "result": "callback", "callback_ms": START + HOUR, "personal": true }),
        )
        .unwrap();
    let to = |agent: Option<&str>| CampaignCommand::Reassign {
        campaign: 1,
        lead: 1,
        agent: agent.map(Into::into),
    };
    assert_eq!(reason(office.tries("bob", &to(Some("bob")))), "campaign-forbidden");
    office.tries("sue", &to(Some("bob"))).unwrap();
    office.now = START + HOUR;
    office.fires_deadlines();
    assert_eq!((office.next_of("ana"), office.next_of("bob")), (None, Some(1)));
    assert_eq!(
        (office.asked("ana").len(), office.asked("bob").join(" ")),
        (0, "handover callback-due".to_owned())
    );
    office.tries("sue", &to(None)).unwrap();
    assert_eq!((office.lead(1).state, office.lead(1).due_ms), (LeadState::Waiting, START + HOUR));
    assert_eq!(reason(office.tries("sue", &to(None))), "campaign-lead-no-callback");
}

#[test]
fn a_callback_of_version_5_says_when_it_is_really_due() {
    let booked = |rules: Value, at: i64| {
        let mut office = Office::running_in(5, &json!({ "rules": rules }), vec![lead(1)]);
        office.talks();
        let result = work::CampaignCallResult { callback_ms: Some(at), ..Default::default() };
        let booked = tandem_campaigns::callbacks::booking(
            &office.db,
            &office.campaign(),
            1,
            &result,
            office.now,
        )
        .unwrap()
        .unwrap();
        (booked.due_ms, booked.rule)
    };
    assert_eq!(booked(json!({}), START + HOUR), (Some(START + HOUR), None));
    assert_eq!(
        booked(json!({}), START + 5 * MINUTE),
        (Some(START + 30 * MINUTE), Some("too-soon"))
    );
    // It is 11:00 in Berlin at the start.
    assert_eq!(
        booked(json!({}), START + 10 * HOUR),
        (Some(START + 22 * HOUR), Some("outside-hours"))
    );
    assert_eq!(
        booked(json!({ "gap_minutes": 600 }), START + HOUR),
        (Some(START + 22 * HOUR), Some("too-soon"))
    );
    assert_eq!(booked(json!({ "attempts_max": 1 }), START + HOUR), (None, Some("attempts-used")));
}
