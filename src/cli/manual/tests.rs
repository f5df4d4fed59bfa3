//! The commands, routes and configuration examples in the manual exist in this program.

use std::fs;
use std::path::{Path, PathBuf};

use clap::error::ErrorKind;
use clap::{CommandFactory as _, Parser as _};
use pulldown_cmark::{CodeBlockKind, Event, Options, Parser, Tag, TagEnd};
use serde_json::Value;
use tandem_settings::config::Config;

use crate::cli::Cli;

/// A code block with its info string, or a code span.
struct Code {
    page: PathBuf,
    language: Option<String>,
    text: String,
}

#[test]
fn every_command_exists_with_its_options() {
    let mut program = Cli::command();
    program.build();
    let (mut checked, mut wrong) = (0, Vec::new());
    for code in manual() {
        let is_script = code.language.as_deref() == Some("sh");
        if code.language.is_some() && !is_script {
            continue;
        }
        for words in commands(&code.text) {
            checked += 1;
            let fault = unknown_word(&program, &words)
                .or_else(|| is_script.then(|| refusal(&words)).flatten());
            let at = format!("{}: tandem {}", code.page.display(), words.join(" "));
            wrong.extend(fault.map(|fault| format!("{at}: {fault}")));
        }
    }
    assert!(checked > 100 && wrong.is_empty(), "of {checked}: {wrong:#?}");

    let planted =
        commands("sudo -u tandem tandem check-config && A=1 bin/tandem ctl members --al | wc -l");
    let found = planted.iter().map(|words| unknown_word(&program, words).unwrap());
    assert_eq!(Vec::from_iter(found), ["no command check-config", "no option --al"]);
}

#[test]
fn every_route_exists() {
    let document: Value = serde_json::from_slice(&fs::read("docs/openapi.json").unwrap()).unwrap();
    let exists = |method: &str, path: &str| {
        let path = path.strip_prefix("/api/v1").unwrap_or(path);
        document["paths"].as_object().unwrap().iter().any(|(known, methods)| {
            let known = known.strip_prefix("/api/v1").unwrap_or(known);
            let mut pairs = known.split('/').zip(path.split('/'));
            methods.get(method.to_lowercase()).is_some()
                && known.split('/').count() == path.split('/').count()
                && pairs.all(|(known, part)| known == part || known.starts_with('{'))
        })
    };
    let (mut checked, mut wrong) = (0, Vec::new());
    for code in manual() {
        for pair in Vec::from_iter(code.text.split_whitespace()).windows(2) {
            let (method, path) = (pair[0], pair[1].split('?').next().unwrap());
            // Other paths belong to a provider or to the reader's own server, unless a span abbreviates one of ours.
            let is_ours = path.starts_with("/api/v1/")
                || code.language.is_none() && path.starts_with('/') && !is_outside_api(path);
            if ["GET", "POST", "PUT", "PATCH", "DELETE"].contains(&method) && is_ours {
                checked += 1;
                if !exists(method, path) {
                    wrong.push(format!("{}: {method} {path}", code.page.display()));
                }
            }
        }
    }
    assert!(checked > 50 && wrong.is_empty(), "of {checked}: {wrong:#?}");
    assert!(!exists("DELETE", "/api/v1/calls") && !exists("GET", "/api/v1/cals"));
}

/// An example is a part of a file, so references to other sections are not checked.
#[test]
fn every_configuration_example_has_known_keys_and_valid_values() {
    let (mut checked, mut wrong) = (0, Vec::new());
    for Code { page, language, text } in manual() {
        let error = match language.as_deref() {
            Some("toml") => Config::meaning(&text).err().map(|all| all[0].to_string()),
            Some("toml flow" | "toml other") => {
                text.parse::<toml::Table>().err().map(|error| error.to_string())
            }
            _ => continue,
        };
        checked += 1;
        wrong.extend(error.map(|error| format!("{}: {error}", page.display())));
    }
    assert!(checked > 30 && wrong.is_empty(), "of {checked}:\n{}", wrong.join("\n"));
}

