//! The manual's examples of HTTP gateways, against answers and pushes in the forms that their providers document.

use std::collections::BTreeMap;

use reqwest::Url;
use serde_json::{Value, json};
use tandem_channel_api::{Answer, Push};
use tandem_channel_settings::sms::Gateway;
use tokio::io::{AsyncBufReadExt, AsyncReadExt, AsyncWriteExt, BufReader};
use tokio::net::{TcpListener, TcpSocket};

use super::*;
use crate::open::Open as _;

const TEXT: &str = "好 \"a\"&To=1+2 100% {secret}\n\\";
const HOOK: &str = "https://tandem.example.com/api/v1/channels/sms/hook?token=0123456789abcdef";
const JSON: &str = "A gateway that takes JSON";

#[tokio::test]
async fn twilio_fits() {
    let answer = r#"{"sid": "SM1", "status": "queued", "error_code": null}"#;
    let (sent, head, body) = exchange(documented("Twilio"), outgoing(TEXT), 201, answer).await;
    assert_eq!(sent, accepted(&["SM1"]));
    assert!(head.starts_with("POST /2010-04-01/Accounts/AC123/Messages.json "));
    assert!(head.contains("authorization: Basic QUMxMjM6cCZzcyB3K3Jk\r\n"));
    let callback = format!("{HOOK}#rc=5&rp=5xx,ct,rt");
    let fields =
        json!({"To": CUSTOMER, "From": "+15005550006", "Body": TEXT, "StatusCallback": callback});
    assert_eq!(json!(form(&body)), fields);

    let hook = Hook::of("Twilio");
    for body in [
        "MessageSid=SM2&SmsStatus=received&From=%2B8613800138000&Body=%E5%A5%BD+a&NumMedia=0",
        "MessageSid=SM2&SmsStatus=received&From=%2B8613800138000&Body=%E5%A5%BD+a&NumMedia=0",
        "MessageSid=SM1&MessageStatus=sent&From=%2B15005550006",
        "MessageSid=SM1&MessageStatus=undelivered&ErrorCode=30003&From=%2B15005550006",
    ] {
        assert_eq!(hook.push("", body).await, Answer::plain(200, ""));
    }
    assert_eq!(hook.inbox.texts(), ["好 a"]);
    assert_eq!(hook.inbox.heard()[1..], [receipt("SM1", Delivery::Failed, "30003")]);
}

#[tokio::test]
async fn yunpian_fits() {
    let answer = r#"{"code": 0, "msg": "发送成功", "count": 1, "sid": 9007199254740993}"#;
    let (sent, _, body) = exchange(documented("Yunpian"), outgoing(TEXT), 200, answer).await;
    assert_eq!(sent, accepted(&["9007199254740993"]));
    assert_eq!(
        json!(form(&body)),
        json!({"apikey": SECRET, "mobile": "13800138000", "text": TEXT})
    );

    let (_, head, body) = exchange(documented("Yunpian"), notice(), 200, answer).await;
    assert!(head.starts_with("POST /v2/sms/tpl_single_send.json "));
    assert_eq!(form(&body)["tpl_id"], "100");
    assert_eq!(json!(form(&form(&body)["tpl_value"])), json!({"#2#": TEXT, "#10#": "张三"}));

    let hook = Hook::of("Yunpian");
    let field = |name, value: &str| {
        Url::parse_with_params("x:/", [(name, value)]).unwrap().query().unwrap().to_owned()
    };
    let reply = field("sms_reply", r#"{"id": "5a1d", "mobile": "13800138000", "text": "1+1 %41"}"#);
    let reports = r#"[{"sid": 9007199254740993, "mobile": "13800138000", "report_status": "SUCCESS"},
                      {"sid": 2, "report_status": "FAIL", "error_msg": "DB:0103"}]"#;
    let twice = field("sms_status", &field("", reports)[1..]);
    for body in [reply, twice] {
        assert_eq!(hook.push("", &body).await, Answer::plain(200, "SUCCESS"));
    }
    assert_eq!(hook.inbox.texts(), ["1+1 %41"]);
    let delivered = receipt("9007199254740993", Delivery::Delivered, "SUCCESS");
    assert_eq!(hook.inbox.heard()[1..], [delivered, receipt("2", Delivery::Failed, "DB:0103")]);
}

