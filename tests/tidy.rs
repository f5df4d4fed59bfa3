//! What keeps the project readable, where no compiler looks: headers of files, their length, and
//! that dashboard, rules and documents name what exists.

use std::collections::BTreeMap;
use std::fs;
use std::path::{Path, PathBuf};

use tandem_protocol::metrics::Metrics;

/// Lines of a file, tests included. Past it, split it by layer or by machine.
const LINES_MAX: usize = 600;

/// The folders that hold Rust.
const FOLDERS: [&str; 8] =
    ["src", "tests", "benches", "crates", "cluster", "chaos-tests", "fuzz", "web/rust"];

/// Made by a program from the schema, to be read by nobody.
const MADE: [&str; 2] = ["web/rust/src/protocol.rs", "web/rust/src/subjects.rs"];

/// Files that are longer, with their lines. This list only shrinks.
const LONGER: [(&str, usize); 0] = [];

#[test]
fn every_file_says_what_it_is() {
    let bare: Vec<_> =
        sources().into_iter().filter(|(_, text)| !text.starts_with("//! ")).map(name).collect();
    assert!(bare.is_empty(), "these begin without a //! header: {bare:#?}");
}

#[test]
fn no_file_is_too_long_to_be_read_in_one_go() {
    let mut long = Vec::new();
    for (name, text) in sources() {
        let lines = text.lines().count();
        let allowed = LONGER.iter().find(|(longer, _)| *longer == name);
        if lines > allowed.map_or(LINES_MAX, |(_, lines)| *lines) {
            long.push(format!("{name}: {lines} lines"));
        }
        if let Some((_, listed)) = allowed {
            assert!(lines > LINES_MAX, "{name} is short enough now: take it off the list");
            assert!(lines >= *listed, "{name} has {lines} lines now: lower the exception");
        }
    }
    assert!(long.is_empty(), "longer than {LINES_MAX}: {long:#?}");
}

#[test]
fn every_file_of_tests_is_run() {
    for (name, _) in sources() {
        let Some(name) = name.strip_prefix("tests/nodes/") else { continue };
        let (parent, own) = name.rsplit_once('/').unwrap_or(("main", name));
        let (parent, own) = (format!("tests/nodes/{parent}.rs"), own.trim_end_matches(".rs"));
        let listed = fs::read_to_string(root().join(&parent)).unwrap();
        assert!(
            name == "main.rs" || listed.contains(&format!("mod {own};")),
            "{parent} lacks {own}"
        );
    }
}

#[test]
fn no_crate_has_more_than_a_fifth_of_the_code() {
    let mut crates = BTreeMap::new();
    for (name, text) in sources() {
        let inner = name.trim_start_matches("crates/").trim_start_matches("features/");
        let folder = inner.split('/').next().unwrap().to_owned();
        *crates.entry(folder).or_insert(0) += text.lines().count();
    }
    let all: usize = crates.values().sum();
    crates.retain(|_, lines| *lines * 5 > all);
    assert!(crates.is_empty(), "of {all} lines: {crates:#?}");
}

/// Tests and the frozen rules of version 5 may. So may the drill that damages a table on purpose.
#[test]
fn no_crate_names_a_table_of_another_feature() {
    let mut files = Vec::new();
    ["src", "crates"]
        .iter()
        .for_each(|folder| collect(&root().join(folder), &["rs", "sql"], &mut files));
    let exempt =
        ["/tests/", "tests.rs", "/version_5.", "records/src/older/", "drill/src/damage.rs"];
    files.retain(|(name, _)| !exempt.iter().any(|part| name.contains(part)));
    let found = foreign_tables(&files);
    assert!(found.is_empty(), "ask the owner through its `shared` module: {found:#?}");

    for code in
        ["\"SELECT 1 FROM\n said\"", "\"FROM cdr, customer_current\"", "count(\"order_step\")"]
    {
        files.push(("crates/node/src/planted.rs".to_owned(), code.to_owned()));
    }
    assert_eq!(foreign_tables(&files).len(), 3, "the check finds what it is for");
}

