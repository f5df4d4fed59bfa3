//! What an operator can be alarmed of, each with how bad it is and what to do. When it is so is for the node to say.

#[doc(hidden)]
pub use inventory;

pub use self::facts::{Facts, Severity};
pub use self::view::Alarm;

mod facts;
mod view;

/// What can be alarmed.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Kind {
    /// A node is lost: its process is gone, or it is cut off.
    NodeMissed,
    /// A node that was stopped on purpose does not come back.
    NodeStopped,
    /// Nodes are lost and come back again and again.
    NodesFlapping,
    /// A node has much less of the log than the leader.
    NodeLagging,
    /// The service address of a node that takes calls, and its calls, are at another one.
    TakenOver,
    /// No node leads.
    NoLeader,
    /// This node may not act for its calls.
    LeaseLost,
    /// This node's own service address is not open here.
    AddressMissing,
    /// The clock of this node differs from the cluster's time.
    ClockOff,
    /// The cluster's time has jumped far ahead, and nobody has confirmed it.
    ClockJumped,
    /// There is too little room on the disk for new calls.
    DiskLow,
    /// Writing fails, or takes very long.
    DiskFailing,
    /// This node's records are damaged, or differ from those of the majority.
    RecordsDamaged,
    /// The rows of some nodes differ, and no majority says which are right.
    RecordsDiffer,
    /// Files have no second copy.
    CopiesWaiting,
    /// No member has a good copy of some files.
    FilesLost,
    /// This node lacks the key of some files, or cannot encrypt them.
    EncryptionFailing,
    /// This node's last good backup is too old, or it has none.
    BackupOverdue,
    /// This node cannot use the object store.
    ObjectStoreFailing,
    /// Calls are refused since tasks run late or commits wait.
    Overload,
    /// There are as many calls as are configured.
    CallsFull,
    /// A trunk does not answer this node.
    TrunkUnreached,
    /// The provider of a trunk does not take this node's registration.
    TrunkUnregistered,
    /// The certificate of HTTPS or of a trunk expires soon, or cannot be used.
    CertificateExpires,
    /// The files of this node differ from the configuration in force.
    FilesDiffer,
    /// The copy of the records in PostgreSQL does not go on.
    HistoryStopped,
    /// A feature has failed on a stored record, which may be missing from its reports.
    RecordUnprocessed,
    /// A job has failed, or makes no progress.
    JobFailing,
    /// Erased data cannot be removed from this node's disk.
    ErasurePending,
    /// Somebody has dialled an emergency number.
    EmergencyCall,
    /// An agent, flow or trunk has used up its calls or minutes of the day.
    CallLimitReached,
    /// One is near such a limit, or a closed number was dialled.
    CallLimitWarning,
    /// Letters to a partner fail again and again.
    PartnerUnreached,
    /// A written channel cannot receive or cannot send.
    ChannelFailing,
    /// Callers wait in a queue that no agent serves.
    QueueUnserved,
    /// Callers of a queue wait long, or many hang up.
    CallersWait,
    /// A flow's stored credential is rejected, or gets no token.
    CredentialFailing,
    /// The speech process or an outside speech engine fails.
    SpeechEngineFailed,
    /// Recordings that rules or holds keep take more than `[recording] disk_mb_max`.
    RecordingsOverLimit,
    /// Recordings have waited for their compression for more than an hour.
    CompressionBehind,
    /// The archive in PostgreSQL is not reached, or lacks calls.
    ArchiveFailing,
    /// The records approach the size that an erasure can no longer purge.
    RecordsLarge,
    /// Computers may trust an unsafe root of this centre, or a private key of HTTPS cannot be opened.
    HttpsSetupNeeded,
    /// One that a feature has declared with [`crate::alarms!`].
    Own(&'static Facts),
}

inventory::collect!(Kind);

