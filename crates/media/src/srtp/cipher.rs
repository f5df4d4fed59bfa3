//! The session keys of one direction, and what is computed with them (RFC 3711 §4).

use std::fmt;

use aes::Aes128Enc;
use aes::cipher::{BlockCipherEncrypt as _, KeyInit as _};
use hmac::{Hmac, Mac as _};
use sha1::Sha1;

/// Blocks of key stream that are made at once: 20 ms of G.711.
const BLOCKS: usize = 10;

pub(super) struct Cipher {
    aes: Aes128Enc,
    hmac: Hmac<Sha1>,
    salt: u128,
}

impl fmt::Debug for Cipher {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("Cipher(…)")
    }
}

impl Cipher {
    /// The ciphers of RTP and of RTCP.
    pub(super) fn pair(master: &[u8; 30]) -> [Self; 2] {
        [0, 3].map(|label| Self {
            aes: Aes128Enc::new(&derive::<16>(master, label).into()),
            hmac: Hmac::new_from_slice(&derive::<20>(master, label + 1))
                .expect("HMAC takes keys of any length"),
            salt: padded(&derive::<14>(master, label + 2)),
        })
    }

    /// Encrypts or decrypts.
    pub(super) fn crypt(&self, ssrc: u32, index: u64, bytes: &mut [u8]) {
        apply_key_stream(
            &self.aes,
            self.salt ^ u128::from(ssrc) << 64 ^ u128::from(index) << 16,
            bytes,
        );
    }

    /// `counter` is the rollover counter of RTP, or the flagged index of RTCP.
    pub(super) fn sign(&self, packet: &[u8], counter: u32, tag: &mut [u8]) {
        tag.copy_from_slice(&self.mac(packet, counter).finalize().into_bytes()[..tag.len()]);
    }

    /// Compares in constant time.
    pub(super) fn verify(&self, packet: &[u8], counter: u32, tag: &[u8]) -> bool {
        self.mac(packet, counter).verify_truncated_left(tag).is_ok()
    }

    fn mac(&self, packet: &[u8], counter: u32) -> Hmac<Sha1> {
        self.hmac.clone().chain_update(packet).chain_update(counter.to_be_bytes())
    }
}

/// RFC 3711 §4.3.1, with a key derivation rate of 0.
pub(super) fn derive<const N: usize>(master: &[u8; 30], label: u8) -> [u8; N] {
    let (key, salt) = master.split_at(16);
    let aes = Aes128Enc::new_from_slice(key).expect("the key has 16 bytes");
    let mut derived = [0; N];
    apply_key_stream(&aes, padded(salt) ^ u128::from(label) << 64, &mut derived);
    derived
}

fn padded(salt: &[u8]) -> u128 {
    salt.iter().fold(0, |number, byte| number << 8 | u128::from(*byte)) << 16
}

/// The low 16 bits of `counter` are zero, and count the blocks.
fn apply_key_stream(aes: &Aes128Enc, mut counter: u128, bytes: &mut [u8]) {
    for part in bytes.chunks_mut(16 * BLOCKS) {
        let mut blocks: [aes::Block; BLOCKS] =
            std::array::from_fn(|at| (counter + at as u128).to_be_bytes().into());
        aes.encrypt_blocks(&mut blocks);
        part.iter_mut()
            .zip(aes::Block::slice_as_flattened(&blocks))
            .for_each(|(byte, key)| *byte ^= key);
        counter += BLOCKS as u128;
    }
}
