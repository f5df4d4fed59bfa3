//! An official account: what is believed, what it means, and what is said of our messages.

use std::sync::Arc;
use std::time::{Duration, Instant};

use serde_json::{Value, json};
use tandem_channel_api::{
    Adapter, Answer, Budget, Delivery, Heard, Incoming, Outgoing, Push, Secrets, Sent,
    WECHAT_TEXT_BYTES_MAX,
};
use tandem_channel_settings::wechat::WeChat;

use super::{OLD_KEY, PNG, lies, merged, mock, push, secrets, seen};
use crate::open::Open as _;
use crate::peers::{Kept, Program, file, outgoing};

const WRITTEN: i64 = 1_700_000_000;
const SEND: &str = "message/custom/send";

#[tokio::test]
async fn the_address_is_confirmed_only_to_who_knows_the_token() {
    let it = Account::new(secrets()).await;
    assert_eq!(it.gets(json!({ "echo": "581", "mode": "plain" })).await, Answer::plain(200, "581"));
    assert_eq!(
        it.gets(json!({ "echo": "581", "mode": "plain", "token": "other" })).await.status,
        403
    );
    assert_eq!(it.adapter.pushed(Push::default(), it.inbox.clone()).await.status, 403);
}

#[tokio::test]
async fn with_keys_only_what_is_encrypted_for_us_and_fresh_is_believed() {
    let it = Account::new(secrets()).await;
    for (how, why) in [
        (json!({ "mode": "plain" }), "not encrypted"),
        (json!({ "token": "other" }), "signature"),
        (json!({ "key": "A".repeat(43) }), "decrypts"),
        (json!({ "receiver": "wx2" }), "another `app_id`"),
        (json!({ "age": 400 }), "clock"),
        (json!({ "age": -600 }), "clock"),
    ] {
        let answer = it.gets(merged(how, json!({ "fields": text(1, "no") }))).await;
        assert!(answer.status == 403 && answer.body.contains(why), "{why}: {answer:?}");
    }
    for (body, status) in [(b"{}".to_vec(), 400), (vec![b' '; 1 << 20], 413)] {
        let push = Push { is_post: true, body, ..Push::default() };
        assert_eq!(it.adapter.pushed(push, it.inbox.clone()).await.status, status);
    }
    it.gets(json!({ "fields": text(2, "old key"), "key": OLD_KEY })).await;
    let mut both =
        push(&it.mock, "wx1", json!({ "fields": text(3, "in-side"), "mode": "compatible" })).await;
    both.body = String::from_utf8(both.body).unwrap().replace("in-side", "outside").into();
    it.adapter.pushed(both, it.inbox.clone()).await;
    assert_eq!(it.inbox.texts(), ["old key", "in-side"]);
}

#[tokio::test]
async fn without_a_key_plain_and_compatible_pushes_are_read() {
    let it = Account::new(Secrets {
        aes_key: String::new(),
        previous_aes_key: String::new(),
        ..secrets()
    })
    .await;
    for (id, mode, status) in [(1, "plain", 200), (2, "compatible", 200), (3, "safe", 400)] {
        assert_eq!(it.gets(json!({ "fields": text(id, mode), "mode": mode })).await.status, status);
    }
    let forged = json!({ "fields": text(4, "no"), "mode": "plain", "token": "other" });
    assert_eq!(it.gets(forged).await.status, 403);
    assert_eq!(it.inbox.texts(), ["plain", "compatible"]);
}

#[tokio::test]
async fn a_text_is_taken_once_with_every_padding_and_buys_five() {
    let it = Account::new(secrets()).await;
    let words = |id: usize| format!("你好 <b>]]>&amp;\n😀{}", "x".repeat(id));
    for id in (0..32).chain(0..3) {
        it.hears(text(id, &words(id))).await;
    }
    it.hears(merged(text(0, "same id"), json!({ "FromUserName": "o2" }))).await;
    assert_eq!(it.inbox.texts(), (0..32).map(words).chain(["same id".into()]).collect::<Vec<_>>());
    let budget = Some(Budget { messages: 5, until: (WRITTEN + 48 * 3600) * 1000 });
    let first = Incoming {
        id: Some("0".into()),
        from: "o1".into(),
        text: words(0),
        budget,
        ..Incoming::default()
    };
    assert_eq!(it.inbox.messages()[0], first);
}

