//! `tandem ctl trace`: the SIP messages of one call, and what may be missing.

use jiff::Timestamp;
use serde_json::Value;
use tandem_center::CallId;
use tandem_http::client::Server;
use tandem_node::diagnostics::trace::{SipDirection, SipTrace, TracedMessage};

pub(super) async fn ask(server: &Server, call: &str) -> anyhow::Result<Value> {
    Ok(server.get(&format!("/api/v1/calls/{}/sip-trace", CallId::parse(call)?)).await?)
}

pub(super) fn show(trace: &SipTrace) -> Vec<String> {
    let mut lines = Vec::new();
    for TracedMessage { at_us, node, direction, transport, local, remote, text } in &trace.messages
    {
        let at = Timestamp::from_microsecond(at_us.cast_signed()).unwrap_or_default();
        let (from, to) = match direction {
            SipDirection::In => (remote, local),
            SipDirection::Out => (local, remote),
        };
        lines.push(format!("--- {at:.3} node {node} {transport} {from} -> {to}"));
        lines.extend(text.trim_end().lines().chain([""]).map(str::to_owned));
    }
    lines.push(format!("{} messages", trace.messages.len()));
    if trace.omitted > 0 {
        lines.push(format!("{} more in the middle are left out", trace.omitted));
    }
    for node in &trace.unreachable_nodes {
        lines.push(format!("node {node} does not answer, so messages may be missing"));
    }
    for node in &trace.expired_nodes {
        lines.push(format!(
            "node {node} has no traces from when the call began, so messages may be missing"
        ));
    }
    lines
}
