//! What other features need of reviews, so that none of them names these tables.

use tandem_store::bus::Payload;

/// A review as webhooks describe it.
pub const REVIEW: Payload = Payload("SELECT number AS review, kind, contact, agent, reviewer, state, score FROM quality_review WHERE number = ?1 AND
     NOT is_calibration");
