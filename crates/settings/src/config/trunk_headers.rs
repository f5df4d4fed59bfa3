//! The extra SIP headers of a trunk. Refuses a header that would be left out of the INVITE, or would
//! appear in it twice.

use std::borrow::Cow;

use schemars::{JsonSchema, Schema, SchemaGenerator, json_schema};
use serde::{Deserialize, Serialize};
use tandem_center::diagnostic::Diagnostic;
use tandem_sip::leg::{HeaderError, check_header};

use super::messages;
use super::trunk::{Forwarded, Trunk};

/// Headers of a trunk, and bytes of each. An INVITE should fit one datagram (RFC 3261 §18.1.1).
const HEADERS_MAX: usize = 8;
const HEADER_BYTES_MAX: usize = 256;

/// A header line: `Name: value`.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize, Serialize)]
#[serde(try_from = "String")]
pub struct Header(String);

impl Header {
    /// What stands before the colon.
    #[must_use]
    pub fn name(&self) -> &str {
        self.0.split_once(':').unwrap_or_default().0.trim_matches(' ')
    }

    /// What follows the colon.
    #[must_use]
    pub fn value(&self) -> &str {
        self.0.split_once(':').unwrap_or_default().1.trim_matches(' ')
    }
}

impl TryFrom<String> for Header {
    type Error = String;

    fn try_from(line: String) -> Result<Self, String> {
        let header = Self(line);
        let (name, value) = (header.name(), header.value());
        let why = if value.is_empty() {
            "write it as \"Name: value\"".to_owned()
        } else if header.0.len() > HEADER_BYTES_MAX {
            format!("it is longer than {HEADER_BYTES_MAX} bytes")
        } else if let Err(error) = check_header(name, value) {
            error.to_string()
        } else if name.eq_ignore_ascii_case("User-Agent") {
            HeaderError::Reserved.to_string()
        } else {
            return Ok(header);
        };
        Err(format!("invalid header {:?}: {why}", header.0))
    }
}

impl JsonSchema for Header {
    fn inline_schema() -> bool {
        true
    }

    fn schema_name() -> Cow<'static, str> {
        "Header".into()
    }

    fn json_schema(_: &mut SchemaGenerator) -> Schema {
        json_schema!({ "type": "string", "maxLength": HEADER_BYTES_MAX })
    }
}

impl Trunk {
    /// What is wrong with its headers as a whole.
    pub(super) fn header_problem(&self) -> Option<Diagnostic> {
        if self.headers.len() > HEADERS_MAX {
            return Some(messages::trunk_headers_too_many(HEADERS_MAX));
        }
        let forwarding = match self.forwarded {
            Forwarded::Unsaid => None,
            Forwarded::Diversion => Some("Diversion"),
            Forwarded::HistoryInfo => Some("History-Info"),
        };
        let identity = self.identity.header();
        let privacy = identity.map(|_| "Privacy");
        let written = [("identity", identity), ("identity", privacy), ("forwarded", forwarding)];
        written.into_iter().find_map(|(key, name)| {
            let name = name?;
            let is_twice = self.headers.iter().any(|of| of.name().eq_ignore_ascii_case(name));
            is_twice.then(|| messages::trunk_header_twice(key, name))
        })
    }
}

#[cfg(test)]
mod tests {
    use std::path::Path;

    use crate::config::Config;

    fn parse(keys: &str) -> Result<Config, String> {
        let text = format!("[[trunk]]\nname = \"ims\"\naddress = \"sip:192.0.2.1\"\n{keys}\n");
        Config::parse(&text, Path::new("test.toml")).map_err(|error| error.to_string())
    }

    #[test]
    fn a_header_is_split_at_its_first_colon() {
        let config = parse("headers = [\"P-Charge-Info :  <sip:1@ims.example>\"]").unwrap();
        let header = &config.trunk[0].headers[0];
        assert_eq!((header.name(), header.value()), ("P-Charge-Info", "<sip:1@ims.example>"));
    }

    #[test]
    fn a_header_that_would_not_be_sent_as_written_is_refused_with_the_reason() {
        let long = format!("X-A: {}", "a".repeat(252));
        let many = ["X-A: 1"; 9].join("\", \"");
        for (header, more, why) in [
            ("X-A", "", "write it as"),
            ("X-A: ", "", "write it as"),
            (": 1", "", "a header name has only"),
            ("X A: 1", "", "a header name has only"),
            ("X-A: 1\\r\\nVia: x", "", "no line breaks"),
            ("X-A: 1\\n", "", "no line breaks"),
            ("contact: <sip:a@b>", "", "writes this header itself"),
            ("f: <sip:a@b>", "", "writes this header itself"),
            ("User-Agent: other", "", "writes this header itself"),
            (&long, "", "longer than 256 bytes"),
            (&many, "", "at most 8 extra headers"),
            ("privacy: none", "identity = \"asserted\"", "`identity` already writes Privacy"),
            ("Diversion: <sip:a@b>", "forwarded = \"diversion\"", "`forwarded` already writes"),
        ] {
            let error = parse(&format!("headers = [\"{header}\"]\n{more}")).unwrap_err();
            assert!(error.contains(why) && error.contains("test.toml:4"), "{header}: {error}");
        }
    }
}