#[tokio::test]
async fn places_links_and_events_say_what_they_are_and_buy() {
    let it = Account::new(secrets()).await;
    let event =
        |event: &str, key: &str| json!({ "MsgType": "event", "Event": event, "EventKey": key });
    for fields in [
        json!({ "MsgType": "location", "MsgId": "1", "Location_X": 23.1, "Location_Y": 113.3, "Label": "广州" }),
        json!({ "MsgType": "link", "MsgId": "2", "Title": "公告", "Url": "https://example.org/?a&b" }),
        json!({ "MsgType": "hologram", "MsgId": "3" }),
        merged(text(4, "满意"), json!({ "bizmsgmenuid": 101 })),
        event("subscribe", "qrscene_shop7"),
        event("CLICK", "人工"),
        event("CLICK", "人工"),
        event("CLICK", "进度"),
        event("SCAN", "shop8"),
        merged(event("scancode_waitmsg", "k"), json!({ "ScanCodeInfo": { "ScanResult": "SN1" } })),
        event("VIEW", "https://example.org"),
        event("LOCATION", ""),
        event("unsubscribe", ""),
    ] {
        it.hears(fields).await;
    }
    let messages = it.inbox.messages();
    let told = messages.iter().map(|message| {
        let budget = message.budget.unwrap();
        (message.text.as_str(), message.is_aside, budget.messages, budget.until / 1000 - WRITTEN)
    });
    let expected = [
        ("[location] 广州\n23.1, 113.3", false, 5, 172_800),
        ("[link] 公告\nhttps://example.org/?a&b", false, 5, 172_800),
        ("[a message that cannot be shown here: hologram]", false, 5, 172_800),
        ("满意", false, 3, 60),
        ("[follows the account] shop7", true, 3, 60),
        ("人工", false, 3, 60),
        ("进度", false, 3, 60),
        ("[scanned the account's code] shop8", true, 3, 60),
        ("[scanned] SN1", false, 3, 60),
        ("[has left the account]", true, 0, 0),
    ];
    assert_eq!(told.collect::<Vec<_>>(), expected);
}

#[tokio::test]
async fn media_come_as_files_also_after_a_hang_up() {
    let it = Account::new(secrets()).await;
    let json = br#"{"errcode":40007}"#.as_slice();
    lies(&it.mock, "media/get", json!(["hang up"])).await;
    for (kind, content, more, words, name) in [
        ("image", PNG, json!({}), "", "picture.png"),
        ("voice", b"ID3...", json!({ "Recognition": "停水了" }), "停水了", "voice.mp3"),
        ("video", b"\0\0\0\x18ftypmp42", json!({}), "", "video.mp4"),
        ("file", json, json!({ "Title": "../错误.json" }), "", "错误.json"),
    ] {
        it.mock
            .does(
                "store",
                json!({ "id": kind, "content": content, "isElsewhere": kind == "video" }),
            )
            .await;
        // On a machine that stands still the file is rightly given up.
        let mut last = Incoming::default();
        for round in 0..5 {
            let fields =
                json!({ "MsgType": kind, "MsgId": format!("{kind}{round}"), "MediaId": kind });
            it.hears(merged(fields, more.clone())).await;
            last = it.inbox.messages().pop().unwrap();
            if !last.text.contains("took too long") {
                break;
            }
        }
        assert_eq!((last.text.as_str(), last.files), (words, vec![file(name, content)]));
    }
}

pub(crate) async fn a_file_that_does_not_come_costs_no_message() {
    let it = Account::new(secrets()).await;
    let page = json!({ "says": "<html>proxy</html>" });
    for (id, how) in [json!([]), json!([page, page]), json!(["silence"])].into_iter().enumerate() {
        // A later try of the file before must not meet this lie.
        it.inbox.has([0, 1, 3][id]).await;
        lies(&it.mock, "media/get", how).await;
        it.hears(json!({ "MsgType": "voice", "MsgId": id.to_string(), "MediaId": "v", "Recognition": "喂" })).await;
    }
    // The second and the third are tried again, and given up when WeChat says that it has no such file.
    it.inbox.has(5).await;
    let (late, messages): (Vec<_>, Vec<_>) =
        it.inbox.messages().into_iter().partition(|it| it.id.as_ref().unwrap().ends_with(" file"));
    let gone = "[voice not received, please ask for it again: the file is not there any more (WeChat error 40007)]";
    assert_eq!(late.iter().map(|it| &it.text).collect::<Vec<_>>(), [gone; 2]);
    assert_eq!(messages.len(), 3);
    for message in &messages {
        assert!(
            message.text.starts_with("喂\n[voice not received") && message.files.is_empty(),
            "{message:?}"
        );
    }
    assert!(messages[2].text.ends_with("WeChat took too long]"));
}

