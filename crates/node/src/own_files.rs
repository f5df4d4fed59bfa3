//! The call centre's configuration in this node's files, compared with the one in force and with other nodes' files.
//!
//! Computes the files' fingerprints ("marks"). Nodes exchange only these, never the contents. `agreement` decides whose files
//! are in force.

mod agreement;

use std::sync::Arc;

use sha2::{Digest as _, Sha256};
use tandem_center::{Directory, Files, hash};
use tandem_host::service::Features;
use tandem_settings::config::Config;
use tandem_settings::config::types::Secret;

/// The directory and fingerprints of this node's files.
#[derive(Clone, Debug)]
pub struct OwnFiles {
    /// The directory built from the files.
    pub directory: Directory,
    marks: Files,
    /// The directory in force at the last comparison, and the sections in which it differed.
    compared: Option<(Arc<Directory>, Vec<&'static str>)>,
}

impl OwnFiles {
    /// Takes a configuration and the directory built from it.
    pub fn new(config: &Config, directory: Directory, features: &Features) -> Self {
        let of_features = features.services.iter().flat_map(|service| service.fingerprint(config));
        let sites = Some(config.site_assignments()).filter(|sites| *sites != Default::default());
        let of_sites = sites.iter().flat_map(|sites| hash::of_value(sites).to_le_bytes());
        // Defaults are left out, so that the fingerprint matches that of older builds.
        let limits = config
            .written_call_limits()
            .into_iter()
            .flat_map(|of| hash::of_value(&of).to_be_bytes());
        let web = config.web_origin.iter().map(hash::of_value);
        let web = web.chain(config.call_page.iter().map(hash::of_value));
        let of_features = of_features.chain(web.flat_map(u64::to_be_bytes));
        let emergency =
            config.lists_emergency_numbers().then(|| hash::of_value(&config.emergency_routes()));
        let of_features = of_features.chain(emergency.into_iter().flat_map(u64::to_be_bytes));
        let of_features = of_features.chain(config.time_zone().unwrap_or_default().bytes());
        let marks = Files {
            directory: hash::of_value(&(shared_part(&directory).hash(), &directory.numbering)),
            secrets: mark_of(secrets(config, features)),
            records: mark_of_retention(config),
            orders: hash::of_bytes(&of_features.chain(of_sites).chain(limits).collect::<Vec<_>>()),
        };
        Self { directory, marks, compared: None }
    }

    fn differences(&mut self, held: Arc<Directory>) -> Vec<&'static str> {
        let known = self.compared.take().filter(|(of, _)| Arc::ptr_eq(of, &held));
        let (held, differ) = known.unwrap_or_else(|| {
            let differ = differences(&self.directory, &held);
            if !differ.is_empty() {
                let sections = differ.join(", ");
                tracing::warn!(
                    sections,
                    "this node's files differ from the configuration in force"
                );
            }
            (held, differ)
        });
        self.compared = Some((held, differ.clone()));
        differ
    }
}

/// The configuration sections in which two directories differ. The second is the one in force.
fn differences(one: &Directory, other: &Directory) -> Vec<&'static str> {
    // The leader proposes the numbering only once all nodes can read it.
    let is_unsaid = other.numbering.is_none();
    let same = [
        (
            "[[number]]",
            (&one.numbers, &one.plans, &one.ranges)
                == (&other.numbers, &other.plans, &other.ranges),
        ),
        ("[[screen]]", one.screening == other.screening),
        ("[[queue]]", one.queues == other.queues),
        ("[[agent]]", one.agents == other.agents),
        ("[[trunk]]", (&one.trunks, &one.outbound) == (&other.trunks, &other.outbound)),
        ("[[service]]", one.services == other.services),
        ("[[class]]", one.classes == other.classes),
        ("[[calendar]]", one.calendars == other.calendars),
        ("[[phone]]", one.phones == other.phones),
        ("emergency caller IDs", one.emergency_caller_ids == other.emergency_caller_ids),
        ("[retention]", one.retention == other.retention),
        ("[reasons]", one.reasons == other.reasons),
        ("[http] session_grace_seconds", one.session_grace_seconds == other.session_grace_seconds),
        ("[numbering]", is_unsaid || one.numbering == other.numbering),
        ("flows", one.flows == other.flows),
    ];
    same.into_iter().filter(|(_, is_same)| !is_same).map(|(section, _)| section).collect()
}

