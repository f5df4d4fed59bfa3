//! The state as key-value pairs, as a snapshot, and as a hash.
//!
//! A pair for every call, agent, session and so on, so that a command writes only what it
//! touched. Indexes are not stored. A snapshot is all pairs behind a version, which is the one that
//! the cluster has agreed on, so that every node reads it; what was written by a foreign program is
//! told from what is damaged, and neither is ever loaded in part. When the version rises, every pair
//! is written anew: all pairs of a store are of one version.

mod loader;

use serde::{Deserialize, Serialize};
use tandem_codec::Format;

use self::loader::Loader;
use crate::agent::{Remembered, Results};
use crate::call::FlowKey;
use crate::hash::Hash;
use crate::legacy::state as legacy;
use crate::publication::PUBLISHED_BYTES_MAX;
use crate::state::Node;
use crate::task::{ROSTER_BYTES_MAX, Roster};
use crate::version::{self, Foreign};
use crate::{AgentId, Call, Center, Index, Millis, Touched};

/// What a snapshot begins with.
const MAGIC: &[u8; 4] = b"TCtr";

/// Bytes of the directory in one value: the cache keeps values of more than about 128 kB apart
/// and never syncs them.
const CHUNK_BYTES: usize = 64 << 10;

/// Chunks of the largest directory, and of the largest text that it is made of, with its revision.
const CHUNKS_MAX: usize = crate::directory::DIRECTORY_BYTES_MAX.div_ceil(CHUNK_BYTES);
const PUBLISHED_CHUNKS_MAX: usize = PUBLISHED_BYTES_MAX.div_ceil(CHUNK_BYTES) + 1;

/// A key and what is under it; None: nothing any more.
pub type Change = (Vec<u8>, Option<Vec<u8>>);

/// Why stored bytes are not a state.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum LoadError {
    /// Written by a program that this one does not understand.
    #[error("the state has {0}")]
    Foreign(#[from] Foreign),
    /// Not what was written.
    #[error("the state is damaged: {what}")]
    Corrupt { what: String },
}

/// What the rest of the state stands on.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
struct Meta {
    version: u8,
    index: Index,
    at: Millis,
}

/// One remembered result, with its place among the results of its agent.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
struct StoredResult {
    sequence: u64,
    result: Remembered,
}

/// All that is known of a trunk.
#[derive(Default, PartialEq, Serialize, Deserialize)]
struct StoredTrunk {
    traffic: Option<crate::trunk::Trunk>,
    registration: Option<crate::trunk::Standing>,
    status: Option<crate::trunk_status::TrunkStatus>,
}

/// One piece of the encoded directory, or of what was published.
#[derive(Serialize, Deserialize)]
struct Chunk<'a> {
    /// How many there are. One with a number from here on is a leftover.
    count: u32,
    bytes: &'a [u8],
}

