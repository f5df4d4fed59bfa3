//! The import as a job: what readers see between its steps, and what becomes of edits that are made meanwhile.

use std::collections::BTreeSet;

use rusqlite::Connection;
use tandem_center::directory::DialPlan;
use tandem_center::directory::Role;
use tandem_center::numbering::Numbering;
use tandem_center::{AgentId, CustomerId, Index, Millis, Record};
use tandem_cluster::records::Records;
use tandem_protocol::error::ErrorBody;
use tandem_records::{Row, Sink};
use tandem_sheets::Import;
use tandem_store::jobs::{self, JobCommand, JobState, JobView, Jobs, NewJob};
use tandem_store::{Catalog, Rules, all, outcome, record};

use crate::command::{Customer, Edit};
use crate::customer_data::{CustomerData, CustomerDataCommand};
use crate::import::plan;
use crate::import_job::CustomerImport;
use crate::rows::{self, Customers, EditCounts, Lookup, Refusal, SortBy, StoredCustomer};

/// Three steps prepare them, one publishes, and three move them.
const COUNT: usize = 250;

#[test]
fn readers_see_nothing_and_then_everything() {
    let mut node = Node::with_alice();
    let before = node.sees();
    let id = node.imports();
    let mut seen = Vec::new();
    while node.job(id).state == JobState::Running {
        node.steps(1);
        seen.push(node.sees());
    }
    let after = node.sees();
    assert_eq!(seen, [vec![before; 3], vec![after.clone(); 4]].concat());
    let counts: Vec<usize> = after.iter().map(Vec::len).collect();
    assert_eq!(counts, [COUNT, COUNT, 3, 1, 1, 1, 0, COUNT, 3, 3, 1]);
    assert_eq!(after[0].iter().map(|of| of.version).collect::<BTreeSet<_>>().len(), 1);
    assert_eq!(node.job(id).result.unwrap()["added"], COUNT - 1);
    assert_eq!((node.leftovers(), node.imported()), (0, vec![("done".to_owned(), 249, 1)]));
}

#[test]
fn new_customers_are_indexed_once_from_version_7_and_still_appear_together() {
    // The version may also rise during the import.
    for (steps_in_6, indexed_twice) in [(0, 1), (1, 100), (3, COUNT as i64)] {
        let mut node = Node::with_alice();
        let before = node.sees();
        node.appends(&Record::Agreed { version: 6 });
        let id = node.imports();
        node.steps(steps_in_6);
        node.appends(&Record::Agreed { version: 7 });
        node.steps(3 - steps_in_6);
        let misspelt = |node: &Node| {
            crate::search::matches(&node.db, &DialPlan::default(), "person249", 5).unwrap().len()
        };
        assert_eq!((node.sees(), misspelt(&node)), (before, 0));
        assert_eq!(node.count("pending_words"), indexed_twice);
        node.steps(1);
        let published = node.sees();
        assert_eq!((published[6].len(), published[7].len()), (0, COUNT));
        while node.job(id).state == JobState::Running {
            node.steps(1);
            assert_eq!(node.sees(), published);
        }
        assert_eq!((node.count("words"), node.leftovers(), misspelt(&node)), (COUNT as i64, 0, 1));
    }
}

#[test]
fn one_command_prepares_or_moves_several_parts_and_a_cancellation_removes_their_words() {
    let mut node = Node::with_alice();
    let before = node.sees();
    for version in [6, 7] {
        node.appends(&Record::Agreed { version });
    }
    let does = |node: &mut Node, id, count| {
        let steps = JobCommand::steps(&jobs::read(&node.db, id).unwrap().unwrap(), count);
        node.sends::<Jobs>(&steps).unwrap();
        node.job(id).done
    };
    let id = node.imports();
    assert_eq!((does(&mut node, id, 2), node.count("words")), (200, 200));
    node.sends::<Jobs>(&JobCommand::Cancel { job: id }).unwrap();
    node.steps(100);
    assert_eq!((node.count("words"), node.leftovers(), node.sees()), (1, 0, before));

    let id = node.imports();
    assert_eq!([8, 8, 2, 8].map(|count| does(&mut node, id, count)), [250, 250, 450, 500]);
    let seen = node.sees();
    assert_eq!((node.job(id).state, seen[7].len()), (JobState::Done, COUNT));
    let older = seen[7].iter().rev().filter(|stored| stored.number < 99);
    assert_eq!(seen[9], Vec::from_iter(older.take(3).cloned()));
}

