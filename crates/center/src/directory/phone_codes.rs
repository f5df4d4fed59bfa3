//! The codes that agents dial at a desk phone. A number of the centre comes before a code with the same digits.

use super::{Directory, Route};
use crate::AgentId;

/// The flow in the record of a call that only dialled a code.
pub const PHONE_CODE_FLOW: &str = "built-in:phone-code";

/// What a code asks for.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum PhoneCode {
    /// `*45`: sign in if need be, and become ready.
    Ready,
    /// `*46`.
    Pause,
    /// `*47`.
    SignOut,
    /// `*8`: take a call that rings for a colleague. `**` and an extension: for that one.
    PickUp(Option<AgentId>),
    /// `*85`: take the parked call in the lowest slot. With one or two more digits: in that slot.
    Unpark(Option<u16>),
    /// `*97`.
    Voicemail,
}

impl Directory {
    /// The code that these digits are, if they are one.
    #[must_use]
    pub fn phone_code(&self, dialled: &str) -> Option<PhoneCode> {
        let code = dialled.strip_prefix('*').filter(|_| self.route_of(dialled).is_none())?;
        if let Some(extension) = code.strip_prefix('*') {
            let Route::Agent(person) = self.route_of(extension)? else { return None };
            return Some(PhoneCode::PickUp(Some(person.clone())));
        }
        Some(match code {
            "45" => PhoneCode::Ready,
            "46" => PhoneCode::Pause,
            "47" => PhoneCode::SignOut,
            "8" => PhoneCode::PickUp(None),
            "85" => PhoneCode::Unpark(None),
            "97" => PhoneCode::Voicemail,
            _ => {
                let slot = code.strip_prefix("85").filter(|slot| slot.len() <= 2)?;
                PhoneCode::Unpark(Some(slot.parse().ok()?))
            }
        })
    }
}
