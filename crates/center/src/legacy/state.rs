//! Calls, nodes and trunks as versions 3 to 5 store them.

use crate::fax::flow_name;
use crate::state::Node;
use crate::store::{Change, LoadError, key, pack, tag, unpack};
use crate::timeline::What;
use crate::{Call, Center};

/// The variable that marks a call which sends a fax. Its value is the channel.
pub(crate) const SENDS_FAX: &str = "_sends_fax";

/// The key of a trunk's registration, since version 4.
pub(crate) const TRUNK_STANDING: u8 = b'K';

/// The key of a trunk's status, in version 5.
pub(crate) const TRUNK_STATUS: u8 = b'S';

pub(crate) fn encode_call(call: &Call) -> Vec<u8> {
    if call.fax_channel.is_none() && call.last_dial_failure.is_none() {
        return pack(call);
    }
    pack(&Call { fax_channel: None, last_dial_failure: None, ..call.clone() })
}

/// Recovers the fax channel from a variable and the flow's name, and the failure from the timeline.
pub(crate) fn decode_call(bytes: &[u8]) -> Result<Call, LoadError> {
    let mut call: Call = unpack("call", bytes)?;
    let channel = call.variables.get(SENDS_FAX);
    call.fax_channel =
        channel.filter(|channel| call.flow == Some(flow_name(channel))).map(Into::into);
    for note in call.timeline.notes() {
        if let What::DialFailed { failure } = note.what {
            call.last_dial_failure = Some(failure);
        } else if matches!(note.what, What::Invited { .. } | What::Offered { .. }) {
            call.last_dial_failure = None;
        }
    }
    Ok(call)
}

pub(crate) fn encode_node_3(node: &Node) -> Vec<u8> {
    pack(&(node.up, node.draining, node.reads, node.witness))
}

pub(crate) fn decode_node_3(bytes: &[u8]) -> Result<Node, LoadError> {
    let (up, draining, reads, witness) = unpack("node", bytes)?;
    Ok(Node { up, draining, reads, witness, ..Node::default() })
}

/// Each version added a key.
pub(crate) fn trunk_pairs(center: &Center, name: &str) -> impl Iterator<Item = Change> {
    let pairs = [
        (3, tag::TRUNK, center.trunks.get(name).map(pack)),
        (4, TRUNK_STANDING, center.trunk_standings.get(name).map(pack)),
        (5, TRUNK_STATUS, center.trunk_statuses.get(name).map(pack)),
    ];
    let known = pairs.into_iter().filter(|(since, ..)| *since <= center.version());
    known.map(|(_, tag, value)| (key(tag, name), value))
}

pub(crate) fn load_trunk(
    center: &mut Center,
    tag: u8,
    name: &str,
    value: &[u8],
) -> Result<(), LoadError> {
    match tag {
        TRUNK_STANDING => {
            center.trunk_standings.insert(name.into(), unpack("registration", value)?);
        }
        TRUNK_STATUS => {
            center.trunk_statuses.insert(name.into(), unpack("trunk status", value)?);
        }
        _ => drop(center.trunks.insert(name.into(), unpack("trunk", value)?)),
    }
    Ok(())
}

/// Deletes the keys that version 6 no longer has.
pub(crate) fn retired_trunk_keys(name: &str) -> [Change; 2] {
    [TRUNK_STANDING, TRUNK_STATUS].map(|tag| (key(tag, name), None))
}
