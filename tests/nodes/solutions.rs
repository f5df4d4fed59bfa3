//! The solutions start by their commands, and their bots serve callers and visitors.

mod destinations;

use std::net::SocketAddr;
use std::path::Path;
use std::process::{Child, Command, Stdio};

use serde_json::{Value, json};
use tandem_settings::config::Config;

use crate::support::cluster::Cluster;
use crate::support::person::{Person, keys_ahead, presses};
use crate::support::visitor::{Visitor, to_channel};
use crate::support::{fresh_directory, program};

struct Solution(Child);

impl Solution {
    fn starts(name: &str, folder: &Path) -> (Self, Person) {
        let mut run = Command::new(program());
        let running = Self(
            run.args(["run", "--solution", name])
                .current_dir(folder)
                .stdin(Stdio::null())
                .spawn()
                .unwrap(),
        );
        let sue = Person::at("127.0.0.1:8080".parse().unwrap(), "sue");
        // A new node begins with the oldest format version, in which a bot has no tasks.
        sue.sees("status", "/agreed", tandem_center::version::NEWEST);
        (running, sue)
    }
}

impl Drop for Solution {
    fn drop(&mut self) {
        let _ended = self.0.kill().and_then(|()| self.0.wait());
    }
}

/// One test, since all listen at the usual address.
#[test]
fn each_serves_its_callers_and_goes_on_with_what_its_user_has_changed() {
    let (folder, sip) = (fresh_directory("solutions"), "127.0.0.1:5060".parse().unwrap());
    let (running, sue) = Solution::starts("utility", &folder);
    sue.sees("orders/setup", "/types/0/id", "fault");
    has_only_drafts(&sue, "USA", &["Arrears reminder"]);
    the_utility_serves_by_keys_and_in_writing(&sue, sip);
    drop(running);

    let file = folder.join("tandem-utility/node.toml");
    std::fs::write(
        &file,
        std::fs::read_to_string(&file).unwrap().replace("Fault report", "Outage"),
    )
    .unwrap();
    let (running, sue) = Solution::starts("utility", &folder);
    sue.sees("orders/setup", "/types/0/name", "Outage");
    sue.sees("orders?q=815", "/items/0/number", 1001);
    drop(running);

    let (running, sue) = Solution::starts("car", &folder);
    sue.sees("customers", "/items/0/fields/city", "010");
    presses(sip, ("4711", "1000"), "112291");
    sue.sees("cdrs", "/items/0/variables/customer_name", "Maria Keller (sample)");
    sue.sees("cdrs", "/items/0/variables/said", "Sample weather for Shanghai: rain, 11 degrees.");
    let mut driver = keys_ahead(sip, ("4711", "1001"), "32");
    sue.sees("calls", "/items/0/variables/said_zh", "示例新闻：主队在足球比赛中获胜。");
    driver.presses('1');
    sue.sees("calls", "/items/0/variables/said_zh", "示例新闻：足球决赛门票已售罄。");
    driver.hangs_up();
    sue.sees("cdrs", "/items/0/variables/bot_language", "zh");
    presses(sip, ("4712", "1000"), "11");
    sue.sees("cdrs", "/items/0/from/number", "4712");
    assert!(
        sue.gets("cdrs")["items"][0]["variables"]["said"].is_null(),
        "a stranger is told nothing"
    );
    drop(running);

    let (running, sue) = Solution::starts("hotline", &folder);
    sue.sees("orders/setup", "/types/0/name_zh", "投诉举报");
    sue.sees("conversations/setup", "/channels/3/kind", "wechat");
    has_only_drafts(&sue, "China", &["满意度回访"]);
    drop(running);
    let file = folder.join("tandem-hotline/node.toml");
    let with_mail = std::fs::read_to_string(&file).unwrap().replace("\n#:", "\n");
    assert_eq!(Config::parse(&with_mail, &file).unwrap().ids("channel").len(), 6);

    let (running, sue) = Solution::starts("telesales", &folder);
    has_only_drafts(&sue, "USA", &["Offer of the month", "Lost callers"]);
    assert_eq!(sue.gets("sales/products")["products"].as_array().unwrap().len(), 5);
    drop(running);

    let (_running, sue) = Solution::starts("etc", &folder);
    the_toll_service_answers_by_itself(&sue, sip);
}

