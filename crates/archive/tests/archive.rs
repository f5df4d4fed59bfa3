//! Calls read the same before and after they move to a real PostgreSQL, and nothing that happens to it goes unnoticed.

#![expect(clippy::unwrap_used, reason = "a test fails by a panic, its helpers too")]

#[expect(dead_code, reason = "the tests of the copy use the rest")]
#[path = "../../history/tests/support/server.rs"]
mod server;
mod support;

use rusqlite::Connection;
use server::Server;
use support::{NOON, Node, arrival, call, note};
use tandem_archive::{Missing, Selection};
use tandem_center::record::{Period, Stint};
use tandem_center::recordings::{Access, Action, Retention};
use tandem_center::{AgentId, AgentState, CallId, Millis, QueueId, Record, RecordingId};
use tandem_protocol::error::Unavailable;
use tandem_protocol::scope::Supervised;
use tandem_records::adherence::adherence;
use tandem_records::archive::{self, Partial};
use tandem_records::condition::Condition;
use tandem_records::query::{CdrQuery, CdrRow};
use tandem_records::{arrivals, cdrs, customer_links, presence, recordings};
use tandem_store::{Catalog, DataSubject, Failure, Handler, Rules, Transaction};

const DAY_MS: u64 = 86_400_000;

/// What the erasure of a customer does with a call that may be archived.
struct Erase;

impl Rules for Erase {
    const NAME: &str = "erase";
    type Command = u64;
    type Output = bool;

    fn describe(_: &u64) -> (String, String) {
        Default::default()
    }

    fn apply(tx: &Transaction<'_>, number: u64) -> Result<bool, Failure> {
        Ok(archive::erase(tx, &CallId(number).to_string(), "erased-1")?)
    }
}

fn erase(number: u64) -> Record {
    tandem_store::record::<Erase>(Millis(NOON), None, &number)
}

/// With the calls from 1 to `count`, of seven customers.
async fn start(count: u64) -> (Server, Node) {
    let server = Server::start(&["fsync=on"]).await;
    let node = Node::new(server.address(), Catalog::default().with(Handler::of::<Erase>()));
    node.write(&Vec::from_iter(
        (1..=count).flat_map(|number| call(number, &format!("0305550{}", number % 7))),
    ));
    (server, node)
}

fn count(node: &Node, table: &str) -> i64 {
    let text = format!("SELECT /* test */ count(*) FROM {table}");
    node.reader.connect().unwrap().query_row(&text, [], |row| row.get(0)).unwrap()
}

async fn count_stored(server: &Server, condition: &str) -> i64 {
    let text = format!("SELECT count(*) FROM tandem_archive.call WHERE {condition}");
    server.ask().await.query_one(&text, &[]).await.unwrap().get(0)
}

async fn run(server: &Server, statements: &str) {
    server.ask().await.batch_execute(statements).await.unwrap();
}

async fn read<T: Send + 'static>(
    node: &Node,
    query: impl FnOnce(&Connection) -> rusqlite::Result<T> + Send + 'static,
) -> Partial<T> {
    let archive = node.archive();
    node.reader.ask(move |db| archive.read(|| query(db))).await.unwrap()
}

fn everything() -> CdrQuery {
    CdrQuery { limit: 10_000, ..CdrQuery::default() }
}

/// The ids in the list of all calls, and whether it says that some are missing.
async fn listed(node: &Node) -> (Vec<u64>, bool) {
    let found = read(node, |db| cdrs(db, &everything())).await;
    (found.value.iter().map(|row| row.cdr.call.0).collect(), found.is_incomplete)
}

