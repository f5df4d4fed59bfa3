//! What an operator is told when a handshake fails.

use std::io::{Read as _, Write as _};
use std::net::{TcpListener, TcpStream};

use tandem_cluster::wire::{Dialing, Purpose, Secret};
use tandem_replica::LinkFailure;

use crate::counter::{Node, addresses, start, stop, wait_for};

fn fails(node: &Node, peer: u64, why: &LinkFailure) {
    wait_for(&why.to_string(), || node.0.link_failures().get(&peer) == Some(why));
}

#[test]
fn a_release_without_tls_gets_no_answer_and_is_named() {
    let (data, members) = (tempfile::tempdir().unwrap(), addresses(2));
    // It hangs up on a TLS handshake.
    let older = TcpListener::bind(members[&2]).unwrap();
    std::thread::spawn(move || {
        older.incoming().for_each(|socket| drop(socket.unwrap().read(&mut [0; 57])));
    });
    let first = start(1, data.path(), &members, |it| it.secret = b"secret".to_vec()).unwrap();
    fails(&first, 2, &LinkFailure::NotEncrypted);

    let dialing = Dialing::new(Secret::new(b"secret".to_vec()), 2, 1, Purpose::Messages).unwrap();
    let mut socket = TcpStream::connect(members[&1]).unwrap();
    socket.write_all(dialing.hello()).unwrap();
    assert!(socket.read_exact(&mut [0]).is_err());
    stop(first);
}

#[test]
fn a_wrong_secret_and_a_wrong_address_are_named() {
    let (data, members) = (tempfile::tempdir().unwrap(), addresses(4));
    let first = start(1, data.path(), &members, |_| ()).unwrap();
    let second = start(2, data.path(), &members, |it| it.secret = b"another".to_vec()).unwrap();
    let fourth = start(4, data.path(), &members, |it| it.listen = Some(members[&3])).unwrap();
    fails(&first, 2, &LinkFailure::WrongSecret);
    fails(&first, 3, &LinkFailure::WrongNode);
    [second, fourth].into_iter().for_each(stop);
    wait_for("the causes are gone", || first.0.link_failures().is_empty());
    stop(first);
}
