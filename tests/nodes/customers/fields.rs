//! Typed fields in the API, imports, exports and the search; and other spellings of customers.

use serde_json::{Value, json};

use crate::support::person::Person;
use crate::support::{Node, fresh_directory};

const ANN: &str = "customers/00000000000000a1";

const FIELDS: &str = "
[[centre.customer_fields]]
name = 'Birthday'
key = 'born'
type = 'date'
[[centre.customer_fields]]
name = 'Credit'
type = 'number'
";

fn start(host: &str) -> (Node, Person) {
    let file = fresh_directory("customer-fields").join("node.toml");
    let text = format!(
        "[sip]\nudp = ['{host}:5060']\ntcp = []\n[http]\nlisten = '{host}:8080'\n\
         [[agent]]\nid = 'admin'\npassword = 'admin'\nrole = 'administrator'\n"
    );
    std::fs::write(&file, text).unwrap();
    let node = Node::start(&file, &format!("{host}:8080"));
    let admin = Person::at(node.http, "admin");
    admin.sees("status", "/agreed", tandem_center::version::NEWEST);
    (node, admin)
}

fn escaped(text: &str) -> String {
    Vec::from_iter(text.bytes().map(|byte| format!("%{byte:02x}"))).concat()
}

fn found(who: &Person, text: &str) -> Vec<Value> {
    who.gets(&format!("customers?q={}", escaped(text)))["items"].as_array().unwrap().clone()
}

#[test]
fn new_values_are_checked_and_old_ones_are_kept() {
    let (_node, admin) = start("127.0.58.71");
    let put = |fields: Value| {
        let version = admin.tries("GET", ANN, "").1["version"].as_u64().unwrap_or(0);
        admin
            .tries(
                "PUT",
                ANN,
                &json!({ "name": "Ann", "version": version, "fields": fields }).to_string(),
            )
            .1
    };
    put(json!({ "born": "in spring", "car": "red" }));
    let present = admin.gets("configuration");
    let text = format!("{}{FIELDS}", present["text"].as_str().unwrap());
    let draft = json!({ "text": text, "flows": present["flows"] });
    let published = admin.tries(
        "PUT",
        "configuration",
        &json!({ "draft": draft, "over": present["revision"], "note": "" }).to_string(),
    );
    assert_eq!(published.0, 200, "{}", published.1);
    admin.sees("customer-fields", "/items/0/name", "Birthday");

    assert_eq!(put(json!({ "born": "in May" }))["reason"]["code"], "customer-field-not-date");
    assert_eq!(
        put(json!({ "born": "in spring", "Credit": "1.234,50 €", "Birthday": "cake" }))["fields"],
        json!({ "born": "in spring", "Credit": "1234.5", "Birthday": "cake" })
    );
    assert_eq!(["spring", "red"].map(|text| found(&admin, text).len()), [1, 0]);

    let file = "Nom;Téléphone;birthday;Credit\nBo;+33 1 42 68 53 00;3/4/1965;2,500\nCy;;n/a;\n";
    assert_eq!(admin.tries("POST", "customers/import", file).0, 400);
    let answers = escaped(r#"{"date-order":"day-first","separator:1,234":"thousands"}"#);
    assert_eq!(
        admin.tries("POST", &format!("customers/import?answers={answers}"), file).1["added"],
        2
    );
    assert_eq!(
        admin.gets("customers?number=%2B33142685300")["items"][0]["fields"],
        json!({ "born": "1965-04-03", "Credit": "2500" })
    );

    let export = admin.gets("customers/export");
    let export = export.as_str().unwrap();
    assert!(export.contains("wechat,Credit,Birthday,other fields\r\n"), "{export}");
    assert_eq!(admin.tries("POST", "customers/import", export).1["unchanged"], 3);
}

#[test]
fn hyphens_and_decomposed_letters_do_not_hide_a_customer() {
    let (_node, admin) = start("127.0.58.72");
    let spellings = [
        ["Wi-Fi", "wifi"],
        ["E-404", "E404"],
        ["Hélène", "He\u{301}le\u{300}ne"],
        ["Lê Nguyễn", "Le\u{302} Nguye\u{302}\u{303}n"],
        ["Андрей", "Андреи\u{306}"],
        ["김", "\u{1100}\u{1175}\u{11b7}"],
    ];
    let file = format!("name,city\nAnn,北京\n{}\n", spellings.concat().join("\n"));
    assert_eq!(admin.tries("POST", "customers/import", &file).1["added"], 13);
    for pair in spellings {
        for typed in pair {
            let names = Vec::from_iter(
                found(&admin, typed).iter().map(|customer| customer["name"].clone()),
            );
            assert_eq!(names, pair, "{typed}");
        }
    }
    assert_eq!(
        ["helene", "北京", "-", "\" OR * \0:("].map(|text| found(&admin, text).len()),
        [2, 1, 0, 0]
    );
}
