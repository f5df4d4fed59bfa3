//! Permissions in rules and queries, which know a sender only by their role in the feature's area.

use tandem_center::directory;
use tandem_protocol::words::Role;
use tandem_settings::config::permissions::Permission;

use super::staff::preset;

/// The preset role that somebody's permissions equal in one area.
pub trait Level {
    /// Whether it includes a permission of that area.
    fn has(self, permission: Permission) -> bool;
}

impl Level for Role {
    fn has(self, permission: Permission) -> bool {
        self >= preset(permission.least)
    }
}

impl Level for directory::Role {
    fn has(self, permission: Permission) -> bool {
        Role::from(self).has(permission)
    }
}
