//! Reporters reply to an order's notices, by mail and by SMS.

use serde_json::{Value, json};
use tandem_conversations::Conversations;
use tandem_conversations::command::ConversationCommand;
use tandem_conversations::setup::Setup;

use super::hotline::{DAY, Hotline, read};
use crate::query::for_public;

const CENTRE: &str = r#"
numbering = { country_code = "86", national_prefix = "0", national_digits = 11 }
queue = [{ id = "support" }]
agent = [{ id = "ana", queues = ["support"] }, { id = "sue", role = "supervisor" }]
unit = [{ id = "depot", people = ["ana"] }]
order_type = [
  { id = "repair", counted_in = "days", notice = [{ on = "opened", channel = "mail", text = "{number}" }, { on = "opened", channel = "sms", text = "{number}" }] },
  { id = "complaint", counted_in = "days", confidential = true, notice = [{ on = "opened", channel = "sms", text = "{number}" }] },
]
channel = [
  { id = "mail", queue = "support", secret = "password", mail = { address = "help@example.org", imap_host = "localhost", smtp_host = "localhost" } },
  { id = "sms", queue = "support", secret = "password", smpp = { host = "localhost", system_id = "shop", from = "10690" } },
]
"#;

const MAIL: (&str, &str) = ("mail", "li@example.com");
const SMS: (&str, &str) = ("sms", "+8613800138000");

impl Hotline {
    fn with_channels(version: u8) -> Self {
        let (mut line, (config, directory)) = (Self::at_version(CENTRE, version), read(CENTRE));
        let setup = Box::new(Setup::of(&config, &directory));
        line.enters::<Conversations>(
            "",
            &ConversationCommand::SetUp { setup, seen: 0, key: "key".into() },
        )
        .unwrap();
        line
    }

    fn takes(&mut self, kind: &str, (channel, address): (&str, &str)) -> i64 {
        let key = if channel == "mail" { "email" } else { "phone" };
        self.opens(json!({ "type": kind, "fields": {}, "reporter": { key: address } }))
    }

    /// Returns the message's conversation.
    fn hears(&mut self, (channel, from): (&str, &str), text: &str, mut message: Value) -> i64 {
        (message["id"], message["from"], message["text"]) = (json!(text), json!(from), json!(text));
        let command = json!({ "hear": { "channel": channel, "news": [{ "message": message }] } });
        self.enters::<Conversations>("", &serde_json::from_value(command).unwrap()).unwrap().number
    }

    fn replies(&self, who: &str, number: i64) -> Vec<String> {
        self.sees(who, number).unwrap().replies.into_iter().map(|reply| reply.text).collect()
    }
}

#[test]
fn a_reply_by_mail_is_in_its_order_until_either_is_deleted() {
    let mut line = Hotline::with_channels(5);
    let [first, second] = [(); 2].map(|()| line.takes("repair", MAIL));
    line.hears(MAIL, "Come on Monday", json!({ "conversation": 1 }));
    line.hears(MAIL, "I am away", json!({ "conversation": 1, "is_automatic": true }));
    line.hears(MAIL, "It works again", json!({ "conversation": 2 }));
    line.hears(MAIL, "Another matter", json!({}));
    let reply = json!({ "order": first, "conversation": 1, "at": line.now, "text": "Come on Monday", "files": [] });
    assert_eq!(json!(line.sees("ana", first).unwrap().replies), json!([reply]));

    line.tries("sue", "merge", second, json!({ "into": first })).unwrap();
    assert_eq!(line.replies("ana", first), ["Come on Monday", "It works again"]);
    line.enters::<Conversations>("sue", &ConversationCommand::Delete { number: 1 }).unwrap();
    assert_eq!(line.replies("ana", first), ["It works again"]);
    line.says("sue", json!({ "delete": { "number": second } })).unwrap();
    assert_eq!(line.replies("ana", first), [""; 0]);
}

#[test]
fn an_sms_answers_the_last_notice_of_three_days_and_a_confidential_one_is_hidden_from_the_unit() {
    let mut line = Hotline::with_channels(5);
    line.hears(SMS, "Before", json!({}));
    let repair = line.takes("repair", SMS);
    line.hears(SMS, "Thanks", json!({}));
    let complaint = line.takes("complaint", SMS);
    line.hears(SMS, "He did it again", json!({}));
    line.now += 4 * DAY;
    line.hears(SMS, "Much later", json!({}));
    assert_eq!(line.replies("ana", repair), ["Thanks"]);
    assert_eq!(line.replies("sue", complaint), ["He did it again"]);
    assert_eq!(line.replies("ana", complaint), [""; 0]);
    let is_public = |number| for_public(&line.from, number, SMS.1).unwrap().is_some();
    assert_eq!([repair, complaint].map(is_public), [true, false]);

    line.tries("sue", "merge", complaint, json!({ "into": repair })).unwrap();
    assert_eq!(line.replies("ana", repair), ["Thanks"]);
}

#[test]
fn version_4_keeps_no_notices() {
    let mut line = Hotline::with_channels(4);
    line.takes("repair", SMS);
    assert_eq!(
        line.column("SELECT who FROM said UNION ALL SELECT 'kept' FROM order_notice"),
        ["notice"]
    );
}
