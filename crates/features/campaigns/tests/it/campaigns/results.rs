//! Returned calls, the results of openers and closers, corrections, and calls that never left.

use serde_json::{Value, json};
use tandem_campaigns::command::CampaignCommand;
use tandem_campaigns::leads::{LeadState, NewLead};
use tandem_campaigns::reports::export::ReportExport;
use tandem_campaigns::reports::reported;
use tandem_campaigns::reports::results::{self as report, CampaignGrouping as By};
use tandem_campaigns::reports::sheets::CampaignSheet;
use tandem_campaigns::results::orders::{CallOrdersChanged, Ordered};
use tandem_campaigns::results::transfers::live_agents;
use tandem_campaigns::results::{AgentCalls, Busy, Correction, Results, rows};
use tandem_campaigns::{Campaigns, attempts, callbacks, managing, shared};
use tandem_center::numbering::Numbering;
use tandem_center::{AgentCommand, Arrived, CallId, Command, Millis, Party, Route, Wire};
use tandem_protocol::error::ErrorBody;
use tandem_store::bus::Event;
use tandem_store::{Catalog, DataSubject, testing};

use super::office::{MINUTE, NODE, Office, START, agent, lead, phone};
use super::{HOUR, agentless, reason};

/// One lead with two numbers, at version 5.
fn office() -> Office {
    office_in(tandem_center::version::NEWEST)
}

fn office_in(version: u8) -> Office {
    let kinds = ["sale", "done", "retry", "callback", "mailbox", "do-not-call", "passed-on"];
    let results = kinds.map(|kind| json!({ "code": kind, "label": kind, "kind": kind }));
    let more = json!({ "results": results, "form": [{ "name": "plan", "label": "Plan" }] });
    let mut office = Office::running_in(
        version,
        &more,
        vec![NewLead { phones: vec![phone(1), phone(2)], ..lead(1) }],
    );
    office.configures(|directory| {
        directory.numbers.insert("101".into(), Route::Agent(agent("ana")));
        directory.numbers.insert("102".into(), Route::Agent(agent("bob")));
    });
    let (country, national, international) = ("49".into(), "0".into(), "00".into());
    office.gives(Command::Number(Numbering { country, national, international, digits: 0 }.into()));
    office
}

fn just(result: &str) -> Value {
    json!({ "result": result })
}

fn sale(amount: i64) -> Value {
    json!({ "result": "sale", "amount": amount, "note": "secret", "answers": { "plan": "gold" } })
}

fn does(office: &mut Office, who: &str, command: AgentCommand) {
    office.gives(command.by(agent(who), office.command_id()));
}

fn accepts(office: &mut Office, who: &str, call: CallId) {
    does(office, who, AgentCommand::AcceptOffer { call });
    let leg = office.center.call(call).unwrap().leg_of(&agent(who)).unwrap();
    office.answers(call, leg.0);
    office.now += MINUTE;
}

/// The lead rings Ana from their second number, in national notation.
fn rings_back(office: &mut Office) -> CallId {
    office.is_ready("ana");
    let call = CallId::new(NODE, Millis(office.now as u64), 99);
    office.gives(Command::Arrived(Box::new(Arrived {
        call,
        salt: 1,
        owner: NODE,
        home: None,
        trunk: None,
        phone: None,
        caller: Party { number: "0305550002".into(), name: None },
        called: "101".into(),
        wire: Wire::from(&b"offer"[..]),
        answer_ready: true,
        variables: [].into(),
        is_stranger: false,
    })));
    accepts(office, "ana", call);
    call
}

/// Ana has opened, and Bob's desk rings.
fn transfers(office: &mut Office) -> CallId {
    office.is_ready("ana");
    let call = office.dials()[0];
    office.answers(call, 0);
    office.answers(call, 1);
    office.now += MINUTE;
    office.is_ready("bob");
    does(office, "ana", AgentCommand::Transfer { call, to: Some("102".into()) });
    call
}

fn saves_returned(office: &mut Office, call: CallId, result: Value) {
    let calls = AgentCalls::of(&office.center, &agent("ana"));
    let call =
        calls.returned(&office.db, &call.to_string(), |_| true, office.now).unwrap().unwrap();
    let result = serde_json::from_value(result).unwrap();
    office
        .tries(
            "ana",
            &CampaignCommand::SaveReturnedResult {
                call,
                result,
                opts_out: false,
                live_agents: [].into(),
            },
        )
        .unwrap();
}

