//! The permissions of this feature.

tandem_settings::permissions! {
    /// Knowledge libraries.
    area KNOWLEDGE = "knowledge" at 6;
    listed {
        /// Have an agent's rights in knowledge libraries.
        WRITE_KNOWLEDGE = "write-knowledge" from Agent;
        /// Have a supervisor's rights in knowledge libraries.
        PUBLISH_KNOWLEDGE = "publish-knowledge" from Supervisor;
    }
    implied {
        /// Create, delete, export and import knowledge libraries. Only administrators have it.
        ADMINISTER_KNOWLEDGE = "administer-knowledge" from Administrator;
    }
}
