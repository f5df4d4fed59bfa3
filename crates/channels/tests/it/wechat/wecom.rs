//! WeCom's customer service: bells, pages, cursors, and our messages.

use std::sync::Arc;

use serde_json::{Value, json};
use tandem_channel_api::{Adapter, Answer, Budget, Delivery, Heard, Incoming, Outgoing, Sent};
use tandem_channel_settings::wechat::WeCom;

use super::{PNG, lies, merged, mock, push, secrets, seen};
use crate::open::Open as _;
use crate::peers::{Kept, Program, file, outgoing};

const SYNC: &str = "kf/sync_msg";

#[tokio::test]
async fn the_address_is_confirmed_and_only_our_bells_are_heard() {
    let (mock, inbox) = (mock().await, Kept::new());
    let node = node(&mock);
    let gets = async |how| node.pushed(push(&mock, "ww1", how).await, inbox.clone()).await;
    assert_eq!(gets(json!({ "echo": "161614" })).await, Answer::plain(200, "161614"));
    assert_eq!(gets(json!({ "echo": "161614", "receiver": "ww2" })).await.status, 403);
    assert_eq!(gets(json!({ "echo": "161614", "mode": "plain" })).await.status, 403);
    assert_eq!(gets(json!({ "fields": bell("good"), "mode": "plain" })).await.status, 403);
    assert_eq!(
        gets(json!({ "fields": merged(bell("good"), json!({ "OpenKfId": "wk2" })) })).await.status,
        200
    );
    assert_eq!(
        gets(json!({ "fields": { "MsgType": "event", "Event": "enter_agent" } })).await.status,
        200
    );
    assert_eq!(seen(&mock).await["calls"], json!({}));
}

#[tokio::test]
async fn a_bell_brings_the_customers_of_our_account_through_empty_pages() {
    let (mock, inbox) = (mock().await, Kept::new());
    mock.does("pages", json!(2)).await;
    mock.does("store", json!({ "id": "f", "name": "发票 1.pdf", "content": b"%PDF" })).await;
    let event = |event: Value| json!({ "origin": 4, "msgtype": "event", "event": merged(json!({ "open_kfid": "wk1", "external_userid": "wm1" }), event) });
    let written = json!([
        merged(text("你好"), json!({ "send_time": 1_700_000_000 })),
        merged(text("a colleague"), json!({ "origin": 5 })),
        { "hidden": true },
        { "hidden": true },
        merged(text("another account"), json!({ "open_kfid": "wk2" })),
        { "msgtype": "file", "file": { "media_id": "f" } },
        { "msgtype": "image", "image": { "media_id": "gone" } },
        { "msgtype": "location", "location": { "latitude": 23.1, "longitude": 113.3, "name": "塔", "address": "广州" } },
        event(json!({ "event_type": "enter_session" })),
        event(json!({ "event_type": "user_recall_msg" })),
        event(json!({ "event_type": "msg_send_fail", "fail_msgid": "other", "open_kfid": "wk2" })),
        event(json!({ "event_type": "msg_send_fail", "fail_msgid": "7-1", "fail_type": 10 })),
    ]);
    mock.does("write", written).await;
    assert_eq!(rings(&mock, &*node(&mock), &inbox, "good").await, 200);
    inbox.has(5).await;

    let gone = "[picture not received, please ask for it again: the file is not there any more (WeCom error 40007)]";
    assert_eq!(
        inbox.texts(),
        ["你好", "", gone, "[location] 塔\n广州\n23.1, 113.3", "[has taken back a message]"]
    );
    let messages = inbox.messages();
    let first = Incoming {
        id: Some("m0".into()),
        from: "wm1".into(),
        name: messages[0].name.clone(),
        text: "你好".into(),
        budget: Some(Budget { messages: 5, until: 1_700_172_800_000 }),
        ..Incoming::default()
    };
    assert_eq!((&messages[0], &messages[1].files), (&first, &vec![file("发票 1.pdf", b"%PDF")]));
    assert!(messages.iter().any(|message| message.name == "客户wm1"));
    assert!(messages[4].is_aside && messages[4].budget.is_none());
    reaches(&inbox, "wk1 c12").await;
    let detail = "the customer refuses messages (WeCom failure 10)".into();
    let receipt = Heard::Receipt { id: "7-1".into(), delivery: Delivery::Failed, detail };
    assert_eq!(inbox.heard.lock().unwrap()[5..], [receipt]);
    assert_eq!(seen(&mock).await["unrung"], Value::Null, "every question has the bell's token");
}

