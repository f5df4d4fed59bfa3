//! What a simulated customer does when called. The last digit of the number decides.

use std::time::Duration;

use super::people::Cast;

/// See the file.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Behaviour {
    Buys,
    Declines,
    WantsCallback,
    OptsOut,
    HangsUp,
    Mailbox,
    NoAnswer,
    Busy,
    Invalid,
}

impl Behaviour {
    /// The customers who also call in always answer, so that calling them back works.
    pub(super) fn of(cast: &Cast, number: &str) -> Self {
        match (number.chars().last(), cast.customer(number).is_some()) {
            (Some('0' | '1'), _) | (Some('4' | '7'), true) => Self::Buys,
            (Some('2'), _) | (Some('5' | '8'), true) => Self::Declines,
            (Some('3'), _) | (Some('6' | '9'), true) => Self::WantsCallback,
            (Some('4'), false) => Self::OptsOut,
            (Some('5'), false) => Self::HangsUp,
            (Some('6'), false) => Self::Mailbox,
            (Some('7'), false) => Self::NoAnswer,
            (Some('8'), false) => Self::Busy,
            _ => Self::Invalid,
        }
    }

    /// How long the phone rings before it is answered, if it is.
    pub(super) fn answers_after(self) -> Option<Duration> {
        let seconds = match self {
            Self::Buys | Self::OptsOut | Self::HangsUp => 2,
            Self::Declines => 4,
            Self::WantsCallback | Self::Mailbox => 6,
            Self::NoAnswer | Self::Busy | Self::Invalid => return None,
        };
        Some(Duration::from_secs(seconds))
    }

    /// The SIP status with which the network refuses the call, if it does.
    pub(super) fn refusal(self) -> Option<&'static str> {
        [(Self::Busy, "486 Busy Here"), (Self::Invalid, "404 Not Found")]
            .into_iter()
            .find_map(|(behaviour, status)| (behaviour == self).then_some(status))
    }

    /// The key that answers every spoken question.
    pub(super) fn key(self) -> Option<&'static str> {
        match self {
            Self::Buys => Some("1"),
            Self::Declines => Some("2"),
            Self::WantsCallback => Some("3"),
            Self::OptsOut => Some("9"),
            Self::HangsUp | Self::Mailbox | Self::NoAnswer | Self::Busy | Self::Invalid => None,
        }
    }

    /// The kind of result that an agent saves after such a call.
    pub(super) fn result_kind(self) -> &'static str {
        match self {
            Self::Buys => "sale",
            Self::Declines => "done",
            Self::WantsCallback => "callback",
            Self::OptsOut => "do-not-call",
            Self::HangsUp | Self::Mailbox | Self::NoAnswer | Self::Busy | Self::Invalid => "retry",
        }
    }
}

#[cfg(test)]
mod tests {
    use super::Behaviour::*;
    use super::*;

    #[test]
    fn the_last_digit_decides_but_the_callers_always_answer() {
        let cast = Cast::of(None);
        let found: Vec<_> = (0..10).map(|at| Behaviour::of(cast, &cast.lead(at).1)).collect();
        assert_eq!(
            found,
            [
                Buys,
                Buys,
                Declines,
                WantsCallback,
                OptsOut,
                HangsUp,
                Mailbox,
                NoAnswer,
                Busy,
                Invalid
            ]
        );
        assert_eq!(Behaviour::of(cast, "nobody"), Invalid);
        for who in cast.customers {
            let key = Behaviour::of(cast, who.number).key();
            assert!(matches!(key, Some("1" | "2" | "3")), "{}", who.number);
        }
    }
}
