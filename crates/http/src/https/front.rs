//! The layer in front of the API's routes: the TLS acceptor, the rules for plain HTTP, and the routes for other nodes and
//! certificate authorities.
//!
//! Made once when a node starts, and handed to the server as a whole.

use std::net::SocketAddr;
use std::sync::Arc;

use actix_web::web;
use tandem_keyring::Keyring;
use tandem_node::certificate::Shown;
use tandem_settings::config::Config;

use super::guard::Rules;
use super::managed::Managed;
use super::shared::{self, Office};
use crate::https::acceptor::TlsAcceptor;
use crate::routes::cluster::invitation::Host;

/// The layer in front of the API. By default everything is plain HTTP.
#[derive(Clone, Debug, Default)]
pub struct Front {
    /// Accepts TLS; without it, all connections are plain.
    pub acceptor: Option<Arc<TlsAcceptor>>,
    /// An additional plain HTTP address that redirects to HTTPS.
    pub redirect: Option<SocketAddr>,
    /// Answers machines that join the cluster.
    pub host: Option<Arc<Host>>,
    /// HTTPS as an administrator sets it up.
    pub managed: Option<Arc<Managed>>,
    keyring: Option<Arc<Keyring>>,
    rules: Option<Rules>,
    office: Option<Arc<Office>>,
}

impl Front {
    /// Until there is a certificate, only other nodes get TLS.
    #[must_use]
    pub fn new(config: &Config, shown: Arc<Shown>, office: Arc<Office>) -> Self {
        let acceptor = Some(Arc::new(TlsAcceptor::new(Arc::clone(&shown), office.keyring())));
        let keyring = Some(Arc::clone(office.keyring()));
        Self {
            acceptor,
            keyring,
            redirect: config.https.redirect,
            host: None,
            managed: None,
            rules: Some(Rules::new(&config.https, &config.http, shown)),
            office: Some(office),
        }
    }

    /// Registers this layer's routes.
    pub fn configure(&self, config: &mut web::ServiceConfig) {
        if let Some(keyring) = &self.keyring {
            config.app_data(Arc::clone(keyring));
        }
        if let Some(managed) = &self.managed {
            config.app_data(Arc::clone(managed));
        }
        if let Some(host) = &self.host {
            Arc::clone(host).configure(config);
        }
        if let Some((rules, office)) = self.rules.as_ref().zip(self.office.as_ref()) {
            config.app_data(web::Data::new(rules.clone()));
            config.app_data(web::Data::from(Arc::clone(office)));
            config.configure(shared::configure);
        }
    }
}
