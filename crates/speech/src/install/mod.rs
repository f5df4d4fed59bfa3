//! `tandem speech install`: fills the models' folder, and records what it holds.
//!
//! A file gets its name only after its checksum was verified, and `installed.json` is written last. So an installation can be
//! interrupted and repeated, also while a speech process uses the folder.

mod fetch;
pub(crate) mod files;

use std::collections::BTreeMap;
use std::fs::{self, Permissions};
use std::io::{self, Read as _};
use std::os::unix::fs::PermissionsExt as _;
use std::path::{Path, PathBuf};

use anyhow::Context as _;
use serde::{Deserialize, Serialize};
use sha2::{Digest as _, Sha256};

use self::fetch::Fetcher;
use self::files::{File, Size};
use crate::command::say;
use crate::{embedding, whisper};

const INSTALLED: &str = "installed.json";

/// The arguments of `install`.
#[derive(Debug, clap::Args)]
pub struct Install {
    /// The folder to fill. The default is `[speech] models` of the configuration.
    #[arg(long, value_name = "FOLDER")]
    pub(crate) models: Option<PathBuf>,
    /// Copy from this folder, which `install` has filled on another machine, and download nothing.
    #[arg(long, value_name = "FOLDER")]
    from: Option<PathBuf>,
    /// Whisper's size for dialogues and live transcripts: tiny, base, small or none.
    #[arg(long, value_name = "SIZE", default_value = "base", value_parser = choice)]
    live: Choice,
    /// Whisper's size for recordings and voicemail: tiny, base, small or none.
    #[arg(long, value_name = "SIZE", default_value = "small", value_parser = choice)]
    accurate: Choice,
    /// Leave out the natural voices.
    #[arg(long)]
    no_voices: bool,
    /// Leave out the sentence embedding, with which bots understand more.
    #[arg(long)]
    no_embedding: bool,
    /// Install only the sentence embedding. Models that the folder already has stay in use.
    #[arg(long, conflicts_with_all = ["live", "accurate", "no_voices", "no_embedding"])]
    only_embedding: bool,
}

/// A size, or none. Under its own name, clap does not take it for an optional argument.
type Choice = Option<Size>;

fn choice(text: &str) -> Result<Choice, &'static str> {
    match text {
        "none" => Ok(None),
        _ => clap::ValueEnum::from_str(text, true)
            .map(Some)
            .map_err(|_| "expected tiny, base, small or none"),
    }
}

/// The contents of `installed.json`.
#[derive(Debug, Default, Serialize, Deserialize)]
#[serde(default)]
pub(crate) struct Installed {
    pub(crate) live: Option<Size>,
    pub(crate) accurate: Option<Size>,
    pub(crate) voices: bool,
    pub(crate) embedding: bool,
    /// The SHA-256 of each file that was built here, by its path.
    pub(crate) built: BTreeMap<String, String>,
}

impl Installed {
    pub(crate) fn read(models: &Path) -> anyhow::Result<Self> {
        let path = models.join(INSTALLED);
        let read = || anyhow::Ok(serde_json::from_slice(&fs::read(&path)?)?);
        read()
            .with_context(|| format!("cannot read {}; run `tandem speech install`", path.display()))
    }
}

impl Install {
    pub(crate) async fn run(&self, models: &Path) -> anyhow::Result<()> {
        let _lock =
            lock(models).with_context(|| format!("cannot write to {}", models.display()))?;
        let mut installed = Installed::read(models).unwrap_or_default();
        installed.embedding = self.wants_embedding(models);
        let mut sizes = Vec::new();
        if !self.only_embedding {
            installed = Installed {
                live: self.live,
                accurate: self.accurate,
                voices: !self.no_voices,
                ..installed
            };
            sizes.extend(self.live.into_iter().chain(self.accurate));
            sizes.dedup();
        }
        let mut wanted = vec![files::runtime()?, files::SILERO];
        wanted.extend(sizes.first().map(|_| files::VOCABULARY));
        wanted.extend(sizes.iter().map(|size| size.weights()));
        wanted.extend(if self.no_voices || self.only_embedding {
            &[]
        } else {
            crate::voice::FILES
        });
        if installed.embedding {
            wanted.extend([files::EMBEDDING_TOKENIZER, files::EMBEDDING_WEIGHTS]);
        }

        let mut fetcher = Fetcher::new(models, self.from.clone())?;
        for (index, file) in wanted.iter().enumerate() {
            let label = format!("[{}/{}] {}", index + 1, wanted.len(), file.path);
            let installed = install(&mut fetcher, file, &models.join(file.path), &label).await;
            installed.with_context(|| format!("cannot install {}", file.path))?;
        }
        // A library that does not load on this machine is reported now, and not at the first call.
        crate::runtime::open(models, files::SILERO.path, 1)?;

        let built = &mut installed.built;
        for size in sizes {
            let paths = whisper::graph_paths(size);
            convert(models, &size.weights(), paths, whisper::convert::graphs, built)?;
        }
        if installed.embedding {
            let graphs = |file: &[u8]| Ok([embedding::convert::graph(file)?]);
            convert(
                models,
                &files::EMBEDDING_WEIGHTS,
                [embedding::GRAPH.to_owned()],
                graphs,
                built,
            )?;
        }
        write(&models.join(INSTALLED), &serde_json::to_vec_pretty(&installed)?)?;
        say(&format!("Speech is installed in {}.", models.display()));
        Ok(())
    }

