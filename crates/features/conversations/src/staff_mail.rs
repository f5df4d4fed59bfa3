//! Sends another feature's mail to the centre's own staff, from the first mailbox. It makes no conversation, where agents could
//! read it.

use tandem_channel_api::Sent;
pub use tandem_channel_api::{Attachment, Outgoing};
use tandem_host::Host;
use tandem_store::outbox::{DeliveryAttempt, DeliveryStatus, Destination};

use crate::settings::Channel;
use crate::workers::channels::adapter;
use crate::workers::channels::status::note_send;
use crate::workers::deliveries::{MAIL_PLACES, keep_lease, send_leased};

/// The destination of all deliveries that [`send`] sends.
#[must_use]
pub fn destination() -> Destination {
    Destination { name: "staff mail".to_owned(), places: MAIL_PLACES }
}

/// Makes one attempt at a delivery of the outbox. If `mail` fails, it is tried again later.
pub async fn send(
    node: &dyn Host,
    attempt: DeliveryAttempt,
    mail: impl Future<Output = anyhow::Result<Outgoing>>,
) -> DeliveryStatus {
    let in_force = node.in_force();
    let Some(channel) = in_force.config.all::<Channel>().iter().find(|of| of.mail.is_some()) else {
        return DeliveryStatus::Refused("there is no mail channel to send it".to_owned());
    };
    let channel = channel.id.as_str();
    let prepare = async { anyhow::Ok((adapter(node, channel).await?, mail.await?)) };
    let (adapter, mail) = tokio::select! {
        prepared = prepare => match prepared {
            Ok(prepared) => prepared,
            Err(error) => return DeliveryStatus::Later(format!("{error:#}")),
        },
        () = keep_lease(node, attempt) => return DeliveryStatus::Later("its lease has ended".to_owned()),
    };
    let mail = Outgoing { is_automatic: true, ..mail };
    let (result, status) = match send_leased(node, &*adapter, mail, attempt, true).await {
        Sent::Accepted(_) | Sent::Altered(..) => ("accepted", DeliveryStatus::Accepted),
        Sent::Refused(why) => ("refused", DeliveryStatus::Refused(why)),
        Sent::Postponed(why, wait) => ("later", DeliveryStatus::Postponed(why, wait)),
        Sent::Later(why) => ("later", DeliveryStatus::Later(why)),
        Sent::Unknown(why) => ("unknown", DeliveryStatus::Unknown(why)),
    };
    node.metrics().channel_sends_total.with_label_values(&[channel, result]).inc();
    note_send(node, channel, status)
}
