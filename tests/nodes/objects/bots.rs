//! An administrator tests a bot, publishes it, and learns the outcomes of its dialogues.

use std::net::TcpListener;

use serde_json::{Value, json};

use crate::scope::start;
use crate::support::person::{A_MINUTE, Person};
use crate::support::visitor::Visitor;

const FLOW: &str = r#"
start = "answer"
[steps]
answer = { do = "answer", next = "bot" }
bot = { do = "bot", text = "How can I help?", tasks = ["balance", "leave"], next = "end", on_failure = "person" }
look = { do = "set", variables = { left = "35" }, next = "told" }
told = { do = "reply", text = "You have {left} yuan.", next = "bot" }
person = { do = "enqueue", queue = "support" }
end = { do = "hang_up" }
[tasks.balance]
title = { en = "Check the balance", zh = "查询余额" }
examples = ["check my balance", "how much is left on my card"]
keywords = ["balance"]
key = 1
step = "look"
slots = [{ name = "card", type = "number", label = "card number" }]
[tasks.leave]
title = "Unsubscribe"
examples = ["unsubscribe me"]
key = 2
step = "end"
[[dialogues]]
name = "Balance"
turns = [{ say = "check my balance", task = "balance" }, { say = "it is 4701", slots = { card = "4701" }, reply = "35 yuan" }]
"#;

const ENTRANCES: &str = "\n[[number]]\nnumber = 'bot'\nflow = 'bot'\n\
                         [[channel]]\nid = 'chat'\nqueue = 'support'\nflow = 'bot'\nchat = {}\n";

const REPORT: &str = "reports/bot-tasks";
const SENTENCES: &str = "bots/misunderstood";

#[test]
fn a_draft_is_tested_without_any_effect() {
    let (_node, _api, [root]) = start("127.0.56.71", "", ["root"]);
    let bank = TcpListener::bind("127.0.0.1:0").unwrap();
    bank.set_nonblocking(true).unwrap();
    let url = format!("http://{}", bank.local_addr().unwrap());
    let look = format!(
        r#""http", url = "{url}/{{card}}/{{pin}}", save = {{ left = "/left" }}, on_error = "person", on_ok"#
    );
    let text = FLOW.replace(r#""set", variables = { left = "35" }, next"#, &look).replace(
        r#"number" }]"#,
        r#"number" }, { name = "pin", type = "secret", label = "PIN" }]"#,
    );
    let lines = json!(["check my balance", "4701", "9876"]);
    for voice in [false, true] {
        let chat =
            json!({ "text": text, "voice": voice, "lines": lines, "variables": { "left": "12" } });
        let view = root.posts("flows/try/chat", &chat);
        let turns = &view["turns"].as_array().unwrap()[usize::from(voice)..];
        assert_eq!(turns[0]["why"]["asks"], "card", "{view}");
        assert_eq!(turns[1]["is_secret"], true, "{view}");
        assert_eq!(turns[2]["steps"], json!(["bot", "look", "told", "bot"]), "{view}");
        assert_eq!(turns[2]["skipped"][0]["detail"], format!("GET {url}/4701/••••"));
        assert_eq!(turns[2]["replies"].to_string().matches("12 yuan").count(), 1, "{view}");
    }
    let failing = json!({ "text": text, "lines": lines, "variables": { "failing_steps": "look" } });
    assert_eq!(root.posts("flows/try/chat", &failing)["end"]["queue"], "support");
    for speech in [false, true] {
        let deeds = ["1", "4701"].map(|keys| json!({ "deed": "pressed", "keys": keys }));
        let view =
            root.posts("flows/try", &json!({ "text": FLOW, "speech": speech, "deeds": deeds }));
        assert!(view["places"][2]["hears"].to_string().contains("35 yuan"), "{view}");
    }
    let looping = "start = 'a'\nsteps.a = { do = 'play', prompts = 'Hello', next = 'a' }";
    for (chat, code) in [
        (json!({ "text": FLOW, "lines": vec!["hello"; 51] }), "test-chat-too-long"),
        (json!({ "text": FLOW, "variables": { "A b": "" } }), "test-variable-invalid"),
        (json!({ "text": looping }), "test-flow-loops"),
    ] {
        let (_, error) = root.tries("POST", "flows/try/chat", &chat.to_string());
        assert_eq!(error["reason"]["code"], code, "{error}");
    }
    assert!(bank.accept().is_err());
    assert_eq!(root.gets(REPORT)["total"], counts([0; 4]));
}

