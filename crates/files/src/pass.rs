//! One pass over all needed files: count the copies, make the missing ones, drop surplus ones.
//!
//! Every node makes passes. All choose the same receiver for a file, so passes that run at the same
//! time do not make extra copies. A pass for the removal of a member does not count its copies.

use std::collections::BTreeSet;
use std::io;
use std::sync::Arc;
use std::time::Duration;

use futures_util::future::join_all;

use crate::bucket::Listing;
use crate::key::{Hash, Key};
use crate::owners::Need;
use crate::report::Report;
use crate::requests::Request;
use crate::transfer::{CopyError, Purpose};
use crate::{Files, lock, unix_ms};

/// Copies of each file.
const COPIES: usize = 2;

/// Lost files that a report lists. The others are only counted.
const LOST_FILES_MAX: usize = 100_000;

/// Lost files that a report names to operators.
const LOST_EXAMPLES_MAX: usize = 20;

/// The pause after each page, which limits a pass to 25,000 files a second.
const PAGE_PAUSE: Duration = Duration::from_millis(20);

/// An order of the members that differs from file to file, and is the same on all nodes.
fn rank(key: &Key, node: u64) -> Hash {
    Hash::of(format!("{} {node}", key.hash).as_bytes())
}

pub(crate) struct Pass<'a> {
    files: &'a Arc<Files>,
    /// The member that is about to be removed.
    leaving: Option<u64>,
    /// All members, ascending.
    members: Vec<u64>,
    /// Members that failed to answer. They are not asked again in this pass.
    silent: BTreeSet<u64>,
    /// Members that have no room or failed to take a copy. They get no more in this pass.
    refusing: BTreeSet<u64>,
    listing: Listing,
    report: Report,
}

impl<'a> Pass<'a> {
    pub(crate) fn new(files: &'a Arc<Files>, leaving: Option<u64>) -> Self {
        let mut members = files.peers.others();
        members.push(files.node);
        members.sort_unstable();
        let (silent, refusing, listing, report) = Default::default();
        Self { files, leaving, members, silent, refusing, listing, report }
    }

    pub(crate) async fn run(mut self) -> io::Result<Report> {
        let needs = self.files.needs()?;
        // First this, then the rows: a file that stops being unlisted is in the rows by then.
        if let Some(node) = self.leaving {
            self.count_unlisted(node).await;
        }
        needs.catch_up().await?;
        if let Some(node) = self.leaving.filter(|node| self.silent.contains(node)) {
            self.report.not_moved += needs.unfinished(node).await?;
        }
        let mut page = needs.page(None).await?;
        while !page.is_empty() {
            let mut missing = Vec::new();
            let holders = self.holders(&page).await?;
            for (key, holders) in page.iter().zip(holders) {
                self.report.needed += 1;
                if self.is_in_bucket(key, &holders).await? {
                    continue;
                }
                match holders.is_empty() {
                    true => missing.push(key.clone()),
                    false => self.balance(key, holders).await?,
                }
                lock(&self.files.state).progress = (self.report.needed, self.report.copied);
            }
            self.count_missing(missing).await?;
            tokio::time::sleep(PAGE_PAUSE).await;
            page = needs.page(page.pop()).await?;
        }
        Ok(Report { at: unix_ms(), silent: self.silent.into_iter().collect(), ..self.report })
    }

    async fn count_unlisted(&mut self, node: u64) {
        let unlisted = match node == self.files.node {
            true => Ok(self.files.unlisted()),
            false => self.files.ask(node, &Request::Unlisted).await,
        };
        match unlisted {
            Ok(count) => self.report.unlisted = count,
            Err(_) => drop(self.silent.insert(node)),
        }
    }

    /// For each key, the members that have a copy.
    async fn holders(&mut self, keys: &[Key]) -> io::Result<Vec<Vec<u64>>> {
        let (files, is_removal) = (self.files, self.leaving.is_some());
        let mut answers = vec![(files.node, files.has_here(keys.to_vec(), is_removal).await?)];
        let request = Request::Has { keys: keys.to_vec(), is_removal };
        let mut asked = self.members.clone();
        asked.retain(|node| *node != files.node && !self.silent.contains(node));
        let questions: Vec<_> =
            asked.iter().map(|node| files.ask_each(*node, &request, keys.len())).collect();
        for (node, answer) in asked.iter().zip(join_all(questions).await) {
            match answer {
                Ok(has) => answers.push((*node, has)),
                Err(error) => {
                    tracing::info!(node, %error, "a member does not say which files it has");
                    self.silent.insert(*node);
                }
            }
        }
        answers.sort_unstable();
        let of =
            |at: usize| answers.iter().filter(|(_, has)| has[at]).map(|(node, _)| *node).collect();
        Ok((0..keys.len()).map(of).collect())
    }

    /// Whether the bucket has the file. Uploads this node's copy if not, and evicts it if it is old.
    async fn is_in_bucket(&mut self, key: &Key, holders: &[u64]) -> io::Result<bool> {
        let files = self.files;
        let usable = files.bucket.get().filter(|_| self.report.bucket_error.is_none());
        let Some((bucket, cache_for)) = usable else { return Ok(false) };
        let found = match self.listing.has(&**bucket, key).await {
            Ok(true) if holders.contains(&files.node) => {
                let age = if files.is_full() { Duration::ZERO } else { *cache_for };
                files.on_disk(key, move |disk, key| disk.remove_older(key, age)).await?;
                Ok(true)
            }
            Ok(false) if holders.first() == Some(&files.node) => files.upload(key).await,
            found => found,
        };
        Ok(found.unwrap_or_else(|error| {
            tracing::warn!(%error, "the object store fails; files are kept on two nodes meanwhile");
            self.report.bucket_error = Some(error.to_string());
            false
        }))
    }

