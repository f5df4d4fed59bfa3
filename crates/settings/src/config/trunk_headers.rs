//! The extra SIP headers of a trunk, and those that it exchanges with variables. Refuses a header that would be left out
//! of the INVITE, or would appear in it twice.

use std::borrow::Cow;
use std::collections::{BTreeMap, BTreeSet};

use schemars::{JsonSchema, Schema, SchemaGenerator, json_schema};
use serde::de::Error as _;
use serde::{Deserialize, Deserializer, Serialize};
use tandem_center::diagnostic::Diagnostic;
use tandem_center::flow::{is_built_in, is_variable_name};
use tandem_sip::leg::{HeaderError, check_header};

use super::messages;
use super::trunk::{Forwarded, Trunk};

/// Headers of a trunk, and bytes of each. An INVITE should fit one datagram (RFC 3261 §18.1.1).
const HEADERS_MAX: usize = 8;
const HEADER_BYTES_MAX: usize = 256;
const NAME_BYTES_MAX: usize = 64;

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

/// Header names, each with its variable.
type Table = BTreeMap<String, String>;

pub(super) fn headers_in<'de, D: Deserializer<'de>>(from: D) -> Result<Table, D::Error> {
    table(from, |header, variable| {
        if check_header(header, "") == Err(HeaderError::Name) {
            Some(HeaderError::Name.to_string())
        } else if is_among(header, &["Authorization", "Proxy-Authorization"]) {
            Some("it holds credentials".to_owned())
        } else {
            is_built_in(variable).then(|| format!("Tandem sets the variable {variable} itself"))
        }
    })
}

pub(super) fn headers_out<'de, D: Deserializer<'de>>(from: D) -> Result<Table, D::Error> {
    table(from, |header, _| {
        let own = is_among(header, &["User-Agent", "Replaces"]).then_some(HeaderError::Reserved);
        check_header(header, "").err().or(own).map(|error| error.to_string())
    })
}

fn table<'de, D: Deserializer<'de>>(
    from: D,
    problem: impl Fn(&str, &str) -> Option<String>,
) -> Result<Table, D::Error> {
    let table = Table::deserialize(from)?;
    if table.len() > HEADERS_MAX {
        return Err(D::Error::custom(format!("at most {HEADERS_MAX} headers can be listed")));
    }
    let mut seen = BTreeSet::new();
    for (header, variable) in &table {
        let why = if header.len() > NAME_BYTES_MAX {
            Some(format!("its name is longer than {NAME_BYTES_MAX} bytes"))
        } else if !seen.insert(header.to_ascii_lowercase()) {
            Some("it is listed twice".to_owned())
        } else if is_variable_name(variable) {
            problem(header, variable)
        } else {
            Some(format!("{variable:?} is not a variable: use small letters, digits and _"))
        };
        if let Some(why) = why {
            return Err(D::Error::custom(format!("invalid header {header:?}: {why}")));
        }
    }
    Ok(table)
}

fn is_among(header: &str, names: &[&str]) -> bool {
    names.iter().any(|name| name.eq_ignore_ascii_case(header))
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
        let fixed: Vec<&str> = self.headers.iter().map(Header::name).collect();
        let variable: Vec<&str> = self.headers_out.keys().map(String::as_str).collect();
        let twice = written.into_iter().find_map(|(key, name)| {
            let name = name?;
            (is_among(name, &fixed) || is_among(name, &variable)).then_some((key, name))
        });
        let in_both = || Some(("headers_out", *fixed.iter().find(|of| is_among(of, &variable))?));
        twice.or_else(in_both).map(|(key, name)| messages::trunk_header_twice(key, name))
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
