//! A simulated customer's fax machine, which is one more node. It starts when somebody first looks, sends one fax, and receives
//! the answers.

use std::fs;
use std::io::Write as _;
use std::path::{Path, PathBuf};

use serde_json::{Value, json};
use tandem_settings::config::Config;
use tokio::sync::watch;

use super::centre::{self, Place};
use super::nodes::Nodes;
use crate::solutions::logged_in;

/// The fax number of the first customer.
pub(super) const NUMBER: &str = "+442079460199";

/// A PDF, so that the demonstration needs no LibreOffice.
const LETTER: &[u8] = include_bytes!("letter.pdf");

#[derive(Debug)]
pub(super) struct FaxMachine {
    config: PathBuf,
    place: Place,
    /// The centre's fax number.
    to: String,
}

impl FaxMachine {
    /// Writes its configuration, and adds its number to those of the centre's nodes. None if the centre has no fax channel.
    pub(super) fn connect(
        folder: &Path,
        configs: &[PathBuf],
        centre: Place,
    ) -> anyhow::Result<Option<Self>> {
        let lines = Config::load(&configs[0])?.fax_lines;
        let Some(to) = lines.into_iter().next().map(|line| line.number) else {
            return Ok(None);
        };
        let (folder, place) = (folder.join("fax"), centre.beside()?);
        for config in configs {
            fs::OpenOptions::new()
                .append(true)
                .open(config)?
                .write_all(route(NUMBER, place).as_bytes())?;
        }
        let text = format!(
            "queue = [{{ id = 'fax' }}]\nagent = [{{ id = 'owner', password = 'owner' }}]\n\
             channel = [{{ id = 'fax', queue = 'fax', fax = {{ number = '{NUMBER}' }} }}]\n{}{}",
            centre::own(&folder, &[place], 0),
            route(&to, centre),
        );
        let config = folder.join("node.toml");
        fs::create_dir_all(folder.join("flows"))?;
        fs::write(&config, text)?;
        Ok(Some(Self { config, place, to }))
    }

    /// Runs until it is dropped.
    pub(super) async fn play(self, watched: watch::Receiver<bool>) {
        match self.send(watched).await {
            Ok(_running) => std::future::pending().await,
            Err(error) => tracing::warn!(%error, "the simulated customer cannot send a fax"),
        }
    }

    async fn send(self, mut watched: watch::Receiver<bool>) -> anyhow::Result<Nodes> {
        watched.wait_for(|is_watched| *is_watched).await?;
        let (mut node, _) = Nodes::start(&[self.config])?;
        node.wait_ready(&[self.place]).await?;
        let owner = logged_in(&format!("http://{}", self.place.http), "owner").await?;
        let file: Value = owner.post_file("/api/v1/files", LETTER.to_vec()).await?;
        let files = json!([{ "name": "letter.pdf", "hash": file["hash"] }]);
        let fax = json!({ "channel": "fax", "to": self.to, "files": files });
        owner.post::<Value>("/api/v1/faxes", &fax).await?;
        Ok(node)
    }
}

fn route(number: &str, to: Place) -> String {
    format!("\n[[number]]\nnumber = '{number}'\ntarget = 'sip:{number}@{}'\n", to.sip)
}
