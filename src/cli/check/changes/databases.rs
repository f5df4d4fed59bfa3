//! What the defaults change for a centre's databases.

use tandem_database::settings::Database;
use tandem_database::settings::mysql::{MysqlAddress, MysqlTls};
use tandem_postgres_address::{Address, Verify};
use tandem_settings::config::Config;
use tandem_settings::config::types::Secret;

use super::{Change, named};

pub(super) fn changes(config: &Config) -> impl Iterator<Item = Change> {
    [certificates(config), planners(config), retention(config)].into_iter().flatten()
}

/// Whether the server's certificate is checked although the address does not ask for that.
fn is_checked_by_default(address: Option<&Secret>) -> bool {
    let address = address.map_or("", Secret::reveal);
    let is_checked = match address.starts_with("mysql://") {
        true => address.parse::<MysqlAddress>().is_ok_and(|of| of.tls == MysqlTls::Verify),
        false => address
            .parse::<Address>()
            .is_ok_and(|of| of.verify == Verify::Name && of.roots.is_none()),
    };
    is_checked && !address.contains("sslmode=")
}

fn certificates(config: &Config) -> Option<Change> {
    let history = ("[history]", &config.history.address, &config.history.authority);
    let others =
        config.all::<Database>().iter().map(|of| (of.id.as_str(), &of.address, &of.authority));
    let checked = others.chain([history]).filter(|(_, address, authority)| {
        authority.is_none() && is_checked_by_default(address.as_ref())
    });
    let names = named(checked.map(|(name, ..)| name.to_owned()))?;
    let change = format!(
        "These databases need a trusted certificate for their host's name: {names}. Set `authority` if it is your own."
    );
    Some((change, "add sslmode=prefer to their addresses on every node.".to_owned()))
}

fn planners(config: &Config) -> Option<Change> {
    let closed = config
        .all::<Database>()
        .iter()
        .filter(|of| of.serves_campaigns() && !of.is_open_to_planners());
    let names = named(closed.map(|of| of.id.to_string()))?;
    let change = format!(
        "Only administrators can add these databases to campaigns: {names}. Existing sources and flows go on."
    );
    Some((change, "set flows_only = false in their [[database]] on every node.".to_owned()))
}

fn retention(config: &Config) -> Option<Change> {
    let days = config.records().keep_days?.get();
    let change = format!(
        "Calls that the nodes delete after {days} days are deleted in the PostgreSQL copy too. Those that have \
         expired already stay there."
    );
    let is_changed = config.history.address.is_some() && config.history.keep_days.is_none();
    is_changed.then(|| (change, "set [history] keep_days = 36500 on every node.".to_owned()))
}

#[cfg(test)]
mod tests {
    use std::path::Path;

    use super::*;

    #[test]
    fn each_change_names_its_databases_until_the_old_behaviour_is_chosen() {
        let found = |query: &str, history: &str, billing: &str| {
            let text = format!(
                "records.keep_days = 90
                 history = {{ address = 'postgres://u@db.example/calls{query}'{history} }}
                 database = [
                   {{ id = 'billing', address = 'postgres://u@localhost/billing'{billing} }},
                   {{ id = 'shop', address = 'mysql://u@db.example/shop{query}' }},
                 ]"
            );
            let config = Config::parse(&text, Path::new("node.toml")).unwrap();
            Vec::from_iter(changes(&config).map(|(change, _)| change)).join("\n")
        };
        let text = found("", "", "");
        for words in ["name: shop, [history].", "campaigns: billing.", "after 90 days"] {
            assert!(text.contains(words), "{words} is not in {text}");
        }
        assert_eq!(found("?sslmode=prefer", ", keep_days = 36500", ", flows_only = false"), "");
    }
}
