//! Personal voicemail, missed calls and callback entries: who sees them, and how they are mailed and erased.

use std::collections::BTreeSet;

use serde_json::{Value, json};
use tandem_client::{Client, News, NewsOf, Options};
use tandem_transcripts::Transcripts;
use tandem_transcripts::rules::{Command, LiveLine, PassResult};
use tandem_transcripts::transcript::{Line as Said, Speaker};
use tokio::time::timeout;

use crate::campaigns::network::tone;
use crate::channels::sink::Sink;
use crate::support::cluster::{Cluster, others};
use crate::support::inside::Inside;
use crate::support::line::Line;
use crate::support::line::voice::words;
use crate::support::person::{A_MINUTE, Person};
use crate::support::side::Side;
use crate::support::{download, wait_until};

const ZELDA: &str = "02075550100";
const CUSTOMER: &str = "customers/00000000000000a1";
const EVERYTHING: &str = "messages?kind=all&personal=true";

/// Nobody is signed in, so calls to ana go to her voicemail, and ben misses his.
const PEOPLE: &str = "
numbering = { country_code = '44', national_prefix = '0' }
number = [{ number = '201', agent = 'ana' }, { number = '202', agent = 'ben' }, { number = '300', flow = 'voicemail' }]
queue = [{ id = 'support', voicemail_email = ['team@example.com'] }]
custom_role = [{ id = 'reader', permissions = ['read-calls'] }]
agent = [
  { id = 'ana', password = 'ana', voicemail = true, voicemail_by_email = true, email = 'ana@example.com' },
  { id = 'ben', password = 'ben', phone_password = 'ben', device = 'sip:ben@IP:5070', queues = ['support'] },
  { id = 'eve', password = 'eve', phone_password = 'eve', device = 'sip:eve@IP:5071', custom_role = 'reader' },
  { id = 'sue', password = 'sue', role = 'supervisor' },
  { id = 'admin', password = 'admin', role = 'administrator' },
]";

const VOICEMAIL: &str = r#"
start = "answer"
steps.answer = { do = "answer", next = "message" }
steps.message = { do = "record", queue = "support", next = "end", on_failure = "end" }
steps.end = { do = "hang_up" }
"#;

fn start(ip: &str, more: &str) -> Inside {
    // Inline tables end at the first heading, and those of the node come first.
    let people: toml::Table = PEOPLE.replace("IP", ip).parse().unwrap();
    let entries = format!("{people}\n[http]\nlisten = '{ip}:8080'\n{more}");
    Inside::start(ip, &entries, &[("voicemail", VOICEMAIL)])
}

/// It only sends: nothing reads mail at that port.
fn mail_channel(sink: &Sink) -> String {
    format!(
        "[[channel]]\nid = 'mail'\nqueue = 'support'\nsecret = 'password'\n[channel.mail]\n\
         address = 'help@example.org'\nimap_host = '127.0.0.1'\nimap_port = {0}\n\
         smtp_host = '127.0.0.1'\nsmtp_port = {0}\nsmtp_security = 'plain'\nsmtp_login = false\n",
        sink.port
    )
}

/// The caller is in the middle of a voicemail with this id.
pub(crate) fn speaks_to(node: &Inside, number: &str) -> (Line, String) {
    let Side { mut line, audio, .. } = node.is_dialled(ZELDA, number).gets_through();
    let id = || {
        node.looks_at(|center| {
            let call = center.calls().find(|call| call.has_spoken())?;
            Some(format!("{}-{}", call.id, call.act()?.seq))
        })
    };
    line.talks_until((audio, 0x10), A_MINUTE, || id().is_some());
    line.says(audio, 25);
    (line, id().unwrap())
}

fn is_missed(node: &Inside, number: &str) {
    let mut caller = node.is_dialled(ZELDA, number);
    caller.is_told(480);
    caller.acks_refusal();
}

fn adds_zelda(admin: &Person) {
    let zelda = json!({ "name": "Zelda", "contacts": [{ "channel": "phone", "address": ZELDA }] });
    let (status, answer) = admin.tries("PUT", CUSTOMER, &zelda.to_string());
    // A request that was repeated after a timeout meets its own first try.
    assert!([200, 409].contains(&status), "{answer}");
    admin.sees(CUSTOMER, "/name", "Zelda");
}

fn kinds(who: &Person, path: &str) -> Vec<String> {
    let items = who.gets(path)["items"].as_array().unwrap().clone();
    items.iter().map(|item| item["kind"].as_str().unwrap().to_owned()).collect()
}

