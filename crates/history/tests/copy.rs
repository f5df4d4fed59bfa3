//! The copy has every row of the records once, whatever became of either side meanwhile.

#![expect(clippy::unwrap_used, reason = "a test fails by a panic, its helpers too")]

#[path = "copy/expiry.rs"]
mod expiry;
mod support;

use std::path::Path;
use std::time::{Duration, Instant};

use rusqlite::Connection;
use rusqlite::types::ValueRef;
use support::past::Past;
use support::server::Server;
use tandem_center::{CallId, Record};
use tandem_history::Copier;
use tandem_history::declaration::{Column, Declaration, Kind, Table};
use tandem_history::erasure::Erasure;
use tandem_history::tables::RECORDS;
use tandem_postgres_address::Target;
use tokio_postgres::Client;

const FEATURES: [Declaration; 5] = [
    tandem_calls::copy::COPY,
    tandem_customers::copy::COPY,
    tandem_work_orders::copy::COPY,
    tandem_conversations::copy::COPY,
    tandem_campaigns::copy::COPY,
];

fn start_copier(node: u64, records: &Path, target: Target) -> Copier {
    Copier::start(node, records, target, &FEATURES)
}

fn target(address: String) -> Target {
    Target { address, password: None, authority: None }
}

/// The rows of a table as a person sees them, in the order of their texts.
fn kept(records: &Connection, table: &Table) -> Vec<String> {
    let columns: Vec<&str> = table.columns.iter().map(|column| column.from).collect();
    let text = format!("SELECT {}, {} FROM {}", table.index, columns.join(", "), table.from);
    let mut statement = records.prepare(&text).unwrap();
    let rows = statement.query_map([], |row| {
        let mut cells = vec![row.get::<_, i64>(0)?.to_string()];
        for (number, column) in table.columns.iter().enumerate() {
            cells.push(match row.get_ref(number + 1)? {
                ValueRef::Null => "-".to_owned(),
                ValueRef::Integer(number) => number.to_string(),
                ValueRef::Text(text) => shown(std::str::from_utf8(text).unwrap(), column.kind),
                other @ (ValueRef::Real(_) | ValueRef::Blob(_)) => panic!("{other:?}"),
            });
        }
        Ok(cells.join("|"))
    });
    let mut rows: Vec<String> = rows.unwrap().map(Result::unwrap).collect();
    rows.sort();
    rows
}

async fn copied(client: &Client, table: &Table) -> Vec<String> {
    let column = |column: &Column| match column.kind {
        Kind::Time => format!("(extract(epoch FROM {}) * 1000)::bigint::text", column.name),
        Kind::Truth => format!("{}::int::text", column.name),
        Kind::Text | Kind::Number | Kind::Json => format!("{}::text", column.name),
    };
    let columns: Vec<String> = table.columns.iter().map(column).collect();
    let text = format!("SELECT log_index::text, {} FROM tandem.{}", columns.join(", "), table.name);
    let rows = client.query(&text, &[]).await.unwrap();
    let mut rows: Vec<String> = rows
        .iter()
        .map(|row| {
            let mut cells = vec![row.get::<_, String>(0)];
            for (number, column) in table.columns.iter().enumerate() {
                let cell: Option<String> = row.get(number + 1);
                cells.push(cell.map_or("-".to_owned(), |cell| shown(&cell, column.kind)));
            }
            cells.join("|")
        })
        .collect();
    rows.sort();
    rows
}

/// JSON in one order and without spaces; texts without what PostgreSQL cannot have.
fn shown(text: &str, kind: Kind) -> String {
    match kind {
        // The result of a command that has none is NULL there.
        Kind::Json if text == "null" => "-".to_owned(),
        Kind::Json => {
            let value: serde_json::Value = serde_json::from_str(text).unwrap();
            value.to_string().replace("\\u0000", "")
        }
        Kind::Text | Kind::Number | Kind::Truth | Kind::Time => text.replace('\0', ""),
    }
}

