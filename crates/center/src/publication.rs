//! Which configuration is in force: the nodes' files, or what administrators have published.
//!
//! What they publish is [`crate::objects`]. A text from version 5 ([`crate::TextPublication`]) stays in force until the
//! first change set.

use std::collections::BTreeMap;
use std::fmt;
use std::sync::Arc;

use serde::{Deserialize, Serialize};

use crate::ids::{AgentId, Index, Millis};
use crate::objects::{ObjectKey, Objects, PERSON};

/// Bytes of a published text, which has the queues, agents, numbers and what else is no flow: 20,000 agents with
/// a number each. It stands in the log beside the directory that is made of it.
pub const PUBLISHED_BYTES_MAX: usize = 8 << 20;

/// Characters of what somebody says about a publication; bytes below version 7.
pub const NOTE_CHARS_MAX: usize = 512;

/// What people wrote, whole, with passwords: it shows only how long it is.
#[derive(Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Written(pub Arc<str>);

impl fmt::Debug for Written {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} bytes", self.0.len())
    }
}

/// What was published last, and holds.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Published {
    /// The index of its publication; 0: nothing is published, and the files of the nodes hold.
    pub revision: Index,
    /// The whole text, until the first change set replaces it.
    pub text: Written,
    /// They are kept while the files are in force, so that their ids stay taken. Each is stored under its own key.
    #[serde(skip)]
    pub objects: Arc<Objects>,
}

impl Published {
    /// Whether the objects are in force.
    #[must_use]
    pub fn has_objects_in_force(&self) -> bool {
        !self.is_none() && self.text.0.is_empty()
    }

    /// Whether this person has an object, so that they can be restored after a removal.
    pub(crate) fn remembers(&self, person: &AgentId) -> bool {
        self.objects.contains_key(&ObjectKey::new(PERSON, person.as_str()))
    }

    /// Whether the files of the nodes hold.
    #[must_use]
    pub fn is_none(&self) -> bool {
        self.revision == 0
    }
}

/// A publication on its way to the records.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Revision {
    /// When.
    pub at: Millis,
    /// By whom.
    pub by: AgentId,
    /// Why.
    pub note: Arc<str>,
    /// What people wrote. Nothing: the files of the nodes hold again.
    pub text: Written,
    /// The flows that were published with it.
    pub flows: BTreeMap<Arc<str>, Arc<str>>,
}
