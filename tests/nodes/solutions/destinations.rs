//! Destinations in real calls, in the flow trial and in the routing test.

use serde_json::{Value, json};

use crate::support::line::Line;
use crate::support::person::{A_MINUTE, Person, keys_ahead};
use crate::support::{Node, fresh_directory};

const PEOPLE: &str = "agent = [
  { id = 'admin', password = 'admin', role = 'administrator' },
  { id = 'sue', name = 'Sue', password = 'sue', role = 'supervisor', queues = ['sales'] },
]
";

const CENTRE: &str = "calendar = [{ name = 'fair', label = 'Fair', zone = 'UTC', special = { 2020-01-01 = ['08:00-18:00'] } }]
queue = [{ id = 'sales', name = 'Sales', calendar = 'fair', overflow = 'voicemail:sales', wait_seconds_max = 60, length_max = 9 }]
number = [
  { number = '100', to = 'flow:menu' },
  { number = '101', to = 'queue:sales', when = [{ open = 'fair', to = 'person:sue' }, { share = 30, reject = 486 }] },
]
";

const MENU: &str = "title = 'Menu'\nstart = 'answer'\nvariables = { input = 'queue:sales' }\n[steps]
answer = { do = 'answer', next = 'menu' }
menu = { do = 'menu', prompts = ['Choose.'], choices = { 1 = 'sales', 2 = 'circle', 3 = 'input' }, on_failure = 'message' }
sales = { do = 'transfer', number = 'queue:sales' }
circle = { do = 'transfer', number = 'flow:circle' }
input = { do = 'transfer', number = '{input}' }
message = { do = 'transfer', number = 'voicemail:sales' }
";

const CIRCLE: &str =
    "title = 'Circle'\nstart = 'again'\n[steps.again]\ndo = 'transfer'\nnumber = 'flow:circle'\n";

pub(super) fn publish(admin: &Person, text: &str, flows: &Value) -> (u16, Value) {
    let over = admin.gets("configuration")["revision"].take();
    let body = json!({ "over": over, "draft": { "text": text, "flows": flows }, "note": "" });
    admin.tries("PUT", "configuration", &body.to_string())
}

#[test]
fn calls_go_where_the_routing_test_says() {
    let file = fresh_directory("destinations").join("node.toml");
    let own = "[sip]\nudp = ['127.0.214.1:5060']\ntcp = []\n[http]\nlisten = '127.0.214.1:8080'\n[[queue]]\nid = 'sales'\n";
    std::fs::write(&file, [PEOPLE, own].concat()).unwrap();
    let node = Node::start(&file, "127.0.214.1:8080");
    let (admin, text) = (Person::at(node.http, "admin"), [PEOPLE, CENTRE].concat());
    let (_, refusal) = publish(&admin, &text, &json!({ "menu": MENU }));
    assert!(refusal.to_string().contains("there is no flow circle"), "{refusal}");
    let (status, answer) = publish(&admin, &text, &json!({ "menu": MENU, "circle": CIRCLE }));
    assert_eq!(status, 200, "{answer}");
    paths_are_shown(&admin, &Person::at(node.http, "sue"));

    let trial = |deeds: Value| admin.posts("flows/try", &json!({ "text": MENU, "deeds": deeds }));
    assert_eq!(trial(json!([{ "deed": "pressed", "keys": "1" }]))["end"]["queue"], "sales");
    assert_eq!(trial(json!([{ "deed": "pressed", "keys": "2" }]))["end"]["end"], "hung-up");
    assert_eq!(
        trial(vec![json!({ "deed": "waited" }); 3].into())["places"][3]["flow"],
        "voicemail:sales"
    );

    // A circle ends, and a variable reaches no destination.
    let sip = "127.0.214.1:5060".parse().unwrap();
    for key in ["2", "3"] {
        let mut line = keys_ahead(sip, (key, "100"), key);
        admin.sees("cdrs", "/items/0/from/number", key);
        line.is_hung_up();
        admin.sees("cdrs", "/items/0/outcome", "failed");
    }
    let mut line = Line::new("127.0.0.1", sip);
    let offer = line.sdp("sendrecv");
    line.calls("4711", "100", &offer);
    let answer = line.repeats_until(&[200], A_MINUTE);
    line.goes_on(&answer);
    line.acks("");
    line.presses('1');
    admin.sees("calls", "/items/0/queue", "sales");
    line.hangs_up();
    admin.sees("cdrs", "/items/0/from/number", "4711");
    let record = admin.gets("cdrs")["items"][0].take();
    assert_eq!([&record["to"], &record["flow"]], ["100", "voicemail:sales"], "{record}");

    let mut line = Line::new("127.0.0.1", sip);
    line.calls("4712", "queue%3Asales", &offer);
    line.repeats_until(&[404], A_MINUTE);
}

#[test]
fn the_routing_test_rings_no_suspended_person() {
    let file = fresh_directory("suspended-destination").join("node.toml");
    let centre = "agent = [
      { id = 'admin', password = 'admin', role = 'administrator' },
      { id = 'cat', extension = '203', suspended = true },
      { id = 'dan', extension = '204', suspended = true, forward_signed_out = 'queue:sales' },
    ]
    [sip]\nudp = ['127.0.214.17:5060']\ntcp = []\n[http]\nlisten = '127.0.214.17:8080'\n[[queue]]\nid = 'sales'\n";
    std::fs::write(&file, centre).unwrap();
    let node = Node::start(&file, "127.0.214.17:8080");
    let admin = Person::at(node.http, "admin");
    for (number, why, to) in
        [("203", "cat is suspended", "480"), ("204", "dan is suspended", "sales")]
    {
        let way = admin.posts("route", &json!({ "from": "1", "to": number }));
        assert!(way["why"].as_array().unwrap().contains(&json!(why)), "{way}");
        assert!(way["to"].as_str().unwrap().contains(to), "{way}");
    }
}

fn paths_are_shown(admin: &Person, sue: &Person) {
    let path = |who: &Person, at: &str| {
        let way = who.posts("route", &json!({ "from": "1", "to": "100", "at": at }));
        let steps = way["path"].as_array().unwrap().iter();
        Vec::from_iter(
            steps.map(|step| format!("{}{}", step["depth"], step["kind"].as_str().unwrap())),
        )
        .join(" ")
    };
    let with = |sales: &str| {
        format!(
            "0number 0flow 0hears 0if-key {sales} 0if-key 1flow 1returns 0if-key 1unreachable 0if-no-key 1voicemail"
        )
    };
    assert_eq!(
        path(admin, "2020-01-01T15:59[Asia/Shanghai]"),
        with("1closed 1queue-closed 1voicemail")
    );
    assert_eq!(
        path(admin, "2020-01-01T16:00[Asia/Shanghai]"),
        with("1open 1queue 1agents 1if-waited 2voicemail 1if-full 2voicemail")
    );
    assert_eq!(path(sue, "2020-01-01 12:00"), "0number 0flow");

    let way = sue.posts("route", &json!({ "from": "1", "to": "101" }));
    let why = [
        "rule 1 does not match: fair is closed",
        "rule 2 matches, and sends 30 of 100 calls to refusal with 486",
        "otherwise: queue sales",
        "queue sales is closed by fair",
    ];
    assert_eq!([&way["why"], &way["to"]], [&json!(why), &json!("flow voicemail:sales")]);
    assert_eq!(way["path"][1]["objects"][0]["name"], "Fair");
}
