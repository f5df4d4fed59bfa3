//! Reads the secrets that are in separate files, and refuses guessable ones.
//!
//! A missing file stops the node when it starts, and not the first call.

use std::fs;
use std::path::{Path, PathBuf};

use argon2::PasswordHash;

use super::Config;
use super::check::Checker;
use super::sections::Cluster;
use super::speech::Speech;
use super::turn::Turn;
use super::types::Secret;

/// A secret that several machines share must not be guessable: 16 bytes are 128 bits if random.
const SECRET_BYTES_MIN: usize = 16;

/// A file with a secret is one line; more is the wrong file.
const SECRET_FILE_BYTES_MAX: usize = 4096;

/// Where a secret may be given: in the configuration, or in a file.
type Given<'a> = (&'a mut Option<Secret>, &'a Option<PathBuf>);

impl Checker<'_> {
    /// Without a folder, secrets cannot be read from files.
    pub(super) fn read_secrets(&mut self, config: &mut Config, folder: Option<&Path>) {
        self.read_secrets_of_cluster(&mut config.cluster, folder);
        let alarms = &mut config.alarms;
        self.secret(
            ("alarms", None, "secret_file"),
            folder,
            alarms.secret_file.as_deref(),
            &mut alarms.secret,
        );
        let key = if alarms.secret_file.is_some() { "secret_file" } else { "secret" };
        self.check_secret(("alarms", None, key), alarms.secret.as_ref());
        let history = &mut config.history;
        let file = history.password_file.as_deref();
        self.secret(("history", None, "password_file"), folder, file, &mut history.password);
        let (store, place) = (&mut config.object_store, ("object_store", None, "secret_key_file"));
        self.secret(place, folder, store.secret_key_file.as_deref(), &mut store.secret_key);
        for (index, agent) in config.agent.iter_mut().map(std::sync::Arc::make_mut).enumerate() {
            let place = ("agent", Some(index), "password_file");
            self.secret(place, folder, agent.password_file.as_deref(), &mut agent.password);
            let place = ("agent", Some(index), "phone_password_file");
            self.secret(
                place,
                folder,
                agent.phone_password_file.as_deref(),
                &mut agent.phone_password,
            );
            if agent.password.is_some() && agent.password_hash.is_some() {
                let key = if agent.password_file.is_some() { "password_file" } else { "password" };
                self.note(
                    ("agent", Some(index), key),
                    format!("both {key} and password_hash are given"),
                );
            }
            if let Some(hash) = &agent.password_hash
                && PasswordHash::new(hash.reveal()).is_err()
            {
                let message = "no Argon2 hash; make one with `tandem hash-password`".to_owned();
                self.note(("agent", Some(index), "password_hash"), message);
            }
        }
        for (index, phone) in config.phone.iter_mut().enumerate() {
            let place = ("phone", Some(index), "password_file");
            self.secret(place, folder, phone.password_file.as_deref(), &mut phone.password);
        }
        for (index, service) in config.service.iter_mut().enumerate() {
            let place = ("service", Some(index), "secret_file");
            self.secret(place, folder, service.secret_file.as_deref(), &mut service.secret);
        }
        config.declared.read_secrets(self, folder);
        let (model, place) = (&mut config.model, ("model", None, "secret_file"));
        self.secret(place, folder, model.secret_file.as_deref(), &mut model.secret);
        self.read_secrets_of_speech(&mut config.speech, folder);
        self.read_client_secrets(config, folder);
        self.read_turn(&mut config.turn, folder);
        for (index, trunk) in config.trunk.iter_mut().enumerate() {
            let place = ("trunk", Some(index), "password_file");
            self.secret(place, folder, trunk.password_file.as_deref(), &mut trunk.password);
        }
    }

    fn read_client_secrets(&mut self, config: &mut Config, folder: Option<&Path>) {
        for (index, entry) in config.credential.iter_mut().enumerate() {
            let place = ("credential", Some(index), "secret_file");
            self.secret(place, folder, entry.secret_file.as_deref(), &mut entry.secret);
        }
    }

    fn read_turn(&mut self, turn: &mut Turn, folder: Option<&Path>) {
        let file = turn.secret_file.as_deref();
        self.secret(("turn", None, "secret_file"), folder, file, &mut turn.secret);
        let key = if file.is_some() { "secret_file" } else { "secret" };
        self.check_secret(("turn", None, key), turn.secret.as_ref());
        for (key, message) in turn.problems() {
            self.note(("turn", None, key), message);
        }
    }

    fn read_secrets_of_speech(&mut self, speech: &mut Speech, folder: Option<&Path>) {
        let Speech { token, token_file, recognizer, synthesizer, .. } = speech;
        for (section, key, file, secret) in [
            ("speech", "token_file", &*token_file, token),
            ("speech.recognizer", "secret_file", &recognizer.secret_file, &mut recognizer.secret),
            (
                "speech.synthesizer",
                "secret_file",
                &synthesizer.secret_file,
                &mut synthesizer.secret,
            ),
        ] {
            self.secret((section, None, key), folder, file.as_deref(), secret);
        }
    }

    pub(super) fn secret(
        &mut self,
        place: (&str, Option<usize>, &str),
        folder: Option<&Path>,
        file: Option<&Path>,
        secret: &mut Option<Secret>,
    ) {
        let Some(file) = file else { return };
        let Some(folder) = folder else {
            let key = place.2.trim_end_matches("_file");
            return self.note(place, format!("other nodes do not have this file: give {key}"));
        };
        if secret.is_some() {
            let key = place.2.trim_end_matches("_file");
            return self.note(place, format!("both {key} and {} are given", place.2));
        }
        let path = folder.join(file);
        match fs::read_to_string(&path) {
            Ok(text) if text.len() <= SECRET_FILE_BYTES_MAX && !text.trim().is_empty() => {
                *secret = text.lines().next().map(|line| Secret::new(line.trim()));
            }
            Ok(_) => self.note(place, format!("{} is empty or no secret", path.display())),
            Err(error) => self.note(place, format!("{} cannot be read: {error}", path.display())),
        }
    }

    fn read_secrets_of_cluster(&mut self, cluster: &mut Cluster, folder: Option<&Path>) {
        let Cluster { secret, secret_file, other_secret, other_secret_file, .. } = cluster;
        let other = (other_secret, &*other_secret_file);
        self.read_pair(("cluster", folder), (secret, secret_file), other);
        let sections = [
            ("cluster.tokens", &mut cluster.tokens),
            ("cluster.recordings", &mut cluster.recordings),
        ];
        for (section, of) in sections {
            let other = (&mut of.other_secret, &of.other_secret_file);
            self.read_pair((section, folder), (&mut of.secret, &of.secret_file), other);
        }
    }

    /// The secret in use, and the second one that is also accepted.
    fn read_pair(
        &mut self,
        (section, folder): (&str, Option<&Path>),
        own: Given<'_>,
        other: Given<'_>,
    ) {
        for (key, secret, file) in
            [("secret", &mut *own.0, own.1), ("other_secret", &mut *other.0, other.1)]
        {
            let key_of_file = format!("{key}_file");
            self.secret((section, None, &key_of_file), folder, file.as_deref(), secret);
            let given = if file.is_some() { &key_of_file } else { key };
            self.check_secret((section, None, given), secret.as_ref());
        }
        if other.0.is_some() && own.0.is_none() {
            let message = "this secret is believed beside `secret`, which is missing";
            self.note((section, None, "other_secret"), message.to_owned());
        }
    }

    /// Notes a secret that is short enough to be guessed.
    pub fn check_secret(&mut self, place: (&str, Option<usize>, &str), secret: Option<&Secret>) {
        if secret.is_some_and(|secret| secret.reveal().len() < SECRET_BYTES_MIN) {
            let message = format!("the secret is shorter than {SECRET_BYTES_MIN} bytes");
            self.note(place, message);
        }
    }
}
