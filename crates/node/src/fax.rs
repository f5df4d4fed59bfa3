//! Calls to fax numbers, and the modem process on a call.
//!
//! Owns the process and its pipes. The call's actor negotiates the transport, and the feature keeps the pages.

use std::process::Stdio;
use std::sync::Arc;
use std::time::Duration;

use anyhow::{Context as _, ensure};
use ractor::ActorRef;
use tandem_center::fax::DialFax;
use tandem_center::{CallId, Command, Rejected};
use tandem_host::fax::{DialError, FaxLine, Job, Transmission};
use tandem_media::port::{FaxOutput, PortKey};
use tandem_modem_api::{Event, FromModem, MESSAGE_BYTES_MAX, Outcome, PAGES_MAX, ToModem, frame};
use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _, BufReader};
use tokio::process::{self, Child, ChildStdin};
use tokio::sync::{Semaphore, mpsc};
use tokio::task::JoinSet;
use tokio::time::sleep;

use crate::actors::call::{FaxMessage, Message};
use crate::node::Node;

/// Modem processes on one node. A further fax fails, and says why.
const MODEMS_MAX: usize = 200;
static MODEMS: Semaphore = Semaphore::const_new(MODEMS_MAX);

/// Packets that wait for the modem: ten seconds. Further ones are lost, as on a network.
const PACKETS_MAX: usize = 500;

/// How long a modem has to report its outcome once the call is over. Then it is killed.
const END_WITHIN: Duration = Duration::from_secs(10);

impl Node {
    /// Starts a call on this node. When it is answered, the feature gets it as a `FaxCall`.
    pub async fn dial_fax(
        &self,
        call: CallId,
        channel: &str,
        caller_id: &str,
        number: &str,
    ) -> Result<(), DialError> {
        let (channel, caller_id, number) = (channel.into(), caller_id.into(), number.into());
        let dial =
            DialFax { call, salt: rand::random(), owner: self.id, channel, caller_id, number };
        let answer = self.propose(&Command::DialFax(Box::new(dial))).await;
        let reply = answer.map_err(|error| DialError::Unavailable(error.to_string()))?.reply;
        match reply.inspect_err(|rejected| self.report_rejection(rejected)) {
            Err(Rejected::Limited(limited)) => Err(DialError::Limited(limited)),
            Ok(_) | Err(Rejected::CallExists { .. }) => Ok(()),
            Err(Rejected::NoWayTo { .. }) => Err(DialError::NoRoute),
            Err(rejected) => Err(DialError::Unavailable(rejected.to_string())),
        }
    }
}

/// The leg of a call that carries a fax.
#[derive(Clone, Debug)]
pub(crate) struct FaxLeg {
    pub(crate) node: Arc<Node>,
    pub(crate) actor: ActorRef<Message>,
    pub(crate) port: PortKey,
}

impl FaxLine for FaxLeg {
    fn start(&self, job: Job) -> anyhow::Result<Transmission> {
        ensure!(job.pages.len() <= PAGES_MAX, "a fax has at most {PAGES_MAX} pages");
        let permit = MODEMS
            .try_acquire()
            .with_context(|| format!("all {MODEMS_MAX} fax modems are busy"))?;
        // This path still names our program after an upgrade has replaced its file.
        let mut command = process::Command::new("/proc/self/exe");
        command.arg0("tandem").arg("fax-modem").env_clear();
        // Ctrl+C signals the node's whole group, and the modem must work until the node has drained.
        command.process_group(0);
        command
            .stdin(Stdio::piped())
            .stdout(Stdio::piped())
            .stderr(Stdio::null())
            .kill_on_drop(true);
        let mut child = command.spawn().context("the fax modem cannot be started")?;
        let input = child.stdin.take().expect("it is piped");
        let ((modem, packets), (reports, events)) = (mpsc::channel(PACKETS_MAX), mpsc::channel(4));
        let (call, weak, mut pipes) = (self.clone(), modem.downgrade(), JoinSet::new());
        self.tell(FaxMessage::Started { modem, mode: job.mode });
        pipes.spawn(async move {
            let writing = async {
                let _its_output_says_why = write(input, job, packets).await;
                sleep(END_WITHIN).await;
            };
            let outcome = tokio::select! {
                read = call.read(&mut child, &reports) => {
                    read.unwrap_or_else(|error| Outcome::failed(format!("the fax modem has crashed ({error})")))
                }
                () = writing => Outcome::failed("the fax modem has stopped responding"),
            };
            drop(permit);
            call.tell(FaxMessage::Ended { failure: outcome.failure.clone() });
            drop(reports.send(Event::Ended(outcome)).await);
        });
        Ok(Transmission::new(events, weak, pipes))
    }
}

impl FaxLeg {
    pub(crate) fn tell(&self, message: FaxMessage) {
        drop(self.actor.send_message(Message::Fax(message)));
    }

    async fn read(
        &self,
        child: &mut Child,
        reports: &mpsc::Sender<Event>,
    ) -> anyhow::Result<Outcome> {
        let mut output = BufReader::new(child.stdout.take().expect("it is piped"));
        loop {
            let Ok(length) = output.read_u32().await else {
                anyhow::bail!("{}", child.wait().await?)
            };
            ensure!(length as usize <= MESSAGE_BYTES_MAX, "a message of {length} bytes");
            let mut bytes = vec![0; length as usize];
            output.read_exact(&mut bytes).await?;
            match postcard::from_bytes(&bytes)? {
                FromModem::Audio(pcm) => {
                    self.node.engine.send_fax(self.port, FaxOutput::Audio(pcm));
                }
                FromModem::Udptl(datagram) => {
                    self.node.engine.send_fax(self.port, FaxOutput::Udptl(datagram));
                }
                FromModem::Event(Event::Ended(outcome)) => return Ok(outcome),
                FromModem::Event(page) => {
                    self.tell(FaxMessage::Page);
                    reports.send(page).await?;
                }
            }
        }
    }
}

async fn write(
    mut input: ChildStdin,
    job: Job,
    mut packets: mpsc::Receiver<ToModem>,
) -> std::io::Result<()> {
    let Job { station_id, mode, pages } = job;
    for message in pages.into_iter().map(ToModem::Page).chain([ToModem::Start { station_id, mode }])
    {
        input.write_all(&frame(&message)).await?;
    }
    while let Some(message) = packets.recv().await {
        input.write_all(&frame(&message)).await?;
    }
    Ok(())
}
