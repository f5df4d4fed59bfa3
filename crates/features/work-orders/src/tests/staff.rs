//! Whom notices reach, and the orders of people who are suspended or removed.

use serde_json::json;
use tandem_conversations::Conversations;
use tandem_conversations::command::ConversationCommand;
use tandem_host::service::Configured;
use tandem_protocol::error::ErrorCode;

use super::hotline::{Hotline, read};
use crate::Orders;
use crate::command::OrderCommand;
use crate::order::OrderState;
use crate::setup::Setup;

const CENTRE: &str = r#"
numbering = { country_code = "86", national_prefix = "0", national_digits = 11 }
queue = [{ id = "support" }]
trunk = [{ name = "carrier", address = "sip:127.0.0.1:5090", prefix = "9", strip_prefix = true }]
agent = [
  { id = "ana", queues = ["support"] }, { id = "sue", role = "supervisor" },
  { id = "bo", role = "handler", email = "bo@example.org", mobile = "913900139000" },
  { id = "cy", role = "handler", email = "cy@example.org" },
]
unit = [{ id = "depot", people = ["bo", "cy"], duties = ["repair"] }]
channel = [
  { id = "mail", queue = "support", secret = "password", mail = { address = "help@example.org", imap_host = "localhost", smtp_host = "localhost" } },
  { id = "sms", queue = "support", secret = "password", smpp = { host = "localhost", system_id = "shop", from = "10690" } },
]
[[order_type]]
id = "repair"
counted_in = "days"
checks = []
"#;

fn with_notice(on: &str, channel: &str) -> String {
    format!("{CENTRE}notice = [{{ on = '{on}', channel = '{channel}', text = '{on}' }}]")
}

fn suspend(text: &str, person: &str) -> String {
    text.replace(&format!("id = \"{person}\","), &format!("id = \"{person}\", suspended = true,"))
}

impl Hotline {
    fn staffed(text: &str, version: u8) -> Self {
        let (mut line, (config, directory)) = (Self::at_version(text, version), read(text));
        let setup = Box::new(tandem_conversations::setup::Setup::of(&config, &directory));
        let command = ConversationCommand::SetUp { setup, seen: 0, key: "key".into() };
        line.enters::<Conversations>("", &command).unwrap();
        line.follows_staff(text);
        line
    }

    fn follows_staff(&mut self, text: &str) {
        let ((config, directory), seen) = (read(text), self.log.len() as i64);
        let of = Configured { config: &config, directory: &directory, seen };
        let setup = Box::new(Setup::of(&config, &directory).with_staff(&self.from, &of).unwrap());
        self.enters::<Orders>("", &OrderCommand::SetUp { setup, seen }).unwrap();
    }

    fn opens_repair(&mut self) -> i64 {
        let reporter = json!({ "phone": "13800138000", "email": "li@example.com" });
        self.opens(json!({ "type": "repair", "fields": {}, "reporter": reporter }))
    }

    fn recipients(&self) -> Vec<String> {
        self.column(
            "SELECT address FROM said JOIN conversation AS its ON its.number = said.conversation
             WHERE who = 'notice' ORDER BY said.number",
        )
    }
}

#[test]
fn each_notice_goes_to_those_whom_its_occasion_names() {
    for (on, channel, expected) in [
        ("opened", "sms", &["+8613800138000"][..]),
        ("answered", "mail", &["li@example.com"]),
        ("assigned", "sms", &["+8613900139000"]),
        ("assigned", "mail", &["bo@example.org", "cy@example.org"]),
        ("urged", "sms", &["+8613900139000"]),
        ("urged", "mail", &["bo@example.org", "cy@example.org"]),
    ] {
        let mut line = Hotline::staffed(&with_notice(on, channel), 7);
        let order = line.opens_repair();
        line.plays(order, "ana urge, bo sign, bo reply");
        assert_eq!(line.recipients(), expected, "{on} by {channel}");
    }
}

#[test]
fn the_history_names_a_member_whom_a_notice_does_not_reach() {
    let mut line = Hotline::staffed(&with_notice("assigned", "sms"), 7);
    line.opens_repair();
    assert_eq!(
        line.column("SELECT text FROM order_step WHERE what = 'undelivered'"),
        ["cy: no address for channel sms"]
    );
    let replies_expected = line.column("SELECT 'kept' FROM order_notice");
    assert!(replies_expected.is_empty(), "a member's reply is not the reporter's");
}

#[test]
fn version_6_sends_the_units_notice_as_it_was_released() {
    let mut line = Hotline::staffed(&with_notice("assigned", "sms"), 6);
    line.opens_repair();
    assert_eq!(line.recipients(), ["+8613800138000"]);
}

#[test]
fn a_leavers_order_returns_to_the_unit_whose_other_members_are_told() {
    let text = with_notice("assigned", "mail");
    let removed = text.replace(r#"id = "bo","#, r#"id = "di","#).replace(r#""bo", "#, "");
    for changed in [suspend(&text, "bo"), removed] {
        let mut line = Hotline::staffed(&text, 7);
        let [his, hers] = [line.opens_repair(), line.opens_repair()];
        line.plays(his, "bo sign");
        line.plays(hers, "cy sign");
        line.follows_staff(&changed);
        let is = |number| (line.order(number).state, line.order(number).handler);
        assert_eq!(is(his), (OrderState::Assigned, None));
        assert_eq!(is(hers), (OrderState::Working, Some("cy".into())));
        assert_eq!(line.recipients()[4..], ["cy@example.org"]);
        line.plays(his, "cy sign, cy reply");
    }
}

#[test]
fn a_unit_whose_members_are_all_suspended_has_and_gets_no_orders() {
    let mut line = Hotline::staffed(CENTRE, 7);
    let old = line.opens_repair();
    line.follows_staff(&suspend(&suspend(CENTRE, "bo"), "cy"));
    let new = line.opens_repair();
    for number in [old, new] {
        let order = line.order(number);
        assert_eq!((order.state, order.unit), (OrderState::Unassigned, None));
    }
    let depot = json!({ "unit": "depot" });
    assert_eq!(line.tries("sue", "assign", new, depot.clone()).err(), Some(ErrorCode::Conflict));
    line.follows_staff(CENTRE);
    line.tries("sue", "assign", new, depot).unwrap();
}