#[tokio::test]
async fn two_nodes_at_once_lose_and_double_nothing_while_all_fails() {
    let (mock, inbox) = (mock().await, Kept::new());
    let (one, other) = (node(&mock), node(&mock));
    mock.does("pages", json!(7)).await;
    let odd = [
        json!("hang up"),
        json!(-1),
        json!({ "says": "{\"errcode\":0}" }),
        json!({ "says": "{\"msg_l" }),
    ];
    lies(
        &mock,
        SYNC,
        (0..60).map(|n| if n % 3 == 0 { odd[n % 4].clone() } else { Value::Null }).collect(),
    )
    .await;
    *inbox.failures.lock().unwrap() = (0..50).map(|n| n % 5 == 0).collect();
    let all: Vec<_> = (0..300).map(|n| n.to_string()).collect();
    for some in all.chunks(15) {
        mock.does("write", some.iter().map(|words| text(words)).collect()).await;
        let ring = |node| rings(&mock, node, &inbox, "good");
        tokio::join!(ring(&*one), ring(&*other), ring(&*one));
        mock.does("expire", json!({})).await;
    }
    let polling = async {
        loop {
            let _shown_to_operators = one.serve(inbox.clone()).await;
        }
    };
    tokio::select! { () = polling => (), () = inbox.has(300) => () }
    assert_eq!(inbox.texts(), all);
}

#[tokio::test]
async fn lost_bells_are_made_up_for_and_a_stale_token_is_left_out() {
    let (mock, inbox) = (mock().await, Kept::new());
    let node = node(&mock);
    *inbox.cursor.lock().unwrap() = Some("wk0 of-the-account-before".into());
    mock.does("write", json!([text("late bell")])).await;
    assert_eq!(rings(&mock, &*node, &inbox, "stale").await, 200);
    inbox.has(1).await;
    let writing = async {
        for count in [2, 3] {
            mock.does("write", json!([text("no bell")])).await;
            inbox.has(count).await;
        }
    };
    tokio::select! { ended = node.serve(inbox.clone()) => panic!("{ended:?}"), () = writing => () }
    assert_eq!(inbox.texts(), ["late bell", "no bell", "no bell"]);
}

#[tokio::test]
async fn a_cursor_that_stands_still_is_an_error_and_an_odd_text_is_none() {
    let (mock, inbox) = (mock().await, Kept::new());
    let odd = merged(
        text("a<BELL>b"),
        json!({ "msgid": "x", "origin": 3, "open_kfid": "wk1", "external_userid": "wm1" }),
    );
    let page = json!({ "errcode": 0, "has_more": 1, "next_cursor": "c0", "msg_list": [odd] });
    let page = json!({ "says": page.to_string().replace("<BELL>", "\u{7}") });
    lies(&mock, SYNC, json!([page, page])).await;
    let error = node(&mock).serve(inbox.clone()).await.unwrap_err();
    assert_eq!(error.to_string(), "WeCom says that it has more, but its cursor does not move");
    assert_eq!(inbox.texts(), ["a b"]);
}

pub(crate) async fn a_late_picture_holds_up_nobody_and_another_node_brings_it() {
    let (mock, inbox) = (mock().await, Kept::new());
    mock.does("store", json!({ "id": "p", "content": PNG })).await;
    mock.does(
        "write",
        json!([{ "msgtype": "image", "image": { "media_id": "p" } }, text("behind")]),
    )
    .await;
    lies(&mock, "media/get", json!([-1, -1, -1])).await;
    assert_eq!(rings(&mock, &*node(&mock), &inbox, "good").await, 200);
    inbox.has(2).await;
    let busy = "[picture not received yet, trying again: the service is busy (WeCom error -1)]";
    assert_eq!(inbox.texts()[..2], [busy, "behind"]);

    // The other node has nothing but what was committed.
    let (other, after) = (node(&mock), Kept::new());
    after.cursor.lock().unwrap().clone_from(&inbox.cursor.lock().unwrap());
    tokio::select! { ended = other.serve(after.clone()) => panic!("{ended:?}"), () = reaches(&after, "wk1 c2") => () }
    inbox.has(3).await;
    let late = Incoming {
        id: Some("m0 file".into()),
        from: "wm1".into(),
        text: "[picture of an earlier message]".into(),
        files: vec![file("picture.png", PNG)],
        ..Incoming::default()
    };
    assert_eq!(inbox.messages()[2], late);
    assert_eq!(after.messages(), [late]);
}

