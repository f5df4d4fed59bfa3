//! What providers' error codes mean for a waiting message, and the test of an account.

use serde_json::json;
use tandem_channel_settings::sms::Gateway;

use super::gateway::{Hook, notice};
use super::server::{Server, answer};
use super::*;
use crate::open::Open as _;

#[tokio::test]
async fn a_fault_of_the_account_or_the_moment_keeps_a_message_waiting() {
    let aliyun = |status, code| ("Aliyun", status, json!({"Code": code}).to_string());
    let yunpian =
        |code| ("Yunpian", 400, json!({"http_status_code": 400, "code": code}).to_string());
    let twilio = |code| ("Twilio", 400, json!({"code": code}).to_string());
    let kannel = |text: &str| ("Kannel", 403, text.to_owned());
    let mut later = vec![
        aliyun(404, "InvalidAccessKeyId.NotFound"),
        aliyun(400, "InvalidAccessKeyId.Inactive"),
        aliyun(400, "SignatureDoesNotMatch"),
        aliyun(400, "InvalidTimeStamp.Expired"),
        aliyun(400, "Throttling.User"),
        aliyun(200, "isp.RAM_PERMISSION_DENY"),
        aliyun(200, "isv.BUSINESS_LIMIT_CONTROL"),
        aliyun(200, "isv.OUT_OF_SERVICE"),
        twilio(21611),
        kannel("Authorization failed for sendsms"),
        ("A gateway that takes JSON", 402, String::new()),
    ];
    later.extend([3, 8, 9, 17, 22, 33, -1, -3, -4, -5, -51].map(yunpian));
    let refused = vec![
        aliyun(200, "isv.MOBILE_NUMBER_ILLEGAL"),
        yunpian(2),
        yunpian(10),
        twilio(21211),
        kannel("Not routable. Do not try again."),
        ("A gateway that takes JSON", 400, json!({"code": 8}).to_string()),
    ];
    for (cases, fate) in [(later, "Later"), (refused, "Refused")] {
        for (example, status, body) in cases {
            let reply = answer(status, "", &body);
            let server = Server::start(move |_, _| reply.clone()).await;
            let adapter = server.plays(example).open(&secrets()).unwrap();
            let sent =
                format!("{:?}", adapter.send(Outgoing { text: "hi".into(), ..notice() }).await);
            assert!(
                sent.starts_with(fate) && sent.contains("answered"),
                "{example} {body}: {sent}"
            );
        }
    }
}

#[tokio::test]
async fn every_final_report_of_kannel_ends_a_message() {
    let hook = Hook::of("Kannel");
    for state in [4, 8, 2, 16, 34, 66] {
        assert_eq!(hook.push(&format!("id=7-1&status={state}"), "").await.status, 200);
    }
    let reasons =
        ["not delivered", "rejected by the SMS centre", "expired", "failed for an unknown reason"];
    assert_eq!(hook.inbox.heard(), reasons.map(|why| receipt("7-1", Delivery::Failed, why)));
}

