//! Answers the steps `customer`, `order` and `notify` of flows.
//!
//! A node that takes a call over does its step again, so each is done once by the call and the step's number. Whoever
//! types a number learns how far that order is; its answer, and the right to urge or rate, are its reporter's.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use anyhow::{Context as _, ensure};
use serde::Deserialize;
use serde_json::{Value, json};
use tandem_center::CallId;
use tandem_center::flow::{HttpRequest, IvrResult};
use tandem_center::numbering::is_number;
use tandem_conversations::Conversations;
use tandem_conversations::command::{ConversationCommand, NewNotice};
use tandem_customers::rows::{self, Wanted};
use tandem_work_orders::Orders;
use tandem_work_orders::command::{NewOrder, OrderAct, OrderCommand};
use tandem_work_orders::query::{Told, for_caller};
use tandem_work_orders::order::Reporter;
use tandem_store::Rules;
use tandem_replica::ProposalError;
use tandem_settings::config::orders::Verb;
use tokio::time::{sleep, timeout};

use crate::ivr_http::fields;
use crate::node::Node;

/// The keys of the step, with their variables filled in.
#[derive(Debug, Default, Deserialize)]
#[serde(default)]
struct Asked {
    verb: String,
    caller: String,
    number: String,
    value: String,
    r#type: String,
    text: String,
    fields: BTreeMap<String, String>,
    channel: String,
    to: Option<String>,
    template: Option<String>,
}

impl Node {
    /// Does the step of this number of a call; `then` runs on the runtime.
    pub(crate) fn ask_records(
        self: &Arc<Self>,
        step: (CallId, u32),
        request: HttpRequest,
        then: impl FnOnce(IvrResult) + Send + 'static,
    ) {
        let node = Arc::clone(self);
        let step = (Some(step.0), format!("{}-{}", step.0, step.1));
        tokio::spawn(async move { then(node.answer_step(&request, step).await) });
    }

    /// Does a step of a call or a conversation, once under its reference.
    pub(super) async fn answer_step(
        &self,
        request: &HttpRequest,
        step: (Option<CallId>, String),
    ) -> IvrResult {
        let reference = step.1.clone();
        let answer =
            timeout(Duration::from_millis(request.timeout_ms.into()), self.answer(step, request))
                .await;
        let answer = answer.unwrap_or_else(|late| Err(late.into()));
        let answer = answer.inspect_err(
            |error| tracing::info!(step = reference, %error, "a flow goes to on_failure"),
        );
        IvrResult::Http {
            ok: answer.is_ok(),
            fields: fields(&answer.unwrap_or_default(), &request.save),
        }
    }

    async fn answer(
        &self,
        (call, reference): (Option<CallId>, String),
        request: &HttpRequest,
    ) -> anyhow::Result<Value> {
        let asked: Asked = serde_json::from_str(request.body.as_deref().unwrap_or_default())?;
        let phone =
            is_number(&asked.caller).then(|| self.config.numbering.rule().normal(&asked.caller));
        match &*asked.verb {
            "customer" => self.customer(phone.context("the number is hidden")?).await,
            "notify" => {
                let Asked { channel, to, template, text, fields, .. } = asked;
                let (to, reference) =
                    (to.or(phone).context("the number is hidden")?, Some(reference));
                let notice =
                    Box::new(NewNotice { channel, to, template, text, values: fields, reference });
                self.insist::<Conversations>(&ConversationCommand::Notify(notice))
                    .await
                    .map(|_| Value::Null)
            }
            "ask" | "bot" => anyhow::bail!("a caller cannot write"),
            _ => self.order((call, reference), phone, asked).await,
        }
    }

    async fn order(
        &self,
        (call, reference): (Option<CallId>, String),
        phone: Option<String>,
        asked: Asked,
    ) -> anyhow::Result<Value> {
        let Asked { verb, number, value, r#type: kind, text, fields, .. } = asked;
        let mut number = Some(number)
            .filter(|typed| !typed.is_empty())
            .map(|typed| typed.parse())
            .transpose()?;
        if verb == "open" {
            let reporter = Reporter {
                phone: phone.clone(),
                call: call.map(|call| call.to_string()),
                ..Reporter::default()
            };
            let reference = Some(reference.clone());
            let order = Box::new(NewOrder {
                kind,
                text,
                reference,
                fields,
                reporter,
                ..NewOrder::default()
            });
            number = Some(
                self.insist::<Orders>(&OrderCommand::Open { source: "flow".to_owned(), order })
                    .await?
                    .number,
            );
        }
        let known = phone.clone().unwrap_or_default();
        let told = self.ask(move |from| for_caller(from, number, &known)).await?;
        let Told { order, state, due } = told.context("there is no such order")?;
        let is_own = phone.is_some() && order.reporter.phone == phone;
        if let Some(verb) = [("urge", Verb::Urge), ("rate", Verb::Rate)]
            .iter()
            .find(|of| of.0 == verb)
            .map(|of| of.1)
        {
            ensure!(is_own, "the order is of another number");
            let (version, score, call) = (
                Some(order.version),
                value.parse().ok(),
                Some(call.map_or(reference, |call| call.to_string())),
            );
            let act = Box::new(OrderAct { verb, version, score, call, ..OrderAct::default() });
            self.insist::<Orders>(&OrderCommand::Act { number: order.number, act }).await?;
        }
        let answer = order.answer.filter(|_| is_own);
        Ok(
            json!({ "order_number": order.number, "order_state": state, "order_due": due, "order_answer": answer }),
        )
    }

    /// Makes an entry that may be repeated, through an election.
    async fn insist<S: Rules + 'static>(&self, entry: &S::Command) -> anyhow::Result<S::Output> {
        loop {
            match self.enter::<S>(entry).await {
                Err(error) if error.is::<ProposalError>() => {
                    sleep(Duration::from_millis(200)).await;
                }
                done => return done,
            }
        }
    }

    async fn customer(&self, phone: String) -> anyhow::Result<Value> {
        let found = self.ask(move |from| rows::find(from, &Wanted::Number(phone), (0, 2))).await?;
        let [kept] = &found[..] else { anyhow::bail!("not exactly one customer has this number") };
        let (customer, mut all) = (&kept.customer, json!(kept.customer.fields));
        all["customer_name"] = json!(customer.name);
        all["customer_account"] = json!(customer.account);
        all["customer_class"] = json!(customer.class);
        Ok(all)
    }
}
