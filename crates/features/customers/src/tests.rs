//! Customers through the log's rows and back: what is put is found, what is late is refused, and
//! files of people and spreadsheets come in whole.

use std::path::PathBuf;

use tandem_center::directory::Role;
use tandem_center::numbering::Numbering;
use tandem_center::{AgentId, CustomerId, Index, Millis};
use tandem_cluster::records::Records;
use tandem_protocol::error::ErrorBody;
use tandem_records::{Row, Sink};
use tandem_store::Reader;
use tandem_store::{outcome, record, sheets};

use super::command::{Channel, Contact, Customer, Edit, Reading};
use super::export;
use super::import::{Plan, plan};
use super::rows::{self, Customers, EditCounts, Lookup, Refusal, StoredCustomer};

type EditResult = Result<EditCounts, ErrorBody>;

/// The records of a node, and the log before them.
pub(super) struct Node {
    _folder: tempfile::TempDir,
    numbering: Numbering,
    path: PathBuf,
    records: Records,
    index: Index,
}

impl Node {
    fn new() -> Self {
        let folder = tempfile::tempdir().unwrap();
        let path = folder.path().join("records.sqlite");
        let records = Records::open(&path, Box::new(Sink::new(catalog()))).unwrap();
        Self { _folder: folder, numbering: germany(), path, records, index: 0 }
    }

    pub(super) fn in_china() -> Self {
        let (country, national) = ("86".to_owned(), "0".to_owned());
        let numbering = Numbering { country, national, digits: 11, ..Numbering::default() };
        Self { numbering, ..Self::new() }
    }

    fn edits(&mut self, edit: Edit) -> Option<EditResult> {
        self.index += 1;
        let (at, by) = (Millis(self.index * 1_000), AgentId::parse("ana").unwrap());
        let row = Row::encode(&record::<Customers>(at, Some((by, Role::Agent)), &edit));
        self.records.write(&[(self.index, vec![row])], self.index).unwrap();
        outcome::<Customers>(&self.connection(), self.index).unwrap()
    }

    fn puts(&mut self, customer: Customer, over: Index) -> EditResult {
        self.edits(Edit::Put { customer, over }).unwrap()
    }

    fn connection(&self) -> rusqlite::Connection {
        Reader::new(&self.path).connect().unwrap()
    }

    fn finds(&self, lookup: Lookup) -> Vec<StoredCustomer> {
        rows::find(&self.connection(), &lookup, (0, 100)).unwrap()
    }

    fn names(&self, words: &str) -> Vec<String> {
        let found = self.finds(Lookup::Words(words.to_owned()));
        found.into_iter().map(|stored| stored.customer.name).collect()
    }

    pub(super) fn plans(&self, text: &str) -> Result<Plan, ErrorBody> {
        self.plans_file(text.as_bytes())
    }

    fn plans_file(&self, file: &[u8]) -> Result<Plan, ErrorBody> {
        self.plans_with(file, true)
    }

    /// Also where some rows cannot be taken.
    pub(super) fn plans_whatever(&self, file: &[u8]) -> Result<Plan, ErrorBody> {
        self.plans_with(file, false)
    }

    fn plans_with(&self, file: &[u8], is_whole: bool) -> Result<Plan, ErrorBody> {
        let mut id = self.index * 1_000;
        let next = || {
            id += 1;
            CustomerId(id)
        };
        let mut file = tandem_sheets::Import::of(file);
        let plan = plan(&self.connection(), &mut file, &self.numbering, &[], next);
        if is_whole {
            file.require_valid()?;
        }
        Ok(file.finish_query(plan).unwrap()?.0)
    }

    /// Who is to be written, and how many are as the file says.
    fn compares(&self, file: &[u8]) -> (Vec<(Customer, Index)>, u32) {
        let plan = self.plans_file(file).unwrap();
        (plan.customers, plan.unchanged)
    }

    /// In parts of two customers.
    pub(super) fn imports(&mut self, plan: Plan) -> EditResult {
        let parts: Vec<_> = plan.customers.chunks(2).map(<[_]>::to_vec).collect();
        let count = parts.len() as u32;
        for (part, customers) in (0..).zip(parts) {
            assert_eq!(
                self.edits(Edit::Stage { import: 5, part, customers }),
                Some(Ok(EditCounts::default()))
            );
        }
        self.edits(Edit::Import { import: 5, parts: count }).unwrap()
    }
}

