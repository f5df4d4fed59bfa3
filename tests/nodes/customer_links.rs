//! Whose call it is, with reassigned, shared and withheld numbers: in the timeline, the history, the export and an erasure.

use std::net::SocketAddr;

use serde_json::{Value, json};

use crate::support::cluster::{Cluster, others};
use crate::support::fresh_directory;
use crate::support::inside::Inside;
use crate::support::line::Line;
use crate::support::person::{Person, keys_ahead, presses};
use crate::support::side::picks_up;
use crate::webhooks::{log_events, logged};

const ALICE: &str = "00000000000000a1";
const BOB: &str = "00000000000000b1";
const CY: &str = "00000000000000c1";
const DI: &str = "00000000000000d1";
const REASSIGNED: &str = "0305551601";
const SHARED: &str = "0305557777";

const CENTRE: &str = r#"
[numbering]
country_code = "49"
national_prefix = "0"
[[number]]
number = "4000"
queue = "sales"
[[number]]
number = "4001"
flow = "account"
[[queue]]
id = "sales"
record = true
wrap_up_seconds = 0
[[agent]]
id = "ana"
password = "ana"
device = "sip:ana@127.0.61.9:5070"
answers_on = "phone"
always_ready = true
queues = ["sales"]
[[agent]]
id = "tao"
password = "tao"
[[agent]]
id = "admin"
password = "admin"
role = "administrator"
[[order_type]]
id = "fault"
[[channel]]
id = "sms"
queue = "sales"
token = "sixteenbytesormore"
[channel.sms]
url = "http://127.0.61.9:5071"
form = ["to={to}", "text={text}"]
"#;

const ACCOUNT: &str = r#"
start = "pick_up"
[steps.pick_up]
do = "answer"
next = "ask"
[steps.ask]
do = "collect"
prompts = "Account?"
digits_max = 1
variable = "account"
next = "end"
on_failure = "end"
[steps.end]
do = "hang_up"
"#;

#[test]
fn calls_stay_with_their_customer_whoever_has_the_number() {
    let node = Inside::serving("127.0.61.11", CENTRE, &[("account", ACCOUNT)]);
    let centre = Centre { sip: node.sip(), admin: node.person("admin") };
    let admin = &centre.admin;
    admin.sees("status", "/agreed", tandem_center::version::NEWEST);
    admin.sees("orders/setup", "/types/0/id", "fault");
    admin.sees("conversations/setup", "/channels/0/id", "sms");
    log_events(admin, &["call.started", "call.answered", "call.ended", "call.linked"]);
    a_number_is_reassigned(&centre);
    a_number_is_shared(&centre);
    a_hang_up_in_a_flow_is_not_abandoned(&centre);
    a_number_is_withheld(&centre);
}

#[test]
fn an_agents_choice_outlives_the_leader_and_another_node_erases_the_call() {
    let flows = fresh_directory("flows");
    std::fs::write(flows.join("account.toml"), ACCOUNT).unwrap();
    let mut cluster = Cluster::start_with("127.0.61.1", 15, |_, text| {
        format!("{}[flows]\ndirectory = {flows:?}\n{CENTRE}", text.split_once("[flows]").unwrap().0)
    });
    let node = cluster.leader();
    let mut centre =
        Centre { sip: cluster.sip(node), admin: Person::at(cluster.http(node), "admin") };
    centre.saves(ALICE, "1", REASSIGNED);
    let hers = centre.talks("anonymous", |call| {
        assert_eq!(centre.links("ana", call, Some(ALICE)), 200);
    });
    // Otherwise another node adopts the ended call, and the erasure waits half a minute for its last messages.
    cluster.wait_for_calls(node, 0);
    cluster.nodes[node - 1].kill();
    centre.admin = Person::at(cluster.http(others(node)[0]), "admin");
    centre.admin.sees(&format!("calls/{hers}/customer"), "/chosen_by", "ana");
    let report = centre.erases(ALICE);
    assert_eq!([&report["erased"]["calls"], &report["erased"]["recordings"]], [1, 1], "{report}");
}

