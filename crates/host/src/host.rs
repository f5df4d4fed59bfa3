//! What a feature may ask of its node.

use std::any::Any;
use std::fmt;
use std::sync::Arc;

use tandem_audio::recordings::Recordings;
use tandem_audio::speech::{Process, PromptStore};
use tandem_center::flow::{FeatureRequest, HttpRequest, IvrResult, secret};
use tandem_center::publication::Published;
use tandem_center::{CallId, Center, Command, Index, NodeId, RecordingId, Rejected, Reply};
use tandem_files::Files;
use tandem_history::Copier;
use tandem_protocol::alarm::Alarm;
use tandem_protocol::error::Unavailable;
use tandem_protocol::metrics::Metrics;
use tandem_replica::{Answer, Proposal, ProposalError, ReadError, Sealer};
use tandem_settings::config::Config;
use tandem_settings::config::rights::Rights;
use tandem_speech_api::{Heard, Listen};
use tandem_store::Reader;
use tandem_store::outbox::DeliveryAttempt;
use tandem_store::search::Search;
use tokio::sync::watch;

use crate::configuration::InForce;
use crate::fax::DialError;
use crate::service::{Features, Later};
use crate::speech::ClipError;

/// Gets the result of a command on the Raft thread, and must not block.
pub type WhenApplied =
    Box<dyn FnOnce(Result<Answer<Result<Reply, Rejected>>, ProposalError>) + Send>;

/// A running node.
pub trait Host: Any + fmt::Debug + Send + Sync {
    /// Its id.
    fn id(&self) -> NodeId;

    /// Its own file and environment. What administrators edit is in [`Self::in_force`].
    fn config(&self) -> &Config;

    /// The configuration that it works by now.
    fn in_force(&self) -> Arc<InForce>;

    /// Everybody's rights under what is published, even if this node cannot use the rest of it. May block while it is read.
    fn rights_under(&self, published: &Published) -> Arc<Rights>;

    /// Its features.
    fn features(&self) -> &Features;

    /// Its Prometheus metrics.
    fn metrics(&self) -> &Metrics;

    /// The alarms that are raised, as this node sees them.
    fn alarms(&self) -> Arc<Vec<Alarm>>;

    /// The format version in which it writes what is replicated.
    fn version(&self) -> u8;

    /// Whether this node runs the jobs.
    fn is_job_leader(&self) -> bool;

    /// Whether the centre was restored, and may not reach customers or partners yet.
    fn is_trial(&self) -> bool;

    /// Whether the disk has too little room for anything large.
    fn has_no_room(&self) -> bool;

    /// The time that a command would get now, in Unix milliseconds.
    fn log_time(&self) -> u64;

    /// Calls `reader` once with the state that this node has applied. Nothing is applied meanwhile, so it has to be quick.
    fn with_center(&self, reader: &mut dyn FnMut(&Center));

    /// Waits until this node has applied all that was committed before.
    fn catch_up(&self) -> Later<'_, Result<(), ReadError>>;

    /// Changes whenever a command of a feature is applied.
    fn entries(&self) -> watch::Receiver<()>;

    /// The log index up to which events were published here.
    fn last_event(&self) -> Index;

    /// Proposes a command, in the version that all nodes read.
    fn propose(&self, command: &Command) -> Proposal<Result<Reply, Rejected>>;

    /// The same without a future.
    fn propose_then(&self, command: &Command, then: WhenApplied);

    /// Its rows.
    fn records(&self) -> &Reader;

    /// Whether they are damaged, or differ from those of other nodes.
    fn are_records_quarantined(&self) -> bool;

    /// Waits until the rows have everything up to this index.
    fn recorded(&self, index: Index) -> Later<'_, Result<(), Unavailable>>;

    /// The search index of the rows.
    fn search(&self) -> &Arc<Search>;

    /// What copies the rows to PostgreSQL, if that is configured and the node may reach it.
    fn history(&self) -> Option<&Copier>;

    /// Applies the erasures that calls in the archive still wait for.
    fn erase_archived_calls(&self) -> Later<'_, anyhow::Result<()>>;

    /// Records in the log that a delivery is about to be sent. Fails if the attempt is no longer this node's.
    fn hand_over_delivery(&self, attempt: DeliveryAttempt) -> Later<'_, anyhow::Result<()>>;

    /// Recordings, attachments and prompts.
    fn file_store(&self) -> &Arc<Files>;

    /// The recordings of calls.
    fn recordings(&self) -> &Arc<Recordings>;

    /// A voicemail as a WAV file.
    fn voicemail_wav<'a>(&'a self, id: &'a RecordingId) -> Later<'a, anyhow::Result<Vec<u8>>>;

    /// Recorded and synthesised prompts.
    fn prompts(&self) -> &Arc<PromptStore>;

    /// The speech process.
    fn speech(&self) -> &Process;

    /// The first utterance in 8 kHz audio of less than four minutes, if it has one.
    fn recognize<'a>(
        &'a self,
        listen: Listen,
        pcm: &'a [i16],
    ) -> Later<'a, Result<Option<Heard>, ClipError>>;

    /// Encrypts the secret input of flows.
    fn sealer(&self) -> &Sealer;

    /// Runs a step of a call or a conversation, once under its reference.
    fn run_step(
        &self,
        request: FeatureRequest,
        call: Option<CallId>,
        reference: String,
    ) -> Later<'_, IvrResult>;

    /// Sends the request of an `http` step.
    fn run_http_step<'a>(
        &'a self,
        owner: &'a str,
        request: &'a HttpRequest,
    ) -> Later<'a, IvrResult>;

    /// The id of a new call.
    fn new_call_id(&self) -> CallId;

    /// Whether this number's owner has not refused all calls. If the list cannot be read, the call must not be made.
    fn may_dial<'a>(&'a self, number: &'a str) -> Later<'a, Result<bool, Unavailable>>;

    /// Starts a call on this node. When it is answered, the feature gets its [`FaxCall`](crate::fax::FaxCall).
    fn dial_fax<'a>(
        &'a self,
        call: CallId,
        channel: &'a str,
        caller_id: &'a str,
        number: &'a str,
    ) -> Later<'a, Result<(), DialError>>;
}

impl dyn Host {
    /// Reads the state that this node has applied. Nothing is applied meanwhile, so `reader` has to be quick.
    pub fn read<T>(&self, reader: impl FnOnce(&Center) -> T) -> T {
        let (mut reader, mut value) = (Some(reader), None);
        self.with_center(&mut |center| value = reader.take().map(|reader| reader(center)));
        value.expect("the host calls the reader once")
    }

    /// Whether the dialling rules allow a fax to this number.
    #[must_use]
    pub fn can_fax_to(&self, number: &str) -> bool {
        self.read(|center| center.fax_destination(number).is_some())
    }

    /// The token that stands for this input.
    pub fn seal_input(&self, owner: &str, input: &str) -> String {
        secret::token(&self.sealer().seal(owner, input))
    }

    /// Puts secret input back into these values. Returns the inputs, or nothing if one cannot be decrypted.
    pub fn reveal_inputs<'a>(
        &self,
        owner: &str,
        values: impl Iterator<Item = &'a mut String>,
    ) -> Option<Vec<String>> {
        let mut inputs = Vec::new();
        for value in values {
            *value = secret::revealed(value, |sealed| {
                self.sealer().open(owner, sealed).inspect(|input| inputs.push(input.clone()))
            })?;
        }
        Some(inputs)
    }
}
