//! `tandem ctl customers`: brings customers in from files of any program, and takes them out.

use std::fs;
use std::path::{Path, PathBuf};

use anyhow::Context as _;
use clap::Subcommand;
use serde_json::{Value, json};
use tandem_customers::http::Imported;
use tandem_http::client::Server;
use tandem_protocol::words::word;

#[derive(Debug, Subcommand)]
pub(super) enum Files {
    /// Add and change the customers of a file: CSV, XLSX, or the cards (.vcf) of a telephone.
    Import {
        /// The file.
        file: PathBuf,
        /// Only say what would be imported, and what each column would become.
        #[arg(long)]
        dry_run: bool,
        /// Where to write the rows that cannot be taken, each with its reason; the others are imported.
        /// Without it nothing is imported if a row is bad.
        #[arg(long, value_name = "FILE")]
        bad_rows: Option<PathBuf>,
        /// The encoding of the file, such as windows-1250, where it cannot be told.
        #[arg(long)]
        encoding: Option<String>,
        /// Choices for columns and sheets, such as 1.C:phone,2:skip.
        #[arg(long)]
        mapping: Option<String>,
    },
    /// Write all customers to a file that can be imported again: a workbook if it is called .xlsx, else CSV.
    Export {
        /// The file; there is none yet.
        file: PathBuf,
    },
}

impl Files {
    /// Does it; what the node answered.
    pub(super) async fn make(&self, server: &Server) -> anyhow::Result<Value> {
        match self {
            Self::Import { file, dry_run, bad_rows, encoding, mapping } => {
                let unreadable = || format!("{} cannot be read", file.display());
                let bytes = fs::read(file).with_context(unreadable)?;
                let skip_bad = bad_rows.is_some();
                let mut path =
                    format!("/api/v1/customers/import?dry_run={dry_run}&skip_bad={skip_bad}");
                for (name, value) in [("encoding", encoding), ("mapping", mapping)] {
                    let Some(value) = value else { continue };
                    let coded = value.bytes().map(|byte| format!("%{byte:02x}"));
                    path += &format!("&{name}={}", coded.collect::<String>());
                }
                let done: Imported = server.post_file(&path, bytes).await?;
                if let (Some(to), Some(rows)) = (bad_rows, &done.to_mend) {
                    fs::write(to, rows).with_context(|| cannot_be_written(to))?;
                }
                Ok(serde_json::to_value(done)?)
            }
            Self::Export { file } => {
                let is_workbook =
                    file.extension().is_some_and(|kind| kind.eq_ignore_ascii_case("xlsx"));
                let format = if is_workbook { "xlsx" } else { "csv" };
                let failed = || cannot_be_written(file);
                anyhow::ensure!(!file.exists(), "{}: it exists already", failed());
                // The file gets its name only when it is whole, also if this process is killed.
                let folder = file.parent().unwrap_or(Path::new("."));
                let part = tempfile::Builder::new()
                    .prefix("customers")
                    .suffix(".part")
                    .tempfile_in(folder);
                let mut part = part.with_context(failed)?;
                let path = format!("/api/v1/customers/export?format={format}");
                let bytes = server.save(&path, part.as_file_mut()).await?;
                part.persist_noclobber(file).with_context(failed)?;
                Ok(json!({ "bytes": bytes }))
            }
        }
    }

    pub(super) fn show(&self, answer: Value) -> Result<Vec<String>, serde_json::Error> {
        match self {
            Self::Import { dry_run, bad_rows, .. } => {
                Ok(told(&serde_json::from_value(answer)?, *dry_run, bad_rows.as_deref()))
            }
            Self::Export { file } => Ok(vec![format!("the customers are in {}", file.display())]),
        }
    }
}

fn cannot_be_written(file: &Path) -> String {
    format!("{} cannot be written", file.display())
}

fn told(done: &Imported, is_trial: bool, bad_rows: Option<&Path>) -> Vec<String> {
    let mut lines: Vec<String> = done
        .columns
        .iter()
        .map(|column| format!("column {:?} is: {}", column.heading, word(&column.becomes)))
        .collect();
    for sheet in &done.file.sheets {
        let name =
            if sheet.name.is_empty() { String::new() } else { format!("sheet {:?}: ", sheet.name) };
        lines.extend(sheet.warnings.iter().map(|warning| format!("{name}{}", warning.message)));
        let skipped = sheet.rows.iter().filter(|row| !row.is_refused);
        lines.extend(
            skipped
                .map(|row| format!("{name}line {} is skipped: {}", row.line, row.reason.message)),
        );
    }
    lines.extend(done.problems.iter().cloned());
    let Imported { added, changed, unchanged, by_number, refused, .. } = done;
    let would = if is_trial { "nothing is changed yet: " } else { "" };
    lines.push(format!(
        "{would}{added} new, {changed} changed, {unchanged} as they were ({by_number} found by their \
         number), {refused} rows not taken"
    ));
    if done.merged > 0 {
        lines.push(format!("{} rows skipped: they were merged into other customers", done.merged));
    }
    if done.repeated > 0 {
        let first: Vec<String> = done.repeated_lines.iter().map(usize::to_string).collect();
        lines.push(format!(
            "{} rows skipped: they repeat an earlier row's name and contacts with other details (first lines: {})",
            done.repeated,
            first.join(", ")
        ));
    }
    if let Some(file) = bad_rows.filter(|_| done.to_mend.is_some()) {
        lines
            .push(format!("those are in {}: mend them there and import that file", file.display()));
    }
    lines
}
