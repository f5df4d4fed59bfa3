//! Sources in the records, and notices, without a node.

#![expect(clippy::unwrap_used, reason = "a test fails by panicking")]

mod database;
mod office;
#[expect(dead_code, reason = "the tests of the history use the rest")]
#[path = "../../../../history/tests/support/server.rs"]
mod server;

use std::collections::BTreeMap;

use serde_json::{Value, json};
use tandem_center::CustomerId;
use tandem_center::directory::Role;
use tandem_conversations::Conversations;
use tandem_conversations::command::ConversationCommand;
use tandem_customers::command::{Channel, Contact, Customer, Edit};
use tandem_customers::rows::Customers;
use tandem_follow_up::command::FollowUpCommand;
use tandem_follow_up::source::SourceState;
use tandem_follow_up::{FollowUp, filling, notice, source};
use tandem_sales::Sales;
use tandem_sales::command::SalesCommand;
use tandem_store::erasure::ErasureReport;
use tandem_store::{Data as _, DataSubject, Failure, Rules, Transaction};
use tandem_work_orders::Orders;
use tandem_work_orders::command::OrderCommand;

use crate::office::{MINUTE, Office, phone};

fn id(number: u32) -> CustomerId {
    CustomerId::parse(&format!("{number:016x}")).unwrap()
}

fn customer(office: &Office, (number, name): (u32, &str), class: &str, phone: &str) {
    let contacts = vec![Contact { channel: Channel::Phone, address: phone.to_owned() }];
    let fields = BTreeMap::from([("Home town".to_owned(), "Bonn".to_owned())]);
    let (name, class) = (name.to_owned(), Some(class.to_owned()));
    let customer =
        Customer { id: id(number), name, class, contacts, fields, ..Customer::default() };
    office.enters::<Customers>(Some(Role::Supervisor), &Edit::Put { customer, over: 0 }).unwrap();
}

fn forbids(office: &Office, phone: &str) {
    office.run(&format!("INSERT INTO do_not_call VALUES ('{phone}', 0, NULL, 'test')"));
}

#[tokio::test]
async fn a_customers_own_refusal_outweighs_the_consent_of_the_source() {
    let office = Office::new();
    let fields = [
        ("Town", "Bonn"),
        ("同意", "未同意"),
        ("Consent", "maybe"),
        ("Consent", "Unsubscribed"),
        ("Do Not Call", "TRUE"),
    ];
    for (number, (name, value)) in (1..).zip(fields) {
        let contacts = vec![Contact { channel: Channel::Phone, address: phone(number) }];
        let (fields, name) = ([(name.to_owned(), value.to_owned())].into(), "Ann".to_owned());
        let customer = Customer { id: id(number), name, contacts, fields, ..Customer::default() };
        office
            .enters::<Customers>(Some(Role::Supervisor), &Edit::Put { customer, over: 0 })
            .unwrap();
    }
    let source = json!({ "from": { "kind": "customers" }, "consent": "club rules" });
    let source = office.checked(source).await.unwrap();
    let preview =
        filling::preview(&office, &office.context, &office.campaign(), &source).await.unwrap();
    let consents = Vec::from_iter(preview.first.iter().map(|lead| lead.consent.as_deref()));
    assert_eq!(consents, [Some("yes: club rules"), None, Some("maybe")]);
    assert_eq!((preview.counts.do_not_call, preview.counts.without_consent), (2, 2));
    assert_eq!(preview.consent_values[0].value, "maybe");
}

#[tokio::test]
async fn customers_pass_the_checks_of_a_file_and_are_added_once() {
    let office = Office::new();
    customer(&office, (1, "Ann"), "gold", &phone(1));
    customer(&office, (2, "Bo"), "basic", &phone(2));
    customer(&office, (3, "Cy"), "gold", &phone(1));
    customer(&office, (4, "Di"), "gold", &phone(4));
    customer(&office, (5, "Ed"), "gold", "+19995550100");
    forbids(&office, &phone(4));
    let from = json!({ "kind": "customers", "class": "gold", "fields": { "Home town": "Bonn" } });
    let source = office.checked(json!({ "from": from, "consent": "contract" })).await.unwrap();
    let preview =
        filling::preview(&office, &office.context, &office.campaign(), &source).await.unwrap();
    let (counts, first) = (&preview.counts, &preview.first[0]);
    assert_eq!(
        (counts.loaded, counts.duplicates, counts.do_not_call, counts.invalid),
        (1, 1, 1, 1)
    );
    assert_eq!((&*first.fields["home_town"], first.consent.as_deref()), ("Bonn", Some("contract")));
    assert_eq!((first.time_zone.as_deref(), preview.problems.len()), (Some("America/Chicago"), 3));
    assert_eq!(office.leads(), [""; 0]);

    let list = office.adds(from).await;
    let status = office.serves(list).await;
    assert_eq!(
        (status.state, status.counts.rows, status.notes_zh.len()),
        (SourceState::Watching, 4, 3)
    );
    office.calls("Ann", ("reached", json!({})), "done");
    customer(&office, (6, "Flo"), "gold", &phone(6));
    customer(&office, (7, "Ann again"), "gold", &phone(1));
    let counts = office.serves(list).await.counts;
    assert_eq!((counts.rows, counts.loaded, counts.already_in_campaign), (6, 2, 1));
    assert_eq!(office.leads(), ["Ann done", "Flo waiting"]);

    office.plans(&FollowUpCommand::StopSource { campaign: 1, list, stopped: true }).unwrap();
    customer(&office, (8, "Gil"), "gold", &phone(8));
    assert_eq!((office.serves(list).await.state, office.leads().len()), (SourceState::Stopped, 2));
    office.plans(&FollowUpCommand::StopSource { campaign: 1, list, stopped: false }).unwrap();
    assert_eq!(office.serves(list).await.counts.loaded, 3);
}

