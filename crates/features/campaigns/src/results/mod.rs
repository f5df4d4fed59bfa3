//! What agents say of their calls with leads, and corrections of that.
//!
//! Each agent in a call has a result of their own ([`rows`]). `saving` checks and stores one, and `deciding` picks the one
//! that counts for the call and its lead. `returned` recognises a lead in a call that the campaign did not dial, and `busy`
//! keeps the dialer away from that lead meanwhile. The sales [`orders`] of a call overrule the amounts of its results.

mod busy;
pub(crate) mod deciding;
pub(crate) mod http;
pub mod orders;
pub(crate) mod retired;
mod returned;
pub mod rows;
pub(crate) mod saving;
pub mod transfers;

use std::collections::BTreeSet;

use serde::{Deserialize, Serialize};
use tandem_center::entry::Care;
use tandem_store::bus::{Event, Subscriber};
use tandem_store::{Failure, Rules, Transaction};

pub use self::busy::Busy;
pub use self::http::lead_of_call;
pub use self::returned::{AgentCalls, ReturnedCall};
use crate::work::CampaignCallResult;
use crate::{DAY_MS, MINUTE_MS};

/// How long after the start of a call its agents can correct their results.
pub(crate) const CORRECTABLE_MS: i64 = DAY_MS;

/// How long after a returned call its form is offered and its lead is left alone, unless it gets a result sooner.
const RETURN_OPEN_MS: i64 = 10 * MINUTE_MS;

/// SQL: attempts and returned calls, with the columns that they share. A call that never left is not shown as busy or
/// unanswered, as in [`crate::reports::OUTCOME`].
pub(crate) const CALLS: &str = "(
    SELECT call, campaign, list, lead, revision, phone, agent, started_ms, ended_ms, talk_ms, result, is_sale, amount, answers, note,
      iif(counts OR outcome IN ('congestion', 'failed'), outcome, 'not-dialed') AS outcome, 0 AS is_returned, rowid AS place
    FROM campaign_attempt UNION ALL
    SELECT call, campaign, list, lead, revision, phone, agent, started_ms, ended_ms, talk_ms, result, is_sale, amount, answers, note,
      outcome, 1, rowid FROM campaign_return)";

tandem_protocol::errors! {
    campaign_result_not_found(): NotFound, "this agent has no result in that call", "该坐席在此通话中没有结果";
    campaign_result_too_old(): NotAllowed, "the call was more than 24 hours ago: ask a campaign manager to correct its result", "通话已超过 24 小时，请联系外呼活动管理员更正结果";
    campaign_result_corrected_by_manager(): NotAllowed, "a manager has corrected this result, so only a manager can change it", "此结果已由管理员更正，只有管理员可以再次修改";
    campaign_results_too_many(limit): TooLarge, "a call has at most {limit} results and corrections", "每通电话的结果和更正最多 {limit} 条";
    campaign_message_impossible(): WrongState, "a message needs your connected campaign call, a mailbox text, and any consent that the calling rules require", "留言要求外呼已接通、活动设有留言文本，且已取得呼叫规则要求的同意";
}

/// Replaces an agent's result. The route has checked a manager's scope.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Correction {
    /// The call.
    pub call: String,
    /// Whose result it is, and stays.
    pub agent: String,
    /// The new result.
    pub result: CampaignCallResult,
    /// See [`transfers::live_agents`].
    #[serde(default, skip_serializing_if = "crate::is_default")]
    pub live_agents: BTreeSet<String>,
}

/// The subject of corrections. One can close a lead, so the centre refuses the leads that were read before it.
#[derive(Debug)]
pub struct Results;

impl Rules for Results {
    const NAME: &str = "campaign-results";
    const SCHEMA: &str = include_str!("schema.sql");
    const SUBSCRIBER: Option<Subscriber> = Some(|tx, event| {
        if let Some(changed) = event.of::<orders::CallOrdersChanged>() {
            return orders::follow(tx, changed);
        }
        let Event::CallEnded { call, .. } = event else { return Ok(()) };
        transfers::keep_talks(tx, call)?;
        if saving::complete_return(tx, call)? { deciding::settle(tx, call) } else { Ok(()) }
    });
    type Command = Correction;
    type Output = ();

    fn care(_: &Correction) -> Care {
        Care::Once
    }

    fn describe(Correction { call, agent, .. }: &Correction) -> (String, String) {
        ("correct-result".to_owned(), format!("{call} of {agent}"))
    }

    fn apply(tx: &Transaction<'_>, correction: Correction) -> Result<(), Failure> {
        saving::correct(tx, &correction)?;
        Ok(transfers::tell_agents(tx, &correction.call, correction.live_agents)?)
    }
}
