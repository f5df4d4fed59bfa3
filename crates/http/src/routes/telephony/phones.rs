//! Desk phones over HTTP: which ones an agent can sign in at, and who uses each.

use actix_web::web;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tandem_api::backend::{Freshness, read};
use tandem_api::routing::answer::Answer;
use tandem_api::routing::json::Json;
use tandem_api::routing::page::Page;
use tandem_api::state::Api;
use tandem_center::{Center, Millis};

/// A shared phone.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
pub struct PhoneView {
    /// Its name, for `use-phone`.
    pub name: String,
    /// Whether it is registered. A phone with a configured address need not be.
    pub registered: bool,
    /// The agent who uses it.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub agent: Option<String>,
}

impl PhoneView {
    fn all(center: &Center, now: Millis) -> Vec<Self> {
        let names = center.directory().phones.keys();
        let view = names.map(|name| Self {
            name: name.to_string(),
            registered: center.registration(name).is_some_and(|phone| phone.until > now),
            agent: center.user_of(name).map(|(agent, _)| agent.to_string()),
        });
        view.collect()
    }
}

pub(crate) async fn phones(api: web::Data<Api>) -> Answer<Page<PhoneView>> {
    let now = api.backend.now();
    let all = read(&*api.backend, Freshness::Local, move |center| PhoneView::all(center, now));
    Ok(Json(Page { items: all.await?, next: None }))
}
