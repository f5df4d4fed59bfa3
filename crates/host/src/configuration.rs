//! The configuration as features see it: the one in force, and a change that is about to be made.

use std::collections::BTreeSet;

use tandem_center::Index;
use tandem_center::objects::ObjectKey;
use tandem_settings::config::Config;

/// Names in one message.
const NAMES_MAX: usize = 10;

/// The configuration that a node works by.
#[derive(Debug)]
pub struct InForce {
    /// The publication that it was made of; 0: the node's file.
    pub revision: Index,
    /// The node's own sections, and those of the call centre.
    pub config: Config,
}

/// A valid change that has not been made.
pub trait ProposedChange {
    /// The configuration in force.
    fn before(&self) -> &Config;

    /// The configuration after the change.
    fn after(&self) -> &Config;

    /// An object's name for people.
    fn title(&self, key: &ObjectKey) -> String;

    /// The objects that it removes, and the people whom it suspends.
    fn withdrawn(&self) -> BTreeSet<ObjectKey>;
}

/// The first names, for a message. None if there are none.
pub fn listed(names: impl IntoIterator<Item = impl ToString>) -> Option<String> {
    let mut names = Vec::from_iter(names.into_iter().take(NAMES_MAX + 1).map(|of| of.to_string()));
    if let Some(more) = names.get_mut(NAMES_MAX) {
        *more = "…".to_owned();
    }
    (!names.is_empty()).then(|| names.join(", "))
}
