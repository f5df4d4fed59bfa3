//! Data directories that are not what their node's number says: an old copy, and an empty one. And peers that
//! present no identity.

use std::fs;
use std::io::{Read as _, Write as _};
use std::net::{TcpListener, TcpStream};
use std::path::Path;
use std::process::Command;

use rustls::{ClientConnection, ServerConnection, StreamOwned};
use tandem_cluster::MembershipChange;
use tandem_replica::{Keyring, Recovery, ReplicaConfig, StartError};

use super::counter::{Node, addresses, count, counted, leader, start, stop, wait_for};

/// Waits until the node has no link to this peer, for this cause.
pub(crate) fn refuses(node: &Node, peer: u64, why: &str) {
    wait_for(why, || {
        node.0.link_failures().get(&peer).is_some_and(|it| it.to_string().contains(why))
    });
}

fn swap(one: &Path, other: &Path) {
    let aside = one.with_extension("aside");
    for (from, to) in [(one, &*aside), (other, one), (&aside, other)] {
        fs::rename(from, to).unwrap();
    }
}

#[test]
fn an_old_copy_is_refused_for_good_and_the_current_directory_returns() {
    let (data, members) = (tempfile::tempdir().unwrap(), addresses(3));
    let starts = |node| start(node, data.path(), &members, |_| ());
    let [first, second, third] = [1, 2, 3].map(|node| starts(node).unwrap());
    count(&third, "a");
    stop(third);
    let (current, copy) = (data.path().join("node3"), data.path().join("copy"));
    assert!(Command::new("cp").arg("-a").args([&current, &copy]).status().unwrap().success());
    let third = starts(3).unwrap();
    assert_eq!(count(&third, "a"), 2);
    stop(third);

    swap(&current, &copy);
    let old = starts(3).unwrap();
    wait_for("it gives up", || current.join("refused").exists());
    let runtime = tokio::runtime::Builder::new_current_thread().build().unwrap();
    assert!(runtime.block_on(old.0.refused()).contains("an old copy"));
    assert_eq!(count(&first, "a"), 3);
    stop(old);
    assert!(matches!(starts(3), Err(StartError::Refused { .. })));

    swap(&current, &copy);
    let third = starts(3).unwrap();
    assert_eq!(count(&third, "a"), 4);
    [first, second, third].into_iter().for_each(stop);

    // It may be all that is left.
    swap(&current, &copy);
    Recovery::open(&current, 3).unwrap().perform(&[3].into(), "code").unwrap();
    let recovered = |config: &mut ReplicaConfig| config.recovery = Some("code".to_owned());
    let last = start(3, data.path(), &members, recovered).unwrap();
    assert_eq!(count(&last, "a"), 2);
    stop(last);
}

#[test]
fn an_emptied_voter_waits_until_it_is_removed_and_added() {
    let (data, members) = (tempfile::tempdir().unwrap(), addresses(3));
    let [first, second, third] =
        [1, 2, 3].map(|n| start(n, data.path(), &members, |_| ()).unwrap());
    count(&third, "a");
    stop(third);
    fs::remove_dir_all(data.path().join("node3")).unwrap();
    let empty = start(3, data.path(), &members, |config| config.join = true).unwrap();
    for (node, peer) in [(&first, 3), (&empty, 1)] {
        refuses(node, peer, "node 3 is a voter, but its data directory is empty");
    }
    let runtime = tokio::runtime::Builder::new_current_thread().build().unwrap();
    let add = MembershipChange::AddLearner { node: 3, address: members[&3].to_string().into() };
    let others = [&first, &second];
    for change in [MembershipChange::Remove { node: 3 }, add] {
        let leading = || &others[leader(&others)].0;
        wait_for("the change", || runtime.block_on(leading().change(change.clone())).is_ok());
    }
    wait_for("the state", || counted(&empty, "a") == 1);
    [first, second, empty].into_iter().for_each(stop);
}

/// Release 1.0 offers no ALPN, and knows only the hello and its answer of one byte.
#[test]
fn release_1_0_gets_the_handshake_that_it_knows_and_no_link_to_a_second_cluster() {
    let members = addresses(2);
    let (old, listener) = (Keyring::new(2, &[b"secret"], None), TcpListener::bind(members[&2]));
    let hello = |node: u64| [&[0][..], &node.to_le_bytes()].concat();
    let answer = || {
        let tls = ClientConnection::new(old.client(), "node-1.tandem.invalid".try_into().unwrap())
            .unwrap();
        let mut stream = StreamOwned::new(tls, TcpStream::connect(members[&1]).unwrap());
        let mut answer = [9];
        stream.write_all(&hello(2)).and_then(|()| stream.read_exact(&mut answer)).unwrap();
        answer
    };
    let data = [(); 2].map(|()| tempfile::tempdir().unwrap());
    let member = start(1, data[0].path(), &members, |_| ()).unwrap();
    let (socket, _) = listener.unwrap().accept().unwrap();
    let mut first = [9; 9];
    let mut stream = StreamOwned::new(ServerConnection::new(old.server()).unwrap(), socket);
    stream.read_exact(&mut first).unwrap();
    assert_eq!((first.to_vec(), answer()), (hello(1), [0]));
    stop(member);

    let single = start(1, data[1].path(), &[(1, members[&1])].into(), |_| ()).unwrap();
    assert_eq!(answer(), [1]);
    stop(single);
}
