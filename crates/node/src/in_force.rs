//! The configuration in force at this node, with the parts that only nodes need: the addresses and passwords of trunks and
//! phones, and the external services that are notified of calls.
//!
//! It comes from the node's file, or was published at a desk: see `following`. Calls are routed not by this but by the
//! replicated [`Directory`], which is built from the same configuration.

mod following;

use std::collections::BTreeMap;
use std::ops::Deref;
use std::sync::{Arc, OnceLock};
use std::time::Duration;

use anyhow::Context as _;
use sha2::{Digest as _, Sha256};
use tandem_audio::media_engine::Clip;
use tandem_audio::speech::PromptStore;
use tandem_center::flow::{FlowName, Surroundings};
use tandem_center::objects::Objects;
use tandem_center::{Directory, Index};
use tandem_dns::{Dns, Names, Wanted};
use tandem_host::configuration;
use tandem_protocol::metrics::Metrics;
use tandem_settings::address::source::Source;
use tandem_settings::config::rights::Rights;
use tandem_settings::config::types::{Secret, SipUri};
use tandem_settings::config::{self, Config};
use tandem_sip::auth::Credentials;
use tandem_sip::wire::Uri;

pub use self::following::file_is_overridden;
use crate::node::Node;
use crate::routes::Routes;
use crate::services::Services;
use crate::trunks::{Pace, Trunk};

/// The configuration in force, and what this node derives from it.
#[derive(Debug)]
pub struct InForce {
    /// The part that features see.
    pub(crate) shared: Arc<configuration::InForce>,
    /// The objects that those sections describe; none if they come from a text.
    pub(crate) objects: Arc<Objects>,
    /// Its directory without people.
    pub(crate) dial_plan: Directory,
    /// Routes to phones and trunks.
    pub routes: Routes,
    /// The passwords of phones, by the user that they register as.
    pub phones: BTreeMap<String, String>,
    /// External services that are notified of calls.
    pub services: Services,
    /// The tone of a published country, once a call has needed it.
    ringback: OnceLock<Clip>,
    /// See [`Node::rights_under`].
    rights: OnceLock<Arc<Rights>>,
}

impl Deref for InForce {
    type Target = configuration::InForce;

    fn deref(&self) -> &Self::Target {
        &self.shared
    }
}

impl InForce {
    /// Builds it from the node's own file, with the flows of its folder.
    ///
    /// # Errors
    /// As for [`Self::new`].
    pub fn of_files(
        config: &Config,
        directory: &Directory,
        metrics: &Metrics,
    ) -> anyhow::Result<Self> {
        let names = Names::new(Dns::new(&config.sip.name_servers, "/etc/hosts"));
        Self::new((0, names), config.clone(), own_flows(directory), metrics)
    }

    /// Builds it from this configuration and these flows. Resolved host names are kept.
    ///
    /// # Errors
    /// A trunk has no address, or the HTTP client for external services cannot be created.
    pub fn new(
        (revision, names): (Index, Arc<Names>),
        config: Config,
        flows: BTreeMap<FlowName, Arc<str>>,
        metrics: &Metrics,
    ) -> anyhow::Result<Self> {
        let trunks = trunks(&config)?;
        if let Some(problem) = config.missing_flows(&|name| flows.contains_key(name)).first() {
            anyhow::bail!("{}", problem.message);
        }
        names.keep(hosts(&config, &trunks));
        Ok(Self {
            objects: Arc::default(),
            ringback: Default::default(),
            rights: OnceLock::new(),
            dial_plan: config.dial_plan(flows),
            routes: Routes::new(trunks, names, &config.sip),
            phones: phones(&config),
            services: Services::new(&config, metrics)?,
            shared: Arc::new(configuration::InForce { revision, config }),
        })
    }
}

impl Node {
    /// What callers hear while a phone rings.
    pub(crate) fn ringback(&self) -> Clip {
        let in_force = self.in_force();
        let config = &in_force.config;
        if config.media.ringback.is_some()
            || config.numbering().country_code == self.config.numbering().country_code
        {
            return self.ringback.clone();
        }
        in_force.ringback.get_or_init(|| tandem_audio::sounds::country_ringback(config)).clone()
    }
}

/// The flows that people wrote. Those that connect numbers to services are generated from the services.
#[must_use]
pub fn own_flows(directory: &Directory) -> BTreeMap<FlowName, Arc<str>> {
    let own = directory.flows.iter().filter(|(name, _)| !name.contains(':'));
    own.map(|(name, text)| (name.clone(), text.clone())).collect()
}

/// What flows may name.
pub fn around(config: &Config, prompts: &PromptStore) -> Surroundings {
    Surroundings {
        prompts: Some(prompts.files()),
        queues: Some(config.queue.iter().map(|queue| queue.id.as_str().to_owned()).collect()),
        languages: Some(prompts.languages()).filter(|languages| !languages.is_empty()),
        calendars: Some(config.calendar.iter().map(|calendar| calendar.name.to_string()).collect()),
        called: Some(config.called_flows()),
        fax_channels: Some(config.fax_channels()),
        credentials: Some(config.credential_origins()),
        databases: Some(config.ids("database").into_iter().collect()),
        services: Some(config.service.iter().map(|of| of.id.as_str().to_owned()).collect()),
    }
}

