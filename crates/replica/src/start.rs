//! Restores a replica at startup from its log, snapshot, cache and records.
//!
//! The log is authoritative. The cache is used if it matches the log, and discarded otherwise. Any other mismatch is an
//! error that says what to do (`docs/internals/cluster.md`).

use tandem_cluster::cache::{Cache, Mark};
use tandem_cluster::driver::{begin, genesis};
use tandem_cluster::records::{RecordSink, Records, quarantine};
use tandem_cluster::snapshot::SnapshotFiles;
use tandem_cluster::store::{Store, StoreError};
use tandem_cluster::{
    Driver, EngineLog, Index, Log, Millis, NodeId, Options, SnapshotData, StartError as DriverError,
};

use super::config::{ReplicaConfig, StartError};
use super::identity::{self, Admission};
use super::logger::logger;
use super::machine::Machine;
use super::place::Place;
use std::collections::BTreeMap;

/// What the Raft thread begins with.
pub(super) struct Recovered<M> {
    pub(super) store: Store,
    pub(super) driver: Driver<EngineLog>,
    pub(super) machine: M,
    pub(super) files: SnapshotFiles,
    pub(super) cache: Option<Cache>,
    pub(super) records: Option<Records>,
    /// What the cache has already.
    pub(super) kept: Index,
    pub(super) admission: Admission,
}

/// Opens everything in the data directory.
pub(super) fn recover<M: Machine>(
    config: &mut ReplicaConfig,
    mut machine: M,
) -> Result<Recovered<M>, StartError> {
    check(config)?;
    let store = Store::open(&config.data, config.node)?;
    let files = SnapshotFiles::open(store.snapshots())?;
    let (mut log, opened) = EngineLog::open(&store.log()).map_err(DriverError::Log)?;
    if let Some(copy) = opened.torn {
        tracing::warn!(copy = %copy.display(), "the end of the log was torn and is cut off");
    }
    check_recovery(config, &store, log.is_new())?;
    let admission = Admission::start(config, &log)?;
    if log.is_new() && !config.join {
        let genesis = genesis(&addresses(config), Vec::new());
        files.write(&genesis, &machine.snapshot())?;
        begin(&mut log, &genesis).map_err(DriverError::Log)?;
    }
    let snapshot = log.snapshot().map_or(0, |snapshot| snapshot.get_metadata().index);
    let records = config.records.take().map(|sink| open_records(&store, &files, &log, sink));
    let records = records.transpose()?;
    let cached = from_cache(&store, &log, records.as_ref(), &mut machine)?;
    let (cache, (applied, applied_at)) = match cached {
        Some((cache, mark)) => (Some(cache), (mark.index, mark.at)),
        None => {
            let restored = from_snapshot(&files, &log, &mut machine)?;
            let cache = Cache::wiped(&store.cache());
            let lost = |error| tracing::warn!(%error, "there will be no cache of the state");
            (cache.map_err(lost).ok(), restored)
        }
    };
    tracing::info!(applied, snapshot, log = log.last_index(), "state recovered");
    let options = Options {
        election_ticks: config.election_ticks,
        heartbeat_ticks: config.heartbeat_ticks,
        seed: rand::random(),
        incarnation: (config.clock)(),
        applied,
        applied_at,
        ..Options::new(config.node)
    };
    let driver = Driver::new(&options, log, &logger())?;
    admission.set_view(identity::view(&driver));
    Ok(Recovered { store, driver, machine, files, cache, records, kept: applied, admission })
}

fn check(config: &ReplicaConfig) -> Result<(), StartError> {
    let alone = config.members.keys().all(|node| *node == config.node) && !config.join;
    if !alone && config.secret.is_empty() {
        return Err(StartError::Missing("a secret that its members share"));
    }
    if !alone && config.listen.is_none() {
        return Err(StartError::Missing("an address at which each of its members listens"));
    }
    if !alone && !config.join && !config.members.contains_key(&config.node) {
        let members = config.members.keys().copied().collect();
        return Err(StartError::NotMember { node: config.node, members });
    }
    Ok(())
}

/// Checks that the directory and the configuration agree on the last recovery, if there was one.
fn check_recovery(config: &ReplicaConfig, store: &Store, is_new: bool) -> Result<(), StartError> {
    match (store.recovery()?, &config.recovery) {
        (None, None) => Ok(()),
        (Some(code), known) if known.as_ref() == Some(&code) => Ok(()),
        (Some(code), _) => Err(StartError::Recovered { code }),
        (None, Some(_)) if !is_new => Err(StartError::BeforeRecovery),
        (None, Some(_)) if !config.join => Err(StartError::BeginsAnew),
        (None, Some(code)) => Ok(store.recovered(code)?),
    }
}

