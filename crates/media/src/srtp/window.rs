//! The packet indices that one stream has used (RFC 3711 §3.3).

/// The newest index, and which of the 128 up to it were seen. Older ones count as seen.
#[derive(Clone, Copy, Debug)]
pub(super) struct Window {
    newest: u64,
    seen: u128,
}

impl Window {
    pub(super) fn at(index: u64) -> Self {
        Self { newest: index, seen: 1 }
    }

    pub(super) fn newest(&self) -> u64 {
        self.newest
    }

    /// The index with this sequence number that is nearest to the newest one.
    pub(super) fn estimate(&self, sequence: u16) -> u64 {
        let distance = sequence.wrapping_sub(self.newest as u16).cast_signed();
        self.newest.checked_add_signed(distance.into()).unwrap_or(sequence.into())
    }

    /// False if the index was seen before.
    pub(super) fn insert(&mut self, index: u64) -> bool {
        let distance = u32::try_from(index.abs_diff(self.newest)).unwrap_or(u32::MAX);
        if index > self.newest {
            *self = Self { newest: index, seen: self.seen.unbounded_shl(distance) | 1 };
            return true;
        }
        let unseen = 1_u128.unbounded_shl(distance) & !self.seen;
        self.seen |= unseen;
        unseen != 0
    }
}
