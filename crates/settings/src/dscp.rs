//! The mark by which routers give a socket's packets priority (DSCP, RFC 2474).

use std::borrow::Cow;
use std::io;
use std::os::fd::AsFd;
use std::sync::Once;

use schemars::{JsonSchema, Schema, SchemaGenerator, json_schema};
use serde::{Deserialize, Serialize};
use socket2::{Domain, SockRef};

use crate::config::types::ValueError;

/// A code point. 0 is the mark of ordinary traffic.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Deserialize, Serialize)]
#[serde(try_from = "i64")]
pub struct Dscp(u8);

impl Dscp {
    /// Expedited Forwarding, for audio (RFC 4594).
    pub const EF: Self = Self(46);
    /// Class Selector 3, which most telephone networks use for signalling.
    pub const CS3: Self = Self(24);

    /// Marks what this socket sends. Connections that a listener accepts inherit its mark. A system that refuses is
    /// logged once, and the socket works without a mark.
    pub fn mark(self, socket: &impl AsFd) {
        static WARNED: Once = Once::new();
        if self.0 != 0
            && let Err(error) = self.set(&SockRef::from(socket))
        {
            WARNED.call_once(|| tracing::warn!(%error, "packets cannot be marked: set dscp = 0"));
        }
    }

    fn set(self, socket: &SockRef<'_>) -> io::Result<()> {
        // The two lowest bits of the field are for ECN.
        let field = u32::from(self.0) << 2;
        if socket.domain()? == Domain::IPV6 {
            socket.set_tclass_v6(field)?;
        }
        // An IPv6 socket may have IPv4 peers too.
        socket.set_tos_v4(field)
    }
}

impl JsonSchema for Dscp {
    fn inline_schema() -> bool {
        true
    }

    fn schema_name() -> Cow<'static, str> {
        "Dscp".into()
    }

    fn json_schema(_: &mut SchemaGenerator) -> Schema {
        json_schema!({ "type": "integer", "minimum": 0, "maximum": 63, "x-unit": "" })
    }
}

impl TryFrom<i64> for Dscp {
    type Error = ValueError;

    fn try_from(value: i64) -> Result<Self, ValueError> {
        let point = u8::try_from(value).ok().filter(|point| *point <= 63);
        point.map(Self).ok_or(ValueError::OutOfRange { value, low: 0, high: 63, unit: "" })
    }
}