fn is_outside_api(path: &str) -> bool {
    ["/metrics", "/readyz", "/healthz", "/node/v1/"].iter().any(|start| path.starts_with(start))
}

/// The arguments of each `tandem` that a script runs. Quoted text becomes a placeholder.
fn commands(script: &str) -> Vec<Vec<String>> {
    let script = script.replace("\\\n", " ");
    let of_line = |line: &str| {
        let parts = line.split(['"', '\'']).step_by(2);
        let line = Vec::from_iter(parts).join("QUOTED");
        let line = line.split(" #").next().unwrap().replace("sudo -u tandem", "");
        let calls = line.split(['|', '&', ';', '(', ')']).filter_map(|call| {
            let mut words = call.split_whitespace().skip_while(|word| {
                ["sudo", "exec", "env"].contains(word)
                    || word.contains('=')
                    || word.starts_with('-')
            });
            let is_tandem = words.next()?.rsplit('/').next() == Some("tandem");
            let words = words.take_while(|word| !word.starts_with(['<', '>']));
            is_tandem.then(|| words.map(str::to_owned).collect())
        });
        Vec::from_iter(calls)
    };
    script.lines().flat_map(of_line).collect()
}

/// Prose names commands without their arguments, so this looks only for words that do not exist.
fn unknown_word(program: &clap::Command, words: &[String]) -> Option<String> {
    let (mut command, mut words) = (program, words.iter());
    while let Some(word) = words.next() {
        if let Some(option) = word.strip_prefix("--") {
            let name = option.split('=').next();
            let Some(known) = command.get_arguments().find(|known| known.get_long() == name) else {
                return Some(format!("no option {word}"));
            };
            if known.get_action().takes_values() && !option.contains('=') {
                words.next();
            }
        } else if let Some(inner) = command.find_subcommand(word) {
            command = inner;
        } else if command.has_subcommands()
            && command.get_positionals().next().is_none()
            && word.starts_with(|first: char| first.is_ascii_lowercase())
        {
            return Some(format!("no command {word}"));
        }
    }
    None
}

/// Why the program would refuse a line that is meant to be run.
fn refusal(words: &[String]) -> Option<String> {
    let all = ["tandem"].into_iter().chain(words.iter().map(String::as_str));
    let error = Cli::try_parse_from(all).err()?;
    let has_placeholder = words.iter().any(|word| word.contains(char::is_uppercase));
    let is_bad_value = matches!(error.kind(), ErrorKind::ValueValidation | ErrorKind::InvalidValue);
    let is_fine = !error.use_stderr() || is_bad_value && has_placeholder;
    (!is_fine).then(|| error.to_string())
}

/// All code in `docs/` and in the pages beside it.
fn manual() -> Vec<Code> {
    let mut found = Vec::new();
    for page in pages(Path::new("."), false).into_iter().chain(pages(Path::new("docs"), true)) {
        let mut block = None;
        for event in Parser::new_ext(&fs::read_to_string(&page).unwrap(), Options::ENABLE_TABLES) {
            let code = |language, text| Code { page: page.clone(), language, text };
            match (event, &mut block) {
                (Event::Code(text), _) => found.push(code(None, text.into_string())),
                (Event::Start(Tag::CodeBlock(kind)), _) => {
                    let language = match kind {
                        CodeBlockKind::Fenced(info) if !info.is_empty() => info.into_string(),
                        CodeBlockKind::Fenced(_) | CodeBlockKind::Indented => "sh".to_owned(),
                    };
                    block = Some(code(Some(language), String::new()));
                }
                (Event::Text(text), Some(open)) => open.text.push_str(&text),
                (Event::End(TagEnd::CodeBlock), _) => found.extend(block.take()),
                _ => (),
            }
        }
    }
    found
}

fn pages(folder: &Path, is_deep: bool) -> Vec<PathBuf> {
    let paths = fs::read_dir(folder).unwrap().map(|entry| entry.unwrap().path());
    let found = paths
        .flat_map(|path| if is_deep && path.is_dir() { pages(&path, true) } else { vec![path] });
    found.filter(|path| path.extension().is_some_and(|extension| extension == "md")).collect()
}