/// Declares a feature's alarms, as constants of [`Kind`], to every program that links its crate.
#[macro_export]
macro_rules! alarms {
    ($($(#[$doc:meta])* $vis:vis $name:ident = $facts:expr;)+) => {$(
        $(#[$doc])*
        $vis const $name: $crate::alarm::Kind = $crate::alarm::Kind::Own(&$facts);
        $crate::alarm::inventory::submit! { $name }
    )+};
}

impl Kind {
    const OF_CORE: [Self; 43] = [
        Self::NodeMissed,
        Self::NodeStopped,
        Self::NodesFlapping,
        Self::NodeLagging,
        Self::TakenOver,
        Self::NoLeader,
        Self::LeaseLost,
        Self::AddressMissing,
        Self::ClockOff,
        Self::ClockJumped,
        Self::DiskLow,
        Self::DiskFailing,
        Self::RecordsDamaged,
        Self::RecordsDiffer,
        Self::CopiesWaiting,
        Self::FilesLost,
        Self::EncryptionFailing,
        Self::BackupOverdue,
        Self::ObjectStoreFailing,
        Self::Overload,
        Self::CallsFull,
        Self::TrunkUnreached,
        Self::TrunkUnregistered,
        Self::CertificateExpires,
        Self::FilesDiffer,
        Self::HistoryStopped,
        Self::RecordUnprocessed,
        Self::JobFailing,
        Self::ErasurePending,
        Self::EmergencyCall,
        Self::CallLimitReached,
        Self::CallLimitWarning,
        Self::PartnerUnreached,
        Self::ChannelFailing,
        Self::QueueUnserved,
        Self::CallersWait,
        Self::CredentialFailing,
        Self::SpeechEngineFailed,
        Self::RecordingsOverLimit,
        Self::CompressionBehind,
        Self::ArchiveFailing,
        Self::RecordsLarge,
        Self::HttpsSetupNeeded,
    ];

    /// Those of this program, in no fixed order.
    pub fn all() -> impl Iterator<Item = Self> {
        Self::OF_CORE.into_iter().chain(inventory::iter::<Self>.into_iter().copied())
    }

    /// See [`Facts`].
    #[must_use]
    #[expect(clippy::too_many_lines, reason = "one arm for each kind, each a table's row")]
    pub fn facts(self) -> Facts {
        let (page, ticket) = (Severity::Page, Severity::Ticket);
        let (name, severity, of_cluster, raise_after_ms, action) = match self {
            Self::Own(facts) => return *facts,
            Self::NodeMissed => (
                "node-missed",
                page,
                true,
                10_000, // A process that its supervisor starts again wakes nobody.
                "Start the node again on its data directory, or repair its network. Until then one \
                 more failure may stop the cluster.",
            ),
            Self::NodeStopped => (
                "node-stopped",
                ticket,
                true,
                15 * 60_000,
                "It was drained and stopped, as for an upgrade. Start it, or remove it from the cluster. \
                 Until then one more failure may stop the cluster.",
            ),
            Self::NodesFlapping => (
                "nodes-flapping",
                ticket,
                false,
                3_000,
                "Look for a process that restarts, a machine that pauses or a network that loses \
                 packets. With [cluster] failover = \"fast\", go back to \"standard\".",
            ),
            Self::NodeLagging => (
                "node-lagging",
                ticket,
                true,
                60_000,
                "Look at the node's processor, disk and network. It catches up by itself when it \
                 has time; until then it takes calls over late.",
            ),
            Self::TakenOver => (
                "taken-over",
                ticket,
                true,
                60_000,
                "The node is back, but another node still has its address and calls. See in the \
                 logs of both why the address is not given back.",
            ),
            Self::NoLeader => (
                "no-leader",
                page,
                false,
                10_000,
                "If all nodes say so, a majority is missing: start those that are down. If only \
                 this one does, repair its network ([cluster] listen).",
            ),
            Self::LeaseLost => (
                "lease-lost",
                page,
                false,
                10_000,
                "The node hears a leader but gets no UDP beats, so other nodes take its calls. \
                 Open the port of [cluster] listen for UDP, and look for a machine that freezes.",
            ),
            Self::AddressMissing => (
                "address-missing",
                page,
                false,
                15_000,
                "Callers of this node's address reach another node or none. See in the log why it \
                 cannot be taken: [takeover], the interface, or another node that does not release \
                 it.",
            ),
            Self::ClockOff => (
                "clock-off",
                ticket,
                false,
                15_000,
                "Set the clocks of the nodes by NTP. If they are right and all nodes say this, run \
                 `tandem ctl clock set`.",
            ),
            Self::ClockJumped => (
                "clock-jumped",
                page,
                false,
                3_000, // Where several clocks agree, the leader confirms it before that.
                "Check this machine's clock and correct it if it is wrong. Then run \
                 `tandem ctl clock set`.",
            ),
            Self::DiskLow => (
                "disk-low",
                page,
                false,
                0,
                "New calls are refused here. Move old recordings away first. Never delete below \
                 replica/.",
            ),
            Self::RecordingsOverLimit => (
                "recordings-over-limit",
                page,
                false,
                15_000,
                "The disk will fill. Shorten the retention rules, or add space and raise disk_mb_max.",
            ),
            Self::CompressionBehind => (
                "compression-behind",
                ticket,
                false,
                60_000,
                "Recordings stay uncompressed, so the disk fills faster. Remove the cause that is \
                 named. If there is none, the node needs more processor time.",
            ),
            Self::DiskFailing => (
                "disk-failing",
                page,
                false,
                0,
                "Look at the disk in the kernel's log, and at what else writes to it. Move the \
                 leadership and the callers to another node before it is replaced.",
            ),
            Self::RecordsDamaged => (
                "records-damaged",
                page,
                false,
                0,
                "Check the disk of this node. In a cluster, the node fetches a good copy by itself. On \
                 a single node, restore a backup.",
            ),
            Self::RecordsDiffer => (
                "records-differ",
                page,
                false,
                0,
                "Start the nodes that are down, so that a majority can decide. Otherwise choose the \
                 right copy with `tandem ctl records replace`.",
            ),
            Self::CopiesWaiting => (
                "copies-waiting",
                ticket,
                false,
                15 * 60_000,
                "See why in the log: the other nodes' HTTP addresses in [[cluster.member]], their \
                 disks, the clocks. Do not discard any node's disk meanwhile.",
            ),
            Self::ObjectStoreFailing => (
                "object-store-failing",
                ticket,
                false,
                10_000,
                "Nothing is lost: new files go to two nodes. Older files cannot be read meanwhile. \
                 Run `tandem check` on this node, and repair the store or [object_store].",
            ),
            Self::EncryptionFailing => (
                "encryption-failing",
                page,
                false,
                0,
                "No file is discarded. Run `tandem encryption status` on this node. Add a missing \
                 key to [encryption] and restart the node, or make room on its disk.",
            ),
            Self::BackupOverdue => (
                "backup-overdue",
                ticket,
                false,
                0,
                "Check the schedule under Admin, Backups, or the timer that runs `tandem backup`.",
            ),
            Self::FilesLost => (
                "files-lost",
                page,
                true,
                10_000,
                "`tandem ctl files` names them. Copy them back from a backup or a removed node's \
                 disk. If they are gone for good, run `tandem ctl files accept-loss`.",
            ),
            Self::Overload => (
                "overload",
                page,
                false,
                15_000,
                "Callers get 503. Look at what takes the processor; add a node if it is calls.",
            ),
            Self::CallsFull => (
                "calls-full",
                page,
                false,
                15_000,
                "Callers get 503. Raise [limits] calls_max or add a node; if many callers do not \
                 acknowledge (`unacknowledged`), find out which.",
            ),
            Self::TrunkUnreached => (
                "trunk-unreached",
                page,
                false,
                10_000,
                "Calls leave by other trunks of the prefix, if there are any. Ask the provider, or \
                 look at the network between it and this node; `tandem ctl trunks` says which nodes \
                 it answers.",
            ),
            Self::TrunkUnregistered => (
                "trunk-unregistered",
                page,
                false,
                30_000,
                "The provider does not know where to send calls. If it refuses, check the trunk's user \
                 and password; if it does not answer, check its address and the network.",
            ),
            Self::CertificateExpires => (
                "certificate-expires",
                ticket,
                false,
                0,
                "Provide or replace the certificate, or see in the log why the authority did not renew it. \
                 When it has expired, browsers, phones or the provider refuse it.",
            ),
            Self::HttpsSetupNeeded => {
                ("https-setup-needed", ticket, false, 0, "Follow the steps under Admin, HTTPS.")
            }
            Self::FilesDiffer => (
                "files-differ",
                ticket,
                false,
                5 * 60_000,
                "Callers notice nothing: the configuration in force stays. Make the files equal on \
                 all nodes and restart this one, or publish the configuration.",
            ),
            Self::ArchiveFailing => (
                "archive-failing",
                ticket,
                false,
                60_000,
                "Callers notice nothing. Older calls are missing from lists, and erasures wait. Look \
                 at the database in [history]; if it lacks calls, restore it.",
            ),
            Self::RecordsLarge => (
                "records-large",
                ticket,
                false,
                0,
                "Callers notice nothing. Keep records for fewer days, move calls to PostgreSQL \
                 sooner with [history] archive_after_days, or raise [records] disk_mb_max.",
            ),
            Self::HistoryStopped => (
                "history-stopped",
                ticket,
                false,
                15 * 60_000,
                "Callers notice nothing, and nothing is lost: the nodes keep the records. Look at the \
                 database in [history]; the copy then goes on by itself.",
            ),
            Self::QueueUnserved => (
                "nobody-serves-a-queue",
                page,
                true,
                120_000,
                "Call agents to the queue. Agents whose phone did not answer are set to not ready, so look for a fault in the phones' network too.",
            ),
            Self::CallersWait => (
                "callers-wait",
                ticket,
                true,
                0,
                "Call more agents to the queue, or let it overflow earlier.",
            ),
            Self::CredentialFailing => (
                "credential-failing",
                ticket,
                false,
                0,
                "Correct the credential that the alarm names, or ask its provider. Until it works, its steps go to on_error.",
            ),
            Self::SpeechEngineFailed => (
                "speech-engine-failed",
                ticket,
                false,
                10_000,
                "Check the engine that the alarm names. Until it works, callers use keys or hear espeak-ng.",
            ),
            Self::RecordUnprocessed => (
                "record-unprocessed",
                ticket,
                false,
                0,
                "The record is stored, but reports, inspection or webhooks may lack it. Find the error in \
                 the node's log by the log index, and report it as a bug.",
            ),
            Self::JobFailing => (
                "job-failing",
                ticket,
                false,
                0,
                "Open Jobs at the desk, or run `tandem ctl jobs`, to see the error. Remove its cause; a job \
                 that is stuck then continues by itself, and one that has failed can be started again.",
            ),
            Self::ErasurePending => (
                "erasure-pending",
                ticket,
                false,
                600_000,
                "Remove the cause that the alarm names. The node tries again every 30 seconds.",
            ),
            Self::EmergencyCall => (
                "emergency-call",
                page,
                true,
                0,
                "Go to the person who called. Make sure that the call got through and that help can \
                 find them.",
            ),
            Self::CallLimitReached => (
                "call-limit-reached",
                page,
                true,
                0,
                "Check today's outgoing calls. If they are yours, raise the limit at the desk or with \
                 `tandem ctl limits raise`. If not, change the passwords that were used.",
            ),
            Self::CallLimitWarning => (
                "call-limit-warning",
                ticket,
                true,
                0,
                "Check today's outgoing calls. If they are yours, raise the limit or open the number.",
            ),
            Self::PartnerUnreached => (
                "partner-unreached",
                ticket,
                false,
                10 * 60_000,
                "Look at the webhook and the secret of this [[partner]], or at the service of this [[channel]]. Its letters wait, and are tried for a day.",
            ),
            Self::ChannelFailing => (
                "channel-failing",
                ticket, // Anybody can send a push with a wrong signature, and must not wake an operator.
                true,
                5_000,
                "Open Lines at the desk to see the channel's last error. Correct its settings or ask the \
                 provider, then press Test.",
            ),
        };
        Facts { name, severity, of_cluster, raise_after_ms, action }
    }
}
