//! Sessions that were signed out. Nodes refuse their tokens, which are otherwise valid until they expire. Since version 6.
//!
//! A session needs no entry to be valid, so that signing in works without a majority.

use serde::{Deserialize, Serialize};

use crate::turn::Turn;
use crate::{AgentId, Center, Millis, Reply};

/// Sessions that are listed for one login. Beyond it, the oldest is dropped, and all tokens from before its end are refused.
const SESSIONS_MAX: usize = 256;

/// How long a session stays listed after its tokens should have expired. Another node may give tokens for up to a day.
const MARGIN_SECONDS: u32 = 86_400;

/// Ends the session that began with one sign-in.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Revocation {
    /// The person or service.
    pub login: AgentId,
    /// The id that all tokens of the session have.
    pub session: u64,
    /// When a token that is issued now would expire.
    pub expires: Millis,
}

/// The revoked sessions of one login.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Revoked {
    /// With [`Revocation::expires`], oldest first.
    sessions: Vec<(u64, Millis)>,
    /// The latest expiry among the sessions that were dropped for lack of room.
    dropped: Option<Millis>,
}

impl Center {
    /// Whether this session was signed out.
    #[must_use]
    pub fn is_session_revoked(&self, login: &AgentId, session: u64) -> bool {
        self.revoked.get(login).is_some_and(|of| of.sessions.iter().any(|(id, _)| *id == session))
    }

    /// Whether a token of this session and with this expiry must be refused.
    #[must_use]
    pub fn is_token_revoked(&self, login: &AgentId, session: u64, expires: Millis) -> bool {
        self.is_session_revoked(login, session)
            || self.revoked.get(login).is_some_and(|of| Some(expires) <= of.dropped)
    }

    pub(crate) fn revoke(&mut self, turn: &mut Turn, revocation: Revocation) -> Reply {
        let Revocation { login, session, expires } = revocation;
        if self.is_session_revoked(&login, session) {
            return Reply::Already;
        }
        let (now, touched) = (turn.at, &mut turn.outcome.touched.revoked);
        let is_needed = |(_, expires): &(u64, Millis)| now < expires.plus_seconds(MARGIN_SECONDS);
        self.revoked.retain(|login, of| {
            let stays = of.sessions.iter().any(is_needed);
            if !stays {
                touched.insert(login.clone());
            }
            stays
        });
        touched.insert(login.clone());
        let own = self.revoked.entry(login).or_default();
        own.sessions.retain(is_needed);
        own.sessions.push((session, expires));
        if own.sessions.len() > SESSIONS_MAX {
            own.dropped = own.dropped.max(Some(own.sessions.remove(0).1));
        }
        Reply::Done
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::Command;

    fn id(login: &str) -> AgentId {
        AgentId::parse(login).unwrap()
    }

    /// The session's id is also the time.
    fn sign_out(center: &mut Center, login: &str, session: u64) -> Reply {
        let expires = Millis(session + 900_000);
        let command = Command::Revoke(Revocation { login: id(login), session, expires });
        assert_eq!([3, 4, 5, 6].map(|of| command.encode(of).is_ok()), [false, false, false, true]);
        center.apply(center.index() + 1, Millis(session), command).unwrap().reply
    }

    #[test]
    fn a_revoked_session_is_stored_until_a_day_after_its_tokens_expire() {
        let mut center = Center::new();
        center.begin(6);
        assert_eq!(
            [1, 1].map(|at| sign_out(&mut center, "ana", at)),
            [Reply::Done, Reply::Already]
        );
        let mut stored = Center::load(&center.save()).unwrap();
        assert_eq!(stored.state_hash(), center.state_hash());
        sign_out(&mut stored, "ben", 87_300_000);
        let revoked = [("ana", 1), ("ana", 2), ("ben", 1)]
            .map(|(login, session)| stored.is_session_revoked(&id(login), session));
        assert_eq!(revoked, [true, false, false]);
        sign_out(&mut stored, "ben", 87_300_001);
        assert_eq!(Vec::from_iter(stored.revoked.keys()), [&id("ben")]);
    }

    #[test]
    fn many_sign_outs_revive_no_token() {
        let mut center = Center::new();
        center.begin(6);
        for session in 1..=300 {
            sign_out(&mut center, "ana", session);
        }
        assert_eq!(center.revoked[&id("ana")].sessions.len(), SESSIONS_MAX);
        assert!((1..=300).all(|at| center.is_token_revoked(&id("ana"), at, Millis(at + 900_000))));
        assert!(!center.is_token_revoked(&id("ana"), 301, Millis(900_045)));
    }
}
