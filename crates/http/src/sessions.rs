//! Begins or resumes a desk's session, and waits out an election for that. The agent's actor reports its loss.

use std::time::Duration;

use tandem_center::{AgentCommand, AgentId, Command, SessionId};
use tandem_protocol::error::ErrorBody;
use tandem_protocol::error::{SubmitError, Unavailable};
use tokio::time::{Instant, sleep};

use super::backend::{Applied, Freshness, read};
use super::commands::{command_id, is_passing};
use super::principal::Principal;
use super::shared::Api;

/// How long a sign-in is tried again while nobody leads. An election takes a third of a second.
const SIGN_IN_TIMEOUT: Duration = Duration::from_secs(5);

/// Between two tries while nobody leads.
const RETRY_EVERY: Duration = Duration::from_millis(200);

/// Takes the session up again, or begins one. Answers whether it is the same.
pub(super) async fn sign_in(
    api: &Api,
    who: &Principal,
    session: Option<&str>,
) -> Result<(SessionId, bool), ErrorBody> {
    crate::authorize::require_writable(who)?;
    let (agent, node) = (who.agent_id(), api.backend.node());
    if let Some(session) = session {
        let session = SessionId::parse(session)?;
        if owner_of(api, session).await? == Some(agent.clone()) {
            match submit_patiently(api, Command::SessionBack { session, node }).await {
                Ok(_) => return Ok((session, true)),
                Err(SubmitError::Rejected(_)) => (), // It ended meanwhile: begin another.
                Err(error) => return Err(error.into()),
            }
        }
    }
    let session = api.backend.new_session();
    let command = command_id(api, &format!("sign-in-{session}"), None).await?;
    submit_patiently(api, AgentCommand::SignIn { session, node }.by(agent, command)).await?;
    Ok((session, false))
}

/// Whose session it is, as of now: it may have begun at another node a moment ago.
async fn owner_of(api: &Api, session: SessionId) -> Result<Option<AgentId>, Unavailable> {
    let begun = Instant::now();
    loop {
        let owner = read(&*api.backend, Freshness::Linear, move |center| {
            center.session(session).map(|session| session.agent.clone())
        });
        match owner.await {
            Err(_) if begun.elapsed() < SIGN_IN_TIMEOUT => sleep(RETRY_EVERY).await,
            result => return result,
        }
    }
}

/// Submits a command that may be repeated, for as long as an election lasts.
pub(super) async fn submit_patiently(api: &Api, command: Command) -> Result<Applied, SubmitError> {
    let (begun, mut may_be_done) = (Instant::now(), false);
    loop {
        let result = api.backend.submit(command.clone()).await;
        may_be_done |= matches!(result, Err(SubmitError::Unknown));
        match result {
            Err(error) if is_passing(&error) && begun.elapsed() < SIGN_IN_TIMEOUT => {
                sleep(RETRY_EVERY).await;
            }
            // A refusal would say that it did not run.
            Err(SubmitError::Unavailable(_)) if may_be_done => return Err(SubmitError::Unknown),
            result => return result,
        }
    }
}

/// The addresses of all nodes that serve desks. A client is told [`Api::servers_for`].
pub(super) fn servers(api: &Api) -> Vec<String> {
    let members = api.backend.cluster().members.into_iter().filter(|member| !member.witness);
    members.filter_map(|member| api.backend.public_address(member.node).or(member.http)).collect()
}