/// The first byte of a key. `K` and `S` are taken by [`legacy`].
pub(crate) mod tag {
    pub(super) const META: u8 = b'm';
    pub(super) const CALL: u8 = b'c';
    pub(super) const AGENT: u8 = b'a';
    pub(super) const SESSION: u8 = b's';
    pub(super) const QUEUE: u8 = b'q';
    pub(super) const NODE: u8 = b'n';
    pub(super) const HOME: u8 = b'h';
    pub(super) const FLOW: u8 = b'f';
    pub(super) const DIRECTORY: u8 = b'd';
    pub(super) const RESULT: u8 = b'r';
    pub(super) const REGISTRATION: u8 = b'p';
    pub(super) const COUNTS: u8 = b't';
    pub(super) const SERVED: u8 = b'l';
    pub(crate) const TRUNK: u8 = b'k';
    /// Of version 4.
    pub(super) const NUMBERING: u8 = b'N';
    pub(super) const MESSAGE: u8 = b'g';
    pub(super) const HOLD: u8 = b'H';
    /// Of version 4.
    pub(super) const OWN_PASSWORD: u8 = b'w';
    pub(super) const PUBLISHED: u8 = b'P';
    /// Of version 4, these four.
    pub(super) const TASK: u8 = b'T';
    pub(super) const GIVEN: u8 = b'G';
    pub(super) const WANTS: u8 = b'W';
    pub(super) const ROSTER: u8 = b'R';
    /// Of version 5.
    pub(super) const CLOCK_JUMP: u8 = b'J';
    pub(super) const DIALER: u8 = b'D';
    pub(super) const FRAUD: u8 = b'F';
    pub(super) const SITES: u8 = b'Z';
    pub(super) const ACCOUNT: u8 = b'A';
    /// Of version 6.
    pub(super) const REVOKED: u8 = b'X';
    pub(super) const EMERGENCY: u8 = b'E';
    pub(super) const PERSON: u8 = b'e';
    pub(super) const NUMBER: u8 = b'u';
    pub(super) const OBJECT: u8 = b'O';
    pub(super) const SIGN_INS: u8 = b'I';
    /// Only in a restored state, of any version.
    pub(super) const TRIAL: u8 = b'y';
    /// Of version 8.
    #[cfg(feature = "next-version")]
    pub(super) const REHEARSED: u8 = b'v';
}

impl Center {
    /// The pairs to write after a command, deletions among them. The last is always the point
    /// that the state has reached, so all are to be written in one batch.
    #[must_use]
    pub fn changed(&self, touched: &Touched) -> Vec<Change> {
        if touched.version {
            return self.rewritten(touched);
        }
        let mut pairs = Vec::with_capacity(touched.calls.len() + 4);
        for id in &touched.calls {
            let call = self.calls.get(id).map(|call| self.stored_call(call));
            pairs.push((key_u64(tag::CALL, id.0), call));
        }
        for id in &touched.agents {
            let agent = self.agents.get(id).map(|agent| self.format().encode(&**agent));
            pairs.push((key(tag::AGENT, id.as_str()), agent));
        }
        for id in &touched.sessions {
            pairs.push((key_u64(tag::SESSION, id.0), self.stored(self.sessions.get(id))));
        }
        for id in &touched.queues {
            let own = self
                .queues
                .get(id)
                .map(|queue| self.format().encode(&(&queue.totals, &queue.memory)));
            pairs.push((key(tag::QUEUE, id.as_str()), own));
        }
        for id in &touched.nodes {
            let node = self.nodes.get(id).map(|node| self.stored_node(node));
            pairs.push((key_u64(tag::NODE, id.0), node));
        }
        for id in &touched.homes {
            pairs.push((key_u64(tag::HOME, id.0), self.stored(self.homes.get(id))));
        }
        for id in &touched.registrations {
            let registration = self.stored(self.registrations.get(id));
            pairs.push((key(tag::REGISTRATION, id.as_str()), registration));
        }
        for number in &touched.served {
            pairs.push((key(tag::SERVED, number), self.stored(self.served.get(number))));
        }
        self.push_trunks_and_limits(&mut pairs, touched);
        self.push_tasks_and_campaigns(&mut pairs, touched);
        for (queue, id) in &touched.messages {
            let message = self.messages.get(queue).and_then(|messages| messages.get(id));
            pairs.push((key(tag::MESSAGE, &id.0), self.stored(message)));
        }
        for recording in &touched.holds {
            pairs.push((key(tag::HOLD, &recording.0), self.stored(self.holds.get(recording))));
        }
        self.push_credentials(&mut pairs, touched);
        for id in &touched.flows {
            let text = self.flows.get(id).map(|entry| entry.text.as_bytes().to_vec());
            pairs.push((flow_key(id), text));
        }
        for (agent, slot) in &touched.results {
            pairs.push((result_key(agent, *slot), self.stored_result(agent, *slot)));
        }
        self.push_objects(&mut pairs, touched);
        if touched.directory {
            self.push_directory(&mut pairs);
        } else if !touched.objects.is_empty() && self.published.has_objects_in_force() {
            push_chunks(&mut pairs, &[tag::PUBLISHED], &self.format().encode(&self.published));
        }
        pairs.push((vec![tag::COUNTS], Some(self.format().encode(&self.counts))));
        if self.version() >= 5 {
            pairs.push((vec![tag::CLOCK_JUMP], self.stored(self.clock_jump.as_ref())));
        }
        #[cfg(feature = "next-version")]
        if self.version() >= 8 {
            pairs.push((vec![tag::REHEARSED], Some(self.format().encode(&self.rehearsed))));
        }
        let meta = Meta { version: self.version(), index: self.index, at: self.at };
        pairs.push((vec![tag::META], Some(pack(&meta))));
        pairs
    }

