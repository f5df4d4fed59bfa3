//! What a feature adds to the server. The server depends on no feature: the program passes it a list.

use std::net::IpAddr;

use actix_web::HttpRequest;
use actix_web::web::ServiceConfig;
use futures_util::future::LocalBoxFuture;
use serde_json::Value;
use tandem_center::AgentId;
use tandem_center::objects::ObjectKey;
use tandem_host::service::{Features, Service};
use tandem_protocol::error::ErrorBody;
use tandem_protocol::happened::EventView;
use tandem_protocol::token::Claims;
pub use tandem_records::export::CustomerLookup;
use tandem_settings::config::Config;
use tandem_store::Catalog;

use crate::auth::credentials::ApiKey;
use crate::auth::principal::Principal;
use crate::auth::sign_in::Identified;
use crate::configuration::TestResult;
use crate::routing::endpoint::{Area, Endpoint};
use crate::state::Api;

/// A whole feature: its rows ([`tandem_store::Data`]), its work on a node ([`Service`]) and its routes.
pub trait Feature: Service {
    /// The area whose permissions apply to what it has, when a route of another feature asks for that.
    fn area(&self) -> Area;

    /// Its tables of routes. Each is a `static`: the handlers of a `const` would be compiled in the program's crate, last and on
    /// one core.
    fn routes(&self) -> Vec<&'static [Endpoint]>;

    /// The events that it posts to other systems.
    fn webhooks(&self) -> Vec<Webhook> {
        Vec::new()
    }

    /// Adds pages for browsers, which are no part of the API.
    fn pages(&self, _config: &mut ServiceConfig) {}

    /// Adds what it knows of the caller to the calls that are offered to this agent.
    fn introduce<'a>(
        &self,
        _api: &'a Api,
        _agent: &'a str,
        _events: &'a mut [EventView],
    ) -> LocalBoxFuture<'a, ()> {
        Box::pin(async {})
    }

    /// How to find the customers of ended calls, if it has customers and this person may know them.
    fn customer_lookup(&self, _who: &Principal) -> Option<CustomerLookup> {
        None
    }

    /// What the caller with this number is probably calling about, as far as this person may know it. It ranks articles.
    fn topics<'a>(
        &self,
        _api: &'a Api,
        _who: &'a Principal,
        _phone: &'a str,
    ) -> LocalBoxFuture<'a, Result<String, ErrorBody>> {
        Box::pin(async { Ok(String::new()) })
    }

    /// Whether this person can download this file from its item of this number. They may then attach it elsewhere.
    fn can_read_file<'a>(
        &self,
        _api: &'a Api,
        _who: &'a Principal,
        _number: i64,
        _hash: &'a str,
    ) -> LocalBoxFuture<'a, Result<bool, ErrorBody>> {
        Box::pin(async { Ok(false) })
    }

    /// Tests an object of a configuration that is not saved yet, if the object is its own. It must not disturb the saved one.
    fn test_object<'a>(
        &self,
        _config: &'a Config,
        _key: &ObjectKey,
    ) -> Option<LocalBoxFuture<'a, Vec<TestResult>>> {
        None
    }

    /// Finds the API key with this secret, if it stores keys.
    fn api_key<'a>(
        &self,
        _api: &'a Api,
        _secret: &'a str,
    ) -> Option<LocalBoxFuture<'a, Result<Option<ApiKey>, ErrorBody>>> {
        None
    }

    /// May refuse an API key of `owner` that acts as `person`.
    fn check_api_key(&self, _api: &Api, _owner: &str, _person: &str) -> Result<(), ErrorBody> {
        Ok(())
    }

    /// Ends this person's API keys for good, if it stores keys.
    fn end_api_keys<'a>(
        &self,
        _api: &'a Api,
        _owner: &'a str,
    ) -> LocalBoxFuture<'a, Result<(), ErrorBody>> {
        Box::pin(async { Ok(()) })
    }

    /// May refuse somebody whose password is right. `code` is what they gave as their second factor.
    fn check_sign_in<'a>(
        &self,
        _api: &'a Api,
        _request: &'a HttpRequest,
        _who: &'a Identified,
        _code: Option<&'a str>,
    ) -> LocalBoxFuture<'a, Result<(), ErrorBody>> {
        Box::pin(async { Ok(()) })
    }

    /// May refuse a new token to somebody who has a valid one.
    fn check_renewal(&self, _api: &Api, _who: &Claims) -> Result<(), ErrorBody> {
        Ok(())
    }

    /// Mails a secret to a colleague without storing it, if it has a mailbox. The error says why the mail may not arrive.
    fn mail_secret<'a>(
        &self,
        _api: &'a Api,
        _mail: &'a SecretMail,
    ) -> Option<LocalBoxFuture<'a, Result<(), String>>> {
        None
    }

    /// Lets a visitor of a web site open a phone, if it has visitors. Answers their name and the number that they may call.
    fn admit_caller<'a>(
        &self,
        _api: &'a Api,
        _visitor: Visitor<'a>,
    ) -> Option<LocalBoxFuture<'a, Result<(AgentId, String), ErrorBody>>> {
        None
    }
}

/// The secret of a password link begins with this, so that it can be removed from replies to a shared mailbox.
pub const LINK_SECRET_PREFIX: &str = "tdmlink";

/// A mail with a password link.
#[derive(Debug)]
pub struct SecretMail {
    /// Its recipient.
    pub to: String,
    /// Its subject.
    pub subject: String,
    /// Its plain text.
    pub text: tandem_settings::config::types::Secret,
}

/// Somebody without a login who opens a phone.
#[derive(Clone, Copy, Debug)]
pub struct Visitor<'a> {
    /// The channel that they come through.
    pub channel: &'a str,
    /// Their `Authorization` at that channel.
    pub authorization: &'a str,
    /// Their address.
    pub client: Option<IpAddr>,
    /// Whether they continue a call.
    pub resumes: bool,
}

/// The features of a program.
#[derive(Clone, Copy, Debug, Default)]
pub struct FeatureList(pub &'static [&'static dyn Feature]);

impl FeatureList {
    /// For a node that starts.
    #[must_use]
    pub fn for_node(self) -> Features {
        Features::new(self.0.iter().map(|&feature| feature as _).collect())
    }

    /// Their routes.
    pub fn routes(self) -> impl Iterator<Item = &'static Endpoint> {
        self.0.iter().flat_map(|feature| feature.routes()).flatten()
    }

    /// See [`Feature::customer_lookup`].
    #[must_use]
    pub fn customer_lookup(self, who: &Principal) -> Option<CustomerLookup> {
        self.0.iter().find_map(|feature| feature.customer_lookup(who))
    }

    /// Their rules.
    #[must_use]
    pub fn catalog(self) -> Catalog {
        Catalog::of(&self.0.iter().map(|&feature| feature as _).collect::<Vec<_>>())
    }
}

/// A type of event.
#[derive(Debug)]
pub struct Webhook {
    /// Such as `call.ended`.
    pub name: &'static str,
    /// When it is sent.
    pub summary: &'static str,
    /// The name of the schema of its `data`. Several types can share one.
    pub data_name: String,
    /// That schema.
    pub data: Value,
}