#[test]
fn new_ids_rise_in_the_order_of_the_file_and_given_ones_stay() {
    let file = "id,name\n,Bob\n0000000000000005,Carol\n,Dan\n0000000000000001,Alicia\n,Eve\n";
    let (node, mut ids) = (Node::with_alice(), [9, 3, 7].map(CustomerId).into_iter());
    let file = &mut Import::of(file);
    let plan = plan(&node.db, file, &Numbering::default(), &[], || ids.next().unwrap()).unwrap();
    let made = Vec::from_iter(plan.customers.iter().map(|(of, _)| (of.id.0, &*of.name)));
    assert_eq!(made, [(1, "Alicia"), (3, "Bob"), (5, "Carol"), (7, "Dan"), (9, "Eve")]);
}

/// A free page with words could become the end of another row while a purge runs, which would then miss it.
#[test]
fn the_end_of_an_import_overwrites_its_index() {
    let mut node = Node::with_alice();
    node.appends(&Record::Agreed { version: 6 });
    let id = node.imports();
    node.steps(6);
    let words = "WITH RECURSIVE n(i) AS (SELECT 1000 UNION ALL SELECT i + 1 FROM n WHERE i < 3000)
                 INSERT INTO customer_pending_words (rowid, tokens) SELECT i, hex(randomblob(500)) FROM n;
                 PRAGMA wal_checkpoint(TRUNCATE);";
    node.db.execute_batch(words).unwrap();
    let number = |node: &Node, query, column| -> i64 {
        node.db.query_row(query, [], |row| row.get(column)).unwrap()
    };
    let page_bytes = "SELECT v FROM customer_words_config WHERE k = 'pgsz'";
    assert_eq!(number(&node, page_bytes, 0), 1_000, "small pages keep merges short");
    node.steps(1);
    assert_eq!((node.job(id).state, node.leftovers()), (JobState::Done, 0));
    let (written, freed) =
        (number(&node, "PRAGMA wal_checkpoint", 1), number(&node, "PRAGMA freelist_count", 0));
    assert!(freed > 400 && written >= freed, "{written} pages written, {freed} freed");
}

#[test]
fn a_cancelled_import_leaves_nothing() {
    let mut node = Node::with_alice();
    let (before, id) = (node.sees(), node.imports());
    node.steps(3);
    node.sends::<Jobs>(&JobCommand::Cancel { job: id }).unwrap();
    node.steps(100);
    assert_eq!((node.job(id).state, node.leftovers()), (JobState::Cancelled, 0));
    assert_eq!(node.sees(), before);
}

#[test]
fn an_edit_before_the_publication_stays_and_the_import_fails() {
    let bob = Customer { account: Some("K7".to_owned()), ..named(2, "Bob") };
    let edits = [
        (
            Edit::Put { customer: named(1, "Alice Jones"), over: 3 },
            Refusal::ChangedMeanwhile(CustomerId(1)),
        ),
        (
            Edit::Remove { customer: CustomerId(1), over: 3 },
            Refusal::ChangedMeanwhile(CustomerId(1)),
        ),
        (Edit::Put { customer: bob, over: 0 }, Refusal::AccountTaken(CustomerId(2))),
    ];
    // Before and after the import has prepared that customer.
    for ((edit, refusal), steps) in edits.iter().flat_map(|edit| [(edit, 0), (edit, 3)]) {
        let mut node = Node::with_alice();
        let id = node.imports();
        node.steps(steps);
        node.sends::<Customers>(edit).unwrap();
        let edited = node.sees();
        node.steps(100);
        let job = node.job(id);
        assert_eq!((job.state, job.error), (JobState::Failed, Some((*refusal).into())));
        assert_eq!((node.sees(), node.leftovers(), node.imported().len()), (edited, 0, 1));
    }
}

