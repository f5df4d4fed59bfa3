//! The time of the clock as RTCP says it (RFC 3550 §4).

use std::time::Duration;

/// The seconds from the beginning of NTP's time to that of Unix' (RFC 5905 figure 4).
const NTP_EPOCH: u64 = 2_208_988_800;

/// NTP's time at a moment after 1970.
pub(super) fn ntp(since_1970: Duration) -> u64 {
    (NTP_EPOCH << 32).wrapping_add(fixed_point(since_1970))
}

/// Seconds with 32 bits after the point.
pub(super) fn fixed_point(duration: Duration) -> u64 {
    (duration.as_secs() << 32) | ((u64::from(duration.subsec_nanos()) << 32) / 1_000_000_000)
}
