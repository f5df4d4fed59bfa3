//! The permissions of this feature.

use tandem_settings::config::permissions::CALLS;

tandem_settings::permissions! {
    /// Reviews and inspection.
    area QUALITY = "quality" at 8;
    listed {
        /// Review contacts, and edit score cards and inspection rules. It includes `read-calls`.
        REVIEW_QUALITY = "review-quality" from Supervisor;
    }
    also [(REVIEW_QUALITY, CALLS)]
}