#[tokio::test]
async fn aliyun_is_checked_by_listing_signatures() {
    let (said, request) = check("Aliyun", 200, r#"{"Code": "OK"}"#).await;
    assert_eq!(said, Ok("Aliyun accepts the AccessKey".into()));
    assert!(request.starts_with("GET /?PageIndex=1&PageSize=1 ") && !request.contains("SendSms"));
    assert!(request.contains("x-acs-action: QuerySmsSignList\r\n"));
    assert!(request.contains("authorization: ACS3-HMAC-SHA256 Credential=LTAI123,"));
    let said = check("Aliyun", 200, r#"{"Code": "isp.RAM_PERMISSION_DENY"}"#).await.0;
    assert_eq!(said, Ok(String::new()));
    let gone = r#"{"Code": "InvalidAccessKeyId.NotFound", "Message": "No such key."}"#;
    let why = "the gateway answered 404 Not Found: No such key.";
    assert_eq!(check("Aliyun", 404, gone).await.0, Err(why.into()));
}

#[tokio::test]
async fn yunpian_is_checked_by_reading_the_account() {
    let (said, request) = check("Yunpian", 200, r#"{"nick": "a", "balance": 12.5}"#).await;
    assert_eq!(said, Ok("Yunpian accepts the API key; the balance is 12.5".into()));
    assert!(request.starts_with("POST /v2/user/get.json "));
    assert!(request.ends_with("\r\n\r\napikey=p%26ss%20w%2Brd"));
    let wrong = json!({"code": -1, "msg": format!("非法的apikey {SECRET}")}).to_string();
    let why = "the gateway answered 400 Bad Request: 非法的apikey …";
    assert_eq!(check("Yunpian", 400, &wrong).await.0, Err(why.into()));
}

#[tokio::test]
async fn kannel_is_checked_by_a_request_without_a_number() {
    let (said, request) = check("Kannel", 400, "Missing receiver number, rejected").await;
    assert_eq!(said, Ok("Kannel accepts the user and the password".into()));
    assert!(request.contains("?username=tandem&password=p%26ss") && !request.contains("&to="));
    let why = "the gateway answered 403 Forbidden: Authorization failed for sendsms";
    assert_eq!(check("Kannel", 403, "Authorization failed for sendsms").await.0, Err(why.into()));
}

#[tokio::test]
async fn twilios_check_finds_a_webhook_that_is_not_repeated() {
    let numbers = |overrides| {
        let url =
            format!("https://tandem.example.com/api/v1/channels/sms/hook?token={TOKEN}{overrides}");
        json!({"incoming_phone_numbers": [{"phone_number": "+15005550006", "sms_url": url}]})
            .to_string()
    };
    for overrides in ["#rc=5&rp=5xx,ct,rt", "#rp=all"] {
        let (said, request) = check("Twilio", 200, &numbers(overrides)).await;
        assert_eq!(said, Ok("Twilio accepts the credentials".into()));
        let list =
            "/2010-04-01/Accounts/AC123/IncomingPhoneNumbers.json?PhoneNumber=%2B15005550006";
        assert!(request.starts_with(&format!("GET {list}&")) && request.contains("Basic QUMxMjM6"));
    }
    let why = "Twilio accepts the credentials, but will not repeat a request that fails: \
               add #rc=5&rp=5xx,ct,rt to the webhook of +15005550006";
    for overrides in ["", "#rc=5", "#rp=ct,4xx"] {
        assert_eq!(check("Twilio", 200, &numbers(overrides)).await.0, Err(why.into()));
    }
    let why = "the gateway answered 401 Unauthorized: Authenticate";
    assert_eq!(check("Twilio", 401, r#"{"message": "Authenticate"}"#).await.0, Err(why.into()));
    assert!(check("Twilio", 200, "<html>Sign in</html>").await.0.is_err());
}

#[tokio::test]
async fn another_gateway_is_only_connected_to() {
    assert_eq!(
        check("A gateway that takes JSON", 200, "").await,
        (Ok(String::new()), String::new())
    );
    let closed = tokio::net::TcpSocket::new_v4().unwrap();
    closed.bind("127.0.0.1:0".parse().unwrap()).unwrap();
    let url = format!("http://{}/{{to}}/{{text}}", closed.local_addr().unwrap());
    let adapter = Gateway { url, ..Gateway::default() }.open(&secrets()).unwrap();
    assert!(adapter.check().await.unwrap_err().to_string().starts_with("cannot connect to"));
}

/// What the check says to this answer, and all that it has asked.
async fn check(example: &str, status: u16, body: &str) -> (Result<String, String>, String) {
    let reply = answer(status, "", body);
    let server = Server::start(move |_, _| reply.clone()).await;
    (
        checked(&server.plays(example).open(&secrets()).unwrap()).await.unwrap(),
        server.requests().concat(),
    )
}