fn germany() -> Numbering {
    let (country, national) = ("49".to_owned(), "0".to_owned());
    Numbering { country, national, ..Numbering::default() }
}

fn customer(id: u64, name: &str) -> Customer {
    Customer { id: CustomerId(id), name: name.to_owned(), ..Customer::default() }
}

pub(super) fn phone(number: &str) -> Contact {
    Contact { channel: Channel::Phone, address: number.to_owned() }
}

const ADDED: EditResult = Ok(EditCounts { added: 1, changed: 0 });
const CHANGED: EditResult = Ok(EditCounts { added: 0, changed: 1 });

#[test]
fn of_two_desks_that_edit_one_version_the_second_is_told() {
    let mut node = Node::new();
    let late = Err(Refusal::ChangedMeanwhile(CustomerId(1)).into());
    assert_eq!(node.puts(customer(1, "Alice"), 0), ADDED);
    assert_eq!(node.puts(customer(1, "Alice Smith"), 1), CHANGED);
    assert_eq!(node.puts(customer(1, "Alice Jones"), 1), late);
    assert_eq!(node.puts(customer(1, "Another"), 0), late, "the id is taken");
    let found = node.finds(Lookup::Id(CustomerId(1))).pop().unwrap();
    assert_eq!((found.customer.name.as_str(), found.version), ("Alice Smith", 2));
    assert_eq!((found.changed, found.by.as_str()), (Millis(2_000), "ana"));
    assert_eq!(node.edits(Edit::Remove { customer: CustomerId(1), over: 1 }), Some(late));
    let removed = node.edits(Edit::Remove { customer: CustomerId(1), over: 2 });
    assert_eq!(removed, Some(Ok(EditCounts::default())));
    assert_eq!((node.finds(Lookup::All), node.names("alice")), (vec![], vec![]));
}

#[test]
fn an_account_has_one_customer() {
    let mut node = Node::new();
    let with = |id, name, account: &str| Customer {
        account: Some(account.to_owned()),
        ..customer(id, name)
    };
    assert_eq!(node.puts(with(1, "Alice", "42"), 0), ADDED);
    assert_eq!(
        node.puts(with(2, "Bob", "42"), 0),
        Err(Refusal::AccountTaken(CustomerId(1)).into())
    );
    assert_eq!(node.puts(with(1, "Alice", "43"), 1), CHANGED);
    assert_eq!(node.puts(with(2, "Bob", "42"), 0), ADDED);
    assert_eq!(node.finds(Lookup::Account("42".into()))[0].customer.name, "Bob");
}

#[test]
fn a_customer_is_found_by_number_and_by_parts_of_words() {
    let mut node = Node::new();
    let alice = Customer {
        contacts: vec![phone("+49301"), phone("+49302")],
        address: Some("Lindenstraße 7\n10969 Berlin".to_owned()),
        account: Some("K-1001".to_owned()),
        ..customer(1, "Alice Müller")
    };
    node.puts(alice.clone(), 0).unwrap();
    node.puts(Customer { contacts: vec![phone("+49302")], ..customer(2, "王小明") }, 0).unwrap();
    assert_eq!(node.finds(Lookup::Number("+49301".into()))[0].customer, alice);
    assert_eq!(node.finds(Lookup::Number("+49302".into())).len(), 2);
    for part in ["müll", "MÜLLER", "lic lin", "1096", "k-100", "a", "ße", "mü berlin 7"] {
        assert_eq!(node.names(part), ["Alice Müller"], "{part}");
    }
    for part in ["王", "小明", "明", "王小明"] {
        assert_eq!(node.names(part), ["王小明"], "{part}");
    }
    for part in ["müller wang", "alicemü", "x", "", "\"", "* OR a"] {
        assert_eq!(node.names(part), [""; 0], "{part}");
    }
    node.puts(Customer { name: "Alice Schmidt".to_owned(), ..alice }, 1).unwrap();
    assert_eq!((node.names("müller").len(), node.names("schmidt").len()), (0, 1));
}

