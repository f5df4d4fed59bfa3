//! `tandem ctl end`: ends a call, whatever it is doing.
//!
//! Only asks: whether the one who asks may, the node decides.

use serde_json::Value;
use tandem_http::client::{ClientError, Server};
use tandem_protocol::frame::{ClientCommand, CommandFrame, OfCall};

/// Ends the call with this id.
///
/// # Errors
/// What stands in the way.
pub(super) async fn end(server: &Server, call: &str) -> Result<Value, ClientError> {
    let command = ClientCommand::EndCall(OfCall { call: call.to_owned() });
    let frame =
        CommandFrame { id: format!("{:032x}", rand::random::<u128>()), after: None, command };
    server.post("/api/v1/commands", &frame).await
}