/// Where code names a table or view that another feature creates. Names of one word are common, and count only after a keyword.
fn foreign_tables(files: &[(String, String)]) -> Vec<String> {
    let folder = |name: &str| name.split("/src/").next().unwrap().to_owned();
    let words = Vec::from_iter(files.iter().map(|(name, text)| (name, sql_words(name, text))));
    let mut owners = BTreeMap::new();
    for (name, words) in words.iter().filter(|(name, _)| name.starts_with("crates/features/")) {
        for words in words.windows(3) {
            if words[0] == "CREATE" && ["TABLE", "VIEW"].contains(&&*words[1]) {
                owners.insert(&words[2], folder(name));
            }
        }
    }
    let mut found = Vec::new();
    for (name, words) in &words {
        for pair in words.windows(2) {
            // These are also a column of the audit, a key in flows and a type of work order.
            let is_distinct = pair[1].contains('_')
                && !["api_key", "do_not_call", "sales_order"].contains(&&*pair[1]);
            let is_table =
                is_distinct || ["FROM", "JOIN", "INTO", "UPDATE", "TABLE"].contains(&&*pair[0]);
            if is_table && owners.get(&pair[1]).is_some_and(|owner| *owner != folder(name)) {
                found.push(format!("{name}: {}", pair[1]));
            }
        }
    }
    found
}

/// The words of an SQL file, or of a Rust file's strings before its tests. A qualified name is one word.
fn sql_words(name: &str, text: &str) -> Vec<String> {
    let code = text.split("#[cfg(test)]\nmod tests {").next().unwrap();
    let lines = code.lines().filter(|line| !line.trim_start().starts_with("//"));
    let sql = if name.ends_with(".sql") {
        Vec::from_iter(lines.map(|line| line.split("--").next().unwrap())).join(" ")
    } else {
        let code = Vec::from_iter(lines)
            .join(" ")
            .replace("\\\\", "")
            .replace("\\\"", "")
            .replace("'\"'", "");
        code.split('"').skip(1).step_by(2).flat_map(|string| [" _ ", string]).collect()
    };
    let words = sql.split(|c: char| !c.is_ascii_alphanumeric() && c != '_' && c != '.');
    words
        .filter(|word| !["", "VIRTUAL", "IF", "NOT", "EXISTS"].contains(word))
        .map(str::to_owned)
        .collect()
}

/// Another client would miss the proxy and the company's authorities.
#[test]
fn only_one_crate_builds_http_clients() {
    let builders = [
        "Client::builder(",
        "ClientBuilder",
        "reqwest::Client::new(",
        "reqwest::Client::default(",
        "reqwest::get(",
        "connect_async",
        "Account::builder(",
        "builder_with_root(",
    ];
    let builds = |(name, text): &(String, String)| {
        let is_product = name.starts_with("crates/") || name.starts_with("src/");
        let is_exempt = name.starts_with("crates/outgoing/") || name.contains("/tests");
        let code = text.split("#[cfg(test)]\nmod tests {").next().unwrap();
        let imports = code.lines().any(|it| it.starts_with("use reqwest") && it.contains("Client"));
        let has_builder = builders.iter().any(|builder| code.contains(builder))
            || imports && code.contains(" Client::new()");
        is_product && !is_exempt && has_builder
    };
    let found: Vec<_> = sources().into_iter().filter(builds).map(name).collect();
    assert!(found.is_empty(), "use tandem_outgoing in {found:#?}");
}

/// Many crates enable it by default. It takes longer to compile than any other dependency, and ring does the same.
#[test]
fn aws_lc_is_not_built() {
    let lock = fs::read_to_string(root().join("Cargo.lock")).unwrap();
    assert!(!lock.contains("name = \"aws-lc-sys\""), "see `cargo tree -i aws-lc-sys -e features`");
}

#[test]
fn dashboard_rules_and_documents_name_metrics_that_exist() {
    let mut unknown = Vec::new();
    for (file, text) in documents() {
        // Paths in Rust, a schema in PostgreSQL, and columns of spreadsheets.
        let mut text = text.replace("tandem_client::", "").replace("tandem_codec::", "");
        text = text.replace("`tandem_archive`", "").replace("`tandem_archive.call`", "");
        for column in ["id", "lead", "reason", "reason_detail", "waits_until"] {
            text = text.replace(&format!("`tandem_{column}`"), "");
        }
        for word in words_with_prefix(&text, "tandem_") {
            if !is_declared(&word) {
                unknown.push(format!("{file}: {word}"));
            }
        }
    }
    assert!(unknown.is_empty(), "not declared in crates/protocol/src/metrics.rs: {unknown:#?}");
}

#[test]
fn every_metric_is_on_the_dashboard() {
    let text = fs::read_to_string(root().join("grafana/dashboard.json")).unwrap();
    let shown = words_with_prefix(&text, "tandem_");
    let is_shown = |name: &str| shown.iter().any(|word| base(word) == name);
    let hidden: Vec<_> = Metrics::NAMES.iter().filter(|name| !is_shown(name)).collect();
    assert!(hidden.is_empty(), "no panel shows {hidden:#?}");
}