fn handles(who: &Person, id: &str) -> u16 {
    let command = json!({ "id": id, "command": { "do": "handle-message", "message": id } });
    who.tries("POST", "commands", &command.to_string()).0
}

/// A WebSocket that only watches, and has its snapshot.
fn watches(node: &Inside, name: &str, changes_from: Option<i64>) -> (Client, NewsOf) {
    let mut options = Options::new(&[&node.node().config.http.listen.to_string()], name, name);
    (options.sign_in, options.changes_from) = (Some(false), changes_from);
    node.block_on(async {
        let (client, mut news) = Client::start(options);
        while !matches!(news.next().await.unwrap(), News::Snapshot(_)) {}
        (client, news)
    })
}

/// The names of the events about mailboxes, up to a queue's first voicemail.
fn told(node: &Inside, (_client, mut news): (Client, NewsOf)) -> Vec<String> {
    let mut names = Vec::new();
    while names.last().is_none_or(|name| name != "message-left") {
        let next = node.block_on(async { timeout(A_MINUTE, news.next()).await });
        let News::Events(frame) = next.unwrap().unwrap() else { continue };
        let events = frame.events.iter().map(|event| serde_json::to_value(event).unwrap());
        let events = events.filter(|event| event["message"].is_string());
        names.extend(events.map(|event| event["event"].as_str().unwrap().to_owned()));
    }
    names
}

#[test]
fn a_persons_voicemail_is_theirs_alone_and_is_mailed_when_its_transcript_is_done() {
    let runtime = tokio::runtime::Runtime::new().unwrap();
    let sink = runtime.block_on(Sink::start());
    let node = start("127.0.161.1", &mail_channel(&sink));
    let _api = node.serves_http();
    let at = node.node().config.http.listen;
    let [ana, ben, sue, admin] = ["ana", "ben", "sue", "admin"].map(|name| Person::at(at, name));
    adds_zelda(&admin);

    let (mut caller, id) = speaks_to(&node, "201");
    let text = "the boiler leaks".to_owned();
    let line = Said { from: 1, to: 2, speaker: Speaker::Customer, agent: None, text, gap: None };
    let transcribe = |command| node.block_on(node.node().execute::<Transcripts>(&command)).unwrap();
    let live = Said { text: "the broiler".into(), ..line.clone() };
    let live = LiveLine { recording: id.clone(), watchers: BTreeSet::new(), line: live };
    transcribe(Command::Add(vec![live]));
    let transcript = format!("recordings/{id}/transcript");
    assert_eq!(sue.tries("GET", &transcript, "").0, 403, "while it is being recorded");
    caller.hangs_up();

    ana.sees(EVERYTHING, "/items/0/person", "ana");
    assert_eq!(kinds(&admin, "messages?person=ana"), ["voicemail"]);
    for (who, path) in [
        (&ana, "messages"),
        (&admin, "messages"),
        (&sue, EVERYTHING),
        (&sue, "messages?queue=@ana"),
    ] {
        assert_eq!(kinds(who, path), [""; 0], "{path}");
    }
    assert_eq!(sue.tries("GET", "messages?person=ana", "").0, 403);
    let result = PassResult { lines: vec![line], ..PassResult::default() };
    transcribe(Command::Finish { recording: id.clone(), result });
    for who in [&ana, &admin] {
        wait_until("it is found", A_MINUTE, || {
            who.gets("search?q=boiler").to_string().contains(&id)
        });
        assert_eq!(download(at, &id, &who.token).0, 200);
    }
    admin.sees(&format!("{CUSTOMER}/timeline"), "/items/0/recordings/0", id.as_str());
    for who in [&ben, &sue] {
        assert_eq!(download(at, &id, &who.token).0, 403);
        assert_eq!((who.tries("GET", &transcript, "").0, handles(who, &id)), (403, 403));
        for path in ["search?q=boiler", &format!("{CUSTOMER}/timeline")] {
            assert!(!who.gets(path).to_string().contains(&id), "{path}");
        }
    }

    wait_until("the mail", A_MINUTE, || !sink.mails().is_empty());
    let mail = sink.mails().remove(0);
    for part in ["To: ana@example.com", "Voicemail from 02075550100", "the boiler leaks", ".wav"] {
        assert!(mail.contains(part), "{part} in {mail:.2000}");
    }
    assert!(admin.gets("access").to_string().contains("mailed to ana@example.com"));
    assert_eq!(handles(&ana, &id), 200);
}

