//! "Where would a call go?" shows what each trunk is sent, and follows a person's mobile and forwarding.

use serde_json::{Value, json};
use tandem_center::{AgentCommand, AgentId, CommandId};

use crate::script::Script;

/// The script's last entry is its trunk, which strips the prefix 9.
const MORE: &str = r#"
rewrite = [{ pattern = "1[3-9]XXXXXXXXX", except = ["1380100"], add = "0" }]

[[number]]
number = "night"
outside = "913912345678"

[[agent]]
id = "eva"
extension = "201"
follow_me = "913801001234"
"#;

async fn way(script: &Script, user: &str, to: &str) -> Value {
    let trial = json!({ "from": "", "to": to });
    script.logged_in(user).await.post("/api/v1/route", &trial).await.unwrap()
}

/// Each step's kind and value.
async fn path(script: &Script, user: &str, to: &str) -> String {
    let way = way(script, user, to).await;
    let words = |step: &Value| format!("{} {}", step["kind"], step["value"]).replace('"', "");
    let steps = way["path"].as_array().unwrap().iter();
    Vec::from_iter(steps.map(|step| words(step).trim().to_owned())).join(", ")
}

#[tokio::test]
async fn a_route_shows_the_number_that_each_trunk_is_sent() {
    let script = Script::with_more(MORE, |_| ());
    for (number, of_staff, of_customer) in [
        ("13912345678", "013912345678", "013912345678"),
        ("13801001234", "13801001234", "13801001234"),
        ("95588000", "5588000", "95588000"),
    ] {
        let way = way(&script, "sue", number).await;
        let sent = [&way["outbound"]["carrier"], &way["outbound_to_customer"]["carrier"]];
        assert_eq!(sent, [of_staff, of_customer], "{way}");
    }
    assert_eq!(path(&script, "sue", "night").await, "outside 913912345678, sent 013912345678");
}

#[tokio::test]
async fn a_route_follows_a_persons_mobile_and_forwarding() {
    let script = Script::with_more(MORE, |_| ());
    assert_eq!(path(&script, "root", "201").await, "person, mobile-together, sent 13801001234");
    assert_eq!(path(&script, "sue", "201").await, "person, mobile-together");

    let forwards = |person: &str, to: &str| {
        let (of, id) = (AgentId::parse(person).unwrap(), CommandId::parse(to).unwrap());
        script.gives(AgentCommand::Forward { of: of.clone(), to: Some(to.into()) }.by(of, id));
    };
    forwards("eva", "ana");
    forwards("ana", "913912345678");
    let outside = "forwards-all, forwards-all, outside 913912345678, sent 013912345678";
    assert_eq!(path(&script, "root", "201").await, outside);
    assert_eq!(path(&script, "sue", "201").await, "forwards-all, forwards-all");
    forwards("ana", "201");
    assert_eq!(path(&script, "root", "201").await, "forwards-all, forwards-all, returns");
}