    /// Every pair, in the version that has just been agreed.
    fn rewritten(&self, touched: &Touched) -> Vec<Change> {
        let mut all = self.everything();
        all.merge(touched);
        all.version = false;
        let trunks = all.trunks.iter().filter(|_| self.format() == Format::Tagged);
        trunks.flat_map(|name| legacy::retired_trunk_keys(name)).chain(self.changed(&all)).collect()
    }

    /// How its values are encoded now.
    #[must_use]
    pub fn format(&self) -> Format {
        Format::of(self.version())
    }

    fn stored<T: Serialize>(&self, value: Option<&T>) -> Option<Vec<u8>> {
        value.map(|value| self.format().encode(value))
    }

    /// The bytes under a call's key.
    #[must_use]
    pub fn stored_call(&self, call: &Call) -> Vec<u8> {
        match self.format() {
            Format::Tagged => Format::Tagged.encode(call),
            Format::Legacy => legacy::encode_call(call),
        }
    }

    fn stored_node(&self, node: &Node) -> Vec<u8> {
        if self.version() == 3 { legacy::encode_node_3(node) } else { self.format().encode(node) }
    }

    fn stored_trunk(&self, name: &str) -> Option<Vec<u8>> {
        let trunk = StoredTrunk {
            traffic: self.trunks.get(name).cloned(),
            registration: self.trunk_standings.get(name).cloned(),
            status: self.trunk_statuses.get(name).cloned(),
        };
        (trunk != StoredTrunk::default()).then(|| Format::Tagged.encode(&trunk))
    }

    fn push_credentials(&self, pairs: &mut Vec<Change>, touched: &Touched) {
        pairs.extend(touched.own_passwords.iter().map(|id| {
            (key(tag::OWN_PASSWORD, id.as_str()), self.stored(self.own_passwords.get(id)))
        }));
        for id in &touched.revoked {
            pairs.push((key(tag::REVOKED, id.as_str()), self.stored(self.revoked.get(id))));
        }
        for id in &touched.sign_ins {
            pairs.push((key(tag::SIGN_INS, id.as_str()), self.stored(self.sign_ins.get(id))));
        }
        for id in &touched.accounts {
            pairs.push((key(tag::ACCOUNT, id.as_str()), self.stored(self.accounts.get(id))));
        }
    }

    fn push_objects(&self, pairs: &mut Vec<Change>, touched: &Touched) {
        if self.version() < 6 {
            return;
        }
        for id in &touched.people {
            pairs.push((key(tag::PERSON, id.as_str()), self.stored(self.directory.agents.get(id))));
        }
        for number in &touched.numbers {
            pairs.push((key(tag::NUMBER, number), self.stored(self.directory.numbers.get(number))));
        }
        let objects =
            touched.objects.iter().filter_map(|key| self.published.objects.get_key_value(key));
        for (key, object) in objects {
            push_chunks(
                pairs,
                &[vec![tag::OBJECT], pack(key)].concat(),
                &self.format().encode(object),
            );
        }
    }