#[test]
fn administrators_get_the_voicemail_of_somebody_who_is_suspended() {
    let node = start("127.0.161.77", "");
    let _api = node.serves_http();
    let at = node.node().config.http.listen;
    let [ana, sue, admin] = ["ana", "sue", "admin"].map(|name| Person::at(at, name));
    let (mut caller, id) = speaks_to(&node, "201");
    caller.hangs_up();
    ana.sees(EVERYTHING, "/items/0/person", "ana");
    assert_eq!(kinds(&admin, EVERYTHING), [""; 0]);

    let suspension = r#"{"value": {"suspended": true}}"#;
    assert_eq!(admin.tries("PUT", "configuration/objects/agent/ana", suspension).0, 200);
    admin.sees(EVERYTHING, "/items/0/person", "ana");
    assert_eq!(kinds(&sue, EVERYTHING), [""; 0]);
    assert_eq!(handles(&admin, &id), 200);
}

#[test]
fn a_missed_call_reaches_only_its_person_if_they_ask_and_is_erased_with_its_caller() {
    let node = start("127.0.161.2", "");
    let _api = node.serves_http();
    let at = node.node().config.http.listen;
    let [ben, sue, admin] = ["ben", "sue", "admin"].map(|name| Person::at(at, name));
    adds_zelda(&admin);
    let sockets = [("ben", Some(-1)), ("ben", None), ("sue", Some(-1))];
    let [new, old, sues] = sockets.map(|(name, changes)| watches(&node, name, changes));

    is_missed(&node, "202");
    speaks_to(&node, "300").0.hangs_up();
    assert_eq!(told(&node, new), ["mailbox-changed", "message-left"]);
    assert_eq!([told(&node, old), told(&node, sues)], [["message-left"]; 2]);
    assert_eq!(kinds(&ben, EVERYTHING), ["voicemail", "missed-call"]);
    assert_eq!(kinds(&ben, "messages?kind=missed-call&personal=true"), ["missed-call"]);
    for (who, path) in [(&ben, "messages"), (&ben, "messages?personal=true"), (&sue, EVERYTHING)] {
        assert_eq!(kinds(who, path), ["voicemail"], "{path}");
    }
    let entry = ben.gets(EVERYTHING)["items"][1].clone();
    assert_eq!((&entry["queue"], &entry["number"]), (&json!(""), &json!(ZELDA)));
    assert_eq!(download(at, entry["id"].as_str().unwrap(), &ben.token).0, 404);
    let timeline = admin.gets(&format!("{CUSTOMER}/timeline")).to_string();
    assert!(
        timeline.contains(entry["call"].as_str().unwrap()) && !timeline.contains("missed-call")
    );

    // The queue's voicemail is to be mailed, and there is no mail channel.
    let alarm = "voicemail was not mailed to team@example.com: there is no mail channel";
    node.skips_until("the alarm", || admin.gets("alarms").to_string().contains(alarm));

    let version = json!({ "version": admin.gets(CUSTOMER)["version"] });
    let (status, report) = admin.tries("POST", &format!("{CUSTOMER}/erase"), &version.to_string());
    assert!(status < 300, "{report}");
    assert_eq!(kinds(&ben, &format!("{EVERYTHING}&waiting=true")), [""; 0]);
    assert!(!ben.gets(EVERYTHING).to_string().contains(ZELDA));
}

#[test]
fn an_administrator_is_told_of_a_leavers_missed_calls_and_can_still_handle_them() {
    let node = start("127.0.161.4", "");
    let _api = node.serves_http();
    let admin = Person::at(node.node().config.http.listen, "admin");
    is_missed(&node, "202");
    let bens = "messages?kind=all&person=ben";
    admin.sees(bens, "/items/0/kind", "missed-call");

    let archive = |kind, id| json!({ "action": "archive", "kind": kind, "id": id, "detach": true });
    let leaves = json!({ "changes": [archive("number", "202"), archive("agent", "ben")] });
    let preview = admin.posts("configuration/preview", &leaves);
    let mut reasons = preview["consequences"].as_array().unwrap().iter().map(|of| &of["reason"]);
    let warning = reasons.find(|reason| reason["code"] == "will-leave-messages");
    assert_eq!(warning.map(|reason| &reason["params"]["count"]), Some(&json!("1")), "{preview}");
    admin.posts("configuration/changes", &leaves);
    let entry = admin.gets(bens)["items"][0].clone();
    assert_eq!(handles(&admin, entry["id"].as_str().unwrap()), 200);
}