#[test]
fn edits_of_other_customers_and_edits_after_the_publication_are_kept_with_the_import() {
    let mut node = Node::with_alice();
    let id = node.imports();
    node.steps(1);
    node.sends::<Customers>(&Edit::Put { customer: named(2, "Bob"), over: 0 }).unwrap();
    node.steps(3);
    let [edited, removed, holder] = ["K247", "K248", "K249"]
        .map(|account| node.finds(Lookup::Account(account.into())).remove(0));
    let customer = Customer { name: "Carol".to_owned(), ..edited.customer };
    let changed = node.sends::<Customers>(&Edit::Put { customer, over: edited.version });
    assert_eq!(changed, Ok(EditCounts { added: 0, changed: 1 }));
    let remove = Edit::Remove { customer: removed.customer.id, over: removed.version };
    node.sends::<Customers>(&remove).unwrap();
    let taker = Customer { account: Some("K249".to_owned()), ..named(3, "Dan") };
    let refused = node.sends::<Customers>(&Edit::Put { customer: taker, over: 0 });
    assert_eq!(refused, Err(Refusal::AccountTaken(holder.customer.id).into()));
    let stale = node.sends::<Customers>(&Edit::Put { customer: named(1, "Alice"), over: 3 });
    assert_eq!(stale, Err(Refusal::ChangedMeanwhile(CustomerId(1)).into()));

    let edited = node.sees();
    node.steps(100);
    assert_eq!((node.job(id).state, node.sees()), (JobState::Done, edited));
    let found = ["bob", "carol", "person"].map(|word| node.finds(Lookup::Words(word.into())).len());
    assert_eq!(found, [1, 1, COUNT - 2]);
}

#[test]
fn a_merged_duplicate_is_found_by_its_account_number_and_no_import_brings_it_back() {
    let mut node = Node::with_alice();
    let phone = |number| vec![crate::tests::phone(number)];
    // The second is merged into the third, and the third into Alice.
    let second = Customer { account: Some("K2".into()), ..named(2, "A. Smith") };
    let third = Customer { contacts: phone("+4930999999"), ..named(3, "Ally") };
    for customer in [second, third] {
        node.sends::<Customers>(&Edit::Put { customer, over: 0 }).unwrap();
    }
    for ids in [[3, 2], [1, 3]] {
        let [stays, duplicate] = ids.map(|id| node.finds(Lookup::Id(CustomerId(id))).remove(0));
        let merge = CustomerDataCommand::Merge {
            duplicate: (duplicate.customer.id, duplicate.version),
            customer: crate::merge::merged(stays.customer, duplicate.customer, &[]).into(),
            version: stays.version,
        };
        node.sends::<CustomerData>(&merge).unwrap();
    }
    let alice = node.finds(Lookup::All);
    assert_eq!((alice.len(), &node.finds(Lookup::Account("K2".into()))), (1, &alice));
    let by_name = crate::search::matches(&node.db, &DialPlan::default(), "ally", 5).unwrap();
    assert_eq!(by_name, [alice[0].number]);
    for file in [
        "account,name\nK2,A. Smith\nK0,Alice\n",
        "name,phone\nAlly,+4930999999\nAlice,+4930123456\n",
        "name,phone\nAlice,+4930123456\nAlly,+4930999999\n",
        "id,name\n0000000000000001,Alice\n0000000000000002,A. Smith\n",
        // The number that the merge added stays.
        "account,name,phone\nK2,A. Smith,\nK0,Alice,+4930123456\n",
        "id,name,phone\n0000000000000001,Alice,+4930123456\n0000000000000003,Ally,+4930999999\n",
    ] {
        let plan =
            plan(&node.db, &mut Import::of(file), &Numbering::default(), &[], || CustomerId(9));
        let plan = plan.unwrap();
        assert_eq!(plan.refused, 0);
        assert_eq!((plan.customers, plan.unchanged, plan.merged), (Vec::new(), 1, 1), "{file}");
    }
    let remove = Edit::Remove { customer: CustomerId(1), over: alice[0].version };
    node.sends::<Customers>(&remove).unwrap();
    assert_eq!(crate::aliases::of(&node.db, CustomerId(1)).unwrap(), []);
}

#[test]
fn a_repeated_row_is_reported_only_if_its_other_cells_are_lost() {
    let file =
        "name,phone,note\nBob,+4930111111,gold\nBob,+49 30 111111,gold \nBob,+4930111111,moved\n";
    let node = Node::with_alice();
    let plan = plan(&node.db, &mut Import::of(file), &Numbering::default(), &[], || CustomerId(9));
    let plan = plan.unwrap();
    assert_eq!(plan.refused, 0);
    assert_eq!((plan.customers.len(), plan.unchanged, plan.repeated), (1, 2, vec![4]));
    assert_eq!(plan.customers[0].0.note.as_deref(), Some("gold"));
}

fn named(id: u64, name: &str) -> Customer {
    Customer { id: CustomerId(id), name: name.to_owned(), ..Customer::default() }
}

pub(crate) struct Node {
    pub(crate) db: Connection,
    records: Records,
    index: Index,
    _folder: tempfile::TempDir,
}

