//! Which node a command asks, and as whom.

use std::path::PathBuf;

use serde_json::json;
use tandem_api::auth::sign_in::LoginAnswer;
use tandem_http::client::{ClientError, Server};

use super::screen;

/// The environment variable that holds a token, instead of logging in.
const TOKEN_VARIABLE: &str = "TANDEM_TOKEN";

/// Which node is asked, and as whom.
#[derive(Debug, clap::Args)]
pub(crate) struct Login {
    /// The node.
    #[arg(
        long,
        value_name = "URL",
        env = "TANDEM_SERVER",
        default_value = "http://127.0.0.1:8080",
        global = true
    )]
    server: String,
    /// The name to log in with, unless TANDEM_TOKEN holds a token. The password is asked for, or
    /// taken from TANDEM_PASSWORD, and the code of a second factor from TANDEM_CODE.
    #[arg(long, value_name = "NAME", default_value = "admin", global = true)]
    user: String,
    /// A file that holds the password in its first line.
    #[arg(long, value_name = "FILE", global = true)]
    password_file: Option<PathBuf>,
}

impl Login {
    /// The node, with a token.
    ///
    /// # Errors
    /// What stands in the way.
    pub(crate) async fn server(&self) -> anyhow::Result<Server> {
        let mut server = Server::new(&self.server)?;
        if let Ok(token) = std::env::var(TOKEN_VARIABLE) {
            server.set_token(token);
            return Ok(server);
        }
        let prompt = format!("Password of {}", self.user);
        let password = screen::read_password(&prompt, self.password_file.as_deref())?;
        match server.log_in(&self.user, &password).await {
            Err(ClientError::Refused(error))
                if error.reason.as_ref().is_some_and(|of| of.code == "second-factor-needed") =>
            {
                let code = screen::read_code()?;
                let body =
                    json!({ "user": self.user, "password": password.reveal(), "code": code });
                let answer: LoginAnswer = server.post("/api/v1/login", &body).await?;
                server.set_token(answer.token);
            }
            result => drop(result?),
        }
        Ok(server)
    }
}

/// Runs a command that waits for a node.
///
/// # Errors
/// What the command says.
pub(crate) fn on_one_thread<T>(ask: impl Future<Output = anyhow::Result<T>>) -> anyhow::Result<T> {
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build()?;
    runtime.block_on(ask)
}
