//! Web chats through HTTP: how soon a customer's message is at the agent's desk on three nodes, beside a desk's command in the
//! same run; and `TANDEM_VISITORS`, 20,000 unless said, who write once a minute at one node. 5,000 of them wait for news; the
//! others ask every 20 seconds, as hidden tabs do.

#![allow(clippy::print_stdout, reason = "a benchmark reports on standard output")]
#![allow(clippy::unwrap_used, reason = "a benchmark that cannot run should end")]

#[path = "../tests/support/mod.rs"]
mod support;

use std::net::SocketAddr;
use std::time::{Duration, Instant};

use rustix::process::{Resource, Rlimit, getrlimit, setrlimit};
use serde_json::{Value, json};
use support::cluster::Cluster;
use support::person::Person;
use support::{Node, fresh_directory};
use tandem_client::protocol::Do;
use tandem_client::{Client, News, Options};
use tokio::sync::mpsc;
use tokio::task::JoinSet;
use tokio::time::{sleep, sleep_until};

const CHAT: &str = "[[channel]]\nid = 'chat'\nqueue = 'support'\nchat = {}\n";

/// Of each visitor, a minute apart. The first begins a conversation.
const MESSAGES: u32 = 3;

/// Visitors whose chat is before their eyes.
const WATCHING: u32 = 5_000;

#[derive(Clone)]
struct Visitor {
    web: reqwest::Client,
    url: String,
    number: u32,
}

impl Visitor {
    async fn asks(&self, request: reqwest::RequestBuilder) -> Value {
        let from = std::net::Ipv4Addr::from(0x0a00_0000 + self.number);
        let request = request
            .header("Authorization", format!("Visitor {:032}", self.number))
            .header("X-Forwarded-For", from.to_string());
        request.send().await.unwrap().error_for_status().unwrap().json().await.unwrap()
    }

    async fn writes(&self, id: u32) -> Value {
        self.asks(
            self.web
                .post(&self.url)
                .json(&json!({ "id": id.to_string(), "text": "请问我的订单什么时候能到？" })),
        )
        .await
    }

    /// Says when it has seen each of its messages.
    async fn watches(self, seen: mpsc::UnboundedSender<Instant>) {
        let (mut query, mut known) = (String::new(), 0);
        while known < MESSAGES as usize {
            let view = self.asks(self.web.get(format!("{}{query}", self.url))).await;
            query = format!("?conversation={}&version={}", view["conversation"], view["version"]);
            if std::mem::replace(&mut known, view["messages"].as_array().unwrap().len()) < known {
                seen.send(Instant::now()).unwrap();
            }
        }
    }
}

fn url(node: SocketAddr) -> String {
    format!("http://{node}/api/v1/channels/chat/chat")
}

fn report(what: &str, mut times: Vec<Duration>) {
    times.sort();
    println!(
        "{what}: p50 {:.1?}, p99 {:.1?} of {}",
        times[times.len() / 2],
        times[times.len() * 99 / 100],
        times.len()
    );
}

#[tokio::main(flavor = "current_thread")]
async fn main() {
    if !std::env::args().any(|argument| argument == "--bench") {
        return;
    }
    let most = getrlimit(Resource::Nofile).maximum;
    setrlimit(Resource::Nofile, Rlimit { current: most, maximum: most }).unwrap();
    tandem_tls::install();
    let web = reqwest::Client::builder()
        .no_proxy()
        .pool_idle_timeout(Duration::from_secs(2))
        .build()
        .unwrap();
    to_the_desk(&web).await;
    many(&web).await;
}

