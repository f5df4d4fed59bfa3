//! Publishing while the cluster still writes version 5 or older, which know only one whole text.

use tandem_center::diagnostic::Diagnostic;
use tandem_center::objects::Objects;
use tandem_center::publication::Written;
use tandem_center::{Command, TextPublication};
use tandem_settings::config::rights::Rights;
use tandem_settings::config::{Config, destination, new_keys, objects};

use super::checks::{config_needs_upgrade, scope_would_widen};
use super::{Author, Current, Publishable};

/// An empty text puts the nodes' files in force again.
pub(super) fn command(ready: Publishable, author: Author) -> Command {
    let Author { by: agent, command, over, note } = author;
    let text = ready.config.map(|_| objects::text(&ready.objects)).unwrap_or_default();
    let (text, directory) = (Written(text.into()), ready.directory);
    Command::Publish(Box::new(TextPublication { agent, command, over, text, note, directory }))
}

/// Older nodes would ignore a whole text with a key that they do not know.
pub(super) fn unknown_keys(current: &Current, objects: &Objects) -> Option<Diagnostic> {
    let mut keys = new_keys::unknown_to(current.format_version, &objects::text(objects));
    if current.format_version < 6 {
        let transfers =
            objects::flows(objects).into_values().flat_map(|text| destination::in_flow(&text));
        keys.extend(transfers.map(|(_, to)| format!("transfer.number = {to:?}")));
    }
    (!keys.is_empty()).then(|| config_needs_upgrade(keys.join(", ")))
}

/// Without `scope`, a supervisor who loses their last team or queue would see everybody.
pub(super) fn widened_scope(before: &Rights, config: &Config) -> Option<Diagnostic> {
    let widened = config.agent.iter().find(|person| {
        before.is_limited(person.id.as_str())
            && person.scope.is_none()
            && config.is_supervisor(person)
            && !person.is_assigned(&config.team)
    });
    widened.map(|person| scope_would_widen(&person.id))
}
