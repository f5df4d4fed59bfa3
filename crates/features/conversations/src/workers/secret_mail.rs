//! Mail with a password link. It bypasses the outbox and makes no conversation, because agents could read the link there.

use std::sync::Arc;
use std::time::Duration;

use tandem_api::feature::SecretMail;
use tandem_channel_api::{Outgoing, Sent};
use tandem_host::Host;

use super::channels::adapter;
use crate::settings::Channel;

/// An administrator waits for the result.
const TIMEOUT: Duration = Duration::from_secs(8);

/// Sends it once, from the first mailbox. None if there is no mailbox.
pub(crate) fn send(
    node: Arc<dyn Host>,
    mail: &SecretMail,
) -> Option<impl Future<Output = Result<(), String>>> {
    let channel =
        node.in_force().config.all::<Channel>().iter().find(|of| of.mail.is_some())?.id.clone();
    let message = Outgoing {
        delivery: format!("0-{}", rand::random::<u64>()),
        to: mail.to.clone(),
        subject: mail.subject.clone(),
        text: mail.text.reveal().to_owned(),
        is_automatic: true,
        ..Outgoing::default()
    };
    Some(async move {
        let adapter = adapter(&*node, channel.as_str())
            .await
            .map_err(|error| format!("{channel}: {error:#}"))?;
        match adapter.send_within(message, TIMEOUT, Box::pin(async { Ok(()) })).await {
            Sent::Accepted(_) | Sent::Altered(..) => Ok(()),
            Sent::Refused(why)
            | Sent::Later(why)
            | Sent::Postponed(why, _)
            | Sent::Unknown(why) => Err(format!("{channel}: {why}")),
        }
    })
}
