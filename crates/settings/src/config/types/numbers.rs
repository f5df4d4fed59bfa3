//! The configuration's integers, each with its limits and its unit.

use std::borrow::Cow;

use schemars::{JsonSchema, Schema, SchemaGenerator, json_schema};
use serde::{Deserialize, Serialize};

use super::ValueError;

/// Declares an integer with its limits and unit as a type.
macro_rules! bounded {
    ($(#[$doc:meta])* $name:ident: $of:ty, $low:literal..=$high:literal, $unit:literal) => {
        $(#[$doc])*
        #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Deserialize, Serialize)]
        #[serde(try_from = "i64", into = "i64")]
        pub struct $name($of);

        impl $name {
            /// The value, checked when this is compiled.
            #[must_use]
            pub const fn of<const VALUE: i64>() -> Self {
                const { assert!(VALUE >= $low && VALUE <= $high) };
                Self(VALUE as $of)
            }

            /// The value in its unit.
            #[must_use]
            pub const fn get(self) -> $of {
                self.0
            }
        }

        impl TryFrom<i64> for $name {
            type Error = ValueError;

            fn try_from(value: i64) -> Result<Self, ValueError> {
                let outside =
                    ValueError::OutOfRange { value, low: $low, high: $high, unit: $unit };
                if !($low..=$high).contains(&value) {
                    return Err(outside);
                }
                <$of>::try_from(value).map(Self).map_err(|_| outside)
            }
        }

        impl From<$name> for i64 {
            fn from(value: $name) -> Self {
                Self::try_from(value.0).expect("the limits of every bounded number fit an i64")
            }
        }

        impl JsonSchema for $name {
            fn inline_schema() -> bool {
                true
            }

            fn schema_name() -> Cow<'static, str> {
                stringify!($name).into()
            }

            fn json_schema(_: &mut SchemaGenerator) -> Schema {
                json_schema!({
                    "type": "integer", "minimum": $low, "maximum": $high, "x-unit": $unit.trim()
                })
            }
        }
    };
}

bounded!(
    /// The number of a node in its cluster; also the upper byte of every call's identifier.
    NodeNumber: u8, 1..=255, "");
bounded!(
    /// Seconds that a node which shuts down waits for its calls.
    DrainSeconds: u32, 0..=86_400, " seconds");
bounded!(
    /// RFC 4028 §4: a session interval is at least 90 s.
    SessionSeconds: u32, 90..=86_400, " seconds");
bounded!(
    /// Megabytes of memory for SIP traces.
    TraceMegabytes: u32, 0..=1_024, " MB");
bounded!(
    /// Seconds for which a registration holds.
    RegisterSeconds: u32, 30..=86_400, " seconds");
bounded!(
    /// How long a scanner is banned.
    BanMinutes: u32, 1..=43_200, " minutes");
bounded!(
    /// Calls or minutes a day.
    DailyAmount: u32, 0..=100_000_000, "");
bounded!(
    /// Seconds for which a token of the API holds.
    TokenSeconds: u32, 60..=86_400, " seconds");
bounded!(
    /// Wrong passwords in a row before a name is locked.
    LoginFailures: u32, 3..=1_000, " failures");
bounded!(
    /// Seconds for which a name is locked.
    LockSeconds: u32, 1..=86_400, " seconds");
bounded!(
    /// Seconds for which a vanished client keeps its session.
    GraceSeconds: u32, 1..=3_600, " seconds");
bounded!(
    /// Clients connected to one node.
    SessionsMax: u32, 1..=100_000, " sessions");
bounded!(
    /// A UDP port for audio; pairs are even (RTP) and odd (RTCP).
    RtpPort: u16, 1_024..=65_535, "");
bounded!(
    /// Threads that move packets.
    MediaThreads: u16, 1..=64, " threads");
bounded!(
    /// Threads that recognise speech.
    SpeechThreads: u16, 1..=64, " threads");
bounded!(
    /// How late something may be, in milliseconds.
    DelayMs: u64, 50..=10_000, " ms");

impl DelayMs {
    /// The delay as a duration.
    #[must_use]
    pub const fn duration(self) -> std::time::Duration {
        std::time::Duration::from_millis(self.0)
    }
}

bounded!(
    /// Milliseconds of one Raft tick.
    TickMs: u64, 5..=1_000, " ms");
bounded!(
    /// Ticks without a leader before an election.
    ElectionTicks: u32, 4..=100, " ticks");
bounded!(
    /// Entries of the log between two snapshots.
    SnapshotEntries: u64, 100..=10_000_000, " entries");
bounded!(
    /// Milliseconds for which the kernel keeps a service address that is not renewed.
    AddressLifetimeMs: u32, 1_000..=60_000, " ms");
bounded!(
    /// Seconds that a web service may take to answer.
    AnswerSeconds: u32, 1..=60, " seconds");
bounded!(
    /// Milliseconds between two heartbeats of the holder of a shared directory.
    HeartbeatMs: u64, 20..=10_000, " ms");
bounded!(
    /// Milliseconds for which the holder of a shared directory goes on without a heartbeat.
    LeaseMs: u64, 200..=120_000, " ms");
bounded!(
    /// Milliseconds of silence after which a shared directory is taken over.
    TakeoverMs: u64, 700..=300_000, " ms");
bounded!(
    /// Milliseconds that a fencing command may take.
    FenceTimeoutMs: u64, 100..=300_000, " ms");
bounded!(
    /// Calls of one node at a time.
    CallsMax: u32, 1..=200_000, " calls");
bounded!(
    /// Megabytes of disk.
    Megabytes: u64, 0..=100_000_000, " MB");
bounded!(
    /// Megabytes of records. Not 0, which people write for no limit.
    RecordsMegabytes: u64, 1..=100_000_000, " MB");
bounded!(
    /// A time for a work order, in what its type counts.
    Count: u16, 0..=1_000, "");
bounded!(
    /// Days for which something is kept.
    KeepDays: u32, 1..=36_500, " days");
bounded!(
    /// Seconds between two looks at the files of flows.
    ReloadSeconds: u32, 1..=3_600, " seconds");
bounded!(
    /// Seconds for which an offer rings.
    RingSeconds: u32, 3..=300, " seconds");
bounded!(
    /// Seconds of wrap-up; 0 is none.
    WrapUpSeconds: u32, 0..=3_600, " seconds");

impl Default for WrapUpSeconds {
    fn default() -> Self {
        Self::of::<0>()
    }
}

bounded!(
    /// Seconds for which a disposition is waited for.
    DispositionSeconds: u32, 10..=3_600, " seconds");
bounded!(
    /// Seconds for which a caller waits; 0 is without limit.
    WaitSeconds: u32, 0..=86_400, " seconds");
bounded!(
    /// Minutes until something is tried again, or given up: a day at most.
    WaitMinutes: u32, 1..=1_440, " minutes");
bounded!(
    /// How often somebody is called in vain.
    CallBackTries: u8, 1..=20, "");
bounded!(
    /// Calls for one fax that fail in a row.
    FaxAttempts: u32, 1..=20, "");
bounded!(
    /// Seconds between two calls for one fax.
    FaxRetrySeconds: u32, 1..=3_600, " seconds");
bounded!(
    /// Faxes that are sent at once.
    FaxCallsMax: u32, 1..=100, " calls");
bounded!(
    /// Calls that wait in one queue.
    LengthMax: u32, 1..=100_000, " calls");
bounded!(
    /// A place in line: a higher number is served first.
    Priority: u8, 0..=255, "");
bounded!(
    /// What keeps an agent behind others.
    Penalty: u8, 0..=255, "");

impl Default for Penalty {
    fn default() -> Self {
        Self::of::<0>()
    }
}

bounded!(
    /// A share among others.
    Weight: u16, 1..=1_000, "");
bounded!(
    /// So many in a hundred.
    Share: u8, 1..=99, " percent");
bounded!(
    /// How well somebody knows something.
    Level: u8, 1..=100, "");
bounded!(
    /// A SIP status that refuses a call (RFC 3261 §21.4 to §21.6).
    RefuseStatus: u16, 400..=699, "");
bounded!(
    /// A trunk's place among those of its prefix: the lowest is tried first.
    TrunkPriority: u8, 0..=255, "");
bounded!(
    /// Characters that are taken off the front of a number.
    StripCount: u8, 0..=32, "");
bounded!(
    /// Calls of a trunk at a time.
    TrunkCallsMax: u32, 1..=100_000, " calls");
bounded!(
    /// New calls a second.
    CallsPerSecond: u32, 1..=10_000, " calls a second");
bounded!(
    /// Seconds in which something is to be heard. Timer B of RFC 3261 ends at 32.
    ResponseSeconds: u32, 1..=32, " seconds");
bounded!(
    /// Seconds between two questions to a trunk.
    ProbeSeconds: u32, 1..=3_600, " seconds");
bounded!(
    /// Questions without an answer.
    ProbeMisses: u32, 1..=100, "");
bounded!(
    /// Seconds for which a registration with a provider is asked for.
    AccountSeconds: u32, 60..=86_400, " seconds");
bounded!(
    /// Milliseconds in which a program says what is next for a call.
    PatienceMs: u32, 100..=60_000, " ms");
bounded!(
    /// Calls that a program has at a time.
    ServiceCallsMax: u32, 1..=100_000, " calls");
bounded!(
    /// Numbered agents in one range.
    AgentCount: u32, 1..=10_000, " agents");
bounded!(
    /// Digits of the number in a numbered agent's name.
    Digits: u8, 1..=6, " digits");

bounded!(
    /// Digits of a telephone number within its country.
    NationalDigits: u8, 5..=14, " digits");
