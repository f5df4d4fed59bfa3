//! The detectors on synthetic speech. `no_allocation` is a separate program, because it replaces the allocator.

mod answer_detection;
mod network_tones;
mod talk_off;
