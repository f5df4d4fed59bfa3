//! Finds the parts of a recording: which it has, who has them now, and which are lost.
//!
//! The catalog says which parts exist. Every member is asked which it has, and how long those are
//! that it still writes. A recording is never served without a part that may still exist.

use std::collections::{BTreeMap, BTreeSet};
use std::io;
use std::sync::Arc;
use std::time::Duration;

use futures_util::future::join_all;
use tandem_center::RecordingId;
use tandem_files::MissingKey;
use tokio::task::spawn_blocking;
use tokio::time::timeout;

use super::{Download, NoRecording, Part, PartId, Recordings};

/// How long the others may take to say what they have.
const ASK_TIMEOUT: Duration = Duration::from_secs(3);

/// The same while somebody waits to hear the recording, who would wait for a dead node again at every seek.
const ASK_AT_ONCE_TIMEOUT: Duration = Duration::from_millis(200);

/// What each node that answered knows of a recording. This node is first.
type Answers = Vec<(u64, Vec<Part>)>;

impl Recordings {
    /// A recording as one file, from wherever its parts are.
    ///
    /// # Errors
    /// Nobody has it, or those who may have it do not answer.
    pub async fn get(self: &Arc<Self>, id: &RecordingId) -> Result<Download, NoRecording> {
        self.find(id, false).await
    }

    /// The same for a player. It does not wait for slow members, nor for whole parts from the bucket, so the first bytes
    /// from there are not verified against their part's hash.
    ///
    /// # Errors
    /// As [`Self::get`], which may still succeed.
    pub async fn get_at_once(self: &Arc<Self>, id: &RecordingId) -> Result<Download, NoRecording> {
        self.find(id, true).await
    }

    async fn find(
        self: &Arc<Self>,
        id: &RecordingId,
        is_urgent: bool,
    ) -> Result<Download, NoRecording> {
        let (own, name) = (Arc::clone(self), Arc::clone(&id.0));
        let here = spawn_blocking(move || {
            let known = own.known(&name);
            let known =
                known.inspect_err(|error| tracing::error!(%error, "the index of recordings"));
            Some((own.folder.catalog.parts(&name).unwrap_or_default(), known.ok()?))
        });
        let (listed, known) = here.await.ok().flatten().ok_or(NoRecording::Index)?;
        let (mut answers, silent) = self.ask_others(id, is_urgent).await;
        answers.insert(0, (self.files.node(), known));
        let (parts, mut sources) = merge(listed, &answers, &silent, self.files.has_bucket());
        if parts.is_empty() {
            return Err(match silent.is_empty() {
                true => NoRecording::Nobody,
                false => NoRecording::Unsure(silent.into_iter().collect()),
            });
        }
        let mut lost = Vec::new();
        for (at, part) in parts.iter().enumerate() {
            self.require_key(part, &mut sources[at]).await?;
            if !sources[at].is_empty() || (is_urgent && self.begin_restore(part).await) {
                continue;
            }
            if self.restore(part).await? {
                sources[at].push(self.files.node());
                continue;
            }
            // Only its writer has an unfinished part. Any member may have a finished one.
            let mut nodes = silent.clone();
            nodes.retain(|node| part.sha256.is_some() || *node == part.node);
            if !nodes.is_empty() {
                return Err(NoRecording::Down { part: part.id.to_string(), nodes });
            }
            lost.push(at);
        }
        if lost.len() == parts.len() {
            return Err(NoRecording::Lost);
        }
        Ok(Download::new(Arc::clone(self), id, parts, sources, &lost))
    }

    /// If this node lacks a key, leaves only a source that can read the part. Otherwise the download would break off
    /// after its status was sent, and nobody would be told why.
    async fn require_key(&self, part: &Part, sources: &mut Vec<u64>) -> Result<(), NoRecording> {
        let (files, path) = (Arc::clone(&self.files), self.path(&part.id));
        let missing = spawn_blocking(move || {
            let error = files.keys().open(&path).err()?;
            // Without a copy here, the other members probably lack what this one lacks.
            MissingKey::behind(&error)
                .or_else(|| files.keys().missing().pop().filter(|_| !path.exists()))
        });
        let Ok(Some(missing)) = missing.await else { return Ok(()) };
        for node in sources.clone() {
            if self.bytes_at(node, &part.id, 0, 1).await.is_ok() {
                *sources = vec![node];
                return Ok(());
            }
        }
        if sources.is_empty() { Ok(()) } else { Err(NoRecording::Key(missing)) }
    }

