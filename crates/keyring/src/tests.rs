//! Two keyrings that shake hands in memory.

use rustls::{CertificateError, ClientConnection, Error, ServerConnection};

use super::datagrams::WINDOW;
use super::*;

fn keyring(node: u64, secrets: &[&str]) -> Keyring {
    Keyring::new(node, &secrets.iter().map(|secret| secret.as_bytes()).collect::<Vec<_>>(), None)
}

/// Node 1 dials node 2.
fn connect(one: &Keyring, two: &Keyring) -> Result<(), Error> {
    let client = ClientConnection::new(one.client(), node_name(2).try_into().unwrap())?;
    let mut ends: [Connection; 2] = [client.into(), ServerConnection::new(two.server())?.into()];
    for from in [0, 1, 0] {
        let mut bytes = Vec::new();
        ends[from].write_tls(&mut bytes).unwrap();
        ends[1 - from].read_tls(&mut &bytes[..]).unwrap();
        ends[1 - from].process_new_packets()?;
    }
    one.send_with(one.receive_with(2, &ends[0])?);
    two.send_with(two.receive_with(1, &ends[1])?);
    Ok(())
}

fn connected() -> [Keyring; 2] {
    let [one, two] = [1, 2].map(|node| keyring(node, &["s"]));
    assert_eq!(one.seal(2, b"early"), None);
    connect(&one, &two).unwrap();
    [one, two]
}

#[test]
fn both_sides_need_the_secret_and_the_recovery_code() {
    let unknown = Err(CertificateError::UnknownIssuer.into());
    assert_eq!(connect(&keyring(1, &["s"]), &keyring(2, &["t", "s"])), unknown);
    assert_eq!(connect(&keyring(1, &["t", "s"]), &keyring(2, &["s"])), unknown);
    assert_eq!(connect(&keyring(1, &[]), &keyring(2, &[])), unknown);
    assert_eq!(connect(&keyring(1, &["s"]), &Keyring::new(2, &[b"s"], Some("code"))), unknown);
    assert!(connect(&keyring(1, &["s"]), &keyring(3, &["s"])).is_err());
}

#[test]
fn neighbouring_steps_of_a_change_of_the_secret_trust_each_other() {
    let steps: [&[&str]; 4] = [&["old"], &["old", "new"], &["new", "old"], &["new"]];
    for (one, two) in (0..16_usize).map(|pair| (pair / 4, pair % 4)) {
        let met = connect(&keyring(1, steps[one]), &keyring(2, steps[two]));
        assert_eq!(met.is_ok(), one.abs_diff(two) < 2, "steps {one} and {two}");
    }
}

#[test]
fn a_datagram_opens_once_unchanged_and_only_at_its_addressee() {
    let [one, two] = connected();
    let sealed = one.seal(2, b"password").unwrap();
    assert_eq!(sealed.len(), 8 + OVERHEAD_BYTES);
    assert!(!sealed.windows(8).any(|part| part == b"password"));
    for at in 0..sealed.len() {
        let mut changed = sealed.clone();
        changed[at] ^= 1;
        assert_eq!((two.open(&changed), two.open(&sealed[..at])), (None, None), "byte {at}");
    }
    assert_eq!(one.open(&sealed), None, "reflected");
    let restarted = keyring(2, &["s"]);
    connect(&one, &restarted).unwrap();
    assert_eq!(restarted.open(&sealed), None);
    assert_eq!(*two.open(&sealed).unwrap(), *b"password");
    assert_eq!(*one.open(&one.seal(1, b"own").unwrap()).unwrap(), *b"own");
    assert_eq!(two.open(&sealed), None, "replayed");
}

#[test]
fn a_forgotten_peer_is_neither_heard_nor_sent_to() {
    let [one, two] = connected();
    one.forget(2);
    assert_eq!((one.open(&two.seal(1, b"beat").unwrap()), one.seal(2, b"beat")), (None, None));
}

#[test]
fn datagrams_may_overtake_each_other_and_a_new_connection() {
    let [one, two] = connected();
    let sealed: Vec<_> = (0..WINDOW + 5).map(|_| two.seal(1, b"beat").unwrap()).collect();
    connect(&one, &two).unwrap();
    let opened = || sealed.iter().rev().filter_map(|datagram| one.open(datagram)).count();
    assert_eq!([opened(), opened()], [WINDOW, 0]);
}

#[test]
fn nothing_is_sent_or_accepted_in_clear() {
    let [one, _two] = connected();
    assert_ne!(one.seal(2, b"x").unwrap(), b"x");
    assert_eq!((one.seal(3, b"x"), one.open(b"x")), (None, None));
}
