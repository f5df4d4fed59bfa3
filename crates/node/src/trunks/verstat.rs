//! Whether the provider has verified the caller's number (STIR/SHAKEN): the `verstat` parameter of 3GPP TS 24.229.
//!
//! Anybody can write the parameter, so it counts only from a trunk. Tandem does not check signatures itself.

use std::collections::BTreeMap;

use tandem_center::Party;
use tandem_center::flow::CALLER_VERSTAT;
use tandem_sip::wire::{HeaderName, NameAddr, Request};

use crate::node::Node;

/// A national number has at least so many digits in common with its international form.
const NATIONAL_DIGITS_MIN: usize = 8;

impl Node {
    /// The variables that a call begins with.
    pub(crate) fn variables_of(
        &self,
        invite: &Request,
        is_from_trunk: bool,
        caller: &Party,
    ) -> BTreeMap<String, String> {
        let verdict = is_from_trunk.then(|| verdict(invite, &caller.number));
        verdict.flatten().map(|word| (CALLER_VERSTAT.into(), word.into())).into_iter().collect()
    }
}

/// The provider writes the asserted identity, while From may be as the caller wrote it.
fn verdict(invite: &Request, shown: &str) -> Option<&'static str> {
    let mut identities =
        invite.addresses(HeaderName::PAssertedIdentity).into_iter().chain([invite.from()]);
    let (value, identity) =
        identities.find_map(|identity| Some((parameter(&identity)?, identity)))?;
    Some(match value.as_str() {
        // Attestations B and C say where the call came from, but not whose the number is.
        "tn-validation-passed" | "tn-validation-passed-a" if has_number(&identity, shown) => {
            "passed"
        }
        failed if failed.starts_with("tn-validation-failed") => "failed",
        _ => "unverified",
    })
}

/// Providers put it into the user part, the URI or the header.
fn parameter(identity: &NameAddr) -> Option<String> {
    let uri = identity.uri().as_str().to_ascii_lowercase();
    let in_uri = uri.split([';', '@', '?']).find_map(|part| part.strip_prefix("verstat="));
    in_uri.or(identity.param("verstat")).map(str::to_ascii_lowercase)
}

fn has_number(identity: &NameAddr, shown: &str) -> bool {
    let digits = |text: &[u8]| -> Vec<u8> {
        let number = text.iter().copied().take_while(|byte| *byte != b';');
        number.filter(u8::is_ascii_digit).skip_while(|digit| *digit == b'0').collect()
    };
    let verified = digits(&identity.uri().user_unescaped().unwrap_or_default());
    let shown = digits(shown.as_bytes());
    shown.len() >= NATIONAL_DIGITS_MIN.min(verified.len()).max(1) && verified.ends_with(&shown)
}

#[cfg(test)]
mod tests {
    use tandem_sip::wire::Message;

    use super::*;

    #[test]
    fn only_a_full_attestation_of_the_number_that_is_shown_passes() {
        let (plain, passed) =
            ("<sip:+12025550101@p>", "<sip:+12025550101;verstat=TN-Validation-Passed@p>");
        for (from, asserted, expected) in [
            (plain, plain, None),
            ("\";verstat=TN-Validation-Passed\" <sip:+12025550101@p>", plain, None),
            (passed, plain, Some("passed")),
            (plain, "<tel:+12025550101;verstat=TN-Validation-Passed>", Some("passed")),
            (plain, "<sip:+12025550101@p>;verstat=tn-validation-passed-a", Some("passed")),
            (plain, "<sip:+12025550101@p;verstat=TN-Validation-Passed-C>", Some("unverified")),
            (plain, "<tel:+12025550199;verstat=TN-Validation-Passed>", Some("unverified")),
            (passed, "<tel:+12025550101;verstat=No-TN-Validation>", Some("unverified")),
            (passed, "<tel:+12025550101;verstat=TN-Validation-Failed>", Some("failed")),
        ] {
            let text = format!(
                "INVITE sip:1@x SIP/2.0\r\nVia: SIP/2.0/UDP p;branch=z9hG4bK1\r\nFrom: {from};tag=a\r\n\
                 To: <sip:1@x>\r\nP-Asserted-Identity: {asserted}\r\nCall-ID: c\r\nCSeq: 1 INVITE\r\n\r\n"
            );
            let invite = Message::parse(text.as_bytes()).unwrap().into_request().unwrap();
            assert_eq!(verdict(&invite, "2025550101"), expected, "{from} {asserted}");
        }
    }
}