fn queries() -> Vec<CdrQuery> {
    use Condition::{Agent, All, Any, Disposition, Not, Number, Queue};
    let scope = |queue: &str, agent: &str| {
        let (queues, agents) = ([queue.to_owned()].into(), [agent.to_owned()].into());
        Condition::Of(Supervised { queues, agents, ..Supervised::default() })
    };
    let conditions = [
        Agent("ana".into()),
        Queue("sales".into()),
        Disposition("sold".into()),
        Number("03055503".into()),
        Number("030*".into()),
        Any(vec![Number("4000".into()), Number("1".into())]),
        All(vec![
            Queue("help".into()),
            Condition::From(arrival(50).0),
            Condition::To(arrival(200).0),
        ]),
        Condition::AtLeastMs(20_000),
        Condition::TalkAtLeastMs(20_000),
        Condition::WaitAtLeastMs(10_000),
        Condition::Trunk("main".into()),
        Condition::Recorded(true),
        Condition::Transferred(true),
        Condition::ScoreAtMost(3),
        Condition::ScoreAtLeast(9),
        scope("help", "nobody"),
        scope("none", "ana"),
    ];
    let both = conditions.into_iter().flat_map(|of| [Not(Box::new(of.clone())), of]);
    let mut all = Vec::from_iter(both.map(|of| CdrQuery { condition: Some(of), ..everything() }));
    all.push(CdrQuery {
        agent: AgentId::parse("ben").ok(),
        queue: QueueId::parse("help").ok(),
        ..everything()
    });
    all.extend([everything(), CdrQuery { call: Some(CallId(9)), ..everything() }]);
    all
}

/// A list as a client gets it, page by page.
fn pages(db: &Connection, mut query: CdrQuery) -> rusqlite::Result<Vec<CdrRow>> {
    let mut all = Vec::new();
    query.limit = 17;
    loop {
        let page = cdrs(db, &query)?;
        let Some(last) = page.last() else { return Ok(all) };
        assert!(page.len() <= 17);
        query.after = Some((last.cdr.arrived, last.cdr.call));
        all.extend(page);
    }
}

fn rules() -> [Retention; 3] {
    let rule = |queue: Option<&str>, disposition: Option<&str>, days| Retention {
        queue: queue.map(|of| QueueId::parse(of).unwrap()),
        disposition: disposition.map(Into::into),
        days: Some(days),
    };
    [rule(None, Some("sold"), 30), rule(Some("help"), None, 3), rule(Some("sales"), None, 1)]
}

/// Everything that is asked about calls, as text.
fn answers(db: &Connection) -> rusqlite::Result<Vec<String>> {
    let mut all = Vec::new();
    for query in queries() {
        let rows = cdrs(db, &query)?;
        assert_eq!(pages(db, query.clone())?, rows, "{query:?}");
        all.push(format!("{query:?}: {rows:?} {:?}", tandem_records::recorded(db, &query)?));
    }
    for id in (1..=24).map(CallId) {
        let (call, now) = (id.to_string(), Millis(NOON + 2 * DAY_MS));
        all.push(format!("{:?} {:?}", tandem_records::ended(db, id)?, archive::notes(db, &call)?));
        let is_kept = recordings::is_kept_if_renamed(
            db,
            (&rules()[..], |queue: &str| queue != "sales"),
            &call,
            now,
        )?;
        all.push(format!("{id} {is_kept} {}", recordings::has_rule(db, &rules(), &call)?));
    }
    for days in [2, 4, 40] {
        let due =
            recordings::overdue(db, &rules(), Millis(NOON + days * DAY_MS), &Default::default())?;
        assert_eq!(due.recordings.is_empty(), days == 2);
        all.push(format!("{due:?}"));
    }
    let person = DataSubject { numbers: ["03055503".to_owned()].into(), ..DataSubject::default() };
    all.push(format!("{:?}", customer_links::all_calls_of(db, &person)?));
    let day = (NOON.cast_signed(), (NOON + DAY_MS).cast_signed());
    all.push(format!("{:?} {:?}", arrivals::by_quarter(db, day)?, arrivals::first(db, "sales")?));
    Ok(all)
}