#[test]
fn a_flow_whose_saved_dialogue_fails_is_not_published() {
    let (_node, _api, [root]) = start("127.0.56.72", "", ["root"]);
    for (from, to, cause, turn) in [
        ("task = \"balance\"", "task = \"leave\"", "task", 1),
        ("it is 4701", "it is 4702", "slot", 2),
        ("{left} yuan", "nothing", "reply", 2),
        ("\"check my balance\", task = \"balance\"", "\"a person please\"", "ended", 2),
    ] {
        let text = FLOW.replace(from, to);
        let results = root.posts("flows/try/dialogues", &json!({ "text": text }));
        let failure = &results["items"][0]["failure"];
        assert_eq!((&failure["cause"], &failure["turn"]), (&json!(cause), &json!(turn)));
        let change = change(&root, &text);
        let preview = root.posts("configuration/preview", &json!({ "draft": change["draft"] }));
        assert_eq!(preview["faults"][0]["reason"]["params"]["dialogue"], "Balance", "{preview}");
        let (status, error) = root.tries("PUT", "configuration", &change.to_string());
        assert!(status >= 400 && error.to_string().contains(&format!("turn {turn}")), "{error}");
    }
    assert_eq!(root.gets("configuration")["flows"]["bot"], Value::Null);
}

#[test]
fn every_attempt_has_one_outcome_and_misunderstood_sentences_go_with_their_customer() {
    let (node, _api, [root, sam]) = start("127.0.56.73", "", ["root", "sam"]);
    let (status, answer) = root.tries("PUT", "configuration", &change(&root, FLOW).to_string());
    assert_eq!(status, 200, "{answer}");
    root.sees("conversations/setup", "/channels/0/id", "chat");
    let [(mut first, chat), (mut second, _), _] =
        ["Purple zebra 123456", "purple zebra 7777!", "purple zebra 8888"].map(|text| {
            let mut visitor = Visitor::new("chat", vec![root.at]);
            let chat = visitor.writes(text);
            visitor.is_told("");
            visitor.writes("check my balance");
            visitor.is_told("card number");
            (visitor, chat)
        });
    first.writes("4701");
    second.writes("a person please");
    root.sees(REPORT, "/total", counts([1, 1, 0, 1]));

    for (key, started) in [('1', 4), ('2', 5)] {
        let mut caller = node.phone();
        let offer = caller.sdp("sendrecv");
        caller.calls("alice", "bot", &offer);
        let answer = caller.repeats_until(&[200], A_MINUTE);
        caller.goes_on(&answer);
        caller.acks("");
        caller.presses(key);
        root.sees(REPORT, "/total/started", started);
        if key == '1' {
            caller.hangs_up();
        } else {
            caller.is_hung_up();
        }
    }
    root.sees(&format!("{REPORT}?channel=call&by=day"), "/total", counts([1, 0, 1, 0]));
    let file = root.gets(&format!("{REPORT}/export?by=channel"));
    assert!(file.to_string().contains("balance,查询余额,chat,,3,1,1,0,1"), "{file}");
    assert_eq!(root.gets(&format!("{REPORT}?to=1"))["items"], json!([]));
    assert_eq!(sam.gets(REPORT)["total"], counts([0; 4]), "he supervises another queue");

    let sentence = root.gets(SENTENCES)["items"][0].clone();
    assert_eq!((&sentence["text"], &sentence["count"]), (&json!("purple zebra ••••"), &json!(3)));
    is_shown_and_erased(&root, &sam, chat);
    root.sees(SENTENCES, "/items/0/count", 2);
    assert_eq!(root.gets(REPORT)["total"], counts([2, 1, 1, 1]));
    let ids = json!({ "ids": [sentence["id"]] }).to_string();
    assert_eq!(root.tries("POST", &format!("{SENTENCES}/dismiss"), &ids).0, 204);
    assert_eq!(root.gets(SENTENCES), json!({ "items": [], "total": 0 }));
}