fn trunks(config: &Config) -> anyhow::Result<Vec<Trunk>> {
    config.trunk.iter().map(|trunk| trunk_of(config, trunk)).collect()
}

pub(crate) fn trunk_of(config: &Config, trunk: &config::trunk::Trunk) -> anyhow::Result<Trunk> {
    let read = |uri: &SipUri| {
        // Providers mean TLS to their own server by `sips:`, and not all the way to the called phone.
        let text = uri.as_str().strip_prefix("sips:").map_or_else(
            || uri.as_str().to_owned(),
            |rest| {
                let parts: Vec<_> = rest
                    .split(';')
                    .filter(|part| !part.to_ascii_lowercase().starts_with("transport="))
                    .collect();
                format!("sip:{};transport=tls", parts.join(";"))
            },
        );
        Uri::parse(text.as_bytes())
            .with_context(|| format!("the trunk's address {uri} is no SIP URI"))
    };
    let credentials =
        trunk.user.clone().zip(trunk.password.as_ref()).map(|(username, password)| Credentials {
            username,
            password: password.reveal().to_owned(),
        });
    let secrets = config.cluster.node_secrets();
    let none: &[&[u8]] = &[b""];
    let secrets = if secrets.is_empty() { none } else { &secrets };
    let mut contacts = secrets.iter().map(|secret| contact(secret, trunk));
    let answers_within = Duration::from_secs(trunk.response_seconds.get().into());
    Ok(Trunk {
        proxy: trunk.proxy.as_ref().map(read).transpose()?,
        contact: contacts.next().unwrap_or_default(),
        other_contact: contacts.next(),
        credentials,
        sources: trunk.sources.iter().filter_map(|of| Source::parse(of.as_str())).collect(),
        from_user: trunk.from_user.as_ref().map(|user| user.as_str().to_owned()),
        from_domain: trunk.from_domain.as_ref().map(|domain| domain.as_str().to_owned()),
        identity: trunk.identity,
        forwarded: trunk.forwarded,
        dtmf: trunk.dtmf,
        srtp: trunk.srtp,
        tls: crate::sip_tls::TrunkTls::new(config, trunk),
        user_phone: trunk.user_phone,
        codecs: trunk.codecs.iter().map(|codec| (*codec).into()).collect(),
        headers: trunk.headers.iter().map(|of| (of.name().into(), of.value().into())).collect(),
        headers_in: trunk.headers_in.clone(),
        headers_out: trunk.headers_out.clone(),
        trusted: trunk.trusted,
        registers: trunk.register_seconds.map(|it| Duration::from_secs(it.get().into())),
        ..Trunk::new(trunk.name.as_str(), read(&trunk.address)?, answers_within)
    })
}

/// The user of the Contact that is registered with a provider: the same on every node and after every
/// start, and nobody else can guess it.
fn contact(secret: &[u8], trunk: &config::trunk::Trunk) -> String {
    let password = trunk.password.as_ref().map_or("", Secret::reveal);
    let mut hash = Sha256::new();
    hash.update(b"tandem trunk contact\0");
    for secret in [secret, password.as_bytes()] {
        hash.update(secret);
        hash.update([0]);
    }
    hash.update(trunk.name.as_str().as_bytes());
    hex::encode(&hash.finalize()[..10])
}

/// The hosts that calls may need: those of trunks, and those that numbers and agents lead to.
pub(crate) fn hosts(config: &Config, trunks: &[Trunk]) -> Vec<Wanted> {
    let next = trunks.iter().map(|trunk| trunk.next_hop().clone());
    let numbers = config.number.iter().flat_map(|number| {
        number.target.iter().chain(number.when.iter().filter_map(|rule| rule.target.as_ref()))
    });
    let people = Vec::from_iter(config.people().filter(|agent| agent.device.is_some()));
    let devices = people.iter().filter_map(|agent| agent.device.as_ref());
    let desks = config.phone.iter().filter_map(|phone| phone.device.as_ref());
    let uris = numbers.chain(devices).chain(desks);
    let uris = uris.filter_map(|uri| Uri::parse(uri.as_str().as_bytes()).ok());
    let uris = uris.filter(|uri| !uri.host().eq_ignore_ascii_case(&config.sip.realm));
    next.chain(uris).map(|uri| Wanted::of(&uri)).collect()
}

/// The probe settings of each trunk that is probed.
pub fn paces(config: &Config) -> impl Iterator<Item = (Arc<str>, Pace)> {
    config.trunk.iter().filter_map(|trunk| {
        let pace = Pace {
            every: Duration::from_secs(trunk.probe_seconds?.get().into()),
            answers_within: Duration::from_secs(trunk.response_seconds.get().into()),
            misses_max: trunk.probe_misses.get(),
        };
        Some((trunk.name.as_str().into(), pace))
    })
}

fn phones(config: &Config) -> BTreeMap<String, String> {
    let people = config.agent.iter().filter(|agent| !agent.suspended);
    let own = people.filter_map(|agent| Some((agent.id.clone(), agent.phone_password.clone()?)));
    let desks = config.phone.iter().filter_map(|phone| {
        let password = phone.password.clone()?;
        Some((phone.name.clone(), password))
    });
    let all = own.chain(desks);
    all.map(|(name, password)| (name.to_string(), password.reveal().to_owned())).collect()
}
