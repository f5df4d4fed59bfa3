//! The exchange of identities on a new connection: see [`tandem_cluster::identity`].
//!
//! ```text
//! dialer                 acceptor
//!   card  ─▶
//!   ◀─  card, verdict
//!   verdict  ─▶
//! ```
//!
//! Both sides ask for it by ALPN (RFC 7301), which release 1.0 ignores. It precedes the datagram keys, so the heartbeats of
//! a refused process cannot be opened.

use std::io::{self, Error, Read as _, Write as _};

use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use tandem_cluster::NodeId;
use tandem_cluster::identity::{Card, Direction, Liveness, Refusal};

use super::super::presence::moment;
use super::common::Common;
use super::handshake::{EMPTY, LinkFailure, check_certificate};
use super::stream::Stream;

/// The name in ALPN.
pub(super) const PROTOCOL: &[u8] = b"tandem-identity/1";

/// The answer to a card.
#[derive(Debug, Deserialize, Serialize)]
#[serde(rename_all = "snake_case")]
pub(crate) enum Reply {
    /// See [`crate::founding`].
    Empty,
    Running {
        card: Card,
        refusal: Option<Refusal>,
    },
}

/// What the two sides have decided about each other.
#[derive(Clone, Copy)]
struct Verdicts {
    ours: Option<Refusal>,
    theirs: Option<Refusal>,
}

/// Writes JSON after its length.
pub(crate) fn write(stream: &mut Stream, value: &impl Serialize) -> io::Result<()> {
    let bytes = serde_json::to_vec(value)?;
    let length = u16::try_from(bytes.len()).map_err(Error::other)?;
    stream.write_all(&[&length.to_le_bytes()[..], &bytes].concat())
}

/// Reads what [`write()`] wrote.
pub(crate) fn read<T: DeserializeOwned>(stream: &mut Stream) -> io::Result<T> {
    let mut length = [0; 2];
    stream.read_exact(&mut length)?;
    let mut bytes = vec![0; u16::from_le_bytes(length).into()];
    stream.read_exact(&mut bytes)?;
    Ok(serde_json::from_slice(&bytes)?)
}

fn is_agreed(stream: &Stream) -> bool {
    stream.tls().alpn_protocol() == Some(PROTOCOL)
}

/// The dialer's card, unless it presents none.
pub(crate) fn read_card(stream: &mut Stream) -> io::Result<Option<Card>> {
    if !is_agreed(stream) {
        return Ok(None);
    }
    let card: Card = read(stream)?;
    check_certificate(stream, card.node).map(|()| Some(card))
}

pub(super) fn as_dialer(common: &Common, stream: &mut Stream, node: NodeId) -> io::Result<()> {
    if !is_agreed(stream) {
        let ours = judge(common, (node, None), Direction::Dialled)?;
        return conclude(common, stream, (node, None), Verdicts { ours, theirs: None });
    }
    write(stream, &common.admission.card(node))?;
    let Reply::Running { card, refusal: theirs } = read(stream)? else {
        return Err(Error::other(LinkFailure::Empty));
    };
    check_certificate(stream, card.node)?;
    let ours = judge(common, (node, Some(&card)), Direction::Dialled)?;
    write(stream, &ours)?;
    conclude(common, stream, (node, Some(&card)), Verdicts { ours, theirs })
}

pub(super) fn as_acceptor(common: &Common, stream: &mut Stream, card: &Card) -> io::Result<()> {
    let (own, peer) = (common.admission.card(card.node), (card.node, Some(card)));
    let ours = judge(common, peer, Direction::Accepted)?;
    write(stream, &Reply::Running { card: own, refusal: ours })?;
    let theirs = read(stream)?;
    conclude(common, stream, peer, Verdicts { ours, theirs })
}

/// For release 1.0, after its hello.
pub(super) fn accept_without_card(
    common: &Common,
    stream: &mut Stream,
    node: NodeId,
) -> io::Result<()> {
    let ours = judge(common, (node, None), Direction::Accepted)?;
    if ours.is_some() {
        // The only refusal that it knows. It would take a hang-up for a release without TLS.
        stream.write_all(&[EMPTY])?;
    }
    conclude(common, stream, (node, None), Verdicts { ours, theirs: None })
}

fn judge(
    common: &Common,
    peer: (NodeId, Option<&Card>),
    direction: Direction,
) -> io::Result<Option<Refusal>> {
    let echoed = common.senders.last(peer.0, moment()).and_then(|heard| heard.echo);
    let is_gone = common.present.machine().refusing().contains(&peer.0);
    common.admission.admit(peer, direction, Liveness { echoed, is_gone }, &common.keyring)
}

fn conclude(
    common: &Common,
    stream: &mut Stream,
    (node, card): (NodeId, Option<&Card>),
    Verdicts { ours, theirs }: Verdicts,
) -> io::Result<()> {
    stream.run = card.map(|card| card.run);
    let ours = ours.map(|refusal| (refusal, node));
    let both = ours.into_iter().chain(theirs.map(|refusal| (refusal, common.node)));
    // The side that is at fault has less information than the other.
    let vagueness = |(refusal, _): &(Refusal, NodeId)| {
        (*refusal == Refusal::Contested, *refusal == Refusal::OtherCluster)
    };
    let Some((refusal, refused)) = both.min_by_key(vagueness) else { return Ok(()) };
    let why = refusal.explain(refused);
    if refusal != Refusal::Contested && common.admission.note(node, &why) {
        let from = stream.socket().peer_addr()?;
        tracing::error!(node, %from, why, "a node is refused");
    }
    if let Some((refusal, card)) = theirs.zip(card)
        && refusal.is_final(card)
        && !has_majority(common)
    {
        common.admission.give_up(refusal.explain(common.node));
    }
    Err(Error::other(LinkFailure::Refused(why)))
}

/// One node's view does not stop a member that the majority accepts.
fn has_majority(common: &Common) -> bool {
    // A node that is alone has its lease for ever.
    (moment()..u64::MAX).contains(&common.present.machine().lease_until())
}
