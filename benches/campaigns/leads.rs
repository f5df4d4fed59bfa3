//! Filters a long list beside plain SQLite, resets it while visitors chat, and exports it.

use std::time::{Duration, Instant};

use serde_json::{Value, json};
use tokio::time::sleep;

use crate::Bench;

const FILTER_MAX: Duration = Duration::from_secs(1);
const CHAT_MAX: Duration = Duration::from_millis(250);

impl Bench {
    pub(crate) async fn leads(mut self, rows: u64) {
        let campaign = self.plan(json!({ "queue": "sales" }), 3).await;
        self.load(&campaign, rows).await;
        let (filter, chat) =
            (self.slowest_filter(&campaign).await, self.slowest_chat(&campaign, rows).await);
        for format in ["csv", "xlsx"] {
            let (began, path) = (Instant::now(), format!("{campaign}/lead-export?format={format}"));
            let bytes = self.server.save(&path, &mut tempfile::tempfile().unwrap()).await.unwrap();
            println!("export of {} MB as {format} in {:.0?}", bytes / 1_000_000, began.elapsed());
        }
        assert!(filter <= FILTER_MAX && chat <= CHAT_MAX, "filter {filter:?}, chat {chat:?}");
    }

    /// Asks for the first page and the count at once, as the desk does.
    async fn slowest_filter(&self, campaign: &str) -> Duration {
        let db =
            rusqlite::Connection::open(tandem_store::Reader::of_node(&self.nodes[0].data).file())
                .unwrap();
        // A million calls would take too long, so this fills the node's index of last attempts.
        let called = "INSERT INTO tandem_lead_last SELECT number, iif(number % 3, 'no-answer', 'busy'), 1, NULL, number
            FROM campaign_lead WHERE number > (SELECT coalesce(max(lead), 0) FROM tandem_lead_last) ORDER BY number LIMIT 20000";
        while db.execute(called, []).unwrap() > 0 {
            sleep(Duration::from_millis(100)).await;
        }
        let mut slowest = Duration::ZERO;
        for (filter, plain) in [
            (
                json!({ "states": ["waiting"], "attempts_max": 2 }),
                "WHERE state = 'waiting' AND attempts <= 2",
            ),
            (json!({ "q": "customer 77777" }), "WHERE name LIKE '%customer 77777%'"),
            (
                json!({ "fields": { "last_order": "Kettle" } }),
                "WHERE fields ->> 'last_order' = 'Kettle'",
            ),
            (
                json!({ "outcomes": ["busy"] }),
                "JOIN tandem_lead_last ON lead = number WHERE outcome = 'busy'",
            ),
        ] {
            let [page, count] =
                ["leads", "lead-count"].map(|route| format!("{campaign}/{route}?filter={filter}"));
            let began = Instant::now();
            let (_, count) =
                tokio::try_join!(self.server.get::<Value>(&page), self.server.get::<Value>(&count))
                    .unwrap();
            let (took, began) = (began.elapsed(), Instant::now());
            let plain = format!("SELECT count(*) FROM campaign_lead {plain}");
            let expected: i64 = db.query_row(&plain, [], |row| row.get(0)).unwrap();
            println!(
                "{filter}: {expected} leads in {took:.0?}; plain SQLite counts them in {:.0?}",
                began.elapsed()
            );
            assert_eq!(count["leads"], expected);
            slowest = slowest.max(took);
        }
        slowest
    }

    async fn slowest_chat(&self, campaign: &str, rows: u64) -> Duration {
        let (path, reset) = (
            format!("{campaign}/lead-changes?background=true"),
            json!({ "action": "reset", "filter": {} }),
        );
        let mut job: Value = self.server.post(&path, &reset).await.unwrap();
        let (began, mut times) = (Instant::now(), Vec::new());
        while times.is_empty() || job["state"] == "running" {
            times.push(chat(times.len() as u32).await);
            sleep(Duration::from_millis(100)).await;
            job = self.server.get(&format!("/api/v1/jobs/{}", job["id"])).await.unwrap();
        }
        assert_eq!(job["result"]["changed"], rows, "{job}");
        for (visitor, time) in times.iter().enumerate().filter(|(_, time)| **time > CHAT_MAX / 2) {
            println!("chat {} of {} took {time:.0?}", visitor + 1, times.len());
        }
        times.sort_unstable();
        let [p50, p99, max] = [50, 99, 100].map(|percent| times[(times.len() - 1) * percent / 100]);
        println!(
            "reset of {rows} leads in {:.0?}; chat p50 {p50:.0?}, p99 {p99:.0?}, slowest {max:.0?}",
            began.elapsed()
        );
        max
    }
}

/// Times a visitor's first message. Each visitor has their own loopback address, as each address has a rate limit.
async fn chat(visitor: u32) -> Duration {
    let from = std::net::IpAddr::from((0x7f01_0001 + visitor).to_be_bytes());
    let client = reqwest::Client::builder()
        .tls_certs_only([])
        .no_proxy()
        .local_address(from)
        .build()
        .unwrap();
    let request = client
        .post(format!("http://127.0.0.1{}:8080/api/v1/channels/chat/chat", 1 + visitor % 3))
        .header("Authorization", format!("Visitor {visitor:032}"))
        .json(&json!({ "id": "1", "text": "Where is my parcel?" }));
    let began = Instant::now();
    request.send().await.unwrap().error_for_status().unwrap();
    began.elapsed()
}
