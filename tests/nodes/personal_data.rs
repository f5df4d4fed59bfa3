//! One person's data in every feature, on three nodes with a PostgreSQL copy: the views across features, a merge and an erasure.
//!
//! After the erasure, every column of every table is searched. A new feature adds the person's data to [`fill`].

#[expect(dead_code, reason = "the tests of the copy use the rest")]
#[path = "../../crates/history/tests/support/server.rs"]
pub(crate) mod postgres;

mod archive;
mod events;

use std::collections::BTreeSet;
use std::net::{SocketAddr, TcpListener};

use rusqlite::types::ValueRef;
use serde_json::{Value, json};
use tandem_store::Reader;

use crate::support::cluster::{Cluster, others};
use crate::support::line::Line;
use crate::support::person::{A_MINUTE, Person};
use crate::support::side::picks_up;
use crate::support::visitor::Visitor;
use crate::support::{fresh_directory, wait_until};
use crate::webhooks::log_events;

const ZELDA: &str = "customers/00000000000000a1";
const DUPLICATE: &str = "00000000000000a2";
const BOB: &str = "customers/00000000000000b1";

/// What must be gone: parts of her name, number, mail address and street, and of what she said and attached.
const TRACES: [&str; 7] =
    ["quillfeather", "5551601", "zq@example", "yarrow", "eczema", "passport", "GIF89a"];

const CENTRE: &str = r#"
[numbering]
country_code = "49"
national_prefix = "0"
[[number]]
number = "4000"
flow = "greet"
[[number]]
number = "4001"
flow = "voicemail"
[[queue]]
id = "sales"
record = true
wrap_up_seconds = 0
[[queue]]
id = "other"
[[agent]]
id = "ana"
password = "ana"
device = "sip:ana@127.0.61.9:5070"
answers_on = "phone"
always_ready = true
queues = ["sales"]
[[agent]]
id = "tao"
password = "tao"
queues = ["other"]
[[agent]]
id = "bo"
password = "bo"
role = "handler"
[[agent]]
id = "sue"
password = "sue"
role = "supervisor"
supervises = ["other"]
[[agent]]
id = "admin"
password = "admin"
role = "administrator"
[[order_type]]
id = "fault"
notice = [{ on = "opened", partner = "crm", text = "{number}" }]
[[order_type]]
id = "complaint"
confidential = true
[[unit]]
id = "taxi"
people = ["tao"]
[[partner]]
id = "crm"
webhook = "http://SILENT"
secret = "sixteen bytes or more"
[[channel]]
id = "chat"
queue = "sales"
[channel.chat]
[[channel]]
id = "sms"
queue = "sales"
token = "sixteenbytesormore"
[channel.sms]
# Nothing listens here, so the message stays in the outbox. A silent gateway would time out on a slow machine.
url = "http://127.0.61.9:5071"
form = ["to={to}", "text={text}"]
"#;

const GREET: &str = r#"
start = "pick_up"
[steps.pick_up]
do = "answer"
next = "wait"
[steps.wait]
do = "enqueue"
queue = "sales"
data = { who = "{caller_number}" }
"#;

const VOICEMAIL: &str = r#"
start = "pick_up"
[steps.pick_up]
do = "answer"
next = "message"
[steps.message]
do = "record"
queue = "sales"
seconds_max = 60
next = "end"
on_failure = "end"
[steps.end]
do = "hang_up"
"#;

