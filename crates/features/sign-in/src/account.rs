//! What this feature keeps in a person's account in the call core.

use serde::{Deserialize, Serialize};
use tandem_api::auth::sign_in::change_account;
use tandem_api::state::Api;
use tandem_center::account::Account;
use tandem_center::{AgentId, Center, Millis};
use tandem_protocol::error::ErrorBody;

use crate::errors;
use crate::factor::Factor;

/// Single sign-ons that are remembered. One that started before all of them is refused.
const SIGN_ONS_KEPT: usize = 8;

#[derive(Default, Serialize, Deserialize)]
#[serde(default)]
pub(crate) struct Credentials {
    /// See [`Account::epoch`].
    #[serde(skip)]
    pub(crate) epoch: u64,
    pub(crate) factor: Option<Factor>,
    /// When the latest single sign-ons started, in Unix milliseconds, in ascending order.
    sign_ons: Vec<u64>,
    /// The latest single sign-on was refused because of the person's groups.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub(crate) is_refused: bool,
    /// The latest invitation or password link.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) link: Option<crate::links::Link>,
    /// The links that were asked for on the sign-in page. Anybody can ask, so they never replace `link` or each other.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub(crate) requested_links: Vec<crate::links::Link>,
}

impl Credentials {
    pub(crate) fn of(center: &Center, agent: &AgentId) -> Result<Self, ErrorBody> {
        center.account(agent).map_or_else(|| Ok(Self::default()), Self::read)
    }

    fn read(account: &Account) -> Result<Self, ErrorBody> {
        let data = if account.data.is_empty() { "{}" } else { &account.data };
        let read = serde_json::from_str(data).map_err(|_| errors::account_unreadable())?;
        Ok(Self { epoch: account.epoch, ..read })
    }

    /// See [`change_account`].
    pub(crate) async fn change<T>(
        api: &Api,
        agent: &AgentId,
        change: impl Fn(&mut Self) -> Result<T, ErrorBody>,
    ) -> Result<T, ErrorBody> {
        let change = |account: &mut Account| {
            let mut credentials = Self::read(account)?;
            let result = change(&mut credentials)?;
            (account.epoch, account.data) = (credentials.epoch, tandem_store::json(&credentials));
            Ok(result)
        };
        change_account(api, agent, change).await
    }

    /// Removes the second factor and ends the sessions, even if the account cannot be read.
    pub(crate) async fn reset(api: &Api, agent: &AgentId) -> Result<(), ErrorBody> {
        let reset = |account: &mut Account| {
            let rest = Self { factor: None, ..Self::read(account).unwrap_or_default() };
            (account.epoch, account.data) = (rand::random(), tandem_store::json(&rest));
            Ok(())
        };
        change_account(api, agent, reset).await
    }

    /// Whether the provider has confirmed the person's groups within so many days.
    pub(crate) fn has_signed_on_within(&self, days: u32, now: Millis) -> bool {
        self.sign_ons
            .last()
            .is_some_and(|at| now.0.saturating_sub(*at) < u64::from(days) * 86_400_000)
    }

    /// Uses up the single sign-on that started at this time. Returns the epoch of its session.
    pub(crate) fn sign_on(&mut self, started_ms: u64) -> Result<u64, ErrorBody> {
        let is_full = self.sign_ons.len() >= SIGN_ONS_KEPT;
        let place = self.sign_ons.binary_search(&started_ms).err().filter(|at| *at > 0 || !is_full);
        self.sign_ons.insert(place.ok_or_else(errors::sso_replayed)?, started_ms);
        if is_full {
            self.sign_ons.remove(0);
        }
        self.is_refused = false;
        // Without a password, only the epoch tells this person's tokens from those of a removed one with the same login.
        if self.epoch == 0 {
            self.epoch = rand::random();
        }
        Ok(self.epoch)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_sign_on_works_once_even_after_it_is_forgotten() {
        let mut credentials = Credentials::default();
        assert!([2, 1].into_iter().chain(3..20).all(|at| credentials.sign_on(at).is_ok()));
        assert!((1..20).all(|at| credentials.sign_on(at) == Err(errors::sso_replayed())));
        assert_eq!(credentials.sign_ons.len(), SIGN_ONS_KEPT);
    }

    #[test]
    fn a_sign_on_counts_for_the_given_days_and_lifts_a_refusal() {
        let mut credentials = Credentials { is_refused: true, ..Credentials::default() };
        assert!(!credentials.has_signed_on_within(2, Millis(0)));
        credentials.sign_on(1).unwrap();
        let within = |now| credentials.has_signed_on_within(2, Millis(now));
        assert_eq!([172_800_000, 172_800_001].map(within), [true, false]);
        assert!(!credentials.is_refused);
    }

    #[test]
    fn an_unreadable_account_is_not_one_without_a_second_factor() {
        let account = Account { data: r#"{"factor":7}"#.to_owned(), ..Account::default() };
        assert_eq!(Credentials::read(&account).err(), Some(errors::account_unreadable()));
    }
}
