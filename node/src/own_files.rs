//! What the files of this node say of the call centre, beside what holds and what other nodes' files say.
//!
//! Owns the rule: where nothing is published, the files hold that all nodes have. So a node that comes to lead
//! changes nothing, whatever its files say, and a change comes into force when the last node has it. Nodes tell
//! each other marks of their files, never what is in them.

use std::sync::{Arc, PoisonError};

use sha2::{Digest as _, Sha256};
use tandem_center::numbering::Numbering;
use tandem_center::{Center, Command, Directory, Files, NodeId, hash};
use tandem_records::orders::setup::Setup;
use tandem_settings::config::Config;
use tandem_settings::config::types::Secret;

use crate::node::Node;

/// See the file.
#[derive(Clone, Debug)]
pub struct OwnFiles {
    /// What follows from them.
    pub directory: Directory,
    marks: Files,
    /// What held when they were last compared with it, and in what it was something else.
    compared: Option<(Arc<Directory>, Vec<&'static str>)>,
}

impl OwnFiles {
    /// Of this configuration, from which the directory follows.
    pub fn new(config: &Config, directory: Directory) -> Self {
        let marks = Files {
            directory: hash::of_value(&(without_zones(&directory).hash(), &directory.numbering)),
            secrets: mark_of(secrets(config)),
            records: mark_of_retention(config),
            orders: hash::of_value(&Setup::of(config, &Directory::default())),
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

impl Node {
    /// What the files here say now.
    pub(crate) fn own_files(&self) -> OwnFiles {
        self.files.lock().unwrap_or_else(PoisonError::into_inner).clone()
    }

    /// Flows on the disk have changed.
    pub fn take_files(&self, directory: Directory) {
        let own = OwnFiles::new(&self.config, directory);
        *self.files.lock().unwrap_or_else(PoisonError::into_inner) = own;
    }

    fn own_marks(&self) -> Files {
        self.files.lock().unwrap_or_else(PoisonError::into_inner).marks
    }

    /// What the others have to be told of the files here, if they do not know it.
    pub(crate) fn files_to_tell(&self) -> Option<Command> {
        let (node, files) = (self.id, self.own_marks());
        let is_known = |center: &Center| center.node(node).is_some_and(|node| node.files == files);
        let is_told = self.replica.read_local(|machine| is_known(machine.center()));
        let command = Command::FilesSay { node, files };
        let can_be_told = !is_told && command.encode(self.version()).is_ok();
        can_be_told.then_some(command)
    }

    /// The marks of the other nodes. Who was removed is not asked, a witness has none.
    fn others_files(&self) -> Vec<Files> {
        let members = self.replica.status().members;
        let all = members.voters.iter().chain(&members.learners).map(|id| NodeId(*id));
        self.replica.read_local(|machine| {
            let said = |node| machine.center().node(node).copied().unwrap_or_default();
            let others = all.filter(|node| *node != self.id).map(said);
            others.filter(|node| !node.witness).map(|node| node.files).collect()
        })
    }

    /// The marks on which the files of all nodes agree, of the call centre.
    pub(crate) fn agreed_files(&self) -> Option<Files> {
        let own = self.own_marks();
        let is_same = |other: &Files| Files { records: own.records, ..*other } == own;
        self.others_files().iter().all(is_same).then_some(own)
    }

    /// Whether all files say the same of keeping records; nothing while a node has not said.
    pub(crate) fn agree_on_records(&self) -> Option<bool> {
        let (own, others) = (self.own_marks().records, self.others_files());
        let have_said = others.iter().all(|other| other.records != 0);
        have_said.then(|| others.iter().all(|other| other.records == own))
    }

    /// The leader proposes the rule by which numbers are compared, once all nodes read it. It is always
    /// that of the files, whatever is published.
    pub(crate) fn say_how_numbers_are_written(&self) {
        let held =
            self.replica.read_local(|machine| machine.center().directory().numbering.clone());
        let files = self.files.lock().unwrap_or_else(PoisonError::into_inner);
        let own = files.directory.numbering.clone().filter(|own| held.as_ref() != Some(own));
        drop(files);
        let Some(own) = own.filter(|_| held.is_none() || self.agreed_files().is_some()) else {
            return;
        };
        let command = Command::Number(Box::new(Numbering::clone(&own)));
        if command.encode(self.version()).is_ok() {
            self.propose_then(&command, |outcome| {
                if let Err(error) = outcome {
                    tracing::warn!(%error, "how numbers are written is not committed");
                }
            });
        }
    }

    /// What the files here say and what holds says otherwise, by the names of sections. Empty where something is
    /// published: then nobody asks the files.
    pub(crate) fn files_differ(&self) -> Vec<&'static str> {
        let (held, leader) = self.replica.read_local(|machine| {
            let center = machine.center();
            let leader = self.replica.status().role.leader;
            let leader = leader.and_then(|leader| center.node(NodeId(leader)).copied());
            (center.published().is_none().then(|| Arc::clone(center.directory())), leader)
        });
        let Some(held) = held.filter(|held| !held.numbers.is_empty()) else { return Vec::new() };
        let mut own = self.files.lock().unwrap_or_else(PoisonError::into_inner);
        let mut differ = own.differences(held);
        let secrets = leader.map(|leader| leader.files.secrets).filter(|secrets| *secrets != 0);
        if secrets.is_some_and(|secrets| secrets != own.marks.secrets) {
            differ.push("passwords of phones, trunks or services");
        }
        if leader.is_some_and(|leader| ![0, own.marks.orders].contains(&leader.files.orders)) {
            differ.push("[[order_type]], [[unit]] or [[partner]]");
        }
        differ
    }
}

/// The sections of which two directories have come; the second one holds.
fn differences(one: &Directory, other: &Directory) -> Vec<&'static str> {
    // The leader says it when all nodes can read it.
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
        ("[retention]", one.retention == other.retention),
        ("[reasons]", one.reasons == other.reasons),
        ("[[cluster.member]] site", one.sites == other.sites),
        ("[http] session_grace_seconds", one.session_grace_seconds == other.session_grace_seconds),
        ("[numbering]", is_unsaid || one.numbering == other.numbering),
        ("flows", one.flows == other.flows),
    ];
    same.into_iter().filter(|(_, is_same)| !is_same).map(|(section, _)| section).collect()
}

/// Changes of clocks are each node's own knowledge, and pass.
fn without_zones(directory: &Directory) -> Directory {
    Directory { zones: Default::default(), ..directory.clone() }
}

/// A node without `[history]` would delete what is not copied yet.
fn mark_of_retention(config: &Config) -> u64 {
    let rule = &config.records;
    let deletes = rule.keep_days.is_some() || rule.disk_mb_max.is_some();
    hash::of_value(&(rule, deletes && config.history.address.is_some()))
}

/// Passwords that do not follow into the directory.
fn secrets(config: &Config) -> impl Iterator<Item = &Secret> {
    let phones = config.phone.iter().filter_map(|phone| phone.password.as_ref());
    let agents = config.agent.iter().filter_map(|agent| agent.phone_password.as_ref());
    let trunks = config.trunk.iter().filter_map(|trunk| trunk.password.as_ref());
    let services = config.service.iter().filter_map(|service| service.secret.as_ref());
    let partners = config.partner.iter().filter_map(|partner| partner.secret.as_ref());
    phones.chain(agents).chain(trunks).chain(services).chain(partners)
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
        OwnFiles::new(&config, config.directory(Default::default()))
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
