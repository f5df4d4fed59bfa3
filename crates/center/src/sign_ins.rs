//! The list of each person's sessions, so that they can be ended one by one. Since version 6.
//!
//! The list grants nothing: a token is valid without an entry, so that signing in works without a majority. Each renewal
//! of a token reports its session again.

use serde::{Deserialize, Serialize};

use crate::turn::Turn;
use crate::{AgentId, Center, Millis, Rejected, Reply};

/// Sessions that are listed for one person. Beyond it, the one that was reported longest ago is left out.
pub const SIGN_INS_MAX: usize = 64;

/// Bytes of an entry's texts. More is refused.
const TEXT_BYTES_MAX: usize = 512;

/// A session that began with one sign-in.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct SignIn {
    /// The id that all its tokens have.
    pub session: u64,
    /// When it was first reported.
    pub began: Millis,
    /// When its newest token expires.
    pub expires: Millis,
    /// A hash of the credentials that its tokens depend on.
    pub credentials: u64,
    /// The client's address.
    pub address: String,
    /// The client's `User-Agent`.
    pub client: String,
}

impl Center {
    /// The reported sessions of a person that were not signed out. Some may have expired.
    pub fn sign_ins(&self, person: &AgentId) -> impl Iterator<Item = &SignIn> {
        let all = self.sign_ins.get(person).into_iter().flatten();
        all.filter(move |of| !self.is_token_revoked(person, of.session, of.expires))
    }

    pub(crate) fn note_sign_in(
        &mut self,
        turn: &mut Turn,
        person: AgentId,
        mut new: SignIn,
    ) -> Result<Reply, Rejected> {
        let size = new.address.len() + new.client.len();
        if size > TEXT_BYTES_MAX {
            return Err(Rejected::TooLarge { what: "session", size, max: TEXT_BYTES_MAX });
        }
        if !self.directory.agents.contains_key(&person) {
            return Err(Rejected::NoSuchAgent { agent: person });
        }
        turn.outcome.touched.sign_ins.insert(person.clone());
        let all = self.sign_ins.entry(person).or_default();
        if let Some(known) = all.iter().find(|of| of.session == new.session) {
            new.began = known.began;
        }
        all.retain(|of| of.session != new.session && of.expires > turn.at);
        all.push(new);
        all.drain(..all.len().saturating_sub(SIGN_INS_MAX));
        Ok(Reply::Done)
    }

    pub(crate) fn forget_removed_sign_ins(&mut self, turn: &mut Turn) {
        let people = &self.directory.agents;
        let removed = self.sign_ins.extract_if(.., |person, _| !people.contains_key(person));
        turn.outcome.touched.sign_ins.extend(removed.map(|(person, _)| person));
    }
}