async fn compare(server: &Server, file: &Path) {
    let (records, client) = (Connection::open(file).unwrap(), server.ask().await);
    let tables = FEATURES.iter().chain([&RECORDS]).flat_map(|part| part.tables);
    // This past has nothing of version 6. These have tests of their own.
    let newer = ["call_customer", "customer_alias", "campaign_return", "campaign_result"];
    for table in tables.filter(|table| !newer.contains(&table.name)) {
        let here = kept(&records, table);
        let there = copied(&client, table).await;
        let counted = format!("SELECT count(*) FROM {}", table.name);
        let count: i64 = records.query_row(&counted, [], |row| row.get(0)).unwrap();
        assert!(count > 0 && here.len() as i64 == count, "{}: {count}", table.name);
        let differ = here.iter().zip(&there).find(|(here, there)| here != there);
        assert_eq!((here.len(), None), (there.len(), differ), "{}", table.name);
    }
}

/// Until a condition holds.
async fn until(what: &str, copiers: &[&Copier], mut holds: impl FnMut() -> bool) {
    let began = Instant::now();
    while !holds() {
        let progress = || copiers.iter().map(|copier| copier.progress()).collect::<Vec<_>>();
        assert!(began.elapsed() < Duration::from_secs(60), "{what}: {:?}", progress());
        tokio::time::sleep(Duration::from_millis(50)).await;
    }
}

fn applied(file: &Path) -> u64 {
    tandem_cluster::records::Records::applied_at(file).unwrap()
}

fn is_whole(copier: &Copier, file: &Path) -> bool {
    copier.progress().copied == Some(applied(file))
}

