//! The permissions of this feature.

tandem_settings::permissions! {
    /// Customers.
    area CUSTOMERS = "customers" at 3;
    listed {
        /// Find, create and edit customers.
        EDIT_CUSTOMERS = "edit-customers" from Agent;
        /// Import, export and merge customers.
        MANAGE_CUSTOMERS = "manage-customers" from Supervisor;
        /// Erase customers, conversations and work orders, and export a person's data.
        ERASE_DATA = "erase-data" from Administrator;
    }
}
