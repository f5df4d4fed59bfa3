//! Personal voicemail, missed calls and callback entries: who sees them, and how they are mailed and erased.
