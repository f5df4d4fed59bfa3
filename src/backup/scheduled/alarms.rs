//! The alarms of this feature.

use tandem_protocol::alarm::{Facts, Severity};

tandem_protocol::alarms! {
    /// This node could not take or verify a backup.
    pub(crate) BACKUP_FAILED = Facts {
        name: "backup-failed",
        severity: Severity::Ticket,
        of_cluster: false,
        raise_after_ms: 0,
        action: "Remove the cause, then press Back up now under Admin, Backups.",
    };
}
