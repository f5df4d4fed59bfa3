//! The speech process: voice detection, recognition and synthesis.