pub(crate) async fn a_picture_follows_when_the_service_is_no_longer_busy() {
    let it = Account::new(secrets()).await;
    it.mock.does("store", json!({ "id": "p", "content": PNG })).await;
    lies(&it.mock, "media/get", json!([-1, -1, 45009])).await;
    it.hears(json!({ "MsgType": "image", "MsgId": "1", "MediaId": "p" })).await;
    it.inbox.has(2).await;
    let busy = "[picture not received yet, trying again: the service is busy (WeChat error -1)]";
    assert_eq!(it.inbox.texts(), [busy, "[picture of an earlier message]"]);
    let late = it.inbox.messages().remove(1);
    assert_eq!(
        (&*late.from, late.files, late.budget),
        ("o1", vec![file("picture.png", PNG)], None)
    );
}

#[tokio::test]
async fn a_voice_message_becomes_mp3_or_stays_as_it_is_with_the_reason() {
    let sox =
        |arguments: &[&str]| std::process::Command::new("sox").args(arguments).output().unwrap();
    let amr =
        sox(&["-n", "-r", "8000", "-c", "1", "-t", "amr-nb", "-", "synth", "2", "sine", "440"])
            .stdout;
    let mut it = Account::new(secrets()).await;
    let voice = it.speaks(0, &amr).await;
    let [mp3] = &voice.files[..] else { panic!("{voice:?}") };
    assert_eq!((&*voice.text, &*mp3.name, &mp3.content[..2]), ("", "voice.mp3", &[0xFF, 0xF3][..]));
    let mut saved = tempfile::NamedTempFile::new().unwrap();
    std::io::Write::write_all(&mut saved, &mp3.content).unwrap();
    let heard =
        sox(&["-t", "mp3", saved.path().to_str().unwrap(), "-n", "sinc", "400-480", "stat"]).stderr;
    let heard = String::from_utf8(heard).unwrap();
    let figure = |name: &str| -> f64 {
        let line = heard.lines().find(|line| line.starts_with(name)).unwrap();
        line.rsplit(' ').next().unwrap().parse().unwrap()
    };
    assert!((1.9..2.3).contains(&figure("Length")) && figure("RMS     amplitude") > 0.1, "{heard}");

    let cannot = "[this voice message cannot be played here, please download it";
    let long = [&b"#!AMR\n"[..], &[0x7C; 6001]].concat();
    let cases: [(&[u8], _); 4] = [
        (b"\x02#!SILK_V3", "it is not AMR"),
        (b"#!AMR\n\x64abc", "it is damaged"),
        (&long, "it is longer than two minutes"),
        (&amr, "sox is not installed"),
    ];
    let (app_id, base_url) = ("wx1".into(), it.mock.url.clone());
    it.adapter = WeChat { app_id, base_url, sox: "/no/such/sox".into() }.open(&secrets()).unwrap();
    for (id, (content, why)) in (1..).zip(cases) {
        let voice = it.speaks(id, content).await;
        assert_eq!(
            (voice.text, voice.files),
            (format!("{cannot}: {why}]"), vec![file("voice.amr", content)])
        );
    }
}

pub(crate) async fn success_is_said_only_of_what_is_committed() {
    let it = Account::new(secrets()).await;
    *it.inbox.failures.lock().unwrap() = vec![true; 2];
    it.hears(text(1, "during an election")).await;
    *it.inbox.failures.lock().unwrap() = vec![true; 1000];
    let began = Instant::now();
    assert_eq!(it.gets(json!({ "fields": text(2, "without a majority") })).await.status, 503);
    assert!(began.elapsed() > Duration::from_secs(5), "only silence makes WeChat repeat");
    assert_eq!(it.inbox.texts(), ["during an election"]);
}

