//! Keeps what nodes report about a trunk: see [`crate::trunk_status`].

use std::sync::Arc;

use super::{at_most, check_text};
use crate::trunk_status::{ROUTE_BYTES_MAX, TrunkReport, TrunkStatus};
use crate::turn::Turn;
use crate::{Center, Rejected, Reply};

impl Center {
    /// What nodes have reported about a trunk.
    #[must_use]
    pub fn trunk_status(&self, name: &str) -> Option<&TrunkStatus> {
        self.trunk_statuses.get(name)
    }

    pub(super) fn trunk_report(
        &mut self,
        turn: &mut Turn,
        name: Arc<str>,
        report: TrunkReport,
    ) -> Result<Reply, Rejected> {
        if self.version() < 5 || !self.directory.trunks.contains_key(&name) {
            return Ok(Reply::Already);
        }
        let mut status = self.trunk_status(&name).cloned().unwrap_or_default();
        match report {
            TrunkReport::Route(route) => {
                let bytes = route.as_ref().map_or(0, |route| route.0.len());
                at_most("route of a trunk", bytes, ROUTE_BYTES_MAX)?;
                status.route = route;
            }
            TrunkReport::Error(reason) => {
                check_text(&reason)?;
                status.last_error = Some((turn.at, reason));
            }
            TrunkReport::RenewalRequested => status.renewals_requested += 1,
            TrunkReport::RenewalAnswered { request, attempted } => {
                if request <= status.renewals_answered || request > status.renewals_requested {
                    return Ok(Reply::Already);
                }
                (status.renewals_answered, status.renewal_attempted) = (request, attempted);
            }
        }
        self.trunk_statuses.insert(name.clone(), status);
        turn.outcome.touched.trunks.insert(name);
        Ok(Reply::Done)
    }
}