    /// Fetches a part from the object store, if there is one.
    async fn restore(&self, part: &Part) -> Result<bool, NoRecording> {
        let Some(key) = part.key() else { return Ok(false) };
        self.files.download(&key).await.map_err(|error| match MissingKey::behind(&error) {
            Some(missing) => NoRecording::Key(missing),
            None => NoRecording::Bucket(error.to_string()),
        })
    }

    /// Whether ranges of a part can be read from the object store. If so, it is fetched in the background.
    async fn begin_restore(&self, part: &Part) -> bool {
        let Some(key) = part.key() else { return false };
        if self.files.read_in_bucket(&key, 0, 0).await.is_err() {
            return false;
        }
        let files = Arc::clone(&self.files);
        tokio::spawn(async move {
            if let Err(error) = files.download(&key).await {
                tracing::warn!(part = %key, %error, "a part is not fetched from the object store");
            }
        });
        true
    }

    /// The answers of the other members, and those who do not answer.
    async fn ask_others(&self, id: &RecordingId, is_urgent: bool) -> (Answers, BTreeSet<u64>) {
        let (peers, target) = (self.files.peers(), format!("/node/v1/recordings/{id}"));
        let others = peers.others();
        // A member that only misses the short limit does not count as silent for the file store.
        let within = if is_urgent { ASK_AT_ONCE_TIMEOUT } else { Duration::MAX };
        let ask = |node: &u64| timeout(within, peers.call(*node, &target, None, ASK_TIMEOUT));
        let asked: Vec<_> = others.iter().map(ask).collect();
        let (mut answers, mut silent) = (Vec::new(), BTreeSet::new());
        for (node, answer) in others.into_iter().zip(join_all(asked).await) {
            let parts = answer.map_err(io::Error::from).and_then(|answer| Ok(answer?));
            match parts.and_then(|(_, body)| Ok(serde_json::from_slice::<Vec<Part>>(&body)?)) {
                Ok(mut parts) => {
                    parts.retain(|part| part.id.recording == id.0);
                    answers.push((node, parts));
                }
                Err(error) => {
                    tracing::info!(node, %error, "a node does not say what it has of a recording");
                    silent.insert(node);
                }
            }
        }
        (answers, silent)
    }
}

/// The parts in their order, and for each the nodes that have it now.
fn merge(
    listed: Vec<Part>,
    answers: &Answers,
    silent: &BTreeSet<u64>,
    has_bucket: bool,
) -> (Vec<Part>, Vec<Vec<u64>>) {
    let rows: BTreeSet<PartId> = listed.iter().map(|part| part.id.clone()).collect();
    let mut merged: BTreeMap<PartId, Part> =
        listed.into_iter().map(|part| (part.id.clone(), part)).collect();
    let told =
        || answers.iter().flat_map(|(node, parts)| parts.iter().map(move |part| (*node, part)));
    for (_, part) in told() {
        merged.entry(part.id.clone()).or_insert_with(|| part.clone()).learn(part.clone());
    }
    let with_sources = |known: Part| {
        let copies =
            told().filter(|(node, part)| part.id == known.id && part.places.contains(node));
        // A restored node may have a shorter copy than the listed one. It is better than none.
        let best = copies.clone().max_by_key(|(_, part)| (part.sha256 == known.sha256, part.bytes));
        let best = best.map_or(&known, |(_, part)| part);
        let same = copies.filter(|(_, part)| part.sha256 == best.sha256);
        let sources: Vec<u64> = same.map(|(node, _)| node).collect();
        let places = known.places.intersection(silent).chain(&sources).copied().collect();
        (Part { places, ..best.clone() }, sources)
    };
    let files: Vec<(Part, Vec<u64>)> = merged.into_values().map(with_sources).collect();
    // Around its compression a part has several files. Another one stands in only if the listed one is out of reach.
    let rank = |(part, sources): &&(Part, Vec<u64>)| {
        let is_listed = rows.contains(&part.id);
        (!sources.is_empty() || (is_listed && has_bucket), is_listed, part.id.opus.is_none())
    };
    let parts = files.chunk_by(|(one, _), (next, _)| one.id.as_wav() == next.id.as_wav());
    parts.filter_map(|files| files.iter().max_by_key(rank).cloned()).unzip()
}
