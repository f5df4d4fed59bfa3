//! Errors of trunks and requests to register again, on their way to the log.
//!
//! Owns which refusals of calls are the trunk's fault. Keeps the newest report of each kind for each trunk
//! until it is committed, so that a thousand refused calls a second write no more to the log than one.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::{Duration, Instant};

use tandem_center::names::tidied;
use tandem_center::trunk::Registered;
use tandem_center::trunk_status::TrunkReport;
use tandem_center::{Command, Role};
use tandem_sip::leg::Refused;
use tandem_sip::wire::Method;

use super::{REPORT_AGAIN, Trunk};
use crate::node::Node;

/// For so long after a failure of encryption, other errors of the trunk are its consequences.
const CAUSE_HOLDS: Duration = Duration::from_millis(900);

/// The reports that wait to be committed.
#[derive(Debug, Default)]
pub(super) struct Reports(Mutex<BTreeMap<(Arc<str>, Kind), Slot>>);

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Kind {
    Error,
    Renewal,
}

#[derive(Debug, Default)]
struct Slot {
    waiting: Option<TrunkReport>,
    proposed: Option<Instant>,
    cause: Option<(Instant, String)>,
}

impl Reports {
    /// This becomes the trunk's last error.
    pub(super) fn error(&self, trunk: &Arc<str>, reason: &str) {
        if self.cause(trunk).is_some() {
            return;
        }
        let mut slots = self.locked();
        slots.entry((trunk.clone(), Kind::Error)).or_default().waiting =
            Some(TrunkReport::error(reason));
    }

    /// Why encryption with this trunk has just failed.
    pub(super) fn cause(&self, trunk: &Arc<str>) -> Option<String> {
        let (at, cause) = self.locked().get(&(trunk.clone(), Kind::Error))?.cause.clone()?;
        (at.elapsed() < CAUSE_HOLDS).then_some(cause)
    }

    /// The provider may have lost the registration. A registration that has failed keeps its own pauses.
    pub(super) fn doubt_registration(&self, node: &Node, trunk: &Arc<str>) {
        let registers =
            node.in_force().routes.trunk(trunk).is_some_and(|of| of.registers.is_some());
        let has_failed = node.replica.read_local(|machine| {
            let standing = machine.center().trunk_standing(trunk);
            standing.is_some_and(|standing| matches!(standing.registered, Registered::No { .. }))
        });
        if registers && !has_failed {
            let mut slots = self.locked();
            slots.entry((trunk.clone(), Kind::Renewal)).or_default().waiting =
                Some(TrunkReport::RenewalRequested);
        }
    }

    /// Proposes what waits.
    pub(super) fn propose(&self, node: &Arc<Node>) {
        let now = Instant::now();
        let mut due = Vec::new();
        self.locked().retain(|key, slot| {
            if slot.proposed.is_some_and(|at| now < at + REPORT_AGAIN) {
                return true;
            }
            slot.proposed = Some(now);
            slot.waiting.take().map(|report| due.push((key.clone(), report))).is_some()
        });
        for (key, report) in due {
            let command = Command::TrunkReport { trunk: key.0.clone(), report: report.clone() };
            let weak = Arc::downgrade(node);
            node.propose_then(&command, move |outcome| {
                if let Some(node) = weak.upgrade().filter(|_| outcome.is_err()) {
                    let mut slots = node.prober.reports.locked();
                    slots.entry(key).or_default().waiting.get_or_insert(report);
                }
            });
        }
    }

    fn locked(&self) -> MutexGuard<'_, BTreeMap<(Arc<str>, Kind), Slot>> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl Node {
    /// This becomes the trunk's last error, and the failed requests that follow from it do not.
    pub(crate) fn note_cause(&self, trunk: &Trunk, cause: String) {
        let mut slots = self.prober.reports.locked();
        let slot = slots.entry((trunk.name.clone(), Kind::Error)).or_default();
        slot.waiting = Some(TrunkReport::error(&cause));
        slot.cause = Some((Instant::now(), cause));
    }

    /// What is wrong with this node's certificates for HTTPS, phones and trunks.
    pub(crate) fn certificate_problems(&self) -> Option<String> {
        let mut problems =
            self.prober.certificate_problems.lock().unwrap_or_else(PoisonError::into_inner).clone();
        problems.extend(self.https.expires_soon(tandem_settings::clock::unix_ms()));
        (!problems.is_empty()).then(|| problems.join("; "))
    }

    /// The far end of a leg has rejected our credentials for a request inside the call.
    pub fn note_unauthorized(&self, trunk: Option<&Trunk>, method: &Method) {
        if let Some(trunk) = trunk {
            let reason = format!("{method} in a call was refused: check the user and the password");
            self.prober.reports.error(&trunk.name, &reason);
        }
    }

    /// A leg that this node invited was refused, or got no answer.
    pub fn note_refusal(&self, role: Option<&Role>, refused: &Refused) {
        let Some(Role::Trunk(trunk)) = role else { return };
        let Some((reason, renews)) = fault(refused.status, &refused.reason) else { return };
        self.prober.reports.error(trunk, &reason);
        if renews {
            self.prober.reports.doubt_registration(self, trunk);
        }
    }
}

/// What is wrong with the trunk, and whether a new registration may help. None if the status is about the called
/// party. The phrase is empty if no response came.
fn fault(status: u16, phrase: &str) -> Option<(String, bool)> {
    match (status, phrase) {
        (408, "") => Some(("a call got no answer from the provider".to_owned(), true)),
        (503, "") => Some(("a call could not be sent to the provider".to_owned(), true)),
        (..400 | 404 | 408 | 410 | 480 | 484..=487 | 600 | 603 | 604 | 607, _) => None,
        // Many providers answer 403 when they have lost the registration, for example after a restart.
        _ => Some((format!("a call was refused: {status} {}", tidied(phrase)), status == 403)),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_trunks_own_faults_are_errors_and_403_or_silence_renews_the_registration() {
        let refused = "a call was refused: 403 Caller Origination Number is Invalid D35";
        assert_eq!(fault(403, &refused[24..]), Some((refused.to_owned(), true)));
        assert_eq!(fault(503, "Busy"), Some(("a call was refused: 503 Busy".to_owned(), false)));
        let silence = "a call got no answer from the provider".to_owned();
        assert_eq!(fault(408, ""), Some((silence, true)));
        for status in [302, 404, 408, 480, 484, 486, 487, 603] {
            assert_eq!(fault(status, "x"), None, "{status}");
        }
    }
}
