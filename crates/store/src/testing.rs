//! What the tests of all features share.

use rusqlite::Connection;

use crate::erasure::ErasureReport;
use crate::{Catalog, DataSubject, Failure, Transaction};

/// Random numbers from a seed.
#[derive(Debug)]
pub struct Random(pub u64);

impl Random {
    /// A number below `n`.
    pub fn below(&mut self, n: u64) -> u64 {
        self.0 =
            self.0.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1_442_695_040_888_963_407);
        (self.0 >> 33) % n
    }

    /// One of these.
    pub fn of<T: Clone>(&mut self, all: &[T]) -> T {
        all[self.below(all.len() as u64) as usize].clone()
    }
}

/// A transaction at this time without a log, on a connection that may write.
pub fn transaction<'a>(db: &'a Connection, catalog: &'a Catalog, at: i64) -> Transaction<'a> {
    Transaction { db, index: i64::from(i32::MAX), at, by: None, catalog, subject: "" }
}

/// Erases a person in every feature, as the job does. Returns the report, and the most steps that a feature took.
pub fn erase(
    tx: &Transaction<'_>,
    subject: &DataSubject,
) -> Result<(ErasureReport, usize), Failure> {
    let (mut report, mut most) = (ErasureReport::default(), 0);
    for feature in tx.catalog.features() {
        let (mut next, mut steps) = (Some(0), 0);
        while let Some(after) = next {
            let found = feature.erasable(tx.db, subject, after)?;
            feature.erase(tx, &found.batch, &mut report)?;
            (next, steps) = (found.next, steps + 1);
        }
        most = most.max(steps);
    }
    Ok((report, most))
}