    fn push_directory(&self, pairs: &mut Vec<Change>) {
        for (tag, bytes, chunks_max) in self.in_chunks() {
            let first = pairs.len();
            push_chunks(pairs, &[tag], &bytes);
            let leftovers = pairs.len() - first..chunks_max;
            pairs.extend(leftovers.map(|number| (chunk_key(&[tag], number), None)));
        }
        pairs.extend(self.stored_sites());
        pairs.extend(self.numbering());
    }

    fn push_trunks_and_limits(&self, pairs: &mut Vec<Change>, touched: &Touched) {
        if touched.emergency && self.version() >= 6 {
            pairs.push((vec![tag::EMERGENCY], Some(self.format().encode(&self.emergency))));
        }
        if touched.trial {
            pairs.push((vec![tag::TRIAL], self.is_trial.then(|| pack(&true))));
        }
        for key in &touched.fraud {
            pairs.push((
                [vec![tag::FRAUD], pack(key)].concat(),
                self.fraud.stored(self.format(), key),
            ));
        }
        for name in &touched.trunks {
            match self.format() {
                Format::Tagged => pairs.push((key(tag::TRUNK, name), self.stored_trunk(name))),
                Format::Legacy => pairs.extend(legacy::trunk_pairs(self, name)),
            }
        }
    }

    fn push_tasks_and_campaigns(&self, pairs: &mut Vec<Change>, touched: &Touched) {
        for id in &touched.tasks {
            pairs.push(([vec![tag::TASK], pack(id)].concat(), self.stored(self.task(*id))));
        }
        for key in &touched.dialer {
            pairs.push((
                [vec![tag::DIALER], pack(key)].concat(),
                self.dialer.stored(self.format(), *key),
            ));
        }
        for id in &touched.given {
            pairs.push((key(tag::GIVEN, id.as_str()), self.stored(self.tasks.given.get(id))));
        }
        if self.tasks.through > 0 {
            pairs.push((vec![tag::WANTS], Some(self.format().encode(&self.tasks.through))));
        }
    }

    fn stored_result(&self, agent: &AgentId, slot: u8) -> Option<Vec<u8>> {
        let results = self.results.get(agent)?;
        let (sequence, result) = results.numbered().find(|(n, _)| Results::slot(*n) == slot)?;
        Some(self.format().encode(&StoredResult { sequence, result: result.clone() }))
    }

    /// The values that are too large for one pair, and how many chunks each has at most. Where nothing
    /// is published there is none of that: the state is as it was before there were publications.
    fn in_chunks(&self) -> [(u8, Vec<u8>, usize); 3] {
        let roster = &*self.tasks.roster;
        let roster =
            if *roster == Roster::default() { vec![] } else { self.format().encode(roster) };
        let published =
            if self.published.is_none() { vec![] } else { self.format().encode(&self.published) };
        let directory = if self.version() >= 6 {
            self.format().encode(&self.directory.rest())
        } else {
            self.format().encode(&*self.directory)
        };
        [
            (tag::DIRECTORY, directory, CHUNKS_MAX),
            (tag::PUBLISHED, published, PUBLISHED_CHUNKS_MAX),
            (tag::ROSTER, roster, ROSTER_BYTES_MAX.div_ceil(CHUNK_BYTES)),
        ]
    }