#[tokio::test(flavor = "multi_thread")]
async fn every_list_page_and_rule_gives_the_same_after_the_move() {
    let (server, node) = start(300).await;
    let before = read(&node, answers).await.value;
    // Those that stay lie between the others.
    node.move_before(250, |call| call.ends_with('5')).await.unwrap();
    let left = ["cdr", "timelines", "archived_call"].map(|table| count(&node, table));
    assert_eq!((left, count_stored(&server, "true").await), ([67, 67, 233], 233));
    for table in ["segment", "disposition", "score", "dial_failure", "call_by", "helped"] {
        assert_eq!(
            count(&node, &format!("{table} WHERE call NOT IN (SELECT call FROM cdr)")),
            0,
            "{table}"
        );
    }
    let after = read(&node, answers).await;
    assert!(!after.is_incomplete);
    before.iter().zip(&after.value).for_each(|(before, after)| assert_eq!(before, after));
    assert_eq!(node.mover().await.check(None).await.unwrap(), Missing::default());
}

/// Ana waits for each of her calls, which are 4, 8, 12 and 16, and has a break before the last.
fn states() -> Vec<Record> {
    let (mut all, mut began) = (Vec::new(), arrival(0));
    let mut add = |state, ended| {
        let agent = AgentId::parse("ana").unwrap();
        all.push(Record::Stint(Box::new(Stint { agent, state, began, ended })));
        began = ended;
    };
    for number in [4, 8, 12, 16] {
        let (call, since) = (CallId(number), arrival(number));
        if number == 16 {
            add(AgentState::NotReady { reason: "lunch".into(), since, until: None }, arrival(14));
        }
        add(AgentState::Ready { since }, since);
        add(AgentState::Ringing { since, call }, since.plus_ms(10_000));
        add(AgentState::Talking { since, call }, since.plus_ms(20_000));
    }
    all
}

#[tokio::test(flavor = "multi_thread")]
async fn the_states_around_archived_calls_are_joined_and_their_sums_stay() {
    let (_server, node) = start(16).await;
    node.write(&states());
    let (noon, minute) = (NOON.cast_signed(), 60_000);
    let worked = |db: &Connection| {
        let shift = [(NOON + 5_000, NOON + 500_000)];
        let sums = presence::of(db, (noon, noon + 15 * minute)).unwrap();
        (sums, adherence(db, &shift).unwrap(), presence::first_seen(db, "ana", noon + minute))
    };
    let db = node.reader.connect().unwrap();
    let before = worked(&db);
    assert_eq!((before.0[0].available_ms, before.1[0].worked_ms), (420_000, 455_000));

    node.move_before(99, |call| call.ends_with('8')).await.unwrap();
    assert_eq!((count(&node, "stint"), count(&node, "stint WHERE call NOT NULL")), (7, 2));
    assert_eq!(worked(&db), before);
    node.move_before(99, |_| false).await.unwrap();
    let left = presence::stints(&db, "ana", (noon, i64::MAX)).unwrap();
    let left = Vec::from_iter(left.into_iter().map(|of| (of.from - noon, of.to - noon, of.reason)));
    let lunch = Some("lunch".to_owned());
    assert_eq!(left, [(0, 380_000, None), (380_000, 420_000, lunch), (420_000, 500_000, None)]);
    assert_eq!(worked(&db), before);
    let minutes = node.reader.ask(move |db| presence::of(db, (noon, noon + minute)));
    assert_eq!(minutes.await, Err(Unavailable::ArchivedPeriod));
}

