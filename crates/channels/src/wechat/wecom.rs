//! WeCom's customer service: a push is only a bell, and messages are fetched by a cursor.
//!
//! A node that hears the bell reads on from the committed cursor, and commits each page before its cursor. Two nodes
//! may do that at once: each takes all from some committed cursor on, in order, and the inbox knows repetitions. The
//! slower one may set the cursor back, which costs a second reading and loses nothing.
//!
//! Files that are still to come are committed with the cursor, so any node goes on trying for them.
//!
//! Never moves a session to a person in WeCom: from then on we could not send.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, PoisonError};
use std::time::Duration;

use anyhow::{Context as _, bail, ensure};
use serde_json::{Value, json};
use tandem_channel_api::{
    Adapter, Answer, Delivery, Heard, Inbox, Incoming, Later, Outgoing, Push, Sent,
};
use tokio::sync::Mutex;
use tokio::time::{Instant, sleep, timeout};

use super::api::Api;
use super::codes::{Failure, undelivered};
use super::envelope::{Envelope, Refusal};
use super::late::{Downloads, Late};
use super::media::Stored;
use super::sending;
use super::words::{budget_of_message, described, unreadable};
use crate::hook::http::quoted;

/// A push is answered after so long, while the reading goes on. WeCom waits five seconds.
const ANSWERING_MAX: Duration = Duration::from_secs(3);

/// The token of a push lifts the limit on questions for ten minutes.
const BELL_HOLDS: Duration = Duration::from_secs(9 * 60);

/// How long a file may hold up the messages behind it.
const FETCHING_MAX: Duration = Duration::from_secs(15);

/// How long the names of a page's customers may hold it up.
const NAMING_MAX: Duration = Duration::from_secs(2);

/// So many customers WeCom names at once.
const NAMES_MAX: usize = 100;

/// Of one reading, against a service that never ends. The next one goes on from there.
const PAGES_MAX: usize = 1000;

/// Of the company's accounts: how many WeCom lists at once, and how many are looked through.
const ACCOUNTS_AT_ONCE: usize = 100;
const ACCOUNTS_MAX: usize = 5000;

/// The `origin` of what a customer wrote. 4 is an event, 5 a colleague in WeCom's own app.
const FROM_CUSTOMER: i64 = 3;

#[derive(Debug)]
pub(super) struct CustomerService {
    envelope: Envelope,
    pause: Duration,
    account: Arc<Account>,
}

struct Account {
    api: Arc<Api>,
    downloads: Arc<Downloads>,
    id: String,
    /// The token of the last push, and when it came.
    bell: std::sync::Mutex<Option<(String, Instant)>>,
    /// How many readings were asked for.
    asked: AtomicU64,
    /// How many of them the last reading stood for, and how it ended. Held while this node reads.
    read: Mutex<(u64, Result<(), String>)>,
}

impl CustomerService {
    pub(super) fn new(
        api: Arc<Api>,
        downloads: Arc<Downloads>,
        envelope: Envelope,
        open_kfid: &str,
        pause: Duration,
    ) -> Self {
        let (id, read) = (open_kfid.into(), Mutex::new((0, Ok(()))));
        let account = Account { api, downloads, id, bell: None.into(), asked: 0.into(), read };
        Self { envelope, pause, account: Arc::new(account) }
    }

    async fn answer(&self, push: &Push, inbox: Arc<dyn Inbox>) -> Result<Answer, Refusal> {
        if !push.is_post {
            return Ok(Answer::plain(200, self.envelope.encrypted_echo(push)?));
        }
        let said = self.envelope.open(push)?;
        let is_ours = ["", self.account.id.as_str()].contains(&said.get("OpenKfId"));
        if said.get("Event") == "kf_msg_or_event" && is_ours {
            *self.account.bell() = Some((said.get("Token").into(), Instant::now()));
            let account = Arc::clone(&self.account);
            let reading = tokio::spawn(async move {
                let outcome = account.catch_up(&inbox).await;
                outcome.inspect_err(|why| tracing::warn!(why, "WeCom's messages were not read"))
            });
            if let Ok(Ok(Err(_)) | Err(_)) = timeout(ANSWERING_MAX, reading).await {
                return Ok(Answer::plain(503, "the messages could not be read now"));
            }
        }
        Ok(Answer::plain(200, "success"))
    }
}

