//! The node as its features see it. Most functions here delegate to the node's function of the same name.

use std::any::Any;
use std::sync::Arc;

use rusqlite::Connection;
use tandem_audio::recordings::Recordings;
use tandem_audio::speech::{Process, PromptStore};
use tandem_center::flow::{FeatureRequest, HttpRequest, IvrResult};
use tandem_center::publication::Published;
use tandem_center::{CallId, Center, Command, Index, NodeId, RecordingId, Rejected, Reply};
use tandem_files::Files;
use tandem_history::Copier;
use tandem_host::configuration::InForce;
use tandem_host::fax::DialError;
use tandem_host::service::{Features, Later};
use tandem_host::speech::ClipError;
use tandem_host::{Host, WhenApplied};
use tandem_protocol::alarm::Alarm;
use tandem_protocol::error::Unavailable;
use tandem_protocol::metrics::Metrics;
use tandem_replica::{Proposal, ReadError, Sealer};
use tandem_settings::config::Config;
use tandem_settings::config::rights::Rights;
use tandem_speech_api::{Heard, Listen};
use tandem_store::outbox::DeliveryAttempt;
use tandem_store::search::Search;
use tandem_store::{Reader, Rules};
use tokio::sync::watch;

use crate::do_not_call::OutsideNumber;
use crate::node::Node;

impl Node {
    /// The node behind a host, for the parts of the program that stand beside the features.
    #[must_use]
    pub fn of_host(host: Arc<dyn Host>) -> Option<Arc<Self>> {
        (host as Arc<dyn Any + Send + Sync>).downcast().ok()
    }

    /// For a feature that keeps it.
    pub fn host(self: &Arc<Self>) -> Arc<dyn Host> {
        Arc::<Self>::clone(self)
    }

    /// For the functions that all hosts share.
    pub fn as_host(&self) -> &dyn Host {
        self
    }

    /// Runs a query once the rows have everything that this node has applied.
    pub fn ask<T: Send + 'static>(
        &self,
        question: impl FnOnce(&Connection) -> rusqlite::Result<T> + Send + 'static,
    ) -> impl Future<Output = Result<T, Unavailable>> {
        self.as_host().ask(question)
    }

    /// Proposes a command and waits for its result.
    pub async fn execute<S: Rules + 'static>(
        &self,
        entry: &S::Command,
    ) -> anyhow::Result<S::Output> {
        self.as_host().execute::<S>(entry).await
    }
}

impl Host for Node {
    fn id(&self) -> NodeId {
        self.id
    }

    fn config(&self) -> &Config {
        &self.config
    }

    fn in_force(&self) -> Arc<InForce> {
        Arc::clone(&self.in_force().shared)
    }

    fn rights_under(&self, published: &Published) -> Arc<Rights> {
        self.rights_under(published)
    }

    fn features(&self) -> &Features {
        &self.features
    }

    fn metrics(&self) -> &Metrics {
        &self.metrics
    }

    fn alarms(&self) -> Arc<Vec<Alarm>> {
        self.alarms.standing()
    }

    fn version(&self) -> u8 {
        self.version()
    }

    fn is_job_leader(&self) -> bool {
        self.is_job_leader()
    }

    fn is_trial(&self) -> bool {
        self.is_trial()
    }

    fn has_no_room(&self) -> bool {
        self.has_no_room()
    }

    fn log_time(&self) -> u64 {
        self.replica.log_time()
    }

    fn with_center(&self, reader: &mut dyn FnMut(&Center)) {
        self.replica.read_local(|machine| reader(machine.center()));
    }

    fn catch_up(&self) -> Later<'_, Result<(), ReadError>> {
        Box::pin(self.replica.read_linear(|_| ()))
    }

    fn entries(&self) -> watch::Receiver<()> {
        self.events.entries()
    }

    fn last_event(&self) -> Index {
        self.events.head()
    }

    fn propose(&self, command: &Command) -> Proposal<Result<Reply, Rejected>> {
        self.propose(command)
    }

    fn propose_then(&self, command: &Command, then: WhenApplied) {
        self.propose_then(command, then);
    }

    fn records(&self) -> &Reader {
        &self.records
    }

    fn are_records_quarantined(&self) -> bool {
        self.replica.records().is_quarantined()
    }

    fn recorded(&self, index: Index) -> Later<'_, Result<(), Unavailable>> {
        Box::pin(async move { Ok(self.replica.recorded(index).await?) })
    }

    fn search(&self) -> &Arc<Search> {
        &self.search
    }

    fn history(&self) -> Option<&Copier> {
        self.history.get()
    }

    fn erase_archived_calls(&self) -> Later<'_, anyhow::Result<()>> {
        Box::pin(crate::archive::finish_erasures(self))
    }

    fn hand_over_delivery(&self, attempt: DeliveryAttempt) -> Later<'_, anyhow::Result<()>> {
        Box::pin(self.hand_over_delivery(attempt))
    }

    fn file_store(&self) -> &Arc<Files> {
        &self.file_store
    }

    fn recordings(&self) -> &Arc<Recordings> {
        &self.recordings
    }

    fn voicemail_wav<'a>(&'a self, id: &'a RecordingId) -> Later<'a, anyhow::Result<Vec<u8>>> {
        Box::pin(self.voicemail_wav(id))
    }

    fn prompts(&self) -> &Arc<PromptStore> {
        &self.prompts
    }

    fn speech(&self) -> &Process {
        &self.speech
    }

    fn recognize<'a>(
        &'a self,
        listen: Listen,
        pcm: &'a [i16],
    ) -> Later<'a, Result<Option<Heard>, ClipError>> {
        Box::pin(crate::speech::clip::recognize(&self.speech, listen, pcm))
    }

    fn sealer(&self) -> &Sealer {
        &self.sealer
    }

    fn run_step(
        &self,
        request: FeatureRequest,
        call: Option<CallId>,
        reference: String,
    ) -> Later<'_, IvrResult> {
        Box::pin(self.run_step(request, call, reference))
    }

    fn run_http_step<'a>(
        &'a self,
        owner: &'a str,
        request: &'a HttpRequest,
    ) -> Later<'a, IvrResult> {
        Box::pin(self.run_http_step(owner, request))
    }

    fn new_call_id(&self) -> CallId {
        self.new_call_id()
    }

    fn may_dial<'a>(&'a self, number: &'a str) -> Later<'a, Result<bool, Unavailable>> {
        Box::pin(async move {
            match self.as_host().read(|center| OutsideNumber::of(center, number)) {
                Some(number) => self.may_call(&number).await,
                None => Ok(true),
            }
        })
    }

    fn dial_fax<'a>(
        &'a self,
        call: CallId,
        channel: &'a str,
        caller_id: &'a str,
        number: &'a str,
    ) -> Later<'a, Result<(), DialError>> {
        Box::pin(self.dial_fax(call, channel, caller_id, number))
    }
}
