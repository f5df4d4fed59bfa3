//! Roles and teams at one real node: every route with every role, and what a team's lead sees.

use serde_json::{Value, json};

use crate::support::person::Person;
use crate::support::visitor::Visitor;
use crate::support::{Node, fresh_directory, request};

const HTTP: &str = "127.0.22.7:8080";

const CENTRE: &str = r#"
sip = { udp = ["127.0.22.7:5060"], tcp = [] }
queue = [{ id = "support" }, { id = "billing" }]
channel = [{ id = "support", queue = "support", chat = {} }, { id = "billing", queue = "billing", chat = {} }]
order_type = [{ id = "repair", counted_in = "days", checks = ["review"] }]
team = [{ id = "day", lead = "lea" }, { id = "night" }]
custom_role = [{ id = "analyst", permissions = ["review-quality", "read-reports", "open-orders"] }]
agent = [
  { id = "hal", password = "hal", role = "handler" },
  { id = "ana", password = "ana", queues = ["support"], team = "day" },
  { id = "ben", password = "ben", queues = ["billing"], team = "night" },
  { id = "sue", password = "sue", role = "supervisor" },
  { id = "lea", password = "lea", role = "supervisor" },
  { id = "root", password = "root", role = "administrator" },
  { id = "quinn", password = "quinn", custom_role = "analyst" },
]
"#;

const ROLES: [&str; 5] = ["service", "handler", "agent", "supervisor", "administrator"];

/// The preset that the custom role has at a path: that of the first line with a beginning of it.
const ANALYST: [(&str, &str); 5] = [
    ("reports/knowledge reports/campaigns", "handler"),
    (
        "quality reports calls/{id}/story calls/{id}/audio-quality cdrs recordings access messages callbacks",
        "supervisor",
    ),
    ("orders", "agent"),
    (
        "agents calls commands totals articles attendance callers campaigns channels conversations customer follow-up history inbox \
         faxes knowledge learning libraries notices sales shifts",
        "handler",
    ),
    ("", "agent"),
];

fn analyst_at(path: &str) -> &'static str {
    let has = |starts: &str| starts.split(' ').any(|start| path.starts_with(start));
    ANALYST.iter().find(|(starts, _)| has(starts)).unwrap().1
}

/// A well-formed address of a route, at which nothing exists: no node is drained, and no trunk or channel is tested.
fn address(path: &str, operation: &Value, person: &str) -> String {
    let (mut path, mut query) = (path.to_owned(), Vec::new());
    for parameter in operation["parameters"].as_array().into_iter().flatten() {
        let name = parameter["name"].as_str().unwrap();
        let value = match name {
            "format" => "csv",
            "state" => "held",
            "expect" => "digits",
            "from" => "1",
            "id" if path.contains("/trainees/") => person,
            _ => "99",
        };
        if parameter["in"] == "path" {
            path = path.replace(&format!("{{{name}}}"), value);
        } else if parameter["required"] == true || name == "q" {
            query.push(format!("{name}={value}"));
        }
    }
    format!("{path}?{}", query.join("&"))
}

fn every_route_refuses_exactly_those_below_its_role(node: &Node) {
    let people = [
        ("hal", "handler"),
        ("ana", "agent"),
        ("sue", "supervisor"),
        ("root", "administrator"),
        ("quinn", ""),
    ];
    let people = people.map(|(name, role)| (name, role, Person::at(node.http, name)));
    let (description, mut wrong) = (people[0].2.gets("openapi.json"), Vec::new());
    let rank = |role: &str| ROLES.iter().position(|known| *known == role).unwrap();
    for (path, operations) in description["paths"].as_object().unwrap() {
        let rest = path.trim_start_matches("/api/v1/");
        for (method, operation) in operations.as_object().unwrap() {
            let (Some(needed), method) = (operation["x-role"].as_str(), method.to_uppercase())
            else {
                continue;
            };
            for (name, role, person) in &people {
                let may =
                    rank(if role.is_empty() { analyst_at(rest) } else { role }) >= rank(needed);
                // It would start another centre.
                if may && (&*method, rest) == ("POST", "demo") {
                    continue;
                }
                let body = if method == "GET" { "" } else { "{}" };
                let (status, answer) = request(
                    node.http,
                    &method,
                    &address(path, operation, name),
                    Some(&person.token),
                    body,
                )
                .unwrap();
                if (status == 403) == may || [401, 500].contains(&status) {
                    wrong.push(format!(
                        "{name}: {method} {rest} for {needed}: {status} {answer:.120}"
                    ));
                }
            }
        }
    }
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
}

