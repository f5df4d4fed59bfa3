//! The subcommands of `tandem speech`.

use std::io::Write as _;
use std::path::PathBuf;

use crate::{Install, Serve, Transcribe};

/// What to do.
#[derive(Debug, clap::Subcommand)]
pub enum Command {
    /// Download ONNX Runtime and the models, or copy them from a folder.
    Install(Install),
    /// Run the speech process. A node starts its own; this is for another machine.
    Serve(Serve),
    /// Print what is said in a WAV file.
    Transcribe(Transcribe),
}

impl Command {
    /// Runs the command. `default_models` is asked for the folder if `--models` is absent.
    pub fn run(
        self,
        default_models: impl FnOnce() -> anyhow::Result<PathBuf>,
    ) -> anyhow::Result<()> {
        let folder = |given: &Option<PathBuf>| given.clone().map_or_else(default_models, Ok);
        actix_web::rt::System::new().block_on(async {
            match self {
                Self::Install(install) => install.run(&folder(&install.models)?).await,
                Self::Serve(serve) => serve.run(&folder(&serve.models)?).await,
                Self::Transcribe(file) => file.run(&folder(&file.models)?).await,
            }
        })
    }
}

/// Prints a line. Unlike `println!`, it does not panic when the reader has gone.
pub(crate) fn say(line: &str) {
    let _nobody_reads = writeln!(std::io::stdout(), "{line}");
}