    /// Every value of the state, as if all of them had changed.
    #[must_use]
    pub fn everything(&self) -> Touched {
        let trunks = self.trunks.keys().chain(self.trunk_standings.keys());
        Touched {
            calls: self.calls.keys().copied().collect(),
            agents: self.agents.keys().cloned().collect(),
            sessions: self.sessions.keys().copied().collect(),
            queues: self.queues.keys().cloned().collect(),
            nodes: self.nodes.keys().copied().collect(),
            homes: self.homes.keys().copied().collect(),
            flows: self.flows.keys().cloned().collect(),
            registrations: self.registrations.keys().cloned().collect(),
            served: self.served.keys().cloned().collect(),
            trunks: trunks.chain(self.trunk_statuses.keys()).cloned().collect(),
            messages: self
                .messages
                .iter()
                .flat_map(|(queue, of)| of.keys().map(|id| (queue.clone(), id.clone())))
                .collect(),
            holds: self.holds.keys().cloned().collect(),
            revoked: self.revoked.keys().cloned().collect(),
            accounts: self.accounts.keys().cloned().collect(),
            own_passwords: self.own_passwords.keys().cloned().collect(),
            tasks: self.tasks.all.keys().copied().collect(),
            given: self.tasks.given.keys().cloned().collect(),
            dialer: self.dialer.keys().collect(),
            fraud: self.fraud.keys().collect(),
            directory: true,
            people: self.directory.agents.keys().cloned().collect(),
            numbers: self.directory.numbers.keys().cloned().collect(),
            objects: self.published.objects.keys().cloned().collect(),
            sign_ins: self.sign_ins.keys().cloned().collect(),
            emergency: true,
            trial: self.is_trial,
            version: false,
            results: self
                .results
                .iter()
                .flat_map(|(agent, results)| results.slots().map(|slot| (agent.clone(), slot)))
                .collect(),
        }
    }

    /// Every pair of the state.
    fn pairs(&self) -> Vec<Change> {
        let mut pairs = self.changed(&Touched { directory: false, ..self.everything() });
        for (tag, bytes, _) in self.in_chunks() {
            push_chunks(&mut pairs, &[tag], &bytes);
        }
        pairs.extend(self.stored_sites().filter(|(_, value)| value.is_some()));
        pairs.extend(self.numbering());
        pairs
    }

    fn stored_sites(&self) -> Option<Change> {
        let value = (*self.sites != crate::sites::Sites::default())
            .then(|| self.format().encode(&*self.sites));
        (self.version() >= 5).then(|| (vec![tag::SITES], value))
    }

    /// The rule for numbers, once there is one.
    fn numbering(&self) -> Option<Change> {
        let numbering = self.directory.numbering.as_deref()?;
        Some((vec![tag::NUMBERING], Some(self.format().encode(numbering))))
    }

    /// The whole state as a snapshot.
    #[must_use]
    pub fn save(&self) -> Vec<u8> {
        let mut bytes = MAGIC.to_vec();
        bytes.push(self.version());
        let pairs: Vec<(Vec<u8>, Vec<u8>)> =
            self.pairs().into_iter().filter_map(|(key, value)| Some((key, value?))).collect();
        postcard::serialize_with_flavor(&pairs, bytes).expect("a vector takes all bytes")
    }

    /// Reads what [`Center::save`] wrote.
    pub fn load(bytes: &[u8]) -> Result<Self, LoadError> {
        let Some((&version, rest)) = bytes.strip_prefix(MAGIC).and_then(<[u8]>::split_first) else {
            return Err(corrupt("it does not begin as a snapshot of the centre"));
        };
        version::check(version)?;
        let pairs: Vec<(&[u8], &[u8])> = unpack("snapshot", rest)?;
        Self::from_pairs(pairs)
    }

    /// Builds the state from all pairs that [`Center::changed`] gave and that were not deleted,
    /// in any order. No pairs: a new centre.
    ///
    /// Does not refuse a state that [`Center::check_invariants`] finds wrong: every replica has
    /// the same one, and none could start. The node checks and raises an alarm.
    pub fn from_pairs<K: AsRef<[u8]>, V: AsRef<[u8]>>(
        pairs: impl IntoIterator<Item = (K, V)>,
    ) -> Result<Self, LoadError> {
        let pairs: Vec<(K, V)> = pairs.into_iter().collect();
        let mut loader = Loader::default();
        // The point says in which version all others are.
        let is_meta = |pair: &&(K, V)| pair.0.as_ref() == [tag::META];
        if let Some((_, meta)) = pairs.iter().find(is_meta) {
            loader.take_meta(meta.as_ref())?;
        }
        for (key, value) in &pairs {
            loader.take(key.as_ref(), value.as_ref())?;
        }
        loader.finish()
    }