#[tokio::test]
async fn a_former_job_leader_adds_nobody_twice() {
    let office = Office::new();
    (1..=250).for_each(|number| customer(&office, (number, "Ann"), "gold", &phone(number)));
    let source =
        Box::new(office.checked(json!({ "from": { "kind": "customers" } })).await.unwrap());
    let add = FollowUpCommand::AddSource {
        campaign: 1,
        name: "All".into(),
        weight: 1,
        source,
        stopped: false,
    };
    assert!(office.enters::<FollowUp>(Some(Role::Agent), &add).is_err());
    let list = office.plans(&add).unwrap();
    let stale = office.ask(|db| source::get(db, list)).unwrap();
    let status = office.serves(list).await;
    assert_eq!((status.state, status.counts.loaded), (SourceState::Done, 250));
    // As if it had read its page before the other one wrote.
    office.run("DELETE FROM follow_up_row; UPDATE follow_up_source SET state = 'reading'");
    filling::read(&office, &office.context, &stale).await.unwrap();
    assert_eq!((office.status(list).counts.rows, office.leads().len()), (250, 250));
}

#[tokio::test]
async fn a_segment_gives_its_members_as_they_join() {
    let office = Office::new();
    customer(&office, (1, "Ann Lee"), "gold", &phone(1));
    customer(&office, (2, "Bo Lee"), "gold", &phone(2));
    customer(&office, (3, "Cy Park"), "gold", &phone(3));
    let unknown =
        office.checked(json!({ "from": { "kind": "customers", "segments": ["new", "old"] } }));
    assert_eq!(unknown.await.unwrap_err().message, "there is no segment old");
    let list =
        office.adds(json!({ "kind": "customers", "segments": ["lost", "new"], "q": "lee" })).await;
    assert_eq!(office.serves(list).await.counts.rows, 0);
    let place = |buyer| {
        let order = json!({ "lines": [{ "product": "tea", "quantity": 1 }], "customer": id(buyer).to_string() });
        SalesCommand::Place { order: serde_json::from_value(order).unwrap(), new_customer: id(99) }
    };
    let product = serde_json::from_value(json!({ "name": "Tea", "price": 100 })).unwrap();
    for command in [SalesCommand::PutProduct { id: "tea".into(), product }, place(2), place(3)] {
        office.enters::<Sales>(Some(Role::Supervisor), &command).unwrap();
    }
    office.serves(list).await;
    assert_eq!(office.leads(), ["Bo Lee waiting"]);
}

/// Writes the records of an inbound call that has just ended.
fn called(office: &Office, (name, number): (&str, &str), queue: &str, came_to: &str) {
    let now = office.context.now;
    office.run(&format!(
        "INSERT INTO segment VALUES ('{name}{now}', 0, 'queue', NULL, '{queue}', NULL, {now}, {now}, 0, 0, '{came_to}');
         INSERT INTO cdr (call, log_index, direction, from_number, from_name, to_number, arrived_ms, ended_ms, wait_ms, ring_ms,
           talk_ms, hold_ms, outcome, ended_by, cause, redirects, transfers, parties, node, takeovers, variables, whole)
         VALUES ('{name}{now}', 1, 'inbound', '{number}', '{name}', '100', {now}, {now}, 0, 0, 0, 0, '{came_to}', 'caller', '', 0, 0, 2, 1, 0, '{{}}', x'')"
    ));
}

