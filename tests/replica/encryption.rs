//! The move from plain links to TLS, and what an operator is told when a handshake fails.

use std::sync::Arc;

use tandem_replica::{Keyring, LinkFailure, ReplicaConfig};

use crate::counter::{Node, UPGRADED, addresses, count, counted, start, stop, wait_for};

fn old_release(config: &mut ReplicaConfig) {
    config.keyring = Some(Arc::new(Keyring::of_version_4()));
}

fn fails(node: &Node, peer: u64, why: &LinkFailure) {
    wait_for(&why.to_string(), || node.0.link_failures().get(&peer) == Some(why));
}

#[test]
fn an_older_node_is_served_until_the_upgrade_ends_and_never_again() {
    let (data, members) = (tempfile::tempdir().unwrap(), addresses(2));
    let starts = |node, release: fn(&mut ReplicaConfig)| {
        start(node, data.path(), &members, release).unwrap()
    };
    let mut first = starts(1, |_| ());
    for (is_old, step) in [(true, "old"), (false, "new"), (true, "back"), (false, UPGRADED)] {
        let second = starts(2, if is_old { old_release } else { |_| () });
        count(&second, step);
        wait_for("beats pass", || second.0.lease_number() > 0 && counted(&first, step) > 0);
        assert_eq!(first.0.keyring().is_plain(2), is_old, "{step}");
        stop(second);
    }
    wait_for("encryption is required", || first.0.keyring().is_required());
    let second = starts(2, old_release);
    fails(&first, 2, &LinkFailure::NotEncrypted);
    stop(first);
    first = starts(1, |_| ());
    fails(&first, 2, &LinkFailure::NotEncrypted);
    assert_eq!((second.0.status().role.leader, second.0.lease_number()), (None, 0));
    [first, second].into_iter().for_each(stop);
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
