//! Refuses a new weak password in a node's file, and keeps accepting those that the centre has already.
//!
//! A file does not say which of its passwords are new, so the data folder lists the accepted ones by their marks. An
//! existing centre without that list was upgraded, restored or joined, and all its passwords count as old.

use std::fs;
use std::path::PathBuf;

use anyhow::bail;
use tandem_center::hash;
use tandem_records::audit::offline::Places;
use tandem_settings::config::Config;
use tandem_settings::password_rule::{WeakPassword, is_trial, weak_in};

const LIST: &str = "weak-passwords";

/// The list as it is to be written once the node has its data folder.
#[derive(Debug)]
pub(crate) struct Accepted {
    file: PathBuf,
    marks: Vec<String>,
}

/// Fails if other machines can reach the node, and its file is in force and has a new weak password.
pub(crate) fn check(config: &Config) -> anyhow::Result<Accepted> {
    let file = config.node.data.join(LIST);
    let listed = fs::read_to_string(&file).ok();
    let exists = config.cluster.join || Places::of(&config.node.data).replica.exists();
    let mark = |weak: &WeakPassword<'_>| {
        format!("{:016x}", hash::of_value(&(weak.owner, weak.password.reveal())))
    };
    let is_accepted = |weak: &WeakPassword<'_>| {
        let is_listed = |listed: &String| listed.contains(&mark(weak));
        !config.http.strong_passwords || listed.as_ref().map_or(exists, is_listed)
    };
    let (accepted, new): (Vec<_>, Vec<_>) = weak_in(config).partition(is_accepted);
    let is_in_force = tandem_node::in_force::file_is_overridden(config).is_none();
    if let Some(first) = new.first().filter(|_| is_in_force && !is_trial(config)) {
        bail!("{} (weak passwords in the file: {})", first.problem.message, new.len());
    }
    Ok(Accepted { file, marks: accepted.iter().map(mark).collect() })
}

impl Accepted {
    /// A list that is half written would lock people out, so it is replaced in one step.
    pub(crate) fn save(self) {
        let draft = self.file.with_extension("new");
        let written = fs::File::create(&draft).and_then(|mut file| {
            std::io::Write::write_all(&mut file, self.marks.join("\n").as_bytes())?;
            file.sync_all()
        });
        if let Err(error) = written.and_then(|()| fs::rename(&draft, &self.file)) {
            tracing::warn!(%error, "the next start cannot tell new weak passwords from old ones");
        }
    }
}

#[cfg(test)]
mod tests {
    use std::path::Path;

    use super::*;

    fn starts(data: &Path, http: &str, password: &str) -> bool {
        let text = format!(
            "[node]\ndata = {data:?}\n[http]\n{http}\n[[agent]]\nid = 'ana'\npassword = '{password}'"
        );
        let checked = check(&Config::parse(&text, Path::new("node.toml")).unwrap());
        let saved = checked.map(|accepted| {
            fs::create_dir_all(Places::of(data).replica).unwrap();
            accepted.save();
        });
        saved.is_ok()
    }

    const PUBLIC: &str = "listen = '0.0.0.0:8080'";

    #[test]
    fn a_new_centre_takes_a_weak_password_only_on_loopback_or_by_choice() {
        let data = tempfile::tempdir().unwrap();
        assert!(!starts(data.path(), PUBLIC, "1"));
        assert!(starts(data.path(), "", "1"));
        assert!(!starts(data.path(), PUBLIC, "1"), "a trial is opened to the network");
        assert!(starts(data.path(), PUBLIC, "a long one"));
        assert!(starts(data.path(), &format!("{PUBLIC}\nstrong_passwords = false"), "1"));
    }

    #[test]
    fn an_upgraded_centre_keeps_its_weak_passwords_and_gets_no_new_one() {
        let data = tempfile::tempdir().unwrap();
        fs::create_dir(Places::of(data.path()).replica).unwrap();
        let tried = ["1", "1", "2", "1", "a long one", "1"];
        let started = tried.map(|password| starts(data.path(), PUBLIC, password));
        assert_eq!(started, [true, true, false, true, true, false]);
    }
}
