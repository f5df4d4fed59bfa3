//! Customers on three nodes: what was acknowledged at one that dies is read, edited and on the screen
//! at the others, a repeated edit gets its first result there, and the lost node learns it when it is
//! back.

mod fields;

use std::time::Duration;

use serde_json::{Value, json};
use tandem_http::client::{Cti, Server};
use tokio::runtime::Runtime;
use tokio::time::timeout;

use crate::support::cluster::{Cluster, PHONE, others};
use crate::support::line::Line;
use crate::support::side::picks_up;
use crate::support::{request, wait_until};

const HALF_A_MINUTE: Duration = Duration::from_secs(30);

const ALICE: &str = "/api/v1/customers/00000000000000a1";

/// The status and the body, once the node answers for the cluster.
fn asks(cluster: &Cluster, node: usize, method: &str, path: &str, body: &str) -> (u16, Value) {
    let user = if path.contains("import") { "sue" } else { "ana" };
    let mut answer = (0, Value::Null);
    wait_until("the node answers", HALF_A_MINUTE, || {
        let Some(token) = cluster.log_in(node, user) else { return false };
        let asked = request(cluster.http(node), method, path, Some(&token), body);
        let Ok((status, text)) = asked else { return false };
        answer = (status, serde_json::from_str(&text).unwrap_or_default());
        status != 503
    });
    answer
}

/// Ana's screen.
struct Screen {
    runtime: Runtime,
    cti: Cti,
}

impl Screen {
    /// Signed in at this node, and ready.
    fn at(cluster: &Cluster, node: usize) -> Self {
        let runtime = Runtime::new().unwrap();
        let server = Server::new(&format!("http://{}", cluster.http(node))).unwrap();
        let cti = runtime.block_on(server.connect()).unwrap();
        let mut screen = Self { runtime, cti };
        let token = cluster.log_in(node, "ana").unwrap();
        screen.sends(&json!({ "type": "hello", "version": 1, "token": token }));
        let ready = json!({ "type": "command", "id": "ready", "command": { "do": "ready" } });
        screen.sends(&ready);
        // From here on calls come as events.
        while screen.receives()["id"] != "ready" {}
        cluster.wait_for_ready_agent(node);
        screen
    }

    fn sends(&mut self, frame: &Value) {
        self.runtime.block_on(self.cti.send_text(frame.to_string())).unwrap();
    }

    fn receives(&mut self) -> Value {
        let cti = &mut self.cti;
        let next = async { timeout(HALF_A_MINUTE, cti.receive_text()).await };
        serde_json::from_str(&self.runtime.block_on(next).unwrap().unwrap()).unwrap()
    }

    /// The next call that rings.
    fn is_offered(&mut self) -> Value {
        loop {
            let frame = self.receives();
            let mut events = frame["events"].as_array().into_iter().flatten();
            if let Some(offered) = events.find(|event| event["event"] == "offered") {
                return offered.clone();
            }
        }
    }
}

/// Somebody calls the queue from this number at a node, is offered to ana and served by her; what her
/// screen says of them.
fn calls(cluster: &Cluster, node: usize, number: &str, ana: &mut Screen) -> Value {
    let mut caller = Line::new("127.0.0.1", cluster.sip(node));
    let mut phone = Line::at(PHONE.parse().unwrap(), cluster.sip(node));
    let offer = caller.sdp("sendrecv");
    caller.calls(number, "sales", &offer);
    let offered = ana.is_offered();
    picks_up(&mut phone);
    caller.is_told(200);
    caller.acks("");
    caller.hangs_up();
    phone.is_hung_up();
    assert_eq!(offered["call"]["caller"]["number"], number);
    offered["known"].clone()
}

#[test]
fn who_calls_is_on_the_screen_also_when_the_node_that_imported_them_is_dead() {
    let numbering = "\n[numbering]\ncountry_code = \"49\"\nnational_prefix = \"0\"\n";
    let mut cluster = Cluster::start_with("127.0.2.2", 15, |_, text| text + numbering);
    let importer = cluster.leader();
    let [first, second] = others(importer);
    let file = "account,name,phone\n42,Alice Smith,+49 30 123456\n43,Bob Jones,030 654321\n";
    let (status, done) = asks(&cluster, importer, "POST", "/api/v1/customers/import", file);
    assert_eq!((status, &done["added"], &done["refused"]), (200, &json!(2), &json!(0)), "{done}");

    let mut ana = Screen::at(&cluster, first);
    let known = calls(&cluster, importer, "030123456", &mut ana);
    assert_eq!(known["customer"]["name"], "Alice Smith", "{known}");
    assert_eq!(known["history"], json!([]));
    cluster.records_are(first, 1);

    cluster.nodes[importer - 1].kill();
    // Answered when somebody leads again, since it is written down who asks.
    let found = asks(&cluster, second, "GET", "/api/v1/customers?q=alice%20smi", "").1;
    assert_eq!(found["items"][0]["account"], "42", "{found}");
    let known = calls(&cluster, second, "+4930123456", &mut ana);
    assert_eq!(known["customer"]["name"], "Alice Smith", "{known}");
    assert_eq!(known["customer"]["account"], "42");
    let past = &known["history"][0];
    assert_eq!((&past["outcome"], &past["agent"]), (&json!("answered"), &json!("ana")), "{known}");
    // Nor does she need the node at which she sat.
    drop(ana);
    let mut ana = Screen::at(&cluster, second);
    let known = calls(&cluster, first, "004930654321", &mut ana);
    assert_eq!(known["customer"]["name"], "Bob Jones", "{known}");
    for node in &cluster.nodes {
        let log = node.log_text();
        for private in ["Alice Smith", "Bob Jones", "30123456", "30654321"] {
            assert!(!log.contains(private), "{private} is in the log of a node:\n{log}");
        }
    }
}

#[test]
fn a_customer_outlives_the_node_that_took_the_edit() {
    let mut cluster = Cluster::start("127.0.2.1", 15);
    let leader = cluster.leader();
    let [second, third] = others(leader);
    let put = format!("{ALICE}?command=first");
    let alice = json!({ "name": "Alice" }).to_string();
    let (status, kept) = asks(&cluster, leader, "PUT", &put, &alice);
    assert_eq!((status, &kept["name"]), (200, &json!("Alice")));
    cluster.nodes[leader - 1].kill();

    let linear = format!("{ALICE}?linear=true");
    assert_eq!(asks(&cluster, second, "GET", &linear, ""), (200, kept.clone()));
    assert_eq!(asks(&cluster, third, "PUT", &put, &alice), (200, kept.clone()), "done once");
    let edited = json!({ "name": "Alice Smith", "version": kept["version"] }).to_string();
    let (status, now) = asks(&cluster, third, "PUT", ALICE, &edited);
    assert_eq!((status, &now["name"]), (200, &json!("Alice Smith")));
    assert_eq!(asks(&cluster, second, "PUT", ALICE, &edited).0, 409, "it was edited meanwhile");

    cluster.restart(leader);
    assert_eq!(asks(&cluster, leader, "GET", &linear, ""), (200, now));
}
