//! A service: asks each caller for a booking number, and sends who has one to `sales`
//! with it, and the others to `support`.
//!
//! `cargo run -p tandem-client --example booking -- 127.0.0.1:8080 SECRET`, with the service
//! `booking` in the configuration: see `docs/integrate/services.md`. Start it twice, and callers do not notice
//! when one of them dies.

#![allow(clippy::print_stderr, reason = "what a program in a terminal does")]

use std::collections::BTreeMap;

use tandem_client::protocol::{Do, InstructionResult, Prompt, WhatNext};
use tandem_client::{Client, NewsOf, NotDone, Options};

/// Serves callers until the client is over.
pub async fn serve(client: Client, mut news: NewsOf) {
    while let Some(news) = news.next().await {
        for asked in news.asked() {
            // One caller does not wait for the answer about another.
            let (client, asked) = (client.clone(), asked.clone());
            tokio::spawn(async move {
                // The caller may have hung up meanwhile: then there is nothing left to do.
                if let Err(NotDone(error)) = serve_one(&client, &asked).await {
                    eprintln!("call {}: {}", asked.call.id, error.message);
                }
            });
        }
    }
}

/// Says what is next for a caller.
async fn serve_one(client: &Client, asked: &WhatNext) -> Result<(), NotDone> {
    let call = &asked.call.id;
    let next = match asked.ended.as_ref().map(|ended| &ended.result) {
        // The caller has just come.
        None => Do::collect(call, Prompt::text("Please enter your booking number."), 4),
        Some(InstructionResult::Digits { digits }) if digits.len() == 4 => {
            let data = BTreeMap::from([("booking".to_owned(), digits.clone())]);
            Do::enqueue(call, "sales", data)
        }
        // Somebody helps who has none.
        Some(_) => Do::enqueue(call, "support", BTreeMap::new()),
    };
    client.answer(asked, next).await.map(drop)
}

/// Connects to the node and with the secret of the command line.
#[tokio::main(flavor = "current_thread")]
pub async fn main() {
    let words: Vec<String> = std::env::args().collect();
    let [_, server, secret] = &words[..] else {
        return eprintln!("usage: booking HOST:PORT SECRET");
    };
    let (client, news) = Client::start(Options::new(&[server], "booking", secret));
    serve(client, news).await;
}
