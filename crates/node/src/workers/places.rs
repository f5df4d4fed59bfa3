//! Counts the deliveries that are under way to each destination.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

/// The slots in use, by the destination's name. Clones share them.
#[derive(Clone, Default)]
pub(super) struct Places(Arc<Mutex<BTreeMap<String, usize>>>);

/// The slot of one delivery, until it is dropped.
pub(super) struct Place {
    places: Places,
    destination: String,
}

impl Places {
    pub(super) fn in_use(&self) -> BTreeMap<String, usize> {
        self.lock().clone()
    }

    pub(super) fn occupy(&self, destination: String) -> Place {
        *self.lock().entry(destination.clone()).or_default() += 1;
        Place { places: self.clone(), destination }
    }

    fn lock(&self) -> MutexGuard<'_, BTreeMap<String, usize>> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl Drop for Place {
    fn drop(&mut self) {
        let mut places = self.places.lock();
        places.entry(std::mem::take(&mut self.destination)).and_modify(|count| *count -= 1);
        places.retain(|_, count| *count > 0);
    }
}