fn the_utility_serves_by_keys_and_in_writing(sue: &Person, sip: SocketAddr) {
    let mut caller = keys_ahead(sip, ("5550100", "1000"), "24701#3815#1");
    sue.sees("orders?unit=billing", "/items/0/fields/reading", "815");
    caller.hangs_up();
    sue.sees("cdrs", "/items/0/variables/amount", "86.40");
    let mut visitor = Visitor::new("chat", vec![sue.at]);
    visitor.writes("厨房里好像有煤气味");
    visitor.is_told("撤到室外");
    sue.sees("conversations/1", "/conversation/priority", 9);
}

/// The campaigns keep a country's calling rules, and have nobody to call.
fn has_only_drafts(sue: &Person, country: &str, names: &[&str]) {
    for (name, number) in names.iter().zip(1..) {
        let path = format!("campaigns/{number}");
        sue.sees(&path, "/settings/name", *name);
        let campaign = sue.gets(&path);
        assert_eq!(campaign["state"], "draft", "{name}");
        assert_eq!(campaign["settings"]["rules"]["name"], country, "{name}");
    }
    let all = sue.gets("campaigns")["items"].as_array().unwrap().clone();
    assert_eq!(all.len(), names.len());
    assert!(all.iter().all(|campaign| campaign["leads_waiting"] == 0), "{all:?}");
}

fn the_toll_service_answers_by_itself(sue: &Person, sip: SocketAddr) {
    let articles: Value =
        serde_json::from_str(include_str!("../../config/solutions/etc/articles.json")).unwrap();
    let title = articles[0]["zh"]["title"].as_str().unwrap();
    let query = Vec::from_iter(title.bytes().map(|byte| format!("%{byte:02X}"))).concat();
    sue.sees(&format!("articles?q={query}"), "/items/0/title", title);
    sue.sees("articles?q=barrier&language=en", "/items/0/title", "The barrier does not open");
    let mut li = Visitor::new("chat", vec![sue.at]);
    li.writes(articles[0]["zh"]["phrasings"][0].as_str().unwrap());
    li.is_told(articles[0]["zh"]["title"].as_str().unwrap());
    li.writes("余额");
    li.is_told("卡号");
    // The code, where the card's number is asked for.
    li.writes("1234");
    li.is_told("卡号");
    let messages = li.asks("GET", "", "")["messages"].to_string();
    assert!(messages.contains("••••") && !messages.contains("\"1234\""), "{messages}");
    for (line, answer) in [("4701236851", "查询码"), ("9999", "不匹配"), ("1234", "86.40")] {
        li.writes(line);
        li.is_told(answer);
    }
    sue.posts(
        "orders",
        &json!({ "type": "dispute", "text": "Twice", "reporter": { "phone": "13800138000" } }),
    );
    for (id, text) in [(1, "进度"), (2, "1001")] {
        let sms = json!({ "id": id, "from": "13800138000", "text": text }).to_string();
        let taken = to_channel(
            sue.at,
            ("POST", "sms/hook?token=sample-token-0123456789"),
            "Content-Type: application/json",
            &sms,
        );
        assert_eq!(taken.unwrap().0, 200);
        sue.sees("conversations/3", &format!("/messages/{}/fate", id * 2 - 1), "accepted");
    }
    assert!(
        sue.gets("conversations/3")["messages"][3]["text"]
            .as_str()
            .unwrap()
            .starts_with("工单 1001 正在办理")
    );
    let _caller = keys_ahead(sip, ("13800138000", "95022"), "31");
    sue.sees("reports/conversations?from=0&to=9000000000000", "/1/sent", 4);
}