/// Somebody corrects Ana's result.
fn corrects(office: &mut Office, who: &str, call: CallId, result: Value) -> Result<(), ErrorBody> {
    let (call, result) = (call.to_string(), serde_json::from_value(result).unwrap());
    office.enters::<Results>(
        who,
        &Correction { call, agent: "ana".into(), result, live_agents: [].into() },
    )
}

fn owed(office: &Office, who: &str) -> usize {
    AgentCalls::of(&office.center, &agent(who))
        .unfinished(&office.db, |_| true, office.now)
        .unwrap()
        .len()
}

fn is_busy(office: &Office) -> bool {
    Busy::of(&office.center).has(&office.db, &office.lead(1), office.now).unwrap()
}

/// These fields of each group of the report.
fn figures(office: &Office, by: By, names: &str) -> Value {
    let campaigns = reported(&office.db, |_| true).unwrap();
    let groups = report::results(&office.db, &campaigns, (0, i64::MAX), by).unwrap().groups;
    groups
        .iter()
        .map(|group| Value::from_iter(names.split(' ').map(|name| json!(group)[name].clone())))
        .collect()
}

/// The first call in the export, from its number on.
fn exported(office: &Office) -> String {
    let campaigns = reported(&office.db, |_| true).unwrap();
    let sheet = (CampaignSheet::Calls, By::Campaign);
    let export = ReportExport::new(campaigns, (0, i64::MAX), sheet, None);
    tandem_store::sheets::read_all(&office.db, export, 1).unwrap().rows[0][4..].join("|")
}

fn segments(office: &Office, call: CallId) -> Vec<String> {
    let id = call.to_string();
    let mut call = tandem_records::interaction::of_call(&office.db, &id, 0).unwrap().unwrap();
    attempts::complete(&office.db, &id, &mut call).unwrap();
    let counted = call.segments.iter().filter(|segment| segment.counts());
    counted.map(|segment| format!("{} {}", segment.person, segment.result)).collect()
}

#[test]
fn a_lead_who_rings_back_and_buys_is_done_and_counts_as_a_sale_but_no_attempt() {
    let mut office = office();
    let call = rings_back(&mut office);
    let is_known = |who, works_in| {
        let calls = AgentCalls::of(&office.center, &agent(who));
        calls.returned(&office.db, &call.to_string(), |_| works_in, office.now).unwrap().is_some()
    };
    assert_eq!(
        [is_known("ana", true), is_known("ana", false), is_known("bob", true)],
        [true, false, false]
    );
    saves_returned(&mut office, call, sale(990));
    office.hangs_up(call);
    assert_eq!(
        (office.lead(1).state, office.lead(1).attempts, owed(&office, "ana")),
        (LeadState::Done, 0, 0)
    );
    let names = "key attempts returned returned_sold sold amount talk_ms";
    assert_eq!(figures(&office, By::Agent, names), json!([["ana", 0, 1, 1, 1, 990, 60_000]]));
    assert_eq!(segments(&office, call), ["ana sale"]);
    assert_eq!(exported(&office), "+49305550002||ana|returned|sale|9.90|60|secret|sale|60||gold");
    let webhook =
        office.db.query_row(shared::ATTEMPT.0, [call.to_string()], |row| row.get("amount"));
    assert_eq!(webhook, Ok(990));

    office.now += HOUR;
    let again = rings_back(&mut office);
    saves_returned(&mut office, again, just("retry"));
    assert_eq!(office.lead(1).state, LeadState::Done);
    assert_eq!(shared::results(&office.db, 1).unwrap().amount, Some(990));
    corrects(&mut office, "ana", call, just("retry")).unwrap();
    assert_eq!(office.lead(1).state, LeadState::Waiting);
}

#[test]
fn a_call_about_something_else_holds_the_dialer_back_for_ten_minutes_and_leaves_nothing() {
    let mut office = office();
    assert!(!is_busy(&office));
    let call = rings_back(&mut office);
    assert!(is_busy(&office));
    does(&mut office, "ana", AgentCommand::HangUp { call });
    office.now += 9 * MINUTE;
    office.gives(Command::Tick);
    assert_eq!((is_busy(&office), owed(&office, "ana")), (true, 1));
    office.now += MINUTE;
    assert_eq!((is_busy(&office), owed(&office, "ana")), (false, 0));
    assert_eq!(rows::of_lead(&office.db, 1, 9).unwrap(), []);
}

