//! The requests that stores send each other, and their answers.
//!
//! All are signed POSTs to [`ROUTE`], safe to repeat, and answered within seconds. The HTTP server
//! checks the signature.

use std::io;
use std::sync::Arc;
use std::time::Duration;

use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};

use crate::key::{Hash, Key};
use crate::owners::{Need, PAGE_MAX};
use crate::peers::PeerError;
use crate::transfer::{Purpose, Received};
use crate::{CHUNK_BYTES, Files};

/// The path of all requests.
pub const ROUTE: &str = "/node/v1/files";

/// How long an answer may take. It may include hashing a long recording.
const ANSWER_TIMEOUT: Duration = Duration::from_secs(10);

#[derive(Debug, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub(crate) enum Request {
    /// Which of these files do you have? A list of booleans. `is_removal`: a member is being
    /// removed, so surplus copies must stay.
    Has { keys: Vec<Key>, is_removal: bool },
    /// The next chunk of a verified copy. One byte says whether there is such a copy.
    Read { key: Key, from: u64 },
    /// Do you have a verified copy? A boolean.
    Verify { key: Key },
    /// Make sure that you have a verified copy, fetching it from that node. A [`Received`].
    Fetch { key: Key, from: u64, purpose: Purpose },
    /// Which of these files are unused according to your rows? A list of booleans.
    Unused { hashes: Vec<Hash> },
    /// How many files do you have that the rows may not list yet? A number.
    Unlisted,
}

impl Files {
    /// Answers the body of a request whose signature is valid.
    ///
    /// # Errors
    /// The request is malformed ([`io::ErrorKind::InvalidInput`]), or the disk or the rows fail.
    pub async fn answer(self: &Arc<Self>, body: &[u8]) -> io::Result<Vec<u8>> {
        let invalid = |error: String| io::Error::new(io::ErrorKind::InvalidInput, error);
        let request = serde_json::from_slice(body).map_err(|error| invalid(error.to_string()))?;
        Ok(match request {
            Request::Has { keys, .. } if keys.len() > PAGE_MAX => {
                return Err(invalid(format!("more than {PAGE_MAX} keys")));
            }
            Request::Has { keys, is_removal } => {
                serde_json::to_vec(&self.has_here(keys, is_removal).await?)?
            }
            Request::Read { key, from } => match self.read_here(&key, from, CHUNK_BYTES - 1).await?
            {
                Some(chunk) => [&[1][..], &chunk[..]].concat(),
                None => vec![0],
            },
            Request::Verify { key } => serde_json::to_vec(&self.is_good_here(&key).await?)?,
            Request::Fetch { key, from, purpose } => {
                serde_json::to_vec(&self.fetch_step(&key, from, purpose).await)?
            }
            Request::Unused { hashes } => {
                let needs = self.needs()?;
                needs.catch_up().await?;
                let found = needs.of(hashes.into_iter().map(Key::from).collect()).await?;
                let unused: Vec<bool> = found.iter().map(|need| *need == Need::Unused).collect();
                serde_json::to_vec(&unused)?
            }
            Request::Unlisted => serde_json::to_vec(&self.unlisted())?,
        })
    }

    pub(crate) async fn ask<T: DeserializeOwned>(
        &self,
        node: u64,
        request: &Request,
    ) -> Result<T, PeerError> {
        serde_json::from_slice(&self.send(node, request).await?).map_err(|_| PeerError::Garbled)
    }

    /// A request that is answered with one boolean for each of `count` items.
    pub(crate) async fn ask_each(
        &self,
        node: u64,
        request: &Request,
        count: usize,
    ) -> Result<Vec<bool>, PeerError> {
        let answers: Vec<bool> = self.ask(node, request).await?;
        if answers.len() == count { Ok(answers) } else { Err(PeerError::Garbled) }
    }

    /// The next chunk of another node's copy, and whether it is the last. `None` if that node has no
    /// good copy.
    pub(crate) async fn read_there(
        &self,
        node: u64,
        key: &Key,
        from: u64,
    ) -> Result<Option<(Vec<u8>, bool)>, PeerError> {
        let answer = self.send(node, &Request::Read { key: key.clone(), from }).await?;
        match answer.split_first() {
            Some((1, chunk)) => Ok(Some((chunk.to_vec(), (answer.len() as u64) < CHUNK_BYTES))),
            Some((0, [])) => Ok(None),
            _ => Err(PeerError::Garbled),
        }
    }

    /// One step of a copy to any member, this node included.
    pub(crate) async fn ask_to_fetch(
        self: &Arc<Self>,
        key: &Key,
        (from, to): (u64, u64),
        purpose: Purpose,
    ) -> Result<Received, PeerError> {
        if to == self.node {
            return Ok(self.fetch_step(key, from, purpose).await);
        }
        self.ask(to, &Request::Fetch { key: key.clone(), from, purpose }).await
    }

    async fn send(&self, node: u64, request: &Request) -> Result<Vec<u8>, PeerError> {
        let body = serde_json::to_vec(request).expect("a request has a JSON form");
        Ok(self.peers.call(node, ROUTE, Some(body), ANSWER_TIMEOUT).await?.1)
    }
}
