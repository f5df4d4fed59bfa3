//! Keeps a restore to an earlier moment from undoing the protective decisions that were made since.
//!
//! It rebuilds the newest state that the backups reach, and lets the features and [`dismissals`] compare the two. All of that
//! happens before the restored folder gets its name, so no node ever runs without the decisions.

use std::io::ErrorKind;
use std::path::{Path, PathBuf};

use anyhow::{Context as _, anyhow};
use rusqlite::Connection;
use tandem_bucket::BucketError;
use tandem_center::{Center, Outcome};
use tandem_cluster::records::RecordSink as _;
use tandem_cluster::store::StoreError;
use tandem_records::{Row, Sink};
use tandem_settings::clock::unix_ms;
use tandem_store::restore::{Repeated, Restore};
use tandem_store::{Failure, Reader};

use super::folder::Folder;
use super::restore::{configuration_of, lay_records, replay};
use super::{Backup, Point, dismissals, said};
use crate::features::FEATURES;

/// The centre at the newest moment that can be read.
#[derive(Debug)]
pub(super) struct Later {
    /// That moment.
    pub(super) point: Point,
    center: Center,
    records: PathBuf,
    /// The text of a node's file from then; empty if no backup has one.
    file: String,
}

impl Later {
    /// Rebuilds it in a scratch folder; none if no backup that can be read goes beyond the restored moment. A damaged backup
    /// may be the reason for the restore, so it only adds to `warnings`.
    pub(super) fn read(
        folder: &Folder,
        backups: &[Backup],
        (restored, scratch): (Point, &Path),
        warnings: &mut Vec<String>,
    ) -> anyhow::Result<Option<Self>> {
        let mut usable = backups.to_vec();
        usable.sort_by_key(|backup| backup.last);
        while let Some(newest) = usable.last().filter(|of| of.last.index > restored.index) {
            let records = scratch.join(format!("{}.sqlite", usable.len()));
            match Self::rebuild(folder, &usable, records) {
                Ok(later) => return Ok(Some(later).filter(|of| of.point.index > restored.index)),
                Err(error) if is_local_or_passing(&error) => return Err(error),
                Err(error) => warnings.push(format!(
                    "The backup that ends at {} cannot be read: {error:#}",
                    said(newest.last.at)
                )),
            }
            usable.pop();
        }
        Ok(None)
    }

    fn rebuild(folder: &Folder, backups: &[Backup], records: PathBuf) -> anyhow::Result<Self> {
        let (way, _) = lay_records(folder, &records, (None, true), backups)?;
        let (center, point) = replay(folder, &way, &records, u64::MAX)?;
        let file = configuration_of(folder, point, backups);
        Ok(Self { point, center, records, file })
    }

    /// Repeats its decisions in a restored state and its records, which both rise to the newest format version. `file` is the
    /// restored node's file, if there is one.
    pub(super) fn repeat(
        &self,
        (center, common_index): (&mut Center, u64),
        (records, file): (&Path, &Path),
        report: &mut Repeated,
    ) -> anyhow::Result<()> {
        let catalog = FEATURES.catalog();
        let (mut sink, later_db) =
            (Sink::new(catalog.clone()), Reader::new(&self.records).connect()?);
        let mut connection = Connection::open(records)?;
        connection.pragma_update(None, "secure_delete", "ON")?;
        let db = connection.transaction()?;
        sink.prepare(&db)?;
        let mut write_rows = |center: &Center, outcome: &Outcome| {
            let rows = Row::all(center, outcome);
            rows.iter().try_for_each(|row| sink.write(&db, center.index(), row))
        };
        let upgraded = center.upgrade_restored();
        write_rows(center, &upgraded)?;
        let mut restore = Restore {
            db: &db,
            center,
            later_db: &later_db,
            later: &self.center,
            common_index: common_index.cast_signed(),
            catalog: &catalog,
            now: unix_ms(),
            write_rows: &mut write_rows,
            report,
        };
        for feature in catalog.features() {
            feature.repeat_decisions(&mut restore).map_err(explained).context(feature.name())?;
        }
        dismissals::repeat(&mut restore, file, &self.file).context("people")?;
        Ok(db.commit()?)
    }
}

pub(super) fn explained(failure: Failure) -> anyhow::Error {
    match failure {
        Failure::Refused(why) | Failure::Noted(why) => anyhow!(why.message),
        Failure::Store(error) => error.into(),
    }
}

/// An outage of the store or a full disk is no damage of a backup, and must not make decisions get lost.
fn is_local_or_passing(error: &anyhow::Error) -> bool {
    let is_full = |error: &std::io::Error| {
        matches!(error.kind(), ErrorKind::StorageFull | ErrorKind::QuotaExceeded)
    };
    error.is::<BucketError>()
        || error
            .downcast_ref::<StoreError>()
            .is_some_and(|of| !matches!(of, StoreError::Damaged { .. }))
        || error.chain().filter_map(|cause| cause.downcast_ref()).any(is_full)
}
