//! The webhook events of the person's calls, conversations and orders.

use serde_json::json;

use crate::support::person::Person;
use crate::webhooks::logged;

pub(super) fn has_webhook_events(admin: &Person) {
    let of = |kind: &str, field| logged(admin, &format!("type={kind}"), field);
    assert_eq!(of("call.answered", "/data/variables"), json!([{ "who": "0305551601" }]));
    assert_eq!(of("call.wrapped_up", "/data/note"), json!(["has eczema"]));
    assert_eq!(of("call.voicemail_left", "/data/from"), json!(["+49305551601"]));
    assert_eq!(of("recording.ended", "/data/call"), of("call.ended", "/data/call"));
    assert_eq!(of("conversation.*", "/type")[0], "conversation.opened");
    assert_eq!(of("conversation.message", "/data/by"), json!(["customer", "agent"]));
    assert_eq!(of("order.opened", "/data/order"), json!([1001, 1003]));
    assert_eq!(of("order.updated", "/data/action")[0], "note");
    assert_eq!(logged(admin, "item=order:1002", "/type"), json!([]), "it is confidential");
}
