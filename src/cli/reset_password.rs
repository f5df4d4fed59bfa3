//! `tandem reset-password`: the way back in for an administrator who has forgotten their password.

use std::path::PathBuf;

use anyhow::{Context as _, bail};
use rustix::fs::{Access, access};
use tandem_center::directory::PasswordHash;
use tandem_settings::{password_rule, passwords};
use tandem_sign_in::reset::PasswordReset;

use super::{init, screen};
use crate::reset_requests;

#[derive(Debug, clap::Args)]
pub(super) struct Arguments {
    /// The person's login.
    login: String,
    /// Also remove their second factor.
    #[arg(long)]
    remove_second_factor: bool,
    /// Read the new password from this file's first line, instead of asking or TANDEM_NEW_PASSWORD.
    #[arg(long, value_name = "FILE")]
    password_file: Option<PathBuf>,
    /// The node's configuration; without it, that of the installed service, else the built-in one.
    #[arg(long, value_name = "FILE")]
    config: Option<PathBuf>,
    /// The node's data directory, instead of the one in its configuration.
    #[arg(long, value_name = "DIR")]
    data: Option<PathBuf>,
}

impl Arguments {
    pub(super) fn run(self) -> anyhow::Result<()> {
        let data = match self.data {
            Some(data) => data,
            None => super::load(self.config.or_else(init::installed).as_ref())?.node.data,
        };
        access(&data, Access::WRITE_OK).with_context(|| {
            format!("run this as root on a node: {} cannot be written", data.display())
        })?;
        let login = self.login;
        let prompt = format!("New password of {login}");
        let password =
            screen::secret(&prompt, "TANDEM_NEW_PASSWORD", self.password_file.as_deref())?;
        if let Some(problem) = password_rule::problem(password.reveal(), &login, "password") {
            bail!(problem.message);
        }
        let uid = rustix::process::getuid().as_raw();
        let reset = PasswordReset {
            login: login.clone(),
            hash: PasswordHash(passwords::hash(&password).into()),
            removes_second_factor: self.remove_second_factor,
            operator: std::env::var("SUDO_USER").unwrap_or_else(|_| format!("uid:{uid}")),
        };
        let has_second_factor = reset_requests::ask(&data, &reset)?;
        screen::say(&format!("The password of {login} is reset, and their sessions have ended."));
        if has_second_factor {
            screen::say(
                "They still need their second factor. If it is lost, add --remove-second-factor.",
            );
        }
        Ok(())
    }
}