/// The rules of orders get the role from the log, where the centre knows only the highest preset.
fn a_custom_role_is_no_supervisor_of_orders(quinn: &Person, sue: &Person) {
    let opened = quinn.posts("orders", &json!({ "type": "repair", "text": "Of Quinn" }));
    let (path, review) = (
        format!("orders/{}", opened["number"]),
        json!({ "verb": "review", "version": opened["version"] }),
    );
    assert_eq!(quinn.tries("POST", &path, &review.to_string()).0, 403);
    sue.posts(&path, &review);
}

fn column(rows: &Value, place: &str) -> Value {
    rows.as_array().unwrap().iter().map(|row| row.pointer(place).unwrap().clone()).collect()
}

fn a_lead_sees_only_their_team(node: &Node, sue: &Person) {
    let now = jiff::Timestamp::now().as_millisecond();
    let (from, to) = (now - 3_600_000, now + 3_600_000);
    let shift = |person: &str| json!({ "add": [{ "person": person, "from": from, "to": to }] });
    for (name, channel) in [("ana", "support"), ("ben", "billing")] {
        let person = Person::at(node.http, name);
        person.posts("orders", &json!({ "type": "repair", "text": format!("Of {name}") }));
        Visitor::new(channel, vec![node.http]).writes("Hello");
        sue.posts("shifts", &shift(name));
    }
    let (lea, period) = (Person::at(node.http, "lea"), format!("from={from}&to={to}"));
    let report = json!({ "from": from, "to": to, "report": { "measures": ["contacts"], "dimensions": ["agent"] } });
    let seen = |who: &Person| {
        let export = who.gets("orders/export.csv?tray=all").to_string();
        json!({
            "report": column(&who.posts("reports/run", &report)["rows"], "/keys/0"),
            "contacts": column(&who.posts("reports/contacts", &report)["items"], "/agent"),
            "appraisal": column(&who.gets("reports/appraisal")["people"], "/id"),
            "shifts": column(&who.gets(&format!("shifts?{period}"))["shifts"], "/person"),
            "attendance": column(&who.gets(&format!("attendance?{period}"))["rows"], "/person"),
            "export": (["Of ana", "Of ben"].map(|text| export.contains(text))),
            "channels": column(&who.gets(&format!("reports/conversations?{period}")), "/channel"),
        })
    };
    let all = json!({
        "report": ["", "ana", "ben", "quinn"], "contacts": ["", "ben", "", "ana", "quinn"], "appraisal": ["ana", "ben"],
        "shifts": ["ana", "ben"], "attendance": ["ana", "ben"], "export": [true, true], "channels": ["billing", "support"],
    });
    let team = json!({
        "report": ["", "ana"], "contacts": ["", "ana"], "appraisal": ["ana"],
        "shifts": ["ana"], "attendance": ["ana"], "export": [true, false], "channels": ["support"],
    });
    assert_eq!([seen(sue), seen(&lea)], [all, team]);
    assert_eq!(
        ["ana", "ben"].map(|name| lea.tries("POST", "shifts", &shift(name).to_string()).0),
        [200, 400]
    );
    let leave = |person: &str| json!({ "add": [{ "person": person, "from": from, "to": to, "kind": "leave" }] });
    let tries = |name| lea.tries("POST", "shifts/absences", &leave(name).to_string()).0;
    assert_eq!(["ana", "ben"].map(tries), [200, 400]);
    sue.posts("shifts/absences", &leave("ben"));
    let planned = |who: &Person| {
        json!([
            column(&who.gets(&format!("shifts?{period}"))["absences"], "/person"),
            column(&who.gets(&format!("reports/forecast?{period}")), "/queue"),
            who.gets("reports/appraisal")["may_close"],
        ])
    };
    assert_eq!(planned(sue), json!([["ana", "ben"], ["billing", "support"], true]));
    assert_eq!(planned(&lea), json!([["ana"], ["support"], false]));
}

#[test]
fn roles_and_teams_limit_what_people_see_and_do() {
    let file = fresh_directory("staff").join("node.toml");
    std::fs::write(&file, format!("http = {{ listen = '{HTTP}' }}\n{CENTRE}")).unwrap();
    let node = Node::start(&file, HTTP);
    let sue = Person::at(node.http, "sue");
    sue.sees("orders/setup", "/types/0/id", "repair");
    sue.sees("conversations/setup", "/channels/0/id", "billing");
    a_custom_role_is_no_supervisor_of_orders(&Person::at(node.http, "quinn"), &sue);
    a_lead_sees_only_their_team(&node, &sue);
    every_route_refuses_exactly_those_below_its_role(&node);
}
