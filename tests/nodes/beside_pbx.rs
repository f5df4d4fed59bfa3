//! Tandem beside another PBX: headers in and out of flows, and T.38 passed through.
