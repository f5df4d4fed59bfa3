//! The codes that agents dial at a desk phone. A number of the centre comes before a code with the same digits.

use std::sync::Arc;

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
    /// `*85`: take the parked call in the lowest slot. With one or two more digits: in that slot. A transfer to it parks.
    Slot(Option<u16>),
    /// `*97`.
    Voicemail,
    /// `*98` and an extension: leave that person a message. This and the following are since version 7.
    LeaveMessage(AgentId),
    /// `*72` and a number: forward all direct calls there. `*73`: no longer.
    Forward(Option<Arc<str>>),
}

impl Directory {
    /// Whether these digits are meant for this centre, also with a wrong extension or slot. A network's codes end with `#`.
    pub(crate) fn is_phone_code(&self, dialled: &str) -> bool {
        let begins_so = ["**", "*85", "*98"].iter().any(|code| dialled.starts_with(code));
        begins_so && !dialled.contains('#') || self.phone_code(dialled).is_some()
    }

    /// The code that these digits are, if they are one.
    #[must_use]
    pub fn phone_code(&self, dialled: &str) -> Option<PhoneCode> {
        let code = dialled.strip_prefix('*').filter(|_| self.route_of(dialled).is_none())?;
        let person_at = |extension| {
            let Route::Agent(person) = self.route_of(extension)? else { return None };
            Some(person.clone())
        };
        if let Some(extension) = code.strip_prefix('*') {
            return Some(PhoneCode::PickUp(Some(person_at(extension)?)));
        }
        if let Some(extension) = code.strip_prefix("98") {
            return person_at(extension).map(PhoneCode::LeaveMessage);
        }
        if let Some(number) = code.strip_prefix("72") {
            // Some phones send the key that ends the number.
            return Some(PhoneCode::Forward(Some(number.trim_end_matches('#').into())));
        }
        Some(match code {
            "45" => PhoneCode::Ready,
            "46" => PhoneCode::Pause,
            "47" => PhoneCode::SignOut,
            "73" => PhoneCode::Forward(None),
            "8" => PhoneCode::PickUp(None),
            "85" => PhoneCode::Slot(None),
            "97" => PhoneCode::Voicemail,
            _ => {
                let slot = code.strip_prefix("85").filter(|slot| slot.len() <= 2)?;
                PhoneCode::Slot(Some(slot.parse().ok()?))
            }
        })
    }
}
