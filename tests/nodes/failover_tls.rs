//! Calls over TLS and TCP that are unanswered or restored when their node is lost, and phones that only another node reaches.
