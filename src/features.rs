//! The features of this program. A new one is a crate in `crates/features`, and a line here.

use tandem_api::feature::FeatureList;
use tandem_api::state::ApiConfig;
use tandem_settings::config::http::Http;

/// All features. Nodes compare their configuration in this order, so new ones go at the end.
pub const FEATURES: FeatureList = FeatureList(&[
    &tandem_calls::Calls { node_rules: tandem_node::rules },
    &tandem_customers::rows::Customers,
    &tandem_work_orders::Orders,
    &tandem_conversations::Conversations { adapters: tandem_channels::open },
    &tandem_knowledge::Knowledge,
    &tandem_training::Learning,
    &tandem_campaigns::Campaigns,
    &tandem_sales::Sales,
    &tandem_follow_up::FollowUp,
    &tandem_transcripts::Transcripts,
    &tandem_portal::Portal,
    &tandem_quality::Quality,
    &tandem_workforce::Workforce,
    &tandem_reports::Reports,
    &tandem_webhooks::Webhooks,
    &tandem_access::Access,
    &tandem_sign_in::SignIn,
    &tandem_database::Databases,
    &crate::backup::scheduled::Backups,
    &crate::solutions::Solutions,
    &tandem_bots::Bots,
]);

/// A server with all features.
#[must_use]
pub fn api_config(http: &Http) -> ApiConfig {
    let description = include_str!("../docs/openapi.json");
    ApiConfig { features: FEATURES, description, ..ApiConfig::from(http) }
}

#[cfg(test)]
mod alarms;
#[cfg(test)]
mod flows;
#[cfg(test)]
mod openapi;
#[cfg(test)]
mod permissions;
#[cfg(test)]
mod plans;
#[cfg(test)]
mod settings;

#[cfg(test)]
mod trigger_tests {
    use tandem_center::Record;
    use tandem_cluster::records::RecordSink as _;
    use tandem_records::{Row, Sink};

    use super::FEATURES;

    /// The names of the triggers after two starts, with the tables that they are on.
    fn triggers(sink: &mut Sink, version: u8) -> Vec<(String, String)> {
        let mut db = rusqlite::Connection::open_in_memory().unwrap();
        let db = db.transaction().unwrap();
        sink.prepare(&db).unwrap();
        sink.write(&db, 1, &Row::encode(&Record::Agreed { version })).unwrap();
        sink.prepare(&db).unwrap();
        let text = "SELECT name, tbl_name FROM sqlite_schema WHERE type = 'trigger'";
        tandem_store::all(&db, text, [], |row| row.try_into()).unwrap()
    }

    #[test]
    fn no_feature_has_a_trigger_on_a_table_of_another_from_version_6_on() {
        let foreign = |version| {
            let of_core = triggers(&mut Sink::default(), version);
            let mut all = triggers(&mut Sink::new(FEATURES.catalog()), version);
            let schemas = FEATURES
                .0
                .iter()
                .map(|feature| String::from_iter(feature.rules().iter().map(|rules| rules.schema)));
            for schema in schemas {
                let has = |name: &str| schema.contains(&format!("IF NOT EXISTS {name} "));
                all.retain(|(name, table)| !(has(name) && has(table)));
            }
            all.retain(|trigger| !of_core.contains(trigger));
            all
        };
        assert!(foreign(5).len() > 50);
        assert_eq!(foreign(6), []);
    }
}
