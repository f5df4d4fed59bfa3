//! The mail adapter against Dovecot, which serves IMAP and SMTP submission on loopback and relays to `sink` alone.
//!
//! Needs Debian's `dovecot-imapd` and `dovecot-submissiond`.
#![cfg(test)]

mod checks;
mod copies;
mod dovecot;
mod kept;
mod oauth;
mod proxy;
mod reading;
mod reports;
mod sending;
mod settings;
mod sink;

use std::sync::Arc;
use std::time::{Duration, Instant};

use tandem_channel_api::{Adapter, Secrets};
use tandem_channel_settings::mail::Mail;

use crate::open::Open as _;

const PASSWORD: &str = r#"a "pass\word"#;

fn secret(password: &str) -> Secrets {
    Secrets { secret: password.to_owned(), ..Secrets::default() }
}

fn open(settings: &Mail) -> Arc<dyn Adapter> {
    settings.open(&secret(PASSWORD)).unwrap()
}

async fn until(what: &str, mut holds: impl FnMut() -> bool) {
    let start = Instant::now();
    while !holds() {
        assert!(start.elapsed() < Duration::from_secs(90), "it never happened: {what}");
        tokio::time::sleep(Duration::from_millis(10)).await;
    }
}
