//! Written channels on three real nodes, with Dovecot as the mailbox, while nodes are killed.

mod bot;
mod centres;
#[allow(clippy::print_stderr, reason = "its log says why a test has failed")]
#[path = "../../crates/channels/tests/it/mail/dovecot.rs"]
mod dovecot;
mod inspection;
mod providers;
pub(crate) mod services;
#[path = "../../crates/channels/tests/it/mail/sink.rs"]
pub(crate) mod sink;
mod status;
mod storm;

use std::net::SocketAddr;

use serde_json::json;
use tandem_channel_settings::mail::Security;
use tandem_client::protocol::Do;
use tandem_client::{Client, Options};

use self::dovecot::Dovecot;
use crate::support::cluster::{Cluster, others};
use crate::support::line::Line;
use crate::support::person::{A_MINUTE, Person};
use crate::support::visitor::{Visitor, to_channel};
use crate::support::{fresh_directory, wait_until};

const PASSWORD: &str = "sixteen bytes or more";

const FLOW: &str = r#"
start = "kind"
[steps]
kind = { do = "branch", cases = [{ variable = "channel", equals = "help", next = "bot" }], otherwise = "phone" }
bot = { do = "bot", next = "bye", on_failure = "person" }
phone = { do = "ask", text = "Your number?", variable = "phone", next = "email", on_failure = "person" }
email = { do = "ask", text = "Your mail address?", variable = "email", next = "person", on_failure = "person" }
person = { do = "enqueue", queue = "support" }
bye = { do = "hang_up" }
"#;

async fn until(what: &str, holds: impl FnMut() -> bool) {
    tokio::task::yield_now().await;
    wait_until(what, A_MINUTE, holds);
}

fn shop(prefix: &str, more: &str) -> Cluster {
    let flows = fresh_directory("flows");
    std::fs::write(flows.join("written.toml"), FLOW).unwrap();
    let centre = format!(
        "[flows]\ndirectory = {flows:?}\n[numbering]\ncountry_code = '86'\nnational_digits = 11\n\
         [[number]]\nnumber = 'echo'\necho = true\n[[queue]]\nid = 'support'\n\
         [[agent]]\nid = 'ana'\nname = 'Ana'\npassword = 'ana'\nqueues = ['support']\n\
         [[agent]]\nid = 'admin'\npassword = 'admin'\nrole = 'administrator'\n\
         [[channel]]\nid = 'chat'\nqueue = 'support'\nflow = 'written'\nchat = {{}}\n{more}"
    );
    let cluster = Cluster::start_with(prefix, 60, |_, text| {
        format!("{}{centre}", text.split_once("[flows]").unwrap().0)
    });
    Person::at(cluster.http(1), "ana").sees("conversations/setup", "/channels/0/id", "chat");
    cluster
}

fn nodes(cluster: &Cluster) -> Vec<SocketAddr> {
    (1..=3).map(|node| cluster.http(node)).collect()
}

/// Ana is ready at a desk that goes on at any node.
async fn ana_comes(nodes: &[SocketAddr]) -> Client {
    let servers: Vec<String> = nodes.iter().map(ToString::to_string).collect();
    let options =
        Options::new(&servers.iter().map(String::as_str).collect::<Vec<_>>(), "ana", "ana");
    let (desk, mut news) = Client::start(Options { sign_in: Some(true), ..options });
    tokio::spawn(async move { while news.next().await.is_some() {} });
    desk.command(Do::Ready { agent: None }).await.unwrap();
    desk
}

fn answers(ana: &Person, number: i64, text: &str) {
    ana.sees(&format!("conversations/{number}"), "/conversation/agent", "ana");
    ana.posts(
        &format!("conversations/{number}?command=say{number}"),
        &json!({ "verb": "say", "text": text, "seen": 1_000_000, "closes": true }),
    );
}

fn audit(cluster: &Cluster, node: usize) -> String {
    let audit = Person::at(cluster.http(node), "admin").gets("audit");
    assert_eq!(audit["good"], true, "{audit}");
    audit["covers"].to_string()
}