#[tokio::test(flavor = "multi_thread")]
async fn every_row_is_copied_once_over_crashes_of_the_database_and_changes_of_the_copier() {
    let folder = tempfile::tempdir().unwrap();
    let mut past = Past::new(folder.path(), 2);
    past.go_on(3_000);
    let files = past.files.clone();
    let mut server = Server::start(&[]).await;
    let start = |node: u64| start_copier(node, &files[node as usize - 1], target(server.address()));
    // What was there before the copy was configured comes first; the database dies in the middle.
    let first = start(1);
    until("some is copied", &[&first], || first.progress().is_ours).await;
    let second = start(2);
    server.crash();
    past.go_on(1_000);
    until("the trouble is told", &[&first], || first.progress().trouble.is_some()).await;
    server.go_on().await;
    until("it goes on", &[&first, &second], || {
        first.progress().is_ours || second.progress().is_ours
    })
    .await;
    // Who copies dies while there is more to copy, and the other one goes on.
    past.go_on(1_000);
    let (gone, left, file) = if first.progress().is_ours {
        (first, second, &files[1])
    } else {
        (second, first, &files[0])
    };
    drop(gone);
    past.settle();
    until("the other one copies all", &[&left], || is_whole(&left, file)).await;
    compare(&server, file).await;
    let forgotten = "SELECT count(*) FROM tandem.customer WHERE id = '000000000000000a'";
    let client = server.ask().await;
    assert_eq!(client.query_one(forgotten, &[]).await.unwrap().get::<_, i64>(0), 0);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_quarantined_node_copies_nothing_and_its_wrong_rows_are_corrected_after_its_repair() {
    use tandem_cluster::records::quarantine;
    let folder = tempfile::tempdir().unwrap();
    let mut past = Past::new(folder.path(), 2);
    past.go_on(100);
    let (file, server) = (past.files[0].clone(), Server::start(&[]).await);
    let wrong = "UPDATE cdr SET from_number = 'wrong'; DELETE FROM stint WHERE log_index < 500";
    Connection::open(&file).unwrap().execute_batch(wrong).unwrap();
    let copier = start_copier(1, &file, target(server.address()));
    until("the wrong rows are copied", &[&copier], || is_whole(&copier, &file)).await;
    quarantine::begin(&file, "outvoted").unwrap();
    until("it gives up its turn", &[&copier], || !copier.progress().is_ours).await;
    past.go_on(10);
    past.repair();
    quarantine::end(&file).unwrap();
    until("all is copied again", &[&copier], || is_whole(&copier, &file)).await;
    compare(&server, &past.files[1]).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_server_is_believed_as_the_address_says_and_a_refusal_names_its_cause() {
    let folder = tempfile::tempdir().unwrap();
    let mut past = Past::new(folder.path(), 1);
    past.go_on(20);
    let mut server = Server::start(&[]).await;
    let made = rcgen::generate_simple_self_signed(vec!["localhost".to_owned()]).unwrap();
    let certificate = server.put("server.pem", &made.cert.pem());
    let key = server.put("server.key", &made.signing_key.serialize_pem());
    server.crash();
    server.set("ssl=on".to_owned());
    server.set(format!("ssl_cert_file={}", certificate.display()));
    server.set(format!("ssl_key_file={}", key.display()));
    server.go_on().await;
    let start = |node, target| start_copier(node, &past.files[0], target);
    let trouble = |copier: &Copier| copier.progress().trouble.unwrap_or_default();

    // Encrypted, since the server can.
    let copier = start(1, target(server.address()));
    until("all is copied", &[&copier], || is_whole(&copier, &past.files[0])).await;
    let text = "SELECT bool_and(ssl) FROM pg_stat_ssl JOIN pg_stat_activity USING (pid)
                WHERE application_name = 'tandem'";
    let client = server.ask().await;
    assert!(client.query_one(text, &[]).await.unwrap().get::<_, bool>(0));
    compare(&server, &past.files[0]).await;

    // Nobody vouches for it, except the authority that is given.
    let demanding = format!("{}?sslmode=require", server.address());
    let refused = start(2, target(demanding.clone()));
    until("the certificate is refused", &[&refused], || trouble(&refused).contains("certificate"))
        .await;
    let authority = Some(certificate.clone());
    let believed = start(3, Target { address: demanding, password: None, authority });
    until("it is believed", &[&believed], || believed.progress().copied.is_some()).await;

    // The certificate is for `localhost`: by its number, the server passes only a check without the name.
    let by_number = server.address().replace("localhost", "127.0.0.1");
    for (address, mode, passes) in [
        (server.address(), "verify-full", true),
        (by_number.clone(), "verify-full", false),
        (by_number, "verify-ca", true),
    ] {
        let address = format!("{address}?sslmode={mode}&sslrootcert={}", certificate.display());
        let copier = start(7, target(address));
        let is_refused = || trouble(&copier).contains("certificate");
        until(mode, &[&copier], || is_refused() || copier.progress().copied.is_some()).await;
        assert_eq!(is_refused(), !passes, "{mode}: {}", trouble(&copier));
    }

    // A wrong password is named, and not shown.
    let wrong = server.address().replace("p%40ss%3Aword%2F1", "hidden");
    let wrong = start(4, target(wrong));
    until("the password is refused", &[&wrong], || trouble(&wrong).contains("password")).await;
    assert!(!trouble(&wrong).contains("hidden"), "{}", trouble(&wrong));

    // After a restore the log goes on from an earlier place, with other calls.
    let elsewhere = tempfile::tempdir().unwrap();
    let mut restored = Past::new(elsewhere.path(), 1);
    restored.go_on(10);
    drop((copier, believed));
    let behind = start_copier(5, &restored.files[0], target(server.address()));
    until("it is not believed", &[&behind], || {
        trouble(&behind).contains("the database is at place")
    })
    .await;
    drop(behind);
    let change =
        "UPDATE stint SET agent = 'eve' WHERE log_index = (SELECT max(log_index) FROM stint)";
    Connection::open(&past.files[0]).unwrap().execute(change, []).unwrap();
    let other = start(6, target(server.address()));
    until("another past is seen", &[&other], || trouble(&other).contains("another history")).await;
    assert!(!copied(&client, &RECORDS.tables[3]).await.iter().any(|row| row.contains("eve")));
}

#[tokio::test(flavor = "multi_thread")]
async fn without_a_retention_period_what_has_expired_here_stays_there_and_the_copy_goes_on() {
    let folder = tempfile::tempdir().unwrap();
    let mut past = Past::new(folder.path(), 1);
    let (file, server) = (past.files[0].clone(), Server::start(&[]).await);
    for calls in [50, 100] {
        past.go_on(50);
        let copier = start_copier(1, &file, target(server.address()));
        until("all is copied", &[&copier], || is_whole(&copier, &file)).await;
        past.expire();
        let there = server.ask().await.query_one("SELECT count(*) FROM tandem.cdr", &[]).await;
        assert_eq!(there.unwrap().get::<_, i64>(0), calls);
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_person_is_erased_there_also_in_rows_that_have_expired_here() {
    let folder = tempfile::tempdir().unwrap();
    let mut past = Past::new(folder.path(), 1);
    let (file, server) = (past.files[0].clone(), Server::start(&[]).await);
    past.go_on(20);
    let copier = start_copier(1, &file, target(server.address()));
    until("all is copied", &[&copier], || is_whole(&copier, &file)).await;
    past.expire();
    let client = server.ask().await;
    let link = r#"UPDATE tandem.work_order SET body = body || '{"reporter": {"email": "Zoe@example.com"}}' WHERE number = 1001;
                  UPDATE tandem.conversation SET body = body || '{"who": {"phone": "010010"}}'"#;
    client.batch_execute(link).await.unwrap();
    let erasure = Erasure {
        customer: "000000000000000a".into(),
        pseudonyms: vec![("010010".into(), "erased-1".into())],
        addresses: vec!["zoe@example.com".into()],
        through: applied(&file) as i64,
    };
    let mut next = Some((0, 0));
    while let Some(position) = next {
        next = copier
            .erase(&erasure, |text, is_search| is_search && text == "zoë", position)
            .await
            .unwrap();
    }
    for (rows, count) in [
        ("cdr WHERE from_number = 'erased-1' AND from_name IS NULL AND variables = '{}'", 1),
        ("cdr WHERE from_name IS NOT NULL", 19),
        ("disposition WHERE note IS NULL", 1),
        ("message WHERE number = 'erased-1' AND name IS NULL", 1),
        ("work_order WHERE body ? 'text'", 1),
        ("conversation WHERE body ? 'who'", 0),
        ("said WHERE body ? 'text'", 0),
        ("campaign_attempt WHERE phone = 'erased-1' AND outcome = 'reached' AND answers = '{}'", 1),
        ("campaign_attempt WHERE phone = '010020'", 1),
        ("entry WHERE about = '[erased]'", 2),
    ] {
        let found = client.query_one(&format!("SELECT count(*) FROM tandem.{rows}"), &[]).await;
        assert_eq!(found.unwrap().get::<_, i64>(0), count, "{rows}");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn returned_calls_and_results_are_copied_and_erased() {
    let folder = tempfile::tempdir().unwrap();
    let mut past = Past::new(folder.path(), 1);
    let (file, server) = (past.files[0].clone(), Server::start(&[]).await);
    past.go_on(1);
    let records = Connection::open(&file).unwrap();
    let rows = r#"INSERT INTO campaign_return (call, campaign, list, lead, revision, phone, outcome, started_ms, log_index, note)
        VALUES ('a', 1, 1, 901, 1, '+491', 'returned', 5, 11, 'hers'), ('b', 1, 1, 902, 1, '+492', 'returned', 5, 11, 'his');
        INSERT INTO campaign_result (call, lead, agent, kind, saved, saved_by, at_ms, decides, log_index)
        VALUES ('a', 901, 'ana', 'sale', '{"result":"sale","amount":990}', 'sue', 6, 1, 11)"#;
    records.execute_batch(rows).unwrap();
    let copier = start_copier(1, &file, target(server.address()));
    until("all is copied", &[&copier], || is_whole(&copier, &file)).await;
    let client = server.ask().await;
    for table in tandem_campaigns::copy::COPY.tables {
        assert_eq!(copied(&client, table).await, kept(&records, table), "{}", table.name);
    }
    let pseudonyms = vec![("+491".to_owned(), "erased-1".to_owned())];
    let erasure = Erasure { customer: "zoe".into(), pseudonyms, addresses: Vec::new(), through: 0 };
    copier.erase(&erasure, |_, _| false, (0, 0)).await.unwrap();
    let left = "SELECT string_agg(concat_ws(' ', phone, note), ', ' ORDER BY call) FROM tandem.campaign_return";
    assert_eq!(client.query_one(left, &[]).await.unwrap().get::<_, &str>(0), "erased-1, +492 his");
}

#[tokio::test(flavor = "multi_thread")]
async fn calls_are_erased_by_their_link_and_by_number_only_without_one() {
    let folder = tempfile::tempdir().unwrap();
    let mut past = Past::new(folder.path(), 1);
    let (file, server) = (past.files[0].clone(), Server::start(&[]).await);
    past.go_on(10);
    let copier = start_copier(1, &file, target(server.address()));
    until("all is copied", &[&copier], || is_whole(&copier, &file)).await;
    past.write(&[Record::Agreed { version: 6 }]);
    let (records, zoe) = (Connection::open(&file).unwrap(), "000000000000000a");
    let merge = "INSERT INTO customer_alias VALUES ('duplicate', 'Z', NULL, ?1)";
    records.execute(merge, [zoe]).unwrap();
    records.execute("UPDATE customer SET version = ?1", [applied(&file) as i64]).unwrap();
    // The second round corrects two links. Call 10 has a voicemail and a campaign's attempt.
    for links in [
        &[(1, zoe), (2, zoe), (3, ""), (5, "former"), (6, "duplicate"), (10, "former")][..],
        &[(2, "former"), (5, zoe)],
    ] {
        let index = applied(&file) as i64;
        let rows = links.iter().map(|(call, customer)| {
            format!("('{}', '{customer}', 'agent', 1, 'ana', {index})", CallId(*call))
        });
        let rows = Vec::from_iter(rows).join(", ");
        records
            .execute_batch(&format!("INSERT OR REPLACE INTO call_customer VALUES {rows}"))
            .unwrap();
        past.go_on(1);
        until("the links are copied", &[&copier], || is_whole(&copier, &file)).await;
    }
    let client = server.ask().await;
    let table = &tandem_calls::copy::COPY.tables[0];
    assert_eq!(copied(&client, table).await, kept(&records, table));
    let number = |call| {
        let text = "SELECT from_number FROM cdr WHERE call = ?1";
        records.query_row(text, [CallId(call).to_string()], |row| row.get(0)).unwrap()
    };
    let pseudonyms = [1, 2, 3, 4, 10].map(|call| (number(call), format!("erased-{call}"))).into();
    let erasure = Erasure { customer: zoe.into(), pseudonyms, addresses: Vec::new(), through: 0 };
    for _repetition in 0..2 {
        copier.erase(&erasure, |_, _| false, (0, 0)).await.unwrap();
        for (rows, calls) in [
            ("cdr WHERE from_number LIKE 'erased-%' AND from_name IS NULL", &[1, 4, 5, 6][..]),
            ("disposition WHERE note IS NULL", &[1, 4, 5, 6]),
            ("call_customer WHERE how = 'erased'", &[1, 5, 6]),
            ("campaign_attempt WHERE phone NOT LIKE 'erased-%'", &[10]),
            ("message WHERE number NOT LIKE 'erased-%'", &[10]),
        ] {
            let found = client
                .query(&format!("SELECT call FROM tandem.{rows} ORDER BY 1"), &[])
                .await
                .unwrap();
            let found = Vec::from_iter(found.iter().map(|row| row.get::<_, String>(0)));
            assert_eq!(
                found,
                Vec::from_iter(calls.iter().map(|call| CallId(*call).to_string())),
                "{rows}"
            );
        }
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn of_several_hosts_the_one_that_takes_writes_gets_the_copy() {
    let folder = tempfile::tempdir().unwrap();
    let mut past = Past::new(folder.path(), 1);
    past.go_on(10);
    let standby = Server::start(&["default_transaction_read_only=on"]).await;
    let primary = Server::start(&[]).await;
    let hosts = format!("@localhost:1,localhost:{},", standby.port);
    let copier = start_copier(1, &past.files[0], target(primary.address().replace('@', &hosts)));
    until("all is copied", &[&copier], || is_whole(&copier, &past.files[0])).await;
    assert_eq!(copied(&primary.ask().await, &RECORDS.tables[0]).await.len(), 10);
}

#[tokio::test(flavor = "multi_thread")]
async fn behind_pgbouncer_no_timeout_is_left_for_the_next_program() {
    let folder = tempfile::tempdir().unwrap();
    let mut past = Past::new(folder.path(), 1);
    past.go_on(10);
    let mut server = Server::start(&[]).await;
    let address = server.start_pooler().await;
    let copier = start_copier(1, &past.files[0], target(address.clone()));
    until("all is copied", &[&copier], || is_whole(&copier, &past.files[0])).await;
    let (report, connection) =
        tokio_postgres::connect(&address, tokio_postgres::NoTls).await.unwrap();
    tokio::spawn(connection);
    for setting in ["statement_timeout", "lock_timeout", "idle_in_transaction_session_timeout"] {
        let row = report.query_typed_one(&format!("SHOW {setting}"), &[]).await.unwrap();
        assert_eq!(row.get::<_, &str>(0), "0", "{setting}");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn by_default_a_server_on_another_machine_needs_a_trusted_certificate_for_its_name() {
    let mut server = Server::start(&[]).await;
    let local = server.address();
    // `hostaddr` leads the name of another machine to this server.
    let remote = |name| local.replace("localhost", name) + "?hostaddr=127.0.0.1";
    let outcome = async |address: String, authority: Option<&Path>| {
        let target = Target { authority: authority.map(Path::to_owned), ..target(address) };
        let connected = tandem_history::database::connect(&target).await;
        connected.map_or_else(|error| error.to_string(), |_| "connected".to_owned())
    };
    let refusal = outcome(remote("db.example"), None).await;
    assert!(refusal.contains("does not support TLS; set `authority`"), "{refusal}");
    assert_eq!(outcome(local.clone(), None).await, "connected");

    let made = rcgen::generate_simple_self_signed(vec!["db.example".to_owned()]).unwrap();
    let certificate = server.put("server.pem", &made.cert.pem());
    let key = server.put("server.key", &made.signing_key.serialize_pem());
    server.crash();
    server.set("ssl=on".to_owned());
    server.set(format!("ssl_cert_file={}", certificate.display()));
    server.set(format!("ssl_key_file={}", key.display()));
    server.go_on().await;
    let folder = certificate.parent().unwrap().display();
    let by_socket = local.replace("localhost", &folder.to_string().replace('/', "%2F"));
    for (address, authority, expected) in [
        (remote("db.example"), None, "invalid peer certificate"),
        (remote("other.example"), Some(&*certificate), "not valid for name"),
        (remote("db.example"), Some(&*certificate), "connected"),
        (remote("other.example") + "&sslmode=prefer", None, "connected"),
        (local.clone(), None, "connected"),
        (by_socket, None, "connected"),
    ] {
        let found = outcome(address.clone(), authority).await;
        assert!(found.contains(expected), "{address}: {found}");
    }
}
