//! Versions 3 to 5 publish the whole configuration as one text. A cluster does so until its upgrade is finalised.

use std::sync::Arc;

use serde::{Deserialize, Serialize};

use crate::apply::at_most;
use crate::flow::Limit;
use crate::publication::{NOTE_CHARS_MAX, PUBLISHED_BYTES_MAX, Revision, Written};
use crate::turn::Turn;
use crate::{AgentId, Center, CommandId, Directory, Index, Record, Rejected, Reply};

/// Bytes of a published text in version 3.
const VERSION_3_BYTES_MAX: usize = 512 << 10;

/// Somebody publishes a configuration.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct TextPublication {
    /// An administrator or, from version 5, a program whose name has a colon.
    pub agent: AgentId,
    /// The client's id of the command.
    pub command: CommandId,
    /// The revision that was edited.
    pub over: Index,
    /// What people wrote. Nothing: the files of the nodes are to hold again.
    pub text: Written,
    /// Why, in the administrator's words.
    pub note: Arc<str>,
    /// What the node made of it. Last, since its own last field may be missing.
    pub directory: Directory,
}

impl Center {
    pub(crate) fn publish(
        &mut self,
        turn: &mut Turn,
        publication: TextPublication,
    ) -> Result<Reply, Rejected> {
        let TextPublication { agent, over, text, note, directory, .. } = publication;
        self.check_publisher(&agent, over)?;
        let bytes_max = if self.version() >= 4 { PUBLISHED_BYTES_MAX } else { VERSION_3_BYTES_MAX };
        at_most("configuration", text.0.len(), bytes_max)?;
        Limit::in_version(self.version(), NOTE_CHARS_MAX).check("note", &note)?;
        let (flows, written) = (directory.flows.clone(), text.clone());
        self.configure(turn, directory)?;
        self.published.revision = if text.0.is_empty() { 0 } else { turn.index };
        self.published.text = text;
        turn.outcome.touched.directory = true;
        let revision = Revision { at: turn.at, by: agent, note, text: written, flows };
        turn.outcome.records.push(Record::Published(Box::new(revision)));
        Ok(Reply::Recorded { index: turn.index })
    }
}