fn a_number_is_reassigned(centre: &Centre) {
    let admin = &centre.admin;
    // These three come before she is a customer.
    let first = centre.talks(REASSIGNED, |_| ());
    admin.posts(
        "orders",
        &json!({ "type": "fault", "text": "No water", "reporter": { "phone": REASSIGNED } }),
    );
    admin.posts(
        "conversations",
        &json!({ "channel": "sms", "to": REASSIGNED, "text": "Dear Alice" }),
    );
    centre.saves(ALICE, "1", REASSIGNED);
    let second = centre.talks("+49305551601", |_| ());
    let queues = admin.gets("reports/queues?from=0&to=4000000000000");
    let resolved = queues["items"].as_array().unwrap().iter().map(|row| {
        row["known_callers"].as_f64().unwrap() * row["first_contact_percent"].as_f64().unwrap()
            / 100.0
    });
    assert_eq!(resolved.sum::<f64>(), 1.0, "she called again in another notation");
    let hers = ["number", "conversation", "order", "inferred"];
    assert_eq!(centre.timeline(ALICE), hers);

    centre.saves(ALICE, "1", "0305550000");
    assert_eq!(admin.gets(&format!("history?phone={REASSIGNED}"))["items"], json!([]));
    centre.saves(BOB, "2", REASSIGNED);
    assert_eq!(admin.gets(&format!("callers/{REASSIGNED}"))["history"], json!([]));
    centre.talks(REASSIGNED, |_| ());
    assert_eq!(centre.timeline(BOB), ["number"]);
    for kind in ["started", "answered", "ended"] {
        assert_eq!(centre.customers_in(kind), json!([null, ALICE, BOB]), "{kind}");
    }
    let orders = |id| {
        admin.gets(&format!("orders?phone={REASSIGNED}&for_customer={id}"))["items"]
            .as_array()
            .unwrap()
            .len()
    };
    assert_eq!([ALICE, BOB, ""].map(orders), [1, 0, 0]);
    let export = admin.gets(&format!("customers/{BOB}/personal-data")).to_string();
    assert_eq!(
        [&*first, &*second, "No water", "Dear Alice"].map(|text| export.contains(text)),
        [false; 4]
    );

    let report = centre.erases(BOB);
    assert_eq!([&report["erased"]["calls"], &report["erased"]["recordings"]], [1, 1], "{report}");
    assert_eq!(report["kept"]["other-caller"]["items"].as_array().unwrap().len(), 2);
    assert_eq!(report["kept"]["other-requester"]["items"], json!(["1001"]));
    assert_eq!(centre.timeline(ALICE), hers);
    assert_eq!(centre.customers_in("ended")[2], Value::Null);
    assert_eq!(admin.gets("recordings")["items"].as_array().unwrap().len(), 2);
}

fn a_number_is_shared(centre: &Centre) {
    centre.saves(CY, "3", SHARED);
    centre.saves(DI, "4", SHARED);
    let undecided = centre.talks(SHARED, |_| ());
    let shown = centre.admin.gets(&format!("calls/{undecided}/customer"));
    assert_eq!(json!([shown["link"], shown["candidates"][1]["id"]]), json!(["shared", DI]));
    let chosen = centre.talks(SHARED, |call| {
        assert_eq!(["tao", "ana"].map(|who| centre.links(who, call, Some(CY))), [404, 200]);
    });
    presses(centre.sip, (SHARED, "4001"), "4");
    assert_eq!([CY, DI].map(|id| centre.timeline(id)), [["agent"], ["account"]]);

    assert_eq!(centre.links("ana", &chosen, Some(BOB)), 404);
    assert_eq!(["tao", "ana"].map(|who| centre.links(who, &chosen, None)), [404, 200]);
    assert_eq!(centre.timeline(CY), [""; 0]);
    assert_eq!(centre.customers_in("linked"), json!([CY, null]));
    assert_eq!(
        centre.customers_in("ended").as_array().unwrap()[3..],
        [json!(null), json!(CY), json!(DI)]
    );
    let merge = json!({ "version": centre.version(CY), "duplicate": DI, "duplicate_version": centre.version(DI) });
    centre.admin.posts(&format!("customers/{CY}/merge"), &merge);
    assert_eq!(centre.timeline(CY), ["account", "inferred"]);

    let flatmate = "00000000000000e1";
    centre.saves(flatmate, "5", SHARED);
    for name in ["Person3", "Person5", "The lodger"] {
        centre.admin.posts("orders", &json!({ "type": "fault", "text": "Leak", "reporter": { "name": name, "phone": SHARED } }));
    }
    let export = centre.admin.gets(&format!("customers/{CY}/personal-data"));
    assert_eq!(export["sections"]["orders"], Value::Null, "only a shared number leads to them");
    assert_eq!(centre.erases(flatmate)["erased"]["orders"], 1);
    assert_eq!(centre.timeline(CY), ["order", "account", "inferred"], "not the lodger's order");

    let twin = "00000000000000e2";
    centre.saves(twin, "6", SHARED);
    centre.admin.posts(
        "orders",
        &json!({ "type": "fault", "text": "Leak", "reporter": { "phone": SHARED } }),
    );
    let merge = json!({ "version": centre.version(CY), "duplicate": twin, "duplicate_version": centre.version(twin) });
    centre.admin.posts(&format!("customers/{CY}/merge"), &merge);
    assert_eq!(centre.timeline(CY), ["order", "order", "account", "inferred"]);
}

