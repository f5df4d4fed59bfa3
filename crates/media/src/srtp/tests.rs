//! The RFC's test vectors, and the cases of a takeover. The node's tests talk to three other implementations.

use super::*;

fn hex(text: &str) -> Vec<u8> {
    (0..text.len())
        .step_by(2)
        .map(|at| u8::from_str_radix(&text[at..at + 2], 16).unwrap())
        .collect()
}

fn keys(tag_bytes: usize) -> Keys {
    Keys { send: [7; 30], receive: [7; 30], tag_bytes, mki_bytes: 0 }
}

fn rtp(ssrc: u32, sequence: u16) -> Vec<u8> {
    [&[0x80, 0][..], &sequence.to_be_bytes(), &[0; 4], &ssrc.to_be_bytes(), &[0x55; 240]].concat()
}

fn protect(session: &mut Session, packet: &[u8]) -> Option<Vec<u8>> {
    session.protect(packet, &mut [0; PROTECTED_BYTES_MAX]).map(<[u8]>::to_vec)
}

fn unprotect(session: &mut Session, packet: &[u8]) -> Result<Vec<u8>, Rejected> {
    let mut packet = packet.to_vec();
    session.unprotect(&mut packet).map(|length| packet[..length].to_vec())
}

#[test]
fn keys_are_derived_as_in_rfc_3711_appendix_b_3() {
    let master =
        hex("E1F97A0D3E018BE0D64FA32C06DE41390EC675AD498AFEEBB6960B3AABE6").try_into().unwrap();
    assert_eq!(hex("C61E7A93744F39EE10734AFE3FF7A087"), cipher::derive::<16>(&master, 0));
    assert_eq!(hex("CEBE321F6FF7716B6FD4AB49AF256A156D38BAA4"), cipher::derive::<20>(&master, 1));
    assert_eq!(hex("30CBBC08863D8C85D49DB34A9AE1"), cipher::derive::<14>(&master, 2));
}

#[test]
fn a_changed_cut_or_repeated_packet_is_rejected() {
    let report = [&[0x80, 201, 0, 7][..], &[0x55; 28]].concat();
    for (plain, tag_bytes, added) in [(rtp(1, 5), 10, 10), (rtp(1, 5), 4, 4), (report, 4, 14)] {
        let mut session = Session::new(keys(tag_bytes), 0);
        let sent = protect(&mut session, &plain).unwrap();
        assert_eq!(sent.len(), plain.len() + added);
        assert!(!sent.windows(8).any(|bytes| bytes == [0x55; 8]));
        for bit in 0..sent.len() * 8 {
            let mut changed = sent.clone();
            changed[bit / 8] ^= 1 << (bit % 8);
            assert!(unprotect(&mut session, &changed).is_err(), "bit {bit}");
            assert!(unprotect(&mut session, &sent[..bit / 8]).is_err(), "{} bytes", bit / 8);
        }
        assert_eq!(unprotect(&mut session, &sent), Ok(plain));
        assert_eq!(unprotect(&mut session, &sent), Err(Rejected::Replayed));
    }
}

#[test]
fn no_index_is_sent_twice_even_when_a_key_comes_back() {
    let mut session = Session::new(keys(10), 0);
    let sent =
        [65_534, 1, 65_535, 1, 0, 65_535, 65_000].map(|at| protect(&mut session, &rtp(1, at)));
    assert_eq!(sent.each_ref().map(Option::is_some), [true, true, true, false, true, false, false]);
    assert!(sent.iter().flatten().all(|packet| unprotect(&mut session, packet).is_ok()));
    session.set_keys(Keys { send: [8; 30], ..keys(10) });
    session.set_keys(keys(4));
    assert_eq!(protect(&mut session, &rtp(1, 1)), None);
}

#[test]
fn a_new_receiver_needs_the_rollover_counter_but_not_its_last_step() {
    let mut session = Session::new(keys(10), 0);
    let mut last = Vec::new();
    // Steps of 40,000 are holds of 13 minutes.
    for index in (0..21 << 16).step_by(40_000) {
        last = protect(&mut session, &rtp(1, index as u16)).unwrap();
        assert_eq!(unprotect(&mut session, &last), Ok(rtp(1, index as u16)));
        assert_eq!(session.rollover(), index >> 16);
    }
    let accepts = |rollover| unprotect(&mut Session::new(keys(10), rollover), &last).is_ok();
    assert_eq!([0, 18, 19, 20].map(accepts), [false, false, true, true]);
    assert!(session.has_rolled_over());
    let restarted = protect(&mut session, &rtp(2, 9)).unwrap();
    assert!(!session.has_rolled_over());
    assert_eq!(unprotect(&mut session, &restarted), Ok(rtp(2, 9)));
}