#[tokio::test]
async fn five_messages_go_out_and_the_sixth_is_refused_in_plain_words() {
    let it = Account::new(secrets()).await;
    let closed =
        "the customer has not written for 48 hours, or has left the account (WeChat error 45015)";
    assert_eq!(it.says("early").await, Sent::Refused(closed.into()));
    it.hears(text(1, "hi")).await;
    let longest = "x".repeat(WECHAT_TEXT_BYTES_MAX);
    assert_eq!(it.says(&longest).await, Sent::Accepted(vec!["1-1".into()]));
    let with = |files| Outgoing { files, ..outgoing("1-2", "o1", "看\"这里\"") };
    let both = with(vec![file("截图", PNG), file("a.mp3", b"ID3...")]);
    assert_eq!(
        it.adapter.send(both).await,
        Sent::Accepted(["1-2", "1-2_1", "1-2_2"].map(Into::into).into())
    );

    for (message, why) in [
        (with(vec![file("a.pdf", b"%PDF-1.7")]), "a.pdf cannot be sent"),
        (with(vec![file("a.png", PNG); 5]), "these are 6"),
        (outgoing("1-3", "o1", &"字".repeat(683)), "2049 bytes"),
        (outgoing("1-3", "o1", " "), "empty"),
    ] {
        let sent = it.adapter.send(message).await;
        assert!(matches!(&sent, Sent::Refused(said) if said.contains(why)), "{sent:?}");
    }
    let used_up =
        "no more messages are allowed until the customer writes again (WeChat error 45047)";
    let half = format!("1 of its 2 parts went out, and then: {used_up}");
    assert_eq!(it.adapter.send(with(vec![file("a.png", PNG)])).await, Sent::Unknown(half));
    assert_eq!(it.says("sixth").await, Sent::Refused(used_up.into()));
    let expected = json!([
        ["o1", "text", longest],
        ["o1", "text", "看\"这里\""],
        ["o1", "image", "media.png 89504e470d0a1a0a"],
        ["o1", "voice", "media.mp3 4944332e2e2e"],
        ["o1", "text", "看\"这里\""],
    ]);
    assert_eq!(seen(&it.mock).await["sent"], expected);
}

#[tokio::test]
async fn one_token_serves_all_and_is_renewed_once_and_never_forced() {
    let it = Account::new(secrets()).await;
    for (round, asked) in [(1, 1), (2, 2)] {
        it.hears(text(round, "hi")).await;
        let sent = tokio::join!(it.says("a"), it.says("b"), it.says("c"));
        assert!(
            matches!(sent, (Sent::Accepted(_), Sent::Accepted(_), Sent::Accepted(_))),
            "{sent:?}"
        );
        assert_eq!(seen(&it.mock).await["calls"]["stable_token"], asked);
        it.mock.does("expire", json!({})).await;
    }
    lies(&it.mock, SEND, json!([40001, 40001, 40001])).await;
    assert!(matches!(it.says("d").await, Sent::Later(_)));
    let seen = seen(&it.mock).await;
    assert_eq!((&seen["calls"]["stable_token"], &seen["forced"]), (&json!(3), &json!(0)));
    assert_eq!(seen["sent"].as_array().unwrap().len(), 6);
}

#[tokio::test]
async fn a_wrong_secret_is_shown_to_operators_and_not_tried_for_each_message() {
    let it = Account::new(Secrets { secret: "mistyped".into(), ..secrets() }).await;
    let (error, first, second) =
        tokio::join!(it.adapter.serve(it.inbox.clone()), it.says("a"), it.says("b"));
    let why = "no access token: the app's secret or its access token is not accepted (WeChat error 40125)";
    assert_eq!(error.unwrap_err().to_string(), why);
    assert_eq!([first, second], [Sent::Later(why.into()), Sent::Later(why.into())]);
    assert_eq!(seen(&it.mock).await["calls"], json!({ "stable_token": 1 }));
}

