//! The difference between two directories. People and numbers, of which there are thousands, are listed one by one.

use std::collections::BTreeMap;
use std::sync::Arc;

use serde::{Deserialize, Serialize};

use super::{AgentConfig, Directory, Route};
use crate::AgentId;

/// What turns one directory into another. `None` removes an entry.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct DirectoryPatch {
    /// The hash of the directory that it applies to.
    pub(crate) base: u64,
    people: Vec<(AgentId, Option<AgentConfig>)>,
    numbers: Vec<(Arc<str>, Option<Route>)>,
    /// All other parts, if one of them changes.
    pub(crate) rest: Option<Directory>,
    /// The rule for numbers, if it changes.
    pub(crate) numbering: Option<crate::numbering::Numbering>,
}

impl DirectoryPatch {
    /// From `old`, whose hash is `base`, to `new`.
    #[must_use]
    pub fn between(old: &Directory, base: u64, new: &Directory) -> Self {
        let people = differences(&old.agents, &new.agents).collect();
        let numbers = differences(&old.numbers, &new.numbers).collect();
        let numbering =
            new.numbering.as_deref().filter(|_| new.numbering != old.numbering).cloned();
        Self {
            base,
            people,
            numbers,
            numbering,
            rest: Some(new.rest()).filter(|rest| *rest != old.rest()),
        }
    }

    pub(crate) fn applied_to(self, old: &Directory) -> Directory {
        Directory {
            agents: patched(&old.agents, self.people),
            numbers: patched(&old.numbers, self.numbers),
            ..self.rest.unwrap_or_else(|| old.rest())
        }
    }
}

impl Directory {
    /// Without the parts that are stored under keys of their own.
    pub(crate) fn rest(&self) -> Self {
        Self {
            agents: BTreeMap::new(),
            numbers: BTreeMap::new(),
            numbering: None,
            screening: self.screening.clone(),
            queues: self.queues.clone(),
            trunks: self.trunks.clone(),
            outbound: self.outbound.clone(),
            sites: self.sites.clone(),
            flows: self.flows.clone(),
            reasons: self.reasons.clone(),
            session_grace_seconds: self.session_grace_seconds,
            classes: self.classes.clone(),
            calendars: self.calendars.clone(),
            zones: self.zones.clone(),
            plans: self.plans.clone(),
            phones: self.phones.clone(),
            ranges: self.ranges.clone(),
            retention: self.retention.clone(),
            services: self.services.clone(),
            emergency_caller_ids: self.emergency_caller_ids.clone(),
        }
    }
}

/// The entries that were added, changed or removed, with their new values. Walks both maps once.
pub fn differences<'a, K: Ord + Clone, V: PartialEq + Clone>(
    old: &'a BTreeMap<K, V>,
    new: &'a BTreeMap<K, V>,
) -> impl Iterator<Item = (K, Option<V>)> + 'a {
    let (mut old, mut new) = (old.iter().peekable(), new.iter().peekable());
    std::iter::from_fn(move || {
        loop {
            let key = old.peek().into_iter().chain(new.peek()).map(|(key, _)| *key).min()?;
            let [before, after] =
                [&mut old, &mut new].map(|of| of.next_if(|of| of.0 == key).map(|of| of.1));
            if before != after {
                return Some((key.clone(), after.cloned()));
            }
        }
    })
}

fn patched<K: Ord + Clone, V: Clone>(
    old: &BTreeMap<K, V>,
    changes: Vec<(K, Option<V>)>,
) -> BTreeMap<K, V> {
    let mut new = old.clone();
    for (key, value) in changes {
        match value {
            Some(value) => new.insert(key, value),
            None => new.remove(&key),
        };
    }
    new
}
