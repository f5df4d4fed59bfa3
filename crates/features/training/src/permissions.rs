//! The permissions of this feature.

tandem_settings::permissions! {
    /// Courses and exams.
    area TRAINING = "training" at 7;
    listed {
        /// Set up courses and exams, and mark them.
        MANAGE_TRAINING = "manage-training" from Supervisor;
    }
    implied {
        /// Install sample courses. Only administrators have it.
        ADMINISTER_TRAINING = "administer-training" from Administrator;
    }
}
