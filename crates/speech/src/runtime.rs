//! Loads ONNX Runtime from the models' folder, and opens models with it.

use std::path::Path;
use std::sync::{Mutex, PoisonError};

use anyhow::Context as _;
use ort::environment::Environment;
use ort::session::Session;

use crate::install::files;

/// ONNX Runtime allows one environment in a process.
static ENVIRONMENT: Mutex<Option<Environment>> = Mutex::new(None);

/// Opens `file`, a path inside the folder `models`. One run of the model uses up to `threads` threads.
pub(crate) fn open(models: &Path, file: &str, threads: usize) -> anyhow::Result<Session> {
    let environment = environment(models)?;
    let path = models.join(file);
    let open = || -> ort::Result<Session> {
        Session::builder(&environment)?
            .with_intra_threads(threads)?
            // Idle threads must not take the processor from calls.
            .with_intra_op_spinning(false)?
            // Inputs change their shape from run to run.
            .with_memory_pattern(false)?
            .commit_from_file(&path)
    };
    open().with_context(|| format!("cannot load {}; run `tandem speech install`", path.display()))
}

fn environment(models: &Path) -> anyhow::Result<Environment> {
    let mut loaded = ENVIRONMENT.lock().unwrap_or_else(PoisonError::into_inner);
    if let Some(environment) = &*loaded {
        return Ok(environment.clone());
    }
    let path = std::path::absolute(models.join(files::runtime()?.path))?;
    let builder = ort::init_from(&path).with_context(|| {
        format!("cannot load {}; it needs glibc 2.28 and libstdc++", path.display())
    })?;
    Ok(loaded.insert(builder.with_telemetry(false).build()?).clone())
}
