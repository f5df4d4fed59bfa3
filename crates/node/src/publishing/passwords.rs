//! Hashes the passwords that an administrator gives, on a thread that yields to calls.

use std::cell::{LazyCell, RefCell};
use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, OnceLock, PoisonError};
use std::thread;

use rustix::process::setpriority_process;
use tandem_center::AgentId;
use tandem_center::directory::PasswordHash;
use tandem_center::objects::PERSON;
use tandem_settings::config::Config;
use tandem_settings::config::objects::tidy_body;
use tandem_settings::config::published::hashed;
use tandem_settings::config::types::Secret;
use tandem_settings::passwords::{HASH_BYTES, hash, is_password};

use super::checks::{Checked, fits};
use super::{Current, Fault, changed, fault};
use crate::node::Node;

/// New passwords of one publication. A processor hashes them within half a minute if it has nothing else to do.
const NEW_PASSWORDS_MAX: usize = 1_000;

/// The extra bytes that a password takes as a hash, including its key.
const HASHED_BYTES: usize = HASH_BYTES + "_hash".len();

/// How much the thread that hashes gives way to others (setpriority(2)): it gets a third of what one of them
/// gets. At 19 that is a seventieth, and on a busy machine an administrator waits for minutes.
const NICENESS: i32 = 5;

/// Held while hashing, so that two administrators do not occupy two processors.
static HASHING: Mutex<()> = Mutex::new(());

/// Runs CPU-heavy work at a lower priority than calls.
fn behind_calls<T: Send>(work: impl FnOnce() -> T + Send) -> std::io::Result<T> {
    let _turn = HASHING.lock().unwrap_or_else(PoisonError::into_inner);
    thread::scope(|scope| {
        // A thread of its own, since its low priority cannot be taken back.
        let thread = thread::Builder::new().name("passwords".to_owned());
        let thread = thread.spawn_scoped(scope, || {
            // On Linux this is the priority of the thread alone.
            let _refused = setpriority_process(None, NICENESS);
            work()
        })?;
        Ok(thread.join().unwrap_or_else(|panic| std::panic::resume_unwind(panic)))
    })
}

/// The existing passwords that new ones are compared with.
pub(super) struct Passwords<'a> {
    current: &'a Current,
    node: &'a Node,
    /// Those in this node's file, with the hashes that were made of them when it started.
    in_file: OnceLock<BTreeMap<AgentId, (Secret, PasswordHash)>>,
}

impl<'a> Passwords<'a> {
    pub(super) fn new(node: &'a Node, current: &'a Current) -> Self {
        Self { current, node, in_file: OnceLock::new() }
    }

    fn read_file(&self) -> BTreeMap<AgentId, (Secret, PasswordHash)> {
        let own = LazyCell::new(|| self.node.own_files().directory);
        let in_file = self.node.config.agent.iter().filter_map(|agent| {
            let (password, id) = (agent.password.clone()?, AgentId::parse(agent.id.as_str()).ok()?);
            let hash = own.agents.get(&id)?.password.clone();
            Some((id, (password, hash)))
        });
        in_file.collect()
    }

    /// Replaces each password by its hash, in the objects and in all that is made of them.
    pub(super) fn hash_all(&self, checked: &mut Checked) -> Result<(), Vec<Fault>> {
        let Checked { objects, config, directory } = checked;
        let work = || {
            let hashes = RefCell::new(BTreeMap::new());
            let people = changed(&self.current.stored.objects, objects).into_iter();
            for (key, mut person) in people.filter(|(key, _)| &*key.kind == PERSON) {
                person.body = tidy_body(&hashed(&person.body.0, |id, password| {
                    let hash = self.hash(id, password);
                    hashes.borrow_mut().insert(id.to_owned(), Secret::new(hash.clone()));
                    hash
                }));
                objects.insert(key, person);
            }
            hashes.into_inner()
        };
        let mut hashes = behind_calls(work).map_err(|error| vec![fault(error.to_string())])?;
        let with_password = config.agent.iter_mut().filter(|person| person.password.is_some());
        for person in with_password.map(Arc::make_mut) {
            (person.password, person.password_hash) = (None, hashes.remove(person.id.as_str()));
            let id = AgentId::parse(person.id.as_str()).ok();
            if let Some(listed) = id.and_then(|id| directory.agents.get_mut(&id)) {
                let hash = person.password_hash.as_ref().map_or("", Secret::reveal);
                listed.password = PasswordHash(hash.into());
            }
        }
        Ok(())
    }

    /// Published passwords are hashes. So one in clear was typed now, and ends the person's own even if it is the old one.
    fn is_reset(&self, id: &AgentId) -> bool {
        self.current.revision > 0 && self.current.own_passwords.contains(id)
    }

    /// Checks the number of passwords to hash, and that the text with the hashes is small enough to publish.
    pub(super) fn check(&self, config: &Config, bytes: usize) -> Result<(), Vec<Fault>> {
        let given = config.agent.iter().filter_map(|agent| {
            let password = agent.password.as_ref()?;
            Some((AgentId::parse(agent.id.as_str()).ok()?, password))
        });
        let (known, new): (Vec<_>, Vec<_>) =
            given.partition(|(id, password)| self.known(id, password).is_some());
        if new.len() > NEW_PASSWORDS_MAX {
            let message = format!(
                "{} new passwords, at most {NEW_PASSWORDS_MAX} are hashed at a time: publish some people after the \
                 others, or give password_hash, which `tandem hash-password` makes",
                new.len()
            );
            return Err(vec![fault(message)]);
        }
        fits(bytes + (known.len() + new.len()) * HASHED_BYTES)
    }

    /// The current hash, if it is known to match this password without hashing.
    fn known(&self, id: &AgentId, password: &Secret) -> Option<&PasswordHash> {
        let (in_file, hash) = self.in_file.get_or_init(|| self.read_file()).get(id)?;
        let holds = self.current.directory.agents.get(id)?.password == *hash && !self.is_reset(id);
        (holds && in_file == password).then_some(hash)
    }

    /// The current hash if it matches the password, so that existing sign-ins stay valid. Otherwise a new one.
    fn hash(&self, id: &str, password: &str) -> String {
        let password = Secret::new(password);
        let held = AgentId::parse(id).ok().and_then(|id| {
            let by_work = || {
                let held = &self.current.directory.agents.get(&id)?.password;
                let can_hold = !held.0.is_empty() && !self.is_reset(&id);
                (can_hold && is_password(&password, &held.0)).then_some(held)
            };
            self.known(&id, &password).or_else(by_work).map(|hash| hash.0.to_string())
        });
        held.unwrap_or_else(|| hash(&password))
    }
}
