//! What protects against fraud: limits on outgoing calls, today's use of them, and bans of scanners. Since version 5.
//!
//! Every outgoing leg is charged to accounts: its trunk, and the agent or flow that asked for it. These are only the
//! values. `apply/call_limits.rs` decides by them, and `apply/metering.rs` counts.

mod destinations;
mod meter;

use std::collections::BTreeMap;
use std::fmt;
use std::net::IpAddr;
use std::sync::Arc;

use serde::{Deserialize, Serialize};
use tandem_codec::Format;

pub use self::destinations::knows_premium_numbers;
pub(crate) use self::destinations::{is_emergency, number_sent};
pub use self::meter::{Meter, day_ends};
use crate::directory::NumberPattern;
use crate::store::{LoadError, decode, unpack};
use crate::{AgentId, CallId, LegNumber, Millis};

/// Bytes of all encoded limits, which are stored as one value. More are refused.
pub const LIMITS_BYTES_MAX: usize = 64 << 10;

/// Bans at a time. One more replaces the ban that ends first.
pub const BANS_MAX: usize = 4_096;

/// Bans in one command. More are refused.
pub const NEW_BANS_MAX: usize = 64;

/// What kind of thing an account is for.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum Scope {
    /// A person.
    Agent,
    /// A flow, including those made for fax channels and services.
    Flow,
    /// A trunk.
    Trunk,
}

/// An agent, flow or trunk that outgoing calls are charged to.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Account {
    /// Its kind.
    pub scope: Scope,
    /// Its name. In [`Limits`], an empty one stands for all of the scope that have no entry.
    pub name: Arc<str>,
}

/// What one account may do.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Limit {
    /// Calls a day, answered or not.
    pub calls: Option<u32>,
    /// Answered minutes a day.
    pub minutes: Option<u32>,
    /// Numbers in other countries are refused.
    pub closes_international: bool,
    /// Premium-rate numbers are refused.
    pub closes_premium: bool,
    /// Further numbers that are refused.
    pub closed: Vec<NumberPattern>,
    /// Exceptions. Each opens only the closed ranges that it lies within.
    pub open: Vec<NumberPattern>,
    /// Numbers that are neither refused nor charged to any account, like emergency numbers.
    pub exempt: Vec<NumberPattern>,
}

/// All configured limits.
pub type Limits = BTreeMap<Account, Limit>;

/// Why a call is refused or ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Reason {
    /// Today's calls are used up.
    Calls,
    /// Today's minutes are used up.
    Minutes,
    /// The number is in another country, or is written so that it may be.
    International,
    /// The number has a country code, and our own is not configured.
    CountryUnknown,
    /// It is a premium-rate number.
    Premium,
    /// It is listed as closed.
    Listed,
}

/// A limit that stops a call.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Limited {
    /// Whose limit it is.
    pub account: Account,
    /// Which one.
    pub reason: Reason,
    /// The agent or flow that dialled a number which is closed for the trunk.
    pub dialled_by: Option<Account>,
}

/// What a scanner did last before it was banned.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Offence {
    /// It named a scanning tool as its user agent.
    ScanningTool,
    /// It tried to log in as phones that do not exist.
    UnknownUsers,
    /// It tried to log in as one phone again and again.
    PasswordGuessing,
    /// It called numbers that do not exist.
    UnknownNumbers,
    /// It sent other requests, or what is not SIP.
    Probing,
}

/// The ban of an IPv4 address or an IPv6 /64 network.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Ban {
    /// Why.
    pub offence: Offence,
    /// When it ends.
    pub until: Millis,
}

/// A change of limits or bans.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum FraudCommand {
    /// These limits apply from now on.
    SetLimits(Limits),
    /// For today, the account gets its daily amounts `raises` more times. Repeating it changes nothing.
    Raise { account: Account, raises: u32, by: AgentId },
    /// A command was rejected for this limit. Its node reports that, because a rejection changes nothing.
    Refused(Limited),
    /// Bans at most [`NEW_BANS_MAX`] sources.
    Ban { sources: Vec<(IpAddr, Offence)>, seconds: u32 },
    /// Ends a ban early.
    Lift(IpAddr),
}