#[tokio::test(flavor = "multi_thread")]
async fn a_call_stays_until_postgresql_durably_has_its_present_version() {
    let (server, node) = start(4).await;
    let not_copied = Selection { before: i64::MAX, copied: 1 };
    node.mover().await.move_some(Default::default(), not_copied, |_, _| Ok(false)).await.unwrap();
    run(&server, "ALTER TABLE tandem_archive.call SET UNLOGGED").await;
    let refused = node.move_before(9, |_| false).await.unwrap_err().to_string();
    assert!(refused.contains("would lose calls in a crash"), "{refused}");
    assert_eq!(count(&node, "cdr"), 4);

    run(&server, "ALTER TABLE tandem_archive.call SET LOGGED").await;
    *node.meanwhile.lock().unwrap() = vec![note(2, "ana", "late", "written during the move")];
    node.move_before(9, |_| false).await.unwrap();
    assert_eq!(count(&node, "cdr"), 1);

    // A body from later in the log is not replaced, as by a node that has lost its job and writes late.
    run(&server, "UPDATE tandem_archive.call SET as_of = as_of + 1000").await;
    node.move_before(9, |_| false).await.unwrap();
    assert_eq!(count(&node, "cdr"), 1);
    run(&server, "UPDATE tandem_archive.call SET as_of = as_of - 1000").await;
    node.move_before(9, |_| false).await.unwrap();
    assert_eq!(count(&node, "cdr"), 0);
    node.write(&[note(2, "ben", "later", "written after the move")]);
    let row =
        read(&node, |db| tandem_records::cdr(db, &CallId(2).to_string())).await.value.unwrap();
    assert_eq!(row.disposition, Some(("later".into(), Some("written after the move".into()))));
    assert_eq!(row.other_notes, [("ana".to_owned(), "written during the move".to_owned())]);
}

#[tokio::test(flavor = "multi_thread")]
async fn while_postgresql_is_down_lists_say_so_exports_fail_and_erasures_wait() {
    let (mut server, node) = start(6).await;
    node.move_before(4, |call| call.ends_with('1')).await.unwrap();
    let mut mover = node.mover().await;
    server.crash();
    assert_eq!(listed(&node).await, (vec![6, 5, 4, 1], true));
    let newest = read(&node, |db| cdrs(db, &CdrQuery { limit: 3, ..everything() })).await;
    assert_eq!((newest.value.len(), newest.is_incomplete), (3, false));
    let reader = node.archive();
    let export = node.reader.ask(move |db| reader.read_whole(|| cdrs(db, &everything())));
    assert_eq!(export.await, Err(Unavailable::Archive));
    assert_eq!(node.reader.ask(|db| cdrs(db, &everything())).await, Err(Unavailable::Archive));
    node.write(&[erase(2)]);
    assert!(mover.make_changes().await.is_err());
    assert_eq!(count(&node, "archive_change"), 1);

    server.go_on().await;
    assert_eq!(listed(&node).await, (vec![6, 5, 4, 3, 2, 1], false));
    node.mover().await.make_changes().await.unwrap();
    assert_eq!((count(&node, "archive_change"), count_stored(&server, "is_erased").await), (0, 1));
}

#[tokio::test(flavor = "multi_thread")]
async fn an_erased_person_stays_erased_when_postgresql_is_restored() {
    let (server, node) = start(5).await;
    node.move_before(9, |_| false).await.unwrap();
    run(&server, "CREATE TABLE backup AS TABLE tandem_archive.call").await;
    let traces = "position('Zelda' IN body) + position('0305550' IN body) > 0";
    let shown = || {
        read(&node, |db| {
            Ok(format!(
                "{:?} {:?}",
                cdrs(db, &everything())?,
                tandem_records::ended(db, CallId(3))?
            ))
        })
    };
    node.write(&Vec::from_iter((1..=5).map(erase)));
    let erased = shown().await;
    assert!(
        !erased.is_incomplete
            && !erased.value.contains("Zelda")
            && !erased.value.contains("0305550"),
        "{erased:?}"
    );
    assert_eq!(
        count(
            &node,
            "archived_call WHERE 'erased-1' IN (from_number, to_number) AND '4000' IN (from_number, to_number)"
        ),
        5
    );
    assert_eq!(count_stored(&server, traces).await, 5);
    node.mover().await.make_changes().await.unwrap();
    assert_eq!((count_stored(&server, traces).await, &shown().await), (0, &erased));

    run(&server, "TRUNCATE tandem_archive.call; INSERT INTO tandem_archive.call TABLE backup")
        .await;
    assert_eq!(shown().await, erased);
    assert_eq!(node.mover().await.check(None).await.unwrap(), Missing::default());
    assert_eq!(count_stored(&server, traces).await, 0);
}