#[tokio::test]
async fn missed_callers_are_called_unless_they_get_through() {
    let mut office = Office::new();
    called(&office, ("Old", "3125550009"), "support", "abandoned");
    office.context.now += 25 * 60 * MINUTE;
    let list = office
        .adds(json!({ "kind": "missed-calls", "queues": ["support"], "delay_minutes": 5 }))
        .await;
    called(&office, ("Ann", "3125550001"), "support", "abandoned");
    called(&office, ("Bo", "3125550002"), "support", "refused");
    called(&office, ("Cy", "3125550003"), "billing", "abandoned");
    called(&office, ("Di", "3125550004"), "support", "abandoned");
    assert_eq!(office.serves(list).await.counts.rows, 0);
    office.context.now += 5 * MINUTE;
    called(&office, ("Di", "3125550004"), "support", "answered");
    office.serves(list).await;
    assert_eq!(office.leads(), ["Ann waiting", "Bo waiting"]);

    office.context.callers.insert("3125550001".into());
    office.serves(list).await;
    let due = (office.context.now + MINUTE).to_string();
    assert_eq!(
        office.texts("SELECT '' || due_ms FROM campaign_lead ORDER BY number"),
        [due.as_str(), "0"]
    );
    office.context.callers.clear();
    called(&office, ("Ann", "3125550001"), "support", "answered");
    assert_eq!(office.serves(list).await.withdrawn, 1);

    office.context.now += MINUTE;
    called(&office, ("Ann", "3125550001"), "support", "abandoned");
    called(&office, ("Bo", "3125550002"), "support", "abandoned");
    office.context.now += 5 * MINUTE;
    assert_eq!(office.serves(list).await.counts.already_in_campaign, 1);
    assert_eq!(office.leads(), ["Ann done", "Bo waiting", "Ann waiting"]);
}

fn closes(office: &Office, kind: &str, (name, number): (&str, u32)) -> i64 {
    let reporter = json!({ "name": name, "phone": phone(number) });
    let order = json!({ "type": kind, "text": "A secret", "answer": "Done", "reporter": reporter });
    let open =
        OrderCommand::Open { source: "desk".into(), order: serde_json::from_value(order).unwrap() };
    office.enters::<Orders>(Some(Role::Supervisor), &open).unwrap().number
}

#[tokio::test]
async fn a_closed_order_starts_a_satisfaction_call_whose_score_rates_it() {
    let mut office = Office::new();
    let from = |kind| json!({ "kind": "work-orders", "types": [kind], "delay_minutes": 60, "rating_question": "score" });
    let refused = office.checked(json!({ "from": from("complaint") })).await.unwrap_err();
    assert!(refused.message.contains("confidential"), "{refused}");
    let list = office.adds(from("repair")).await;
    let orders =
        [("Ann", 1), ("Bo", 2), ("Cy", 3), ("Di", 4)].map(|who| closes(&office, "repair", who));
    closes(&office, "question", ("Ed", 5));
    office.run(&format!("UPDATE work_order SET body = json_set(body, '$.concealed', json('true')) WHERE number = {}", orders[3]));
    office.context.now += 59 * MINUTE;
    assert_eq!(office.serves(list).await.counts.rows, 0);
    closes(&office, "repair", ("Ann", 1));
    office.context.now += MINUTE;
    office.serves(list).await;
    assert_eq!(office.leads(), ["Ann waiting", "Bo waiting", "Cy waiting"]);
    assert!(!office.texts("SELECT fields FROM campaign_lead").concat().contains("secret"));

    office.calls("Ann", ("reached", json!({ "score": "4" })), "done");
    office.calls("Bo", ("reached", json!({ "score": "7" })), "done");
    office.run(&format!("UPDATE work_order SET rating = 5 WHERE number = {}", orders[2]));
    office.context.now += 59 * MINUTE;
    let writes = office.serves(list).await.writes.unwrap();
    assert_eq!(office.leads(), ["Ann done", "Bo done", "Cy done", "Ann waiting"]);
    assert_eq!(
        office.texts("SELECT '' || coalesce(rating, '-') FROM work_order ORDER BY number LIMIT 2"),
        ["4", "-"]
    );
    assert_eq!((writes.written, writes.pending, writes.failed), (1, 0, 1));
    assert_eq!(writes.failures[0].error.message, "the answer \"7\" is not a rating from 1 to 5");
}

fn sets_notice(office: &Office, notice: Value) -> Result<i64, String> {
    let notice = serde_json::from_value(notice).unwrap();
    office.plans(&FollowUpCommand::SetNotice { campaign: 1, notice }).map_err(|error| error.message)
}

async fn notices(office: &Office) -> Value {
    notice::send_due(office).await.unwrap();
    json!(office.ask(|db| notice::status(db, 1)))
}

