//! The secrets that the nodes of a cluster share.
//!
//! There is one for connections between nodes, one for the tokens of people and programs, and one for fetching recordings
//! from other nodes. If only the first is set, it serves for all three. Each has a current value and optionally a second
//! one that is also accepted, so that it can be rotated node by node. Secret files are read by [`super::check`].

use std::path::PathBuf;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::sections::Cluster;
use super::types::Secret;

/// A secret for one purpose. Without it, that of the section `cluster` is used.
#[derive(Clone, Debug, Default, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct Secrets {
    /// The secret, the same on every node, 16 bytes at least. Prefer `secret_file`.
    #[serde(skip_serializing)]
    pub secret: Option<Secret>,
    /// A file that holds it in its first line.
    pub secret_file: Option<PathBuf>,
    /// Another one that is also accepted while not every node uses the same.
    #[serde(skip_serializing)]
    pub other_secret: Option<Secret>,
    /// A file that holds that in its first line.
    pub other_secret_file: Option<PathBuf>,
}

impl Cluster {
    /// For connections between nodes: the secret in use, then the one that is also accepted. Empty on a node without a secret.
    #[must_use]
    pub fn node_secrets(&self) -> Vec<&[u8]> {
        both(&self.secret, &self.other_secret)
    }

    /// The same for the tokens of people and programs, and what pages keep.
    #[must_use]
    pub fn token_secrets(&self) -> Vec<&[u8]> {
        self.of(&self.tokens)
    }

    /// The same for recordings on their way between nodes.
    #[must_use]
    pub fn recording_secrets(&self) -> Vec<&[u8]> {
        self.of(&self.recordings)
    }

    fn of<'a>(&'a self, secrets: &'a Secrets) -> Vec<&'a [u8]> {
        match &secrets.secret {
            Some(_) => both(&secrets.secret, &secrets.other_secret),
            None => self.node_secrets(),
        }
    }
}

fn both<'a>(first: &'a Option<Secret>, other: &'a Option<Secret>) -> Vec<&'a [u8]> {
    // A second secret without a first is a configuration error, and must not become the one in use.
    let other = other.as_ref().filter(|_| first.is_some());
    first.iter().chain(other).map(|secret| secret.reveal().as_bytes()).collect()
}

#[cfg(test)]
mod tests {
    use std::path::Path;

    use super::super::Config;

    fn read(cluster: &str) -> Result<Config, String> {
        let read = Config::parse(&format!("[cluster]\n{cluster}"), Path::new("node.toml"));
        read.map_err(|error| error.to_string())
    }

    #[test]
    fn one_secret_is_for_everything_that_has_none_of_its_own() {
        let config = read(
            "secret = \"the new one of nodes\"\nother_secret = \"the old one of nodes\"\n\
             [cluster.tokens]\nsecret = \"the one of tokens\"\n",
        );
        let cluster = config.unwrap().cluster;
        let nodes: [&[u8]; 2] = [b"the new one of nodes", b"the old one of nodes"];
        assert_eq!(cluster.node_secrets(), nodes);
        assert_eq!(cluster.recording_secrets(), nodes);
        assert_eq!(cluster.token_secrets(), [b"the one of tokens"]);
    }

    #[test]
    fn a_secret_that_is_short_missing_or_given_twice_is_refused_in_its_section() {
        for (text, said) in [
            ("[cluster.tokens]\nsecret = \"short\"\n", ":3:10: the secret is shorter than 16"),
            ("other_secret = \"long enough to be one\"\n", "`secret`, which is missing"),
            (
                "[cluster.recordings]\nsecret = \"long enough to be one\"\nsecret_file = \"x\"\n",
                "both secret and secret_file are given",
            ),
        ] {
            let refused = read(text).unwrap_err();
            assert!(refused.contains(said), "{refused}");
        }
    }
}