/// From the beginning of the visitor's request at one node until a desk at the next has the news and has read the conversation.
async fn to_the_desk(web: &reqwest::Client) {
    let trusts = "[http]\ntrusted_proxies = ['127.0.0.0/8']\n";
    let cluster = Cluster::start_with("127.0.22.4", 15, |_, text| {
        format!("{}\n{CHAT}", text.replacen("[http]\n", trusts, 1))
    });
    let ana = Person::at(cluster.http(2), "ana");
    ana.sees("conversations/setup", "/channels/0/id", "chat");
    let options = Options::new(&[&cluster.http(2).to_string()], "ana", "ana");
    let (desk, mut news) =
        Client::start(Options { sign_in: Some(true), changes_from: Some(0), ..options });
    let (mut first, mut later, mut commands) = (Vec::new(), Vec::new(), Vec::new());
    for number in 0..300 {
        let begun = Instant::now();
        desk.command(Do::Ready { agent: None }).await.unwrap();
        commands.push(begun.elapsed());
        let visitor =
            Visitor { web: web.clone(), url: url(cluster.http(1 + number as usize % 3)), number };
        let path = format!("conversations/{}", number + 1);
        for id in 0..4 {
            sleep(Duration::from_millis(30)).await;
            let (begun, writer) = (Instant::now(), visitor.clone());
            tokio::spawn(async move { writer.writes(id).await });
            while !matches!(news.next().await.unwrap(), News::Changes(told) if told.changes.iter().any(|of| of.asks_you))
            {
            }
            let read = web
                .get(format!("http://{}/api/v1/{path}", ana.at))
                .bearer_auth(&ana.token)
                .send()
                .await
                .unwrap();
            assert_eq!(read.json::<Value>().await.unwrap()["conversation"]["unread"], id + 1);
            if id == 0 { &mut first } else { &mut later }.push(begun.elapsed());
        }
        ana.posts(&path, &json!({ "verb": "close" }));
    }
    report("the first message, through the queue to an agent's desk", first);
    report("a later message", later);
    report("a desk's command", commands);
}

async fn many(web: &reqwest::Client) {
    let visitors: u32 =
        std::env::var("TANDEM_VISITORS").map_or(20_000, |many| many.parse().unwrap());
    let (file, http) = (fresh_directory("conversations").join("node.toml"), "127.0.22.5:8080");
    let own = format!(
        "[sip]\nudp = ['127.0.22.5:5060']\ntcp = []\n[http]\nlisten = '{http}'\nvisitors_max = 6000\ntrusted_proxies = ['127.0.0.0/8']"
    );
    std::fs::write(
        &file,
        format!(
            "{own}\n[[queue]]\nid = 'support'\n[[agent]]\nid = 'ana'\npassword = 'ana'\n{CHAT}"
        ),
    )
    .unwrap();
    let node = Node::start(&file, http);
    Person::at(node.http, "ana").sees("conversations/setup", "/channels/0/id", "chat");
    let (mut all, start, minute) =
        (JoinSet::new(), tokio::time::Instant::now(), Duration::from_secs(60));
    for number in 0..visitors {
        let visitor = Visitor { web: web.clone(), url: url(node.http), number };
        all.spawn(async move {
            let ((tell, mut seen), mut times) = (mpsc::unbounded_channel(), Vec::new());
            for id in 0..MESSAGES {
                sleep_until(start + minute * id + minute * number / visitors).await;
                let begun = Instant::now();
                visitor.writes(id).await;
                if !number.is_multiple_of(visitors.div_ceil(WATCHING)) {
                    for _ in 0..3 {
                        visitor.asks(visitor.web.get(&visitor.url)).await;
                        sleep(Duration::from_secs(if id + 1 < MESSAGES { 19 } else { 0 })).await;
                    }
                    continue;
                }
                if id == 0 {
                    tokio::spawn(visitor.clone().watches(tell.clone()));
                }
                times.push(seen.recv().await.unwrap() - begun);
            }
            times
        });
    }
    let times = all.join_all().await.concat();
    let of_node = |file| std::fs::read_to_string(format!("/proc/{}/{file}", node.pid())).unwrap();
    let ticks: u64 = of_node("stat")
        .split(' ')
        .skip(13)
        .take(2)
        .map(|ticks| ticks.parse::<u64>().unwrap())
        .sum();
    let memory = of_node("status")
        .lines()
        .find(|line| line.starts_with("VmHWM"))
        .unwrap()
        .split_whitespace()
        .nth(1)
        .unwrap()
        .to_owned();
    report(&format!("{visitors} visitors, until a message is back in the writer's window"), times);
    println!(
        "the node: {:.2} cores, {memory} kB at most",
        ticks as f64 / 100.0 / start.elapsed().as_secs_f64()
    );
}
