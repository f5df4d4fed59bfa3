//! The phones that have registered, over HTTP: where each is, and why one is refused.

use std::collections::BTreeMap;

use actix_web::web;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tandem_api::backend::{Freshness, read};
use tandem_api::routing::answer::Answer;
use tandem_api::routing::json::Json;
use tandem_api::routing::page::Page;
use tandem_api::state::Api;
use tandem_center::{AgentId, Center, Millis};
use tandem_node::refused_phones::Refusal;
use tandem_node::registrations::decode;

use crate::server::state::ServerApi as _;

/// A phone that is registered or was refused. A person with several phones has several.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
pub struct RegistrationView {
    /// The name that it registers as: an agent's, or that of a shared phone.
    pub phone: String,
    /// The address that it gave. Missing if it is not registered.
    pub contact: Option<String>,
    /// The address from which it sends: another one if there is a router with NAT in between.
    pub seen_at: Option<String>,
    /// How it is reached: `udp`, `tcp` or `tls`.
    pub transport: Option<String>,
    /// Until when the registration holds, in Unix milliseconds.
    pub until: Option<u64>,
    /// Why the answering node has refused it since then.
    pub refused: Option<String>,
    /// The time of the last refusal, in Unix milliseconds.
    pub refused_at: Option<u64>,
}

impl RegistrationView {
    fn all(center: &Center, refused: &BTreeMap<String, Refusal>, now: Millis) -> Vec<Self> {
        let registered = center.registrations().flat_map(|(phone, kept)| {
            let bindings = decode(&kept.contacts).map(|of| of.bindings).unwrap_or_default();
            let alive = bindings.into_iter().filter(move |binding| binding.expires_at_ms > now.0);
            alive.map(move |binding| Self {
                contact: Some(binding.uri().as_str().to_owned()),
                seen_at: Some(binding.peer.remote.to_string()),
                transport: Some(binding.peer.transport.uri_name().to_owned()),
                until: Some(binding.expires_at_ms),
                ..Self::of(phone.as_str(), None)
            })
        });
        let refused = refused.iter().map(|(phone, refusal)| Self::of(phone, Some(refusal)));
        let mut all: Vec<Self> = registered.chain(refused).collect();
        all.sort_by(|one, other| one.phone.cmp(&other.phone));
        all
    }

    fn of(phone: &str, refusal: Option<&Refusal>) -> Self {
        Self {
            phone: phone.to_owned(),
            contact: None,
            seen_at: refusal.map(|refusal| refusal.from.to_string()),
            transport: None,
            until: None,
            refused: refusal.map(|refusal| refusal.why.clone()),
            refused_at: refusal.map(|refusal| refusal.at_ms),
        }
    }
}

pub(crate) async fn registrations(api: web::Data<Api>) -> Answer<Page<RegistrationView>> {
    let now = api.backend.now();
    let refused = api.state().backend.refused_phones();
    let all = read(&*api.backend, Freshness::Local, move |center| {
        let is_known =
            |phone: &str| AgentId::parse(phone).is_ok_and(|id| center.directory().has_phone(&id));
        let refused = refused.map(|refused| refused.known(is_known)).unwrap_or_default();
        RegistrationView::all(center, &refused, now)
    });
    Ok(Json(Page { items: all.await?, next: None }))
}
