//! Answers the steps `customer` and `order` of flows.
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
use tandem_records::customers::store::{self, Wanted};
use tandem_records::orders::Orders;
use tandem_records::orders::entry::{NewOrder, OrderAct, OrderEntry, OrderResult};
use tandem_records::orders::find::{Told, for_caller};
use tandem_records::orders::order::Reporter;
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
        tokio::spawn(async move {
            let answer = timeout(
                Duration::from_millis(request.timeout_ms.into()),
                node.answer(step, &request),
            )
            .await;
            let answer = answer.unwrap_or_else(|late| Err(late.into()));
            let answer = answer.inspect_err(
                |error| tracing::info!(call = %step.0, %error, "a flow goes to on_failure"),
            );
            then(IvrResult::Http {
                ok: answer.is_ok(),
                fields: fields(&answer.unwrap_or_default(), &request.save),
            });
        });
    }

    async fn answer(
        &self,
        (call, step): (CallId, u32),
        request: &HttpRequest,
    ) -> anyhow::Result<Value> {
        let Asked { verb, caller, number, value, r#type: kind, text, fields } =
            serde_json::from_str(request.body.as_deref().unwrap_or_default())?;
        let phone = is_number(&caller).then(|| self.config.numbering.rule().normal(&caller));
        let mut number = Some(number)
            .filter(|typed| !typed.is_empty())
            .map(|typed| typed.parse())
            .transpose()?;
        if verb == "customer" {
            return self.customer(phone.context("the number is hidden")?).await;
        } else if verb == "open" {
            let reporter = Reporter {
                phone: phone.clone(),
                call: Some(call.to_string()),
                ..Reporter::default()
            };
            let reference = Some(format!("{call}-{step}"));
            let order = Box::new(NewOrder {
                kind,
                text,
                reference,
                fields,
                reporter,
                ..NewOrder::default()
            });
            number = Some(
                self.insist(&OrderEntry::Open { source: "flow".to_owned(), order }).await?.number,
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
            let (version, score, call) =
                (Some(order.version), value.parse().ok(), Some(call.to_string()));
            let act = Box::new(OrderAct { verb, version, score, call, ..OrderAct::default() });
            self.insist(&OrderEntry::Act { number: order.number, act }).await?;
        }
        let answer = order.answer.filter(|_| is_own);
        Ok(
            json!({ "order_number": order.number, "order_state": state, "order_due": due, "order_answer": answer }),
        )
    }

    /// Makes an entry that may be repeated, through an election.
    async fn insist(&self, entry: &OrderEntry) -> anyhow::Result<OrderResult> {
        loop {
            match self.enter::<Orders>(entry).await {
                Err(error) if error.is::<ProposalError>() => {
                    sleep(Duration::from_millis(200)).await;
                }
                done => return done,
            }
        }
    }

    async fn customer(&self, phone: String) -> anyhow::Result<Value> {
        let found = self.ask(move |from| store::find(from, &Wanted::Number(phone), (0, 2))).await?;
        let [kept] = &found[..] else { anyhow::bail!("not exactly one customer has this number") };
        let (customer, mut all) = (&kept.customer, json!(kept.customer.fields));
        all["customer_name"] = json!(customer.name);
        all["customer_account"] = json!(customer.account);
        all["customer_class"] = json!(customer.class);
        Ok(all)
    }
}
