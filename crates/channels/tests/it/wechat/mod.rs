//! The adapters of WeChat and WeCom against `mock.mjs`, which keeps the published rules. Needs Node.js.

#![cfg(test)]

mod checks;
mod official;
mod wecom;

use serde_json::{Value, json};
use tandem_channel_api::{Push, Secrets};
use tandem_channel_settings::wechat::{WeChat, WeCom};

use crate::open::Open as _;
use crate::peers::Program;

/// Their last letters leave bits over, as those of most real keys do.
const KEY: &str = "abcdefghijklmnopqrstuvwxyz0123456789ABCDEFG";
const OLD_KEY: &str = "ZYXWVUTSRQPONMLKJIHGFEDCBA9876543210zyxwvuz";

const PNG: &[u8] = b"\x89PNG\r\n\x1a\n";

#[test]
fn settings_say_what_is_wrong_and_show_no_secret() {
    let wechat: WeChat = toml::from_str("app_id = ' wx1 '").unwrap();
    let wecom: WeCom = toml::from_str("corp_id = 'ww1'\nopen_kfid = 'wk1'").unwrap();
    for adapter in [wechat.open(&secrets()), wecom.open(&secrets())] {
        let shown = format!("{:?}", adapter.unwrap());
        assert!(
            !shown.contains("s3cret") && !shown.contains("token") && !shown.contains(KEY),
            "{shown}"
        );
    }
    assert!(toml::from_str::<WeChat>("appid = 'wx1'").is_err());

    let keys = |problems: Vec<String>| -> Vec<String> {
        problems.iter().map(|problem| problem.split('`').nth(1).unwrap().into()).collect()
    };
    let wrong =
        WeChat { app_id: "gh_1".into(), base_url: "api.example".into(), ..WeChat::default() };
    let short = Secrets { aes_key: KEY[1..].into(), ..Secrets::default() };
    assert_eq!(keys(wrong.problems(&short)), ["base_url", "secret", "token", "aes_key", "app_id"]);
    assert!(wrong.open(&short).is_err());
    let wrong = WeCom { poll_seconds: 0, ..WeCom::default() };
    let old = Secrets { aes_key: String::new(), ..secrets() };
    let expected = ["previous_aes_key", "aes_key", "corp_id", "open_kfid", "poll_seconds"];
    assert_eq!(keys(wrong.problems(&old)), expected);
}

/// Each waits out seconds of the services' rules, so they wait together.
#[tokio::test]
async fn what_takes_too_long_is_answered_truthfully() {
    tokio::join!(
        official::a_file_that_does_not_come_costs_no_message(),
        official::success_is_said_only_of_what_is_committed(),
        official::a_picture_follows_when_the_service_is_no_longer_busy(),
        wecom::a_late_picture_holds_up_nobody_and_another_node_brings_it(),
        wecom::a_bell_is_answered_while_the_reading_goes_on(),
    );
}

fn secrets() -> Secrets {
    Secrets {
        secret: "s3cret&".into(),
        token: "token".into(),
        aes_key: format!("{KEY}\n"),
        previous_aes_key: OLD_KEY.into(),
    }
}

async fn mock() -> Program {
    Program::start("tests/wechat/mock.mjs", &[]).await
}

/// A request that the mock has signed and encrypted for `receiver`, unless `how` says otherwise.
async fn push(mock: &Program, receiver: &str, how: Value) -> Push {
    let made = mock.does("push", merged(json!({ "key": KEY, "receiver": receiver }), how)).await;
    Push {
        is_post: made["body"].is_string(),
        query: serde_json::from_value(made["query"].clone()).unwrap(),
        body: made["body"].as_str().unwrap_or_default().into(),
        ..Push::default()
    }
}

async fn lies(mock: &Program, path: &str, how: Value) {
    mock.does("lie", json!({ "path": path, "how": how })).await;
}

async fn seen(mock: &Program) -> Value {
    mock.does("seen", json!({})).await
}

fn merged(mut object: Value, more: Value) -> Value {
    object.as_object_mut().unwrap().extend(more.as_object().unwrap().clone());
    object
}
