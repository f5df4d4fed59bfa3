//! The routes of emergency numbers, and the latest calls to them. Since version 6.
//!
//! Which digits mean which number is worked out from the configuration before the log, so those tables can change
//! without a new version. `apply/emergency.rs` routes by the result.

use std::collections::{BTreeMap, VecDeque};
use std::sync::Arc;

use serde::{Deserialize, Serialize};

use crate::directory::Outside;
use crate::record::Ended;
use crate::{AgentId, CallId, Cdr, Index, Millis};

/// Bytes of all encoded routes, which are stored as one value. More are refused.
pub const ROUTES_BYTES_MAX: usize = 64 << 10;

/// Calls that are remembered for the alarm. One more replaces the oldest.
const CALLS_MAX: usize = 32;

/// Local calls whose ids are remembered, so that a repeated report writes no second record. A node sends one report at a time.
pub(crate) const RECORDED_MAX: usize = 256;

/// The first format version that takes a [`LocalCallReport`].
pub const RECORDS_LOCAL_CALLS: u8 = 7;

/// For how long after an emergency call a call back rings the phone that dialled, in seconds.
pub const CALL_BACK_SECONDS: u32 = 3_600;

/// The variable that a node sets for a trunk's INVITE with `Priority: psap-callback` (RFC 7090).
pub const PSAP_CALLBACK: &str = "psap_callback";

/// The numbers that emergency calls show, by which the service knows the address.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct CallerIds {
    /// By the name of a shared phone, or of the person whose own phone it is.
    pub phones: BTreeMap<AgentId, Arc<str>>,
    /// By site, for phones without one.
    pub sites: BTreeMap<Arc<str>, Arc<str>>,
}

/// [`Outside`] is a released type, so an emergency call has this and its caller in place of a trunk's prefix.
const MARK: &str = "emergency call by ";

/// The routes by what is dialled: each number as it is, and after a trunk's prefix.
pub type Routes = BTreeMap<Arc<str>, EmergencyRoute>;

/// How an emergency number is reached.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct EmergencyRoute {
    /// The number without any prefix.
    pub number: Arc<str>,
    /// The trunks, each with the number that it is sent.
    pub trunks: Vec<(Arc<str>, Arc<str>)>,
}

/// Somebody has dialled an emergency number, whether or not the call got through.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct EmergencyCall {
    /// The command that dialled it. A local call had none, and has its id here.
    pub index: Index,
    /// When.
    pub at: Millis,
    /// In which call.
    pub call: CallId,
    /// The agent, or a shared phone at which nobody is signed in.
    pub by: AgentId,
    /// The shared phone at which the agent sits.
    pub phone: Option<AgentId>,
    /// The number without any prefix.
    pub number: Arc<str>,
    /// The number that it showed, if a call to it is a call back. Since version 7.
    #[serde(default, skip_serializing_if = "Option::is_none", with = "tandem_codec::added")]
    pub call_back_number: Option<Arc<str>>,
}

/// An emergency call that a node connected by itself, because it could not commit it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct LocalCallReport {
    /// Who dialled which number.
    pub dialled: EmergencyCall,
    /// Its record and timeline, once it has ended.
    pub end: Option<(Cdr, Ended)>,
}

/// The replicated value.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Emergency {
    /// The routes in force.
    pub routes: Routes,
    /// The latest calls, oldest first.
    pub calls: VecDeque<EmergencyCall>,
    /// The latest local calls that have their record, oldest first. Since version 7.
    #[serde(default, skip_serializing_if = "VecDeque::is_empty")]
    pub(crate) recorded: VecDeque<CallId>,
}

impl Emergency {
    /// Remembers a call for the alarm.
    pub(crate) fn note(&mut self, call: EmergencyCall) {
        if self.calls.len() >= CALLS_MAX {
            self.calls.pop_front();
        }
        self.calls.push_back(call);
    }
}

/// The size that [`ROUTES_BYTES_MAX`] applies to.
#[must_use]
pub fn encoded_bytes(routes: &Routes) -> usize {
    tandem_codec::canonical(routes).len()
}

impl Outside {
    pub(crate) fn emergency(by: &AgentId, dialled: &str) -> Self {
        Self { prefix: format!("{MARK}{by}").into(), number: dialled.into() }
    }

    /// The agent or phone that dialled, if this is an emergency call.
    pub(crate) fn emergency_caller(&self) -> Option<AgentId> {
        AgentId::parse(self.prefix.strip_prefix(MARK)?).ok()
    }
}
