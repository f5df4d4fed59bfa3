//! The files of an incoming MMS, from servers that redirect, stall and send too much.

use serde_json::json;
use tandem_channel_api::{Attachment, Incoming};
use tandem_channel_settings::sms::Gateway;

use super::gateway::Hook;
use super::server::{Server, answer};
use super::*;
use crate::open::Open as _;

/// <https://github.com/zammad/zammad/issues/5289>: a picture without words.
/// <https://github.com/chatwoot/chatwoot/issues/11295>: only the first of several is kept.
/// <https://github.com/RocketChat/Rocket.Chat/issues/36491>: the address redirects to another host.
#[tokio::test]
async fn every_file_is_attached_and_only_the_gateway_gets_the_credentials() {
    let store = Server::start(|target, _| match target {
        "/0" => answer(200, "content-type: image/jpeg", "picture"),
        _ => answer(200, "content-type: text/x-vCard; charset=utf-8", "card"),
    })
    .await;
    let to = store.url.clone();
    let twilio =
        Server::start(move |target, _| answer(307, &format!("location: {to}{target}"), "")).await;
    let settings = Gateway { media_hosts: vec![store.url.clone()], ..twilio.plays("Twilio") };
    let message = mms(&settings, "", &[0, 1].map(|it| format!("{}/{it}", twilio.url))).await;
    assert_eq!(message.text, "");
    assert_eq!(message.files, [file("mms-1.jpg", "picture"), file("mms-2.vcf", "card")]);
    assert_eq!(
        (with_credentials(&twilio), with_credentials(&store)),
        (vec![true; 2], vec![false; 2])
    );
}

/// <https://github.com/chatwoot/chatwoot/pull/15499>: Twilio announces a file before it has it.
#[tokio::test]
async fn a_file_that_is_not_there_yet_is_asked_for_again() {
    let twilio =
        Server::start(|_, before| answer(if before == 0 { 404 } else { 200 }, "", "late")).await;
    let message = mms(&twilio.plays("Twilio"), "see", &[format!("{}/0", twilio.url)]).await;
    assert_eq!((&*message.text, message.files), ("see", vec![file("mms-1.bin", "late")]));
    assert_eq!(with_credentials(&twilio), [true, true]);
}

#[tokio::test]
async fn a_host_that_is_not_configured_is_not_asked() {
    let stranger = Server::start(|_, _| answer(200, "", "private")).await;
    let location = format!("location: {}/0", stranger.url);
    let twilio = Server::start(move |_, _| answer(302, &location, "")).await;
    let disguised = stranger.url.replace("//", &format!("//{}@", &twilio.url[7..]));
    for address in [stranger.url.clone(), disguised, format!("{}/0", twilio.url)] {
        let message = mms(&twilio.plays("Twilio"), "see", std::slice::from_ref(&address)).await;
        let why = format!("{} is not in media_hosts", stranger.url);
        assert_eq!(
            (message.text, message.files),
            (format!("see\n{}", note(&why, &address)), vec![])
        );
    }
    assert!(stranger.requests().is_empty());
}

#[tokio::test]
async fn a_redirect_back_to_the_gateway_has_no_credentials() {
    let twilio = Server::start(|_, _| answer(401, "", "")).await;
    let location = format!("location: {}/account", twilio.url);
    let store = Server::start(move |_, _| answer(302, &location, "")).await;
    let settings = Gateway { media_hosts: vec![store.url.clone()], ..twilio.plays("Twilio") };
    mms(&settings, "", std::slice::from_ref(&store.url)).await;
    assert_eq!(with_credentials(&twilio), [false]);
}

#[tokio::test]
async fn what_is_not_fetched_is_said_in_the_message() {
    let twilio = Server::start(|target, _| match target {
        "/huge" => answer(200, "", vec![0; (25 << 20) + 1]),
        "/circle" => answer(302, "location: /circle", ""),
        "/empty" => answer(200, "", ""),
        "/silent" => Vec::new(),
        "/gone" => answer(404, "", ""),
        _ => answer(401, "", ""),
    })
    .await;
    for (path, timeout_seconds, why) in [
        ("/huge", 15, "the limit is 25 MiB"),
        ("/circle", 15, "it is redirected more than 3 times"),
        ("/empty", 15, "it is empty"),
        ("/silent", 1, "the download took too long"),
        ("/gone", 4, "the server answered 404 Not Found"),
        ("/secret", 15, "the server answered 401 Unauthorized"),
        ("/2010-04-01/Accounts/AC123/Messages.json?To=1", 15, "that address sends messages"),
    ] {
        let settings = Gateway { timeout_seconds, ..twilio.plays("Twilio") };
        let address = format!("{}{path}", twilio.url);
        let message = mms(&settings, "", std::slice::from_ref(&address)).await;
        assert_eq!((message.text, message.files), (note(why, &address), vec![]));
    }
}

#[tokio::test]
async fn another_gateway_may_list_its_files_and_leave_out_the_text() {
    let gateway = Server::start(|_, _| answer(200, "content-type: image/png", "png")).await;
    let settings =
        Gateway { media_field: "media".into(), ..gateway.plays("A gateway that takes JSON") };
    let media = vec![json!({"url": format!("{}/0", gateway.url)}); 12];
    let message = pushed(&settings, &json!({"from": CUSTOMER, "media": media}).to_string()).await;
    assert_eq!(
        (&*message.text, message.files.len()),
        ("[2 more not received: the limit is 10 files]", 10)
    );
    for entry in ["*.example.com", "example.com/files", "ftp://example.com", ""] {
        let problems =
            Gateway { media_hosts: vec![entry.into()], ..settings.clone() }.problems(&secrets());
        assert!(matches!(&problems[..], [one] if one.contains("media_hosts")), "{entry}");
    }
    assert!(documented::<Gateway>("Twilio").problems(&secrets()).is_empty());
}

/// Pushed as Twilio does.
async fn mms(settings: &Gateway, text: &str, addresses: &[String]) -> Incoming {
    let count = addresses.len();
    let mut body = format!(
        "MessageSid=MM1&SmsStatus=received&From=%2B8613800138000&Body={text}&NumMedia={count}"
    );
    for (number, address) in addresses.iter().enumerate() {
        body += &format!("&MediaUrl{number}={address}");
    }
    pushed(settings, &body).await
}

async fn pushed(settings: &Gateway, body: &str) -> Incoming {
    let hook = Hook { adapter: settings.open(&secrets()).unwrap(), inbox: Arc::default() };
    assert_eq!(hook.push("", body).await.status, 200);
    let [Heard::Message(message)] = &hook.inbox.heard()[..] else { panic!("not one message") };
    (**message).clone()
}

fn with_credentials(server: &Server) -> Vec<bool> {
    server.requests().iter().map(|request| request.contains("authorization: ")).collect()
}

fn note(why: &str, address: &str) -> String {
    format!("[file not received: {why}; its address is {address}]")
}

fn file(name: &str, content: &str) -> Attachment {
    Attachment { name: name.into(), content: content.into() }
}
