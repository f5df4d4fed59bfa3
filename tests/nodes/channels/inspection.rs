//! An inspection rule asks a language model about a chat, and the model is busy at first.

use std::net::TcpListener;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

use serde_json::json;

use super::{ana_comes, answers, services};
use crate::support::inside::Inside;
use crate::support::visitor::Visitor;

#[test]
fn a_finding_waits_for_a_busy_model_and_is_then_decided() {
    let (model, is_busy) =
        (TcpListener::bind("127.0.0.1:0").unwrap(), Arc::new(AtomicBool::new(true)));
    let config = format!(
        "[[queue]]\nid = 'support'\n\
         [[agent]]\nid = 'admin'\npassword = 'admin'\nrole = 'administrator'\n\
         [[agent]]\nid = 'ana'\npassword = 'ana'\nqueues = ['support']\n\
         [[channel]]\nid = 'chat'\nqueue = 'support'\nchat = {{}}\n[model]\nurl = 'http://{}/'\nname = 'small'\n",
        model.local_addr().unwrap()
    );
    let content = json!({ "yes": true, "quote": "a full refund" }).to_string();
    let (reply, busy) =
        (json!({ "choices": [{ "message": { "content": content } }] }), Arc::clone(&is_busy));
    services::serve_http(model, move |_| {
        Some((if busy.load(Ordering::Relaxed) { 429 } else { 200 }, reply.to_string()))
    });
    let node = Inside::serving("127.0.22.47", &config, &[]);
    let admin = node.person("admin");
    let mut setup = admin.gets("quality/setup");
    setup["rules"] = json!([{ "name": "Promise", "check": "question", "kinds": ["conversation"], "question": "Any promise?" }]);
    assert_eq!(admin.tries("PUT", "quality/setup", &setup.to_string()).0, 200);

    let _desk = node.block_on(ana_comes(&[node.http()]));
    let chat = Visitor::new("chat", vec![node.http()]).writes("My lamp is broken");
    answers(&node.person("ana"), chat, "You get a full refund");
    admin.sees("quality/findings", "/items/0/evidence/detail", "model-waiting");
    is_busy.store(false, Ordering::Relaxed);
    node.skips_until("the finding is decided", || {
        admin.gets("quality/findings")["items"][0]["state"] == "open"
    });
}
