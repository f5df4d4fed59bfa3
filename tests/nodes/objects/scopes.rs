//! Seeing everybody is a grant: who gets it, who keeps it, and who loses it.

use serde_json::{Value, json};

use super::{asks, outcome, sets, signs_in};
use crate::scope::{Socket, start};
use crate::support::person::Person;

fn stored_scope(root: &Person, id: &str) -> Value {
    root.gets(&format!("configuration/objects/agent/{id}"))["value"]["scope"].clone()
}

fn sees_ben(who: &Person) -> bool {
    who.gets("agents")["items"].as_array().unwrap().iter().any(|of| of["id"] == "ben")
}

#[test]
fn the_first_change_writes_down_who_sees_everybody_and_a_first_team_still_limits_them() {
    let more = "[[agent]]\nid = 'una'\npassword = 'una'\nrole = 'supervisor'";
    let (_node, _api, [root, una]) = start("127.0.56.16", more, ["root", "una"]);
    assert_eq!(stored_scope(&root, "una"), Value::Null);
    sets(&root, "queue/first", &json!({}));
    assert_eq!(
        ["una", "lea", "sam", "ana"].map(|id| stored_scope(&root, id)),
        [json!("everybody-until-assigned"), json!("limited"), json!("limited"), Value::Null]
    );
    assert!(sees_ben(&una));

    // A script of version 5 knows nothing of `scope`.
    assert_eq!(
        outcome(root.tries("PUT", "configuration/teams/night", r#"{"lead": "una"}"#)),
        "done"
    );
    assert_eq!(stored_scope(&root, "una"), "limited");
    assert_eq!(asks(&root, "DELETE", "team/night", &json!({})), "done");
    assert!(!sees_ben(&una));
}

#[test]
fn neither_a_wider_custom_role_nor_a_second_promotion_grants_everybody() {
    let more = "[[agent]]\nid = 'una'\npassword = 'una'\nrole = 'supervisor'\n\
        [[custom_role]]\nid = 'clerk'\npermissions = ['take-calls']\n\
        [[agent]]\nid = 'cal'\npassword = 'cal'\ncustom_role = 'clerk'";
    let (_node, _api, [root, una, cal]) = start("127.0.56.17", more, ["root", "una", "cal"]);
    sets(&root, "custom_role/clerk", &json!({ "permissions": ["take-calls", "supervise-calls"] }));
    assert!(!sees_ben(&cal));
    for grant in ["everybody-until-assigned", "everybody"] {
        sets(&root, "agent/una", &json!({ "scope": grant }));
        assert!(sees_ben(&una), "{grant}");
        sets(&root, "agent/una", &json!({ "role": "agent" }));
        sets(&root, "agent/una", &json!({ "role": "supervisor" }));
        assert!(!sees_ben(&una), "{grant}");
    }
}

#[test]
fn a_limited_supervisor_stays_limited_when_the_files_are_in_force_again() {
    let more = "[[agent]]\nid = 'una'\npassword = 'una'\nrole = 'supervisor'";
    let (_node, _api, [root, una]) = start("127.0.56.22", more, ["root", "una"]);
    assert!(sees_ben(&una));
    sets(&root, "agent/una", &json!({ "scope": "limited" }));
    let withdraw = json!({ "over": root.gets("configuration")["revision"] }).to_string();
    assert_eq!(outcome(root.tries("PUT", "configuration", &withdraw)), "done");
    assert_eq!(root.gets("configuration")["revision"], 0);
    assert!(!sees_ben(&una));
    sets(&root, "queue/first", &json!({}));
    assert_eq!(stored_scope(&root, "una"), "limited");
}

#[test]
fn a_lead_who_is_restored_without_their_team_sees_nobody_else() {
    let (_node, _api, [root]) = start("127.0.56.10", "", ["root"]);
    assert_eq!(asks(&root, "DELETE", "agent/lea?detach=true", &json!({})), "done");
    assert_eq!(asks(&root, "POST", "agent/lea/restore", &json!({})), "done");
    let seen = signs_in(&root, "lea", "lea").unwrap().gets("agents");
    assert_eq!(
        Vec::from_iter(seen["items"].as_array().unwrap().iter().map(|of| &of["id"])),
        ["lea"]
    );
}

#[test]
fn a_new_or_promoted_supervisor_sees_everybody_only_by_a_grant() {
    let (_node, _api, [root]) = start("127.0.56.14", "", ["root"]);
    let sees_ana = |id: &str| {
        let person = signs_in(&root, id, "a long password").unwrap();
        person.gets("agents")["items"].as_array().unwrap().iter().any(|of| of["id"] == "ana")
    };
    let supervisor = json!({ "role": "supervisor", "password": "a long password" });
    for id in ["new", "ben"] {
        sets(&root, &format!("agent/{id}"), &supervisor);
        assert!(!sees_ana(id), "{id}");
    }
    sets(&root, "agent/new", &json!({ "scope": "everybody" }));
    assert!(sees_ana("new"));
    // The released route keeps its default, and a later edit does not take that away.
    assert_eq!(
        outcome(root.tries("PUT", "configuration/people/old", &supervisor.to_string())),
        "done"
    );
    sets(&root, "agent/old", &json!({ "name": "Olga" }));
    assert!(sees_ana("old"));
}

#[test]
fn the_files_do_not_let_in_somebody_who_has_left_or_is_suspended() {
    let (_node, _api, [root]) = start("127.0.56.23", "", ["root"]);
    let withdraws = || {
        let withdraw = json!({ "over": root.gets("configuration")["revision"] }).to_string();
        let (status, answer) = root.tries("PUT", "configuration", &withdraw);
        (status == 200, answer.to_string())
    };
    assert_eq!(asks(&root, "DELETE", "agent/ben", &json!({})), "done");
    sets(&root, "agent/eve", &json!({ "suspended": true }));
    let (is_done, answer) = withdraws();
    assert!(!is_done && answer.contains("suspended: ben, eve."), "{answer}");
    assert!(signs_in(&root, "ben", "ben").is_err());

    assert_eq!(asks(&root, "POST", "agent/ben/restore", &json!({})), "done");
    sets(&root, "agent/eve", &json!({ "suspended": false }));
    assert!(withdraws().0);
    assert!(signs_in(&root, "ben", "ben").is_ok());
}

#[test]
fn a_socket_reports_only_the_conversations_in_its_scope_and_one_that_leaves_it() {
    let gateway = std::net::TcpListener::bind("127.0.0.1:0").unwrap();
    let sms = format!(
        "sms = {{ url = 'http://{}/', form = ['to={{to}}', 'text={{text}}'] }}",
        gateway.local_addr().unwrap()
    );
    let channels = ["billing", "support"]
        .map(|id| format!("[[channel]]\nid = '{id}'\nqueue = '{id}'\n{sms}\n"));
    let (_node, _api, [lea, root]) = start("127.0.56.24", &channels.concat(), ["lea", "root"]);
    root.sees("conversations/setup", "/channels/1/id", "support");
    let writes = |channel: &str, to: &str| {
        let message = json!({ "channel": channel, "to": to, "text": "Hello" });
        root.posts("conversations", &message)["number"].as_i64().unwrap()
    };
    let about = |number: i64| format!("\"subject\":\"conversation\",\"about\":{number},");
    let mut socket = Socket::following_changes(&lea);
    let (other, own) = (writes("billing", "+12025550123"), writes("support", "+12025550124"));
    socket.next(&about(own), &about(other));

    let mut socket = Socket::following_changes(&lea);
    root.posts(&format!("conversations/{other}"), &json!({ "verb": "close" }));
    root.posts(&format!("conversations/{own}"), &json!({ "verb": "move", "queue": "billing" }));
    assert_eq!(lea.tries("GET", &format!("conversations/{own}"), "").0, 404);
    socket.next(&about(own), &about(other));
}
