//! A shop without a cluster: one node's records, and a clock that stands until it is moved.

mod import;
mod orders;
mod personal_data;
mod value;

use rusqlite::Connection;
use serde_json::{Value, json};
use tandem_center::directory::Role;
use tandem_center::{AgentId, CustomerId, Directory, Millis, Record};
use tandem_cluster::records::Records;
use tandem_protocol::error::ErrorBody;
use tandem_records::{Row, Sink};
use tandem_settings::config::Config;
use tandem_store::deadlines::Deadlines;
use tandem_store::{Catalog, Data as _, Rules, all, of_json, outcome, record};
use tandem_work_orders::Orders;
use tandem_work_orders::command::OrderCommand;
use tandem_work_orders::order::WorkOrder;
use tandem_work_orders::setup::Setup;

use crate::Sales;
use crate::command::SalesCommand;
use crate::order::SalesOrder;

const DAY: i64 = 86_400_000;

fn catalog() -> Catalog {
    Catalog::of(&[
        &tandem_customers::rows::Customers,
        &Orders,
        &tandem_conversations::Conversations::WITHOUT_ADAPTERS,
        &Sales,
    ])
}

/// The stable name of an error.
fn reason<T: std::fmt::Debug>(result: Result<T, ErrorBody>) -> String {
    let error = json!(result.unwrap_err());
    error["reason"]["code"].as_str().unwrap_or_else(|| panic!("{error}")).replace('-', "_")
}

struct Shop {
    now: i64,
    db: Connection,
    index: u64,
    records: Records,
    _folder: tempfile::TempDir,
}

impl Shop {
    /// Tea costs 12.50, and a kettle 200.00.
    fn new() -> Self {
        Self::with(catalog(), tandem_center::version::NEWEST)
    }

    fn with(catalog: Catalog, version: u8) -> Self {
        let folder = tempfile::tempdir().unwrap();
        let path = folder.path().join("records.sqlite");
        let records = Records::open(&path, Box::new(Sink::new(catalog))).unwrap();
        let db = Connection::open(&path).unwrap();
        let mut shop = Self { now: 1_790_000_000_000, db, index: 0, records, _folder: folder };
        shop.write(&Record::Agreed { version });
        shop.product("tea", json!({ "name": "Tea", "category": "Drinks", "price": 1_250 }))
            .unwrap();
        shop.product("kettle", json!({ "name": "Kettle", "price": 20_000 })).unwrap();
        shop
    }

    fn write(&mut self, record: &Record) {
        self.index += 1;
        self.records.write(&[(self.index, vec![Row::encode(record)])], self.index).unwrap();
    }

    /// Without a name, a node runs it.
    fn run<S: Rules>(&mut self, who: &str, command: &S::Command) -> Result<S::Output, ErrorBody> {
        let role = match who {
            "ana" => Role::Agent,
            "sue" => Role::Supervisor,
            "admin" => Role::Administrator,
            _ => Role::Handler,
        };
        let by = AgentId::parse(who).ok().map(|id| (id, role));
        self.write(&record::<S>(Millis(self.now as u64), by, command));
        outcome::<S>(&self.db, self.index).unwrap().unwrap()
    }

    fn command(&mut self, who: &str, command: Value) -> Result<Option<i64>, ErrorBody> {
        self.run::<Sales>(who, &serde_json::from_value::<SalesCommand>(command).unwrap())
    }

    fn configure(&mut self, text: &str) {
        let config = Config::parse(text, "test.toml".as_ref()).unwrap_or_else(|of| panic!("{of}"));
        let (setup, seen) =
            (Box::new(Setup::of(&config, &Directory::default())), self.index as i64);
        self.run::<Orders>("", &OrderCommand::SetUp { setup, seen }).unwrap();
    }

    fn wait(&mut self, days: i64) {
        self.now += days * DAY;
        self.run::<Deadlines>("", &()).unwrap();
    }

    fn product(&mut self, id: &str, product: Value) -> Result<Option<i64>, ErrorBody> {
        self.command("sue", json!({ "put-product": { "id": id, "product": product } }))
    }

    fn place(&mut self, who: &str, order: Value) -> Result<i64, ErrorBody> {
        let place = json!({ "order": order, "new_customer": CustomerId(self.index) });
        self.command(who, json!({ "place": place })).map(Option::unwrap)
    }

    fn sell(&mut self, phone: &str, product: &str, quantity: u32) -> i64 {
        let lines = json!([{ "product": product, "quantity": quantity }]);
        self.place("ana", json!({ "phone": phone, "lines": lines })).unwrap()
    }

    fn sold(&mut self, phone: &str, product: &str, quantity: u32, days_ago: i64) -> i64 {
        let lines = json!([{ "product": product, "quantity": quantity }]);
        let order = json!({ "phone": phone, "lines": lines, "at": self.now - days_ago * DAY });
        self.place("sue", order).unwrap()
    }

    fn act(&mut self, who: &str, number: i64, action: Value) -> Result<SalesOrder, ErrorBody> {
        self.command(who, json!({ "act": { "number": number, "action": action } }))?;
        Ok(self.order(number))
    }

    fn take_back(
        &mut self,
        number: i64,
        product: &str,
        quantity: u32,
    ) -> Result<SalesOrder, ErrorBody> {
        let lines = json!([{ "product": product, "quantity": quantity }]);
        self.act("ana", number, json!({ "action": "return", "lines": lines, "reason": "Broken" }))
    }

    fn order(&self, number: i64) -> SalesOrder {
        crate::order::read(&self.db, number).unwrap().unwrap()
    }

    fn buyer(&self, number: i64) -> String {
        self.order(number).customer.unwrap()
    }

    fn work_order(&self, number: i64) -> WorkOrder {
        let text = "SELECT body FROM work_order WHERE number = ?1";
        self.db.query_row(text, [number], |row| of_json(row, 0)).unwrap()
    }

    fn column(&self, text: &str) -> Vec<String> {
        all(&self.db, text, [], |row| row.get(0)).unwrap()
    }

    #[track_caller]
    fn assert_audit(&self) {
        let findings =
            [Sales.audit(&self.db), Orders.audit(&self.db)].map(|of| of.unwrap().findings);
        assert_eq!(findings.concat(), [""; 0]);
    }
}