#[test]
fn an_order_from_a_chat_is_erased_with_the_chats_customer() {
    let (_node, _api, [root]) = start("127.0.56.74", "", ["root"]);
    let open = r#""order", verb = "open", type = "card", text = "Check the card {card}", phone = "{card}", on_failure = "person""#;
    let text = FLOW.replace(r#""set", variables = { left = "35" }"#, open);
    let text = text
        .replace("{left}", "{order_number}")
        .replace("35 yuan", "[order_number]")
        .replace("key = 1", "confirm = false");
    let test = json!({ "text": text, "lines": ["check my balance", "4701"] });
    let (_, error) = root.tries("POST", "flows/try/chat", &test.to_string());
    assert_eq!(error["reason"]["code"], "step-order-type-unknown", "{error}");
    let mut change = change(&root, &text);
    let without_type = change["draft"].clone();
    let kind = "[[order_type]]\nid = 'card'\ncounted_in = 'days'\n";
    change["draft"]["text"] = (without_type["text"].as_str().unwrap().to_owned() + kind).into();
    let (status, answer) = root.tries("PUT", "configuration", &change.to_string());
    assert_eq!(status, 200, "{answer}");
    root.sees("conversations/setup", "/channels/0/id", "chat");
    let preview = root.posts("configuration/preview", &json!({ "draft": without_type }));
    let fault = &preview["faults"][0];
    assert_eq!((&fault["id"], &fault["reason"]), (&json!("bot"), &error["reason"]), "{preview}");

    let (id, path) = ("00000000000000a1", "customers/00000000000000a1");
    assert_eq!(root.tries("PUT", path, r#"{ "name": "Zelda" }"#).0, 200);
    let identify = json!({ "verb": "identify", "who": { "customer": id } });
    for (order, linked) in [("1001", "before"), ("1002", "after"), ("1003", "never")] {
        let mut visitor = Visitor::new("chat", vec![root.at]);
        let chat = visitor.writes("check my balance");
        let link = |when| {
            (when == linked).then(|| root.posts(&format!("conversations/{chat}"), &identify))
        };
        visitor.is_told("card number");
        link("before");
        visitor.writes(&format!("7{order}"));
        visitor.is_told(order);
        link("after");
        let detail = root.gets(&format!("orders/{order}"));
        assert_eq!(detail["order"]["reporter"]["conversation"], chat);
        assert_eq!(detail["customer"], json!((linked != "never").then_some(id)));
        assert_eq!(detail["duplicates"], json!([]));
    }
    assert_eq!(
        root.gets(&format!("{path}/personal-data"))["sections"]["orders"][1]["number"],
        1002
    );
    root.posts(&format!("{path}/erase"), &json!({ "version": root.gets(path)["version"] }));
    root.sees("orders/1001", "/order/text", tandem_center::erasure::ERASED);
    root.sees("orders/1002", "/order/text", tandem_center::erasure::ERASED);
    root.sees("orders/1003", "/order/text", "Check the card 71003");

    change["over"] = root.gets("configuration")["revision"].clone();
    change["draft"]["flows"]["bot"] = "start = 'a'\nsteps.a = { do = 'hang_up' }".into();
    assert_eq!(root.tries("PUT", "configuration", &change.to_string()).0, 200);
    assert_eq!(root.gets(REPORT)["items"][0]["title"]["zh"], "Check the balance");
}

fn is_shown_and_erased(root: &Person, outsider: &Person, chat: i64) {
    let (id, path) = ("00000000000000a1", "customers/00000000000000a1");
    assert_eq!(root.tries("PUT", path, r#"{ "name": "Zelda" }"#).0, 200);
    let identify = json!({ "verb": "identify", "who": { "customer": id } });
    root.posts(&format!("conversations/{chat}"), &identify);
    let item = root.gets(&format!("{path}/timeline"))["items"][0].clone();
    assert_eq!(
        json!([item["kind"], item["text"], item["state"]]),
        json!(["bot-task", "Check the balance", "completed"])
    );
    assert!(!outsider.gets(&format!("{path}/timeline")).to_string().contains("bot-task"));
    let export = root.gets(&format!("{path}/personal-data"));
    assert_eq!(export["sections"]["misunderstood-sentences"][0]["text"], "Purple zebra ••••");
    root.posts(&format!("{path}/erase"), &json!({ "version": root.gets(path)["version"] }));
}

/// The request that publishes this flow, with a number and a chat for it.
fn change(root: &Person, flow: &str) -> Value {
    let mut now = root.gets("configuration");
    now["flows"]["bot"] = flow.into();
    let text = now["text"].as_str().unwrap().to_owned() + ENTRANCES;
    json!({ "over": now["revision"], "draft": { "text": text, "flows": now["flows"] } })
}

fn counts([completed, handed_over, given_up, open]: [u32; 4]) -> Value {
    let started = completed + handed_over + given_up + open;
    json!({ "started": started, "completed": completed, "handed_over": handed_over, "given_up": given_up, "open": open })
}