#[test]
fn a_lead_who_is_dialled_by_hand_can_book_a_callback() {
    let mut office = office();
    office.is_ready("ana");
    let call = CallId::new(NODE, Millis(START as u64), 99);
    does(
        &mut office,
        "ana",
        AgentCommand::Dial { call, salt: 1, to: phone(2).into(), owner: NODE },
    );
    office.answers(call, 0);
    office.answers(call, 1);
    office.now += MINUTE;
    office.hangs_up(call);
    assert!(is_busy(&office));
    saves_returned(
        &mut office,
        call,
        json!({ "result": "callback", "callback_ms": START + 5 * MINUTE }),
    );
    assert_eq!((is_busy(&office), office.lead(1).due_ms), (false, START + 5 * MINUTE));
    assert_eq!(figures(&office, By::Outcome, "key returned"), json!([["dialed-by-hand", 1]]));
}

#[test]
fn opener_and_closer_save_in_any_order_and_a_sale_counts_once() {
    let cases = [
        (just("passed-on"), sale(7), json!([["ana", 0, 0, 1], ["bob", 1, 7, 0]])),
        (sale(5), sale(7), json!([["ana", 0, 0, 0], ["bob", 1, 7, 0]])),
        (sale(5), just("retry"), json!([["ana", 1, 5, 0], ["bob", 0, 0, 0]])),
        (just("retry"), just("done"), json!([["ana", 0, 0, 0], ["bob", 0, 0, 0]])),
    ];
    for (opener, closer, expected) in cases {
        for order in [["ana", "end", "bob"], ["bob", "ana", "end"], ["end", "bob", "ana"]] {
            let mut office = office();
            let call = transfers(&mut office);
            accepts(&mut office, "bob", call);
            for who in order {
                if who == "end" {
                    office.hangs_up(call);
                    continue;
                }
                assert_eq!(owed(&office, who), 1, "{who} in {order:?}");
                let result =
                    serde_json::from_value(if who == "ana" { &opener } else { &closer }.clone())
                        .unwrap();
                let is_talking = office.center.campaign_call(call).is_some();
                let save = CampaignCommand::SaveResult {
                    call: call.to_string(),
                    result,
                    is_talking,
                    opts_out: false,
                    live_agents: live_agents(&office.center, &call.to_string()),
                };
                let told = |office: &Office| ["ana", "bob"].map(|who| office.changes(who).len());
                let before = told(&office);
                office.tries(who, &save).unwrap();
                assert!(told(&office).into_iter().zip(before).all(|(now, before)| now > before));
                assert_eq!(reason(office.tries(who, &save)), "campaign-result-saved");
                assert_eq!(owed(&office, who), 0);
            }
            assert_eq!(
                figures(&office, By::Agent, "key sold amount passed_on"),
                expected,
                "{order:?}"
            );
            assert_eq!(office.lead(1).state, LeadState::Done, "{order:?}");
            let own =
                |who: &str, result: &Value| format!("{who} {}", result["result"].as_str().unwrap());
            assert_eq!(segments(&office, call), [own("ana", &opener), own("bob", &closer)]);
        }
    }
}

#[test]
fn a_lead_who_hangs_up_before_the_closer_answers_is_called_again() {
    let mut office = office();
    let call = transfers(&mut office);
    office.saves("ana", call, just("passed-on")).unwrap();
    assert_eq!(office.lead(1).state, LeadState::Calling);
    office.hangs_up(call);
    assert_eq!(
        (office.lead(1).state, office.lead(1).due_ms),
        (LeadState::Waiting, office.now + 24 * HOUR)
    );
    assert_eq!(reason(office.saves("bob", call, sale(1))), "campaign-attempt-not-yours");
}

