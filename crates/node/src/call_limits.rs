//! The node's part in call limits: it commits the configured ones, reports rejected commands, and raises the alarms.

use tandem_center::fraud::{FraudCommand, Limited, Scope};
use tandem_center::{Command, Millis, Rejected};
use tandem_host::alarms::Condition;
use tandem_protocol::alarm::Kind;
use tandem_settings::config::Config;

use crate::node::Node;

/// From this share of a daily limit on there is a warning, so that it can be raised before calls are cut off.
const WARNING_PERCENT: u64 = 80;

/// How long the warning about a closed number stays.
const CLOSED_WARNING_SECONDS: u32 = 15 * 60;

/// Accounts that an alarm names. The rest are counted.
const NAMED_MAX: usize = 5;

impl Node {
    /// Lets the cluster know if a call limit is why a command was rejected.
    pub fn report_rejection(&self, rejected: &Rejected) {
        if let Rejected::Limited(limited) = rejected {
            tracing::warn!("a call is refused: {limited}");
            self.propose_then(&Command::Fraud(FraudCommand::Refused(limited.clone())), drop);
        }
    }
}

/// The flows that limits name, which must exist. Those with a colon are made for channels, services and campaigns.
pub fn limited_flows(config: &Config) -> impl Iterator<Item = &str> {
    let of_flows = config.call_limit.iter().filter(|entry| Scope::Flow == entry.per.into());
    of_flows.filter_map(|entry| entry.only.as_deref()).filter(|name| !name.contains(':'))
}

/// Commits the limits of the configuration in force, if the cluster has others.
pub(crate) async fn configure(node: &Node, config: &Config) -> anyhow::Result<()> {
    let limits = config.call_limits();
    if node.replica.read_local(|machine| *machine.center().call_limits() != limits) {
        node.propose(&Command::Fraud(FraudCommand::SetLimits(limits))).await?.reply?;
    }
    Ok(())
}

pub(crate) fn alarms(node: &Node) -> impl Iterator<Item = Condition> {
    let now = Millis(node.replica.log_time());
    let (mut reached, mut warnings) = (Vec::new(), Vec::new());
    node.replica.read_local(|machine| {
        for (account, meter) in machine.center().meters(now) {
            let has_used = |percent| meter.has_used(percent, machine.center().limit_of(account)?);
            let limited = |reason| Limited { account: account.clone(), reason, dialled_by: None };
            if let Some(reason) = has_used(100) {
                reached.push(limited(reason).to_string());
            } else if has_used(WARNING_PERCENT).is_some() {
                warnings.push(format!("{account} has used {WARNING_PERCENT} % of a daily limit"));
            }
            let closed =
                meter.last_closed.filter(|(at, _)| now < at.plus_seconds(CLOSED_WARNING_SECONDS));
            warnings.extend(closed.map(|(_, why)| format!("a call was refused: {}", limited(why))));
        }
    });
    let found = [(Kind::CallLimitReached, reached), (Kind::CallLimitWarning, warnings)];
    found.into_iter().filter(|(_, lines)| !lines.is_empty()).map(|(kind, mut lines)| {
        let more = lines.drain(NAMED_MAX.min(lines.len())..).count();
        lines.extend((more > 0).then(|| format!("and {more} more")));
        Condition { kind, about: None, detail: lines.join("; "), mark: None }
    })
}
