//! Puts a state together from its stored pairs.

use std::collections::BTreeMap;
use std::sync::Arc;

use serde::de::DeserializeOwned;

use super::{
    Chunk, LoadError, Meta, StoredResult, StoredTrunk, agent, corrupt, decode, legacy, number,
    split_name, tag, text, unpack,
};
use crate::agent::{Remembered, Results};
use crate::call::FlowKey;
use crate::flow::{Flow, FlowVersion};
use crate::numbering::Numbering;
use crate::queue::{Memory, Totals};
use crate::record::Message;
use crate::state::{Counts, FlowEntry};
use crate::turn::Turn;
use crate::{
    Agent, AgentId, CallId, Center, Directory, HomeId, NodeId, Queue, QueueId, RecordingId,
    SessionId, version,
};

/// The count and the bytes of each chunk, by its number.
type Chunks = BTreeMap<u32, (u32, Vec<u8>)>;

/// A state that is being put together.
#[derive(Default)]
pub(super) struct Loader {
    center: Center,
    meta: Option<Meta>,
    counts: Option<Counts>,
    numbering: Option<Arc<Numbering>>,
    /// By the key of the whole value.
    chunks: BTreeMap<Vec<u8>, Chunks>,
    /// The people and numbers that are stored one by one.
    entries: Directory,
    results: BTreeMap<AgentId, BTreeMap<u64, Remembered>>,
}

impl Loader {
    pub(super) fn take(&mut self, key: &[u8], value: &[u8]) -> Result<(), LoadError> {
        let Some((&tag, id)) = key.split_first() else { return Err(corrupt("an empty key")) };
        let (format, center) = (self.center.format(), &mut self.center);
        match tag {
            tag::META => (),
            tag::CALL | tag::NODE | tag::TRUNK | legacy::TRUNK_STANDING | legacy::TRUNK_STATUS => {
                self.take_by_version(tag, id, value)?;
            }
            tag::QUEUE => {
                let id = QueueId::parse(text(id)?).map_err(|error| corrupt(&error.to_string()))?;
                let (totals, memory): (Totals, Memory) = decode(format, "queue", value)?;
                center.queues.insert(Queue { totals, memory, ..Queue::new(id) });
            }
            tag::HOME => {
                center.homes.insert(HomeId(number(id)?), decode(format, "home", value)?);
            }
            tag::SERVED => {
                center.served.insert(text(id)?.into(), decode(format, "served caller", value)?);
            }
            tag::MESSAGE => {
                let message: Message = decode(format, "message", value)?;
                let of_queue = center.messages.entry(message.queue.clone()).or_default();
                of_queue.insert(message.id.clone(), message);
            }
            tag::HOLD => {
                center.holds.insert(RecordingId(text(id)?.into()), decode(format, "hold", value)?);
            }
            tag::FLOW => self.take_flow(id, value)?,
            tag::TASK => {
                center.tasks.all.insert(unpack("task", id)?, decode(format, "task", value)?);
            }
            tag::WANTS => center.tasks.through = decode(format, "serial", value)?,
            tag::DIALER => center.dialer.load(format, id, value)?,
            tag::SITES => center.sites = Arc::new(decode(format, "sites", value)?),
            tag::EMERGENCY => center.emergency = decode(format, "emergency routes", value)?,
            tag::TRIAL => center.is_trial = unpack("trial", value)?,
            tag::FRAUD => center.fraud.load(format, id, value)?,
            tag::RESULT => self.take_result(id, value)?,
            tag::COUNTS => self.counts = Some(decode(format, "counts", value)?),
            tag::CLOCK_JUMP => center.clock_jump = Some(decode(format, "clock jump", value)?),
            tag::NUMBERING => self.numbering = Some(Arc::new(decode(format, "numbering", value)?)),
            #[cfg(feature = "next-version")]
            tag::REHEARSED => center.rehearsed = decode(format, "rehearsal", value)?,
            _ => self.take_of_person(tag, key, value)?,
        }
        Ok(())
    }

    fn take_of_person(&mut self, tag: u8, key: &[u8], value: &[u8]) -> Result<(), LoadError> {
        let (id, format, center) = (&key[1..], self.center.format(), &mut self.center);
        match tag {
            tag::AGENT => {
                let agent: Agent = decode(format, "agent", value)?;
                center.agents.insert(agent.id.clone(), Arc::new(agent));
            }
            tag::SESSION => {
                center.sessions.insert(SessionId(number(id)?), decode(format, "session", value)?);
            }
            tag::REGISTRATION => {
                center.registrations.insert(agent(id)?, decode(format, "registration", value)?);
            }
            tag::OWN_PASSWORD => {
                center.own_passwords.insert(agent(id)?, decode(format, "own password", value)?);
            }
            tag::ACCOUNT => {
                center.accounts.insert(agent(id)?, decode(format, "account", value)?);
            }
            tag::REVOKED => {
                center.revoked.insert(agent(id)?, decode(format, "revoked", value)?);
            }
            tag::GIVEN => {
                center.tasks.given.insert(agent(id)?, decode(format, "time", value)?);
            }
            tag::SIGN_INS => {
                center.sign_ins.insert(agent(id)?, decode(format, "sessions", value)?);
            }
            _ => self.take_configuration(tag, key, value)?,
        }
        Ok(())
    }

