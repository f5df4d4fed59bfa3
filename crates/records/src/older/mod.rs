//! Files of older versions are converted when they are opened; others are refused.

use rusqlite::Connection;
use tandem_center::{Millis, Record, RecordingId};
use tandem_cluster::records::Records;
use tandem_store::Reader;

use super::schema::{NEWEST, VERSION};
use super::tests::{cdr, kept};
use super::{CdrQuery, Sink, cdrs};

/// The tables of each older version, as its program made them.
const OLDER: [(u32, &str); 3] =
    [(2, include_str!("2.sql")), (3, include_str!("3.sql")), (4, include_str!("4.sql"))];

/// These files have the tables of customers too, which their feature creates at each start.
const CUSTOMERS: &str = include_str!("../../../features/customers/src/schema.sql");

/// Tables that no version has changed since the second.
const SINCE_2: [&str; 5] = ["cdr", "segment", "stint", "disposition", "timelines"];

/// What a file is made of: tables with their columns, indices and views.
fn form(of: &Connection) -> Vec<(String, String, Option<String>)> {
    let text = "SELECT master.type, master.name, group_concat(columns.name || columns.type)
                FROM sqlite_master AS master LEFT JOIN pragma_table_info(master.name) AS columns
                GROUP BY master.type, master.name ORDER BY master.type, master.name";
    let mut statement = of.prepare(text).unwrap();
    let rows = statement.query_map([], |row| Ok((row.get(0)?, row.get(1)?, row.get(2)?))).unwrap();
    rows.collect::<Result<_, _>>().unwrap()
}

fn recordings(of: &Connection) -> Vec<(String, i64)> {
    let mut statement =
        of.prepare("SELECT recording, ended_ms FROM recording ORDER BY recording").unwrap();
    let rows = statement.query_map([], |row| Ok((row.get(0)?, row.get(1)?))).unwrap();
    rows.collect::<Result<_, _>>().unwrap()
}

fn version(of: &Connection) -> u32 {
    of.query_row("PRAGMA user_version", [], |row| row.get(0)).unwrap()
}

#[test]
fn a_file_of_an_older_version_is_converted_with_all_that_is_in_it() {
    let of_call = |number: u64| {
        let mut cdr = cdr(number);
        cdr.recording = number.is_multiple_of(2).then(|| RecordingId(cdr.call.to_string().into()));
        cdr.ended = Millis(cdr.ended.0 + 5);
        Record::Cdr(Box::new(cdr))
    };
    let records: Vec<Record> = (1..=4).map(of_call).collect();
    let (_folder, new) = kept(&records);
    Connection::open(&new).unwrap().execute_batch(CUSTOMERS).unwrap();
    for (older, tables) in OLDER {
        let folder = tempfile::tempdir().unwrap();
        let path = folder.path().join("records.sqlite");
        let old = Connection::open(&path).unwrap();
        old.execute_batch(tables).unwrap();
        old.execute("ATTACH ?1 AS new", [new.to_str().unwrap()]).unwrap();
        for table in SINCE_2 {
            old.execute_batch(&format!("INSERT INTO {table} SELECT * FROM new.{table}")).unwrap();
        }
        old.pragma_update(None, "user_version", older).unwrap();
        drop(old);
        for _ in ["converted", "opened again"] {
            drop(Records::open(&path, Box::new(Sink::default())).unwrap());
            Connection::open(&path).unwrap().execute_batch(CUSTOMERS).unwrap();
            let converted = Reader::new(&path).connect().unwrap();
            let fresh = Reader::new(&new).connect().unwrap();
            assert_eq!(version(&converted), VERSION);
            assert_eq!(form(&converted), form(&fresh), "from {older}");
            let all = CdrQuery { limit: 10, ..CdrQuery::default() };
            assert_eq!(cdrs(&converted, &all).unwrap(), cdrs(&fresh, &all).unwrap());
            assert_eq!(recordings(&converted), recordings(&fresh), "from {older}");
            assert_eq!(recordings(&converted).len(), 2);
        }
    }
}

#[test]
fn records_without_a_known_version_are_refused_and_left_alone() {
    let (_folder, path) = kept(&[]);
    for unknown in [0, 1, NEWEST + 1] {
        let other = Connection::open(&path).unwrap();
        other.pragma_update(None, "user_version", unknown).unwrap();
        let refused = Records::open(&path, Box::new(Sink::default())).unwrap_err();
        assert!(refused.to_string().contains(&format!("version {unknown}")), "{refused}");
        assert_eq!(version(&other), unknown);
    }
}

#[test]
fn the_tables_stay_those_of_the_released_build_until_the_cluster_agrees() {
    let call = Record::Cdr(Box::new(cdr(1)));
    let (_folder, before) = kept(std::slice::from_ref(&call));
    assert_eq!(version(&Connection::open(before).unwrap()), 5);
    let (_folder, after) = kept(&[call, Record::Agreed { version: 4 }]);
    drop(Records::open(&after, Box::new(Sink::default())).unwrap());
    let after = Connection::open(after).unwrap();
    let text = "SELECT group_concat(version || ' from ' || log_index, ', ') FROM agreed";
    let agreed: String = after.query_row(text, [], |row| row.get(0)).unwrap();
    assert_eq!((version(&after), agreed.as_str()), (6, "3 from 0, 4 from 2"));
}