#[tokio::test(flavor = "multi_thread")]
async fn calls_that_postgresql_has_lost_are_missed_until_they_return_or_are_given_up() {
    let (server, node) = start(6).await;
    node.move_before(6, |_| false).await.unwrap();
    run(
        &server,
        "CREATE TABLE backup AS TABLE tandem_archive.call; DROP SCHEMA tandem_archive CASCADE",
    )
    .await;
    assert_eq!(listed(&node).await, (vec![6], true));
    let mut mover = node.mover().await;
    assert!(!mover.has_newest().await.unwrap());
    node.write(&[erase(4)]);
    assert!(mover.make_changes().await.unwrap_err().to_string().contains("lacks archived calls"));

    // An older backup, in which one body is damaged too.
    let older = "INSERT INTO tandem_archive.call SELECT * FROM backup WHERE call < '0000000000000004';
                 UPDATE tandem_archive.call SET body = set_byte(body, 30, get_byte(body, 30) # 1) WHERE call LIKE '%2'";
    run(&server, older).await;
    assert_eq!(listed(&node).await, (vec![6, 3, 1], true));
    assert_eq!(mover.check(Some(9)).await.unwrap(), Missing { new: 3, accepted: 0 });
    assert_eq!(mover.check(Some(3)).await.unwrap(), Missing { new: 0, accepted: 3 });
    assert_eq!(listed(&node).await, (vec![6, 3, 1], false));
    mover.make_changes().await.unwrap();

    run(&server, "TRUNCATE tandem_archive.call").await;
    assert_eq!(mover.check(Some(3)).await.unwrap(), Missing { new: 2, accepted: 3 });
    run(&server, "INSERT INTO tandem_archive.call TABLE backup").await;
    assert_eq!(mover.check(Some(3)).await.unwrap(), Missing::default());
    assert_eq!(listed(&node).await, (vec![6, 5, 4, 3, 2, 1], false));
    assert_eq!(count_stored(&server, "is_erased").await, 1);
}

#[tokio::test(flavor = "multi_thread")]
async fn an_archived_call_expires_by_its_age_but_not_before_its_recording() {
    let (server, node) = start(7).await;
    node.move_before(9, |_| false).await.unwrap();
    let old = Record::Expired(Period { from: Millis(0), before: arrival(6) });
    assert_eq!(
        tandem_records::retention::calls_before(&node.reader.connect().unwrap(), arrival(6)),
        Ok(4)
    );
    node.write(&[old.clone(), erase(1)]);
    assert_eq!(count_stored(&server, "NOT is_erased").await, 7);
    node.mover().await.make_changes().await.unwrap();
    assert_eq!(
        (listed(&node).await, count_stored(&server, "true").await),
        ((vec![7, 6, 3], false), 3)
    );

    let recording = Some(RecordingId(CallId(3).to_string().into()));
    let (from, detail, action) = ("".into(), "".into(), Action::Delete);
    let deletion =
        Access { at: Millis(NOON), by: None, from, action, recording, refused: false, detail };
    node.write(&[Record::Access(Box::new(deletion)), old]);
    node.mover().await.make_changes().await.unwrap();
    assert_eq!(
        (listed(&node).await, count_stored(&server, "true").await),
        ((vec![7, 6], false), 2)
    );
    assert_eq!(
        tandem_records::retention::expired(&node.reader.connect().unwrap()).unwrap().calls,
        5
    );
}