#[tokio::test]
async fn aliyun_fits() {
    let answer = r#"{"Code": "OK", "Message": "OK", "BizId": "1345^0"}"#;
    let (sent, head, _) = exchange(documented("Aliyun"), notice(), 200, answer).await;
    assert_eq!(sent, accepted(&["1345^0"]));
    let query = form(head.strip_prefix("GET /?").unwrap().split(' ').next().unwrap());
    let values = json!({"10": "张三", "2": TEXT}).to_string();
    let fields = json!({"PhoneNumbers": "13800138000", "SignName": "热线", "TemplateCode": "100", "TemplateParam": values});
    assert_eq!(json!(query), fields);
    assert!(head.contains("authorization: ACS3-HMAC-SHA256 Credential=LTAI123,"));

    let hook = Hook::of("Aliyun");
    let here = Gateway { url: "http://127.0.0.1:0/".into(), ..documented("Aliyun") };
    let refused =
        Sent::Refused("this gateway sends only notices with a registered template".into());
    assert_eq!(here.open(&secrets()).unwrap().send(outgoing("hi")).await, refused);
    let body = r#"[{"phone_number": "13800138000", "success": false, "err_code": "MK:0001", "biz_id": "1345^0"},
                   {"phone_number": "13800138000", "content": "TD", "sequence_id": 1234567890}]"#;
    assert_eq!(hook.push("", body).await.media_type, "application/json");
    assert_eq!(hook.inbox.heard()[..1], [receipt("1345^0", Delivery::Failed, "MK:0001")]);
    assert_eq!(hook.inbox.texts(), ["TD"]);
}

#[tokio::test]
async fn kannel_fits() {
    let answer = "0: Accepted for delivery";
    let (sent, head, _) = exchange(documented("Kannel"), outgoing(TEXT), 202, answer).await;
    assert_eq!(sent, accepted(&["7-1"]));
    let query =
        form(head.strip_prefix("GET /cgi-bin/sendsms?").unwrap().split(' ').next().unwrap());
    let seen = ["password", "to", "text", "coding", "dlr-url"].map(|name| query[name].as_str());
    assert_eq!(seen, [SECRET, CUSTOMER, TEXT, "2", &format!("{HOOK}&id=7-1&status=%d")]);

    let hook = Hook::of("Kannel");
    for query in ["id=7-1&status=8", "id=7-1&status=1", "id=u&from=%2B8613800138000&text=STOP"] {
        assert_eq!(hook.push(query, "").await.status, 200);
    }
    assert_eq!(hook.inbox.heard()[..1], [receipt("7-1", Delivery::Delivered, "1")]);
    assert_eq!(hook.inbox.texts(), ["STOP"]);
}

#[tokio::test]
async fn text_stays_text_in_json_and_in_the_url() {
    let parsed = |body: String| serde_json::from_str::<Value>(&body).unwrap();
    let url = "https://sms.example.com/{to}?t={text}".into();
    let (_, head, body) =
        exchange(Gateway { url, ..documented(JSON) }, outgoing(TEXT), 200, "").await;
    assert_eq!(json!(form(&head.split(' ').nth(1).unwrap()[15..])), json!({"t": TEXT}));
    assert!(head.contains("authorization: Bearer p&ss w+rd\r\n") && head.contains("key: 7-1\r\n"));
    assert_eq!(parsed(body), json!({"to": ["8613800138000"], "content": {"text": TEXT}}));

    let template_json = r#"["{to}", "{values_object}", "{values_list}", "{value.10}"]"#.into();
    let (_, _, body) =
        exchange(Gateway { template_json, ..documented(JSON) }, notice(), 200, "").await;
    let values = json!(["8613800138000", {"2": TEXT, "10": "张三"}, [TEXT, "张三"], "张三"]);
    assert_eq!(parsed(body), values);
}