impl Adapter for CustomerService {
    fn serve(&self, inbox: Arc<dyn Inbox>) -> Later<'_, anyhow::Result<()>> {
        Box::pin(async move {
            loop {
                self.account.catch_up(&inbox).await.map_err(anyhow::Error::msg)?;
                sleep(self.pause).await;
            }
        })
    }

    fn pushed(&self, push: Push, inbox: Arc<dyn Inbox>) -> Later<'_, Answer> {
        Box::pin(async move {
            self.answer(&push, inbox).await.unwrap_or_else(|refusal| refusal.answer())
        })
    }

    fn check(&self) -> Later<'_, anyhow::Result<Option<String>>> {
        Box::pin(async {
            self.account.api.check().await?;
            let name = self.account.name().await?;
            Ok(Some(format!(
                "WeCom accepts the secret and this node's address, and the app manages the account {name}."
            )))
        })
    }

    /// There are no templates here: a notice goes as its text.
    fn send(&self, message: Outgoing) -> Later<'_, Sent> {
        Box::pin(sending::send(&self.account.api, "kf/send_msg", message, |part, id| {
            part["open_kfid"] = self.account.id.as_str().into();
            part["msgid"] = id.into();
        }))
    }
}

impl Account {
    /// What the account is called, if the app may manage it.
    async fn name(&self) -> anyhow::Result<String> {
        for offset in (0..ACCOUNTS_MAX).step_by(ACCOUNTS_AT_ONCE) {
            let question = json!({ "offset": offset, "limit": ACCOUNTS_AT_ONCE });
            let said =
                self.api.post("kf/account/list", &question).await.map_err(Failure::explained)?;
            let accounts = list(&said["account_list"]);
            if let Some(ours) = accounts.iter().find(|it| it["open_kfid"] == self.id) {
                ensure!(
                    ours["manage_privilege"] != false,
                    "the app may not manage this account (通过API管理微信客服账号)"
                );
                return Ok(quoted(text(&ours["name"])));
            }
            if accounts.len() < ACCOUNTS_AT_ONCE {
                break;
            }
        }
        bail!("the company has no account with this `open_kfid`")
    }

    /// Ends after a reading that began after this call. Bells that ring during one reading share the next.
    async fn catch_up(&self, inbox: &Arc<dyn Inbox>) -> Result<(), String> {
        let ours = self.asked.fetch_add(1, Ordering::SeqCst) + 1;
        let mut read = self.read.lock().await;
        if read.0 < ours {
            let asked = self.asked.load(Ordering::SeqCst);
            *read = (asked, self.read_on(inbox).await.map_err(|error| format!("{error:#}")));
        }
        read.1.clone()
    }

    async fn read_on(&self, inbox: &Arc<dyn Inbox>) -> anyhow::Result<()> {
        let mut kept = inbox.cursor().await?.unwrap_or_default();
        let (mut cursor, mut late) = self.parse_cursor(&kept);
        late.retain(|file| self.downloads.follow(file, inbox));
        for _ in 0..PAGES_MAX {
            let page = self.page(&cursor).await?;
            inbox.connected();
            let has_more = page["has_more"].as_i64().context("WeCom's page lacks `has_more`")? != 0;
            let rest = self.take_all_but_rest(list(&page["msg_list"]), &mut late, inbox).await?;
            let next =
                Some(text(&page["next_cursor"])).filter(|next| !next.is_empty() && *next != cursor);
            let now = self.write_cursor(next.unwrap_or(&cursor), &late)?;
            if now != kept || !rest.is_empty() {
                inbox.take(rest, Some(now.clone())).await?;
                kept = now;
            }
            if !has_more {
                return Ok(());
            }
            ensure!(next.is_some(), "WeCom says that it has more, but its cursor does not move");
            cursor = next.unwrap_or_default().into();
        }
        bail!("WeCom still has more after {PAGES_MAX} pages")
    }

    /// A cursor is kept with its account, since it means nothing once `open_kfid` is changed. Late files stand on a line
    /// before both: a node of version 4 then reads from the beginning, which loses no message.
    fn write_cursor(&self, cursor: &str, late: &[Late]) -> serde_json::Result<String> {
        let first =
            if late.is_empty() { String::new() } else { serde_json::to_string(late)? + "\n" };
        Ok(format!("{first}{} {cursor}", self.id))
    }

    fn parse_cursor(&self, kept: &str) -> (String, Vec<Late>) {
        let (late, rest) = kept.split_once('\n').unwrap_or(("[]", kept));
        let cursor = rest.strip_prefix(&format!("{} ", self.id)).unwrap_or_default();
        (cursor.to_owned(), serde_json::from_str(late).unwrap_or_default())
    }

    async fn page(&self, cursor: &str) -> Result<Value, Failure> {
        let mut question = json!({ "open_kfid": self.id, "limit": 1000 });
        if !cursor.is_empty() {
            question["cursor"] = cursor.into();
        }
        let bell = self.bell().clone().filter(|(_, rung)| rung.elapsed() < BELL_HOLDS);
        if let Some((token, _)) = bell {
            let mut question = question.clone();
            question["token"] = token.into();
            match self.api.post("kf/sync_msg", &question).await {
                // The token may be what is refused: the push can have been late.
                Err(Failure::Code { .. }) => (),
                outcome => return outcome,
            }
        }
        self.api.post("kf/sync_msg", &question).await
    }

