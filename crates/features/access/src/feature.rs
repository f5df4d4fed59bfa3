//! What the program needs of this feature. Keys hold nothing about customers, and the store erases audit entries.

use futures_util::future::LocalBoxFuture;
use rusqlite::Connection;
use tandem_api::auth::credentials::ApiKey;
use tandem_api::feature::Feature;
use tandem_api::routing::endpoint::{Area, Endpoint};
use tandem_api::state::Api;
use tandem_center::diagnostic::Diagnostic;
use tandem_center::entry::Entry;
use tandem_center::objects::PERSON;
use tandem_center::{AgentId, Center};
use tandem_host::configuration::ProposedChange;
use tandem_host::service::{Configured, Service};
use tandem_protocol::alarm::Kind;
use tandem_protocol::error::ErrorBody;
use tandem_settings::config::permissions::SYSTEM;
use tandem_store::erasure::{Batch, Erasable, ErasureReport};
use tandem_store::restore::Restore;
use tandem_store::views::{
    EventKind, Requester, SearchHit, SearchQuery, TimelineItem, TimelineQuery, Totals, WaitingItems,
};
use tandem_store::{Audit, Data, DataSubject, Failure, Handler, PersonalData, Transaction};

use crate::alarms;
use crate::{Access, KeyCommand, key_routes, keys, log_routes};

impl Feature for Access {
    fn area(&self) -> Area {
        SYSTEM
    }

    fn routes(&self) -> Vec<&'static [Endpoint]> {
        vec![key_routes::ROUTES, log_routes::ROUTES]
    }

    fn api_key<'a>(
        &self,
        api: &'a Api,
        secret: &'a str,
    ) -> Option<LocalBoxFuture<'a, Result<Option<ApiKey>, ErrorBody>>> {
        Some(Box::pin(key_routes::find(api, secret)))
    }

    fn end_api_keys<'a>(
        &self,
        api: &'a Api,
        owner: &'a str,
    ) -> LocalBoxFuture<'a, Result<(), ErrorBody>> {
        Box::pin(key_routes::disown(api, owner))
    }
}

tandem_center::diagnostics! {
    will_stop_api_keys(name, keys): "These API keys of {name} will stop working: {keys}.", "{name} 的以下 API 密钥将失效：{keys}。";
}

impl Service for Access {
    fn consequences(
        &self,
        db: &Connection,
        change: &dyn ProposedChange,
    ) -> rusqlite::Result<Vec<Diagnostic>> {
        let (mut keys, now) = (keys::list(db)?, tandem_settings::clock::unix_ms().cast_signed());
        keys.retain(|key| !key.owner_removed && key.expires > now);
        let people = change.withdrawn().into_iter().filter(|of| &*of.kind == PERSON);
        Ok(Vec::from_iter(people.filter_map(|person| {
            let own = keys.iter().filter(|key| key.owner == *person.id);
            let names = Vec::from_iter(own.map(|key| key.name.as_str())).join(", ");
            (!names.is_empty()).then(|| will_stop_api_keys(change.title(&person), names))
        })))
    }

    fn setup(&self, db: &Connection, of: &Configured<'_>) -> rusqlite::Result<Option<Entry>> {
        let exists = |login: &str| {
            AgentId::parse(login).is_ok_and(|id| of.directory.agents.contains_key(&id))
        };
        let mut orphans = keys::list(db)?;
        orphans.retain(|key| key.number <= of.seen && !key.owner_removed && !exists(&key.owner));
        let command = KeyCommand::Disown(orphans.iter().map(|key| key.number).collect());
        Ok((!orphans.is_empty()).then(|| tandem_store::entry::<Self>(None, &command)))
    }

    fn problems(&self, db: &Connection, now: i64) -> rusqlite::Result<Vec<(Kind, String)>> {
        let ending = keys::list(db)?.into_iter().filter(|key| key.needs_replacing(now));
        let names = Vec::from_iter(ending.map(|key| key.name)).join(", ");
        let problem = (alarms::API_KEY_EXPIRING, format!("replace these API keys: {names}"));
        Ok(Vec::from_iter((!names.is_empty()).then_some(problem)))
    }
}

impl Data for Access {
    fn name(&self) -> &'static str {
        "access"
    }

    fn rules(&self) -> Vec<Handler> {
        vec![Handler::of::<Self>()]
    }

    fn files(&self, _: &Connection, _: &str, _: usize) -> rusqlite::Result<Vec<String>> {
        Ok(Vec::new())
    }

    fn caller_ids(&self, _: &Connection, _: &DataSubject) -> rusqlite::Result<Vec<String>> {
        Ok(Vec::new())
    }

    fn repeat_decisions(&self, restore: &mut Restore<'_>) -> Result<(), Failure> {
        keys::revoke_again(restore)
    }

    fn timeline(
        &self,
        _: &Connection,
        _: &TimelineQuery<'_>,
    ) -> rusqlite::Result<Vec<TimelineItem>> {
        Ok(Vec::new())
    }

    fn export(
        &self,
        _: &Connection,
        _: &DataSubject,
        _: &Requester,
        _: &mut PersonalData,
    ) -> rusqlite::Result<()> {
        Ok(())
    }

    fn erasable(&self, _: &Connection, _: &DataSubject, _: i64) -> rusqlite::Result<Erasable> {
        Ok(Erasable { batch: Batch::default(), commands: Vec::new(), next: None })
    }

    fn erase(&self, _: &Transaction<'_>, _: &Batch, _: &mut ErasureReport) -> Result<(), Failure> {
        Ok(())
    }

    fn merge(&self, _: &Transaction<'_>, _: &str, _: &str) -> Result<bool, Failure> {
        Ok(true)
    }

    fn search(&self, _: &Connection, _: &SearchQuery<'_>) -> rusqlite::Result<Vec<SearchHit>> {
        Ok(Vec::new())
    }

    fn events(&self) -> Vec<EventKind> {
        Vec::new()
    }

    fn waiting(&self, _: &Center) -> Vec<WaitingItems> {
        Vec::new()
    }

    fn totals(&self, _: &Connection, _: i64) -> rusqlite::Result<Totals> {
        Ok(Totals::new())
    }

    fn audit(&self, _: &Connection) -> rusqlite::Result<Audit> {
        Ok(Audit::default())
    }
}