#[tokio::test]
async fn the_fate_of_a_message_is_told_truthfully() {
    let result = |status| json!({"messages": [{"status": status, "id": "m"}]}).to_string();
    for (example, status, answer, fate) in [
        (JSON, 200, result("queued"), "Accepted"),
        (JSON, 200, result("throttled"), "Later"),
        (JSON, 200, result("blocked"), "Refused"),
        (JSON, 200, result("queued") + &" ".repeat(70_000), "Unknown"),
        (JSON, 500, result("queued"), "Unknown"),
        ("Twilio", 200, "<html>Sign in</html>".into(), "Unknown"),
        ("Twilio", 303, String::new(), "Unknown"),
        ("Twilio", 400, format!("bad key {SECRET}"), "Refused"),
        ("Twilio", 401, "bad key p%26ss%20w%2Brd".into(), "Later"),
        ("Twilio", 429, String::new(), "Later"),
        ("Kannel", 503, String::new(), "Later"),
        ("Kannel", 504, String::new(), "Unknown"),
        ("Kannel", 0, String::new(), "Unknown"),
    ] {
        let sent =
            format!("{:?}", exchange(documented(example), outgoing("hi"), status, &answer).await.0);
        assert!(sent.starts_with(fate) && !sent.contains("rd\""), "{example}, {status}: {sent}");
    }
}

#[tokio::test]
async fn no_connection_is_later_and_silence_is_unknown() {
    let socket = TcpSocket::new_v4().unwrap();
    socket.bind("127.0.0.1:0".parse().unwrap()).unwrap();
    let url = format!("http://{}/", socket.local_addr().unwrap());
    let settings = Gateway { url, timeout_seconds: 2, ..documented("Kannel") };
    let adapter = settings.open(&secrets()).unwrap();
    let sent = adapter.send(outgoing("hi")).await;
    assert!(matches!(&sent, Sent::Later(why) if !why.contains("password")), "{sent:?}");
    let _silent = socket.listen(1).unwrap();
    let sent = adapter.send(outgoing("hi")).await;
    assert!(matches!(&sent, Sent::Unknown(why) if !why.contains("password")), "{sent:?}");
    let two = Outgoing { to: "13800138000,13900139000".into(), ..outgoing("hi") };
    assert!(matches!(adapter.send(two).await, Sent::Refused(_)));
}

