//! The reason of an error is stored only when every node of the cluster stores it.

use rusqlite::Connection;
use tandem_center::Millis;
use tandem_center::entry::Entered;
use tandem_protocol::error::{ErrorBody, Unavailable};

use crate::{Catalog, Failure, Handler, Rules, Transaction, entry, outcome, write};

struct Refuses;

impl Rules for Refuses {
    const NAME: &str = "refuses";
    type Command = ();
    type Output = ();

    fn describe((): &()) -> (String, String) {
        ("try".to_owned(), String::new())
    }

    fn apply(_: &Transaction<'_>, (): ()) -> Result<(), Failure> {
        Err(ErrorBody::from(Unavailable::NoLeader).into())
    }
}

#[test]
fn a_refusal_is_stored_without_its_reason_until_version_5() {
    let db = Connection::open_in_memory().unwrap();
    let catalog = Catalog::default().with(Handler::of::<Refuses>());
    catalog.create_tables(&db).unwrap();
    let entered = Entered { at: Millis(1), role: None, entry: entry::<Refuses>(None, &()) };

    db.execute_batch("CREATE TABLE agreed (version); INSERT INTO agreed VALUES (4)").unwrap();
    assert!(write(&db, &catalog, 1, &entered).unwrap());
    let row: String = db.query_row("SELECT came_to FROM entry", [], |row| row.get(0)).unwrap();
    assert_eq!(row, r#"{"code":"unavailable","message":"no node leads"}"#);

    db.execute_batch("INSERT INTO agreed VALUES (5)").unwrap();
    assert!(write(&db, &catalog, 2, &entered).unwrap());
    assert_eq!(outcome::<Refuses>(&db, 2).unwrap(), Some(Err(Unavailable::NoLeader.into())));
}
