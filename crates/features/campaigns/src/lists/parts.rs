//! Cuts a checked list into parts, each of which is one short step of its job.

use tandem_store::json;

use super::job::Part;
use crate::leads::NewLead;

/// Numbers that one step of a job writes, and the bytes of text after which a step takes no further lead.
pub(super) const STEP_NUMBERS: usize = 250;
const STEP_BYTES: usize = 128 << 10;

/// The parts of the new leads, or of the updates.
pub(super) struct Parts<T> {
    part: fn(Vec<T>) -> Part,
    /// The items of the next part, with the count of their numbers and bytes.
    batch: (Vec<T>, usize, usize),
    done: Vec<String>,
    pub(super) bytes: usize,
}

impl<T> Parts<T> {
    pub(super) fn new(part: fn(Vec<T>) -> Part) -> Self {
        Self { part, batch: (Vec::new(), 0, 0), done: Vec::new(), bytes: 0 }
    }

    pub(super) fn add(&mut self, size: (usize, usize), item: T) {
        let (items, numbers, bytes) = &mut self.batch;
        *numbers += size.0;
        *bytes += size.1;
        items.push(item);
        if *numbers >= STEP_NUMBERS || *bytes >= STEP_BYTES {
            self.end_part();
        }
    }

    fn end_part(&mut self) {
        let (items, ..) = std::mem::take(&mut self.batch);
        if !items.is_empty() {
            let part = json(&(self.part)(items));
            self.bytes += part.len();
            self.done.push(part);
        }
    }

    /// Changes the parts so far.
    pub(super) fn revise(&mut self, change: &mut impl FnMut(&mut Part)) {
        self.end_part();
        for text in &mut self.done {
            let mut part: Part = serde_json::from_str(text).expect("`end_part` has written it");
            change(&mut part);
            *text = json(&part);
        }
    }

    pub(super) fn finish(mut self) -> Vec<String> {
        self.end_part();
        self.done
    }
}

/// A lead's numbers, and the bytes of its fields.
pub(super) fn size(lead: &NewLead) -> (usize, usize) {
    (lead.phones.len(), lead.fields.iter().map(|(name, value)| name.len() + value.len()).sum())
}
