//! The conversations of people who are suspended or removed.

use std::collections::BTreeMap;

use serde_json::{Value, json};
use tandem_host::service::Configured;
use tandem_protocol::error::ErrorBody;
use tandem_settings::config::Config;

use super::shop::{CENTRE, HOUR, Shop};
use crate::command::{ConversationCommand, ConversationResult};
use crate::help_desk::HelpDesk;
use crate::{Conversations, leavers};

const LI: (&str, &str) = ("mail", "li@example.com");
const BEN: &str = r#"{ id = "ben", queues = ["support"] },"#;

fn suspended() -> String {
    CENTRE.replace(BEN, r#"{ id = "ben", queues = ["support"], suspended = true },"#)
}

/// As when somebody is taken out of the nodes' files, which leaves no archived person.
fn removed() -> String {
    CENTRE.replace(BEN, "").replace(r#"["ana", "ben"]"#, r#"["ana"]"#)
}

impl Shop {
    fn leavers_command(&self, text: &str) -> Option<ConversationCommand> {
        let config = Config::parse(text, "test.toml".as_ref()).unwrap();
        let directory = config.directory_before_hashing(BTreeMap::new());
        let seen = self.center.index() as i64;
        leavers::command(&self.from, &Configured { config: &config, directory: &directory, seen })
            .unwrap()
    }

    /// What the job leader does with this configuration in force.
    fn follows_staff(&mut self, text: &str) {
        if let Some(command) = self.leavers_command(text) {
            self.enters::<Conversations>("", &command).unwrap();
        }
        while let Some(step) = tandem_store::jobs::next_step(&self.from).unwrap() {
            self.enters::<tandem_store::jobs::Jobs>("", &step).unwrap();
        }
        assert!(self.leavers_command(text).is_none());
    }

    fn hands_to_ben(&mut self, number: i64) -> Result<ConversationResult, ErrorBody> {
        let act = json!({ "verb": "hand", "agent": "ben" });
        self.tries("sue", json!({ "act": { "number": number, "act": act, "reserves": true } }))
    }

    fn has_rule_for_ben(&mut self, mut rule: Value) {
        (rule["name"], rule["conditions"]) = (json!("Ben's"), json!([]));
        rule["agent"] = json!("ben");
        let mut settings = json!(HelpDesk::read(&self.from).unwrap());
        settings["rules"] = json!([rule]);
        self.tries("sue", json!({ "configure": settings })).unwrap();
    }

    fn has_event(&self, number: i64, text: &str) -> bool {
        self.detail(number).messages.iter().any(|message| message.text == text)
    }
}

#[test]
fn a_leavers_mail_returns_to_its_place_in_the_queue_and_a_rule_gives_them_no_more() {
    for text in [suspended(), removed()] {
        let mut shop = Shop::at_version(7);
        shop.has_rule_for_ben(json!({ "trigger": "new", "notify": ["ben"] }));
        let old = shop.writes(LI, "Where is my parcel?");
        let since = shop.it(old).due_since;
        shop.after(HOUR);
        shop.follows_staff(CENTRE);
        assert_eq!(shop.is(old), "given ben", "signing out is not leaving");

        shop.follows_staff(&text);
        assert_eq!((shop.is(old), shop.it(old).due_since), ("waiting".into(), since));
        assert!(shop.has_event(old, "back ben"));
        let new = shop.writes(("mail", "wu@example.com"), "And mine?");
        assert_eq!((shop.is(new), shop.it(new).colleagues.len()), ("waiting".into(), 0));
        assert!(shop.has_event(new, "passed-over ben"));
        shop.comes("ana");
        assert_eq!([shop.is(old), shop.is(new)], ["given ana", "given ana"]);
    }
}

#[test]
fn nobody_hands_a_conversation_to_a_leaver_or_mentions_them_until_they_return() {
    let mut shop = Shop::at_version(7);
    let number = shop.writes(LI, "Hello");
    let stale = shop.leavers_command(&suspended()).unwrap();
    shop.follows_staff(&suspended());
    let refusal = "ben is suspended or has left: choose somebody else";
    assert_eq!(shop.hands_to_ben(number).unwrap_err().message, refusal);
    let note = json!({ "verb": "whisper", "text": "Yours?", "agent": "ben" });
    assert_eq!(shop.acts("sue", number, note).unwrap_err().message, refusal);

    shop.follows_staff(CENTRE);
    shop.enters::<Conversations>("", &stale).unwrap();
    shop.hands_to_ben(number).unwrap();
    assert_eq!(shop.is(number), "given ben");
}

#[test]
fn a_rule_about_waiting_leaves_a_conversation_with_its_agent_if_it_names_a_leaver() {
    let mut shop = Shop::at_version(7);
    shop.has_rule_for_ben(json!({ "trigger": "waiting", "minutes": 30 }));
    shop.follows_staff(&suspended());
    shop.comes("ana");
    let number = shop.writes(LI, "Hello");
    shop.acts("ana", number, json!({ "verb": "read" })).unwrap();
    shop.after(HOUR);
    assert_eq!(shop.is(number), "open ana");
    assert!(shop.has_event(number, "passed-over ben"));
}

#[test]
fn all_mail_that_version_6_stranded_returns_after_the_upgrade() {
    let mut shop = Shop::at_version(6);
    shop.has_rule_for_ben(json!({ "trigger": "new" }));
    shop.follows_staff(&removed());
    let mails = (0..60).map(|at| shop.writes(("mail", &format!("li{at}@example.com")), "Hello"));
    let mails: Vec<i64> = mails.collect();
    assert!(mails.iter().all(|number| shop.is(*number) == "given ben"));
    shop.agrees_on(7);
    shop.follows_staff(&removed());
    assert!(mails.iter().all(|number| shop.is(*number) == "waiting"));
}
