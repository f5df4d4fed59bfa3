//! An official account: each message is pushed, and answered later by the customer service interface.
//!
//! Owns what pushes mean and their five seconds. Never speaks in the answer to a push, and lets events pass that
//! neither say nor buy anything.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use serde_json::{Map, json};
use tandem_channel_api::{
    Adapter, Answer, Delivery, Heard, Inbox, Incoming, Later, Outgoing, Push, Sent,
};
use tokio::time::{Instant, sleep, timeout_at};

use super::api::Api;
use super::envelope::{Envelope, Refusal};
use super::late::Downloads;
use super::media::Stored;
use super::sending;
use super::words::{budget, budget_of_click, budget_of_message, described, unreadable};
use super::xml::Fields;
use crate::hook::http::quoted;

/// The part of WeChat's five seconds that a file may take. The rest is for the commit and the way back.
const FETCHING_MAX: Duration = Duration::from_secs(3);

/// WeChat repeats a push that has no answer within five seconds; it promises nothing for one that has an error. So
/// what cannot be committed is tried until WeChat has hung up.
const COMMITTING_MAX: Duration = Duration::from_secs(6);

/// Between two tries to commit: an election takes about twice as long.
const COMMITTING_PAUSE: Duration = Duration::from_millis(250);

/// How often the serving node sees that it has a token, so that operators hear of a wrong secret before agents do.
const CHECKING_PAUSE: Duration = Duration::from_secs(60);

#[derive(Debug)]
pub(super) struct Official {
    pub(super) api: Arc<Api>,
    pub(super) downloads: Arc<Downloads>,
    pub(super) envelope: Envelope,
}

impl Adapter for Official {
    fn serve(&self, _inbox: Arc<dyn Inbox>) -> Later<'_, anyhow::Result<()>> {
        Box::pin(async {
            loop {
                self.api.token(None).await?;
                sleep(CHECKING_PAUSE).await;
            }
        })
    }

    fn pushed(&self, push: Push, inbox: Arc<dyn Inbox>) -> Later<'_, Answer> {
        Box::pin(async move {
            self.answer(&push, &inbox).await.unwrap_or_else(|refusal| refusal.answer())
        })
    }

    fn check(&self) -> Later<'_, anyhow::Result<Option<String>>> {
        Box::pin(async {
            self.api.check().await?;
            Ok(Some("WeChat accepts the AppID, the AppSecret and this node's address.".into()))
        })
    }

    fn send(&self, mut message: Outgoing) -> Later<'_, Sent> {
        Box::pin(async move {
            match message.template.take() {
                Some((template, values)) => self.notify(&message, &template, values).await,
                None => sending::send(&self.api, "message/custom/send", message, |_, _| ()).await,
            }
        })
    }
}

impl Official {
    async fn answer(&self, push: &Push, inbox: &Arc<dyn Inbox>) -> Result<Answer, Refusal> {
        if !push.is_post {
            return Ok(Answer::plain(200, self.envelope.plain_echo(push)?));
        }
        let until = Instant::now() + COMMITTING_MAX;
        let said = self.envelope.open(push)?;
        if said.get("FromUserName").is_empty() || said.get("MsgType").is_empty() {
            return Err(Refusal::Form);
        }
        let heard = match said.get("MsgType") {
            "event" => event(&said),
            _ => Some(Heard::Message(self.message(&said, inbox).await.into())),
        };
        let committing = async {
            let Some(heard) = heard else { return };
            while let Err(error) = inbox.take(vec![heard.clone()], None).await {
                tracing::debug!(%error, "a push of WeChat is not committed yet");
                sleep(COMMITTING_PAUSE).await;
            }
        };
        if timeout_at(until, committing).await.is_err() {
            tracing::warn!("a push of WeChat was not committed in time");
            return Ok(Answer::plain(503, "it could not be kept now"));
        }
        Ok(Answer::plain(200, "success"))
    }

