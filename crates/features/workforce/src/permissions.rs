//! The permissions of this feature.

tandem_settings::permissions! {
    /// Shifts and attendance.
    area WORKFORCE = "workforce" at 9;
    listed {
        /// Plan shifts, and see attendance.
        PLAN_SHIFTS = "plan-shifts" from Supervisor;
    }
}
