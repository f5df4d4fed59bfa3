//! The report of adherence over HTTP. The figures are computed in [`tandem_records`].

use actix_web::web;
use tandem_api::auth::who::Who;
use tandem_api::backend::{Freshness, read};
use tandem_api::data::records::reader;
use tandem_api::routing::answer::Answer;
use tandem_api::routing::json::Json;
use tandem_api::routing::page::Page;
use tandem_api::state::Api;
use tandem_center::Center;
use tandem_protocol::error::{ErrorBody, ErrorCode};
use tandem_records::adherence::{self, Adherence, Schedule};

pub(super) async fn adherence(
    api: web::Data<Api>,
    who: Who,
    query: web::Query<Schedule>,
) -> Answer<Page<Adherence>> {
    let wrong = |what: String| ErrorBody::new(ErrorCode::BadRequest, what);
    let (schedule, now) = (query.into_inner(), api.backend.now().0);
    let name = schedule.calendar.clone();
    let known = move |center: &Center| center.directory().calendars.get(&*name).cloned();
    let calendar = read(&*api.backend, Freshness::Local, known).await?;
    let calendar =
        calendar.ok_or_else(|| wrong(format!("there is no calendar {:?}", schedule.calendar)))?;
    let shifts = schedule.shifts(&calendar, now).map_err(|error| wrong(error.to_string()))?;
    let mut items =
        reader(&api).await?.ask(move |from| adherence::adherence(from, &shifts)).await?;
    let scope = who.0.scope();
    items.retain(|one| scope.has_person(&one.agent));
    Ok(Json(Page { items, next: None }))
}