fn a_hang_up_in_a_flow_is_not_abandoned(centre: &Centre) {
    let (id, number) = ("00000000000000e3", "+49305551609");
    centre.saves(id, "7", number);
    keys_ahead(centre.sip, (number, "4001"), "").hangs_up();
    centre.admin.sees(&format!("customers/{id}/timeline"), "/items/0/state", "left-in-flow");
    let call = centre.admin.gets(&format!("customers/{id}/timeline"))["items"][0]["id"].take();
    let search = format!("search?q={}", call.as_str().unwrap());
    centre.admin.sees(&search, "/0/hits/0/detail", "left-in-flow");
}

fn a_number_is_withheld(centre: &Centre) {
    centre.talks("anonymous", |_| ());
    let hers = centre.talks("anonymous", |call| {
        assert_eq!(centre.links("ana", call, Some(ALICE)), 200);
        assert_eq!(centre.erases(ALICE)["reason"]["code"], "customer-in-call");
    });
    centre.admin.sees(&format!("calls/{hers}/customer"), "/chosen_by", "ana");
    let figures = || centre.admin.gets("reports/queues?from=0&to=4000000000000");
    let (before, report) = (figures(), centre.erases(ALICE));
    let erased =
        ["calls", "recordings", "orders", "conversations"].map(|kind| &report["erased"][kind]);
    assert_eq!(erased, [3, 3, 1, 1], "{report}");
    assert_eq!(figures(), before);
    assert_eq!(centre.admin.gets("cdrs")["items"][1]["from"]["number"], "anonymous");
    assert_eq!(centre.links("admin", &hers, Some(CY)), 409);
}

struct Centre {
    sip: SocketAddr,
    admin: Person,
}

impl Centre {
    /// A recorded call with Ana. Returns its id.
    fn talks(&self, from: &str, meanwhile: impl FnOnce(&str)) -> String {
        let sip = self.sip;
        let (mut caller, mut phone) =
            (Line::new("127.0.61.8", sip), Line::at("127.0.61.9:5070".parse().unwrap(), sip));
        let offer = caller.sdp("sendrecv");
        caller.calls(from, "4000", &offer);
        let audio = caller.is_told(200).audio();
        caller.acks("");
        picks_up(&mut phone);
        caller.says(audio, 10);
        let call = self.admin.gets("calls")["items"][0]["id"].as_str().unwrap().to_owned();
        meanwhile(&call);
        caller.hangs_up();
        phone.is_hung_up();
        self.admin.sees("cdrs", "/items/0/call", &*call);
        call
    }

    /// The customers in the webhook events of this type.
    fn customers_in(&self, kind: &str) -> Value {
        logged(&self.admin, &format!("type=call.{kind}"), "/data/customer")
    }

    fn version(&self, id: &str) -> u64 {
        self.admin.tries("GET", &format!("customers/{id}"), "").1["version"].as_u64().unwrap_or(0)
    }

    fn saves(&self, id: &str, account: &str, number: &str) {
        let contacts = json!([{ "channel": "phone", "address": number }]);
        let body = json!({ "version": self.version(id), "name": format!("Person{account}"), "account": account, "contacts": contacts });
        assert_eq!(self.admin.tries("PUT", &format!("customers/{id}"), &body.to_string()).0, 200);
    }

    fn links(&self, who: &str, call: &str, customer: Option<&str>) -> u16 {
        let body = json!({ "customer": customer }).to_string();
        Person::at(self.admin.at, who).tries("PUT", &format!("calls/{call}/customer"), &body).0
    }

    /// The report, or the refusal.
    fn erases(&self, id: &str) -> Value {
        let body = json!({ "version": self.version(id) }).to_string();
        let (status, answer) =
            self.admin.tries("POST", &format!("customers/{id}/erase?background=true"), &body);
        if status != 202 {
            return answer;
        }
        let job = format!("jobs/{}", answer["id"]);
        self.admin.sees(&job, "/state", "done");
        self.admin.gets(&job)["result"].clone()
    }

    /// The link of each call, and the kind of each other item. The history must agree.
    fn timeline(&self, id: &str) -> Vec<String> {
        let items = self.admin.gets(&format!("customers/{id}/timeline"))["items"].clone();
        let history = self.admin.gets(&format!("history?customer={id}"));
        let ids = |list: &Value| {
            Vec::from_iter(list.as_array().unwrap().iter().map(|item| item["id"].clone()))
        };
        assert_eq!([ids(&history["items"]), ids(&history["contacts"])], [ids(&items), ids(&items)]);
        let word =
            |item: &Value| item.get("link").unwrap_or(&item["kind"]).as_str().unwrap().to_owned();
        items.as_array().unwrap().iter().map(word).collect()
    }
}