impl Node {
    /// Her version is 3, and the import gives her another name and number.
    pub(crate) fn with_alice() -> Self {
        let _folder = tempfile::tempdir().unwrap();
        let path = _folder.path().join("records.sqlite");
        let records =
            Records::open(&path, Box::new(Sink::new(Catalog::of(&[&Customers])))).unwrap();
        let mut node = Self { db: Connection::open(&path).unwrap(), records, index: 0, _folder };
        node.appends(&Record::Agreed { version: 4 });
        node.appends(&Record::Agreed { version: 5 });
        let (account, contacts) = (Some("K0".to_owned()), vec![crate::tests::phone("+4930123456")]);
        let customer = Customer { account, contacts, ..named(1, "Alice") };
        node.sends::<Customers>(&Edit::Put { customer, over: 0 }).unwrap();
        node
    }

    pub(crate) fn appends(&mut self, record: &Record) {
        self.index += 1;
        self.records.write(&[(self.index, vec![Row::encode(record)])], self.index).unwrap();
    }

    pub(crate) fn sends<R: Rules>(&mut self, command: &R::Command) -> Result<R::Output, ErrorBody> {
        let sue = (AgentId::parse("sue").unwrap(), Role::Supervisor);
        self.appends(&record::<R>(Millis(self.index), Some(sue), command));
        outcome::<R>(&self.db, self.index).unwrap().unwrap()
    }

    pub(crate) fn imports(&mut self) -> i64 {
        let rows: String = (0..COUNT).map(|n| format!("K{n},Person {n},+493055{n:04}\n")).collect();
        let (file, mut ids) = (format!("account,name,phone\n{rows}"), (1_000..).map(CustomerId));
        let file = &mut Import::of(&file);
        let plan = plan(&self.db, file, &Numbering::default(), &[], || ids.next().unwrap());
        let plan = plan.unwrap();
        assert_eq!(plan.refused, 0);
        let (parts, total, cursor) = CustomerImport::input(&plan);
        let job = NewJob::of::<CustomerImport>("", total, &cursor);
        let commands = JobCommand::whole(job, -(self.index as i64), &parts);
        commands.iter().map(|command| self.sends::<Jobs>(command).unwrap()).fold(0, i64::max)
    }

    pub(crate) fn steps(&mut self, count: usize) {
        for _ in 0..count {
            let Some(step) = jobs::next_step(&self.db).unwrap() else { return };
            self.sends::<Jobs>(&step).unwrap();
        }
    }

    fn job(&self, id: i64) -> JobView {
        jobs::read(&self.db, id).unwrap().unwrap().view
    }

    pub(crate) fn finds(&self, lookup: Lookup) -> Vec<StoredCustomer> {
        rows::find(&self.db, &lookup, (0, 1_000)).unwrap()
    }

    /// The answers to every kind of query.
    fn sees(&self) -> Vec<Vec<StoredCustomer>> {
        let list = |lookup, order, page| rows::list(&self.db, &lookup, order, page).unwrap();
        let (text, normal) = ("550249".to_owned(), String::new());
        vec![
            self.finds(Lookup::All),
            list(Lookup::All, SortBy::Name, (0, 1_000)),
            list(Lookup::All, SortBy::Newest, (0, 3)),
            self.finds(Lookup::Account("K249".into())),
            self.finds(Lookup::Number("+4930123456".into())),
            self.finds(Lookup::Number("+4930550000".into())),
            self.finds(Lookup::Words("alice".into())),
            self.finds(Lookup::Words("person".into())),
            list(Lookup::Words("person".into()), SortBy::Added, (99, 3)),
            list(Lookup::Words("person".into()), SortBy::Newest, (99, 3)),
            self.finds(Lookup::Digits { last: text.clone(), text, normal }),
        ]
    }

    fn count(&self, table: &str) -> i64 {
        let text = format!("SELECT count(*) FROM customer_{table}");
        self.db.query_row(&text, [], |row| row.get(0)).unwrap()
    }

    fn leftovers(&self) -> i64 {
        let tables = ["import", "pending", "pending_contact", "pending_words"];
        tables.map(|table| self.count(table)).iter().sum()
    }

    /// What the access log says about imports.
    fn imported(&self) -> Vec<(String, i64, i64)> {
        let text = "SELECT came_to, added, changed FROM customer_access WHERE what = 'imported'";
        all(&self.db, text, [], |row| row.try_into()).unwrap()
    }
}
