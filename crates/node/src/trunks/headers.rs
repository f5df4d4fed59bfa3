//! SIP headers that a trunk exchanges with the variables of a call: its `headers_in` and `headers_out`.
//!
//! A value that cannot pass is dropped whole, because half a customer number would be somebody else's. The log names the
//! header and the reason, never the value.

use std::collections::BTreeMap;

use tandem_center::flow::{FROM_HEADERS, secret};
use tandem_center::{CallId, Party};
use tandem_sip::b2bua::{user_to_user_text, user_to_user_value};
use tandem_sip::wire::{HeaderName, Request};

use super::Trunk;
use crate::node::Node;

/// Bytes of one value, as text.
const VALUE_BYTES_MAX: usize = 256;

impl Node {
    /// The variables that an incoming call begins with.
    pub(crate) fn variables_at_arrival(
        &self,
        invite: &Request,
        trunk: Option<&str>,
        caller: &Party,
    ) -> BTreeMap<String, String> {
        let mut variables = self.variables_of(invite, trunk.is_some(), caller);
        let trunk = trunk.and_then(|name| self.in_force().routes.trunk(name).cloned());
        let Some(trunk) = trunk else { return variables };
        let mut names = Vec::new();
        for (header, variable) in &trunk.headers_in {
            match read(invite, header) {
                Some(Ok(text)) => {
                    variables.insert(variable.clone(), text);
                    names.push(variable.as_str());
                }
                Some(Err(reason)) => tracing::warn!(
                    trunk = &*trunk.name, sip_call_id = invite.call_id(), %header,
                    "a header does not become a variable: {reason}"
                ),
                None => (),
            }
        }
        if !names.is_empty() {
            variables.insert(FROM_HEADERS.to_owned(), names.join(","));
        }
        variables
    }

    /// The headers that carry a call's variables to this trunk. An empty variable has none.
    pub(crate) fn headers_out(&self, call: CallId, trunk: &Trunk) -> Vec<(String, String)> {
        if trunk.headers_out.is_empty() {
            return Vec::new();
        }
        let known = self.replica.read_local(|machine| machine.center().call(call).cloned());
        let line = |(header, variable): (&String, &String)| {
            let text = known.as_ref()?.variables.get(variable).filter(|text| !text.is_empty())?;
            let value = write(header, text).inspect_err(|reason| {
                tracing::warn!(%call, trunk = &*trunk.name, %header, "a header is not sent: {reason}");
            });
            Some((header.clone(), value.ok()?))
        };
        trunk.headers_out.iter().filter_map(line).collect()
    }
}

/// The text of the first header of this name. None if there is none.
fn read(invite: &Request, header: &str) -> Option<Result<String, &'static str>> {
    let name = HeaderName::from_bytes(header.as_bytes());
    let value =
        if name == HeaderName::Other { invite.header_named(header) } else { invite.header(name) };
    let text = str::from_utf8(value?).ok().and_then(|value| {
        if name == HeaderName::UserToUser { user_to_user_text(value) } else { Some(value.into()) }
    });
    Some(text.ok_or("it is not text").and_then(|text| check(&text).map(|()| text)))
}

fn write(header: &str, text: &str) -> Result<String, &'static str> {
    check(text)?;
    if HeaderName::from_bytes(header.as_bytes()) != HeaderName::UserToUser {
        return Ok(text.to_owned());
    }
    user_to_user_value(text).ok_or("it is longer than 128 bytes")
}

fn check(text: &str) -> Result<(), &'static str> {
    // A token that came in would be decrypted for the flow's next web request.
    if secret::is_in(text) {
        Err("it holds secret input")
    } else if text.len() > VALUE_BYTES_MAX {
        Err("it is longer than 256 bytes")
    } else if text.contains(char::is_control) {
        Err("it has a line break or another control character")
    } else {
        Ok(())
    }
}
