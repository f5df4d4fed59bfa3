//! A run of refused calls pauses the campaign and costs no lead.

use serde_json::{Value, json};
use tandem_campaigns::campaign::CampaignStage;
use tandem_campaigns::leads::NewLead;
use tandem_center::dialer::Taker;
use tandem_center::flow::IvrResult;
use tandem_center::{InviteFailure, LegNumber, Seen};

use super::agentless;
use super::office::{MINUTE, Office, lead, phone};

fn office(leads: impl Iterator<Item = NewLead>) -> Office {
    office_in(tandem_center::version::NEWEST, leads)
}

fn office_in(version: u8, leads: impl Iterator<Item = NewLead>) -> Office {
    let mut more = agentless();
    more["lines"] = json!(100);
    Office::running_in(version, &more, leads.collect())
}

/// Dials so many leads at once. The carrier refuses some, the last first, before the others answer.
fn dials(office: &mut Office, calls: usize, refusal: impl Fn(i64) -> Option<u16>) {
    let batch = office.batch_for(&vec![Taker::Flow; calls]);
    let tickets = batch.tickets.clone();
    assert_eq!(tickets.len(), calls);
    office.proposes(batch);
    office.now += 100;
    for ticket in tickets.iter().rev() {
        let Some(status) = refusal(ticket.lead) else { continue };
        let report = Box::new(InviteFailure {
            status,
            received: true,
            relayed: status,
            q850_cause: None,
            rang: false,
            retry_after_seconds: None,
            alternatives: Vec::new(),
        });
        office.gives(Seen::InviteFailed { leg: LegNumber(1), report }.of(ticket.call));
    }
    for ticket in tickets.iter().filter(|ticket| refusal(ticket.lead).is_none()) {
        office.answers(ticket.call, 1);
        office.in_flow(ticket.call, IvrResult::NoInput);
        office.hangs_up(ticket.call);
    }
}

fn progress(office: &Office) -> Value {
    json!([office.campaign().state, office.summary().leads])
}

#[test]
fn a_carrier_that_refuses_everything_pauses_the_campaign_and_uses_up_no_lead() {
    for code in [404, 484, 403, 603, 402, 488, 486, 480] {
        let mut office = office((1..=25).map(lead));
        // The second time, it was resumed without a repair.
        for _ in 0..2 {
            dials(&mut office, 25, |_| Some(code));
            assert_eq!(progress(&office), json!(["paused", { "waiting": 25 }]), "{code}");
            assert_eq!(office.texts("SELECT '' || sum(attempts) FROM campaign_lead"), ["0"]);
            let status = office.summary().status;
            assert_eq!((status.code.as_str(), status.needs_attention), ("calls-refused", true));
            assert!(status.text.ends_with(&format!("answered SIP {code}.")), "{}", status.text);
            office.becomes(CampaignStage::Running).unwrap();
            office.now += MINUTE;
        }
        dials(&mut office, 25, |_| None);
        assert_eq!(progress(&office), json!(["running", { "done": 25 }]));
        office.becomes(CampaignStage::Paused).unwrap();
        assert_eq!(office.status().0, "paused");
    }
}

#[test]
fn version_5_closes_the_leads_as_it_was_released() {
    let mut office = office_in(5, (1..=25).map(lead));
    dials(&mut office, 25, |_| Some(404));
    assert_eq!(progress(&office), json!(["running", { "exhausted": 25 }]));
}

#[test]
fn scattered_bad_numbers_are_no_run_although_they_end_first() {
    let mut office = office((1..=60).map(lead));
    dials(&mut office, 60, |lead| (lead % 2 == 0).then_some(404));
    assert_eq!(progress(&office), json!(["running", { "done": 30, "exhausted": 30 }]));
}

#[test]
fn a_block_of_bad_numbers_pauses_once_and_is_closed_when_other_calls_get_through() {
    let mut office = office((1..=22).map(lead));
    let carrier = |lead| (2..=21).contains(&lead).then_some(404);
    for _ in 0..21 {
        assert_eq!(office.campaign().state, CampaignStage::Running);
        dials(&mut office, 1, carrier);
    }
    assert_eq!(progress(&office), json!(["paused", { "done": 1, "waiting": 21 }]));
    office.now += 10 * MINUTE;
    office.becomes(CampaignStage::Running).unwrap();
    dials(&mut office, 1, carrier);
    office.now += MINUTE;
    dials(&mut office, 20, carrier);
    assert_eq!(progress(&office), json!(["running", { "done": 2, "exhausted": 20 }]));
}

#[test]
fn a_lead_gets_all_its_numbers_back() {
    let with_two = |at| NewLead { phones: vec![phone(at), phone(100 + at)], ..lead(at) };
    let mut office = office((1..=10).map(with_two));
    for _ in 0..19 {
        dials(&mut office, 1, |_| Some(484));
    }
    assert_eq!(progress(&office), json!(["paused", { "waiting": 10 }]));
    assert_eq!((office.lead(1).phone, office.lead(1).attempts), (phone(1), 0));
}