    async fn message(&self, said: &Fields, inbox: &Arc<dyn Inbox>) -> Incoming {
        let (kind, at) = (said.get("MsgType"), said.get("CreateTime").parse().ok());
        let stored = Stored::of(kind, said.get("MediaId"), said.get("Title"));
        let text = match kind {
            "text" => said.get("Content").into(),
            "location" => {
                let place = format!("{}, {}", said.get("Location_X"), said.get("Location_Y"));
                described("location", &[said.get("Label"), &place])
            }
            "link" => {
                described("link", &["Title", "Description", "Url"].map(|name| said.get(name)))
            }
            "miniprogrampage" => described("mini program", &[said.get("Title")]),
            _ if stored.is_some() => said.get("Recognition").into(),
            _ => unreadable(kind),
        };
        // A choice in a menu message comes as a text, and buys what a click buys.
        let is_click = !said.get("bizmsgmenuid").is_empty();
        let mut message = Incoming {
            id: Some(said.get("MsgId")).filter(|id| !id.is_empty()).map(Into::into),
            from: said.get("FromUserName").into(),
            text,
            budget: Some(if is_click { budget_of_click(at) } else { budget_of_message(at) }),
            ..Incoming::default()
        };
        if let Some(stored) = stored
            && let Some(late) = self.downloads.attach(stored, &mut message, FETCHING_MAX).await
        {
            self.downloads.follow(&late, inbox);
        }
        message
    }

    /// A template message needs no budget. The value called `url` is where it leads.
    async fn notify(
        &self,
        message: &Outgoing,
        template: &str,
        mut values: BTreeMap<String, String>,
    ) -> Sent {
        if !message.files.is_empty() {
            return Sent::Refused("a template message of WeChat has no files".into());
        }
        let mut body = json!({ "touser": message.to, "template_id": template, "client_msg_id": message.delivery });
        if let Some(url) = values.remove("url") {
            body["url"] = url.into();
        }
        let data = values.into_iter().map(|(place, value)| (place, json!({ "value": value })));
        body["data"] = data.collect::<Map<_, _>>().into();
        match self.api.post("message/template/send", &body).await {
            Ok(said) => {
                let id = said["msgid"].as_number().map(ToString::to_string);
                Sent::Accepted(vec![id.unwrap_or_else(|| message.delivery.clone())])
            }
            Err(failure) => failure.sent(),
        }
    }
}

fn event(said: &Fields) -> Option<Heard> {
    let (event, key, time) = (said.get("Event"), said.get("EventKey"), said.get("CreateTime"));
    let (scanned, at) = (said.get("ScanResult"), time.parse().ok());
    let click = budget_of_click(at);
    let (text, is_aside, budget) = match event {
        "TEMPLATESENDJOBFINISH" => return Some(receipt(said)),
        // Behind these entries of a menu is nothing but our answer.
        "CLICK" => (key.into(), false, click),
        "scancode_waitmsg" => (described("scanned", &[scanned]), false, click),
        "scancode_push" => (described("scanned", &[scanned]), true, click),
        "SCAN" => (described("scanned the account's code", &[key]), true, click),
        "subscribe" => {
            (described("follows the account", &[key.trim_start_matches("qrscene_")]), true, click)
        }
        "unsubscribe" => (described("has left the account", &[]), true, budget(0, 0, at)),
        _ => return None,
    };
    Some(Heard::Message(Box::new(Incoming {
        // Events have no MsgId, and two of them can share sender and second.
        id: Some(format!("{time} {event} {key}").trim_end().into()),
        from: said.get("FromUserName").into(),
        text,
        is_aside,
        budget: Some(budget),
        ..Incoming::default()
    })))
}

fn receipt(said: &Fields) -> Heard {
    let (delivery, detail) = match said.get("Status") {
        "success" => (Delivery::Delivered, String::new()),
        status if status.contains("user block") => {
            (Delivery::Failed, "the customer has turned off the account's messages".into())
        }
        status => (Delivery::Failed, format!("WeChat says: {}", quoted(status))),
    };
    Heard::Receipt { id: said.get("MsgID").into(), delivery, detail }
}
