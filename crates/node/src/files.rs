//! The file store on a node: opening it, its workers, and its alarms, metrics and audit.

mod backup_age;
pub(crate) mod compression;
mod needs;
mod object_store;
mod parts;

use std::sync::{Arc, OnceLock, Weak};

use tandem_audio::recordings::Recordings;
use tandem_files::{Cluster, FileKeys, Files, PeerKey, Report};
use tandem_protocol::alarm::Kind;
use tandem_records::audit::report::{self, Finding};
use tandem_replica::Keyring;
use tandem_settings::clock::unix_ms;
use tandem_settings::config::Config;
use tandem_settings::config::sections::{Member, MemberRole};
use tandem_store::Reader;

pub(crate) use self::backup_age::BackupAge;
pub use self::backup_age::{backup_age, note_backup};
use self::needs::NeededFiles;
pub(crate) use self::object_store::{ObjectStore, watch as watch_object_store};
pub use self::parts::PartRows;
use crate::node::Node;

/// The node, once it is there.
type Outlet = Arc<OnceLock<Weak<Node>>>;

type Opened = (Arc<Files>, Arc<Recordings>, Option<Arc<ObjectStore>>);

/// Opens the store, the recordings in it and its object store. Call it before anything is recorded.
pub(crate) fn open(
    config: &Config,
    outlet: &Outlet,
    keyring: Arc<Keyring>,
) -> anyhow::Result<Opened> {
    let (id, data) = (config.node.id.get().into(), &config.node.data);
    let files = Files::open(id, data, cluster(config, keyring));
    files.use_keys(self::keyring(config)?);
    files.use_needs(Arc::new(NeededFiles(Arc::clone(outlet))));
    let rows = Arc::new(PartRows::of_node(Reader::of_node(data), Arc::clone(outlet)));
    let recordings = Recordings::of_config(config, Arc::clone(&files), rows)?;
    let object_store = ObjectStore::open(config)?;
    Ok((files, recordings, object_store))
}

/// The keys that `[encryption]` names.
///
/// # Errors
/// A file cannot be read, or holds no key.
pub fn keyring(config: &Config) -> std::io::Result<FileKeys> {
    let section = &config.encryption;
    let others: Vec<_> = section.other_key_files.iter().map(|file| config.input(file)).collect();
    FileKeys::read(section.key_file.as_ref().map(|file| config.input(file)).as_deref(), &others)
}

/// The members according to the configuration, until the log says who they are. A single node with a
/// secret may be joined by others.
fn cluster(config: &Config, keyring: Arc<Keyring>) -> Option<Cluster> {
    let key = PeerKey::from_secrets(&config.cluster.recording_secrets());
    let members = config.cluster.member.iter().filter(|member| member.role == MemberRole::Calls);
    let http = |member: &Member| member.http.as_ref()?.socket();
    let members = members.map(|member| (member.id.get().into(), http(member))).collect();
    Some(Cluster { members, keyring, key: key.filter(|_| !config.is_witness())? })
}

/// The repair loop and the scrub.
pub(crate) async fn maintain_store(node: Weak<Node>) {
    let Some(files) = node.upgrade().map(|node| Arc::clone(&node.file_store)) else { return };
    files.maintain().await;
}

/// Sealing, listing and deleting parts of recordings.
pub(crate) async fn maintain_recordings(node: Weak<Node>) {
    let Some(recordings) = node.upgrade().map(|node| Arc::clone(&node.recordings)) else { return };
    recordings.maintain().await;
}

/// The current problems of the file store. `copied_before` is the number of copies at the last check.
pub(crate) fn problems(node: &Node, copied_before: &mut u64) -> Vec<(Kind, String)> {
    let (report, figures) = (node.file_store.report(), node.file_store.figures());
    let (parts_copied, parts_waiting) = node.recordings.copies();
    let copied = figures.copied + parts_copied;
    // On a busy node some file always waits. What matters is that none is copied.
    let is_stuck = std::mem::replace(copied_before, copied) == copied;
    let waiting = if is_stuck { figures.waiting.max(parts_waiting) } else { 0 };
    let mut found = Vec::new();
    if report.lost > 0 {
        found.push((Kind::FilesLost, lost(&report)));
    }
    let failure = node.object_store.as_ref().and_then(|store| store.failure());
    found
        .extend(failure.or(report.bucket_error.clone()).map(|why| (Kind::ObjectStoreFailing, why)));
    found.extend(node.file_store.encryption_failure().map(|why| (Kind::EncryptionFailing, why)));
    let overdue = compression::overdue(&node.recordings.backlog().0, unix_ms());
    found.extend(overdue.map(|detail| (Kind::CompressionBehind, detail)));
    let at_risk = waiting.max(report.under_replicated + report.unreachable);
    if at_risk > 0 {
        found.push((
            Kind::CopiesWaiting,
            format!("{at_risk} files have no second copy, or none at another site"),
        ));
    }
    found
}

fn lost(report: &Report) -> String {
    let examples = report.lost_examples[..report.lost_examples.len().min(3)].join(", ");
    format!("{} files are lost, for example {examples}", report.lost)
}

/// Adds the result of a check of the files to an audit.
pub fn audit(audit: &mut report::Report, files: &Report) {
    let Report { needed, under_replicated, unreachable, loss_accepted, .. } = *files;
    let safe = needed.saturating_sub(under_replicated + unreachable + loss_accepted + files.lost);
    if safe > 0 {
        audit
            .covers
            .push(format!("{safe} of {needed} files had all their copies at the last check"));
    }
    let gaps = [
        (under_replicated, "files have no second copy"),
        (unreachable, "files are on no node that answers"),
        (loss_accepted, "files are lost, and an administrator has accepted that"),
    ];
    let gaps = gaps.into_iter().filter(|(count, _)| *count > 0);
    audit.gaps.extend(gaps.map(|(count, what)| format!("{count} {what}")));
    if files.lost > 0 {
        audit.add([Finding::records(None, lost(files))]);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_audit_fails_for_lost_files_and_names_those_at_risk() {
        let mut files = Report { needed: 9, under_replicated: 2, ..Report::default() };
        let mut found = report::Report { good: true, ..Default::default() };
        audit(&mut found, &files);
        assert!(found.good);
        assert_eq!(found.covers, ["7 of 9 files had all their copies at the last check"]);
        assert_eq!(found.gaps, ["2 files have no second copy"]);
        (files.lost, files.lost_examples) = (1, vec!["r.0.wav".into()]);
        audit(&mut found, &files);
        assert!(!found.good);
        assert_eq!(found.findings[0].what, "1 files are lost, for example r.0.wav");
    }
}