#[test]
fn a_correction_changes_the_lead_and_the_figures_also_of_a_result_from_version_5() {
    let mut office = office_in(5);
    let call = office.talks();
    office.saves("ana", call, sale(990)).unwrap();
    assert_eq!(office.texts("SELECT call FROM campaign_result"), [""; 0]);
    let mut office = office.upgraded();
    assert_eq!(reason(corrects(&mut office, "bob", call, just("done"))), "campaign-forbidden");
    corrects(&mut office, "ana", call, just("mailbox")).unwrap();
    assert_eq!(figures(&office, By::Outcome, "key sold amount"), json!([["mailbox", 0, 0]]));
    assert_eq!(office.texts("SELECT answers FROM campaign_attempt"), ["{}"]);
    assert_eq!(office.lead(1).state, LeadState::Waiting);

    let callback = json!({ "result": "callback", "callback_ms": START + HOUR, "personal": true });
    corrects(&mut office, "sue", call, callback).unwrap();
    assert_eq!(office.lead(1).agent.as_deref(), Some("ana"));
    assert_eq!(
        reason(corrects(&mut office, "ana", call, sale(1))),
        "campaign-result-corrected-by-manager"
    );
    office.now += 24 * HOUR;
    assert_eq!(reason(corrects(&mut office, "ana", call, sale(1))), "campaign-result-too-old");
    corrects(&mut office, "sue", call, sale(99)).unwrap();
    assert_eq!(
        (office.lead(1).state, callbacks::is_promised(&office.db, 1)),
        (LeadState::Done, Ok(false))
    );
    assert_eq!(figures(&office, By::Agent, "key reached amount"), json!([["ana", 1, 99]]));
    assert_eq!(
        office.texts(
            "SELECT concat_ws(' ', kind, saved_by, is_current, decides) FROM campaign_result"
        ),
        ["sale ana 0 0", "mailbox ana 0 0", "callback sue 0 0", "sale sue 1 1"]
    );
}

#[test]
fn a_correction_lifts_no_opt_out_and_overrules_no_later_call() {
    let mut office = office();
    let first = office.talks();
    office
        .saves("ana", first, json!({ "result": "callback", "callback_ms": START + HOUR }))
        .unwrap();
    office.now = START + 30 * MINUTE;
    let second = rings_back(&mut office);
    saves_returned(&mut office, second, just("done"));
    corrects(&mut office, "ana", first, just("retry")).unwrap();
    assert_eq!(office.lead(1).state, LeadState::Done);
    corrects(&mut office, "ana", second, just("do-not-call")).unwrap();
    corrects(&mut office, "sue", second, just("retry")).unwrap();
    assert_eq!(office.lead(1).state, LeadState::Blocked);
    assert_eq!(office.texts("SELECT phone FROM do_not_call"), [phone(1), phone(2)]);
}

#[test]
fn an_erasure_reaches_returned_calls_and_replaced_results_for_good() {
    let mut office = office();
    let call = rings_back(&mut office);
    saves_returned(&mut office, call, sale(1));
    office.hangs_up(call);
    corrects(&mut office, "ana", call, sale(2)).unwrap();
    let (person, catalog) = (
        DataSubject { numbers: [phone(1)].into(), ..DataSubject::default() },
        Catalog::of(&[&Campaigns]),
    );
    testing::erase(&testing::transaction(&office.db, &catalog, office.now), &person).unwrap();
    for amount in [2, 3] {
        assert_eq!(figures(&office, By::Campaign, "amount"), json!([[amount]]));
        let left = json!(rows::of_lead(&office.db, 1, 9).unwrap()).to_string();
        assert!(["secret", "gold", "+49"].iter().all(|text| !left.contains(text)), "{left}");
        corrects(&mut office, "ana", call, sale(3)).unwrap();
    }
}

#[test]
fn a_call_that_never_left_is_no_attempt() {
    let mut office = Office::running(&agentless(), vec![lead(1), lead(2)]);
    let calls = office.dials();
    office.fails(calls[0], 486);
    office.fails(calls[1], 503);
    assert_eq!(
        figures(&office, By::Outcome, "key attempts not_dialed"),
        json!([["busy", 1, 0], ["congestion", 0, 1]])
    );
    assert_eq!([0, 1].map(|place| segments(&office, calls[place]).len()), [1, 0]);
}

#[test]
fn opener_and_closer_have_their_own_talk_time_and_both_notes_are_exported() {
    let mut office = office();
    let call = transfers(&mut office);
    accepts(&mut office, "bob", call);
    office.now += 7_000;
    office.hangs_up(call);
    office.saves("ana", call, json!({ "result": "passed-on", "note": "wants two" })).unwrap();
    office.saves("bob", call, sale(990)).unwrap();
    assert_eq!(
        figures(&office, By::Agent, "key talk_ms"),
        json!([["ana", 60_000], ["bob", 67_000]])
    );
    assert_eq!(figures(&office, By::Campaign, "talk_ms"), json!([[127_000]]));
    assert_eq!(
        exported(&office),
        "+49305550001||bob|connected|sale|9.90|127|secret|sale|67|ana: passed-on: wants two|gold"
    );
}