#[tokio::test(flavor = "multi_thread")]
async fn a_chat_at_night_a_mail_in_the_morning_and_a_call_at_noon_are_one_history_and_a_node_dies_in_each()
 {
    let mailbox = Dovecot::start().await;
    let mail = toml::to_string(&mailbox.settings(Security::Tls)).unwrap();
    let mail = format!(
        "[[channel]]\nid = 'mail'\nqueue = 'support'\nsecret = '{PASSWORD}'\nacknowledgement = 'We have it.'\n[channel.mail]\n{mail}"
    );
    let form = "[[channel]]\nid = 'form'\nqueue = 'support'\nform = { answers_by = 'mail' }\n";
    let mut cluster = shop("127.0.22.2", &format!("{form}{mail}"));

    let mut li = Visitor::new("chat", nodes(&cluster));
    let chat = li.writes("My lamp is broken");
    li.is_told("Your number?");
    let leader = cluster.leader();
    cluster.nodes[leader - 1].kill();
    li.writes("138 0013 8000");
    li.is_told("Your mail address?");
    li.writes("Ana@Example.com");
    cluster.restart(leader);
    let waiting = "tandem_tasks_waiting{medium=\"chat\",queue=\"support\"}";
    wait_until("the chat waits", A_MINUTE, || cluster.metric(leader, waiting) == Some(1.0));
    let _desk = ana_comes(&nodes(&cluster)).await;
    answers(&Person::at(cluster.http(leader), "ana"), chat, "Send us a picture");
    assert_eq!(li.is_told("Send us a picture")["agent"], "Ana");
    wait_until("it waits no more", A_MINUTE, || cluster.metric(leader, waiting) == Some(0.0));
    assert_eq!(li.messages_until("Send us a picture").len(), 6);

    // The first node that does not lead reads the mailbox.
    mailbox.gets("picture");
    let (leader, reader) = (cluster.leader(), others(cluster.leader()).into_iter().min().unwrap());
    cluster.nodes[reader - 1].kill();
    let ana = Person::at(cluster.http(leader), "ana");
    answers(&ana, chat + 1, "A new one is on its way");
    let has = |words: &str| mailbox.sink.mails().into_iter().rfind(|mail| mail.contains(words));
    wait_until("the acknowledgement and the answer arrive", 2 * A_MINUTE, || {
        has("We have it.").is_some() && has("A new one is on its way").is_some()
    });
    assert!(
        has("We have it.").unwrap().contains("auto-replied")
            && has("its way").unwrap().contains("In-Reply-To: <picture@example.com>")
    );
    assert_eq!(mailbox.sink.envelope().len(), 2, "one sender and one recipient");
    let sent = "tandem_channel_sends_total{channel=\"mail\",result=\"accepted\"}";
    wait_until("it is counted", A_MINUTE, || {
        (1..=3).any(|node| cluster.metric(node, sent) > Some(0.0))
    });
    cluster.restart(reader);

    let mut line = Line::new("127.0.0.1", cluster.sip(1));
    let offer = line.sdp("sendrecv");
    line.calls("13800138000", "echo", &offer);
    let answer = line.repeats_until(&[200], A_MINUTE);
    line.goes_on(&answer);
    line.acks("");
    let ana = Person::at(cluster.http(leader), "admin");
    let owner = ana.gets("calls")["items"][0]["owner"].as_u64().unwrap() as usize;
    cluster.nodes[owner - 1].kill();
    cluster.wait_for_owned_call(&others(owner));
    line.says_bye();
    line.repeats_until(&[200], A_MINUTE);

    has_one_history(&cluster, others(owner)[0], chat);
}

fn has_one_history(cluster: &Cluster, other: usize, chat: i64) {
    let posted = "email=ana%40example.com&text=Thanks&Order+no=7";
    let sends = |body| {
        to_channel(
            cluster.http(other),
            ("POST", "form/form"),
            "Content-Type: application/x-www-form-urlencoded",
            body,
        )
        .unwrap()
        .0
    };
    let ana = Person::at(cluster.http(other), "ana");
    ana.sees(&format!("history?conversation={chat}"), "/contacts/0/kind", "call");
    assert_eq!([posted, posted, "email=ana&text=x"].map(sends), [200, 200, 400]);
    let history = ana.gets("history?phone=13800138000");
    let kinds: Vec<_> = history["contacts"]
        .as_array()
        .unwrap()
        .iter()
        .map(|of| of["kind"].as_str().unwrap())
        .collect();
    assert_eq!(kinds, ["form", "call", "mail", "chat"]);
    let proven = audit(cluster, other);
    assert!(
        proven.contains("2 accepted + 3 in web chats") && proven.contains("5 received"),
        "{proven}"
    );
}