/// The accounts of an outgoing leg.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Charge {
    pub(crate) accounts: Vec<Account>,
    /// It is answered, and its time runs on their meters.
    pub(crate) is_running: bool,
}

/// Names one stored value.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum Key {
    /// All limits.
    Limits,
    /// An account's meter.
    Meter(Account),
    /// A leg's accounts.
    Charge(CallId, LegNumber),
    /// A ban.
    Ban(IpAddr),
}

/// The replicated values.
#[derive(Clone, Debug, Default)]
pub(crate) struct Fraud {
    pub(crate) limits: Limits,
    pub(crate) meters: BTreeMap<Account, Meter>,
    pub(crate) charges: BTreeMap<(CallId, LegNumber), Charge>,
    pub(crate) bans: BTreeMap<IpAddr, Ban>,
}

impl Fraud {
    pub(crate) fn keys(&self) -> impl Iterator<Item = Key> {
        let limits = (!self.limits.is_empty()).then_some(Key::Limits);
        let meters = self.meters.keys().cloned().map(Key::Meter);
        let charges = self.charges.keys().map(|(call, leg)| Key::Charge(*call, *leg));
        meters.chain(charges).chain(self.bans.keys().copied().map(Key::Ban)).chain(limits)
    }

    pub(crate) fn stored(&self, format: Format, key: &Key) -> Option<Vec<u8>> {
        match key {
            Key::Limits => (!self.limits.is_empty()).then(|| format.encode(&self.limits)),
            Key::Meter(account) => self.meters.get(account).map(|value| format.encode(value)),
            Key::Charge(call, leg) => {
                self.charges.get(&(*call, *leg)).map(|value| format.encode(value))
            }
            Key::Ban(source) => self.bans.get(source).map(|value| format.encode(value)),
        }
    }

    pub(crate) fn load(
        &mut self,
        format: Format,
        key: &[u8],
        value: &[u8],
    ) -> Result<(), LoadError> {
        match unpack("key of a limit or ban", key)? {
            Key::Limits => self.limits = decode(format, "call limits", value)?,
            Key::Meter(account) => {
                self.meters.insert(account, decode(format, "meter", value)?);
            }
            Key::Charge(call, leg) => {
                drop(self.charges.insert((call, leg), decode(format, "charge", value)?));
            }
            Key::Ban(source) => drop(self.bans.insert(source, decode(format, "ban", value)?)),
        }
        Ok(())
    }
}

/// The size that [`LIMITS_BYTES_MAX`] applies to.
#[must_use]
pub fn encoded_bytes(limits: &Limits) -> usize {
    tandem_codec::canonical(limits).len()
}

impl Scope {
    /// The account of this name.
    #[must_use]
    pub fn account(self, name: &str) -> Account {
        Account { scope: self, name: name.into() }
    }
}

impl Reason {
    /// Whether it passes with the day, rather than being about the number.
    #[must_use]
    pub fn is_daily(self) -> bool {
        matches!(self, Self::Calls | Self::Minutes)
    }
}

impl fmt::Display for Account {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let scope = match self.scope {
            Scope::Agent => "agent",
            Scope::Flow => "flow",
            Scope::Trunk => "trunk",
        };
        write!(f, "{scope} {}", self.name)
    }
}

impl fmt::Display for Limited {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let account = &self.account;
        match self.reason {
            Reason::Calls => write!(f, "{account} has reached its daily limit of calls"),
            Reason::Minutes => write!(f, "{account} has reached its daily limit of minutes"),
            Reason::International => write!(f, "international numbers are closed for {account}"),
            Reason::CountryUnknown => write!(
                f,
                "international numbers are closed for {account}, and [numbering] has no country_code"
            ),
            Reason::Premium => write!(f, "premium-rate numbers are closed for {account}"),
            Reason::Listed => write!(f, "the number is closed for {account}"),
        }
    }
}
