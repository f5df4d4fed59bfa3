//! The permissions of this feature.

use tandem_customers::permissions::ERASE_DATA;

tandem_settings::permissions! {
    /// Work orders.
    area WORK_ORDERS = "work-orders" at 4;
    listed {
        /// Open and look up work orders.
        OPEN_ORDERS = "open-orders" from Agent;
        /// Review, dispatch, approve, import and export work orders.
        MANAGE_ORDERS = "manage-orders" from Supervisor;
    }
    also [(ERASE_DATA, WORK_ORDERS)]
}