    /// Brings a file that has at least one copy to the right number of copies.
    async fn balance(&mut self, key: &Key, holders: Vec<u64>) -> io::Result<()> {
        let leaving = self.leaving;
        let stays = move |node: &u64| Some(*node) != leaving;
        let wanted = self.members.iter().copied().filter(stays).count().clamp(1, COPIES);
        let mut safe: Vec<u64> = holders.iter().copied().filter(stays).collect();
        let is_on_leaver = safe.len() < holders.len();
        if is_on_leaver && wanted == 1 {
            // The only remaining copy must be good. Its holder verifies it when asked to fetch it.
            safe.clear();
        }
        if safe.len() < wanted && (is_on_leaver || !self.waits_for_silent_member()) {
            let mut receivers: Vec<u64> = self.members.iter().copied().filter(stays).collect();
            let first = safe.first().copied().unwrap_or(holders[0]);
            receivers.sort_by_cached_key(|node| {
                (self.files.share_site(first, *node), *node <= first, *node)
            });
            for node in receivers {
                if safe.len() < wanted
                    && !safe.contains(&node)
                    && self.copy(key, &holders, node).await
                {
                    safe.push(node);
                }
            }
        }
        if safe.len() < wanted {
            self.report.under_replicated += 1;
            self.report.not_moved += u64::from(is_on_leaver);
        } else if !self.spread(key, &safe).await {
            self.report.under_replicated += 1;
        } else if holders.len() > COPIES {
            self.drop_surplus(key, holders).await?;
        }
        Ok(())
    }

    /// Copies a file to another site if all its copies are at one. False if there is another site and it
    /// gets none. A later pass drops the surplus copy.
    async fn spread(&mut self, key: &Key, holders: &[u64]) -> bool {
        let mut elsewhere = self.members.clone();
        elsewhere.retain(|node| {
            Some(*node) != self.leaving && !self.files.share_site(holders[0], *node)
        });
        if elsewhere.is_empty() || holders.iter().any(|node| elsewhere.contains(node)) {
            return true;
        }
        elsewhere.sort_by_cached_key(|node| rank(key, *node));
        for node in elsewhere {
            if self.copy(key, holders, node).await {
                return true;
            }
        }
        false
    }

    /// Whether a silent member may just be restarting. Copying its files would be wasted work.
    fn waits_for_silent_member(&self) -> bool {
        let mut staying = self.silent.iter().filter(|node| Some(**node) != self.leaving);
        staying.any(|node| self.files.peers.silent_for(*node) < self.files.timing.absence)
    }

    async fn copy(&mut self, key: &Key, holders: &[u64], to: u64) -> bool {
        // A member without room can still verify the copy that it has.
        if self.silent.contains(&to) || (self.refusing.contains(&to) && !holders.contains(&to)) {
            return false;
        }
        for &from in holders {
            if from == to {
                continue;
            }
            let Err(error) = self.files.copy(key, (from, to), Purpose::Repair).await else {
                self.report.copied += 1;
                lock(&self.files.state).figures.copied += 1;
                return true;
            };
            tracing::warn!(file = %key, from, to, %error, "a file is not copied");
            match error {
                CopyError::Full => drop(self.refusing.insert(to)),
                CopyError::Peer(_) => drop(self.silent.insert(to)),
                CopyError::Failed(_) => continue,
            }
            break;
        }
        false
    }

    /// Drops this node's copy if two members that rank higher for this file have verified theirs.
    /// The highest never drops its copy, whatever each node believes. Members at other sites come next.
    async fn drop_surplus(&self, key: &Key, mut holders: Vec<u64>) -> io::Result<()> {
        let files = self.files;
        holders.sort_by_cached_key(|node| rank(key, *node));
        let highest = holders[0];
        holders[1..].sort_by_cached_key(|node| files.share_site(highest, *node));
        let (keepers, surplus) = holders.split_at(COPIES);
        if !surplus.contains(&files.node) || files.keeps_surplus() {
            return Ok(());
        }
        for node in keepers {
            let request = Request::Verify { key: key.clone() };
            if !files.ask::<bool>(*node, &request).await.unwrap_or(false) {
                return Ok(());
            }
        }
        if files.keeps_surplus() {
            return Ok(());
        }
        files.on_disk(key, |disk, key| disk.remove_older(key, Duration::ZERO)).await
    }

    /// Counts files that nobody who answered has.
    async fn count_missing(&mut self, keys: Vec<Key>) -> io::Result<()> {
        if keys.is_empty() {
            return Ok(());
        }
        // They may have been deleted on purpose since the page was read.
        let needs = self.files.needs()?;
        needs.catch_up().await?;
        let found = needs.of(keys.clone()).await?;
        let leaver_is_silent = self.leaving.is_some_and(|node| self.silent.contains(&node));
        let is_unsure =
            self.silent.len() > usize::from(leaver_is_silent) || self.report.bucket_error.is_some();
        let report = &mut self.report;
        for (key, need) in keys.into_iter().zip(found) {
            report.not_moved += u64::from(leaver_is_silent && need == Need::Needed);
            match need {
                Need::Unused => report.needed -= 1,
                Need::LossAccepted => report.loss_accepted += 1,
                Need::Needed if is_unsure => report.unreachable += 1,
                Need::Needed => {
                    report.lost += 1;
                    if report.lost_examples.len() < LOST_EXAMPLES_MAX {
                        report.lost_examples.push(key.to_string());
                    }
                    if report.lost_files.len() < LOST_FILES_MAX {
                        report.lost_files.push(key);
                    }
                }
            }
        }
        Ok(())
    }
}
