//! Limits the depth of tagged bytes. The library skips unknown fields recursively, so damage could overflow the stack.

use crate::Error;

const DEPTH_MAX: u32 = 128;

// The type bytes of the serde-brief specification.
const UNSIGNED: u8 = 3;
const SIGNED: u8 = 4;
const FLOAT_16: u8 = 5;
const FLOAT_128: u8 = 8;
const BYTES: u8 = 10;
const STRING: u8 = 11;
const SEQUENCE_START: u8 = 15;
const SEQUENCE_END: u8 = 16;
const MAP_START: u8 = 17;
const MAP_END: u8 = 18;

/// Other damage is left for the library to name.
pub(crate) fn check(mut bytes: &[u8]) -> Result<(), Error> {
    let mut depth = 0;
    while let Some(&kind) = bytes.split_off_first() {
        let mut payload = 0;
        match kind {
            UNSIGNED | SIGNED => _ = varint(&mut bytes),
            FLOAT_16..=FLOAT_128 => payload = 2 << (kind - FLOAT_16),
            BYTES | STRING => payload = varint(&mut bytes),
            SEQUENCE_START | MAP_START if depth == DEPTH_MAX => {
                return Err(Error(format!("values are nested more than {DEPTH_MAX} deep")));
            }
            SEQUENCE_START | MAP_START => depth += 1,
            SEQUENCE_END | MAP_END => depth = depth.saturating_sub(1),
            _ => (),
        }
        bytes = bytes.get(payload..).unwrap_or_default();
    }
    Ok(())
}

fn varint(bytes: &mut &[u8]) -> usize {
    let (mut value, mut shift) = (0, 0_u32);
    while let Some(&byte) = bytes.split_off_first() {
        value |= usize::from(byte & 0x7f).unbounded_shl(shift);
        shift = shift.saturating_add(7);
        if byte < 0x80 {
            break;
        }
    }
    value
}
