//! `tandem run`: a node in the foreground, until SIGTERM or SIGINT.

use std::net::Ipv4Addr;
use std::path::PathBuf;

use anyhow::Context as _;
use clap::Args;
use tandem_drill::demo::{self, DemoOptions};
use tandem_drill::solutions::{self, Solution};
use tandem_logging::Format;
use tandem_settings::address::machine;
use tandem_settings::config::entries::Role;
use tandem_settings::config::sections::{Log, LogFormat};
use tandem_settings::config::types::DelayMs;
use tandem_settings::config::{Config, Origin};
use tracing_subscriber::EnvFilter;
use tracing_subscriber::fmt::writer::BoxMakeWriter;

use super::screen;
use crate::{log_lines, start};

/// The environment variable that replaces `log.filter`.
const LOG_VARIABLE: &str = "TANDEM_LOG";

#[derive(Debug, Args)]
pub(super) struct Arguments {
    /// The configuration.
    #[arg(long, value_name = "FILE")]
    config: Option<PathBuf>,
    /// A whole call centre to begin with: hotline, utility, etc, car, telesales or follow-up. Its files are written to ./tandem-NAME at the first
    /// start, and are yours to change.
    #[arg(long, value_name = "NAME", conflicts_with = "config")]
    solution: Option<Solution>,
    /// The folder of the node's data, instead of the configuration's.
    #[arg(long, value_name = "DIR")]
    data: Option<PathBuf>,
    /// Show a small call centre at work, with simulated customers and colleagues. It has data of its own, which are
    /// deleted at the end.
    #[arg(long)]
    demo: bool,
    /// The demonstration on three nodes, of which one can be ended during a call.
    #[arg(long, requires = "demo")]
    cluster: bool,
    /// Where the demonstration is, on the loopback; a cluster has the two addresses behind it, too.
    #[arg(long, value_name = "ADDRESS", requires = "demo", default_value = "127.0.0.1")]
    at: Ipv4Addr,
    /// A node of a demonstration, which ends with its standard input.
    #[arg(long, hide = true)]
    staged: bool,
    /// A demonstration that was begun at a desk, which ends with its standard input.
    #[arg(long, hide = true, requires = "demo")]
    beside: bool,
}

impl Arguments {
    pub(super) fn run(self) -> anyhow::Result<()> {
        if self.demo {
            super::leave_node_environment()?;
        }
        let installed = self.solution.filter(|_| !self.demo).map(|solution| solution.install());
        let (file, is_new) =
            installed.transpose().context("the solution cannot be written here")?.unzip();
        let mut config = super::load(file.as_ref().or(self.config.as_ref()))?;
        if let Some(data) = self.data {
            config.node.data = data;
        }
        apply_environment(&mut config)?;
        if file.is_some() && config.speech.models.is_none() && !has_models(&config) {
            // `tandem speech install` knows nothing of solutions, and one copy serves them all.
            config.speech.models = Config::built_in().speech_models().canonicalize().ok();
        }
        begin_log(&config.log)?;
        if self.demo {
            if !self.beside {
                demo::check(&config.node.data)?;
            }
            let runtime = tokio::runtime::Builder::new_multi_thread().enable_all().build()?;
            let order = DemoOptions {
                at: self.at,
                cluster: self.cluster,
                beside: self.beside,
                solution: self.solution,
                speech_models: config.speech_models().canonicalize().ok(),
            };
            return runtime.block_on(demo::play(order, |servers| {
                let lines = if self.beside { servers[..1].to_vec() } else { shows(&servers[0]) };
                lines.iter().for_each(|line| screen::say(line));
            }));
        }
        if !config.variables.is_empty() {
            tracing::info!(variables = ?config.variables, "the environment replaces keys of the file");
        }
        if self.staged {
            tandem_http::routes::demo::staged::begin(config.folder().to_owned());
        }
        for line in welcome(&config) {
            screen::say(&line);
        }
        let runtime = tokio::runtime::Builder::new_multi_thread().enable_all().build()?;
        if let Some((solution, file)) = self.solution.zip(file) {
            let (_within, answers) = (runtime.enter(), solutions::answers_in(config.folder()));
            screen::say(&format!(
                "  change it    {}; at first each password is the name",
                file.display()
            ));
            if answers.exists() {
                let served = solutions::serve(answers, solutions::SERVICE);
                served.with_context(|| {
                    format!("the sample web service cannot listen at {}", solutions::SERVICE)
                })?;
            }
            if is_new == Some(true) {
                runtime.spawn(solution.furnish(config.http.listen));
            }
        }
        runtime.block_on(start::run(config))
    }
}

/// Replaces settings with environment variables, which also reach the nodes of a demo or a drill.
pub(super) fn apply_environment(config: &mut Config) -> anyhow::Result<()> {
    replace_delay("TANDEM_TASK_DELAY_MS_MAX", &mut config.limits.task_delay_ms_max)?;
    replace_delay("TANDEM_SPEECH_TIMEOUT_MS", &mut config.speech.timeout_ms)
}

fn replace_delay(variable: &str, setting: &mut DelayMs) -> anyhow::Result<()> {
    let Some(text) = std::env::var_os(variable) else { return Ok(()) };
    let number: i64 =
        text.to_string_lossy().parse().with_context(|| format!("{variable} is not a number"))?;
    *setting = DelayMs::try_from(number).with_context(|| format!("{variable} is out of range"))?;
    Ok(())
}

