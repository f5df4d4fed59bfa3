//! Saving a suspension or a removal takes the person's work away.

use serde_json::json;

use super::{asks, outcome, sets};
use crate::scope::start;

#[test]
fn the_mail_of_somebody_who_is_suspended_or_removed_returns_to_the_queue() {
    let more = "[[channel]]\nid = 'site'\nqueue = 'support'\nform = { answers_by = 'mail' }\n\
        [[channel]]\nid = 'mail'\nqueue = 'support'\nsecret = 'password'\n\
        mail = { address = 'help@example.org', imap_host = '127.0.56.77', smtp_host = '127.0.56.77' }";
    let (_node, _api, [root]) = start("127.0.56.77", more, ["root"]);
    sets(&root, "queue/support", &json!({ "name": "Support" }));
    let form = r#"{"email": "nora@example.com", "text": "Help"}"#;
    assert_eq!(outcome(root.tries("POST", "channels/site/form", form)), "done");
    let is = |state: &str| root.sees("conversations/1", "/conversation/state", state);
    let hands = |agent: &str| {
        let act = json!({ "verb": "hand", "agent": agent }).to_string();
        outcome(root.tries("POST", "conversations/1", &act))
    };
    is("waiting");

    assert_eq!(hands("ana"), "done");
    is("given");
    sets(&root, "agent/ana", &json!({ "suspended": true }));
    is("waiting");
    assert_eq!(hands("ana"), "colleague-has-left");

    assert_eq!(hands("ben"), "done");
    is("given");
    assert_eq!(asks(&root, "DELETE", "agent/ben", &json!({})), "done");
    is("waiting");
}
