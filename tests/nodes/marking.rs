//! DSCP marks, SRTP keys with an MKI, and pinned X.509 v1 certificates.
