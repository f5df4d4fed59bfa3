//! What an administrator's test of an account says.

use serde_json::json;
use tandem_channel_api::Secrets;
use tandem_channel_settings::wechat::{WeChat, WeCom};

use super::{lies, mock, secrets, seen};
use crate::open::Open as _;

#[tokio::test]
async fn a_test_tells_the_secret_the_address_list_the_account_and_the_host_apart() {
    let mut mock = mock().await;
    let wrong = Secrets { secret: "mistyped".into(), ..secrets() };
    let wechat = WeChat { app_id: "wx1".into(), base_url: mock.url.clone(), ..WeChat::default() };
    let wecom = |id: &str, secrets: &Secrets| {
        let (corp_id, base_url) = ("ww1".into(), wechat.base_url.clone());
        WeCom { corp_id, open_kfid: id.into(), base_url, ..WeCom::default() }.open(secrets).unwrap()
    };
    let official = wechat.open(&secrets()).unwrap();
    let works = "WeChat accepts the AppID, the AppSecret and this node's address.";
    assert_eq!(official.check().await.unwrap().unwrap(), works);
    let works =
        "WeCom accepts the secret and this node's address, and the app manages the account 售后.";
    assert_eq!(wecom("wk1", &secrets()).check().await.unwrap().unwrap(), works);

    lies(&mock, "stable_token", json!([40164])).await;
    lies(&mock, "kf/account/list", json!([60020])).await;
    for (adapter, cause) in [
        (official.clone(), "this node's address is not on WeChat's list"),
        (wecom("wk1", &secrets()), "this node's address is not on WeCom's list"),
        (wechat.open(&wrong).unwrap(), "the app's secret or its access token is not accepted"),
        (wecom("wk1", &wrong), "the app's secret or its access token is not accepted"),
        (wecom("wk2", &secrets()), "the app may not manage this account"),
        (wecom("wk3", &secrets()), "the company has no account with this `open_kfid`"),
    ] {
        let error = adapter.check().await.unwrap_err().to_string();
        assert!(error.starts_with(cause), "{error}");
    }
    let seen = seen(&mock).await;
    assert_eq!((&seen["sent"], &seen["forced"]), (&json!([]), &json!(0)));
    mock.stop().await;
    let error = official.check().await.unwrap_err().to_string();
    assert!(error.ends_with("(check `base_url` and the firewall)"), "{error}");
}
