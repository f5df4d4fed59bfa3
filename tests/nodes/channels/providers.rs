//! Providers that are slow, hang up or have rules for templates, with real nodes and a failover.

use std::net::TcpListener;
use std::sync::{Arc, Mutex};

use serde_json::{Value, json};
use tandem_channel_settings::mail::{Mail, Security};

use super::dovecot::Dovecot;
use super::{PASSWORD, services, shop};
use crate::support::cluster::others;
use crate::support::person::{A_MINUTE, Person};
use crate::support::wait_until;

#[tokio::test(flavor = "multi_thread")]
async fn a_slow_server_gets_one_copy_one_that_never_confirms_two_and_a_template_its_fields() {
    let (mailbox, gateway) = (Dovecot::start().await, TcpListener::bind("127.0.0.1:0").unwrap());
    let (smtp_port, smtp_security) = (mailbox.sink.port, Security::Plain);
    let mail =
        Mail { smtp_port, smtp_security, smtp_login: false, ..mailbox.settings(Security::Tls) };
    let more = format!(
        "[[channel]]\nid = 'mail'\nqueue = 'support'\nsecret = '{PASSWORD}'\n[channel.mail]\n{}\
         [[channel]]\nid = 'sms'\nqueue = 'support'\nsecret = 'key'\n\
         sms = {{ url = 'http://{}/{{to}}', user = 'id', authentication = 'aliyun', template_json = '[\"{{template}}\", \"{{values_object}}\"]' }}\n\
         [[template]]\nid = 'done'\ntext = '{{answer}}'\nregistered = 'SMS_1'\nfields = {{ result = '{{answer}}' }}\n",
        toml::to_string(&mail).unwrap(),
        gateway.local_addr().unwrap()
    );
    let requests = Arc::<Mutex<Vec<Value>>>::default();
    let kept = Arc::clone(&requests);
    services::serve_http(gateway, move |body| {
        // The channel tests its account at times of its own choosing.
        if body.is_empty() {
            return Some((200, r#"{"Code": "OK"}"#.to_owned()));
        }
        kept.lock().unwrap().push(serde_json::from_slice(body).unwrap());
        Some((200, String::new()))
    });
    let mut cluster = shop("127.0.22.9", &more);
    let leader = cluster.leader();
    let admin = Person::at(cluster.http(leader), "admin");
    admin.sees("conversations/setup", "/channels/2/id", "sms");
    let notify = |notice: Value| admin.posts("notices", &notice)["number"].clone();
    let settled = |conversation: &Value, fate: &str| {
        let mut said = Value::Null;
        wait_until(&format!("{conversation} is {fate}"), 2 * A_MINUTE, || {
            let messages = admin.gets(&format!("conversations/{conversation}"))["messages"].take();
            said = messages
                .as_array()
                .unwrap()
                .iter()
                .find(|it| it["by"] == "notice")
                .unwrap()
                .clone();
            said["fate"] == fate
        });
        said
    };
    let copies = |to: &str| mailbox.sink.mails().iter().filter(|mail| mail.contains(to)).count();

    // The node that sends dies between the two copies, or while it settles the first.
    let deaf = notify(json!({ "channel": "mail", "to": "deaf@example.com", "text": "Hello" }));
    wait_until("the first copy arrives", A_MINUTE, || copies("To: deaf@") > 0);
    cluster.nodes[others(leader).into_iter().min().unwrap() - 1].kill();

    // The server takes longer than the outbox's lease.
    let slow = notify(json!({ "channel": "mail", "to": "slow@example.com", "text": "Hello" }));
    let values = json!({ "answer": "好".repeat(36) });
    let sms = notify(
        json!({ "channel": "sms", "to": "13800138000", "template": "done", "values": values }),
    );

    assert_eq!(
        settled(&sms, "accepted")["detail"],
        "shortened to fit the provider's template: result"
    );
    assert_eq!(*requests.lock().unwrap(), [json!(["SMS_1", { "result": "好".repeat(34) + "…" }])]);
    settled(&slow, "accepted");
    settled(&deaf, "unknown");
    assert_eq!([copies("To: slow@"), copies("To: deaf@")], [1, 2]);
}