#[test]
fn a_person_is_seen_across_features_and_erased_from_every_table_while_a_node_dies() {
    let runtime = tokio::runtime::Runtime::new().unwrap();
    let database = runtime.block_on(postgres::Server::start(&[]));
    // It never answers, so deliveries stay in the outbox.
    let silent = TcpListener::bind("127.0.0.1:0").unwrap();
    let mut cluster = start(&database.address(), silent.local_addr().unwrap());
    let (leader, at) = (cluster.leader(), cluster.http(cluster.leader()));
    let admin = Person::at(at, "admin");
    let held = fill(&cluster, leader, &admin);
    events::has_webhook_events(&admin);
    merges(at, &admin);
    timeline_follows_rights(at, &admin);
    searches(at, &admin);
    opts_out(at);
    exports(at, &admin);
    shows_events_and_totals(&cluster, leader, &admin);
    let copied = || runtime.block_on(traces_in_copy(&database));
    wait_until("the copy has her", A_MINUTE, || copied().contains("said"));
    let traced = "access article_context article_feedback article_question cdr conversation customer \
        customer_access customer_alias customer_contact disposition entry helped message order_step outbox said work_order";
    let found = traces(&cluster, leader);
    let expected = traced.split_whitespace();
    assert_eq!(Vec::from_iter(expected.filter(|table| !found.contains(*table))), [""; 0]);
    let reports = || {
        ["queues", "conversations", "orders"]
            .map(|of| admin.gets(&format!("reports/{of}?from=0&to=4000000000000")))
    };
    let before = reports();

    let erase = |who: &Person, version: &Value| {
        who.tries(
            "POST",
            &format!("{ZELDA}/erase?background=true"),
            &json!({ "version": version }).to_string(),
        )
    };
    let version = admin.gets(ZELDA)["version"].clone();
    assert_eq!(erase(&Person::at(at, "sue"), &version).0, 403);
    assert_eq!(erase(&admin, &json!(1)).0, 409);
    let (status, job) = erase(&admin, &version);
    assert_eq!(status, 202, "{job}");
    // The first node that does not lead runs the job.
    let [job_leader, survivor] = others(leader);
    cluster.nodes[job_leader - 1].kill();
    let job = format!("jobs/{}", job["id"]);
    admin.sees(&job, "/state", "done");
    reports_what_is_kept(&admin.gets(&job)["result"], &held);

    for node in [leader, survivor] {
        let admin = Person::at(cluster.http(node), "admin");
        admin.sees(&job, "/state", "done");
        assert_eq!(traces(&cluster, node), BTreeSet::new(), "node {node}");
        let audit = admin.gets("audit");
        assert_eq!(audit["good"], true, "{audit}");
    }
    assert_eq!(copied(), BTreeSet::new());
    no_disk_has_a_trace(&mut cluster, job_leader);
    let after = reports();
    assert_eq!((&after[0], &after[2]["groups"]), (&before[0], &before[2]["groups"]));
    assert_eq!(after[2]["words"], json!([]), "the mark of an erasure is no frequent word");
    for figure in ["conversations", "received", "sent", "answered"] {
        assert_eq!(column(&after[1], figure), column(&before[1], figure), "{figure}");
    }
    admin.sees("search?q=eczema", "", json!([]));
    assert_eq!(admin.gets("messages?waiting=true")["items"], json!([]));
    assert_eq!(admin.gets("recordings")["items"].as_array().unwrap().len(), 1);
    assert_eq!(admin.tries("GET", &format!("{ZELDA}/timeline"), "").0, 404);
    assert_eq!(
        admin.gets(&format!("{BOB}/timeline"))["items"][0]["text"],
        "Bob Jones has no water"
    );
}

fn start(database: &str, silent: SocketAddr) -> Cluster {
    let flows = fresh_directory("flows");
    for (name, text) in [("greet.toml", GREET), ("voicemail.toml", VOICEMAIL)] {
        std::fs::write(flows.join(name), text).unwrap();
    }
    let centre = CENTRE.replace("SILENT", &silent.to_string());
    let cluster = Cluster::start_with("127.0.61.1", 15, |_, text| {
        let own = text.split_once("[flows]").unwrap().0;
        format!("{own}[flows]\ndirectory = {flows:?}\n[history]\naddress = {database:?}\n{centre}")
    });
    let admin = Person::at(cluster.http(1), "admin");
    admin.sees("status", "/agreed", tandem_center::version::NEWEST);
    admin.sees("orders/setup", "/types/0/id", "fault");
    admin.sees("conversations/setup", "/channels/0/id", "chat");
    cluster
}

