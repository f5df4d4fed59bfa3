//! The `tandem` binary.

use std::process::ExitCode;

use clap::Parser as _;
use rustix::process::{Resource, Rlimit, getrlimit, setrlimit};
use tandem::cli::Cli;
use tandem_allocator as _;
use tandem_settings::private;

fn main() -> ExitCode {
    // With huge pages a sparsely used arena costs whole pages of 2 MiB: half of an idle node's
    // memory. Where the kernel has no such setting there is nothing to switch off.
    let _ = rustix::thread::disable_transparent_huge_pages(true);
    // Before anything is made, exports of the command line included.
    private::only_ours();
    raise_descriptors();
    Cli::parse().run()
}

/// Clients hold descriptors, and so do the log, the records and recordings. What the system allows is there for use:
/// with the usual 1024, a few hundred connections would keep the node from opening its own files.
fn raise_descriptors() {
    let Rlimit { maximum, .. } = getrlimit(Resource::Nofile);
    let _the_old_limit_stays = setrlimit(Resource::Nofile, Rlimit { current: maximum, maximum });
}
