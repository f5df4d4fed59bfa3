//! SIP headers that a trunk exchanges with the variables of a call: its `headers_in` and `headers_out`. They come in
//! an INVITE or a REFER.
//!
//! A value that cannot pass is dropped whole, because half a customer number would be somebody else's. The log names the
//! header and the reason, never the value.

use std::collections::BTreeMap;
use std::sync::Arc;

use tandem_center::emergency::PSAP_CALLBACK;
use tandem_center::flow::{FROM_HEADERS, secret};
use tandem_center::{Call, CallId, Party};
use tandem_sip::b2bua::{user_to_user_text, user_to_user_value};
use tandem_sip::leg::Refer;
use tandem_sip::wire::{HeaderName, Request};

use super::Trunk;
use crate::node::Node;

/// Bytes of one value, as text.
const VALUE_BYTES_MAX: usize = 256;

impl Node {
    /// The variables that an incoming call begins with. `trunk` lists its source, while `is_trunks` also holds for the server
    /// of a trunk that lists none.
    pub(crate) fn variables_at_arrival(
        &self,
        invite: &Request,
        trunk: Option<&str>,
        is_trunks: bool,
        caller: &Party,
    ) -> BTreeMap<String, String> {
        let mut variables = self.variables_of(invite, trunk.is_some(), caller);
        // An emergency service says that it calls back (RFC 7090).
        let priority = invite.header(HeaderName::Priority).unwrap_or_default();
        if is_trunks && priority.eq_ignore_ascii_case(b"psap-callback") && self.version() >= 7 {
            variables.insert(PSAP_CALLBACK.to_owned(), "true".to_owned());
        }
        let trunk = trunk.and_then(|name| self.in_force().routes.trunk(name).cloned());
        let Some(trunk) = trunk else { return variables };
        let headers = invite.headers().map(|(_, name, value)| (name, value));
        let read = read_variables(&[&trunk], &Vec::from_iter(headers), "", invite.call_id());
        variables.extend(read);
        variables
    }

    /// The variables that a REFER sets in this call. A trunk has its own `headers_in`, and an agent's phone those of all trunks.
    pub(crate) fn variables_of_refer(
        &self,
        call: &Call,
        trunk: Option<&Trunk>,
        (refer, sip_call_id): (&Refer, &str),
    ) -> BTreeMap<String, String> {
        let in_force = self.in_force();
        let all = || Vec::from_iter(in_force.routes.trunks().map(Arc::as_ref));
        let trunks = trunk.map_or_else(all, |trunk| vec![trunk]);
        let headers = refer.headers.iter().map(|(name, value)| (name.as_str(), value.as_slice()));
        let marked = call.variables.get(FROM_HEADERS).unwrap_or_default();
        read_variables(&trunks, &Vec::from_iter(headers), marked, sip_call_id)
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

/// The variables that these trunks' `headers_in` make of a request's headers. They join those that are `marked` already in
/// [`FROM_HEADERS`].
fn read_variables(
    trunks: &[&Trunk],
    headers: &[(&str, &[u8])],
    marked: &str,
    sip_call_id: &str,
) -> BTreeMap<String, String> {
    let mut variables = BTreeMap::new();
    let mut names = Vec::from_iter(marked.split_terminator(','));
    for trunk in trunks {
        for (header, variable) in &trunk.headers_in {
            match read(headers, header) {
                Some(Ok(text)) => {
                    variables.insert(variable.clone(), text);
                    if !names.contains(&variable.as_str()) {
                        names.push(variable);
                    }
                }
                Some(Err(reason)) => tracing::warn!(
                    trunk = &*trunk.name, sip_call_id, %header,
                    "a header does not become a variable: {reason}"
                ),
                None => (),
            }
        }
    }
    if !variables.is_empty() {
        variables.insert(FROM_HEADERS.to_owned(), names.join(","));
    }
    variables
}

/// The first header of a REFER with this name, if it can be passed on as it came.
pub(crate) fn header_of_refer(refer: &Refer, header: &str) -> Option<(String, String)> {
    let (_, value) = refer.headers.iter().find(|(name, _)| is_same_header(name, header))?;
    let text = str::from_utf8(value).ok().filter(|text| check(text).is_ok())?;
    Some((header.to_owned(), text.to_owned()))
}

/// Known headers may have a compact name.
fn is_same_header(one: &str, other: &str) -> bool {
    let known = HeaderName::from_bytes(one.as_bytes());
    one.eq_ignore_ascii_case(other)
        || known != HeaderName::Other && known == HeaderName::from_bytes(other.as_bytes())
}

/// The text of the first header of this name. None if there is none.
fn read(headers: &[(&str, &[u8])], header: &str) -> Option<Result<String, &'static str>> {
    let name = HeaderName::from_bytes(header.as_bytes());
    let value =
        headers.iter().find(|(its, _)| is_same_header(its, header)).map(|(_, value)| *value);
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