    /// A hash of the state without its index: equal on every replica that applied the same
    /// commands. Reads the whole state; meant for tests and audits.
    #[must_use]
    pub fn state_hash(&self) -> u64 {
        let mut hash = Hash::default();
        for (key, value) in self.pairs() {
            if key != [tag::META] {
                hash.write(&key);
                hash.write(&value.unwrap_or_default());
            }
        }
        hash.write(&self.at.0.to_be_bytes());
        hash.finish()
    }
}

fn corrupt(what: &str) -> LoadError {
    LoadError::Corrupt { what: what.to_owned() }
}

/// For keys and framing, whose layout is the same in all versions.
pub(crate) fn pack<T: Serialize + ?Sized>(value: &T) -> Vec<u8> {
    postcard::to_vec(value).expect("added fields are empty below version 6")
}

pub(crate) fn unpack<'a, T: Deserialize<'a>>(what: &str, bytes: &'a [u8]) -> Result<T, LoadError> {
    tandem_codec::read_postcard(bytes).map_err(|error| corrupt(&format!("{what}: {error}")))
}

pub(crate) fn decode<'a, T: Deserialize<'a>>(
    format: Format,
    what: &str,
    bytes: &'a [u8],
) -> Result<T, LoadError> {
    format.decode(bytes).map_err(|error| corrupt(&format!("{what}: {error}")))
}

pub(crate) fn key(tag: u8, id: &str) -> Vec<u8> {
    [&[tag], id.as_bytes()].concat()
}

fn key_u64(tag: u8, id: u64) -> Vec<u8> {
    [&[tag][..], &id.to_be_bytes()].concat()
}

/// A name cannot contain a zero byte, so it ends there.
fn flow_key(flow: &FlowKey) -> Vec<u8> {
    [&[tag::FLOW], flow.name.as_bytes(), &[0], &flow.version.0.to_be_bytes()].concat()
}

fn result_key(agent: &AgentId, slot: u8) -> Vec<u8> {
    [&[tag::RESULT], agent.as_str().as_bytes(), &[0, slot]].concat()
}

fn push_chunks(pairs: &mut Vec<Change>, prefix: &[u8], bytes: &[u8]) {
    let count = count(bytes.chunks(CHUNK_BYTES).len());
    for (number, bytes) in bytes.chunks(CHUNK_BYTES).enumerate() {
        pairs.push((chunk_key(prefix, number), Some(pack(&Chunk { count, bytes }))));
    }
}

fn chunk_key(prefix: &[u8], number: usize) -> Vec<u8> {
    [prefix, &count(number).to_be_bytes()].concat()
}

fn count(of: usize) -> u32 {
    u32::try_from(of).unwrap_or(u32::MAX)
}

fn number(bytes: &[u8]) -> Result<u64, LoadError> {
    Ok(u64::from_be_bytes(bytes.try_into().map_err(|_| corrupt("a number in a key"))?))
}

fn text(bytes: &[u8]) -> Result<&str, LoadError> {
    std::str::from_utf8(bytes).map_err(|_| corrupt("a text that is not UTF-8"))
}

fn agent(bytes: &[u8]) -> Result<AgentId, LoadError> {
    AgentId::parse(text(bytes)?).map_err(|error| corrupt(&error.to_string()))
}

fn split_name(bytes: &[u8]) -> Result<(&str, &[u8]), LoadError> {
    let end = bytes.iter().position(|byte| *byte == 0).ok_or_else(|| corrupt("a name in a key"))?;
    Ok((text(&bytes[..end])?, &bytes[end + 1..]))
}
