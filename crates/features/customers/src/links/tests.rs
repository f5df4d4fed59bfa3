//! Links through an upgrade, an import, a campaign and retention. `tests/nodes/customer_links.rs` has real calls and the routes.

use tandem_center::record::{Disposition, Period};
use tandem_center::{
    CallId, CallResult, Cause, Cdr, Direction, Millis, NodeId, Party, Record, Side,
};
use tandem_store::jobs::{self, JobCommand, Jobs};
use tandem_store::{Catalog, json, testing};

use super::*;
use crate::command::{Customer, Edit};
use crate::import_tests::Node;
use crate::rows::Customers;
use crate::tests::phone;

const ALICE: &str = "+4930123456";

#[test]
fn version_5_stores_no_link_and_the_upgrade_infers_them() {
    let mut node = Node::with_alice();
    node.adds(2, "Bob", "+4930777777");
    node.adds(3, "Bea", "+4930777777");
    (0..501).for_each(|call| node.is_called(call, "004930123456"));
    node.is_called(501, "+4930777777");
    node.is_called(502, "anonymous");
    assert_eq!(node.links(), [""; 0]);
    node.appends(&Record::Agreed { version: 6 });
    node.is_called(503, ALICE);
    for _ in 0..2 {
        let mut step = jobs::next_step(&node.db).unwrap().unwrap();
        let JobCommand::Step { prepared, .. } = &mut step else { panic!("{step:?}") };
        *prepared = json(&DialPlan::default()).into_bytes().into();
        node.sends::<Jobs>(&step).unwrap();
    }
    assert!(jobs::next_step(&node.db).unwrap().is_none());
    assert_eq!(node.links(), [vec!["inferred 1"; 501], vec!["shared ", "number 1"]].concat());
    node.appends(&Record::Expired(Period { from: Millis(0), before: Millis(503) }));
    assert_eq!(node.links(), ["number 1"]);
}

#[test]
fn a_call_cannot_be_moved_out_of_a_legal_hold() {
    let mut node = Node::with_alice();
    node.appends(&Record::Agreed { version: 6 });
    node.adds(2, "Bob", "+4930777777");
    node.is_called(1, ALICE);
    let hold = "INSERT INTO customer_hold VALUES (?1, 'Case 17', 0, NULL)";
    node.db.execute(hold, [CustomerId(1).to_string()]).unwrap();
    let to_bob = Choice { call: CallId(1).to_string(), customer: Some(CustomerId(2)) };
    assert_eq!(node.sends::<CallLinks>(&to_bob), Err(crate::holds::customer_on_hold()));
    assert_eq!(node.links(), ["number 1"]);
    node.db.execute_batch("DELETE FROM customer_hold").unwrap();
    node.sends::<CallLinks>(&to_bob).unwrap();
}

#[test]
fn an_import_that_gives_a_number_to_somebody_else_leaves_its_calls_with_the_owner() {
    let mut node = Node::with_alice();
    node.appends(&Record::Agreed { version: 6 });
    node.is_called(1, "+4930550007");
    node.adds(2, "Bob", "+4930550007");
    node.imports();
    node.steps(100);
    node.is_called(2, "+4930550007");
    assert_eq!(node.links(), ["inferred 2", "shared "]);
}

#[test]
fn a_lead_says_who_is_meant_at_a_shared_number_unless_an_agent_has_chosen() {
    let mut node = Node::with_alice();
    node.appends(&Record::Agreed { version: 6 });
    node.adds(2, "Bob", ALICE);
    node.sends::<CallLinks>(&Choice { call: CallId(4).to_string(), customer: Some(CustomerId(1)) })
        .unwrap();
    let (catalog, bob) = (Catalog::default(), CustomerId(2).to_string());
    for (call, lead) in
        (0..).zip([("", Some(&*bob)), ("Bob", None), ("", Some("K0")), ("Cy", None), ("Bob", None)])
    {
        let tx = testing::transaction(&node.db, &catalog, 0);
        link_lead(&tx, &CallId(call).to_string(), lead, &[ALICE.to_owned()]).unwrap();
        node.is_called(call, ALICE);
    }
    assert_eq!(node.links(), ["campaign 2", "campaign 2", "campaign 1", "shared ", "agent 1"]);
}

#[test]
fn a_call_has_the_last_note_of_each_of_its_agents() {
    let mut node = Node::with_alice();
    node.is_called(1, ALICE);
    for (agent, note) in
        [("ben", "wants"), ("li", "sold"), ("ben", "wants two"), ("li", "sold two")]
    {
        let (agent, note) = (tandem_center::AgentId::parse(agent).unwrap(), Some(note.into()));
        let saved = Disposition {
            call: CallId(1),
            agent,
            queue: None,
            disposition: "".into(),
            note,
            at: Millis(2),
        };
        node.appends(&Record::Disposition(saved));
    }
    let row = tandem_records::cdr(&node.db, &CallId(1).to_string()).unwrap().unwrap();
    assert_eq!(row.other_notes, [("ben".to_owned(), "wants two".to_owned())]);
    assert_eq!(row.disposition.unwrap().1.as_deref(), Some("sold two"));
}

#[test]
fn a_call_has_its_customers_name_unless_the_number_is_shared_or_unknown() {
    let mut node = Node::with_alice();
    node.appends(&Record::Agreed { version: 6 });
    node.is_called(1, "+4930550001");
    for (id, name, number) in [(2, "Bob", "1"), (3, "Bea", "2"), (4, "Cy", "2")] {
        node.adds(id, name, &format!("+493055000{number}"));
    }
    (2..5).for_each(|call| node.is_called(call, &format!("+493055000{}", call - 1)));
    let names = [1, 2, 3, 4].map(|call| {
        let row = tandem_records::cdr(&node.db, &CallId(call).to_string()).unwrap().unwrap();
        named_customer(&node.db, &row).unwrap().map_or_else(String::new, |of| of.name)
    });
    assert_eq!(names, ["Bob", "Bob", "", ""]);
}

impl Node {
    fn adds(&mut self, id: u64, name: &str, number: &str) {
        let customer = Customer {
            id: CustomerId(id),
            name: name.into(),
            account: Some(format!("B{id}")),
            contacts: vec![phone(number)],
            ..Customer::default()
        };
        self.sends::<Customers>(&Edit::Put { customer, over: 0 }).unwrap();
    }

    fn links(&self) -> Vec<String> {
        let sql =
            "SELECT how || ' ' || ltrim(customer, '0') FROM call_customer ORDER BY arrived_ms";
        all(&self.db, sql, [], |row| row.get(0)).unwrap()
    }

    fn is_called(&mut self, call: u64, from: &str) {
        self.appends(&Record::Cdr(Box::new(Cdr {
            call: CallId(call),
            direction: Direction::Inbound,
            from: Party { number: from.into(), name: None },
            to: "sales".into(),
            arrived: Millis(call),
            answered: None,
            ended: Millis(call),
            result: CallResult::Abandoned,
            ended_by: Side::Caller,
            cause: Cause::HungUp,
            flow: None,
            queue: None,
            agent: None,
            wait_ms: 0,
            talk_ms: 0,
            hold_ms: 0,
            status: None,
            variables: Vec::new(),
            recording: None,
            redirects: 0,
            node: NodeId(1),
            takeovers: 0,
            trunk: None,
            transfers: 0,
            parties: 0,
            segments: Vec::new(),
            supervisors: Vec::new(),
        })));
    }
}
