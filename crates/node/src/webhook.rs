//! Delivers signed messages to the operator's web service.
//!
//! The calling code decides when a message is sent, and how often.

use std::time::Duration;

use reqwest::Client;
use tandem_host::webhook::client;
use tandem_outgoing::describe;
use tandem_outgoing::webhook::{Failure, Fate, Post};
use tandem_settings::clock::unix_ms;
use tandem_settings::config::types::{HttpUrl, Secret};
use tandem_store::outbox::DeliveryStatus;

/// The receiver of the messages.
#[derive(Clone, Debug)]
pub(crate) struct Receiver {
    client: Client,
    url: String,
    secret: Option<Secret>,
}

impl Receiver {
    /// A web service with this timeout for each message.
    pub(crate) fn new(
        url: &HttpUrl,
        secret: Option<Secret>,
        timeout: Duration,
    ) -> Result<Self, reqwest::Error> {
        Ok(Self { client: client(timeout)?, url: url.as_str().to_owned(), secret })
    }

    /// Sends a message once.
    ///
    /// # Errors
    /// Why delivery is not confirmed, in text that is safe to log, and how long the service asks us to wait.
    pub(crate) async fn post(&self, body: &[u8], delivery: &str) -> Result<(), (String, Duration)> {
        match self.deliver(body, delivery).await {
            DeliveryStatus::Accepted
            | DeliveryStatus::Named(_)
            | DeliveryStatus::Shortened(..)
            | DeliveryStatus::Altered(..) => Ok(()),
            DeliveryStatus::Postponed(why, wait) => Err((why, wait)),
            DeliveryStatus::Refused(why)
            | DeliveryStatus::Later(why)
            | DeliveryStatus::Unknown(why) => Err((why, Duration::ZERO)),
        }
    }

    /// The same, with a delivery status, for callers that must know whether the message may have arrived.
    pub(crate) async fn deliver(&self, body: &[u8], delivery: &str) -> DeliveryStatus {
        let secret = self.secret.as_ref().map(Secret::reveal);
        let mut post = Post::new(self.client.post(&self.url), body)
            .standard(delivery, unix_ms() / 1_000, secret.as_slice())
            .delivery(delivery);
        if let Some(secret) = secret {
            post = post.signed(secret);
        }
        let Err(failure) = post.send().await else { return DeliveryStatus::Accepted };
        let why = match &failure {
            Failure::Unanswered(error) => describe(error),
            Failure::Answered(refusal, _) => format!("it answered {refusal}"),
        };
        match (failure.fate(), failure.retry_after()) {
            (Fate::Later, Some(wait)) => DeliveryStatus::Postponed(why, wait),
            (Fate::Later, None) => DeliveryStatus::Later(why),
            (Fate::Refused, _) => DeliveryStatus::Refused(why),
            (Fate::Unknown, _) => DeliveryStatus::Unknown(why),
        }
    }
}

#[cfg(test)]
mod tests {
    use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};

    use super::*;

    #[tokio::test]
    async fn a_refusal_gives_the_receivers_words_and_its_wait_but_not_our_login() {
        let listener = tokio::net::TcpListener::bind("127.0.0.1:0").await.unwrap();
        let url = format!("http://ana:sesame@{}", listener.local_addr().unwrap()).parse().unwrap();
        let receiver = Receiver::new(&url, None, Duration::from_secs(30)).unwrap();
        let refusing = async {
            let (mut stream, _) = listener.accept().await.unwrap();
            while stream.read_u8().await.unwrap() != b'}' {}
            let answer = "HTTP/1.1 503 No\r\nRetry-After: 90\r\nContent-Length: 28\r\n\r\nupgrade for YW5hOnNlc2FtZQ==";
            stream.write_all(answer.as_bytes()).await.unwrap();
        };
        let (status, ()) = tokio::join!(receiver.deliver(b"{}", "1"), refusing);
        let why = "it answered 503 Service Unavailable: upgrade for ***".to_owned();
        assert_eq!(status, DeliveryStatus::Postponed(why, Duration::from_secs(90)));
    }
}