/// A metric that nobody sets would say 0, and 0 is a figure.
#[test]
fn every_metric_is_set_somewhere() {
    let code: String = sources()
        .into_iter()
        .filter(|(name, _)| name.contains("src/"))
        .map(|(_, text)| text)
        .collect();
    // Giving a label its 0 is not setting it.
    let code = code.replace("(&self.", "(");
    let is_set = |name: &str| {
        let field = format!(".{}", name.trim_start_matches("tandem_"));
        let follows = |(at, _)| code[at + field.len()..].chars().next();
        let ends = |next: Option<char>| next.is_none_or(|c| !c.is_alphanumeric() && c != '_');
        code.match_indices(&field).map(follows).any(ends)
    };
    let idle: Vec<_> = Metrics::NAMES.iter().filter(|name| !is_set(name)).collect();
    assert!(idle.is_empty(), "declared and never set: {idle:#?}");
}

/// `[section] key` in a document or an alert is a key of that section.
#[test]
fn documents_name_configuration_keys_that_exist() {
    let reference = fs::read_to_string(root().join("docs/reference/configuration.md")).unwrap();
    let mut unknown = Vec::new();
    let mut checked = 0;
    for (file, text) in documents() {
        for (section, key) in keys_named_in(&text) {
            let Some(keys) = section_of(&reference, &section) else { continue };
            checked += 1;
            if !keys.contains(&format!("- **`{key}`**")) {
                unknown.push(format!("{file}: [{section}] {key}"));
            }
        }
    }
    assert!(checked >= 5, "the documents were read: {checked}");
    assert!(unknown.is_empty(), "not in docs/reference/configuration.md: {unknown:#?}");
}

#[test]
fn links_lead_to_files_and_the_index_has_every_page() {
    let mut wrong = Vec::new();
    for (file, text) in documents().into_iter().filter(|(file, _)| file.ends_with(".md")) {
        let own = root().join(&file);
        let prose = text.split('`').step_by(2).collect::<String>();
        let links = prose.split("](").skip(1).filter_map(|rest| rest.split(')').next());
        for link in links.filter(|link| !link.contains(':')) {
            let (path, anchor) = link.split_once('#').unwrap_or((link, ""));
            let target = if path.is_empty() { own.clone() } else { own.with_file_name(path) };
            let has_anchor =
                || anchors(&fs::read_to_string(&target).unwrap()).contains(&anchor.to_owned());
            if !target.exists() || !anchor.is_empty() && !has_anchor() {
                wrong.push(format!("{file} links to {link}"));
            }
        }
        let index = if file.ends_with(".zh.md") { "README.zh.md" } else { "README.md" };
        let listed = fs::read_to_string(root().join("docs").join(index)).unwrap();
        let page = file.strip_prefix("docs/").filter(|page| *page != index);
        wrong.extend(
            page.filter(|page| !listed.contains(&format!("]({page})")))
                .map(|page| format!("docs/{index} lacks {page}")),
        );
    }
    assert!(wrong.is_empty(), "{wrong:#?}");

    let page =
        "# A `[b_c]`: re-INVITE\n```sh\n# comment\n```\n## 备份（每天）\n## Limits\n### Limits\n";
    assert_eq!(anchors(page), ["a-b_c-re-invite", "备份每天", "limits", "limits-1"]);
}

/// The anchors that GitHub and the manual's website give the headings of a page.
fn anchors(page: &str) -> Vec<String> {
    let (mut found, mut is_code) = (Vec::new(), false);
    for line in page.lines() {
        is_code ^= line.trim_start().starts_with("```");
        let heading = line.strip_prefix('#').filter(|_| !is_code);
        let Some(heading) = heading.and_then(|rest| rest.trim_start_matches('#').strip_prefix(' '))
        else {
            continue;
        };
        let mut plain = heading.trim().to_lowercase().replace(' ', "-");
        plain.retain(|c| c.is_alphanumeric() || c == '-' || c == '_');
        let (mut anchor, mut repeats) = (plain.clone(), 0);
        while found.contains(&anchor) {
            repeats += 1;
            anchor = format!("{plain}-{repeats}");
        }
        found.push(anchor);
    }
    found
}

fn is_declared(word: &str) -> bool {
    Metrics::NAMES.contains(&word) || Metrics::NAMES.contains(&base(word))
}

/// The metric that a series belongs to: a histogram's are three.
fn base(word: &str) -> &str {
    let end = ["_bucket", "_sum", "_count"].iter().find_map(|end| word.strip_suffix(end));
    end.filter(|base| Metrics::NAMES.contains(base)).unwrap_or(word)
}