    /// The values whose shape differs between versions.
    fn take_by_version(&mut self, tag: u8, id: &[u8], value: &[u8]) -> Result<(), LoadError> {
        let (format, center) = (self.center.format(), &mut self.center);
        match (tag, center.version()) {
            (tag::CALL, ..6) => {
                center.calls.insert(CallId(number(id)?), Arc::new(legacy::decode_call(value)?));
            }
            (tag::CALL, _) => {
                center.calls.insert(CallId(number(id)?), decode(format, "call", value)?);
            }
            (tag::NODE, 3) => {
                center.nodes.insert(NodeId(number(id)?), legacy::decode_node_3(value)?);
            }
            (tag::NODE, _) => {
                center.nodes.insert(NodeId(number(id)?), decode(format, "node", value)?);
            }
            (_, ..6) => legacy::load_trunk(center, tag, text(id)?, value)?,
            (tag::TRUNK, _) => {
                let (name, trunk): (_, StoredTrunk) = (text(id)?, decode(format, "trunk", value)?);
                center.trunks.extend(trunk.traffic.map(|of| (name.into(), of)));
                center.trunk_standings.extend(trunk.registration.map(|of| (name.into(), of)));
                center.trunk_statuses.extend(trunk.status.map(|of| (name.into(), of)));
            }
            _ => return Err(corrupt("a trunk has a key of an earlier version")),
        }
        Ok(())
    }

    fn take_configuration(&mut self, tag: u8, key: &[u8], value: &[u8]) -> Result<(), LoadError> {
        let (id, entries) = (&key[1..], &mut self.entries);
        match tag {
            tag::PERSON => drop(
                entries.agents.insert(agent(id)?, decode(self.center.format(), "person", value)?),
            ),
            tag::NUMBER => drop(
                entries
                    .numbers
                    .insert(text(id)?.into(), decode(self.center.format(), "number", value)?),
            ),
            tag::DIRECTORY | tag::PUBLISHED | tag::ROSTER | tag::OBJECT => {
                let (whole, number) =
                    key.split_last_chunk().ok_or_else(|| corrupt("a directory key"))?;
                let Chunk { count, bytes } = unpack("directory", value)?;
                let chunks = self.chunks.entry(whole.to_vec()).or_default();
                chunks.insert(u32::from_be_bytes(*number), (count, bytes.to_vec()));
            }
            other => return Err(corrupt(&format!("a key of unknown kind {other:#04x}"))),
        }
        Ok(())
    }

    pub(super) fn take_meta(&mut self, value: &[u8]) -> Result<(), LoadError> {
        let Some(&version) = value.first() else { return Err(corrupt("no version")) };
        version::check(version)?;
        self.meta = Some(unpack("meta", value)?);
        self.center.version = version;
        Ok(())
    }

    fn take_flow(&mut self, id: &[u8], value: &[u8]) -> Result<(), LoadError> {
        let (name, version) = split_name(id)?;
        let key = FlowKey { name: name.into(), version: FlowVersion(number(version)?) };
        let text = text(value)?;
        let flow = Flow::parse(name, text)
            .map_err(|errors| corrupt(&format!("flow {name}: {errors:?}")))?;
        let entry = FlowEntry { text: text.into(), flow: Arc::new(flow), calls: 0 };
        self.center.flows.insert(key, entry);
        Ok(())
    }

    fn take_result(&mut self, id: &[u8], value: &[u8]) -> Result<(), LoadError> {
        let (agent, _) = split_name(id)?;
        let agent = AgentId::parse(agent).map_err(|error| corrupt(&error.to_string()))?;
        let StoredResult { sequence, result } = decode(self.center.format(), "result", value)?;
        self.results.entry(agent).or_default().insert(sequence, result);
        Ok(())
    }

    pub(super) fn finish(mut self) -> Result<Center, LoadError> {
        let Some(meta) = self.meta else {
            let is_empty = self.center.calls.is_empty()
                && self.center.agents.is_empty()
                && self.chunks.is_empty();
            return if is_empty { Ok(Center::new()) } else { Err(corrupt("meta is missing")) };
        };
        (self.center.index, self.center.at) = (meta.index, meta.at);
        let mut directory: Directory = self.of_chunks(&[tag::DIRECTORY])?;
        directory.agents.append(&mut self.entries.agents);
        directory.numbers.append(&mut self.entries.numbers);
        directory.numbering = self.numbering.take();
        self.center.published = self.of_chunks(&[tag::PUBLISHED])?;
        let objects = self.chunks.keys().filter(|key| key.starts_with(&[tag::OBJECT]));
        let objects = objects.map(|key| Ok((unpack("object", &key[1..])?, self.of_chunks(key)?)));
        self.center.published.objects = Arc::new(objects.collect::<Result<_, LoadError>>()?);
        self.center.tasks.roster = self.of_chunks(&[tag::ROSTER])?;
        self.center.directory_hash = directory.hash();
        self.center.directory = Arc::new(directory);
        for (agent, results) in self.results {
            self.center.results.insert(agent, Results::of_numbered(results));
        }
        // A program that did not count wrote it: counting begins here.
        self.center.counts = self.counts.unwrap_or_else(|| {
            let alive = self.center.calls.values().filter(|call| !call.has_ended());
            Counts { begun: alive.count() as u64, ended: 0, since: meta.index }
        });
        let mut turn = Turn::new(meta.index, meta.at);
        self.center.rebuild_indexes(&mut turn);
        Ok(self.center)
    }

    fn of_chunks<T: Default + DeserializeOwned>(&self, key: &[u8]) -> Result<T, LoadError> {
        let chunk = |number| self.chunks.get(key)?.get(&number);
        let Some((count, _)) = chunk(0) else { return Ok(T::default()) };
        let mut bytes = Vec::new();
        for number in 0..*count {
            match chunk(number) {
                Some((of, chunk)) if of == count => bytes.extend_from_slice(chunk),
                Some(_) | None => return Err(corrupt("a part of the directory is missing")),
            }
        }
        decode(self.center.format(), "directory", &bytes)
    }
}