    /// Commits up to each file, so that only one is in memory, and gives what follows the last.
    async fn take_all_but_rest(
        &self,
        page: &[Value],
        late: &mut Vec<Late>,
        inbox: &Arc<dyn Inbox>,
    ) -> anyhow::Result<Vec<Heard>> {
        let is_customers =
            |said: &Value| said["origin"] == FROM_CUSTOMER && said["open_kfid"] == self.id;
        let senders = page
            .iter()
            .filter(|said| is_customers(said))
            .map(|said| text(&said["external_userid"]));
        let names = self.names(senders.collect()).await;
        let mut heard = Vec::new();
        for said in page {
            if said["msgtype"] == "event" && said["event"]["open_kfid"] == self.id {
                heard.extend(event(said));
            } else if is_customers(said) && !text(&said["external_userid"]).is_empty() {
                let (mut message, stored) = message(said);
                message.name = names.get(&message.from).cloned().unwrap_or_default();
                let Some(stored) = stored else {
                    heard.push(Heard::Message(message.into()));
                    continue;
                };
                let missing = self.downloads.attach(stored, &mut message, FETCHING_MAX).await;
                heard.push(Heard::Message(message.into()));
                inbox.take(std::mem::take(&mut heard), None).await?;
                let is_new = |file: &Late| late.iter().all(|known| known.id != file.id);
                let missing =
                    missing.filter(|file| is_new(file) && self.downloads.follow(file, inbox));
                late.extend(missing);
            }
        }
        Ok(heard)
    }

    /// Those that WeCom gives in time. A message does without.
    async fn names(&self, customers: BTreeSet<&str>) -> BTreeMap<String, String> {
        let (mut names, customers) = (BTreeMap::new(), Vec::from_iter(customers));
        let asking = async {
            for some in customers.chunks(NAMES_MAX) {
                let question = json!({ "external_userid_list": some });
                let Ok(said) = self.api.post("kf/customer/batchget", &question).await else {
                    return;
                };
                for one in list(&said["customer_list"]) {
                    names.insert(
                        text(&one["external_userid"]).into(),
                        text(&one["nickname"]).into(),
                    );
                }
            }
        };
        let _in_time = timeout(NAMING_MAX, asking).await;
        names
    }

    fn bell(&self) -> std::sync::MutexGuard<'_, Option<(String, Instant)>> {
        // Each change leaves it whole.
        self.bell.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl fmt::Debug for Account {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Account").field("id", &self.id).finish_non_exhaustive()
    }
}

fn message(said: &Value) -> (Incoming, Option<Stored>) {
    let kind = text(&said["msgtype"]);
    let body = &said[kind];
    let of = |name: &str| text(&body[name]);
    let stored = Stored::of(kind, of("media_id"), "");
    let words = match kind {
        "text" => of("content").into(),
        "location" => {
            let place = format!("{}, {}", body["latitude"], body["longitude"]);
            described("location", &[of("name"), of("address"), &place])
        }
        "link" => described("link", &["title", "desc", "url"].map(of)),
        "miniprogram" => described("mini program", &[of("title")]),
        "business_card" => described("card", &[of("userid")]),
        "channels_shop_product" => described("product", &["title", "product_id"].map(of)),
        "channels_shop_order" => {
            described("order", &["order_id", "product_titles", "state"].map(of))
        }
        _ if stored.is_some() => String::new(),
        _ => unreadable(kind),
    };
    let budget = Some(budget_of_message(said["send_time"].as_i64()));
    (Incoming { text: words, budget, ..incoming(said, said) }, stored)
}

/// Entering a session buys nothing that an agent could use, and the other events are about WeCom's own agents.
fn event(said: &Value) -> Option<Heard> {
    let event = &said["event"];
    match text(&event["event_type"]) {
        "msg_send_fail" => Some(Heard::Receipt {
            id: text(&event["fail_msgid"]).into(),
            delivery: Delivery::Failed,
            detail: undelivered(event["fail_type"].as_i64().unwrap_or_default()),
        }),
        "user_recall_msg" => {
            let text = described("has taken back a message", &[]);
            Some(Heard::Message(Incoming { text, is_aside: true, ..incoming(said, event) }.into()))
        }
        _ => None,
    }
}

fn incoming(said: &Value, sender: &Value) -> Incoming {
    let id = said["msgid"].as_str().filter(|id| !id.is_empty()).map(Into::into);
    Incoming { id, from: text(&sender["external_userid"]).into(), ..Incoming::default() }
}

fn text(value: &Value) -> &str {
    value.as_str().unwrap_or_default()
}

fn list(value: &Value) -> &[Value] {
    value.as_array().map_or(&[], Vec::as_slice)
}
