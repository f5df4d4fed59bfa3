//! The commands of `tandem speech` as a program of their own, which builds without the rest of the workspace.

use clap::Parser;

#[derive(Parser)]
struct Arguments {
    #[command(subcommand)]
    command: tandem_speech::Command,
}

fn main() -> anyhow::Result<()> {
    Arguments::parse().command.run(|| anyhow::bail!("--models is required"))
}