    /// A folder that 1.0.0 has filled has no embedding, and can still be copied.
    fn wants_embedding(&self, models: &Path) -> bool {
        let has_it = |folder: &Path| folder.join(files::EMBEDDING_WEIGHTS.path).exists();
        if self.no_embedding || self.only_embedding {
            return self.only_embedding;
        }
        let Some(from) = self.from.as_ref().filter(|from| !has_it(from) && !has_it(models)) else {
            return true;
        };
        say(&format!("{} has no sentence embedding, so it is left out.", from.display()));
        false
    }
}

/// Creates the folder, and waits until no other installation works in it.
fn lock(models: &Path) -> io::Result<fs::File> {
    create_folder(models)?;
    let folder = fs::File::open(models)?;
    if folder.try_lock().is_err() {
        say("Waiting for another installation into this folder.");
        folder.lock()?;
    }
    Ok(folder)
}

async fn install(
    fetcher: &mut Fetcher,
    file: &File,
    path: &Path,
    label: &str,
) -> anyhow::Result<()> {
    if sha256(path).is_ok_and(|found| found == file.sha256) {
        say(&format!("{label}: already installed"));
        return Ok(());
    }
    say(label);
    create_folder(path.parent().expect("the path is inside the folder"))?;
    let part = path.with_added_extension("part");
    fetcher.fetch(file, &part).await?;
    let found = sha256(&part)?;
    if found != file.sha256 {
        fs::remove_file(&part)?;
        anyhow::bail!("its SHA-256 is {found}, but should be {}", file.sha256);
    }
    Ok(publish(&part, path)?)
}

/// Builds a model's graphs from its weights, unless they are still as they were built.
fn convert<const N: usize>(
    models: &Path,
    weights: &File,
    paths: [String; N],
    graphs: fn(&[u8]) -> anyhow::Result<[Vec<u8>; N]>,
    built: &mut BTreeMap<String, String>,
) -> anyhow::Result<()> {
    let is_intact = |path: &String| {
        sha256(&models.join(path)).is_ok_and(|found| built.get(path) == Some(&found))
    };
    if paths.iter().all(is_intact) {
        return Ok(());
    }
    say(&format!("Converting {} to 8 bits.", weights.path));
    let file = fs::read(models.join(weights.path))?;
    for (path, graph) in paths.into_iter().zip(graphs(&file)?) {
        write(&models.join(&path), &graph)?;
        let found = sha256(&models.join(&path))?;
        built.insert(path, found);
    }
    Ok(())
}

fn write(path: &Path, bytes: &[u8]) -> anyhow::Result<()> {
    let part = path.with_added_extension("part");
    let written = fs::write(&part, bytes).and_then(|()| publish(&part, path));
    written.with_context(|| format!("cannot write {}", path.display()))
}

/// Models are public, and the service's user must be able to read what root has installed.
fn publish(part: &Path, path: &Path) -> io::Result<()> {
    fs::set_permissions(part, Permissions::from_mode(0o644))?;
    fs::File::open(part)?.sync_all()?;
    fs::rename(part, path)
}

fn create_folder(folder: &Path) -> io::Result<()> {
    if folder.is_dir() {
        return Ok(());
    }
    fs::create_dir_all(folder)?;
    fs::set_permissions(folder, Permissions::from_mode(0o755))
}

fn sha256(path: &Path) -> io::Result<String> {
    let (mut file, mut hash, mut buffer) = (fs::File::open(path)?, Sha256::new(), vec![0; 1 << 20]);
    loop {
        match file.read(&mut buffer)? {
            0 => return Ok(hex::encode(hash.finalize())),
            length => hash.update(&buffer[..length]),
        }
    }
}
