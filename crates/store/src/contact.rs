//! Decides whether somebody may be called or written to.
//!
//! Features store what people have refused, and report it through [`Data::refusals`]. Only [`may_contact`] says what a refusal
//! forbids. Replicated rules ask it too, so a change of its answers needs a format version.

use rusqlite::Connection;

use crate::{Data, Transaction};

/// An attempt to reach somebody. Numbers are in E.164.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Contact<'a> {
    /// A call or fax to a number that a person or a program has chosen.
    Call { number: &'a str },
    /// A campaign's call, or the message that follows it. Campaigns need not state a purpose.
    Campaign { number: &'a str, purpose: Option<&'a str> },
    /// The customer of a campaign's call that has begun with connecting its agent.
    Attempt { call: &'a str },
    /// A message that does not answer one of the recipient's, such as a notice.
    Message { channel: &'a str, address: &'a str },
}

/// What somebody has refused.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Refusal {
    /// Every call to their number.
    AllCalls,
    /// Campaigns with this purpose.
    Purpose(String),
    /// Messages on the channel.
    Messages,
    /// This attempt: its number, lead or campaign may no longer be called.
    Attempt,
}

impl Refusal {
    fn forbids(&self, contact: Contact<'_>) -> bool {
        match (self, contact) {
            (Self::AllCalls, Contact::Call { .. } | Contact::Campaign { .. })
            | (Self::AllCalls | Self::Purpose(_) | Self::Attempt, Contact::Attempt { .. })
            | (Self::Messages, Contact::Message { .. }) => true,
            (Self::Purpose(refused), Contact::Campaign { purpose, .. }) => {
                purpose.is_none_or(|purpose| purpose == refused)
            }
            (Self::AllCalls | Self::Purpose(_) | Self::Attempt, Contact::Message { .. })
            | (Self::Purpose(_), Contact::Call { .. })
            | (Self::Messages, Contact::Attempt { .. })
            | (Self::Messages | Self::Attempt, Contact::Call { .. } | Contact::Campaign { .. }) => {
                false
            }
        }
    }
}

/// Whether no refusal that these features have stored forbids the contact.
pub fn may_contact(
    features: &[&'static dyn Data],
    db: &Connection,
    contact: Contact<'_>,
) -> rusqlite::Result<bool> {
    for feature in features {
        if feature.refusals(db, contact)?.iter().any(|refusal| refusal.forbids(contact)) {
            return Ok(false);
        }
    }
    Ok(true)
}

impl Transaction<'_> {
    /// [`may_contact`] with all features.
    pub fn may_contact(&self, contact: Contact<'_>) -> rusqlite::Result<bool> {
        may_contact(self.catalog.features(), self.db, contact)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_refusal_forbids_exactly_its_contacts() {
        let number = "+12125550141";
        let refusals = [
            Refusal::AllCalls,
            Refusal::Purpose("marketing".into()),
            Refusal::Messages,
            Refusal::Attempt,
        ];
        for (contact, forbidden) in [
            (Contact::Call { number }, [true, false, false, false]),
            (Contact::Campaign { number, purpose: None }, [true, true, false, false]),
            (Contact::Campaign { number, purpose: Some("marketing") }, [true, true, false, false]),
            (Contact::Campaign { number, purpose: Some("survey") }, [true, false, false, false]),
            (Contact::Attempt { call: "1" }, [true, true, false, true]),
            (Contact::Message { channel: "sms", address: number }, [false, false, true, false]),
        ] {
            let found = refusals.each_ref().map(|refusal| refusal.forbids(contact));
            assert_eq!(found, forbidden, "{contact:?}");
        }
    }
}