#[test]
fn a_code_needs_the_permission_to_take_calls_and_counts_in_no_report() {
    let node = start("127.0.161.3", "");
    let _api = node.serves_http();
    let dials = |name, port| {
        let mut phone = node.phone_at(port);
        let offer = phone.sdp("sendrecv");
        phone.calls_as((name, name), "*45", &offer);
        phone
    };
    dials("eve", 5071).is_told(403);
    assert_eq!(node.state_of("eve"), "logged out");
    is_missed(&node, "202");
    dials("ben", 5070).gets_through().line.hangs_up();

    let sue = Person::at(node.node().config.http.listen, "sue");
    sue.sees("cdrs", "/items/0/flow", "built-in:phone-code");
    assert_eq!(sue.gets("totals")[0]["totals"]["ended_last_hour"], 1);
    let counted = |call: &Value| {
        let id = call["call"].as_str().unwrap().to_owned();
        let read = node.node().ask(move |db| tandem_records::interaction::of_call(db, &id, 0));
        node.block_on(read).unwrap().is_some()
    };
    let calls = sue.gets("cdrs")["items"].clone();
    assert_eq!([counted(&calls[0]), counted(&calls[1])], [false, true]);
}

#[test]
fn voicemail_is_mailed_once_though_the_job_leader_dies_and_is_played_from_another_node() {
    let runtime = tokio::runtime::Runtime::new().unwrap();
    let sink = runtime.block_on(Sink::start());
    let more = format!(
        "{}[[agent]]\nid = 'cy'\nphone_password = 'cy'\ndevice = 'sip:cy@127.0.162.201:5070'\nqueues = ['support']\n",
        mail_channel(&sink)
    );
    let mut cluster = Cluster::start_with("127.0.162.", 15, |_, text| {
        let mailed = "name = \"Support\"\nvoicemail_email = ['team@example.com']";
        text.replacen("name = \"Support\"", mailed, 1) + &more
    });
    let leader = cluster.leader();
    let [job_leader, carrier] = others(leader);
    let mut alice = Line::new("127.0.162.200", cluster.sip(carrier));
    alice.dials("alice", "voicemail");
    let Side { line: mut alice, audio, .. } = alice.gets_through();
    // A key ends the greeting.
    wait_until("the tone", A_MINUTE, || {
        alice.presses('1');
        std::thread::sleep(std::time::Duration::from_millis(200));
        cluster.metric(carrier, "tandem_recordings_active") == Some(1.0)
    });
    alice.says(audio, 75);
    alice.hangs_up();
    cluster.nodes[job_leader - 1].kill();

    let mut phone = Line::at("127.0.162.201:5070".parse().unwrap(), cluster.sip(leader));
    let offer = phone.sdp("sendrecv");
    phone.calls_as(("cy", "cy"), "*97", &offer);
    let Side { line: mut phone, audio, .. } = phone.gets_through();
    wait_until("the phone plays what alice said", A_MINUTE, || {
        phone.speaks(audio, 0xff);
        phone.has_heard(0x10)
    });
    phone.hangs_up();

    wait_until("the mail", A_MINUTE, || !sink.mails().is_empty());
    let [mail] = &sink.mails()[..] else { panic!("{} mails", sink.mails().len()) };
    for part in ["Voicemail for Support from alice", "There is no transcript", "UklGR"] {
        assert!(mail.contains(part), "{part} in {mail:.2000}");
    }
    assert!(mail.len() > 16_000, "a second of audio");
}

#[test]
fn a_gateways_busy_tone_ends_the_call_and_is_no_message() {
    // No silence ends these messages within the test.
    let flow = VOICEMAIL.replace("queue =", "silence_seconds = 60, queue =");
    let entries = "[[number]]\nnumber = '300'\nflow = 'voicemail'\n[[queue]]\nid = 'support'\n";
    let node = Inside::start("127.0.9.23", entries, &[("voicemail", &flow)]);
    let busy = [tone(450.0, 350), tone(0.0, 350)].concat().repeat(30);
    let messages = || {
        node.looks_at(|center| {
            center.message_count(&tandem_center::QueueId::parse("support").unwrap())
        })
    };

    let Side { mut line, audio, .. } = node.is_dialled(ZELDA, "300").gets_through();
    let voice = line.voice(audio);
    voice.plays(busy.clone());
    line.is_hung_up();
    assert_eq!(messages(), 0);

    let Side { mut line, audio, .. } = node.is_dialled(ZELDA, "300").gets_through();
    let voice = line.voice(audio);
    voice.plays(words("when-do-you-open").repeat(10));
    node.until_a_call("the caller has spoken", |call| call.has_spoken());
    voice.plays(busy);
    line.is_hung_up();
    assert_eq!(messages(), 1);
}
