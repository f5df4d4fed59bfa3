//! Where a configuration comes from: a file, a text, or the one that is compiled in.
//!
//! Owns reading the file and the error that names it. What is wrong is found by [`super::check`].

use std::ffi::OsString;
use std::path::{Path, PathBuf};
use std::{fmt, fs};

use tandem_center::publication::Written;

use super::check::Problem;
use super::{BUILT_IN_FILE, Config, Origin, check, environment, redaction};

/// The configuration that `tandem run` uses without a file.
const BUILT_IN: &str = include_str!("../../../../config/node.toml");

/// Everything that is wrong with a configuration.
#[derive(Debug)]
pub struct ConfigError {
    /// The file.
    pub file: PathBuf,
    /// What is wrong, in the order of the file.
    pub problems: Vec<Problem>,
}

impl fmt::Display for ConfigError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        for (position, problem) in self.problems.iter().enumerate() {
            if position > 0 {
                f.write_str("\n")?;
            }
            write!(f, "{}:{problem}", self.file.display())?;
        }
        Ok(())
    }
}

impl std::error::Error for ConfigError {}

impl Config {
    /// The configuration that is compiled in: a complete call centre on loopback. It leaves out the sections of features
    /// that are not linked, as in the tests of most crates.
    #[must_use]
    pub fn built_in() -> Self {
        let mut text: toml_edit::DocumentMut = BUILT_IN.parse().expect("it is TOML");
        text.retain(|section, _| super::document::SCHEMA["properties"].get(section).is_some());
        Self::parse(&text.to_string(), Path::new(BUILT_IN_FILE))
            .map(|config| Self { origin: Origin::BuiltIn, ..config })
            .expect("a test parses the shipped configuration")
    }

    /// Reads and checks a file.
    pub fn load(file: &Path) -> Result<Self, ConfigError> {
        Self::parse(&Self::text_of(file)?, file)
    }

    /// The configuration of this process: the file or the built-in one, with what the
    /// [environment](super::environment) replaces.
    pub fn of_this_node(file: Option<&Path>) -> Result<Self, ConfigError> {
        let lossy = |text: OsString| text.to_string_lossy().into_owned();
        let environment = std::env::vars_os().map(|(name, value)| (lossy(name), lossy(value)));
        match file {
            Some(file) => Self::parse_with(&Self::text_of(file)?, file, environment),
            None => Self::parse_with(BUILT_IN, Path::new(BUILT_IN_FILE), environment)
                .map(|config| Self { origin: Origin::BuiltIn, ..config }),
        }
    }

    fn text_of(file: &Path) -> Result<String, ConfigError> {
        let wrong = |problem| ConfigError { file: file.to_owned(), problems: vec![problem] };
        let bytes = fs::read(file)
            .map_err(|error| wrong(Problem::of_file(format!("cannot be read: {error}"))))?;
        String::from_utf8(bytes).map_err(|error| {
            let before = &error.as_bytes()[..error.utf8_error().valid_up_to()];
            let line = before.iter().filter(|byte| **byte == b'\n').count() + 1;
            let message = "this line is not UTF-8: save the file in that encoding".to_owned();
            wrong(Problem::new(Some((line, 1)), message))
        })
    }

    /// Checks the text of a file; relative inputs belong to the folder of `file`. Reads the
    /// secrets that it names as files.
    pub fn parse(text: &str, file: &Path) -> Result<Self, ConfigError> {
        Self::parse_with(text, file, [])
    }

    pub(super) fn parse_with(
        text: &str,
        file: &Path,
        environment: impl IntoIterator<Item = (String, String)>,
    ) -> Result<Self, ConfigError> {
        let wrong = |problems| ConfigError { file: file.to_owned(), problems };
        let variables = environment::read(environment).map_err(wrong)?;
        let traced = |problem: Problem| match problem.at {
            Some((0, at)) => {
                Problem::of_file(format!("{}: {}", variables[at].name, problem.message))
            }
            Some(_) | None => problem,
        };
        let config = check::read(text, file, &variables).map_err(|problems| {
            wrong(redaction::problems(text, problems.into_iter().map(traced).collect()))
        })?;
        Ok(Self {
            origin: Origin::File(file.to_owned()),
            text: Written(text.into()),
            variables: variables.into_iter().map(|variable| variable.name).collect(),
            ..config
        })
    }

    /// This node's configuration with the stored published sections, which an older build may have written. For a new
    /// publication, see [`Self::with_published`].
    ///
    /// # Errors
    /// What is not understood.
    pub fn with_held(&self, text: &str) -> Result<Self, Vec<Problem>> {
        check::read_sections(text, false, |read| self.with_sections_of(read))
            .map_err(|problems| redaction::problems(text, problems))
    }
}