#[tokio::test]
async fn a_service_that_hangs_up_or_lies_is_reported_as_it_is() {
    let mut it = Account::new(secrets()).await;
    it.hears(text(1, "hi")).await;
    for (path, lie, fate) in [
        ("stable_token", json!("hang up"), "Later"),
        ("media/upload", json!("hang up"), "Later"),
        ("media/upload", json!({ "says": "{}" }), "Later"),
        ("media/upload", json!(40009), "Refused"),
        (SEND, json!("hang up"), "Unknown"),
        (SEND, json!({ "says": "{}" }), "Unknown"),
        (SEND, json!({ "says": "<html>" }), "Unknown"),
        (SEND, json!({ "says": "", "status": 502 }), "Unknown"),
        (SEND, json!({ "says": "", "status": 404 }), "Later"),
        (SEND, json!(-1), "Later"),
        (SEND, json!(45009), "Later"),
        (SEND, json!(48001), "Refused"),
        (SEND, json!(99999), "Refused"),
    ] {
        lies(&it.mock, path, json!([lie])).await;
        let message = Outgoing { files: vec![file("a.png", PNG)], ..outgoing("1", "o1", "") };
        let sent = format!("{:?}", it.adapter.send(message).await);
        assert!(sent.starts_with(fate) && !sent.contains("access-1"), "{path} {lie}: {sent}");
    }
    assert_eq!(
        seen(&it.mock).await["sent"].as_array().unwrap().len(),
        1,
        "nothing is repeated here"
    );
    it.mock.stop().await;
    let fresh = WeChat { app_id: "wx1".into(), base_url: it.mock.url.clone(), ..WeChat::default() }
        .open(&secrets())
        .unwrap();
    assert!(matches!(fresh.send(outgoing("2", "o1", "a")).await, Sent::Later(_)));
}

#[tokio::test]
async fn a_notice_goes_by_its_template_and_gets_a_receipt() {
    let it = Account::new(secrets()).await;
    let values =
        [("thing1", "已办结"), ("url", "https://example.org/7")].map(|(a, b)| (a.into(), b.into()));
    let notice = |name: &str| Outgoing {
        template: Some((name.into(), values.clone().into())),
        ..outgoing("9", "o9", "x")
    };
    let id = "3487542469355618313";
    assert_eq!(it.adapter.send(notice("T1")).await, Sent::Accepted(vec![id.into()]));
    let unknown = "the account has no such template (WeChat error 40037)";
    assert_eq!(it.adapter.send(notice("T2")).await, Sent::Refused(unknown.into()));
    let expected = json!([{
        "touser": "o9", "template_id": "T1", "client_msg_id": "9", "url": "https://example.org/7",
        "data": { "thing1": { "value": "已办结" } },
    }]);
    assert_eq!(seen(&it.mock).await["sent"], expected);
    for status in ["success", "failed:user block"] {
        it.hears(json!({ "MsgType": "event", "Event": "TEMPLATESENDJOBFINISH", "MsgID": id, "Status": status })).await;
    }
    let receipt =
        |delivery, detail: &str| Heard::Receipt { id: id.into(), delivery, detail: detail.into() };
    let blocked = receipt(Delivery::Failed, "the customer has turned off the account's messages");
    assert_eq!(*it.inbox.heard.lock().unwrap(), [receipt(Delivery::Delivered, ""), blocked]);
}

struct Account {
    mock: Program,
    adapter: Arc<dyn Adapter>,
    inbox: Arc<Kept>,
}

impl Account {
    async fn new(secrets: Secrets) -> Self {
        let mock = mock().await;
        let adapter =
            WeChat { app_id: "wx1".into(), base_url: mock.url.clone(), ..WeChat::default() }
                .open(&secrets)
                .unwrap();
        Self { mock, adapter, inbox: Kept::new() }
    }

    async fn gets(&self, how: Value) -> Answer {
        self.adapter.pushed(push(&self.mock, "wx1", how).await, self.inbox.clone()).await
    }

    async fn hears(&self, fields: Value) {
        let fields = merged(json!({ "FromUserName": "o1", "CreateTime": WRITTEN }), fields);
        assert_eq!(self.gets(json!({ "fields": fields })).await, Answer::plain(200, "success"));
    }

    async fn speaks(&self, id: usize, content: &[u8]) -> Incoming {
        self.mock.does("store", json!({ "id": "v", "content": content })).await;
        self.hears(json!({ "MsgType": "voice", "MsgId": id.to_string(), "MediaId": "v" })).await;
        self.inbox.messages().pop().unwrap()
    }

    async fn says(&self, text: &str) -> Sent {
        self.adapter.send(outgoing("1-1", "o1", text)).await
    }
}

fn text(id: usize, words: &str) -> Value {
    json!({ "FromUserName": "o1", "MsgType": "text", "Content": words, "MsgId": id.to_string() })
}