fn words_with_prefix(text: &str, prefix: &str) -> Vec<String> {
    text.split(|c: char| !c.is_ascii_alphanumeric() && c != '_')
        .filter(|word| word.starts_with(prefix) && word.len() > prefix.len())
        .map(str::to_owned)
        .collect()
}

/// What looks like `[section] key` or `[[section]] key`.
fn keys_named_in(text: &str) -> Vec<(String, String)> {
    let is_name = |c: char| c.is_ascii_lowercase() || c == '_' || c == '.';
    let mut found = Vec::new();
    for part in text.split('[').skip(1) {
        let Some((section, rest)) = part.split_once(']') else { continue };
        let rest = rest.trim_start_matches(']');
        let Some(rest) = rest.strip_prefix(' ') else { continue };
        let key: String = rest.chars().take_while(|c| is_name(*c)).collect();
        let key = key.trim_end_matches('.');
        if !section.is_empty() && section.chars().all(is_name) && !key.is_empty() {
            found.push((section.to_owned(), key.to_owned()));
        }
    }
    found
}

/// The part of the reference about one section.
fn section_of<'a>(reference: &'a str, section: &str) -> Option<&'a str> {
    let headings = [format!("\n## [{section}]\n"), format!("\n## [[{section}]]\n")];
    let (_, rest) = headings.iter().find_map(|heading| reference.split_once(heading))?;
    Some(rest.split("\n## ").next().unwrap_or(rest))
}

/// Every Rust file of the project: its path from the root, and its text.
fn sources() -> Vec<(String, String)> {
    let mut found = Vec::new();
    for folder in FOLDERS {
        collect(&root().join(folder), &["rs"], &mut found);
    }
    found.retain(|(name, _)| !MADE.contains(&&**name));
    assert!(found.len() > 100, "the sources were found: {}", found.len());
    found
}

/// What people and Prometheus read.
fn documents() -> Vec<(String, String)> {
    let mut found = Vec::new();
    for folder in ["grafana", "docs"] {
        collect(&root().join(folder), &["md", "json", "yml"], &mut found);
    }
    for file in ["README.md", "README.zh.md", "ARCHITECTURE.md", "CONTRIBUTING.md", "CHANGELOG.md"]
    {
        let text = fs::read_to_string(root().join(file)).unwrap();
        found.push((file.into(), text));
    }
    found
}

fn collect(folder: &Path, extensions: &[&str], found: &mut Vec<(String, String)>) {
    let mut paths: Vec<PathBuf> =
        fs::read_dir(folder).unwrap().map(|entry| entry.unwrap().path()).collect();
    paths.sort();
    for path in paths {
        let extension = path.extension().and_then(|extension| extension.to_str());
        if path.is_dir() && !path.ends_with("target") && !path.ends_with("node_modules") {
            collect(&path, extensions, found);
        } else if extension.is_some_and(|extension| extensions.contains(&extension)) {
            let name = path.strip_prefix(root()).unwrap().display().to_string();
            found.push((name, fs::read_to_string(&path).unwrap()));
        }
    }
}

fn name((name, _): (String, String)) -> String {
    name
}

fn root() -> &'static Path {
    Path::new(env!("CARGO_MANIFEST_DIR"))
}

/// Copies of these drift apart. Tests may have their own, to check the product's output independently.
#[test]
fn hex_html_escapes_and_wav_headers_are_not_made_by_hand() {
    let mut found = Vec::new();
    for (name, text) in sources() {
        if !(name.starts_with("crates/") || name.starts_with("src/")) || name.contains("/tests") {
            continue;
        }
        for line in text.split("#[cfg(test)]\nmod tests {").next().unwrap().lines() {
            let has = |parts: &[&str]| parts.iter().any(|part| line.contains(part));
            let instead = if has(&["format!(\"{"]) && has(&[":02x}\")", ":02X}\")"])
                || has(&["u8::from_str_radix("]) && has(&[" + 2"])
                || has(&["b\"0123456789abcdef\"", "b\"0123456789ABCDEF\""])
            {
                "the crate hex"
            } else if has(&["'<'"]) && has(&["\"&lt;\""]) {
                "quick_xml::escape"
            } else if has(&["\"RIFF"])
                && !has(&["starts_with("])
                && !name.starts_with("crates/media/src/wav/")
            {
                "tandem_media::wav"
            } else {
                continue;
            };
            found.push(format!("{name}: use {instead} for {}", line.trim()));
        }
    }
    assert!(found.is_empty(), "{found:#?}");
}
