//! What this feature answers and adds: to the store, to the node and to the server.

use actix_web::{HttpRequest, web};
use futures_util::future::LocalBoxFuture;
use rusqlite::Connection;
use tandem_api::auth::sign_in::Identified;
use tandem_api::configuration::TestResult;
use tandem_api::feature::Feature;
use tandem_api::routing::endpoint::{Area, Endpoint};
use tandem_api::state::Api;
use tandem_center::Center;
use tandem_center::diagnostic::Diagnostic;
use tandem_center::objects::ObjectKey;
use tandem_host::configuration::ProposedChange;
use tandem_host::service::Service;
use tandem_protocol::error::ErrorBody;
use tandem_protocol::token::Claims;
use tandem_settings::config::Config;
use tandem_settings::config::permissions::SYSTEM;
use tandem_store::erasure::{Batch, Erasable, ErasureReport};
use tandem_store::views::{
    EventKind, Requester, SearchHit, SearchQuery, TimelineItem, TimelineQuery, Totals, WaitingItems,
};
use tandem_store::{Audit, Data, DataSubject, Failure, Handler, PersonalData, Transaction};

use crate::settings::{IdentityProvider, SecondFactorRule};
use crate::{SignIn, http, lost_access, second_factor, sso};

impl Data for SignIn {
    fn name(&self) -> &'static str {
        "sign-in"
    }

    fn rules(&self) -> Vec<Handler> {
        Vec::new()
    }

    fn files(&self, _: &Connection, _: &str, _: usize) -> rusqlite::Result<Vec<String>> {
        Ok(Vec::new())
    }

    fn caller_ids(&self, _: &Connection, _: &DataSubject) -> rusqlite::Result<Vec<String>> {
        Ok(Vec::new())
    }

    /// Accounts are about staff, and have nothing about customers.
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
        Ok(Erasable::default())
    }

    fn search(&self, _: &Connection, _: &SearchQuery<'_>) -> rusqlite::Result<Vec<SearchHit>> {
        Ok(Vec::new())
    }

    fn totals(&self, _: &Connection, _: i64) -> rusqlite::Result<Totals> {
        Ok(Totals::default())
    }

    fn audit(&self, _: &Connection) -> rusqlite::Result<Audit> {
        Ok(Audit::default())
    }

    fn erase(&self, _: &Transaction<'_>, _: &Batch, _: &mut ErasureReport) -> Result<(), Failure> {
        Ok(())
    }

    fn merge(&self, _: &Transaction<'_>, _: &str, _: &str) -> Result<bool, Failure> {
        Ok(true)
    }

    fn events(&self) -> Vec<EventKind> {
        Vec::new()
    }

    fn waiting(&self, _: &Center) -> Vec<WaitingItems> {
        Vec::new()
    }
}

impl Service for SignIn {
    fn warnings(&self, change: &dyn ProposedChange) -> Vec<Diagnostic> {
        crate::preview::warnings(change)
    }

    fn fingerprint(&self, config: &Config) -> Vec<u8> {
        // Empty without these settings, as it is in releases that lack them.
        let providers = config
            .all::<IdentityProvider>()
            .iter()
            .map(|of| tandem_store::json(&(&of.id, &of.issuer, &of.group)));
        let people = config
            .agent
            .iter()
            .filter(|of| of.login.is_some() || of.email.is_some() || of.suspended);
        providers
            .chain(
                people.map(|of| tandem_store::json(&(&of.id, &of.login, &of.email, of.suspended))),
            )
            .chain(config.all::<SecondFactorRule>().iter().map(tandem_store::json))
            .collect::<String>()
            .into_bytes()
    }
}

impl Feature for SignIn {
    fn area(&self) -> Area {
        SYSTEM
    }

    fn test_object<'a>(
        &self,
        config: &'a Config,
        key: &ObjectKey,
    ) -> Option<LocalBoxFuture<'a, Vec<TestResult>>> {
        let mut all =
            config.all::<IdentityProvider>().iter().filter(|_| &*key.kind == "identity_provider");
        Some(Box::pin(crate::provider::test(all.find(|of| of.id.as_str() == &*key.id)?)))
    }

    fn routes(&self) -> Vec<&'static [Endpoint]> {
        vec![http::ROUTES, crate::links::ROUTES, crate::forgotten::ROUTES]
    }

    fn pages(&self, config: &mut web::ServiceConfig) {
        config.route("/sso/{provider}", web::get().to(sso::start));
        config.route("/sso/{provider}/callback", web::get().to(sso::finish));
    }

    fn check_sign_in<'a>(
        &self,
        api: &'a Api,
        request: &'a HttpRequest,
        who: &'a Identified,
        code: Option<&'a str>,
    ) -> LocalBoxFuture<'a, Result<(), ErrorBody>> {
        Box::pin(second_factor::check(api, request, who, code))
    }

    fn check_api_key(&self, api: &Api, owner: &str, person: &str) -> Result<(), ErrorBody> {
        lost_access::check_api_key(api, owner, person)
    }

    fn check_renewal(&self, api: &Api, who: &Claims) -> Result<(), ErrorBody> {
        second_factor::check_renewal(api, who)
    }
}