#[test]
fn an_import_is_put_as_a_whole_or_not_at_all() {
    let mut node = Node::new();
    node.puts(Customer { account: Some("1".to_owned()), ..customer(1, "Alice") }, 0).unwrap();
    let text = "account,name,phone,Birthday\n2,Bob,030 1234567,1 May\n1,Alice Smith,,\n3,Cy,,\n";
    let plan = node.plans(text).unwrap();
    // Somebody edits one of them before it is put.
    node.puts(customer(1, "Alice"), 1).unwrap();
    let refused = node.imports(plan);
    assert_eq!(refused, Err(Refusal::ChangedMeanwhile(CustomerId(1)).into()));
    assert_eq!((node.finds(Lookup::All).len(), node.names("bob").len()), (1, 0));
    node.puts(Customer { account: Some("1".to_owned()), ..customer(1, "Alice") }, 2).unwrap();
    let plan = node.plans(text).unwrap();
    assert_eq!(node.imports(plan), Ok(EditCounts { added: 2, changed: 1 }));
    assert_eq!(node.names("smith"), ["Alice Smith"]);
    let bob = node.finds(Lookup::Number("+49301234567".into())).pop().unwrap().customer;
    assert_eq!((bob.name.as_str(), bob.fields["Birthday"].as_str()), ("Bob", "1 May"));
    assert_eq!(node.compares(text.as_bytes()), (vec![], 3));
    // A part is missing: its node died, and another would complete it.
    let lost = node.edits(Edit::Import { import: 9, parts: 1 });
    assert_eq!(lost, Some(Err(Refusal::Incomplete.into())));
}

#[test]
fn what_a_file_does_not_say_stays_as_it_is() {
    let mut node = Node::new();
    let mail = Contact { channel: Channel::Email, address: "a@b".to_owned() };
    let alice = Customer {
        account: Some("1".to_owned()),
        contacts: vec![phone("+49301234567"), mail.clone()],
        note: Some("kind".to_owned()),
        ..customer(1, "Alice")
    };
    node.puts(alice.clone(), 0).unwrap();
    let plan =
        node.plans("账号;姓名;电话;Phone 2\n1;Alice;030 7654321;\"030 1; 030 2\"\n").unwrap();
    let contacts =
        vec![phone("+49307654321"), phone("0301"), phone("0302"), phone("+49301234567"), mail];
    assert_eq!(plan.customers, [(Customer { contacts, ..alice }, 1)]);
}

#[test]
fn neither_an_empty_cell_nor_a_missing_one_clears_a_value() {
    let mut node = Node::new();
    let mail = Contact { channel: Channel::Email, address: "a@b".to_owned() };
    let alice = Customer {
        account: Some("1".to_owned()),
        contacts: vec![phone("+49301234567"), mail],
        address: Some("1 Road\nBerlin".to_owned()),
        class: Some("gold".to_owned()),
        fields: [("Company".to_owned(), "Kites".to_owned()), ("Boat".to_owned(), "red".to_owned())]
            .into(),
        note: Some("kind\ncalls late".to_owned()),
        ..customer(1, "Alice Smith")
    };
    node.puts(alice, 0).unwrap();
    for file in [
        "account,name,phone,note\n1,Alice Smith\n",
        "account,name,phone,email,address,class,note,Boat,Company\n1,,,,, ,,,\n",
        "account,name,phone,email\n,Alice Smith,030 1234567,\n",
        "id,account,name,phone,email,note,other fields\n0000000000000001,,,,,,\"{\"\"Boat\"\":\"\"\"\"}\"\n",
        "account,name,Company\n1,,Kites\n",
        "account,name,note\n1,,kind\n",
        "account,First Name,Last Name\n1,,Smith\n",
        "account,name,Home Street,Home City\n1,Alice Smith,,Berlin\n",
    ] {
        assert_eq!(node.compares(file.as_bytes()), (vec![], 1), "{file}");
    }
    let moved = "account,First Name,Middle Name,Last Name,Home Street,Home City\n1,Alice,,Jones,2 Lane,Bonn\n";
    let (changed, _) = node.plans(moved).unwrap().customers.remove(0);
    assert_eq!((&*changed.name, changed.address.as_deref()), ("Alice Jones", Some("2 Lane\nBonn")));
}