fn has_models(config: &Config) -> bool {
    config.speech_models().exists()
}

fn begin_log(log: &Log) -> anyhow::Result<()> {
    let text = std::env::var(LOG_VARIABLE).unwrap_or_else(|_| log.filter.clone());
    let mut filter = EnvFilter::try_new(&text)
        .with_context(|| format!("{text:?} is no filter for [log] or {LOG_VARIABLE}"))?;
    // The first calls the end that every killed process leaves an error; what is one, the replica says itself. The
    // second tells of its threads. The third opens two spans for each call, which hold only its actor's number.
    for (library, level) in [("raft_engine", "off"), ("actix_server", "warn"), ("ractor", "warn")] {
        if !text.contains(library) {
            filter = filter.add_directive(format!("{library}={level}").parse()?);
        }
    }
    let ansi = log.format == LogFormat::Text && screen::is_terminal();
    let format = match log.format {
        LogFormat::Text => Format::Text { ansi },
        LogFormat::Json => Format::Json,
    };
    tandem_logging::start(filter, format, BoxMakeWriter::new(log_lines::Stderr { ansi }));
    Ok(())
}

/// What a person does first with a demonstration, whose desk is here.
fn shows(desk: &str) -> Vec<String> {
    [
        "A demonstration of Tandem with simulated callers",
        &format!("  open         {desk}"),
        "  take calls   go in as Ana; customers call as soon as you are ready",
        "  watch        go in as Sue, the supervisor, or as the administrator",
        "  end it       Ctrl-C; nothing is left of it",
    ]
    .map(str::to_owned)
    .to_vec()
}

/// What a person does first with a node, in the order in which they need it.
fn welcome(config: &Config) -> Vec<String> {
    let mut lines =
        vec![format!("Tandem {} as node {}", env!("CARGO_PKG_VERSION"), config.node.id.get())];
    let machine = machine::addresses().unwrap_or_default();
    let here = |at| machine::spread(&[at], &machine).first().copied();
    let scheme = if config.https.is_on() { "https" } else { "http" };
    let at = here(config.http.listen).unwrap_or(config.http.listen);
    let server = match config.https.names.first() {
        Some(name) => format!("{scheme}://{name}:{}", at.port()),
        None => format!("{scheme}://{at}"),
    };
    let is_built_in = config.origin == Origin::BuiltIn;
    if !config.is_witness() {
        lines.push(format!("  open         {server}"));
        lines.extend(people(config, is_built_in));
    }
    if let Some(sip) = config.sip.listens().first().copied().and_then(here) {
        let example = config.number.first().map_or("NUMBER", |entry| entry.number.as_str());
        let (port, transport) =
            config.sip.tls_port.map_or((sip.port(), "UDP or TCP"), |port| (port.get(), "TLS"));
        let sip = std::net::SocketAddr::new(sip.ip(), port);
        lines.push(format!("  call it      any SIP phone to sip:{example}@{sip} ({transport})"));
    }
    if config.number.len() > 1 {
        let numbers: Vec<&str> = config.number.iter().map(|entry| entry.number.as_str()).collect();
        lines.push(format!("  numbers      {}", numbers.join(", ")));
    }
    if is_built_in {
        lines.push(
            "  see it busy  tandem run --demo, with simulated customers who speak".to_owned(),
        );
    }
    if !config.is_witness() && config.speech.url.is_none() && !has_models(config) {
        lines.push(
            "  speech       off: callers use keys until `tandem speech install` has run".to_owned(),
        );
    }
    if !config.is_witness() {
        lines.push(format!("  manual       {server}/manual/"));
    }
    lines.push(format!("  watch it     {server}/metrics, {server}/readyz"));
    lines.push(format!("  data         {}", config.node.data.display()));
    lines
}

/// The first agent, supervisor and administrator. The passwords of the compiled-in configuration are the
/// names; others are nobody's business.
fn people(config: &Config, is_built_in: bool) -> impl Iterator<Item = String> {
    let does = [
        (Role::Agent, "take calls   ", "; set your status to Ready"),
        (Role::Handler, "work orders  ", ""),
        (Role::Supervisor, "supervise    ", ""),
        (Role::Administrator, "administer   ", ""),
    ];
    let line = move |(role, what, next): (Role, &str, &str)| {
        let who = config.agent.iter().find(|agent| agent.role == role)?.id.as_str();
        let password = if is_built_in { format!(", password {who}") } else { String::new() };
        Some(format!("  {what}log in as {who}{password}{next}"))
    };
    does.into_iter().filter_map(line)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_welcome_leads_a_newcomer_to_the_first_call() {
        let text = welcome(&Config::built_in()).join("\n");
        let steps = [
            "open         http://127.0.0.1:8080",
            "log in as ana, password ana; set your status to Ready",
            "log in as sue, password sue",
            "log in as admin, password admin",
            "sip:1000@127.0.0.1:5060",
            "tandem run --demo",
            "tandem speech install",
            "manual       http://127.0.0.1:8080/manual/",
        ];
        let places: Vec<_> = steps.map(|step| text.find(step).expect(step)).into();
        assert!(places.is_sorted(), "{text}");
        assert!(!text.contains("Secret"), "{text}");
    }

    #[test]
    fn passwords_of_a_file_are_not_printed() {
        let config = Config { origin: Origin::File("node.toml".into()), ..Config::built_in() };
        assert!(!welcome(&config).join("\n").contains("password"));
    }
}
