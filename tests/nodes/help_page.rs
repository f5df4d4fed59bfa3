//! The public help page of a real node, as a visitor without an account uses it.

use std::net::TcpListener;

use reqwest::RequestBuilder;
use serde_json::{Value, json};

use crate::support::person::Person;
use crate::support::{Node, fresh_directory};

const HTTP: &str = "127.0.61.1:8080";

const CENTRE: &str = r#"
node = { id = 1 }
sip = { udp = ["127.0.61.1:5060"] }
http = { listen = "127.0.61.1:8080" }
numbering = { country_code = "86", national_prefix = "0", national_digits = 11 }
queue = [{ id = "support" }]
agent = [{ id = "admin", password = "admin", role = "administrator" }]
order_type = [{ id = "repair", counted_in = "days" }, { id = "complaint", counted_in = "days", confidential = true }]
channel = [
  { id = "shop", name = "Tom & Co", queue = "support", form = { answers_by = "mail", help_page = true } },
  { id = "plain", queue = "support", form = { answers_by = "mail" } },
  { id = "mail", queue = "support", secret = "password", mail = { address = "help@example.org", imap_host = "127.0.0.1", imap_port = PORT, smtp_host = "127.0.0.1", smtp_port = PORT } },
]
"#;

#[tokio::test]
async fn a_visitor_reads_public_articles_writes_with_files_and_follows_an_order() {
    tandem_tls::install();
    let (mail_server, file) =
        (TcpListener::bind("127.0.0.1:0").unwrap(), fresh_directory("help").join("node.toml"));
    std::fs::write(
        &file,
        CENTRE.replace("PORT", &mail_server.local_addr().unwrap().port().to_string()),
    )
    .unwrap();
    let _node = Node::start(&file, HTTP);
    let admin = Person::at(HTTP.parse().unwrap(), "admin");
    admin.sees("conversations/setup", "/channels/0/id", "mail");
    admin.sees("orders/setup", "/types/0/id", "repair");
    assert_eq!(get("plain").await.0, 404);
    only_public_articles_are_shown(&admin).await;
    the_form_makes_one_conversation(&admin).await;
    only_its_reporter_finds_an_order(&admin).await;
}

async fn only_public_articles_are_shown(admin: &Person) {
    let [public, secret] = ["GIF89a public", "GIF89a secret"].map(|content| {
        admin.tries("POST", "files", content).1["hash"].as_str().unwrap().to_owned()
    });
    let content = |title: &str, hash: &str| json!({ "title": title, "body": format!("![map](file:{hash})"), "files": [{ "hash": hash, "name": "map.gif" }] });
    let samples = json!([
        { "key": "a", "faq": true, "category": ["车场", "Depots"], "zh": { "title": "车场在哪里" }, "en": content("The <b> depot", &public) },
        { "key": "b", "internal": true, "en": content("Secret depot", &secret) },
        { "key": "c", "en": { "title": "Secret old depot", "until": 1 } },
    ]);
    admin.posts("knowledge/samples", &samples);
    // A draft beside the published revision, and one of a new article in the same library.
    let (article, draft) =
        (&admin.gets("articles/2")["article"], content("Secret new depot", &secret));
    admin.posts(
        "articles/2",
        &json!({ "verb": "save", "version": article["version"], "content": draft }),
    );
    admin.posts("articles", &json!({ "place": article["place"], "content": draft }));

    for path in ["shop", "shop?q=depot", "shop/articles/2"] {
        let (status, page) = get(path).await;
        assert!(
            status == 200 && page.contains("The &lt;b&gt; depot") && !page.contains("Secret"),
            "{page}"
        );
    }
    let (_, page) = get("shop?lang=zh&q=").await;
    assert!(page.contains("<summary>车场</summary>") && !page.contains("depot"), "{page}");
    assert_eq!(
        get(&format!("shop/articles/2/files/{public}")).await,
        (200, "GIF89a public".to_owned())
    );
    for path in [
        "3",
        "4",
        "5",
        &format!("2/files/{secret}"),
        &format!("3/files/{secret}"),
        &format!("5/files/{secret}"),
    ] {
        assert_eq!(get(&format!("shop/articles/{path}")).await.0, 404, "{path}");
    }
}