#[test]
fn a_second_import_prefers_its_new_number_and_keeps_the_old_one() {
    let mut node = Node::new();
    let head = "name,account,phone,email,note\nIda Kern,71,";
    let first = format!("{head}+493055500071,ida@kites.example,prefers mornings\n");
    let again = format!("{head}+493055500072,,\n");
    assert_eq!(node.imports(node.plans(&first).unwrap()), ADDED);
    let plan = node.plans(&again).unwrap();
    let shown = plan.first[0].customer.clone();
    assert_eq!(node.imports(plan), CHANGED);
    let ida = node.finds(Lookup::All).remove(0).customer;
    let contacts = Vec::from_iter(ida.contacts.iter().map(|contact| &*contact.address));
    assert_eq!(contacts, ["+493055500072", "+493055500071", "ida@kites.example"]);
    assert_eq!((ida.note.as_deref(), &ida), (Some("prefers mornings"), &shown));
    assert_eq!(node.compares(again.as_bytes()), (vec![], 1));
}

/// Whose fields are called like what a customer has anyway, and who says what others write for nothing.
fn named_like_columns() -> Customer {
    let names = [
        "id",
        "ID",
        "name",
        "Account",
        "phone",
        "Phone 2",
        "E-Mail",
        "手机",
        "First Name",
        "displayname",
        "class",
        "phone code",
        "Phone-Code",
        "Company",
        "Home",
        "Business",
        "Business City",
        "address1",
        "Sensitivity",
        "other fields",
        "not imported because",
        "born",
        "E-mail Type",
        "total",
    ];
    let wechat = |address: &str| Contact { channel: Channel::Wechat, address: address.to_owned() };
    Customer {
        account: Some("0".to_owned()),
        contacts: vec![wechat("none"), wechat("a|b")],
        note: Some("two\r\nlines, _x0041_ and 王小明".to_owned()),
        fields: names.map(|name| (name.to_owned(), "Normal".to_owned())).into(),
        ..customer(9, "Total")
    }
}

#[test]
fn an_export_comes_back_as_it_was() {
    let mut node = Node::new();
    let alice = Customer {
        account: Some("=1+1".to_owned()),
        contacts: vec![phone("+49301234567"), phone("+49307654321")],
        address: Some("1 Road, \"East\"\nTown".to_owned()),
        note: Some("'quoted' ;=2+2;\n-x; '@y".to_owned()),
        fields: [("Born".to_owned(), "-5".to_owned()), ("=x".to_owned(), "1".to_owned())].into(),
        ..customer(1, "Alice")
    };
    node.puts(alice.clone(), 0).unwrap();
    // More names of fields than columns.
    let mut odd = customer(2, "Bob");
    for id in 2..8 {
        odd.fields = (0..30).map(|field| (format!("field {id} {field}"), "y".to_owned())).collect();
        node.puts(Customer { id: CustomerId(id), ..odd.clone() }, 0).unwrap();
    }
    node.puts(named_like_columns(), 0).unwrap();
    let all = node.finds(Lookup::All);
    let db = Reader::new(&node.path).connect().unwrap();
    let table = sheets::read_all(&db, export::CustomerExport::new(Vec::new()), 2).unwrap();
    let file = String::from_utf8(table.file(sheets::Format::Csv).unwrap()).unwrap();
    assert!(file.contains("'=1+1") && file.contains("'+49301234567; '+49307654321"), "{file}");
    assert!(file.contains("'quoted' ;'=2+2;\n'-x; ''@y"), "{file}");
    let workbook = table.file(sheets::Format::Xlsx).unwrap();
    let mut opened = calamine::open_workbook_auto_from_rs(std::io::Cursor::new(&workbook)).unwrap();
    let sheet = calamine::Reader::worksheet_range(&mut opened, "Customers").unwrap();
    let cells = Vec::from_iter(sheet.cells().map(|(_, _, cell)| cell.to_string()));
    for text in ["'=1+1", "+49301234567; +49307654321"] {
        assert!(cells.iter().any(|cell| cell == text), "{text}");
    }
    for file in [file.into_bytes(), workbook] {
        assert_eq!(node.compares(&file), (vec![], 8));
        // Into another cluster, under the same ids.
        let restored = Node::new().plans_file(&file).unwrap().customers;
        let were: Vec<_> = all.iter().map(|stored| (stored.customer.clone(), 0)).collect();
        assert_eq!(restored, were);
    }
}

