//! What the desk needs to know about the centre before anybody signs in.

use actix_web::http::header::{CACHE_CONTROL, ETag, EntityTag, IfNoneMatch};
use actix_web::{HttpMessage as _, HttpRequest, HttpResponse, web};
use schemars::JsonSchema;
use serde::Serialize;
use tandem_api::routing::answer::WithHeaders;
use tandem_api::routing::endpoint::{Endpoint, get};
use tandem_api::state::Api;
use tandem_settings::config::centre::{Centre, Language, Module};

use crate::server::state::ServerApi as _;

pub(crate) static ROUTES: &[Endpoint] =
    &[get("/api/v1/branding", "The centre's name, logo, colour and modules", &show)
        .named("getBranding")
        .tagged("configuration")
        .public()];

/// How the desk looks in this centre.
#[derive(Debug, Serialize, JsonSchema)]
struct Branding {
    /// The centre's name.
    name: Option<String>,
    /// For people who have not chosen a language.
    language: Option<Language>,
    /// The colour of buttons and links.
    colour: Option<String>,
    /// A PNG picture as a data URL.
    logo: Option<String>,
    /// What the desk does not show.
    hidden_modules: Vec<Module>,
    /// Whether administrators land on the setup.
    setting_up: bool,
}

/// Every open page asks now and then, and a logo is large, so browsers revalidate their copy.
async fn show(api: web::Data<Api>, request: HttpRequest) -> WithHeaders<Branding> {
    let centre = api.node().map(|node| node.in_force().config.centre.clone());
    let Centre { name, language, colour, logo, hidden_modules, setting_up, .. } =
        centre.unwrap_or_default();
    let branding = Branding { name, language, colour, logo, hidden_modules, setting_up };
    let tag = EntityTag::new_strong(format!("{:016x}", tandem_center::hash::of_value(&branding)));
    let is_known = matches!(request.get_header(), Some(IfNoneMatch::Items(known)) if known.iter().any(|of| of.weak_eq(&tag)));
    let mut response = if is_known { HttpResponse::NotModified() } else { HttpResponse::Ok() };
    response.insert_header(ETag(tag)).insert_header((CACHE_CONTROL, "no-cache"));
    if is_known {
        WithHeaders::without_body(&mut response)
    } else {
        WithHeaders::new(&mut response, &branding)
    }
}