#[test]
fn a_retired_result_keeps_its_label_and_only_a_correction_can_keep_it() {
    let renames_sale = |office: &mut Office, code: &str| {
        let campaign = office.campaign();
        let (revision, mut settings) = (campaign.revision, Box::new(campaign.settings));
        settings.results[0].code = code.into();
        office.tries("sue", &CampaignCommand::Change { campaign: 1, revision, settings }).unwrap();
        Vec::from_iter(office.campaign().retired_results.into_iter().map(|result| result.code))
    };
    let mut office = office_in(5);
    let call = office.talks();
    assert_eq!(renames_sale(&mut office, "S1"), [""; 0]);
    office.saves("ana", call, just("S1")).unwrap();
    let mut office = office.upgraded();
    assert_eq!(renames_sale(&mut office, "S2"), ["S1"]);
    assert_eq!(renames_sale(&mut office, "S3"), ["S2", "S1"]);
    corrects(&mut office, "sue", call, json!({ "result": "S1", "amount": 5 })).unwrap();
    assert_eq!(figures(&office, By::Result, "key name amount"), json!([["S1", "sale", 5]]));
    assert_eq!(reason(corrects(&mut office, "sue", call, just("S2"))), "campaign-result-unknown");
    assert_eq!(renames_sale(&mut office, "S1"), ["S3", "S2"]);
}

#[test]
fn a_reset_during_a_returned_call_does_not_void_its_callback() {
    let mut office = office();
    let call = rings_back(&mut office);
    let catalog = Catalog::of(&[&Campaigns]);
    assert_eq!(
        managing::reset(&testing::transaction(&office.db, &catalog, office.now), 1),
        Ok(true)
    );
    saves_returned(&mut office, call, json!({ "result": "callback", "callback_ms": START + HOUR }));
    assert_eq!(
        (callbacks::is_promised(&office.db, 1), office.lead(1).due_ms),
        (Ok(true), START + HOUR)
    );
}

/// Sales reports that the orders of a call now have this sum. At 0, all are cancelled.
fn orders(office: &Office, call: CallId, amount: i64) {
    let ordered = Some(Ordered { amount, is_sale: amount > 0 });
    let catalog = Catalog::of(&[&Campaigns]);
    let changed = CallOrdersChanged { call: call.to_string(), ordered };
    testing::transaction(&office.db, &catalog, office.now).emit(Event::Own(&changed)).unwrap();
}

#[test]
fn revenue_follows_the_orders_and_a_buyer_is_not_dialled_again() {
    let mut office = office();
    let call = office.talks();
    let state = |office: &Office| (figures(office, By::Agent, "sold amount"), office.lead(1).state);
    orders(&office, call, 500);
    office.saves("ana", call, just("retry")).unwrap();
    assert_eq!(state(&office), (json!([[1, 500]]), LeadState::Done));
    orders(&office, call, 800);
    corrects(&mut office, "ana", call, sale(300)).unwrap();
    assert_eq!(state(&office), (json!([[1, 800]]), LeadState::Done));
    orders(&office, call, 0);
    assert_eq!(state(&office), (json!([[0, 0]]), LeadState::Done));
}

#[test]
fn a_late_order_closes_its_lead_unless_a_callback_was_promised() {
    let callback = json!({ "result": "callback", "callback_ms": START + HOUR, "personal": true });
    for (result, state) in [(just("retry"), LeadState::Done), (callback, LeadState::Callback)] {
        let mut office = office();
        let call = office.talks();
        office.saves("ana", call, result).unwrap();
        orders(&office, call, 500);
        assert_eq!(office.lead(1).state, state);
    }
}

#[test]
fn an_order_before_the_first_result_of_a_returned_call_counts() {
    let mut office = office();
    let call = rings_back(&mut office);
    orders(&office, call, 500);
    saves_returned(&mut office, call, just("retry"));
    assert_eq!(figures(&office, By::Agent, "sold amount"), json!([[1, 500]]));
    assert_eq!(office.lead(1).state, LeadState::Done);
}
