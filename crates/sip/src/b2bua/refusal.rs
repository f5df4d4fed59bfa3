//! What a final response says beyond its status: the Q.850 cause, and the contacts of a redirect.
//!
//! Reads header values. What they mean for the call is decided elsewhere.

use std::cmp::Reverse;

use crate::wire::{NameAddr, Uri};

/// The cause in a value of the Reason header (RFC 3326), if its protocol is Q.850.
pub fn q850_cause(reason: &str) -> Option<u8> {
    // Every second piece is the inside of a quoted text, which may say anything.
    let unquoted: String = reason.replace("\\\"", "").split('"').step_by(2).collect();
    let mut parts = unquoted.split(';').map(str::trim);
    parts.next().filter(|protocol| protocol.eq_ignore_ascii_case("Q.850"))?;
    let mut params = parts.filter_map(|part| part.split_once('='));
    let (_, cause) = params.find(|(name, _)| name.trim().eq_ignore_ascii_case("cause"))?;
    cause.trim().parse().ok().filter(|cause| (1..=127).contains(cause))
}

/// The URIs in the Contact values of a 3xx, the highest `q` first (RFC 3261 §8.1.3.4). A contact
/// without `q` counts as 1, and equal ones keep their order. Expired contacts are left out (§8.3).
pub fn redirect_targets(contacts: &[String]) -> Vec<Uri> {
    let parsed = contacts.iter().filter_map(|contact| NameAddr::parse(contact.as_bytes()).ok());
    let mut valid: Vec<NameAddr> = parsed.filter(|to| to.param("expires") != Some("0")).collect();
    valid.sort_by_key(|contact| {
        let q = contact.param("q").and_then(|q| q.parse::<f32>().ok()).unwrap_or(1.0);
        Reverse((q.clamp(0.0, 1.0) * 1_000.0).round() as u16)
    });
    valid.iter().map(|contact| contact.uri().without_headers()).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_cause_is_read_however_it_is_spelled() {
        for (reason, cause) in [
            ("Q.850;cause=17", Some(17)),
            ("q.850 ; Cause = 034 ;text=\"No circuit\"", Some(34)),
            ("Q.850;text=\"not \\\";cause=1;\\\" this\";cause=21;location=LN", Some(21)),
            ("SIP;cause=17", None),
            ("Q.850;cause=0", None),
            ("Q.850;cause=486", None),
            ("Q.850", None),
            ("", None),
        ] {
            assert_eq!(q850_cause(reason), cause, "{reason}");
        }
    }

    #[test]
    fn contacts_are_ordered_by_q_8_1_3_4() {
        let contacts = [
            "<sip:d@h>;q=0.1",
            "<sip:b@h>;q=0.500",
            "<sip:gone@h>;expires=0",
            "no address",
            "<sip:c@h?Subject=x>;q=0.5",
            "sip:a@h",
        ];
        let targets = redirect_targets(&contacts.map(str::to_owned));
        let targets: Vec<&str> = targets.iter().map(Uri::as_str).collect();
        assert_eq!(targets, ["sip:a@h", "sip:b@h", "sip:c@h", "sip:d@h"]);
    }
}