/// The first voters, as the log keeps them.
fn addresses(config: &ReplicaConfig) -> BTreeMap<NodeId, Vec<u8>> {
    let encoded = |place: &Place| place.cluster.on_this_machine().to_string().into_bytes();
    let mut addresses: BTreeMap<_, _> =
        config.members.iter().map(|(node, place)| (*node, encoded(place))).collect();
    addresses.entry(config.node).or_default();
    addresses
}

/// A node that can fetch good records from another one starts with damaged ones, in quarantine.
fn open_records(
    store: &Store,
    files: &SnapshotFiles,
    log: &EngineLog,
    sink: Box<dyn RecordSink>,
) -> Result<Records, StartError> {
    let path = store.records();
    let can_repair = log.membership().conf_state.voters.len() > 1;
    let open = if can_repair { Records::open_or_set_aside } else { Records::open };
    let mut records = open(&path, sink)?;
    let snapshot = log.snapshot().map_or(0, |snapshot| snapshot.get_metadata().index);
    // The process may have ended before it imported the records that came with the snapshot.
    let copy = files.records_path(snapshot);
    if copy.exists() {
        match records.take_in(&copy) {
            Err(StoreError::Damaged { .. }) if can_repair => (),
            taken => taken?,
        }
    }
    let (applied, last) = (records.applied(), log.last_index());
    // The leader copied them after it had made the snapshot that they came with.
    if applied > last && !records.are_received() {
        return Err(DriverError::LogLost { applied, last }.into());
    }
    if has_gap(&records, snapshot) && !(can_repair && quarantine::reason(&path).is_some()) {
        let why = format!("it ends at entry {applied}, before the snapshot at {snapshot}");
        if !can_repair {
            return Err(StoreError::Damaged { path, why }.into());
        }
        quarantine::begin(&path, &format!("{} is damaged: {why}", path.display()))
            .map_err(|error| StoreError::Disk { path, error })?;
    }
    Ok(records)
}

/// Whether the records lack entries that the log no longer has.
pub(super) fn has_gap(records: &Records, snapshot: Index) -> bool {
    records.applied() < snapshot && snapshot > tandem_cluster::driver::GENESIS_INDEX
}

/// The cache, if the state was restored from it.
fn from_cache<M: Machine>(
    store: &Store,
    log: &EngineLog,
    records: Option<&Records>,
    machine: &mut M,
) -> Result<Option<(Cache, Mark)>, StartError> {
    let doubt = |why: String| tracing::warn!(why, "the cache is not used and begun anew");
    let (cache, mark) = match Cache::open(&store.cache()) {
        Ok((cache, Some(mark))) => (cache, mark),
        Ok((_, None)) => return Ok(None),
        Err(error) => {
            doubt(error.to_string());
            return Ok(None);
        }
    };
    if mark.index > log.last_index() {
        return Err(DriverError::LogLost { applied: mark.index, last: log.last_index() }.into());
    }
    let term = log.term(mark.index).map_err(DriverError::Log)?;
    if term != Some(mark.term) {
        doubt(format!("entry {} has term {term:?}, the cache {}", mark.index, mark.term));
        return Ok(None);
    }
    if records.is_some_and(|records| records.applied() < mark.index) {
        doubt(format!("it is at entry {}, ahead of the records", mark.index));
        return Ok(None);
    }
    let restored = cache.pairs().map_err(|error| error.to_string()).and_then(|pairs| {
        machine.restore_pairs(&mut pairs.into_iter()).map_err(|error| error.to_string())
    });
    match restored {
        Ok(()) => Ok(Some((cache, mark))),
        Err(why) => {
            doubt(why);
            Ok(None)
        }
    }
}

/// Applied index and time of the newest snapshot, to which the machine was brought.
fn from_snapshot<M: Machine>(
    files: &SnapshotFiles,
    log: &EngineLog,
    machine: &mut M,
) -> Result<(Index, Millis), StartError> {
    let Some(noted) = log.snapshot() else { return Ok((0, 0)) };
    let index = noted.get_metadata().index;
    let (snapshot, state) = files.read(&noted)?;
    let data = SnapshotData::decode(&snapshot.data).map_err(DriverError::Log)?;
    machine.restore(&state).map_err(|error| StartError::Restore { index, error })?;
    Ok((index, data.at))
}