async fn the_form_makes_one_conversation(admin: &Person) {
    let send = async |boundary: &str, email: &str, file: &str| {
        let parts = [
            ("email\"", email),
            ("text\"", "The </textarea> lamp"),
            ("files\"; filename=\"收据.txt\"", file),
        ];
        let parts = parts.map(|(name, value)| {
            format!(
                "--{boundary}\r\nContent-Disposition: form-data; name=\"{name}\r\n\r\n{value}\r\n"
            )
        });
        let (media_type, body) = (
            format!("multipart/form-data; boundary={boundary}"),
            format!("{}--{boundary}--\r\n", parts.concat()),
        );
        answer(post("contact").header("content-type", media_type).body(body)).await
    };
    for (email, file, problem) in [
        ("li", "paid", "Enter an email address"),
        ("li@example.com", &"x".repeat(26 << 20), "You can attach up to"),
    ] {
        let (status, page) = send("first", email, file).await;
        assert!(
            status == 400 && page.contains(problem) && page.contains("The &lt;/textarea&gt; lamp"),
            "{page}"
        );
    }
    for boundary in ["second", "third"] {
        assert!(
            send(boundary, "li@example.com", "paid")
                .await
                .1
                .contains("We have received your message")
        );
    }
    assert_eq!(admin.gets("conversations?list=open")["items"].as_array().unwrap().len(), 1);
    let message = &admin.gets("conversations/1")["messages"][0];
    assert_eq!(
        (&message["text"], &message["files"][0]["name"]),
        (&json!("The </textarea> lamp"), &json!("收据.txt"))
    );
    assert_eq!(
        admin.gets(&format!(
            "conversations/1/files/{}",
            message["files"][0]["hash"].as_str().unwrap()
        )),
        "paid"
    );
}

async fn only_its_reporter_finds_an_order(admin: &Person) {
    let reporter = json!({ "phone": "13800138000", "email": "Li@example.com" });
    let [repair, complaint] = ["repair", "complaint"].map(|kind| {
        let order = json!({ "type": kind, "text": "Secret", "reporter": reporter });
        admin.posts("orders", &order)["number"].clone()
    });
    let look_up = async |number: &Value, contact: &str| {
        let (status, page) =
            answer(post("order").body(format!("number={number}&contact={contact}"))).await;
        (status, page.split("<form").next().unwrap().to_owned())
    };
    for contact in ["138+0013+8000", "li@EXAMPLE.com"] {
        let (status, page) = look_up(&repair, contact).await;
        assert!(status == 200 && page.contains("Received") && !page.contains("Secret"), "{page}");
    }
    let unknown = look_up(&json!(9999), "13800138000").await;
    assert_eq!(unknown.0, 404);
    for (number, contact) in [(&repair, "13800138001"), (&repair, ""), (&complaint, "13800138000")]
    {
        assert_eq!(look_up(number, contact).await, unknown);
    }
    for _ in 0..20 {
        if look_up(&repair, "13800138000").await.1.contains("Too many requests") {
            return;
        }
    }
    panic!("guessing is not limited");
}

async fn get(path: &str) -> (u16, String) {
    answer(reqwest::Client::new().get(format!("http://{HTTP}/help/{path}"))).await
}

fn post(page: &str) -> RequestBuilder {
    reqwest::Client::new().post(format!("http://{HTTP}/help/shop/{page}"))
}

async fn answer(request: RequestBuilder) -> (u16, String) {
    let response = request.send().await.unwrap();
    if response.headers()["content-type"].as_bytes().starts_with(b"text/html") {
        assert!(
            response.headers()["content-security-policy"]
                .as_bytes()
                .starts_with(b"default-src 'none'")
        );
    }
    (response.status().as_u16(), response.text().await.unwrap())
}