#[test]
fn every_solution_is_installed_on_a_running_node_without_its_sample_passwords() {
    let file = fresh_directory("installed").join("node.toml");
    let own = "[sip]\nudp = ['127.0.214.1:5060']\ntcp = []\n[http]\nlisten = '127.0.214.1:8080'\n\
               [[queue]]\nid = 'service'\nname = 'Ours'\n\
               [[agent]]\nid = 'admin'\npassword = 'admin'\nrole = 'administrator'\n";
    std::fs::write(&file, own).unwrap();
    let node = crate::support::Node::start(&file, "127.0.214.1:8080");
    let admin = Person::at(node.http, "admin");
    for name in ["etc", "etc", "hotline", "utility", "car", "telesales", "follow-up", "follow-up"] {
        let mut install = Command::new(program());
        install.args([
            "ctl",
            "--server",
            "http://127.0.214.1:8080",
            "--user",
            "admin",
            "configuration",
            "install",
            name,
        ]);
        let output = install.env("TANDEM_PASSWORD", "admin").output().unwrap();
        let said = String::from_utf8_lossy(&[output.stdout, output.stderr].concat()).into_owned();
        assert!(output.status.success(), "{name}: {said}");
        assert_eq!(said.contains("queue service exists already"), name == "etc", "{name}: {said}");
        assert_eq!(said.contains("answers at 2001 instead of 1001"), name == "car", "{said}");
    }
    each_solution_has_its_own_number_queue_and_chat(&admin);
    admin.sees("orders/setup", "/types/0/id", "dispute");
    admin.sees("search?q=windscreen", "/0/hits/0/kind", "article");
    assert_eq!(admin.tries("POST", "login", r#"{"user": "rui", "password": "rui"}"#).0, 401);
    let campaigns = admin.gets("campaigns")["items"].as_array().unwrap().clone();
    assert_eq!(campaigns.len(), 6, "none is installed twice");
    for campaign in campaigns {
        assert_eq!(campaign["state"], "draft");
        let sources = admin.gets(&format!("campaigns/{}/sources", campaign["number"]));
        let mut sources = sources["sources"].as_array().unwrap().iter();
        assert!(sources.all(|source| source["state"] == "stopped"), "{campaign}");
    }
    admin.sees("campaigns/5/unreached-notice", "/notice/channel", "sms");
    assert!(!admin.gets("configuration").to_string().contains("sample-token"));
}

fn each_solution_has_its_own_number_queue_and_chat(admin: &Person) {
    let installed = admin.gets("configuration");
    let (entries, flows) = (&installed["entries"], &installed["flows"]);
    let pairs = |section: &str, id: &str, key: &str| {
        let all = entries[section].as_array().unwrap().iter();
        let pair = |of: &Value| Some(format!("{} {}", of[id].as_str()?, of[key].as_str()?));
        Vec::from_iter(all.filter_map(pair)).join(", ")
    };
    assert_eq!(
        pairs("number", "number", "flow"),
        "95022 etc_main, 12328 hotline_main, 1000 utility_main, 2000 car_main, 2001 car_main, \
         3000 telesales_main, telesales-service telesales_main, 4000 follow-up_main"
    );
    assert_eq!(
        pairs("channel", "id", "queue"),
        "chat service, sms service, hotline-chat hotline-service, utility-chat utility-service, fax fax"
    );
    let queues = pairs("queue", "id", "name");
    assert!(queues.starts_with("service Ours, hotline-service Public hotline, "), "{queues}");
    let car = flows["car_main"].as_str().unwrap();
    assert!(car.contains(r#"equals = "2001""#) && car.contains(r#"queue = "car-service""#));
    assert_eq!(entries["centre"]["customer_fields"][1]["key"], "share");
    let callbacks = admin.gets("campaigns/4/sources").to_string();
    assert!(callbacks.contains("telesales-service"), "{callbacks}");
}

#[test]
fn a_new_centre_installs_a_solution_over_http_in_its_language() {
    let file = fresh_directory("first-run").join("node.toml");
    let kept = "[centre]\nlanguage = 'zh'\n[[agent]]\nid = 'admin'\npassword = 'admin'\nrole = 'administrator'\n\
                [[agent]]\nid = 'sue'\npassword = 'sue'\nrole = 'supervisor'\n";
    let own = "[sip]\nudp = ['127.0.214.1:5060']\ntcp = []\n[http]\nlisten = '127.0.214.1:8080'\n\
               [[queue]]\nid = 'service'\n[[number]]\nnumber = '1000'\necho = true\n[[agent]]\nid = 'ana'\n";
    std::fs::write(&file, [own, kept].concat()).unwrap();
    let node = crate::support::Node::start(&file, "127.0.214.1:8080");
    let admin = Person::at(node.http, "admin");
    assert_eq!(destinations::publish(&admin, kept, &json!({})).0, 200);
    let install =
        |who: &Person, id: &str| who.tries("POST", &format!("solutions/{id}/install"), "");
    assert_eq!(install(&Person::at(node.http, "sue"), "hotline").0, 403);
    assert_eq!(install(&admin, "bakery").0, 404);
    assert_eq!(admin.gets("solutions")["items"][0]["name_zh"], "交通政务热线（12328）");

    let (status, answer) = install(&admin, "hotline");
    assert_eq!(status, 200, "{answer}");
    assert_eq!(answer["left"][0]["reason"]["params"]["name"], "短信");
    let installed = admin.gets("configuration");
    assert_eq!(installed["entries"]["centre"]["hidden_modules"], json!(["sales"]));
    assert_eq!(installed["entries"]["centre"]["vocabulary"][0]["term"], "投诉");
    assert_eq!(installed["entries"]["calendar"][0]["label"], "办公时间");
    let articles = admin.gets("articles?limit=100")["items"].as_array().unwrap().clone();
    let english = articles.iter().filter(|article| article["title"].as_str().unwrap().is_ascii());
    assert_eq!((articles.len(), english.count()), (80, 40), "the bot answers in both languages");

    assert_eq!(install(&admin, "hotline").0, 200);
    assert_eq!(admin.gets("configuration")["revision"], installed["revision"]);
    has_only_drafts(&admin, "China", &["满意度回访"]);
    assert!(install(&admin, "telesales").1.to_string().contains("solution-sales-hidden"));
    assert_eq!(
        admin.posts("route", &json!({ "from": "", "to": "1000" }))["to"],
        "flow telesales_main"
    );
}

#[test]
fn an_order_type_exists_as_soon_as_its_publication_is_answered() {
    let cluster = Cluster::start("127.0.229.", 15);
    let admin = Person::at(cluster.http(cluster.leader()), "admin");
    let unit = "\n[[unit]]\nid = 'office'\nname = 'Office'\npeople = ['admin']\noffices = ['reviewer', 'dispatcher']\n";
    for (index, more) in [unit, "", ""].into_iter().enumerate() {
        let (present, id) = (admin.gets("configuration"), format!("type-{index}"));
        let text = format!(
            "{}{more}\n[[order_type]]\nid = '{id}'\nname = '{id}'\ncounted_in = 'days'\ndue = 3\nchecks = []\n",
            present["text"].as_str().unwrap()
        );
        let draft = json!({ "text": text, "flows": present["flows"] });
        let body = json!({ "over": present["revision"], "draft": draft, "note": "" });
        let (status, answer) = admin.tries("PUT", "configuration", &body.to_string());
        assert_eq!(status, 200, "{answer}");
        assert_eq!(admin.gets("orders/setup")["types"][index]["id"], id);
    }
}
