//! What the desk needs to know about the centre before anybody signs in.

use actix_web::{HttpResponse, web};
use schemars::JsonSchema;
use serde::Serialize;
use tandem_settings::config::centre::{Centre, Language, Module};

use super::endpoint::{Content, Endpoint, get};
use super::shared::Api;

pub(super) const ROUTES: &[Endpoint] =
    &[get("/api/v1/branding", "The centre's name, logo, colour and modules", || {
        web::get().to(show)
    })
    .named("getBranding")
    .tagged("configuration")
    .public()
    .gives(Content::Json(|schemas| schemas.subschema_for::<Branding>()))];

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

async fn show(api: web::Data<Api>) -> HttpResponse {
    let centre = api.backend.running().map(|node| node.in_force().config.centre.clone());
    let Centre { name, language, colour, logo, hidden_modules, setting_up, .. } =
        centre.unwrap_or_default();
    HttpResponse::Ok().json(Branding { name, language, colour, logo, hidden_modules, setting_up })
}
