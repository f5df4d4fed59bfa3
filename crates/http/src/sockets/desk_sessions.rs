//! Begins or resumes a desk's session, and waits out an election for that. The agent's actor reports its loss.

use tandem_api::auth::principal::Principal;
use tandem_api::backend::{Freshness, read};
use tandem_api::data::submit::{RETRY_EVERY, SIGN_IN_TIMEOUT, command_id, submit_patiently};
use tandem_api::state::Api;
use tandem_center::{AgentCommand, AgentId, Command, SessionId};
use tandem_protocol::error::{ErrorBody, SubmitError, Unavailable};
use tokio::time::{Instant, sleep};

/// Resumes the session, or begins a new one. Also returns whether it was resumed.
pub(crate) async fn sign_in(
    api: &Api,
    who: &Principal,
    session: Option<&str>,
) -> Result<(SessionId, bool), ErrorBody> {
    tandem_api::auth::who::require_writable(who)?;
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
