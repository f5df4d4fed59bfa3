//! Finds the object and the key at a line of the configuration's text.

use std::fmt;

use serde_json::Value;
use tandem_settings::config::objects::Kind;

/// Where a fault is.
pub(super) struct Place<'a> {
    pub(super) kind: &'static str,
    /// None in a section that is one object.
    pub(super) id: Option<&'a str>,
    /// The object's own key, even if the line is in a table below it.
    pub(super) key: Option<&'a str>,
}

impl<'a> Place<'a> {
    /// `entries` is the text as JSON. Lines count from 1.
    pub(super) fn at(text: &'a str, entries: &'a Value, line: usize) -> Option<Self> {
        let lines = Vec::from_iter(text.lines().take(line).map(str::trim));
        let headings = Vec::from_iter(lines.iter().copied().filter_map(|line| {
            let path = line.strip_prefix('[')?.trim_start_matches('[').split_once(']')?.0;
            let mut names = path.split('.').map(str::trim);
            Some((Kind::named(names.next()?)?, names.next()))
        }));
        let (kind, table) = *headings.last()?;
        let count = headings.iter().filter(|heading| **heading == (kind, None)).count();
        let entry = &entries[kind.name][count.saturating_sub(1)];
        let is_key = |name: &&str| name.chars().all(|of| of.is_ascii_alphanumeric() || of == '_');
        let key = lines.last().copied()?.split_once(['=', '.']).map(|(key, _)| key.trim());
        let id = kind.id_key.and_then(|key| entry[key].as_str());
        Some(Self { kind: kind.name, id, key: table.or(key.filter(is_key)) })
    }
}

impl fmt::Display for Place<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.kind)?;
        self.id.iter().try_for_each(|id| write!(f, " {id}"))?;
        self.key.iter().try_for_each(|key| write!(f, ", {key}"))
    }
}