/// Puts Zelda into every feature, and Bob beside her. Returns a recording of hers that is on hold.
fn fill(cluster: &Cluster, node: usize, admin: &Person) -> String {
    let contact = |channel, address| json!([{ "channel": channel, "address": address }]);
    let zelda = json!({ "name": "Zelda Quillfeather", "address": "9 Yarrow Lane", "contacts": contact("phone", "030 5551601") });
    let duplicate =
        json!({ "name": "Z. Quillfeather", "contacts": contact("email", "zq@example.com") });
    let bob = json!({ "name": "Bob Jones", "contacts": contact("phone", "030 5557777") });
    for (path, body) in [(ZELDA, zelda), (&format!("customers/{DUPLICATE}"), duplicate), (BOB, bob)]
    {
        assert_eq!(admin.tries("PUT", path, &body.to_string()).0, 200);
    }
    log_events(admin, &["*"]);
    let held = calls(cluster, node, admin);

    let upload = |name: &str| json!([{ "hash": admin.tries("POST", "files", &format!("GIF89a {name}")).1["hash"], "name": name }]);
    let chat =
        Visitor::new("chat", vec![admin.at]).writes("I am Zelda Quillfeather, and I have eczema");
    admin.posts(
        &format!("conversations/{chat}"),
        &json!({ "verb": "identify", "who": { "customer": DUPLICATE } }),
    );
    let sms = json!({ "channel": "sms", "to": "030 5551601", "text": "Dear Ms Quillfeather" });
    let sms = admin.posts("conversations", &sms)["number"].clone();
    let whisper = json!({ "verb": "whisper", "text": "Lives in Yarrow Lane", "files": upload("passport.gif") });
    admin.posts(&format!("conversations/{sms}"), &whisper);

    let by_mail = json!({ "name": "Zelda Quillfeather", "email": "ZQ@example.com" });
    for order in [
        json!({ "type": "fault", "text": "No water in Yarrow Lane", "reporter": by_mail, "files": upload("passport-2.gif") }),
        json!({ "type": "complaint", "text": "Quillfeather was cheated", "reporter": { "name": "Zelda Quillfeather", "phone": "030 5551601" } }),
        json!({ "type": "fault", "text": "Bob Jones has no water", "reporter": { "phone": "030 5557777" } }),
    ] {
        admin.posts("orders", &order);
    }
    admin.posts("orders/1001", &json!({ "verb": "note", "text": "Ring at Quillfeather" }));
    let version = admin.gets("orders/1002")["order"]["version"].clone();
    admin.posts("orders/1002", &json!({ "verb": "assign", "unit": "taxi", "version": version }));

    let sample = json!([{ "key": "water", "category": ["供水", "Water"], "zh": { "title": "停水" }, "en": { "title": "No water" } }]);
    admin.posts("knowledge/samples", &sample);
    let opened = json!({ "what": "opened", "article": 1, "question": "water for Zelda Quillfeather", "caller": "0305551601" });
    assert!(admin.tries("POST", "knowledge/notes", &opened.to_string()).0 < 300);
    admin.posts(
        "knowledge/feedback",
        &json!({ "topic": "policy", "text": "Zelda Quillfeather wants a refund" }),
    );
    let course = json!({ "course": { "title": "Water basics", "steps": [{ "article": 1 }] } });
    admin.posts("learning", &json!({ "do": "save", "thing": course }));

    admin.gets("conversations?q=quillf");
    admin.gets("recordings?number=0305551601");
    assert_eq!(
        admin.tries("POST", "orders", r#"{"type": "Zelda Quillfeather", "text": "x"}"#).0 / 100,
        4
    );
    held
}

/// She talks to Ana, who writes a note, and she leaves a voicemail. Returns the recording of the first call.
fn calls(cluster: &Cluster, node: usize, admin: &Person) -> String {
    let dials = |from, number| {
        let mut line = Line::new("127.0.61.8", cluster.sip(node));
        let offer = line.sdp("sendrecv");
        line.calls(from, number, &offer);
        let audio = line.is_told(200).audio();
        line.acks("");
        (line, audio)
    };
    let mut phone = Line::at("127.0.61.9:5070".parse().unwrap(), cluster.sip(node));
    let (mut zelda, audio) = dials("0305551601", "4000");
    picks_up(&mut phone);
    zelda.says(audio, 10);
    let version = json!({ "version": admin.gets(ZELDA)["version"] }).to_string();
    assert_eq!(
        admin.tries("POST", &format!("{ZELDA}/erase"), &version).1["reason"]["code"],
        "customer-in-call"
    );
    zelda.hangs_up();
    phone.is_hung_up();
    admin.sees("cdrs", "/items/0/outcome", "answered");
    let call = admin.gets("cdrs")["items"][0].clone();
    let dispose = json!({ "do": "dispose", "call": call["call"], "disposition": "sold", "note": "has eczema" });
    Person::at(admin.at, "ana").posts("commands", &json!({ "id": "1", "command": dispose }));
    let held = call["recording"].as_str().unwrap().to_owned();
    assert!(
        admin.tries("POST", &format!("recordings/{held}/hold"), r#"{"reason": "a dispute"}"#).0
            < 300
    );

    let (mut zelda, audio) = dials("+49305551601", "4001");
    zelda.says(audio, 100);
    zelda.hangs_up();
    admin.sees("cdrs", "/items/0/outcome", "left-message");
    held
}

fn merges(at: SocketAddr, admin: &Person) {
    let version = |path: &str| admin.gets(path)["version"].clone();
    let merge = |who: &str, duplicate: &str, duplicate_version: &Value| {
        let body = json!({ "version": version(ZELDA), "duplicate": duplicate, "duplicate_version": duplicate_version });
        Person::at(at, who).tries("POST", &format!("{ZELDA}/merge"), &body.to_string())
    };
    let seen = version(&format!("customers/{DUPLICATE}"));
    assert_eq!(merge("ana", DUPLICATE, &seen).0, 403);
    assert_eq!(merge("sue", DUPLICATE, &json!(1)).0, 409);
    assert_eq!(merge("sue", "00000000000000a1", &version(ZELDA)).0, 400);
    let (status, merged) = merge("sue", DUPLICATE, &seen);
    assert_eq!((status, &merged["note"]), (200, &json!("name: Z. Quillfeather")));
    assert_eq!(column(&merged["contacts"], "address"), json!(["+49305551601", "zq@example.com"]));
    assert_eq!(admin.gets("conversations/1")["conversation"]["who"]["customer"], merged["id"]);
    assert_eq!(merge("sue", DUPLICATE, &seen).0, 404);
}

fn timeline_follows_rights(at: SocketAddr, admin: &Person) {
    let timeline =
        |who: &str| Person::at(at, who).gets(&format!("{ZELDA}/timeline"))["items"].clone();
    let all = timeline("admin");
    assert_eq!(
        column(&all, "category"),
        json!(["complaint", "fault", "sms", "chat", "inbound", "inbound"])
    );
    let (mut paged, mut after) = (Vec::new(), Some(String::new()));
    while let Some(query) = after {
        let page = admin.gets(&format!("{ZELDA}/timeline?limit=1{query}"));
        paged.push(page["items"][0].clone());
        after = page["next"].as_str().map(|next| format!("&after={next}"));
    }
    assert_eq!(Value::from(paged), all);
    assert_eq!(all[5]["recordings"].as_array().unwrap().len(), 1);
    // Tao belongs to the unit that she complains about, and serves another queue.
    let of_tao = timeline("tao");
    assert_eq!(
        column(&of_tao, "text"),
        json!(["No water in Yarrow Lane", "", "", "", "has eczema"])
    );
    assert_eq!(of_tao[4]["recordings"], json!([]));
    assert_eq!(Person::at(at, "bo").tries("GET", &format!("{ZELDA}/timeline"), "").0, 403);
    assert_eq!(admin.tries("GET", &format!("{ZELDA}/timeline?after=x"), "").0, 400);
}

fn searches(at: SocketAddr, admin: &Person) {
    let finds = |who: &str, text: &str| {
        let found = Person::at(at, who).gets(&format!("search?q={text}"));
        let hits = found.as_array().unwrap().iter().flat_map(|of| of["hits"].as_array().unwrap());
        hits.map(|hit| hit["kind"].as_str().unwrap()).collect::<Vec<_>>().join(" ")
    };
    wait_until("the index has everything", A_MINUTE, || {
        finds("admin", "water") == "order order article course"
    });
    assert_eq!(finds("admin", "030-5551601"), "call call customer order conversation");
    assert_eq!(finds("ana", "030-5551601"), "call customer order conversation");
    assert_eq!(finds("tao", "030-5551601"), "customer");
    assert_eq!(finds("tao", "quillfeather"), "customer order", "not the complaint");
    assert_eq!(finds("bo", "quillfeather"), "");
    assert_eq!(finds("tao", "ZQ@example.com"), "customer order");
    assert_eq!(finds("ana", "passp"), "order conversation");
    let other = json!({ "name": "Anna-Lena Müller", "account": "K-47/11", "contacts": [{ "channel": "phone", "address": "+442079460101" }] });
    assert_eq!(admin.tries("PUT", "customers/00000000000000c1", &other.to_string()).0, 200);
    for typed in ["1601", "zq@ex", "annalena", "muller", "mueller", "k4711", "020-7946-0101"] {
        assert!(finds("tao", typed).starts_with("customer"), "{typed}");
        assert_eq!(
            admin.gets(&format!("customers?q={typed}"))["items"].as_array().unwrap().len(),
            1,
            "{typed}"
        );
    }
    assert_eq!(admin.gets("search?q=030-5551601&limit=1")[0]["has_more"], true);
    assert_eq!(admin.tries("GET", "search?q=%20", "").0, 400);
}

fn exports(at: SocketAddr, admin: &Person) {
    let path = format!("{ZELDA}/personal-data");
    assert_eq!(Person::at(at, "sue").tries("GET", &path, "").0, 403);
    let export = admin.gets(&path);
    let count = |section: &str| export["sections"][section].as_array().map_or(0, Vec::len);
    let sections = [
        "customer",
        "calls",
        "call-notes",
        "recordings",
        "voicemail",
        "conversations",
        "orders",
        "articles-opened",
    ];
    assert_eq!(sections.map(count), [1, 2, 1, 2, 1, 2, 2, 1], "{export}");
    assert_eq!(
        export["sections"]["accesses"].as_array().unwrap().last().unwrap()["what"],
        "exported"
    );
    let text = export.to_string();
    assert!(
        text.contains("I have eczema") && text.contains("Ring at") && !text.contains("Bob"),
        "{text}"
    );

    // An order from before the number was shared stays with its owner of that time.
    let partner = json!({ "name": "Pat Jones", "contacts": [{ "channel": "phone", "address": "030 5557777" }] });
    admin.tries("PUT", "customers/00000000000000b2", &partner.to_string());
    let export = admin.gets(&format!("{BOB}/personal-data"));
    assert_eq!(export["shared_contacts"], json!(["+49305557777"]));
    assert_eq!(column(&export["sections"]["orders"], "number"), json!([1003]));
    let export = admin.gets("customers/00000000000000b2/personal-data");
    assert_eq!(export["sections"]["orders"], Value::Null);
}

fn shows_events_and_totals(cluster: &Cluster, node: usize, admin: &Person) {
    let events = admin.gets("event-kinds");
    assert!(column(&events[0]["events"], "name").as_array().unwrap().contains(&json!("offered")));
    assert_eq!(
        events[2]["events"][0],
        json!({ "subject": "orders", "name": "open", "description": "An order was created." })
    );
    let totals = admin.gets("totals");
    let features = [
        "calls",
        "customers",
        "work-orders",
        "conversations",
        "knowledge",
        "training",
        "campaigns",
        "sales",
        "follow-up",
        "transcripts",
        "portal",
        "quality",
        "workforce",
        "reports",
        "webhooks",
        "access",
        "sign-in",
        "database",
        "backups",
        "solutions",
        "bots",
    ];
    assert_eq!(column(&totals, "feature"), json!(features));
    assert_eq!(column(&events, "feature"), json!([&features[..], &["jobs"]].concat()));
    assert_eq!(
        totals[0]["totals"],
        json!({ "ended_last_hour": 2, "answered_last_hour": 1, "abandoned_last_hour": 0 })
    );
    assert_eq!(
        totals[2]["totals"],
        json!({ "open": 3, "with_unit": 1, "overdue": 0, "opened_last_hour": 3 })
    );
    for (gauge, value) in [
        (r#"waiting{feature="calls",kind="voicemail"}"#, 1.0),
        (r#"waiting{feature="conversations",kind="chat"}"#, 1.0),
        (r#"items{feature="conversations",name="open"}"#, 2.0),
        (r#"items{feature="customers",name="customers"}"#, 4.0),
        (r#"items{feature="knowledge",name="published"}"#, 2.0),
        (r#"items{feature="training",name="valid_certificates"}"#, 0.0),
    ] {
        // A scrape leaves out the figures that it cannot read in time.
        let mut shown = None;
        wait_until(gauge, A_MINUTE, || {
            shown = cluster.metric(node, &format!("tandem_feature_{gauge}"));
            shown.is_some()
        });
        assert_eq!(shown, Some(value), "{gauge}");
    }
    let of_sue = Person::at(admin.at, "sue").gets("totals");
    assert_eq!(column(&of_sue[0]["waiting"], "queue"), json!(["other", "other"]));
    assert_eq!(Person::at(admin.at, "ana").tries("GET", "totals", "").0, 403);
}

fn reports_what_is_kept(report: &Value, held: &str) {
    let erased = [
        "customers",
        "calls",
        "recordings",
        "voicemail",
        "conversations",
        "orders",
        "attachments",
        "postgresql-copies",
    ];
    assert_eq!(
        json!(erased.map(|kind| &report["erased"][kind])),
        json!([1, 2, 1, 1, 2, 2, 2, 1]),
        "{report}"
    );
    let kept = report["kept"]
        .as_object()
        .unwrap()
        .iter()
        .map(|(reason, of)| (reason.clone(), of["items"].clone()));
    let expected = json!({
        "legal-hold": [held], "open-order": ["1001", "1002"], "partner": ["crm"],
        "statistics": [], "free-text": [], "disk": [], "backups": [],
    });
    assert_eq!(Value::Object(kept.collect()), expected);
}

/// The node that was down during the erasure catches up too.
fn no_disk_has_a_trace(cluster: &mut Cluster, down: usize) {
    cluster.restart(down);
    let traced = || {
        let mut grep = std::process::Command::new("grep");
        grep.args(["-r", "-a", "-i", "-l"]).args(TRACES.iter().flat_map(|trace| ["-e", trace]));
        String::from_utf8(
            grep.args(cluster.nodes.iter().map(|node| &node.data)).output().unwrap().stdout,
        )
        .unwrap()
    };
    let begun = std::time::Instant::now();
    while !traced().is_empty() && begun.elapsed() < A_MINUTE {
        std::thread::sleep(std::time::Duration::from_millis(500));
    }
    assert_eq!(traced(), "");
}

fn opts_out(at: SocketAddr) {
    let (ana, admin) = (Person::at(at, "ana"), Person::at(at, "admin"));
    let (path, notice) =
        (format!("{BOB}/opt-outs"), r#"{"channel": "sms", "to": "030 5557777", "text": "Hello"}"#);
    let entry =
        |opted_out| json!({ "channel": "sms", "address": "+49305557777", "opted_out": opted_out });
    assert_eq!(ana.gets(&path), json!([entry(false)]));
    assert_eq!(ana.tries("PUT", &path, &entry(true).to_string()), (200, json!([entry(true)])));
    let sent = admin.tries("POST", "notices", notice).1;
    let conversation = format!("conversations/{}", sent["number"]);
    assert_eq!(
        admin.gets(&conversation)["messages"][0]["detail"],
        "the customer has opted out",
        "{sent}"
    );
    assert_eq!(ana.tries("PUT", &format!("{ZELDA}/opt-outs"), &entry(true).to_string()).0, 404);
    // A single conversation can be deleted too.
    assert_eq!([&ana, &admin].map(|who| who.tries("DELETE", &conversation, "").0), [403, 200]);
    assert_eq!(admin.gets(&conversation)["messages"][0]["text"], "[erased]");
}

fn column(rows: &Value, name: &str) -> Value {
    rows.as_array().unwrap().iter().map(|row| row[name].clone()).collect()
}

fn has_trace(text: &str) -> bool {
    TRACES.iter().any(|trace| text.to_lowercase().contains(&trace.to_lowercase()))
}

/// The tables of a node in which any column has a trace of her.
fn traces(cluster: &Cluster, node: usize) -> BTreeSet<String> {
    let db = Reader::of_node(&cluster.nodes[node - 1].data).connect().unwrap();
    let tables = "SELECT name FROM sqlite_schema WHERE type = 'table'";
    let tables: Vec<String> = tandem_store::all(&db, tables, [], |row| row.get(0)).unwrap();
    let is_traced = |row: &rusqlite::Row<'_>| {
        Ok((0..row.as_ref().column_count()).any(|column| match row.get_ref_unwrap(column) {
            ValueRef::Text(bytes) | ValueRef::Blob(bytes) => {
                has_trace(&String::from_utf8_lossy(bytes))
            }
            ValueRef::Null | ValueRef::Integer(_) | ValueRef::Real(_) => false,
        }))
    };
    let has_row = |table: &String| {
        tandem_store::all(&db, &format!("SELECT /* test */ * FROM {table}"), [], is_traced)
            .unwrap()
            .contains(&true)
    };
    tables.into_iter().filter(has_row).collect()
}

async fn traces_in_copy(database: &postgres::Server) -> BTreeSet<String> {
    let (client, mut found) = (database.ask().await, BTreeSet::new());
    let tables =
        "SELECT table_name::text FROM information_schema.tables WHERE table_schema = 'tandem'";
    for table in client.query(tables, &[]).await.unwrap() {
        let table: String = table.get(0);
        let rows = client
            .query(&format!("SELECT whole_row::text FROM tandem.{table} AS whole_row"), &[])
            .await
            .unwrap();
        found.extend(rows.iter().any(|row| has_trace(row.get(0))).then_some(table));
    }
    found
}