pub(crate) async fn a_bell_is_answered_while_the_reading_goes_on() {
    let (mock, inbox) = (mock().await, Kept::new());
    mock.does("write", json!([{ "msgtype": "video", "video": { "media_id": "slow" } }])).await;
    lies(&mock, "media/get", json!(["silence"])).await;
    assert_eq!(rings(&mock, &*node(&mock), &inbox, "good").await, 200);
    assert_eq!((inbox.messages(), inbox.cursor.lock().unwrap().clone()), (vec![], None));
}

#[tokio::test]
async fn our_messages_have_our_ids_and_files_keep_their_names() {
    let mock = mock().await;
    let node = node(&mock);
    let closed = "the customer has not written for 48 hours (WeCom error 95002)";
    assert_eq!(node.send(outgoing("1", "wm1", "early")).await, Sent::Refused(closed.into()));
    mock.does("write", json!([text("hi")])).await;
    let delivery = "1".repeat(32);
    let files = vec![file("a.png", PNG), file("答复\"1\"\r\n.pdf", b"%PDF-1")];
    let sent = node.send(Outgoing { files, ..outgoing(&delivery, "wm1", "请看") }).await;
    let Sent::Accepted(ids) = sent else { panic!("{sent:?}") };
    assert!(
        ids.len() == 3 && ids[0] == delivery && ids[1] != ids[2] && ids[1] != ids[0],
        "{ids:?}"
    );
    let notice =
        Outgoing { template: Some(("T1".into(), [].into())), ..outgoing("2", "wm1", "已办结") };
    assert_eq!(node.send(notice).await, Sent::Accepted(vec!["2".into()]));
    for (lie, fate) in [
        (json!(95018), "Refused"),
        (json!(60020), "Later"),
        (json!("hang up"), "Unknown"),
        (Value::Null, "Refused"),
    ] {
        lies(&mock, "kf/send_msg", json!([lie])).await;
        let sent = format!("{:?}", node.send(outgoing("3", "wm1", "fifth")).await);
        assert!(sent.starts_with(fate), "{lie}: {sent}");
    }
    let expected = json!([
        ["wm1", "text", "请看"],
        ["wm1", "image", "media.png 89504e470d0a1a0a"],
        ["wm1", "file", "答复_1___.pdf 255044462d31"],
        ["wm1", "text", "已办结"],
        ["wm1", "text", "fifth"],
    ]);
    assert_eq!(seen(&mock).await["sent"], expected);
}

fn node(mock: &Program) -> Arc<dyn Adapter> {
    let (corp_id, open_kfid, base_url) = ("ww1".into(), "wk1".into(), format!("{}/", mock.url));
    WeCom { corp_id, open_kfid, poll_seconds: 1, base_url, ..WeCom::default() }
        .open(&secrets())
        .unwrap()
}

async fn rings(mock: &Program, node: &dyn Adapter, inbox: &Arc<Kept>, token: &str) -> u16 {
    node.pushed(push(mock, "ww1", json!({ "fields": bell(token) })).await, inbox.clone())
        .await
        .status
}

async fn reaches(inbox: &Kept, cursor: &str) {
    for _ in 0..6000 {
        if inbox.cursor.lock().unwrap().as_deref() == Some(cursor) {
            return;
        }
        tokio::time::sleep(std::time::Duration::from_millis(10)).await;
    }
    panic!("the cursor is {:?}", inbox.cursor);
}

fn bell(token: &str) -> Value {
    json!({ "MsgType": "event", "Event": "kf_msg_or_event", "Token": token, "OpenKfId": "wk1" })
}

fn text(words: &str) -> Value {
    json!({ "msgtype": "text", "text": { "content": words } })
}