/// The part that all nodes must agree on. Each node has its own time zone data, and its file need not name all members' sites.
fn shared_part(directory: &Directory) -> Directory {
    Directory { zones: Default::default(), sites: Default::default(), ..directory.clone() }
}

/// A node without `[history]` would delete what is not copied yet.
fn mark_of_retention(config: &Config) -> u64 {
    let rule = config.records();
    let deletes = rule.keep_days.is_some() || rule.disk_mb_max.is_some();
    let mark = hash::of_value(&(rule, deletes && config.history.address.is_some()));
    // A node without the copy's own period would delete there what the others keep.
    config.history.keep_days.map_or(mark, |days| hash::of_value(&(mark, days)))
}

/// Passwords that are not part of the directory.
fn secrets<'a>(config: &'a Config, features: &Features) -> impl Iterator<Item = &'a Secret> {
    let phones = config.phone.iter().filter_map(|phone| phone.password.as_ref());
    let agents = config.agent.iter().filter_map(|agent| agent.phone_password.as_ref());
    let trunks = config.trunk.iter().filter_map(|trunk| trunk.password.as_ref());
    let services = config.service.iter().filter_map(|service| service.secret.as_ref());
    let of_features = features.services.iter().flat_map(|service| service.secrets(config));
    let credentials = config.credential.iter().filter_map(|credential| credential.secret.as_ref());
    let of_calls = phones.chain(agents).chain(trunks).chain(services);
    of_calls.chain(of_features).chain(credentials)
}

/// Kept in the replicated state, where published passwords are as well.
fn mark_of<'a>(secrets: impl Iterator<Item = &'a Secret>) -> u64 {
    let mut hash = Sha256::new_with_prefix(b"tandem files\0");
    for secret in secrets {
        hash.update(secret.reveal().len().to_le_bytes());
        hash.update(secret.reveal());
    }
    let hash = hash.finalize();
    u64::from_le_bytes(hash[..8].try_into().expect("a hash has 32 bytes"))
}

#[cfg(test)]
mod tests {
    use std::path::Path;

    use super::*;

    const TEXT: &str = "[[queue]]\nid = \"sales\"\n[[number]]\nnumber = \"1\"\nqueue = \"sales\"\n\
                        [[agent]]\nid = \"ana\"\nphone_password = \"1234\"\n";

    fn own(text: &str) -> OwnFiles {
        let config = Config::parse(text, Path::new("test.toml")).unwrap();
        OwnFiles::new(&config, config.directory(Default::default()), &Features::new(Vec::new()))
    }

    #[test]
    fn files_that_say_the_same_have_the_same_marks() {
        let one = own(TEXT);
        let with_words = format!("# Who sells.\n[node]\nid = 2\n{TEXT}");
        assert_eq!(own(&with_words).marks, one.marks);
        let longer = own(&TEXT.replace("id = \"sales\"\n", "id = \"sales\"\nring_seconds = 7\n"));
        assert_ne!(longer.marks.directory, one.marks.directory);
        assert_eq!(differences(&longer.directory, &one.directory), ["[[queue]]"]);
        let unsaid = Directory { numbering: None, ..one.directory.clone() };
        assert!(
            one.directory.numbering.is_some() && differences(&one.directory, &unsaid).is_empty()
        );
        let other = own(&TEXT.replace("1234", "4321"));
        assert_eq!(other.marks.directory, one.marks.directory);
        assert_ne!(other.marks.secrets, one.marks.secrets);
    }
}