#[test]
fn what_is_wrong_in_a_file_is_told_with_its_place() {
    let mut node = Node::new();
    let error_of = |node: &Node, text: &str| node.plans(text).unwrap_err().message;
    let text = "name,phone,email\nAlice,4.93E+10,a@b\n,030 1,\nBob,,bob\nCy,,,x\n";
    let lines = [
        "line 2, column 2: \"4.93E+10\" is no telephone number",
        "line 3, column 1: a customer needs a name",
        "line 4, column 3: \"bob\" is no e-mail address",
        "line 5: it has more cells (4) than there are headings (3); put text with a separator in quotes",
    ];
    assert_eq!(error_of(&node, text), lines.join("\n"));
    assert_eq!(
        error_of(&node, "account,name\n1,Alice\n1,Bob\n"),
        "line 3: the customer of line 2 again"
    );
    let nameless = "the file needs the headings name (姓名); found: \"phone\"";
    assert_eq!(error_of(&node, "phone\n1\n"), nameless);
    assert_eq!(
        error_of(&node, "name,Name\na,b\n"),
        "line 1: two columns are called \"Name\", or mean the same"
    );
    assert!(error_of(&node, "name\n\"x\n").starts_with("line 2, column 1: the quote"));
    assert_eq!(error_of(&node, ""), "the file has no rows, or only in hidden or skipped sheets");
    assert!(
        error_of(&node, &format!("name{}\n", ",".repeat(300))).contains("more than 256 columns")
    );
    // A spreadsheet took an id for a number: nobody is added a second time.
    let mixed = "id,name\n17,Alice\n5f0c3a9be2d14477,Bob\n";
    assert!(error_of(&node, mixed).starts_with("line 2, column 1: "));
    for id in [1, 2] {
        let account = Some(id.to_string());
        node.puts(Customer { account, ..customer(id, "Alice") }, 0).unwrap();
    }
    let taken = error_of(&node, "id,account,name\n0000000000000001,2,Alice\n");
    let reason = "customer 0000000000000002 has this account number already";
    assert_eq!(taken, format!("line 2, column 2: {reason}"));
}

#[test]
fn who_reads_is_written_down() {
    let mut node = Node::new();
    let read = |how, question: &str| Edit::Read { how, question: question.to_owned() };
    node.edits(read(Reading::Search, "smith"));
    node.edits(read(Reading::Look, "0000000000000001"));
    node.edits(read(Reading::Export, ""));
    let connection = node.connection();
    let mut rows =
        connection.prepare("SELECT agent, what, customer, question FROM customer_access").unwrap();
    let read = |row: &rusqlite::Row<'_>| Ok((row.get(0)?, row.get(1)?, row.get(2)?, row.get(3)?));
    type Entry = (String, String, Option<String>, Option<String>);
    let rows: Vec<Entry> = rows.query_map([], read).unwrap().collect::<Result<_, _>>().unwrap();
    let entry = |what: &str, customer: Option<&str>, question: Option<&str>| {
        let own = |text: Option<&str>| text.map(str::to_owned);
        ("ana".to_owned(), what.to_owned(), own(customer), own(question))
    };
    let searched = entry("searched", None, Some("smith"));
    let looked = entry("looked", Some("0000000000000001"), None);
    assert_eq!(rows, [searched, looked, entry("exported", None, None)]);
}

#[test]
fn books_are_refused_and_so_are_more_short_customers_than_a_part_has() {
    let mut node = Node::new();
    let short =
        |id| Customer { id: CustomerId(id), name: "Alice".to_owned(), ..Customer::default() };
    let customers = (0..10_000).map(|id| (short(id), 0)).collect();
    for edit in [
        Edit::Put { customer: Customer { note: Some("x".repeat(16 << 10)), ..short(1) }, over: 0 },
        Edit::Stage { import: 1, part: 0, customers },
        Edit::Read { how: Reading::Search, question: "x".repeat(513) },
    ] {
        assert_eq!(node.edits(edit).unwrap().unwrap_err().status(), 413);
    }
}

/// This feature, and those that it reads.
pub(crate) fn catalog() -> tandem_store::Catalog {
    tandem_store::Catalog::of(&[&Customers])
}

#[test]
fn customers_from_before_the_trigram_index_are_added_to_it() {
    let mut node = Node::new();
    node.puts(Customer { name: "Wi-Fi Shop".into(), ..Customer::default() }, 0).unwrap();
    let db = rusqlite::Connection::open(&node.path).unwrap();
    db.execute_batch("DROP TABLE tandem_customer_text").unwrap();
    for _ in 0..2 {
        catalog().create_tables(&db).unwrap();
        assert_eq!(node.names("wifi"), ["Wi-Fi Shop"]);
    }
}
