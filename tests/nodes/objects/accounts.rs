//! A person's account from the invitation on, and read-only keys.

use serde_json::{Value, json};

use super::{asks, outcome, sets, signs_in};
use crate::scope::start;
use crate::support::person::Person;

const PASSWORD: &str = "a long walk home";

fn is_signed_in(who: &Person) -> bool {
    who.tries("GET", "queues", "").0 == 200
}

fn key(admin: &Person, settings: &Value) -> Person {
    Person {
        at: admin.at,
        token: admin.posts("api-keys", settings)["secret"].as_str().unwrap().into(),
    }
}

#[test]
fn a_link_works_once_and_the_password_outlasts_suspension_and_removal() {
    let (_node, _api, [root]) = start("127.0.56.6", "", ["root"]);
    let invites = || {
        let link = root.posts("sign-in/accounts/zoe/link", &json!({}));
        link["url"]
            .as_str()
            .unwrap()
            .strip_prefix("http://127.0.56.6:8080/#/set-password/")
            .unwrap()
            .to_owned()
    };
    let uses = |token: &str, password: &str| {
        outcome(root.tries(
            "POST",
            "sign-in/link",
            &json!({ "token": token, "password": password }).to_string(),
        ))
    };
    let state = || root.gets("sign-in/accounts")[6]["state"].clone();
    sets(&root, "agent/zoe", &json!({ "email": "wrong@example.com" }));
    let misdirected = invites();
    sets(&root, "agent/zoe", &json!({ "email": "zoe@example.com" }));
    assert_eq!(uses(&misdirected, PASSWORD), "password-link-invalid");
    let (replaced, link) = (invites(), invites());
    assert_eq!(state(), "invited");
    for token in [&replaced, &link.replace("zoe", "root"), ""] {
        assert_eq!(uses(token, PASSWORD), "password-link-invalid");
    }
    assert_eq!(
        ["x", PASSWORD, "another password"].map(|of| uses(&link, of)),
        ["password-too-short", "done", "password-link-invalid"]
    );
    assert_eq!(state(), "active");

    let zoe = signs_in(&root, "Zoe@Example.com", PASSWORD).unwrap();
    let (program, reset) = (
        key(&root, &json!({ "name": "CRM", "scopes": ["take-calls"], "owner": "zoe" })),
        invites(),
    );
    sets(&root, "agent/zoe", &json!({ "suspended": true }));
    assert_eq!((state(), [&zoe, &program].map(is_signed_in)), (json!("suspended"), [false; 2]));
    assert_eq!(signs_in(&root, "zoe", PASSWORD).err().unwrap(), "account-suspended");
    sets(&root, "agent/zoe", &json!({ "suspended": false }));
    assert_eq!([&zoe, &program].map(is_signed_in), [false, true]);
    assert_eq!(uses(&reset, "another password"), "password-link-invalid");

    let zoe = signs_in(&root, "zoe", PASSWORD).unwrap();
    assert_eq!(asks(&root, "DELETE", "agent/zoe", &json!({})), "done");
    assert_eq!(asks(&root, "POST", "agent/zoe/restore", &json!({})), "done");
    assert_eq!([&zoe, &signs_in(&root, "zoe", PASSWORD).unwrap()].map(is_signed_in), [false, true]);
}

#[test]
fn sessions_are_listed_and_ended_one_by_one() {
    let (_node, _api, [root, ben, home, office, phone]) =
        start("127.0.56.7", "", ["root", "ben", "ana", "ana", "ana"]);
    home.sees("sign-in/me/sessions", "/items/2/is_current", true);
    let listed = root.gets("sign-in/accounts/ana/sessions");
    let ends = |who: &Person, account: &str, place: usize| {
        let id = listed["items"][place]["id"].as_str().unwrap();
        who.tries("DELETE", &format!("sign-in/{account}/sessions/{id}"), "").0
    };
    assert_eq!([ends(&ben, "me", 0), ends(&ben, "accounts/ana", 0)], [404, 403]);
    assert_eq!([ends(&home, "me", 0), ends(&root, "accounts/ana", 2)], [204; 2]);
    assert_eq!([&home, &office, &phone].map(is_signed_in), [false, true, false]);
    assert_eq!(root.gets("sign-in/accounts/ana/sessions")["items"], json!([listed["items"][1]]));
    root.tries("POST", "sign-in/accounts/ana/end-sessions", "");
    assert_eq!(root.gets("sign-in/accounts/ana/sessions")["items"], json!([]));
}

#[test]
fn a_read_only_key_is_refused_by_every_route_that_writes() {
    let (_node, _api, [root]) = start("127.0.56.8", "", ["root"]);
    let scopes = Vec::from_iter(tandem_settings::config::permissions::Permission::all());
    let reader = key(&root, &json!({ "name": "BI", "scopes": scopes, "read_only": true }));
    let (description, mut queries) = (root.gets("openapi.json"), Vec::new());
    for (path, methods) in description["paths"].as_object().unwrap() {
        let path = path.trim_start_matches("/api/v1/").replace(['{', '}'], "");
        for (method, operation) in methods.as_object().unwrap() {
            if method != "get"
                && operation["x-role"].is_string()
                && reader.tries(&method.to_uppercase(), &path, "").0 != 403
            {
                queries.push(path.clone());
            }
        }
    }
    assert_eq!(
        queries,
        ["configuration/draft", "orders/suggestions", "reports/contacts", "reports/run", "route"]
    );
    assert_eq!(reader.gets("configuration/people/ana")["team"], "day");
}
