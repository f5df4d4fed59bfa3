//! Draws the pages of an outgoing fax, for its preview and for sending.

use jiff::tz::TimeZone;
use tandem_api::data::conversion;
use tandem_documents::Error as ConverterError;
use tandem_fax::{Composer, Cover, Error, Page};
use tandem_host::{Host, attachments};
use tandem_modem_api::PAGES_MAX;
use tandem_protocol::error::ErrorBody;
use tandem_store::files::FILE_BYTES_MAX;

use crate::errors;
use crate::fax::Fax;

pub(crate) async fn pages(
    node: &dyn Host,
    channel: &str,
    to: &str,
    Fax { message, details }: &Fax,
) -> Result<Vec<Page>, ErrorBody> {
    let (settings, in_force) = (super::settings(node, channel)?, node.in_force());
    let header = details.header.as_ref().unwrap_or(&settings.header);
    let zone = in_force.config.calendar.first().map(|of| of.zone.as_str());
    let zone = in_force.config.time_zone().or(zone).and_then(|name| TimeZone::get(name).ok());
    let now = tandem_settings::clock::now().to_zoned_datetime(zone.unwrap_or(TimeZone::UTC));
    let date = now.strftime("%Y-%m-%d %H:%M %:z").to_string();
    let mut agents = in_force.config.agent.iter();
    let agent = agents.find(|agent| Some(agent.id.as_str()) == message.agent.as_deref());
    let name = agent.and_then(|agent| agent.name.as_deref()).unwrap_or_default();
    let from: Vec<&str> =
        [name, header, &settings.number].into_iter().filter(|part| !part.is_empty()).collect();
    let cover = details.cover.clone().map(|subject| Cover {
        to: to.to_owned(),
        from: from.join(", "),
        date: date.clone(),
        subject,
    });
    let mut composer = Composer::new(PAGES_MAX, FILE_BYTES_MAX).map_err(refusal)?;
    for file in &message.files {
        let content = attachments::read(node.records(), node.file_store(), &file.hash).await?;
        composer.attach(&file.name, &content).await.map_err(refusal)?;
    }
    composer.introduce(cover.as_ref(), &message.text).await.map_err(refusal)?;
    composer.finish(&format!("{date}    {}    {header}", settings.number)).await.map_err(refusal)
}

pub(crate) fn refusal(error: Error) -> ErrorBody {
    match error {
        Error::TooLarge => errors::fax_too_large(PAGES_MAX, FILE_BYTES_MAX >> 20),
        Error::Converter(error)
        | Error::File(
            _,
            error @ (ConverterError::Missing { .. } | ConverterError::Unavailable(_)),
        ) => conversion::refusal(error),
        Error::File(name, error) => errors::fax_file_unreadable(name, error),
    }
}
