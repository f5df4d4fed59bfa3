//! Knowledge on real nodes: an article outlives the leader and the index, and an archive moves to another centre.

use serde_json::{Value, json};

use crate::support::cluster::{Cluster, others};
use crate::support::person::{A_MINUTE, Person};
use crate::support::request_within;

const PICTURE: &str = "GIF89a, but a small one";

fn does(who: &Person, article: &Value, verb: &str) {
    let path = format!("articles/{article}");
    let act = json!({ "verb": verb, "version": who.gets(&path)["article"]["version"] });
    let first = who.posts(&format!("{path}?command={verb}"), &act);
    assert_eq!(who.posts(&format!("{path}?command={verb}"), &act), first, "it is done once");
}

fn escaped(text: &str) -> String {
    text.bytes().map(|byte| format!("%{byte:02x}")).collect()
}

#[test]
fn an_article_is_approved_while_the_leader_dies_and_found_by_a_node_that_has_lost_its_index() {
    let mut cluster = Cluster::start("127.0.23.1", 15);
    let leader = cluster.leader();
    let ana = Person::at(cluster.http(leader), "ana");
    let content =
        ana.tries("POST", "knowledge/documents?name=fares.md", "# 出租车运价\n\n夜间加收两成。").1;
    let content = json!({ "title": "出租车运价", "body": content["body"] });
    let article = &ana.posts("articles", &json!({ "content": content }))["number"];
    does(&ana, article, "submit");
    for (method, path) in
        [("POST", "libraries"), ("POST", "knowledge/samples"), ("GET", "knowledge/archive")]
    {
        assert_eq!(ana.tries(method, path, "{}").0, 403, "{path}");
    }
    cluster.nodes[leader - 1].kill();

    let sue = Person::at(cluster.http(others(leader)[0]), "sue");
    sue.sees("knowledge/duties", "/waiting", 1);
    does(&sue, article, "approve");
    does(&sue, article, "publish");
    assert_eq!(
        sue.gets(&format!("articles?q={}", escaped("夜间")))["items"][0]["number"],
        *article
    );
    assert_eq!(sue.gets(&format!("knowledge/candidates?q={}", escaped("出租车运价"))), json!([]));

    // Only the index knows pinyin.
    cluster.starts(leader);
    Person::at(cluster.http(leader), "ana").sees(
        "articles?q=yunjia",
        "/items/0/title",
        "出租车运价",
    );
    cluster.nodes[leader - 1].end();
    std::fs::remove_dir_all(cluster.nodes[leader - 1].data.join("replica/search")).unwrap();
    cluster.starts(leader);
    Person::at(cluster.http(leader), "ana").sees(
        "articles?q=yunjia",
        "/items/0/title",
        "出租车运价",
    );
}

#[tokio::test]
async fn samples_come_once_and_go_to_another_centre_with_their_pictures() {
    let centres = ["127.0.23.2", "127.0.23.3"].map(Cluster::alone);
    let [there, here] = [0, 1].map(|at| Person::at(centres[at].http(1), "admin"));
    let hash = there.tries("POST", "files", PICTURE).1["hash"].clone();
    let map = json!({ "title": "Where is the depot?", "body": "By the river.", "files": [{ "hash": hash, "name": "map.gif" }] });
    let samples = json!([{ "key": "depot", "category": ["车场", "Depots"], "zh": { "title": "车场在哪里" }, "en": map }]);
    for taken in [2, 0] {
        let numbers = json!({ "depot": { "zh": 1, "en": 2 } });
        assert_eq!(
            there.posts("knowledge/samples", &samples),
            json!({ "taken": taken, "numbers": numbers })
        );
    }

    tandem_tls::install();
    let (client, path) = (reqwest::Client::new(), "api/v1/knowledge/archive");
    let archive = client.get(format!("http://{}/{path}", there.at)).bearer_auth(&there.token);
    let archive = archive.send().await.unwrap().bytes().await.unwrap();
    for (bytes, status) in [(archive.slice(..archive.len() / 2), 400), (archive, 200)] {
        let import = client.post(format!("http://{}/{path}", here.at)).bearer_auth(&here.token);
        assert_eq!(import.body(bytes).send().await.unwrap().status(), status);
    }
    let offered =
        json!([{ "article": 2, "revision": 1, "title": "Where is the depot?", "is_sure": true }]);
    assert_eq!(here.gets("knowledge/candidates?q=where+is+the+depot&language=en"), offered);
    assert_eq!(here.gets(&format!("articles/2/files/{}", hash.as_str().unwrap())), PICTURE);
    assert_eq!(here.gets("articles/2")["translations"][0]["title"], "车场在哪里");
}

