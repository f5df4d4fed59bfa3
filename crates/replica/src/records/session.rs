//! This node's part in a round of comparison, whichever node leads it.
//!
//! Holds the rows in a read transaction from the start of the round until it has digested them. The
//! writer never waits for a session: at a marker it only opens the session's transaction.

use std::io;
use std::sync::Arc;
use std::sync::mpsc::{Receiver, SyncSender, sync_channel};
use std::time::Duration;

use tandem_cluster::records::comparison::Participant;
use tandem_cluster::records::digest::{self, Question};
use tandem_cluster::records::is_damage;
use tandem_cluster::rusqlite::{self, Connection, OpenFlags};
use tandem_cluster::{Index, NodeId, ProposalId};

use super::link::{Link, Reply, Request};
use super::{Checks, fetch};
use crate::links::common::Common;
use crate::links::stream::Stream;

/// How long a node waits for the marker. One that is further behind misses the round.
const MARKER_TIMEOUT: Duration = Duration::from_secs(3);

/// A connection on which the writer opens a transaction when it has written a marker's entry.
pub(super) struct Waiting {
    connection: Connection,
    held: SyncSender<Connection>,
}

/// This node's state in one round of comparison.
pub(super) struct Session {
    checks: Arc<Checks>,
    /// The node that leads the round.
    peer: NodeId,
    generation: u64,
    holds: Option<Holds>,
}

struct Holds {
    now: Connection,
    marker: ProposalId,
    at_marker: Receiver<Connection>,
}

/// Answers another node until it closes the connection.
pub(crate) fn serve(common: &Common, peer: NodeId, stream: Stream) -> io::Result<()> {
    let Some(checks) = common.checks.get() else { return Ok(()) };
    // Calls go first. It fails if the priority is lower already; "no process" means this thread.
    let _lower_already = rustix::process::setpriority_process(None, 10);
    let (mut link, mut session) = (Link::new(stream)?, Session::new(checks, peer));
    while let Ok(request) = link.receive::<Request>() {
        if let Request::Fetch { at_least } = request {
            return fetch::send(common, checks, &mut link, at_least);
        }
        link.send(&session.answer(request))?;
    }
    Ok(())
}

impl Session {
    pub(super) fn new(checks: &Arc<Checks>, peer: NodeId) -> Self {
        let generation = checks.state().generation;
        Self { checks: Arc::clone(checks), peer, generation, holds: None }
    }

    pub(super) fn answer(&mut self, request: Request) -> Reply {
        let reply = match request {
            Request::Begin { marker } => self.begin(marker),
            Request::Digest { at_marker, question } => self.digest(at_marker, &question),
            Request::Conclude { outvoted, quarantined } => {
                if let Some(why) = outvoted {
                    self.checks.report(self.generation, &why);
                }
                if let Some(quarantined) = quarantined {
                    self.checks.state().quarantined = quarantined;
                }
                Ok(Reply::Done)
            }
            Request::Replace { from } => {
                let why = format!("an operator chose the records of node {from}");
                self.checks.quarantine(&why, Some(from));
                Ok(Reply::Done)
            }
            Request::Fetch { .. } => Ok(Reply::Failed("a copy needs a connection".to_owned())),
        };
        reply.unwrap_or_else(|error| {
            if !is_damage(&error) {
                return Reply::Failed(error.to_string());
            }
            let why = format!("{} is damaged: {error}", self.checks.path.display());
            self.checks.report(self.generation, &why);
            Reply::Faulty(why)
        })
    }

    fn begin(&mut self, sequence: u64) -> rusqlite::Result<Reply> {
        self.release();
        if let Some(fault) = self.checks.fault() {
            return Ok(Reply::Faulty(fault.why));
        }
        self.checks.written.enable();
        let flags = OpenFlags::SQLITE_OPEN_READ_ONLY | OpenFlags::SQLITE_OPEN_NO_MUTEX;
        let connect = || Connection::open_with_flags(&self.checks.path, flags);
        let (now, connection) = (connect()?, connect()?);
        // This reads the schema, which the writer should not have to wait for.
        digest::applied(&connection)?;
        let index = hold(&now)?;
        let size = "SELECT page_count * page_size FROM pragma_page_count, pragma_page_size";
        let bytes = now.query_row(size, [], |row| row.get::<_, i64>(0))?.cast_unsigned();
        let tables = digest::table_names(&now)?;
        let (marker, (held, at_marker)) =
            (ProposalId { node: self.peer, sequence }, sync_channel(1));
        self.checks.state().waiting.insert(marker, Waiting { connection, held });
        self.holds = Some(Holds { now, marker, at_marker });
        let participant = Participant { generation: self.generation, tables, bytes };
        Ok(Reply::Ready { index, participant })
    }

    fn digest(&mut self, at_marker: bool, question: &Question) -> rusqlite::Result<Reply> {
        let held = self.holds.take().and_then(|holds| {
            let held = if at_marker {
                drop(holds.now);
                holds.at_marker.recv_timeout(MARKER_TIMEOUT).ok()
            } else {
                Some(holds.now)
            };
            let _unused = self.checks.state().waiting.remove(&holds.marker);
            held
        });
        let Some(held) = held else { return Ok(Reply::Failed("it is behind".to_owned())) };
        let index = digest::applied(&held)?;
        let written = question.since.and_then(|since| self.checks.written.between(since, index));
        let digests = digest::digests(&held, self.checks.scope, question, written.as_ref())?;
        self.checks.metrics.records_comparisons_total.inc();
        Ok(Reply::Digests(digests))
    }

    fn release(&mut self) {
        if let Some(holds) = self.holds.take() {
            let _unused = self.checks.state().waiting.remove(&holds.marker);
        }
    }
}

impl Drop for Session {
    fn drop(&mut self) {
        self.release();
    }
}

impl Waiting {
    /// Gives the session the rows as they are now. After an error it misses the round.
    pub(super) fn hold(self) {
        if hold(&self.connection).is_ok() {
            drop(self.held.try_send(self.connection));
        }
    }
}

/// A transaction sees the rows as they were at its first read.
fn hold(connection: &Connection) -> rusqlite::Result<Index> {
    connection.execute_batch("BEGIN")?;
    digest::applied(connection)
}
