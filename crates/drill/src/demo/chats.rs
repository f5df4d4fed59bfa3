//! Simulated web chats: customers ask, colleagues answer and close, and whoever answers as Ana is thanked.

use std::time::Duration;

use serde::Deserialize;
use serde_json::{Value, json};
use tandem_api::routing::page::Page;
use tandem_conversations::conversation::{ChatView, ConversationState, MessageSource};
use tandem_conversations::view::ConversationView;
use tokio::sync::watch;

use super::desks::Desks;
use super::people::{Cast, customer_id};
use crate::solutions::Solution;

const CHAT: &str = "/api/v1/channels/chat/chat";
const SETTINGS: &str = "/api/v1/inbox/settings";

/// Chats that begin at once, and the most that are open.
const OPEN_MAX: usize = 6;

const TURN: Duration = Duration::from_secs(2);

/// While somebody looks, a chat begins every so many turns.
const NEW_CHAT_TURNS: usize = 8;

/// How long colleagues take to answer, and then to close.
const ANSWER_AFTER_MS: i64 = 15_000;

#[derive(Debug, Deserialize)]
struct Sample {
    question: String,
    answer: String,
}

struct Chats {
    cast: &'static Cast,
    samples: Vec<Sample>,
    desks: Desks,
    begun: usize,
    /// The visitors whose chats are not closed, each by its serial number.
    open: Vec<usize>,
}

/// Plays until `watched` has no sender. It says whether somebody looks.
pub(super) async fn play(solution: Solution, servers: Vec<String>, watched: watch::Receiver<bool>) {
    let samples = serde_json::from_str(solution.chats).expect("a test plays the shipped chats");
    let (cast, desks) = (Cast::of(Some(solution)), Desks::new(servers));
    let (mut chats, mut turn) =
        (Chats { cast, samples, desks, begun: 0, open: Vec::new() }, 0_usize);
    while watched.has_changed().is_ok() && !chats.samples.is_empty() {
        let is_watched = *watched.borrow();
        let is_first = chats.begun < OPEN_MAX;
        let result = if is_first
            || is_watched && turn.is_multiple_of(NEW_CHAT_TURNS) && chats.open.len() < OPEN_MAX
        {
            chats.begin().await
        } else {
            chats.answer().await
        };
        if let Err(error) = &result {
            chats.desks.recover_from(error);
        }
        if result.is_err() || !is_first {
            tokio::time::sleep(TURN).await;
        }
        turn += 1;
    }
}

impl Chats {
    async fn writes(&self, visitor: usize, id: &str, text: &str) -> anyhow::Result<Value> {
        Ok(self
            .desks
            .of_visitor(secret(visitor))?
            .post(CHAT, &json!({ "id": id, "text": text }))
            .await?)
    }

    /// Gives the inbox a rule, a service level, a result and ratings, unless it has settings.
    async fn set_up(&mut self) -> anyhow::Result<()> {
        let (cast, admin) = (self.cast, self.desks.of("admin").await?);
        if admin.get::<Value>(SETTINGS).await?["version"] != 0 {
            return Ok(());
        }
        let label = cast.says("money", "费用");
        let values = ["invoice", "refund", "pay", "send back", "发票", "退款", "费"];
        let conditions = json!([{ "field": "anywhere", "test": "contains", "values": values }]);
        let settings = json!({
            "version": 0,
            "labels": [label],
            "results": [cast.says("Solved", "已解决"), cast.says("Passed on", "已转办")],
            "requires_result": false,
            "rules": [{ "name": cast.says("Questions about money", "费用问题"), "trigger": "new", "conditions": conditions, "labels": [label] }],
            "service_levels": [{ "name": cast.says("Standard", "标准"), "answer_minutes": 5, "resolution_minutes": 60 }],
            "rated_channels": ["chat"],
        });
        admin.put::<Value>(SETTINGS, &settings).await?;
        Ok(())
    }

    async fn begin(&mut self) -> anyhow::Result<()> {
        if self.begun == 0 {
            self.set_up().await?;
        }
        let (visitor, place) = (self.begun, self.begun % self.cast.customers.len());
        let written = self
            .writes(visitor, "question", &self.samples[visitor % self.samples.len()].question)
            .await?;
        let customer = &self.cast.customers[place];
        let who = json!({ "customer": customer_id(place).to_string(), "name": self.cast.marked(customer.name), "phone": customer.number });
        let (path, admin) =
            (format!("/api/v1/conversations/{}", written["number"]), self.desks.of("admin").await?);
        admin.post::<Value>(&path, &json!({ "verb": "identify", "who": who })).await?;
        self.open.push(visitor);
        self.begun += 1;
        Ok(())
    }

    async fn answer(&mut self) -> anyhow::Result<()> {
        for visitor in self.open.clone() {
            let chat: ChatView = self.desks.of_visitor(secret(visitor))?.get(CHAT).await?;
            let last = chat.messages.last().map(|message| message.by);
            if chat.state == ConversationState::Closed {
                if chat.messages.last().is_some_and(|question| !question.choices.is_empty()) {
                    self.writes(visitor, "rating", ["5", "4", "5", "2"][visitor % 4]).await?;
                }
                self.open.retain(|other| *other != visitor);
            } else if last == Some(MessageSource::Agent) {
                self.writes(
                    visitor,
                    "thanks",
                    self.cast.says("Thank you, that helps.", "好的，谢谢。"),
                )
                .await?;
            } else if chat.state == ConversationState::Flow {
                self.writes(visitor, "person", "人工").await?;
            }
        }
        let now = jiff::Timestamp::now().as_millisecond();
        for colleague in self.cast.colleagues {
            let desk = self.desks.of(colleague.id).await?;
            for it in desk.get::<Page<ConversationView>>("/api/v1/conversations").await?.items {
                let sample = self
                    .samples
                    .iter()
                    .find(|sample| Some(&sample.question) == it.first_text.as_ref());
                let answer = sample.map_or(
                    self.cast.says("Let me look into that for you.", "好的，我帮您查一下。"),
                    |sample| &sample.answer,
                );
                let act = match it.state {
                    ConversationState::Given => json!({ "verb": "read" }),
                    _ if now < it.last_at + ANSWER_AFTER_MS => continue,
                    _ if it.first_answered.is_some() => json!({ "verb": "close" }),
                    ConversationState::Flow
                    | ConversationState::Waiting
                    | ConversationState::Open
                    | ConversationState::Answered
                    | ConversationState::Snoozed
                    | ConversationState::Closed => {
                        // Every fifth answer lacks its greeting, so that inspection finds something.
                        let greeting = if it.number % 5 == 0 {
                            ""
                        } else {
                            self.cast.says("Hello! ", "您好！")
                        };
                        let text = format!("{greeting}{answer}");
                        json!({ "verb": "say", "text": text, "seen": i64::MAX })
                    }
                };
                desk.post::<Value>(&format!("/api/v1/conversations/{}", it.number), &act).await?;
            }
        }
        Ok(())
    }
}

/// What a visitor's browser would have drawn at random.
fn secret(visitor: usize) -> String {
    format!("{visitor:032x}")
}