#[tokio::test]
async fn a_push_needs_the_token_and_the_commit() {
    let (hook, body) =
        (Hook::of(JSON), r#"{"results": [{"from": 8613800138000, "text": "hi"}, {}]}"#);
    assert_eq!(hook.push("token=wrong", body).await.status, 401);
    let without = Secrets { token: String::new(), ..secrets() };
    let adapter = documented::<Gateway>(JSON).open(&without).unwrap();
    assert_eq!(Hook { adapter, inbox: hook.inbox.clone() }.push("token=", body).await.status, 401);
    hook.inbox.fails_once.store(true, SeqCst);
    assert_eq!(hook.push("", body).await.status, 503);
    assert_eq!(hook.push("", "{").await.status, 400);
    assert_eq!(hook.push("", &"a".repeat(2 << 20)).await.status, 413);
    assert!(hook.inbox.heard().is_empty());

    assert_eq!(hook.push("", body).await, Answer::plain(400, "a message lacks the field from"));
    assert_eq!(hook.push("", "from=8613800138000&text=%CD%CB%B6%A9").await.status, 200);
    assert_eq!(hook.inbox.texts(), ["hi", "退订"]);
    for proof in [format!("Bearer {TOKEN}"), "Basic dTowMTIzNDU2Nzg5YWJjZGVm".into()] {
        let push = Push { headers: [("authorization".into(), proof)].into(), ..Push::default() };
        assert_eq!(hook.adapter.pushed(push, hook.inbox.clone()).await.status, 200);
    }
}

#[test]
fn mistakes_are_named() {
    for (settings, problem) in [
        ("url = 'a.example/{to}/{text}'", "url must be an address"),
        ("url = 'https://{to}.example/{text}'", "the host of url may have no place"),
        ("url = 'https://a.example/{to}/{txt}/{text}'", "{txt} is no place"),
        ("url = 'https://a.example/{to}'", "must have the place {text}"),
        ("url = 'https://a.example/{text}'", "must have the place {to}"),
        ("url = 'https://a.example/{to}'\njson = '{\"a\": {text}}'", "json is not JSON"),
        ("url = 'https://a.example/{to}'\nform = ['{text}']", "must be name=value"),
        ("url = 'https://a.example/{to}/{text}'\nheaders = ['Key']", "must be Name: value"),
        ("url = 'https://a.example/{to}/{text}'\nresult_field = 'code'", "need each other"),
    ] {
        let problems = toml::from_str::<Gateway>(settings).unwrap().problems(&secrets());
        assert!(
            matches!(&problems[..], [one] if one.contains(problem)),
            "{settings}: {problems:?}"
        );
    }
}

pub(super) fn notice() -> Outgoing {
    let values = [("2".into(), TEXT.into()), ("10".into(), "张三".into())].into();
    Outgoing { template: Some(("100".into(), values)), ..outgoing("") }
}

fn form(text: &str) -> BTreeMap<String, String> {
    Url::parse(&format!("x:/?{text}")).unwrap().query_pairs().into_owned().collect()
}

/// Sends to a server of this test instead of the provider: the fate, and the request's head and body. With the status 0
/// the server hangs up.
async fn exchange(
    mut settings: Gateway,
    message: Outgoing,
    status: u16,
    answer: &str,
) -> (Sent, String, String) {
    let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
    for url in [&mut settings.url, &mut settings.template_url] {
        if let Some(path) = url.splitn(4, '/').nth(3) {
            *url = format!("http://{}/{path}", listener.local_addr().unwrap());
        }
    }
    let server = async {
        let (mut stream, mut head) =
            (BufReader::new(listener.accept().await.unwrap().0), String::new());
        while stream.read_line(&mut head).await.unwrap() > 2 {}
        let length = head.lines().find_map(|line| line.strip_prefix("content-length: "));
        let mut body = vec![0; length.map_or(0, |it| it.parse().unwrap())];
        stream.read_exact(&mut body).await.unwrap();
        if status != 0 {
            let whole =
                format!("HTTP/1.1 {status} X\r\ncontent-length: {}\r\n\r\n{answer}", answer.len());
            let _unread = stream.write_all(whole.as_bytes()).await;
        }
        (head, String::from_utf8(body).unwrap())
    };
    let adapter = settings.open(&secrets()).unwrap();
    let (sent, (head, body)) = tokio::join!(adapter.send(message), soon(server));
    (sent, head, body)
}

pub(super) struct Hook {
    pub(super) adapter: Arc<dyn Adapter>,
    pub(super) inbox: Arc<Memory>,
}

impl Hook {
    pub(super) fn of(example: &str) -> Self {
        Self {
            adapter: documented::<Gateway>(example).open(&secrets()).unwrap(),
            inbox: Arc::default(),
        }
    }

    pub(super) async fn push(&self, query: &str, body: &str) -> Answer {
        let query = form(&format!("token={TOKEN}&{query}"));
        let push = Push { is_post: !body.is_empty(), query, body: body.into(), ..Push::default() };
        self.adapter.pushed(push, self.inbox.clone()).await
    }
}