#[tokio::test]
async fn people_who_were_not_reached_get_one_message_unless_that_is_forbidden() {
    let office = Office::new();
    for (number, name) in (1..).zip(["Ann", "Bo", "Cy", "Di", "Ed", "Flo"]) {
        customer(&office, (number, name), "gold", &phone(number));
    }
    office.serves(office.adds(json!({ "kind": "customers" })).await).await;
    for (notice, said) in [
        (json!({ "channel": "fax", "text": "Hi" }), "no SMS or mail channel fax"),
        (json!({ "channel": "sms" }), "either a template or a text"),
        (json!({ "channel": "sms", "template": "other" }), "no template other"),
        (json!({ "channel": "sms", "text": "{Home town}" }), "cannot be a variable"),
    ] {
        assert!(sets_notice(&office, notice).unwrap_err().contains(said), "{said}");
    }
    sets_notice(
        &office,
        json!({ "channel": "sms", "text": "{name} of {home_town}, call {caller_id}." }),
    )
    .unwrap();
    let opt_out = ConversationCommand::OptOut {
        customer: id(4).to_string(),
        channel: "sms".into(),
        address: phone(4),
        opted_out: true,
    };
    office.enters::<Conversations>(Some(Role::Supervisor), &opt_out).unwrap();
    office.calls("Bo", ("connected", json!({})), "waiting");
    office.run("UPDATE campaign_lead SET fields = '{}' WHERE name = 'Ed'");
    for name in ["Ann", "Bo", "Cy", "Di", "Ed", "Flo"] {
        office.calls(name, ("no-answer", json!({})), "exhausted");
    }
    forbids(&office, &phone(3));
    let status = notices(&office).await;
    assert_eq!(
        status["counts"],
        json!({ "waiting": 2, "do-not-call": 1, "opted-out": 1, "failed": 1 })
    );
    assert_eq!(status["failures"][0]["error"], "the lead has no value for {home_town}");

    office.enters::<FollowUp>(None, &FollowUpCommand::Notify { leads: vec![1] }).unwrap();
    forbids(&office, &phone(6));
    assert_eq!(notices(&office).await["counts"]["do-not-call"], 2);
    let leaving = "SELECT said.body ->> 'text' FROM said JOIN outbox ON outbox.number = letter WHERE state = 'waiting'";
    assert_eq!(office.texts(leaving), ["Ann of Bonn, call 555000."]);
    office.run(
        "UPDATE outbox SET state = 'failed', detail = 'no such number' WHERE state = 'waiting'",
    );
    assert_eq!(notices(&office).await["failures"][1]["error"], "no such number");
}

#[tokio::test]
async fn a_mail_goes_to_the_leads_address() {
    let office = Office::new();
    customer(&office, (1, "Ann"), "gold", &phone(1));
    customer(&office, (2, "Bo"), "gold", &phone(2));
    office.serves(office.adds(json!({ "kind": "customers" })).await).await;
    office.run(r#"UPDATE campaign_lead SET fields = iif(name = 'Ann', '{"amount": "9", "email": "ann@example.org"}', '{"amount": "1"}')"#);
    sets_notice(&office, json!({ "channel": "mail", "template": "missed" })).unwrap();
    office.calls("Ann", ("busy", json!({})), "exhausted");
    office.calls("Bo", ("busy", json!({})), "exhausted");
    assert_eq!(notices(&office).await["counts"], json!({ "waiting": 1, "no-address": 1 }));
    let mails = "SELECT address || ': ' || (said.body ->> 'text') FROM said JOIN conversation ON conversation.number = said.conversation WHERE who = 'notice'";
    assert_eq!(office.texts(mails), ["ann@example.org: Dear Ann, you owe 9."]);
}

/// Erases what this feature has of a customer.
pub(crate) struct Eraser;

impl Rules for Eraser {
    const NAME: &str = "eraser";
    type Command = u32;
    type Output = ErasureReport;

    fn describe(_: &u32) -> (String, String) {
        ("erase".to_owned(), String::new())
    }

    fn apply(tx: &Transaction<'_>, number: u32) -> Result<ErasureReport, Failure> {
        let subject = DataSubject { customer: id(number).to_string(), ..DataSubject::default() };
        let mut report = ErasureReport::default();
        FollowUp.erase(tx, &FollowUp.erasable(tx.db, &subject, 0)?.batch, &mut report)?;
        Ok(report)
    }
}

#[tokio::test]
async fn an_erasure_removes_the_key_of_a_skipped_row() {
    let office = Office::new();
    customer(&office, (1, "Ann"), "gold", "+19995550100");
    let list = office.adds(json!({ "kind": "customers" })).await;
    assert_eq!(office.serves(list).await.skipped[0].key, Some(id(1).to_string()));
    assert_eq!(office.enters::<Eraser>(None, &1).unwrap().erased["campaign-skipped-rows"], 1);
    let keys: Vec<_> = office.serves(list).await.skipped.into_iter().map(|row| row.key).collect();
    assert_eq!(keys, [None]);
}