/// One page that says "Fares".
fn pdf() -> String {
    let content = "BT /F 10 Tf 60 700 Td (Fares) Tj ET";
    let objects = [
        "<</Type/Catalog/Pages 2 0 R>>".to_owned(),
        "<</Type/Pages/Kids[3 0 R]/Count 1>>".to_owned(),
        "<</Type/Page/Parent 2 0 R/MediaBox[0 0 600 800]/Contents 4 0 R/Resources<</Font<</F 5 0 R>>>>>>".to_owned(),
        format!("<</Length {}>>stream\n{content}\nendstream", content.len()),
        "<</Type/Font/Subtype/Type1/BaseFont/Courier>>".to_owned(),
    ];
    let (mut file, mut index) = ("%PDF-1.4\n".to_owned(), String::new());
    for (number, object) in (1..).zip(objects) {
        index += &format!("{:010} 00000 n \n", file.len());
        file += &format!("{number} 0 obj\n{object}\nendobj\n");
    }
    let trailer = format!("trailer\n<</Size 6/Root 1 0 R>>\nstartxref\n{}\n%%EOF\n", file.len());
    format!("{file}xref\n0 6\n0000000000 65535 f \n{index}{trailer}")
}

#[test]
fn a_document_that_needs_too_much_memory_is_refused_and_costs_the_node_nothing() {
    let mut centre = Cluster::alone("127.0.23.4");
    centre.edit(1, |text| text + "\n[[agent]]\nid = 'tao'\npassword = 'tao'\nrole = 'handler'\n");
    centre.nodes[0].kill();
    centre.restart(1);
    let converts = |name: &str, file: &str| {
        let who = Person::at(centre.http(1), name);
        let what = ("POST", "/api/v1/knowledge/documents?name=fares.pdf");
        request_within(3 * A_MINUTE, who.at, what, Some(&who.token), file).unwrap()
    };
    let peak_mib = || {
        let status =
            std::fs::read_to_string(format!("/proc/{}/status", centre.nodes[0].pid())).unwrap();
        let line = status.lines().find(|line| line.starts_with("VmHWM")).unwrap();
        line.split_whitespace().nth(1).unwrap().parse::<u64>().unwrap() >> 10
    };
    let admin = Person::at(centre.http(1), "admin");
    let mut library = admin.gets("libraries")[0]["library"].clone();
    library["readers"]["role"] = json!("agent");
    admin.posts("libraries", &library);
    assert_eq!(converts("tao", &pdf()).0, 403);
    let (status, answer) = converts("ana", &pdf());
    assert!(status == 200 && answer.contains(r#""body":"Fares\n""#), "{answer}");
    assert!(!answer.contains("warnings"), "released programs send it back as content: {answer}");
    let (status, answer) = converts("ana", r"{\rtf1 Fares}");
    assert!(status == 200 && answer.contains(r#""body":"Fares\n""#), "{answer}");
    let page = "<html>Fares<p hidden>Cost";
    let answer = admin.tries("POST", "knowledge/documents?warnings=true", page).1;
    assert_eq!(answer["warnings"][0]["kind"], "hidden-text");
    let before = peak_mib();
    let (status, answer) = converts("ana", &"a\n\n".repeat(5_000_000));
    assert!(status == 413 && answer.contains("more than 384 MiB of memory"), "{answer}");
    assert!(peak_mib() < before + 47, "from {before} to {} MiB", peak_mib());
    assert_eq!(converts("ana", &pdf()).0, 200);
}
